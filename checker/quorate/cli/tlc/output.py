"""Prints the messages of TLC, and the remarks of Quorate for which TLC has no message."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from datetime import datetime
from typing import TextIO

from quorate.cli.output.console import Console
from quorate.cli.output.progress import SearchProgress
from quorate.cli.tlc.arguments import TlcArguments
from quorate.cli.tlc.hints import adapt_advice
from quorate.report.formats import tlc
from quorate.report.formats.tlc import TlcExit, TlcResult
from quorate.report.formats.tlc_messages import Code, Level, Message, escape_reserved
from quorate.report.text.style import printable
from quorate.search.progress import Progress
from quorate.search.walks import WalkProgress
from quorate.source import Diagnostic, Severity
from quorate.support.frozen import frozen
from quorate.verdict import Assurance, Census, Outcome, Status, Verdict


@frozen
class TlcConsole(Console):
    """Only `print_messages` can print a marker or a success. With markers, diagnostics are messages too."""

    has_markers: bool = False

    @property
    def on_terminal(self) -> bool:
        return False  # the lines of progress stay

    def print_messages(self, messages: Iterable[Message]) -> None:
        if text := "\n".join(message.render(has_markers=self.has_markers) for message in messages):
            Console(self.color).print_result(text)

    def print_parsing(self, lines: Iterable[str]) -> None:
        """Print the lines of SANY, from which a program that reads markers takes the paths of the modules."""
        if self.has_markers:
            self.print_messages([Message(Code.PARSING_START, "Reading the modules...")])
            self.print_result("\n".join(lines))
            self.print_messages([Message(Code.PARSING_END, "SANY finished.")])

    def diagnose(self, diagnostics: Iterable[Diagnostic]) -> None:
        diagnostics = [replace(each, hint=adapt_advice(each.hint or "") or None) for each in diagnostics]
        if not self.has_markers:
            super().diagnose(diagnostics)
            return
        levels = {Severity.ERROR: Level.ERROR} if self.quiet else _LEVELS
        shown = (each for each in diagnostics if each.severity in levels)
        self.print_messages(Message(Code.GENERAL, each.render(), levels[each.severity]) for each in shown)

    def _print(self, stream: TextIO, text: str) -> None:
        super()._print(stream, escape_reserved(text))


_LEVELS = {Severity.ERROR: Level.ERROR, Severity.WARNING: Level.WARNING}


class TlcProgress(SearchProgress):
    """Shows the progress of the main search as TLC does, and that of other stages as `check` does."""

    console: TlcConsole

    def __call__(self, progress: Progress) -> None:
        if progress.stage or progress.warning not in ("", self.warned):
            super().__call__(progress)
        elif self.is_due(progress.seconds):
            self.postpone(progress.seconds)
            census = Census(progress.states, progress.transitions, progress.depth, progress.frontier)
            message = tlc.progress_message(census, current_time(), is_simulation=isinstance(progress, WalkProgress))
            self.console.print_messages([message])


def current_time() -> datetime:
    return datetime.now().astimezone()


def print_verdict(
    verdict: Verdict, result: TlcResult, warnings: Sequence[Diagnostic], arguments: TlcArguments, console: TlcConsole
) -> None:
    """The remarks come first, because programs read a run up to the statistics."""
    now, census = current_time(), verdict.census
    remarks = [*_describe_verdict(verdict, result, warnings, arguments.seed), *_describe_order(verdict, arguments)]
    console.print_messages(Message(Code.GENERAL, printable(remark)) for remark in remarks)
    if result.code is TlcExit.INTERRUPTED:  # scripts take the statistics for a sign of completion
        return
    if not arguments.simulates:
        console.print_messages([tlc.initial_states_message(census, now)])
    console.print_messages(result.messages)
    if arguments.shows_coverage:
        console.print_messages(tlc.coverage_messages(census, now))
    if arguments.has_markers and not arguments.simulates:  # programs take the final numbers from this message
        console.print_messages([tlc.progress_message(census, now, is_simulation=False)])
    console.print_messages(tlc.statistics_messages(verdict, now))


def _describe_verdict(verdict: Verdict, result: TlcResult, warnings: Sequence[Diagnostic], seed: int) -> Iterator[str]:
    """A success has only one line, because scripts search its output for words such as "deadlock"."""
    from quorate.report.text.verdicts import answer

    if result.code is TlcExit.SUCCESS:
        yield _describe_success(verdict, seed)
        return
    if not verdict.failures:  # with a warning, the answer could be `holds`
        yield "unknown: TLC may get another result" if warnings else answer(verdict)[0]
    for each in verdict.properties:
        is_shown = each in verdict.failures and each.is_error and result.code is not TlcExit.OTHER
        is_open = each.status is Status.UNKNOWN and not (verdict.failures or verdict.cut)
        if each.message and not is_shown and (is_open or each in verdict.failures):
            yield tlc.explain_result(each)
    yield from (f"note: {note}" for note in map(adapt_advice, verdict.notes) if note)


def _describe_success(verdict: Verdict, seed: int) -> str:
    """Return the last line of a report. TLC passes in some cases in which that line would say `unknown`."""
    from quorate.report.text.translations import name_stale_translations
    from quorate.report.text.verdicts import answer

    if verdict.assurance is Assurance.SAMPLED and tlc.is_simulation(verdict):
        text = "the random walks have ended; they cover only some runs"
    elif verdict.assurance is Assurance.SAMPLED:
        why = f"the module reads the clock or draws random values; `-seed {seed}` draws the same"
        text = f"the search has ended, but is only a sample: {why}"
    elif verdict.outcome is Outcome.NOTHING:
        text = "the search has ended; the configuration has no properties"
    else:
        return answer(verdict)[0]
    return name_stale_translations((text, "plain"), verdict)[0]


def _describe_order(verdict: Verdict, arguments: TlcArguments) -> Iterator[str]:
    from quorate.tla.direct.results.postconditions import POSTCONDITION_KIND

    if arguments.asks_depth_first and not arguments.simulates:
        assumption = f", {verdict.assumption}" if verdict.assumes_view else ""
        yield f"note: `StateDeque` has no effect: the search was breadth-first{assumption}"
        if any(result.kind == POSTCONDITION_KIND for result in verdict.properties):
            yield "note: the postcondition is about that search; a depth-first one may give it another value"
