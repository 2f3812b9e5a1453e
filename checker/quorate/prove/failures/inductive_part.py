"""The properties that are inductive without those that fail.

A solver may use a premise that it does not need. So a proof that rests on a failed property is tried again without it,
until no further property fails, as in Houdini (Flanagan and Leino, 2001).
"""

from collections.abc import Callable, Sequence
from dataclasses import replace

from quorate.prove.planning.obligations import Obligation
from quorate.prove.solver.results import DischargeResult


def retry_without_failed_properties(
    results: Sequence[DischargeResult], discharge: Callable[[list[Obligation]], Sequence[DischargeResult]]
) -> tuple[DischargeResult, ...]:
    """The results, each with a proof that uses no failed property if `discharge` finds one."""
    latest = {r.obligation: r for r in results}
    failed = {o.about for o, r in latest.items() if r.status != "proved"}
    while dependent := [o for o, r in latest.items() if o.about not in failed and _uses_property(r, failed)]:
        again = discharge([_without_properties(o, failed) for o in dependent])
        for o, result in zip(dependent, again, strict=True):
            if result.status == "proved":
                latest[o] = replace(result, obligation=o)
            else:
                failed.add(o.about)
    return tuple(latest.values())


def _uses_property(result: DischargeResult, names: set[str]) -> bool:
    return any(fact.source in names and fact.name in result.used for fact in result.obligation.hypotheses)


def _without_properties(o: Obligation, names: set[str]) -> Obligation:
    hypotheses = tuple(fact for fact in o.hypotheses if fact.source not in names)
    return replace(o, name=f"{o.name}, without the failed properties", hypotheses=hypotheses, unguided=None)
