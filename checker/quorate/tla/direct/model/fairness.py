"""The temporal conjuncts of a specification, without the fairness that `--without` names.

A formula is left out by the name of a definition that contains it, and `WF` or `SF` also by the name of its action. It
becomes `TRUE`, and only where that allows more runs. The reference evaluator finds these formulas by itself.
"""

from collections.abc import Collection, Iterator

from quorate.tla.direct.model.graph import Code, Node
from quorate.tla.direct.model.lowering import Lowering
from quorate.tla.errors import Unsupported
from quorate.tla.resolve.closures import Closure, is_liveness
from quorate.tla.resolve.expressions import Level, Op
from quorate.tla.resolve.left_out import name_of, require_exact_names, weakened_parts
from quorate.tla.resolve.model import Model


class TemporalConjuncts:
    """The conjuncts beside `Init` and `[][Next]_vars`. `left_out` has the names that have removed a formula.

    Raises Unsupported if such a name also stands for a formula that stays, or for two definitions.
    """

    def __init__(self, model: Model, without: Collection[str]) -> None:
        self._names = {*without} - {word.text for word in model.config.checked}  # these mean the result
        self.left_out = set[str]()
        self._kept = list[Closure]()
        behaviour = model.behaviour()
        for formula, outer in zip(behaviour.others, behaviour.names_of_others, strict=True):
            self.left_out |= self._names & {*outer, *self._names_within(formula)}
            self._kept += [formula] * self._names.isdisjoint(outer)
        require_exact_names(model, self.left_out)

    def lower(self, lowering: Lowering) -> list[Node]:
        return [self._lower(lowering, formula) for formula in self._kept]

    def require_liveness(self) -> None:
        """Raise Unsupported for a conjunct that can exclude a finite run, which a search for safety would ignore."""
        for formula in self._kept:
            if not self._is_liveness(formula):
                hint = "move it into `Init` or `Next`, or leave out its definition with `--without`"
                raise Unsupported("this conjunct of the specification is not supported", formula.expr.span, hint)

    def _names_within(self, formula: Closure) -> Iterator[str]:
        """Yield the names that leave out a formula or a part of it."""
        if self._names and formula.level is Level.TEMPORAL:
            yield from self._names & {name_of(formula)}
            for part in weakened_parts(formula):
                yield from self._names_within(part)

    def _is_left_out(self, formula: Closure) -> bool:
        return formula.level is Level.TEMPORAL and name_of(formula) in self._names

    def _is_liveness(self, formula: Closure) -> bool:
        if not any(self._names_within(formula)):
            return is_liveness(formula)
        join = any if formula.op is Op.OR else all
        return self._is_left_out(formula) or join(map(self._is_liveness, weakened_parts(formula)))

    def _lower(self, lowering: Lowering, formula: Closure) -> Node:
        g, e = lowering.graph, formula.expr
        if not any(self._names_within(formula)):
            return lowering.lower_closure(formula)
        if self._is_left_out(formula):
            return g.true
        if e.binds:
            env = lowering.env_of(formula)
            (name,) = lowering.fresh_names_for(e, env, 1)
            among, body = lowering.lower_domain(e.binds[0], e.args[0], env), self._lower(lowering, formula.bind(name))
            return g.node(Code.FORALL if e.op is Op.FORALL else Code.EXISTS, name, among, body)
        parts = [self._lower(lowering, part) for part in weakened_parts(formula)]
        if e.op in (Op.IMPLIES, Op.IF):
            return g.node(Code.CASE, lowering.lower_closure(formula.parts[0]), *[*parts, g.true][:2])
        return g.disjunction(parts) if e.op is Op.OR else g.conjunction(parts)
