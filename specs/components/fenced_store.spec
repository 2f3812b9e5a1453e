# A store that refuses writes with old fencing tokens, for use as a component.
#
# After Kleppmann, "Designing Data-Intensive Applications" (2017), chapter 8. Alone, a client may
# write with any token. Bind `Client`, `Token` and `Value`, and extend the action `write` with a guard
# that says where the token comes from.

spec FencedStore

sort Client
sort Value
order Token from zero

message Write(token: Token, value: Value) from Client to Store

network lossy, duplicating, reordering

role Client
    action write(t in Token, v in Value)
        send Write(t, v) to Store

single role Store
    durable fence: Token = zero         # the highest token so far
    durable value: Value? = none
    durable writer: Client? = none

    on Write(m)
        require m.token >= fence
        fence := m.token
        value := m.value
        writer := m.from

invariant StoredWasSent
    Store.writer != none => exists w in sent Write:
        w.token == Store.fence and w.value == Store.value and w.from == Store.writer

step NoOlderWrite
    Store.fence >= old(Store.fence)

reachable StaleWrite
    exists w in sent Write: w.token < Store.fence

instance small
    Client = 2
    Value = 1
    Token = 2
    expect states 48
