"""Messages, networks and faults as ordinary state and steps. Start at `network` and `node_faults`."""
