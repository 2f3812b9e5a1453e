"""Translation of specs into other languages. `tla.export` is the interface; the other modules are its parts.

An action of the TLA+ module has the same guards and updates as native code, because both use the control paths.
The other constructs are translated as follows; the topic `tlc-differences` lists where TLC's results differ.

* sort, quorum: a constant. The configuration lists its elements with the names that traces show.
* order: the numbers from 0 to a constant, such as `MaxToken`.
* a constant without a value: a variable that no step changes.
* a map or a negative number as the value of a constant: a definition at the end of the module, which the
  configuration selects.
* `.next` after the last element, limits such as `crashes <= 1`: guards.
* an integer outside of its range: violates `TypeOK`, unless a later line overwrites it or disables the step.
* an undefined operation: an expression without a value, for which TLC reports an error.
* messages in transit: a bag of the module `Bags`, or a sequence for each pair of nodes.
* `fair`, `strongly fair`: `WF_vars` and `SF_vars` for each choice of the parameters.
* `initially P: always Q`: a formula about all runs. `Fairness` is then a premise of the other properties, and not
  part of `Spec`.
* `terminal`: a step that changes nothing, so that TLC does not report a deadlock.
* `scenario`: left out, with a comment in the configuration.

Liveness gets a second module, with steps that lose messages, in a `fair lossy, duplicating, reordering` network, in
another fair-lossy one whose handler sends the kind that it receives, and in a synchronous one with faults.
"""
