"""`quorate prove`: proves specs for all sizes and prints their verdicts."""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from quorate.cli.errors import exceeded, usage
from quorate.cli.exit_codes import Exit, of_outcome, worst
from quorate.cli.options import console_options, duration, specs_argument
from quorate.cli.output.console import Console
from quorate.cli.output.report_files import Formats, JsonCommand, format_options, output_file, report_of
from quorate.support.frozen import frozen
from quorate.support.machine import cores

if TYPE_CHECKING:
    from quorate.cli.load_specs import LoadedSpecs
    from quorate.language.load import Loaded
    from quorate.prove.solver.discharge import ProofOptions
    from quorate.report.results import Result
    from quorate.verdict import Verdict


_PREPARING = 300.0  # additional seconds without progress, after which a proof is considered to hang


@click.command("prove", cls=JsonCommand)
@specs_argument
@click.option("-i", "--instance", metavar="NAME", help="Check induction for this finite instance only.")
@click.option(
    "--k",
    type=click.IntRange(1, 100),
    default=1,
    metavar="K",
    help="Use k-induction: assume the property in the last K states.",
)
@click.option("--list", "listing", is_flag=True, help="Print the proof obligations without proving them.")
@click.option(
    "--timeout",
    callback=duration,
    metavar="SECONDS",
    help="Work for each obligation, in seconds of an idle core; default: 20.",
)
@click.option("--seed", type=click.IntRange(0), default=0, metavar="N", help="Seed of the solver.")
@click.option(
    "--jobs", type=click.IntRange(1, 256), metavar="N", help="Number of solver processes; default: all cores."
)
@click.option("--cache/--no-cache", default=True, help="Reuse earlier proofs.")
@click.option("--dot", callback=output_file, metavar="FILE", help="Write the proof graph for Graphviz.")
@click.option("--smt2", metavar="DIR", help="Write each proved obligation as SMT-LIB 2.")
@click.option("--recheck", is_flag=True, help="Check each proved obligation with cvc5, if it is installed.")
@click.option("--suggest", is_flag=True, help="Suggest lemmas and rankings for proofs that fail.")
@click.option("--profile", is_flag=True, help="Prove again, and print the CPU time of each phase.")
@click.option("--full", is_flag=True, help="Show all counterexamples to induction, with complete states.")
@format_options
@console_options
def command(
    files: tuple[str, ...],
    instance: str | None,
    k: int,
    listing: bool,
    dot: str | None,
    full: bool,
    formats: Formats,
    console: Console,
    **solver: Any,
) -> Exit:
    """Prove the invariants, lemmas, step and liveness properties of each FILE for all sizes.

    Proofs replace the network by the monotonic message set, except with rounds. If a property cannot be
    proved, prints a small counterexample to induction, and whether it is reachable.
    """
    from quorate.cli.load_specs import read
    from quorate.explore.resource_limits import ResourceGuard

    with ResourceGuard(solver["timeout"]):
        found = read(files)
    console.diagnose((*found.errors, *found.warnings))
    if found.errors:
        formats.write(console, report_of(found.results, found.warnings, Exit.USAGE))
        return Exit.USAGE
    if listing:
        for _, loaded in found.loaded:
            _list(loaded, console)
        return Exit.OK
    if k > 1 and instance is None:
        raise usage("Q0713", "`--k` needs `--instance`", "k-induction is available only for a finite instance")
    request = ProofRequest(solver, instance, k, full, not formats.fill_stdout)
    results = list(_results(found, request, console))
    code = worst(of_outcome(result.outcome) for result in results)
    if dot is not None:
        _draw(results, dot)
    formats.write(console, report_of(results, found.warnings, code))
    return code


def _options(
    timeout: float | None, jobs: int | None, smt2: str | None, suggest: bool, profile: bool, **others: Any
) -> ProofOptions:
    """The options of the solver, with their defaults."""
    from quorate.prove.solver.budget import Budget
    from quorate.prove.solver.discharge import ProofOptions

    return ProofOptions(
        timeout or 20.0,
        jobs=jobs or cores(),
        smt2=Path(smt2) if smt2 else None,
        budget=Budget(suggest=10.0 if suggest else 0.0),
        **others,
    )


