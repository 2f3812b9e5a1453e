"""The work after which a brief search hands over to generated code. The numbers are rough measurements."""

from quorate.interpret.instance import Instance
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.compiler.lower.encoding import encoding_of
from quorate.native.evaluator.library import Allowance
from quorate.native.kernels import FIRST_CAPACITY

COMPILER_WORK, WORK_PER_WORD = 40_000_000, 30_000
"""The time to generate and compile a model, as work of the evaluator: for any spec, and per word of its actions."""

PATIENCE, MAX_PATIENCE = 0.2, 2.0
"""A search gets this part of that work even if it grows fast, because a violation may end it."""

NARROW = 16
"""Generated code for lists whose items have more bits is slow to compile and to run, so the patience grows."""

HUGE_STATE = 2_000
"""The bytes from which generated code takes longer to copy, hash and store a state than the evaluator for a step."""


def is_worth_compiling(instance: Instance, threads: int) -> bool:
    """Whether generated code on so many threads may be faster than the evaluator, which has one."""
    try:
        return 8 * encoding_of(instance, FIRST_CAPACITY).layout.state_words < HUGE_STATE * threads
    except UnsupportedError:
        return True


def allowance(instance: Instance, words: int) -> Allowance:
    """The work of a brief search of an instance whose actions have this many words of code."""
    compiling = COMPILER_WORK + WORK_PER_WORD * words
    least = int(compiling * min(MAX_PATIENCE, PATIENCE * (_widest_item(instance) / NARROW) ** 2))
    return Allowance(least, max(least, compiling))


def _widest_item(instance: Instance) -> int:
    """The most bits of an item in a list of a generated state, and at least `NARROW`."""
    shapes = sh.Shapes(instance.valuations[0].domains, FIRST_CAPACITY)
    try:
        parts = (part for variable in instance.spec.variables for part in sh.parts(shapes.shape_of(variable.type)))
        return max([NARROW, *(sh.bits(part.item) for part in parts if isinstance(part, sh.List) and part.capacity)])
    except UnsupportedError:
        return NARROW
