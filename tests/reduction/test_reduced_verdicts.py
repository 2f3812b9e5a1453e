"""The reduced engine as users see it: its verdicts, its counterexamples, and when it is chosen."""

import json
from pathlib import Path

import pytest
import quorate
from quorate.cli import run
from quorate.report.formats.json import read_document
from quorate.search.answer import End
from quorate.search.engine import empty_answer
from quorate.verdict import Assurance, Outcome, Status

from tests.edits import replaced
from tests.search.exploring import result

pytestmark = pytest.mark.compiler

SET = "lossy, duplicating, reordering"
VOTING = f"""spec Voting
sort Node
order Term from zero
message Ask(term: Term) from Node to Node
message Vote(term: Term) from Node to Node
network {SET}
role Node
    durable term: Term = zero
    volatile votes: Set[Node] = {{}}
    timeout start
        term := term.next
        votes := {{}}
    action ask(n in Node)
        require term != zero and n != self
        send Ask(term) to n
    on Ask(m)
        require m.term >= term
        term := m.term
        send Vote(term) to m.from
    on Vote(m)
        require m.term == term
        votes := votes union {{m.from}}
    action resign
        require self in votes
        votes := {{}}
invariant VotersFollow
    forall a, b in Node: b in a.votes => zero < b.term
    forall a in Node: a in a.votes => a.term == zero
step TermsGrow
    forall a in Node: old(a.term) <= a.term
reachable TwoVotes
    exists a in Node: size(a.votes) == 2
instance three
    Node = 3
    Term = 2
"""
WRONG = replaced(
    VOTING, ("instance three", "invariant OneVote\n    forall a in Node: size(a.votes) < 2\ninstance three")
)


def printed(text: str, tmp_path: Path, capsys: pytest.CaptureFixture[str], *arguments: str) -> tuple[int, str]:
    (tmp_path / "voting.spec").write_text(text)
    code = run([*arguments, str(tmp_path / "voting.spec")])
    captured = capsys.readouterr()
    return code, " ".join((captured.out + captured.err).split())


def test_the_report_says_what_is_covered_and_what_is_not(tmp_path, capsys, monkeypatch) -> None:
    monkeypatch.setattr("quorate.check.portfolio.follow_up._may_follow_up", lambda *_: False)
    files = {option: tmp_path / f"report.{option}" for option in ("json", "html", "junit")}
    outputs = [word for option, path in files.items() for word in (f"--{option}", str(path))]
    may_stop = replaced(
        VOTING, ("timeout start\n", "timeout start\n        require term == zero or term.prev == zero\n")
    )
    code, text = printed(may_stop, tmp_path, capsys, "check", "--engine", "reduced", *outputs)
    assert code == 4
    assert "unknown: not fully checked: deadlocks" in text and "in every reachable state, covered by" in text
    assert "never taken: Node.resign" in text
    assert "the bound of Term disabled steps; runs that need more than 2 are not covered" in text
    assert "vacuous: the left side of `a in a.votes => a.term == zero`" in text
    for output in (text, files["html"].read_text(), files["junit"].read_text()):
        assert "reduced state" in output and output.count("states") == output.count("reduced states")
    (verdict,) = read_document(json.loads(files["json"].read_text()))
    assert verdict.census.reduced and "Deadlock" not in [p.name for p in verdict.properties]


def test_a_counterexample_has_only_the_steps_that_matter() -> None:
    verdict = quorate.loads(WRONG).check(engine="reduced")
    actions = sorted(step.action for step in result(verdict, "OneVote").trace.steps)
    assert actions == sorted(["Node.start", *["Node.ask", "Node.on Ask", "Node.on Vote"] * 2])
    assert "the search is reduced, so a shorter run may exist" in quorate.as_text(verdict)


