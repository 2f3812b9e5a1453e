# A queue keeps the order between two kinds of messages, also if one step sends both.
#
# command: prove
# assurance: proved
# status NothingFollows: holds

spec T
message Data from Writer to Reader
message Close from Writer to Reader
network fifo
single role Writer
    durable done: Bool = false
    action write
        require not done
        send Data to Reader
    action finish
        require not done
        done := true
        send Data to Reader
        send Close to Reader
single role Reader
    durable closed: Bool = false
    on Data
        skip
    on Close
        closed := true
invariant NothingFollows
    Reader.closed => not flying Data
lemma CloseIsLast
    Reader.closed or flying Close => Writer.done
    not ahead(flying Close, flying Data)
instance small
    messages <= 3
    allow deadlock
