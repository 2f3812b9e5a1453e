"""The outcome of a portfolio does not depend on which engine is the first by the clock."""

from dataclasses import replace
from itertools import permutations
from unittest.mock import patch

import pytest
import quorate
from quorate import engines
from quorate.explore.check import check
from quorate.explore.engine import UNREPEATABLE
from quorate.explore.interpreted.reference import INTERPRETER
from quorate.explore.liveness.endless.find import EndlessRuns
from quorate.explore.problem import Options
from quorate.explore.progress import Progress
from quorate.native import kernels
from quorate.native.build import BuildError
from quorate.portfolio import child
from quorate.portfolio.attempt import Pulse
from quorate.portfolio.members import HUNT, REDUCED, SERIAL, Question
from quorate.portfolio.race import Handicap
from quorate.support.budget import Budget
from quorate.verdict import Outcome

from tests.edits import replaced
from tests.explore.exploring import first, spec_of
from tests.explore.test_endless_runs import DUEL, NEXT
from tests.portfolio.portfolios import AtOnce, in_turns, late
from tests.portfolio.test_turns import COUNTER, FINDS, LOW, PROVES, verdict

FALSE = "invariant A\n    x < 3\ninvariant B\n    x < 4\ninvariant C\n    x < 5\ninvariant D\n    x < 6"
EVEN = Handicap(0, 1)


def finder(member, name, work):
    def solve(spec, decl, options, progress):
        options.count_work(work)
        return check(spec, replace(decl, only=(name,)), options)

    return replace(member, solve=solve, handicap=member.handicap and EVEN)


def plain_with(work):
    def explore(problem, options, progress):
        options.count_work(work)
        return INTERPRETER.answer(problem, options, None)

    return replace(INTERPRETER, explore=explore)


def named(found):
    return [p.kind if p.is_error else p.name for p in found.failures]


@pytest.mark.parametrize("works", list(permutations((1, 2, 3))))
def test_the_least_work_wins_in_each_order_of_turns(works):
    members = finder(HUNT, "B", works[1]), finder(SERIAL, "C", works[2]), finder(REDUCED, "D", 0)
    for plain in (plain_with(works[0]), late(plain_with(works[0]))):
        for order in (members, members[::-1]):
            found = verdict(FALSE, members=order, plain=plain)
            assert (named(found), found.cut, found.notes) == (["ABC"[works.index(1)]], "", ())


class Endless(AtOnce):
    def run(self, seconds):
        self.pulse = Pulse(work=self.pulse.work + 1)


def test_a_member_that_finds_nothing_only_catches_up():
    found = verdict(FALSE, members=(replace(HUNT, handicap=EVEN),) * 2, plain=plain_with(5), attempt=Endless)
    assert (named(found), found.notes) == (["A"], ())


def test_a_race_that_takes_too_long_keeps_the_violation(monkeypatch):
    monkeypatch.setattr(Budget, "extra", lambda *_: Budget(0))
    found = verdict(FALSE, members=(HUNT,), plain=plain_with(10**15), attempt=Endless)
    assert (named(found), found.notes) == (["A"], (UNREPEATABLE,))


def test_an_interrupt_of_the_race_keeps_the_violation():
    def interrupt(now: Progress):
        raise KeyboardInterrupt

    found = verdict(FALSE, members=(HUNT,), plain=plain_with(10**15), attempt=Endless, progress=interrupt)
    assert (named(found), found.outcome) == (["A"], Outcome.VIOLATED)


def test_a_missing_witness_does_not_hide_a_violation():
    found = verdict("reachable Never\n    x > 20", "check Never, Deadlock", plain=late(INTERPRETER))
    assert named(found) == ["Never", "Deadlock"]


def test_errors_after_the_last_expected_violation_are_open_whichever_engine_is_first():
    line = "allow deadlock\n    check Low\n    expect violated Low"
    whole = replace(PROVES, solve=lambda spec, decl, *_: check(spec, decl, Options(stop_at_first=False)))
    by_member, by_plain = verdict(LOW, line, members=(whole,)), verdict(LOW, line, members=(), plain=INTERPRETER)
    assert by_member.contributions and by_member.unchecked == by_plain.unchecked == ("no errors",)


