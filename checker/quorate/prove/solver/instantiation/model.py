"""The relevant part of a model of ground formulas: the terms whose values make the formulas true."""

from collections import defaultdict
from collections.abc import Sequence
from functools import cached_property

import z3  # type: ignore[import-untyped]

from quorate.prove.solver.instantiation.expressions import Expression
from quorate.prove.solver.instantiation.ground import GroundSolver
from quorate.prove.solver.instantiation.operators import operator_evaluator

Point = tuple[int, ...]


class ModelReader:
    """Reads values from the models of a solver, through the C interface, because Python's objects take longer."""

    def __init__(self, ground: GroundSolver) -> None:
        self.ground, self.context = ground, ground.context.ref()
        self.terms: dict[Expression, z3.AstRef] = {}
        self.values: dict[int, tuple[int, z3.AstRef]] = {}
        self.symbols: dict[str, z3.FuncDeclRef] = {}
        self.result = (z3.Ast * 1)()

    def value(self, model: z3.ModelRef, x: Expression) -> int:
        """The value of a ground term. Elements of sorts and enums are numbered as they appear."""
        z3.Z3_model_eval(self.context, model.model, self._to_z3_term(x).ast, True, self.result)
        found = self.result[0]
        if found.value not in self.values:
            kept = z3.AstRef(z3.Ast(found.value), self.ground.context)
            if x.sort == "Bool":
                number = int(z3.Z3_get_bool_value(self.context, found) == z3.Z3_L_TRUE)
            elif x.sort == "Int" or x.sort in self.ground.comparisons.values():
                number = int(z3.Z3_get_numeral_string(self.context, found))
            else:
                number = len(self.values)
            self.values[found.value] = number, kept
        return self.values[found.value][0]

    def _to_z3_term(self, x: Expression) -> z3.AstRef:
        if x not in self.terms:
            if x.declared and x.head in self.symbols:
                args = (z3.Ast * len(x.args))(*(self._to_z3_term(a).ast for a in x.args))
                made = z3.Z3_mk_app(self.context, self.symbols[x.head].ast, len(args), args)
                self.terms[x] = z3.AstRef(made, self.ground.context)
            else:
                self.terms[x] = self.ground.parser.from_string(f"(assert (= {x} {x}))")[0].arg(0)
                self.symbols[x.head] = self.terms[x].decl()
        return self.terms[x]


class PartialModel:
    """`tables`: the relevant values of each symbol. `terms`: the oldest term for each of these entries.

    `elements`: the relevant values of each sort, each with its oldest term. `completions` counts work.
    """

    def __init__(self, reader: ModelReader) -> None:
        self.reader, self.model = reader, reader.ground.solver.model()
        self.values: dict[Expression, int] = {}
        self.completions = 0
        self.read: dict[tuple[str, Point], int] = {}
        self.relevant: set[Expression] = set()
        self.tables: dict[str, dict[Point, int]] = defaultdict(dict)
        self.terms: dict[str, dict[Point, Expression]] = defaultdict(dict)
        self.elements: dict[str, dict[int, Expression]] = defaultdict(dict)

    @cached_property
    def defaults(self) -> dict[str, int]:
        """The value of each sort outside of the tables: false, the least element of an order, or the first one.

        Most variables start with these values, so they violate few lemmas.
        """
        orders = self.reader.ground.comparisons.values()
        return {sort: min(values) if sort in orders else next(iter(values)) for sort, values in self.elements.items()}

    def value(self, x: Expression) -> int:
        """The value of a ground term in the whole model."""
        found = self.values.get(x)
        if found is None:
            if not x.declared:
                found = operator_evaluator(x.head)(map(self.value, x.args))
            elif (found := self.read.get(key := (x.head, tuple(map(self.value, x.args))))) is None:
                found = self.read[key] = self.reader.value(self.model, x)
            self.values[x] = found
        return found

    def mark_relevant(self, x: Expression) -> None:
        """Make a ground term relevant, with the parts that determine its value."""
        if x in self.relevant:
            return
        self.relevant.add(x)
        for reason in self._deciding_arguments(x):
            self.mark_relevant(reason)
        if x.declared:
            point, terms = tuple(map(self.value, x.args)), self.terms[x.head]
            if point not in terms or x.generation < terms[point].generation:
                terms[point], self.tables[x.head][point] = x, self.value(x)
        if x.head != "ite" and (x.sort != "Bool" or x.head in ("true", "false")):
            value, elements = self.value(x), self.elements[x.sort]
            if value not in elements or x.generation < elements[value].generation:
                elements[value] = x

    def mark_relevant_instances(self, waiting: Sequence[tuple[Sequence[Expression], Expression]]) -> None:
        """Make each formula relevant if the terms beside it are, unless the defaults make it true."""
        rest = []
        for terms, formula in waiting:
            if self.relevant.issuperset(terms) and not self._value_with_defaults(formula):
                self.mark_relevant(formula)
            else:
                rest.append((terms, formula))
        if len(rest) < len(waiting):
            self.mark_relevant_instances(rest)

    def _value_with_defaults(self, x: Expression) -> int:
        """The value of a ground term by the tables so far and the defaults."""
        if x in self.relevant:
            return self.value(x)
        self.completions += 1
        args = map(self._value_with_defaults, x.args)
        return (
            self.tables[x.head].get(tuple(args), self.defaults[x.sort])
            if x.declared
            else operator_evaluator(x.head)(args)
        )

    def _deciding_arguments(self, x: Expression) -> tuple[Expression, ...]:
        if x.head == "ite":
            return x.args[0], x.args[1 if self.value(x.args[0]) else 2]
        if x.head in ("and", "or"):
            deciding = x.head == "or"
            for a in x.args:
                if a in self.relevant and self.value(a) == deciding:
                    return ()
            for a in x.args:
                if self.value(a) == deciding:
                    return (a,)
        return x.args
