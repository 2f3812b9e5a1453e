# Ghost updates do not run for steps beyond a limit.
# These updates once ran, and their errors were reported.
#
# command: check
# assurance: exhaustive
# status Counted: holds

spec T

sort Node
message Note from Node
network lossy, duplicating, reordering

role Node
    volatile up: Bool = true
    action write
        send Note
    timeout expire
        skip

ghost crashes_seen: 0..1 = 0
ghost notes: 0..1 = 0
ghost expired: 0..1 = 0

after Node.crash(n)
    crashes_seen := crashes_seen + 1

after Node.write(n)
    notes := size(sent Note)

after Node.expire(n)
    expired := expired + 1

invariant Counted
    crashes_seen + notes + expired <= 3

instance two
    Node = 2
    crashes <= 1
    timeouts <= 1
    messages <= 1
