# The positions in a queue show that the receiver misses no message.
#
# command: prove
# assurance: proved
# status NoGap: holds

spec T
constant most: Int
assume most >= 0
message Entry(index: 1..most) from Leader to Follower
network fifo
single role Leader
    durable last: 0..most = 0
    action write
        require last < most
        last := last + 1
        send Entry(last) to Follower
single role Follower
    durable applied: 0..most = 0
    on Entry(m)
        applied := m.index
step NoGap
    Follower.applied <= old(Follower.applied) + 1
lemma Consecutive
    Follower.applied + copies(flying Entry) == Leader.last
    forall m in flying Entry, i in positions(m): m.index == Follower.applied + i
instance small
    most = 3
    allow deadlock
