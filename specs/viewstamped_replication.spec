# Viewstamped Replication: replicas execute the same requests in an order that the primary of a view
# chooses. When it seems to have failed, the others move to the next view, which has another
# primary. Logs are in memory: a replica that crashes gets its log back from the others.
#
# After Liskov and Cowling, "Viewstamped Replication Revisited" (MIT-CSAIL-TR-2012-021, 2012);
# sections are those of the report. State transfer and recovery are included; client tables (section
# 4.1), checkpoints (5.1) and reconfiguration (7) are not. Messages have whole logs, where an
# implementation sends what is missing. A replica handles one message, or one timeout, in one step.
#
# One difference: the report keeps nothing on disk, but here the view number is on disk. The spec
# viewstamped_replication_recovery.spec shows what goes wrong without this.

spec ViewstampedReplication

sort   Replica
sort   Request
sort   Nonce                        # a number that is used once
order  View from zero
order  Op from zero                 # requests have the op-numbers after zero
quorum Majority of Replica          # f + 1 of the 2f + 1 replicas

enum Status = normal, changing, recovering

# The replicas take turns as primary (section 4). It only matters that all know whose turn it is.
constant primary: Map[View, Replica]
constant first: Replica             # has a name, so that an instance can fix it

assume TheFirst
    primary[zero] == first

# Normal operation. Messages without a receiver go to all.
message Prepare(view: View, op: Op, request: Request, commit: Op) from Replica
message PrepareOk(view: View, op: Op) from Replica to Replica
message Commit(view: View, commit: Op) from Replica

# View change.
message StartViewChange(view: View) from Replica
message DoViewChange(
    view: View, log: Map[Op, Request?], normal_view: View,
    last: Op, commit: Op) from Replica to Replica
message StartView(view: View, log: Map[Op, Request?], last: Op, commit: Op) from Replica

# State transfer and recovery.
message GetState(view: View) from Replica to Replica
message NewState(view: View, log: Map[Op, Request?], last: Op, commit: Op) from Replica to Replica
message Recovery(nonce: Nonce) from Replica
message RecoveryResponse(
    view: View, nonce: Nonce, log: Map[Op, Request?], last: Op, commit: Op) from Replica to Replica

network lossy, duplicating, reordering

# --- the protocol ---------------------------------------------------------------------------------

