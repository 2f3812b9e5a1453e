"""The name that a user types selects only the steps of that node."""

import pytest
import quorate
from quorate.check.steps.names import matching_indices
from quorate.debugger.session import Session

NAMES = ["s1 on Ping from s0", "Ping from s1 to s0 lost", "s1 no longer reaches s0"]


@pytest.mark.parametrize(
    ("text", "found"),
    [
        ("s0 on Ping", []),
        ("s1 on Ping", [0]),
        ("on Ping from s0", [0]),
        ("on Ping from s1", []),
        ("Ping from s0 lost", []),
        ("Ping to s0 lost", [1]),
        ("s0 no longer reaches s1", []),
    ],
)
def test_a_node_matches_only_in_its_own_place(text, found):
    assert matching_indices(text, NAMES) == found


@pytest.mark.parametrize("text", ["put(m: [n0, n1: true])", "put(m: [n0 -> true, n1 -> true])"])
def test_a_step_is_named_with_either_notation_of_maps(text):
    spec = quorate.loads(
        "spec Put\nsort Node\nstate x: Map[Node, Bool] = []\n"
        "action put(m in {[n in Node -> true], [n in Node -> false]})\n    x := m\ninstance two\n    Node = 2\n"
    ).typed
    session = Session(spec, spec.instances[0])
    assert [step.name for step in session.steps_named(text)] == ["put(m: [n0 -> true, n1 -> true])"]
    assert [reasons.enabled for reasons in session.explain_steps(text)] == [(text,)]
