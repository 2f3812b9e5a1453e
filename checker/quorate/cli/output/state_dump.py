"""`quorate check --dump`: writes the states of a search, and says which states they are."""

import json
from collections.abc import Callable, Iterator
from dataclasses import replace
from itertools import chain, islice

from quorate.check.dumps import Dump
from quorate.cli.output.console import Console
from quorate.cli.output.output_files import save_pieces
from quorate.cli.output.progress import ProgressLine
from quorate.cli.output.replacing import report_or_states_of
from quorate.cli.output.report_files import STDOUT
from quorate.report.text.verdicts import verdict_line
from quorate.search.answer import ERROR, Answer, End
from quorate.search.extent import search_extent
from quorate.search.options import Options
from quorate.support.plurals import count
from quorate.verdict import Outcome, Verdict

_LINES_PER_WRITE = 1_000  # that are written at once


def write_dump(verdict: Verdict, states: Dump | None, target: str, console: Console) -> None:
    """Writes the states to a file or to stdout. A warning that some are missing is printed also with `--quiet`."""
    loud = replace(console, quiet=False)
    if target == STDOUT:
        console.note(verdict_line(verdict, replace(console.style, color=False)))
    if states is None or verdict.outcome is Outcome.INTERRUPTED:
        why = "ended before it stored a state" if states is None else "was interrupted"
        loud.note(f"no dump is written: the search {why}", "warn")
        return
    if target == STDOUT:  # a live line would take over stdout
        if not all(map(console.print_document, _line_batches(states, lambda _: None))):
            return
    else:
        with ProgressLine(console, f"dump of {verdict.instance}") as line:

            def progress(done: int) -> None:
                if line.is_due(elapsed := line.clock.seconds):
                    line.show(f"{done:,} of {states.answer.states:,} states", elapsed)

            first = next(states.lines, "{}")
            batches = _line_batches(replace(states, lines=chain([first], states.lines)), progress)
            save_pieces((f"{piece}\n".encode() for piece in batches), target, report_or_states_of(json.loads(first)))
    gaps = list(_incompleteness_warnings(states.answer, verdict))
    where, whole = "stdout" if target == STDOUT else target, "" if gaps else ": all that this instance reaches"
    console.note(f"wrote {count(states.answer.states, 'state')} to {where}{whole}")
    for gap in gaps:
        loud.note(gap, "warn")
    if states.omitted:
        console.note(f"the dump leaves out what no checked property reads: {', '.join(states.omitted)}")


def _incompleteness_warnings(answer: Answer, verdict: Verdict) -> Iterator[str]:
    if any(found.subject == ERROR for found in answer.found):
        yield "the dump may be incomplete: an operation is undefined"
    elif answer.end is End.FOUND:
        yield "the dump may be incomplete: the search ended with a violation; add `--continue` for all states"
    elif answer.end is End.DEPTH:
        yield f"the dump may be incomplete: it has the states up to depth {answer.depth:,}"
    elif answer.end is not End.COMPLETE:
        yield f"the dump may be incomplete: {search_extent(answer, Options()).reason}"
    if symmetry := answer.symmetry or verdict.census.symmetry:
        yield f"of the states that differ only by a renaming of {', '.join(symmetry)}, the dump has one"
    if answer.view is not None or verdict.assumes_view:
        yield "of the states that agree in the view of the instance, the dump has at most one"


def _line_batches(states: Dump, progress: Callable[[int], None]) -> Iterator[str]:
    for done in range(0, states.answer.states, _LINES_PER_WRITE):
        progress(done)
        yield "\n".join(islice(states.lines, _LINES_PER_WRITE))
