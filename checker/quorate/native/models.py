"""What Python needs to know about a model in C (model.h) to read its results, and this for a generated one."""

from collections.abc import Callable, Sequence
from functools import cache, cached_property
from typing import Protocol

from quorate.bounds import Bound
from quorate.interpret.domains import Value
from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import State
from quorate.native.compiler.interchangeable_sorts import PermutedSort
from quorate.native.compiler.lower.encoding import Encoding, encoding_of
from quorate.native.compiler.lower.functions.actions import parameter_shapes
from quorate.native.compiler.program import Program
from quorate.native.compiler.shapes import bits, codes
from quorate.native.compiler.state_packing import TooLong, encode

CALL_WORK = 30
"""The work of a call of compiled code, or of the other bookkeeping for a state of a sample."""


class NativeModel(Protocol):
    """The `bounds` in the order of their numbers, the `sorts` that are permuted, and the form of states."""

    bounds: tuple[Bound, ...]
    sorts: tuple[PermutedSort, ...]

    def unpack_state(self, packed: bytes) -> State: ...

    def pack_state(self, state: State, spend: Callable[[int], None]) -> bytes:
        """The inverse of `state`, which counts its work. Raises TooLong with the name of a variable."""

    def pack_view(self, view: Sequence[Value]) -> bytes:
        """A state that is zero, except for this result of `Problem.view_of`."""

    def group_number(self, action: int, parameters: Sequence[Value]) -> int:
        """The number of a fairness group."""


class GeneratedModel:
    def __init__(self, program: Program, instance: Instance) -> None:
        self._program, self._instance = program, instance
        self.bounds, self.sorts = program.bounds, program.sorts
        self._codes: list[dict[Value, int]] = [{} for _ in program.layout.fields]
        self._shapes = cache(lambda action: parameter_shapes(self._encoding, instance.spec.actions[action]))

    @cached_property
    def _encoding(self) -> Encoding:
        return encoding_of(self._instance, self._program.capacity)

    def unpack_state(self, packed: bytes) -> State:
        return state_of(self._program, packed)

    def pack_state(self, state: State, spend: Callable[[int], None]) -> bytes:
        """Like `Layout.encode`. A step changes few variables, so their codes are remembered."""
        layout, number = self._program.layout, 0
        spend(CALL_WORK + 2 * len(state) + layout.state_bytes // 64)
        for field, known, value in zip(layout.fields, self._codes, state, strict=False):
            if (code := known.get(value)) is None:
                try:
                    code = known[value] = encode(field.shape, value) << field.at
                except TooLong:
                    raise TooLong(field.name) from None
                spend(CALL_WORK + 6 * code.bit_count() + bits(field.shape) // 16)
            number |= code
        return number.to_bytes(layout.state_bytes, "little")

    def pack_view(self, view: Sequence[Value]) -> bytes:
        layout = self._program.view
        assert layout is not None
        return layout.encode(view[: len(layout.fields)])

    def group_number(self, action: int, parameters: Sequence[Value]) -> int:
        """See `actions.fairness_group_number`."""
        number, weight = 1, 1
        for shape, value in zip(self._shapes(action), parameters, strict=True):
            number, weight = number + encode(shape, value) * weight, weight * (codes(shape) or 0)
        return number


def state_of(program: Program, packed: bytes) -> State:
    """A packed state in the form of the interpreter: the values of the variables, then the index of the valuation."""
    values = program.layout.decode(packed)
    return values if program.has_valuation else (*values, 0)


def packed_form(program: Program, state: State) -> bytes:
    """The inverse of `state_of`. Raises ValueError if a list of the program is too short for the state."""
    return program.layout.encode(state if program.has_valuation else state[:-1])
