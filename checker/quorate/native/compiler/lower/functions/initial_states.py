"""The function for all initial states: a table from the interpreter, and loops over the values that it leaves open."""

from collections.abc import Iterator, Sequence
from contextlib import suppress

from quorate.interpret.domains import Value
from quorate.interpret.initial.steps import Enumerate, Filter, Place, Step, with_value
from quorate.interpret.interpreter import Interpreter, State, free_variables
from quorate.language import ir
from quorate.language.traverse import subterms
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.compiler.lower.choices import Opening, loop_over_values, nest_body
from quorate.native.compiler.lower.encoding import VALUATION_FIELD, Encoding
from quorate.native.compiler.lower.escape import Escape
from quorate.native.compiler.lower.expressions import ExpressionLowering
from quorate.native.compiler.lower.values import OVERFLOW, THE_WORKER, LoweredValue, constant_lookup, construct, put
from quorate.native.compiler.state_packing import TooLong, encode

MAX_LOOPS = 32
"""For the steps of one plan. Each loop has a copy of the state on the stack, and these may have `MAX_BYTES`."""

MAX_BYTES = 256 << 10


def initial_function(encoding: Encoding, interpreter: Interpreter) -> c.Function:
    """The C function `initial_states`. Raises SpecError if an initial value is undefined."""
    try:
        body = _emit_loops(encoding, interpreter)
    except TooLong:
        body = OVERFLOW
    return c.Function("initial_states", "void", (THE_WORKER,), body)


def _emit_loops(encoding: Encoding, interpreter: Interpreter) -> c.Body:
    """One loop for each valuation with remaining steps, and one for the listed solutions of the valuations between
    these.
    """
    listed: list[State] = []
    loops: list[c.Statement] = []
    for world in range(len(interpreter.instance.valuations)):
        for beginnings, rest in interpreter.initial_solutions(world).plan_splits():
            if not rest:
                listed += beginnings
                break
            with suppress(UnsupportedError):
                loop = _emit_loop(encoding, interpreter, beginnings, rest)
                loops += [_emit_loop(encoding, interpreter, listed), loop] if listed else [loop]
                listed = []
                break
    return (*loops, _emit_loop(encoding, interpreter, listed)) if listed or not loops else tuple(loops)


