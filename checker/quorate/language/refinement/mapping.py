"""Elaboration of the lines of a `refinement`: what each type, constant and variable of the abstract spec stands for."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from typing import NoReturn

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.expressions import Analysis
from quorate.language.elaborate.context import (
    BrokenName,
    ElaborationFailed,
    EnumValue,
    Scope,
    Symbol,
    Symbols,
    TypeName,
)
from quorate.language.elaborate.formulas.coercions import strip_option
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.formulas.typing_rules import apply_typing_rule
from quorate.language.elaborate.topological_order import sort_topologically
from quorate.language.name_uses import Alternatives
from quorate.language.refinement.translation import AbstractSpecTranslator
from quorate.language.syntax import tree as s
from quorate.language.traverse import walk_parts
from quorate.source import Span

type _Mapped = (
    ir.SortDecl | ir.OrderDecl | ir.QuorumDecl | ir.EnumDecl | ir.RecordDecl | ir.ConstantDecl | ir.VariableDecl
)


def target_name(line: s.MappingLine) -> str:
    """The name in the abstract spec that a line is about."""
    return ".".join(word.text for word in line.target)


class RefinementMapping:
    """The mapping of one refinement. A name without a line stands for what has the same name in the refining spec.

    An enum or record without such a counterpart is copied. `images` has the expression for each abstract variable, and
    `ghost_dependent` the variables whose image reads ghost state.
    """

    def __init__(self, item: s.RefinementItem, abstract: ir.Spec, symbols: Symbols) -> None:
        self.item, self.abstract, self.symbols, self.report = item, abstract, symbols, symbols.report
        self.translation = AbstractSpecTranslator(item.name.text, Analysis(abstract))
        self.expressions = Expressions(symbols, self._apply_typing_rule)
        self.lines: dict[str, s.MappingLine] = {}
        self.own = symbols.names
        self.copied: dict[str, TypeName | EnumValue] = {}  # the names of copied types and of their values
        self.images: dict[str, ir.Expr] = {}
        self.ghost_dependent: set[str] = set()

    def enter_lines(self) -> None:
        """Elaborate all lines. Reports errors, and then raises ElaborationFailed."""
        spec = self.abstract
        cases = {each.fields[0][1] for each in spec.records if isinstance(each, ir.UnionDecl)}
        enums = (each for each in spec.enums if t.Enum(each.name) not in cases)
        sorts: list[_Mapped] = [*spec.sorts, *spec.orders]
        types: list[_Mapped] = [*spec.records, *enums, *spec.constants]
        self.report.run_for_each(self._enter_line, self.item.lines)
        self.report.run_for_each(self._map_declaration, sorts)
        self.report.run_for_each(self._map_declaration, spec.quorums)
        self.report.run_for_each(self._check_meets, spec.quorums)
        needs = {d.name: [getattr(part, "name", "") for part in walk_parts(d) if part is not d] for d in types}
        by_name = {d.name: d for d in types}
        for name in sort_topologically(
            {name: [n for n in named if n in needs and n != name] for name, named in needs.items()}
        )[0]:
            self._map_declaration(by_name[name])
        self.report.run_for_each(self._map_declaration, spec.variables)

    def _enter_line(self, line: s.MappingLine) -> None:
        spec, word = self.abstract, s.Word(line.target[0].span.to(line.target[-1].span), target_name(line))
        types: tuple[ir.Declared, ...] = (*spec.sorts, *spec.orders, *spec.quorums, *spec.enums, *spec.records)
        known = tuple(d.name for d in (*types, *spec.constants, *spec.variables))
        if word.text not in known:
            message = f"`{self.item.abstract.text}` has no type, constant or variable `{word.text}`"
            self.symbols.fail_with_suggestion(word, Alternatives(known), "Q0461", message, f"it has {', '.join(known)}")
        if word.text in self.lines:
            self.symbols.report_duplicate(word, self.lines[word.text].span)
        self.lines[word.text] = line

    def span_of_mapping(self, name: str) -> Span:
        """The line that maps a name of the abstract spec, or else the name of the refinement."""
        return self.lines[name].span if name in self.lines else self.item.name.span

    def _map_declaration(self, decl: _Mapped) -> None:
        types = self.translation.types
        match decl:
            case ir.SortDecl(single=True):
                types[t.Sort(decl.name)] = self._map_single_role(decl)
            case ir.SortDecl():
                types[t.Sort(decl.name)] = self._map_type(decl, "a sort, an order or an enum", t.Sort, t.Order, t.Enum)
            case ir.OrderDecl():
                types[t.Order(decl.name)] = self._map_order(decl)
            case ir.QuorumDecl():
                types[t.Quorum(decl.name)] = self._map_type(decl, "a quorum", t.Quorum)
            case ir.EnumDecl():
                types[t.Enum(decl.name)] = self._map_enum_or_record(decl)
            case ir.RecordDecl():
                types[t.Record(decl.name)] = self._map_enum_or_record(decl)
            case ir.ConstantDecl(origin=ir.Origin.BOUND):
                self._fail(
                    decl, "is unbounded, which an abstract spec does not support", "use an order or a range there"
                )
            case ir.ConstantDecl():
                self.translation.constants[decl.name] = self._map_constant(decl)
            case ir.VariableDecl():
                self.images[decl.name] = self._map_variable(decl)

    def _report_missing(self, decl: _Mapped, what: str) -> NoReturn:
        message = f"the refinement does not say what `{decl.name}` of `{self.item.abstract.text}` is in this spec"
        hint = f"add an indented line `{decl.name} = …` with {what}"
        self.report.error("Q0462", message, self.item.name.span, hint, ("it is declared here", decl.span))

    def _fail(self, decl: _Mapped, why: str, hint: str) -> NoReturn:
        message = f"`{decl.name}` of `{self.item.abstract.text}` {why}"
        self.report.error("Q0463", message, self.span_of_mapping(decl.name), hint, ("it is declared here", decl.span))

    # --- types

    def _map_type(self, decl: _Mapped, what: str, *kinds: type) -> t.Type:
        """The type that a type of the abstract spec stands for, which must be of one of the kinds."""
        symbol: Symbol | None
        if (line := self.lines.get(decl.name)) is None:
            symbol = self.symbols.names.get(decl.name) or self._report_missing(decl, f"{what} of this spec")
        else:
            symbol = self.symbols.lookup(line.value) if isinstance(line.value, s.Name) else None
        if isinstance(symbol, BrokenName):
            raise ElaborationFailed
        if not isinstance(symbol, TypeName) or not isinstance(symbol.type, kinds):
            self._fail(
                decl, f"must be mapped to {what}", f"write `{decl.name} = …` with the name of {what} of this spec"
            )
        return symbol.type

    def _map_single_role(self, decl: ir.SortDecl) -> t.Type:
        name = t.show(found := self._map_type(decl, "a single role", t.Sort))
        if not (isinstance(symbol := self.symbols.names[name], TypeName) and symbol.single):
            self._fail(decl, f"has one node, but `{name}` can have more", f"write `single role {name}`")
        return found

    def _map_order(self, decl: ir.OrderDecl) -> t.Type:
        found = self._map_type(decl, "an order", t.Order)
        if decl.from_zero and not self.symbols.orders[t.show(found)].from_zero:
            self._fail(decl, f"has `zero`, but `{t.show(found)}` does not", f"write `order {t.show(found)} from zero`")
        return found

    def _check_meets(self, decl: ir.QuorumDecl) -> None:
        """Report a quorum family that does not guarantee what the abstract spec relies on."""

        def family(name: str) -> ir.QuorumDecl:
            return self.symbols.quorums[t.show(self.translation.types[t.Quorum(name)])]

        own, members = family(decl.name), self.translation.copy(decl.of)
        if own.of != members:
            why = f"has sets of `{t.show(members)}`, but `{own.name}` has sets of `{t.show(own.of)}`"
            self._fail(decl, why, f"name a quorum of `{t.show(members)}`")
        for name in decl.meets:
            if (other := family(name)).name not in own.meets and own.name not in other.meets:
                why = f"meets `{name}`, but `{own.name}` need not meet `{other.name}`"
                self._fail(decl, why, f"add `{other.name}` after `meets` in the declaration of `{own.name}`")

    def _map_enum_or_record(self, decl: ir.EnumDecl | ir.RecordDecl) -> t.Type:
        """The enum or record of this spec that is declared alike, or else a copy."""
        kind: type[t.Enum | t.Record] = t.Enum if isinstance(decl, ir.EnumDecl) else t.Record
        what = "an enum" if isinstance(decl, ir.EnumDecl | ir.UnionDecl) else "a record"
        name = t.show(self._map_type(decl, what, kind)) if decl.name in self.lines else decl.name
        known: Mapping[str, ir.Declared] = {**self.symbols.enums, **self.symbols.records}
        if all(known.get(each.name) == each for each in self._renamed_declarations(decl, name)):
            return kind(name)
        if decl.name in self.lines:
            hint = "delete the line: the other lines can then use the type of the abstract spec"
            self._fail(decl, f"is not declared like `{name}`", hint)
        own = kind(self.translation.name_of_copy(decl.name))
        self.copied[decl.name] = TypeName(own, decl.span)
        for each in self._renamed_declarations(decl, own.name):
            if isinstance(each, ir.RecordDecl):
                self.symbols.records[each.name] = each
            else:
                self.symbols.enums[each.name] = each
                if not (isinstance(decl, ir.UnionDecl) and decl.untagged):
                    for position, value in enumerate(each.values):
                        case = EnumValue(own, position, decl.span)
                        self.copied[value] = case.merge_with_namesake(self.copied.get(value)) or case
        return own

    def _renamed_declarations(
        self, decl: ir.EnumDecl | ir.RecordDecl, name: str
    ) -> Iterator[ir.EnumDecl | ir.RecordDecl]:
        """The declaration under another name. An enum with fields is a record, and an enum of its cases."""
        if isinstance(decl, ir.UnionDecl):
            cases = next(each for each in self.abstract.enums if t.Enum(each.name) == decl.fields[0][1])
            renamed = replace(cases, name=name + cases.name.removeprefix(decl.name))
            self.translation.types[t.Enum(cases.name)] = t.Enum(renamed.name)
            yield renamed
        yield replace(self.translation.copy(decl), name=name)

    # --- constants and variables

    def _map_constant(self, decl: ir.ConstantDecl) -> ir.Expr:
        scope = Scope()
        value = self._elaborate_mapped_value(decl, scope)
        if (state := scope.reads.state) is not None:
            message = f"`{decl.name}` is a constant, so it cannot depend on the state"
            self.report.error("Q0409", message, state.at, "use constants and sizes", *state.notes)
        return value

    def _map_variable(self, decl: ir.VariableDecl) -> ir.Expr:
        if decl.name not in self.lines and (same := self._matching_role_field(decl)) is not None:
            self.ghost_dependent |= {decl.name} if same.kind == "ghost" else set()
            return ir.Read(same.name, type=t.erase_ranges(same.type), span=self.item.name.span)
        scope = Scope()
        value = self._elaborate_mapped_value(decl, scope)
        self.ghost_dependent |= {decl.name} if scope.reads.ghost is not None else set()
        return value

    def _matching_role_field(self, decl: ir.VariableDecl) -> ir.VariableDecl | None:
        """For a field of an abstract role, the field with the same name and type of the role that it stands for."""
        type_ = t.erase_ranges(self.translation.copy(decl.type))
        role = self.symbols.role_of(type_.key) if decl.role is not None and isinstance(type_, t.Map) else None
        same = role.members.get(decl.short_name) if role is not None else None
        return same if isinstance(same, ir.VariableDecl) and t.erase_ranges(same.type) == type_ else None

    def _elaborate_mapped_value(self, decl: ir.ConstantDecl | ir.VariableDecl, scope: Scope) -> ir.Expr:
        wanted, line = self.translation.copy(decl.type), self.lines.get(decl.name)
        if line is None and decl.name not in self.symbols.names:
            self._report_missing(decl, f"a value of type `{t.show(wanted)}`")
        tree = s.Name(self.item.name.span, decl.name) if line is None else line.value
        with self._override_names({name: each for name, each in self.copied.items() if name not in self.own}):
            return self.expressions.check(tree, wanted, scope, (f"`{decl.name}` is declared here", decl.span))

    def _apply_typing_rule(self, ex: Expressions, tree: s.ExprTree, scope: Scope, wanted: t.Type | None) -> ir.Expr:
        """The typing rules. A name that both specs declare is that of a copied type where this type is wanted."""
        name = tree.text if isinstance(tree, s.Name) else tree.name.text if isinstance(tree, s.Apply) else ""
        if name not in self.copied or name not in self.own:
            return apply_typing_rule(ex, tree, scope, wanted)
        copy = self.copied[name]
        is_wanted = (
            copy.case_in_types(strip_option(wanted))
            if isinstance(copy, EnumValue)
            else copy.type == strip_option(wanted)
        )
        with self._override_names({name: copy if is_wanted else self.own[name]}):
            return apply_typing_rule(ex, tree, scope, wanted)

    @contextmanager
    def _override_names(self, names: Mapping[str, Symbol]) -> Iterator[None]:
        """Gives names another meaning within the block."""
        outside, self.symbols.names = self.symbols.names, {**self.symbols.names, **names}
        try:
            yield
        finally:
            self.symbols.names = outside
