"""The compiled search for clauses: the structures and functions of `runtime/`."""

import ctypes
from collections.abc import Sequence
from ctypes import POINTER, Structure, c_bool, c_char_p, c_int32, c_int64, c_size_t, c_uint8, c_uint64, c_void_p
from functools import cache
from pathlib import Path
from typing import Any

from quorate.infer.clauses.gates import MAX_HOLES
from quorate.infer.clauses.tables import MAX_KEYS
from quorate.native.build import build
from quorate.native.kernels import compile_errors_as_unavailable, runtime_job

RUNTIME = Path(__file__).parent / "runtime" / "core.c"
LANES = 256
"""The states of a block, as in circuit.h."""
MAX_VARIABLES, MAX_LITERALS = 8, 8
"""The most variables and literals of a cube, as in templates.h."""
MAX_OTHERS, MAX_COST = 4, 160
"""The states that guide a search, and the limit on the cost of a cube, as in hitting_sets.h."""


def _int32_fields(names: str) -> list[tuple[str, Any]]:
    return [(name, c_int32) for name in names.split()]


def int32_array(values: Sequence[int]) -> ctypes.Array[c_int32]:
    return (c_int32 * len(values))(*values)


class CTable(Structure):
    _fields_ = (*_int32_fields("owner values keys"), ("domain", c_int32 * MAX_KEYS))


class CCircuit(Structure):
    _fields_ = (
        *((name, c_void_p) for name in ("gates", "inputs")),
        ("tables", POINTER(CTable)),
        *_int32_fields("table_count domain_count"),
    )


class CPart(Structure):
    _fields_ = (("codes", c_uint64), *_int32_fields("form table domain child count bits head low entry payload"))


class CPacking(Structure):
    _fields_ = (
        ("parts", POINTER(CPart)),
        ("roots", POINTER(c_int32)),
        ("worlds", c_char_p),
        ("low", POINTER(c_int32)),
        ("size", POINTER(c_int32)),
        ("landmarks", POINTER(c_int64)),
        *_int32_fields("root_count state_words world_words world_at world_bits least_slots landmark_count"),
    )


class CConditions(Structure):
    _fields_ = (("gates", POINTER(c_int32)), ("reads", c_char_p), ("count", c_int32))


class CSampling(Structure):
    _fields_ = (
        ("model", c_void_p),
        ("starts", c_char_p),
        ("views", c_char_p),
        ("states", c_void_p),
        ("costs", POINTER(c_uint64)),
        ("work", c_uint64),
        ("seed", c_uint64),
        *_int32_fields("start_count view_count nodes count wanted"),
    )


class CFamily(Structure):
    _fields_ = (
        *_int32_fields("guard gate"),
        ("literal", c_int32 * 2),
        ("cost", c_int32 * 2),
        *_int32_fields("twins compared holes"),
        ("domain", c_int32 * MAX_HOLES),
    )


class CTemplate(Structure):
    _fields_ = (
        ("variables", c_int32),
        ("domain", c_int32 * MAX_VARIABLES),
        *_int32_fields("listed atom_count"),
        ("atoms", c_void_p),
        ("words", c_size_t),
        ("refutations", c_size_t),
        ("rows", c_void_p),
        ("columns", c_void_p),
    )


class CSamples(Structure):
    _fields_ = (
        ("circuit", POINTER(CCircuit)),
        ("families", POINTER(CFamily)),
        ("blocks", POINTER(c_void_p)),
        *_int32_fields("family_count block_count"),
        ("work", c_uint64),
        *_int32_fields("failed last_refuting numbered"),
        ("known_empty", c_void_p),
        ("memo", c_void_p),
    )


class CCube(Structure):
    _fields_ = (("count", c_int32), ("literal", c_int32 * MAX_LITERALS))


class CResult(Structure):
    _fields_ = (
        ("cube", CCube),
        ("cost", c_int32),
        ("family", c_int32 * MAX_LITERALS),
        ("variable", c_uint8 * MAX_HOLES * MAX_LITERALS),
    )


class CQuery(Structure):
    _fields_ = (
        ("state", c_void_p),
        ("others", c_void_p * MAX_OTHERS),
        ("extra_costs", c_char_p),
        ("facts", POINTER(c_void_p)),
        ("results", POINTER(CResult)),
        ("most_work", c_uint64),
        *_int32_fields("other_count penalty unstable max_literal_cost result_count result_capacity"),
    )


class CProgress(Structure):
    _fields_ = (
        *((name, c_void_p) for name in ("places", "truths")),
        *_int32_fields("truth_count cut"),
    )


_FUNCTIONS: dict[str, tuple[Any, ...]] = {
    "violations": (None, POINTER(CCircuit), c_void_p, c_int32, c_char_p),
    "gate_values": (None, POINTER(CCircuit), c_void_p, c_int32, c_int32, POINTER(c_int32), c_char_p, c_char_p),
    "mutate": (None, POINTER(CCircuit), c_void_p, c_uint64),
    "vary": (None, POINTER(CCircuit), c_void_p, c_int32, c_int32, POINTER(CConditions), c_uint64, c_uint64, c_uint64),
    "scramble": (None, POINTER(CCircuit), c_void_p, c_int32, c_uint64),
    "settle": (c_bool, POINTER(CCircuit), c_void_p, POINTER(c_int32), c_int32, c_uint64, c_uint64),
    "cell_value": (c_int32, c_void_p, c_int32, c_int32),
    "new_block": (c_void_p, POINTER(CCircuit), POINTER(CPacking), c_char_p, c_int32),
    "free_block": (None, c_void_p),
    "sample": (c_bool, POINTER(CSampling)),
    "refuting_block": (c_int32, POINTER(CSamples), POINTER(CTemplate), POINTER(CCube), c_int32, c_int32),
    "satisfying": (None, POINTER(CSamples), POINTER(CTemplate), POINTER(CCube), c_void_p, c_int32, c_char_p),
    "open_samples": (c_bool, POINTER(CSamples)),
    "close_samples": (None, POINTER(CSamples)),
    "close_template": (None, POINTER(CTemplate)),
    "close_query": (None, POINTER(CSamples), POINTER(CQuery)),
    "close_progress": (None, POINTER(CProgress)),
    "search_subsets": (None, POINTER(CSamples), POINTER(CTemplate), POINTER(CQuery), c_char_p, c_int32),
    "search": (None, POINTER(CSamples), POINTER(CTemplate), POINTER(CQuery), POINTER(CProgress), c_int32),
}


@cache
def core_library() -> ctypes.CDLL:
    """The library. Raises Unavailable if it cannot be compiled."""
    with compile_errors_as_unavailable():
        library = build(runtime_job(RUNTIME))
    for name, (result, *parameters) in _FUNCTIONS.items():
        function = getattr(library, name)
        function.restype, function.argtypes = result, parameters
    return library
