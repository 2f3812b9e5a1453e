# Zab: if all servers follow the same leader, it is established, and they deliver its transactions.
#
# Junqueira, Reed and Serafini (2011), section 5: progress needs a leader that a quorum follows, and
# messages that arrive in time.

spec ZabLiveness extends zab without proof

constant chief: Server

fair Server.on CEpoch
fair Server.new_epoch
fair Server.on NewEpoch
fair Server.on AckEpoch
fair Server.new_leader
fair Server.on NewLeader
fair Server.on AckLeader
fair Server.establish
fair Server.on CommitLeader
fair Server.on Propose
fair Server.on Ack
fair Server.advance_commit
fair Server.on Commit

# A follower whose request reached the chief too early is not in `followers`. It has to ask again.
liveness TransactionsAreDelivered
    assuming forall n in Server: n.leader == chief
    forall n in Server, i in Index:
        chief.office == broadcasting and n in chief.followers and i <= chief.log_last
            leads to i <= n.delivered or chief.office != broadcasting

liveness ChiefIsEstablished
    assuming forall n in Server: n.leader == chief
    chief.office == gathering and (forall n in Server: n == chief or n.phase == election)
        leads to chief.office == broadcasting

instance two_servers
    Server = 2
    Value = 1
    Epoch = 3
    Index = 2
    timeouts <= 1
    crashes <= 1
    allow unchecked errors
    check OneLeader, TransactionsAreDelivered
    expect states 22116

# Without failures: if a server fails before the chief is established, the chief has to give up and
# begin again.
instance three_servers
    Server = 3
    Value = 1
    Epoch = 2
    Index = 2
    timeouts <= 0
    crashes <= 0
    allow unchecked errors
    check OneLeader, TransactionsAreDelivered, ChiefIsEstablished
    expect states 20181
