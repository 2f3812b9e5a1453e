"""The measured tools. Each function takes a case and yields a sample for each run.

Compilation and search are timed separately. The functions raise Failed if a tool is not installed or finds a wrong
number of states.
"""

import json
import re
import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from tempfile import mkdtemp

from bench.cases import ROOT, Case
from bench.measure import Failed, Sample, first_run, python, run

SPIN_FLAGS = ("-O2", "-march=native", "-DSAFETY", "-DNOREDUCE", "-DNOCLAIM")
"""Exact depth-first search. Partial-order reduction is off, because it has no effect on a single process."""

SPIN_LIVENESS_FLAGS = ("-O2", "-march=native", "-DNOREDUCE", "-DNFAIR=2")
"""Exact search for acceptance cycles with weak fairness. Other optimisation levels and more reduction do not help."""

SPIN_TABLE = 24
"""The binary logarithm of the number of slots in SPIN's hash table. With fewer slots, SPIN is slower in large cases."""


def quorate(
    case: Case,
    scratch: Path,
    checkout: Path = ROOT,
    *,
    threads: int = 1,
    symmetry: bool = False,
    everything: bool = False,
    liveness: bool = False,
) -> Iterator[Sample]:
    """The native engine of this project, or of another checkout of it.

    `everything`: check all properties of the spec. `liveness`: measure what liveness properties add to the search.
    """
    options = {
        "spec": str(checkout / case.spec.relative_to(ROOT)),
        "instance": case.instance,
        "sizes": {name: str(size) for name, size in case.sizes.items()},
        "properties": None if everything or case.properties is None else list(case.properties),
        "threads": threads,
        "symmetry": symmetry,
        "liveness": liveness,
        "states": case.states,
    }
    while True:
        options["cache"] = mkdtemp(dir=scratch)
        finished = run([*python(checkout), "-m", "bench.ours", json.dumps(options)], checkout)
        sample = Sample(**json.loads(finished.output))
        if not symmetry and sample.states != case.states:
            raise Failed(f"found {sample.states:,} states instead of {case.states:,}")
        yield sample


def quorate_command(case: Case, _scratch: Path) -> Iterator[Sample]:
    """All of `quorate check` with all properties on one thread, with an empty cache."""
    sizes = [f"--set={name}={size}" for name, size in case.sizes.items()]
    while True:
        finished = first_run(["check", str(case.spec), "-i", case.instance, *sizes, "--jobs=1", "--no-symmetry"])
        if f" {case.states:,} states, " not in finished.output:
            raise Failed(f"did not find {case.states:,} states")
        steps = _number(r"(\d+) steps", finished.output.replace(",", ""))
        yield Sample(case.states, steps, finished.cpu, finished.wall, finished.memory, 0.0)


def quorate_compiled(case: Case, scratch: Path) -> Iterator[Sample]:
    """All of `quorate check` on one thread with a full cache. It uses symmetry, so the states are those it covers."""
    sizes = [f"--set={name}={size}" for name, size in case.sizes.items()]
    check = [*python(ROOT, scratch), "-m", "quorate", "check", str(case.spec), "-i", case.instance, *sizes]
    run([*check, "--jobs=1"])
    while True:
        finished = run([*check, "--jobs=1"])
        steps = _number(r"(\d+) steps", finished.output.replace(",", ""))
        yield Sample(case.states, steps, finished.cpu, finished.wall, finished.memory, 0.0)


def spin_command(case: Case, scratch: Path) -> Iterator[Sample]:
    """SPIN's search together with the generation and compilation of its verifier."""
    while True:
        search = next(spin(case, scratch))
        yield replace(search, cpu=search.cpu + search.compile, wall=search.wall + search.compile, compile=0.0)


def spin(case: Case, scratch: Path, liveness: bool = False) -> Iterator[Sample]:
    """SPIN's exact depth-first search. `liveness`: with weak fairness and the claim of the model.

    SPIN then stores each state once for each state of the claim, and the sample has the number without the claim.
    """
    assert case.peers is not None
    flags, options = (SPIN_LIVENESS_FLAGS, ("-a", "-f")) if liveness else (SPIN_FLAGS, ())
    (scratch / "model.pml").write_text(case.peers.promela())
    start = time.perf_counter()
    run(["spin", "-a", "model.pml"], scratch)
    run(["gcc", *flags, "-o", "pan", "pan.c"], scratch)
    compile_seconds = time.perf_counter() - start
    while True:
        finished = run(["./pan", *options, "-E", f"-w{SPIN_TABLE}", "-m1000000"], scratch)
        states = case.states if liveness else _number(r"([\d.e+]+) states, stored", finished.output)
        transitions = _number(r"([\d.e+]+) transitions", finished.output)
        if states != case.states or "errors: 0" not in finished.output:
            raise Failed(f"found {states:,} states instead of {case.states:,}")
        yield Sample(states, transitions, finished.cpu, finished.wall, finished.memory, compile_seconds)


def rumur(case: Case, threads: int, scratch: Path) -> Iterator[Sample]:
    """Rumur without symmetry reduction."""
    (scratch / "model.m").write_text(case.murphi_text)
    off = ("--deadlock-detection", "off", "--symmetry-reduction", "off", "--threads", str(threads))
    start = time.perf_counter()
    run(["rumur", *off, "model.m", "--output", "model.c"], scratch)
    run(["gcc", "-O3", "-march=native", "-pthread", "-mcx16", "model.c", "-o", "checker"], scratch)
    compile_seconds = time.perf_counter() - start
    while True:
        finished = run(["./checker"], scratch)
        states, rules = (_number(rf"(\d+) {what}", finished.output) for what in ("states", "rules fired"))
        if states != case.states:
            raise Failed(f"found {states:,} states instead of {case.states:,}")
        yield Sample(states, rules, finished.cpu, finished.wall, finished.memory, compile_seconds)


def _number(pattern: str, output: str) -> int:
    """The last number that matches the pattern. Earlier ones can be progress reports."""
    numbers = re.findall(pattern, output)
    if not numbers:
        raise Failed(f"the output does not contain `{pattern}`")
    return int(float(numbers[-1]))
