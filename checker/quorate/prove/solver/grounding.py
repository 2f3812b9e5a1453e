"""Grounding: translates formulas over finite sorts to propositional clauses.

Quantifiers are expanded, and each scalar becomes a choice between concrete elements. Hash-consing and memoisation of
subformulas keep the result small.
"""

import itertools
import sys
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from math import prod
from typing import assert_never

from quorate.language import types as ty
from quorate.prove.logic.choices import Graph, choice_candidates, graph_of, is_representative
from quorate.prove.logic.symbols import BuiltIn, Element, Sort, Uninterpreted
from quorate.prove.logic.terms import (
    BOOL,
    INT,
    TOTALS,
    Choice,
    Name,
    Paths,
    Term,
    compute_arithmetic,
    exists,
    require_closed,
)
from quorate.support.frozen import frozen
from quorate.support.work import PER_SECOND, Meter

YES = 1  # the literal that is always true; literals are DIMACS integers
NO = -1

_MAX_PAIRWISE_ELEMENTS = 8  # the most elements for which clauses cover all pairs
_SUBFORMULA_COST = 3  # units of work


@dataclass
class Circuit:
    """A propositional circuit: hash-consed conjunctions of literals, and clauses that always hold.

    A conjunction gets clauses only when a query depends on it, and only for the direction in which it is used (the
    encoding of Plaisted and Greenbaum). So call `add_defining_clauses` for each literal that a solver assumes or is
    asked about.
    """

    count: int = 1
    nodes: dict[tuple[int, ...], int] = field(default_factory=dict)
    clauses: list[tuple[int, ...]] = field(default_factory=lambda: [(YES,)])
    parts: dict[int, tuple[int, ...]] = field(default_factory=dict)
    defined: set[int] = field(default_factory=set)
    meter: Meter = field(default_factory=lambda: Meter(sys.maxsize))

    def add_defining_clauses(self, literals: Iterable[int]) -> None:
        """Add clauses so that each of the literals implies the formula that it stands for."""
        todo = list(literals)
        while todo:
            x = todo.pop()
            if x not in self.defined and abs(x) in self.parts:
                self.defined.add(x)
                for clause in self._implied_clauses(x):
                    self.clauses.append((-x, *clause))
                    todo += clause

    def _implied_clauses(self, x: int) -> list[list[int]]:
        """The formula of a literal as clauses. A disjunction in a conjunction needs no variable of its own."""
        parts = self.parts
        if x < 0:
            return [[-y for y in parts[-x]]]
        return [[-z for z in parts[-y]] if len(parts[x]) > 2 and -y in parts else [y] for y in parts[x]]

    def new_variable(self) -> int:
        self.count += 1
        return self.count

    def all_of(self, literals: Sequence[int]) -> int:
        """The literal for a conjunction. Raises TooCostly."""
        self.meter.spend(5 + len(literals) // 2)
        if len(literals) == 1:
            return literals[0]
        parts = set(literals)
        parts.discard(YES)
        if NO in parts:
            return NO
        if len(parts) < 2:
            return parts.pop() if parts else YES
        for x in parts:
            if -x in parts:
                return NO
        key = tuple(sorted(parts))
        node = self.nodes.get(key)
        if node is None:
            node = self.nodes[key] = self.new_variable()
            self.parts[node] = key
        return node

    def any_of(self, literals: Sequence[int]) -> int:
        return -self.all_of([-x for x in literals])

    def iff(self, a: int, b: int) -> int:
        return self.all_of([self.any_of([-a, b]), self.any_of([a, -b])])

    def new_one_hot_literals(self, count: int) -> list[int]:
        """Literals of which exactly one is true."""
        if count == 1:
            return [YES]
        if count == 2:
            x = self.new_variable()
            return [x, -x]
        if count > _MAX_PAIRWISE_ELEMENTS:  # split in halves, since the number of clauses below is quadratic
            x, half = self.new_variable(), count // 2
            halves = ((x, self.new_one_hot_literals(half)), (-x, self.new_one_hot_literals(count - half)))
            found = [self.all_of([which, y]) for which, literals in halves for y in literals]
            self.add_defining_clauses([*found, *(-y for y in found)])  # their values are read from models
            return found
        found = [self.new_variable() for _ in range(count)]
        self.clauses.append(tuple(found))
        self.clauses += [(-a, -b) for a, b in itertools.combinations(found, 2)]
        return found


Cases = dict[int, int]  # for each element, the literal that the scalar equals it
_Table = dict[tuple[int | None, ...], int | Cases]  # the results for one term, by the values of its free variables


@frozen
class FiniteScope:
    """The number of elements of each sort, and the integers that symbols can have.

    `slots`: for variables that are sets of messages, the most members that a large one has (see `slots`).
    `rows`: the same for bags and all other sets of a wide type, or 0 for no limit.
    """

    sizes: Mapping[Sort, int]
    integers: Sequence[int]
    slots: Mapping[str, int] = field(default_factory=dict)
    rows: int = 0

    def elements(self, sort: Sort) -> Sequence[int]:
        if isinstance(sort, ty.Bool):
            return range(2)
        return self.integers if isinstance(sort, ty.Int) else range(self.sizes[sort])

    def count_combinations(self, terms: Sequence[Term]) -> int:
        return prod([len(self.elements(x.sort)) for x in terms])

    def is_about_hidden_quorums(self, formula: Term) -> bool:
        """Whether this is a fact about hidden quorums. A scope has none, because it counts the elements of sets."""
        return any(isinstance(v.sort, ty.Quorum) and v.sort not in self.sizes for v in formula.bound)

    def built_in_value(self, symbol: BuiltIn | Element, arguments: Sequence[int]) -> int:
        """The value of a symbol that has the same meaning in all structures of the scope; 0 or 1 for a relation."""
        if isinstance(symbol, Element):
            return symbol.number
        size = self.sizes[symbol.sort]
        match symbol.kind:
            case "zero" | "blank":
                return 0
            case "next":
                return min(size - 1, arguments[0] + 1)
            case "previous":
                return max(0, arguments[0] - 1)
            case "continues":
                return int(arguments[0] < size - 1)
            case "size":
                return size
            case _:
                assert_never(symbol.kind)


def has_wide_variables(variables: Sequence[Term]) -> bool:
    """Whether some of the variables are those of a wide type."""
    return any(v.sort == BOOL for v in variables)


def estimate_ground_size(formula: Term, scope: FiniteScope) -> int:
    """An estimate of the most subformulas after all quantifiers are expanded."""
    memo: dict[Term, int] = {}

    def copies(x: Term) -> int:
        return scope.rows**2 if scope.rows and has_wide_variables(x.bound) else scope.count_combinations(x.bound)

    def results(x: Term) -> int:
        """An estimate of the number of values of a sum, or of its term."""
        if x.op in TOTALS:
            return results(x.args[0]) * copies(x)
        return 2 if x.sort != INT else max([len(scope.integers), *(results(a) for a in x.args if a.quantified)])

    def count(x: Term) -> int:
        if x not in memo:
            inside = 1 + sum(map(count, x.args))
            if isinstance(x.name, Choice):
                inside += count(exists(*choice_candidates(x)))
            if isinstance(x.name, Paths):
                inside += count(x.name.selection.member)
            if x.op == "sum" or (x.op == "count" and len(x.bound) > 1):  # each term is added to each result so far
                inside += results(x) * results(x.args[0])
            memo[x] = inside * copies(x)
        return memo[x]

    return 1 if scope.is_about_hidden_quorums(formula) else count(formula)


class Grounder:
    """Translates formulas for one scope. All formulas share the same symbols."""

    def __init__(self, scope: FiniteScope) -> None:
        self.scope = scope
        self.circuit = Circuit()
        self.meter = self.circuit.meter
        self.truths: dict[tuple[Name, tuple[int, ...]], int] = {}
        self.scalars: dict[tuple[Name, tuple[int, ...], Sort], Cases] = {}
        self.sorts: dict[Name, tuple[Sort, ...]] = {}  # of the arguments of each symbol
        self.memo: dict[Term, tuple[_Table, tuple[Name, ...]]] = {}
        self.paths: dict[tuple[Graph, frozenset[tuple[Name, int]]], list[list[int]]] = {}

    @contextmanager
    def limit_work(self, seconds: float) -> Iterator[None]:
        """A block that raises TooCostly after so much work. What it has grounded stays valid."""
        self.meter.limit = self.meter.spent + int(min(seconds * PER_SECOND, sys.maxsize))
        try:
            yield
        finally:
            self.meter.limit = sys.maxsize

    def ground_closed_formula(self, formula: Term) -> int:
        """The literal that is equivalent to a closed formula."""
        require_closed(formula)
        return YES if self.scope.is_about_hidden_quorums(formula) else self.ground_formula(formula, {})

    def require(self, formula: Term) -> None:
        """Add a clause that the formula holds in every structure."""
        literal = self.ground_closed_formula(formula)
        self.circuit.add_defining_clauses([literal])
        self.circuit.clauses.append((literal,))

    def symbol_variables(self) -> list[int]:
        """The variables that determine the values of all symbols."""
        return sorted({*self.truths.values(), *(abs(x) for cases in self.scalars.values() for x in cases.values())})

    def _memo_entry(self, x: Term, env: dict[Name, int]) -> tuple[_Table, tuple[int | None, ...]]:
        """The known results for a term, and the key of the one for these values."""
        table, names = self.memo.get(x) or self.memo.setdefault(x, ({}, tuple(x.free)))
        return table, tuple(map(env.get, names))

    # --- formulas

    def ground_formula(self, f: Term, env: dict[Name, int]) -> int:
        if f.op == "not":
            return -self.ground_formula(f.args[0], env)
        table, key = self._memo_entry(f, env)
        found = table.get(key)
        if found is None:
            found = table[key] = self._ground_formula_uncached(f, env)
        assert isinstance(found, int)
        return found

    def _ground_formula_uncached(self, f: Term, env: dict[Name, int]) -> int:
        self.meter.spend(_SUBFORMULA_COST)  # also if it is decided without a gate
        c = self.circuit
        match f.op:
            case "var":
                return YES if env[f.name] else NO
            case "true" | "false":
                return YES if f.op == "true" else NO
            case "and":
                return self._ground_junction(f.args, env, 1)
            case "or":
                return -self._ground_junction(f.args, env, -1)
            case "iff":
                return c.iff(self.ground_formula(f.args[0], env), self.ground_formula(f.args[1], env))
            case "eq":
                return self._ground_comparison(f, env, equal=True)
            case "le":
                return self._ground_comparison(f, env, equal=False)
            case "app":
                return self._ground_relation(f, env)
            case "forall":
                return self._expand_quantifier(f.bound, f.args[0], env, 1)
            case "exists":
                return -self._expand_quantifier(f.bound, f.args[0], env, -1)
            case _:
                raise TypeError(f"not a formula: {f.op}")

    def _ground_junction(self, args: tuple[Term, ...], env: dict[Name, int], sign: int) -> int:
        """The conjunction of the arguments, each negated if `sign` is -1. Stops at the first false one."""
        found = []
        for a in args:
            x = sign * self.ground_formula(a, env)
            if x == NO:
                return NO
            if x != YES:
                found.append(x)
        return self.circuit.all_of(found)

    def _expand_quantifier(self, bound: tuple[Term, ...], body: Term, env: dict[Name, int], sign: int) -> int:
        """The conjunction of the body for all values of the variables, each negated if `sign` is -1."""
        found = []
        inner = dict(env)
        names = [v.name for v in bound]
        for values in itertools.product(*(self.scope.elements(v.sort) for v in bound)):
            inner.update(zip(names, values, strict=True))
            x = sign * self.ground_formula(body, inner)
            if x == NO:
                return NO
            if x != YES:
                found.append(x)
        return self.circuit.all_of(found)

    def _ground_comparison(self, f: Term, env: dict[Name, int], equal: bool) -> int:
        left, right = self.ground_scalar(f.args[0], env), self.ground_scalar(f.args[1], env)
        if equal:
            pairs = [[x, right[a]] for a, x in left.items() if a in right]
        elif max(len(left), len(right)) <= _MAX_PAIRWISE_ELEMENTS:
            pairs = [[x, y] for a, x in left.items() for b, y in right.items() if a <= b]
        else:
            pairs = [[x, y] for x, y in self._pair_with_at_least(left, right)]
        return self.circuit.any_of([self.circuit.all_of(pair) for pair in pairs])

    def _pair_with_at_least(self, left: Cases, right: Cases) -> Iterator[tuple[int, int]]:
        """For each element: the literal that the left side equals it, and the one that the right side is no less."""
        greater, rest = NO, sorted(right)
        for a in sorted(left, reverse=True):
            while rest and rest[-1] >= a:
                greater = self.circuit.any_of([greater, right[rest.pop()]])
            yield left[a], greater

    def _ground_relation(self, f: Term, env: dict[Name, int]) -> int:
        found = []
        if isinstance(f.name, Choice):
            return -self._expand_quantifier(*choice_candidates(f), env, -1)
        if isinstance(f.name, Paths):
            paths, ends = self._path_literals(graph_of(f), env), self.argument_combinations(f.args[-2:], env)
            return self.circuit.any_of([self.circuit.all_of([guard, paths[a][b]]) for (a, b), guard in ends])
        if isinstance(f.name, BuiltIn):
            return self.circuit.any_of(
                [y for at, y in self.argument_combinations(f.args, env) if self.scope.built_in_value(f.name, at)]
            )
        self.sorts[f.name] = tuple([a.sort for a in f.args])
        for values, guard in self.argument_combinations(f.args, env):
            key = (f.name, values)
            x = self.truths.get(key)
            if x is None:
                x = self.truths[key] = self.circuit.new_variable()
            found.append(x if guard == YES else self.circuit.all_of([guard, x]))
        return self.circuit.any_of(found)

    def _path_literals(self, graph: Graph, env: dict[Name, int]) -> list[list[int]]:
        """For each two elements, the literal that a path leads from one to the other, by Warshall's algorithm."""
        key = graph, frozenset((name, env[name]) for a in graph.arguments for name in a.free)
        if key not in self.paths:
            c, edges, elements = self.circuit, graph.edges, self.scope.elements(graph.sort)
            x, y = (v.name for v in edges.variables)
            found = [
                [YES if a == b else self.ground_formula(edges.member, env | {x: a, y: b}) for b in elements]
                for a in elements
            ]
            for via, a, b in itertools.product(elements, repeat=3):
                if via not in (a, b):
                    found[a][b] = c.any_of([found[a][b], c.all_of([found[a][via], found[via][b]])])
            self.paths[key] = found
        return self.paths[key]

    # --- scalars

    def ground_scalar(self, x: Term, env: dict[Name, int]) -> Cases:
        if x.op == "var":
            return {env[x.name]: YES}
        if x.op == "int":
            return {x.number: YES}
        if isinstance(x.sort, ty.Bool):
            truth = self.ground_formula(x, env)
            return {1: truth, 0: -truth} if truth not in (YES, NO) else {int(truth == YES): YES}
        table, key = self._memo_entry(x, env)
        found = table.get(key)
        if found is None:
            found = table[key] = self._ground_scalar_uncached(x, env)
        assert isinstance(found, dict)
        return found

    def _ground_scalar_uncached(self, x: Term, env: dict[Name, int]) -> Cases:
        if x.op == "ite":
            condition = self.ground_formula(x.args[0], env)
            if condition in (YES, NO):
                return self.ground_scalar(x.args[1 if condition == YES else 2], env)
            weighted = [
                (condition, self.ground_scalar(x.args[1], env)),
                (-condition, self.ground_scalar(x.args[2], env)),
            ]
            return self._merge_cases((v, [c, y]) for c, cases in weighted for v, y in cases.items())
        if x.op in ("add", "sub", "mul", "div", "mod"):
            left, right = self.ground_scalar(x.args[0], env), self.ground_scalar(x.args[1], env)
            return self._merge_cases(
                (compute_arithmetic(x.op, a, b), [p, q]) for a, p in left.items() for b, q in right.items()
            )
        if x.op in TOTALS:
            return self._ground_total(x, env)
        if x.op != "app":
            raise TypeError(f"not a scalar: {x.op}")
        if isinstance(x.name, Choice):
            return self._ground_choice(x, x.name, env)
        if isinstance(x.name, BuiltIn | Element):
            return self._merge_cases(
                (self.scope.built_in_value(x.name, at), [y]) for at, y in self.argument_combinations(x.args, env)
            )
        self.sorts[x.name] = tuple([a.sort for a in x.args])
        return self._merge_cases(
            (v, [guard, y])
            for values, guard in self.argument_combinations(x.args, env)
            for v, y in self.symbol_cases(x.name, values, x.sort).items()
        )

    def _ground_choice(self, x: Term, choice: Choice, env: dict[Name, int]) -> Cases:
        """The first candidate. If there is none, it is the first element, or a representative outside of the scope."""
        assert choice.variable is not None
        variables, is_candidate = choice_candidates(x)
        names, none_yet = [v.name for v in variables], YES
        cases: list[tuple[int, list[int]]] = []
        for values in itertools.product(*(self.scope.elements(v.sort) for v in variables)):
            here = self.ground_formula(is_candidate, env | dict(zip(names, values, strict=True)))
            cases.append((values[choice.variable], [none_yet, here]))
            none_yet = self.circuit.all_of([none_yet, -here])
        if not is_representative(x):
            cases.append((self.scope.elements(x.sort)[0], [none_yet]))
        return self._merge_cases(iter(cases))

    def _ground_total(self, x: Term, env: dict[Name, int]) -> Cases:
        found, names = {0: YES}, [v.name for v in x.bound]
        for values in itertools.product(*(self.scope.elements(v.sort) for v in x.bound)):
            cases = sorted(self.ground_scalar(x.args[0], env | dict(zip(names, values, strict=True))).items())
            found = self._merge_cases((n + k, [y, z]) for n, y in found.items() for k, z in cases)
        return found

    def _merge_cases(self, pairs: Iterator[tuple[int, list[int]]]) -> Cases:
        found: dict[int, list[int]] = {}
        for value, literals in pairs:
            x = self.circuit.all_of(literals)
            if x != NO:
                found.setdefault(value, []).append(x)
        merged = {value: self.circuit.any_of(xs) for value, xs in found.items()}
        certain = [value for value, x in merged.items() if x == YES]
        return {certain[0]: YES} if certain else merged

    def argument_combinations(
        self, args: tuple[Term, ...], env: dict[Name, int]
    ) -> Iterator[tuple[tuple[int, ...], int]]:
        """All combinations of values of the arguments, each with its condition."""
        cases = [self.ground_scalar(a, env) for a in args]
        if all(len(c) == 1 for c in cases):
            yield tuple([next(iter(c)) for c in cases]), self.circuit.all_of([x for c in cases for x in c.values()])
            return
        for combination in itertools.product(*(c.items() for c in cases)):
            guard = self.circuit.all_of([x for _, x in combination])
            if guard != NO:
                yield tuple([v for v, _ in combination]), guard

    def symbol_cases(self, name: Name, values: tuple[int, ...], sort: Sort) -> Cases:
        """The unknown value of a symbol of the spec for concrete arguments."""
        key = (name, values, sort)
        if key not in self.scalars:
            elements = self.scope.elements(sort)
            if isinstance(name, Uninterpreted) and name.path[-1:] == ("queued",):  # each position must be in the scope
                elements = [*itertools.takewhile(elements.__contains__, itertools.count())]
            self.scalars[key] = dict(zip(elements, self.circuit.new_one_hot_literals(len(elements)), strict=True))
        return self.scalars[key]
