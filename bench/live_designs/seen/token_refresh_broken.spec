# Mistake: the gateway builds the answer to a refresh before it raises the generation.
# After one revocation, each new token is already revoked: call, refusal, refresh, with ever higher generations (livelock).
spec TokenRefreshBroken extends token_refresh

role Gateway
    replace on Refresh
        fair
        send Issued(valid) to Client
        valid := valid.next

instance small
    Generation = 5
    allow deadlock
