"""Runs one exhaustive search of the native engine in its own process, or one check of liveness properties, and prints a
sample as JSON.

`cpu` and `wall` are the time of native code alone, as for the other tools, whose search is a separate program.
`compile` is all other time. `memory` is the growth of the process during the search.
"""

import json
import os
import resource
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict, replace
from typing import TYPE_CHECKING, Any

from bench.measure import Sample

if TYPE_CHECKING:
    from quorate.language import ir
    from quorate.search.liveness.fair_steps import FairSteps
    from quorate.search.options import Options


def peak_memory() -> int:
    """The peak memory of this process in bytes."""
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * 1024


@contextmanager
def clocked(spent: list[float]) -> Iterator[None]:
    """Add the CPU seconds, wall seconds and bytes of memory of all native code in this context to `spent`."""
    from quorate.native.library import Search

    call = Search.call

    def timed(search: Search, *arguments: Any) -> Any:
        before = (time.process_time(), time.perf_counter(), float(peak_memory()))
        outcome = call(search, *arguments)
        after = (time.process_time(), time.perf_counter(), float(peak_memory()))
        spent[:] = (total + y - x for total, x, y in zip(spent, before, after, strict=True))
        return outcome

    setattr(Search, "call", timed)  # noqa: B010
    try:
        yield
    finally:
        setattr(Search, "call", call)  # noqa: B010


def search(spec: ir.Spec, decl: ir.InstanceDecl, settings: Options) -> tuple[int, int]:
    """Search all states. Returns the numbers of states and transitions."""
    from quorate.check.engines import engine
    from quorate.interpret.instance import instantiate
    from quorate.interpret.interpreter import Interpreter
    from quorate.language.passes import pipelines
    from quorate.search.answer import End
    from quorate.search.problem import problem

    prepare = vars(pipelines).get("for_safety") or pipelines.prepare_for_safety  # an older baseline has the first
    task = problem(Interpreter(instantiate(prepare(spec, decl), decl)), settings)
    answer = engine("plain").answer(task, settings)
    assert answer.end is End.COMPLETE, answer.end
    return answer.states, answer.transitions


def check_liveness(spec: ir.Spec, decl: ir.InstanceDecl, settings: Options, states: int) -> tuple[int, int]:
    """Check the liveness properties after a search that found some `states`. Returns the same as `search`."""
    from quorate.native.fair_runs import NativeRuns, native_runs
    from quorate.search.liveness import check
    from quorate.verdict import Status

    counts = []

    def runs_of(steps: FairSteps, _: int | None) -> NativeRuns:
        runs = native_runs(steps.interpreter, settings, None, states)
        counts.append(runs.search.counts())
        return runs

    results = check.check_liveness(spec, decl, runs_of)
    assert all(result.status is Status.HOLDS for result in results.properties), results
    return counts[0].states, counts[0].transitions


def sample(options: dict[str, Any]) -> Sample:
    """Run one search or check of liveness, with an empty cache of compiled programs."""
    from quorate.interpret.overrides import with_overrides
    from quorate.language.load import load
    from quorate.search.options import Options

    spec = load(options["spec"]).spec
    instance = next(decl for decl in spec.instances if decl.name == options["instance"])
    decl = replace(with_overrides(spec, instance, options["sizes"]), expected=())
    if options["properties"] is not None:
        decl = replace(decl, only=tuple(options["properties"]))
    settings = Options(threads=options["threads"], symmetry=options["symmetry"])
    start, spent = time.perf_counter(), [0.0, 0.0, 0.0]
    with clocked(spent):
        if options["liveness"]:
            states, transitions = check_liveness(spec, decl, settings, options["states"])
        else:
            states, transitions = search(spec, decl, settings)
    cpu, wall, memory = spent
    return Sample(states, transitions, cpu, wall, int(memory), time.perf_counter() - start - wall)


if __name__ == "__main__":
    arguments = json.loads(sys.argv[1])
    os.environ["QUORATE_CACHE"] = arguments["cache"]
    print(json.dumps(asdict(sample(arguments))))
