"""The declarations of a component under their names in the spec that uses it, such as `leases::Grant`.

Bound names and the fields of records and messages stay as they are. So do the members of a role that the component
keeps for itself, because the name of the role already distinguishes them.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import replace
from functools import lru_cache
from typing import Any, Literal, NamedTuple, cast

from quorate.language.syntax import tree as s
from quorate.language.syntax.visible_names import ACTION_ANY, declared_names, single_role_marker
from quorate.source import Source, Span

type _Names = dict[str, str]

type Meaning = Literal["value", "call", "handled", "member", "property", "definition", "step", "exception", "after dot"]
"""The kind of a name. A `value` is declared at top level or in the role around it, and can be a type or message."""

MEANINGS: dict[type[s.Tree], dict[str, Meaning]] = {
    s.NamedType: {"name": "value"},
    s.Name: {"text": "value"},
    s.Dot: {"name": "after dot"},
    s.Method: {"name": "after dot"},
    s.Apply: {"name": "call"},
    s.Is: {"case": "value"},
    s.SentDomain: {"message": "value"},
    s.Sent: {"message": "value"},
    s.SendStatement: {"message": "value"},
    s.SyncStatement: {"fields": "value"},
    s.CallStatement: {"name": "call"},
    s.AssertStatement: {"name": "property"},
    s.ExtensionStatement: {"name": "member"},
    s.SortItem: {"name": "value"},
    s.OrderItem: {"name": "value"},
    s.QuorumItem: {"name": "value", "of": "value", "meets": "value"},
    s.EnumItem: {"name": "value", "values": "value"},
    s.TypeItem: {"name": "value"},
    s.RecordItem: {"name": "value"},
    s.MessageItem: {"name": "value", "sender": "value", "receiver": "value"},
    s.NetworkItem: {"messages": "value"},
    s.ConstantItem: {"name": "value"},
    s.VariableItem: {"name": "value"},
    s.InitiallyItem: {"name": "property"},
    s.ActionItem: {"name": "member"},
    s.HandlerItem: {"message": "handled"},
    s.DefineItem: {"name": "value"},
    s.GuardItem: {"exceptions": "exception"},
    s.BufferedItem: {"fields": "value"},
    s.WaitItem: {"message": "value"},
    s.RoleItem: {"name": "value"},
    s.AfterItem: {"target": "step"},
    s.FairItem: {"target": "step"},
    s.StepPattern: {"target": "step"},
    s.PropertyItem: {"name": "property"},
    s.AssumingNoLine: {"step": "step"},
    s.AssumingSlowLine: {"step": "step"},
    s.LivenessItem: {"name": "property"},
    s.ByStrongLine: {"step": "step", "source": "property"},
    s.Premise: {"name": "property"},
    s.FoldedItem: {"names": "definition"},
    s.ProofItem: {"name": "property", "step": "step", "unfolded": "definition"},
}
"""The fields of trees that name declarations."""

_TYPE_ITEMS = s.EnumItem, s.RecordItem, s.MessageItem, s.SortItem, s.OrderItem, s.QuorumItem, s.TypeItem
_BUILT_IN_FIELDS = ("next", "prev", "from", "to", "case", "moved", "reaches", "queued")


class _Role(NamedTuple):
    """A role of the file, with the new names of its members and steps."""

    name: str
    members: _Names
    steps: _Names


def is_private_name(place: Span, text: str) -> bool:
    """Whether this is a name in a component that has no qualifier, so that the spec around it can have it too."""
    return bool(place.source.qualifier) and "::" not in text


def step_with_open_parameters(tree: s.Tree) -> tuple[s.Word, ...]:
    """The step that a block or line is about, if it uses the step's own names for the parameters and the node."""
    match tree:
        case (
            s.AfterItem(target=step, names=())
            | s.FairItem(target=step, names=())
            | s.ProofItem(step=step, names=())
            | s.AssumingSlowLine(step=step, names=() | None)
        ):
            return step
        case _:
            return ()


@lru_cache(maxsize=1024)
def qualified_source(source: Source, qualifier: str) -> Source:
    """The source for one use of a file. Spans of two uses differ, but those of two loads of one use are equal."""
    return replace(source, qualifier=qualifier + source.qualifier)


