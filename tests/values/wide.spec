# Values that need more than one machine word, and sets that are lists in native code.
spec Wide

record Cell(row: 0..40, column: 0..40)
enum Job = idle, batch(items: Seq[0..12, 0..200]), move(cell: Cell)

state queue: Seq[0..12, 0..200] = [200, 1, 150, 2, 100, 3, 50, 4, 25]
state job: Job = idle
state total: 0..41 = 0

define last(s in Seq[0..12, 0..200]): Int = if length(s) == 1 then head(s) else last(tail(s))
    decreases length(s)

action rotate
    queue := tail(queue) + [head(queue)]

action start
    job := if job is idle then batch([x for x in queue where x < 10]) else idle

action count
    total := sum c in {c in Cell | c.row == c.column}: 1

invariant Kept
    (sum x in queue: x) == 535 and last(queue) == queue[9]
    queue[4..] + queue[..3] == fold i in 1..3 from s = queue: tail(s) + [head(s)]
    job is batch => (sum x in job.items: x) == 10
    size(reach c in {Cell(0, 0)} by {Cell(c.column, (c.row + 1) % 3)}) == 6
    (sum s in subsets({Cell(1, 2), Cell(3, 4), Cell(40, 40), Cell(0, 0), Cell(0, 1)}): 1) == 32

instance i
    expect states 90
