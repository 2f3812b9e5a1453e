# A counter follows the number of messages, which have a `Bool` field.
#
# command: prove
# assurance: proved

spec Grants
sort Client
sort Seat
constant N: Int
assume N > 0
message Grant(seat: Seat, late: Bool) from Office to Client
network lossy, duplicating, reordering
single role Office
    durable left: 0..N = N
    action grant(c in Client, s in Seat, late in Bool)
        require left > 0
        left := left - 1
        send Grant(s, late) to c
invariant Few
    size(sent Grant) + Office.left <= N
