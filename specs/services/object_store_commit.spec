# A commit on object storage: writers append to the log of a table, and none overwrites another.
#
# After Armbrust et al., "Delta Lake" (VLDB 2020), section 3.2. A writer uploads its data file,
# lists the log, and creates the object with the next version. The store is strongly consistent, as
# S3 is. Each writer has one commit, and commits do not conflict in their data.
#
# The bug, in object_store_commit_bug.spec: two writers put the same version, and the last one wins.

spec ObjectStoreCommit

sort Writer
order Version from zero
enum Phase = uploading, listing, putting, done

state files: Set[Writer] = {}               # data/WRITER.parquet
state log: Map[Version, Writer?] = []       # log/VERSION.json, which names a data file
state latest: Version = zero                # the highest version that LIST shows

role Writer
    durable phase: Phase = uploading
    durable version: Version = zero         # the one that it tries to create

procedure put(w in Writer)
    if log[w.version] == none               # the repair: If-None-Match: *
        log[w.version] := w
        latest := max(latest, w.version)

action upload(w in Writer)
    require w.phase == uploading
    files := files union {w}
    w.phase := listing

action list(w in Writer)
    require w.phase == listing
    w.version := latest.next
    w.phase := putting

# After "412 Precondition Failed", the writer reads the object: an earlier attempt of its own may
# have created it. Objects never change, so this read needs no step of its own.
action commit(w in Writer)
    require w.phase == putting
    put(w)
    w.phase := if log[w.version] == w then done else listing

# The store handles the PUT, but its answer is lost. The writer tries again. Left out is a PUT that
# arrives after the writer has moved on: by then the object exists, so the store refuses it. With
# a plain PUT or with deletes, write a process, whose requests can be late (state_lock.spec).
timeout lose_answer(w in Writer)
    require w.phase == putting
    put(w)

# --- properties -----------------------------------------------------------------------------------

invariant NoCommitIsLost
    forall w in Writer: w.phase == done => log[w.version] == w

invariant NoCommitIsRepeated
    forall u, v in Version: log[u] != none and log[u] == log[v] => u == v

# A reader finds each version up to the latest, and each file that the log names.
invariant TableIsReadable
    forall v in Version: log[v] != none <=> zero < v <= latest
    forall v in Version, w in Writer: log[v] == w => w in files

fair list
fair commit

# A writer can only lose to another commit. With endless commits of others, it could starve.
liveness EveryWriterCommits
    forall w in Writer: w.phase == listing leads to w.phase == done

reachable WriterLosesARace
    exists w in Writer: w.phase == listing and w.version != zero

reachable AllCommit
    forall w in Writer: w.phase == done

terminal
    forall w in Writer: w.phase == done

# --- proof ----------------------------------------------------------------------------------------

lemma WritersKnowTheirVersions
    forall w in Writer: w.phase != uploading => w in files
    forall w in Writer: w.phase == putting => zero < w.version
    forall w in Writer, v in Version: v < w.version => v <= latest
    forall w in Writer, v in Version: log[v] == w => w.version == v and w.phase in {putting, done}

proof EveryWriterCommits
    decreases {x in Writer | log[x.version] != x},
              {x in {w} | x.phase == putting and log[x.version] != none},
              {x in {w} | x.phase == listing}
    while w.phase != uploading

instance repaired
    Writer = 3
    Version = 4
    expect states 393
