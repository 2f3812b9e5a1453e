"""A brief look at a spec before its proof, for a tool that writes the spec. The proof trusts nothing of it."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import cast

from quorate.language import ir
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import Obligation
from quorate.prove.planning.transitions import range_of
from quorate.prove.prove import planned
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import Discharger, ProofOptions
from quorate.prove.solver.results import Discharged
from quorate.support.budget import Cause, stop_for

_SECONDS = 2.0  # of work for each obligation


class Preview:
    """Raises what `prove` raises, and also for a limit or an interrupt. It calls `tick` several times a second."""

    def __init__(self, spec: ir.Spec, options: ProofOptions, tick: Callable[[], None]) -> None:
        self._plan, self._tick = planned(spec, wanted=lambda _: False), tick
        brief = replace(options.budget, shrink=0.0, explore=0.0)
        timeout = min(options.timeout, _SECONDS)
        self._options = replace(options, timeout=timeout, budget=brief, failures=None, only=())

    def open_ranges(self) -> list[str]:
        """The variables that are not evidently within their ranges."""
        ranges = (each for each in self._plan.obligations if each.kind == "range")
        results = self._results(ranges, replace(self._options, uses_scopes=False))
        open_ = {each.obligation.about for each in results if each.status != "proved"}
        return [each.name for each in self._plan.spec.variables if range_of(each.name) in open_]

    def derivations(self) -> Mapping[str, Sequence[str]]:
        """Invariants that follow from other properties in any state, each with these. No two need each other."""
        facts, found = self._plan.invariants, dict[str, Sequence[str]]()
        names = [each.name for each in self._plan.spec.properties if each.kind == "invariant"]
        for name in reversed(self._seem_derivable(names)):
            excluded = {name, *(other for other in found if name in _all_premises(other, found))}
            others = tuple(each for each in facts if each.source not in excluded)
            goals = [self._derived(each, others) for each in facts if each.source == name]
            if others and goals and (used := self._used(goals)):
                found[name] = [*dict.fromkeys(each.source for each in others if each.name in used)]
        return {name: premises for name, premises in found.items() if premises}

    def _seem_derivable(self, names: Sequence[str]) -> list[str]:
        """Return the invariants whose last clause follows from all other properties. One run shares its scopes."""
        facts = self._plan.invariants
        last = {each.source: each for each in facts if each.source in names}
        goals = [self._derived(x, tuple(each for each in facts if each.source != name)) for name, x in last.items()]
        results = self._results((each for each in goals if each.hypotheses), self._options)
        return [each.obligation.about for each in results if each.status == "proved"]

    def _derived(self, fact: Assumption, others: tuple[Assumption, ...]) -> Obligation:
        plan = self._plan
        givens = (*plan.axioms, *plan.ranges)
        return Obligation(fact.name, "derived", plan.spec.span, fact.formula, givens, others, fact.source, fact.clause)

    def _used(self, goals: Iterable[Obligation]) -> set[str] | None:
        """The facts that prove all goals, or None."""
        results = self._results(goals, self._options)
        return {name for each in results for name in each.used} if all(x.status == "proved" for x in results) else None

    def _results(self, obligations: Iterable[Obligation], options: ProofOptions) -> tuple[Discharged, ...]:
        discharger = Discharger(self._plan, options, HintCache(None))
        results = discharger.run(obligations, waiting=self._tick)
        if discharger.cut:
            raise stop_for(cast(Cause, discharger.cut))
        return results


def _all_premises(name: str, premises: Mapping[str, Sequence[str]]) -> set[str]:
    return {each for own in premises.get(name, ()) for each in (own, *_all_premises(own, premises))}