# Only `view` survives a crash: see `restart` below.
role Replica
    durable view: View = zero                                   # view-number
    durable status: Status = normal
    durable log: Map[Op, Request?] = [i in Op -> none]
    durable last: Op = zero                                     # op-number
    durable commit: Op = zero                                   # commit-number
    durable normal_view: View = zero    # the latest view in which its status was normal
    durable nonce: Nonce? = none        # identifies its recovery

    # For a primary: the op-number up to which each replica has prepared.
    durable prepared: Map[Replica, Op] = [r in Replica -> zero]

    # In a view change: the participants. For its new primary: the replicas whose logs it has
    # received, and the best of these logs.
    durable changers: Set[Replica] = {}
    durable offers: Set[Replica] = {}
    durable best: Map[Op, Request?] = [i in Op -> none]
    durable best_view: View = zero
    durable best_last: Op = zero
    durable best_commit: Op = zero

    define is_primary = status == normal and primary[view] == self

    procedure forget_offers
        changers := {}
        offers := {}
        best := [i in Op -> none]
        best_view := zero
        best_last := zero
        best_commit := zero

    # Enter the status normal in the view v, with the log and the commit-number of a message.
    procedure adopt(v in View, entries in Map[Op, Request?], end in Op, committed_to in Op)
        prepared := [r in Replica -> zero]
        view := v
        normal_view := v
        status := normal
        log := entries
        last := end
        commit := max(commit, committed_to)
        forget_offers()

    procedure change_to(v in View)
        view := v
        status := changing
        prepared := [r in Replica -> zero]
        forget_offers()
        changers := {self}
        send StartViewChange(v)

    # --- normal operation (section 4.1)

    # A client's request arrives at the primary.
    action request(r in Request)
        require is_primary
        last := last.next
        log[last] := r
        send Prepare(view, last, r, commit)

    # Operations are prepared in the order of their numbers. A replica that misses some, or learns
    # of a later view, asks the sender for its state. (If the replica has already prepared the
    # operation, it confirms this again, since its first reply may have been lost.)
    on Prepare(m)
        require status == normal and m.from != self
        if m.view > view or m.view == view and m.op > last and m.op != last.next
            send GetState(m.view) to m.from
        elif m.view == view
            if m.op > last
                last := m.op
                log[last] := m.request
            commit := max(commit, min(m.commit, last))
            send PrepareOk(view, m.op) to m.from

    # A replica that has prepared an operation has also prepared all earlier ones.
    on PrepareOk(m)
        require is_primary and m.view == view
        prepared[m.from] := max(prepared[m.from], m.op)

    # The primary and f others have prepared the operation.
    action advance_commit(i in Op, q in Majority)
        require is_primary and commit < i <= last
        require forall r in q: r == self or prepared[r] >= i
        commit := i

    # For times when no new request carries the commit-number.
    action tell_commit
        require is_primary and commit != zero
        send Commit(view, commit)

    on Commit(m)
        require status == normal and m.from != self
        if m.view > view or m.view == view and m.commit > last
            send GetState(m.view) to m.from
        elif m.view == view
            commit := max(commit, m.commit)

    # --- view change (section 4.2)

    # A timeout: the primary does not respond, or the view change itself takes too long.
    timeout give_up
        require status != recovering
        change_to(view.next)

    # A replica that learns of a later view joins the view change.
    on StartViewChange(m)
        require status != recovering
        if m.view > view
            change_to(m.view)
        if m.view == view and status == changing
            changers := changers union {m.from}

    # When f others take part, the replica sends its log to the new primary, perhaps itself.
    action do_view_change(q in Majority)
        require status == changing and q subset changers
        send DoViewChange(view, log, normal_view, last, commit) to primary[view]

    # The best log is that of the latest normal view and, within this view, the longest.
    on DoViewChange(m)
        require status != recovering
        if m.view > view
            change_to(m.view)
        if m.view == view and status == changing
            if offers == {} or m.normal_view > best_view or
                m.normal_view == best_view and m.last > best_last
                best := m.log
                best_view := m.normal_view
                best_last := m.last
            best_commit := max(best_commit, m.commit)
            offers := offers union {m.from}

    action start_view(q in Majority)
        require status == changing and q subset offers
        adopt(view, best, best_last, best_commit)
        send StartView(view, log, last, commit)

    on StartView(m)
        require status != recovering
        if m.view > view or m.view == view and status == changing
            adopt(m.view, m.log, m.last, m.commit)
            if last > commit
                send PrepareOk(view, last) to m.from

    # --- state transfer (section 5.2)

    on GetState(m)
        require status == normal and m.view == view
        send NewState(view, log, last, commit) to m.from

    # A replica gives up its uncommitted operations only when it gets the log of the later view.
    # Otherwise it could take part in a view change with a log that lacks what it had prepared.
    on NewState(m)
        require status == normal
        if m.view > view or m.view == view and m.last > last
            adopt(m.view, m.log, m.last, m.commit)

    # --- recovery (section 4.3)

    # Only the primary answers. (In the report, all normal replicas answer, and a replica without a
    # disk needs f + 1 answers to learn the latest view. Here the view is on disk.)
    on Recovery(m)
        require is_primary
        send RecoveryResponse(view, m.nonce, log, last, commit) to m.from

    # A replica recovers into the view that it was in, or a later one.
    on RecoveryResponse(m)
        require status == recovering and m.nonce == nonce
        require m.view >= view
        adopt(m.view, m.log, m.last, m.commit)
        nonce := none

