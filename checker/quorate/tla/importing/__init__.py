"""Makes a spec of a module with `translate/` and `write/`, and tests that spec against the reference evaluator.

The `importer` joins the parts. `comparison` evaluates both texts in the `samples`, and `verdict_mapping` turns a
verdict about the spec into one about the module.
"""