class Renaming:
    """The new names for one use of a composed `file`. `bound` has those of the types that are not its own."""

    def __init__(self, file: s.File, qualifier: str, bound: Mapping[str, str]) -> None:
        self._file, self._qualifier = file, qualifier
        self._originals: dict[Source, Source] = {}
        roles = [item for item in file.items if isinstance(item, s.RoleItem)]
        top = (name for name, _ in declared_names(file.items) if "." not in name and " " not in name)
        self._values = self._qualify(top) | dict(bound)
        self._steps = self._qualify(item.name.text for item in file.items if isinstance(item, s.ActionItem))
        self._members: dict[str, _Names] = defaultdict(dict)  # by role
        self._role_steps: dict[str, _Names] = defaultdict(dict)
        for role in roles:
            prefix = qualifier if role.name.text in bound else ""
            for member in role.members:
                if isinstance(member, s.VariableItem | s.DefineItem | s.ActionItem):
                    is_step = isinstance(member, s.ActionItem) and member.kind != "procedure"
                    names = self._role_steps if is_step else self._members
                    names[role.name.text][member.name.text] = prefix + member.name.text
                    if isinstance(member, s.ActionItem) and member.kind == "process":  # formulas name it too
                        self._members[role.name.text][member.name.text] = prefix + member.name.text
        self._fields = {tree.name.text for tree in s.walk(file.items) if isinstance(tree, s.Parameter)}
        self._callable = {name for tree in s.walk(file.items) for name in _callable_names(tree)}
        self._messages = {item.name.text for item in file.items if isinstance(item, s.MessageItem)}
        self._cases = {name for name, _ in declared_names(x for x in file.items if isinstance(x, _TYPE_ITEMS))}
        self._orders = {item.name.text for item in file.items if isinstance(item, s.OrderItem)}
        self._old_names: dict[str, list[str]] = defaultdict(list)
        for name in dict(declared_names(file.items)).keys() - {ACTION_ANY}:
            self._old_names[self._rename_declared(name)].append(name)

    def apply[T](self, tree: T) -> T:
        """A declaration of the file, or a part of one outside of roles, with its new names and source."""
        return cast(T, self._rename(tree, _Role("", {}, {})))

    def sees(self, place: Span, name: str) -> bool:
        """Like `VisibleNames.sees`, for a place in the result of `apply` and a new name."""
        source = self._originals.get(place.source)
        return source is not None and any(
            self._sees_in_file(replace(place, source=source), old) for old in self._old_names.get(name, ())
        )

    def _sees_in_file(self, place: Span, name: str) -> bool:
        assert self._file.sees is not None, "the file is not composed"
        return self._file.sees(place, name)

    def _qualify(self, names: Iterable[str]) -> _Names:
        return {name: self._qualifier + name for name in names}

    def _rename_declared(self, name: str) -> str:
        """The new form of a name from `declared_names`."""
        first, dot, member = name.partition(".")
        owner = first.split()[-1]
        new = self._values.get(owner, owner)
        if first == single_role_marker(owner):
            return single_role_marker(new)
        return new + dot + self._members[owner].get(member, member)

    def _move(self, span: Span) -> Span:
        source = qualified_source(span.source, self._qualifier)
        self._originals[source] = span.source
        return Span(source, span.line, span.column, span.end_line, span.end_column)

    # --- trees --------------------------------------------------------------------------------------

    def _rename(self, part: object, within: _Role) -> object:
        """A part of a tree, in a place that can name the members and steps of this role without a node."""
        if isinstance(part, tuple):
            return tuple(self._rename(each, within) for each in part)
        if not isinstance(part, s.Tree):
            return part
        within = self._role_within(part) or within
        meanings = MEANINGS.get(type(part), {})
        fields: dict[str, Any] = {
            name: self._rename_field(part, value, meanings[name], within)
            if name in meanings
            else self._rename(value, within)
            for name, value in vars(part).items()
        }
        if isinstance(part, s.AssignStatement):
            fields["left_out"] = frozenset(
                (self._rename_left_out(name), self.apply(type_)) for name, type_ in part.left_out
            )
        if isinstance(part, s.ActionItem | s.HandlerItem):
            fields["owner"] = self._qualifier + part.owner
        return type(part)(**fields | {"span": self._move(part.span)})

    def _role(self, name: str) -> _Role:
        return _Role(name, self._members[name], self._role_steps[name])

    def _role_within(self, tree: s.Tree) -> _Role | None:
        """The members and steps of a role that the parts of this tree can name, if it has a node `self`."""
        if isinstance(tree, s.RoleItem):
            return self._role(tree.name.text)
        if len(words := step_with_open_parameters(tree)) < 2:
            return None
        role, *step = (word.text for word in words)
        is_lie = len(step) == 2 and step[0] == "lie"  # the fields of its message hide those of the node
        members = {
            old: new
            for old, new in self._members[role].items()
            if not (is_lie and self._sees_in_file(tree.span, f"{step[1]}.{old}"))
            and (old != "m" or self._sees_in_file(tree.span, f"{role}.m"))
        }
        return _Role(role, members, {})

    def _rename_field(self, tree: s.Tree, value: Any, meaning: Meaning, within: _Role) -> object:
        if value is None or value == ():
            return value
        if meaning == "step":
            return self._rename_step(value)
        if meaning == "exception":
            return tuple(self._rename_in_role(words, within) for words in value)
        if isinstance(value, tuple):
            return tuple(self._rename_field(tree, word, meaning, within) for word in value)
        if isinstance(value, str):
            is_parameter = (
                isinstance(tree, s.Name) and value not in within.members and self._is_implicit_parameter(tree)
            )
            return value if is_parameter else self._rename_value(tree.span, value, within)
        if meaning == "after dot":
            return self._rename_after_dot(value)
        return self._word(value, self._rename_text(value, meaning, within))

    def _rename_text(self, word: s.Word, meaning: Meaning, within: _Role) -> str:
        text = word.text
        match meaning:
            case "property":
                return self._qualifier + text
            case "definition":
                return self._rename_declared(text)
            case "call" if text not in self._callable:  # a variable `head` does not hide `head(s)`
                return text
            case "handled" if text not in self._messages:  # `on restart`
                return text
            case "member" if text in within.steps or text in self._steps:
                return within.members.get(text) or within.steps.get(text) or self._steps[text]
            case _:
                return self._rename_value(word.span, text, within)

    def _rename_value(self, place: Span, text: str, within: _Role) -> str:
        """A member or a top-level name. In a component of the file, a name that it does not see is a bound one."""
        for names, declared in (within.members, f"{within.name}.{text}"), (self._values, text):
            if text in names and (not is_private_name(place, text) or self._sees_in_file(place, declared)):
                return names[text]
        return text

    def _word(self, word: s.Word, text: str) -> s.Word:
        return s.Word(self._move(word.span), text)

    def _is_implicit_parameter(self, name: s.Name) -> bool:
        """Whether a base means the message `m` or a field of a lie, although an extension declares this name."""
        return (name.text == "m" or name.text in self._fields) and not self._sees_in_file(name.span, name.text)

    def _rename_left_out(self, name: str) -> str:
        """The new name of a ghost variable that the file does not inherit. Its uses keep their names."""
        role, dot, field = name.rpartition(".")
        return self._values.get(role, role) + dot + field

    def _rename_after_dot(self, word: s.Word) -> s.Word:
        """A member of a role, a field, a case of an enum, or a type in a union. Only the elaborator knows which."""
        members = {
            self._values.get(role, role): names[old]
            for role, names in self._members.items()
            if (old := word.in_role(role).text) in names and not (role in self._orders and old in ("next", "prev"))
        }
        is_field = word.text in self._fields or word.text in _BUILT_IN_FIELDS
        case = self._values.get(old_case := word.as_case().text, old_case)
        meanings = {*members.values(), *([word.text] if is_field else []), *([case] if old_case in self._cases else [])}
        if len(meanings) > 1:
            return s.MemberWord(self._move(word.span), word.text, tuple(members.items()), case)
        return self._word(word, meanings.pop() if meanings else case)

    # --- names of steps -----------------------------------------------------------------------------

    def _rename_step(self, words: tuple[s.Word, ...]) -> tuple[s.Word, ...]:
        """`prepare`, `lose Vote`, `Server` for all its steps, `Server.start` or `Server.on Vote`."""
        first, *rest = words
        if rest:
            inner = self._rename_in_role(tuple(rest), self._role(first.text))
            return self._word(first, self._values.get(first.text, first.text)), *inner
        kind, blank, last = first.text.rpartition(" ")
        if kind and first.text != s.EVERY_STEP:
            return (self._word(first, kind + blank + self._values.get(last, last)),)
        is_role = any(isinstance(item, s.RoleItem) and item.name.text == first.text for item in self._file.items)
        is_every_step = first.text == "any" and not self._sees_in_file(first.span, ACTION_ANY)
        is_built_in = is_every_step or is_private_name(first.span, first.text)  # such as `handlers`
        names = self._values if is_role else {} if is_built_in else self._steps
        return (self._word(first, names.get(first.text, first.text)),)

    def _rename_in_role(self, words: tuple[s.Word, ...], within: _Role) -> tuple[s.Word, ...]:
        """`start`, `crash`, `on Vote` or `sync log`."""
        *kind, last = words
        names = self._values | within.members if kind else within.steps
        return *self.apply(tuple(kind)), self._word(last, names.get(last.text, last.text))


def _callable_names(tree: s.Tree) -> list[str]:
    """The names that a declaration makes callable."""
    match tree:
        case s.DefineItem() | s.RecordItem() | s.TypeItem() | s.ActionItem(_, "procedure" | "process"):
            return [tree.name.text]
        case s.EnumItem(_, _, cases, fields):
            return [case.text for case, own in zip(cases, fields, strict=False) if own]
        case _:
            return []
