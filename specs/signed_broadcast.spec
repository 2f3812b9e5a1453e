# Signed echo broadcast: correct nodes never deliver different values for one slot, even if the
# source is Byzantine. Each node signs one proposal for a slot. The signatures of a quorum are a
# certificate, which any node can pass on. Unlike in reliable broadcast, some may never deliver.
#
# After the echo multicast of Reiter, "Secure Agreement Protocols: Reliable and Atomic Group
# Multicast in Rampart" (CCS 1994). `naive/signed_broadcast_replay` has a mistake in the signatures.

spec SignedBroadcast

sort Node
sort Slot
sort Value

constant source: Node
constant faulty: Set[Node]

assume FewAreFaulty
    3 * size(faulty) < size(Node)

message Propose(slot: Slot, value: Value) from Node
message Echo(slot: Slot, value: Value) from Node
message Final(slot: Slot, value: Value) from Node       # on the wire, it has the certificate

network lossy, duplicating, reordering

define enough(signers in Set[Node]) = 3 * size(signers) > 2 * size(Node)

# No node can forge a signature, so a valid certificate exists exactly if its parts were sent.
define certified(s in Slot, v in Value) = enough({n in Node | sent Echo(s, v) from n})

# --- the protocol ---------------------------------------------------------------------------------

role Node
    fault byzantine where self in faulty

    durable proposed: Map[Slot, Value?] = []
    durable echoed: Map[Slot, Value?] = []
    durable delivered: Map[Slot, Value?] = []

    action propose(s in Slot, v in Value)
        require self == source and proposed[s] == none
        proposed[s] := v
        send Propose(s, v)

    on Propose(m)
        require m.from == source
        require echoed[m.slot] == none
        echoed[m.slot] := m.value
        send Echo(m.slot, m.value)

    action finish(s in Slot, v in Value)
        require proposed[s] == v and certified(s, v)
        send Final(s, v)

    on Final(m)
        require certified(m.slot, m.value)
        delivered[m.slot] := m.value

# --- properties -----------------------------------------------------------------------------------

invariant Consistency
    forall a, b in Node, s in Slot, v, w in Value:
        a.delivered[s] == v and b.delivered[s] == w => v == w

invariant Integrity
    forall n in Node, s in Slot, v in Value:
        n.delivered[s] == v => source in faulty or source.proposed[s] == v

reachable AllDeliver
    forall n in Node, s in Slot: n in faulty or n.delivered[s] != none

reachable DeliversWhatItDidNotSign
    exists n in Node, s in Slot:
        n.echoed[s] != none and n.delivered[s] != none and n.echoed[s] != n.delivered[s]

# --- proof ----------------------------------------------------------------------------------------

lemma ProposalIsRemembered
    forall m in sent Propose: m.from not in faulty => m.from.proposed[m.slot] == m.value

lemma EchoIsOfOneProposal
    forall m in sent Echo: m.from not in faulty =>
        m.from.echoed[m.slot] == m.value and sent Propose(m.slot, m.value) from source

lemma DeliveredIsCertified
    forall n in Node, s in Slot, v in Value: n.delivered[s] == v => certified(s, v)

proof Consistency
    from DeliveredIsCertified, EchoIsOfOneProposal

proof Integrity
    from DeliveredIsCertified, EchoIsOfOneProposal, ProposalIsRemembered

# --- instances ------------------------------------------------------------------------------------

# Any node can be the source, also the faulty one.
instance one_slot
    Node = 4
    Slot = 1
    Value = 2
    faulty = {n0}
    allow deadlock
    expect states 15736

# In the reduced search, all lies exist from the start.
instance two_slots
    Node = 4
    Slot = 2
    Value = 2
    faulty = {n0}
    allow deadlock
    check Consistency, Integrity, AllDeliver
    engine reduced
