# An action can use the result of a procedure. `return` skips the rest of the procedure, but not of the action.
#
# command: check
# status Doubled: holds
# states: 4
spec ResultsInActions

state count: 0..3 = 0
state twice: 0..6 = 0

procedure bump()
    if count == 3
        return
    count := count + 1

procedure next(): 0..3
    bump()
    if count > 1
        return (count)
    return 1

action go
    let a = next()
    twice := a + a

invariant Doubled
    twice == 2 * count

instance only
