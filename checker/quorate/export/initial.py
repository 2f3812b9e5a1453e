"""The initial predicate, in a form that TLC solves without trying all values of a type.

TLC takes the values of a variable from the first conjunct `x = e` or `x \\in S`. Later conjuncts only test them.
"""

from collections.abc import Collection, Iterator
from dataclasses import replace
from functools import reduce
from itertools import takewhile
from typing import NamedTuple

from quorate.export import terms
from quorate.export.actions import ActionTranslator, Formula
from quorate.export.expressions import TlaScope
from quorate.export.terms import OPEN, Row, Tla, equation, head_and_body, infix, join_rows
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import conjuncts
from quorate.language.ir import build


class InitialValues(NamedTuple):
    """A set with all values that satisfy a formula, or if `is_value`, the only such value.

    They depend on the variables in `reads`. If `is_exact`, each of them satisfies the formula.
    """

    term: Tla
    reads: frozenset[str]
    is_value: bool = False
    is_exact: bool = False

    @property
    def as_set(self) -> Tla:
        return terms.set_of([self.term]) if self.is_value else self.term


class InitTranslator:
    """Translates the initial values and the formulas `initially` of one spec."""

    def __init__(self, actions: ActionTranslator) -> None:
        self.actions, self.expressions, self.spec = actions, actions.expressions, actions.spec
        self.analysis = self.expressions.analysis

    def type_formula(self, variable: ir.VariableDecl) -> Formula:
        """The formula stating that the variable has a value of its type."""
        name = self.expressions.names["value", variable.name]
        match variable:
            case ir.VariableDecl(type=ty.Bag(item)):
                return [f"BagToSet({name}) \\subseteq {self.expressions.type_set(item).text}"]
            case ir.VariableDecl(type=ty.Map(_, ty.Bag(item))):
                return [f"ItemsOfBags({name}) \\subseteq {self.expressions.type_set(item).text}"]
            case ir.VariableDecl(kind="limit"):
                return [f"{name} \\in 0 .. {self.expressions.names['limit', variable.name]}"]
            case _:
                return [f"{name} \\in {self.expressions.type_set(variable.type).text}"]

    def conjuncts(self, open_constants: Collection[str], assumed: list[ir.Expr]) -> Iterator[Formula]:
        """The conjuncts of `Init`. The open constants come first, because types and values can depend on them."""
        yield from self._solving_conjuncts([v for v in self.spec.variables if v.name in open_constants], assumed)
        for variable in self.spec.variables:
            if variable.initial is not None:
                name = self.expressions.names["value", variable.name]
                yield equation(name, self.expressions.term(variable.initial, TlaScope()))
        unknown = [v for v in self.spec.variables if v.initial is None and v.name not in open_constants]
        yield from self._solving_conjuncts(unknown, self.spec.initially)

    def _solving_conjuncts(self, variables: list[ir.VariableDecl], formulas: Collection[ir.Expr]) -> Iterator[Formula]:
        """Conjuncts that give values to the variables. A formula that may be undefined keeps its position."""
        unknown = {variable.name: variable for variable in variables}
        todo = [part for formula in formulas for part in conjuncts(formula)]

        def enumerated(names: Collection[str]) -> list[Formula]:
            needed = {*names}.union(*(self.expressions.type_reads(unknown[n].type) for n in names if n in unknown))
            return [self.type_formula(unknown.pop(name)) for name in list(unknown) if name in needed]

        while todo:
            movable = [*takewhile(self.analysis.is_total, todo)] or todo[:1]
            sources = [(formula, *found) for formula in movable for found in self._sources(formula, unknown)]
            if not sources:
                formula = todo.pop(0)
                yield from (
                    *enumerated(self.analysis.variables_read(formula)),
                    self.actions.guard_lines(formula, TlaScope()),
                )
                continue
            formula, name, found = min(sources, key=lambda source: len(source[2].reads & unknown.keys()))
            yield from enumerated(found.reads | self.expressions.type_reads(unknown[name].type))
            target = self.expressions.names["value", name]
            yield equation(target, found.term) if found.is_value else infix(Tla(target), "\\in", found.term).lines()
            yield self.type_formula(unknown.pop(name))
            if found.is_exact:
                todo.remove(formula)
        yield from enumerated(list(unknown))

    def _sources(self, formula: ir.Expr, unknown: dict[str, ir.VariableDecl]) -> Iterator[tuple[str, InitialValues]]:
        """The unknown variables to which the formula can give values."""
        for name in (name for name in unknown if name in self.analysis.variables_read(formula)):
            read = ir.Read(name, type=unknown[name].type, span=formula.span)
            found = self._candidates(formula, read, read.type, TlaScope())
            if found is not None and name not in found.reads:
                yield name, found

    def _candidates(self, formula: ir.Expr, target: ir.Expr, type_: ty.Type, scope: TlaScope) -> InitialValues | None:
        """The candidates for a variable, or for an entry of it, which has this type."""
        match formula:
            case ir.Binary("==" | "in" | "subset"):
                return self._comparison_candidates(formula, target, type_, scope)
            case ir.Call():
                return self._candidates(self.analysis.unfold_call(formula), target, type_, scope)
            case ir.Quantified("forall", (key, *others), None, body):
                rest = replace(formula, binders=tuple(others)) if others else body
                return self._entry_candidates(key, rest, target, type_, scope)
            case ir.And(items=items) if self.analysis.is_total(formula):
                first = next(filter(None, (self._candidates(item, target, type_, scope) for item in items)), None)
                return first and first._replace(is_exact=False)
            case ir.Or(items=items) if self.analysis.is_total(formula):
                cases = [found for item in items if (found := self._candidates(item, target, type_, scope))]
                if len(cases) == len(items):
                    union = reduce(lambda a, b: infix(a, "\\union", b), (case.as_set for case in cases))
                    return InitialValues(union, frozenset[str]().union(*(case.reads for case in cases)))
            case ir.Quantified("exists", (first_, *others), _, body) if self.analysis.is_total(formula):
                name, inner = self.expressions.bind(first_, scope)
                rest = replace(formula, binders=tuple(others)) if others else body
                if found := self._candidates(rest, target, type_, inner):
                    union = _union(found, name, self.expressions.domain(first_, scope))
                    return InitialValues(union, found.reads | self.expressions.domain_reads(first_))
        return None

    def _comparison_candidates(
        self, formula: ir.Binary, target: ir.Expr, type_: ty.Type, scope: TlaScope
    ) -> InitialValues | None:
        is_equation = formula.operator == "=="
        left, right = formula.left, formula.right
        if is_equation and _is_same(right, target):
            left, right = right, left
        if not _is_same(left, target):
            return None
        term = self.expressions.term(right, scope)
        if formula.operator == "subset":
            if not isinstance(type_, ty.Set):
                return None
            term = terms.subsets(infix(term, "\\intersect", self.expressions.type_set(type_.item)))
        return InitialValues(term, self.analysis.variables_read(right), is_equation, is_exact=True)

    def _entry_candidates(
        self, key: ir.Binder, formula: ir.Expr, target: ir.Expr, type_: ty.Type, scope: TlaScope
    ) -> InitialValues | None:
        """The candidates for a map, if the formula has some for the entry of each key."""
        if not isinstance(type_, ty.Map) or key.domain is not None or key.type != type_.key:
            return None
        name, inner = self.expressions.bind(key, scope)
        entry = ir.At(target, build.use(key), type=type_.value, span=target.span)
        found, keys = self._candidates(formula, entry, type_.value, inner), self.expressions.domain(key, scope)
        if found is None:
            return None
        if found.is_value:
            return found._replace(term=head_and_body(f"[{name} \\in {keys.text} |->", found.term, "]"))
        return InitialValues(Tla(f"[{keys.text} -> {_union(found, name, keys).text}]"), found.reads)


def _union(found: InitialValues, name: str, domain: Tla) -> Tla:
    """The candidates for all values of a bound name."""
    each = terms.image(found.term, name, domain)
    return each if found.is_value else join_rows(Row("UNION ", each), level=OPEN)


def _is_same(expr: ir.Expr, target: ir.Expr) -> bool:
    """Whether both are the same variable or entry. Their types may differ in the ranges of integers."""
    match expr, target:
        case ir.Read(name), ir.Read(other):
            return name == other
        case ir.At(whole, ir.Local(uid=uid)), ir.At(other_whole, ir.Local(uid=other_uid)):
            return uid == other_uid and _is_same(whole, other_whole)
        case _:
            return False
