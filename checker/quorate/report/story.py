"""The story of a run: the values that decide its clause, the key steps that led to them, and the nodes at the end.

It follows from the trace and from the parts of the state that the clause reads. Text and HTML only lay it out.

The key steps are those of the greatest weight. The last step and those that wrote a value of the clause come first.
The others are guesses: faults, rare actions, other changes of the same variables, numbers that fall, marked and ignored
messages, and the steps that led to them. A trace does not say what a handler could have done, so any handler that
changes nothing counts as ignoring its message.
"""

from __future__ import annotations

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property
from heapq import nlargest
from itertools import pairwise

from quorate.report.arrivals import marks
from quorate.report.html.diagram import actors, end
from quorate.report.text.state_changes import brief, selector
from quorate.report.text.style import printable
from quorate.report.text.trace import DEFAULT_VIEW, View, changed, event, message, sends
from quorate.support.frozen import frozen
from quorate.verdict import Clause, MapValue, RecordValue, SeqValue, SetValue, ShownValue, Trace, show
from quorate.verdict.trace import LONG_RUN, ReadPart

MOST_KEY_STEPS = 12
_MOST_VALUES = 12
_MOST_EFFECTS = 4  # of a key step
_MOST_NODES = 7  # of a role
_LONGEST = 120  # characters of a value or a change
_WIDEST = 96  # characters of a table


@frozen
class EndValue:
    """A part of the state that the clause reads, as `s0.term = 1`, and the step that wrote it (0: none)."""

    text: str
    since: int


@frozen
class KeyStep:
    """A step with the effects that matter. `decides`: it wrote an `EndValue`."""

    number: int
    event: str
    effects: tuple[str, ...]
    mark: str
    decides: bool


@frozen
class Story:
    """No key step shows the `values`. A table has a row with a role and its fields, and one for each node."""

    values: tuple[EndValue, ...]
    steps: tuple[KeyStep, ...] = ()
    tables: tuple[tuple[tuple[str, ...], ...], ...] = ()


def story(
    trace: Trace, clauses: Sequence[Clause], view: View = DEFAULT_VIEW, arrow: str = "→", width: int | None = _WIDEST
) -> Story:
    """The story of clauses about the end of a run. That of a short run has only values.

    Without a `width`, no text is shortened.
    """
    teller = _Teller(trace, clauses, view, clips=width is not None)
    if len(trace.steps) < LONG_RUN:
        return Story(teller.values)
    steps = tuple(teller.key_steps(arrow))
    others = tuple(each for each in teller.values if all(each.since != step.number for step in steps))
    return Story(others, steps, tuple(teller.tables(_WIDEST if width is None else width)))


