"""Runs all tests of this package on the formulas that a configuration names."""

from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress

from quorate.source import Diagnostic
from quorate.tla.errors import Refusal
from quorate.tla.mistakes import idle_parts
from quorate.tla.mistakes.unchanged import find_conflicts
from quorate.tla.mistakes.updates import find_idle_updates
from quorate.tla.read.configuration import Word
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.model import Model


def find_mistakes(model: Model, left_out: Collection[str], symmetry: Word | None) -> list[Diagnostic]:
    """Return the errors and warnings in the order of their places. The check reports a formula that cannot be read."""
    found = [*idle_parts.find_duplicate_names(model)]
    with suppress(Refusal):
        found += _find_in_formulas(model, left_out, symmetry)
    return sorted({each.order: each for each in found}.values(), key=lambda each: each.order)


def _find_in_formulas(model: Model, left_out: Collection[str], symmetry: Word | None) -> Iterator[Diagnostic]:
    def read(words: Iterable[Word | None]) -> dict[Word, Closure]:
        return {word: model.formula_named(word) for word in words if word and word.text not in left_out}

    config, behaviour = model.config, model.behaviour()
    invariants, properties = read(config.invariants), read(config.properties)
    limits = read([*config.constraints, *config.action_constraints])
    formulas = [*invariants.values(), *properties.values(), *limits.values()]
    yield from find_idle_updates(behaviour, formulas, model.order)
    yield from find_conflicts(behaviour)
    yield from idle_parts.find_constant_invariants(invariants)
    if {*left_out} <= {word.text for word in config.checked}:  # or else the specification has less fairness
        yield from idle_parts.find_idle_properties(behaviour, properties)
    for formula in read([symmetry]).values():
        yield from idle_parts.find_small_symmetry_sets(model, formula)
