"""Whether a formula of `initially` is defined for all unknown values. Its parts that read none are evaluated."""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from itertools import islice, product
from typing import Protocol

from quorate.interpret.closures import Env
from quorate.interpret.domains import Domains
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.initial.sequences import Formulas
from quorate.interpret.initial.steps import Place
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.constructs import groups
from quorate.language.traverse import children


class InitialFormulas(Formulas, Protocol):
    """Further methods of `InitialPredicate`."""

    @property
    def domains(self) -> Domains: ...

    def type_at(self, place: Place) -> ty.Type: ...

    def unfold_call(self, call: ir.Call, names: Env) -> tuple[ir.Expr, Env]: ...

    def has_fixed_domains(self, binders: Iterable[ir.Binder]) -> bool: ...

    def bindings(self, binders: Sequence[ir.Binder], names: Env) -> Iterator[Env]: ...


@dataclass
class Definedness:
    """The test for formulas that a plan may move or split."""

    predicate: InitialFormulas

    def is_defined(self, expr: ir.Expr, names: Env, most: int) -> bool:
        """Whether the expression is seen to be defined, in at `most` so many cases."""
        predicate = self.predicate
        if predicate.analysis.is_total(expr) or predicate.place(expr, names) is not None:
            return True
        with suppress(EvaluationError):
            if not predicate.is_fixed(expr):
                return self._are_parts_defined(expr, names, most)
            predicate.value(expr, names)
            return True
        return False

    def _are_parts_defined(self, expr: ir.Expr, names: Env, most: int) -> bool:
        predicate = self.predicate
        match expr:
            case ir.Quantified(_, binders, where, body) | ir.SetOf(binders, where, body):
                return self._is_defined_for_all(binders, (where, body), names, most)
            case ir.Fold("sum", (name, _), initial, where, ir.Binary(right=term)):
                return self.is_defined(initial, names, most) and self._is_defined_for_all(
                    [name], (where, term), names, most
                )
            case ir.Call(arguments=arguments) if all(map(predicate.is_fixed, arguments)):
                return predicate.analysis.expansion.may_expand(expr) and self.is_defined(
                    *predicate.unfold_call(expr, names), most
                )
            case _ if isinstance(expr, ir.And | ir.Or | ir.If | ir.Binary) or groups.TOTAL.has_root(expr):
                return all(self.is_defined(part, names, most) for part in children(expr))
        return False

    def _is_defined_for_all(
        self, binders: Sequence[ir.Binder], parts: Sequence[ir.Expr | None], names: Env, most: int
    ) -> bool:
        if not self.predicate.has_fixed_domains(binders):
            return False
        cases = [*islice(self.predicate.bindings(binders, names), most + 1)]
        pairs = product(filter(None, parts), cases)
        return len(cases) <= most and all(self.is_defined(part, case, most // len(cases)) for part, case in pairs)


class DefinednessByRanges(Definedness):
    """The test for formulas that are left to native code. It also accepts unknown keys, arguments and subsets.

    Such a formula reads many cells. A plan that moves or splits it can need far more tries than the written order.
    """

    def _are_parts_defined(self, expr: ir.Expr, names: Env, most: int) -> bool:
        predicate = self.predicate
        if isinstance(expr, ir.Call) and predicate.analysis.is_total_root(expr):
            return all(self.is_defined(each, names, most) for each in expr.arguments)
        if isinstance(expr, ir.At):
            match [(place := predicate.place(each, names)) and predicate.type_at(place) for each in children(expr)]:
                case ty.Map(ty.Range() as keys), ty.Range() as numbers:
                    return all(predicate.domains.contains_value(keys, end) for end in predicate.domains.bounds(numbers))
        return super()._are_parts_defined(expr, names, most)

    def _is_defined_for_all(
        self, binders: Sequence[ir.Binder], parts: Sequence[ir.Expr | None], names: Env, most: int
    ) -> bool:
        match binders:
            case [ir.Binder(domain=ir.Binary("minus" | "intersect", superset) as domain) as name]:
                if not self.predicate.is_fixed(domain) and self.is_defined(domain, names, most):
                    return self._is_defined_for_all([replace(name, domain=superset)], parts, names, most)
        return super()._is_defined_for_all(binders, parts, names, most)
