"""The explanation of a run: the values that decide its clause, the key steps to them, and the nodes at the end.

It follows from the trace, which names its key steps, and from the parts of the state that the clause reads.
"""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterator, Sequence
from heapq import nlargest

from quorate.report.arrivals import arrival_marks
from quorate.report.text.state_changes import brief_text, selector_text
from quorate.report.text.style import printable
from quorate.report.text.threads import thread_value_text
from quorate.report.text.trace import (
    DEFAULT_VIEW,
    View,
    event_text,
    message_text,
    sent_message_texts,
    shown_variables,
    variable_change_texts,
)
from quorate.support.frozen import frozen
from quorate.verdict import Clause, MapValue, RecordValue, SeqValue, SetValue, ShownValue, Trace, show
from quorate.verdict.trace import LONG_RUN, ReadPart

_MAX_VALUES = 12
_MAX_EFFECTS = 4  # of a key step
_MAX_NODES = 7  # of a role
_MAX_TEXT_LENGTH = 120  # characters of a value or a change
_MAX_TABLE_WIDTH = 96  # characters of a table


@frozen
class EndValue:
    """A part of the state that the clause reads, as `s0.term = 1`, and the step that wrote it (0: none)."""

    text: str
    since: int


@frozen
class KeyStep:
    """A step with its first effects. `decides`: it wrote an `EndValue`."""

    number: int
    event: str
    effects: tuple[str, ...]
    mark: str
    decides: bool


@frozen
class RunExplanation:
    """The deciding values, key steps and node tables of a run.

    No key step shows the `values`. A table has a row with a role and its fields, and one for each node.
    """

    values: tuple[EndValue, ...]
    steps: tuple[KeyStep, ...] = ()
    tables: tuple[tuple[tuple[str, ...], ...], ...] = ()


