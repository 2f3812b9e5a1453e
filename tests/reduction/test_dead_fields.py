"""Fields that no step can read any more are reset, lies are not states, and no verdict changes."""

import pytest
import quorate
from quorate.reduction import dead_fields
from quorate.reduction.dead_fields import with_dead_fields_reset
from quorate.reduction.local_constraints import with_local_constraints
from quorate.search.interpreted.sample import EnginesDiffer

from tests.catalogue import seeds
from tests.edits import replaced
from tests.fuzz.accounts import Engine, Pair
from tests.fuzz.campaign import Campaign
from tests.fuzz.case import Case
from tests.fuzz.checks.dead_fields import resets_change_nothing
from tests.fuzz.checks.reduction import question
from tests.fuzz.features import Feature

SPEC = """spec Counting
sort Node
constant liar: Node
message Vote(yes: Bool) from Node
network lossy, duplicating, reordering
role Node
    fault byzantine where self == liar
    durable voters: Set[Node] = {}
    durable result: Bool? = none
    durable resumed: Bool = false
    define is_open = result == none
    on Vote(m)
        require result == none
        voters := voters union {m.from}
    action decide(yes in Bool)
        require is_open and sent Vote(yes) from liar
        result := yes
# more
invariant Fine
    forall n in Node: n.result != true or not n.resumed
instance two
    Node = 2
    liar = n0
    allow deadlock
"""
GUARD, MORE = "require result == none", "# more"
RESUME = "    action resume\n        require result == false\n        result := none\n        resumed := true"

DEAD = [
    (GUARD, "require m.yes and is_open"),
    ("is_open and sent", "sent"),
    (MORE, f"{RESUME}\n        voters := {{}}"),
    (MORE, "action give_up(n in Node)\n    n.result := false"),
]
ALIVE = [
    (GUARD, "require result == none or m.yes"),
    (GUARD, "require result != m.yes"),
    (GUARD, "require voters == {}"),
    (GUARD, f"require 1 / (1 - size(voters)) > 0\n        {GUARD}"),
    (GUARD, f"result := none\n        {GUARD}"),
    (MORE, RESUME),
    (MORE, f"{RESUME}\n        if self == liar\n            voters := {{}}"),
    (MORE, "    action ask(n in voters)\n        skip"),
    (MORE, "action spy(a, b in Node)\n    require a.result == none and a in b.voters\n    a.resumed := true"),
    (MORE, "reachable Heard\n    exists n in Node: n.voters != {}"),
    ("durable result", "volatile result"),
    ("allow deadlock", "constraint forall n in Node: size(n.voters) < 2"),
]


@pytest.mark.parametrize("edit", DEAD + ALIVE)
def test_a_field_is_reset_only_if_nothing_can_read_its_value_again(edit: tuple[str, str]) -> None:
    case = Case(replaced(SPEC, edit))
    problem = with_local_constraints(question(case.spec, case.decl))
    assert (with_dead_fields_reset(problem) is not problem) is (edit in DEAD)
    assert resets_change_nothing(case) is None


def test_two_fields_that_guard_each_other_are_not_both_reset() -> None:
    edits = [("= result == none", "= result == none and not resumed"), (GUARD, "require is_open")]
    edits += [(MORE, "        resumed := true"), ("n.result != true or not n.resumed", "n not in n.voters")]
    case = Case(replaced(SPEC, *edits))
    assert resets_change_nothing(case) is None and not case.entries


@pytest.mark.slow
@pytest.mark.compiler
def test_a_run_has_only_the_lies_that_it_needs() -> None:
    text = replaced(SPEC, ("is_open and sent", "is_open and voters != {} and sent"), (" or not n.resumed", ""))
    verdict = quorate.loads(replaced(text, (GUARD, f"{GUARD} and m.yes"))).check(engine="reduced", threads=1)
    steps = verdict.violations[0].trace.steps
    assert verdict.census.reduced and verdict.census.states == 1
    assert [step.action for step in steps] == ["Node.lie Vote", "Node.on Vote", "Node.decide"]


@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize(("value", "violated"), [(1, "Moves"), (2, "Range")])
def test_a_step_that_changes_only_a_dead_field_is_still_checked(value: int, violated: str) -> None:
    spec = quorate.loads(f"""spec Late
single role Node
    durable done: Bool = false
    durable note: 0..1 = 0
    action finish
        require not done and note == 0
        done := true
    action write(k in {{{value}}})
        require done
        note := k
step Moves
    Node.done != old(Node.done)
instance one
    allow deadlock
""")
    assert [each.name for each in spec.check(engine="reduced", threads=1).violations] == [violated]


@pytest.mark.slow
@pytest.mark.compiler
def test_the_sample_of_the_declared_instance_notices_a_wrong_reset(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(dead_fields._Step, "keeps_false", lambda *_: True)
    edits = [(MORE, RESUME), (GUARD, f"{GUARD} and not resumed"), ("is_open and", "is_open and voters != {} and")]
    edits += [("result == false", "result != none"), ("n.result != true", "n.result == none")]
    with pytest.raises(EnginesDiffer, match="`Fine` is violated"):
        quorate.loads(replaced(SPEC, *edits)).check(engine="reduced", threads=1)


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
def test_random_protocols_with_certificates_agree() -> None:
    campaign = Campaign(0)
    assert not any(campaign.compare(number, "certificates") for number in seeds(range(1, 60), 2))
    assert campaign.accounts.decided[Engine.REDUCED][Pair({Feature.BYZANTINE, Feature.SENT})]


@pytest.mark.slow
def test_the_comparison_notices_a_gate_that_opens_again(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(dead_fields, "_makes_false", lambda *_: True)
    found = Campaign(0).compare(0, "certificates")
    assert found and found[0].what == "misses a use"


@pytest.mark.slow
@pytest.mark.compiler
def test_a_replay_does_not_list_the_candidates_for_its_first_state() -> None:
    more = "".join(f"state {name}: 0..299 = any\n" for name in "xyz")
    more += "initially (x + y + z) * (897 - x - y - z) < 1\ninvariant Low\n    x == 0 or not sent Vote"
    verdict = quorate.loads(replaced(SPEC, (MORE, more), ("liar = n0", "liar = n0\n    check Low"))).check(
        engine="reduced"
    )
    assert [each.name for each in verdict.violations] == ["Low"]
