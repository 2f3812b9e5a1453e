# App servers take blocks of row ids from an allocator, and use them locally.
# A crash wastes the rest of a block. Each response arrives at most once.
spec IdBlocks

sort App
type Id = 0..

constant BlockSize: Int
assume BlockSize >= 1

message Reserve from App to Allocator
message Block(first: Id) from Allocator to App

network lossy, reordering

single role Allocator
    durable unused: Id = 0

    on Reserve(m)
        send Block(unused) to m.from
        unused := unused + BlockSize

role App
    fault crash

    volatile cursor: Id = 0
    volatile limit: Id = 0
    durable rows: Set[Id] = {}

    timeout refill
        require cursor == limit
        send Reserve to Allocator

    on Block(m)
        if cursor == limit
            cursor := m.first
            limit := m.first + BlockSize

    action insert
        require cursor < limit
        rows := rows union {cursor}
        cursor := cursor + 1

invariant UniqueAcrossApps
    forall a, b in App where a != b: a.rows intersect b.rows == {}

invariant NextIdIsFresh
    forall a in App: a.cursor < a.limit => a.cursor not in a.rows

reachable TwoWriters
    exists a, b in App: a != b and a.rows != {} and b.rows != {}

instance small
    App = 2
    BlockSize = 2
    Id <= 4
    messages <= 2
    expect states 744
