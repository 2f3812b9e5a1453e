"""The structures of `runtime/walks/`, for ctypes."""

import ctypes
from ctypes import POINTER, c_uint8, c_uint32, c_uint64, c_void_p

LABEL_BYTES = 16


class CRun(ctypes.Structure):
    _fields_ = (("labels", POINTER(c_uint8)), ("start", c_uint32), ("length", c_uint32), ("found", c_uint32))


class CTask(ctypes.Structure):
    _fields_ = (
        ("model", c_void_p),
        ("starts", ctypes.c_char_p),
        ("roles", POINTER(c_uint32)),
        ("stop_on", ctypes.c_char_p),
        ("stop", POINTER(c_uint8)),
        *((name, c_uint64) for name in ("seed", "steps", "bytes")),
        *((name, c_uint32) for name in ("start_count", "nodes", "role_count")),
    )


class CCounts(ctypes.Structure):
    _fields_ = (
        *((name, c_uint64) for name in ("steps", "states", "walks", "dropped", "offers")),
        *((name, POINTER(c_uint64)) for name in ("taken", "discovered", "bounds")),
        ("runs", POINTER(CRun)),
        ("depth", c_uint32),
    )
