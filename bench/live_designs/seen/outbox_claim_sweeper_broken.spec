# Mistake: the sweeper clears the owner but leaves the status at claimed, and selects only rows with an owner.
# A mailer claims a row and crashes. The sweeper clears the owner, and the row is never selected again (stuck).
spec OutboxClaimSweeperBroken extends outbox_claim_sweeper

replace timeout sweep(r in Row)
    fair
    require status[r] == claimed and owner[r] != none
    owner[r] := none

instance small
    Row = 2
    Mailer = 2
    crashes <= 1
    allow deadlock
