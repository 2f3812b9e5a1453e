"""A clause of a liveness property together with its proof."""

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import free_uids
from quorate.prove.liveness.fair_steps import with_usable_fair_steps, without_bound_tests
from quorate.prove.liveness.waiting import slow_step_premises
from quorate.support.frozen import frozen


@frozen
class LivenessClaim:
    """A liveness property with the proof of one of its clauses. The property is proved if each clause is."""

    liveness: ir.Liveness
    ranking: ir.Ranking

    @property
    def name(self) -> str:
        """`Name`, or `Name.2` for the second of several clauses."""
        return self.liveness.name + (f".{self.ranking.clause + 1}" if len(self.liveness.clauses) > 1 else "")

    @property
    def clause(self) -> ir.LeadsTo:
        return self.liveness.clauses[self.ranking.clause]

    @property
    def condition(self) -> ir.Expr | None:
        """The formula that stays true until the goal is reached; None if it is the constant `true`."""
        condition = self.clause.premise if self.ranking.condition is None else self.ranking.condition
        return None if isinstance(condition, ir.Const) and condition.value else condition

    def with_fair_steps(self, spec: ir.Spec) -> ir.Spec:
        """The spec whose actions are the steps that this proof may call helpful."""
        return with_usable_fair_steps(spec, self.liveness, self.ranking.ignored)

    def step_premises(self, spec: ir.Spec) -> dict[str, ir.Expr]:
        """What `assuming slow` says about the parameters of some actions and the state before their steps."""
        return slow_step_premises(without_bound_tests(spec), self.liveness)


def liveness_claims(spec: ir.Spec) -> dict[str, LivenessClaim]:
    """The clauses that have a proof, by their names."""
    return {claim.name: claim for p in spec.liveness for claim in claims_of(spec, p.name).values()}


def claims_of(spec: ir.Spec, name: str) -> dict[int, LivenessClaim]:
    """The clauses of one property that have a proof, by their positions."""
    return {r.clause: LivenessClaim(p, r) for p in spec.liveness for r in spec.rankings if p.name == r.name == name}


def needs_bounds(binder: ir.Binder, each: ir.RankingSet) -> bool:
    """Whether obligations must bound a name of a set. A range needs none, nor does an interval that depends on earlier
    names: these have finitely many values in the set, and each gives finitely many numbers. A solver could not find one
    bound for all, since it does not know that sorts are finite. Elements of orders do not count as such names, because
    their bounds may rest on those of the integers.
    """
    if isinstance(binder.type, ty.Int | ty.Range) and isinstance(binder.domain, ir.Interval):
        used = [other.type for other in each.binders if other.uid in free_uids(binder.domain)]
        return not (used and all(isinstance(type_, ty.Sort | ty.Enum | ty.Int | ty.Range) for type_ in used))
    return not (isinstance(binder.type, ty.Range) and binder.domain is None)
