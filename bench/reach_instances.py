"""For specs of the gallery, the lines of an instance that is one natural size larger, separated by `;`."""

INSTANCES = {
    "abd_register": "Client = 2; Replica = 5; Value = 1; Tag = 2; Turn = 2; allow deadlock",
    "cap": "Node = 5; Version = 3; Turn = 2; home = n0; consistent = true",
    "chain_replication": "Server = 5; Index = 3; Update = 2; allow deadlock",
    "chubby": "Client = 2; Replica = 2; Generation = 3; end = 3; lease = 1; patience = 3; "
    "grace = 1; drift = 1; checked = true; allow deadlock",
    "dynamo": "Coordinator = 1; Replica = 5; Spare = 1; Stamp = 2; Turn = 2; sloppy = true; "
    "crashes <= 0; allow deadlock",
    "election": "Server = 5; Term = 3; crashes <= 1",
    "fast_paxos": "Acceptor = 5; Ballot = 2; Value = 2; Classic = 3 of Acceptor; Fast = 4 of Acceptor",
    "gossip_counter": "Node = 5; up = 1; down = 0",
    "isr_replication": "Replica = 3; Epoch = 3; Offset = 3; Version = 2; unclean = false; crashes <= 1; allow deadlock",
    "learning_switch": "Switch = 4; allow deadlock",
    "lock_epochs": "Node = 5; Epoch = 6; first = n0",
    "multi_paxos": "Acceptor = 5; Ballot = 2; Slot = 2; Command = 2; noop = c0",
    "paxos": "Acceptor = 5; Ballot = 3; Value = 2",
    "paxos_proposers": "Acceptor = 5; Ballot = 3; Value = 2",
    "primary_backup": "Server = 5; Version = 2; partitions <= 0; allow deadlock",
    "raft": "Server = 5; Value = 1; Term = 3; Index = 2; timeouts <= 2; crashes <= 0",
    "raft_membership": "Server = 3; first = {s0, s1, s2}; Value = 1; Term = 3; Index = 3; "
    "timeouts <= 2; crashes <= 0; check without lemmas",
    "raft_lease_read": "Server = 3; Term = 3; end = 3; patience = 3; lease = 1; drift = 1; timeouts <= 2; crashes <= 1",
    "reliable_broadcast": "Node = 7; Value = 2; Quorum = 5 of Node; Some = 3 of Node; source = n0; "
    "faulty = {n0, n1}; allow deadlock",
    "ricart_agrawala": "Node = 5; Stamp = 3; allow deadlock",
    "sharded_store": "Node = 3; Key = 1; Value = 2; Number = 2; blank = v0",
    "tendermint": "Node = 4; Value = 2; Round = 3; f = 1; faulty = {n0}; "
    "proposer = [0 -> n1, 1 -> n0, 2 -> n2]; allow deadlock",
    "three_phase_commit": "Participant = 5; Coordinator = 1; partitions <= 0",
    "two_phase_commit": "ResourceManager = 9",
    "viewstamped_replication": "Replica = 5; Request = 1; Nonce = 1; View = 2; Op = 2; first = rep0",
    "zab": "Server = 5; Value = 1; Epoch = 3; Index = 2; timeouts <= 0; crashes <= 1",
}
