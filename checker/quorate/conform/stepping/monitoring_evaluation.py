"""Evaluation that notices when a result depends on the number of elements that a trace does not name."""

from collections.abc import Callable, Iterable, Mapping, Sequence, Set

from quorate.conform.stepping.folding import surely_equal
from quorate.conform.stepping.sparse_evaluation import NarrowEvaluator
from quorate.conform.stepping.trace_values import InvalidValue, default_value, sorts_in
from quorate.interpret.closures import Env, Eval, StateValues
from quorate.interpret.domains import Domains, Value
from quorate.interpret.evaluation_errors import CutOff, EvaluationError
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import binders, children, computed_binders

_COPYING = (
    *(ir.Call, ir.LetIn, ir.If, ir.Old, ir.Lift, ir.Unwrap, ir.FieldOf, ir.Construct, ir.WithField),
    *(ir.SetLiteral, ir.SetOf, ir.Quantified),
    *(ir.SeqLiteral, ir.Length, ir.Append, ir.Prefix, ir.Suffix, ir.Concat),
    *(ir.BagWith, ir.BagWithAll, ir.BagWithout, ir.BagItems, ir.Heads, ir.Enqueue, ir.Dequeue, ir.QueueLength),
)
"""The operations that only select and copy values. A set drops equal items, but only other operations can see that."""


def _compared_operands(expr: ir.Expr) -> Iterable[ir.Expr]:
    """The operands whose values an operation may compare with others."""
    match expr:
        case ir.Binary("union") | ir.Binary(left=ir.NoneValue()) | ir.Binary(right=ir.NoneValue()):
            return ()
        case ir.At(key=key) | ir.WithAt(key=key):
            return (key,)
        case ir.SentMatch(fields=fields) | ir.InTransit(fields=fields):
            return filter(None, fields)
        case _:
            return () if isinstance(expr, _COPYING) else children(expr)


class MonitoringEvaluator(NarrowEvaluator):
    """`named` has the sorts and orders of unknown size, each with the position of its first unnamed element.

    It collects sorts and orders. `quantified_over`: a quantifier of the spec ranges over all elements. `ranged`: an
    evaluated expression did so. `past_end`: its result may differ without the unnamed ones. `filled`: `next` gave the
    last one. `overrun`: a map has a value at an unnamed key that it cannot have in a trace.
    """

    def __init__(self, domains: Domains, reads: Mapping[str, Eval], named: Mapping[str, int]) -> None:
        super().__init__(domains, reads)
        self.quantified_over, self.ranged, self.past_end, self.filled = set[str](), set[str](), set[str](), set[str]()
        self.overrun: set[str] = set()
        self._named = named
        self._ended: Set[str] = frozenset()  # these have only their named elements during a second evaluation

    def ranges_over(self, expr: ir.Expr) -> set[str]:
        """The sorts and orders of unknown size of which this operation uses all elements."""
        match expr:
            case ir.SizeOf(counted):
                types: list[ty.Type] = [counted]
            case ir.MapOf():
                types = []  # each entry depends only on its own key
            case _:
                types = [b.type for b in binders(expr) if b not in computed_binders(expr) and self._tries_last_value(b)]
                types += self._compared_keys(expr)
        return {name for type_ in types for name in sorts_in(type_, self.spec) if name in self._named}

    def _compared_keys(self, expr: ir.Expr) -> list[ty.Type]:
        """The keys of the maps that this operation may compare as a whole."""
        parts = (part for operand in _compared_operands(expr) for part in ty.types_in(operand.type, self.spec))
        return [part.key for part in parts if isinstance(part, ty.Map)]

    def choices(self, binder: ir.Binder) -> Callable[[StateValues, Env], Sequence[Value]]:
        values, name = super().choices(binder), ty.show(binder.type)
        if name not in self._named or not self._tries_last_value(binder):
            return values
        end = self._named[name]
        return lambda s, e: [v for v in values(s, e) if v < end] if name in self._ended else values(s, e)

    def _compile(self, expr: ir.Expr) -> Eval:
        value = super()._compile(expr)
        if isinstance(expr, ir.Next) and ty.show(expr.type) in self._named:
            return self._monitor_last_element(ty.show(expr.type), value)
        if isinstance(expr, ir.MapOf) and ty.show(expr.binder.type) in self._named:
            return self._monitor_unnamed_keys(ty.show(expr.binder.type), expr.body.type, value)
        if not (names := self.ranges_over(expr)):
            return value
        if isinstance(expr, ir.Quantified):
            self.quantified_over |= names
        compound = (b.type for b in binders(expr) if self._tries_last_value(b) and ty.show(b.type) not in names)
        plain = all(names.isdisjoint(sorts_in(type_, self.spec)) for type_ in (*compound, *self._compared_keys(expr)))
        return self._monitor_range(names, value, plain and isinstance(expr, ir.Quantified | ir.SetOf | ir.Extreme))

    def _monitor_last_element(self, order: str, value: Eval) -> Eval:
        def monitored(s: StateValues, e: Env) -> Value:
            if (result := value(s, e)) == self.domains.sizes[order] - 1:
                self.filled.add(order)
            return result

        return monitored

    def _monitor_unnamed_keys(self, key: str, item: ty.Type, value: Eval) -> Eval:
        if self._named[key] >= self.domains.sizes[key]:
            return value
        try:
            omitted = [default_value(self.domains, item)]
        except InvalidValue:
            omitted = []

        def monitored(s: StateValues, e: Env) -> Value:
            result = value(s, e)
            if not omitted or not surely_equal(result[-1], omitted[0]):
                self.overrun.add(key)
            return result

        return monitored

    def _monitor_range(self, names: Set[str], value: Eval, comparable: bool) -> Eval:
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

        def monitored(s: StateValues, e: Env) -> Value:
            if self._ended or names <= self.past_end:
                return value(s, e)
            self.ranged |= names
            result = outcome(s, e, frozenset())
            if not comparable or (spare and outcome(s, e, names) != result):
                self.past_end |= names
            return value(s, e) if isinstance(result, type) else result

        return monitored
