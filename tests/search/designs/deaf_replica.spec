# A replica that hears nobody starts new views forever.
# The design follows https://github.com/tigerbeetle/tigerbeetle/pull/476.

spec DeafReplica

sort Replica
type View = 0..
quorum Majority of Replica
constant fixed: Bool
constant index: Map[Replica, 0..size(Replica) - 1]
assume forall a, b in Replica: index[a] == index[b] => a == b

define primary(r in Replica, v in View) = v % size(Replica) == index[r]

message StartViewChange(view: View) from Replica to Replica
message DoViewChange(view: View) from Replica to Replica
message StartView(view: View) from Replica to Replica
network lossy, duplicating, reordering
fair handlers

role Replica
    fault link
    durable view: View = 0
    durable normal: Bool = true
    durable complaints: Set[Replica] = {}
    durable joined: Set[Replica] = {}

    procedure enter(v in View)
        view := v
        normal := false
        complaints := {}
        joined := {self}
        send DoViewChange(v) to each r in Replica where r != self

    timeout suspect
        strongly fair
        if fixed
            complaints := complaints union {self}
            send StartViewChange(view) to each r in Replica where r != self
        else
            enter(view + 1)

    on StartViewChange(m)
        if m.view == view
            complaints := complaints union {m.from}
            if exists q in Majority: q subset complaints
                enter(view + 1)

    on DoViewChange(m)
        if m.view > view
            enter(m.view)
        if m.view == view and not normal and primary(self, view)
            joined := joined union {m.from}
            if exists q in Majority: q subset joined
                normal := true
                send StartView(view) to each r in Replica where r != self

    on StartView(m)
        if m.view > view or (m.view == view and not normal)
            view := m.view
            normal := true
            complaints := {}
            joined := {}

define linked(a in Replica, b in Replica) = a.reaches(b) and b.reaches(a)
define serving(p in Replica) = p.normal and primary(p, p.view)
    and exists q in Majority: forall r in q: r.normal and r.view == p.view and linked(p, r)
define hears_primary(r in Replica) = exists p in Replica: serving(p) and p.view == r.view and p.reaches(r)

invariant ViewsAreStarted
    forall r in Replica where r.normal: exists q in Majority: forall s in q: s.view >= r.view

liveness Settles
    assuming no Replica.cut Replica
    assuming no Replica.mend Replica
    assuming exists q in Majority: forall a, b in q: linked(a, b)
    assuming slow Replica.suspect(r) requiring not hears_primary(r)
    eventually always exists p in Replica: serving(p)

reachable SecondView
    exists p in Replica: serving(p) and p.view > 0

instance bug
    Replica = 3
    View <= 3
    index = [r0 -> 0, r1 -> 1, r2 -> 2]
    partitions <= 2
    fixed = false
