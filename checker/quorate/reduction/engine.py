"""The reduced engine: over-approximates a problem, searches it with the kernel, and replays the findings on the
declared one.

The search is a form of decoupled search. The docstring of the package has the references.
"""

from collections.abc import Iterator
from dataclasses import replace

from quorate.interpret.runs import Run
from quorate.language.analyses import expanded_size
from quorate.native.engine import explore as plain_search
from quorate.reduction.counters import without_idle_counters
from quorate.reduction.cut_steps import has_cut_steps, is_covered, with_cut_steps
from quorate.reduction.dead_fields import with_dead_fields_reset
from quorate.reduction.deadlock import enabling_guesses
from quorate.reduction.links import with_working_links
from quorate.reduction.local_constraints import with_local_constraints
from quorate.reduction.native.engine import search
from quorate.reduction.native.task import ReducedResult, Reductions
from quorate.reduction.over_approximation import (
    describe_differences,
    over_approximate,
    with_repeated_lies,
    with_smaller_ghosts,
)
from quorate.reduction.runs import replay_on_declared, slice_run
from quorate.reduction.split import obstacle_notes, split
from quorate.reduction.switches import without_switches
from quorate.search.answer import ERROR, Answer, End, ReducedAnswer, SearchFinding
from quorate.search.capabilities import Unavailable
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.search.progress import OnProgress
from quorate.support.budget import Stopwatch

MAX_PLAIN_STATES = 5_000_000
"""The most states of the plain search for findings that could not be replayed, a few seconds of work."""

MAX_ROUNDS = 20
"""The most rounds of the hunt for those that are still open after it."""

_DECIDED_PLAINLY = (
    "the reduced search found a run that does not fit the declared network and limits, so a plain search decided"
)


def explore(
    problem: Problem, options: Options, progress: OnProgress = None, reductions: Reductions = Reductions.ALL
) -> Answer:
    """Solve a problem. The answer is reduced, unless a plain search decided. Raises Unavailable.

    It finds no deadlock, but may show that there is none. This must not cost the goals any states, so it tries one
    guess without messages, unless the deadlock check is all that the instance asks for.
    """
    if options.depth is not None:
        raise Unavailable("it does not know the depth of states, so `--depth` does not work")
    if problem.starts or problem.target is not None:
        raise Unavailable("it cannot be steered")
    if obstacle := expanded_size.expansion_obstacle(problem.interpreter.spec):
        raise Unavailable(obstacle)
    if options.symmetry is False:
        reductions &= ~Reductions.SYMMETRY
    clock, declared = Stopwatch(), replace(problem, deadlock=False)
    approximation = over_approximate(declared)
    is_all = not problem.goals and problem.interpreter.instance.decl.names_deadlock
    for guess in enabling_guesses(problem, approximation, with_messages=is_all) if problem.deadlock else ():
        asked = guess.add_probe_goal(declared, ends_search=is_all)
        searched = asked if approximation is declared else guess.add_probe_goal(approximation, ends_search=is_all)
        try:
            answer = guess.interpret_answer(problem, _solve(asked, searched, options, progress, reductions, clock))
        except Unavailable:  # perhaps only the guess cannot be compiled
            break
        if not is_all or answer.found or answer.preserves or answer.end not in (End.FOUND, End.COMPLETE):
            return answer
    return _solve(declared, approximation, options, progress, reductions, clock)


def _solve(
    problem: Problem,
    approximation: Problem,
    options: Options,
    progress: OnProgress,
    reductions: Reductions,
    clock: Stopwatch,
) -> Answer:

    def solved(declared: Problem, approximation: Problem) -> ReducedAnswer:
        approximation = with_dead_fields_reset(without_switches(approximation))
        searched = search(approximation, split(approximation), options, progress, reductions=reductions, clock=clock)
        return _build_answer(declared, approximation, searched, options)

    def with_cuts(answer: ReducedAnswer, approximation: Problem) -> ReducedAnswer:
        further = with_cut_steps(approximation)
        declared = further if approximation is problem else with_cut_steps(problem)
        return _with_cut_findings(problem, answer, solved(declared, further))

    def attempt(approximation: Problem) -> ReducedAnswer:
        approximation = without_idle_counters(approximation)
        answer = solved(problem, local := with_local_constraints(approximation))
        if answer.end is not End.COMPLETE or not has_cut_steps(answer):
            return answer
        if ERROR in answer.unconfirmed.union(each.subject for each in answer.found):
            return answer  # no property can hold now, and the second search could pass an undefined constraint
        both = with_cuts(answer, local)
        return (
            both
            if local is approximation or both.unconfirmed <= answer.unconfirmed
            else with_cuts(answer, approximation)
        )

    approximation = with_smaller_ghosts(approximation)
    answer = attempt(lenient := with_working_links(with_repeated_lies(approximation)))
    on_steps = {ERROR, *(subject for subject, goal in enumerate(problem.goals) if goal.kind == "step")}
    if answer.unconfirmed & on_steps and lenient is not approximation:  # it has more steps that change nothing
        answer = attempt(approximation)
    for settle in (_short_search, _short_hunt):
        if answer.unconfirmed and answer.end in (End.COMPLETE, End.FOUND):
            query = replace(problem, stop_on=frozenset(), enough=answer.unconfirmed, exact=False)
            plain = settle(query, options, progress)
            if plain.end is End.COMPLETE:
                return replace(plain, seconds=clock.seconds, notes=(_DECIDED_PLAINLY, *plain.notes))
            answer = _merge_plain_findings(answer, plain)
    return replace(answer, seconds=clock.seconds)


