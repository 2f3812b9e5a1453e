"""The events of a trace with the names of a module. Whatever has no meaning for a module is refused here."""

from collections.abc import Collection, Iterator, Mapping
from typing import NamedTuple

from quorate.conform.modules.effects import Entries, LoggedEffects
from quorate.conform.modules.map_entries import doubt_about_unlogged, require_translated
from quorate.conform.modules.values import LoggedValue, SetIndexes, find_non_tla_part
from quorate.conform.read.events import Event, Header, Json, TraceFiles, TraceLine
from quorate.conform.read.text_logs import TextFormat
from quorate.conform.resolve.map_file import NameMap
from quorate.conform.stepping.trace_values import InvalidValue, split_place
from quorate.source import Diagnostic, SpecError, did_you_mean
from quorate.support.budget import Budget
from quorate.tla.reference.named_steps import NamedSteps, WantedAction

_MAX_LISTED = 12
_MAX_HELD = 30_000  # events, which take about 2 KB each
_VARIABLE_HINT = "log the variable that has the messages, in `set`"
_ARGUMENT_HINT = 'name the process in `args`, as in `"args": {"self": "p1"}`'
_EVENT_MEMBERS = "where", "action", "args", "set", "present", "seq", "code"
_EMPTY_EVENT = Event(TraceLine("", 0, ""))
_HEADER_MEMBERS = "where", "spec", "complete", "ordered"
_MAP_MEMBERS = "actions", "fields", "values", "ignore", "unlogged", "hidden", "most_hidden", "text", "used"
_HINTS = {
    **dict.fromkeys(("received", "heard", "sent", "messages"), _VARIABLE_HINT),
    **dict.fromkeys(("node", "node_of"), _ARGUMENT_HINT),
    **dict.fromkeys(("nodes", "constants"), "give the constants in the configuration, or with `--set`"),
    "start": "define that state in the module, and name it after `INIT` in the configuration",
}


class ModuleEvent(NamedTuple):
    """An event with a `doubt` may claim more than the user means."""

    event: Event
    wanted: WantedAction
    effects: LoggedEffects
    doubt: str


