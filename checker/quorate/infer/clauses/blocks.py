"""Blocks: states of an instance in the tables that circuits read."""

import bisect
import ctypes
import itertools
import weakref
from array import array
from collections.abc import Iterable, Iterator
from enum import IntEnum

from quorate.infer.clauses.core import LANES, CCircuit, CConditions, CPacking, CPart, CTable, core_library, int32_array
from quorate.infer.clauses.gates import MAX_REGISTERS, GateList
from quorate.infer.clauses.tables import Cells, Slots, Subsets, TableLayout, Tables
from quorate.interpret.domains import Domains, Value
from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import State
from quorate.interpret.operations.bags_and_queues import message_counter
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.transit import message_kinds_in
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.encoding import VALUATION_FIELD, Encoding
from quorate.native.compiler.state_packing import Layout, lay_out

MAX_ELEMENTS = 100
"""The most elements of a range that are keys of tables and values of variables. They are its first ones."""


MIN_SLOTS = 2
"""The least number of slots of a set. An empty set needs some, so that random changes can fill them."""

_SLOTS, _CELLS_OF = -1, -2  # as in unpack.h


class _Form(IntEnum):
    IGNORED = 0
    SCALAR = 1
    OPTION = 2
    RECORD = 3
    MAP = 4
    SEQUENCE = 5
    BIT_SET = 6
    SLOTS_OF_BITS = 7
    SLOTS_OF_LIST = 8
    COPIES = 9


