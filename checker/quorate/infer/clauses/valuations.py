"""Random values of the constants that satisfy the assumptions. There are often too many values to list them."""

import random
from collections.abc import Iterator
from typing import assert_never

from quorate.infer.clauses.blocks import MAX_ELEMENTS, LoadedCircuit, StateBlock, describe_packing
from quorate.infer.clauses.core import core_library, int32_array
from quorate.infer.clauses.gates import MAX_REGISTERS
from quorate.infer.clauses.tables import NoTableFormError, TableLayout
from quorate.infer.clauses.wiring import CircuitTranslator
from quorate.interpret.domains import Domains, Value
from quorate.interpret.instance import Instance
from quorate.language import types as ty
from quorate.native.compiler.state_packing import Layout

WORK_PER_TRY = 3_000_000
"""A unit takes about 3 ns. More satisfies harder assumptions, but delays the end if there is no valuation."""
MAX_FAILURES = 40
"""The number of tries that may end without a valuation."""


def random_valuations(circuit: LoadedCircuit, empty: Instance, rng: random.Random) -> Iterator[dict[str, Value]]:
    """The values of all constants, until too many tries fail. `empty` has the sizes and quorums, but no constants.

    Raises NoTableFormError if the constants or the assumptions are beyond this search.
    """
    gates, tables, domains = circuit.gates, circuit.tables, empty.valuations[0].domains
    if any(constant.name in tables.left_out for constant in tables.spec.constants):
        raise NoTableFormError
    assumed = [clause for p in tables.spec.properties if p.kind == "assume" for clause in p.clauses]
    negations = int32_array([gates.not_gate(CircuitTranslator(gates, {}).wire(clause)) for clause in assumed])
    block = StateBlock(circuit, describe_packing(tables, empty, Layout(())), bytes(8))
    read = (1 << tables.ends[1]) - 1 << MAX_REGISTERS
    if any(not gates.inputs(negation) & read and not any(block.violations(negation)) for negation in negations):
        return  # no values help, because the sizes or the quorums are at fault
    constants = range(*tables.ends)
    for table in constants:
        core_library().scramble(circuit.struct, block.address, table, rng.getrandbits(64))
    failures = 0
    while constants and failures < MAX_FAILURES:
        if core_library().settle(
            circuit.struct, block.address, negations, len(negations), rng.getrandbits(64), WORK_PER_TRY
        ):
            yield {each.name: _read_value(block, domains, tables.roots[each.name], 0) for each in tables.spec.constants}
            core_library().scramble(circuit.struct, block.address, rng.choice(constants), rng.getrandbits(64))
        else:
            failures += 1


def _read_value(block: StateBlock, domains: Domains, stored: TableLayout, entry: int) -> Value:
    def entries(key: ty.Type) -> range:
        if not isinstance(key, ty.Sort | ty.Order | ty.Enum | ty.Quorum) or domains.size(key) > MAX_ELEMENTS:
            raise NoTableFormError
        return range(entry * domains.size(key), (entry + 1) * domains.size(key))

    def cell(at: int = entry) -> int:
        value: int = core_library().cell_value(block.address, stored.table, at)
        return value

    match stored.type:
        case ty.Bool():
            return bool(cell())
        case ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
            return cell()
        case ty.Option():
            return _read_value(block, domains, stored.parts[0], entry) if cell() else None
        case ty.Record() if not ty.union_decl(domains.spec, stored.type):
            return tuple(_read_value(block, domains, part, entry) for part in stored.parts)
        case ty.Map(key, _):
            return tuple(_read_value(block, domains, stored.parts[0], at) for at in entries(key))
        case ty.Set(item):
            return frozenset(i for i, at in enumerate(entries(item)) if cell(at))
        case ty.Int() | ty.Range() | ty.Record() | ty.Message() | ty.Seq() | ty.Bag() | ty.Queue():
            raise NoTableFormError
        case _:
            assert_never(stored.type)
