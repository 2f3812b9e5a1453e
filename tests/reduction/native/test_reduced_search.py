"""The search over nodes and inboxes, against all states that the interpreter reaches."""

import re
import signal
import subprocess
from dataclasses import replace
from functools import cache

import pytest
from quorate.interpret.evaluation_errors import CutOff, EvaluationError
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import CutStep, EnabledStep, Interpreter
from quorate.interpret.replay import trace_from_states
from quorate.language.load import load_source
from quorate.language.passes.pipelines import prepare_for_instance
from quorate.native import build
from quorate.reduction.native import library
from quorate.reduction.native.engine import search
from quorate.reduction.native.task import Reductions
from quorate.reduction.split import split
from quorate.search.answer import ERROR, End
from quorate.search.capabilities import Unavailable
from quorate.search.options import Options
from quorate.search.problem import Problem, problem
from quorate.source import Source
from quorate.support.budget import Budget

from tests.edits import replaced
from tests.processes import interruptible

pytestmark = pytest.mark.compiler

ELECTION = """
sort Node
order Term from zero
message Ask(term: Term) from Node
message Answer(term: Term, yes: Bool) from Node to Node
network lossy, duplicating, reordering
role Node
    durable term: Term = zero
    volatile votes: Set[Node] = {}
    timeout stand
        term := term.next
        votes := {self}
        send Ask(term)
    on Ask(m)
        require m.from != self
        send Answer(max(term, m.term), term < m.term) to m.from
        if term < m.term
            term := m.term
            votes := {}
    on Answer(m)
        if m.yes and m.term == term and self in votes
            votes := votes union {m.from}
invariant OneWinner
    forall m, n in Node: m.term == n.term and size(m.votes) > 1 and size(n.votes) > 1 => m == n
invariant WinnerIsCurrent
    forall m, n in Node: size(m.votes) > 1 => n.term <= m.term
step TermsGrow
    forall n in Node: old(n.term) <= n.term
reachable Refused
    sent Answer(_, false)
instance small
    Node = 2
    Term = 4
    crashes <= 1
"""

# `Key` has no effect until the door is open, which no node can do alone. `Knock` is received later still.
LATE = """
sort Node
message Key() from Node
message Knock()
network lossy, duplicating, reordering
state time: 0..9 = 0
role Node
    durable open: Bool = false
    durable inside: Bool = false
    action give
        send Key()
        send Knock()
    on Key(m)
        require open and m.from != self
        inside := true
    on Knock(m)
        require inside
action unlock(n in Node)
    require time == 9
    n.open := true
action tick
    require time < 9
    time := time + 1
invariant SomeoneStaysOutside
    exists n in Node: not n.inside
instance small
    Node = 3
"""

COUNTERS = """
sort Node
role Node
    durable count: 0..3 = 0
    action up
        require count < 3
        count := count + 1
{}
instance small
    Node = 3
"""

SILENT = COUNTERS.format("""
invariant NoStaircase
    forall a, b, c in Node: a.count == 1 and b.count == 2 => c.count != 3
step NoOvertaking
    forall a, b in Node: old(a.count) == 2 and a.count == 3 => b.count != 1
reachable Apart
    exists n in Node: n.count == 3
    exists n in Node: n.count == 1
""")

IDLE = COUNTERS.format("""
    action rest
        require count == 2
step AlwaysMoves
    exists n in Node: old(n.count) < n.count
""")

NEVER_IDLE = COUNTERS.format("""
step AlwaysMoves
    exists n in Node: old(n.count) < n.count
""")

UNDEFINED = COUNTERS.format("""
    action too_far
        require count == 3
        count := count + 1
""")

# The world and the initial states differ, `Flood` needs more than a word, and one step sends more than a list holds.
WIDE = """
sort Node
constant first: Node
message Flood(number: 0..19, padding: Map[0..69, Bool]) from Node
network lossy, duplicating, reordering
role Node
    durable armed: Bool = any
    durable got: 0..2 = 0
    action flood
        require self == first
{}
    on Flood(m)
        require armed and m.number == 19 - got and got < 2
        pick step in 1..2 where got + step <= 2
        got := got + step
action disarm(a in Node, b in Node)
    require a.got == 2 and b.got == 1
    b.armed := false
reachable Disarmed
    exists n in Node: n.got == 1 and not n.armed
instance small
    Node = 2
""".format("\n".join(f"        send Flood({k}, [i in 0..69 -> i == {k}])" for k in range(20)))

