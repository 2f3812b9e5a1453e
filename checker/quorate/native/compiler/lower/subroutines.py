"""C functions for definitions, procedures and other code that is called from several places.

A function returns how it ended, and its caller then does what it would do for a failure in its own code.
"""

from collections.abc import Callable, Hashable, Mapping, Sequence
from dataclasses import dataclass, field

from quorate.bounds import Bound
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.compiler.lower.escape import Escape
from quorate.native.compiler.lower.values import THE_WORKER, LoweredValue, bind_names, put, variable, with_statements
from quorate.support.frozen import frozen

MAX_FUNCTIONS = 2_000

_DONE, _DISABLED, _UNDEFINED, _FIRST_CUT = range(4)

type Lowerer = Callable[[Escape, Sequence[LoweredValue]], LoweredValue]
"""Gives the result of a function for its parameters. A `Leave` in it disables the step."""


@frozen
class _Version:
    """A function for some shapes of its parameters, with the numbers that it may return."""

    name: str
    parameters: tuple[sh.Shape, ...]
    result: sh.Shape
    ends: frozenset[int]


@dataclass
class Subroutines:
    """Collects the functions of one program."""

    functions: dict[str, c.Function] = field(default_factory=dict)
    _versions: dict[Hashable, _Version] = field(default_factory=dict)
    _cuts: dict[Bound, int] = field(default_factory=dict)

    def call(
        self,
        name: str,
        states: Mapping[c.Name, c.Term],
        arguments: Sequence[LoweredValue],
        lower: Lowerer,
        escape: Escape,
    ) -> LoweredValue:
        """The result of a definition or procedure. `states` has the other names that it uses, with their values."""
        version = self._version_for(name, (*states,), tuple(each.shape for each in arguments), lower)
        lets, arguments = bind_names(arguments, "argument")
        out, end, shape = c.Name("result", c.ROW), c.Name("end", c.WORD), version.result
        call = c.operation(version.name, THE_WORKER, *states.values(), *(each.term for each in arguments), out)
        ways = {_DISABLED: (c.Leave(),), _UNDEFINED: escape.undefined}
        ways |= {number: escape.cut(bound) for bound, number in self._cuts.items()}
        tests = (
            c.IfStatement(c.operation("==", end, number), way) for number, way in ways.items() if number in version.ends
        )
        result = LoweredValue(shape, out).part(0, shape)
        if isinstance(shape, sh.Integer):
            result = LoweredValue(shape, c.operation(c.SIGNED, c.Bits(out, c.ZERO, 64)))
        return with_statements(
            [*lets, c.Declare(out, c.ZERO, max(64, sh.bits(shape))), c.Let(end, call), *tests], result
        )

    def _version_for(
        self, name: str, states: tuple[c.Name, ...], shapes: tuple[sh.Shape, ...], lower: Lowerer
    ) -> _Version:
        """A function that accepts these shapes.

        Integers are passed and returned in the same way for all ranges. So a version for wider ranges replaces the
        earlier one, whose callers still get the same results.
        """
        key = (name, states, *map(_passing_key, shapes))
        if old := self._versions.get(key):
            shapes = tuple(map(_widen_shape, old.parameters, shapes))
            if shapes == old.parameters:
                return old
        names, out = [variable("argument", shape) for shape in shapes], c.Name("result", c.OUTPUT)
        result = lower(Escape((_return_status(_UNDEFINED),), self._return_cut), [*map(LoweredValue, shapes, names)])
        store = c.Put(out, c.ZERO, 64, result.term) if isinstance(result.shape, sh.Integer) else put(out, 0, result)
        parts = c.all_nodes(store)
        ends = {part.value.value for part in parts if isinstance(part, c.Return) and isinstance(part.value, c.Constant)}
        ends |= {_DISABLED for part in parts if isinstance(part, c.Leave)}
        name = old.name if old and _passing_key(old.result) == _passing_key(result.shape) else self._new_name(name)
        body = (c.Attempt((store, _return_status(_DONE))), _return_status(_DISABLED))
        self.functions[name] = c.Function(name, c.WORD, (THE_WORKER, *states, *names, out), body)
        self._versions[key] = _Version(name, shapes, result.shape, frozenset(ends))
        return self._versions[key]

    def _return_cut(self, bound: Bound) -> c.Body:
        return (_return_status(self._cuts.setdefault(bound, _FIRST_CUT + len(self._cuts))),)

    def extract_function(self, name_hint: str, body: c.Body) -> c.Function:
        """The statements as a function whose parameters are their free names."""
        used = c.free_names(whole := c.Attempt(body))
        parameters = dict.fromkeys(part for part in c.all_nodes(whole) if isinstance(part, c.Name) and part in used)
        name = self._new_name(name_hint)
        self.functions[name] = c.Function(name, "void", (*parameters,), body)
        return self.functions[name]

    def _new_name(self, name_hint: str) -> str:
        if len(self.functions) == MAX_FUNCTIONS:
            raise UnsupportedError(f"the definitions and procedures need more than {MAX_FUNCTIONS:,} functions")
        return c.identifier("call", len(self.functions), name_hint)


def _return_status(number: int) -> c.Return:
    return c.Return(c.Constant(number))


def _passing_key(shape: sh.Shape) -> sh.Shape | None:
    return None if isinstance(shape, sh.Integer) else shape


def _widen_shape(old: sh.Shape, new: sh.Shape) -> sh.Shape:
    """A shape for the values of both. A range grows by an eighth more than it must, so that it grows only few times."""
    if not (isinstance(old, sh.Integer) and isinstance(new, sh.Integer)):
        return old
    low = old.low if old.low <= new.low else new.low - (old.high - new.low) // 8
    high = old.high if new.high <= old.high else new.high + (new.high - old.low) // 8
    return sh.Integer(low, high)