@pytest.mark.parametrize("line", ["expect states 5", "allow deadlock"])
def test_a_count_and_liveness_stay_undecided(line: str) -> None:
    live = "liveness Starts\n    eventually exists a in Node: a.term != zero\n" * (line == "allow deadlock")
    verdict = quorate.loads(replaced(VOTING, ("instance", f"{live}instance")) + f"    {line}\n").check(engine="reduced")
    assert verdict.outcome is Outcome.UNKNOWN and result(verdict, "VotersFollow").status is Status.HOLDS


@pytest.mark.parametrize("limit", [{"timeout": 1e-6}, {"memory": 1}])
def test_a_search_that_is_cut_short_says_so(limit: dict[str, float]) -> None:
    verdict = quorate.loads(VOTING).check(engine="reduced", sizes={"Node": 4, "Term": 8}, **limit)
    assert verdict.outcome is Outcome.BUDGET and result(verdict, "VotersFollow").status is Status.UNKNOWN


@pytest.mark.parametrize(("option", "reason"), [("--depth=3", "`--depth` does not work"), ("--disk=d", "`--disk`")])
def test_an_option_that_cannot_work_is_refused(option: str, reason: str, tmp_path: Path, capsys, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)
    code, text = printed(VOTING, tmp_path, capsys, "check", "--engine", "reduced", option)
    assert code == 2 and reason in text


# --- wider networks


@pytest.mark.slow
def test_a_violation_counts_only_within_the_limit_on_messages() -> None:
    spec = quorate.loads(WRONG)
    within, beyond = (spec.check(engine="reduced", sizes={"messages": most}, stop_at_first=False) for most in (4, 3))
    assert [result(verdict, "OneVote").status for verdict in (within, beyond)] == [Status.VIOLATED, Status.HOLDS]
    assert "without the limit messages <= 4" in " ".join(within.notes)


QUEUE = """spec Queue
sort Node
message Number(value: 0..3) from Node to Node
network fifo
role Node
    durable count: 0..3 = 0
    durable last: 0..3 = 0
    durable sorted: Bool = true
    action emit(n in Node)
        require count < 3
        count := count + 1
        send Number(count) to n
    on Number(m)
        sorted := sorted and last < m.value
        last := m.value
invariant Sorted
    forall n in Node: n.sorted
invariant Sent
    forall n in Node: n.last <= n.count
invariant Low
    forall n in Node: n.last < 3
instance one
    Node = 1
"""


def test_a_violation_counts_only_if_it_is_possible_with_queues(monkeypatch: pytest.MonkeyPatch) -> None:
    """The plain search, which would settle such a small instance, gives up here."""
    monkeypatch.setattr("quorate.reduction.engine.plain_search", lambda problem, *_: empty_answer(problem, End.STATES))
    verdict = quorate.loads(QUEUE).check(engine="reduced", stop_at_first=False)
    statuses = {p.name: p.status for p in verdict.properties}
    assert statuses == {"Sorted": Status.UNKNOWN, "Sent": Status.HOLDS, "Low": Status.VIOLATED}
    received = [step.received for step in result(verdict, "Low").trace.steps if step.received]
    assert [dict(message.fields)["value"] for message in received] == [1, 2, 3]
    stopped = quorate.loads(replaced(QUEUE, ("n.last < 3", "true"))).check(engine="reduced")
    assert stopped.outcome is Outcome.UNKNOWN and "Sorted does not fit the declared network" in stopped.reason


CLOCK = "state time: 0..20 = 0\naction tick\n    require time < 20\n    time := time + 1\n"


def test_a_complete_plain_search_decides_after_a_run_that_does_not_fit() -> None:
    """The run is found early, because the clock leaves the reduced search much more to do."""
    text = replaced(QUEUE, ("n.last < 3", "time <= 20"), ("role Node", CLOCK + "role Node"))
    spec = quorate.loads(text + "    allow deadlock\n")
    verdict, plain = spec.check(engine="reduced"), spec.check(engine="interpreter")
    assert verdict.assurance is Assurance.EXHAUSTIVE and {p.status for p in verdict.properties} == {Status.HOLDS}
    assert (verdict.census.states, verdict.census.actions) == (plain.census.states, plain.census.actions)
    assert not verdict.census.reduced and "a plain search decided" in verdict.notes[0]


