"""An evaluator of the terms of the logic in an interpretation. It shares no code with the solvers or the grounder."""

import operator
from collections.abc import Callable, Sequence
from operator import itemgetter
from typing import assert_never

from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import BuiltIn, CountingSymbol, Element, FoldedDefinition, Membership, Uninterpreted
from quorate.prove.logic.terms import Choice, Name, Paths, Selection, Symbol, Term
from quorate.prove.validation.interpretation import Interpretation, Row, Table
from quorate.prove.validation.joins import Code, Values, any_of, compile_search

ABSENT = -1
"""The element for a set, map or sequence that occurs nowhere in the interpretation. No table has a row with it."""

_COMPILE_COST = 5  # units of work for a term

_OPERATIONS: dict[str, Callable[[int, int], int]] = {
    "iff": operator.eq,
    "eq": operator.eq,
    "le": operator.le,
    "add": operator.add,
    "sub": operator.sub,
    "mul": operator.mul,
    "div": lambda a, b: (a // b if b > 0 else -(a // -b)) if b else 0,
    "mod": lambda a, b: a % abs(b) if b else 0,
}


class TermEvaluator:
    """Compiles terms to closures, which stay valid when the interpretation changes.

    A quantifier may range over all integers, or over all sets of them. Then only some values are tried, and `is_exact`
    becomes false. `sizes` has the count that each unknown size stands for, and the variables that are its arguments.
    """

    def __init__(self, interpretation: Interpretation) -> None:
        self.interpretation, self.is_exact = interpretation, True
        self.sizes: dict[Symbol, tuple[Term, tuple[Term, ...]]] = {}
        self._codes: dict[Term, Code] = {}
        self._slots: dict[Name, int] = {}
        self._selections: dict[Selection, Callable[[Row], Row | None]] = {}
        self._chosen: dict[tuple[int, Row, int], Row | None] = {}
        self._reached: dict[tuple[Selection, Row], list[int]] = {}

    def value(self, x: Term) -> int:
        """The value of a closed term; for a formula, true or false. Sets `is_exact`. Raises TooCostly."""
        code, self.is_exact = self.compile_term(x), True
        self._chosen.clear()
        self._reached.clear()
        return code({})

    def variable_slot(self, variable: Term) -> int:
        return self._slots.setdefault(variable.name, len(self._slots))

    def relation_table(self, application: Term) -> Table | None:
        """The table of a relation, if it has all true rows."""
        match application.name:
            case Uninterpreted(owner=FoldedDefinition()):
                return None
            case Uninterpreted() | Membership() | CountingSymbol(kind="passes" | "level") if application.sort == t.BOOL:
                return self.interpretation.tables[application.symbol]
            case _:
                return None

    def compile_term(self, x: Term) -> Code:
        code = self._codes.get(x)
        if code is None:
            self.interpretation.meter.spend(_COMPILE_COST)
            code = self._codes[x] = self._compile_uncached(x)
        return code

    def _compile_uncached(self, x: Term) -> Code:
        match x.op:
            case "var":
                return itemgetter(self.variable_slot(x))
            case "app":
                return self._compile_application(x)
            case "int" | "true" | "false":
                return _constant_code(x.number if x.op == "int" else x.op == "true")
            case "not":
                inner = self.compile_term(x.args[0])
                return lambda values: not inner(values)
            case "and":
                return _all_of([*map(self.compile_term, x.args)])
            case "or":
                return any_of([*map(self.compile_term, x.args)])
            case "ite":
                test, yes, no = map(self.compile_term, x.args)
                return lambda values: yes(values) if test(values) else no(values)
            case "iff" | "eq" | "le" | "add" | "sub" | "mul" | "div" | "mod":
                operation, (left, right) = _OPERATIONS[x.op], map(self.compile_term, x.args)
                return lambda values: operation(left(values), right(values))
            case "exists":
                return compile_search(self, x.bound, (x.args[0], True))
            case "forall":
                fails = compile_search(self, x.bound, (x.args[0], False))
                return lambda values: not fails(values)
            case "count":
                solutions = self._compile_solution_set(x.bound, x.args[0])
                return lambda values: len(solutions(values))
            case "sum":
                return self._compile_sum(x.bound, x.args[0])
            case _:
                assert_never(x.op)

    def _compile_sum(self, variables: Sequence[Term], term: Term) -> Code:
        is_filtered = term.op == "ite" and term.args[2] == t.integer(0)
        solutions = self._compile_solution_set(variables, term.args[0] if is_filtered else t.TRUE)
        slots, code = [*map(self.variable_slot, variables)], self.compile_term(term)
        return lambda values: sum(code(values | dict(zip(slots, row, strict=True))) for row in solutions(values))

    def _compile_solution_set(self, variables: Sequence[Term], formula: Term) -> Callable[[Values], set[Row]]:
        rows, row = set[Row](), self._compile_arguments(variables)
        run = compile_search(self, variables, (formula, True), lambda values: bool(rows.add(row(values))))  # type: ignore[func-returns-value]

        def solutions(values: Values) -> set[Row]:
            rows.clear()
            run(values)
            return rows

        return solutions

    def _compile_arguments(self, arguments: Sequence[Term]) -> Callable[[Values], Row]:
        if len(arguments) > 1 and all(a.op == "var" for a in arguments):
            return itemgetter(*map(self.variable_slot, arguments))
        codes = [*map(self.compile_term, arguments)]
        if len(codes) == 1:
            only = codes[0]
            return lambda values: (only(values),)
        return lambda values: tuple([code(values) for code in codes])

    # --- symbols

    def _compile_application(self, x: Term) -> Code:
        row, symbol, interpretation = self._compile_arguments(x.args), x.symbol, self.interpretation
        match symbol:
            case Element(number):
                return _constant_code(number)
            case BuiltIn():
                return self._compile_built_in(symbol, row)
            case Choice():
                return self._compile_choice(symbol, row)
            case Paths(selection):
                return self._compile_path_test(selection, row)
            case CountingSymbol(kind="size"):
                count, variables = self.sizes[symbol]
                size, slots = self.compile_term(count), [*map(self.variable_slot, variables)]
                return lambda values: size(dict(zip(slots, row(values), strict=True)))
            case Uninterpreted(owner=FoldedDefinition()):
                return lambda values: interpretation.folded_entry(symbol, row(values))
            case Uninterpreted() | Membership() | CountingSymbol(kind="passes" | "level"):
                table = interpretation.tables[symbol]
                if x.sort == t.BOOL:
                    return lambda values: row(values) in table
                return lambda values: table.get(row(values), 0)
            case _:
                raise TypeError(f"{symbol} has no meaning in a state")

    def _compile_built_in(self, symbol: BuiltIn, row: Callable[[Values], Row]) -> Code:
        sizes, sort = self.interpretation.sizes, symbol.sort
        match symbol.kind:
            case "zero" | "blank":
                return _constant_code(0)
            case "size":
                return lambda _: sizes[sort]
            case "next":
                return lambda values: min(row(values)[0] + 1, sizes[sort] - 1)
            case "previous":
                return lambda values: max(row(values)[0] - 1, 0)
            case "continues":
                return lambda values: row(values)[0] + 1 < sizes[sort]
            case _:
                assert_never(symbol.kind)

    def _compile_choice(self, symbol: Choice, row: Callable[[Values], Row]) -> Code:
        s, variable, known = symbol.selection, symbol.variable, self._chosen
        choose = self._selections.get(s) or self._selections.setdefault(s, self._compile_selection(s))
        default, sort = ABSENT if s.rank is None else 0, s.variables[0].sort if s.variables else t.BOOL
        objects = self.interpretation.objects

        def value(values: Values) -> int:
            key = id(choose), row(values), len(objects.get(sort, ()))  # more may be listed at any time
            chosen = known[key] if key in known else known.setdefault(key, choose(key[1]))
            if variable is None:
                return chosen is not None
            return default if chosen is None else chosen[variable]

        return value

    def _compile_path_test(self, s: Selection, row: Callable[[Values], Row]) -> Code:
        (source, target), known = s.variables, self._reached
        slots, successors = (
            [*map(self.variable_slot, (*s.parameters, source))],
            self._compile_solution_set((target,), s.member),
        )

        def has_path(values: Values) -> int:
            *arguments, start, end = row(values)
            if (key := (s, (*arguments, start))) not in known:
                found = [start]
                for here in found:
                    following = successors(dict(zip(slots, (*arguments, here), strict=True)))
                    found += [x for (x,) in following if x not in found]
                known[key] = found
            return end in known[key]

        return has_path

    def _compile_selection(self, s: Selection) -> Callable[[Row], Row | None]:
        """The function from arguments to the chosen values, or to None if there is no member."""
        parameters, slots = [*map(self.variable_slot, s.parameters)], [*map(self.variable_slot, s.variables)]
        members = self._compile_solution_set(s.variables, s.member)
        present, key = map(self.compile_term, (t.FALSE, t.FALSE) if s.rank is None else (s.rank.present, s.rank.key))
        extreme = min if s.rank is not None and s.rank.kind == "min" else max

        def choose(arguments: Row) -> Row | None:
            values = dict(zip(parameters, arguments, strict=True))

            def rank(member: Row) -> tuple[int, int]:
                values.update(zip(slots, member, strict=True))
                return (1, key(values)) if present(values) else (0, 0)

            if s.rank is None:
                return self._find_representative(s, values)
            return extreme(sorted(members(values)), key=rank, default=None)

        return choose

    def _find_representative(self, s: Selection, values: Values) -> Row | None:
        """The object with the contents that the selection asks for. Only one that occurs can make a difference."""
        (variable,), interpretation = s.variables, self.interpretation
        slot = self.variable_slot(variable)
        is_it = self.compile_term(s.member)
        count = interpretation.object_count(variable.sort)
        interpretation.meter.spend(2 + 2 * count)
        for values[slot] in range(count):
            if is_it(values):
                return (values[slot],)
        return None


def _constant_code(value: int) -> Code:
    return lambda _: value


def _all_of(codes: Sequence[Code]) -> Code:
    def run(values: Values) -> int:
        for code in codes:  # noqa: SIM110 (half the time of `all`)
            if not code(values):
                return False
        return True

    return run
