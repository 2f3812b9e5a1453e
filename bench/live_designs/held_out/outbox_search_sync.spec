# An edit of a video's title or visibility marks the video in an outbox that has one row per video, and
# workers copy the newest revision to the search index. A worker deletes the row only if the video has not
# changed since it read it, so each edit reaches the index once the workers stop crashing.
spec OutboxSearchSync

sort Video
sort Worker
order Revision from zero
record Task(video: Video, revision: Revision, pushed: Bool)

state latest: Map[Video, Revision] = [v in Video -> zero]
state outbox: Seq[0..size(Video), Video] = []
state indexed: Map[Video, Revision] = [v in Video -> zero]

role Worker
    fault crash
    volatile task: Task? = none

action edit(v in Video)                 # one transaction
    latest[v] := latest[v].next
    if v not in outbox
        outbox := append(outbox, v)

action poll(w in Worker)                # takes the oldest row and moves it to the back
    fair
    require w.task == none and outbox != []
    let v = head(outbox)
    w.task := Task(v, latest[v], false)
    outbox := append(tail(outbox), v)

action push(w in Worker)                # the index ignores older revisions
    fair
    require w.task != none and not w.task.pushed
    let v = w.task.video
    indexed[v] := max(indexed[v], w.task.revision)
    w.task := Task(v, w.task.revision, true)

action clear(w in Worker)
    fair
    require w.task != none and w.task.pushed
    let v = w.task.video
    if latest[v] == w.task.revision
        outbox := [x for x in outbox where x != v]
    w.task := none

invariant IndexIsNeverAhead
    forall v in Video: indexed[v] <= latest[v]

step IndexNeverGoesBack
    forall v in Video: old(indexed[v]) <= indexed[v]

reachable InSync
    outbox == [] and (forall v in Video: indexed[v] > zero)

liveness EditsReachTheIndex
    assuming no Worker.crash
    forall v in Video, r in Revision: latest[v] >= r leads to indexed[v] >= r

instance small
    Video = 2
    Worker = 2
    Revision = 3
