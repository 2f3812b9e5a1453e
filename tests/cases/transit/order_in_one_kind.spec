# A queue keeps the order of the messages of one kind.
#
# command: prove
# assurance: proved
# status Rises: holds

spec T
order Version from zero
message Update(version: Version) from Source to Mirror
network lossy, fifo
single role Source
    durable latest: Version = zero
    action publish
        latest := latest.next
        send Update(latest) to Mirror
single role Mirror
    durable shown: Version = zero
    on Update(m)
        shown := m.version
step Rises
    old(Mirror.shown) <= Mirror.shown
lemma InOrder
    Mirror.shown <= Source.latest
    forall m in flying Update: Mirror.shown < m.version <= Source.latest
    forall a, b in flying Update: ahead(a, b) => a.version < b.version
instance small
    Version = 3
    allow deadlock
