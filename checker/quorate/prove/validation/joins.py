"""The search for values of variables that satisfy a conjunction, in the manner of a database query.

A message with six fields has too many values to try them all. So candidates come from equations and from the rows of
relations where that is possible, and each conjunct is tested as soon as its variables have values.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache
from operator import itemgetter
from typing import Protocol

from quorate.language import types as ty
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import CollectionSort, Uninterpreted
from quorate.prove.logic.terms import Name, Term
from quorate.prove.validation.interpretation import Interpretation, Table

type Values = dict[int, int]
"""The values of variables, by slot."""

type Code = Callable[[Values], int]

type Literal = tuple[Term, bool]
"""A formula, and the truth value that it must have."""

type _Unbound = Mapping[Name, Term]

_MAX_SPLITS = 4  # of disjunctions, one inside the other
_MAX_INTEGERS = 200  # between two bounds; of more, some are tried
_PLANNING_COST, _ITERATION_COST = 25, 2  # units of work


class TermCompiler(Protocol):
    """What a search needs of the evaluator of terms."""

    interpretation: Interpretation
    is_exact: bool

    def compile_term(self, x: Term) -> Code: ...
    def variable_slot(self, variable: Term) -> int: ...
    def relation_table(self, application: Term) -> Table | None: ...


def stop_at_first(_: Values) -> int:
    """The continuation that ends a search at its first solution."""
    return True


def compile_search(
    compiler: TermCompiler, variables: Sequence[Term], literal: Literal, then: Code = stop_at_first
) -> Code:
    """Code that calls `then` for solutions until it returns true, and says whether it did. A solution may repeat."""
    planner = _JoinPlanner(compiler, then)
    unbound = {v.name: v for v in variables}
    run = _compile_lazily(
        lambda: planner.compile_join(unbound, _flatten_literal(literal, "and"), frozenset(unbound) | literal[0].free, 0)
    )
    return lambda values: run(values.copy())


class _JoinPlanner:
    def __init__(self, compiler: TermCompiler, then: Code) -> None:
        self.compiler, self.then, self.spend = compiler, then, compiler.interpretation.meter.spend

    def compile_join(self, unbound: _Unbound, parts: Sequence[Literal], taken: frozenset[Name], splits: int) -> Code:
        """The code for the remaining variables and conjuncts. `taken` are the names of all variables in scope."""
        self.spend(_PLANNING_COST + 2 * len(parts))
        ready = sorted((p for p in parts if p[0].free.isdisjoint(unbound)), key=lambda p: p[0].quantified)
        parts = [p for p in parts if not p[0].free.isdisjoint(unbound)]
        if self.then is stop_at_first:  # sorts are not empty
            unbound = {name: v for name, v in unbound.items() if any(name in f.free for f, _ in parts)}
        inner = self.compile_best_binding(unbound, parts, taken, splits) if unbound else self.then
        for f, sign in reversed(ready):
            inner = _guard_with_test(self.compiler.compile_term(f), sign, inner)
        return inner

    def compile_best_binding(
        self, unbound: _Unbound, parts: Sequence[Literal], taken: frozenset[Name], splits: int
    ) -> Code:
        """The code that binds some of the variables in the best way, and goes on."""

        def rest(names: Iterable[Name], *used: Literal | None) -> Code:
            left = {name: v for name, v in unbound.items() if name not in names}
            return self.compile_join(left, [p for p in parts if p not in used], taken, splits)

        solved = {
            v: (x, p) for p in reversed(parts) for v, x in _unbound_equations(p, unbound) if x.free.isdisjoint(unbound)
        }
        if solved:
            inner = rest([v.name for v in solved], *(part for _, part in solved.values()))
            for v, (value, _) in solved.items():
                inner = _bind_slot(self.compiler.variable_slot(v), self.compiler.compile_term(value), inner)
            return inner
        atoms = [p for p in parts if p[1] and self.variable_columns(p[0], unbound)]
        if atoms:
            best = max(atoms, key=lambda p: len(p[0].args))
            columns = self.variable_columns(best[0], unbound)
            is_used_up = all(i in columns.values() or a.free.isdisjoint(unbound) for i, a in enumerate(best[0].args))
            return self.compile_row_loop(best[0], unbound, rest(columns, best if is_used_up else None))
        finite = [v for v in unbound.values() if not isinstance(v.sort, ty.Int | CollectionSort)]
        if splits < _MAX_SPLITS and (len(unbound) > 2 or len(finite) < len(unbound)):
            widest_first = sorted(parts, key=lambda p: -len(unbound.keys() & p[0].free))
            for part in (p for p in widest_first if self.has_candidates(p, unbound)):
                if code := self.compile_case_split(part, unbound, [p for p in parts if p is not part], taken, splits):
                    return code
        limits = {name: _integer_bounds(v, parts, unbound) for name, v in unbound.items() if v.sort == t.INT}
        choices = finite or [v for v in unbound.values() if limits.get(v.name)] or [*unbound.values()]
        v = min(
            choices, key=lambda v: min((len(unbound.keys() & f.free) for f, _ in parts if v.name in f.free), default=9)
        )
        return self.compile_element_loop(v, limits.get(v.name), rest([v.name]))

    def variable_columns(self, f: Term, unbound: _Unbound) -> dict[Name, int]:
        """The variables that are arguments of a relation, with their positions."""
        if f.op != "app" or self.compiler.relation_table(f) is None:
            return {}
        if (
            isinstance(f.name, Uninterpreted)
            and isinstance(f.name.owner, CollectionSort)
            and f.args[0].free & unbound.keys()
        ):
            return {}  # the table has the contents of only those objects that are listed
        return {a.name: i for i, a in enumerate(f.args) if a.op == "var" and a.name in unbound}

    def has_candidates(self, literal: Literal, unbound: _Unbound) -> bool:
        """Whether each way to satisfy the literal restricts a variable to a few values, or mentions no variable."""
        f, sign = literal
        if f.free.isdisjoint(unbound):
            return False
        if f.op in ("exists", "forall"):
            return (f.op == "exists") == sign and self.has_candidates((f.args[0], sign), unbound)
        if f.op == "le":
            return any(a.op == "var" and a.sort == t.INT and a.name in unbound for a in f.args)
        if len(conjuncts := _flatten_literal(literal, "and")) > 1 or f.op == "not":
            return any(self.has_candidates(each, unbound) for each in conjuncts)
        if len(cases := _satisfying_cases(literal)) > 1:
            open_ = [case for case in cases if not all(g.free.isdisjoint(unbound) for g, _ in case)]
            return all(any(self.has_candidates(each, unbound) for each in case) for case in open_)
        return any(_unbound_equations(literal, unbound)) or (sign and bool(self.variable_columns(f, unbound)))

    def compile_case_split(
        self, part: Literal, unbound: _Unbound, others: Sequence[Literal], taken: frozenset[Name], splits: int
    ) -> Code | None:
        """The code that searches in each case of a disjunction, or for the variables of an inner quantifier too."""
        f, sign = part
        if f.bound:
            more = {v.name: v for v in f.bound}
            if not taken.isdisjoint(more):
                return None
            return self.compile_join(
                {**unbound, **more}, [*_flatten_literal((f.args[0], sign), "and"), *others], taken | {*more}, splits
            )
        if len(cases := _satisfying_cases(part)) < 2:
            return None

        def case(literals: Sequence[Literal]) -> Code:
            return _compile_lazily(lambda: self.compile_join(unbound, [*literals, *others], taken, splits + 1))

        return any_of([*map(case, cases)])

    def compile_row_loop(self, f: Term, unbound: _Unbound, then: Code) -> Code:
        """A loop over the rows of a relation that agree with the known arguments."""
        compiler, spend, table = self.compiler, self.spend, self.compiler.relation_table(f)
        assert table is not None
        slots = [(compiler.variable_slot(f.args[i]), i) for i in self.variable_columns(f, unbound).values()]
        known = {i: compiler.compile_term(a) for i, a in enumerate(f.args) if a.free.isdisjoint(unbound)}
        codes, key = [*known.values()], itemgetter(*known) if known else None

        def run(values: Values) -> int:
            if key is None or not table:
                rows = [*table]
            else:
                wanted = codes[0](values) if len(codes) == 1 else tuple([code(values) for code in codes])
                rows = [row for row in table if key(row) == wanted]
            spend(2 + len(table) // 8 + _ITERATION_COST * len(rows))
            for row in rows:
                for slot, i in slots:
                    values[slot] = row[i]
                if then(values):
                    return True
            return False

        return run

    def compile_element_loop(self, v: Term, limits: tuple[Term, Term] | None, then: Code) -> Code:
        """A loop over the elements of a sort, or over the integers between two limits."""
        compiler, spend, slot, sort = self.compiler, self.spend, self.compiler.variable_slot(v), v.sort
        elements, ends = compiler.interpretation.elements, limits and [*map(compiler.compile_term, limits)]

        def between(values: Values) -> tuple[Sequence[int], bool]:
            assert ends
            low, high = ends[0](values), ends[1](values)
            if high - low < _MAX_INTEGERS:
                return range(low, high + 1), True
            return [low, low + 1, high - 1, high, *elements(sort)[0]], False

        def run(values: Values) -> int:
            candidates, are_all = between(values) if ends else elements(sort)
            spend(2 + _ITERATION_COST * len(candidates))
            for values[slot] in candidates:
                if then(values):
                    return True
            if not are_all:
                compiler.is_exact = False
            return False

        return run


def _flatten_literal(literal: Literal, op: str) -> list[Literal]:
    """The conjuncts or the disjuncts of a literal."""
    f, sign = literal
    if f.op == "not":
        return _flatten_literal((f.args[0], not sign), op)
    if f.op in ("and", "or") and (f.op == op) == sign:
        return [part for each in f.args for part in _flatten_literal((each, sign), op)]
    return [literal]


def _satisfying_cases(literal: Literal) -> list[list[Literal]]:
    """The ways in which a literal can be satisfied, each as a conjunction."""
    f, sign = literal
    if f.op == "iff":
        return [
            [*_flatten_literal((f.args[0], a), "and"), *_flatten_literal((f.args[1], a == sign), "and")]
            for a in (True, False)
        ]
    return [_flatten_literal(case, "and") for case in _flatten_literal(literal, "or")]


def _unbound_equations(literal: Literal, unbound: _Unbound) -> Iterator[tuple[Term, Term]]:
    return ((v, value) for v, value in t.variable_equations(*literal) if v.name in unbound)


def _integer_bounds(v: Term, parts: Sequence[Literal], unbound: _Unbound) -> tuple[Term, Term] | None:
    """Known terms that an integer is between."""
    limits: dict[bool, Term] = {}
    for f, sign in parts:
        for side in (0, 1) if f.op == "le" else ():
            if f.args[side] == v and f.args[1 - side].free.isdisjoint(unbound):
                limits[(side == 0) == sign] = f.args[1 - side]
    return (limits[False], limits[True]) if len(limits) == 2 else None


def _compile_lazily(make: Callable[[], Code]) -> Code:
    made = cache(make)
    return lambda values: made()(values)


def _guard_with_test(test: Code, sign: bool, then: Code) -> Code:
    if then is stop_at_first:
        return test if sign else lambda values: not test(values)
    if sign:
        return lambda values: test(values) and then(values)
    return lambda values: not test(values) and then(values)


def _bind_slot(slot: int, value: Code, then: Code) -> Code:
    def run(values: Values) -> int:
        values[slot] = value(values)
        return then(values)

    return run


def any_of(codes: Sequence[Code]) -> Code:
    """The disjunction of the codes."""

    def run(values: Values) -> int:
        for code in codes:  # noqa: SIM110 (half the time of `any`)
            if code(values):
                return True
        return False

    return run