def test_a_witness_of_the_hunt_does_not_hide_an_error():
    more = "reachable Early\n    20 / (20 - x) == 1"
    shallow = replace(FINDS, solve=lambda spec, decl, options, _: check(spec, decl, replace(options, depth=16)))
    assert named(verdict(more, members=(shallow, replace(PROVES, stages=REDUCED.stages)))) == ["undefined"]
    assert verdict(more, members=(shallow, replace(PROVES, stages=REDUCED.stages[:1]))).outcome is Outcome.BUDGET


@pytest.mark.parametrize(
    ("member", "line", "error"),
    [(REDUCED, "", "no luck"), (HUNT, "", "no luck"), (REDUCED, "constraint old(x) < x", "")],
)
def test_only_a_member_that_does_not_compile_has_an_error(member, line, error, tmp_path, monkeypatch):
    def fail(*_):
        raise BuildError("no luck")

    monkeypatch.setattr(kernels, "kept", fail)
    monkeypatch.setattr(child.signal, "signal", lambda *_: None)
    spec = quorate.loads(COUNTER.format("", line)).typed
    question = Question(member, spec, spec.instances[0], ("Small",), Options())
    (file := tmp_path / "question").write_bytes(child.pickle.dumps(question))
    assert child._Work(file).answer().error == error


SIDES = """spec Sides
state seen: Set[1..12] = {}
state side: Bool = any
action mark(i in 1..12)
    seen := seen union {i}
invariant Left
    not (side and size(seen) == 9)
invariant Right
    side or size(seen) != 9
instance i
    allow deadlock
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    "solve", [HUNT.solve, SERIAL.solve, lambda *arguments: check(*arguments, engine=engines.engine("native"))]
)
def test_the_work_and_the_violation_are_the_same_with_any_threads(solve):
    spec, results = quorate.loads(SIDES).typed, set()
    for threads in (1, 2, 5):
        work = []
        found = solve(spec, spec.instances[0], Options(threads=threads, count_work=work.append), None)
        results.add((max(work), found.seed, *named(found)))
    assert len(results) == 1 and found.failures


@pytest.mark.slow
def test_the_reduced_search_alone_reports_the_same_with_any_threads():
    first, *others = (quorate.loads(SIDES).check(engine="reduced", threads=threads) for threads in (1, 3, 8))
    assert first.failures and all(each.failures == first.failures for each in others)


def doubted(plain, more=""):
    """The verdict if only a member sees the run that may violate L."""
    spec = spec_of(replaced(DUEL, (NEXT, f"require size({{b in Ballot | b < highest}}) < 100\n    {NEXT}")) + more)
    doubt = check(spec, replace(first(spec), only=("L",)))
    member = replace(HUNT, solve=lambda *_: doubt, handicap=Handicap(5, 1))
    with patch.object(EndlessRuns, "find", return_value=None):
        return in_turns(spec, first(spec), Options(), plain, member)


def test_a_run_that_may_be_a_violation_ends_the_check():
    def explore(problem, options, progress):
        options.count_work(6)
        return late(INTERPRETER).answer(problem, options, progress)

    found = doubted(replace(INTERPRETER, explore=explore))
    assert (found.outcome, found.reason) == (
        Outcome.UNKNOWN,
        "the search ended with a run that may violate L (`--continue` searches on)",
    )
    assert found.doubts and found.census.frontier


def test_such_a_run_outweighs_holds_within_the_bounds():
    found = doubted(late(INTERPRETER))
    assert found.outcome is Outcome.UNKNOWN and found.doubts and not found.census.frontier


def test_a_violation_outweighs_such_a_run():
    assert named(doubted(late(plain_with(9)), "invariant Open\n    not chosen\n")) == ["Open"]
