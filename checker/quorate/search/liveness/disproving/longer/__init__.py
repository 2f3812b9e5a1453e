"""An instance without its limits and with longer orders, which stands for the real system near a run.

`bounds` says what a run can use up, and `resizing` carries values and runs to other sizes. `headroom` computes how long
is long enough. With these, `fairness` decides whether a run is fair only because an order ends.

For example, a run stops at the last of three ballots, and a fair step has the guard `exists b in Ballot: b > promised`.
A few more ballots give this guard the value that it has with any number. There the step is enabled, which refutes the
run. With the guard `size(Ballot) > limit`, no number is known to be enough, so the run is open.
"""
