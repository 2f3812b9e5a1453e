# A webhook with retries: an app follows a subscription, although events arrive late and twice.
#
# A billing provider posts an event for each change, and repeats it until the app answers 200. Like
# Stripe, it does not promise any order. Here each event has the version of the subscription. A
# timestamp is not enough, because two changes can have the same one.
#
# The bug, in webhook_bug.spec: the app skips duplicates, but applies a late event over a newer one.

spec Webhook

order Version from zero
enum Status = trial, active, cancelled
record Event(version: Version, status: Status)

message Post(event: Event) from Provider to App
message Ok(event: Event) from App to Provider

network lossy, duplicating, reordering

single role Provider
    durable current: Event = Event(zero, trial)
    durable queue: Set[Event] = {}      # events without an answer

    action change(s in {active, cancelled})
        current := Event(current.version.next, s)
        queue := queue union {current}

    # The first attempt, and each retry.
    timeout deliver(e in Event)
        require e in queue
        send Post(e) to App

    on Ok(m)
        queue := queue minus {m.event}

single role App
    durable stored: Event = Event(zero, trial)

    # The app answers after its commit. It also answers an old event, or the retries would not end.
    on Post(m)
        if stored.version < m.event.version     # the repair: UPDATE ... WHERE version < :version
            stored := m.event
        send Ok(m.event) to Provider

# --- properties -----------------------------------------------------------------------------------

invariant InSyncWhenAllIsDelivered
    Provider.queue == {} => App.stored.status == Provider.current.status

step NeverGoesBack
    old(App.stored.version) <= App.stored.version

# The provider never gives up. If yours does, the app must also poll.
fair Provider.deliver
fair App.on Post
fair Provider.on Ok

liveness EveryEventIsAnswered
    forall e in Event: e in Provider.queue leads to e not in Provider.queue

reachable Cancelled
    Provider.queue == {} and App.stored.status == cancelled

reachable EventIsOvertaken
    exists e in Provider.queue: e.version < App.stored.version and not sent Ok(e)

# --- proof ----------------------------------------------------------------------------------------

lemma EventsAreCurrentOrOlder
    forall e in Event: e in Provider.queue or sent Post(e) or e == App.stored =>
        e == Provider.current or e.version < Provider.current.version

lemma AnsweredMeansStored
    forall e in Event: sent Ok(e) => e.version <= App.stored.version
    Provider.current in Provider.queue or App.stored == Provider.current

proof EveryEventIsAnswered
    decreases {x in {e} | not sent Post(x)}, {x in {e} | not sent Ok(x)}

instance repaired
    Version = 3
    expect states 73
