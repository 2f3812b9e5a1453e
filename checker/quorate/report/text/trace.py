"""A trace as text: for each step its node and action, the message received, the changes, and the messages sent.

`text` adds the property that the trace belongs to, and the reason why it fails.
"""

import re
from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from itertools import groupby

from quorate.report.arrivals import arrival_marks
from quorate.report.stored_names import interrupted_step, released_message, short_step_name
from quorate.report.text.outline import Part, select_rows
from quorate.report.text.state_changes import SHORT_VALUE_LENGTH, brief_text, diff_values
from quorate.report.text.style import Style, Tone, flow_items, printable, wrap
from quorate.report.text.threads import (
    Detail,
    abandoned_text,
    actor_text,
    deed_text,
    is_answered_at_once,
    joined_deed_text,
    place_text,
    shown_value,
    thread_change_texts,
    thread_states,
)
from quorate.report.text.watches import WatchLine, watch_lines
from quorate.support.frozen import frozen
from quorate.support.plurals import count
from quorate.verdict import MapValue, RecordValue, SetValue, ShownValue, Step, Trace, Variable, show
from quorate.verdict.folds import Fold


@frozen
class View:
    """The parts of a trace to show: complete states or only changes, and which variables (by short or full name)."""

    full: bool = False
    only: frozenset[str] = frozenset()
    hide: frozenset[str] = frozenset()
    max_changes: int | None = None  # of one variable in one step
    most_steps: int = 100  # a run that needs more rows shows only its key steps

    def hides(self, variable: Variable) -> bool:
        """Whether the user has excluded the variable."""
        names = {variable.short_name, variable.full_name}
        return bool(names & self.hide or (self.only and not names & self.only))

    def shows(self, variable: Variable, mentioned: str = "") -> bool:
        """Whether to show a variable. Networks and ghosts are shown on request, or if they are `mentioned`.

        So are the locals of threads. A complete state has them anyway, below their threads.
        """
        if self.hides(variable):
            return False
        if variable.thread is not None and variable.thread.kind == "local" and not self.only:
            return re.search(rf"\.{re.escape(variable.thread.name)}\b", mentioned) is not None and (
                variable.thread.process in mentioned
            )
        if self.only or self.full or not (variable.network or variable.ghost):
            return True
        return variable.ghost and re.search(rf"\b{re.escape(variable.short_name)}\b", mentioned) is not None


DEFAULT_VIEW = View()


@frozen
class _Row:
    """One step before layout: number or range, event, changes, messages sent, the state after it, and its mark.

    The step of a thread or a late request has an `actor`, which gets a column before the events.
    """

    number: str
    event: str
    changed: tuple[str, ...] = ()
    sent: tuple[str, ...] = ()
    state: tuple[tuple[str, str, bool], ...] = ()
    mark: str = ""
    watched: tuple[WatchLine, ...] = ()
    is_key: bool = False
    is_summary: bool = False
    actor: str = ""

    @property
    def has_effect(self) -> bool:
        return bool(self.changed or self.sent or self.watched or self.actor)


def render_trace(
    trace: Trace, style: Style, view: View = DEFAULT_VIEW, mentioned: str = "", key_steps: Collection[int] = ()
) -> str:
    """The trace with one event on each line and its effects beside it. Ghosts named in the text `mentioned` are
    shown. The `key_steps` have a mark."""
    shown = shown_variables(trace, view, mentioned)
    parts = range(1, len(trace.states)) if view.full else select_rows(trace, key_steps, view.most_steps)
    rows = list(_rows(trace, parts, key_steps, shown, style, view))
    if not view.full:
        rows = list(_collapse_silent_steps(_join_replies(trace, rows, style.arrow)))
    actors = max(len(row.actor) for row in rows)
    lines = _layout([replace(x, event=f"{x.actor:{actors}}  {x.event}") if x.actor else x for x in rows], style)
    if key_steps:
        lines.insert(0, "  Steps (* marks the key steps):")
    if trace.goes_on:
        lines.append("  " + style.paint(continuation_text(trace), "strong"))
    return "\n".join(lines)


def shown_variables(trace: Trace, view: View = DEFAULT_VIEW, mentioned: str = "") -> tuple[int, ...]:
    """Return the numbers of the variables to show. A step moves its thread at its end, so positions come last."""
    shown = [(i, variable.thread) for i, variable in enumerate(trace.variables) if view.shows(variable, mentioned)]
    return tuple(i for i, data in sorted(shown, key=lambda each: bool(each[1] and each[1].kind == "position")))


