# What the INFO log of etcd shows: elections, and the commit index at each start.
#
#     quorate conform etcd_info.spec --map etcd_info.toml s1.log s2.log s3.log
#
# Give the logs of all members, from the first start of the cluster. Its members must not change.
#
# Raft is proved to satisfy the guards of the base. The guards in this file follow the paper's
# Leader Completeness, and are NOT proved from `raft`. The log does not show replication. So a lost
# commit is found only if a server reports it at a start, and a later leader has a shorter log.

spec EtcdInfo extends raft_elections

order Index from zero

# By term: the last index of each candidate, and the commit index that each server read at a start.
state offered: Map[Term, Map[Server, Index?]] = [t in Term -> [n in Server -> none]]
state committed: Map[Term, Map[Server, Index]] = [t in Term -> [n in Server -> zero]]

# The only member of a cluster asks nobody, so its last index is unknown.
define lacks(n in Server, t in Term, i in Index) = offered[t][n] != none and offered[t][n] < i

action ask(n in Server, t in Term, last in Index)
    if leader[t] != n
        offered[t][n] := last

# The logs of different servers have no order, so both of these steps check the same condition.
extend action lead
    require forall u in Term, s in Server: u < t => not lacks(n, t, committed[u][s])

action start(n in Server, t in Term, commit in Index)
    require forall u in Term, s in Server: t < u and leader[u] == s => not lacks(s, u, commit)
    committed[t][n] := max(committed[t][n], commit)

invariant LeadersHaveCommits
    forall t, u in Term, n, s in Server:
        u < t and leader[t] == n => not lacks(n, t, committed[u][s])

instance small
    Server = 1
    Term = 2
    Index = 2
    expect states 414