# A replica crashes and restarts, and loses everything in its memory. It chooses a nonce that was
# never used, and asks the others for their state.
action restart(r in Replica, x in Nonce)
    require not sent Recovery(x)
    r.status := recovering
    r.log := [i in Op -> none]
    r.last := zero
    r.commit := zero
    r.normal_view := zero
    r.nonce := x
    r.prepared := [s in Replica -> zero]
    r.changers := {}
    r.offers := {}
    r.best := [i in Op -> none]
    r.best_view := zero
    r.best_last := zero
    r.best_commit := zero
    send Recovery(x) from r

# --- properties -----------------------------------------------------------------------------------

# Two replicas agree on all operations that both know to be committed.
invariant Agreement
    forall m, n in Replica, i in Op: i <= m.commit and i <= n.commit => m.log[i] == n.log[i]

# Replicas also agree across time. The ghost variable `committed` below records the commits.
invariant CommittedIsExecuted
    forall n in Replica, i in Op:
        zero < i <= n.commit => committed[i] != none and n.log[i] == committed[i].request

step CommittedStays
    forall i in Op:
        old(committed[i]) != none =>
            committed[i] != none and committed[i].request == old(committed[i].request)

# The primaries of all later views have the operations that were committed in a view.
invariant CommittedSurvivesViewChanges
    forall n in Replica, i in Op:
        n.is_primary and committed[i] != none and committed[i].view <= n.view =>
            n.log[i] == committed[i].request
    forall m in sent StartView, i in Op:
        committed[i] != none and committed[i].view < m.view => m.log[i] == committed[i].request

# A quorum has each committed operation, except for recovering replicas, which have no log.
invariant CommittedIsNeverLost
    forall i in Op: committed[i] != none =>
        exists q in Majority: forall n in q:
            n.status == recovering or n.log[i] == committed[i].request

# Within a view, each op-number has one request, and all replicas start with the same log.
invariant OneRequestInAPlace
    forall v in View, i in Op, r, s in Request:
        sent Prepare(v, i, r, _) and sent Prepare(v, i, s, _) => r == s

invariant OneLogStartsAView
    forall l, m in sent StartView, i in Op: l.view == m.view => l.log[i] == m.log[i]

# No replica changes the view alone.
invariant ViewChangeIsOfAQuorum
    forall m in sent DoViewChange:
        exists q in Majority: forall n in q: sent StartViewChange(m.view) from n

step ViewsNeverDecrease
    forall n in Replica: old(n.view) <= n.view

step CommitIncreases
    forall n in Replica: old(n.commit) <= n.commit or n.status == recovering

# The log of a backup is a prefix of the log of its primary.
invariant BackupsFollow
    forall m, n in Replica, i in Op:
        m.is_primary and n.status == normal and m.view == n.view and i <= n.last =>
            m.log[i] == n.log[i]

reachable RequestIsCommitted
    exists n in Replica: n.commit != zero and not n.is_primary

reachable LaterViewCommits
    exists n in Replica, v in View, i in Op:
        sent Commit(v, i) from n and v != zero and n.is_primary

# An operation of an earlier view is committed in a later one.
reachable LaterViewFinishes
    exists v, w in View, i in Op, r in Request:
        sent Prepare(v, i, r, zero) and v < w and sent Commit(w, i) and
        not sent Commit(v, _) and not sent Prepare(w, _, _, _)

# The next view drops an operation that only the primary had prepared.
reachable RequestIsDropped
    exists n in Replica, v, w in View, i in Op:
        sent Prepare(v, i, _, _) and n.is_primary and n.view == w and v < w and n.log[i] == none

reachable ReplicaRecovers
    exists n in Replica: sent Recovery(_) from n and n.status == normal and n.commit != zero

reachable ReplicaRecoversIntoALaterView
    exists n in Replica, i in Op:
        sent PrepareOk(zero, i) from n and sent Recovery(_) from n and
        n.status == normal and zero < n.view

