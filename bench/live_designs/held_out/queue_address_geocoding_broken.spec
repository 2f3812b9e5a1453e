# Mistake: the count of receives is lost when a job is put back, because it is enqueued as a new message.
# A malformed address never reaches the manual desk, and kills one worker after another forever.
spec QueueAddressGeocodingBroken

sort Parcel
sort Worker
enum Status = unknown, pending, geocoded, manual

define MaxReceives = 2

state queue: Seq[0..size(Parcel), Parcel] = []
state status: Map[Parcel, Status] = [p in Parcel -> unknown]
state receives: Map[Parcel, 0..2] = [p in Parcel -> 0]
state taken_by: Map[Parcel, Worker?] = []
state malformed: Set[Parcel] = {}

role Worker
    volatile job: Parcel? = none

action submit(p in Parcel)
    require status[p] == unknown
    pick bad in Bool
    if bad
        malformed := malformed union {p}
    status[p] := pending
    queue := append(queue, p)

action receive(w in Worker)
    fair
    require w.job == none and queue != []
    let p = head(queue)
    queue := tail(queue)
    receives[p] := receives[p] + 1
    taken_by[p] := w
    w.job := p

action geocode(w in Worker)
    fair
    require w.job != none
    let p = the w.job
    if p not in malformed and taken_by[p] == w
        status[p] := geocoded
        taken_by[p] := none
    w.job := none                       # or it died on the address, and restarts

timeout visibility_ends(p in Parcel)
    fair
    require taken_by[p] != none
    taken_by[p] := none
    if receives[p] == MaxReceives
        status[p] := manual
    else
        receives[p] := 0
        queue := append(queue, p)

invariant NoJobIsLost
    forall p in Parcel: status[p] == pending <=> (p in queue or taken_by[p] != none)

invariant NoGuessedCoordinates
    forall p in malformed: status[p] != geocoded

reachable Geocoded
    exists p in Parcel: status[p] == geocoded

terminal
    forall p in Parcel: status[p] in {geocoded, manual}

liveness AddressesAreSettled
    forall p in Parcel: status[p] == pending leads to status[p] in {geocoded, manual}

instance small
    Parcel = 2
    Worker = 2
