# Mistake: the endpoint drops a repeated event without an answer.
# The first answer is lost. The sender then backs off and posts forever, and each post is ignored (livelock).
spec WebhookBackoffBroken extends webhook_backoff

role Endpoint
    replace on Post(m)
        if m.event not in handled
            handled := handled union {m.event}
            send Accepted(m.event) to Sender

instance small
    Event = 2
    crashes <= 1
    allow deadlock
