"""The ranking of a liveness property, which a module states in a definition that has the name of that property.

    ServedRanking(p) == <<pc[p] = "idle", {q \\in Proc : ticket[q] < ticket[p]}, [q \\in Proc |-> Len(queue[q])]>>

Its parameters are the names that `\\A` binds in the property. Each item stands for a finite set: a condition for one
that is empty if it is false, a number n for `1..n`, and a function for the pairs of a key and an element of its entry.
The tuple can also be the field `decreases` of a record, beside `while` and `least`.

The prover checks each ranking, so a wrong translation of one can only make a proof fail.
"""

from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.support.plurals import count
from quorate.tla.errors import BadModule
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Definition, Level, Op
from quorate.tla.translate.behaviour.fairness import Bounds
from quorate.tla.translate.expressions.formulas import Formulas
from quorate.tla.translate.operations import sets
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.terms import TRUE, Local, Term, number
from quorate.tla.translate.typed.types import BOOL, INT, SetOf, find_member

_FIELDS = "decreases", "while", "least"


@frozen
class RankedSet:
    """The values of the bound names that satisfy a condition."""

    bounds: Bounds
    condition: Term
    span: Span | None


@frozen
class Least:
    """A hint for the solver: a value of the first of the `names` in a set satisfies `order` for each of the second."""

    names: tuple[Local, Local]
    among: Term
    order: Term
    span: Span | None


@frozen
class Ranking:
    """The `proof` of one clause of a liveness property."""

    sets: tuple[RankedSet, ...]
    condition: Term | None
    least: tuple[Least, ...]
    span: Span | None


def ranking_name(property_: str, clause: int = 0) -> str:
    """Return `LiveRanking` for the first clause of `Live`, and `LiveRanking2` for the second."""
    return f"{property_.replace('!', '_')}Ranking{clause + 1 if clause else ''}"


def translate_ranking(formulas: Formulas, definition: Definition, bounds: Bounds) -> Ranking:
    """Translate the ranking for a clause with these bound names. Raises a Refusal."""
    name, span = definition.name, definition.span
    if len(definition.parameters) != len(bounds):
        hint = "give it one for each name that `\\A` binds in the property"
        raise BadModule(f"the ranking `{name}` must have {count(len(bounds), 'parameter')}", span, hint)
    arguments = {parameter: local.term for parameter, (local, _) in zip(definition.parameters, bounds, strict=True)}
    whole = Closure(definition.body, arguments).unfold()
    if whole.level > Level.STATE:
        raise BadModule(
            f"the ranking `{name}` is not about one state", span, "remove its primes and temporal operators"
        )
    fields = dict(zip(whole.expr.data, whole.parts, strict=True)) if whole.op is Op.RECORD else {"decreases": whole}
    if "decreases" not in fields or not fields.keys() <= {*_FIELDS}:
        hint = "write the field `decreases`, and optionally `while` and `least`"
        raise BadModule(f"the ranking `{name}` has the wrong fields", span, hint)
    if not (items := fields["decreases"].tuple_items()):
        raise BadModule(f"the ranking `{name}` is empty", span, "list what shrinks until the goal is reached")
    return Ranking(
        tuple(_translate_item(formulas, item, (), item.expr.span or span) for item in items),
        formulas.formula(fields["while"]) if "while" in fields else None,
        tuple(_translate_least(formulas, key) for key in (fields["least"].tuple_items() if "least" in fields else ())),
        span,
    )


def _translate_item(formulas: Formulas, item: Closure, outer: Bounds, span: Span | None) -> RankedSet:
    if item.op in (Op.FUNCTION, Op.FILTER):
        [bound], body = formulas.bind_names(item)
        if bound[0].type:
            return _translate_item(formulas, body, (*outer, bound), span)
    elif (term := formulas.term(item)).type == BOOL:
        return RankedSet(outer, term, span)
    elif term.type == INT or find_member(term.type, SetOf):
        among = sets.interval(number(1), term) if term.type == INT else logic.as_kind(term, SetOf)
        if (name := sets.element_name("e", among)).type:
            return RankedSet((*outer, (name, among)), TRUE, span)
    hint = "write a condition, a number, a set that can have elements, or `[x \\in S |-> …]` with one of these"
    raise BadModule("a ranking cannot have this item", span, hint)


def _translate_least(formulas: Formulas, function: Closure) -> Least:
    span = function.expr.span
    if function.op is Op.FUNCTION:
        ([(first, among)], key), ([(second, _)], other) = formulas.bind_names(function), formulas.bind_names(function)
        if first.type:
            order = logic.comparison("<=", formulas.integer(key), formulas.integer(other))
            return Least((first, second), among, order, span)
    raise BadModule("`least` cannot have this item", span, "write a function to numbers: `[x \\in S |-> …]`")
