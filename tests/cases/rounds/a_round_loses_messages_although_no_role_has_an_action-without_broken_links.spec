# A round loses messages although no role has an action. Variant: without broken links.
#
# command: check
# status NeverLost: holds
# status Deadlock: violated
# run Deadlock: post, Node.on Card

spec Posts
sort Node
message Card from Node to Node
network synchronous
state posted: Bool = false
role Node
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
