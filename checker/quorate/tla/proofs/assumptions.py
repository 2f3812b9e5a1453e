"""The assumptions that keep constants like the configured ones. Authors rarely write them, because TLC needs none."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import chain, islice, permutations, product
from typing import TypeAlias

from quorate.tla.translate.typed.terms import Constant
from quorate.tla.values import Function, ModelValue, Value
from quorate.tla.verdict_mapping import VerdictMapper

_MAX_RENAMINGS = 5040  # all of those of seven model values

Alternatives: TypeAlias = tuple[str, ...]
"""Formulas about the same constants, the weakest first. The last one is assumed until a proof is found."""


def propose_assumptions(runs: VerdictMapper) -> Iterator[Alternatives]:
    """Yield that each switch is as configured, and that each number has the sign of its configured value."""
    root = runs.translation.model.root
    for name, value in (
        (constant.word, constant.value) for constant in runs.written.constants.values() if root.find(constant.word)
    ):
        if isinstance(value, bool):
            yield (f"{name} = {str(value).upper()}",)
        elif isinstance(value, int) and root.find("\\geq"):
            if value > 0:
                yield f"{name} >= 0", f"{name} >= 1"
            else:
                yield (f"{name} >= 0" if value == 0 else f"{name} < 0",)


def unconfigured_constants(values: Mapping[Constant, Value], sorts: Mapping[Constant, Value]) -> list[Constant]:
    """Return the constants whose values are unlike the configured ones, or else those that differ at all.

    Those with model values differ together, unless a renaming within the `sorts` gives each its configured value.
    """
    if unlike := [constant for constant, value in values.items() if not _resembles_configured(value, constant.value)]:
        return unlike
    related = {constant: value for constant, value in values.items() if _model_values((value, constant.value))}
    renamings = islice(_renamings(related, sorts), _MAX_RENAMINGS)
    is_renamed = any(
        all(_rename(value, names) == constant.value for constant, value in related.items()) for names in renamings
    )
    return [
        constant
        for constant, value in values.items()
        if (not is_renamed if constant in related else value != constant.value)
    ]


def _renamings(values: Mapping[Constant, Value], sorts: Mapping[Constant, Value]) -> Iterator[dict[Value, Value]]:
    """Yield the bijections from the elements that the values mention to those that the configured values mention."""
    mentioned = _model_values(tuple(values.values()))
    configured = _model_values(tuple(constant.value for constant in values))
    sources = [sorted(mentioned & _model_values(members), key=repr) for members in sorts.values()]
    targets = [sorted(configured & _model_values(sort.value), key=repr) for sort in sorts]
    if [*map(len, sources)] == [*map(len, targets)]:
        for orders in product(*(islice(permutations(target), _MAX_RENAMINGS) for target in targets)):
            yield dict(zip(chain(*sources), chain(*orders), strict=True))


def _model_values(value: Value) -> set[Value]:
    if isinstance(value, Function):
        return _model_values(tuple(value.items()))
    if isinstance(value, frozenset | tuple):
        return {atom for part in value for atom in _model_values(part)}
    return {value} if isinstance(value, ModelValue) else set()


def _rename(value: Value, names: Mapping[Value, Value]) -> Value:
    if isinstance(value, Function):
        return Function({_rename(key, names): _rename(item, names) for key, item in value.items()})
    if isinstance(value, frozenset | tuple):
        return type(value)(_rename(part, names) for part in value)
    return names.get(value, value)


def _resembles_configured(value: Value, configured: Value) -> bool:
    """Whether a value has the truth or the sign of the configured one, or is a quorum system if that is one."""
    if isinstance(configured, bool):
        return value == configured
    if isinstance(configured, int) and isinstance(value, int):
        return value < 0 if configured < 0 else value >= min(configured, 1)
    return not _are_quorums(configured) or _are_quorums(value) or value == frozenset()


def _are_quorums(value: Value) -> bool:
    """Whether a value is a set of sets of which any two intersect."""
    if not isinstance(value, frozenset) or not value:
        return False
    return all(isinstance(p, frozenset) and isinstance(q, frozenset) and p & q for p, q in product(value, repeat=2))
