# A licence server lends a fixed number of seats. Checkouts and checkins are retried,
# and carry a session number, so that an old message cannot free a seat in use.
spec FloatingLicenses

sort Desktop
type Count = 0..
type Session = 0..
enum Mode = closed, waiting, working

constant Seats: Int
assume Seats >= 1

message Checkout(session: Session) from Desktop to Server
message Granted(session: Session) from Server to Desktop
message Checkin(session: Session) from Desktop to Server

network lossy, duplicating, reordering

single role Server
    durable inUse: Count = 0
    durable holders: Set[Desktop] = {}
    durable newest: Map[Desktop, Session] = []

    on Checkout(m)
        if m.session > newest[m.from] and m.from not in holders and inUse < Seats
            newest[m.from] := m.session
            holders := holders union {m.from}
            inUse := inUse + 1
        if m.from in holders and newest[m.from] == m.session
            send Granted(m.session) to m.from

    on Checkin(m)
        if m.from in holders and m.session >= newest[m.from]
            holders := holders minus {m.from}
            inUse := inUse - 1

role Desktop
    durable mode: Mode = closed
    durable session: Session = 0

    action launch
        require mode == closed
        session := session + 1
        mode := waiting

    timeout ask
        require mode == waiting
        send Checkout(session) to Server

    on Granted(m)
        if mode == waiting and m.session == session
            mode := working

    action quit
        require mode == working
        mode := closed
        send Checkin(session) to Server

invariant WithinLicence
    size({d in Desktop | d.mode == working}) <= Seats

reachable SeatReused
    exists d in Desktop: d.mode == working and d.session > 1

instance small
    Desktop = 2
    Seats = 1
    Session <= 2
    Count <= 2
    expect states 161
