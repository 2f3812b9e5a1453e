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
from quorate.prove.liveness.candidates import CandidateGenerator, source_on_one_line
from quorate.prove.liveness.claim import LivenessClaim, liveness_claims
from quorate.prove.liveness.samples import MeasuredSet, Sample
from quorate.source import SpecError
from quorate.support.budget import Budget

CHECKED_STATES, SEARCHED_STATES = 500, 3_000
"""The number of states of an instance on which a ranking is checked, and on which one is searched."""

MAX_SETS = 12


def find_ranking_flaw(spec: ir.Spec, property_: ir.Liveness, seconds: float) -> str:
    """A sentence about a reachable state or step in which the ranking fails. Empty if none is found in time."""
    claim = liveness_claims(spec).get(property_.name)
    return (
        ""
        if claim is None
        else next(filter(None, _examine_instances(spec, claim, CHECKED_STATES, seconds, _describe_flaw)), "")
    )


def suggest_ranking(spec: ir.Spec, property_: ir.Liveness, seconds: float) -> str:
    """The line `decreases …` with new sets that are a ranking in a sample of states. Empty if none is found in time."""
    claim = liveness_claims(spec).get(property_.name) or LivenessClaim(
        property_, ir.Ranking(name=property_.name, span=property_.span, sets=())
    )
    if len(property_.clauses) > 1 or claim.ranking.strong is not None:
        return ""
    return next(_examine_instances(spec, claim, SEARCHED_STATES, seconds, _suggest_for_sample), "")


def _examine_instances(
    spec: ir.Spec, claim: LivenessClaim, max_states: int, seconds: float, examine: Callable[[Sample], str]
) -> Iterator[str]:
    """The result for each instance that has states to examine. `quorate check` reports the errors of instances."""
    if property_needs_observers(claim.liveness):
        return
    budget = Budget(seconds)
    for decl in spec.instances:
        if seconds > 0 and (decl.only is None or claim.liveness.name in decl.only):
            with suppress(SpecError, EvaluationError), budget.suppress_own_stop():
                budget.check()
                limited = prepare_for_stepping(spec, decl)
                sample = Sample(claim, Interpreter(instantiate(limited, decl)), max_states, budget)
                if sample.points:
                    yield examine(sample)


def _measure_written_sets(sample: Sample) -> list[MeasuredSet]:
    return [
        sample.measure_set(source_on_one_line(each), sample.claim.clause.binders, each)
        for each in sample.claim.ranking.sets
    ]


def _describe_flaw(sample: Sample) -> str:
    ranking = _measure_written_sets(sample)
    where = f"in a reachable state of the instance {sample.interpreter.instance.decl.name}"
    if (found := sample.find_forbidden_growth(ranking)) is not None:
        return f"{where}, `{found[1].action}` makes `{found[0].text}` larger, so a lemma cannot repair the proof"
    if not all(sample.helpful_steps_by_point(ranking, any_arrival=True).values()):
        return f"{where}, no fair step always makes the ranking smaller, so a lemma cannot repair the proof"
    return ""


def _suggest_for_sample(sample: Sample) -> str:
    """Continue the ranking that is written, or else start again."""
    written = _measure_written_sets(sample)
    usable = written and sample.find_forbidden_growth(written) is None
    if usable and not sample.count_defects(written):
        return ""
    candidates = [*written, *_measure_candidates(sample)]
    found = (usable and _complete_ranking(sample, written, candidates)) or _complete_ranking(sample, [], candidates)
    return f"decreases {', '.join(each.text for each in found)}" if found else ""


def _measure_candidates(sample: Sample) -> Iterator[MeasuredSet]:
    """The valid candidates. Of those that change in the same steps, only the first one."""
    spec, clause = sample.interpreter.spec, sample.claim.clause
    read, seen, names = make_expression_reader(spec, {}), set(), len(clause.binders)
    head = "".join(f"{binder.name} in {ty.show(binder.type)}, " for binder in clause.binders)
    for binders, condition in CandidateGenerator(spec, clause).generate_all():
        sample.budget.check()
        with suppress(SpecError, EvaluationError):
            whole = read(f"exists {head}{binders}: {condition}", ty.Bool())
            assert isinstance(whole, ir.Quantified)
            each = ir.RankingSet(whole.binders[names:], whole.body, whole.span)
            found = sample.measure_set(f"{{{binders} | {condition}}}", whole.binders[:names], each)
            if (found.grows, found.shrinks) not in seen:
                seen.add((found.grows, found.shrinks))
                yield found


def _complete_ranking(
    sample: Sample, start: Sequence[MeasuredSet], candidates: Sequence[MeasuredSet]
) -> list[MeasuredSet]:
    """A greedy search: append the set that leaves the fewest defects, until there are none. Empty if this fails."""
    ranking = [*start]
    while len(ranking) < MAX_SETS:
        smaller = frozenset[int]().union(*(each.shrinks for each in ranking))
        possible = [each for each in candidates if each.grows <= smaller and not each.shrinks <= smaller]
        if not possible:
            break
        ranking.append(min(possible, key=lambda each: sample.count_defects([*ranking, each])))
        if not sample.count_defects(ranking):
            return _drop_unneeded_sets(sample, ranking, ranking[len(start) :])
    return []


def _drop_unneeded_sets(sample: Sample, ranking: list[MeasuredSet], added: Sequence[MeasuredSet]) -> list[MeasuredSet]:
    """The ranking without the added sets that it does not need."""
    for each in reversed(added):
        fewer = [other for other in ranking if other is not each]
        if fewer and sample.find_forbidden_growth(fewer) is None and not sample.count_defects(fewer):
            ranking = fewer
    return ranking
