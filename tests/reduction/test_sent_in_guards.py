"""Guards that read `sent`: when their messages are dropped, and when their steps can be delayed."""

from dataclasses import replace
from textwrap import indent

import pytest
import quorate
from quorate.language.ir import build
from quorate.reduction.native.engine import search
from quorate.reduction.split import obstacle_notes, split
from quorate.search.interpreted.sample import EnginesDiffer
from quorate.search.options import Options
from quorate.search.problem import problem
from quorate.verdict import Status

from tests.catalogue import PROTOCOLS
from tests.search.exploring import interpreter_of, result

BASE = """
sort Node
order Round from zero
message Vote(round: Round) from Node
message Done(round: Round)
network lossy, duplicating, reordering
state flag: Bool = false
role Node
    durable round: Round = zero
    durable won: Bool = false
    action vote
        send Vote(round)
    action advance
        round := round.next
action close(r in Round)
    send Done(r)
"""
INSTANCE = "\ninstance i\n    Node = 2\n    Round = 3\n    allow deadlock\n"
NODE, CENTRE, NEVER = (True, False), (False, True), (False, False)


def spec_with(body: str, rest: str = "") -> str:
    return f"{BASE}action look(a in Node, r in Round)\n{indent(body, '    ')}\n    a.won := true\n{rest}{INSTANCE}"


def problem_with(body: str, rest: str = ""):
    return problem(interpreter_of(spec_with(body, rest)), Options(deadlock=False))


def kinds_of_tests(body: str, rest: str = "", message: str = "Vote") -> tuple[bool, bool]:
    lifetime = split(problem_with(body, rest)).lifetime(message)
    return lifetime.at_node is not None, lifetime.in_centre is not None


BODIES = {
    "require sent Vote(a.round)": NODE,
    "require sent Vote(r) and a.round <= r": NODE,
    "require exists m in sent Vote: m.round == a.round": NODE,
    "let k = a.round\na.round := r\nflag := sent Vote(k)": NODE,
    "require not sent Done(r)\nrequire size({n in Node | sent Vote(r) from n}) == 1": CENTRE,
    "require (forall d in sent Done: d.round < r) and sent Vote(r)": CENTRE,
    "require sent Vote(r)": NEVER,
    "require not flag and sent Vote(r)": NEVER,
    "require sent Done(r) and sent Vote(r)": NEVER,
    "require not sent Vote(r)": NEVER,
    "require not sent Done(r) or sent Vote(r)": NEVER,
    "require sent Vote(r) and r.prev == zero and not sent Done(r)": NEVER,
    "require exists m in sent Vote: m.round.prev == zero and m.round == a.round": NEVER,
    "a.round := r\nflag := sent Vote(a.round)": NEVER,
    "send Done(r)\nflag := not sent Done(zero) and sent Vote(r)": NEVER,
}


@pytest.mark.parametrize("body", BODIES)
def test_a_message_can_die_only_behind_a_condition_whose_future_is_known(body: str) -> None:
    assert kinds_of_tests(body) == BODIES[body]


@pytest.mark.parametrize(
    "rest",
    [
        "reachable Voted\n    exists n in Node: sent Vote(n.round)",
        "action count(r in Round)\n    flag := sent Vote(r)",
        "ghost seen: Bool = false\nafter close(r)\n    seen := old(sent Vote(r))\ninvariant Unseen\n    not seen",
    ],
)
def test_a_second_reader_keeps_a_message_alive(rest: str) -> None:
    assert kinds_of_tests("require not sent Done(r) and sent Vote(a.round)", rest) == NEVER


def test_messages_that_close_a_guard_are_kept() -> None:
    body = "require not a.won and not sent Done(r) and not sent Vote(r)"
    assert kinds_of_tests(body, message="Vote") == kinds_of_tests(body, message="Done") == NEVER


def test_a_note_says_that_exact_messages_can_die() -> None:
    (note,) = obstacle_notes(problem_with("require not sent Vote(a.round)"))
    assert note.startswith("`Vote` messages are not reduced while a step can read them, because of ")


@pytest.mark.parametrize(
    ("body", "delayable"),
    [
        ("require sent Vote(r)\nsend Done(r)", True),
        ("require sent Vote(r) and not sent Done(r)", False),
        ("require sent Vote(r) and flag", False),
        ("require sent Vote(r)\nflag := true", False),
    ],
)
def test_a_step_can_be_delayed_only_if_no_other_can_disable_or_see_it(body: str, delayable: bool) -> None:
    assert bool(split(problem_with(body, "reachable Exact\n    not sent Vote(zero)")).delayable) is delayable


@pytest.mark.compiler
@pytest.mark.slow
def test_a_run_can_send_a_dead_message_again() -> None:
    rest = """action repeat(a in Node)
    require a.round != zero and a.won
    send Vote(zero) from a
    flag := true
invariant Quiet
    not flag
"""
    text = "spec Rounds" + spec_with("require a.round == zero and sent Vote(zero) from a", rest)
    assert result(quorate.loads(text).check("i", engine="reduced"), "Quiet").status is Status.VIOLATED


@pytest.mark.compiler
@pytest.mark.slow
def test_the_test_of_a_complete_search_notices_a_message_that_dies_too_early() -> None:
    asked = problem_with("require not sent Done(r) and sent Vote(r)")
    parts = split(asked)
    wrong = replace(parts.lifetime("Vote"), in_centre=build.boolean(False, asked.interpreter.spec.span))
    with pytest.raises(EnginesDiffer, match="does not cover"):
        search(asked, replace(parts, lifetimes=(wrong,)), Options(threads=1))


@pytest.mark.costly
@pytest.mark.compiler
@pytest.mark.slow
@pytest.mark.optimised
def test_paxos_with_five_acceptors_has_few_reduced_states() -> None:
    text = next(path for path in PROTOCOLS if path.stem == "paxos").read_text(encoding="ascii")
    text += "instance five\n    Acceptor = 5\n    Ballot = 3\n    Value = 2\n    check without lemmas\n"
    verdict = quorate.loads(text).check("five", engine="reduced", threads=1, memory=2 << 30)
    assert result(verdict, "Agreement").status is Status.HOLDS
    assert verdict.census.states < 50_000
