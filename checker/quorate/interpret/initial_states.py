"""The solutions of the formulas `initially`, by backtracking.

Variables are split into *cells*: the entries of maps and the fields of records. Formulas are split into conjuncts, also
through `forall`. An equation or a membership gives its values to a place. Any other conjunct is tested as soon as the
cells that it reads have values, and only these are enumerated for it.

Native code gets the solutions as a table, and enumerates the variables that no formula reads.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import TypeAlias

from quorate.interpret.closures import Env, Eval
from quorate.interpret.domains import MOST_VALUES, Domains, Value
from quorate.interpret.evaluation_errors import Fault
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analysis import Analysis
from quorate.language.traverse import children, free
from quorate.source import Diagnostic, Span, SpecError
from quorate.support.frozen import frozen

MOST_TRIES = 4 * MOST_VALUES
"""The search ends with an error after it has tried this many values."""

Values: TypeAlias = tuple[Value, ...]
"""A state in which some cells are still None."""

Place: TypeAlias = tuple[int, ...]
"""The number of a variable, then the positions of an entry or field in it."""

Step: TypeAlias = Callable[[Values], Iterable[Values]]


@frozen
class _Conjunct:
    """A formula, with the values of its free names."""

    formula: ir.Expr
    names: Env


@frozen
class _Source:
    """`place == values`, `place in values` or `place subset values`. The right side `reads` only other cells."""

    place: Place
    operator: str
    values: ir.Expr
    reads: set[Place]


@dataclass
class InitialPredicate:
    """The predicate in one world. `start` has the values of all variables except those in `unknown`.

    `clause` and `choices` compile an expression and the domain of a binder.
    """

    domains: Domains
    analysis: Analysis
    clause: Callable[[ir.Expr], Eval]
    choices: Callable[[ir.Binder], Eval]
    start: Values
    unknown: dict[str, int]
    tries: int = 0

    def solutions(self) -> list[Values]:
        """Raises Fault if a formula is undefined, and SpecError (Q0508) if there are too many values to try."""
        spec, start = self.analysis.spec, self.start
        for number in self.unknown.values():
            start = _with(start, (number,), self._blank(spec.variables[number].type))
        cells = {cell for number in self.unknown.values() for cell in self._cells((number,))}
        conjuncts = [part for formula in spec.initially for part in self._split(formula, {})]
        found = list(itertools.islice(self._run(self._plan(conjuncts, set(), cells), start), MOST_VALUES + 1))
        if len(found) > MOST_VALUES:
            raise self._too_many(f"more than {MOST_VALUES:,} states satisfy `initially`")
        return found

    def _run(self, steps: Sequence[Step], start: Values) -> Iterator[Values]:
        path: list[Iterator[Values]] = [iter((start,))]
        while path:
            values = next(path[-1], None)
            if values is None:
                path.pop()
            elif len(path) > len(steps):
                yield values
            else:
                path.append(iter(steps[len(path) - 1](values)))

    def _too_many(self, what: str) -> SpecError:
        hint = "choose smaller sizes, or write equations first: `x == …`, `x in {…}`, `forall n in Node: x[n] == …`"
        message = f"{what}, too many to enumerate"
        return SpecError([Diagnostic("Q0508", message, self.analysis.spec.initially[0].span, hint)])

    # --- conjuncts ----------------------------------------------------------------------------------

    def _split(self, formula: ir.Expr, names: Env, calls: frozenset[str] = frozenset()) -> list[_Conjunct]:
        """The conjuncts in order of evaluation. `calls` are the definitions that are being unfolded."""
        try:
            match formula:
                case ir.And(items=items):
                    return [part for item in items for part in self._split(item, names, calls)]
                case ir.Quantified("forall", binders, where, body) if self._has_fixed_domains(binders):
                    body = body if where is None else ir.Binary("=>", where, body, type=body.type, span=body.span)
                    return [
                        part for inner in self._bindings(binders, names) for part in self._split(body, inner, calls)
                    ]
                case ir.Binary("=>", left, right) if self._is_fixed(left):
                    return self._split(right, names, calls) if self._value(left, names) else []
                case ir.If(condition, then, otherwise) if self._is_fixed(condition):
                    return self._split(then if self._value(condition, names) else otherwise, names, calls)
                case ir.Call(name, arguments) if name not in calls and all(map(self._is_fixed, arguments)):
                    definition = self.analysis.definitions[name]
                    pairs = zip(definition.parameters, arguments, strict=True)
                    inner = {binder.uid: self._value(argument, names) for binder, argument in pairs}
                    return self._split(definition.body, inner, calls | {name})
        except Fault:
            pass  # an earlier conjunct may prevent the evaluation
        return [_Conjunct(formula, names)]

    def _alternatives(self, conjunct: _Conjunct) -> list[_Conjunct] | None:
        """The parts of a disjunction, if they can be solved separately."""
        match conjunct.formula:
            case ir.Or(items=items) if self.analysis.total(conjunct.formula):
                return [_Conjunct(item, conjunct.names) for item in items]
            case ir.Quantified("exists", binders, where, body) if self._has_fixed_domains(binders):
                if self.analysis.total(conjunct.formula):
                    body = body if where is None else ir.And((where, body), type=body.type, span=body.span)
                    return [_Conjunct(body, inner) for inner in self._bindings(binders, conjunct.names)]
        return None

    def _is_fixed(self, expr: ir.Expr) -> bool:
        return self.analysis.reads(expr).isdisjoint(self.unknown)

    def _has_fixed_domains(self, binders: Iterable[ir.Binder]) -> bool:
        return all(binder.domain is None or self._is_fixed(binder.domain) for binder in binders)

    def _value(self, expr: ir.Expr, names: Env) -> Value:
        return self.clause(expr)(self.start, dict(names))

    def _bindings(self, binders: Sequence[ir.Binder], names: Env) -> list[Env]:
        found = [names]
        for b in binders:
            found = [{**each, b.uid: value} for each in found for value in self.choices(b)(self.start, dict(each))]
        return found

    # --- places -------------------------------------------------------------------------------------

    def _parts(self, type_: ty.Type) -> Sequence[ty.Type] | None:
        """The types of the entries or fields that can be chosen one by one. None for a cell."""
        spec = self.analysis.spec
        if isinstance(type_, ty.Map):
            return [type_.value] * len(self.domains.values(type_.key, spec.initially[0].span))
        unions = (record.name for record in spec.records if isinstance(record, ir.UnionDecl))
        if isinstance(type_, ty.Record) and type_.name not in unions:
            return [field for _, field in self.domains.fields(type_)]
        return None

    def _blank(self, type_: ty.Type) -> Value:
        parts = self._parts(type_)
        return None if parts is None else tuple(map(self._blank, parts))

    def _type(self, place: Place) -> ty.Type:
        type_ = self.analysis.spec.variables[place[0]].type
        for position in place[1:]:
            type_ = (self._parts(type_) or ())[position]
        return type_

    def _cells(self, place: Place) -> list[Place]:
        parts = self._parts(self._type(place))
        return [place] if parts is None else [cell for i in range(len(parts)) for cell in self._cells((*place, i))]

    def _place(self, expr: ir.Expr, names: Env) -> Place | None:
        """The part of an unknown variable that the expression denotes, if it is always the same."""
        match expr:
            case ir.Read(name) if name in self.unknown:
                return (self.unknown[name],)
            case ir.FieldOf(operand, field) if (whole := self._place(operand, names)) is not None:
                if self._parts(self._type(whole)) is not None:
                    return (*whole, self.analysis.field_names(operand.type).index(field))
            case ir.At(operand, key) if (whole := self._place(operand, names)) is not None:
                type_ = self._type(whole)
                if isinstance(type_, ty.Map) and self._is_fixed(key) and free(key) <= names.keys():
                    try:
                        position = self.domains.position(type_.key, key.span)(self._value(key, names))
                    except Fault:
                        return None
                    return None if position is None else (*whole, position)
        return None

    def _reads(self, expr: ir.Expr, names: Env) -> set[Place]:
        """The cells on which the value may depend."""
        if (place := self._place(expr, names)) is not None:
            return set(self._cells(place))
        called = self.analysis.definition_reads(expr.name) if isinstance(expr, ir.Call) else frozenset()
        inside = {cell for name in called & self.unknown.keys() for cell in self._cells((self.unknown[name],))}
        return inside.union(*(self._reads(child, names) for child in children(expr)))

    # --- steps --------------------------------------------------------------------------------------

    def _plan(self, conjuncts: Sequence[_Conjunct], known: set[Place], wanted: set[Place]) -> list[Step]:
        """Steps that satisfy the conjuncts, and give values to the `wanted` cells. `known` grows with each step."""
        steps: list[Step] = []
        todo = [(each, self._reads(each.formula, each.names), self.analysis.total(each.formula)) for each in conjuncts]

        def is_ready(conjunct: _Conjunct, reads: set[Place]) -> bool:
            source = self._source(conjunct, known)
            return (reads if source is None else source.reads) <= known

        while todo:
            movable = itertools.takewhile(lambda item: item[2], todo)  # one that may be undefined keeps its position
            position = next((i for i, (each, reads, _) in enumerate(movable) if is_ready(each, reads)), 0)
            conjunct, reads, _ = todo.pop(position)
            steps += self._solving(conjunct, reads, known)
            known |= reads
        return steps + self._enumerating(wanted - known)

    def _solving(self, conjunct: _Conjunct, reads: set[Place], known: set[Place]) -> list[Step]:
        formula, names = conjunct.formula, conjunct.names
        if (source := self._source(conjunct, known)) is not None:
            return [*self._enumerating(source.reads - known), self._taking(source, names, known)]
        if not reads <= known and (alternatives := self._alternatives(conjunct)) is not None:
            plans = [self._plan(self._split(each.formula, each.names), set(known), reads) for each in alternatives]
            return [lambda values: dict.fromkeys(found for plan in plans for found in self._run(plan, values))]
        holds = self.clause(formula)
        return [*self._enumerating(reads - known), lambda values: (values,) if holds(values, dict(names)) else ()]

    def _source(self, conjunct: _Conjunct, known: set[Place]) -> _Source | None:
        """The conjunct as the source of the values of a place that is not known yet, if it is one."""
        formula, names = conjunct.formula, conjunct.names
        if not isinstance(formula, ir.Binary) or formula.operator not in ("==", "in", "subset"):
            return None
        sides = [(formula.left, formula.right), (formula.right, formula.left)][: 1 + (formula.operator == "==")]
        for target, values in sides:
            place, wanted = self._place(target, names), ty.Set(target.type) if formula.operator == "in" else target.type
            quorums = formula.operator == "subset" and isinstance(wanted, ty.Quorum)
            if place is not None and not quorums and ty.erased(wanted) == ty.erased(values.type):
                missing, reads = set(self._cells(place)) - known, self._reads(values, names)
                if missing and missing.isdisjoint(reads):
                    return _Source(place, formula.operator, values, reads)
        return None

    def _taking(self, source: _Source, names: Env, known: set[Place]) -> Step:
        """The step that takes the values of a place from an expression."""
        place, operator, evaluate = source.place, source.operator, self.clause(source.values)
        outside, kept = self.domains.outside(self._type(place)), known.intersection(self._cells(place))

        def candidates(value: Value) -> Iterable[Value]:
            if operator == "==":
                return (value,)
            assert isinstance(source.values.type, ty.Set)
            items = sorted(value, key=self.domains.key(source.values.type.item))
            if operator == "in":
                return items
            return (frozenset(some) for size in range(len(items) + 1) for some in itertools.combinations(items, size))

        def step(values: Values) -> Iterator[Values]:
            for more in self._tried(values, place, candidates(evaluate(values, dict(names)))):
                fits = outside is None or outside(_at(more, place)) is None
                if fits and all(_at(more, cell) == _at(values, cell) for cell in kept):
                    yield more

        return step

    def _enumerating(self, cells: set[Place]) -> list[Step]:
        def each_value(cell: Place, span: Span) -> Step:
            candidates = self.domains.values(self._type(cell), span)
            return lambda values: self._tried(values, cell, candidates)

        return [each_value(cell, self.analysis.spec.variables[cell[0]].span) for cell in sorted(cells)]

    def _tried(self, values: Values, place: Place, candidates: Iterable[Value]) -> Iterator[Values]:
        for candidate in candidates:
            self.tries += 1
            if self.tries > MOST_TRIES:
                raise self._too_many(f"`initially` has more than {MOST_TRIES:,} candidates")
            yield _with(values, place, candidate)


def _at(whole: Value, place: Place) -> Value:
    for position in place:
        whole = whole[position]
    return whole


def _with(whole: Values, place: Place, value: Value) -> Values:
    first = place[0]
    return (*whole[:first], _with(whole[first], place[1:], value) if len(place) > 1 else value, *whole[first + 1 :])