class ModuleEvents:
    """The constructor and `read` raise SpecError."""

    def __init__(self, trace: TraceFiles, renaming: NameMap, steps: NamedSteps, variables: Collection[str]) -> None:
        self._trace, self._renaming, self._steps, self._variables = trace, renaming, steps, variables
        self._indexes, self._actions = SetIndexes(), steps.actions
        self._held: list[ModuleEvent | None] | None = None
        header = trace.header
        _refuse_other_members(header, Header(), _HEADER_MEMBERS, header.where)
        for name in sorted(header.complete):
            _require_known_name(name, variables, "the module has no variable", header.where)
        for name in renaming.hidden:
            _require_known_name(
                name, steps.actions, "`hidden` in the map file: the next-state relation has no action", None
            )

    def read(self) -> Iterator[ModuleEvent | None]:
        """Yield the events from the first one. None means that a followed log has no new line yet."""
        return self._read_file() if self._held is None else iter(self._held)

    def count(self, budget: Budget) -> int:
        """Count the events, so that an invalid line is an error even after a rejected one. A short log is kept."""
        total, held = 0, list[ModuleEvent | None]()
        for total, event in enumerate(self._read_file(), 1):
            budget.check_time()
            if total <= _MAX_HELD:
                held.append(event)
        self._held = held if total <= _MAX_HELD else None
        return total

    def _read_file(self) -> Iterator[ModuleEvent | None]:
        (file,), number = self._trace.files, 0
        for event in self._trace.stream(file, hold=not self._trace.follow):
            if event is None:
                yield None
                continue
            if event.seq is not None and event.seq != (number := number + 1):
                message = f"`seq` is {event.seq} and not {number}, but the log of a module cannot lose lines"
                raise event.where.error("Q1033", message, "number the lines from 1, or remove `seq`")
            known = _EVENT_MEMBERS if self._renaming.text is None else (*_EVENT_MEMBERS, "node")  # the name of the file
            _refuse_other_members(event, _EMPTY_EVENT, known, event.where)
            if (renamed := self._renaming.rename_event(event)) is not None:
                require_translated(event, self._renaming)
                yield self._resolve(renamed)
        for where in self._trace.starts:
            raise _meaningless_member_error("start", where)

    def _resolve(self, event: Event) -> ModuleEvent:
        where, action = event.where, event.action
        if action is not None:
            _require_known_name(action, self._actions, "the next-state relation has no action", where)
        elif event.args:
            raise where.error("Q1033", "for a module, `args` needs an `action`", "add the name of the action")
        for name in event.args:
            _require_known_name(
                name, self._actions[action or ""], f"`{action}` has no parameter or picked value", where
            )
            if rivals := self._steps.rivals(action or "", name):
                places = ", ".join(dict.fromkeys(each.span.place for each in rivals))
                message = f"`{name}` is ambiguous in `{action}`, because a guard may bind it too: see {places}"
                raise where.error("Q1033", message, "give the picked value a name of its own, or do not log it")
        for name, logged in (*event.args.items(), *event.set.items(), *event.present.items()):
            if part := find_non_tla_part(logged):
                hint = 'write the name of a model value, such as `"Nil"`' if part == "null" else "write an integer"
                raise where.error("Q1003", f"`{name}` has `{part}`, which is not a value of TLA+", hint)
        unchanged = {name: Entries() for name in sorted(self._trace.header.complete)}
        effects = LoggedEffects(
            unchanged | self._group_by_variable(event.set, where), self._group_by_variable(event.present, where)
        )
        arguments = {name: LoggedValue(logged, self._indexes) for name, logged in event.args.items()}
        return ModuleEvent(event, WantedAction(action, arguments), effects, doubt_about_unlogged(event, self._renaming))

    def _group_by_variable(self, places: Mapping[str, Json], where: TraceLine) -> Entries:
        found = Entries()
        for place, logged in places.items():
            try:
                variable, *steps = split_place(place)
            except InvalidValue as error:
                raise where.error("Q1002", str(error), error.hint) from None
            _require_known_name(variable, self._variables, "the module has no variable", where)
            *outer, last = variable, *(each[1:-1].strip() if each[0] == "[" else each[1:] for each in steps)
            table = found
            for key in outer:
                table = table.setdefault(key, Entries()) if isinstance(table, Entries) else table
            if not isinstance(table, Entries) or last in table:
                message = f"`{place}` overlaps an earlier key, which is not supported for a module"
                raise where.error("Q1033", message, "log only the values at the end of the step")
            table[last] = logged
        return found


def check_map(renaming: NameMap) -> None:
    """Raise SpecError (Q1033) if a map file has a part that has no meaning for a module."""
    _refuse_other_members(renaming, NameMap(), _MAP_MEMBERS, None)
    if renaming.text is not None and (name := _key_for_nodes(renaming.text)):
        message = f"`{name}` in the map file has no meaning for a module of TLA+"
        raise _error("Q1033", message, None, "capture the process as an argument, as in `(?P<self>\\w+)`")


def _key_for_nodes(text: TextFormat) -> str | None:
    if any("node" in each.regex.groupindex or each.event["node"] != "{node}" for each in text.patterns):
        return "node"
    return next((name for name in ("file", "prefix", "identity") if getattr(text.nodes, name)), None)


def _refuse_other_members(
    given: Event | Header | NameMap, empty: object, known: Collection[str], where: TraceLine | None
) -> None:
    for name, value in vars(empty).items():
        if name not in known and getattr(given, name) != value:
            raise _meaningless_member_error(name, where)


def _meaningless_member_error(member: str, where: TraceLine | None) -> SpecError:
    message = f"`{member}`{' in the map file' * (where is None)} has no meaning for a module of TLA+"
    return _error("Q1033", message, where, _HINTS.get(member, "remove it"))


def _require_known_name(name: str, known: Collection[str], complaint: str, where: TraceLine | None) -> None:
    if name not in known:
        listed = ", ".join([*known][:_MAX_LISTED]) + ", …" * (len(known) > _MAX_LISTED)
        raise _error("Q1002", f"{complaint} `{name}`", where, did_you_mean(name, known) or f"it has {listed or 'none'}")


def _error(code: str, message: str, where: TraceLine | None, hint: str) -> SpecError:
    return SpecError([Diagnostic(code, message, where.span() if where else None, hint)])
