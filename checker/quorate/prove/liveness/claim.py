"""A liveness property together with its proof."""

from __future__ import annotations

from quorate.language import ir
from quorate.support.frozen import frozen


@frozen
class LivenessClaim:
    """A liveness property with its only clause and its proof."""

    liveness: ir.Liveness
    ranking: ir.Ranking

    @property
    def clause(self) -> ir.LeadsTo:
        return self.liveness.clauses[0]

    @property
    def condition(self) -> ir.Expr | None:
        """The formula that stays true until the goal is reached; None if it is the constant `true`."""
        condition = self.clause.premise if self.ranking.condition is None else self.ranking.condition
        return None if isinstance(condition, ir.Const) and condition.value else condition


def liveness_claims(spec: ir.Spec) -> dict[str, LivenessClaim]:
    """The liveness properties that have a proof."""
    rankings = {ranking.name: ranking for ranking in spec.rankings}
    return {p.name: LivenessClaim(p, rankings[p.name]) for p in spec.liveness if p.name in rankings}
