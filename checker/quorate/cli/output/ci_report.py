"""The output of `quorate ci`: text, report files, and what the runner of GitHub Actions reads."""

import os
from dataclasses import replace

from quorate.cli.errors import usage_error
from quorate.cli.exit_codes import Exit
from quorate.cli.output.console import Console
from quorate.cli.output.report_files import Formats
from quorate.report.findings import spec_warnings
from quorate.report.results import Report
from quorate.report.text.summary import failure_reports, results_table, totals_line


def publish_report(console: Console, report: Report, formats: Formats, github: bool) -> None:
    """Writes the report in all requested ways."""
    if not formats.uses_stdout:
        _print_report(console, report)
    formats.write(console, replace(report, is_project=True))
    if github:
        _report_to_github(console, report, formats)


def _print_report(console: Console, report: Report) -> None:
    """Prints the failures with their traces, a table of all results, and a summary line."""
    style = console.style
    if not console.quiet:
        blocks = [*failure_reports(report, style), results_table(report, style)]
        blocks += [
            "\n".join(
                style.fit_to_terminal(f"{f.level}: {f.title} ({f.source}:{f.line})")
                for f in spec_warnings(report.results)
            )
        ]
        if text := "\n\n".join(block for block in blocks if block):
            console.print_result(text + "\n")
    console.print_result(style.fit_to_terminal(totals_line(report, style)))


def _report_to_github(console: Console, report: Report, formats: Formats) -> None:
    """Prints annotations, and appends the summary and the outcome to the files of the GitHub runner.

    Annotations go to stderr if stdout is used by a report. The runner reads both.
    """
    from quorate.report.formats.github import markdown_summary, workflow_commands

    console.print_ci_commands(workflow_commands(report), on_stderr=formats.uses_stdout)
    _append_to_runner_file("GITHUB_STEP_SUMMARY", markdown_summary(report))
    _append_to_runner_file(
        "GITHUB_OUTPUT", f"exit-code={report.exit_code}\noutcome={Exit(report.exit_code).name.lower()}\n"
    )


def _append_to_runner_file(variable: str, text: str) -> None:
    """Appends to the file in an environment variable of the runner. Raises SpecError (Q0715) if it fails."""
    if not (path := os.environ.get(variable)):
        return
    try:
        with open(path, "a", encoding="utf-8") as file:
            file.write(text)
    except OSError as error:
        raise usage_error(
            "Q0715", f"`{path}` cannot be written: {error.strerror}", f"check the environment variable `{variable}`"
        ) from None
