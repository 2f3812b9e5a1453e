"""The native search with its states in files, on one machine or on a cluster. `engine` is the interface.

* States are sorted by their bytes, not by their hashes. Neighbouring states then share most of their bytes, so files
  store only differences. They also have many successors in common, so a small table removes most duplicates.
* Each thread runs the kernel of the search in memory on its own table, and writes the table as a sorted file. The end
  of a level merges these files and removes old states. No index stays in memory, so memory does not limit the states.
* Files contain whole states, because the numbers of shared segments have a meaning only in one table. The canonical
  form under symmetry is part of this format.
* Shards have files, but no state of the search. Files never change, and one immutable value lists them: the checkpoint.
  One machine is a cluster with one shard, and the loss of a shard is handled as a `--resume`.
* Levels that a module has searched in memory are *adopted*. Their states have no link to a parent, so a run takes the
  steps of the level before again.
* A search is identified by its meaning: the format, the options, the instance, the layout of states and the typed spec.
  After an upgrade, `resuming` computes the first levels and samples of the others again, and compares them.
"""