# A replica that took no part in the view change learns of it by state transfer.
reachable StateIsTransferred
    exists m in sent NewState, n in Replica:
        n == m.to and n.view == m.view and m.view != zero and n.status == normal and
        not sent StartViewChange(m.view) from n

# --- ghost state ----------------------------------------------------------------------------------
#
# State that the protocol itself does not keep, but that its properties and their proof need.

record Committed(request: Request, view: View, op: Op, by: Majority)

# For each committed op-number: the request, and the commit of the lowest view that includes it,
# with its view, its op-number and its quorum.
ghost committed: Map[Op, Committed?] = [i in Op -> none]

# The quorum whose logs started each view; view zero has none.
ghost started: Map[View, Majority?] = [v in View -> none]

# The log of the primary of each view, with its initial and its last length; never deleted.
ghost initial: Map[View, Op] = [v in View -> zero]
ghost view_log: Map[View, Map[Op, Request?]] = [v in View -> [i in Op -> none]]
ghost view_last: Map[View, Op] = [v in View -> zero]

# Up to which op-number each replica has acknowledged the log of each view.
ghost acked: Map[View, Map[Replica, Op]] = [v in View -> [n in Replica -> zero]]

after Replica.request(n, r)
    view_log[n.view][n.last] := n.log[n.last]
    view_last[n.view] := n.last
    acked[n.view][n] := n.last

after Replica.on Prepare(n, m)
    acked[n.view][n] := if n.view == m.view and m.op <= n.last
        then max(acked[n.view][n], m.op) else acked[n.view][n]

after Replica.advance_commit(n, i, q)
    committed := [j in Op ->
        if j == zero or i < j then committed[j]
        else if committed[j] == none then Committed(the n.log[j], n.view, i, q)
        else if n.view < committed[j].view then Committed(committed[j].request, n.view, i, q)
        else committed[j]]

after Replica.start_view(n, q)
    started[n.view] := q
    initial[n.view] := n.last
    view_log[n.view] := n.log
    view_last[n.view] := n.last
    acked[n.view][n] := n.last

after Replica.on StartView(n, m)
    acked[n.view][n] := if n.view == m.view and n.status == normal
        then max(acked[n.view][n], m.last) else acked[n.view][n]

# --- proof ----------------------------------------------------------------------------------------

define is_started(v in View) = v == zero or started[v] != none

# Some member of q has moved to a later view without the operation, so q will not commit it in the
# view v.
define escaped(v in View, i in Op, q in Majority) =
    exists m in q: acked[v][m] < i and v < m.view

# Up to `end`, these are the entries of the log of the view v.
define is_entry(entry in Request?, i in Op, end in Op, v in View) =
    entry == (if i <= end then view_log[v][i] else none)

define reaches(end in Op, v in View) = initial[v] <= end <= view_last[v]

# The operation was committed in the view v, or earlier.
define committed_by(i in Op, v in View) =
    i == zero or committed[i] != none and committed[i].view <= v

# The primary n may commit the operation, since the quorum q has acknowledged it.
define committable(n in Replica, i in Op, q in Majority) =
    n.is_primary and i <= n.last and forall r in q: r == n or n.prepared[r] >= i

# The new primary has the logs of a quorum, and is about to start its view.
define is_ready(n in Replica) = exists q in Majority: q subset n.offers

# Views.

lemma NormalViewIsStarted
    forall n in Replica: is_started(n.normal_view) and n.normal_view <= n.view
    forall n in Replica: n.status == normal => n.normal_view == n.view
    forall n in Replica: n.status == changing => n.normal_view < n.view

lemma StartedByQuorum
    forall v in View, n in Replica: started[v] != none and n in (the started[v]) => v <= n.view

lemma PrimaryStartsOnce
    forall v in View: started[v] != none => zero < v <= primary[v].view
    forall v in View: started[v] != none and primary[v].view == v => primary[v].status != changing

