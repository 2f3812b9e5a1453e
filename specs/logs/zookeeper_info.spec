# What the INFO log of ZooKeeper shows: votes, synchronisations, leaders and some commits.
#
#     quorate conform zookeeper_info.spec --map zookeeper_info.toml s1.log s2.log s3.log
#
# The guards follow the Zab paper, but NONE of them is proved from `zab`. A history is only its
# last zxid. The log does not show proposals, or when a write reaches the disk. A leader reports its
# commits only when a follower joins, so the loss of later ones is not found. Quorums are not
# checked, and neither is the history after a synchronisation that does not name it.
#
# If a guard in `undecided` of the map file is false, the logs do not show whether this is a fault.

spec ZookeeperInfo

sort  Server
order Epoch from zero
order Zxid from zero

# A server's `myid`, or zero if it is unknown. With this type, an instance needs no size for it.
type Id = Epoch

# A server is `voting` until it follows or leads, and `killed` if it restarts while `joining`.
enum Stage = unknown, voting, joining, killed, serving

record Truncation(server: Server, history: Zxid, target: Zxid)
record Resend(follower: Id, history: Zxid, target: Zxid)

state leader: Map[Epoch, Server?] = [e in Epoch -> none]
state inherited: Map[Epoch, Zxid] = [e in Epoch -> zero]    # the history with which it began
state unelected: Set[Epoch] = {}                            # for these, it can be longer
state first: Map[Epoch, Zxid] = [e in Epoch -> zero]        # its proposals have greater zxids
state starts: Set[Zxid] = {}                                # these zxids, to avoid pairs of epochs
state resent: Set[Resend] = {}                              # until the follower truncates
state truncations: Set[Truncation] = {}                     # those without a resend

role Server
    durable id: Id = zero
    durable stage: Stage = unknown
    durable proposed: Zxid = zero       # the history in its last vote
    durable incoming: Zxid = zero       # the history that a leader is sending
    durable accepted: Zxid = zero       # the history that it has taken from a leader
    durable shown: Zxid = zero          # what it has reported since then, or since its vote
    durable leads: Epoch? = none
    durable committed: Map[Epoch, Zxid] = [e in Epoch -> zero]
    durable opened: Map[Epoch, Zxid] = [e in Epoch -> zero]    # what it reported before `establish`

    # `accept` is logged before the history is stored and acknowledged.
    define has_acknowledged(last in Zxid) = stage != killed or accepted <= last

    action identify(myid in Id)
        id := myid

    action vote(last in Zxid)
        require has_acknowledged(last)
        require accepted <= last
        proposed := last
        shown := zero
        leads := none
        stage := voting

    # TRUNC and SNAP can shorten the history at once.
    action synchronise(last in Zxid)
        incoming := last
        accepted := min(accepted, last)
        shown := zero
        leads := none
        stage := joining

    # The log does not name the new history.
    action join
        incoming := zero
        accepted := zero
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

define commits(n in Server, e in Epoch) = max(n.opened[e], n.committed[e])

define has_commits(n in Server, e in Epoch) =
    forall d in Epoch, s in Server: d < e => commits(s, d) <= history(n)

define is_inherited(commit in Zxid, d in Epoch) =
    forall e in Epoch: d < e and leader[e] != none => commit <= inherited[e]

define loses(t in Truncation, commit in Zxid, d in Epoch) =
    first[d] < t.history and t.target < commit

# A history can grow after the vote that shows it, and a log can begin after the server's id.
define resembles(t in Truncation, r in Resend) =
    r.target == t.target and t.server.id in {zero, r.follower}
    and (r.history != t.history or r.follower != t.server.id)

define spares_commit(commit in Zxid, d in Epoch) =
    forall t in truncations, r in resent: resembles(t, r) => not loses(t, commit, d)

define spares_commits(t in Truncation) =
    forall r in resent, d in Epoch, s in Server: resembles(t, r) => not loses(t, s.committed[d], d)

# A leader commits the history that it inherits. But a follower can have truncated it before that.
define keeps(t in Truncation, last in Zxid) =
    last <= t.target or exists z in starts: t.history <= z <= last

define was_kept(last in Zxid) = forall t in truncations: keeps(t, last)

define spares_inherited(t in Truncation) = forall e in Epoch: keeps(t, inherited[e])

# The logs of different servers have no order, so each of these steps checks what the others record.
action establish(n in Server, e in Epoch)
    require leader[e] == none
    if n.stage == voting
        require forall d in Epoch, s in Server: d < e => commits(s, d) <= n.proposed
    else
        require has_commits(n, e)
        unelected := unelected union {e}
    require forall l in Epoch: e < l and is_elected(l) => n.shown <= inherited[l]
    require is_inherited(n.shown, e)
    require was_kept(max(history(n), n.shown))
    n.opened[e] := n.shown
    leader[e] := n
    inherited[e] := max(history(n), n.shown)
    n.leads := e
    n.stage := serving

# A new leader also calls entries committed that only it has. They count in `establish`.
action report(n in Server, commit in Zxid)
    if n.leads != none
        let d = the n.leads
        require spares_commit(commit, d)
        require forall t in truncations: not loses(t, commit, d)
        require forall e in Epoch: d < e and is_elected(e) => commit <= inherited[e]
        require is_inherited(commit, d)
        n.committed[d] := max(n.committed[d], commit)
    else
        n.shown := max(n.shown, commit)

action truncate(n in Server, last in Zxid)
    require forall d in Epoch: commits(n, d) <= last
    let r = Resend(n.id, history(n), last)
    if r in resent
        resent := resent minus {r}
    elif last < history(n)
        let t = Truncation(n, history(n), last)
        require spares_commits(t)
        require forall d in Epoch, s in Server: not loses(t, s.committed[d], d)
        require spares_inherited(t)
        truncations := truncations union {t}

action begin(n in Server, zxid in Zxid)
    if n.leads != none
        first[the n.leads] := max(first[the n.leads], zxid)
        starts := (starts union {zxid}) minus {zero}

# A follower with the history `peer` joins a leader that has committed up to `commit`. The leader
# truncates its own proposals that are not yet committed, and then sends them again.
action compare(n in Server, follower in Id, commit, peer in Zxid)
    if n.leads != none and inherited[the n.leads] <= commit and commit < peer
        resent := resent union {Resend(follower, peer, commit)}

invariant OneLeader
    forall m, n in Server: m.leads != none and m.leads == n.leads => m == n

invariant LeadersHaveCommits
    forall d, e in Epoch, s in Server: d < e and leader[e] != none => commits(s, d) <= inherited[e]

invariant TruncationsKeepCommits
    forall t in truncations, d in Epoch, s in Server: not loses(t, s.committed[d], d)

step KeepsItsCommits
    forall t in truncations minus old(truncations), d in Epoch:
        commits(t.server, d) <= t.target

step VotesWithItsHistory
    forall n in Server: n.proposed != old(n.proposed) => n.accepted <= n.proposed

reachable CommitIsInherited
    exists d, e in Epoch, s in Server: d < e and zero < s.committed[d] <= inherited[e]

instance small
    Server = 1
    Epoch = 2
    Zxid = 2
    expect states 246960

private proof

lemma LeadsItsEpoch
    forall n in Server, e in Epoch: n.leads == e => leader[e] == n
