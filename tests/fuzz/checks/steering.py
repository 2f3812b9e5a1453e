"""Steered searches: the engines agree, each run follows the route, and no verdict claims that a property holds."""

from collections.abc import Iterator
from dataclasses import replace
from random import Random

from quorate.check.engines import engine
from quorate.check.steering.hunting import hunt_along
from quorate.check.steering.route import Route, follow_route
from quorate.check.steering.saved_runs import run_from_trace
from quorate.check.steering.waypoints import waypoints_from_texts
from quorate.hunt.rounds import Hunt
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import EnabledStep, Interpreter
from quorate.interpret.replay import trace_of_steps
from quorate.language.passes.pipelines import prepare_for_instance
from quorate.search.answer import ERROR, MAX_WITNESSES
from quorate.search.options import Options
from quorate.verdict import Assurance, MapValue, Status, Trace, Verdict, show

from tests.fuzz.case import Case, Finding

SAVED, STEPS = 1, 4
"""The steps of a random run that are saved, and all of its steps. The others give the waypoints."""


def steering_agrees(case: Case) -> Finding | None:
    """The interpreter and native code give the same verdict along a random run, and it fits that of a plain search."""
    walk = _walk(case)
    saved = replace(walk, states=walk.states[: SAVED + 1], steps=walk.steps[:SAVED])
    random = Random(case.text)
    clauses = [clause.span.text for p in case.spec.properties if p.kind == "invariant" for clause in p.clauses]
    waypoints = list(_waypoints(walk, random)) or [f"not ({random.choice(clauses or ['false'])})"]
    route = Route(run_from_trace(saved), waypoints_from_texts(waypoints))
    reference, comparable = _steered(case, route, "interpreter", symmetry=False)
    if wrong := _wrong(case, saved, reference):
        return Finding("steering", wrong, f"interpreter: {wrong}")
    symmetry = len(case.text) % 2 == 0
    native, _ = _steered(case, route, "plain", symmetry=symmetry)
    if wrong := _wrong(case, saved, native):
        return Finding("steering", wrong, f"native: {wrong}")
    if len(case.text) % 3 == 0:
        hunted = hunt_along(case.spec, case.decl, route, Hunt(rounds=2, steps=500), Options(threads=1))
        if wrong := _wrong(case, saved, hunted):
            return Finding("steering", wrong, f"hunt: {wrong}")
    expected, found = (_summary(each, counts=not symmetry) for each in (reference, native))
    if expected != found and not comparable:
        case.excuse("states of a waypoint were dropped, or an operation is undefined")
    elif expected != found:
        return Finding("steering", "engines", f"interpreter: {expected}\nnative: {found}")
    return None


def _walk(case: Case) -> Trace:
    interpreter, random = (
        Interpreter(instantiate(prepare_for_instance(case.spec, case.decl), case.decl)),
        Random(case.text),
    )
    start = state = random.choice(list(interpreter.initial()))
    taken = []
    for _ in range(STEPS):
        if steps := [
            each for each in interpreter.steps(state) if isinstance(each, EnabledStep) and each.state != state
        ]:
            taken.append(random.choice(steps))
            state = taken[-1].state
    return trace_of_steps(interpreter, start, taken)


def _waypoints(walk: Trace, random: Random) -> Iterator[str]:
    """For each step after the saved ones, a simple value that it has changed."""
    for before, after in zip(walk.states[SAVED:], walk.states[SAVED + 1 :], strict=False):
        changed = []
        for variable, old, new in zip(walk.variables, before, after, strict=True):
            if variable.role and isinstance(new, MapValue):
                for node, value in set(new.entries) - set(old.entries):
                    changed.append((f"{node}.{variable.short_name}", value))
                    changed.append((f"exists any_one in {variable.role}: any_one.{variable.short_name}", value))
            elif old != new:
                changed.append((variable.name, new))
        if simple := sorted(f"{name} == {show(value)}" for name, value in changed if isinstance(value, int | str)):
            yield random.choice(simple)


def _steered(case: Case, route: Route, name: str, *, symmetry: bool) -> tuple[Verdict, bool]:
    """The verdict, and whether it is the only right one: no states of a waypoint were dropped, and no fault was met."""
    answers = []

    def solve(*arguments):
        answers.append(engine(name).answer(*arguments))
        return answers[-1]

    options = Options(depth=2, stop_at_first=False, symmetry=symmetry, threads=2)
    verdict = follow_route(case.spec, case.decl, route, [solve], options)
    faulty = any(found.subject == ERROR for answer in answers for found in answer.found)
    return verdict, not faulty and all(len(answer.found) < MAX_WITNESSES for answer in answers)


def _wrong(case: Case, saved: Trace, verdict: Verdict) -> str:
    if verdict.assurance not in (Assurance.VIOLATED, Assurance.INCONCLUSIVE):
        return f"the verdict is {verdict.assurance.value}"
    plain = {p.name: p for p in case.written.verdict.properties}
    for p in verdict.properties:
        if p.status in (Status.HOLDS, Status.UNREACHED):
            return "a property is decided without a run"
        if p.trace is not None and p.trace.steps[: len(saved.steps)] != saved.steps[: len(p.trace.steps)]:
            return "a run does not begin with the saved one"
        if p.trace is not None and case.written.complete and (p.name not in plain or plain[p.name].trace is None):
            return "a plain search does not find the run"
    return ""


def _summary(verdict: Verdict, *, counts: bool) -> object:
    results = [(p.name, p.status) for p in verdict.properties]
    reached = [note for note in verdict.notes if note.startswith("waypoints reached")]
    return results, reached, verdict.reason, counts and verdict.census
