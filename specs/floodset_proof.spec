# FloodSet, proved for any number of nodes and rounds: if fewer nodes stop than there are rounds,
# all decisions are equal. Then there is a clean round, in which no node stops. After it, all
# live nodes know the same values, and this remains true. Ghost state counts the rounds and the
# stops.
#
# After Lynch, "Distributed Algorithms" (Morgan Kaufmann, 1996), lemmas 6.1 to 6.4.

spec FloodSetProof extends floodset

# --- ghost state ----------------------------------------------------------------------------------

ghost now: 0..rounds = 0                # the current round
ghost over: Bool = false                # whether nodes have begun to decide
ghost clean: Bool = false               # whether no node has stopped since the round began
ghost agreed: Bool = false              # whether there has been a clean round
ghost dirty: 0..rounds = 0              # the number of completed rounds that were not clean
ghost stops: 0..rounds = 0              # how many nodes have stopped, at most `rounds`
ghost said: Map[Node, Set[Value]] = [n in Node -> {}]       # the values that each node sent last

after Node.flood(n)
    said[n] := old(n.known)
    if forall m in Node: not old(m.moved)
        now := n.round
        clean := true
        agreed := agreed or old(clean)
        if old(now) > 0 and not old(clean) and dirty < rounds
            dirty := dirty + 1

after Node.decide(n)
    if forall m in Node: not old(m.moved)
        over := true
        clean := false
        agreed := agreed or old(clean)
        if not old(clean) and dirty < rounds
            dirty := dirty + 1

after Node.stop(n)
    clean := false
    if stops < rounds
        stops := stops + 1

# --- properties -----------------------------------------------------------------------------------

define alive(n in Node) = not n.stopped

replace invariant Agreement
    stops < rounds => forall n, m in Node:
        n.decision != none and m.decision != none => n.decision == m.decision

# After a clean round, all live nodes know the same values.
invariant AgreementIsPermanent
    forall n, m in Node, v in Value:
        agreed and alive(n) and alive(m) and v in n.known => v in m.known

# --- proof ----------------------------------------------------------------------------------------

lemma OwnInputIsKnown
    forall n in Node: input[n] in n.known

lemma NothingIsInvented
    forall n in Node, v in Value: v in n.known => exists m in Node: v == input[m]
    forall f in flying Flood, v in Value: v in f.values => exists m in Node: v == input[m]

# Rounds.
lemma NodesAreInStep
    forall n, m in Node: alive(n) and alive(m) and (n.moved <=> m.moved) =>
        n.round == m.round and (n.decision == none <=> m.decision == none)
    forall n, m in Node: alive(n) and alive(m) and n.moved and not m.moved and n.decision == none =>
        n.round == m.round + 1 and m.decision == none
    forall n, m in Node: alive(n) and alive(m) and n.moved and not m.moved and n.decision != none =>
        n.round == m.round and m.decision == none

lemma DecisionsComeLast
    forall n in Node: n.decision != none => n.round == rounds

lemma NothingIsLeftOver
    (forall n in Node: not n.moved) => forall f in flying Flood: false

# During a clean round.
lemma NobodyStopsInIt
    forall n in Node: clean and n.moved => alive(n)

lemma SentOrHeard
    forall n, m in Node, v in Value: clean and n.moved and alive(m) and m != n and v in said[n] =>
        v in m.known or flying Flood(said[n]) from n to m

lemma OwnMessageIsKnown
    forall n in Node, v in Value: clean and n.moved and v in said[n] => v in n.known

lemma FlyingWasSaid
    forall f in flying Flood, v in Value:
        clean and v in f.values => f.from.moved and v in said[f.from]

lemma KnownWasSaid
    forall n in Node, v in Value: clean and n.moved and v in n.known =>
        exists m in Node: m.moved and v in said[m]

# After a clean round.
lemma SameAfterIt
    (forall n in Node: not n.moved) and clean =>
        forall n, m in Node, v in Value: alive(n) and alive(m) and v in n.known => v in m.known

lemma NothingNewArrives
    forall f in flying Flood, n in Node, v in Value:
        agreed and v in f.values and alive(n) => v in n.known

lemma DecidedOnTheLeast
    forall n, m in Node, v in Value: agreed and n.decision == v and alive(m) =>
        v in m.known and forall w in Value: w in m.known => v <= w

# The following lemmas count the rounds and the nodes that have stopped.
lemma RoundHasBegun
    forall n in Node: alive(n) and n.moved and n.decision == none => n.round == now
    forall n in Node: alive(n) and (forall m in Node: not m.moved) => n.round == now
    forall n, m in Node: alive(n) and not n.moved and m.moved and not over => n.round + 1 == now
    forall n in Node: alive(n) and over => n.round == rounds

lemma DecidedMeansOver
    forall n in Node: n.decision != none => over
    over => now == rounds and not clean
    forall n in Node:
        over and alive(n) and (n.moved or forall m in Node: not m.moved) => n.decision != none

lemma EachRoundSoFarWasDirty
    not agreed and now == 0 => dirty == 0
    not agreed and now > 0 and not over => dirty + 1 == now
    not agreed and over => dirty == rounds

lemma EachDirtyRoundHasItsStop
    stops < rounds => dirty <= stops
    stops < rounds and now > 0 and not clean and not over => dirty + 1 <= stops

# --- instances ------------------------------------------------------------------------------------

# Two nodes may stop, one in each round. Then Agreement does not apply.
instance two_crashes_two_rounds
    Node = 3
    Value = 2
    rounds = 2
    crashes <= 2
    expect states 22814

instance one_crash_two_rounds
    Node = 3
    Value = 2
    rounds = 2
    crashes <= 1
    expect states 7856
