"""The one change to a spec that is most likely to decide an obligation, given the premises that are in the way."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import leading_forall_binders, subterms
from quorate.prove.planning.assumptions import Assumption, Basis
from quorate.prove.planning.obligations import Obligation
from quorate.prove.planning.transitions import clause_name

_MAX_CALLS = 3


@dataclass
class Adviser:
    """Advice for one obligation, whose proof probably has the `needed` premises."""

    spec: ir.Spec
    o: Obligation
    needed: Sequence[Assumption]

    def advise_on_too_few_instances(self, idle: Sequence[str]) -> str:
        """Advice if the solver ran out of instances. Terms are harder to find for a premise with more variables."""
        suspects = sorted(
            (f for f in self.needed if f.name in idle), key=lambda f: -len(self._leading_variable_names(f))
        )
        first = "an `assert` in the `after` block of the step" if self.o.action else "a lemma"
        return (
            self._suggest_folding(suspects or self.needed)
            or self._suggest_instances(suspects)
            or f"state the first step of the argument as {first}, and name the values that it is about"
        )

    def advise_on_too_many_instances(self, runaway: Sequence[str]) -> str:
        """Advice if the solver ran out of work: premises give it too many terms."""
        suspects = [f for name in runaway for f in self.o.hypotheses if f.name == name]
        if found := self._suggest_folding(suspects[:1]) or self._suggest_instances(suspects):
            return found
        if suspects:
            return f"give all arguments of {suspects[0].name}, or state what the proof needs of it as a lemma"
        if self.o.action:
            return "state what the step does with an `assert` in its `after` block, which splits the proof in two"
        return "split the property into its cases, each with a lemma: no premise is in the way"

    def advise_on_hints(self) -> str:
        """Advice if the obligation does not follow from folded definitions and the given instances."""
        clauses = {f.name for f in (self.o.unguided or self.o).hypotheses}
        instances = (f for f in self.o.hypotheses if f.basis is Basis.CURRENT and f.name not in clauses)
        given = dict.fromkeys(f"`{f.name}`" for f in instances)
        changes = [f"`unfolding` with some of {', '.join(self.o.folded)}"] if self.o.folded else []
        changes += [f"other arguments or `_` in {', '.join(given)}, or a further instance"] if given else []
        return "; or ".join(changes) or "remove the hints of its `proof`"

    def _suggest_folding(self, suspects: Sequence[Assumption]) -> str:
        """A definition with a quantifier that links a suspect with another premise or the goal, if there is one."""
        if not self.o.named:
            return ""  # only a `proof` keeps definitions folded
        uses = {f.name: set(self._foldable_definitions(f.name)) for f in self.needed}
        goals = [clause_name(p, self.o.clause) for p in self.spec.properties if p.name == self.o.about]
        if goals and not self.o.action:  # a step changes what the definitions in its goal mean
            uses["the goal"] = set(self._foldable_definitions(goals[0]))
        for f in suspects:
            for name in self._foldable_definitions(f.name):
                if others := [other for other, names in uses.items() if other != f.name and name in names]:
                    return (
                        f"`folded {name}`, so that the solver sees that {f.name} and {others[0]} share it; "
                        f"the proofs that need its body then say `unfolding {name}`"
                    )
        return ""

    def _suggest_instances(self, suspects: Sequence[Assumption]) -> str:
        """The `proof` that gives the arguments of some premises, if they can have any."""
        o, calls = self.o, dict[str, str]()
        for f in suspects:
            if (names := self._leading_variable_names(f)) and len(calls) < _MAX_CALLS:
                calls.setdefault(f.source, f"{f.source}({', '.join(names)})")
        values = "with the terms of the argument for these names, or `_` for any"
        if calls and o.named:
            return f"`from {', '.join(calls.values())}`, {values}; keep the other premises"
        if calls and o.kind in ("kept", "step"):
            premises = {f.source: f.source for f in self.needed} | calls
            return f"`proof {o.about} by {o.action} from {', '.join(premises.values())}`, {values}"
        return ""

    def _leading_variable_names(self, premise: Assumption) -> list[str]:
        clause = self._clause_named(premise.name)
        return [] if clause is None else [binder.name for binder in leading_forall_binders(clause)]

    def _clause_named(self, name: str) -> ir.Expr | None:
        """The clause with this name. An instance, an assertion or the hypothesis of an induction has none."""
        clauses = ((clause_name(p, i), c) for p in self.spec.properties for i, c in enumerate(p.clauses))
        return next((clause for each, clause in clauses if each == name), None)

    def _foldable_definitions(self, name: str) -> Iterator[str]:
        """The definitions with a quantifier that a clause calls, and that could be folded."""
        clause = self._clause_named(name)
        calls = (part for part in subterms(clause) if isinstance(part, ir.Call)) if clause else ()
        for call in (call for call in calls if call.name not in self.spec.folded):
            if self._has_quantifier(call) and all(self._is_scalar(each.type) for each in call.arguments):
                yield call.name

    def _has_quantifier(self, part: ir.Expr) -> bool:
        if isinstance(part, ir.Call) and part.name not in self.o.folded:
            body = next(d.body for d in self.spec.definitions if d.name == part.name)
            return any(map(self._has_quantifier, subterms(body)))
        return isinstance(part, ir.Quantified | ir.Extreme)

    def _is_scalar(self, type_: ty.Type) -> bool:
        is_collection = isinstance(type_, ty.Set | ty.Map | ty.Seq)
        return not is_collection and all(map(self._is_scalar, ty.component_types(type_, self.spec)))
