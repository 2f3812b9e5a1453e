"""Counterexamples to induction show the sets and quorums that they depend on."""

import pytest
from quorate.prove.failures import counterexample
from quorate.prove.solver.grounding import Grounder
from quorate.verdict import InductionFailure, show

from tests.edits import replaced
from tests.prove.proving import verdict

TELLING = """spec Telling
sort Node
message Tell(known: Set[Node]) from Node to Node
network lossy, duplicating, reordering

role Node
    durable known: Set[Node] = {self}
    action tell(n in Node)
        send Tell(known) to n
    on Tell(m)
        known := m.known

invariant KnowsItself
    forall n in Node: n in n.known
"""

VOTING = """spec Voting
sort Node
quorum Quorum of Node
state votes: Set[Node] = {}
state decided: Bool = false

action vote(n in Node)
    require decided
    votes := votes union {n}

action decide
    require exists q in Quorum: q subset votes
    decided := true

invariant DecidedByAll
    decided => forall n in Node: n in votes
"""


def failure_of(text: str) -> InductionFailure:
    return next(o.failure for o in verdict(text).obligations if o.failure is not None)


# Regression: the set was shown as the number of the element that represents it: `sent Tell(0) from n0 to n1`.
def test_set_in_message_is_shown_by_its_elements() -> None:
    assert any("sent Tell({" in fact for fact in failure_of(TELLING).relevant)


# Regression: with two nodes, only a quorum that is not a majority enables the step, and it was not shown.
def test_counterexample_shows_its_quorums() -> None:
    failure = failure_of(VOTING)
    assert failure.sizes == (("Node", "2"),)
    assert [name for name, _ in failure.trace.constants] == ["Quorum"]


ALL_SETS = """spec AllSets
sort Node
state willing: Set[Node] = {}
state started: Bool = false
action start(group in Set[Node])
    require GUARD
    started := true
invariant Waiting
    not started
lemma NoGroup
    forall group in Set[Node]: group != {} => exists n in group: n not in willing
"""


def first_state(failure):
    return {v.name: show(value) for v, value in zip(failure.trace.variables, failure.trace.states[0], strict=True)}


def test_a_state_that_violates_a_lemma_about_all_sets_is_no_counterexample():
    found = verdict(replaced(ALL_SETS, ("GUARD", "group == {} and willing != {}")), timeout=0.2)
    assert not any(o.failure for o in found.obligations)


def test_a_counterexample_satisfies_a_lemma_about_all_sets():
    text = replaced(ALL_SETS, ("GUARD", "exists a, b in group: a != b"), ("n not in willing", "n in willing"))
    (broken,) = (o.failure for o in verdict(text).obligations if o.name == "Waiting by start")
    assert broken.sizes == (("Node", "2"),)
    assert first_state(broken)["willing"] == "{n0, n1}"


UNDEFINED = """spec Undefined
sort Node
state owner: Node? = none
state used: Bool = false
action use
    require GUARD
    used := true
invariant Unused
    not used
lemma Owned
    exists n in Node: the owner == n
"""


def test_no_premise_is_undefined_in_a_counterexample():
    def counterexample(guard):
        found = verdict(replaced(UNDEFINED, ("GUARD", guard)), timeout=0.2)
        return next(o.failure for o in found.obligations if o.name == "Unused by use")

    assert counterexample("owner == none") is None
    assert first_state(counterexample("true"))["owner"] == "n0"


NESTED_SUMS = """\
spec SlowShrinking
sort Node
message Pay(amount: 0..3, fee: 0..3, id: 0..3) from Node to Node
network lossy, duplicating, reordering
role Node
    action pay(p in Node, k in 0..3, f in 0..3, i in 0..3)
        send Pay(k, f, i) to p
invariant Small
    (sum m in sent Pay: sum o in sent Pay where o.id == m.id: o.amount + m.fee) <= 3
"""


@pytest.mark.costly
@pytest.mark.slow
def test_shrinking_keeps_to_the_limit_of_the_solver(monkeypatch):
    limits, limited = set(), Grounder.limit_work
    monkeypatch.setattr(Grounder, "limit_work", lambda self, seconds: limits.add(seconds) or limited(self, seconds))
    assert [p.name for p in verdict(NESTED_SUMS, timeout=1.0).violations] == ["Small"] and max(limits) == 1.0


FAILING = """spec Failing
sort Node
order Term from zero
enum Booking = unknown, booked, refused
state status: Map[Node, Map[Bool, Booking]] = [n in Node -> [b in Bool -> booked]]
state term: Map[Node, Term] = any
state owner: Node = any
state done: Set[Node] = {}
define is_booked(n in Node) = status[n][true] == booked
action finish(n in Node)
    require GUARD
    done := done union {n}
invariant Done
    forall n in done: CLAIM
"""


# Regression: the scope was shrunk until the type had one value, and then this value was not shown.
@pytest.mark.parametrize(
    ("guard", "claim", "facts"),
    [
        ("status[n][false] == unknown", "status[n][false] == booked", {"status[n0][false] == unknown"}),
        ("status[n][true] != refused", "is_booked(n)", {"status[n0][true] == unknown"}),
        ("true", "term[n] > zero", {"term[n0] == 0"}),
        ("owner == n", "false", {"owner == n0"}),
    ],
)
@pytest.mark.slow
def test_counterexample_shows_the_first_value_of_a_type(guard: str, claim: str, facts: set[str]) -> None:
    assert set(failure_of(replaced(FAILING, ("GUARD", guard), ("CLAIM", claim))).relevant) == facts


@pytest.mark.slow
def test_counterexample_that_is_not_shrunk_shows_its_facts(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(counterexample, "_find_minimal_counterexample", lambda *_: (None, 0.0))
    text = replaced(FAILING, ("GUARD", "status[n][true] != refused"), ("CLAIM", "is_booked(n)"))
    facts = failure_of(text).relevant
    assert any(fact.endswith("[true] == unknown") for fact in facts)
    assert not any("term" in fact or "[false]" in fact for fact in facts)


@pytest.mark.slow
@pytest.mark.parametrize("value", ["reach x in {n} by boss", "{choose x in Node where x != boss}"])
def test_counterexample_shows_no_value_of_an_absent_option(value: str) -> None:
    text = f"""spec Absent
sort Node
state boss: Node? = none
state armed: Bool = false
state seen: Set[Node] = {{}}
action go(n in Node)
    require armed and boss != n
    seen := {value}
invariant Never
    seen == {{}}
"""
    assert set(failure_of(text).relevant) == {"armed", "boss == none"}
