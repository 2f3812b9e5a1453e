# Chubby: a lock service. A master serves the clients and keeps its decisions in a database that is
# replicated by consensus, so that another replica can take over when it fails. A client holds a
# lock for as long as its session lives, and must renew a lease to keep the session alive. A paused
# client can lose its lock without noticing. So each lock has a generation number, a fencing token,
# with which a storage server can reject the writes of a former holder.
#
# After Burrows, "The Chubby Lock Service for Loosely-Coupled Distributed Systems" (OSDI 2006):
# sequencers (section 2.4), sessions and KeepAlives (2.8), fail-overs (2.9). No clock is ever more
# than `drift` ahead of another. Replicas and clients can fail; the storage server cannot.
#
# Three simplifications. The database is a single state, since consensus makes it appear so
# (multi_paxos.spec). There is one master at a time. Chubby ensures this with a master lease,
# which works like the lease of raft_lease_read.spec. A lock is held until its
# holder's session ends. The clocks stop at `end`; lease.spec has timers that need no end.

spec Chubby

sort  Client
sort  Replica
order Generation from zero

constant end: Int                       # the last time on any clock
constant lease: Int                     # how long a client relies on its session after a KeepAlive
constant patience: Int                  # how long the master waits for the next KeepAlive
constant grace: Int                     # how long a client in jeopardy waits for a new master
constant drift: Int
constant checked: Bool                  # whether the storage server checks generations
assume end > 0 and lease > 0 and patience > 0 and grace >= 0 and drift > 0

message KeepAlive(at: 0..end) from Client
message Extended(at: 0..end) to Client
message Acquire from Client
message Granted(generation: Generation) to Client
message Write(generation: Generation) from Client       # to the storage server, with the sequencer

network lossy, duplicating, reordering

# --- the clients ----------------------------------------------------------------------------------

role Client
    durable clock: 0..end = 0
    durable lease_end: 0..end+lease = lease
    durable over: Bool = false              # whether its session is over, as far as it knows
    durable sequencer: Generation? = none   # the generation of its lock
    durable about_to_write: Bool = false

    define in_jeopardy = lease_end <= clock
    define has_lock = sequencer != none and not over and not in_jeopardy

    # The client counts its lease from the moment when it sends the KeepAlive, not from the reply.
    # So a slow message shortens the lease for the client, and never extends it.
    action keep_alive
        require not over
        send KeepAlive(clock)

    on Extended(m)
        require not over
        lease_end := max(lease_end, m.at + lease)

    # The grace period has passed. A failed client needs no action: it only stops taking steps.
    action session_ends
        require not over and lease_end + grace <= clock
        over := true
        sequencer := none
        about_to_write := false
        lease_end := 0

    action acquire
        require not over and sequencer == none
        send Acquire

    on Granted(m)
        require not over
        sequencer := m.generation

    # A program checks that it has the lock, and continues. Any time may pass before it writes.
    action check_lock
        require has_lock and not about_to_write
        about_to_write := true

    action write
        require about_to_write and sequencer != none
        about_to_write := false
        send Write(the sequencer)

# --- the service ----------------------------------------------------------------------------------

role Replica
    durable clock: 0..end = 0

# Stored in the database.
state sessions: Set[Client] = {c in Client | true}
state holder: Client? = none
state generation: Generation = zero

# The master, and the state in its memory: when each session expires, by the master's clock.
state master: Replica? = none
state until: Map[Client, 0..end+patience] = [c in Client -> 0]

# A new master does not know which leases the old one granted. It takes all sessions from the
# database and extends each by the longest lease that can have been granted (section 2.9).
action fail_over(r in Replica)
    require r != master
    master := r
    until := [c in Client -> r.clock + patience]

action extend(m in sent KeepAlive)
    require master != none and m.from in sessions
    until[m.from] := (the master).clock + patience
    send Extended(m.at) to m.from

action expire(c in Client)
    require master != none and c in sessions
    require until[c] <= (the master).clock
    sessions := sessions minus {c}
    until[c] := 0
    if holder == c
        holder := none

action grant(m in sent Acquire)
    require master != none and m.from in sessions
    require holder == none
    holder := m.from
    generation := generation.next
    send Granted(generation) to m.from

# --- the storage server ---------------------------------------------------------------------------

state stored: Generation = zero         # the generation number of the last write

# With `checked`, a stored write blocks those of earlier generations (section 2.4).
action store(m in sent Write)
    require not checked or stored <= m.generation
    stored := m.generation

# --- time -----------------------------------------------------------------------------------------

