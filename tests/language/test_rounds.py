"""Synchronous rounds: byzantine nodes do not delay others, and can send different messages to each; proofs about
rounds."""

import pytest
from quorate.check.engines import engine
from quorate.interpret.instance import default_instance
from quorate.language.passes.lies import with_delayed_lies
from quorate.language.types import show
from quorate.prove.options import ProofOptions
from quorate.prove.prove import prove
from quorate.search.check import check
from quorate.search.options import Options
from quorate.verdict import Assurance, Status

from tests.edits import replaced
from tests.language.typed import body, spec, variable

TEXT = """
spec Liars
sort Node
constant faulty: Set[Node]
message Word(value: 0..1) from Node to Node
network synchronous
role Node
    fault byzantine where self in faulty
    durable round: 0..2 = 0
    durable heard: Map[0..2, Set[0..1]] = [r in 0..2 -> {}]
    action speak
        require round < 2
        round := round + 1
        {sends}
    on Word(w)
        require w.value not in heard[round]
        heard[round] := heard[round] union {w.value}
define done(n in Node) = n.round == 2 and n not in faulty
{asks}
instance three
    Node = 3
    faulty = {n0}
    allow deadlock
"""
QUIET = "skip"
HEARD = ("{}", "{0}", "{1}", "{0, 1}")


def liars(sends: str = QUIET, asks: str = "") -> str:
    return replaced(TEXT, ("{sends}", sends), ("{asks}", asks))


def test_correct_nodes_do_not_wait_for_byzantine_ones() -> None:
    of = spec(liars())
    everybody = "(forall n in Node: (moved Node[n] or (n in faulty)))"
    assert body(of, "Node.on Word")[2] == f"require {everybody}"
    assert body(of, "next round")[:2] == [
        f"require {everybody}",
        "require (forall m in BagItems(flying Word): ((m.to in faulty) or (m.from in faulty)))",
    ]


def test_one_byzantine_message_is_in_transit_at_a_time() -> None:
    def waiting(text):
        of = spec(text)
        return with_delayed_lies(of, default_instance(of))

    assert body(waiting(liars()), "Node.lie Word")[:3] == [
        "require (self in faulty)",
        "require (forall n in Node: (moved Node[n] or (n in faulty)))",
        "require Not((exists m in BagItems(flying Word): (m.from in faulty)))",
    ]
    remembered = waiting(liars(asks="invariant I\n    forall n in Node: sent Word from n => n in faulty"))
    assert body(remembered, "Node.lie Word")[2] == "require Not((Word(value, self, to) in BagItems(flying Word)))"


@pytest.mark.costly
@pytest.mark.slow
def test_byzantine_nodes_can_send_any_message_in_each_round() -> None:
    """All combinations of messages that two nodes can receive in two rounds are reached, whether old ones are stored or
    not."""
    pairs = [(mine, others) for mine in HEARD for others in HEARD]
    asks = "\n".join(
        f"reachable R{i}\n    exists n, m in Node: n != m and done(n) and done(m) and n.heard[1] == {mine}"
        f" and m.heard[1] == {others} and n.heard[2] == {others} and m.heard[2] == {mine}"
        for i, (mine, others) in enumerate(pairs)
    )
    for remembered in ("", "\ninvariant I\n    forall n in Node: sent Word from n => n in faulty"):
        of = spec(liars(asks=asks + remembered))
        found = check(of, of.instances[0], engine=engine("auto")).properties
        assert {p.status for p in found if p.kind == "reachable"} == {Status.REACHED}, remembered


def test_only_byzantine_nodes_send_arbitrary_messages() -> None:
    asks = "invariant Honest\n    forall n in Node: 0 not in n.heard[1]\n"
    asks += "reachable Heard\n    exists n in Node: n.heard[1] == {1}"
    text = liars("send Word(1) to each n in Node where n != self", asks)
    for faulty, honest in (("{n0}", Status.VIOLATED), ("{n in Node | false}", Status.HOLDS)):
        of = spec(replaced(text, ("{n0}", faulty)))
        found = {p.name: p.status for p in check(of, of.instances[0], Options(stop_at_first=False)).properties}
        assert (found["Honest"], found["Heard"]) == (honest, Status.REACHED)


# --- proofs -----------------------------------------------------------------------------------------

COLUMN = """
spec Column
sort Walker
message Step(number: 0..2) from Walker to Walker
network {network}
role Walker
    fault stop
    durable steps: 0..2 = 0
    durable heard: Set[0..2] = {}
    durable count: 0..9 = 0
    action walk
        require steps < 2
        steps := steps + 1
        heard := {}
        send Step(steps) to each w in Walker
    on Step(m)
        heard := heard union {m.number}
        {more}
{claims}
instance two
    Walker = 1
    check Claim
    allow deadlock
"""
IN_STEP = """
invariant Claim
    forall w in Walker, n in 0..2: n in w.heard => n > 0
lemma WordsAreTrue
    forall m in flying Step: m.number > 0
lemma WordsAreFresh
    forall m in flying Step: m.from.moved
lemma NothingIsLeftOver
    (forall w in Walker: not w.moved) => forall w in Walker: not flying Step from w
"""


def proof(text: str) -> tuple[Assurance, dict[str, Status]]:
    found = prove(spec(text), ProofOptions(timeout=10.0, explore=0.0, cache=False))
    return found.assurance, {p.name: p.status for p in found.properties}


def column(network: str, claims: str, more: str = "skip") -> str:
    return replaced(COLUMN, ("{network}", network), ("{claims}", claims), ("{more}", more))


def test_a_proof_knows_which_messages_are_in_transit_but_not_how_many() -> None:
    of = spec(column("synchronous", IN_STEP), "set")
    assert show(variable(of, "flying Step").type) == "Set[Step]"
    assert body(of, "Walker.on Step")[3:5] == [
        "pick another in Bool",
        "flying Step := (if another then flying Step else (flying Step minus {m}))",
    ]
    assert proof(column("synchronous", IN_STEP)) == (
        Assurance.PROVED,
        dict.fromkeys(("Claim", "WordsAreTrue", "WordsAreFresh", "NothingIsLeftOver"), Status.HOLDS),
    )


ONCE = "invariant Claim\n    forall w in Walker: w.count <= 1"


def test_properties_that_depend_on_the_network_are_undecided() -> None:
    """Proofs use a more general network, so their counterexample may be impossible in the declared one."""
    text = replaced(column("synchronous", ONCE, "count := min(count + 1, 9)"), ("steps < 2", "steps < 1"))
    of = spec(text)
    assert [p.status for p in check(of, of.instances[0]).properties if p.name == "Claim"] == [Status.HOLDS]
    assert proof(text) == (Assurance.INCONCLUSIVE, {"Claim": Status.UNKNOWN})
    assert proof(replaced(text, ("synchronous", "fifo"))) == (Assurance.INCONCLUSIVE, {"Claim": Status.UNKNOWN})
    assert proof(replaced(text, ("synchronous", "lossy, duplicating, reordering"))) == (
        Assurance.VIOLATED,
        {"Claim": Status.VIOLATED},
    )
