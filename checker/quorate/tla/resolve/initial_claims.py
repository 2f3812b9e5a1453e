"""The state formulas under `PROPERTY`, which are claims about the initial states only."""

from collections.abc import Container, Iterator
from contextlib import suppress

from quorate.source import Diagnostic, Severity
from quorate.tla.errors import Refusal
from quorate.tla.read.configuration import Word
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Level, Op
from quorate.tla.resolve.model import Model

INITIAL_KIND = "initial"
"""The kind of the result for such a formula."""
STATE_PROPERTY = "Q1140"


def find_state_properties(model: Model, left_out: Container[str]) -> dict[str, Diagnostic]:
    """Return a warning for each property that has a state formula as a conjunct, and is probably meant for all states.

    Beside a `[][A]_v`, such a conjunct is the initial predicate of a specification that the model refines.
    """
    invariants = {word.text for word in model.config.invariants}
    warnings = dict[str, Diagnostic]()
    for word in model.config.properties:
        if word.text not in left_out and word.text not in invariants:
            with suppress(Refusal):  # the check reports it
                parts = [*_conjuncts(model.formula_named(word))]
                of_states = [part for part in parts if part.level is Level.STATE]
                if of_states and not any(map(_is_about_steps, parts)):
                    warnings[word.text] = _warning(word, of_states[0], is_whole=len(parts) == 1)
    return warnings


def _conjuncts(formula: Closure, depth: int = 100) -> Iterator[Closure]:
    """Yield the conjuncts of a temporal formula, also within `\\A` and behind a constant premise.

    A recursion ends at some depth.
    """
    whole = formula.unfold() if formula.level is Level.TEMPORAL and depth else None
    if whole and (whole.op in (Op.AND, Op.FORALL) or (whole.op is Op.IMPLIES and not whole.parts[0].level)):
        for part in whole.parts if whole.op is Op.AND else whole.parts[-1:]:
            yield from _conjuncts(part, depth - 1)
    else:
        yield formula


def _is_about_steps(conjunct: Closure) -> bool:
    whole = conjunct.unfold() if conjunct.level is Level.TEMPORAL else conjunct
    return whole.op is Op.ALWAYS and whole.parts[0].level is Level.ACTION


def _warning(word: Word, conjunct: Closure, *, is_whole: bool) -> Diagnostic:
    if is_whole:
        message = f"`{word.text}` is a state formula, so `PROPERTY` checks it only in the initial states"
        hint = f"to check it in all states, write `INVARIANT {word.text}`, or put `[]` before its formula"
        return Diagnostic(STATE_PROPERTY, message, word.span, hint, severity=Severity.WARNING)
    message = f"this part of the property `{word.text}` is a state formula, so it is checked only in the initial states"
    hint = "to check it in all states, put `[]` before it, or list it under `INVARIANT`"
    return Diagnostic(STATE_PROPERTY, message, conjunct.expr.span or word.span, hint, severity=Severity.WARNING)