define may_tick(now in Int) = now < end
    and (forall c in Client: now < c.clock + drift) and forall r in Replica: now < r.clock + drift

action tick(c in Client)
    require may_tick(c.clock)
    c.clock := c.clock + 1

action tick_replica(r in Replica)
    require may_tick(r.clock)
    r.clock := r.clock + 1

# --- properties -----------------------------------------------------------------------------------

# After a write, former holders can no longer write.
step WritesAreInOrder
    old(stored) <= stored

# At most one client finds, by its own clock, that it has the lock. This holds if lease + 2 drift <=
# patience: after a KeepAlive, two clocks can diverge by up to twice the drift.
invariant OneHasTheLock
    forall c, d in Client: c.has_lock and d.has_lock => c == d

# A client that relies on its session has one in the database.
invariant SessionsAreAlive
    forall c in Client: not c.over and not c.in_jeopardy => c in sessions

invariant HolderHasTheLatest
    forall c in Client: c.has_lock => holder == c and c.sequencer == generation

step GenerationsAscend
    old(generation) <= generation

invariant HolderHasASession
    forall c in Client: holder == c => c in sessions

# A client that begins to write has the lock at that time, according to the database.
step WritersHaveTheLock
    forall c in Client: c.about_to_write and not old(c.about_to_write) =>
        holder == c and c.sequencer == generation
    forall c in Client, g in Generation: sent Write(g) from c and not old(sent Write(g) from c) =>
        old(c.about_to_write)

# The grace period: no client gives up its session before it has passed. If the master waits for as
# long, a client that finds a master within it still has its session and its lock.
step SessionsOutliveTheirLeases
    forall c in Client: c.over and not old(c.over) => old(c.lease_end) + grace <= old(c.clock)

define in_grace(c in Client) = not c.over and c.clock < c.lease_end + grace

invariant GracePeriodIsKept
    lease + grace + 2 * drift <= patience => forall c in Client: in_grace(c) =>
        c in sessions and (c.sequencer != none => holder == c)

# A client cannot resume a session that it has given up.
invariant EndedSessionIsNotResumed
    forall c in Client: c.over => c.in_jeopardy and c.sequencer == none and not c.about_to_write

reachable LockIsPassedOn
    exists c in Client: c.has_lock and c.sequencer != none and sent Write
        and stored != zero and stored < generation

reachable JeopardyIsSurvived
    exists c in Client: c.has_lock and not sent KeepAlive(0) from c and lease <= c.clock

reachable LeaseIsExtended
    exists c in Client: c.has_lock and c.lease_end > lease and c.sequencer != none

reachable PausedHolderResumes
    exists c in Client: c.about_to_write and c.sequencer != none and the c.sequencer < stored

# --- instances ------------------------------------------------------------------------------------

# The master's timeout includes the grace period.
instance grace_period
    Client = 1
    Replica = 2
    Generation = 2
    end = 4
    lease = 1
    patience = 4
    grace = 1
    drift = 1
    checked = true
    messages <= 6
    allow deadlock
    expect states 127160
    expect unreachable LockIsPassedOn
    expect unreachable PausedHolderResumes

instance one_replica
    Client = 2
    Replica = 1
    Generation = 3
    end = 3
    lease = 1
    patience = 3
    grace = 1
    drift = 1
    checked = true
    messages <= 7
    allow deadlock
    expect states 3916390

instance fail_over
    Client = 2
    Replica = 2
    Generation = 3
    end = 3
    lease = 1
    patience = 3
    grace = 1
    drift = 1
    checked = true
    messages <= 4
    allow deadlock
    expect states 1267589
    expect unreachable LockIsPassedOn
    expect unreachable PausedHolderResumes

# Expected violation without the check: a client finds that it has the lock, and pauses. Its session
# ends, and another client gets the lock and writes. Then the first one continues, and writes.
instance paused_client
    Client = 2
    Replica = 1
    Generation = 3
    end = 3
    lease = 1
    patience = 3
    grace = 1
    drift = 1
    checked = false
    messages <= 8
    allow deadlock
    allow unchecked errors
    check WritesAreInOrder
    expect violated WritesAreInOrder after 24 steps

# Expected violation: clocks differ by more than the leases allow for. A client still relies on its
# session after the master has ended it.
instance clocks_apart
    Client = 2
    Replica = 1
    Generation = 3
    end = 3
    lease = 1
    patience = 3
    grace = 1
    drift = 3
    checked = true
    messages <= 7
    allow deadlock
    allow unchecked errors
    check SessionsAreAlive
    expect violated SessionsAreAlive after 5 steps
