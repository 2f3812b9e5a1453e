"""Constraints, messages in transit, fair choices, and `eventually always`, `initially` and `taken` in clauses."""

import pytest
from quorate.export.tla import export
from quorate.prove.instance.induction import prove_instance
from quorate.prove.prove import spec_with_proof_network
from quorate.source import SpecError
from quorate.verdict import Status

from tests.edits import replaced
from tests.prove.proving import verdict as proof_of
from tests.search.exploring import codes_of, result, spec_of, verdict_of

COUNTER = """
state count: -1..3 = {start}
state turn: Bool = false
action work
    fair
    count := count + 1
    turn := not turn
action reset
    require count == 1
    count := -1
invariant Small
    count <= 2
liveness Alternates
    always eventually turn
instance i
    constraint count <= 2
"""


def test_a_constraint_is_counted_and_causes_no_deadlock_or_counterexample() -> None:
    verdict = verdict_of(COUNTER.format(start=0) + "    check Alternates, Deadlock")
    assert not verdict.violations and verdict.census.bounds == (("constraint count <= 2", 1),)
    assert result(verdict, "Alternates").only_within_bounds and ("constraint", "count <= 2") in verdict.sizes


def test_instances_with_different_constraints_get_different_modules() -> None:
    spec = spec_of(COUNTER.format(start=0) + "instance j\n    constraint count <= 1")
    assert len(export(spec, spec.instances)) == 2


WORK = """
sort Node
message Work(size: 0..1) from Node to Node
network {network}
role Node
    durable left: 0..2 = 2
    action post(n in Node)
        require left > 0
        left := left - 1
        send Work(0) to n
    on Work(m)
        skip
invariant Counted
    forall n in Node: n.left + copies(flying Work from n) <= 2
    not flying Work(1)
invariant Single
    forall m in flying Work: copies(m) == 1
invariant Bounded
    forall n in Node: n.left <= 2
instance i
    Node = 2
    allow deadlock
"""


@pytest.mark.parametrize("network", ["fifo", "reordering"])
def test_induction_on_an_instance_refuses_the_messages_in_transit(network: str) -> None:
    def proved(lines: str) -> list[str]:
        spec = spec_of(WORK.format(network=network) + lines)
        found = prove_instance(spec_with_proof_network(spec), spec.instances[0], 1, 10.0)
        return [p.name for p in found.properties if p.status is Status.HOLDS]

    assert proved("    check Bounded\n") == ["Bounded"]
    others = ("    constraint copies(flying Work) <= 1\n", "initially\n    copies(flying Work) == 0\n")
    for lines in ("", *(f"    check Bounded\n{line}" for line in others)):
        with pytest.raises(SpecError, match="does not support the messages in transit"):
            proved(lines)


def test_ghost_updates_and_duplicating_networks_do_not_know_what_is_in_transit() -> None:
    outside = WORK.format(network="fifo") + "define idle = not flying Work\naction wait\n    require idle\n    skip"
    assert codes_of(outside + "\nghost calm: Bool = true\nafter wait\n    calm := idle") == ["Q0422"]
    assert set(codes_of(WORK.format(network="lossy, duplicating, reordering"))) == {"Q0422"}


BEACON = """
sort Lamp
state lit: Set[Lamp] = any
action light(l in Lamp)
    require lit == {{}}
    lit := {{l}}
action dim(l in Lamp)
    lit := lit minus {{l}}
{fairness}
liveness Claim
    {claim}
instance i
    Lamp = 2
"""
CHOICE, EACH = "fair any light or dim", "forall l in Lamp: strongly fair any light(l) or dim(l)"


@pytest.mark.parametrize(
    ("fairness", "claim", "holds"),
    [
        (CHOICE, "always eventually taken light", True),
        ("fair any light", "always eventually taken light", False),
        (CHOICE, "forall l in Lamp: always eventually taken light(l)", False),
        (EACH, "forall l in Lamp: always eventually taken light(l)", True),
        (replaced(EACH, ("strongly ", "")), "forall l in Lamp: always eventually taken light(l)", False),
        (CHOICE, "forall l in Lamp: l in lit leads to taken dim(l)", True),
        ("fair any light", "eventually taken dim", False),
        (CHOICE, "eventually always size(lit) <= 1", True),
        (CHOICE, "eventually always lit == {}", False),
        ("fair dim", "assuming no light\n    eventually always lit == {}", True),
        (CHOICE, "forall l in Lamp: eventually l in lit", False),
        (CHOICE, "forall l in Lamp: initially l in lit: eventually l in lit", True),
        (CHOICE, "forall i in {0, 1}: initially size(lit) == i: always size(lit) <= 1", True),
        (CHOICE, "initially lit == {}: always lit == {}", False),
        (CHOICE, "eventually lit == {}\n    initially lit == {}: always lit == {}", False),
    ],
)
def test_temporal_forms(fairness: str, claim: str, holds: bool) -> None:
    found = result(verdict_of(BEACON.format(fairness=fairness, claim=claim)), "Claim")
    assert found.status is (Status.HOLDS if holds else Status.VIOLATED)
    assert not found.message if holds else [v.name for v in found.trace.variables] == ["lit"]


