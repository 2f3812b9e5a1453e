"""Queries about the solver's own text, in which the symbols are pinned to their values in an interpretation.

The pins are true of a real state. So if such a query is unsatisfiable, the text excludes that state. Symbols that
the encoding adds, such as Skolem constants, stay free.
"""

import itertools
from collections.abc import Iterator, Sequence

from quorate.language import types as ty
from quorate.prove.logic import choices
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import (
    Auxiliary,
    BuiltIn,
    CollectionSort,
    Element,
    Membership,
    Parameter,
    Sort,
    SpecVariable,
    Uninterpreted,
    instance_sorts,
)
from quorate.prove.logic.terms import Term
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.solver import budget
from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.prove.solver.smtlib import Script, ScriptWriter, Style
from quorate.prove.solver.smtlib_names import sort_name, symbol_name
from quorate.prove.solver.strategies import ENCODINGS
from quorate.prove.validation.interpretation import Interpretation
from quorate.support.work import PER_SECOND

_SECONDS = 0.02  # of the solver's work for one query
_QUERY_OVERHEAD_COST = 8_000  # units of work to write a query and to read it
_QUERY_ENCODING = ENCODINGS["plain"]


class PinnedSolver:
    """A solver process, which starts with the first query."""

    def __init__(self, plan: ProofPlan, interpretation: Interpretation) -> None:
        self.plan, self.interpretation, self.child = plan, interpretation, SolverProcess()
        self._writers: dict[Style, ScriptWriter] = {}

    def proves_false(self, formula: Term) -> bool:
        """Whether the solver shows that the formula is false in the interpretation."""
        objects = [Assumption(*each) for each in self.plan.evaluator.signature.extensionality_axioms()]
        return self.proves(objects, t.not_(formula), _QUERY_ENCODING.style)

    def proves(self, facts: Sequence[Assumption], goal: Term, style: Style) -> bool:
        """Whether the solver proves the goal from the facts and the pins, with a little work."""
        meter, limit = self.interpretation.meter, budget.seconds_to_steps(_SECONDS)
        meter.spend(_QUERY_OVERHEAD_COST)
        writer = self._writers.get(style) or self._writers.setdefault(style, ScriptWriter(self.plan.vocabulary, style))
        script = writer.write_script(facts, goal)
        pins = _PinWriter(self.interpretation, script, style, self.plan)
        formulas = [choices.with_axioms(f) for f in (goal, *(fact.formula for fact in facts))]
        declarations = "\n".join([script.declarations, *pins.declarations()])
        assertions = (*script.assertions, *(("state", pin) for pin in pins.assertions(formulas)))
        request = _QUERY_ENCODING.make_request(Script(declarations, assertions), limit)
        answer = self.child.ask(request, budget.hang_timeout_seconds(limit))
        if answer["answer"] == "error":
            raise RuntimeError(f"the solver rejected a query: {answer['reason']}")
        meter.record_spent(int(_SECONDS * PER_SECOND) if answer["answer"] == "unknown" else 0)
        return answer["answer"] == "unsat"

    def close(self) -> None:
        self.child.close()


