spec Initial                        # any value at the start, of every kind of type

sort Node
order Clock from zero
enum Phase = idle, busy

record Job(phase: Phase, at: Clock)

state phase: Map[Node, Phase] = any
state jobs: Set[Job] = any
state line: Seq[0..2, Phase] = any
state clock: Clock? = any
state who: Node = any
state table: Map[Phase, Set[Node]] = any
state odd: Map[Clock, 0..2?] = any

action finish(n in Node)
    require phase[n] == busy and n in table[idle]
    phase[n] := idle
    table[busy] := table[busy] minus {n}

action drop(j in jobs)
    require clock >= j.at and length(line) > 0 and line[1] == j.phase
    jobs := jobs minus {j}
    line := []
    odd[j.at] := none

invariant Finite
    size(jobs) <= 4

instance two
    Node = 1
    Clock = 2
    allow deadlock
