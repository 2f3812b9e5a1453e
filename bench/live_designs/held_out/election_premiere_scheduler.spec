# The servers that can start scheduled premieres elect one of them with numbered ephemeral entries in a
# coordination service: the lowest leads, and each other one watches the entry just before its own. A server
# lists the entries again when that entry goes or is already gone, so there is a lasting leader once sessions
# stop expiring.
spec ElectionPremiereScheduler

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
    if exists o in Server: entry[o] == s.target
        s.phase := sleeping
    else
        s.phase := listing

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
