"""The states of a trace as tables. Maps with the same keys, such as the fields of a role, share a table.

A table has a column for each node and a row for each variable, or the reverse if there are many nodes.
"""

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace

from quorate.report.html.diagram import messages_in
from quorate.report.text.state_changes import brief_text
from quorate.report.text.style import printable
from quorate.report.text.threads import place_text, position_variables, shown_value, thread_states
from quorate.report.text.trace import message_text
from quorate.support.frozen import frozen
from quorate.verdict import MapValue, ShownValue, Trace, Variable, show
from quorate.verdict.values import field_name

_MAX_NODE_COLUMNS = 6  # if there are more nodes than this and than variables, each node has a row


@frozen
class Head:
    """The heading of a row or column, and the number of its variable if it has one."""

    text: str
    variable: int | None = None


@frozen
class TableCell:
    """One cell of a table: a variable, by its number, or one entry of it."""

    variable: int
    key: int | None
    network: bool
    last: str = ""
    before: str | None = None
    """The text in the last state; and in the state before it, if that was different."""
    thread: str | None = None
    """The thread whose place and values it shows, if the variable has positions."""

    def text_in(self, trace: Trace, n: int) -> str:
        """The text of the cell in state `n`. Networks have one message on each line."""
        if self.network:
            return _network_text(shown_value(trace, n, self.variable))
        if self.thread is None:
            return self.text(trace.states[n])
        thread = next((each for each in thread_states(trace, n, self.variable) if each.name == self.thread), None)
        if thread is None:
            return "is idle"
        values = (f"{name.removeprefix(f'{self.thread}.')} = {brief_text(x)}" for name, x in thread.values.items())
        return "\n".join(map(printable, (place_text(thread.pause), *values)))

    def text(self, state: Sequence[ShownValue]) -> str:
        """The text of the cell in a state, if it shows neither a thread nor a network."""
        value = state[self.variable]
        if self.key is not None and isinstance(value, MapValue):
            value = value.entries[self.key][1]
        return printable(brief_text(value))


@frozen
class TableRow:
    head: Head
    cells: tuple[TableCell, ...]


@frozen
class Table:
    """Rows and columns of cells. A table of plain variables has no column heads."""

    title: str
    columns: tuple[Head, ...]
    rows: tuple[TableRow, ...]


def state_tables(trace: Trace) -> tuple[Table, ...]:
    """The tables of a trace: each role's fields, maps by their keys, threads, other variables, networks."""
    groups: dict[tuple[str, ...], list[int]] = {}
    plain, networks = [], []
    for i, variable in enumerate(trace.variables):
        if variable.thread is not None:
            continue
        if variable.network:
            networks.append(i)
        elif keys := _fixed_keys([state[i] for state in trace.states]):
            groups.setdefault((variable.role or "", *keys), []).append(i)
        else:
            plain.append(i)
    found = [_keyed_table(trace, printable(name[0]), name[1:], members) for name, members in groups.items()]
    found += [_thread_table(trace, i) for i in position_variables(trace)]
    found += [_plain_table(trace, title, members) for title, members in (("", plain), ("Network", networks)) if members]
    return tuple(found)


def _fixed_keys(values: Sequence[ShownValue]) -> tuple[str, ...]:
    """The keys of a variable as texts, if all its values are maps with the same keys."""
    found = {tuple(k for k, _ in v.entries) if isinstance(v, MapValue) and not v.sparse else () for v in values}
    return tuple(field_name(key) or show(key) for key in found.pop()) if len(found) == 1 else ()


def _keyed_table(trace: Trace, title: str, keys: tuple[str, ...], members: list[int]) -> Table:
    nodes = [Head(printable(key)) for key in keys]
    fields = [Head(printable(_variable_label(trace.variables[i], title)), i) for i in members]
    grid = [[_cell(trace, i, k) for k in range(len(keys))] for i in members]
    if len(nodes) > max(_MAX_NODE_COLUMNS, len(fields)):
        turned = zip(*grid, strict=True)
        return Table(title, tuple(fields), tuple(map(TableRow, nodes, map(tuple, turned))))
    return Table(title, tuple(nodes), tuple(map(TableRow, fields, map(tuple, grid))))


def _variable_label(variable: Variable, title: str) -> str:
    return variable.short_name if title else variable.full_name


def _plain_table(trace: Trace, title: str, members: list[int]) -> Table:
    heads = [Head(printable(trace.variables[i].full_name), i) for i in members]
    cells = [(_cell(trace, i, None),) for i in members]
    return Table(title, (), tuple(map(TableRow, heads, cells)))


def _thread_table(trace: Trace, i: int) -> Table:
    names = dict.fromkeys(each.name for n in range(len(trace.states)) for each in thread_states(trace, n, i))
    rows = (TableRow(Head(printable(name), i), (_cell(trace, i, None, name),)) for name in names)
    return Table(printable(trace.variables[i].full_name), (), tuple(rows))


def _cell(trace: Trace, variable: int, key: int | None, thread: str | None = None) -> TableCell:
    cell = TableCell(variable, key, trace.variables[variable].network, thread=thread)
    last = cell.text_in(trace, len(trace.steps))
    before = cell.text_in(trace, len(trace.steps) - 1) if trace.steps else last
    return replace(cell, last=last, before=before if before != last else None)


def _network_text(value: ShownValue) -> str:
    counts = Counter(messages_in(value))
    return "\n".join(printable(message_text(m) + (f" x{n}" if n > 1 else "")) for m, n in counts.items()) or "empty"
