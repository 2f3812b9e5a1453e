"""The goals of `generate` beyond paths: conditions, their cases, crashes, written scenarios and saved runs."""

import json
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.language.load import load_source
from quorate.scenarios.documents import to_json
from quorate.scenarios.generation import Scenarios, generate, generate_all
from quorate.search.walks import Walks
from quorate.source import Source

from tests.edits import replaced
from tests.tla.importing import written

VOTER = """
spec Votes
sort Candidate
order Term from zero
message Ask(term: Term) from Candidate to Voter
message Granted from Voter to Candidate
network lossy, duplicating, reordering
role Candidate
    action ask(t in Term)
        send Ask(t) to Voter
single role Voter
    fault crash
    durable term: Term = zero
    durable vote: Candidate? = none
    on Ask(m)
        if m.term > term
            term := m.term
            vote := none
        if m.term == term and vote == none
            vote := m.from
            send Granted to each c in Candidate
step VoteStays
    old(Voter.vote) != none and old(Voter.term) == Voter.term => Voter.vote == old(Voter.vote)
instance small
    Candidate = 2
    Term = 2
    scenario VoteSurvives
        c1 ask(t: 0)
        Voter on Ask
        Voter crashes
        assert Voter.vote == c1
"""
BUGS = ("votes_twice", "equal_term_is_new", "vote_not_saved", "term_not_saved")


def follows(steps, bug):
    term, vote = 0, None
    for step in steps:
        if step["action"] == "crash":
            term, vote = 0 if bug == "term_not_saved" else term, None if bug == "vote_not_saved" else vote
        elif step["action"] == "on Ask":
            asked = step["received"]["fields"]["term"]
            if asked > term or (asked == term and bug == "equal_term_is_new"):
                term, vote = asked, None
            if asked == term and (vote is None or bug == "votes_twice"):
                vote = step["received"]["from"]
        if step["node"] == "Voter" and step["after"] != {"term": term, "vote": vote}:
            return False
    return True


def suite_of(text, states=1000):
    spec = load_source(Source("x.spec", text)).spec
    suite = generate(spec, spec.instances[0], states)
    return suite, to_json(Scenarios(spec, (suite,)))["instances"][0]["scenarios"]


def steps_for(scenarios, goal):
    (steps,) = (each["steps"] for each in scenarios if goal in each["covers"])
    return steps


@pytest.fixture(scope="module")
def votes():
    return suite_of(VOTER)


