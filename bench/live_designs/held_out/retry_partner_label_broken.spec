# Mistake: shipping treats a refused token like any passing error, and keeps it in its cache.
# After the token expires, it retries the purchase with that token forever.
spec RetryPartnerLabelBroken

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
        skip                            # the next retry will deal with it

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
