"""Narrower types for bound names, so that a reply can contain its request.

If a step chooses `m` from `msgs` and adds `[to |-> m]`, the type of `m` has that reply, and would be recursive. A guard
usually excludes this. So the step asserts it, and only the formula after the assertion gets the narrower type.
"""

from quorate.tla.resolve.closures import Closure
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.terms import Term
from quorate.tla.translate.typed.types import Record, Types


def exclude_record(ty: Types, record: Record, formula: Closure) -> tuple[list[Term], Closure]:
    """Return conditions that the names in a formula do not contain a record, and the formula for that case."""
    conditions: dict[Term, Term] = {}

    def narrowed(meaning: Closure | Term) -> Closure | Term:
        if isinstance(meaning, Closure):
            return rebound(meaning)
        remaining = tuple(member for member in meaning.type if record not in ty.all_members((member,)))
        if remaining in ((), meaning.type) or meaning.may_read_state:  # a prime could give it another value
            return meaning
        conditions[meaning] = logic.disjunction([logic.has_member_type(meaning, member) for member in remaining])
        return logic.as_type(meaning, remaining)

    def rebound(closure: Closure) -> Closure:
        used = {name: narrowed(meaning) for name, meaning in closure.env.items() if name in closure.expr.facts.free}
        return Closure(closure.expr, {**closure.env, **used}, closure.value)

    narrower = rebound(formula)
    return [*conditions.values()], narrower
