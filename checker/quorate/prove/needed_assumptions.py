"""The assumptions that a proof seems to need, by its unsat cores and a few short queries. No proof trusts this."""

from collections.abc import Callable, Collection, Sequence
from dataclasses import replace
from typing import cast

from quorate.language import ir
from quorate.prove.options import SHORT_QUERIES, ProofOptions
from quorate.prove.planning.obligations import Obligation
from quorate.prove.planning.transitions import clause_name
from quorate.prove.prove import build_full_plan
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import Discharger
from quorate.support.budget import Cause, stop_for

_MAX_RETRIES = 600  # of obligations, after which all further assumptions remain

_Cores = dict[Obligation, frozenset[str]]


class AssumptionTrials:
    """Finds the unsat cores of the proof of a spec. It calls `tick` several times a second, and raises like `prove`.

    The `hints` are from a proof without the assumptions in the `spare` lines, which only the trials get.
    """

    def __init__(
        self, spec: ir.Spec, spare: Collection[int], options: ProofOptions, hints: HintCache, tick: Callable[[], None]
    ) -> None:
        self._plan = plan = build_full_plan(spec)
        self._options, self._hints, self._tick = replace(options, effort=SHORT_QUERIES), hints, tick
        assumptions = (p for p in plan.spec.properties if p.kind == "assume")
        lines = [(clause_name(p, i), clause.span.line) for p in assumptions for i, clause in enumerate(p.clauses)]
        facts = (fact for fact in plan.axioms if fact.name in dict(lines))  # several can have one name
        self._facts = [(line, fact) for (_, line), fact in zip(lines, facts, strict=False)]
        self._cores = self._find_cores([o for o in plan.obligations if o.kind != "refused"], spare, options)

    def find_needed(self, lines: Sequence[int], *, keeps_ranges: bool) -> list[int]:
        """Return the lines with assumptions that remain after an attempt to drop all, and then each from the last one.

        Unless it `keeps_ranges`, the range of a variable counts only if the rest of the proof uses it.
        """
        cores = self._cores if keeps_ranges else _without_unused_ranges(self._cores)
        names = {fact.name for line, fact in self._facts if line in lines}
        users = [o for o, core in cores.items() if core & names]
        proved = self._find_cores(users, lines, self._options)
        users, dropped = [o for o in users if o not in proved], list[int]()
        for line in [*reversed(lines)][: _MAX_RETRIES // max(1, len(users))]:
            if len(self._find_cores(users, [*dropped, line], self._options)) == len(users):
                dropped.append(line)
        return [line for line in lines if line not in dropped]

    def _find_cores(self, obligations: Sequence[Obligation], without: Collection[int], options: ProofOptions) -> _Cores:
        """Return the core of each obligation that is proved without the assumptions in some lines."""
        dropped = {id(fact) for line, fact in self._facts if line in without}
        trials = {replace(o, givens=tuple(x for x in o.givens if id(x) not in dropped)): o for o in obligations}
        discharger = Discharger(self._plan, options, self._hints)
        results = discharger.run(trials, waiting=self._tick)
        if discharger.cut:
            raise stop_for(cast(Cause, discharger.cut))
        return {trials[x.obligation]: frozenset(x.used) for x in results if x.status == "proved"}


def _without_unused_ranges(cores: _Cores) -> _Cores:
    kept = {o: core for o, core in cores.items() if o.kind != "range"}
    while more := {o: core for o, core in cores.items() if o not in kept and any(o.about in x for x in kept.values())}:
        kept |= more
    return kept
