"""The reports of a command that has ended early. Without them, a program would read nothing, or an earlier success.

The command line may be wrong, so its words are searched for the options, and only a report of the same format is
replaced.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import pairwise, takewhile

import click

from quorate.cli.app import quorate
from quorate.cli.exit_codes import Exit
from quorate.cli.output.console import Console
from quorate.cli.output.output_files import written_reports
from quorate.cli.output.replacing import REPORTS, is_same_file, require_replaceable
from quorate.cli.output.report_files import STDOUT, Formats, JsonCommand, report_of, with_json_values
from quorate.report.results import Report, invalid_result
from quorate.source import Diagnostic, SpecError
from quorate.support.version import __version__
from quorate.verdict import Outcome

_FORMATS = ("json", "junit", "sarif", "gitlab", "html")

_OUTCOMES = {Exit.USAGE: Outcome.INVALID, Exit.INCONCLUSIVE: Outcome.BUDGET, Exit.INTERRUPTED: Outcome.INTERRUPTED}


def write_missing_reports(arguments: Sequence[str], code: Exit, diagnostics: Sequence[Diagnostic]) -> None:
    """Writes the failure as each report that was requested and is not written yet."""
    result = replace(invalid_result(diagnostics), outcome=_OUTCOMES.get(code, Outcome.INTERNAL))
    if code is Exit.INTERRUPTED:
        result = replace(result, message="interrupted")
    try:
        report = report_of([result], exit_code=code)
    except FileNotFoundError:  # the working directory was deleted
        report = Report((result,), exit_code=code, version=__version__)
    is_brief = "--brief" in takewhile("--".__ne__, arguments)
    for name, target in _requested_reports(arguments):
        with suppress(SpecError, OSError):  # the first error is the one to report
            if target not in written_reports and _may_write(name, target):
                if target != STDOUT:
                    require_replaceable(target, REPORTS[name])
                Formats(((name, target),), brief=is_brief).write(Console(), report)


def _requested_reports(arguments: Sequence[str]) -> Iterator[tuple[str, str]]:
    """The formats with their targets, except for a file that may also be an input."""
    verb = next((word for word in arguments if not word.startswith("-")), "")
    command = quorate.get_command(click.Context(quorate), verb)
    if not isinstance(command, JsonCommand):
        return
    flags = {flag for each in command.params for flag in each.opts}
    words = [part for word in with_json_values(arguments) for part in word.split("=", word.startswith("--"))]
    values = dict(pairwise(takewhile("--".__ne__, words)))
    for name in _FORMATS:
        if f"--{name}" in flags and (target := values.get(f"--{name}")):
            is_input = sum(word == target or is_same_file(word, target) for word in words) > 1
            is_input |= (verb, name) == ("show", "json") and target in arguments  # `show --json saved.json`
            if target == STDOUT or not is_input:
                yield name, target


def _may_write(name: str, target: str) -> bool:
    return name == "json" if target == STDOUT else not target.startswith("-")
