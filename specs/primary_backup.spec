# Primary-backup replication: one server takes the writes and answers the clients; the others keep
# copies. When it fails, the next takes over. This tolerates the failure of all servers but one, but
# no partition, since an unreachable server looks like a failed one.
#
# After Alsberg and Day, "A Principle for Resilient Sharing of Distributed Resources" (ICSE 1976),
# and Budhiraja, Marzullo, Schneider and Toueg, "The Primary-Backup Approach" (in Mullender,
# "Distributed Systems", second edition, 1993). Failed servers do not restart (`fault stop`).

spec PrimaryBackup

order Server from zero                  # the order in which they become primary
order Version from zero                 # the data's version; each write increments it

# A server's copy of the data: which primary sent it last, its version, and who wrote that version.
record Copy(primary: Server, version: Version, writer: Server)

message Keep(copy: Copy) from Server
message Kept(copy: Copy) from Server
message Answer(copy: Copy)              # to a client that has read or written the data

network lossy, duplicating, reordering

define before(a in Copy, b in Copy) =
    a.primary < b.primary or a.primary == b.primary and a.version < b.version

# --- the protocol ---------------------------------------------------------------------------------

role Server
    fault stop
    fault partition

    durable down: Set[Server] = {}      # the failed servers, as far as it knows
    durable copy: Copy = Copy(zero, zero, zero)

    define is_primary = forall s in Server: s < self => s in down

    # A new primary first marks its copy as its own, since the copies of the others may differ.
    action take_over
        require is_primary and copy.primary != self
        copy := Copy(self, copy.version, copy.writer)
        send Keep(copy)

    action write
        require is_primary and copy.primary == self
        copy := Copy(self, copy.version.next, self)
        send Keep(copy)

    on Keep(m)
        require not before(m.copy, copy)
        copy := m.copy
        send Kept(copy)

# The primary answers a client when all servers that have not failed have the copy.
action answer(p in Server)
    require not p.stopped and p.is_primary and p.copy.primary == p
    require forall s in Server: s == p or s in p.down or sent Kept(p.copy) from s and s.reaches(p)
    send Answer(p.copy)

# A timeout: a server that another does not hear from is considered failed, and remains so.
action suspect(p in Server, s in Server)
    require p != s and s not in p.down
    require s.stopped or not s.reaches(p)
    p.down := p.down union {s}

# --- properties -----------------------------------------------------------------------------------

# No answer is older than an earlier one.
step AnswersAreFresh
    forall a, b in Copy: sent Answer(a) and not old(sent Answer(a)) and old(sent Answer(b)) =>
        b.version <= a.version

invariant AnswersAgree
    forall a, b in Copy: sent Answer(a) and sent Answer(b) and a.version == b.version =>
        a.writer == b.writer

invariant AnswersAreKept
    forall a in Copy, s in Server: sent Answer(a) and not s.stopped => a.version <= s.copy.version

reachable WriteSurvivesItsWriter
    exists a in Copy: sent Answer(a) and a.version != zero and a.primary != a.writer

# A write that was not reported to any client is lost when its primary fails.
reachable WriteIsLost
    exists a in Copy, m in sent Keep: sent Answer(a) and a.version == m.copy.version
        and a.writer != m.copy.writer

reachable LastServerAnswers
    exists p in Server: sent Answer(p.copy) and p.copy.version != zero
        and forall s in Server: s == p or s.stopped

# --- instances ------------------------------------------------------------------------------------

instance two
    Server = 2
    Version = 3
    partitions <= 0
    allow deadlock
    expect states 3288

instance three
    Server = 3
    Version = 2
    partitions <= 0
    allow deadlock
    expect states 42095

# With a partition, all this can still happen, ...
instance apart
    Server = 2
    Version = 2
    partitions <= 1
    allow deadlock
    check WriteSurvivesItsWriter, LastServerAnswers
    expect states 58776

# ... but more can happen. Expected violation: a partition separates the backup, which becomes a
# second primary. One of the two answers with data that the other has replaced.
instance cut_off
    Server = 2
    Version = 2
    partitions <= 1
    allow deadlock
    check AnswersAreFresh
    expect violated AnswersAreFresh after 7 steps