def continuation_text(trace: Trace) -> str:
    """How an infinite run goes on: `steps 3 to 5 repeat forever`, or `the run stops after 2 steps`."""
    steps, first = len(trace.steps), trace.loop.start
    if not trace.goes_on:
        return f"the run goes on after {count(steps, 'step')}" if steps else "the run goes on from the initial state"
    if not trace.loop:
        return f"the run stops after {count(steps, 'step')}" if steps else "the run stops in the initial state"
    which = f"step {first} repeats" if first == steps else f"steps {first} to {steps} repeat"
    if trace.repeats is None:
        return f"{which} forever"
    return f"{which} {'forever' if trace.repeats.forever else 'again and again'}, each time with {trace.repeats.uses}"


# --- one step ---------------------------------------------------------------------------------------


def _rows(
    trace: Trace, parts: Sequence[Part], key_steps: Collection[int], shown: tuple[int, ...], style: Style, view: View
) -> Iterator[_Row]:
    full, marked = view.full, arrival_marks(trace)
    opening = list(trace.constants)
    opening += [(v.full_name, trace.states[0][i]) for i in shown if (v := trace.variables[i]).arbitrary]
    start = tuple(printable(f"{name} = {brief_text(value)}") for name, value in opening)
    yield _Row("0", "start", start, (), _whole_state(trace, 0, shown) if full else (), watched=watch_lines(trace, 0))
    for n in parts:
        if not isinstance(n, int):
            yield _summary_row(trace, n, shown, style, view)
            continue
        step = trace.steps[n - 1]
        at = (("at", f"{step.place.file}:{step.place.line}", False),) if full and step.place else ()
        state = (*at, *_whole_state(trace, n, shown)) if full else ()
        actor = printable(actor_text(step.process)) if step.process and step.process.kind != "fault" else ""
        yield _Row(
            str(n),
            event_text(step, arrow=style.arrow).removeprefix(actor).lstrip(),
            tuple(_step_change_texts(trace, n, shown, style, view)),
            tuple(text for _, text in sent_message_texts(step)),
            state,
            marked.get(n, ""),
            tuple(line for line in watch_lines(trace, n) if full or line.changed),
            is_key=n in key_steps,
            actor=actor,
        )


def _join_replies(trace: Trace, rows: list[_Row], arrow: str) -> list[_Row]:
    """Return the rows with one for each procedure and the reply that follows it, unless a loop begins between them."""
    joined: list[_Row] = []
    for row in rows:
        n = int(row.number) if row.actor else 0
        if n == trace.loop.start or not is_answered_at_once(trace, n - 1) or joined[-1].number != str(n - 1):
            joined.append(row)
            continue
        first = joined.pop()
        joined.append(
            replace(
                row,
                number=f"{n - 1}, {n}",
                event=printable(joined_deed_text(trace.steps[n - 2], trace.steps[n - 1], arrow)),
                changed=first.changed + row.changed,
                sent=first.sent + row.sent,
                watched=first.watched + row.watched,
                is_key=first.is_key or row.is_key,
            )
        )
    return joined


def _summary_row(trace: Trace, part: Fold | range, shown: tuple[int, ...], style: Style, view: View) -> _Row:
    """One row for many steps. That of a fold has the changes of all its steps together."""
    steps = part.steps if isinstance(part, Fold) else part
    numbers = f"{steps[0]}..{steps[-1]}"
    watched = tuple(line for line in watch_lines(trace, steps[-1], steps[0] - 1) if line.changed)
    if not isinstance(part, Fold):
        return _Row(numbers, f"{len(steps):,} other steps (--full)", watched=watched, is_summary=True)
    changed = tuple(_step_change_texts(fold_as_step(trace, part), 1, shown, style, view))
    return _Row(numbers, fold_text(part), changed, watched=watched, is_summary=True)


def fold_text(fold: Fold) -> str:
    first, last = fold.first_round[0], fold.first_round[-1]
    like = f"steps like step {first}" if first == last else f"rounds like steps {first} to {last}"
    return f"{len(fold.steps) // fold.period:,} more {like}"


def fold_as_step(trace: Trace, fold: Fold) -> Trace:
    """Return a run with one step that has all changes of a fold."""
    ends = (trace.states[fold.steps[0] - 1], trace.states[fold.steps[-1]])
    node = trace.steps[fold.steps[0] - 1].node if fold.period == 1 else None
    return Trace(trace.variables, ends, (Step("", "action", node=node),))


