---- MODULE StoreLivenessProof ----
\* CockroachDB's store liveness: support that was promised is upheld until it expires, and no assertion fails.
CONSTANTS Nodes, MaxClock, MaxRestarts, HeartbeatIntervals, MsgHeartbeat, MsgHeartbeatResp, AllowClockRegressionOnRestart
VARIABLES max_epoch, max_requested, max_withdrawn, support_from, support_for, clocks, network, pc, restarts, msg
INSTANCE StoreLiveness WITH AllowMsgReordering <- TRUE

ASSUME \A interval \in HeartbeatIntervals : interval >= 0

IsHandling(n) == pc[n] \in {"ReceiveHeartbeat", "ReceiveHeartbeatResp"}

\* P is true of each message for n that is in transit, or that n is about to handle.
Each(n, P(_)) == \A m \in network[n] \cup {held \in {msg[n]} : IsHandling(n)} : P(m)
Heartbeats(i, j, P(_)) == Each(j, LAMBDA m : m.type = MsgHeartbeat /\ m.from = i => P(m))
Responses(i, j, P(_)) == Each(i, LAMBDA m : m.type = MsgHeartbeatResp /\ m.from = j => P(m))

\* The support of j for i, as each of them knows it.
Assumed(i, j) == support_from[i][j]
Given(i, j) == support_for[j][i]

Shapes == \A n \in Nodes :
    /\ DOMAIN support_from[n] = Nodes \ {n} /\ DOMAIN support_for[n] = Nodes \ {n}
    /\ pc[n] = "ReceiveHeartbeat" => msg[n].type = MsgHeartbeat
    /\ pc[n] = "ReceiveHeartbeatResp" => msg[n].type = MsgHeartbeatResp
    /\ Each(n, LAMBDA m : m.type \in {MsgHeartbeat, MsgHeartbeatResp} /\ m.from # n)
Clocks == \A n \in Nodes :
    /\ 0 <= max_withdrawn[n] /\ max_withdrawn[n] <= clocks[n] /\ 0 <= max_requested[n]
    /\ IsHandling(n) => msg[n].now <= clocks[n]
Epochs == \A i \in Nodes : \A j \in Nodes \ {i} : LET a == Assumed(i, j)  g == Given(i, j) IN
    /\ 0 <= g.expiration /\ g.expiration <= max_requested[i]
    /\ a.epoch > g.epoch => a.expiration = 0 /\ g.expiration <= clocks[i]
    /\ a.epoch < g.epoch => g.epoch = a.epoch + 1 /\ g.expiration = 0 /\ a.expiration < max_withdrawn[j]
Requests == \A i \in Nodes : \A j \in Nodes \ {i} : LET a == Assumed(i, j)  g == Given(i, j) IN
    /\ Heartbeats(i, j, LAMBDA h :
        /\ h.epoch <= a.epoch /\ 0 < h.now /\ h.now <= h.expiration /\ h.expiration <= max_requested[i]
        /\ g.epoch < h.epoch => g.expiration < h.now
        /\ g.epoch <= h.epoch /\ h.epoch < a.epoch => h.expiration <= clocks[i])
    /\ Heartbeats(i, j, LAMBDA old : Heartbeats(i, j, LAMBDA new :
        g.epoch <= old.epoch /\ old.epoch < new.epoch => old.expiration < new.now))
Answers == \A i \in Nodes : \A j \in Nodes \ {i} : LET a == Assumed(i, j)  g == Given(i, j) IN
    /\ Responses(i, j, LAMBDA r :
        /\ r.epoch <= g.epoch /\ (r.epoch = g.epoch => r.expiration <= g.expiration)
        /\ r.epoch > a.epoch => r.expiration = 0 /\ a.expiration < r.now
        /\ r.epoch = a.epoch /\ r.epoch < g.epoch => r.expiration < max_withdrawn[j])
    /\ Responses(i, j, LAMBDA old : Responses(i, j, LAMBDA new :
        old.epoch = a.epoch /\ old.epoch < new.epoch => old.expiration < new.now))

Lemmas == Shapes /\ Clocks /\ Epochs /\ Requests /\ Answers
====
