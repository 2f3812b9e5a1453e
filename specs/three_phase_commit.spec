# Three-phase commit: two-phase commit that does not block. Before any participant commits, all
# learn that all are willing; so if the coordinator fails, the others know enough to decide without
# it. But they detect the failure by a timeout, and a partition causes the same timeout: then the
# two sides may decide differently.
#
# After Skeen, "Nonblocking Commit Protocols" (SIGMOD 1981), with its termination protocol. It
# assumes that an unreachable node has always failed. Skeen and Stonebraker, "A Formal Model of
# Crash Recovery in a Distributed System" (IEEE Transactions on Software Engineering 9(3), 1983),
# show that no protocol tolerates all partitions without blocking.
#
# Failed nodes do not restart. The participants vote on one transaction.

spec ThreePhaseCommit

sort Participant
sort Coordinator                        # there is one
enum Phase = working, willing, prepared, committed, aborted
enum Stage = voting, preparing, committing, aborting

message Willing from Participant
message Prepare from Coordinator        # "all are willing"
message Prepared from Participant
message Commit from Coordinator
message Abort from Coordinator

network lossy, duplicating, reordering

# --- the protocol ---------------------------------------------------------------------------------

role Participant
    fault stop
    fault partition                     # the coordinator stays on the near side

    durable phase: Phase = working
    durable alone: Bool = false         # it ignores the coordinator from now on

    action agree
        require phase == working
        phase := willing
        send Willing

    # No message is needed: the coordinator gives up after a timeout.
    action refuse
        require phase == working
        phase := aborted

    on Prepare
        require phase == willing and not alone
        phase := prepared
        send Prepared

    on Commit
        require phase == prepared and not alone
        phase := committed

    on Abort
        require phase != aborted and not alone
        phase := aborted

role Coordinator
    fault stop

    durable stage: Stage = voting
    durable willing_ones: Set[Participant] = {}     # those that have reported it
    durable prepared_ones: Set[Participant] = {}

    on Willing(m)
        willing_ones := willing_ones union {m.from}

    action prepare
        require stage == voting and willing_ones == {p in Participant | true}
        stage := preparing
        send Prepare

    on Prepared(m)
        prepared_ones := prepared_ones union {m.from}

    action give_up
        require stage == voting
        stage := aborting
        send Abort

# The coordinator waits for all participants except those that seem to have failed.
action commit(c in Coordinator)
    require c.stage == preparing and not c.stopped
    require forall p in Participant: p.stopped or not p.reaches(c) or p in c.prepared_ones
    c.stage := committing
    send Commit from c

# Termination protocol: without the coordinator, a participant asks the others that it can reach.
action miss_coordinator(p in Participant, c in Coordinator)
    require (c.stopped or not c.reaches(p)) and not p.stopped and not p.alone
    p.alone := true

define mates(p in Participant) = {q in Participant | not q.stopped and q.reaches(p)}
define asks(p in Participant) = not p.stopped and forall q in mates(p): q.alone
define knows(p in Participant) = p.phase == prepared or p.phase == committed

# If one participant knows that all are willing, the others learn it, too, ...
define can_catch_up(p in Participant) =
    asks(p) and p.phase == willing and exists q in mates(p): knows(q)

# ... and they commit once all of them know it.
define can_commit(p in Participant) =
    asks(p) and p.phase == prepared and forall q in mates(p): knows(q)

# If none of them knows it, none of them has committed. An unreachable one may have.
define can_abort(p in Participant) =
    asks(p) and p.phase != aborted and forall q in mates(p): not knows(q)

action catch_up(p in Participant)
    require can_catch_up(p)
    p.phase := prepared

action commit_alone(p in Participant)
    require can_commit(p)
    p.phase := committed

action abort_alone(p in Participant)
    require can_abort(p)
    p.phase := aborted

# --- properties -----------------------------------------------------------------------------------

# This includes participants that have failed.
invariant Consistency
    forall p, q in Participant: not (p.phase == committed and q.phase == aborted)

step OutcomeIsFinal
    forall p in Participant: old(p.phase) == committed => p.phase == committed
    forall p in Participant: old(p.phase) == aborted => p.phase == aborted

invariant AllWereWilling
    forall p, q in Participant: p.phase == committed => sent Willing() from q

# The protocol does not block: once the live participants ask each other, one of them can proceed,
# until all have decided. (Compare EveryoneWaitsForTheDecision in two_phase_commit.spec.)
define decided(p in Participant) = p.phase == committed or p.phase == aborted

invariant NobodyIsBlocked
    forall p in Participant: asks(p) and not decided(p) =>
        exists q in mates(p): can_catch_up(q) or can_commit(q) or can_abort(q)

terminal
    forall p in Participant: p.stopped or decided(p)

reachable AllCommit
    forall p in Participant: p.phase == committed and not p.alone

reachable SurvivorsCommit
    forall c in Coordinator:
        c.stopped and c.stage == preparing and forall p in Participant: c.reaches(p)
    forall p in Participant: p.phase == committed

reachable SurvivorsAbortThoughAllWereWilling
    forall p in Participant: p.phase == aborted and p.alone and sent Willing() from p

# --- instances ------------------------------------------------------------------------------------

# Properties that hold with and without partitions.
instance either
    Participant = 2
    Coordinator = 1
    check OutcomeIsFinal, AllWereWilling, AllCommit, SurvivorsCommit,
        SurvivorsAbortThoughAllWereWilling
    expect states 15296

instance whole_network
    Participant = 3
    Coordinator = 1
    partitions <= 0
    expect states 29282

# Expected violation: no node fails, but a partition separates one participant. It aborts, since it
# considers the coordinator failed. The coordinator considers it failed and commits with the other.
instance split
    Participant = 2
    Coordinator = 1
    crashes <= 0
    partitions <= 1
    check Consistency
    expect violated Consistency after 12 steps
