"""The work of `quorate prove`: proves specs, and prints their verdicts."""

import time
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING

from quorate.cli.errors import limit_diagnostic
from quorate.cli.load_specs import LoadedSpecs
from quorate.cli.output.console import Console
from quorate.cli.output.output_files import save_document, save_text
from quorate.cli.output.proof_progress import ProofObserver
from quorate.cli.output.report_files import STDOUT
from quorate.cli.solver_options import SolverOptions
from quorate.language import ir
from quorate.proof_driver.prover import Diagnosis, Prover
from quorate.report.formats.cache import VerdictCache
from quorate.report.results import Result, interrupted_result, invalid_result, out_of_budget_result, verdict_result
from quorate.report.text.proof import answer, proof_graph_to_dot, report
from quorate.report.text.style import named_answer
from quorate.report.text.trace import View
from quorate.source import SpecError
from quorate.support.budget import Budget, Stopped
from quorate.support.frozen import frozen
from quorate.verdict import Assurance, Outcome, Verdict

if TYPE_CHECKING:
    from quorate.interpret.watching import Watcher
    from quorate.prove.options import ProofOptions


_CACHED_NOTE = "this result is from the cache: `--no-cache` proves the spec again"


@frozen
class ProofRequest:
    """The options for the proof of each file, and for its output. `--finite` names the `instance`."""

    solver: SolverOptions
    instance: str | None
    k: int
    full: bool
    printed: bool
    time_limit: float | None
    overrides: dict[str, str]
    needs_solver: bool


def proof_results(
    found: LoadedSpecs, request: ProofRequest, console: Console, watchers: Mapping[str, Watcher]
) -> Iterator[Result]:
    """The result of each file, until an interrupt."""
    for prover in found.provers:
        try:
            result = _prove_and_print(prover, request, console, watchers.get(prover.path))
        except Stopped as reason:
            result = out_of_budget_result(prover.path, request.instance or "proof", "proof", str(reason))
            console.diagnose([limit_diagnostic(reason)])
        except SpecError as error:
            result = invalid_result(error.diagnostics, prover.path)
            console.diagnose(error.diagnostics)
        except KeyboardInterrupt:
            result = interrupted_result(prover.path, request.instance or "proof", "proof")
            console.note(f"{result.title}: {result.message}")
        yield result
        if result.outcome is Outcome.INTERRUPTED:
            return


def _prove_and_print(prover: Prover, request: ProofRequest, console: Console, watcher: Watcher | None) -> Result:
    """Return the result of one file. The cache has only complete proofs that add no warning."""
    solver = request.solver
    cache = VerdictCache.default() if solver.may_reuse_verdict and request.instance is None else VerdictCache(None)
    key = cache.key("proof", prover.inputs, solver.timeout, solver.seed)
    if (earlier := cache.load_verdict(key)) is not None:
        verdict = replace(earlier, notes=(*earlier.notes, _CACHED_NOTE))
    else:
        printed = {warning.order for warning in prover.warnings}
        verdict = _run_proof(prover, request, console, is_watched=watcher is not None)
        console.diagnose_specs((), later := [warning for warning in prover.warnings if warning.order not in printed])
        if verdict.assurance is Assurance.PROVED and not later:
            cache.store_verdict(key, verdict)
    verdict = verdict if watcher is None else watcher.annotate_verdict(verdict)
    if request.printed and console.quiet:
        console.print_result(named_answer(verdict.spec, answer(verdict), console.style))
    elif request.printed:
        console.print_result(report(verdict, console.style, View(request.full)))
    result = replace(verdict_result(verdict, prover.path), cached=earlier is not None)
    return result if request.instance else replace(result, name=prover.proof_name)


def _run_proof(prover: Prover, request: ProofRequest, console: Console, *, is_watched: bool) -> Verdict:
    """Prove a file with a line of progress, and print its profile if that is requested."""
    solver = request.solver
    options = solver.proof_options(Budget(request.time_limit, solver.memory))
    options.profile.add("start and front end", time.process_time())
    if is_watched:
        options = options.without_stored_failures()  # a stored run lacks its `Origin`
    observer = ProofObserver(console, prover.name, options.timeout)
    if request.instance is None:
        suggests = solver.hunt and not solver.only and request.printed and not console.quiet
        diagnosis = Diagnosis(
            solver.hunt, "first" if suggests else "none", "before solver" if request.needs_solver else "or solver"
        )
        verdict = prover.prove(options, diagnosis, observer)
    else:
        verdict = _prove_instance(prover.spec, request.instance, request, options, observer)
    if solver.profile and request.printed:
        console.print_result(options.profile.format_table() + "\n")
    return verdict


def _prove_instance(
    spec: ir.Spec, name: str, request: ProofRequest, options: ProofOptions, observer: ProofObserver
) -> Verdict:
    """Check induction for one finite instance of a spec."""
    from quorate.interpret.instance import selected_instances
    from quorate.prove.instance.induction import prove_instance
    from quorate.prove.prove import spec_with_proof_network

    with observer.stage("solving", options.total):
        [decl] = selected_instances(spec := spec_with_proof_network(spec), [name], request.overrides)
        verdict = prove_instance(spec, decl, request.k, options.timeout, observer.on_obligation)
        if verdict.outcome is Outcome.PASSED:
            observer.tick()  # a search that tests the proof may have caught a stop
    if changes := ", ".join(f"{setting} = {value}" for setting, value in request.overrides.items()):
        return replace(verdict, notes=(f"this is the instance {decl.name} with {changes}", *verdict.notes))
    return verdict


def list_obligations(found: LoadedSpecs, solver: SolverOptions, json: str | None, console: Console) -> None:
    """Prints the obligations, one on each line. Those that need no solver include how they are decided."""
    listed = [(prover.path, o) for prover in found.provers for o in prover.list_obligations(solver.proof_options())]
    if json is not None:
        rows = [{"file": path, "kind": o.kind, "name": o.name} for path, o in listed]
        save_document({"format": "quorate.obligations", "version": 1, "obligations": rows}, json, console)
    for _, o in () if json == STDOUT else listed:
        console.print_result(f"{o.kind:<9} {o.name}{f' ({o.decided})' if o.decided else ''}")


def draw_graphs(results: Iterable[Result], target: str) -> None:
    """Writes the proof graphs of all files for Graphviz."""
    verdicts = [result.verdict for result in results if result.verdict is not None]
    save_text("".join(proof_graph_to_dot(v.graph, v.spec) for v in verdicts if v.graph is not None), target)
