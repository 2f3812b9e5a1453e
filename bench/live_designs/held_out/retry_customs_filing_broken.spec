# Mistake: customs drops a declaration that it already has without sending the receipt again.
# If the first receipt is lost, the broker resends that revision forever.
spec RetryCustomsFilingBroken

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
