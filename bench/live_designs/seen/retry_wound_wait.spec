# Transactions lock rows in any order. An older one aborts a younger lock holder,
# and a younger one waits. It makes progress because a retry keeps its first
# timestamp: it becomes the oldest in time, and nothing can block or abort that.
spec RetryWoundWait

sort Session
sort Row
order Stamp from zero
enum Phase = idle, active, aborted

state issued: Stamp = zero
state owner: Map[Row, Session?] = []

role Session
    durable phase: Phase = idle
    durable stamp: Stamp? = none

procedure unlock(s in Session)
    forall r in Row where owner[r] == s: owner[r] := none

action begin(s in Session)
    require s.phase == idle
    issued := issued.next
    s.stamp := issued
    s.phase := active

action lock(s in Session, r in Row)
    fair
    require s.phase == active
    let holder = owner[r]
    require holder == none or s.stamp < (the holder).stamp
    if holder != none
        let victim = the holder
        victim.phase := aborted
        unlock(victim)
    owner[r] := s

timeout retry(s in Session)
    fair
    require s.phase == aborted
    s.phase := active

action commit(s in Session)
    fair
    require forall r in Row: owner[r] == s
    unlock(s)
    s.phase := idle
    s.stamp := none

invariant OnlyActiveHoldLocks
    forall s in Session, r in Row: owner[r] == s => s.phase == active

liveness Commits
    forall s in Session: s.phase == active leads to s.phase == idle

instance small
    Session = 2
    Row = 2
    Stamp = 6
