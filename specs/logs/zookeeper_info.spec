# What the INFO log of ZooKeeper shows: votes, synchronisations, leaders and some commits.
#
#     quorate conform zookeeper_info.spec --map zookeeper_info.toml s1.log s2.log s3.log
#
# The guards follow the Zab paper, but NONE of them is proved from `zab`. A history is only its
# last zxid. The log does not show proposals, or when a write reaches the disk. A leader reports its
# commits only when a follower joins, so the loss of later ones is not found. Quorums are not
# checked, and neither is the history after a synchronisation by TRUNC or SNAP.
#
# If a guard in `undecided` of the map file is false, the logs do not show whether this is a fault.

spec ZookeeperInfo

sort  Server
order Epoch from zero
order Zxid from zero

# A server is `voting` until it follows or leads, and `killed` if it restarts while `joining`.
enum Stage = unknown, voting, joining, killed, serving

record Truncation(server: Server, history: Zxid, target: Zxid)

state leader: Map[Epoch, Server?] = [e in Epoch -> none]
state inherited: Map[Epoch, Zxid] = [e in Epoch -> zero]    # the history with which it began
state unelected: Set[Epoch] = {}                            # for these, it can be longer
state first: Map[Epoch, Zxid] = [e in Epoch -> zero]        # its proposals have greater zxids
state resent: Map[Epoch, Zxid] = [e in Epoch -> zero]       # the last proposal that it sent again
state truncations: Set[Truncation] = {}

role Server
    durable stage: Stage = unknown
    durable proposed: Zxid = zero       # the history in its last vote
    durable incoming: Zxid = zero       # the history that a leader is sending
    durable accepted: Zxid = zero       # the history that it has taken from a leader
    durable shown: Zxid = zero          # the history that it has reported since then
    durable leads: Epoch? = none
    durable committed: Map[Epoch, Zxid] = [e in Epoch -> zero]

    # `accept` is logged before the history is stored and acknowledged.
    define has_acknowledged(last in Zxid) = stage != killed or accepted <= last

    action vote(last in Zxid)
        require has_acknowledged(last)
        require accepted <= last
        proposed := last
        leads := none
        stage := voting

    # TRUNC and SNAP can shorten the history at once. The map file gives zero for them.
    action synchronise(last in Zxid)
        incoming := last
        accepted := min(accepted, last)
        shown := zero
        leads := none
        stage := joining

    action accept
        accepted := incoming

    action serve
        stage := serving

    action start
        stage := if stage in {joining, killed} then killed else unknown

# After a reconfiguration, a server leads without an election. Its history can then be longer.
define history(n in Server) = if n.stage == voting then n.proposed else max(n.accepted, n.shown)

define is_elected(e in Epoch) = leader[e] != none and e not in unelected

define has_commits(n in Server, e in Epoch) =
    forall d in Epoch, s in Server: d < e => s.committed[d] <= history(n)

define is_inherited(commit in Zxid, d in Epoch) =
    forall e in Epoch: d < e and leader[e] != none => commit <= inherited[e]

# A leader also truncates its own proposals that are not yet committed, and then sends them again.
define loses(t in Truncation, commit in Zxid, d in Epoch) =
    first[d] < t.history and resent[d] <= t.target and t.target < commit

# The logs of different servers have no order, so each of these steps checks what the others record.
action establish(n in Server, e in Epoch)
    require leader[e] == none
    if n.stage == voting
        require forall d in Epoch, s in Server: d < e => s.committed[d] <= n.proposed
    else
        require has_commits(n, e)
        unelected := unelected union {e}
    leader[e] := n
    inherited[e] := history(n)
    n.leads := e
    n.stage := serving

# Before its epoch is established, a leader also calls entries committed that only it has.
action report(n in Server, commit in Zxid)
    if n.leads != none
        let d = the n.leads
        require forall t in truncations: not loses(t, commit, d)
        require forall e in Epoch: d < e and is_elected(e) => commit <= inherited[e]
        require is_inherited(commit, d)
        n.committed[d] := max(n.committed[d], commit)
    elif n.stage != voting
        n.shown := max(n.shown, commit)

action truncate(n in Server, last in Zxid)
    require forall d in Epoch: n.committed[d] <= last
    if last < history(n)
        let t = Truncation(n, history(n), last)
        require forall d in Epoch, s in Server: not loses(t, s.committed[d], d)
        truncations := truncations union {t}

action begin(n in Server, zxid in Zxid)
    if n.leads != none
        first[the n.leads] := max(first[the n.leads], zxid)

# A follower with the history `peer` joins a leader that has committed up to `commit`.
action compare(n in Server, commit, peer in Zxid)
    if n.leads != none and max(commit, inherited[the n.leads]) < peer
        resent[the n.leads] := max(resent[the n.leads], peer)

invariant OneLeader
    forall m, n in Server: m.leads != none and m.leads == n.leads => m == n

invariant LeadersHaveCommits
    forall d, e in Epoch, s in Server: d < e and leader[e] != none => s.committed[d] <= inherited[e]

invariant TruncationsKeepCommits
    forall t in truncations, d in Epoch, s in Server: not loses(t, s.committed[d], d)

step KeepsItsCommits
    forall t in truncations minus old(truncations), d in Epoch:
        t.server.committed[d] <= t.target

step VotesWithItsHistory
    forall n in Server: n.proposed != old(n.proposed) => n.accepted <= n.proposed

reachable CommitIsInherited
    exists d, e in Epoch, s in Server: d < e and zero < s.committed[d] <= inherited[e]

instance small
    Server = 1
    Epoch = 2
    Zxid = 2
    expect states 64024

private proof

lemma LeadsItsEpoch
    forall n in Server, e in Epoch: n.leads == e => leader[e] == n
