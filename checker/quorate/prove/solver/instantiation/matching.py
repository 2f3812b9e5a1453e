"""Finds instances of a clause that are false in a model, by joins over its tables.

Expressions are evaluated for many rows at once, so that the loops run in C.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import compress, islice, product, repeat
from operator import not_

from quorate.prove.solver.instantiation.clauses import Clause, Join
from quorate.prove.solver.instantiation.expressions import Expression
from quorate.prove.solver.instantiation.model import PartialModel, Point
from quorate.prove.solver.instantiation.operators import apply_to_rows
from quorate.support.frozen import frozen
from quorate.support.work import Meter

_BATCH_ROWS = 500  # rows that are evaluated at once
_MAX_FOUND_VIOLATIONS, _MAX_COMPARED_VIOLATIONS = (
    200,
    40,
)  # violations after which the search ends, and those of them that get terms
_COLUMN_COST, _JOIN_COST, _VIOLATION_COST = 15, 100, 60  # solver steps that take as long; one row of a column takes one


@frozen
class Violation:
    """Terms for the variables of a clause. `new_terms`: the terms of the instance that the model has no entry for."""

    terms: tuple[Expression, ...]
    generation: int
    new_terms: int


def find_violated_instances(clause: Clause, model: PartialModel, meter: Meter) -> list[Violation]:
    """Some false instances, if there are any. Those with few new terms and old arguments are first."""
    elements = [model.elements[v.sort] for v in clause.variables]

    def generations(row: Point) -> list[int]:
        return [terms[value].generation for terms, value in zip(elements, row, strict=True)]

    false = islice(_Rows(model, (), [()], meter).find_falsifying_rows(clause.joins), _MAX_FOUND_VIOLATIONS)
    if not (oldest := sorted(false, key=lambda row: sum(generations(row)))[:_MAX_COMPARED_VIOLATIONS]):
        return []
    meter.spend(_VIOLATION_COST * len(oldest))
    rows, found = _Rows(model, clause.variables, oldest, meter), []
    entries = [(x, list(map(model.terms[x.head].get, rows.argument_tuples(x.args)))) for x in reversed(clause.reads)]
    for i, row in enumerate(oldest):
        terms, new = {v: each[value] for v, each, value in zip(clause.variables, elements, row, strict=True)}, 0
        for x, existing in entries:
            if term := existing[i]:  # with its arguments, the instance needs no equality that only this model has
                terms.update(zip(x.args, term.args, strict=True))
            else:
                new += x.sort != "Bool"
        found.append(Violation(tuple([terms[v] for v in clause.variables]), max(generations(row)), new))
    return sorted(found, key=lambda x: (x.new_terms, sum(term.generation for term in x.terms)))


class _Rows:
    """Some rows of values for variables, and the values of expressions in them."""

    def __init__(self, model: PartialModel, variables: Sequence[Expression], rows: list[Point], meter: Meter) -> None:
        self.model, self.variables, self.rows, self.meter = model, variables, rows, meter
        self.columns: dict[Expression, Sequence[int]] = dict(zip(variables, zip(*rows, strict=True), strict=False))

    def argument_tuples(self, args: Sequence[Expression]) -> Iterator[Point]:
        return zip(*map(self.evaluate_column, args), strict=True) if args else repeat((), len(self.rows))

    def evaluate_column(self, x: Expression) -> Sequence[int]:
        if x not in self.columns:
            self.meter.spend(_COLUMN_COST + len(self.rows))
            if x.declared:
                table, default = self.model.tables[x.head], self.model.defaults[x.sort]
                self.columns[x] = list(map(table.get, self.argument_tuples(x.args), repeat(default)))
            else:
                self.columns[x] = apply_to_rows(x.head, self.argument_tuples(x.args))
        return self.columns[x]

    def find_falsifying_rows(self, joins: Sequence[Join]) -> Iterator[Point]:
        """The extensions of the rows in which all literals of the joins are false."""
        if not joins:
            yield from self.rows
            return
        variables, extended = (*self.variables, *joins[0].variables), self._extend_rows(joins[0])
        while batch := list(islice(extended, _BATCH_ROWS)):
            self.meter.spend(_JOIN_COST + len(batch))
            rows = _Rows(self.model, variables, batch, self.meter)
            for literal in joins[0].literals:
                if not (batch := list(compress(batch, map(not_, rows.evaluate_column(literal))))):
                    break
                if len(batch) < len(rows.rows):
                    rows = _Rows(self.model, variables, batch, self.meter)
            else:
                yield from rows.find_falsifying_rows(joins[1:])

    def _extend_rows(self, join: Join) -> Iterator[Point]:
        if (source := join.source) is None:
            every = list(product(*(self.model.elements[v.sort] for v in join.variables)))
            return (row + values for row in self.rows for values in every)
        known = [i for i, a in enumerate(source.args) if a not in join.variables]
        new = [source.args.index(v) for v in join.variables]
        index: dict[Point, list[Point]] = defaultdict(list)
        for point, value in self.model.tables[source.head].items():
            if value or source.sort != "Bool":
                index[tuple([point[i] for i in known])].append(tuple([point[i] for i in new]))
        keys = self.argument_tuples([source.args[i] for i in known])
        return (row + values for row, key in zip(self.rows, keys, strict=True) for values in index[key])