def test_a_counterexample_names_the_choice_for_which_a_step_is_never_taken() -> None:
    claim = "forall l in Lamp: always eventually taken light(l)"
    (clause,) = result(verdict_of(BEACON.format(fairness=CHOICE, claim=claim)), "Claim").clauses
    assert [name for name, _ in clause.witnesses] == ["l"]


def test_a_clause_about_no_initial_state_is_vacuous() -> None:
    verdict = verdict_of(BEACON.format(fairness="", claim="initially size(lit) == 3: eventually false"))
    assert result(verdict, "Claim").message.startswith("vacuous") and verdict.census.vacuous


@pytest.mark.parametrize(
    ("fairness", "claim", "code"),
    [
        (CHOICE + "\nfair light\nfair light", "eventually true", "Q0202"),
        ("forall l in Lamp: fair any light(l) or dim", "eventually true", "Q0423"),
        ("forall l in lit: fair any light(l)", "eventually true", "Q0409"),
        ("", "always eventually taken glow", "Q0201"),
        ("", "always eventually taken light(_, _)", "Q0303"),
        ("", "assuming no dim\n    initially true: always true", "Q0424"),
    ],
)
def test_errors(fairness: str, claim: str, code: str) -> None:
    assert codes_of(BEACON.format(fairness=fairness, claim=claim)) == [code]


def test_the_export_has_the_formulas_of_tla() -> None:
    claim = "eventually always lit == {}\n    initially lit == {}: always eventually taken light"
    spec = spec_of(BEACON.format(fairness=EACH, claim=claim))
    (module,) = export(spec, spec.instances)
    for formula in (
        "\\A l \\in Lamp :\n        SF_vars(",
        "<>[](lit = {})",
        "=> []<><<(\\E l \\in Lamp : light(l)) /\\ ~(\\E l \\in Lamp : dim(l))>>_vars",
    ):
        assert formula in module.text
    spec = spec_of(BEACON.format(fairness="", claim="eventually taken light"))
    with pytest.raises(SpecError, match="TLC cannot check"):
        export(spec, spec.instances)


LATCH = """spec Latch
state on: Bool = any
state broken: Bool = any
action push
    {fair}
    require not broken
    on := true
action pull
    on := false
{more}
liveness Claim
    {claim}
proof Claim
    while not broken
    decreases {{b in Bool | b and not on}}
"""
WORKS, STABLE = "initially not broken", "assuming no pull\n    eventually always on"


@pytest.mark.parametrize(
    ("fair", "more", "claim", "why"),
    [
        ("fair", WORKS, STABLE, ""),
        ("fair", WORKS, "eventually always on", "`the goal stays true after pull` has a counterexample"),
        ("fair", "", "initially not broken: eventually on", ""),
        ("fair", "", "initially not on: eventually on", "true from the start"),
        ("fair", "", "initially not broken: always eventually on", "only before `eventually`"),
        ("fair", WORKS, "always eventually taken push", "do not support `taken`"),
        ("", f"{WORKS}\nfair any push or pull", STABLE, "no fair run satisfies its assumptions"),
        ("", f"{WORKS}\nfair any push or pull", "always eventually on", "a fair step is enabled"),
    ],
)
def test_proofs_of_temporal_forms(fair: str, more: str, claim: str, why: str) -> None:
    lemma = "\nlemma Works\n    not broken" * (WORKS in more)
    found = result(proof_of(LATCH.format(fair=fair, more=more + lemma, claim=claim)), "Claim")
    assert (found.status is Status.HOLDS) is not bool(why) and why in found.message


def test_a_bound_name_can_be_that_of_a_limit() -> None:
    text = """
    state count: 0..2 = 0
    timeout tick
        require count < 2
        count := count + 1
    liveness Stays
        forall timeouts in 0..2: initially timeouts == 0: always timeouts == 0
    liveness Moves
        forall timeouts in 0..2: initially count == 0: always count <= timeouts + 1
    instance i
        timeouts <= 2
        allow deadlock
    """
    verdict = verdict_of(text)
    assert result(verdict, "Stays").status is Status.HOLDS
    assert result(verdict, "Moves").clauses[0].witnesses == (("timeouts", 0),)
