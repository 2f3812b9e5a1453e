"""Whether a recorded run is a behaviour of a module of TLA+. The entry point is `conformance`.

The module is not translated. The `search` keeps the states that fit the events so far, and steps them with the
reference evaluator. A module has no types, so a logged value is never converted: `values` tests whether it describes a
computed one.

The first passes keep few states. Only a pass that has kept all can reject.
"""
