"""The assumptions that keep constants like the configured ones. Authors rarely write them, because TLC needs none."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import chain, islice, permutations, product
from typing import TypeAlias

from quorate.tla.runs import Runs
from quorate.tla.translate.terms import Constant
from quorate.tla.values import Function, ModelValue, Value

_MAX_RENAMINGS = 5040  # all of those of seven model values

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


def unconfigured_constants(values: Mapping[Constant, Value], sorts: Mapping[Constant, Value]) -> list[Constant]:
    """Return the constants whose values are unlike the configured ones, or else those that differ at all.

    Those with model values differ together, unless a renaming within the `sorts` gives each its configured value.
    """
    if unlike := [each for each, value in values.items() if not _is_like(value, each.value)]:
        return unlike
    related = {each: value for each, value in values.items() if _model_values((value, each.value))}
    renamings = islice(_renamings(related, sorts), _MAX_RENAMINGS)
    is_renamed = any(all(_rename(value, names) == each.value for each, value in related.items()) for names in renamings)
    return [each for each, value in values.items() if (not is_renamed if each in related else value != each.value)]


def _renamings(values: Mapping[Constant, Value], sorts: Mapping[Constant, Value]) -> Iterator[dict[Value, Value]]:
    """Yield the bijections from the elements that the values mention to those that the configured values mention."""
    found, configured = _model_values(tuple(values.values())), _model_values(tuple(each.value for each in values))
    sources = [sorted(found & _model_values(members), key=repr) for members in sorts.values()]
    targets = [sorted(configured & _model_values(sort.value), key=repr) for sort in sorts]
    if [*map(len, sources)] == [*map(len, targets)]:
        for orders in product(*(islice(permutations(each), _MAX_RENAMINGS) for each in targets)):
            yield dict(zip(chain(*sources), chain(*orders), strict=True))


def _model_values(value: Value) -> set[Value]:
    if isinstance(value, Function):
        return _model_values(tuple(value.items()))
    if isinstance(value, frozenset | tuple):
        return {each for part in value for each in _model_values(part)}
    return {value} if isinstance(value, ModelValue) else set()


def _rename(value: Value, names: Mapping[Value, Value]) -> Value:
    if isinstance(value, Function):
        return Function({_rename(key, names): _rename(item, names) for key, item in value.items()})
    if isinstance(value, frozenset | tuple):
        return type(value)(_rename(part, names) for part in value)
    return names.get(value, value)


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
