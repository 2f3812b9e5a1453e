# A message that is never lost need not arrive twice.
#
# command: check

spec Retry
sort Node
message Ask from Node to Node
message Answer from Node to Node
network fair lossy, duplicating, reordering
role Node
    durable asked: Bool = false
    durable served: Bool = false
    durable answered: Bool = false
    action ask
        fair
        require not asked
        asked := true
        send Ask to self
    on Ask(m)
        served := not served
        send Answer to m.from
    on Answer
        answered := true
liveness Answered
    assuming no lose Ask
    always eventually taken Node.on Ask
instance one
    Node = 1
    allow deadlock
    expect violated Answered
