# A view change of parameterised FaB with four replicas gets stuck.
#
# Report: arXiv 1712.01367, section 3. A model of the report with one view change; its rules may differ from
# the paper's. A faulty leader proposes two values. The next leader then holds reports with a commit proof
# for one value and f + 1 acceptances of the other, which rule out every value.
# With `fixed`, a commit proof outranks the acceptances of its view.

spec Fab

sort Node
sort Value

constant fixed: Bool
constant f: Int
constant faulty: Set[Node]
constant first: Node
constant second: Node
assume size(Node) == 3 * f + 1 and size(faulty) <= f and first != second

type View = 1..2
define leader(w in View) = if w == 1 then first else second
define enough(s in Set[Node]) = size(s) >= size(Node) - f

record Status(accepted: Value?, proved: Value?)
type Progress = Map[Node, Status?]

message Propose(view: View, value: Value) from Node
message Accepted(view: View, value: Value) from Node
message CommitProof(view: View, value: Value) from Node
message Report(status: Status) from Node

network lossy, duplicating, reordering

define vouches(p in Progress, v in Value) =
    (forall n in keys(p): p[n].proved == none or p[n].proved == v)
    and ((fixed and exists n in keys(p): p[n].proved == v)
        or forall u in Value where u != v: size({n in keys(p) | p[n].accepted == u}) <= f)

role Node
    fault byzantine where self in faulty

    durable view: View = 1
    durable proposed: Bool = false
    durable accepted: Value? = none
    durable proved: Value? = none
    durable reports: Progress = []
    durable learned: Value? = none

    action propose
        fair
        require leader(view) == self and not proposed and (view == 1 or enough(keys(reports)))
        pick v in Value where vouches(reports, v)
        proposed := true
        send Propose(view, v)

    timeout suspect
        fair
        require view == 1
        send Report(Status(accepted, proved))
        view := 2
        proposed := false
        accepted := none
        proved := none

define certified(w in View, v in Value) = enough({n in Node | sent Accepted(w, v) from n})
define genuine(n in Node, s in Status) = sent Report(s) from n and (s.proved == none or certified(1, the s.proved))

action collect(n in Node, s in Status)
    fair where n not in faulty
    require second not in faulty and second.view == 2 and not enough(keys(second.reports))
    require second.reports[n] == none and genuine(n, s)
    second.reports[n] := s

action accept(n in Node, v in Value)
    fair
    require n not in faulty and n.accepted == none and sent Propose(n.view, v) from leader(n.view)
    require n.view == 1 or second not in faulty
        or exists p in Progress: enough(keys(p)) and vouches(p, v) and forall s in keys(p): genuine(s, the p[s])
    n.accepted := v
    send Accepted(n.view, v) from n

action prove(n in Node, v in Value)
    fair
    require n not in faulty and n.proved == none and certified(n.view, v)
    n.proved := v
    send CommitProof(n.view, v) from n

action learn(n in Node, w in View, v in Value)
    fair
    require n not in faulty and n.learned == none
    require (forall s in Node: sent Accepted(w, v) from s) or enough({s in Node | sent CommitProof(w, v) from s})
    n.learned := v

invariant Agreement
    forall a, b in Node: a.learned != none and b.learned != none => a.learned == b.learned

liveness Learns
    forall n in Node where n not in faulty and second not in faulty: eventually n.learned != none

instance bug
    Node = 4
    Value = 2
    f = 1
    faulty = 1 of Node
    first = n0
    second = n1
    fixed = false
    allow deadlock

instance fixed
    Node = 4
    Value = 2
    f = 1
    faulty = 1 of Node
    first = n0
    second = n1
    fixed = true
    allow deadlock
