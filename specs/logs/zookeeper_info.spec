# Votes, synchronisations, leaders and some commits in the INFO log of ZooKeeper.
#
#     quorate conform zookeeper_info.spec --map zookeeper_info.toml s1.log s2.log s3.log
#
# The guards follow the Zab paper, but NONE of them is proved from `zab`. A zxid counts as committed
# if a leader reports it or begins its epoch with it, or if a follower receives it and then serves.
#
# Limits: a history is only its last zxid, so a hole or a transaction that nobody proposed is not
# found. The log shows commits only when a server joins, so the loss of later ones is not found.
# A leader's report is its `maxCommittedLog`, which describes a cache. A low value is not a fault,
# but can hide a loss. Quorums and the epochs of followers are not checked, and neither is a history
# that the log names only by its epoch, or not at all, as in the vote of an observer. A transaction
# that returns after a leader has dropped it may not be found. `lastProcessedZxid` and
# `peerLastZxid` are not checked: they only excuse a truncation of proposals that are sent again.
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
    durable proposed: Zxid = zero       # the history in its last vote, less what it truncated
    durable is_start: Bool = false      # that vote names the start of an epoch
    durable incoming: Zxid = zero       # the history that a leader is sending
    durable accepted: Zxid = zero       # the history that it has taken from a leader
    durable shown: Zxid = zero          # what it has reported since then, or since its vote
    durable early: Zxid = zero          # what it has reported before its log shows an election
    durable leads: Epoch? = none
    durable committed: Map[Epoch, Zxid] = [e in Epoch -> zero]
    durable opened: Map[Epoch, Zxid] = [e in Epoch -> zero]    # the last commit that it inherited
    durable learned: Set[Zxid] = {}     # the histories with which it began to serve
    durable stored: Zxid = zero         # the maximum of `opened`, to avoid a scan in each vote
    durable known: Zxid = zero          # the maximum of `committed` and `learned`

    # `accept` is logged before the history is stored and acknowledged.
    define has_acknowledged(last in Zxid) = stage != killed or accepted <= last

    define has_own_commits(last in Zxid) = known <= last

    define has_own_history(last in Zxid) = shown <= last and (proposed <= last or is_start)

    # A server can apply a commit before it stores the transaction.
    define has_stored(last in Zxid) =
        stage not in {unknown, killed} or (has_own_history(last) and has_own_commits(last))

    action identify(myid in Id)
        id := myid

    action vote(last in Zxid)
        require has_acknowledged(last)
        require accepted <= last
        require stored <= last
        require has_stored(last)
        require has_own_commits(last)
        require has_own_history(last)
        proposed := last
        is_start := false
        incoming := zero
        shown := zero
        leads := none
        stage := voting

    # A vote can name the start of an epoch that has no transactions. This zxid is not a commit.
    action name_start
        is_start := proposed != zero

    # TRUNC and SNAP can shorten the history at once.
    action synchronise(last in Zxid)
        proposed := min(proposed, last)
        accepted := min(accepted, last)
        await(last)

    # The log does not name the new history.
    action join
        proposed := zero
        is_start := false
        accepted := zero
        await(zero)

    define continues(last in Zxid) = has_own_history(last) and accepted <= last

    # A DIFF ends at or after the follower's history.
    action receive_diff(last in Zxid)
        require max(stored, known) <= last
        require continues(last)

    # A DIFF that does not name the new history keeps the old one.
    action extend
        await(zero)

    procedure await(last in Zxid)
        incoming := last
        shown := zero
        leads := none
        stage := joining

    action accept
        accepted := max(accepted, incoming)
        incoming := zero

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

define skips(e in Epoch, commit in Zxid) = inherited[e] < commit < first[e]

define is_in_histories(commit in Zxid) = forall e in unelected: not skips(e, commit)

define has_learned(e in Epoch) = forall s in Server, z in s.learned: not skips(e, z)

define loses(t in Truncation, commit in Zxid, d in Epoch) =
    first[d] < t.history and t.target < commit

# A history can grow after the vote that shows it, and a log can begin after the server's id.
# A leader can commit more before it sends a snapshot.
define resembles(t in Truncation, r in Resend) =
    r.target <= t.target < r.history and t.server.id in {zero, r.follower}
    and r != Resend(t.server.id, t.history, t.target)

define spares_commit(commit in Zxid, d in Epoch) =
    forall t in truncations, r in resent: resembles(t, r) => not loses(t, commit, d)

define spares_commits(t in Truncation) =
    forall r in resent, d in Epoch, s in Server: resembles(t, r) => not loses(t, s.committed[d], d)

