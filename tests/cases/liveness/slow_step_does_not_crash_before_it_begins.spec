# A crash at the `sync` of a step needs that step to begin.
#
# command: check --keep-going
# status Waits: holds
# status IsRequired: holds
# status MayBegin: violated
spec Torn

single role Node
    durable busy: Bool = false
    durable written: Bool = false

    action spin
        fair
        busy := not busy

    timeout write(value in Bool)
        written := value
        sync

    action clear
        fair
        written := false

liveness Waits
    assuming slow timeouts
    eventually always not Node.written

liveness IsRequired
    assuming slow Node.spin
    assuming slow Node.write(n, value) requiring not value
    eventually always not Node.written

liveness MayBegin
    assuming slow Node.spin
    assuming slow Node.write(n, value) requiring value
    eventually always not Node.written

instance only
