# The expected type decides which enum a name belongs to. Its position differs in each.
#
# command: check
# status Agree: holds
# status Finished: reached
# command: prove
# status Agree: holds
spec SharedValue

enum Phase = open, done
enum Reply = done, refused
enum Request = idle, put(bit: Bool), done
enum Entry = put(key: 0..1, old_key: 0..1), gap
type Outcome = Reply | Bool
constant Last: Entry
constant Good: Reply
assume Good == done

state phase: Phase = open
state reply: Reply? = none
state request: Request = put(true)
state entry: Entry = put(any, 0)
state outcome: Outcome = false

action finish
    require done != phase and request is put
    let good = Reply.done
    phase := done
    reply := if good == Good then done else refused
    request := done
    entry := Last
    outcome := done

invariant Agree
    phase in {done} <=> reply == done
    phase is done <=> request == done
    reply != refused

reachable Finished
    outcome == done and entry == Entry.put(1, 1) and reply in {done, refused}

instance only
    Last = put(1, 1)
    Good = done
    allow deadlock
    expect states 3
