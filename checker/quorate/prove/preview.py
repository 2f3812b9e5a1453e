"""A brief look at a spec before its proof, for a tool that writes the spec. The proof trusts nothing of it."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import closing
from dataclasses import replace
from functools import cached_property
from typing import cast

from quorate.language import ir
from quorate.prove.logic.terms import FALSE
from quorate.prove.options import DERIVING, FIRST_FAILURE, ProofOptions
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import Obligation
from quorate.prove.planning.signs import prepare_for_signs
from quorate.prove.planning.transitions import range_subject
from quorate.prove.prove import build_full_plan
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import Discharger
from quorate.prove.solver.results import DischargeResult
from quorate.support.budget import Cause, stop_for
from quorate.support.cache_directory import directory

_SECONDS_PER_OBLIGATION = 2.0  # of work for each obligation


class ProofPreview:
    """Quick solver queries about a spec, with a short timeout. It calls `tick` several times a second.

    Raises what `prove` raises, and also for a limit or an interrupt.
    """

    def __init__(self, spec: ir.Spec, options: ProofOptions, tick: Callable[[], None]) -> None:
        self._plan = build_full_plan(spec, wanted=lambda _: False, prepared=prepare_for_signs(spec))
        self._tick = tick
        self._hints = HintCache(directory() if options.cache else None)
        timeout = min(options.timeout, _SECONDS_PER_OBLIGATION)
        self._options = replace(options, timeout=timeout, only=()).without_explanations().without_stored_failures()

    def find_unproved_ranges(self) -> list[str]:
        """Return the variables that may get a negative number in place of a natural one."""
        ranges = (o for o in self._plan.obligations if o.kind == "range")
        results = self._discharge(ranges, replace(self._options, effort=FIRST_FAILURE))
        self._hints.save()
        unproved = {result.obligation.about for result in results if result.status != "proved"}
        return [variable.name for variable in self._plan.spec.variables if range_subject(variable.name) in unproved]

    def find_derivable_invariants(self) -> Mapping[str, Sequence[str]]:
        """Return the invariants that follow from other properties in any state, each with these.

        No two of them need each other.
        """
        facts, derivations = self._plan.invariants, dict[str, Sequence[str]]()
        names = [p.name for p in self._plan.spec.properties if p.kind == "invariant"]
        for name in reversed(self._filter_likely_derivable(names)):
            excluded = {name, *(other for other in derivations if name in _transitive_premises(other, derivations))}
            others = tuple(fact for fact in facts if fact.source not in excluded)
            goals = [self._derivation_obligation(fact, others) for fact in facts if fact.source == name]
            if others and goals and (used := self._find_used_facts(goals)):
                derivations[name] = [*dict.fromkeys(fact.source for fact in others if fact.name in used)]
        self._hints.save()
        return {name: premises for name, premises in derivations.items() if premises}

    def _filter_likely_derivable(self, names: Sequence[str]) -> list[str]:
        """Return the invariants whose last clause follows from all other properties. One run shares its scopes."""
        facts = self._plan.invariants
        last = {fact.source: fact for fact in facts if fact.source in names}
        goals = [
            self._derivation_obligation(x, tuple(fact for fact in facts if fact.source != name))
            for name, x in last.items()
        ]
        results = self._discharge((goal for goal in goals if goal.hypotheses), self._derivation_options)
        return [result.obligation.about for result in results if result.status == "proved"]

    def _derivation_obligation(self, fact: Assumption, others: tuple[Assumption, ...]) -> Obligation:
        plan = self._plan
        givens = (*plan.axioms, *plan.ranges)
        return Obligation(fact.name, "derived", plan.spec.span, fact.formula, givens, others, fact.source, fact.clause)

    def _find_used_facts(self, goals: Iterable[Obligation]) -> set[str] | None:
        """Return the names of the facts that prove all goals, or None if a goal is not proved."""
        results = self._discharge(goals, self._derivation_options)
        return (
            {name for result in results for name in result.used} if all(x.status == "proved" for x in results) else None
        )

    @cached_property
    def _derivation_options(self) -> ProofOptions:
        """The options for derivations. Most of them fail, and in a large scope each failure would take seconds."""
        plan = self._plan
        with closing(Discharger(plan, self._options, HintCache(None))) as discharger:
            is_small = discharger.checks[2].is_quick_to_ground((*plan.axioms, *plan.ranges, *plan.invariants), FALSE)
        return self._options if is_small else replace(self._options, effort=DERIVING)

    def _discharge(self, obligations: Iterable[Obligation], options: ProofOptions) -> tuple[DischargeResult, ...]:
        discharger = Discharger(self._plan, options, self._hints)
        results = discharger.run(obligations, waiting=self._tick)
        if discharger.cut:
            raise stop_for(cast(Cause, discharger.cut))
        return results


def _transitive_premises(name: str, premises: Mapping[str, Sequence[str]]) -> set[str]:
    return {
        premise for direct in premises.get(name, ()) for premise in (direct, *_transitive_premises(direct, premises))
    }
