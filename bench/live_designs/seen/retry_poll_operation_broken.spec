# Mistake: the client treats "not found" as "not ready yet". After one server
# restart it polls a forgotten operation forever. Violates ExportCompletes.
spec RetryPollOperationBroken extends retry_poll_operation

role Client
    replace on Status(m)
        if m.id == operation and m.outcome == ready
            done := true

instance small
    Id = 4
    messages <= 3
    crashes <= 2
