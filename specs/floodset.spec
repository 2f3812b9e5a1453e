# FloodSet: consensus in a synchronous system where nodes can crash. In each round, every node sends
# all values that it knows to all others. After the last round, each decides on the least value. If
# at most f nodes crash, f + 1 rounds are enough: in one of them no node crashes, and after that
# round all live nodes know the same values. With f rounds, there may be a crash in each.
#
# After Lynch, "Distributed Algorithms" (Morgan Kaufmann, 1996), section 6.2. Every algorithm needs
# f + 1 rounds: Fischer and Lynch, "A Lower Bound for the Time to Assure Interactive Consistency"
# (Information Processing Letters 14(4), 1982).

spec FloodSet

sort  Node
order Value

constant rounds: Int
assume rounds >= 1

constant input: Map[Node, Value]

message Flood(values: Set[Value]) from Node to Node

network synchronous

# --- the protocol ---------------------------------------------------------------------------------

role Node
    fault stop                              # also while it sends: only some receive the message

    durable known: Set[Value] = {input[self]}
    durable round: 0..rounds = 0
    durable decision: Value? = none

    action flood
        require round < rounds
        round := round + 1
        send Flood(known) to each n in Node where n != self

    on Flood(m)
        known := known union m.values

    action decide
        require round == rounds and decision == none
        decision := min v in known

# --- properties -----------------------------------------------------------------------------------

invariant Agreement
    forall n, m in Node: n.decision != none and m.decision != none => n.decision == m.decision

invariant Validity
    forall n in Node: n.decision != none => exists m in Node: n.decision == input[m]

# Live nodes are at most one round apart.
invariant InStep
    forall n, m in Node: not n.stopped and not m.stopped => n.round <= m.round + 1

step DecisionIsFinal
    forall n in Node: old(n.decision) != none => n.decision == old(n.decision)

terminal
    forall n in Node: n.stopped or n.decision != none

reachable AllDecide
    forall n in Node: n.decision != none

reachable ValueReachesOnlySome
    exists n, m, l in Node: n.stopped and input[n] in m.known and not m.stopped
        and input[n] not in l.known and not l.stopped and l.round == 1

# --- instances ------------------------------------------------------------------------------------

instance one_crash_two_rounds
    Node = 3
    Value = 2
    rounds = 2
    crashes <= 1
    expect states 7040

# Expected violation: a node crashes in the only round, and only one other receives its value.
instance one_crash_one_round
    Node = 3
    Value = 2
    rounds = 1
    crashes <= 1
    check Agreement
    expect violated Agreement after 11 steps

# Expected violation: with two crashes, two rounds are not enough, since a node may crash in each.
instance two_crashes_two_rounds
    Node = 4
    Value = 2
    rounds = 2
    crashes <= 2
    allow unchecked errors
    check Agreement
    expect violated Agreement after 26 steps

# With one more round, there is a round without a crash.
instance two_crashes_three_rounds
    Node = 4
    Value = 2
    rounds = 3
    crashes <= 2
    expect states 3325980