def _emit_loop(
    encoding: Encoding, interpreter: Interpreter, beginnings: list[State], rest: Sequence[Step] = ()
) -> c.Loop:
    """The loop that emits the results of the steps from each beginning, with all values of the free variables."""
    free, width = free_variables(interpreter.spec), 64 * encoding.layout.state_words
    cells = [step for step in rest if isinstance(step, Enumerate)]
    if len(cells) > MAX_LOOPS or len(cells) * encoding.layout.state_bytes > MAX_BYTES:
        raise UnsupportedError(f"`initially` needs more than {MAX_LOOPS} loops, or {MAX_BYTES >> 10} KiB for them")
    world, state = c.Name("world", c.WORD), c.Name("n", c.STATE)
    steps = _lower_steps(encoding, rest, state, free)
    for cell in cells:
        beginnings = [with_value(each, cell.place, cell.values()[0]) for each in beginnings]
    rows = (number.to_bytes(width // 8, "little") for number in _pack_states(encoding, interpreter, beginnings, free))
    table = c.Table("worlds", int.from_bytes(b"".join(rows), "little"), width * len(beginnings))
    body = (c.StateCopy(state, c.Part(table, world * width)), *steps)
    return c.Loop(world, c.Range(c.ZERO, c.Constant(len(beginnings))), body)


def _lower_steps(encoding: Encoding, steps: Sequence[Step], state: c.Name, free: frozenset[str]) -> c.Body:
    """The statements for the steps. Each loop has a new state, since the optimisations assume that reads are stable."""
    variables = encoding.instance.spec.variables
    levels: list[tuple[list[Opening], c.Body]] = []
    for step in steps:
        if isinstance(step, Enumerate):
            field = encoding.layout.field_by_name[variables[step.place[0]].name]
            openings, at, value = _loop_over_cell(state, field.at, field.shape, step.place[1:], field.name)
            before, state = state, c.Name("n", c.STATE)
            levels.append((openings, (c.StateCopy(state, before), put(state, at, value, blank=False))))
        else:
            assert isinstance(step, Filter)
            levels.append(([c.IfStatement(_filter_condition(encoding, step, state), ())], ()))
    body: c.Body = (c.CallStatement(c.operation("emit_initial", THE_WORKER, state)),)
    open_fields = [encoding.layout.field_by_name[v.name] for v in variables if v.name in free]
    for at, shape, name in reversed([part for f in open_fields for part in _chosen_parts(f.at, f.shape, f.name)]):
        openings, value = loop_over_values(shape, name)
        body = nest_body(openings, (put(state, at, value, blank=False), *body))
    for openings, first in reversed(levels):
        body = nest_body(openings, (*first, *body))
    return body


def _loop_over_cell(
    state: c.Name, at: int, shape: sh.Shape, place: Place, name: str
) -> tuple[list[Opening], int, LoweredValue]:
    """A loop over the values of a cell, and the first bit and the new value of the part of the state that has it."""
    if place and isinstance(shape, sh.Mapping) and sh.is_dense(shape.key):
        return _loop_over_cell(state, at + place[0] * sh.bits(shape.value), shape.value, place[1:], name)
    if sh.is_wide(shape) or not sh.is_dense(shape):
        raise UnsupportedError("the position of an entry is not its code, or some codes are not values")
    openings, value = _loop_over_field(LoweredValue(shape, state).part(at, shape), place, name)
    return openings, at, value


def _loop_over_field(whole: LoweredValue, place: Place, name: str) -> tuple[list[Opening], LoweredValue]:
    """A loop over the values of a field of nested records, and the whole with each of them."""
    if not place:
        return loop_over_values(whole.shape, name)
    assert isinstance(whole.shape, sh.Tuple)
    fields = [whole.field(each) for each, _ in whole.shape.fields]
    openings, fields[place[0]] = _loop_over_field(fields[place[0]], place[1:], name)
    return openings, construct(whole.shape, fields)


def _filter_condition(encoding: Encoding, step: Filter, state: c.Name) -> c.Term:
    """The test of a step. It is always defined; if a check failed all the same, the search would have no result."""
    formula, names = step.conjunct.formula, step.conjunct.names
    failure = (*OVERFLOW, c.Leave())
    lower = ExpressionLowering(encoding, Escape(failure, lambda bound: failure), state)
    for local in subterms(formula):
        if isinstance(local, ir.Local) and local.uid in names:
            if (outside := encoding.domains.range_checker(local.type)) and outside(names[local.uid]):
                raise UnsupportedError("a name in `initially` has an integer outside of its range")
            shape = encoding.shape_for_values(local.type, [names[local.uid]])
            lower.names[local.uid] = constant_lookup(local.name, shape, [encode(shape, names[local.uid])], c.ZERO)
    return lower.condition(formula)


def _pack_states(
    encoding: Encoding, interpreter: Interpreter, patterns: list[State], free: frozenset[str]
) -> list[int]:
    """Initial states as numbers. The free variables are zero in them."""
    names = [variable.name for variable in interpreter.spec.variables] + [VALUATION_FIELD] * (
        VALUATION_FIELD in encoding.layout.field_by_name
    )
    numbers = [0] * len(patterns)
    for position, name in enumerate(names):
        if name not in free:
            field, column = encoding.layout.field_by_name[name], [pattern[position] for pattern in patterns]
            codes: dict[Value, int] = {value: encode(field.shape, value) << field.at for value in set(column)}
            numbers = [number | codes[value] for number, value in zip(numbers, column, strict=True)]
    return numbers


def _chosen_parts(at: int, shape: sh.Shape, name: str) -> Iterator[tuple[int, sh.Shape, str]]:
    """The parts of a value that are chosen one by one: the first bit, the shape and the name of each."""
    if isinstance(shape, sh.Mapping):
        for key in range(sh.size(shape.key)):
            yield from _chosen_parts(at + key * sh.bits(shape.value), shape.value, name)
    elif isinstance(shape, sh.Tuple) and sh.is_wide(shape):
        if shape.cases:  # most combinations of its fields are not valid values
            raise UnsupportedError("`any` of an enum whose fields need more than one word is not compiled")
        for field, part in shape.fields:
            yield from _chosen_parts(at, part, field)
            at += sh.bits(part)
    else:
        yield at, shape, name
