"""The assumptions that keep constants like the configured ones. Authors rarely write them, because TLC needs none."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import product
from typing import TypeAlias

from quorate.tla.runs import Runs
from quorate.tla.translate.terms import Constant
from quorate.tla.values import Value

Alternatives: TypeAlias = tuple[str, ...]
"""Formulas about the same constants, the weakest first. The last one is assumed until a proof is found."""


def propose_assumptions(runs: Runs) -> Iterator[Alternatives]:
    """Yield that each switch is as configured, and that each number has the sign of its configured value."""
    root = runs.translation.model.root
    for name, value in ((each.word, each.value) for each in runs.written.constants.values() if root.find(each.word)):
        if isinstance(value, bool):
            yield (f"{name} = {str(value).upper()}",)
        elif isinstance(value, int) and root.find("\\geq"):
            if value > 0:
                yield f"{name} >= 0", f"{name} >= 1"
            else:
                yield (f"{name} >= 0" if value == 0 else f"{name} < 0",)


def unconfigured_constants(values: Mapping[Constant, Value]) -> list[Constant]:
    """Return the constants whose values are unlike the configured ones, or else the numbers that differ at all."""
    unlike = [each for each, value in values.items() if not _is_like(value, each.value)]
    return unlike or [each for each, value in values.items() if isinstance(value, int) and value != each.value]


def _is_like(value: Value, configured: Value) -> bool:
    if isinstance(configured, bool):
        return value == configured
    if isinstance(configured, int) and isinstance(value, int):
        return value < 0 if configured < 0 else value >= min(configured, 1)
    return not _are_quorums(configured) or _are_quorums(value) or value == frozenset()


def _are_quorums(value: Value) -> bool:
    if not isinstance(value, frozenset) or not value:
        return False
    return all(isinstance(p, frozenset) and isinstance(q, frozenset) and p & q for p, q in product(value, repeat=2))
