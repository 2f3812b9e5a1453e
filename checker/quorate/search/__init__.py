"""The search through the states of an instance, and its verdict. The entry point is `check.check`.

* The check of a module uses `options`, `answer`, `extent`, `progress` and `capabilities`. They import no code for
  specs, because that would be a third of the time of a small check.
* An engine states what it preserves and accepts (`capabilities.py`): exact counts, shortest runs, deadlocks and
  fairness. The choice of an engine, the expectations that a verdict decides, and its notes follow from this value.
* A view belongs to a search, not to the spec. Only `check` puts it into a `Problem`, so all else sees every state.
  Stored states are real ones, beside their view. Only `language/passes/views.py` can show that a view hides nothing.
* The state `graph` serves specs and modules alike, through a `Stepper` (`stepper.py`). The walker in `walks` is only
  for specs: modules share its options, and have their own walks in `tla/direct/walks/`.
"""
