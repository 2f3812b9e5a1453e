# Healing is a way out.
#
# command: check --keep-going
# status Deadlock: holds

spec Peers
sort Peer
constant liars: Set[Peer]
message Note from Peer to Peer
network lossy, duplicating, reordering
role Peer
    durable told: Bool = false
    fault partition
    action tell
        require not told
        require false
    on Note
        require false
instance two
    Peer = 2
    liars = {p0}
terminal
    forall a in Peer, b in Peer: a.reaches(b)