def key_steps(trace: Trace, clauses: Sequence[Clause]) -> list[int]:
    """Return the numbers of the key steps in order. There are none in a short run, and at most half of the steps.

    If a trace does not name them, they are its last step and those that wrote the values of the clauses.
    """
    if len(trace.steps) < LONG_RUN:
        return []
    if not (numbers := trace.key_steps):
        values = _Explainer(trace, clauses, DEFAULT_VIEW, clips=False).values
        numbers = tuple(sorted({len(trace.steps), *(each.since for each in values if each.since)}, reverse=True))
    return sorted(numbers[: len(trace.steps) // 2])


def explain_run(trace: Trace, clauses: Sequence[Clause]) -> RunExplanation:
    """Return the explanation for clauses about the end of a run. That of a short run has only values."""
    explainer = _Explainer(trace, clauses, DEFAULT_VIEW, clips=False)
    if len(trace.steps) < LONG_RUN:
        return RunExplanation(explainer.values)
    numbers = key_steps(trace, clauses)
    others = tuple(value for value in explainer.values if value.since not in numbers)
    return RunExplanation(others, tuple(explainer.key_steps(numbers)), tuple(explainer.tables(_MAX_TABLE_WIDTH)))


def explain_ending(trace: Trace, clauses: Sequence[Clause], view: View, width: int) -> RunExplanation:
    """Return the explanation without its steps, with texts that are shortened for a terminal."""
    explainer = _Explainer(trace, clauses, view, clips=True)
    return RunExplanation(explainer.values, tables=tuple(explainer.tables(width)))


class _Explainer:
    def __init__(self, trace: Trace, clauses: Sequence[Clause], view: View, *, clips: bool) -> None:
        self._clips = clips
        self._trace, self._view, self._last = trace, view, len(trace.steps)
        self._numbers = {v.name: i for i, v in enumerate(trace.variables) if not view.hides(v)}
        parts = dict.fromkeys(p for clause in clauses for p in clause.reads if p.variable in self._numbers)
        self._parts = sorted(parts, key=lambda part: self._numbers[part.variable])
        self._changes = {
            i: [n for n in range(1, self._last + 1) if _differ(trace.states[n - 1][i], trace.states[n][i])]
            for i in sorted({self._numbers[part.variable] for part in self._parts})
        }
        values = [each for each in map(self._end_value, self._parts) if each and each.since not in trace.loop]
        latest = nlargest(_MAX_VALUES, values, key=lambda each: each.since)
        self.values = tuple(each for each in values if each in latest)

    def _clip_text(self, text: str, max_length: int = _MAX_TEXT_LENGTH) -> str:
        """The text, or its beginning up to a space, so that no name or number looks like another one."""
        if self._clips and len(text) > max_length:
            words, space, rest = text[: max_length - 3].rpartition(" ")
            text = (words + space or rest) + "..."
        return printable(text)

    # --- values -------------------------------------------------------------------------------------

    def _value_at(self, n: int, part: ReadPart) -> ShownValue:
        return _entry(self._trace.states[n][self._numbers[part.variable]], part.keys)

    def _steps_that_write(self, part: ReadPart) -> list[int]:
        if part.keys and isinstance(self._value_at(0, ReadPart(part.variable)), SetValue):  # it can grow with each step
            sent = bisect_left(range(self._last - part.old), True, key=lambda n: bool(self._value_at(n, part)))
            return [sent] if sent else []
        steps = (n for n in self._changes[self._numbers[part.variable]] if n <= self._last - part.old)
        return [n for n in steps if self._value_at(n - 1, part) != self._value_at(n, part)]

    def _end_value(self, part: ReadPart) -> EndValue | None:
        i, since = self._numbers[part.variable], max(self._steps_that_write(part), default=0)
        variable, keys, value = self._trace.variables[i], part.keys, self._value_at(since, part)
        if variable.network:
            if keys and isinstance(keys[0], RecordValue):
                return EndValue(self._clip_text(f"sent {message_text(keys[0])}"), since)
            return None
        if variable.thread is not None and len(keys) >= variable.thread.depth:
            return EndValue(self._clip_text(thread_value_text(variable.thread, keys, value)), since)
        name = variable.full_name
        if variable.role is not None and keys:
            name, keys = f"{show(keys[0])}.{variable.short_name}", keys[1:]
        name += "".join(map(selector_text, keys))
        return EndValue(self._clip_text(f"{f'old({name})' if part.old else name} = {brief_text(value)}"), since)

    # --- steps --------------------------------------------------------------------------------------

    def key_steps(self, numbers: Sequence[int]) -> Iterator[KeyStep]:
        """Yield these steps with their effects. The changes of the variables that the clause reads come first."""
        trace, marked = self._trace, arrival_marks(self._trace)
        variables = [
            i for i in dict.fromkeys((*self._changes, *self._visible_variables())) if not trace.variables[i].network
        ]
        for n in numbers:
            step = trace.steps[n - 1]
            effects = [
                *(text for i in variables for text in variable_change_texts(trace, n, i)),
                *(text for _, text in sent_message_texts(step)),
            ]
            if len(effects) > _MAX_EFFECTS:
                effects[_MAX_EFFECTS - 1 :] = [f"and {len(effects) - _MAX_EFFECTS + 1:,} more"]
            decides = any(each.since == n for each in self.values)
            yield KeyStep(n, event_text(step), tuple(effects), marked.get(n, ""), decides)

    def _visible_variables(self) -> list[int]:
        return [*shown_variables(self._trace, self._view)]

    # --- nodes --------------------------------------------------------------------------------------

    def tables(self, width: int) -> Iterator[tuple[tuple[str, ...], ...]]:
        """The roles and fields that the clause reads, or else all roles, with the other changed fields that fit."""
        variables, first, last = self._trace.variables, self._trace.states[0], self._trace.states[-1]
        fields: dict[str, list[int]] = defaultdict(list)
        for i in dict.fromkeys((*self._changes, *(i for i in self._visible_variables() if first[i] != last[i]))):
            if (role := variables[i].role) is not None and not (variables[i].network or variables[i].thread):
                fields[role].append(i)
        read = {part.keys[0] for part in self._parts if part.keys}
        for role, numbers in [each for each in fields.items() if each[1][0] in self._changes] or fields.items():
            everyone = list(_nodes_by_name(last[numbers[0]]).values())
            nodes = sorted(nlargest(_MAX_NODES, everyone, key=read.__contains__), key=everyone.index)
            title = role if nodes == everyone else f"{role} ({len(nodes)} of {len(everyone)})"
            columns = [[self._clip_text(text) for text in (title, *map(show, nodes))]]
            for i in numbers:
                width_left = width - sum(2 + max(map(len, each)) for each in columns)
                column = [variables[i].short_name, *(brief_text(_entry(last[i], (node,))) for node in nodes)]
                if max(map(len, column)) <= width_left or (i in self._changes and width_left > width // 2):
                    columns.append([self._clip_text(text, width_left) for text in column])
            if len(columns) > 1:
                yield tuple(zip(*columns, strict=True))


def _nodes_by_name(field: ShownValue) -> dict[str, ShownValue]:
    return {show(key): key for key, _ in field.entries} if isinstance(field, MapValue) else {}


def _differ(old: ShownValue, new: ShownValue) -> bool:
    return old is not new and old != new


def _entry(value: ShownValue, keys: Sequence[ShownValue]) -> ShownValue:
    """The part of a value at these keys. For a set, it is whether the key is a member."""
    for key in keys:
        match value:
            case MapValue(entries):
                value = next((item for other, item in entries if other == key), "(default)")
            case SeqValue(items, first) if isinstance(key, int) and 0 <= key - first < len(items):
                value = items[key - first]
            case SetValue(items):
                value = key in items
            case _:
                return "(default)"
    return value
