"""The work of one machine, which knows nothing of the search as a whole. The interface is `shard.Shard`."""
