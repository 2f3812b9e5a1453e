"""The note for a configuration that lists nothing to check, with the definitions that look like invariants."""

import re
from collections.abc import Iterator
from contextlib import suppress

from quorate.tla.errors import Refusal
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Definition, Expr, Level, Op, walk_reachable
from quorate.tla.resolve.model import Model
from quorate.verdict.notes import gap_note

_MAX_NAMES = 5
_USUAL_NAME = re.compile(r"Inv|Type_?O[Kk]|Safe|Correct|Consisten")
_FORMULAS = frozenset({
    Op.AND, Op.OR, Op.NOT, Op.IMPLIES, Op.IFF, Op.FORALL, Op.EXISTS, Op.EQUAL, Op.COMPARE, Op.IN, Op.SUBSET_EQ,
})  # fmt: skip


def describe_unlisted(model: Model, *, has_deadlock: bool) -> Iterator[str]:
    """Yield the note, if a configuration has a behaviour but no claim about it."""
    config = model.config
    if config.checked or not (config.specification or config.init):
        return
    behaviour = model.behaviour()
    used: list[Expr | Definition] = [each.expr for each in (*behaviour.inits, behaviour.next, *behaviour.others)]
    used += (model.formula_named(word).expr for word in (*config.constraints, *config.action_constraints))
    checks = ["deadlocks"] * has_deadlock + ["assertions"] * behaviour.next.asserts
    note = f"`{config.source.name}` lists no invariant and no property"
    note = f"only {' and '.join(checks)} were checked, because {note}" if checks else note
    if names := _find_likely_invariants(model, {*walk_reachable(used)})[:_MAX_NAMES]:
        verb = "is" if len(names) == 1 else "are"
        listed = ", ".join(f"`{name}`" for name in names)
        note += f"; {listed} {verb} defined but not listed: add `INVARIANT {' '.join(names)}`"
    yield gap_note(note)


def _find_likely_invariants(model: Model, used: set[Expr | Definition]) -> list[str]:
    """Return the state formulas with a usual name of an invariant, and then those that nothing uses."""
    formulas = dict[str, Definition]()
    for name, definition in model.root.names.items():
        if isinstance(definition, Definition) and definition.span:
            with suppress(Refusal):
                used.update(walk_reachable([definition.body]) if definition.facts.level > Level.STATE else ())
                is_of_states = not definition.parameters and definition.facts.level is Level.STATE
                if is_of_states and "Init" not in name and Closure(definition.body, {}).unfold().op in _FORMULAS:
                    formulas[name] = definition
    usual = [name for name in formulas if _USUAL_NAME.search(name)]
    return usual + [name for name, definition in formulas.items() if name not in usual and definition not in used]
