---- MODULE Kip320Proof ----
\* Lemmas that prove WeakIsr and StrongIsr of Kafka's replication with fenced fetches (KIP-320), for every size.
EXTENDS Kip320
ASSUME LogSize >= 1 /\ MaxRecords >= 1

End(r) == replicaLog[r].endOffset
Rec(r, o) == replicaLog[r].records[o]
Used(r) == 0..(End(r) - 1)
Ep(r) == replicaState[r].leaderEpoch
Hw(r) == replicaState[r].hw
Isr(r) == replicaState[r].isr
Leader(r) == replicaState[r].leader
Leads(r) == ReplicaPresumesLeadership(r)
Reqs == leaderAndIsrRequests
\* The request names a leader that has not yet reached its epoch.
Pending(m) == m.leader # None /\ Ep(m.leader) < m.leaderEpoch

Shapes == \A r \in Replicas :
    /\ 0 <= Hw(r) /\ Hw(r) <= End(r) /\ End(r) <= LogSize
    /\ \A o \in Used(r) : Rec(r, o) \in LogRecords
Entries == \A r \in Replicas : \A o \in Used(r) : Rec(r, o).id < nextRecordId /\ Rec(r, o).epoch <= Ep(r)
Requests ==
    /\ quorumState.leaderEpoch = nextLeaderEpoch - 1 /\ nextLeaderEpoch <= MaxLeaderEpoch + 1 /\ nextLeaderEpoch >= 0
    /\ quorumState.leader # None => quorumState.leader \in quorumState.isr
    /\ \A m, n \in Reqs : m.leaderEpoch = n.leaderEpoch => m.leader = n.leader
    /\ \A m \in Reqs :
        /\ 0 <= m.leaderEpoch /\ m.leaderEpoch <= quorumState.leaderEpoch
        /\ m.leader # None => m.leader \in m.isr
Roles == \A r \in Replicas :
    /\ Ep(r) <= quorumState.leaderEpoch
    /\ Leads(r) => Ep(r) >= 0
    /\ End(r) > 0 \/ Ep(r) >= 0 \/ Leads(r) => Leader(r) \in Isr(r)
    /\ \A m \in Reqs : m.leaderEpoch = Ep(r) => m.leader = Leader(r)
    /\ \A s \in Replicas : Ep(s) = Ep(r) /\ Leads(r) => Leader(s) = r
\* Nothing has an epoch before its leader has.
Started == \A m \in Reqs, r \in Replicas : Pending(m) =>
    Ep(r) # m.leaderEpoch /\ \A o \in Used(r) : Rec(r, o).epoch # m.leaderEpoch
Matching == \A r, s \in Replicas : \A o \in Used(r) \cap Used(s) :
    Rec(r, o).id = Rec(s, o).id => \A p \in 0..o : Rec(r, p) = Rec(s, p)
Following == \A l, f \in Replicas : Leads(l) /\ Ep(f) = Ep(l) =>
    End(f) <= End(l) /\ \A o \in Used(f) : Rec(f, o) = Rec(l, o)

\* While a leader of epoch e can commit with the replicas in isr, no later set of in-sync replicas has others.
Fenced(e, isr) == (\A x \in isr : Ep(x) <= e) =>
    /\ quorumState.isr \subseteq isr
    /\ \A m \in Reqs : m.leaderEpoch > e => m.isr \subseteq isr
    /\ \A l \in Replicas : Leads(l) => Ep(l) <= e
Fences ==
    /\ \A l \in Replicas : Leads(l) => Fenced(Ep(l), Isr(l))
    /\ \A m \in Reqs : Pending(m) => Fenced(m.leaderEpoch, m.isr)
Current ==
    /\ \A l \in Replicas : IsTrueLeader(l) => Isr(l) = quorumState.isr
    /\ \A m \in Reqs : m.leaderEpoch = quorumState.leaderEpoch /\ Pending(m) => m.isr = quorumState.isr
OwnEpoch == \A l, r \in Replicas : \A o \in 0..(Hw(r) - 1) : IsTrueLeader(l) /\ Rec(r, o).epoch = Ep(l) => o < Hw(l)

\* The records below the high watermark of r were committed in some epoch c. Since then, all in-sync replicas keep them.
Keeps(x, r, c) == Ep(x) >= c /\ End(x) >= Hw(r) /\ \A o \in 0..(Hw(r) - 1) : Rec(x, o).id = Rec(r, o).id
Durable == \A r \in Replicas : Hw(r) > 0 => \E c \in 0..Ep(r) :
    /\ \A x \in quorumState.isr : Keeps(x, r, c)
    /\ \A m \in Reqs : m.leaderEpoch > c => \A x \in m.isr : Keeps(x, r, c)
    /\ \A m \in Reqs : Pending(m) => m.leaderEpoch # c
    /\ \A l \in Replicas : Leads(l) /\ Ep(l) >= c => \A x \in Isr(l) : Keeps(x, r, c)
====
