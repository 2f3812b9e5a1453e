"""Advice for a counter or a sequence whose range may follow only from the size of a set."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from quorate.prove.counting.first_order import has_count
from quorate.prove.counting.linear import ONE
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import BuiltIn, Stored, Uninterpreted
from quorate.prove.logic.terms import Term
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.planning.transitions import range_of


def counter_advice(plan: ProofPlan, unproved: Collection[str]) -> Iterator[str]:
    """The kind of lemma to try for each counter whose range is among the `unproved` subjects.

    A counter changes by one: in both directions, or up to the size of a sort.
    """
    for name in (v.name for v in plan.spec.variables if range_of(v.name) in unproved):
        parts = [x for o in plan.obligations if o.about == range_of(name) for x in t.subterms(o.goal)]
        changes = {x.op for x in parts if x.op in ("add", "sub") and x.args[1] == ONE and _reads(x, name)}
        is_counted = any(has_count(f.formula) and _reads(f.formula, name) for f in plan.invariants)
        up_to_a_size = any(isinstance(x.name, BuiltIn) and x.name.kind == "size" for x in parts)
        if plan.spec.sorts and not is_counted and (len(changes) == 2 or (changes and up_to_a_size)):
            is_length = any(isinstance(x.name, Uninterpreted) and "length" in x.name.path for x in parts)
            what = f"the length of `{name}`" if is_length else f"the counter `{name}`"
            form = "`length(queue) <= size(accepted)`" if is_length else "`free + size({x in Item | taken[x]}) == N`"
            yield (
                f"nothing shows that {what} stays in its range. If it follows the size of a set, "
                f"write a lemma like {form}: `infer` does not look for such lemmas"
            )


def _reads(formula: Term, variable: str) -> bool:
    return any(isinstance(x.name, Uninterpreted) and x.name.owner == Stored(variable) for x in t.subterms(formula))
