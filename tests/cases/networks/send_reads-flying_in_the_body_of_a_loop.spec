# A send reads the messages that were in transit before it. Variant: flying in the body of a loop.
#
# command: check --keep-going --no-deadlock
# engines: native
# status Recorded: holds
# status NoneIsLate: holds
# status Sent: reached
# steps Sent: 1

spec T

sort Node
message Wake(late: Bool) to Node
network synchronous
state done: Bool = false
role Node
    durable late: Bool = false
    action idle
        skip
    on Wake(m)
        late := m.late
define quiet(n in Node) = not flying Wake to n
action client
    require not done
    done := true
    forall n in Node: send Wake(size(flying Wake) > 0) to n
invariant Recorded
    flying Wake subset sent Wake
invariant NoneIsLate
    forall n in Node: not n.late and not sent Wake(true)
reachable Sent
    sent Wake(false)
instance two
    Node = 2
