"""Elaboration of types, constants, messages and the network, in any order of declaration.

A declaration with an error becomes a `BrokenName`, whose uses are not reported.
"""

from collections.abc import Container, Iterator
from dataclasses import dataclass, field, replace
from itertools import chain

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import BrokenName, ElaborationFailed, EnumValue, Symbols, TypeName
from quorate.language.elaborate.every_step import is_after_any
from quorate.language.elaborate.formulas.collections import BUILTIN_FUNCTIONS
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.instances import LIMITS
from quorate.language.elaborate.system.network_lines import enter_networks
from quorate.language.elaborate.topological_order import format_cycle, sort_topologically
from quorate.language.elaborate.type_trees import (
    check_storable,
    elaborate_type,
    expand_abbreviations,
    named_type,
    unbounded_type,
)
from quorate.language.elaborate.type_unions import enter_union
from quorate.language.syntax import tree as s
from quorate.source import Risky, Span


@dataclass
class Declarations:
    """The declarations of one file. Most are stored in `Symbols`; the lists of sorts and constants are here."""

    items: tuple[s.Declaration, ...]
    force_set: bool
    symbols: Symbols
    expressions: Expressions
    sorts: list[ir.SortDecl] = field(default_factory=list)
    constants: list[ir.ConstantDecl] = field(default_factory=list)
    aliases: dict[str, s.TypeItem] = field(default_factory=dict)  # each is a `BrokenName` until its type is known

    def enter_all(self) -> None:
        """Enter sorts, orders and enums first, then the declarations that use them."""
        self.symbols.abbreviations = {
            i.name.text: i.body for i in self._items_of_kind(s.DefineItem) if not i.parameters
        }
        self._enter_names()
        self._enter_single_roles()
        self._check_sorts_of_roles()
        self._enter_plain_aliases()
        for item in self._items_of_kind(s.QuorumItem):
            self._enter_quorum(item)
        self._enter_constants()
        self._report_misplaced_defaults()
        self._enter_records()
        self._enter_messages()
        self._enter_network()

    def _items_of_kind[I](self, kind: type[I]) -> Iterator[I]:
        return (item for item in self.items if isinstance(item, kind))

    # --- types --------------------------------------------------------------------------------------

    def _enter_names(self) -> None:
        declare = self.symbols.declare
        for item in self.items:
            match item:
                case s.SortItem(_, name):
                    if declare(name, TypeName(t.Sort(name.text), name.span)):
                        self.sorts.append(ir.SortDecl(name.text, name.span))
                case s.OrderItem(_, name, from_zero):
                    if declare(name, TypeName(t.Order(name.text), name.span)):
                        self.symbols.orders[name.text] = ir.OrderDecl(name.text, name.span, from_zero)
                case s.EnumItem():
                    self._enter_enum(item)
                case s.QuorumItem(_, name):
                    declare(name, TypeName(t.Quorum(name.text), name.span))
                case s.TypeItem(_, name, (_,)):
                    if declare(name, BrokenName(name.span)):
                        self.aliases[name.text] = item
                case s.RecordItem(_, name) | s.TypeItem(_, name):
                    self.reject_built_in(name)
                    declare(name, TypeName(t.Record(name.text), name.span))
                case s.MessageItem(_, name):
                    declare(name, TypeName(t.Message(name.text), name.span))

    def _enter_enum(self, item: s.EnumItem) -> None:
        name = item.name
        type_ = t.Record(name.text) if item.fields else t.Enum(name.text)
        if self.symbols.declare(name, TypeName(type_, name.span)):
            enum = _case_enum_type(name).name if item.fields else name.text
            self.symbols.enums[enum] = ir.EnumDecl(enum, name.span, tuple(value.text for value in item.values))
            if item.is_ordered:
                self.symbols.ordered_enums.add(type_)
        for position, value in enumerate(item.values):
            if item.fields and item.fields[position]:
                self.reject_built_in(value)
            case = EnumValue(type_, position, value.span)
            if shared := case.merge_with_namesake(self.symbols.names.get(value.text)):
                self.symbols.names[value.text] = shared
                for each in (shared, case):
                    self.symbols.lookup_case(s.Word(each.span, value.text), each.type)
            else:
                self.symbols.declare(value, case)

    def _enter_plain_aliases(self) -> None:
        """Enter the aliases that are only another name, which quorums can use. The others may need constants."""
        trees = {name: item.members[0] for name, item in self.aliases.items()}
        others = {name: [tree.name] for name, tree in trees.items() if isinstance(tree, s.NamedType)}
        for name in sort_topologically(others)[0]:
            if isinstance(self.symbols.names.get(others[name][0]), TypeName):
                self._enter_alias(self.aliases[name])

    def _enter_alias(self, item: s.TypeItem) -> None:
        self._mark_broken(item.name)
        with self.symbols.report.continue_after_failure():
            tree = item.members[0]
            if isinstance(tree, s.UnboundedType):
                type_ = self._enter_unbounded(item.name, tree)
            else:
                type_ = elaborate_type(self.expressions, tree)
            self.symbols.names[item.name.text] = TypeName(type_, item.name.span, alias=True)

    def _enter_unbounded(self, name: s.Word, tree: s.UnboundedType) -> t.Type:
        if name.text in LIMITS:
            self.symbols.report.error(
                "Q0204", f"`{name.text}` is the name of a limit", name.span, "choose another name"
            )
        self.constants.append(ir.ConstantDecl(name.text, name.span, t.Int(), origin=ir.Origin.BOUND))
        return unbounded_type(self.expressions, name, tree)

    def reject_built_in(self, name: s.Word) -> None:
        if name.text in BUILTIN_FUNCTIONS:
            message = f"`{name.text}` is a built-in function and cannot be declared"
            self.symbols.report.add("Q0204", message, name.span, "choose another name")

    def _mark_broken(self, name: s.Word) -> None:
        self.symbols.names[name.text] = BrokenName(name.span)

    def _enter_single_roles(self) -> None:
        """Give each single role a sort with one element. The sort can be declared too, as in a base."""
        for name in (item.name for item in self._items_of_kind(s.RoleItem) if item.single):
            match self.symbols.names.get(name.text):
                case TypeName(t.Sort()) as declared:
                    self.symbols.names[name.text] = replace(declared, single=True)
                    self.sorts = [replace(d, single=True) if d.name == name.text else d for d in self.sorts]
                case TypeName(t.Order(), span):
                    message = f"the single role `{name.text}` cannot be an order"
                    hint, note = Risky(f"delete `order {name.text}`"), ("the order is here", span)
                    self.symbols.report.add("Q0440", message, name.span, hint, note)
                case _:
                    if self.symbols.declare(name, TypeName(t.Sort(name.text), name.span, single=True)):
                        self.sorts.append(ir.SortDecl(name.text, name.span, single=True))

    def _check_sorts_of_roles(self) -> None:
        """Report roles without a sort, and add one, so that the rest of the file can be checked."""
        for item in self._items_of_kind(s.RoleItem):
            name = item.name
            symbol = self.symbols.names.get(name.text)
            if isinstance(symbol, TypeName) and isinstance(symbol.type, t.Sort | t.Order):
                continue
            self.aliases.pop(name.text, None)  # an alias cannot have a role, so it stays broken
            if item.single or name.text in self.symbols.broken:
                continue
            hint = f"declare `sort {name.text}`"
            notes = ((f"`{name.text}` is not a sort or order", symbol.span),) if symbol is not None else ()
            message = f"the role `{name.text}` needs a sort or order of the same name"
            self.symbols.report.add("Q0211", message, name.span, hint, *notes)
            if symbol is None:
                self.symbols.names[name.text] = TypeName(t.Sort(name.text), name.span)

    def _enter_quorum(self, item: s.QuorumItem) -> None:
        report, name = self.symbols.report, item.name
        if self._entered_type(name) != t.Quorum(name.text) or name.text in self.symbols.quorums:
            return
        try:
            is_later = item.of.text in self.aliases and isinstance(self.symbols.names[item.of.text], BrokenName)
            of = None if is_later else named_type(self.symbols, item.of)
            if not isinstance(of, t.Sort | t.Order):
                message = f"`{item.of.text}` is not a sort or order, so it cannot have quorums"
                report.error("Q0314", message, item.of.span, "use a sort or an order")
            families = {i.name.text: i for i in self._items_of_kind(s.QuorumItem)}
            for word in item.meets:
                if word.text not in families:
                    self.symbols.fail_unknown_name(word, "quorum", families, "Q0201")
                self.symbols.uses.record(word)
                other = families[word.text]
                theirs = self.symbols.names.get(other.of.text)
                if not isinstance(theirs, TypeName) or theirs.type != of:
                    message = f"quorums of `{word.text}` are sets of `{other.of.text}`, not of `{item.of.text}`"
                    note = ("it is declared here", other.name.span)
                    report.error("Q0301", message, word.span, "only quorums of the same sort can intersect", note)
            meets = tuple(dict.fromkeys(w.text for w in item.meets)) or (name.text,)
            self.symbols.quorums[name.text] = ir.QuorumDecl(name.text, name.span, of, meets)
        except ElaborationFailed:
            self._mark_broken(name)

    def _entered_type(self, name: s.Word) -> t.Type | None:
        """The type that this declaration entered, or None if an earlier declaration has the same name."""
        symbol = self.symbols.names.get(name.text)
        return symbol.type if isinstance(symbol, TypeName) and symbol.span == name.span else None

    # --- constants ----------------------------------------------------------------------------------

    def _enter_constants(self) -> None:
        """Enter each constant and alias after those that its type depends on."""
        items: dict[str, s.ConstantItem] = {}
        for item in self._items_of_kind(s.ConstantItem):
            if item.name.text in items:
                self.symbols.report_duplicate(item.name, items[item.name.text].name.span)
            items.setdefault(item.name.text, item)
        trees = {name: alias.members[0] for name, alias in self.aliases.items()}
        trees |= {name: item.type for name, item in items.items()}
        order, cycles = sort_topologically(
            {name: _type_dependencies(self.symbols, tree, self.aliases) for name, tree in trees.items()}
        )
        for cycle in cycles:
            if cycle[0] not in items:
                message = f"the type `{cycle[0]}` is defined in terms of itself"
                hint = f"{format_cycle(cycle, 'needs')}: write one of them without the next"
                self.symbols.report.add("Q0320", message, self.aliases[cycle[0]].name.span, hint)
                continue
            item = items[cycle[0]]
            message = f"the type of the constant `{item.name.text}` depends on itself"
            hint = f"{format_cycle(cycle, 'needs')}: use a number as one of these bounds"
            self.symbols.report.add("Q0406", message, item.name.span, hint)
        for item in items.values():
            if item.name.text not in order:
                self.symbols.declare(item.name, BrokenName(item.name.span))
        for name in order:
            if name in items:
                self._enter_constant(items[name])
            else:
                self._enter_alias(self.aliases[name])
        places = {name: place for place, name in enumerate((*items, *self.aliases))}
        self.constants.sort(key=lambda c: places[c.name])

    def _enter_constant(self, item: s.ConstantItem) -> None:
        name = item.name
        try:
            type_ = elaborate_type(self.expressions, item.type)
            if not isinstance(type_, t.Int):
                check_storable(self.symbols.report, type_, item.type.span, f"the constant `{name.text}`")
        except ElaborationFailed:
            self.symbols.declare(name, BrokenName(name.span))
            return
        decl = ir.ConstantDecl(name.text, name.span, type_)
        if self.symbols.declare(name, decl):
            self.constants.append(decl)

    # --- records ------------------------------------------------------------------------------------

    def _enter_records(self) -> None:
        items = [i for i in self._items_of_kind(s.RecordItem) if self._entered_type(i.name) == t.Record(i.name.text)]
        for item in items:
            name = item.name
            try:
                fields = self._elaborate_fields(item.fields, f"the record `{name.text}`")
                if not fields:
                    message = f"the record `{name.text}` has no fields"
                    self.symbols.report.error("Q0311", message, item.span, "add a field, or delete the record")
                self.symbols.records[name.text] = ir.RecordDecl(name.text, name.span, fields)
            except ElaborationFailed:
                self._mark_broken(name)
        unions = [i for i in self._items_of_kind(s.EnumItem) if self._entered_type(i.name) == t.Record(i.name.text)]
        for union in unions:
            try:
                self.symbols.records[union.name.text] = self._elaborate_enum_record(union)
            except ElaborationFailed:
                self._mark_broken(union.name)
        self._enter_unions_of_types()
        self._report_recursive_records()
        for alias in self.aliases.values():
            if (type_ := self._entered_type(alias.name)) and not _contained_records(
                type_
            ) <= self.symbols.records.keys():
                self._mark_broken(alias.name)

    def _enter_unions_of_types(self) -> None:
        items = [i for i in self._items_of_kind(s.TypeItem) if self._entered_type(i.name) == t.Record(i.name.text)]
        for item in items:
            try:
                enter_union(self.expressions, item, _case_enum_type(item.name), [t.Record(i.name.text) for i in items])
            except ElaborationFailed:
                self._mark_broken(item.name)

    def _elaborate_enum_record(self, item: s.EnumItem) -> ir.UnionDecl:
        """The record for an enum with fields. Cases share a field if they have the same name for it."""
        report, name = self.symbols.report, item.name
        cases = tuple(self._elaborate_fields(fields, f"the enum `{name.text}`") for fields in item.fields)
        first: dict[str, tuple[t.Type, s.Parameter]] = {}
        for parameter, (text, type_) in zip(chain(*item.fields), chain(*cases), strict=True):
            if text == t.CASE:
                report.error("Q0204", f"`{text}` is reserved in an enum", parameter.name.span, "choose another name")
            known, there = first.setdefault(text, (type_, parameter))
            if known != type_:
                message = f"the field `{text}` has the type `{t.show(known)}` in another case"
                report.error("Q0301", message, parameter.type.span, "rename one of them", ("it is here", there.span))
        options = ((text, of if isinstance(of, t.Option) else t.Option(of)) for text, (of, _) in first.items())
        return ir.UnionDecl(name.text, name.span, ((t.CASE, _case_enum_type(name)), *options), cases)

    def _elaborate_fields(self, parameters: tuple[s.Parameter, ...], what: str) -> tuple[tuple[str, t.Type], ...]:
        """The names and types of fields. All are checked before ElaborationFailed is raised."""
        fields: dict[str, tuple[t.Type, Span]] = {}
        for parameter in parameters:
            name = parameter.name
            if name.text in fields:
                self.symbols.report_duplicate(name, fields[name.text][1])
                continue
            with self.symbols.report.continue_after_failure():
                type_ = elaborate_type(self.expressions, parameter.type)
                check_storable(self.symbols.report, type_, parameter.type.span, f"{what}, field `{name.text}`,")
                fields[name.text] = (type_, name.span)
        if len(fields) < len(parameters):
            raise ElaborationFailed
        return tuple((name, type_) for name, (type_, _) in fields.items())

    def _report_misplaced_defaults(self) -> None:
        fields = [item.fields for item in self._items_of_kind(s.RecordItem)]
        fields += (case for item in self._items_of_kind(s.EnumItem) for case in item.fields)
        for each in chain(*fields):
            if each.default is not None:
                hint = f"delete the default, and give `{each.name.text}` in each value"
                self.symbols.report.add(
                    "Q0311", "only a field of a message can have a default", each.default.span, hint
                )

    def _report_recursive_records(self) -> None:
        """Report records that contain themselves, and mark them and all records that contain them as broken."""
        records = self.symbols.records
        inside = {
            name: {c for _, type_ in decl.fields for c in _contained_records(type_)} for name, decl in records.items()
        }
        order, cycles = sort_topologically(inside)
        for cycle in cycles:
            hint = f"{format_cycle(cycle, 'contains')}: replace one of these fields by an element of a sort"
            span = records[cycle[0]].span
            self.symbols.report.add("Q0406", f"the record `{cycle[0]}` contains itself", span, hint)
        sound: set[str] = set()
        for name in order:  # topological order: the records that a record contains come first
            if inside[name] <= sound:
                sound.add(name)
        for name in records.keys() - sound:
            self.symbols.names[name] = BrokenName(records.pop(name).span)

    # --- messages -----------------------------------------------------------------------------------

    def _enter_messages(self) -> None:
        for item in self._items_of_kind(s.MessageItem):
            if self._entered_type(item.name) == t.Message(item.name.text):
                try:
                    self._enter_message(item)
                except ElaborationFailed:
                    self._mark_broken(item.name)

    def _enter_message(self, item: s.MessageItem) -> None:
        report = self.symbols.report
        for word in (parameter.name for parameter in item.fields):
            if word.text in ("from", "to"):
                who = "sender" if word.text == "from" else "receiver"
                hint = f"declare it after the parentheses: `message {item.name.text}(…) {word.text} R`"
                report.error("Q0204", f"`{word.text}` is reserved for the {who} of a message", word.span, hint)
        fields, ends = report.run_both(
            lambda: self._elaborate_fields(item.fields, f"the message `{item.name.text}`"),
            lambda: report.run_both(
                lambda: self._endpoint_type(item.sender), lambda: self._endpoint_type(item.receiver)
            ),
        )
        decl = ir.MessageDecl(item.name.text, item.name.span, fields, *ends)
        self.symbols.messages[decl.name] = self.symbols.names[decl.name] = decl
        self.symbols.message_defaults[decl.name] = {f.name.text: f.default for f in item.fields if f.default}

    def _endpoint_type(self, word: s.Word | None) -> t.Type | None:
        if word is None:
            return None
        type_ = named_type(self.symbols, word)
        if not isinstance(type_, t.Sort | t.Order):
            message = f"`{word.text}` cannot send or receive messages"
            self.symbols.report.error("Q0314", message, word.span, "use a sort or an order")
        return type_

    # --- the network --------------------------------------------------------------------------------

    def _enter_network(self) -> None:
        symbols = self.symbols
        handlers = [m for role in self._items_of_kind(s.RoleItem) for m in role.members if isinstance(m, s.HandlerItem)]
        symbols.handled = frozenset(h.message.text for h in handlers)
        trees = [tree for tree in s.walk(self.items) if isinstance(tree, s.Sent | s.SentDomain)]
        symbols.words_read_as_sent = tuple(tree.message for tree in trees if not tree.flying)
        symbols.kinds_read_as_sent = frozenset(word.text for word in symbols.words_read_as_sent)
        patterns = (step for tree in s.walk(self.items) if isinstance(tree, s.Taken) for step in tree.steps)
        targets = [*(item.target for item in self._items_of_kind(s.AfterItem)), *(step.target for step in patterns)]
        symbols.observed_steps = frozenset(".".join(word.text for word in target) for target in targets)
        is_fair = any(isinstance(x, s.FairStatement | s.FairItem | s.FairChoiceItem) for x in s.walk(self.items))
        symbols.excluded_steps = tuple(
            frozenset(".".join(word.text for word in x.step) for x in s.walk(item) if isinstance(x, s.AssumingNoLine))
            for item in self.items
            if is_fair and isinstance(item, s.LivenessItem | s.RefinementItem)
        )
        symbols.only_handled = self._find_only_handled_kinds()
        enter_networks(self.expressions, [*self._items_of_kind(s.NetworkItem)], for_proofs=self.force_set)

    def _find_only_handled_kinds(self) -> frozenset[str]:
        """The kinds of messages that the spec only handles, and sends from the node that takes the step."""
        if any(is_after_any(self.symbols, item) for item in self._items_of_kind(s.AfterItem)):  # it observes each lie
            return frozenset()
        in_roles = s.walk(tuple(self._items_of_kind(s.RoleItem)))
        own = {id(tree) for tree in in_roles if isinstance(tree, s.SendStatement) and tree.sender is None}
        others = (x for x in s.walk(self.items) if id(x) not in own and not isinstance(x, s.HandlerItem | s.WaitItem))
        named = [word for tree in others if isinstance(word := vars(tree).get("message"), s.Word)]
        steps = (tree.target for tree in s.walk(self.items) if isinstance(tree, s.AfterItem | s.StepPattern))
        named += (target[-1] for target in steps if "lie" in (word.text for word in target))
        return frozenset(self.symbols.messages) - {word.text for word in named}


def _case_enum_type(union: s.Word) -> t.Enum:
    """The generated enum for the cases of an enum with fields."""
    return t.Enum(f"{union.text}.{t.CASE}")


def _type_dependencies(symbols: Symbols, type_: s.TypeTree, aliases: Container[str]) -> set[str]:
    """The aliases in a type, and all names in its bounds, also through definitions."""
    bodies = tuple(expand_abbreviations(symbols, tree) for tree in s.walk(type_) if isinstance(tree, s.Name))
    named = {tree.name for tree in s.walk(type_) if isinstance(tree, s.NamedType) and tree.name in aliases}
    return named | {tree.text for tree in s.walk((type_, *bodies)) if isinstance(tree, s.Name | s.Word)}


def _contained_records(type_: t.Type) -> set[str]:
    """The records that values of the type contain directly."""
    return {part.name for part in t.types_in(type_) if isinstance(part, t.Record)}
