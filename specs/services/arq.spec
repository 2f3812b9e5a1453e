# One job id in arq, a job queue on Redis: a job that is accepted runs, unless it expires first.
#
# After python-arq/arq 0.28.0, without retries or stored results. A worker's claim is one step.
#
# The bug, in arq_bug.spec: the id is accepted again while it is still in the queue.

spec Arq

sort Producer
sort Worker

state job: Producer? = none             # the key arq:job:ID, with the arguments
state queued: Bool = false              # ID is in arq:queue
state in_progress: Bool = false         # the key arq:in-progress:ID
state watching: Set[Producer] = {}      # nobody has set `job` since their WATCH
state expired: Set[Producer] = {}       # only for the invariant

procedure watch(p in Producer): Bool    # WATCH, EXISTS
    watching := watching union {p}
    return job != none

procedure is_queued(): Bool             # ZSCORE
    return queued

procedure add(p in Producer): Bool      # MULTI, PSETEX, ZADD, EXEC
    if p not in watching
        return false
    watching := {}
    job := p
    queued := true
    return true

procedure claim()
    require queued and not in_progress
    in_progress := true

procedure load(): Producer?             # GET
    return job

procedure finish()                      # MULTI, ZREM, DEL, EXEC
    queued := false
    in_progress := false
    job := none

role Producer
    durable started: Bool = false
    durable accepted: Bool = false
    process enqueue
        require not started
        started := true
        let has_job = call watch(self)
        let is_waiting = call is_queued()       # the repair
        if not has_job and not is_waiting
            let added = call add(self)
            accepted := added

role Worker
    durable ran: Set[Producer] = {}
    process work
        call claim()
        let arguments = call load()
        if arguments != none
            ran := ran union {the arguments}
        call finish()

timeout expire_job
    require job != none
    expired := expired union {the job}
    job := none

timeout expire_claim                    # it outlasts the work and its requests
    require not flying finish and forall w in Worker: w.work is idle
    in_progress := false

# --- properties -----------------------------------------------------------------------------------

invariant AcceptedJobIsKept
    forall p in Producer: p.accepted => job == p or p in expired or exists w in Worker: p in w.ran

reachable AllRan
    forall p in Producer: exists w in Worker: p in w.ran

instance repaired
    Producer = 2
    Worker = 2
    messages <= 1
    allow deadlock
    expect states 31593 up to symmetry
