# A round loses messages although no role has an action. Variant: with broken links.
#
# command: check
# run NeverLost: post, Node.cut Node, next round

spec Posts
sort Node
message Card from Node to Node
network synchronous
state posted: Bool = false
role Node
    fault link
    durable got: Bool = false
    on Card
        got := true
action post(a in Node, b in Node)
    require not posted
    posted := true
    send Card from a to b
invariant NeverLost
    forall m in sent Card: m.to.got or m in flying Card
instance two
    Node = 2
    allow deadlock
    expect violated NeverLost
