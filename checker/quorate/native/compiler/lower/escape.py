"""The ways in which generated code leaves an expression that has no value."""

from collections.abc import Callable

from quorate.bounds import Bound
from quorate.native.compiler import code_tree as c
from quorate.support.frozen import frozen


@frozen
class Escape:
    """The code to run when an operation is undefined, and when a bound of the instance disables the step."""

    undefined: c.Body
    cut: Callable[[Bound], c.Body]