SPECS = {"election": ELECTION, "late": LATE, "silent": SILENT, "idle": IDLE, "never idle": NEVER_IDLE}
SPECS |= {"undefined": UNDEFINED, "wide": WIDE}
ALONE = [Reductions.NONE, *Reductions, Reductions.ALL]


@cache
def problem_of(text: str, *, stop: bool = False) -> Problem:
    spec = load_source(Source("test.spec", "spec Test\n" + text)).spec
    interpreter = Interpreter(instantiate(prepare_for_instance(spec, spec.instances[0]), spec.instances[0]))
    return problem(interpreter, Options(deadlock=False, stop_at_first=stop))


def shows(question: Problem, subject: int, before, after) -> bool:
    goal = question.goals[subject]
    if goal.kind == "step" and before is None:
        return False
    try:
        return question.interpreter.holds(goal.clauses, after, before) is not goal.is_violation
    except CutOff, EvaluationError:
        return False


@cache
def expected(text: str):
    """The number of states, their variables, the subjects that occur, the actions taken, and the bounds reached."""
    question = problem_of(text)
    interpreter, goals = question.interpreter, range(len(question.goals))
    todo = [*interpreter.initial()]
    states, taken, bounds = set(todo), set(), set()
    subjects = {i for state in todo for i in goals if shows(question, i, None, state)}
    for state in todo:
        for step in interpreter.steps(state):
            if isinstance(step, EnabledStep):
                taken.add(step.action)
                subjects |= {i for i in goals if i not in subjects and shows(question, i, state, step.state)}
                todo += [step.state] * (step.state not in states)
                states.add(step.state)
            elif isinstance(step, CutStep):
                bounds.add(step.bound)
            else:
                subjects.add(ERROR)
    sent = {i for i, variable in enumerate(interpreter.spec.variables) if variable.kind == "sent"}
    variables = {tuple(frozenset() if i in sent else x for i, x in enumerate(state)) for state in states}
    return len(states), variables, subjects, taken, bounds


def with_lowest_counters(question: Problem, states):
    """The states that differ from no other one only by a higher counter of a limit."""
    counters = [i for i, variable in enumerate(question.interpreter.spec.variables) if variable.kind == "limit"]
    return {s for s in states if not any((*s[:i], n, *s[i + 1 :]) in states for i in counters for n in range(s[i]))}


def searched(text: str, reductions=Reductions.ALL, progress=None, *, stop=False, **options):
    question = problem_of(text, stop=stop)
    options = Options(**{"threads": 1, **options})
    return search(question, split(question), options, progress, reductions=reductions, census=True)


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("reductions", ALONE, ids=lambda each: each.name)
@pytest.mark.parametrize(
    "name", [pytest.param(name, marks=pytest.mark.slow if name in ("election", "wide") else ()) for name in SPECS]
)
def test_no_reduction_loses_or_invents_anything(name, reductions):
    question, result = problem_of(SPECS[name]), searched(SPECS[name], reductions)
    _, variables, subjects, taken, bounds = expected(SPECS[name])
    assert result.end is End.COMPLETE
    needed = with_lowest_counters(question, variables) if Reductions.SUBSUMPTION in reductions else variables
    assert needed <= result.combinations <= variables
    assert {found.subject for found in result.found} == subjects
    assert {i for i, occurs in enumerate(result.taken) if occurs} == taken
    assert result.bounds == bounds
    for found in (found for found in result.found if found.run):
        trace_from_states(question.interpreter, found.run)
        before, last = (None, *found.run)[-2:]
        if found.subject == ERROR:
            assert not all(isinstance(step, EnabledStep | CutStep) for step in question.interpreter.steps(last))
        else:
            assert shows(question, found.subject, before, last)


