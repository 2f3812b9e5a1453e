"""The declarations of one file, from its syntax tree."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import takewhile
from pathlib import Path
from typing import assert_never

from quorate.language.name_uses import Entity, Namespace
from quorate.language.syntax import tree as s
from quorate.source import Span
from quorate.support.frozen import frozen


@frozen
class OutlineEntry:
    """A declaration with its members. `kind` is its keyword, `field`, `value` or `label`.

    `entity` is None if it does not declare a name. `span` is its name, `head` its text without the body, and `whole`
    all of it.
    """

    kind: str
    label: str
    entity: Entity | None
    span: Span
    head: Span
    whole: Span
    members: tuple[OutlineEntry, ...] = ()

    def walk(self) -> Iterator[OutlineEntry]:
        yield self
        for member in self.members:
            yield from member.walk()

    @property
    def signature(self) -> str:
        """The head on one line, without comments."""
        head = self.head
        lines = list(head.source.lines[head.line - 1 : head.end_line])
        lines[-1] = lines[-1][: head.end_column - 1]
        lines[0] = lines[0][head.column - 1 :]
        text = " ".join(word for line in lines for word in line.partition("#")[0].split())
        return text + ")" * (text.count("(") - text.count(")"))

    @property
    def comment(self) -> str:
        """The comment directly above the declaration, and that at the end of its first line."""
        source, number = self.whole.source, self.whole.line
        if source.line(number)[: self.whole.column - 1].strip() not in ("", "replace", "deprecated"):
            return ""
        above = takewhile(lambda line: line.lstrip().startswith("#"), map(source.line, range(number - 1, 0, -1)))
        lines = [*reversed([*above]), source.line(number)]
        return "\n".join(line.partition("#")[2].strip() for line in lines).strip()


def outline(file: s.File) -> tuple[OutlineEntry, ...]:
    """The top-level declarations of a file, without those of its bases."""
    return _entries(file.items, "")


def _entries(items: Iterable[s.Declaration | s.RoleDeclaration], role: str) -> tuple[OutlineEntry, ...]:
    return tuple(entry for item in items if (entry := _entry(item, role)) is not None)


def _entry(item: s.Declaration | s.RoleDeclaration, role: str) -> OutlineEntry | None:
    keyword = type(item).__name__.removesuffix("Item").lower()
    match item:
        case s.ReplaceItem() | s.DeprecatedItem():
            return _entry(item.item, role)
        case s.SpecHead(span, name):
            return _named_entry("spec", item, name, item, "spec", Path(span.source.name).stem)
        case s.ComponentItem(_, _, file):
            return replace(_unnamed_entry(keyword, item, item.name.span), head=item.span.to(file.span))
        case s.InstanceItem(span, name):
            blocks = (line for line in item.lines if isinstance(line, s.ScenarioBlock))
            scenarios = (_named_entry("scenario", each, each.name, each.name, "property", name.text) for each in blocks)
            return _named_entry(keyword, item, name, name, "instance", Path(span.source.name).stem, scenarios)
        case s.SortItem() | s.OrderItem() | s.QuorumItem() | s.ConstantItem() | s.TypeItem():
            return _named_entry(keyword, item, item.name, item)
        case s.EnumItem(span, name, values):
            cases = (OutlineEntry("value", v.text, Entity("name", v.text), v.span, span, v.span) for v in values)
            members = (_named_entry("field", f, f.name, f, owner=name.text) for own in item.fields for f in own)
            return _named_entry(keyword, item, name, item, members=(*cases, *members))
        case s.RecordItem(_, name, fields) | s.MessageItem(_, name, fields):
            members = (_named_entry("field", field, field.name, field, owner=name.text) for field in fields)
            return _named_entry(keyword, item, name, item, members=members)
        case s.VariableItem():
            return _named_entry(item.kind, item, item.name, item, owner=role)
        case s.DefineItem(_, name, parameters):
            return _named_entry(keyword, item, name, (name, *parameters)[-1], owner=role)
        case s.ActionItem(_, kind, name, parameters):
            last, labels = item.result or (name, *parameters)[-1], _label_entries(item, role)
            return _named_entry(kind, item, name, last, "name" if kind == "procedure" else "step", role, labels)
        case s.PropertyItem():
            return _named_entry(item.kind, item, item.name, item.name, "property") if item.name is not None else None
        case s.LivenessItem(_, name):
            return _named_entry(keyword, item, name, name, "property")
        case s.RefinementItem(_, name, abstract):
            return _named_entry(keyword, item, name, abstract, "property")
        case s.InitiallyItem(_, name):
            return _named_entry(keyword, item, name, name, "property", keyword) if name is not None else None
        case s.RoleItem(_, name, inner, single=True):
            return _named_entry(keyword, item, name, name, members=_entries(inner, name.text))
        case s.RoleItem(_, name):
            entry = _unnamed_entry(keyword, item, name.span, _entries(item.members, name.text))
            return replace(entry, label=f"role {name.text}")
        case s.HandlerItem():
            return _unnamed_entry("on", item, item.message.span)
        case s.ExtendItem():
            return _unnamed_entry(keyword, item, item.name.span)
        case s.AfterItem():
            found = (tree for tree in s.walk(item) if isinstance(tree, s.AssertStatement))
            asserts = (_named_entry("lemma", tree, tree.name, tree.name, "property") for tree in found if tree.name)
            return _unnamed_entry(keyword, item, item.target[0].span.to(item.target[-1].span), tuple(asserts)[::-1])
        case s.ProofItem(_, name, step):
            return _unnamed_entry(keyword, item, name.span.to((name, *step)[-1].span))
        case s.FairItem() | s.FairChoiceItem() | s.FoldedItem() | s.PrivateProofItem():
            return None
        case s.FormerNameItem(_, name, present):
            return _named_entry("lemma", item, name, present, "property")
        case s.NetworkItem() | s.FaultItem() | s.GuardItem() | s.BufferedItem() | s.WaitItem():
            return None
        case _:
            assert_never(item)


def _label_entries(item: s.ActionItem, role: str) -> Iterable[OutlineEntry]:
    """The labels of pauses. Those with one name in a role are one entity, as a process can use several procedures."""
    pauses = [tree for tree in s.walk(item.body) if isinstance(tree, s.RemoteCallStatement | s.WaitStatement)]
    return (_named_entry("label", each, each.label, each, "label", role) for each in reversed(pauses) if each.label)


def _named_entry(
    kind: str,
    item: s.Tree,
    name: s.Word,
    last: s.Tree,
    namespace: Namespace = "name",
    owner: str = "",
    members: Iterable[OutlineEntry] = (),
) -> OutlineEntry:
    """The entry of a name. Its head ends with `last`."""
    entity = Entity(namespace, name.text, owner)
    return OutlineEntry(kind, name.text, entity, name.span, item.span.to(last.span), item.span, tuple(members))


def _unnamed_entry(kind: str, item: s.Tree, subject: Span, members: tuple[OutlineEntry, ...] = ()) -> OutlineEntry:
    return OutlineEntry(kind, f"{kind} {subject.text}", None, subject, item.span.to(subject), item.span, members)
