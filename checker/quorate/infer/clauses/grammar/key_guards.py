"""The guards that keep the keys of maps within their ranges, so that a clause is defined in every state."""

from dataclasses import replace

from quorate.infer.clauses.grammar.phrases import Operator
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.preconditions import Preconditions
from quorate.language.analyses.ranges import in_range_conditions
from quorate.language.analyses.unbounded_types import unbounded_types_in
from quorate.language.traverse import free_uids


def guard_keys(operator: Operator, analysis: Analysis) -> Operator:
    """Return the operator with a guard for each key that its type does not keep in the range of its map."""
    conditions = _KeyConditions(analysis, operator.parameters).conditions
    guards = [each for guard in operator.guards for each in (*conditions(guard), guard)]
    guards += conditions(operator.expr)
    return operator if len(guards) == len(operator.guards) else replace(operator, guards=tuple(dict.fromkeys(guards)))


class _KeyConditions(Preconditions):
    """Trusts the spec for keys from its own quantifiers, and for computed ones such as the positions in a ring."""

    def __init__(self, analysis: Analysis, parameters: tuple[ir.Binder, ...]) -> None:
        super().__init__(analysis)
        self._spec, self._types = analysis.spec, {each.uid: each.type for each in parameters}

    def may_fail(self, expr: ir.Expr) -> bool:
        return not self.analysis.is_total(expr)

    def root_conditions(self, operation: ir.Expr) -> tuple[ir.Expr, ...]:
        match operation:
            case ir.At(_, ir.Divide() | ir.Call()):
                return ()
            case ir.At(ir.Node(type=ty.Map(ty.Range() as keys)), key) if free_uids(key) <= self._types.keys():
                return (
                    ()
                    if unbounded_types_in(keys) or self._declared_type(key) == keys
                    else in_range_conditions(key, keys, self._spec)
                )
        return ()

    def fallback_conditions(self, expr: ir.Expr) -> tuple[ir.Expr, ...]:
        return ()

    def _fold_conditions(self, expr: ir.Fold) -> tuple[ir.Expr, ...]:
        return ()

    def _declared_type(self, value: ir.Expr) -> ty.Type:
        """Return the type of a stored value with its ranges, which the type of an expression lacks."""
        match value:
            case ir.Local(uid=uid):
                return self._types[uid]
            case ir.Read(name):
                variables = {each.name: each.type for each in self._spec.variables}
                return variables.get(name) or next(each.type for each in self._spec.constants if each.name == name)
            case ir.At(whole) | ir.Unwrap(whole):
                return ty.component_types(self._declared_type(whole))[-1]
            case ir.FieldOf(ir.Node(type=ty.Record() | ty.Message() as record), field):
                return dict(ty.fields(self._spec, record))[field]
        return value.type