@pytest.mark.slow
def test_the_specs_have_the_findings_that_they_were_written_for():
    def names(text):
        goals = problem_of(text).goals
        return {"fault" if i == ERROR else goals[i].name for i in expected(text)[2] if goals[i].kind != "probe"}

    assert names(ELECTION) == {"WinnerIsCurrent", "Refused"}
    assert names(LATE) == {"SomeoneStaysOutside"}
    assert names(SILENT) == {"NoStaircase", "NoOvertaking", "Apart"}
    assert (names(IDLE), names(NEVER_IDLE)) == ({"AlwaysMoves"}, set())
    assert names(WIDE) == {"Disarmed"}


@pytest.mark.slow
def test_each_reduction_saves_states():
    plain, *alone, together = (searched(ELECTION, reductions).expanded for reductions in ALONE)
    assert plain == expected(ELECTION)[0]
    assert together < min(alone) <= max(alone) < plain


@pytest.mark.slow
def test_threads_find_the_same():
    larger = replaced(ELECTION, ("Node = 2", "Node = 3"), ("Term = 4", "Term = 6"))
    one, several = searched(larger), searched(larger, threads=4)
    assert one.expanded > 500  # small searches use one thread
    lowest = [with_lowest_counters(problem_of(larger), each.combinations) for each in (one, several)]
    assert (several.end, lowest[1], several.taken) == (End.COMPLETE, lowest[0], one.taken)
    assert {found.subject for found in several.found} == {found.subject for found in one.found}


def test_a_violation_ends_the_search():
    result = searched(ELECTION, stop=True)
    assert result.end is End.FOUND
    assert result.expanded < searched(ELECTION).expanded


ENDLESS = replaced(ELECTION, ("Node = 2", "Node = 4"), ("Term = 4", "Term = 9"))


@pytest.mark.parametrize(
    ("limit", "end"),
    [({"states": 100}, End.STATES), ({"budget": Budget(0)}, End.TIME), ({"budget": Budget(memory=1)}, End.MEMORY)],
)
def test_a_limit_ends_the_search(limit, end):
    result = searched(ENDLESS, threads=2, **limit)
    assert (result.end, result.combinations) == (end, frozenset())


def test_a_violation_is_kept_if_a_limit_ends_the_search():
    result = searched(ENDLESS, states=100)
    assert "WinnerIsCurrent" in {problem_of(ENDLESS).goals[found.subject].name for found in result.found if found.run}


def test_ctrl_c_ends_the_search():
    with interruptible():
        result = searched(ENDLESS, progress=lambda _: signal.raise_signal(signal.SIGINT), threads=2)
    assert result.end is End.INTERRUPTED


def test_too_many_nodes_are_refused():
    with pytest.raises(Unavailable, match="more than 63 nodes"):
        searched(replaced(UNDEFINED, ("Node = 3", "Node = 64")))


@pytest.mark.costly
@pytest.mark.slow
def test_a_large_sort_is_permuted_in_part():
    question = problem_of(replaced(NEVER_IDLE, ("Node = 3", "Node = 12"), ("< 3", "< 1")))
    question = replace(question, goals=())
    result = search(question, split(question), Options(), reductions=Reductions.SYMMETRY)
    assert result.expanded == 8 * 2**5  # seven nodes are interchangeable, and five are not


def included_files(file):
    """The files of the reduced search that one of them includes."""
    names = re.findall(r'#include "(.*)"', file.read_text(encoding="utf-8"))
    return [path for name in names if (path := (file.parent / name).resolve()).exists()]


def test_the_search_and_each_of_its_parts_compile_alone_without_warnings():
    """A function that is not `static` needs a prototype, so a part's header has all that other parts can call."""
    flags = ["-Wall", "-Wextra", "-Wmissing-prototypes", "-Werror", "-fsyntax-only", f"-I{build.SOURCES}"]
    subprocess.run(
        [*build.find_compiler().command, *flags, library.SEARCH, *included_files(library.SEARCH)], check=True
    )


def test_each_part_of_the_search_includes_only_earlier_parts():
    folder = library.SOURCES.resolve()
    parts = [folder / "interface", folder / "data", folder / "worker"]
    parts += [file.with_suffix("") for file in included_files(library.SEARCH)]
    for file in folder.rglob("*.[ch]"):
        if file.name not in ("search.c", "adaptor.c", "note.h"):
            allowed = parts[: parts.index(file.with_suffix("")) + 1]
            assert set(included_files(file)) <= {part.with_suffix(".h") for part in allowed}, file.name
