# The replicas of the pickup dispatcher draw numbered entries in ZooKeeper, and the lowest entry leads.
# Each other replica watches the entry before its own, and lists the entries again when that one is gone.
# So once sessions stop expiring, the lowest replica always finds out that it leads, also after each deployment.
spec ElectionPickupDispatcher

sort Replica
order Entry from zero
enum Phase = outside, listing, subscribing, watching, leading

state counter: Entry = zero
state entries: Set[Entry] = {}
state notified: Set[Replica] = {}       # watch events on their way

role Replica
    durable phase: Phase = outside
    durable mine: Entry? = none
    durable before: Entry? = none

define connected(r in Replica) = r.mine != none and (the r.mine) in entries

procedure delete(e in Entry)
    entries := entries minus {e}
    notified := notified union {x in Replica | x.phase == watching and x.before == e}

procedure start_over(r in Replica)
    r.phase := outside
    r.mine := none
    r.before := none
    notified := notified minus {r}

action join(r in Replica)
    fair
    require r.phase == outside
    counter := counter.next
    entries := entries union {counter}
    r.mine := counter
    r.phase := listing

action list_entries(r in Replica)
    fair
    require r.phase == listing and connected(r)
    let lower = {e in entries | e < r.mine}
    r.before := if lower == {} then none else (max e in lower)
    r.phase := if lower == {} then leading else subscribing

action set_watch(r in Replica)
    fair
    require r.phase == subscribing and connected(r)
    r.phase := if (the r.before) in entries then watching else listing

action wake_up(r in Replica)
    fair
    require r in notified
    notified := notified minus {r}
    r.phase := listing

action redeploy(r in Replica)
    require r.phase == leading and connected(r)
    delete(the r.mine)
    start_over(r)

action expire_session(r in Replica)
    require connected(r)
    delete(the r.mine)

action notice_expiry(r in Replica)
    fair
    require r.phase != outside and not connected(r)
    start_over(r)

define dispatches(r in Replica) = r.phase == leading and connected(r)

invariant OneDispatcher
    forall a, b in Replica: dispatches(a) and dispatches(b) => a == b

reachable Elected
    exists r in Replica: dispatches(r)

liveness PickupsHaveADispatcher
    assuming no expire_session
    always eventually exists r in Replica: dispatches(r)

instance small
    Replica = 3
    Entry = 5
