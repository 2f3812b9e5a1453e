# Shipping buys labels from a last-mile partner, whose API needs an access token that expires.
# It retries each purchase until it has the label, and logs in again when its token is refused.
# Once a token lasts and the service stays up, one of the retries gets through.
spec RetryPartnerLabel

sort Parcel
order Token from zero

message Login from Shipping to Partner
message Granted(token: Token) from Partner to Shipping
message Buy(parcel: Parcel, token: Token) from Shipping to Partner
message Label(parcel: Parcel) from Partner to Shipping
message Unauthorized(token: Token) from Partner to Shipping

network fair lossy, reordering

single role Shipping
    durable booked: Set[Parcel] = {}
    durable labelled: Set[Parcel] = {}
    volatile token: Token? = none

    action book(p in Parcel)
        require p not in booked
        booked := booked union {p}

    timeout log_in
        fair
        require token == none and booked != labelled
        send Login to Partner

    timeout buy(p in Parcel)
        fair
        require token != none and p in booked and p not in labelled
        send Buy(p, the token) to Partner

    on Granted(m)
        if token == none
            token := m.token

    on Unauthorized(m)
        if token == m.token
            token := none

    on Label(m)
        labelled := labelled union {m.parcel}

single role Partner
    durable valid: Token = zero
    durable sold: Set[Parcel] = {}      # the parcel number is the idempotency key

    action expire_token
        valid := valid.next

    on Login
        send Granted(valid) to Shipping

    on Buy(m)
        if m.token == valid
            sold := sold union {m.parcel}
            send Label(m.parcel) to Shipping
        else
            send Unauthorized(m.token) to Shipping

invariant LabelsArePaidFor
    Shipping.labelled subset Partner.sold
    Partner.sold subset Shipping.booked

reachable AllLabelled
    Shipping.labelled == Parcel

liveness BookedParcelsGetLabels
    assuming no Partner.expire_token
    assuming no Shipping.crash
    forall p in Parcel: p in Shipping.booked leads to p in Shipping.labelled

instance small
    Parcel = 2
    Token = 3
    messages <= 3
