# A rolling deployment replaces one pod at a time: it drains the pod's requests, restarts it with
# the current release, and waits until it is ready.
# BUG: a draining pod still accepts requests on a connection that is in use. A busy client always
# sends its next request before the last one is answered. The count never falls to zero, and the
# rollout waits for this pod forever.
spec DeployRollingDrainBroken

sort Pod
order Release from zero
enum Status = starting, serving, draining

shared wanted: Release = zero

role Pod
    durable release: Release = zero
    volatile status: Status = starting
    volatile requests: 0..2 = 0         # the pod has two request threads

    action become_ready
        fair
        require status == starting
        status := serving

    action accept
        require requests < 2
        require status == serving or (status == draining and requests > 0)  # BUG
        requests := requests + 1

    action respond
        fair
        require requests > 0
        requests := requests - 1

    action upgrade
        fair
        require status == draining and requests == 0
        release := wanted
        status := starting

action publish_release
    wanted := wanted.next

action drain(p in Pod)
    fair
    require p.release < wanted
    require forall other in Pod: other.status == serving
    p.status := draining

invariant OneDrainsAtATime
    size({p in Pod | p.status == draining}) <= 1

reachable RolledOut
    wanted > zero and (forall p in Pod: p.release == wanted)

liveness RolloutCompletes
    assuming no publish_release
    assuming no Pod.crash
    eventually always forall p in Pod: p.release == wanted and p.status == serving

instance small
    Pod = 3
    Release = 3
    crashes <= 1