def test_a_hunt_looks_for_a_violation_that_cannot_be_replayed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("quorate.reduction.engine.plain_search", lambda problem, *_: empty_answer(problem, End.STATES))
    monkeypatch.setattr("quorate.reduction.engine.replay_on_declared", lambda *_: None)
    verdict = quorate.loads(QUEUE).check(engine="reduced", stop_at_first=False)
    assert [result(verdict, name).status for name in ("Low", "Sorted")] == [Status.VIOLATED, Status.UNKNOWN]


def test_a_deadlock_check_that_the_instance_names_is_undecided() -> None:
    verdict = quorate.loads(QUEUE + "    check Sent, Deadlock\n").check(engine="reduced")
    assert verdict.outcome is Outcome.UNKNOWN
    assert [(p.name, p.status) for p in verdict.properties] == [("Sent", Status.HOLDS), ("Deadlock", Status.UNKNOWN)]


def test_rounds_are_refused() -> None:
    with pytest.raises(quorate.SpecError, match="does not support a `synchronous` network"):
        quorate.load(Path(__file__).parents[2] / "specs" / "byzantine_generals.spec").check("three", engine="reduced")


# --- the choice of the engine


def test_an_instance_selects_its_engine(tmp_path: Path, capsys: pytest.CaptureFixture[str], monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)
    text = VOTING + "    engine reduced\n"
    spec = quorate.loads(text)
    assert spec.check().engine == "reduced"
    assert spec.check(engine="interpreter", depth=2).engine == spec.check(depth=2).engine == "interpreter"
    code, output = printed(text, tmp_path, capsys, "ci", "--no-cache")
    assert code == 0 and "reduced states" in output


ONCE = """spec Once
sort N
message M from N to N
network reordering
role N
    durable has_sent: Bool = false
    durable got: 0..2 = 0
    action go(n in N)
        require not has_sent and n != self
        has_sent := true
        send M to n
    on M
        got := min(got + 1, 2)
invariant AtMostOnce
    forall n in N: n.got < 2
instance i
    N = 2
"""


@pytest.mark.parametrize("options", [(), ("--continue",)])
def test_a_plain_search_that_decides_leaves_deadlocks_to_the_follow_up(options, tmp_path, capsys):
    code, text = printed(ONCE, tmp_path, capsys, "check", "--engine", "reduced", *options)
    assert code == 1 and "Deadlock after 4 steps" in text and "reduced holds in all 6 states" in text
    assert "so a plain search decided" in text and "allows more runs" not in text


def test_the_headline_names_an_expectation_that_is_not_decided(tmp_path, capsys):
    code, text = printed(
        ONCE + "    expect violated Deadlock\n", tmp_path, capsys, "check", "--engine", "reduced", "-q"
    )
    assert code == 4 and "unknown: not decided: deadlocks, expect violated Deadlock; " in text


VOTERS = """spec Voters
order Node
message Vote() from Node to Node
network lossy, duplicating, reordering
role Node
    durable voted: Bool = false
    durable got: Bool = false
    action vote
        require not voted
        voted := true
        send Vote() to self
    on Vote(m)
        got := true
define waiting = size({{n in Node | n.voted and not n.got}})
{kind} Known
    waiting < 1 / (14 - waiting) + 2
instance only
    Node = 14
    allow deadlock
"""


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["invariant", "lemma", "step"])
def test_a_violation_in_the_last_state_does_not_hide_that_its_property_is_undefined_elsewhere(kind):
    verdict = quorate.loads(VOTERS.format(kind=kind)).check(engine="reduced", threads=1)
    assert any(p.is_error for p in verdict.properties) and verdict.error_free is None
