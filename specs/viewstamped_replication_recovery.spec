# Viewstamped Replication without a disk, as in section 4.3 of "Viewstamped Replication Revisited":
# a replica that crashes also loses its view number, and learns it from f + 1 others.
#
# This is not enough. Michael, Ports, Sharma and Szekeres, "Recovering Shared Objects Without Stable
# Storage" (DISC 2017), found that a replica that takes part in a view change and then crashes may
# recover into the view before. Its messages in the view change still count, although it has lost
# the log that they promised to keep. In `two_crashes`, this loses a committed request. (Their
# solution: replicas count each other's crashes, and ignore messages from before a crash. It is
# simpler to keep the view number on disk, as the base spec does.)

spec ViewstampedReplicationRecovery extends viewstamped_replication without proof

# The instances have two views. It does not matter which replica leads the second one.
constant second: Replica

assume TheSecond
    forall v in View: v == zero or primary[v] == second

role Replica
    durable told: Bool = false          # whether the latest view's primary has answered

    # All replicas in normal status answer; the primary sends its log.
    replace on Recovery(m)
        require status == normal
        if is_primary
            send RecoveryResponse(view, m.nonce, log, last, commit) to m.from
        else
            send RecoveryResponse(view, m.nonce, [i in Op -> none], zero, zero) to m.from

    replace on RecoveryResponse(m)
        require status == recovering and m.nonce == nonce
        if m.view >= best_view
            if m.view > best_view
                told := false
            best_view := m.view
            if m.from == primary[m.view]
                told := true
                best := m.log
                best_last := m.last
                best_commit := m.commit
        offers := offers union {m.from}

    # This takes f + 1 answers, one of them from the primary of the latest view that they report.
    action recover(q in Majority)
        require status == recovering and told
        require q subset offers
        adopt(best_view, best, best_last, best_commit)
        nonce := none
        told := false

replace action restart(r in Replica, x in Nonce)
    require not sent Recovery(x)
    r.status := recovering
    r.view := zero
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
    r.told := false
    send Recovery(x) from r

replace step ViewsNeverDecrease
    forall n in Replica: old(n.view) <= n.view or n.status == recovering

# --- instances ------------------------------------------------------------------------------------

instance one_crash
    Replica = 3
    Request = 1
    Nonce = 1
    View = 2
    Op = 2
    first = rep0
    second = rep1
    messages <= 10
    expect states 353847

instance two_crashes
    Replica = 3
    Request = 1
    Nonce = 2
    View = 2
    Op = 2
    first = rep0
    second = rep1
    timeouts <= 1
    messages <= 13
    allow unchecked errors
    check CommittedSurvivesViewChanges
    expect violated CommittedSurvivesViewChanges after 24 steps

# No limit on messages.
instance one_crash_unlimited
    Replica = 3
    Request = 1
    Nonce = 1
    View = 2
    Op = 2
    first = rep0
    second = rep1
    engine reduced
    check Agreement, CommittedIsExecuted, CommittedStays, CommittedSurvivesViewChanges,
        CommittedIsNeverLost, OneRequestInAPlace, OneLogStartsAView, ViewChangeIsOfAQuorum,
        ViewsNeverDecrease, CommitIncreases, BackupsFollow, RequestIsCommitted
