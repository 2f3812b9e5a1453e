"""`quorate history`: checks the operations of clients for consistency."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

import click

from quorate.cli.errors import usage
from quorate.cli.exit_codes import Exit, worst
from quorate.cli.options import console_options, duration
from quorate.cli.output.console import Console
from quorate.cli.output.report_files import STDOUT, JsonCommand, json_option
from quorate.history.check import EMPTY, check_log
from quorate.history.events import read_log
from quorate.history.models import LEVELS, MODELS, TRANSACTIONAL, levels_of
from quorate.history.transactions.levels import ISOLATION

if TYPE_CHECKING:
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
    "The first one is the default.",
)
@click.option("--merge", is_flag=True, help="Check the files as one history, ordered by the times of their events.")
@click.option("--concatenate", is_flag=True, help="Check the files as one history, one file after the other.")
@click.option("--timeout", callback=duration, metavar="SECONDS", help="Time limit for each check: 90, 5m.")
@json_option
@console_options
def command(
    files: tuple[str, ...],
    model: str,
    levels: tuple[str, ...],
    merge: bool,
    concatenate: bool,
    timeout: float | None,
    json_target: str | None,
    console: Console,
) -> Exit:
    """Check whether the history in each FILE is consistent. The format is JSON, Jepsen's EDN, or Jepsen's text log.

    If it is not, the report shows a few operations that are inconsistent together, or names the anomalies of the
    transactions. See `quorate explain histories`.
    """
    from quorate.report.text.history import report, to_json

    if merge and concatenate:
        raise usage("Q1040", "`--merge` and `--concatenate` exclude each other", "remove one of them")
    histories = [files] if merge or concatenate else [(file,) for file in files]
    answers = list(_answers(histories, merge, model, levels or levels_of(model)[:1], timeout))
    if json_target != STDOUT:
        console.out("\n\n".join(report(answer, console.look) for answer in answers))
    if json_target is not None:
        from quorate.cli.output.output_files import save_document

        save_document(to_json(answers), json_target, console)
    return worst(_code(answer.answer, answer.reason) for answer in answers)


def _answers(
    histories: Sequence[Sequence[str]], merge: bool, model: str, levels: Sequence[str], timeout: float | None
) -> Iterator[Consistency]:
    """The answer for each history and level, until one is interrupted."""
    from quorate.explore.resource_limits import ResourceGuard

    for files in histories:
        with ResourceGuard(timeout):
            log = read_log(files, merge)
        for level in levels:
            with ResourceGuard(timeout) as limits:
                answer = limits.with_reason(check_log(log, model, level, timeout, " + ".join(files)))
            yield answer
            if answer.reason == "interrupted":
                return


def _code(answer: str, reason: str) -> Exit:
    if reason == "interrupted":
        return Exit.INTERRUPTED
    if reason == EMPTY:
        return Exit.NOTHING
    return {"consistent": Exit.OK, "inconsistent": Exit.VIOLATED}.get(answer, Exit.INCONCLUSIVE)
