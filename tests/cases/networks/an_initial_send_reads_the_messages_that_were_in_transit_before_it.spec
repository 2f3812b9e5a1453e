# An initial send reads the messages that were in transit before it.
#
# command: check --keep-going --no-deadlock
# status Recorded: holds
# status NoneIsLate: holds
# status Sent: reached
# steps Sent: 0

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
    skip
invariant Recorded
    flying Wake subset sent Wake
invariant NoneIsLate
    forall n in Node: not n.late and not sent Wake(true)
reachable Sent
    sent Wake(false)
initially
    send Wake(false) to each n in Node where not flying Wake to n
instance two
    Node = 2
