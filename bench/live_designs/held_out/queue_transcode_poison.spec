# Uploaded videos wait in a transcode queue with a visibility timeout, and a corrupt file kills the worker
# that opens it. The queue counts an attempt when it hands a job out and moves the job to the dead letters
# after two, so each video ends as ready or dead however often workers die.
spec QueueTranscodePoison

sort Video
sort Worker
enum Status = missing, waiting, running, ready, dead

constant corrupt: Set[Video]
define MaxAttempts = 2

state queue: Seq[0..size(Video), Video] = []
state status: Map[Video, Status] = [v in Video -> missing]
state owner: Map[Video, Worker?] = []
state attempts: Map[Video, 0..MaxAttempts] = []

role Worker
    fault crash
    volatile job: Video? = none

procedure put_back(v in Video)
    owner[v] := none
    if attempts[v] == MaxAttempts
        status[v] := dead
    else
        status[v] := waiting
        queue := append(queue, v)

action upload(v in Video)
    require status[v] == missing
    status[v] := waiting
    queue := append(queue, v)

action receive(w in Worker)
    fair
    require w.job == none and queue != []
    let v = head(queue)
    queue := tail(queue)
    status[v] := running
    owner[v] := w
    attempts[v] := attempts[v] + 1
    w.job := v

action transcode(w in Worker)
    fair
    require w.job != none
    let v = the w.job
    pick ok in Bool
    w.job := none                       # with a corrupt file, the process dies and reports nothing
    if v not in corrupt and owner[v] == w
        if ok
            status[v] := ready
            owner[v] := none
        else
            put_back(v)

timeout visibility_ends(v in Video)
    fair
    require status[v] == running
    put_back(v)

invariant QueueHasTheWaitingJobs
    forall v in Video: v in queue <=> status[v] == waiting

invariant CorruptIsNeverReady
    forall v in corrupt: status[v] != ready

terminal
    forall v in Video: status[v] in {ready, dead}

reachable OneOfEach
    exists a, b in Video: status[a] == ready and status[b] == dead

liveness EveryJobEnds
    forall v in Video: status[v] == waiting leads to status[v] in {ready, dead}

instance small
    Video = 3
    Worker = 2
    corrupt = 1 of Video
