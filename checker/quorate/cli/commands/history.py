"""`quorate history`: checks the operations of clients for consistency."""

from collections.abc import Iterator

import click

from quorate.cli import command_line
from quorate.cli.errors import usage_error
from quorate.cli.exit_codes import Exit, exit_code_for, worst_exit_code
from quorate.cli.next_command import recommend_after_errors, recommend_manual
from quorate.cli.options import console_options, parse_memory, time_limit_option
from quorate.cli.output.console import Console
from quorate.cli.output.output_files import save_document, save_report
from quorate.cli.output.progress import ProgressLine
from quorate.cli.output.report_files import (
    STDOUT,
    JsonCommand,
    brief_option,
    check_brief,
    check_output_target,
    json_option,
)
from quorate.history.check import Workload, check_files
from quorate.history.models import LEVELS, MODELS, TRANSACTIONAL, levels_of
from quorate.history.transactions.levels import ISOLATION
from quorate.report.results import Result, invalid_result
from quorate.report.text.style import format_seconds
from quorate.source import Diagnostic, SpecError
from quorate.support import machine
from quorate.support.machine import memory_used
from quorate.support.resource_limits import ResourceGuard
from quorate.verdict import Consistency


@click.command("history", cls=JsonCommand)
@click.argument("files", nargs=-1, required=True, type=click.Path(), metavar="FILE...")
@click.option(
    "--model",
    type=click.Choice([*MODELS, *TRANSACTIONAL]),
    default="kv",
    show_default=True,
    help="The kind of object; kv: a register for each key; list-append, rw-register: transactions.",
)
@click.option(
    "--consistency",
    "levels",
    type=click.Choice([*LEVELS, *ISOLATION]),
    metavar="LEVEL",
    multiple=True,
    help=f"The level to check; repeatable. For objects: {', '.join(LEVELS)}. For transactions: {', '.join(ISOLATION)}. "
    "The default is the first one, or constant-total for a bank.",
)
@click.option("--initial", metavar="VALUE", help="The start value of each object, such as 0. By default it is empty.")
@click.option("--negative-balances", is_flag=True, help="Allow the accounts of a bank to be negative.")
@click.option("--merge", is_flag=True, help="Check the files as one history, ordered by the times of their events.")
@click.option("--concatenate", is_flag=True, help="Check the files as one history, one file after the other.")
@time_limit_option("Time limit for each check: 90, 5m.")
@click.option("--memory", callback=parse_memory, metavar="SIZE", help="Memory limit, such as 2G; default: 80% of all.")
@json_option
@brief_option
@click.option(
    "--junit", callback=check_output_target, metavar="FILE", help="Write JUnit XML with a test case for each level."
)
@console_options
def command(
    files: tuple[str, ...],
    model: str,
    levels: tuple[str, ...],
    initial: str | None,
    negative_balances: bool,
    merge: bool,
    concatenate: bool,
    timeout: float | None,
    memory: int | None,
    json_target: str | None,
    brief: bool,
    junit: str | None,
    console: Console,
) -> Exit:
    """Check whether the history in each FILE is consistent. The format is JSON, Jepsen's EDN, or Jepsen's text log.

    If it is not, the report shows a few operations that are inconsistent together, or names the anomalies of the
    transactions.
    """
    from quorate.report.text.history import report, to_json

    check_brief(brief, json_target)
    if merge and concatenate:
        raise usage_error("Q1040", "`--merge` and `--concatenate` exclude each other", "remove one of them")
    if json_target == junit == STDOUT:
        raise usage_error("Q0714", "only one format can be written to stdout", "name a file for the other")
    histories = [files] if merge or concatenate else [(file,) for file in files]
    workload, levels = Workload(model, initial, negative_balances), levels or levels_of(model)[:1]
    usable = machine.memory()
    most = memory or usable // 10 * 8
    answers, refused = list[Consistency](), list[Result]()
    # The guard looks only a few times a second, and one allocation can take all the rest.
    with _StageProgress(console, "history") as progress, machine.allocation_limit(max(most, usable // 10 * 9)):
        for paths in histories:
            checks = check_files(paths, workload, levels, timeout, merge, progress)
            try:
                answers.extend(_answers_with_limits(checks, timeout, most, progress))
            except SpecError as error:
                refused.append(invalid_result(error.diagnostics, " + ".join(paths), "history"))
            if answers and answers[-1].cut == "interrupted":
                break
    errors = list(dict.fromkeys(d for result in refused for d in result.diagnostics))
    console.diagnose(errors)
    if answers and STDOUT not in (json_target, junit):
        console.print_result("\n\n".join(report(answer, console.style) for answer in answers))
    code = Exit.USAGE if errors else worst_exit_code(exit_code_for(answer.outcome) for answer in answers)
    if json_target is not None and brief:
        from quorate.report.formats.brief import brief_of_histories

        save_report(brief_of_histories(answers, errors, code), json_target, console)
    elif json_target is not None:
        save_document(to_json(answers, errors), json_target, console)
    if junit is not None:
        from quorate.report.formats.junit import junit_of_histories

        save_report(junit_of_histories(answers, refused), junit, console)
    if any(answer.cut == "memory" and answer.answer == "inconclusive" for answer in answers):
        hint = "give the command more memory, or check a shorter history"
        console.diagnose([Diagnostic("Q0722", "out of memory before the result", hint=hint)])
    if errors:
        recommend_after_errors(errors, command_line.current_arguments())
    elif STDOUT not in (json_target, junit):
        recommend_manual(console, code)
    return code


class _StageProgress(ProgressLine):
    """The progress of a task that names its stage, and is asked by a timer to show it."""

    def __init__(self, console: Console, label: str) -> None:
        super().__init__(console, label)
        self.stage = "reading"

    def __call__(self, stage: str) -> None:
        self.stage = stage

    def tick(self) -> None:
        elapsed = self.clock.seconds
        if self.is_due(elapsed):
            self.show(f"{self.stage}, {format_seconds(elapsed)}, {memory_used() >> 20:,} MiB", elapsed)


def _answers_with_limits(
    answers: Iterator[Consistency], timeout: float | None, memory: int, progress: _StageProgress
) -> Iterator[Consistency]:
    """The answers, each computed within the limits, until one is interrupted."""
    while True:
        with ResourceGuard(timeout, memory, strict=True, tick=progress.tick):
            answer = next(answers, None)
        if answer is None:
            return
        yield answer
        if answer.cut == "interrupted":
            return
