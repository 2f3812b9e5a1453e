# Two sets of an unbounded type split a range, which only the initial condition names. Imported modules have this form.
#
# command: prove
# assurance: proved

spec Partition

constant N: Int
constant F: Int
assume N >= F and F >= 0
type Natural = 0..

state correct: Set[Natural] = any
state faulty: Set[Natural] = any

initially
    correct subset 1..N
    size(correct) == N - F
    faulty == (1..N) minus correct

action wait
    skip

invariant Few
    size(faulty) <= F

instance two
    N = 2
    F = 1
    Natural <= 3
