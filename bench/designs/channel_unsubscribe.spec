# Clients subscribe to a pub/sub channel over TCP. A client frees its callback when
# the hub confirms the unsubscribe, so no notification may arrive after that.
spec ChannelUnsubscribe

sort Client
type Serial = 0..
enum Phase = detached, listening, leaving

message Subscribe from Client to Hub
message Unsubscribe from Client to Hub
message Notify(serial: Serial) from Hub to Client
message Unsubscribed from Hub to Client

network fifo

single role Hub
    durable subscribers: Set[Client] = {}
    durable published: Serial = 0

    on Subscribe(m)
        subscribers := subscribers union {m.from}

    on Unsubscribe(m)
        subscribers := subscribers minus {m.from}
        send Unsubscribed to m.from

    action publish
        published := published + 1
        send Notify(published) to each c in subscribers

role Client
    durable phase: Phase = detached
    durable latest: Serial = 0
    durable stray: Bool = false

    action join
        require phase == detached
        phase := listening
        send Subscribe to Hub

    action leave
        require phase == listening
        phase := leaving
        send Unsubscribe to Hub

    on Notify(m)
        if phase == detached
            stray := true
        else
            latest := m.serial

    on Unsubscribed
        phase := detached

invariant NoStrayNotification
    forall c in Client: not c.stray

invariant NoLeakedSubscription
    forall c in Hub.subscribers: c.phase != detached

step InOrder
    forall c in Client: old(c.latest) <= c.latest

reachable HeardAndLeft
    exists c in Client: c.latest > 0 and c.phase == detached

instance small
    Client = 2
    Serial <= 2
    messages <= 3
    expect states 863