lemma ViewLogEnds
    forall v in View: initial[v] <= view_last[v]
    forall v in View, i in Op: view_log[v][i] != none <=> zero < i <= view_last[v]
    forall v in View: not is_started(v) => view_last[v] == zero
    initial[zero] == zero

# Logs: each is a prefix of the log of its view.

lemma LogIsOfItsView
    forall n in Replica: reaches(n.last, n.normal_view)
    forall n in Replica, i in Op: is_entry(n.log[i], i, n.last, n.normal_view)

lemma RecoveringHasNothing
    forall n in Replica: n.status == recovering => n.last == zero and n.normal_view == zero

lemma PrimaryHasAll
    forall n in Replica: n.is_primary => n.last == view_last[n.view]

lemma PrepareIsOfTheView
    forall m in sent Prepare: zero < m.op <= view_last[m.view] and m.from == primary[m.view]
    forall m in sent Prepare: view_log[m.view][m.op] == m.request

lemma StartViewIsOfTheView
    forall m in sent StartView: started[m.view] != none and m.last == initial[m.view]
    forall m in sent StartView, i in Op: is_entry(m.log[i], i, m.last, m.view)

lemma NewStateIsOfTheView
    forall m in sent NewState: is_started(m.view) and reaches(m.last, m.view)
    forall m in sent NewState, i in Op: is_entry(m.log[i], i, m.last, m.view)

lemma ResponseIsOfTheView
    forall m in sent RecoveryResponse:
        is_started(m.view) and reaches(m.last, m.view) and m.from == primary[m.view]
    forall m in sent RecoveryResponse, i in Op: is_entry(m.log[i], i, m.last, m.view)

lemma OfferIsOfAView
    forall m in sent DoViewChange:
        m.normal_view < m.view and m.view <= m.from.view and m.to == primary[m.view]
    forall m in sent DoViewChange: is_started(m.normal_view) and reaches(m.last, m.normal_view)
    forall m in sent DoViewChange, i in Op: is_entry(m.log[i], i, m.last, m.normal_view)

lemma BestIsOfAView
    forall n in Replica: is_started(n.best_view) and reaches(n.best_last, n.best_view)
    forall n in Replica: n.status == changing => n.best_view < n.view
    forall n in Replica, i in Op: is_entry(n.best[i], i, n.best_last, n.best_view)

lemma ChangersHaveSaidSo
    forall n, m in Replica: m in n.changers => sent StartViewChange(n.view) from m

lemma OffersAreForThePrimary
    forall n, m in Replica:
        m in n.offers => n.status == changing and n == primary[n.view] and n.view <= m.view

# Acknowledgements.

lemma AckIsOfTheView
    forall v in View, n in Replica: acked[v][n] <= view_last[v]
    forall v in View, n in Replica: acked[v][n] != zero => v <= n.view

lemma PrepareOkIsAck
    forall v in View, i in Op, n, m in Replica:
        sent PrepareOk(v, i) from n to m => i <= acked[v][n]

lemma PreparedIsAck
    forall n, m in Replica: n.prepared[m] <= acked[n.view][m]

lemma PrimaryAcksItself
    forall n in Replica: n.is_primary => n.last <= acked[n.view][n]

lemma AckedIsKept
    forall v in View, n in Replica: acked[v][n] != zero and n.status != recovering =>
        v <= n.normal_view and (v == n.normal_view => acked[v][n] <= n.last)

lemma AckedIsReported
    forall m in sent DoViewChange, v in View: acked[v][m.from] != zero and v < m.view =>
        v <= m.normal_view and (v == m.normal_view => acked[v][m.from] <= m.last)

lemma AckedIsOffered
    forall n, m in Replica, v in View: m in n.offers and acked[v][m] != zero and v < n.view =>
        v <= n.best_view and (v == n.best_view => acked[v][m] <= n.best_last)

# A recovering replica gets back all that it acknowledged, since the answer follows its crash.

