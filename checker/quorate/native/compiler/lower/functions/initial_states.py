"""The function for all initial states: fixed values for each world, and all possible values of the other variables."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.interpret.interpreter import Interpreter
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.choices import all_values, nested
from quorate.native.compiler.lower.encoding import WORLD, Encoding
from quorate.native.compiler.lower.values import THE_WORKER, put
from quorate.native.compiler.state_packing import encode


def initial_function(encoding: Encoding, interpreter: Interpreter) -> c.Function:
    """The C function `initial_states`. Raises SpecError if an initial value is undefined."""
    worlds = [_fixed_values(encoding, interpreter, world) for world in range(len(interpreter.instance.worlds))]
    step = 64 * encoding.layout.state_words
    table = c.Table("worlds", sum(number << step * i for i, number in enumerate(worlds)), step * len(worlds))
    world, state = c.Name("world", c.WORD), c.Name("n", c.STATE)
    body: c.Body = (c.Do(c.operation("emit_initial", THE_WORKER, state)),)
    open_fields = [encoding.layout.by_name[v.name] for v in interpreter.spec.variables if v.initial is None]
    for at, shape, name in reversed([part for f in open_fields for part in _parts(f.at, f.shape, f.name)]):
        openings, value = all_values(shape, name)
        body = nested(openings, (put(state, at, value, blank=False), *body))
    each = c.Loop(world, c.Range(c.ZERO, c.Constant(len(worlds))), (c.Next(state, c.Part(table, world * step)), *body))
    return c.Function("initial_states", "void", (THE_WORKER,), (each,))


def _fixed_values(encoding: Encoding, interpreter: Interpreter, world: int) -> int:
    """The initial state of a world as a number. Variables that can have any value are zero in it."""
    empty = (*[None] * len(interpreter.spec.variables), world)
    number = 0
    for variable in interpreter.spec.variables:
        if variable.initial is None:
            continue
        field = encoding.layout.by_name[variable.name]
        number |= encode(field.shape, interpreter.initial_value(variable, empty)) << field.at
    if WORLD in encoding.layout.by_name:
        field = encoding.layout.by_name[WORLD]
        number |= encode(field.shape, world) << field.at
    return number


def _parts(at: int, shape: sh.Shape, name: str) -> Iterator[tuple[int, sh.Shape, str]]:
    """The parts of a value that are chosen one by one: the first bit, the shape and the name of each."""
    if isinstance(shape, sh.Mapping):
        for key in range(sh.size(shape.key)):
            yield from _parts(at + key * sh.bits(shape.value), shape.value, name)
    elif isinstance(shape, sh.Tuple) and sh.is_wide(shape):
        for field, part in shape.fields:
            yield from _parts(at, part, field)
            at += sh.bits(part)
    else:
        yield at, shape, name
