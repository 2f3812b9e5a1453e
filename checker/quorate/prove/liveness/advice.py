"""Advice for liveness properties that are not proved: flaws of their rankings on instances, and suggested rankings."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.load import make_expression_reader
from quorate.language.passes.observers import property_needs_observers
from quorate.language.passes.pipelines import prepare_for_stepping
from quorate.prove.liveness.candidates import Candidates, one_line
from quorate.prove.liveness.claim import Claim, claims
from quorate.prove.liveness.samples import Measured, Sample
from quorate.source import SpecError
from quorate.support.budget import Budget

CHECKED_STATES, SEARCHED_STATES = 500, 3_000
"""The number of states of an instance on which a ranking is checked, and on which one is searched."""

MOST_SETS = 12


def ranking_flaw(spec: ir.Spec, property_: ir.Liveness, seconds: float) -> str:
    """A sentence about a reachable state or step in which the ranking fails. Empty if none is found in time."""
    claim = claims(spec).get(property_.name)
    return "" if claim is None else next(filter(None, _on_instances(spec, claim, CHECKED_STATES, seconds, _flaw)), "")


def suggested_ranking(spec: ir.Spec, property_: ir.Liveness, seconds: float) -> str:
    """The line `decreases …` with new sets that are a ranking in a sample of states. Empty if none is found in time."""
    claim = claims(spec).get(property_.name) or Claim(
        property_, ir.Ranking(name=property_.name, span=property_.span, sets=())
    )
    if len(property_.clauses) > 1 or claim.ranking.strong is not None:
        return ""
    return next(_on_instances(spec, claim, SEARCHED_STATES, seconds, _suggestion), "")


def _on_instances(
    spec: ir.Spec, claim: Claim, most: int, seconds: float, examine: Callable[[Sample], str]
) -> Iterator[str]:
    """The result for each instance that has states to examine. `quorate check` reports the errors of instances."""
    if property_needs_observers(claim.liveness):
        return
    budget = Budget(seconds)
    for decl in spec.instances:
        if seconds > 0 and (decl.only is None or claim.liveness.name in decl.only):
            with suppress(SpecError, EvaluationError), budget.optional():
                budget.check()
                limited = prepare_for_stepping(spec, decl)
                sample = Sample(claim, Interpreter(instantiate(limited, decl)), most, budget)
                if sample.points:
                    yield examine(sample)


def _written(sample: Sample) -> list[Measured]:
    return [sample.measure(one_line(each), sample.claim.clause.binders, each) for each in sample.claim.ranking.sets]


def _flaw(sample: Sample) -> str:
    ranking, where = _written(sample), f"in a reachable state of the instance {sample.interpreter.instance.decl.name}"
    if (found := sample.growth(ranking)) is not None:
        return f"{where}, `{found[1].action}` makes `{found[0].text}` larger, so a lemma cannot repair the proof"
    if not all(sample.helpful(ranking, any_arrival=True).values()):
        return f"{where}, no fair step always makes the ranking smaller, so a lemma cannot repair the proof"
    return ""


def _suggestion(sample: Sample) -> str:
    """Continue the ranking that is written, or else start again."""
    written = _written(sample)
    usable = written and sample.growth(written) is None
    if usable and not sample.defects(written):
        return ""
    candidates = [*written, *_candidates(sample)]
    found = (usable and _completed(sample, written, candidates)) or _completed(sample, [], candidates)
    return f"decreases {', '.join(each.text for each in found)}" if found else ""


def _candidates(sample: Sample) -> Iterator[Measured]:
    """The valid candidates. Of those that change in the same steps, only the first one."""
    spec, clause = sample.interpreter.spec, sample.claim.clause
    read, seen, names = make_expression_reader(spec, {}), set(), len(clause.binders)
    head = "".join(f"{binder.name} in {ty.show(binder.type)}, " for binder in clause.binders)
    for binders, condition in Candidates(spec, clause).all():
        sample.budget.check()
        with suppress(SpecError, EvaluationError):
            whole = read(f"exists {head}{binders}: {condition}", ty.Bool())
            assert isinstance(whole, ir.Quantified)
            each = ir.RankingSet(whole.binders[names:], whole.body, whole.span)
            found = sample.measure(f"{{{binders} | {condition}}}", whole.binders[:names], each)
            if (found.grows, found.shrinks) not in seen:
                seen.add((found.grows, found.shrinks))
                yield found


def _completed(sample: Sample, start: Sequence[Measured], candidates: Sequence[Measured]) -> list[Measured]:
    """A greedy search: append the set that leaves the fewest defects, until there are none. Empty if this fails."""
    ranking = [*start]
    while len(ranking) < MOST_SETS:
        smaller = frozenset[int]().union(*(each.shrinks for each in ranking))
        possible = [each for each in candidates if each.grows <= smaller and not each.shrinks <= smaller]
        if not possible:
            break
        ranking.append(min(possible, key=lambda each: sample.defects([*ranking, each])))
        if not sample.defects(ranking):
            return _needed(sample, ranking, ranking[len(start) :])
    return []


def _needed(sample: Sample, ranking: list[Measured], added: Sequence[Measured]) -> list[Measured]:
    """The ranking without the added sets that it does not need."""
    for each in reversed(added):
        fewer = [other for other in ranking if other is not each]
        if fewer and sample.growth(fewer) is None and not sample.defects(fewer):
            ranking = fewer
    return ranking
