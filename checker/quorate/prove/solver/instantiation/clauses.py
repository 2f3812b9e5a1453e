"""Universal clauses, prepared for `matching`: an order of the variables in which literals can be tested early."""

from collections.abc import Iterator, Sequence

from quorate.prove.solver.instantiation.expressions import Expression, ExpressionTable, subexpressions
from quorate.support.frozen import frozen, frozen_by_identity


@frozen
class Join:
    """More `variables` get values, and then the `literals` have all of theirs.

    The values come from the relevant entries of an application, the `source`, or else from the variables' sorts.
    """

    variables: tuple[Expression, ...]
    source: Expression | None
    literals: tuple[Expression, ...]


@frozen_by_identity
class Clause:
    """The assertion with this `number`, with `arguments` for its variables. These mention only the `variables`.

    `reads`: the applications of declared symbols.
    """

    number: int
    arguments: tuple[Expression, ...]
    variables: tuple[Expression, ...]
    body: Expression
    joins: tuple[Join, ...]
    reads: tuple[Expression, ...]


def prepare_clause(
    number: int,
    variables: Sequence[Expression],
    body: Expression,
    triggers: Sequence[Expression],
    pool: ExpressionTable,
) -> Clause:
    """The clause for a formula. A variable to which a premise gives a value is replaced by that value."""
    literals, arguments = list(body.args if body.head == "or" else [body]), tuple(variables)
    while not triggers and (found := next(_variable_definitions(literals), None)):
        premise, values = found
        literals = [pool.substitute(x, values) for x in literals if x is not premise]
        arguments = tuple(pool.substitute(x, values) for x in arguments)
    sources = [*triggers, *(x for x in _premises(literals) if x.declared)]
    left = [v for v in variables if v in arguments]
    cheapest = sorted(literals, key=_count_new_terms)
    joins = tuple(_plan_joins(left, sources, cheapest))
    reads = tuple(x for x in subexpressions([*sources, *literals]) if x.declared)
    body = pool.apply("or", tuple(cheapest))
    return Clause(number, arguments, tuple(v for join in joins for v in join.variables), body, joins, reads)


def _premises(literals: Sequence[Expression]) -> list[Expression]:
    return [x.args[0] for x in literals if x.head == "not"]


def _variable_definitions(literals: Sequence[Expression]) -> Iterator[tuple[Expression, dict[Expression, Expression]]]:
    for x in literals:
        if x.head == "not" and x.args[0].head == "=":
            a, b = x.args[0].args
            yield from ((x, {v: value}) for v, value in ((a, b), (b, a)) if v in v.free and v not in value.free)


def _count_new_terms(literal: Expression) -> int:
    """The number of terms that an instance may add. The first true literal is the relevant one."""
    return sum(x.declared and bool(x.free) for x in subexpressions([literal])) - (literal.head == "not")


def _plan_joins(
    variables: Sequence[Expression], sources: Sequence[Expression], literals: Sequence[Expression]
) -> Iterator[Join]:
    left = set(variables)
    if ground := tuple(x for x in literals if not x.free):
        yield Join((), None, ground)
    while left:
        literals = [x for x in literals if x.free & left]
        usable = (x for x in sources if x.free & left and all(a in left or not a.free & left for a in x.args))
        source = max(usable, key=lambda x: len(x.args), default=None)
        if source is None:
            new = [max((v for v in variables if v in left), key=lambda v: sum(x.free & left == {v} for x in literals))]
        else:
            new = [v for v in variables if v in left and v in source.args]
        left.difference_update(new)
        yield Join(tuple(new), source, tuple(x for x in literals if not x.free & left))
