"""The work of `quorate prove`: proves specs, and prints their verdicts."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

from quorate.cli.errors import limit_diagnostic
from quorate.cli.load_specs import LoadedSpecs
from quorate.cli.output.console import Console
from quorate.cli.output.output_files import save_document, save_text
from quorate.cli.output.progress import ProofProgressLine
from quorate.cli.output.report_files import STDOUT
from quorate.cli.proof_limits import ProofLimits
from quorate.language import ir
from quorate.language.load import LoadedSpec
from quorate.report.formats.cache import VerdictCache
from quorate.report.results import Result, interrupted_result, out_of_budget_result, verdict_result
from quorate.report.text.proof import answer, proof_graph_to_dot, report
from quorate.report.text.style import format_seconds, named_answer
from quorate.report.text.trace import View
from quorate.source import digests
from quorate.support.budget import Budget, Stopped
from quorate.support.frozen import frozen
from quorate.support.machine import cores
from quorate.support.resource_limits import ResourceGuard
from quorate.verdict import Assurance, ObligationResult, Outcome, Verdict

if TYPE_CHECKING:
    from quorate.check.module_proofs import ModuleProof
    from quorate.interpret.watching import Watcher
    from quorate.prove.solver.discharge import ProofOptions


_PREPARATION_SECONDS = 300.0  # additional seconds without progress, after which a proof is considered to hang
_CACHED_NOTE = "this result is from the cache: `--no-cache` proves the spec again"


def proof_options(
    timeout: float | None, jobs: int | None, smt2: str | None, profile: bool, **others: Any
) -> ProofOptions:
    """The options of the solver, with their defaults."""
    from quorate.check.engines import engine
    from quorate.prove.solver.discharge import ProofOptions

    return ProofOptions(
        timeout or 20.0,
        jobs=jobs or cores(),
        smt2=Path(smt2) if smt2 else None,
        failures=VerdictCache.default() if others["cache"] and not profile else None,
        engine=engine("auto"),
        **{name: value for name, value in others.items() if name != "hunt"},
    )


def proof_results(
    found: LoadedSpecs, request: ProofRequest, console: Console, watchers: Mapping[str, Watcher]
) -> Iterator[Result]:
    """The result of each file, until an interrupt."""
    specs = [(path, partial(_prove, path, each, request, console, watchers.get(path))) for path, each in found.loaded]
    for path, proving in (
        *specs,
        *((x.request.path, partial(_prove_module, x, request, console)) for x in found.proofs),
    ):
        try:
            result = proving()
        except Stopped as reason:
            result = out_of_budget_result(path, request.instance or "proof", "proof", str(reason))
            console.diagnose([limit_diagnostic(reason)])
        except KeyboardInterrupt:
            result = interrupted_result(path, request.instance or "proof", "proof")
            console.note(f"{result.title}: {result.message}")
        yield result
        if result.outcome is Outcome.INTERRUPTED:
            return


@frozen
class ProofRequest:
    """The options for the proof of each file, and for its output. `solver`: those of the solver, by name."""

    solver: dict[str, Any]
    instance: str | None
    k: int
    full: bool
    printed: bool
    time_limit: float | None
    memory: int | None
    overrides: dict[str, str]

    @property
    def reuses_verdict(self) -> bool:
        """Whether an earlier verdict can answer it: any option that is not listed here asks for other work."""
        given = {name for name, value in self.solver.items() if value}
        return self.instance is None and given - {"timeout", "seed", "jobs", "hunt"} == {"cache"}


def _prove(path: str, loaded: LoadedSpec, request: ProofRequest, console: Console, watcher: Watcher | None) -> Result:
    def new_verdict() -> Verdict:
        with _profiled_options(request, console) as options:
            own = options if watcher is None else replace(options, failures=None)  # a stored run lacks its `Origin`
            return _run_proof(loaded.spec, own, request, console)

    verdict, is_cached = _cached_or_new_verdict(
        digests((*loaded.sources, *loaded.spec.source.invariants)), request, new_verdict
    )
    _print_verdict(verdict := verdict if watcher is None else watcher.annotate_verdict(verdict), request, console)
    return replace(verdict_result(verdict, path), cached=is_cached)


def _prove_module(proof: ModuleProof, request: ProofRequest, console: Console) -> Result:
    from quorate.check.exhaustive_proofs import prove_by_search

    def attempt(current: ModuleProof, options: ProofOptions) -> Verdict:
        limits = ProofLimits(replace(options.total, memory=request.memory))
        line = ProofProgressLine(console, f"{current.spec.name} obligations")

        def tick() -> None:
            limits.tick()
            line.show_preparation()

        with line.start_early(), ResourceGuard(None, tick=tick):
            spec = current.prepare_spec(options, limits.check)
        # Another attempt may succeed.
        shown = None if proof.has_identifier_sorts else current.verdict_translator().convert_obligation
        return current.run_prover(spec, options, partial(_run_proof, request=request, console=console, shown=shown))

    def new_verdict() -> Verdict:
        with _profiled_options(request, console) as options:
            limited = replace(options, total=replace(options.total, memory=request.memory))
            return prove_by_search(proof, limited) or proof.prove_widest(options, attempt)

    verdict, is_cached = _cached_or_new_verdict((digests(proof.sources), proof.request), request, new_verdict)
    _print_verdict(verdict, request, console)
    return replace(verdict_result(verdict, proof.request.path), name=proof.request.proof_name, cached=is_cached)


@contextmanager
def _profiled_options(request: ProofRequest, console: Console) -> Iterator[ProofOptions]:
    """Yields the options for the proof of one file, and then prints its profile if that is requested."""
    options = proof_options(**request.solver, total=Budget(request.time_limit))
    options.profile.add("start and front end", time.process_time())
    yield options
    if request.solver["profile"] and request.printed:
        console.print_result(options.profile.format_table() + "\n")


def _cached_or_new_verdict(
    inputs: object, request: ProofRequest, new_verdict: Callable[[], Verdict]
) -> tuple[Verdict, bool]:
    """The verdict, and whether it is a complete proof from the cache."""
    cache = VerdictCache.default() if request.reuses_verdict else VerdictCache(None)
    key = cache.key("proof", inputs, request.solver["timeout"], request.solver["seed"])
    if (earlier := cache.load_verdict(key)) is not None:
        return replace(earlier, notes=(*earlier.notes, _CACHED_NOTE)), True
    if (verdict := new_verdict()).assurance is Assurance.PROVED:
        cache.store_verdict(key, verdict)
    return verdict, False


def _print_verdict(verdict: Verdict, request: ProofRequest, console: Console) -> None:
    if request.printed and console.quiet:
        console.print_result(named_answer(verdict.spec, answer(verdict), console.style))
    elif request.printed:
        console.print_result(report(verdict, console.style, View(request.full)))


def _run_proof(
    spec: ir.Spec,
    options: ProofOptions,
    request: ProofRequest,
    console: Console,
    shown: Callable[[ObligationResult], ObligationResult] | None = lambda each: each,
) -> Verdict:
    """Proves a spec. The progress names each failure as it is `shown`, or else only counts."""
    from quorate.prove.missing_intersections import add_intersection_advice
    from quorate.prove.prove import ProofProgress, prove, spec_with_proof_network
    from quorate.prove.solver.budget import hang_timeout_seconds, seconds_to_steps

    limits = ProofLimits(replace(options.total, memory=request.memory))
    # `timeout` is the time for each obligation. The time to generate obligations and check premises is not limited.
    hanging = _PREPARATION_SECONDS + hang_timeout_seconds(seconds_to_steps(options.timeout))
    line = ProofProgressLine(console, f"{spec.name} obligations")

    def tick() -> None:
        limits.tick()
        line.show_preparation()

    with line, ResourceGuard(hanging, tick=tick) as guard:

        def progress(now: ProofProgress) -> None:
            guard.renew()
            limits.check()
            if now.refused:
                line.record_refusals(tuple(map(shown, now.refused)) if shown else ())
                return
            line.record_result(shown(now.latest) if shown and now.latest else None)
            line(now.decided, now.obligations)

        def hunting(_: object) -> None:
            guard.renew()
            limits.check()
            if line.is_due(elapsed := line.clock.seconds):
                line.show(f"not all are proved; hunting for a violation, {format_seconds(elapsed)}", elapsed)

        if request.instance is None:
            verdict = prove(spec, options, progress)
            is_open = not verdict.cut and verdict.assurance is not Assurance.PROVED
            if request.solver["hunt"] and not options.only and is_open:
                from quorate.failed_proofs.suspects import with_hunt

                with options.profile.phase("exploration"):
                    verdict = with_hunt(spec, verdict, options.total, options.jobs, hunting, engine=options.engine)
            verdict = verdict if options.only else add_intersection_advice(spec, verdict)
            if request.solver["hunt"] and not options.only and is_open and request.printed and not console.quiet:
                from quorate.infer.suggest import with_first_suggestion

                verdict = with_first_suggestion(spec, verdict, options, progress)
        else:
            from quorate.interpret.instance import selected_instances
            from quorate.prove.instance.induction import prove_instance

            [decl] = selected_instances(spec := spec_with_proof_network(spec), [request.instance], request.overrides)
            verdict = prove_instance(spec, decl, request.k, options.timeout, progress)
            if changes := ", ".join(f"{name} = {value}" for name, value in request.overrides.items()):
                verdict = replace(verdict, notes=(f"this is the instance {decl.name} with {changes}", *verdict.notes))
    if verdict.outcome is Outcome.PASSED:
        limits.check()  # a search that tests the proof may have caught the stop
    return verdict


def list_obligations(found: LoadedSpecs, only: tuple[str, ...], json: str | None, console: Console) -> None:
    """Prints the obligations, one on each line. Those that need no solver include how they are decided."""
    from quorate.prove.prove import build_full_plan

    specs = (*((path, each.spec) for path, each in found.loaded), *((x.request.path, x.spec) for x in found.proofs))
    listed = [(path, o) for path, spec in specs for o in build_full_plan(spec, only=only).obligations]
    if json is not None:
        rows = [{"file": path, "kind": o.kind, "name": o.name} for path, o in listed]
        save_document({"format": "quorate.obligations", "version": 1, "obligations": rows}, json, console)
    for _, o in () if json == STDOUT else listed:
        console.print_result(f"{o.kind:<9} {o.name}{f' ({o.decided})' if o.decided else ''}")


def draw_graphs(results: Iterable[Result], target: str) -> None:
    """Writes the proof graphs of all files for Graphviz."""
    verdicts = [result.verdict for result in results if result.verdict is not None]
    save_text("".join(proof_graph_to_dot(v.graph, v.spec) for v in verdicts if v.graph is not None), target)
