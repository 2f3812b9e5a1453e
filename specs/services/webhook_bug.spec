# A webhook that only skips duplicates: a late event overwrites a newer one.
#
# The app stores the ID of each event, and applies every event that it has not seen. If the first of
# two events needs a retry, the app ends with the wrong status. webhook.spec compares the versions.

spec WebhookBug extends webhook without proof

role App
    durable seen: Set[Event] = {}

    replace on Post(m)
        if m.event not in seen
            seen := seen union {m.event}
            stored := m.event
        send Ok(m.event) to Provider

instance bug
    Version = 3
    check InSyncWhenAllIsDelivered, EveryEventIsAnswered
    expect violated InSyncWhenAllIsDelivered after 8 steps
