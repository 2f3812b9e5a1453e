"""The typed form of liveness properties, fairness and rankings, and what engines make of them."""

import pytest
from quorate.language import ir
from quorate.language.passes.pipelines import prepare_for_instance
from quorate.language.traverse import free_uids as free_names
from quorate.prove.instance.induction import prove_instance
from quorate.source import Source
from quorate.verdict import Outcome, Status

from tests.language.typed import action, all_uids, loaded, problems, shown, spec

LOCK = """
spec Lock
sort Process
order Level from zero
enum Phase = outside, waiting, inside
constant first: Process
state phase: Map[Process, Phase] = [p in Process -> outside]
state level: Map[Process, Level] = [p in Process -> zero]
ghost entered: Set[Process] = {}
action ask(p in Process)
    fair where level[p] > zero
    require phase[p] == outside
    phase[p] := waiting
action enter(p in Process)
    strongly fair
    require phase[p] == waiting and forall q in Process: phase[q] != inside
    phase[p] := inside
action leave(p in Process)
    fair
    require phase[p] == inside
    phase[p] := outside
after enter(p)
    entered := entered union {p}
invariant OneInside
    forall p, q in Process: phase[p] == inside and phase[q] == inside => p == q
lemma Entered
    forall p in Process: phase[p] == inside => p in entered
reachable Inside
    exists p in Process: phase[p] == inside
liveness IsFree
    forall p in Process: phase[p] == waiting leads to phase[p] == inside or forall q in Process: phase[q] != inside
liveness EachEnters
    assuming level[first] == zero
    assuming no ask
    forall p in Process where p != first: phase[p] == waiting leads to phase[p] == inside
liveness Often
    always eventually phase[first] == outside
    forall p in Process where p != first: eventually phase[p] == outside
proof IsFree
    decreases {q in Process | phase[q] == inside}, {q in Process, l in Level | phase[q] == inside and l < level[p]}
    while phase[p] != outside
    least m, n in {q in Process | phase[q] == waiting} by level[m] <= level[n]
proof EachEnters
    by strong enter(p) from IsFree
instance two
    Process = 2
    Level = 1
    allow deadlock
instance safety
    Process = 2
    Level = 1
    check OneInside
    allow deadlock
"""


def liveness(of: ir.Spec, name: str) -> ir.Liveness:
    (found,) = (p for p in of.liveness if p.name == name)
    return found


def clauses(of: ir.Spec, name: str) -> list[tuple[str, str]]:
    """Return the premise and goal of each clause in short form."""
    found = liveness(of, name).clauses
    return [("" if c.premise is None else shown(c.premise), shown(c.goal)) for c in found]


def test_clauses_have_a_premise_and_a_goal() -> None:
    lock = spec(LOCK)
    assert clauses(lock, "EachEnters") == [("((p != first) and (phase[p] == Phase#1))", "(phase[p] == Phase#2)")]
    assert clauses(lock, "Often") == [
        ("true", "(phase[first] == Phase#0)"),
        ("", "(Not((p != first)) or (phase[p] == Phase#0))"),
    ]
    assert [shown(e) for e in liveness(lock, "EachEnters").assumed] == ["(level[first] == Level#0)"]
    assert liveness(lock, "EachEnters").excluded == ("ask",)


def test_liveness_is_not_among_the_properties_of_states() -> None:
    lock = spec(LOCK)
    assert [p.name for p in lock.properties] == ["OneInside", "Entered", "Inside"]
    assert [(p.name, p.kind) for p in lock.claims][3:] == [
        (name, "liveness") for name in ("IsFree", "EachEnters", "Often")
    ]


def test_a_ranking_uses_the_names_of_its_property() -> None:
    lock = spec(LOCK)
    free, enters = lock.rankings
    (bound,) = liveness(lock, "IsFree").clauses[0].binders
    assert free.condition is not None and shown(free.condition) == "(phase[p] != Phase#0)"
    assert free_names(free.condition) == {bound.uid}
    assert [[b.name for b in each.binders] for each in free.sets] == [["q"], ["q", "l"]]
    assert [(hint.least.name, hint.other.name, shown(hint.order)) for hint in free.least] == [
        ("m", "n", "(level[m] <= level[n])")
    ]
    assert enters.strong is not None and (enters.strong.action, enters.strong.source) == ("enter", "IsFree")
    assert [shown(e) for e in enters.strong.arguments] == ["p"]


def test_fairness_belongs_to_the_action() -> None:
    lock = spec(LOCK)
    found = [action(lock, name).fairness for name in ("ask", "enter", "leave")]
    assert [(f.strength, f.where and shown(f.where)) for f in found if f is not None] == [
        ("weak", "(level[p] > Level#0)"), ("strong", None), ("weak", None),
    ]  # fmt: skip