class _PinWriter:
    """The text of an interpretation, for the sorts and symbols that a script declares."""

    def __init__(self, interpretation: Interpretation, script: Script, style: Style, plan: ProofPlan) -> None:
        self.interpretation, self.declared, self.style = interpretation, script.declarations, style
        sorts: list[Sort] = [*instance_sorts(plan.spec), *(ty.Quorum(q.name) for q in plan.spec.quorums)]
        self.sizes = {sort: interpretation.sizes[sort] for sort in sorts}
        self.sizes |= {sort: interpretation.object_count(sort) for sort in plan.evaluator.signature.collection_sorts}
        self.named = [sort for sort in self.sizes if f"(declare-sort {sort_name(sort)} " in self.declared]

    def declarations(self) -> Iterator[str]:
        for sort in self.named:
            yield from (f"(declare-const {each} {sort_name(sort)})" for each in self.element_texts(sort))

    def assertions(self, formulas: Sequence[Term]) -> Iterator[str]:
        for sort in self.named:
            yield from self.pin_sort(sort)
        for sort, size in self.sizes.items():
            for symbol in (Auxiliary("top", sort), BuiltIn("size", sort)):
                yield from [f"(= {symbol_name(symbol)} {size})"] if symbol_name(symbol) in self.declared else []
            if (ends := symbol_name(Auxiliary("ends", sort))) in self.declared:
                yield ends
        applications = {x.name: x for f in formulas for x in t.subterms(f) if x.op == "app"}
        for x in applications.values():
            if (
                x.name == BuiltIn("blank", x.sort)
                and symbol_name(x.symbol) in self.declared
                and self.sizes.get(x.sort) != 0
            ):
                yield f"(= {symbol_name(x.symbol)} {self.element_text(x.sort, 0)})"
            if _has_complete_table(x) and f"(declare-fun {symbol_name(x.symbol)} " in self.declared:
                yield from self.pin_relation(x) if x.sort == t.BOOL else self.pin_function(x)

    def pin_sort(self, sort: Sort) -> Iterator[str]:
        """Assertions that the elements differ and are marked. There are no others, unless they are objects."""
        elements, every = self.element_texts(sort), f"forall ((|x| {sort_name(sort)}))"
        if len(elements) > 1:
            yield f"(distinct {' '.join(elements)})"
        if not isinstance(sort, CollectionSort):
            yield f"({every} {_disjunction_text([f'(= |x| {each})' for each in elements])})"
        if (mark := symbol_name(Auxiliary("mark", sort))) in self.declared:
            yield f"({every} ({mark} |x|))"
            yield from (f"({mark} {each})" for each in elements)
        if isinstance(sort, ty.Order):
            le = symbol_name(Auxiliary("le", sort))
            for (i, a), (j, b) in itertools.product(enumerate(elements), repeat=2):
                yield f"(= ({le} {a} {b}) {'true' if i <= j else 'false'})"

    def pin_function(self, x: Term) -> Iterator[str]:
        for row, value in self.interpretation.tables[x.symbol].items():
            arguments = [self.element_text(a.sort, each) for a, each in zip(x.args, row, strict=True)]
            yield f"(= {_application_text(x, arguments)} {self.element_text(x.sort, value)})"

    def pin_relation(self, x: Term) -> Iterator[str]:
        """Assertions that a relation has exactly its rows. The contents of objects that do not occur stay open."""
        variables = [f"|x{i}|" for i in range(len(x.args))]
        rows = [
            [self.element_text(a.sort, each) for a, each in zip(x.args, row, strict=True)]
            for row in self.interpretation.tables[x.symbol]
        ]
        yield from (_application_text(x, row) for row in rows)
        cases = [f"(and true {' '.join(map('(= {} {})'.format, variables, row))})" for row in rows]
        if isinstance(x.name, Uninterpreted) and isinstance(x.name.owner, CollectionSort):
            cases.append(
                f"(not {_disjunction_text([f'(= |x0| {each})' for each in self.element_texts(x.name.owner)])})"
            )
        only = f"(=> {_application_text(x, variables)} {_disjunction_text(cases)})"
        sorts = [sort_name(t.INT if self.is_integer(a.sort) else a.sort) for a in x.args]
        yield f"(forall ({' '.join(map('({} {})'.format, variables, sorts))}) {only})" if variables else only

    def is_integer(self, sort: Sort) -> bool:
        return isinstance(sort, ty.Int) or (isinstance(sort, ty.Order) and self.style.orders == "int")

    def element_texts(self, sort: Sort) -> list[str]:
        return [self.element_text(sort, i) for i in range(self.sizes[sort])]

    def element_text(self, sort: Sort, value: int) -> str:
        if self.is_integer(sort):
            return str(value) if value >= 0 else f"(- {-value})"
        return ("true" if value else "false") if isinstance(sort, ty.Bool) else symbol_name(Element(value, sort))


def _has_complete_table(x: Term) -> bool:
    """Whether the symbol has a table with all its entries that have a meaning."""
    is_value = isinstance(x.name, Uninterpreted) and isinstance(x.name.owner, SpecVariable | Parameter | CollectionSort)
    return is_value or isinstance(x.name, Membership)


def _application_text(x: Term, arguments: Sequence[str]) -> str:
    return f"({symbol_name(x.symbol)} {' '.join(arguments)})" if arguments else symbol_name(x.symbol)


def _disjunction_text(formulas: Sequence[str]) -> str:
    return f"(or false {' '.join(formulas)})" if formulas else "false"
