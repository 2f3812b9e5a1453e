# Mistake: a server ignores the answer that the entry it wants to watch is already gone. It sleeps on a watch
# that never fires, and all others wait behind it.
spec ElectionPremiereSchedulerBroken

sort Server
order Number from zero
enum Phase = outside, listing, watching, sleeping, leading

state entry: Map[Server, Number?] = []
state counter: Number = zero

role Server
    durable phase: Phase = outside
    durable target: Number? = none      # the entry just before its own

action join(s in Server)
    fair
    require s.phase == outside
    entry[s] := counter
    counter := counter.next
    s.phase := listing

action list(s in Server)
    fair
    require s.phase == listing
    let earlier = {the entry[o] for o in keys(entry) where entry[o] < entry[s]}
    if earlier == {}
        s.target := none
        s.phase := leading
    else
        s.target := max n in earlier
        s.phase := watching

action set_watch(s in Server)           # a second call, so the entry may be gone by now
    fair
    require s.phase == watching
    s.phase := sleeping

timeout session_expires(s in Server)    # the server steps down before the service drops its entry
    require entry[s] != none
    forall o in Server where o.phase == sleeping and o.target == entry[s]: o.phase := listing
    entry[s] := none
    s.phase := outside
    s.target := none

invariant OneScheduler
    forall a, b in Server: a.phase == leading and b.phase == leading => a == b

reachable HandedOver
    exists s in Server: s.phase == leading and entry[s] != zero

liveness SchedulerIsElected
    assuming no session_expires
    eventually always exists s in Server: s.phase == leading

instance small
    Server = 3
    Number = 6