ROLES = """
spec Roles
sort Node
message Hello from Node to Node
network {network}
role Node
    fault partition
    fault link
    volatile ready: Bool = false
    on Hello
        {fair}
        ready := true
    action greet(n in Node)
        send Hello to n
{more}
invariant Fine
    forall n in Node: n.ready or not n.ready
"""


def fair_steps(network: str, fair: str, more: str = "") -> dict[str, str]:
    """Return the strength of each fair step."""
    found = spec(ROLES.format(network=network, fair=fair, more=more))
    return {a.qualified: a.fairness.strength for a in found.actions if a.fairness is not None}


def test_a_declaration_makes_a_step_fair() -> None:
    more = "fair heal\nfair Node.mend Node\nstrongly fair Node.greet(n, m) where n != m and n.reaches(m)"
    assert fair_steps("reordering", "fair", more) == {
        "Node.on Hello": "weak", "Node.greet": "strong", "heal": "weak", "Node.mend Node": "weak",
    }  # fmt: skip


def test_steps_of_nodes_are_fair_in_rounds() -> None:
    assert fair_steps("synchronous", "strongly fair") == {
        "Node.on Hello": "strong", "Node.greet": "weak", "next round": "strong",
    }  # fmt: skip


def test_lost_messages_can_be_excluded_in_proofs() -> None:
    """Proofs use a network that loses no messages, so this step does not exist there."""
    text = ROLES.format(
        network="lossy, reordering", fair="fair",
        more="liveness Heard\n    assuming no lose Hello\n    forall n in Node: always eventually n.ready",
    )  # fmt: skip
    for network in ("declared", "set"):
        assert spec(text, network).liveness[0].excluded == ("lose Hello",)


# --- other passes over the typed form ---------------------------------------------------------------


def test_bound_names_are_unique() -> None:
    uids = all_uids(spec(LOCK))
    assert len(uids) == len({*uids})


def test_an_instance_without_liveness_properties_has_no_fairness() -> None:
    lock = spec(LOCK)
    two, safety = (prepare_for_instance(lock, decl) for decl in lock.instances)
    assert (len(two.liveness), len(two.rankings)) == (3, 2) and action(two, "enter").fairness is not None
    assert not safety.liveness and not safety.rankings and not any(a.fairness for a in safety.actions)


def test_history_that_only_liveness_needs_is_kept_only_for_it() -> None:
    text = """
spec Answers
sort Node
message Ask from Node to Node
message Answer from Node to Node
network reordering
role Node
    on Ask(m)
        fair
        send Answer to m.from
    on Answer
        fair where sent Ask from self
        skip
    action ask(n in Node)
        require not asked
        asked := true
        send Ask to n
    durable asked: Bool = false
liveness IsAnswered
    forall n in Node: n.asked leads to sent Answer to n
invariant Fine
    forall n in Node: n.asked or not n.asked
instance all
    Node = 2
instance safety
    Node = 2
    check Fine
"""
    answers = spec(text)
    kept = [
        {v.name for v in prepare_for_instance(answers, decl).variables if v.kind == "sent"}
        for decl in answers.instances
    ]
    assert kept == [{"sent Ask", "sent Answer"}, set()]


def test_names_used_only_for_liveness_are_not_reported() -> None:
    assert [w.message for w in loaded(LOCK).warnings] == []


def test_a_spec_can_add_and_replace_liveness(monkeypatch: pytest.MonkeyPatch) -> None:
    text = """
spec Other extends lock without proof
replace liveness Often
    eventually phase[first] == inside
replace action leave(p in Process)
    phase[p] := outside
fair leave
"""
    base = Source("lock.spec", LOCK.lstrip())
    monkeypatch.setattr("tests.language.typed.read", lambda _: base)
    other = spec(text)
    assert clauses(other, "Often") == [("", "(phase[first] == Phase#2)")]
    assert [p.name for p in other.liveness] == ["IsFree", "EachEnters", "Often"] and not other.rankings
    assert action(other, "leave").fairness is not None
    assert problems("spec Other extends lock\n\nreplace invariant Often\n    true") == [
        "3:1: Q0216 `Often` replaces nothing: there is no such invariant in `lock` "
        "(it is declared as `liveness`: write `replace liveness Often`)"
    ]


# --- engines that do not check liveness ---------------------------------------------------------------


def test_unchecked_liveness_is_never_a_success() -> None:
    lock = spec(LOCK)
    verdict = prove_instance(lock, lock.instances[0], 1, 20.0)
    assert verdict.outcome is Outcome.UNKNOWN
    assert verdict.reason == "only an exhaustive search checks liveness: IsFree, EachEnters, Often"
    unknown = [p.name for p in verdict.properties if p.status is Status.UNKNOWN and p.kind == "liveness"]
    assert unknown == ["IsFree", "EachEnters", "Often"]


def test_a_line_with_only_strongly_is_a_syntax_error() -> None:
    assert problems("spec S\naction a\n    strongly\n    skip")
