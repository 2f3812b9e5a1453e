"""The spec of a proof must simulate the declared one: faults that are planted in its elaboration cause an alarm."""

from pathlib import Path
from unittest.mock import patch

import pytest
from quorate.language.elaborate.system import messages
from quorate.language.elaborate.system.network import Networking
from quorate.language.elaborate.system.outboxes import Outbox
from quorate.language.load import load
from quorate.prove import prove as prover
from quorate.prove.instance.induction import prove_instance
from quorate.prove.prove import spec_with_proof_network
from quorate.prove.validation.cross_check import FalseProof
from quorate.prove.validation.simulation import validate_network
from quorate.verdict import Assurance

from tests.catalogue import PROTOCOLS, THOROUGH, loaded, seeds
from tests.edits import replaced
from tests.fuzz.solvers import solving_here
from tests.prove.planted_formulas import fault
from tests.prove.proving import spec, verdict

# The cross-check does not get as far as the step that goes wrong.
LATE = """
sort Node
order T from zero
constant last: T
assume forall t in T: t <= last
message M(t: T) from Node to Node
network NETWORK
state clock: 0..1000 = 0
state leader: Node? = none
state done: Bool = false
role Node
    on M
        skip
action tick
    require clock < 1000
    clock := clock + 1
action go(n in Node)
    if clock == 1000
        STEP
invariant Never
    not done and leader == none
instance i
    Node = 1
    T = 2
"""
PING = """
sort Node
message M(x: Bool) from Node to Node
network NETWORK
role Node
    durable seen: Bool = false
    buffered seen
    action ping(p in Node)
        send M(seen) to p SYNC
    on M(m)
        seen := m.x
"""


def late(network, *step):
    return replaced(LATE, ("NETWORK", network), ("STEP", "\n        ".join(step)))


def ping(network, more="", sync=""):
    return replaced(PING, ("NETWORK", network), (" SYNC", sync)) + more


def start(field):
    return late("reordering", "skip") + f"initially\n    forall n in Node: send M({field}) from n to n\n"


def compared(text, **options):
    declared = spec(text)
    return validate_network(declared, spec_with_proof_network(declared), **options)


_TOTAL = "if self.symbols.is_total(sender, receiver) or"
_PATTERN = messages._some_message_matches_formula, "[*partial, found]", "[found]"
FALSE_PROOFS = {
    "a queue needs a sender without receivers": fault(
        late("fifo", "send M(zero) from the leader to each p in {q in Node | done}"),
        *(Networking._enqueue, _TOTAL, "if True or"),
    ),
    "a queue needs its ends before the fields": fault(
        late("fifo", "send M(last.next) from n to the leader"), Networking._enqueue, _TOTAL, "if True or"
    ),
    "an empty bag does not need the pattern": fault(
        late("synchronous", "require not flying M(last.next)", "done := true"), *_PATTERN
    ),
}

_RECORDS = "if self._send_updates_sent_set(decl):"
_FORGETS = (
    Networking.send_statements,
    _RECORDS,
    "if self._send_updates_sent_set(decl) and not self._is_abstracted_by_sent_set(decl):",
)
_ANOTHER = "then=flying, otherwise=less"
FAULTS = {
    "a message is not recorded": ("step of `Node.ping` is missing", fault(ping("fifo"), *_FORGETS)),
    "a round has no second copy": (
        "step of `Node.on M` is missing",
        fault(ping("synchronous"), Networking._remove_one_copy, _ANOTHER, "then=less, otherwise=less"),
    ),
    "an outbox has no second copy": (
        "step of `Node.send M` is missing",
        fault(
            ping("fifo", sync=" after sync"),
            Outbox._remove_waiting_message,
            "if not self.network_of(decl).abstract:",
            "if True:",
        ),
    ),
    "a loss is no step": (
        "step of `lose M` is missing",
        fault(ping("lossy, reordering"), Networking._may_be_lost, " and not self._is_abstracted_by_sent_set(decl)", ""),
    ),
    "a lie is told only once": (
        "step of `Node.lie M` is missing",
        fault(
            ping("reordering", "    fault byzantine where self in liars\nconstant liars: Set[Node]\n"),
            Networking.new_message_condition,
            "or self._is_abstracted_by_sent_set(decl)",
            "",
        ),
    ),
    "a property differs": (
        "`Quiet` is true only in the proof",
        fault(
            ping("synchronous", "invariant Quiet\n    not flying M(true)\n"),
            *(messages._some_message_matches_formula, '"==", value', '"!=", value'),
        ),
    ),
    "a step property differs": (
        "`Quiet` is true only in the proof",
        fault(
            ping("synchronous", "step Quiet\n    not flying M(true)\n"),
            messages._some_message_matches_formula,
            '"==", value',
            '"!=", value',
        ),
    ),
    "a first message is not recorded": ("initial state is missing", fault(start("zero"), *_FORGETS)),
    "a first message that reads the state is not recorded": (
        "initial state is missing",
        fault(start("if done then zero else last"), *_FORGETS),
    ),
}


@pytest.mark.parametrize("name", FALSE_PROOFS)
def test_only_the_simulation_refuses_the_false_proof(name):
    planted = FALSE_PROOFS[name]
    with planted.planted(), solving_here():
        with patch.object(prover, "validate_network"):
            assert verdict(planted.spec).assurance is Assurance.PROVED
        with pytest.raises(FalseProof, match="the network of the proof differs from the declared one"):
            verdict(planted.spec)


@pytest.mark.slow
def test_proof_of_an_instance_is_refused_too():
    planted = FALSE_PROOFS["an empty bag does not need the pattern"]
    with planted.planted(), solving_here(), pytest.raises(FalseProof, match="the network of the proof differs"):
        prove_instance(read := spec_with_proof_network(spec(planted.spec)), read.instances[0], 1, 5.0)


@pytest.mark.costly(per_commit=4)
@pytest.mark.parametrize("seed", seeds(range(5), 1))
@pytest.mark.parametrize("name", FAULTS)
def test_planted_fault_is_an_alarm(name, seed):
    alarm, planted = FAULTS[name]
    with planted.planted(), pytest.raises(FalseProof, match=alarm):
        compared(planted.spec, seed=seed)


@pytest.mark.slow
def test_specs_of_planted_faults_cause_no_alarm_without_them():
    for planted in (*FALSE_PROOFS.values(), *(planted for _, planted in FAULTS.values())):
        assert compared(planted.spec, work=40_000), planted.spec


def test_exact_network_is_not_compared_with_itself():
    with patch.object(prover, "validate_network") as simulation, solving_here():
        assert verdict("spec S" + late("lossy, duplicating, reordering", "skip")).assurance is Assurance.PROVED
    simulation.assert_not_called()


@pytest.mark.costly
@pytest.mark.slow
def test_gallery_and_each_kind_of_network_cause_no_alarm():
    little = sorted((Path(__file__).parents[1] / "native" / "little").glob("*.spec"))
    little = [path for path in little if "\nnetwork " in path.read_text(encoding="utf-8")]
    specs = [
        *(loaded(path).spec for path in PROTOCOLS if THOROUGH or path.stem in ("zab", "floodset", "sharded_store")),
        *(load(path).spec for path in little),
    ]
    steps = [
        validate_network(s, spec_with_proof_network(s), seed=1) for s in specs if s.network and s.network.kind != "set"
    ]
    assert len(steps) > 10 and min(steps) > 20
