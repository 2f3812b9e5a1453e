# A lease service that numbers its leases, for use as a component.
#
# After Burrows, "The Chubby Lock Service for Loosely-Coupled Distributed Systems" (OSDI 2006). There
# are no clocks here: a lease can expire at any time, and its holder is not told. So several clients
# can believe that they hold it, but each has its own token. Bind `Client` and `Token`.

spec LeaseService

sort Client
order Token from zero

message Acquire from Client to Server
message Grant(token: Token) from Server to Client

network lossy, duplicating, reordering

role Client
    durable token: Token = zero         # of its last lease

    define holds = token != zero        # as far as the client knows

    action acquire
        send Acquire to Server

    on Grant(m)
        token := max(token, m.token)

single role Server
    durable latest: Token = zero
    durable holder: Client? = none

    on Acquire(m)
        require holder == none
        latest := latest.next
        holder := m.from
        send Grant(latest) to m.from

    timeout expire
        holder := none

invariant OneClientPerToken
    forall c, d in Client: c.holds and c.token == d.token => c == d

step NoGrantDuringLease
    old(Server.holder) != none => Server.latest == old(Server.latest)

reachable StaleHolder
    exists c, d in Client: c.holds and c.token < d.token

lemma Granted
    forall c in Client: c.holds => sent Grant(c.token) to c

lemma GrantedOnce
    forall g in sent Grant: g.token <= Server.latest
    forall g, h in sent Grant: g.token == h.token => g.to == h.to

instance small
    Client = 2
    Token = 3
    expect states 60
