"""The fallbacks of a search for the obligations that the prover leaves open."""

from collections.abc import Collection, Sequence
from dataclasses import replace

from quorate.infer.clauses.conjectures import Conjecture
from quorate.infer.search.goals import InductionGoal
from quorate.infer.search.sizes import ScopeSizes
from quorate.infer.search.strengthening import StrengtheningSearch
from quorate.infer.text.patch import Premises
from quorate.prove.planning.obligations import Obligation
from quorate.prove.planning.transitions import ObligationKind
from quorate.prove.solver.premise_selection import has_existential
from quorate.support.frozen import frozen
from quorate.verdict import ObligationResult, Status

_FEW_HYPOTHESES = 8  # with at most so many, a `proof` that names fewer would not help the prover


@frozen
class Additions:
    """The needed clauses, and the premises to add to each `proof`."""

    clauses: tuple[Conjecture, ...] = ()
    proofs: tuple[Premises, ...] = ()


class Fallbacks:
    """The ways to give a search more to do. Results of the prover are about the spec with the `additions`."""

    def __init__(self, search: StrengtheningSearch, inductive: Collection[str] = ()) -> None:
        self.search, self.plan, self.inductive = search, search.goals.plan, inductive
        self.sizes = ScopeSizes(self.plan)
        self.narrowed: set[tuple[str, str]] = set()
        self.concluded: dict[str, list[Obligation]] = {}
        """The invariants that have got a `proof`, with the obligations that it has replaced."""
        for each in self.sizes.first_scopes():
            search.add_scope(each)

    def additions(self) -> Additions:
        clauses, steps = self.search.needed_clauses(), {p.name for p in self.plan.spec.properties if p.kind == "step"}
        lines: dict[tuple[str, str], set[str | int]] = {
            (name, by): set() if name in steps else {name} for name, by in sorted(self.narrowed)
        }
        for goal, o in self.search.roots.items():
            if o.named:
                names = (p if isinstance(p, str) else clauses.index(p) for p in self.search.support(goal))
                lines.setdefault((o.about, o.action), set()).update(names)
        proofs = (Premises(name, tuple(sorted(names, key=str)), by) for (name, by), names in lines.items() if names)
        return Additions(tuple(clauses), tuple(proofs))

    def require_failing(self, failing: Sequence[ObligationResult]) -> None:
        """Search for what the obligations lack, if they fail in a scope."""
        if is_refuted := any(o.status is Status.VIOLATED for o in failing):  # otherwise, the spec may need no change
            self.derive_invariants([o for o in failing if o.status is Status.UNKNOWN])
        failing = [o for o in failing if o.kind != "kept" or not self._roots(o.property, "derived")]
        required = set(self.search.roots.values())
        refuted = self._obligations([o for o in failing if o.status is Status.VIOLATED])
        others = [o for o in self._obligations(failing) if o not in refuted and o not in required]
        found = {*refuted, *self.search.failing_obligations(others, surely=is_refuted)}
        self.search.require(o for o in self.plan.obligations if o in found)

    def add_failure_scopes(self, failing: Sequence[ObligationResult]) -> None:
        """Add the scopes in which the prover has found its counterexamples."""
        for failure in filter(None, (o.failure for o in failing)):
            self.search.add_scope(self.sizes.scope_for_failure(failure))

    def try_larger_scopes(self, _: Sequence[ObligationResult]) -> None:
        """Add larger scopes, where these are cheap. An undecided obligation may be false in one."""
        formulas = [
            *(fact.formula for fact in self.plan.invariants),
            *map(self.search.goals.formula, self.search.needed_clauses()),
        ]
        for each in self.sizes.larger_scopes(formulas):
            self.search.add_scope(each)

    def derive_invariants(self, failing: Sequence[ObligationResult] = ()) -> None:
        """Derive each open invariant that the others imply by a `proof`, unless it is `inductive`.

        One state is easier for the prover than a step. But a `proof` would hide the body of a folded definition.
        """
        spec, givens = self.plan.spec, (*self.plan.axioms, *self.plan.ranges)
        guided = {proof.name for proof in (*spec.proofs, *spec.step_proofs)} | {name for name, _ in self.narrowed}
        for p in () if spec.folded else spec.properties:
            steps = self._roots(p.name, "kept")
            is_open = steps or any((o.property, o.kind) == (p.name, "kept") for o in failing)
            if p.kind == "invariant" and is_open and p.name not in {*guided, *self.inductive, *self.concluded}:
                goals = enumerate(fact.formula for fact in self.plan.invariants if fact.source == p.name)
                each = [Obligation(p.name, "derived", p.span, f, givens, (), p.name, i, named=True) for i, f in goals]
                if self.search.is_supported(each):
                    self.search.require(each, instead_of=steps)
                    self.concluded[p.name] = steps

    def undo_derivations(self, failing: Sequence[ObligationResult]) -> None:
        """Go back to the steps of an invariant if the prover does not accept its new `proof`."""
        for name in (o.property for o in failing if o.kind == "derived" and o.property in self.concluded):
            self.search.require(self.concluded[name], instead_of=self._roots(name, "derived"))

    def _roots(self, name: str, kind: ObligationKind) -> list[Obligation]:
        return [o for o in self.search.roots.values() if (o.about, o.kind) == (name, kind)]

    def narrow_premises(self, failing: Sequence[ObligationResult]) -> None:
        """Give undecided obligations a `proof` that names the few properties that they need in the scopes."""
        for o in self._obligations([o for o in failing if o.status is Status.UNKNOWN and o.kind in ("kept", "step")]):
            if not o.named and not o.rests_on and len(o.hypotheses) > _FEW_HYPOTHESES:
                self.narrowed.add((o.about, o.action))
                own = tuple(fact for fact in o.hypotheses if fact.source == o.about)
                self.search.require([replace(o, hypotheses=own, named=True)], instead_of=[o])

    def restore_dropped(self, failing: Sequence[ObligationResult], names: Sequence[str]) -> None:
        """Take back the clauses that the reduction has dropped, if an undecided obligation may need an induction.

        A clause that says that an element exists can lead from each element to a lesser one. In a finite scope, such a
        descent ends, so other clauses seem needless. `names` has the lemma of each clause.
        """
        search, hard = self.search, self._goals(failing, names)
        used = (p for goal in hard for p in search.support(goal) if isinstance(p, Conjecture))
        if any(has_existential(search.goals.formula(clause)) for clause in used):
            search.restore(hard[0])

    def reject_costliest(self, failing: Sequence[ObligationResult], names: Sequence[str]) -> None:
        """Reject the costliest clause on which an undecided obligation rests. `names` has the lemma of each clause.

        Such an obligation may be true in all finite scopes, but only by an induction over the elements.
        """
        search, hard = self.search, self._goals(failing, names)
        used = {p for goal in hard for p in search.support(goal) if isinstance(p, Conjecture)}
        suspects = used or {goal.origin for goal in hard if isinstance(goal.origin, Conjecture)}
        search.reject(search.pools.sort_by_cost(suspects)[-1:])

    def _goals(self, results: Sequence[ObligationResult], names: Sequence[str]) -> list[InductionGoal]:
        labels = {(o.property, o.action) for o in results}
        lemmas = dict(zip(self.search.needed_clauses(), names, strict=True))
        return [
            goal
            for goal in self.search.goals_of(lemmas)
            if (goal.origin.about if isinstance(goal.origin, Obligation) else lemmas[goal.origin], goal.action)
            in labels
        ]

    def _obligations(self, results: Collection[ObligationResult]) -> list[Obligation]:
        """The obligations of the same properties and actions, unless they are narrowed. Names change with the text."""
        labels = {(o.kind, o.property, o.action) for o in results if (o.property, o.action) not in self.narrowed}
        # A step need not stay helpful if the others are enough.
        labels |= {("helpful", name, "") for kind, name, _ in labels if kind == "stays"}
        return [o for o in self.plan.obligations if (o.kind, o.subject, o.action) in labels and not o.decided]
