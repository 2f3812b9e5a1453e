# The words of processes remain names, also of procedures that are used with a space before the parenthesis.
#
# command: check
# status Counted: holds
# states: 2
spec WordsStayNames

state process: 0..9 = 0
state while: 0..1 = 0
state for: 0..1 = 0
state until: 0..1 = 0

procedure wait()
    process := process + 1

procedure retry()
    process := process + 1

procedure break()
    process := process + 1

procedure continue()
    process := process + 1

procedure call(n in Int)
    until := n - 4

procedure return(n in Int)
    for := n - 5

action run
    require while == 0
    wait()
    retry()
    break()
    continue()
    call (5)
    return (6)
    while := for

invariant Counted
    while == 1 => process == 4 and until == 1

instance only
    allow deadlock
