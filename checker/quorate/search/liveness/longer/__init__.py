"""An instance without its limits and with longer orders, which stands for the real system near a run.

`bounds` says what a run can use up, and `resizing` carries values and runs to other sizes. `headroom` computes how long
is long enough. With these, `fairness` decides whether a run is fair only because an order ends.
"""
