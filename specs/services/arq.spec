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

# --- proof ----------------------------------------------------------------------------------------

define is_kept(p in Producer) = job == p or p in expired or exists w in Worker: p in w.ran
define will_finish(w in Worker) = w.work is finish and not w.work.finish.done
define has_claim(w in Worker) = w.work.claim.done or w.work is load or will_finish(w)

lemma ProducerEndsAfterLateRequest
    forall p in Producer: p.enqueue is not idle => p.started
    forall m in flying watch: m.p.started and m.p.enqueue is idle and not flying add(m.p)
    forall m in flying add: m.p.started and m.p.enqueue is idle

lemma WatcherSeesTheQueue
    job != none => queued
    forall p in Producer:
        p in watching and p.enqueue.is_queued.done and queued => p.enqueue.is_queued.result
    forall p in Producer: p in watching and p.enqueue is add => not queued
    forall m in flying add: m.p in watching => not queued

lemma AddedJobIsKept
    forall p in Producer: p.enqueue.add.result => p.enqueue.add.done and is_kept(p)

lemma OneClaim
    in_progress => queued
    forall w in Worker: has_claim(w) => in_progress and not flying finish
    forall v, w in Worker: has_claim(v) and has_claim(w) => v == w
    forall m in flying finish: in_progress and copies(m) <= 1

lemma OnlyJobsThatRanAreFinished
    forall w in Worker: w.work.load.done and job != none => w.work.load.result == job
    forall w in Worker: will_finish(w) and job != none => the job in w.ran
    flying finish and job != none => exists w in Worker: the job in w.ran

instance repaired
    Producer = 2
    Worker = 2
    messages <= 1
    allow deadlock
    expect states 31593 up to symmetry
