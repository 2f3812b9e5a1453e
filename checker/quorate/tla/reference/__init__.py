"""An untyped evaluator of TLA+ with the semantics of TLC. It shares only the parser with the translator.

`scopes` says what each name means, and `terms` applies that to a syntax tree. The `machine` compiles a term to a Python
closure, by the rules in `calls`, `expressions`, `operators`, `sets`, `steps` and `temporal`. `lazy_sets` has the sets
and functions that are not computed in full. `evaluator` is the interface.
"""

from quorate.tla.reference.evaluator import Evaluator

__all__ = ["Evaluator"]
