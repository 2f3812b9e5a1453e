spec Sequences                      # logs by order and by range, appended, cut, overwritten, compared

order Index from zero
order Term
sort Value

record Entry(term: Term, value: Value)

state log: Seq[Index, Entry] = []
state queue: Seq[0..3, Term?] = [none]
state copy: Seq[Index, Entry] = []
state seen: Set[Seq[Index, Entry]] = {}
state done: Index = zero
state history: Seq[0..2, Set[Value]] = []

action append_entry(t in Term, v in Value)
    require length(log) == zero or log[length(log)].term <= t
    log := append(log, Entry(t, v))

action shorten(i in Index)
    require i < length(log)
    copy := log[..i]
    log := copy
    seen := seen union {copy}

action commit
    require done < length(log)
    done := done.next
    queue := append(queue, log[done].term)

action take
    require length(queue) > 0 and queue[1] == none
    queue := [queue[length(queue)]]

action edit(v in Value)
    require length(log) > zero
    log[length(log)].value := v
    history := append(history, {v})

action erase
    require length(log) != length(copy)
    log := []
    queue[1] := none
    history := []

invariant Ordered
    forall i, j in Index: zero < i <= j and j <= length(log) => log[i].term <= log[j].term
    copy in seen or copy == []
    length(queue) <= 3 and length(history) <= 2

reachable Full
    length(log) == length(copy) and log != copy and done > zero

instance tiny
    Index = 3
    Term = 2
    Value = 2
    allow deadlock
