# A `let` for a set is not a choice among all sets.
#
# command: check
# status Handled: violated
# run Handled: poll, insert

spec Stuck

order Id from zero
state table: Set[Id] = {}
state done: Set[Id] = {}
state awake: Bool = true

action insert(i in Id)                  # forgets to wake the reader
    require i not in done
    table := table union {i}

action poll
    fair
    require awake
    let page = {i in table | size({k in table | k < i}) < 2}
    done := done union page
    table := table minus page
    awake := page != {}

liveness Handled
    forall i in Id: i in table leads to i in done

reachable Worked
    done != {}

instance small
    Id = 3
    allow deadlock
