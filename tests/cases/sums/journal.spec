# The range of the sum grows with a sequence.
#
# command: prove
# assurance: proved

spec Journal
constant N: Int
assume N > 0
state entries: Seq[0..N, 0..2] = []
state total: 0..2*N = 0
action add(x in 0..2)
    require length(entries) < N
    entries := append(entries, x)
    total := total + x
invariant Total
    total == sum i in 1..length(entries): entries[i]
    total <= 2 * length(entries)
