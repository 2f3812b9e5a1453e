# The keys are a range of integers, which may be empty.
#
# command: prove
# assurance: proved

spec Shards
constant N: Int
assume N >= 0
state load: Map[1..N, 0..2*N] = [i in 1..N -> 2]
action shift(i in 1..N)
    require i < N and load[i] > 0
    load[i] := load[i] - 1
    load[i + 1] := load[i + 1] + 1
invariant Conserved
    (sum i in 1..N: load[i]) == 2 * N
