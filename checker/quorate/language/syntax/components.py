"""Components: the declarations that a `component` adds to a spec, and the errors in its use.

A component is a copy of a whole spec with qualified names. A bound type is replaced by the type of the outer spec, and
a bound constant becomes a definition. The copy is then merged like a base, so later stages see a single file.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from quorate.language.syntax import tree as s
from quorate.language.syntax.qualified_names import Renaming
from quorate.language.syntax.visible_names import declared_names
from quorate.source import Diagnostic, Risky, Span, SpecError, most_similar, replacing

_Named = s.SortItem | s.OrderItem | s.QuorumItem | s.ConstantItem | s.EnumItem | s.RecordItem | s.TypeItem

COPIED_ITEMS = (
    s.SortItem, s.OrderItem, s.QuorumItem, s.EnumItem, s.TypeItem, s.RecordItem, s.MessageItem, s.NetworkItem,
    s.ConstantItem, s.VariableItem, s.InitiallyItem, s.ActionItem, s.DefineItem, s.RoleItem, s.AfterItem, s.FairItem,
    s.FairChoiceItem, s.PropertyItem, s.LivenessItem, s.FoldedItem, s.ProofItem,
)  # fmt: skip
"""The others, such as instances and refinements, are about the spec alone."""

_ALLOWED_KINDS = {
    "sort": ("sort", "role", "order", "single role", "type"),
    "role": ("sort", "role", "order", "single role"),
    "single role": ("single role",),
    "order": ("order",),
    "quorum": ("quorum",),
}
"""For each kind of type in a component, the kinds that it can stand for. A `role` is a sort with a role."""

_KEYWORDS = {"role": "sort"}


def instantiate_component(item: s.ComponentItem, alone: s.File) -> s.Component:
    """The component for this use of a composed spec. Raises SpecError if it binds names that cannot be bound."""
    if errors := [*_line_errors(item, alone), *_round_errors(item, alone)] or [*_shared_type_errors(item, alone)]:
        raise SpecError(errors)
    kinds, lines = _kinds(alone.items), {line.name.text: line for line in item.lines}
    types = {name: line.value for name, line in lines.items() if kinds[name] != "constant"}
    bound = {name: s.Word(value.span, value.text) for name, value in types.items() if isinstance(value, s.Name)}
    renaming = Renaming(alone, f"{item.name.text}::", {name: word.text for name, word in bound.items()})
    items: list[s.Declaration] = []
    for old in _copied_items(alone):
        match old, renaming.apply(old):
            case s.ConstantItem(_, name), s.ConstantItem() as new if name.text in lines:
                line = lines[name.text]
                word = s.Word(line.name.span, new.name.text)
                items.append(s.DefineItem(new.span, word, (), line.value, new.type, is_constant=True))
            case s.RoleItem(_, name), s.RoleItem() as new if name.text in bound:
                members = tuple(member for member in new.members if not isinstance(member, s.FaultItem))
                items.append(s.RoleItem(new.span, bound[name.text], members))
            case s.SortItem(_, name) | s.OrderItem(_, name) | s.QuorumItem(_, name), _ if name.text in bound:
                pass
            case _, new:
                items.append(new)
    return s.Component(item, alone, s.File(alone.source, tuple(items), sees=renaming.sees))


def note_use(diagnostics: Iterable[Diagnostic], item: s.ComponentItem) -> list[Diagnostic]:
    """The errors in a component, with a note that leads to its use."""
    note = (f"the file is used as `{item.name.text}` here", item.span.to(item.file.span))
    return [each if note in each.notes else replace(each, notes=(*each.notes, note)) for each in diagnostics]


def hint_bound_type(diagnostic: Diagnostic, components: Iterable[s.Component]) -> Diagnostic:
    """An error at the qualified name of a bound type, with the name that the type has instead."""
    if (span := diagnostic.span) is None:
        return diagnostic
    for component in components:
        for line in component.item.lines:
            is_type = _kinds(component.alone.items)[line.name.text] != "constant"
            if is_type and span.text == f"{component.item.name.text}::{line.name.text}" != line.value.span.text:
                name = line.value.span.text
                hint = f"`{line.name.text}` is bound to `{name}`: write `{name}`"
                return replace(diagnostic, hint=hint, fixes=replacing(span, name, safe=False))
    return diagnostic


def _copied_items(alone: s.File) -> Iterator[s.Declaration]:
    """The declarations that come with a component. Its network carries only its own messages."""
    refinements = {item.name.text for item in alone.items if isinstance(item, s.RefinementItem)}
    listed = {word.text for item in alone.items if isinstance(item, s.NetworkItem) for word in item.messages}
    others = tuple(i.name for i in alone.items if isinstance(i, s.MessageItem) and i.name.text not in listed)
    for item in alone.items:
        match item:
            case s.NetworkItem(messages=()):
                yield from [replace(item, messages=others)] if others else []
            case s.PropertyItem(_, "terminal" | "reachable"):  # the outer spec decides which states remain
                pass
            case s.ProofItem(_, name) if name.text.partition(".")[0] in refinements:
                pass
            case _ if isinstance(item, COPIED_ITEMS):
                yield item


def _declarations(items: Iterable[s.Declaration]) -> dict[str, _Named]:
    return {item.name.text: item for item in items if isinstance(item, _Named)}


def _roles(items: Iterable[s.Declaration]) -> dict[str, s.RoleItem]:
    return {item.name.text: item for item in items if isinstance(item, s.RoleItem)}


def _kinds(items: Sequence[s.Declaration]) -> dict[str, str]:
    """The kind of each type and constant."""
    names = {s.SortItem: "sort", s.OrderItem: "order", s.QuorumItem: "quorum", s.ConstantItem: "constant"}
    kinds = {"Bool": "type"} | {name: names.get(type(item), "type") for name, item in _declarations(items).items()}
    for name, role in _roles(items).items():
        if role.single or kinds.get(name) == "sort":
            kinds[name] = "single role" if role.single else "role"
    return kinds


# --- errors -----------------------------------------------------------------------------------------


def _unknown_name_error(span: Span, text: str, message: str, known: Iterable[str], otherwise: str) -> Diagnostic:
    near = most_similar(text, known)
    hint = f"did you mean `{near}`?" if near else otherwise
    return Diagnostic("Q0222", message, span, hint, fixes=replacing(span, near, safe=False))


def _line_errors(item: s.ComponentItem, alone: s.File) -> Iterator[Diagnostic]:
    """The errors in the lines of a component that do not depend on the outer spec."""
    kinds = {name: kind for name, kind in _kinds(alone.items).items() if kind != "type"}
    seen: dict[str, Span] = {}
    for line in item.lines:
        name = line.name
        if name.text not in kinds:
            message = f"`{item.file.text}` has no sort, order, role, quorum or constant `{name.text}`"
            listed = ", ".join(f"`{each}`" for each in kinds)
            hint = f"bind one of {listed}" if kinds else Risky("delete this line")
            yield _unknown_name_error(name.span, name.text, message, kinds, hint)
        elif name.text in seen:
            note = ("the first line is here", seen[name.text])
            yield Diagnostic("Q0222", f"`{name.text}` is bound twice", name.span, Risky("delete one line"), (note,))
        elif kinds[name.text] != "constant" and not isinstance(line.value, s.Name):
            message = f"the {kinds[name.text]} `{name.text}` must be bound to the name of a type"
            hint = (
                f"name a type of this spec, or delete the line and set `{item.name.text}::{name.text}` in an instance"
            )
            yield Diagnostic("Q0222", message, line.value.span, hint)
        seen.setdefault(name.text, name.span)


def _synchronous_networks(file: s.File) -> list[s.NetworkItem]:
    networks = (item for item in file.items if isinstance(item, s.NetworkItem))
    return [network for network in networks if any(flag.text == "synchronous" for flag in network.flags)]


def _round_errors(item: s.ComponentItem, alone: s.File) -> Iterator[Diagnostic]:
    for network in _synchronous_networks(alone):
        message = f"`{item.file.text}` cannot be a component, because its rounds would apply to all nodes"
        note = ("its network is synchronous", network.span)
        yield Diagnostic("Q0222", message, item.file.span, f"write `extends {item.file.text}` after `spec`", (note,))


def _imposed_round_errors(component: s.Component, whole: s.File) -> Iterator[Diagnostic]:
    file = component.item.file
    for network in _synchronous_networks(whole) if _roles(component.alone.items) else ():
        message = f"`{file.text}` cannot be a component here, because the rounds would restrict the steps of its roles"
        note = ("this network is synchronous", network.span)
        yield Diagnostic("Q0222", message, file.span, f"write `extends {file.text}` after `spec`", (note,))


def _new_names(item: s.ComponentItem, names: Iterable[str]) -> dict[str, s.Word]:
    """The names that these types of a component have in the outer spec, each at the place that decides it."""
    bound = {line.name.text: line.value for line in item.lines if isinstance(line.value, s.Name)}
    return {
        name: s.Word(bound[name].span, bound[name].text)
        if name in bound
        else s.Word(item.name.span, f"{item.name.text}::{name}")
        for name in names
    }


def _shared_type_errors(item: s.ComponentItem, alone: s.File) -> Iterator[Diagnostic]:
    """The errors for a role that would share its nodes with a type from which the component must tell it apart."""
    roles, kinds = _roles(alone.items), _kinds(alone.items)
    new = _new_names(item, (name for name, kind in kinds.items() if kind in _ALLOWED_KINDS["role"]))
    for name in (line.name.text for line in item.lines if line.name.text in roles.keys() & new):
        value = new[name]
        members = (member.rpartition("::")[2] for member, _ in declared_names(roles[name].members))
        neighbour = next((member for member in members if member in ("next", "prev")), None)
        for other in (other for other, word in new.items() if other != name and word.text == value.text):
            if other in roles:
                why = "their fields, guards and faults would mix"
            elif roles[name].single:
                why = "one name would mean both a node and a set"
            elif kinds[other] == "order" and neighbour is not None:
                why = f"`.{neighbour}` would be both a member of the role and a neighbour in the order"
            else:
                continue
            message = f"`{name}` and `{other}` cannot both be bound to `{value.text}`: {why}"
            yield Diagnostic("Q0222", message, value.span, "bind them to different types, or delete one of the lines")
            return


def use_errors(component: s.Component, whole: s.File) -> list[Diagnostic]:
    """The errors for what a component needs, and does not have in the merged spec."""
    return [*_binding_errors(component, whole)] or [
        *_lost_crash_errors(component, whole),
        *_lost_intersection_errors(component, whole),
        *_lost_network_errors(component, whole),
        *_imposed_round_errors(component, whole),
    ]


def _binding_errors(component: s.Component, whole: s.File) -> Iterator[Diagnostic]:
    """The errors in what the types of a component stand for in the merged spec."""
    inner, outer = _kinds(component.alone.items), _kinds(whole.items)
    for line in component.item.lines:
        kind, value = inner[line.name.text], line.value
        if kind == "constant" or not isinstance(value, s.Name):
            continue
        wanted = [name for name, other in outer.items() if other in _ALLOWED_KINDS[kind]]
        keyword = _KEYWORDS.get(kind, kind)
        if value.text in wanted and "::" in value.text and line.name.text in _roles(component.alone.items):
            message = f"the role `{line.name.text}` cannot be bound to `{value.text}`, which belongs to a component"
            yield Diagnostic("Q0222", message, value.span, f"declare the {keyword} in this spec, and bind both to it")
        elif value.text in wanted:
            yield from _requirement_errors(component, line.name.text, value, whole)
        elif value.text in outer:
            other = _KEYWORDS.get(outer[value.text], outer[value.text])
            message = f"the {kind} `{line.name.text}` cannot be bound to the {other} `{value.text}`"
            article = "an" if kind == "order" else "a"
            yield Diagnostic("Q0222", message, value.span, f"name {article} {keyword} of this spec, or delete the line")
        else:
            hint = f"declare the {keyword} `{value.text}`, or delete the line"
            yield _unknown_name_error(value.span, value.text, f"unknown {keyword} `{value.text}`", wanted, hint)


def _requirement_errors(component: s.Component, name: str, value: s.Name, whole: s.File) -> Iterator[Diagnostic]:
    """The errors for what the component declares about a type, and the type that it stands for does not have."""
    alias = component.item.name.text
    own, other = _declarations(component.alone.items).get(name), _declarations(whole.items).get(value.text)
    match own, other:
        case s.OrderItem(from_zero=True) as order, s.OrderItem(from_zero=False):
            message = f"`{alias}` needs an order with `zero` for `{name}`"
            note = ("it is declared here", order.span)
            yield Diagnostic("Q0222", message, value.span, f"write `order {value.text} from zero`", (note,))
        case s.QuorumItem(of=inner), s.QuorumItem(of=outer):
            bound = {line.name.text: line.value for line in component.item.lines}.get(inner.text)
            if not (isinstance(bound, s.Name) and bound.text == outer.text):
                message = f"`{name}` has sets of `{inner.text}`, but `{value.text}` has sets of `{outer.text}`"
                yield Diagnostic("Q0222", message, value.span, f"bind that sort too: `{inner.text} = {outer.text}`")
    declared = _faults(_roles(whole.items).get(value.text))
    for kind, fault in _faults(_roles(component.alone.items).get(name)).items():
        if kind not in declared:
            message = f"the role `{name}` of `{alias}` has `fault {kind}`, but `{value.text}` does not"
            hint = f"add `fault {kind}{' where …' if fault.where else ''}` to `role {value.text}`"
            yield Diagnostic("Q0222", message, value.span, hint, (("the fault is declared here", fault.span),))


def _lost_crash_errors(component: s.Component, whole: s.File) -> Iterator[Diagnostic]:
    """The errors for roles that crash without a `fault` line, which a `fault stop` of the outer spec would prevent."""
    roles, outer = _roles(component.alone.items), _roles(whole.items)
    for name, new in _new_names(component.item, roles).items():
        faults, cause = _faults(outer.get(new.text)), next(filter(_implies_crashes, s.walk(roles[name])), None)
        if cause is not None and "stop" in faults and "crash" not in faults and "stop" not in _faults(roles[name]):
            message = f"the role `{name}` of `{component.item.name.text}` can crash and restart, but `{new.text}` has "
            hint, note = f"add `fault crash` to `role {new.text}`", ("this line lets it crash", cause.span)
            yield Diagnostic("Q0222", message + "only `fault stop`", faults["stop"].span, hint, (note,))


def _implies_crashes(tree: s.Tree) -> bool:
    match tree:
        case s.VariableItem(_, "volatile") | s.BufferedItem() | s.SyncStatement() | s.ActionItem(_, "process"):
            return True
        case _:
            return isinstance(tree, s.HandlerItem) and tree.message.text == "restart"


def _lost_network_errors(component: s.Component, whole: s.File) -> Iterator[Diagnostic]:
    """The errors for messages that a `replace network` leaves out, which would get the network of the outer spec."""
    listed = {word.text for item in whole.items if isinstance(item, s.NetworkItem) for word in item.messages}
    for network in (item for item in component.qualified.items if isinstance(item, s.NetworkItem)):
        if lost := [word.text for word in network.messages if word.text not in listed]:
            hint = f"write `for {', '.join(word.text for word in network.messages)}` in your `replace network`"
            note = ("its network is declared here", network.span)
            yield Diagnostic("Q0222", f"`{lost[0]}` has lost its network", component.item.name.span, hint, (note,))


def _lost_intersection_errors(component: s.Component, whole: s.File) -> Iterator[Diagnostic]:
    """The errors for quorums that meet in the component, and need not meet under their new names."""
    inner, outer = _quorums(component.alone), _quorums(whole)
    new = _new_names(component.item, inner)
    for name, quorum in inner.items():
        for met in (met for met in _met_by(quorum) if met in new):
            one, other = outer.get(new[name].text), outer.get(new[met].text)
            if one and other and other.name.text not in _met_by(one) and one.name.text not in _met_by(other):
                message = f"`{name}` meets `{met}`, but `{one.name.text}` need not meet `{other.name.text}`"
                listed = ", ".join((*_met_by(one), other.name.text))
                hint = f"write `quorum {one.name.text} of {one.of.text} meets {listed}`"
                yield Diagnostic("Q0222", message, new[name].span, hint, (("it is declared here", quorum.span),))


def _quorums(file: s.File) -> dict[str, s.QuorumItem]:
    return {item.name.text: item for item in file.items if isinstance(item, s.QuorumItem)}


def _met_by(quorum: s.QuorumItem) -> list[str]:
    return [word.text for word in quorum.meets or (quorum.name,)]


def _faults(role: s.RoleItem | None) -> Mapping[str, s.FaultItem]:
    return {member.kind.text: member for member in role.members if isinstance(member, s.FaultItem)} if role else {}


def component_name_errors(files: Sequence[s.File]) -> Iterator[Diagnostic]:
    """The errors in the names of components, and in the qualified names that the files have."""
    known: dict[str, Span] = {}
    for file in files:
        for word in (item.name for item in file.items if isinstance(item, s.ComponentItem)):
            if (first := known.setdefault(word.text, word.span)) is not word.span:
                note = ("the first one is here", first)
                yield Diagnostic("Q0202", f"`{word.text}` is declared twice", word.span, "rename one of them", (note,))
        if "::" not in file.source.text:
            continue
        declared = (word for name, word in declared_names(file.items))
        plain = (item.name for item in file.items if isinstance(item, s.SpecHead | s.InstanceItem | s.ComponentItem))
        unknown = (word for word in declared if word.text.partition("::")[0] not in known)
        for word in dict.fromkeys(word for word in (*plain, *unknown) if "::" in word.text):
            hint = f"write `{word.text.replace('::', '_')}`"
            yield Diagnostic("Q0222", f"`{word.text}` has `::`, but is not a name of a component", word.span, hint)