def event_text(step: Step, detail: Detail = "report", *, arrow: str = "→") -> str:
    """The event of a step: `a0 on Prepare(ballot: 0)`, `propose(b: 0, v: v1)`, `n2 crashes and restarts`.

    Only for a scenario, a fault also lists the choices that are false.
    """
    if (event := step.process) is not None and event.kind != "fault":
        return printable(f"{actor_text(event, detail)} {deed_text(step, detail, arrow)}")
    if event is not None and detail == "report":
        return event_text(replace(step, arguments=event.choices, process=None)) + printable(abandoned_text(event))
    is_complete = detail == "scenario"
    who = f"{step.node} " if step.node is not None else ""
    name = short_step_name(step)
    match step.kind:
        case "on":
            what = message_text(step.received, receiver=step.node) if step.received else name
            return printable(f"{who}on {what}{_choices_text(step)}")
        case "lose":
            what = message_text(step.received) if step.received else name
            return printable(f"{what}{'' if step.node is None else f' to {step.node}'} is lost")
        case "crash":
            return printable(
                f"{who}crashes{_interrupted_step_text(step)} and restarts{_choices_text(step, with_false=is_complete)}"
            )
        case "stop":
            return printable(f"{who}stops{_interrupted_step_text(step)}{_choices_text(step, with_false=is_complete)}")
        case "lie":
            return printable(f"{who}acts arbitrarily (Byzantine)")
        case "partition" | "heal":
            return printable(_partition_text(step))
        case "timeout":
            return printable(f"{who}timeout {name}{_arguments_text(step.arguments)}")
        case "action" if (queued := released_message(step)) is not None:
            return printable(f"{who}send {message_text(queued, sender=step.node)}")
        case "action":
            return printable(f"{who}{name}{_arguments_text(step.arguments)}")


def _interrupted_step_text(step: Step) -> str:
    """The step that a crash interrupts, as ` in Prepare(ballot: 0) from p0`. Empty for a crash between steps."""
    name, number = interrupted_step(step)
    what = message_text(step.received, receiver=step.node) if step.received else name
    return (" in " if name else "") + what + (f" at sync {number}" if number else "")


def _partition_text(step: Step) -> str:
    """The event of a partition or its end. It names the separated nodes, or the two ends of one link."""
    if step.node is not None:
        other = show(step.arguments[0][1])
        return f"{step.node} {'no longer reaches' if step.kind == 'partition' else 'reaches'} {other}" + (
            " again" if step.kind == "heal" else ""
        )
    if step.kind == "heal":
        return "the partition heals"
    far = [show(node) for _, side in step.arguments if isinstance(side, SetValue) for node in side.items]
    return f"partition: {', '.join(far)} | all others"


def message_text(value: RecordValue, sender: str | None = None, receiver: str | None = None) -> str:
    """A message with named fields. Its sender and receiver are left out if they equal `sender` and `receiver`."""
    fields = [(name, v) for name, v in value.fields if name not in ("from", "to")]
    ends = {name: show(v) for name, v in value.fields if name in ("from", "to")}
    known = {"from": sender, "to": receiver}
    ways = "".join(f" {name} {node}" for name, node in ends.items() if node != known[name])
    return f"{value.name}{_arguments_text(tuple(fields))}{ways}"


def _arguments_text(pairs: tuple[tuple[str, ShownValue], ...]) -> str:
    return f"({', '.join(f'{name.rstrip()}: {brief_text(value)}' for name, value in pairs)})" if pairs else ""


def _choices_text(step: Step, *, with_false: bool = True) -> str:
    """The choices of a handler or a crash, other than its message."""
    picked = [(name, v) for name, v in step.arguments if v != step.received and (with_false or v is not False)]
    return f" with {', '.join(f'{name} = {brief_text(v)}' for name, v in picked)}" if picked else ""


def sent_message_texts(step: Step) -> Iterator[tuple[str, str]]:
    """The messages sent, each with the name of its type and a text. Copies to several nodes are combined."""
    groups: dict[tuple[str, str], list[str]] = {}
    late = [each.message for each in step.process.late] if step.process else []  # the event names them
    for sent in (each for each in step.sent if each not in late):
        to = [show(v) for name, v in sent.fields if name == "to"]
        receiver = to[0] if to else None
        groups.setdefault((sent.name, message_text(sent, step.node, receiver)), []).extend(to)
    for (name, text), receivers in groups.items():
        yield name, printable(f"sends {text}" + (f" to {', '.join(receivers)}" if receivers else ""))


def effect_texts(trace: Trace, n: int, style: Style, view: View = DEFAULT_VIEW) -> list[str]:
    """The changes of step `n` (from 1) and the messages that it sent, as texts."""
    shown = shown_variables(trace, view)
    return [
        *_step_change_texts(trace, n, shown, style, view),
        *(text for _, text in sent_message_texts(trace.steps[n - 1])),
    ]


