# Each word of processes, as a keyword and as a name.
spec Words

sort Node
state total: 0..3 = 0

procedure add(amount in 0..1): 0..3     # a comment
    total := min(total + amount, 3)
    return total

procedure touch()
    total := 0

role Node
    volatile wait: Bool = false
    volatile call: 0..3 = 0
    volatile retry: Bool = false

    procedure ping(): Bool
        return not wait

    procedure both(): 0..3
        let first = call add(1)
        return (first)

    process work(slot in 0..1)
        fair where work is not idle
        volatile tries: 0..3 = 0
        wait := retry and call == 0
        adding: let count = call add(slot) on timeout retry
        call := count
        resting: wait
        wait until (wait or retry) on timeout crash
        let other = both() on timeout -1 + 1
        for peer in Node
            let alive = call peer.ping() on timeout false
            if not alive
                continue
            tries := other
        while (tries > 0)
            call touch() without faults
            call touch() on timeout
                break
            wait on timeout
                return
        retry := true

lemma Counted
    forall n in Node, s in 0..1: n.work(s) is resting => n.work(s).tries == 0
    forall n in Node, s in 0..1: n.work(s).adding.done => n.work(s).adding.amount == s
    forall n in Node, s in 0..1: n.work(s) is ping => n.work(s).other <= 3 and not flying touch

instance one
    Node = 1
    messages <= 1
