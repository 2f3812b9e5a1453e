"""The reduced engine: widens a problem, searches it with the kernel, and replays the findings on the declared one.

The search is a form of decoupled search. The docstring of the package has the references.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from quorate.interpret.runs import Run
from quorate.language.analyses import expanded_size
from quorate.native.engine import explore as plain_search
from quorate.reduction.counters import without_idle_counters
from quorate.reduction.cut_steps import has_cut_steps, is_covered, with_cut_steps
from quorate.reduction.dead_fields import with_dead_fields_reset
from quorate.reduction.deadlock import guesses
from quorate.reduction.links import with_working_links
from quorate.reduction.local_constraints import with_local_constraints
from quorate.reduction.native.engine import search
from quorate.reduction.native.task import Reductions, Searched
from quorate.reduction.runs import as_declared, sliced
from quorate.reduction.split import obstacles, split
from quorate.reduction.switches import without_switches
from quorate.reduction.widening import differences, widened, with_repeated_lies, with_smaller_ghosts
from quorate.search.answer import ERROR, Answer, End, Found
from quorate.search.engine import ReducedAnswer, Unavailable
from quorate.search.problem import Options, Problem
from quorate.search.progress import OnProgress
from quorate.support.budget import Stopwatch

MOST_PLAIN = 5_000_000
"""The most states of the plain search for findings that could not be replayed, a few seconds of work."""

MOST_ROUNDS = 20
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
    wider = widened(declared)
    is_all = not problem.goals and problem.interpreter.instance.decl.names_deadlock
    for guess in guesses(problem, wider, with_messages=is_all) if problem.deadlock else ():
        asked = guess.added_to(declared, ends_search=is_all)
        searched = asked if wider is declared else guess.added_to(wider, ends_search=is_all)
        try:
            answer = guess.concluded(problem, _solve(asked, searched, options, progress, reductions, clock))
        except Unavailable:  # perhaps only the guess cannot be compiled
            break
        if not is_all or answer.found or answer.preserves or answer.end not in (End.FOUND, End.COMPLETE):
            return answer
    return _solve(declared, wider, options, progress, reductions, clock)


def _solve(
    problem: Problem, wider: Problem, options: Options, progress: OnProgress, reductions: Reductions, clock: Stopwatch
) -> Answer:

    def solved(declared: Problem, wider: Problem) -> ReducedAnswer:
        wider = with_dead_fields_reset(without_switches(wider))
        searched = search(wider, split(wider), options, progress, reductions=reductions, clock=clock)
        return _answer(declared, wider, searched, options)

    def with_cuts(answer: ReducedAnswer, wider: Problem) -> ReducedAnswer:
        further = with_cut_steps(wider)
        declared = further if wider is problem else with_cut_steps(problem)
        return _with_cut_findings(problem, answer, solved(declared, further))

    def attempt(wider: Problem) -> ReducedAnswer:
        wider = without_idle_counters(wider)
        answer = solved(problem, local := with_local_constraints(wider))
        if answer.end is not End.COMPLETE or not has_cut_steps(answer):
            return answer
        if ERROR in answer.unconfirmed.union(each.subject for each in answer.found):
            return answer  # no property can hold now, and the second search could pass an undefined constraint
        both = with_cuts(answer, local)
        return both if local is wider or both.unconfirmed <= answer.unconfirmed else with_cuts(answer, wider)

    wider = with_smaller_ghosts(wider)
    answer = attempt(lenient := with_working_links(with_repeated_lies(wider)))
    on_steps = {ERROR, *(subject for subject, goal in enumerate(problem.goals) if goal.kind == "step")}
    if answer.unconfirmed & on_steps and lenient is not wider:  # it has more steps that change nothing
        answer = attempt(wider)
    for settle in (_short_search, _short_hunt):
        if answer.unconfirmed and answer.end in (End.COMPLETE, End.FOUND):
            question = replace(problem, stop_on=frozenset(), enough=answer.unconfirmed, exact=False)
            plain = settle(question, options, progress)
            if plain.end is End.COMPLETE:
                return replace(plain, seconds=clock.seconds, notes=(_DECIDED_PLAINLY, *plain.notes))
            answer = _settled(answer, plain)
    return replace(answer, seconds=clock.seconds)


def _short_search(question: Problem, options: Options, progress: OnProgress) -> Answer:
    return plain_search(question, replace(options, states=MOST_PLAIN), progress)


def _short_hunt(question: Problem, options: Options, progress: OnProgress) -> Answer:
    """The answer of a short hunt. It can confirm a finding, but never shows that there is none."""
    from quorate.hunt import rounds  # few searches need it

    hunted = rounds.run_rounds(question, rounds.Hunt(rounds=MOST_ROUNDS), options, progress)
    return replace(hunted, end=End.STATES) if hunted.end is End.COMPLETE else hunted


def _settled(answer: ReducedAnswer, plain: Answer) -> ReducedAnswer:
    """The answer with the findings of a partial search of the declared problem for those that could not be replayed."""
    found = {each.subject: each for each in (*answer.found, *plain.found)}
    end = End.INTERRUPTED if plain.end is End.INTERRUPTED else answer.end
    return replace(answer, end=end, found=tuple(found.values()), unconfirmed=answer.unconfirmed - found.keys())


def _answer(problem: Problem, wider: Problem, searched: Searched, options: Options) -> ReducedAnswer:
    found = {each.subject: _replayed(problem, wider, each, options) for each in searched.found}
    taken = {a.qualified for a, has in zip(wider.interpreter.spec.actions, searched.taken, strict=True) if has}
    actions, written = problem.interpreter.spec.actions, tuple(goal for goal in wider.goals if goal.kind != "probe")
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
        notes=(*_scope(problem), *obstacles(replace(wider, goals=written))),
        symmetry=searched.symmetry,
        unconfirmed=frozenset(subject for subject, each in found.items() if each is None),
    )


def _with_cut_findings(problem: Problem, answer: ReducedAnswer, further: ReducedAnswer) -> ReducedAnswer:
    """The answer with the findings of the search that also takes the steps that a constraint cuts."""
    found = {each.subject: each for each in further.found if is_covered(problem, each)}
    found |= {each.subject: each for each in answer.found}
    unsettled = answer.unconfirmed | further.unconfirmed | {each.subject for each in further.found}
    return replace(answer, end=further.end, found=tuple(found.values()), unconfirmed=unsettled - found.keys())


def _replayed(problem: Problem, wider: Problem, found: Found, options: Options) -> Found | None:
    """The finding with a sliced run of the declared problem, or None if no such run is found."""
    if not found.run:
        return found
    run = sliced(wider, found.subject, Run.from_states(wider.interpreter, found.run), options.budget)
    if wider is not problem:
        declared = as_declared(problem, found.subject, wider.interpreter, run)
        if declared is None:
            return None
        run = sliced(problem, found.subject, declared, options.budget)
    return Found(found.subject, run.states)


def _scope(problem: Problem) -> Iterator[str]:
    if changes := differences(problem):
        yield (
            f"the search was {' and '.join(changes)}, which allows more runs. Each run that is shown is one of the "
            "instance as declared, but a vacuous implication or an action that is never taken can go unnoticed"
        )
