"""Messages, networks and faults as ordinary state and steps. Start at `network` and `node_faults`.

`quorate explain partition` and similar pages show in the language itself what each fault adds, and a test compares this
text with the built-in version. Elaboration does not use the text, for these reasons:

* What a fault adds depends on the declarations of the whole spec, and the language has no loops over declarations. The
  pairs of roles that exchange messages are known only after type checking.
* A name cannot hide another one. So a name in a template would no longer be available to the user.
* A handler requires that the sender reaches the node, but a node must not read state outside of its role.
* Bags, queues and channels that break are not values of the language.

A crash within a step is an action of its own: the statements up to a `sync`, then those of the crash. So limits count
it. Each message that waits for the disk leaves in its own step, which syncs first. One step for all of them would need
operations on whole bags and queues in every engine.
"""