# A leader commits the history that it inherits. But a follower can have truncated it before that.
define keeps(t in Truncation, last in Zxid) =
    last <= t.target or exists z in starts: t.history <= z <= last

define was_kept(last in Zxid) = forall t in truncations: keeps(t, last)

define spares_inherited(t in Truncation) = forall e in Epoch: keeps(t, inherited[e])

define removes(t in Truncation, commit in Zxid) = t.target < commit <= t.history

define was_not_truncated(commit in Zxid) = forall t in truncations: not removes(t, commit)

define spares_learned(t in Truncation) = forall s in Server, z in s.learned: not removes(t, z)

define is_kept(commit in Zxid) =
    was_not_truncated(commit) and forall e in Epoch: not skips(e, commit)

define has_early_reports(e in Epoch) = forall s in Server: not skips(e, s.early)

define spares_early_reports(t in Truncation) = forall s in Server: not removes(t, s.early)

# The logs of different servers have no order, so each of these steps checks what the others record.
action establish(n in Server, e in Epoch)
    require leader[e] == none
    require forall l in Epoch: leader[l] == n => l <= e
    let last = max(if n.stage == voting and n.is_start then zero else history(n), n.shown)
    if n.stage == voting
        require forall d in Epoch, s in Server: d < e => commits(s, d) <= n.proposed
    else
        require has_commits(n, e)
        unelected := unelected union {e}
    require forall l in Epoch: e < l and is_elected(l) => last <= inherited[l]
    require is_inherited(last, e)
    require was_kept(max(history(n), n.shown))
    n.opened[e] := last
    n.stored := max(n.stored, last)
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
        n.known := max(n.known, commit)
    else
        n.shown := max(n.shown, commit)
        if n.stage == unknown
            require is_kept(commit)
            n.early := max(n.early, commit)

action truncate(n in Server, last in Zxid)
    require forall d in Epoch: commits(n, d) <= last
    require forall z in n.learned: z <= last
    let r = Resend(n.id, history(n), last)
    if r in resent
        resent := resent minus {r}
    elif last < history(n)
        let t = Truncation(n, history(n), last)
        require spares_commits(t)
        require forall d in Epoch, s in Server: not loses(t, s.committed[d], d)
        require spares_inherited(t)
        require spares_learned(t)
        require spares_early_reports(t)
        truncations := truncations union {t}

# A follower serves only after its leader has committed the history that it has sent.
action learn(n in Server)
    if n.accepted != zero
        require forall e in Epoch: is_elected(e) => not skips(e, n.accepted)
        require is_in_histories(n.accepted)
        require was_not_truncated(n.accepted)
        n.learned := n.learned union {n.accepted}
        n.known := max(n.known, n.accepted)

action begin(n in Server, zxid in Zxid)
    if n.leads != none
        starts := (starts union {zxid}) minus {zero}
        let e = the n.leads
        require inherited[e] < zxid
        first[e] := max(first[e], zxid)
        require forall s in Server, z in s.learned: is_elected(e) => not skips(e, z)
        require has_learned(e)
        require has_early_reports(e)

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

invariant HistoriesEndBeforeEpochs
    forall e in Epoch: first[e] != zero => inherited[e] < first[e] and has_learned(e)

step EpochsGrow
    forall n in Server, d, e in Epoch:
        old(leader[d]) == n and n.leads == e and old(n.leads) != e => d <= e

step KeepsItsCommits
    forall t in truncations minus old(truncations), d in Epoch:
        commits(t.server, d) <= t.target and forall z in t.server.learned: z <= t.target

step VotesWithItsHistory
    forall n in Server: n.proposed != old(n.proposed) => n.accepted <= n.proposed

step VotesWithItsCommits
    forall n in Server, d in Epoch:
        n.stage == voting and old(n.stage) != voting
        => max(commits(n, d), old(n.shown)) <= n.proposed

reachable CommitIsInherited
    exists d, e in Epoch, s in Server: d < e and zero < s.committed[d] <= inherited[e]

instance small
    Server = 1
    Epoch = 2
    Zxid = 2
    expect states 635216

private proof

lemma EpochsBeginWithLeaders
    forall e in Epoch: leader[e] == none => first[e] == zero

lemma MaximaAreBounds
    forall n in Server, e in Epoch: n.opened[e] <= n.stored and n.committed[e] <= n.known

lemma LeadsItsEpoch
    forall n in Server, e in Epoch: n.leads == e => leader[e] == n
