spec Logs

sort Entry
order Index from zero

state log: Seq[Index, Entry] = []
state batch: Seq[Index, Entry] = []

action add(e in Entry)
    batch := append(batch, e)

action flush
    log := log + batch
    batch := []

action compact(i in zero..length(log))
    require i != zero
    log := log[i..]

action apply
    require log != []
    log := tail(log)

action redo(x in Entry)
    batch := fold e in log from b = batch: if e == x then append(b, e) else b

invariant Parts
    log != [] => [head(log)] + tail(log) == log
    [e for e in log where e in batch] == log <=> forall e in log: e in batch

instance i
    Entry = 2
    Index = 3
    allow deadlock
    expect states 49
