"""Evaluation that notices when a result depends on the number of elements that a trace does not name."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence, Set

from quorate.conform.stepping.sparse_evaluation import NarrowEvaluator
from quorate.conform.stepping.trace_values import sorts_in
from quorate.interpret.closures import Env, Eval, StateValues
from quorate.interpret.domains import Domains, Value
from quorate.interpret.evaluation_errors import CutOff, EvaluationError
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import binders, computed_names


class WatchingEvaluator(NarrowEvaluator):
    """`named` has the sorts and orders of unknown size, each with the position of its first unnamed element.

    It collects sorts and orders. `endless`: a quantifier of the spec ranges over all elements. `ranged`: an evaluated
    expression did so. `past_end`: its result may differ without the unnamed ones. `filled`: `next` gave the last one.
    """

    def __init__(self, domains: Domains, reads: Mapping[str, Eval], named: Mapping[str, int]) -> None:
        super().__init__(domains, reads)
        self.endless, self.ranged, self.past_end, self.filled = set[str](), set[str](), set[str](), set[str]()
        self._named = named
        self._ended: Set[str] = frozenset()  # these have only their named elements during a second evaluation

    def ranges_over(self, expr: ir.Expr) -> set[str]:
        """The sorts and orders of unknown size of which this operation uses all elements."""
        match expr:
            case ir.SizeOf(counted):
                types: list[ty.Type] = [counted]
            case ir.Binary("==" | "!=" | "in", left):
                types = [each.key for each in ty.types_in(left.type, self.spec) if isinstance(each, ty.Map)]
            case ir.MapOf():
                types = []  # each entry depends only on its own key
            case _:
                types = [b.type for b in binders(expr) if b not in computed_names(expr) and self._is_open(b)]
        return {name for type_ in types for name in sorts_in(type_, self.spec) if name in self._named}

    def choices(self, binder: ir.Binder) -> Callable[[StateValues, Env], Sequence[Value]]:
        values, name = super().choices(binder), ty.show(binder.type)
        if name not in self._named or not self._is_open(binder):
            return values
        end = self._named[name]
        return lambda s, e: [v for v in values(s, e) if v < end] if name in self._ended else values(s, e)

    def _compile(self, expr: ir.Expr) -> Eval:
        value = super()._compile(expr)
        if isinstance(expr, ir.Next) and ty.show(expr.type) in self._named:
            return self._watching_last(ty.show(expr.type), value)
        if not (names := self.ranges_over(expr)):
            return value
        if isinstance(expr, ir.Quantified):
            self.endless |= names
        compound = (b.type for b in binders(expr) if self._is_open(b) and ty.show(b.type) not in names)
        plain = all(names.isdisjoint(sorts_in(type_, self.spec)) for type_ in compound)
        return self._watching(names, value, plain and isinstance(expr, ir.Quantified | ir.SetOf | ir.Extreme))

    def _watching_last(self, order: str, value: Eval) -> Eval:
        def watched(s: StateValues, e: Env) -> Value:
            if (result := value(s, e)) == self.domains.sizes[order] - 1:
                self.filled.add(order)
            return result

        return watched

    def _watching(self, names: Set[str], value: Eval, comparable: bool) -> Eval:
        """`comparable`: a second evaluation without the unnamed elements shows whether they matter."""
        spare = any(self._named[name] < self.domains.sizes[name] for name in names)

        def outcome(s: StateValues, e: Env, ended: Set[str]) -> Value:
            self._ended = ended
            try:
                return value(s, e)
            except (CutOff, EvaluationError) as stop:
                return type(stop)
            finally:
                self._ended = frozenset()

        def watched(s: StateValues, e: Env) -> Value:
            if self._ended or names <= self.past_end:
                return value(s, e)
            self.ranged |= names
            result = outcome(s, e, frozenset())
            if not comparable or (spare and outcome(s, e, names) != result):
                self.past_end |= names
            return value(s, e) if isinstance(result, type) else result

        return watched