lemma ResponseWasAskedFor
    forall m in sent RecoveryResponse: sent Recovery(m.nonce) from m.to

lemma ResponseIsComplete
    forall m in sent RecoveryResponse: m.to.status == recovering and m.to.nonce == m.nonce =>
        acked[m.view][m.to] <= m.last and m.from != m.to

# The main lemma: what a quorum may still commit in a view is in the log of each later view.

lemma LaterViewHasIt
    forall v, w in View, i in Op, q in Majority:
        zero < i <= view_last[v] and v < w and started[w] != none =>
            escaped(v, i, q) or i <= initial[w] and view_log[w][i] == view_log[v][i]

# Committed operations.

lemma CommittedInItsView
    forall i in Op: committed[i] != none =>
        zero < i <= committed[i].op and committed[i].op <= view_last[committed[i].view] and
        view_log[committed[i].view][i] == committed[i].request

lemma CommittedByQuorum
    forall i in Op, n in Replica: committed[i] != none and n in committed[i].by =>
        committed[i].op <= acked[committed[i].view][n]

lemma CommittedInOrder
    forall i, j in Op: zero < i <= j and committed[j] != none =>
        committed[i] != none and committed[i].view <= committed[j].view

lemma CommitIsOfTheView
    forall n in Replica: n.commit <= n.last and committed_by(n.commit, n.normal_view)

lemma ToldCommitIsOfTheView
    forall m in sent Prepare: committed_by(m.commit, m.view)
    forall m in sent Commit: committed_by(m.commit, m.view)
    forall m in sent StartView: m.commit <= m.last and committed_by(m.commit, m.view)
    forall m in sent NewState: m.commit <= m.last and committed_by(m.commit, m.view)
    forall m in sent RecoveryResponse: m.commit <= m.last and committed_by(m.commit, m.view)
    forall m in sent DoViewChange: committed_by(m.commit, m.normal_view)
    forall n in Replica:
        n.status == changing => n.best_commit == zero or
            committed[n.best_commit] != none and committed[n.best_commit].view < n.view
    forall n in Replica: n.status != changing => n.best_commit == zero

# Consequences of the lemmas above, in each state; the proofs of the steps use them.

# Each quorum has a member that has reached the view.
lemma ViewIsKnown
    forall v in View, q in Majority: started[v] != none => exists m in q: v <= m.view

lemma NewPrimaryIsTheFirst
    forall n in Replica:
        is_ready(n) =>
            n.status == changing and n == primary[n.view] and started[n.view] == none

# If a later view has started, no operation will be committed in this one.
lemma NewViewIsEscaped
    forall n in Replica, q in Majority, w in View, i in Op:
        is_ready(n) and zero < i => initial[n.view] == zero and view_last[n.view] == zero and
            (w <= n.view or started[w] == none or escaped(n.view, i, q))

lemma BestHasIt
    forall n in Replica, q in Majority, v in View, i in Op:
        is_ready(n) and zero < i <= view_last[v] and v < n.view =>
            escaped(v, i, q) or i <= n.best_last and n.best[i] == view_log[v][i]

lemma QuorumOfACommitStays
    forall i in Op: committed[i] != none =>
        not escaped(committed[i].view, i, committed[i].by)

lemma LaterViewsHaveCommitted
    forall i in Op, w in View:
        committed[i] != none and committed[i].view < w and started[w] != none =>
            i <= initial[w] and view_log[w][i] == committed[i].request

lemma BestHasCommitted
    forall n in Replica, i in Op:
        is_ready(n) and committed[i] != none and committed[i].view < n.view =>
            i <= n.best_last and n.best[i] == committed[i].request

lemma ViewHasCommitted
    forall i in Op, w in View:
        committed[i] != none and committed[i].view <= w and is_started(w) =>
            i <= view_last[w] and view_log[w][i] == committed[i].request

lemma CommittableIsAcked
    forall n, r in Replica, i in Op, q in Majority:
        committable(n, i, q) and r in q => i <= acked[n.view][r]

