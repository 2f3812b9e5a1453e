"""`quorate check --dump`: the states of a search as JSON lines, and a statement of which states they are."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from functools import cache, lru_cache
from itertools import chain, islice
from operator import call
from typing import TYPE_CHECKING

from quorate.cli.output.console import Console
from quorate.cli.output.output_files import save_pieces
from quorate.cli.output.progress import ProgressLine
from quorate.cli.output.replacing import report_or_states_of
from quorate.cli.output.report_files import STDOUT
from quorate.interpret.display import to_value
from quorate.interpret.domains import Domains, Value
from quorate.language import ir
from quorate.language import types as ty
from quorate.report.text.verdicts import verdict_line
from quorate.search.answer import ERROR, Answer, End
from quorate.search.check import search_extent
from quorate.search.problem import Options
from quorate.search.visited import VisitedStates
from quorate.support.frozen import frozen
from quorate.support.plurals import count
from quorate.verdict import Outcome, Variable, Verdict, value_to_json

if TYPE_CHECKING:
    from quorate.tla.direct.search.stored_states import StoredStates

_LINES_PER_WRITE = 1_000  # that are written at once
_CACHED_TEXTS = 1 << 12  # texts of the values of one variable


def symmetry_for_dump(decl: ir.InstanceDecl, asked: bool | None) -> bool | None:
    """No symmetry reduction, unless an option or an expectation asks for it."""
    is_expected = any(isinstance(each, ir.ExpectStates) and each.up_to_symmetry for each in decl.expected)
    return asked if is_expected else bool(asked)


@frozen
class Dump:
    """The answer of a search, a line for each of its states, and the variables that these lack."""

    answer: Answer
    lines: Iterator[str]
    omitted: Sequence[str] = ()


@contextmanager
def spec_dump(spec: ir.Spec, kept: list[VisitedStates]) -> Iterator[Dump | None]:
    """The states of the last search, if there was one."""
    if not kept:
        yield None
        return
    visited = kept.pop()
    stored = {v.name for v in visited.interpreter.spec.variables}
    omitted = [f"`{v.name}`" for v in spec.variables if v.name not in stored and v.kind in ("ghost", "sent")]
    yield Dump(visited.answer, _state_lines(visited), omitted)


@contextmanager
def module_dump(kept: list[StoredStates]) -> Iterator[Dump | None]:
    """The same for a module. All of its searches end with the block."""
    with ExitStack() as stack:
        for each in kept:
            stack.enter_context(each.resources)
        states = (
            {name: value_to_json(value) for name, value in state.items()} for x in kept[-1:] for state in x.states()
        )
        yield Dump(kept[-1].answer, (json.dumps(each, separators=(",", ":")) for each in states)) if kept else None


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


def _state_lines(visited: VisitedStates) -> Iterator[str]:
    """An object for each state. It also has the open constants and the counters of limits, so no two are equal."""
    instance = visited.interpreter.instance
    types = {each.name: each.type for each in instance.spec.constants}

    @cache
    def writers(domains: Domains) -> list[Callable[[Value], str]]:
        return [_member_writer(domains, Variable(v.name, v.role).full_name, v.type) for v in instance.spec.variables]

    @cache
    def constants(world: int) -> list[str]:
        domains = instance.valuations[world].domains
        return [_member_writer(domains, name, types[name])(value) for name, value in instance.open_constants(world)]

    for state in visited:
        members = map(call, writers(instance.valuations[state[-1]].domains), state)
        yield "{" + ",".join([*constants(state[-1]), *members]) + "}"


def _member_writer(domains: Domains, name: str, type_: ty.Type) -> Callable[[Value], str]:
    @lru_cache(_CACHED_TEXTS)
    def text(value: Value) -> str:
        return json.dumps({name: value_to_json(to_value(domains, type_, value))}, separators=(",", ":"))[1:-1]

    return text
