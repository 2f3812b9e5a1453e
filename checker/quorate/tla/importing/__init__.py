"""Makes a spec of a module with `translate/` and `write/`, and tests that spec against the reference evaluator.

The entry point is `importer.Import`. `comparison` evaluates the spec and the module in the states that `samples` finds.
`verdict_mapping` turns a verdict about the spec into one about the module.
"""