def _step_change_texts(trace: Trace, n: int, shown: tuple[int, ...], style: Style, view: View) -> Iterator[str]:
    for i in shown:
        if view.only or not trace.variables[i].network:  # shown as sent messages
            texts = list(variable_change_texts(trace, n, i, style.arrow))
            yield from (first := texts[: view.max_changes])
            if len(first) < len(texts):
                yield f"and {len(texts) - len(first):,} more (--full)"


def variable_change_texts(trace: Trace, n: int, i: int, arrow: str = "→") -> Iterator[str]:
    """The changes of variable `i` in step `n`, as texts (`votes: {} → {s0}`)."""
    variable, before, after = trace.variables[i], trace.states[n - 1][i], trace.states[n][i]
    if before == after:
        return
    if variable.thread is not None:
        yield from map(printable, thread_change_texts(trace, n, i, arrow))
        return
    if variable.role is None or not (isinstance(before, MapValue) and isinstance(after, MapValue)):
        found = [(f"{variable.full_name}{c.path}", c.text) for c in diff_values(before, after, arrow)]
    else:
        found = list(_field_changes(variable, before, after, trace.steps[n - 1].node, arrow))
    for name, text in found:
        yield printable(_abbreviate_records(f"{name}: {text}", trace.steps[n - 1]))


def _abbreviate_records(text: str, step: Step) -> str:
    """The text with its name for each long record that the event of the step shows as an argument."""
    names = Counter(name for name, _ in step.arguments)
    records = {brief_text(v): name for name, v in step.arguments if isinstance(v, RecordValue) and names[name] == 1}
    for record in sorted(records, key=len, reverse=True):
        name = records[record]
        if len(record) > SHORT_VALUE_LENGTH and any(
            f"{name}{sign} {record}" in event_text(step) for sign in (":", " =")
        ):
            text = re.sub(rf"\b{re.escape(record)}", name, text)
    return text


def _field_changes(
    variable: Variable, before: MapValue, after: MapValue, node: str | None, arrow: str
) -> Iterator[tuple[str, str]]:
    """Changes of a role's field. The name of the node is left out if it is the node that takes the step."""
    name = variable.short_name
    alike: dict[tuple[str, str], list[str]] = {}
    for (key, old), (_, new) in zip(before.entries, after.entries, strict=True):
        for change in diff_values(old, new, arrow):
            if show(key) == node:
                yield f"{name}{change.path}", change.text
            else:
                alike.setdefault((change.path, change.text), []).append(show(key))
    for (path, text), nodes in alike.items():
        yield (f"{nodes[0]}.{name}{path}" if len(nodes) == 1 else f"{name}{path} of {', '.join(nodes)}"), text


def _whole_state(trace: Trace, n: int, shown: tuple[int, ...]) -> tuple[tuple[str, str, bool], ...]:
    """Each variable with its value, and whether the last step changed it. The threads come last."""
    of_threads = {i: data for i in shown if (data := trace.variables[i].thread) is not None}
    positions = [i for i, data in of_threads.items() if data.kind == "position"]
    now, before = (thread_texts(trace, state, positions) for state in (n, max(n - 1, 0)))
    variables = (
        (
            trace.variables[i].full_name,
            printable(brief_text(_without_single_node(trace.variables[i], shown_value(trace, n, i)))),
            n > 0 and trace.states[n][i] != trace.states[n - 1][i],
        )
        for i in shown
        if i not in of_threads or not positions
    )
    return *variables, *((name, text, before.get(name) != text) for name, text in now.items())


def thread_texts(trace: Trace, n: int, positions: Sequence[int]) -> dict[str, str]:
    """Return the place of each thread in state `n`, and its values there, by their names."""
    texts = {}
    for thread in (each for i in positions for each in thread_states(trace, n, i)):
        texts[thread.name] = place_text(thread.pause)
        texts |= {name: brief_text(value) for name, value in thread.values.items()}
    return {printable(name): printable(text) for name, text in texts.items()}


def _without_single_node(variable: Variable, value: ShownValue) -> ShownValue:
    """The value of a variable. For a field of a single role, it is that of the only node."""
    match value:
        case MapValue(((node, own),)) if brief_text(node) == variable.role:
            return own
    return value


# --- layout -----------------------------------------------------------------------------------------


def _collapse_silent_steps(rows: list[_Row]) -> Iterator[_Row]:
    """Combines three or more consecutive steps without a visible effect into one line that counts them."""
    for visible, group in groupby(
        rows, lambda row: row.has_effect or row.is_key or row.is_summary or row.number == "0"
    ):
        run = list(group)
        if visible or len(run) <= 2:
            yield from run
        else:
            counts = Counter(row.event for row in run)
            what = ", ".join(name + (f" x{n}" if n > 1 else "") for name, n in counts.items())
            yield _Row(f"{run[0].number}..{run[-1].number}", f"{len(run)} steps without visible effect: {what}")


