"""The one change to a spec that is most likely to decide an obligation, given the premises that are in the way."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from quorate.language import ir
from quorate.language.traverse import subterms
from quorate.prove.obligations import Obligation, ProofPlan, clause_name
from quorate.prove.transitions import Assumption


@dataclass
class Adviser:
    """Advice for one obligation, whose proof probably has the `needed` premises."""

    plan: ProofPlan
    o: Obligation
    needed: Sequence[Assumption]

    def for_too_few(self, rarest_first: Sequence[Assumption], idle: Sequence[str]) -> str:
        """The solver ran out of instances: it does not find the terms for a premise, or a premise is missing."""
        suspects = [f for f in rarest_first if f.name in idle]
        if found := self._folding(suspects or rarest_first):
            return found
        if suspects:
            return self._instance(suspects[0])
        step = "an `assert` in the `after` block of the step" if self.o.action else "a lemma"
        return (
            f"state the first step of the argument as {step}: it needs a term that no formula has, or another premise"
        )

    def for_too_many(self, runaway: Sequence[str]) -> str:
        """The solver ran out of work: premises give it too many terms."""
        suspects = [f for name in runaway for f in self.o.hypotheses if f.name == name]
        if found := self._folding(suspects[:1]):
            return found
        if suspects:
            return self._instance(suspects[0])
        if self.o.action:
            return "state what the step does with an `assert` in its `after` block, which splits the proof in two"
        return "split the property into its cases, each with a lemma: no premise is in the way"

    def _folding(self, suspects: Sequence[Assumption]) -> str:
        """A definition with a quantifier that links a suspect with another premise or the goal."""
        uses = {f.name: set(self._quantified_calls(f.name)) for f in self.needed}
        if not self.o.action:  # a step changes what the definitions in its goal mean
            uses["the goal"] = set(self._quantified_calls(self._goal()))
        for f in suspects:
            for name in self._quantified_calls(f.name):
                if others := [other for other, names in uses.items() if other != f.name and name in names]:
                    return (
                        f"`folded {name}`: the solver does not see that {f.name} and {others[0]} share `{name}`, "
                        f"because it has a quantifier. Add `unfolding {name}` to the proofs that need its meaning"
                    )
        return ""

    def _instance(self, premise: Assumption) -> str:
        """The `proof` that gives the arguments of a premise."""
        o, clause = self.o, self._clause(premise.name)
        if not (isinstance(clause, ir.Quantified) and clause.kind == "forall"):
            return f"state what the proof needs of {premise.name} as a lemma that starts with `forall`, and name that"
        names = [b.name for b in clause.binders]
        call = f"{premise.source}({', '.join(names)})"
        terms = f"with the terms that the argument uses for {', '.join(names)}, or `_` for any"
        if o.named:
            return f"`{call}` in place of `{premise.source}` after `from`, {terms}"
        if o.kind not in ("kept", "step"):
            return f"state what the proof needs of {premise.name} as a lemma with fewer variables"
        sources = dict.fromkeys(f.source for f in self.needed if f.source != premise.source)
        return f"`proof {o.about} by {o.action}` with `from {', '.join([call, *sources])}`, {terms}"

    def _goal(self) -> str:
        return next((clause_name(p, self.o.clause) for p in self.plan.spec.properties if p.name == self.o.about), "")

    def _clause(self, name: str) -> ir.Expr | None:
        clauses = ((clause_name(p, i), c) for p in self.plan.spec.properties for i, c in enumerate(p.clauses))
        return next((clause for each, clause in clauses if each == name), None)

    def _quantified_calls(self, name: str) -> Iterator[str]:
        """The conditions with a quantifier that a clause calls."""
        clause = self._clause(name)
        for part in () if clause is None else subterms(clause):
            if isinstance(part, ir.Call) and self._has_quantifier(part.name):
                yield part.name

    def _has_quantifier(self, name: str) -> bool:
        body = next(d.body for d in self.plan.spec.definitions if d.name == name)
        return any(
            isinstance(part, ir.Quantified | ir.Extreme)
            or (isinstance(part, ir.Call) and self._has_quantifier(part.name))
            for part in subterms(body)
        )