lemma CommittableAgrees
    forall n in Replica, i, j in Op, q in Majority:
        committable(n, i, q) and zero < j <= i and committed[j] != none =>
            n.log[j] == committed[j].request

proof ViewIsKnown
    from StartedByQuorum
proof NewPrimaryIsTheFirst
    from OffersAreForThePrimary, PrimaryStartsOnce
proof NewViewIsEscaped
    from NewPrimaryIsTheFirst, ViewIsKnown, AckIsOfTheView, ViewLogEnds, NormalViewIsStarted
proof BestHasIt
    from OffersAreForThePrimary, AckedIsOffered, BestIsOfAView, LaterViewHasIt
proof QuorumOfACommitStays
    from CommittedByQuorum, CommittedInItsView
proof LaterViewsHaveCommitted
    from QuorumOfACommitStays, LaterViewHasIt, CommittedInItsView
proof BestHasCommitted
    from OffersAreForThePrimary, AckedIsOffered, BestIsOfAView, CommittedByQuorum,
        CommittedInItsView, LaterViewsHaveCommitted
proof ViewHasCommitted
    from LaterViewsHaveCommitted, CommittedInItsView, ViewLogEnds
proof CommittableIsAcked
    from PreparedIsAck, PrimaryAcksItself
proof CommittableAgrees
    from CommittableIsAcked, LaterViewHasIt, ViewHasCommitted, CommittedInItsView, PrimaryHasAll,
        LogIsOfItsView, NormalViewIsStarted, ViewLogEnds

proof Agreement
    from CommittedIsExecuted, LogIsOfItsView, ViewLogEnds
proof CommittedSurvivesViewChanges
    from ViewHasCommitted, LaterViewsHaveCommitted, PrimaryHasAll, LogIsOfItsView,
        NormalViewIsStarted, StartViewIsOfTheView
proof CommittedIsNeverLost
    from CommittedByQuorum, CommittedInItsView, AckedIsKept, LaterViewsHaveCommitted,
        LogIsOfItsView, NormalViewIsStarted
proof OneRequestInAPlace
    from PrepareIsOfTheView
proof OneLogStartsAView
    from StartViewIsOfTheView
proof BackupsFollow
    from LogIsOfItsView, PrimaryHasAll, NormalViewIsStarted

# --- instances ------------------------------------------------------------------------------------

# Every replica may stop at any time.
terminal
    true

instance three_replicas
    Replica = 3
    Request = 1
    Nonce = 1
    View = 2
    Op = 2
    first = rep0
    messages <= 10
    expect states 878393

# Two replicas must agree on everything, and no operation is ever dropped.
instance two_replicas
    Replica = 2
    Request = 1
    Nonce = 1
    View = 3
    Op = 2
    first = rep0
    expect states 89530
    expect unreachable RequestIsDropped
    expect unreachable StateIsTransferred

# No limit on messages.
instance three_replicas_unlimited
    Replica = 3
    Request = 1
    Nonce = 1
    View = 2
    Op = 2
    first = rep0
    engine reduced
    check Agreement, CommittedIsExecuted, CommittedStays, CommittedSurvivesViewChanges,
        CommittedIsNeverLost, OneRequestInAPlace, OneLogStartsAView, ViewChangeIsOfAQuorum,
        ViewsNeverDecrease, CommitIncreases, BackupsFollow, LaterViewCommits

# Normal operation and recovery, without a view change.
instance five_replicas
    Replica = 5
    Request = 1
    Nonce = 1
    View = 1
    Op = 3
    first = rep0
    engine reduced
    check Agreement, CommittedIsExecuted, CommittedStays, CommittedSurvivesViewChanges,
        CommittedIsNeverLost, OneRequestInAPlace, OneLogStartsAView, ViewsNeverDecrease,
        CommitIncreases, BackupsFollow, RequestIsCommitted, ReplicaRecovers