class _Teller:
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
        latest = nlargest(_MOST_VALUES, values, key=lambda each: each.since)
        self.values = tuple(each for each in values if each in latest)

    def _clipped(self, text: str, most: int = _LONGEST) -> str:
        """The text, or its beginning up to a space, so that no name or number looks like another one."""
        if self._clips and len(text) > most:
            words, space, rest = text[: most - 3].rpartition(" ")
            text = (words + space or rest) + "..."
        return printable(text)

    # --- values -------------------------------------------------------------------------------------

    def _at(self, n: int, part: ReadPart) -> ShownValue:
        return _entry(self._trace.states[n][self._numbers[part.variable]], part.keys)

    def _steps_that_write(self, part: ReadPart) -> list[int]:
        if part.keys and isinstance(self._at(0, ReadPart(part.variable)), SetValue):  # it can grow with each step
            sent = bisect_left(range(self._last - part.old), True, key=lambda n: bool(self._at(n, part)))
            return [sent] if sent else []
        steps = (n for n in self._changes[self._numbers[part.variable]] if n <= self._last - part.old)
        return [n for n in steps if self._at(n - 1, part) != self._at(n, part)]

    def _end_value(self, part: ReadPart) -> EndValue | None:
        i, since = self._numbers[part.variable], max(self._steps_that_write(part), default=0)
        variable, keys, value = self._trace.variables[i], part.keys, self._at(since, part)
        if variable.network:
            if keys and isinstance(keys[0], RecordValue):
                return EndValue(self._clipped(f"sent {message(keys[0])}"), since)
            return None
        name = variable.full_name
        if variable.role is not None and keys:
            name, keys = f"{show(keys[0])}.{variable.short_name}", keys[1:]
        name += "".join(map(selector, keys))
        return EndValue(self._clipped(f"{f'old({name})' if part.old else name} = {brief(value)}"), since)

    # --- steps --------------------------------------------------------------------------------------

    def key_steps(self, arrow: str) -> Iterator[KeyStep]:
        trace, marked, owners = self._trace, marks(self._trace), actors(self._trace)
        weights = self._weights(marked)
        chosen = sorted(nlargest(MOST_KEY_STEPS, weights, key=lambda n: (weights[n], n)))
        excuses = {self._ignored.get(n) for n in chosen}
        for n in chosen:
            step = trace.steps[n - 1]
            sent, changes = [text for _, text in sends(step)], self._changed(n, self._visible(), arrow)
            if n in self._ignored:
                effects = ["changes no variable", *sent]
            else:
                fallen = (i for fall, (i, following) in self._falls.items() if n in (fall, following))
                read = self._changed(n, list(dict.fromkeys((*self._changes, *fallen))), arrow)
                effects = changes if n in excuses and changes else read or sent or changes
            if self._clips and len(effects) > _MOST_EFFECTS:
                effects[_MOST_EFFECTS - 1 :] = [f"and {len(effects) - _MOST_EFFECTS + 1:,} more"]
            if context := ", ".join(self._context(n, owners[n - 1], chosen)):
                effects.append(f"with {context}")
            decides = any(each.since == n for each in self.values)
            yield KeyStep(
                n,
                self._clipped(event(step), 2 * _WIDEST),
                tuple(map(self._clipped, effects)),
                marked.get(n, ""),
                decides,
            )

    def _weights(self, marked: dict[int, str]) -> dict[int, float]:
        """How much each step explains. Similar steps share one weight, so those of a counter or a vote are light."""
        steps, senders = dict(enumerate(self._trace.steps, start=1)), self._senders()
        initiatives: dict[str, list[int]] = defaultdict(list)
        for n in (n for n, step in steps.items() if step.kind != "on"):
            initiatives[steps[n].action].append(n)
        faults = [n for n, step in steps.items() if step.kind in ("crash", "stop", "lie", "partition")]
        weights: dict[int, float] = defaultdict(float, {self._last: 100})
        around = {ReadPart(part.variable, part.keys[:n]) for part in self._parts for n in (0, 1)}
        writes = sorted(map(self._steps_that_write, around))
        effective = [n for n in marked if self._changed(n, self._visible(), "")]
        for similar in (*writes, faults, effective):
            for n in similar:
                weights[n] += 1 / len(similar)
        for similar in initiatives.values():
            for n in similar:
                weights[n] += 1 if len(similar) == 1 else 0.25
        read = {show(part.keys[0]) for part in self._parts if part.keys}
        for n, excuse in self._ignored.items():
            weight = 1 if not steps[n].sent or steps[n].node in read else 0.2
            for cause, share in ((n, 1), (excuse, 0.5), (senders.get(n), 0.2)):
                if cause:
                    weights[cause] += weight * share
        receipts = {step.node: n for n, step in steps.items() if step.kind == "on" and step.node in read}
        for n in receipts.values():  # the last chance of a node to change its values
            weights[n] += 0.2
        for fall, (_, following) in self._falls.items():
            for n in filter(None, (fall, following)):
                weights[n] += 2 / len(self._falls)
        for n in self._unanswered():
            weights[n] += 0.5
        for n in self._trace.loop:
            weights[n] += 0.5
        for n in sorted({self._last, *(each.since for each in self.values)} - {0}):
            weights[n] += 10
            while n in senders:  # back to the step that began this exchange of messages
                n = senders[n]
                weights[n] += 1 if n in marked else 0.1 if n in senders else 0.5
        return weights

    @cached_property
    def _ignored(self) -> dict[int, int]:
        """The last step in which each handler changed nothing, with the step that last changed its node (0: none).

        A handler is left out if this is usual for it and it has an effect later, as when it waits for a last message.
        """
        trace = self._trace
        fields = [i for i, v in enumerate(trace.variables) if not v.network and (not v.ghost or i in self._changes)]
        handlers: dict[str, list[tuple[int, int] | None]] = defaultdict(list)
        latest: dict[str | None, int] = {}
        for n, step in enumerate(trace.steps, start=1):
            is_idle = not any(_differ(trace.states[n - 1][i], trace.states[n][i]) for i in fields)
            if step.kind == "on":
                handlers[step.action].append((n, latest.get(step.node, 0)) if is_idle else None)
            if not is_idle:
                latest[step.node] = n
        found: dict[int, int] = {}
        for calls in handlers.values():
            idle = [each for each in calls if each]
            if idle and (calls[-1] or 2 * len(idle) <= len(calls)):
                found.update(idle[-1:])
        return found

    @cached_property
    def _falls(self) -> dict[int, tuple[int, int]]:
        """The steps that lower a node's number that mostly rises: its variable, and the next step that changes it."""
        trace, found = self._trace, {}
        for i in (i for i in self._visible() if trace.variables[i].role and not trace.variables[i].network):
            changes = [
                (n, node, new < old)
                for n, (before, after) in enumerate(pairwise(state[i] for state in trace.states), start=1)
                for node in (_nodes(after).values() if _differ(before, after) else ())
                if type(old := _entry(before, (node,))) is int and type(new := _entry(after, (node,))) is int
                if old != new
            ]
            falls = [(n, node) for n, node, is_fall in changes if is_fall and trace.steps[n - 1].kind != "crash"]
            for n, node in falls if 4 * len(falls) <= len(changes) else ():
                found[n] = i, next((k for k, other, _ in changes if k > n and other == node), 0)
        return found

    def _unanswered(self) -> Iterable[int]:
        """In a run without end, the last step that sent each type of message that its receiver never takes."""
        steps = self._trace.steps if self._trace.goes_on else ()
        found: dict[str, int] = {}
        taken = {step.received for step in steps}
        for n, step in enumerate(steps, start=1):
            found |= {each.name: n for each in step.sent if each not in taken and end(each, "to") is not None}
        return found.values()

    def _senders(self) -> dict[int, int]:
        """For each step that receives a message, the latest step before it that sent this message."""
        sent: dict[RecordValue | None, int] = {}
        found = {}
        for n, step in enumerate(self._trace.steps, start=1):
            if step.received in sent:
                found[n] = sent[step.received]
            sent |= dict.fromkeys(step.sent, n)
        return found

    def _visible(self) -> list[int]:
        return [i for i, variable in enumerate(self._trace.variables) if self._view.shows(variable)]

    def _changed(self, n: int, variables: Sequence[int], arrow: str) -> list[str]:
        trace = self._trace
        return [text for i in variables if not trace.variables[i].network for text in changed(trace, n, i, arrow)]

    def _context(self, n: int, node: str, chosen: Sequence[int]) -> Iterator[str]:
        """The numbers that the clause reads, such as a term, if a step that is left out gave them to this node."""
        states = self._trace.states
        for i, steps in self._changes.items():
            variable = self._trace.variables[i]
            keys = () if variable.role is None else (_nodes(states[n][i]).get(node),)
            if type(value := _entry(states[n][i], keys)) is int:
                since = next((k for k in reversed(steps) if k <= n and _entry(states[k - 1][i], keys) != value), n)
                if since not in chosen:
                    yield f"{variable.short_name} = {value}"

    # --- nodes --------------------------------------------------------------------------------------

    def tables(self, width: int) -> Iterator[tuple[tuple[str, ...], ...]]:
        """The roles and fields that the clause reads, or else all roles, with the other changed fields that fit."""
        variables, first, last = self._trace.variables, self._trace.states[0], self._trace.states[-1]
        fields: dict[str, list[int]] = defaultdict(list)
        for i in dict.fromkeys((*self._changes, *(i for i in self._visible() if first[i] != last[i]))):
            if (role := variables[i].role) is not None and not variables[i].network:
                fields[role].append(i)
        read = {part.keys[0] for part in self._parts if part.keys}
        for role, numbers in [each for each in fields.items() if each[1][0] in self._changes] or fields.items():
            everyone = list(_nodes(last[numbers[0]]).values())
            nodes = sorted(nlargest(_MOST_NODES, everyone, key=read.__contains__), key=everyone.index)
            title = role if nodes == everyone else f"{role} ({len(nodes)} of {len(everyone)})"
            columns = [[self._clipped(text) for text in (title, *map(show, nodes))]]
            for i in numbers:
                room = width - sum(2 + max(map(len, each)) for each in columns)
                column = [variables[i].short_name, *(brief(_entry(last[i], (node,))) for node in nodes)]
                if max(map(len, column)) <= room or (i in self._changes and room > width // 2):
                    columns.append([self._clipped(text, room) for text in column])
            if len(columns) > 1:
                yield tuple(zip(*columns, strict=True))


def _nodes(field: ShownValue) -> dict[str, ShownValue]:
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
