# A primary that renews a lease, after github.com/patroni/patroni/issues/308.
# Between two renewals, it sleeps and makes two calls that can each last `retry`. Without `fixed`,
# it makes three, which outlast the lease, so a replica is promoted too early.
spec Patroni

sort Node

constant fixed: Bool
constant ttl: Int
constant loop_wait: Int
constant retry: Int
constant end: Int
assume loop_wait > 0 and retry > 0 and end > 0 and ttl >= loop_wait + 2 * retry
assume fixed

type Time = 0..end
enum Phase = sleeping, reading, touching, deciding

state now: Time = 0
state holder: Node? = none
state renewed: Time = 0

role Node
    fault crash
    volatile primary: Bool = false
    volatile saw: Node? = none
    durable phase: Phase = sleeping
    durable since: Time = 0

    define deadline = since + (if phase == sleeping then loop_wait else retry)

procedure enter(n in Node, p in Phase)
    n.phase := p
    n.since := now

action tick
    require now < end and forall n in Node: now < n.deadline
    now := now + 1

action expire
    require holder != none and now > renewed + ttl
    holder := none

action wake(n in Node)
    require n.phase == sleeping
    enter(n, reading)

action read(n in Node)
    require n.phase == reading
    n.saw := holder
    enter(n, if fixed then deciding else touching)

action touch(n in Node)         # writes the member key; a failure is ignored
    require n.phase == touching
    enter(n, deciding)

action decide(n in Node)        # takes or renews the leader key by compare-and-set
    require n.phase == deciding
    n.primary := (n.saw == none or n.saw == n) and holder == n.saw
    if n.primary
        holder := n
        renewed := now
    enter(n, sleeping)

action give_up(n in Node)
    require n.phase in {reading, deciding} and now == n.deadline
    n.primary := false
    enter(n, sleeping)

invariant OnePrimary
    forall a, b in Node: a.primary and b.primary => a == b

reachable Promoted
    exists n in Node: n.primary

instance fixed
    Node = 3
    ttl = 6
    loop_wait = 2
    retry = 2
    end = 20
    fixed = true

instance small
    Node = 2
    ttl = 3
    loop_wait = 1
    retry = 1
    end = 5
    fixed = true
    expect states 7917
