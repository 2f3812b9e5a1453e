"""`quorate conform`: checks whether a recorded run is a behaviour of a spec."""

from dataclasses import replace

import click

from quorate.cli.errors import usage_error
from quorate.cli.exit_codes import Exit, exit_code_for
from quorate.cli.load_specs import refuse_for_modules, require_module
from quorate.cli.next_command import recommend_manual
from quorate.cli.options import console_options, module_options
from quorate.cli.output.console import Console
from quorate.cli.output.report_files import Formats, JsonCommand, format_options, report_of
from quorate.cli.spec_task import SpecTask, spec_task
from quorate.language.ir import Spec
from quorate.source import is_module
from quorate.support.resource_limits import ResourceGuard
from quorate.tla.request import ModuleOptions
from quorate.verdict import Deviation

_IRRELEVANT_WARNINGS = ("Q0802", "Q0803", "Q0804")
"""Warnings about missing properties and instances, which this command does not use."""

_WINDOW = 20_000


@click.command("conform", cls=JsonCommand)
@click.option(
    "--trace",
    "traces",
    multiple=True,
    type=click.Path(),
    metavar="FILE",
    help="The recorded run, one JSON object on each line; repeatable, for logs of several nodes. "
    "It can be compressed, and - is standard input.",
)
@click.option(
    "--map", "map_file", type=click.Path(), metavar="FILE", help="Translate names, or lines of text, for the spec."
)
@spec_task(
    overrides="Set a size, quorum or constant that the trace does not determine; repeatable.",
    states=10_000,
    states_help="Try at most N alternative states, besides one for each event.",
    timeout="Time limit: 90, 5m.",
)
@click.argument("more_traces", nargs=-1, type=click.Path(), metavar="[TRACE]...")
@click.option(
    "--format",
    "trace_format",
    type=click.Choice(["quorate", "etcd-raft"]),
    default="quorate",
    show_default=True,
    help="The format of the traces. etcd-raft is the output of the TraceLogger of etcd-io/raft.",
)
@click.option(
    "--ignore", multiple=True, metavar="MEMBER", help="Ignore this member of events, which a logger adds; repeatable."
)
@click.option("--follow", is_flag=True, help="Keep reading while the logs grow, and report deviations at once.")
@click.option("--no-invariants", is_flag=True, help="Do not test the invariants on the run.")
@click.option("--first", is_flag=True, help="Stop at the first deviation.")
@click.option(
    "--window",
    type=click.IntRange(10, 10**9),
    default=_WINDOW,
    show_default=True,
    metavar="N",
    help="Check a trace of more than N lines in pieces, and remember the last N events and log entries.",
)
@click.option("--full", is_flag=True, help="Show complete states before the rejected event.")
@module_options
@format_options
@console_options
def command(
    task: SpecTask,
    traces: tuple[str, ...],
    more_traces: tuple[str, ...],
    trace_format: str,
    map_file: str | None,
    ignore: tuple[str, ...],
    follow: bool,
    no_invariants: bool,
    first: bool,
    window: int,
    full: bool,
    configs: tuple[str, ...],
    libraries: tuple[str, ...],
    without: tuple[str, ...],
    retranslate: bool,
    formats: Formats,
    console: Console,
) -> Exit:
    """Check whether a recorded run is a behaviour of SPEC, or of a TLA+ module.

    If it is not, prints the first event that the spec does not allow and, for each action that could match it, the
    guard that was false, with its values. It then continues with the state that the trace reports, and lists all
    deviations by kind; for a module, it stops. If all events fit a spec, it tests the invariants on the run.
    `quorate explain trace-format` describes the format of traces.
    """
    from quorate.cli.output.progress import CountProgress
    from quorate.conform.conformance import ConformanceOptions, conform
    from quorate.conform.resolve.map_file import read_map
    from quorate.report.results import verdict_result
    from quorate.report.text.conform import answer_sentence, as_verdict, headline, quiet_report, report, to_json
    from quorate.report.text.trace import View

    if not (traces := (*traces, *more_traces)):
        raise click.UsageError("Missing trace: give its file after SPEC, or with '--trace'.")
    choice = ModuleOptions(configs, libraries, without, overrides=task.overrides, retranslate=retranslate)
    require_module(choice, [task.path])
    if without:
        raise usage_error(
            "Q0713",
            "`--without` has no effect, because `conform` checks no properties of a module",
            "delete the option",
        )
    for_specs = {"--format": trace_format != "quorate", "--window": window != _WINDOW, "--no-invariants": no_invariants}
    refuse_for_modules([task.path], for_specs, "delete the option")
    spec = task.load_module(choice, console) if is_module(task.path) else task.load(console, _IRRELEVANT_WARNINGS)
    with ResourceGuard(task.timeout, strict=True):
        renaming = read_map(map_file) if map_file is not None else None
    has_patterns = renaming is not None and renaming.text is not None  # only a signal ends a slow match
    options = ConformanceOptions(
        most_states=task.states,
        timeout=task.timeout,
        overrides=task.overrides,
        window=window,
        follow=follow,
        all_deviations=not first,
        format=trace_format,
        ignored=frozenset(ignore),
        invariants=not no_invariants,
    )

    def announce(deviation: Deviation) -> None:
        console.note(headline(deviation), "warn" if deviation.doubt else "bad")

    with CountProgress(console, "events") as progress, ResourceGuard(task.timeout, strict=has_patterns):
        if isinstance(spec, Spec):
            answer = conform(spec, traces, renaming, options, progress, announce)
        else:
            from quorate.conform.modules.conformance import conform_module

            answer = conform_module(spec, traces, renaming, options, progress)
    if not formats.uses_stdout:
        console.print_result(
            quiet_report(answer, console.style) if console.quiet else report(answer, console.style, View(full))
        )
    code = exit_code_for(answer.outcome)
    result = replace(
        verdict_result(as_verdict(answer), task.path),
        log=answer,
        message=answer_sentence(answer) if answer.is_empty else "",
    )
    formats.write(console, report_of([result], exit_code=code), to_json(answer))
    if not formats.uses_stdout:
        recommend_manual(console, code)
    return code
