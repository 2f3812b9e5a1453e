"""`quorate test`: runs a program against its spec."""

from dataclasses import replace
from typing import Any

import click

from quorate.cli.errors import usage_error
from quorate.cli.exit_codes import Exit, exit_code_for
from quorate.cli.load_specs import refuse_for_modules
from quorate.cli.next_command import recommend_manual
from quorate.cli.options import console_options, jobs_option, parse_duration
from quorate.cli.output.console import Console
from quorate.cli.output.failure_files import choose_directory, save_run
from quorate.cli.output.progress import ProgressLine
from quorate.cli.output.report_files import STDOUT, Formats, JsonCommand, check_output_target, json_option, report_of
from quorate.cli.spec_task import SpecTask, spec_task
from quorate.report.text.style import format_seconds, named_answer, printable

_IRRELEVANT_WARNINGS = ("Q0802", "Q0803", "Q0804")
"""Warnings about missing properties and instances, which this command does not use."""


def _parse_nodes(_: click.Context, __: click.Parameter, texts: tuple[str, ...]) -> int | dict[str, Any] | None:
    if len(texts) == 1 and _is_number(texts[0]):
        return int(texts[0])
    groups: dict[str, Any] = {}
    for text in texts:
        sort, _sign, value = text.partition("=")
        if not (sort and value):
            raise click.BadParameter(f"write one number, or `Server=3` or `Server=a,b,c` for each role, not `{text}`")
        groups[sort] = int(value) if _is_number(value) else value.split(",")
    return groups or None


def _is_number(text: str) -> bool:
    return text.isascii() and text.isdigit() and len(text) < 10


@click.command("test", cls=JsonCommand)
@spec_task(
    overrides="Set a size, quorum or constant that the runs do not determine; repeatable.",
    states=10_000,
    states_help="For each run, try at most N alternative states, besides one for each event.",
    timeout="Time limit: 90, 5m.",
)
@click.argument("words", nargs=-1, metavar="-- COMMAND...")
@click.option(
    "--nodes",
    multiple=True,
    callback=_parse_nodes,
    metavar="NODES",
    help="The nodes: 5, Server=5 or Server=a,b,c; repeatable. Default: 3 of each role.",
)
@click.option("--preload", type=click.Choice(["python", "node"]), help="Put an unchanged program on the clock.")
@click.option("--glue", type=click.Path(), metavar="FILE", help="Run this Python file, which translates messages.")
@click.option(
    "--map", type=click.Path(), metavar="FILE", help="Translate names for the spec, and list the hidden steps."
)
@click.option(
    "--workload", metavar="NAME", help="Add clients: lin-kv, g-counter, pn-counter, g-set, broadcast or unique-ids."
)
@click.option("--call", "calls", multiple=True, metavar="ACTION", help="Clients request this action; repeatable.")
@click.option("--operations", type=int, metavar="N", help="The most requests in a run; default: 20, storms 150.")
@click.option("--seconds", type=float, metavar="N", help="Simulated seconds with faults in each run; default: 20.")
@click.option("--calm", type=float, metavar="N", help="Simulated seconds without faults after them; default: half.")
@click.option("--seeds", type=int, metavar="N", help="The number of runs; default: 20 to 100, by the spec.")
@click.option("--seed", type=int, metavar="N", help="Seed of the first run; default: 0.")
@click.option(
    "--without",
    multiple=True,
    metavar="FAULT",
    help="Leave out loss, duplication, delay, reordering, partition or crash; repeatable.",
)
@click.option("--shrink", type=click.IntRange(0), metavar="N", help="Try N smaller plans; default: at most 50.")
@click.option("--replay", type=click.Path(), metavar="PLAN", help="Run only this saved plan.")
@click.option("-o", "--out", metavar="DIR", help="Output directory for a failure; default: quorate-failure.")
@click.option(
    "--answer-limit", callback=parse_duration, metavar="TIME", help="Real time for each answer of a node; default: 10."
)
@jobs_option()
@click.option("--full", is_flag=True, help="Show complete states before the rejected event.")
@json_option
@click.option("--junit", callback=check_output_target, metavar="FILE", help="Write JUnit XML with one test case.")
@click.option("--html", callback=check_output_target, metavar="FILE", help="Write an HTML page with the traces.")
@console_options
def command(
    task: SpecTask,
    words: tuple[str, ...],
    full: bool,
    json_target: str | None,
    junit: str | None,
    html: str | None,
    console: Console,
    **given: Any,
) -> Exit:
    """Run a program with simulated faults, and check each run against SPEC.

    COMMAND starts one node, which reads and prints messages as lines of JSON. The first run that fails is shrunk and
    saved, and `--replay` repeats it.
    """
    from quorate.harness.campaign import run_campaign
    from quorate.harness.options import HarnessOptions
    from quorate.harness.trials import UnreadableRun
    from quorate.report.text import program
    from quorate.report.text.trace import View

    if not words:
        raise click.UsageError("Missing COMMAND: give it after '--', as in 'quorate test SPEC -- python node.py'.")
    refuse_for_modules([task.path], {"quorate test": True}, "translate the module with `quorate import`")
    targets = {"json": json_target, "junit": junit, "html": html}
    formats = Formats(tuple((name, target) for name, target in targets.items() if target is not None))
    if [*targets.values()].count(STDOUT) > 1:
        raise usage_error("Q0714", "only one format can be written to stdout", "name a file for each of the others")
    given = {name: value for name, value in given.items() if value is not None}
    options = HarnessOptions(overrides=task.overrides, max_states=task.states, timeout=task.timeout, **given)
    directory = choose_directory(options.out, options.replay)
    spec = task.load(console, _IRRELEVANT_WARNINGS)
    try:
        with _StageProgress(console, "test") as progress:
            verdict = run_campaign(spec, words, replace(options, out=directory), progress)
    except UnreadableRun as error:
        console.note(f"{save_run(error.files, options.out, options.replay)}\n")
        raise
    code, note = exit_code_for(verdict.outcome), ""
    try:
        if verdict.run is not None:  # first, because each report can fail
            note = save_run(verdict.run.files, options.out, options.replay)
    finally:
        if not formats.uses_stdout:
            brief = named_answer(printable(verdict.spec), program.answer(verdict), console.style)
            console.print_result(brief if console.quiet else program.report(verdict, console.style, View(full)))
        if note:
            console.note(f"\n{note}")
        results = [program.as_result(verdict, task.path)]
        formats.write(console, report_of(results, exit_code=code), program.to_json(verdict))
    if not formats.uses_stdout:
        recommend_manual(console, code)
    return code


class _StageProgress(ProgressLine):
    def __call__(self, stage: str) -> None:
        if self.is_due(elapsed := self.clock.seconds):
            self.show(f"{stage}, {format_seconds(elapsed)}", elapsed)
