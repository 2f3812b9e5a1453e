# What the INFO log of ZooKeeper shows: votes, synchronisations, leaders and some commits.
#
#     quorate conform zookeeper_info.spec --map zookeeper_info.toml s1.log s2.log s3.log
#
# The guards follow the Zab paper, but NONE of them is proved from `zab`. A history is only its
# last zxid. The log does not show proposals, or when a write reaches the disk. A leader reports its
# commits only when a follower joins, so the loss of later ones is not found. Quorums are not
# checked, and neither is the history after a synchronisation by TRUNC or SNAP.
#
# `accept` is logged just before the acknowledgment. A server that is killed between the two can
# rightly vote with its old history, but is rejected: read the lines between both events.

spec ZookeeperInfo

sort  Server
order Epoch from zero
order Zxid from zero

state leader: Map[Epoch, Server?] = [e in Epoch -> none]
state inherited: Map[Epoch, Zxid] = [e in Epoch -> zero]    # the history with which it began

role Server
    durable proposed: Zxid = zero       # the history in its last vote
    durable incoming: Zxid = zero       # the history that a leader is sending
    durable accepted: Zxid = zero       # the history that it has taken from a leader
    durable leads: Epoch? = none
    durable committed: Map[Epoch, Zxid] = [e in Epoch -> zero]

    action vote(last in Zxid)
        require accepted <= last
        proposed := last
        leads := none

    # TRUNC and SNAP can shorten the history at once. The map file gives zero for them.
    action synchronise(last in Zxid)
        incoming := last
        accepted := min(accepted, last)

    action accept
        accepted := incoming

# The logs of different servers have no order, so both of these steps check `LeadersHaveCommits`.
action establish(n in Server, e in Epoch)
    require leader[e] == none
    require forall d in Epoch, s in Server: d < e => s.committed[d] <= n.proposed
    leader[e] := n
    inherited[e] := n.proposed
    n.leads := e

# Before its epoch is established, a leader also calls entries committed that only it has.
action report(n in Server, commit in Zxid)
    if n.leads != none
        let d = the n.leads
        require forall e in Epoch: d < e and leader[e] != none => commit <= inherited[e]
        n.committed[d] := max(n.committed[d], commit)

invariant OneLeader
    forall m, n in Server: m.leads != none and m.leads == n.leads => m == n

invariant LeadersHaveCommits
    forall d, e in Epoch, s in Server: d < e and leader[e] != none => s.committed[d] <= inherited[e]

step VotesWithItsHistory
    forall n in Server: n.proposed != old(n.proposed) => n.accepted <= n.proposed

reachable CommitIsInherited
    exists d, e in Epoch, s in Server: d < e and zero < s.committed[d] <= inherited[e]

instance small
    Server = 2
    Epoch = 2
    Zxid = 2
    expect states 4572