def state_lines(trace: Trace, n: int, style: Style, view: View = DEFAULT_VIEW, indent: int = 2) -> list[str]:
    """The complete state `n` of a trace, with one variable on each line."""
    shown = shown_variables(trace, view)
    return _layout_state(_whole_state(trace, n, shown), style, indent)


def _layout_state(state: tuple[tuple[str, str, bool], ...], style: Style, indent: int) -> list[str]:
    column = indent + max((len(name) for name, _, _ in state), default=0) + 2
    lines = []
    for name, text, changed in state:
        pieces = wrap(text, max(24, style.width - column))
        head = " " * indent + name.ljust(column - indent)
        lines.append((head + style.paint(pieces[0], "strong" if changed else "plain")).rstrip())
        lines.extend(" " * column + style.paint(piece, "strong" if changed else "plain") for piece in pieces[1:])
    return lines


def _layout(rows: list[_Row], style: Style) -> list[str]:
    """Columns for numbers, events, changes and sent messages. If the line is too narrow, messages are below changes.

    If the columns are still too narrow for many steps, the effects of each step are below its event.
    """
    numbers = max((len(row.number) for row in rows), default=1)
    has_keys = any(row.is_key for row in rows)
    left = 2 + 2 * has_keys + numbers + 2
    events = _max_joined_width([[row.event] for row in rows if row.changed or row.sent])
    changed = left + min(events, max(24, (style.width - left) * 45 // 100)) + 3
    sent = changed + _max_joined_width([row.changed for row in rows]) + 3
    three = sent + _max_joined_width([row.sent for row in rows]) <= style.width
    stacked = 4 * sum(_is_cramped(row, changed - left, style.width - changed) for row in rows[1:]) >= max(len(rows), 5)
    if stacked:
        changed, three = left + 4, False
    lines: list[str] = []
    for row in rows:
        head = "  " + ("* " if row.is_key else "  " * has_keys) + style.paint(row.number.rjust(numbers), "soft") + "  "
        tone: Tone = "plain" if has_keys and not row.is_key else "strong"
        # An event without effects can use the whole line. If an event is longer than its column, its effects are below.
        event_lines = wrap(row.event, style.width - left, indent=2)
        beside = not stacked and len(event_lines) == 1 and len(row.event) + 2 <= changed - left
        effects = _effect_lines(row, style, changed, sent if three else None)
        lines.append(head + style.paint(event_lines[0], tone))
        if row.actor and not (beside or stacked) and len(row.changed) == 1 and not row.sent:
            # A long call need not push a short effect such as `ends` into a line of its own.
            beside = left + len(row.event) + 3 + len(row.changed[0]) <= style.width
            lines[-1] += f"   {effects.pop(0)}" if beside else ""
        elif beside and effects:
            lines[-1] += " " * (changed - left - len(row.event)) + effects.pop(0)
        lines.extend(" " * left + style.paint(part, tone) for part in event_lines[1:])
        below = [" " * changed + line for line in effects]
        mark = style.indent_lines(f"! {row.mark}", left + 2, "warn") if row.mark else []
        lines.extend(below + mark if beside else mark + below)
        for watch in row.watched:
            lines += style.indent_lines(
                f"watch {watch.text}", left + 2, "plain" if watch.changed else "soft", hanging=6
            )
        lines.extend(_layout_state(row.state, style, left + 2))
    return lines


def _is_cramped(row: _Row, events: int, effects: int) -> bool:
    """Whether a step with effects does not fit into columns of these widths."""
    return any(len(row.event) + 2 > events or len(item) > effects for item in (*row.changed, *row.sent))


def _max_joined_width(rows: Sequence[Sequence[str]]) -> int:
    return max((len("; ".join(items)) for items in rows), default=0)


def _effect_lines(row: _Row, style: Style, changed: int, sent: int | None) -> list[str]:
    """The lines beside an event. `sent` is the column of the sent messages, or None if they are below the changes."""
    if sent is not None:
        gap = sent - changed - len("; ".join(row.changed)) if row.sent else 0
        line = "; ".join(row.changed) + " " * gap + style.paint("; ".join(row.sent), "name")
        return [line] if line else []
    width = max(24, style.width - changed)
    return flow_items(row.changed, width) + [style.paint(line, "name") for line in flow_items(row.sent, width)]