def _results(found: LoadedSpecs, request: ProofRequest, console: Console) -> Iterator[Result]:
    """The result of each file, until an interrupt."""
    from quorate.explore.resource_limits import Exceeded
    from quorate.report.results import interrupted, of_verdict, unknown
    from quorate.verdict import Outcome

    for path, loaded in found.loaded:
        try:
            result = of_verdict(_prove(loaded, request, console), path)
        except Exceeded as reason:
            result = unknown(path, request.instance or "proof", "proof", str(reason))
            console.diagnose([exceeded(reason)])
        except KeyboardInterrupt:
            result = interrupted(path, request.instance or "proof", "proof")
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


def _prove(loaded: Loaded, request: ProofRequest, console: Console) -> Verdict:
    """Proves a spec and prints the verdict. If the same files were proved before, the verdict comes from the cache."""
    from quorate.ci.cache import VerdictCache
    from quorate.ci.digests import digests
    from quorate.report.text.proof import answer, report
    from quorate.report.text.style import sentence
    from quorate.report.text.trace import View
    from quorate.verdict import Assurance

    solver = request.solver
    special = request.instance or solver["smt2"] or solver["recheck"] or solver["profile"]
    reusable = solver["cache"] and not special
    cache = VerdictCache.default() if reusable else VerdictCache(None)
    key = cache.key("prove", digests(loaded.sources), solver["seed"]) if reusable else ""
    verdict = cache.verdict(key)
    if verdict is not None:
        verdict = replace(
            verdict, notes=(*verdict.notes, "nothing has changed since this proof, so it was not repeated")
        )
    else:
        verdict = _new_verdict(loaded, request, console)
        if verdict.assurance is Assurance.PROVED:
            cache.keep_verdict(key, verdict)
    if request.printed and console.quiet:
        console.out(f"{verdict.spec}: {sentence(answer(verdict), console.look)}")
    elif request.printed:
        console.out(report(verdict, console.look, View(request.full)))
    return verdict


def _new_verdict(loaded: Loaded, request: ProofRequest, console: Console) -> Verdict:
    from quorate.cli.output.progress import CountProgress
    from quorate.explore.resource_limits import ResourceGuard
    from quorate.prove.prove import ProofProgress, growing, prove
    from quorate.prove.solver.budget import patience, steps

    options = _options(**request.solver)
    options.profile.add("start and front end", time.process_time())
    # `timeout` is the time for each obligation. The time to generate obligations and check premises is not limited.
    hanging = _PREPARING + patience(steps(options.timeout))
    with (
        CountProgress(console, f"{loaded.spec.name} obligations") as line,
        ResourceGuard(hanging) as limits,
    ):

        def progress(now: ProofProgress) -> None:
            limits.renew()
            line(now.decided, now.obligations)

        if request.instance is None:
            verdict = prove(loaded.spec, options, progress)
        else:
            from quorate.interpret.instance import find_instance
            from quorate.prove.instance.induction import prove_instance

            decl = find_instance(loaded.spec, request.instance)
            verdict = prove_instance(growing(loaded.spec), decl, request.k, options.timeout, progress)
        verdict = limits.with_reason(verdict)
    if request.solver["profile"] and request.printed:
        console.out(options.profile.table() + "\n")
    return verdict


def _list(loaded: Loaded, console: Console) -> None:
    """Prints the obligations, one on each line. Those that need no solver include how they are decided."""
    from quorate.prove.prove import planned

    for o in planned(loaded.spec).obligations:
        console.out(f"{o.kind:<9} {o.name}{f' ({o.decided})' if o.decided else ''}")


def _draw(results: Iterable[Result], target: str) -> None:
    """Writes the proof graphs of all files for Graphviz."""
    from quorate.cli.output.output_files import save_text
    from quorate.report.text.proof import dot

    verdicts = [result.verdict for result in results if result.verdict is not None]
    save_text("".join(dot(v.graph, v.spec) for v in verdicts if v.graph is not None), target)
