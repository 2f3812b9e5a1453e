"""Checks a TLA+ module with its TLC configuration, or imports it as the text of a spec. No engine knows this package.

`modules` and `configuration` read the files, and `resolve/` makes one tree of them. `direct/` runs that tree as a model
of the kernels in `native/`. For an import, `translate/` gives it types and statements, and `write/` prints the spec.
The elaborator then checks that text like any other.

None of these is trusted. `reference/` evaluates the module on its syntax tree, with its own resolution of names, and
replays each counterexample. `comparison` tests each translation against it, and `importer` joins the parts.
"""
