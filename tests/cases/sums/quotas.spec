# Sums below a quantifier, and within another sum.
#
# command: prove
# assurance: proved

spec Quotas
sort User
sort Disk
constant N: Int
assume N > 0
state used: Map[User, Map[Disk, 0..N]] = []
state own: Map[User, 0..N] = []
state free: 0..N = N
action store(u in User, d in Disk)
    require free > 0
    used[u][d] := used[u][d] + 1
    own[u] := own[u] + 1
    free := free - 1
invariant Own
    forall u in User: own[u] == sum d in Disk: used[u][d]
invariant Conserved
    free + (sum u in User, d in Disk: used[u][d]) == N