def _short_search(query: Problem, options: Options, progress: OnProgress) -> Answer:
    return plain_search(query, replace(options, states=MAX_PLAIN_STATES), progress)


def _short_hunt(query: Problem, options: Options, progress: OnProgress) -> Answer:
    """The answer of a short hunt. It can confirm a finding, but never shows that there is none."""
    from quorate.hunt import rounds  # few searches need it

    hunted = rounds.run_rounds(query, rounds.Hunt(rounds=MAX_ROUNDS), options, progress)
    return replace(hunted, end=End.STATES) if hunted.end is End.COMPLETE else hunted


def _merge_plain_findings(answer: ReducedAnswer, plain: Answer) -> ReducedAnswer:
    """The answer with the findings of a partial search of the declared problem for those that could not be replayed."""
    found = {each.subject: each for each in (*answer.found, *plain.found)}
    end = End.INTERRUPTED if plain.end is End.INTERRUPTED else answer.end
    return replace(answer, end=end, found=tuple(found.values()), unconfirmed=answer.unconfirmed - found.keys())


def _build_answer(problem: Problem, approximation: Problem, searched: ReducedResult, options: Options) -> ReducedAnswer:
    found = {each.subject: _replay_finding(problem, approximation, each, options) for each in searched.found}
    taken = {a.qualified for a, has in zip(approximation.interpreter.spec.actions, searched.taken, strict=True) if has}
    actions = problem.interpreter.spec.actions
    written = tuple(goal for goal in approximation.goals if goal.kind != "probe")
    return ReducedAnswer(
        end=searched.end,
        states=searched.stored,
        transitions=searched.transitions,
        depth=0,
        frontier=max(0, searched.stored - searched.expanded) if searched.end is not End.COMPLETE else 0,
        taken=tuple(int(action.qualified in taken) for action in actions),
        discovered=(0,) * len(actions),
        bounds=dict.fromkeys(searched.bounds, 1),
        found=tuple(sorted(filter(None, found.values()), key=lambda each: (len(each.run), each.subject))),
        notes=(*_approximation_notes(problem), *obstacle_notes(replace(approximation, goals=written))),
        symmetry=searched.symmetry,
        unconfirmed=frozenset(subject for subject, each in found.items() if each is None),
    )


def _with_cut_findings(problem: Problem, answer: ReducedAnswer, further: ReducedAnswer) -> ReducedAnswer:
    """The answer with the findings of the search that also takes the steps that a constraint cuts."""
    found = {each.subject: each for each in further.found if is_covered(problem, each)}
    found |= {each.subject: each for each in answer.found}
    unsettled = answer.unconfirmed | further.unconfirmed | {each.subject for each in further.found}
    return replace(answer, end=further.end, found=tuple(found.values()), unconfirmed=unsettled - found.keys())


def _replay_finding(
    problem: Problem, approximation: Problem, found: SearchFinding, options: Options
) -> SearchFinding | None:
    """The finding with a sliced run of the declared problem, or None if no such run is found."""
    if not found.run:
        return found
    run = slice_run(approximation, found.subject, Run.from_states(approximation.interpreter, found.run), options.budget)
    if approximation is not problem:
        declared = replay_on_declared(problem, found.subject, approximation.interpreter, run)
        if declared is None:
            return None
        run = slice_run(problem, found.subject, declared, options.budget)
    return SearchFinding(found.subject, run.states)


def _approximation_notes(problem: Problem) -> Iterator[str]:
    if changes := describe_differences(problem):
        yield (
            f"the search was {' and '.join(changes)}, which allows more runs. Each run that is shown is one of the "
            "instance as declared, but a vacuous implication or an action that is never taken can go unnoticed"
        )
