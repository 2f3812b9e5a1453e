"""The structures of `runtime/`, for ctypes."""

import ctypes
from ctypes import POINTER, c_char_p, c_uint32, c_uint64

from quorate.native.walks.structures import CRun


class CDigit(ctypes.Structure):
    _fields_ = tuple((name, c_uint64) for name in ("skip", "weight", "base"))


class CLeaf(ctypes.Structure):
    _fields_ = (
        ("digits", POINTER(CDigit)),
        *((name, c_uint64) for name in ("operand", "salt")),
        *((name, c_uint32) for name in ("digit_count", "at", "width", "node", "field", "reading")),
    )


class CView(ctypes.Structure):
    _fields_ = (("fields", c_uint64), ("scope", c_uint32))


class CStrategy(ctypes.Structure):
    _fields_ = (
        ("leaves", POINTER(CLeaf)),
        ("views", POINTER(CView)),
        ("best_run", POINTER(CRun)),
        ("weights", POINTER(c_uint32)),
        *((name, c_uint32) for name in ("leaf_count", "view_count", "first_views")),
        *((name, c_uint32) for name in ("length", "step_penalty", "candidates", "imitation", "trimming")),
    )


class CTarget(ctypes.Structure):
    _fields_ = tuple(
        (name, c_uint32) for name in ("premise", "goal", "initial", "again", "first_assumed", "assumed_count")
    )


class CHuntedProperty(ctypes.Structure):
    _fields_ = (
        ("targets", POINTER(CTarget)),
        ("observed", POINTER(c_uint64)),
        *((name, c_char_p) for name in ("fair", "strong", "excluded", "loses", "faults")),
        ("undefined", POINTER(c_uint32)),
        *((name, c_uint32) for name in ("target_count", "shortening_work", "barred")),
    )


class CLasso(ctypes.Structure):
    _fields_ = (
        ("states", POINTER(c_uint64)),
        *((name, c_uint32) for name in ("length", "loop_from", "target", "passes")),
    )