@pytest.fixture
def generated(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def generated(*arguments, code=0):
        Path("out.json").unlink(missing_ok=True)
        assert run(["generate", *map(str, arguments), "-o", "out.json"]) == code
        return json.loads(Path("out.json").read_text()) if Path("out.json").exists() else None

    return generated


def test_the_goals_find_each_bug_of_a_voter(votes):
    assert [bug for bug in (None, *BUGS) if all(follows(each["steps"], bug) for each in votes[1])] == [None]


@pytest.mark.parametrize("field", ["term", "vote"])
def test_a_crash_follows_the_change_of_each_durable_field(votes, field):
    _, change, crash, *_ = steps_for(votes[1], f"crash after Voter.on Ask changes {field}")
    assert change["after"][field] and crash["action"] == "crash" and crash["after"] == change["after"]


def test_only_a_complete_search_shows_that_a_condition_is_never_the_only_false_one(votes):
    suite, _ = votes
    only_old_term = "condition Voter.on Ask: only `m.term == term` is false"  # a new term always gets a vote
    assert suite.exhausted and only_old_term in map(str, suite.missed)
    assert steps_for(votes[1], "condition Voter.on Ask: only `vote == none` is false")


def test_a_written_scenario_keeps_its_steps(votes):
    steps = steps_for(votes[1], "scenario VoteSurvives")
    assert [(x["node"], x["action"]) for x in steps[:3]] == [("c1", "ask"), ("Voter", "on Ask"), ("Voter", "crash")]


def test_an_instance_without_crashes_has_no_goal_for_one():
    suite, scenarios = suite_of(replaced(VOTER, ("Term = 2", "Term = 2\n    crashes <= 0")))
    assert [goal for goal in suite.missed if goal.kind == "crash"] == []
    assert [*map(str, suite.unfit)] == ["scenario VoteSurvives"]
    assert steps_for(scenarios, "border crashes <= 0") and "crash" not in {
        x["action"] for s in scenarios for x in s["steps"]
    }


@pytest.mark.slow
def test_a_broadcast_is_in_the_order_of_the_nodes():
    _, scenarios = suite_of(replaced(VOTER, ("Candidate = 2", "Candidate = 4")), 100_000)
    sent = (step["sent"] for each in scenarios for step in each["steps"] if step["node"] == "Voter")
    assert {tuple(message["to"] for message in each) for each in sent} == {(), ("c0", "c1", "c2", "c3")}


PARTIAL = """
spec Partial
order Pos from zero
state last: Pos? = none
state log: Seq[Pos, Bool] = []
action put(p in Pos)
    pick b in Bool
    if p != zero and p.prev == length(log) and b
        log := append(log, b)
    elif last != none and the last < p and p <= length(log) and log[p]
        last := none
    else
        last := p
instance i
    Pos = 3
"""


def test_a_part_that_keeps_later_ones_defined_can_be_the_only_false_one():
    suite, scenarios = suite_of(PARTIAL)
    assert suite.exhausted and [*map(str, suite.missed)] == ["condition put: only `log[p]` is false"]
    assert steps_for(scenarios, "condition put: only `p != zero` is false")[0]["args"]["p"] == 0
    assert steps_for(scenarios, "condition put: only `b` is false")[0]["args"] == {"p": 1, "b": False}


def test_no_goal_is_unreachable_after_an_undefined_step():
    suite, _ = suite_of(replaced(PARTIAL, ("p != zero and p.prev", "p.prev")))
    assert suite.missed and not suite.exhausted


@pytest.mark.slow
def test_a_counterexample_becomes_a_test_of_the_repaired_spec(generated, capfd):
    Path("x.spec").write_text(replaced(VOTER, (" and vote == none", ""), ("        assert Voter.vote == c1\n", "")))
    assert run(["check", "x.spec", "--json=run.json"]) == 1
    Path("x.spec").write_text(VOTER)
    (scenario,) = generated("x.spec", "--from", "run.json")["instances"][0]["scenarios"]
    assert scenario["covers"] == ["saved run for VoteStays"]
    assert follows(scenario["steps"], None) and not follows(scenario["steps"], "votes_twice")
    Path("x.spec").write_text(replaced(VOTER, ("    on Ask(m)\n", "    on Ask(m)\n        require vote == none\n")))
    assert generated("x.spec", "--from", "run.json", code=2) is None
    assert "step 4, `Voter on Ask" in capfd.readouterr().err


@pytest.mark.slow
@pytest.mark.compiler
def test_a_counterexample_of_a_module_becomes_a_test(generated, tmp_path, capfd):
    text = "VARIABLE x\nInit == x = {}\nUp == x < {} /\\ x' = x + 1\nNext == Up\nLow == x < 3\n-- INVARIANT Low"
    path = written(tmp_path, text.format(0, 5))
    assert run(["check", str(path), "--json=run.json"]) == 1
    (scenario,) = generated(path, "--from", "run.json")["instances"][0]["scenarios"]
    assert [step["after"]["x"] for step in scenario["steps"]] == [1, 2, 3]
    generated(written(tmp_path, text.format(0, 2)), "--from", "run.json", code=2)
    assert "step 3, `Up`, is not enabled" in capfd.readouterr().err
    generated(written(tmp_path, text.format(1, 5)), "--from", "run.json", code=2)
    assert "no initial state has its value of `x`" in capfd.readouterr().err


STAGES = """
spec Stages
single role Node
    fault crash
    volatile stage: 0..12 = 0
    action advance
        require stage < 12
        stage := stage + 1
    action poll
        skip
instance i
"""


def test_most_walks_get_past_crashes_and_idle_steps():
    spec = load_source(Source("x.spec", STAGES)).spec
    (suite,) = generate_all(spec, spec.instances, 100, walks=Walks(20, 40)).suites
    walks = [run for run in suite.scenarios if run.covers[0].kind == "walk"]
    assert sum(any(state[0] == (12,) for state in run.states) for run in walks) > 10
