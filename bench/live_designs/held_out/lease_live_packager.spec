# One packager at a time holds the lease of a live stream and appends segments to its playlist, and the origin
# refuses writes under an old lease. The lease of a dead packager expires, and a refused packager goes back to
# standby, so the playlist keeps growing if one packager survives and renewals are eventually on time.
spec LeaseLivePackager

sort Packager
order Epoch from zero
type Segment = 0..

constant survivor: Packager

state holder: Packager? = none
state epoch: Epoch = zero
state playlist: Segment = 0             # the newest published segment

role Packager
    fault crash
    fault stop where self != survivor
    volatile token: Epoch? = none       # none: on standby
    volatile prepared: Segment? = none

define renewing(p in Packager) = not p.stopped and holder == p and p.token == epoch

action acquire(p in Packager)
    fair
    require not p.stopped and p.token == none and holder == none
    epoch := epoch.next
    holder := p
    p.token := epoch

action prepare(p in Packager)
    fair
    require not p.stopped and p.token != none and p.prepared == none
    p.prepared := playlist + 1

action publish(p in Packager)
    fair
    require not p.stopped and p.prepared != none
    if holder == p and p.token == epoch
        playlist := the p.prepared
    else
        p.token := none
    p.prepared := none

timeout expire                          # the holder died or restarted
    fair
    require holder != none and not renewing(the holder)
    holder := none

timeout late_renewal                    # the holder was only slow
    require holder != none and renewing(the holder)
    holder := none

invariant HolderWritesTheNextSegment
    forall p in Packager: renewing(p) and p.prepared != none => p.prepared == playlist + 1

step NoGaps
    playlist == old(playlist) or playlist == old(playlist) + 1

reachable FailedOver
    playlist > 1 and (exists p in Packager: p.stopped)

liveness StreamKeepsPlaying
    assuming no Packager.crash
    assuming no late_renewal
    always eventually playlist > old(playlist)

instance small
    Packager = 2
    Epoch = 4
    Segment <= 3
