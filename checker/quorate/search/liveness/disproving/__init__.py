"""Runs that may violate a property in the system without bounds. This package never shows that it holds.

Each suspected run gets one classification: confirmed, refuted or open. `confirmation` is the interface. Take two
proposers that preempt each other with higher ballots, `Ballot = 3`, and the property `eventually chosen`:

* `longer/` classifies the runs of the instance. One may stop at the last ballot, where no proposer can pick a higher
  one.
  With a longer order, that fair step is enabled, so the run is refuted.
* `unbounded/` looks for runs that leave the instance. It finds that the proposers can take turns, and shows that they
  can
  do so forever, so this run is confirmed.

`larger_instances` repeats the ordinary search with more timeouts and greater numbers.
"""
