"""Why an obligation is undecided, from how often the solver instantiated each premise in one more attempt.

If the solver runs out of instances, a premise that it never instantiated is the likely cause. If it runs out of work,
it is the premise with the most instances.
"""

from collections import Counter
from collections.abc import Sequence

from quorate.prove.counting.first_order import has_count
from quorate.prove.failures.advice import Adviser
from quorate.prove.logic.choices import choice_axioms, choose_applications, with_axioms
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.solver.budget import seconds_to_steps
from quorate.prove.solver.phases import Query
from quorate.prove.solver.queries import ObligationWork, QuerySession
from quorate.prove.solver.results import DischargeResult
from quorate.verdict import Diagnosis

_SECONDS = 0.3  # seconds for the attempt
_MIN_RUNAWAY_INSTANCES = 500  # instances of one premise; most proofs need a few dozen
_RUNAWAY_RATIO = 4  # a premise runs away if it has a quarter of the instances of the busiest one


def diagnose_obligation(
    plan: ProofPlan, work: ObligationWork, session: QuerySession, timeout: float, is_plausible: bool
) -> DischargeResult:
    """The result for an obligation that `timeout` seconds of work did not decide, with its likely cause."""
    o = work.obligation
    if work.fails_with_hints:
        reason = "the hints of its `proof` may hide too much"
        why = Diagnosis(timeout, is_plausible, "hints", (), (), Adviser(plan.spec, o, ()).advise_on_hints())
    elif work.is_satisfiable:
        reason = "it does not follow from its premises"
        advice = "more work cannot help: look for a violation in a larger instance, or add "
        advice += "an `assume`" if _is_about_start(o) else "a lemma"
        why = Diagnosis(timeout, is_plausible, "premises", (), (), advice)
    else:
        when = (
            "within" if work.steps_spent >= seconds_to_steps(timeout) else "and the attempts ended before the limit of"
        )
        reason = f"no strategy decided it {when} {timeout:g} s of work"
        why = _diagnose_from_instance_counts(plan, work, session, timeout, is_plausible)
    return DischargeResult(o, "unknown", seconds=work.seconds, tried=tuple(work.tried), reason=reason, diagnosis=why)


def _diagnose_from_instance_counts(
    plan: ProofPlan, work: ObligationWork, session: QuerySession, timeout: float, is_plausible: bool
) -> Diagnosis:
    o = work.obligation
    query = Query("marks", "all" if o.named or work.core is None else "core", _SECONDS, session.seed)
    facts = session.writer.select_premises(work, query.premises)
    script = session.writer.write_script(o, facts, query)
    answer = session.ask_solver(script, query, seconds_to_steps(_SECONDS), statistics=True)
    counts: Counter[str] = Counter()
    for (label, text), count in zip(script.assertions, answer.get("instances", ()), strict=False):
        if "(forall " in text and label != "marks":
            counts[label] += count
    needed = _likely_needed_premises(work, facts)
    is_proved = answer["answer"] == "unsat"
    exhausted = not is_proved and answer.get("steps", seconds_to_steps(_SECONDS)) < seconds_to_steps(_SECONDS)
    idle = () if is_proved else tuple(dict.fromkeys(f.name for f in needed if counts.get(f.name) == 0))
    runaway = () if exhausted else _runaway_premises(counts)
    adviser = Adviser(plan.spec, o, needed)
    if is_proved:
        advice = f"`--solver-limit {2 * max(timeout, 1):g}`: a further attempt found a proof"
    elif _is_about_start(o):
        advice = "no lemma is a premise here: check it in other instances, or state what it needs with `assume`"
    elif exhausted:
        advice = adviser.advise_on_too_few_instances(idle)
        if any(has_count(with_axioms(f)) for f in (o.goal, *(f.formula for f in needed))):
            advice += "; `quorate explain Q0902` lists the few facts that a proof knows about sizes"
    else:
        advice = adviser.advise_on_too_many_instances([name for name, _ in runaway])
    if not is_proved and any(choose_applications(choice_axioms(f)) for f in (o.goal, *(f.formula for f in needed))):
        advice += "; a proof does not know the order of `choose`, so write `min` if the order matters"
    return Diagnosis(timeout, is_plausible, "instances" if exhausted else "work", idle, runaway, advice)


def _is_about_start(o: Obligation) -> bool:
    """Whether the obligation is about the constants or the initial states, so that no lemma is among its premises."""
    return o.initial or (o.kind == "defined" and o.path is None and not o.hypotheses)


def _likely_needed_premises(work: ObligationWork, facts: Sequence[Assumption]) -> list[Assumption]:
    """The clauses of properties that the proof probably needs: those that it names, or those of a finite scope."""
    o = work.obligation
    small = {f.name for i, f in enumerate(o.facts) if i in work.minimal_core}
    return [f for f in o.hypotheses if f in facts and (o.named or f.name in small or f.source == o.about)]


def _runaway_premises(counts: Counter[str]) -> tuple[tuple[str, int], ...]:
    """The premises with the most instances. The axioms of orders only count if no other has many: they follow those."""
    others = [
        (name, count) for name, count in counts.most_common() if name != "axioms" and count >= _MIN_RUNAWAY_INSTANCES
    ]
    if not others:
        return (("axioms", counts["axioms"]),) if counts["axioms"] >= _MIN_RUNAWAY_INSTANCES else ()
    return tuple((name, count) for name, count in others[:3] if count * _RUNAWAY_RATIO >= others[0][1])
