"""`quorate check`: explores the instances of specs and prints their verdicts."""

from dataclasses import replace
from typing import TYPE_CHECKING, Any

import click

from quorate.cli.disk import disk_options, print_resume_advice
from quorate.cli.errors import usage_error
from quorate.cli.exit_codes import Exit
from quorate.cli.load_specs import refuse_for_modules
from quorate.cli.looking import look_beyond_instances
from quorate.cli.options import (
    memory_option,
    module_options,
    parse_duration,
    run_options,
    threads_option,
    time_limit_option,
)
from quorate.cli.output.graphs import GraphRequest
from quorate.cli.output.prints import MAX_LINES, show_prints
from quorate.cli.output.progress import SearchProgress
from quorate.cli.output.report_files import check_output_file, check_output_target
from quorate.cli.skipping import note_skipped_liveness
from quorate.cli.steering import steering_options
from quorate.support.budget import Budget

if TYPE_CHECKING:
    from quorate.check.checker import Check, Checker
    from quorate.cli.exploration import Exploration
    from quorate.language.ir import EngineChoice
    from quorate.native.disk.storage import Storage
    from quorate.report.results import Result
    from quorate.verdict import Verdict


@run_options("check")
@click.option(
    "--engine",
    type=click.Choice(["auto", "plain", "reduced", "bmc", "interpreter"]),
    default="auto",
    help="auto: as the instance says, or else the engines take turns; plain: every state; reduced: far "
    "fewer states, but no deadlocks or liveness; bmc: bounded model checking of --depth steps with a solver; "
    "interpreter: plain, but never compiled.",
)
@click.option("--depth", type=click.IntRange(0), metavar="N", help="Explore only runs of at most N steps.")
@memory_option
@time_limit_option("Time limit for each instance: 90, 5m.")
@threads_option
@click.option(
    "--symmetry/--no-symmetry",
    default=None,
    help="Use symmetry reduction, or say why not; default: only in instances that are not small.",
)
@click.option(
    "--hash-compact",
    is_flag=True,
    help="Store hashes instead of states. The report shows how many may be missed.",
)
@click.option("--liveness/--no-liveness", default=True, help="Check the liveness properties.")
@click.option("--scenarios", "only_scenarios", is_flag=True, help="Run only the scenarios, without a search.")
@click.option("--continue", "go_on", is_flag=True, help="Continue after a violation, to find one for each property.")
@click.option("--coverage", is_flag=True, help="Show branches never taken, and which variables make the states grow.")
@click.option(
    "--grow",
    callback=parse_duration,
    metavar="TIME",
    help="If an instance holds, search for this time with higher bounds and sizes. A run there is a failure.",
)
@click.option(
    "--look/--no-look",
    default=True,
    envvar="QUORATE_LOOK",
    help="After the verdicts, look briefly for a run with higher bounds. QUORATE_LOOK=0 turns this off too.",
)
@click.option(
    "--seed", type=click.IntRange(0), default=0, metavar="N", help="Seed of the random values of a TLA+ module."
)
@module_options
@steering_options
@disk_options
@click.option(
    "--dump", callback=check_output_target, metavar="FILE", help="Write all states as JSON lines; - is stdout."
)
@click.option("--dot", callback=check_output_file, metavar="FILE", help="Write the state graph for Graphviz.")
@click.option("--graph", callback=check_output_file, metavar="FILE", help="Write the state graph as an HTML page.")
@click.option("--by", metavar="VAR,VAR", help="In the graph, merge states with equal values of these variables.")
def command(
    run: Exploration,
    engine: EngineChoice,
    go_on: bool,
    liveness: bool,
    grow: float | None,
    look: bool,
    storage: Storage | None,
    dot: str | None,
    graph: str | None,
    by: str | None,
    dump: str | None,
    timeout: float | None,
    memory: int | None,
    seed: int,
    **options: Any,
) -> Exit:
    """Explore every reachable state of the instances of each FILE, by default of the specs in this directory.

    Prints a verdict for each instance, with a counterexample if a property is violated. It is a shortest one, unless
    the verdict says otherwise. If the plain search takes long, the reduced search and a hunt take turns with it. A
    search that is steered by --from, --via or --waypoints covers only some states. FILE can also be a TLA+ module.
    """
    from quorate.check.checker import Method
    from quorate.check.option_conflicts import require_compatible, require_plain_search, steering_conflict_error
    from quorate.search.options import Options

    if by is not None and not (dot or graph):
        raise usage_error("Q0713", "`--by` needs `--dot` or `--graph`", "add one of them, to write a state graph")
    wanted = GraphRequest(dot, graph, by)
    if run.route is not None and wanted.option:
        raise steering_conflict_error(wanted.option)
    require_compatible(engine, run.route, storage, coverage=options["coverage"])  # one error, not one for each instance
    if dump is not None:
        require_plain_search("--dump", engine, run.route, storage, hashed=options["hash_compact"])
        run = replace(run, formats=run.formats.with_other_output(dump))
    if grow is not None:
        refuse_for_modules(run.files, {"--grow": True}, "run `quorate hunt` with larger constants in `--set`")
        if run.route is not None:
            raise steering_conflict_error("--grow")
        if options["depth"] is not None:
            raise usage_error("Q0713", "`--grow` does not work with `--depth`", "remove `--depth`")
    single = wanted.option or ("--disk" if storage else "--dump" if dump else "")
    if run.only_scenarios:
        refuse_for_modules(run.files, {"--scenarios": True}, "remove the option")
        if other := single or ("--grow" if grow is not None else next(iter(run.route_options), "")):
            raise usage_error("Q0713", f"`{other}` needs a search, which `--scenarios` skips", "remove one of them")
    method = Method(
        engine,
        liveness,
        storage,
        may_hunt=not wanted.option,
        keeps_states=dump is not None,
        looks=look,
        grow_seconds=grow,
        only_scenarios=run.only_scenarios,
    )
    checked: list[tuple[Checker, Check]] = []

    def check_instance(checker: Checker, budget: Budget, progress: SearchProgress) -> Verdict:
        chosen = Options(
            budget=budget, stop_at_first=not go_on, deadlock=run.deadlock, arguments=run.arguments, **options
        )
        progress.wanted = checker.undecided_results(chosen, liveness=liveness)
        done = checker.check(chosen, progress, method)
        if not liveness:
            skipped = [result.name for result in checker.undecided_results(chosen) if result.kind == "liveness"]
            done = replace(done, verdict=note_skipped_liveness(done.verdict, skipped))
        checked.append((checker, done))
        return done.verdict

    def look_beyond(results: list[Result]) -> list[Result]:
        return look_beyond_instances(run, checked, results, grows=grow is not None)

    with show_prints(run.console.note, MAX_LINES):
        code = run.explore_all(
            check_instance, single=single, timeout=timeout, memory=memory, afterwards=look_beyond, seed=seed
        )
    for checker, done in checked:
        verdict = done.verdict
        if storage is not None and checker.can_use_disk():
            print_resume_advice(run.console, verdict, storage)
        if dump is not None:
            from quorate.cli.output.state_dump import write_dump

            with done.open_dump() as states:
                write_dump(verdict, states, dump, run.console)
        if wanted.option and code is not Exit.INTERRUPTED:
            wanted.write(checker, Options(options["depth"], deadlock=run.deadlock), verdict, run.console)
    return code
