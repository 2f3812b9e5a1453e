# Flexible Paxos with relations only, after Padon et al., "Paxos Made EPR" (OOPSLA 2017). It follows the
# state, steps and invariants of `flexible_paxos_epr.pyv` in mypyvy.

spec RelationalFlexiblePaxos

sort  Node
sort  Value
order Round

quorum Joiners of Node meets Voters
quorum Voters of Node meets Joiners

constant no_round: Round

state started: Set[Round] = {}
state joined: Map[Node, Set[Round]] = [n in Node -> {}]
state left: Map[Node, Set[Round]] = [n in Node -> {}]
state proposed: Map[Round, Set[Value]] = [r in Round -> {}]
state voted: Map[Node, Map[Round, Set[Value]]] = [n in Node -> [r in Round -> {}]]
state decided: Map[Round, Set[Value]] = [r in Round -> {}]

action start(r in Round)
    require r != no_round
    started := started union {r}

action join(n in Node, r in Round)
    require r != no_round and r in started and r not in left[n]
    joined[n] := joined[n] union {r}
    left[n] := left[n] union {s in Round | s < r}

define voted_before(q in Joiners, r in Round, s in Round, v in Value) =
    s < r and exists n in q: v in voted[n][s]

action propose(r in Round, q in Joiners, latest in Round, v in Value)
    require r != no_round and proposed[r] == {}
    require forall n in q: r in joined[n]
    require latest != no_round => voted_before(q, r, latest, v)
    require forall s in Round, w in Value:
        voted_before(q, r, s, w) => latest != no_round and s <= latest
    proposed[r] := proposed[r] union {v}

action vote(n in Node, r in Round, v in Value)
    require r != no_round and r not in left[n] and v in proposed[r]
    voted[n][r] := voted[n][r] union {v}

action decide(r in Round, v in Value, q in Voters)
    require r != no_round and forall n in q: v in voted[n][r]
    decided[r] := decided[r] union {v}

invariant Agreement
    forall r, s in Round, v, w in Value: v in decided[r] and w in decided[s] => v == w

lemma OneProposal
    forall r in Round, v, w in Value: v in proposed[r] and w in proposed[r] => v == w

lemma VotedWasProposed
    forall n in Node, r in Round: voted[n][r] subset proposed[r]

lemma DecidedByQuorum
    forall r in Round, v in decided[r]: exists q in Voters: forall n in q: v in voted[n][r]

lemma JoinedLeftEarlierRounds
    forall n in Node, r, s in Round: s in joined[n] and r < s => r in left[n]

lemma ProposalIsSafe
    forall r, s in Round, v, w in Value, q in Voters: r < s and w in proposed[s] and v != w =>
        exists n in q: r in left[n] and v not in voted[n][r]
