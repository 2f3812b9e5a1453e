"""What a liveness property that holds leaves out, because of its premise or its assumptions."""

from dataclasses import replace

from quorate.interpret.interpreter import Interpreter
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.language.passes.recurrences import is_recurrence_action
from quorate.language.passes.slow_steps import is_slow
from quorate.search.liveness.advice import step_name
from quorate.search.liveness.assumptions import join_words
from quorate.search.liveness.queries import FairRuns, RunQuery
from quorate.verdict.notes import Note, gap_note, note_text

NO_FAIR_RUN = "no fair run satisfies the assumptions"

_MAX_STEPS = 12  # that a note names


def vacuity_reason(runs: FairRuns, property_: ir.Liveness) -> str:
    """Return why the premises of the property are never true, or an empty text."""
    if all(clause.premise is not None and not runs.has_true_premise(clause) for clause in property_.clauses):
        if quantifies_over_nothing(runs, property_):
            return "vacuous: its `forall` has no element"
        return "vacuous: the left side of `leads to` is never true"
    return ""


def quantifies_over_nothing(runs: FairRuns, property_: ir.Liveness) -> bool:
    """Whether each clause has a `forall` over nothing."""
    return all(
        clause.binders
        and isinstance(clause.premise, ir.Const)
        and clause.premise.value
        and not runs.has_true_premise(clause)
        for clause in property_.clauses
    )


def _has_fair_run(runs: FairRuns, property_: ir.Liveness) -> bool:
    return any(runs.find(RunQuery(property_, None, within)) is not None for within in (False, True))


def missing_run_reason(runs: FairRuns, spec: ir.Spec, property_: ir.Liveness) -> str:
    """Return why there is no result if the assumptions of the property leave no fair run, or else an empty text."""
    if not (property_.assumed or property_.excluded) or _has_fair_run(runs, property_):
        return ""
    both = _excluded_fair_steps(spec, property_)
    others = tuple(name for name in property_.excluded if name not in both)
    if not both or not _has_fair_run(runs, replace(property_, excluded=others)):
        return NO_FAIR_RUN
    lines = " with ".join(f"`assuming no {name}`" for name in both)
    fact = f"{lines} contradicts the fairness of the same steps, so no run is left to check"
    return note_text(Note(fact, "remove one of them"))


def stuck_state_reason(runs: FairRuns, interpreter: Interpreter, property_: ir.Liveness) -> str:
    """Return why there is no result if a pending goal has no fair run that avoids the excluded fair steps.

    Fairness demands these steps and the assumption forbids them, so each bug that keeps them enabled would pass. A
    fault or another step that is not fair is no way out, since it may never happen. Neither is a bound, which a retry
    in vain reaches too. So the state may be harmless; see the next two functions.
    """
    both = _excluded_fair_steps(interpreter.spec, property_)
    actions = interpreter.spec.actions
    conditions = (condition for a in actions if a.qualified in both for condition in a.fairness_conditions)
    is_strong = any(condition.strength == "strong" for condition in conditions)
    is_due_later = is_strong or any(is_slow(action) for action in actions if action.qualified in both)
    needed = frozenset(action.qualified for action in actions if is_due_later or action.qualified in both)
    if not both or not (where := _describe_dead_end(runs, interpreter, RunQuery(property_, None, needed=needed))):
        return ""
    lines = " with ".join(f"`assuming no {name}`" for name in both)
    fact = f"{where}, its goal is pending, but {lines} contradicts fairness in each run, so a bug there would pass"
    advice = f"remove the assumption, or `fair` from {join_words(both)}"
    return note_text(Note(fact, advice))


def without_excluded_fairness(spec: ir.Spec, name: str) -> ir.Spec:
    """Return the spec with one liveness property, in which the steps that this excludes are not fair.

    It has all fair runs of the original, and also those that stay in a stuck state. So if the property holds there,
    the contradiction hides no bug. The converse is false: a correct design may need such a step once after each loss.
    """
    (property_,) = (each for each in spec.liveness if each.name == name)
    actions = tuple(replace(a, fairness=None) if a.qualified in property_.excluded else a for a in spec.actions)
    return replace(spec, actions=actions, liveness=(property_,), rankings=())


def with_excluded_steps_slow(spec: ir.Spec, name: str) -> ir.Spec | None:
    """Return the spec with one liveness property, in which the fair steps that this excludes are slow instead.

    They stay fair and never end, so each state has a fair run, and one that is stuck for good retries forever. Thus if
    the property holds on all runs, only a bound has kept the state stuck. Returns None if the steps cannot be slow,
    or if another assumption could exclude these retries.
    """
    (property_,) = (each for each in spec.liveness if each.name == name)
    both = _excluded_fair_steps(spec, property_)
    if (
        any((property_.assumed, property_.assumed_of_steps, property_.recurring, property_.slow))
        or any(network.synchronous for network in spec.networks)
        or any(a.kind not in ("action", "timeout", "on") or a.origin for a in spec.actions if a.qualified in both)
    ):
        return None
    excluded = tuple(step for step in property_.excluded if step not in both)
    slow = tuple(ir.SlowStep(step, None, property_.span) for step in both)
    return replace(spec, liveness=(replace(property_, excluded=excluded, slow=slow),), rankings=())


def dead_end_note(runs: FairRuns, interpreter: Interpreter, property_: ir.Liveness) -> str:
    """Return a sentence about a state with a pending goal that the assumptions exclude for good, or an empty text."""
    actions = interpreter.spec.actions
    fair = (action for action in actions if action.fairness and action.origin is not ir.Origin.TURNS)
    if not property_.assumed and not any(action.qualified in property_.excluded for action in fair):
        return ""  # a fair run goes on from each state
    if any(map(is_recurrence_action, actions)) and runs.bound_disables_fair_step():
        return ""  # a step that is assumed to recur cannot do so within the bounds
    where = _describe_dead_end(runs, interpreter, RunQuery(property_, None))
    return where and gap_note(
        f"warning: {property_.name} says nothing about a reachable state in which its goal is pending, so a bug there "
        f"would pass: {where}, no fair run satisfies its assumptions"
    )


def _excluded_fair_steps(spec: ir.Spec, property_: ir.Liveness) -> list[str]:
    declared = (a for a in spec.actions if not is_recurrence_action(a) and a.origin is not ir.Origin.TURNS)
    fair = {action.qualified for action in declared if action.fairness}
    return [name for name in property_.excluded if name in fair]


def _describe_dead_end(runs: FairRuns, interpreter: Interpreter, query: RunQuery) -> str:
    """Return the steps to a dead end in which the goal of some clause is pending, or an empty text."""
    if runs.dead_end(query) is None:
        return ""
    paths = (runs.dead_end(replace(query, clause=clause)) for clause in query.property_.clauses)
    if (path := next(filter(None, paths), None)) is None:
        return ""
    run, actions = Run.from_states(interpreter, path), interpreter.spec.actions
    names = [
        step_name(interpreter, run.start, step) for step in run.steps if not is_recurrence_action(actions[step.action])
    ]
    shown = names if len(names) <= _MAX_STEPS else [f"{len(names) - _MAX_STEPS} steps", *names[-_MAX_STEPS:]]
    return f"after {', '.join(shown)}" if shown else "in an initial state"
