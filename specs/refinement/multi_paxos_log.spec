# Multi-Paxos implements the replicated log. multi_paxos.spec ends where a command is chosen, which
# can happen for the slots in any order. So this file adds the learners of "Paxos Made Simple"
# (sections 2.3 and 3), which execute the chosen commands in the order of the slots.

spec MultiPaxosLog extends ../multi_paxos

sort Replica

role Replica
    volatile executed: Map[Slot, Command?] = [s in Slot -> none]

# The replica has the messages Accepted of a quorum.
action execute(r in Replica, s in Slot, c in Command, b in Ballot, q in Quorum)
    require forall a in q: accepted(a, b, s, c)
    require forall t in Slot: t < s => r.executed[t] != none
    r.executed[s] := c

# The command that was executed first in each slot.
ghost first: Map[Slot, Command?] = [s in Slot -> none]

after execute(r, s, c, b, q)
    if first[s] == none
        first[s] := c

refinement Log of replicated_log
    Value   = Command
    Index   = Slot
    log     = first
    applied = [r in Replica -> r.executed]

reachable BothSlotsAreExecuted
    exists r in Replica: forall s in Slot: r.executed[s] != none

lemma FirstIsChosen
    forall s in Slot, c in Command: first[s] == c => chosen(s, c)

lemma FirstHasNoGaps
    forall s, t in Slot: t < s and first[s] != none => first[t] != none

lemma ExecutedHasNoGaps
    forall r in Replica, s, t in Slot: t < s and r.executed[s] != none => r.executed[t] != none

instance small
    Acceptor = 3
    Replica = 2
    Ballot = 2
    Slot = 2
    Command = 2
    noop = c0
    crashes <= 1
    messages <= 13
    check Log, BothSlotsAreExecuted, OneLeaderFillsTheLog, GapIsFilled, SuccessorFinishes
    expect states 36075 up to symmetry