class LoadedCircuit:
    """The gates and tables of a spec as the compiled code reads them."""

    def __init__(self, gates: GateList) -> None:
        self.gates, self.tables = gates, gates.tables
        keys = self.tables.keys
        owners = (bisect.bisect(self.tables.ends, table) for table in range(len(keys)))
        tables = zip(owners, self.tables.values, map(len, keys), keys, strict=True)
        listed = (CTable * len(keys))(*itertools.starmap(CTable, tables))
        self._numbers, self._inputs = array("i"), array("Q")
        self._struct = CCircuit(None, None, listed, len(keys), len(self.tables.domains))

    @property
    def struct(self) -> CCircuit:
        """The circuit with all gates that were made so far."""
        self._numbers.extend(itertools.chain.from_iterable(self.gates.listed[len(self._numbers) // 4 :]))
        new = range(len(self._inputs), len(self.gates.listed))
        self._inputs.extend(self.gates.inputs(gate) % (1 << MAX_REGISTERS) for gate in new)
        self._struct.gates, self._struct.inputs = self._numbers.buffer_info()[0], self._inputs.buffer_info()[0]
        return self._struct


class StateBlock:
    """Some packed states of one instance, at most `LANES`."""

    def __init__(self, circuit: LoadedCircuit, packing: CPacking, states: bytes) -> None:
        self.circuit, self.count = circuit, len(states) // (8 * packing.state_words)
        self.address: int = core_library().new_block(circuit.struct, packing, states, self.count)
        if not self.address:
            raise MemoryError
        weakref.finalize(self, core_library().free_block, self.address)

    def violations(self, gate: int) -> bytes:
        """A bit for each state, which is set if a closed formula is false in it."""
        bits = ctypes.create_string_buffer(LANES // 8)
        core_library().violations(self.circuit.struct, self.address, gate, bits)
        return bits.raw

    def values(self, gate: int, domains: list[int], picks: bytes) -> bytes:
        """A signed byte for each state; see `gate_values` in circuit.h."""
        cells = ctypes.create_string_buffer(LANES)
        core_library().gate_values(
            self.circuit.struct, self.address, gate, len(domains), int32_array(domains), picks, cells
        )
        return cells.raw[: self.count]

    def mutate(self, seed: int) -> None:
        """Change some values of each state at random."""
        core_library().mutate(self.circuit.struct, self.address, seed)

    def vary(self, number: int, parent: int, conditions: CConditions, seed: int, clear_odds: int, work: int) -> None:
        """Make a state a variant of another; see `vary` in changes.h."""
        core_library().vary(self.circuit.struct, self.address, number, parent, conditions, seed, clear_odds, work)


def pack_values(layout: Layout, values: Iterable[Value]) -> bytes:
    """The values of the fields of a layout, in whole words. Raises TooLong."""
    return layout.encode(values).ljust(8 * layout.state_words, b"\0")


def pack_states(tables: Tables, instance: Instance, state: State, *others: State) -> tuple[CPacking, bytes]:
    """States of the interpreter with one valuation, as a block is made of them."""
    valuation = instance.valuations[state[-1]]
    alone = Instance(instance.spec, instance.decl, (valuation,), instance.open)
    kept = {i: v for i, v in enumerate(instance.spec.variables) if tables.variable_layouts(v.name)}
    rows = tuple(tuple(each[i] for i in kept) for each in (state, *others))
    copies = (
        message_counter(v.type)(each[i])
        for i, v in kept.items()
        if message_kinds_in(v.type)
        for each in (state, *others)
    )
    shapes = sh.Shapes(valuation.domains, max(1, _largest_set_size(rows), *copies))
    layout = lay_out((v.name, shapes.shape_of(v.type)) for v in kept.values())
    return describe_packing(tables, alone, layout), b"".join(pack_values(layout, row) for row in rows)


def _largest_set_size(value: Value) -> int:
    """The greatest size of a set in a value."""
    if not isinstance(value, tuple | frozenset):
        return 0
    return max(len(value) if isinstance(value, frozenset) else 0, *map(_largest_set_size, value), 0)


def describe_packing(tables: Tables, instance: Instance, layout: Layout) -> CPacking:
    """How to unpack the states of an instance. Constants and quorums are packed here, once for each valuation."""
    spec, domains = instance.spec, instance.valuations[0].domains
    fixed = [
        (tables.roots[c.name], [w.constants[c.name] for w in instance.valuations])
        for c in spec.constants
        if c.name in tables.roots
    ]
    fixed += [(stored, [domains.families[name]] * len(instance.valuations)) for name, stored in tables.members.items()]
    capacity = max(1, *(_largest_set_size(value) for _, values in fixed for value in values), 1)
    encoding = Encoding(instance, domains, sh.Shapes(domains, capacity), layout, Analysis(spec))
    constants_layout = lay_out(
        (str(i), encoding.shape_for_values(stored.type, values)) for i, (stored, values) in enumerate(fixed)
    )
    valuations = b"".join(
        pack_values(constants_layout, (values[i] for _, values in fixed)) for i in range(len(instance.valuations))
    )
    placed = [(stored, field, False) for field in layout.fields for stored in tables.variable_layouts(field.name)]
    placed += [(stored, field, True) for (stored, _), field in zip(fixed, constants_layout.fields, strict=True)]
    parts = list(_describe_parts([(stored, field.shape) for stored, field, _ in placed]))
    roots = [number for i, (_, field, constant) in enumerate(placed) for number in (i, field.at, constant)]
    lows = [domains.bounds(each)[0] if isinstance(each, ty.Range) else 0 for each in tables.domains]
    sizes = [_describe_size(domains, each) for each in tables.domains]
    valuation_field = layout.field_by_name.get(VALUATION_FIELD)
    return CPacking(
        (CPart * (len(parts) + 1))(*parts),
        *(int32_array(roots), valuations, int32_array(lows), int32_array(sizes)),
        (ctypes.c_int64 * len(tables.landmarks))(*tables.landmarks),
        *(len(placed), layout.state_words, constants_layout.state_words),
        *((0, 0) if valuation_field is None else (valuation_field.at, valuation_field.shape.bits)),
        MIN_SLOTS,
        len(tables.landmarks),
    )


def _describe_size(domains: Domains, domain: ty.Type | Slots | Cells | Subsets) -> int:
    """The size of a domain, or the code of unpack.h for one that depends on the block."""
    if isinstance(domain, Slots):
        return _SLOTS
    if isinstance(domain, Cells):
        return _CELLS_OF - domain.table
    return min(MAX_ELEMENTS, domains.size(ty.Set(domain.of) if isinstance(domain, Subsets) else domain))


def _describe_copies(part: CPart, kind: ty.Type, store: sh.Shape) -> sh.Shape:
    """Describe the messages of a kind in a bag or in channels, and return their shape."""
    listed = next(each for each in sh.parts(store) if isinstance(each, sh.Multiset | sh.Queue))
    part.form, part.count, part.bits = _Form.COPIES, store.bits // listed.bits, listed.bits
    part.head, part.entry, part.payload = sh.length_bits(listed), listed.item.bits, listed.item.bits
    if isinstance(listed, sh.Multiset):
        return listed.item
    part.payload = listed.item.payload
    part.low = tag = [each.type == kind for each in listed.kinds].index(True)
    return listed.kinds[tag]


def _describe_parts(queue: list[tuple[TableLayout, sh.Shape]]) -> Iterator[CPart]:
    """The descriptions of shapes and of all their parts, in breadth-first order."""
    for stored, shape in queue:  # grows
        part = CPart(shape.codes or 0, _Form.IGNORED, stored.table, stored.domain, len(queue), bits=shape.bits)
        inner: list[sh.Shape] = []
        if isinstance(stored.type, ty.Bag):
            inner = [_describe_copies(part, stored.type.item, shape), sh.EmptyShape()]
        elif isinstance(shape, sh.FiniteShape | sh.Integer):
            part.form, part.low = _Form.SCALAR, shape.low if isinstance(shape, sh.Integer) else 0
        elif isinstance(shape, sh.Optional):
            part.form, inner = _Form.OPTION, [shape.item]
        elif isinstance(shape, sh.Tuple):
            part.form, part.count, inner = _Form.RECORD, len(shape.fields), [each for _, each in shape.fields]
        elif isinstance(shape, sh.Mapping):
            part.form, part.count, inner = _Form.MAP, sh.size(shape.key), [shape.value]
        elif isinstance(shape, sh.Sequence):
            part.form, part.count, part.head, inner = _Form.SEQUENCE, shape.longest, sh.length_bits(shape), [shape.item]
        elif isinstance(shape, sh.Collection) and shape.capacity is None:
            part.form, part.count = _Form.SLOTS_OF_BITS if stored.parts else _Form.BIT_SET, sh.size(shape.item)
            inner = [shape.item] if stored.parts else []
        elif isinstance(shape, sh.Collection) and stored.parts:
            part.form, part.head, inner = _Form.SLOTS_OF_LIST, sh.length_bits(shape), [shape.item]
        queue += zip(stored.parts, inner, strict=False)
        yield part
