# A client writes to a shard that can move between servers. After a "moved" error it looks up the
# route and retries.
# BUG: the client stores the new epoch but keeps its pooled connection. The shard moves once before
# the write arrives. The old server answers "moved" also for the new epoch, and the client looks up
# forever a newer route that does not exist.
spec RetryRedirectBroken

sort Server
order Epoch from zero
constant first: Server

message Put(epoch: Epoch) from Client to Server
message Stored from Server to Client
message Moved(epoch: Epoch) from Server to Client
message Lookup from Client to Directory
message Route(epoch: Epoch, owner: Server) from Directory to Client
network fair lossy, duplicating, reordering

single role Directory
    durable epoch: Epoch = zero
    durable owner: Server = first
    on Lookup
        send Route(epoch, owner) to Client

role Server
    durable owns: Bool = self == first
    durable has_row: Bool = false
    on Put(m)
        if owns
            has_row := true
            send Stored to Client
        else
            send Moved(m.epoch) to Client

single role Client
    durable epoch: Epoch = zero
    durable target: Server = first
    durable stale: Bool = false
    durable done: Bool = false
    timeout retry
        fair
        require not done
        if stale
            send Lookup to Directory
        else
            send Put(epoch) to target
    on Stored
        done := true
    on Moved(m)
        if m.epoch == epoch
            stale := true
    on Route(m)
        if m.epoch > epoch
            epoch := m.epoch            # BUG: `target` is not updated
            stale := false

action move_shard(source in Server, dest in Server)
    require source.owns and dest != source
    Directory.epoch := Directory.epoch.next
    Directory.owner := dest
    dest.owns := true
    dest.has_row := source.has_row
    source.owns := false

invariant WriteIsAtOwner
    forall s in Server: Client.done and s.owns => s.has_row

reachable WrittenAfterRedirect
    Client.done and Client.epoch > zero

liveness WriteCompletes
    assuming no move_shard
    eventually Client.done

instance small
    Server = 2
    Epoch = 3
