"""C functions for definitions, procedures and other code that is called from several places.

A function returns how it ended, and its caller then does what it would do for a failure in its own code.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TypeAlias

from quorate.bounds import Bound
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.escape import Escape
from quorate.native.compiler.lower.values import THE_WORKER, Lowered, after, all_named, put, variable
from quorate.support.frozen import frozen

MOST_FUNCTIONS = 2_000

_DONE, _DISABLED, _UNDEFINED, _FIRST_CUT = range(4)

Lowerer: TypeAlias = Callable[[Escape, Sequence[Lowered]], Lowered]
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
        self, name: str, states: Mapping[c.Name, c.Term], arguments: Sequence[Lowered], lower: Lowerer, escape: Escape
    ) -> Lowered:
        """The result of a definition or procedure. `states` has the other names that it uses, with their values."""
        version = self._version(name, (*states,), tuple(each.shape for each in arguments), lower)
        lets, arguments = all_named(arguments, "argument")
        out, end, shape = c.Name("result", c.ROW), c.Name("end", c.WORD), version.result
        call = c.operation(version.name, THE_WORKER, *states.values(), *(each.term for each in arguments), out)
        ways = {_DISABLED: (c.Leave(),), _UNDEFINED: escape.undefined}
        ways |= {number: escape.cut(bound) for bound, number in self._cuts.items()}
        tests = (c.When(c.operation("==", end, number), way) for number, way in ways.items() if number in version.ends)
        result = Lowered(shape, out).part(0, shape)
        if isinstance(shape, sh.Integer):
            result = Lowered(shape, c.operation(c.SIGNED, c.Bits(out, c.ZERO, 64)))
        return after([*lets, c.Declare(out, c.ZERO, max(64, sh.bits(shape))), c.Let(end, call), *tests], result)

    def _version(self, name: str, states: tuple[c.Name, ...], shapes: tuple[sh.Shape, ...], lower: Lowerer) -> _Version:
        """A function that accepts these shapes.

        Integers are passed and returned in the same way for all ranges. So a version for wider ranges replaces the
        earlier one, whose callers still get the same results.
        """
        key = (name, states, *map(_passed_as, shapes))
        if old := self._versions.get(key):
            shapes = tuple(map(_widened, old.parameters, shapes))
            if shapes == old.parameters:
                return old
        names, out = [variable("argument", shape) for shape in shapes], c.Name("result", c.OUTPUT)
        result = lower(Escape((_end(_UNDEFINED),), self._cut), [*map(Lowered, shapes, names)])
        store = c.Put(out, c.ZERO, 64, result.term) if isinstance(result.shape, sh.Integer) else put(out, 0, result)
        parts = c.inside(store)
        ends = {part.value.value for part in parts if isinstance(part, c.Return) and isinstance(part.value, c.Constant)}
        ends |= {_DISABLED for part in parts if isinstance(part, c.Leave)}
        name = old.name if old and _passed_as(old.result) == _passed_as(result.shape) else self._new_name(name)
        body = (c.Attempt((store, _end(_DONE))), _end(_DISABLED))
        self.functions[name] = c.Function(name, c.WORD, (THE_WORKER, *states, *names, out), body)
        self._versions[key] = _Version(name, shapes, result.shape, frozenset(ends))
        return self._versions[key]

    def _cut(self, bound: Bound) -> c.Body:
        return (_end(self._cuts.setdefault(bound, _FIRST_CUT + len(self._cuts))),)

    def extracted(self, name_hint: str, body: c.Body) -> c.Function:
        """The statements as a function whose parameters are their free names."""
        used = c.free(whole := c.Attempt(body))
        parameters = dict.fromkeys(part for part in c.inside(whole) if isinstance(part, c.Name) and part in used)
        name = self._new_name(name_hint)
        self.functions[name] = c.Function(name, "void", (*parameters,), body)
        return self.functions[name]

    def _new_name(self, name_hint: str) -> str:
        if len(self.functions) == MOST_FUNCTIONS:
            raise sh.Unsupported(f"the definitions and procedures need more than {MOST_FUNCTIONS:,} functions")
        return c.identifier("call", len(self.functions), name_hint)


def _end(number: int) -> c.Return:
    return c.Return(c.Constant(number))


def _passed_as(shape: sh.Shape) -> sh.Shape | None:
    return None if isinstance(shape, sh.Integer) else shape


def _widened(old: sh.Shape, new: sh.Shape) -> sh.Shape:
    """A shape for the values of both. A range grows by an eighth more than it must, so that it grows only few times."""
    if not (isinstance(old, sh.Integer) and isinstance(new, sh.Integer)):
        return old
    low = old.low if old.low <= new.low else new.low - (old.high - new.low) // 8
    high = old.high if new.high <= old.high else new.high + (new.high - old.low) // 8
    return sh.Integer(low, high)
