# `after` sees the arguments of a procedure, also of a late request, and each step and timeout of a process.
#
# command: check --keep-going
# status Observed: holds
# status Stepped: holds
# status TimedOut: violated
spec StepNames

sort Node
state value: 0..2 = 0
ghost observed: 0..2 = 0
ghost stepped: Set[Node] = {}
ghost timed_out: Bool = false

procedure put(v in 0..2)
    value := v

role Node
    durable mine: 0..1 = 0

    process run
        mine := 1 - mine
        call put(mine + 1)

after put(v)
    observed := v

after Node.run(n)
    stepped := stepped union {n}

after Node.timeout
    timed_out := true

invariant Observed
    observed == value

invariant Stepped
    forall n in Node: n.run is not idle => n in stepped

invariant TimedOut
    not timed_out

instance two
    Node = 2
    messages <= 1
