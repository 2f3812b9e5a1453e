# The broker service files a shipment's customs declaration, which the shipper can amend at any time.
# It pins one revision and resends it until customs confirms it, and only then takes the newest draft.
# Customs answers every copy, so each filing ends, however often the shipper amends.
spec RetryCustomsFiling

order Revision from zero

message Declaration(revision: Revision) from Broker to Customs
message Receipt(revision: Revision) from Customs to Broker

network fair lossy, duplicating, reordering

single role Broker
    durable draft: Revision = zero
    durable filing: Revision? = none
    durable confirmed: Revision = zero

    action amend
        draft := draft.next

    action start_filing
        fair
        require filing == none and confirmed < draft
        filing := draft

    timeout resend
        fair
        require filing != none
        send Declaration(the filing) to Customs

    on Receipt(m)
        if filing == m.revision
            confirmed := m.revision
            filing := none

single role Customs
    durable on_file: Revision = zero

    on Declaration(m)
        if m.revision > on_file
            on_file := m.revision
        send Receipt(m.revision) to Broker

invariant ConfirmedIsOnFile
    Broker.confirmed <= Customs.on_file
    Customs.on_file <= Broker.draft

reachable AmendedWhileFiling
    Broker.filing != none and Broker.filing < Broker.draft

liveness AmendmentsAreConfirmed
    forall r in Revision: Broker.draft >= r leads to Broker.confirmed >= r

instance small
    Revision = 4
