"""Unrolled runs of a finite instance: formulas over one symbolic state for each point in time, ground to clauses.

Sizes, quorums, constants, ends of orders and limits are those of the instance. Bounded model checking and k-induction
are built on this module.
"""

import itertools
import math
from collections.abc import Sequence
from contextlib import suppress
from typing import assert_never

from quorate.interpret.domains import Domains, Value
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.transit import message_kinds_in
from quorate.language.control_paths import control_paths_of
from quorate.prove.counting.linear import balanced_sum
from quorate.prove.instance.integers import needed_integers
from quorate.prove.instance.queries import Statement, StatementKind
from quorate.prove.logic import terms as t
from quorate.prove.logic.definedness import has_value_condition
from quorate.prove.logic.environment import Environment
from quorate.prove.logic.evaluate import SymbolicEvaluator, item_type, unsupported_repetition_error
from quorate.prove.logic.structure import Decoder, FiniteStructure
from quorate.prove.logic.symbols import (
    Element,
    FieldName,
    Membership,
    Sort,
    SpecVariable,
    Uninterpreted,
    instance_sorts,
    show_sort,
)
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import NotInLogic, Options, SymbolicValue
from quorate.prove.planning.transitions import Transition, locate_errors_at, translate_transition
from quorate.prove.solver.finite_scope import FiniteCheck, FiniteModel
from quorate.prove.solver.grounding import NO, YES, FiniteScope, Grounder
from quorate.support.work import TooCostly


class InstanceEvaluator(SymbolicEvaluator):
    """An evaluator that also supports sums and the size of a set, which only an instance defines."""

    def __init__(self, spec: ir.Spec, scope: FiniteScope) -> None:
        for v in (v for v in spec.variables if message_kinds_in(v.type)):
            with locate_errors_at(v.span):
                raise NotInLogic("formulas about an instance need the network as a monotonic message set")
        super().__init__(spec)
        self.scope = scope
        self.signature.max_shapes = math.inf  # all values are expanded anyway

    def value(self, expr: ir.Expr, env: Environment) -> SymbolicValue:
        match expr:
            case ir.Size(operand=whole):
                shapes = self.signature.shapes(item_type(self.spec, whole.type))
                members = ((s.variables, self.contains(whole, env)(s.value)) for s in shapes)
                return self.expand_sum(
                    [(names, t.ite(member, t.integer(1), t.integer(0))) for names, member in members]
                )
            case ir.Fold(kind="sum"):
                return self.expand_sum([*self.summands(expr, env)])
            case ir.Fold(kind="fold"):
                raise unsupported_repetition_error(expr)  # a scope may lack the integers that it computes
            case _:
                return super().value(expr, env)

    def expand_sum(self, summands: Sequence[tuple[tuple[Term, ...], Term]]) -> Term:
        """The sum of these terms for all values of their variables."""
        self.refuse_nested_collections()
        found: list[Term] = []
        for variables, term in summands:
            for chosen in itertools.product(*(self.scope.elements(v.sort) for v in variables)):
                elements = {v.name: _element(v.sort, i) for v, i in zip(variables, chosen, strict=True)}
                found.append(t.substitute(term, elements))
        return balanced_sum(found)

    def refuse_nested_collections(self) -> None:
        """Raise NotInLogic if there are sets, maps or sequences inside elements, keys or messages."""
        if self.signature.collection_sorts:
            kinds = ", ".join(f"`{kind}`" for kind in sorted(map(show_sort, self.signature.collection_sorts)))
            raise NotInLogic(f"formulas about an instance do not support {kinds} inside elements, keys or messages")


def _element(sort: Sort, number: int) -> Term:
    return t.integer(number) if sort == t.INT else t.app(Element(number, sort), (), sort)


class _LimitedGrounder(Grounder):
    """Spends at most some seconds of work on a formula. If that is too little, it grounds nothing new any more."""

    def __init__(self, scope: FiniteScope, seconds: float) -> None:
        super().__init__(scope)
        self.seconds = seconds

    def ground_closed_formula(self, formula: Term) -> int:
        try:
            with self.limit_work(self.seconds):
                return super().ground_closed_formula(formula)
        except TooCostly:
            self.seconds = 0
            raise


class Unrolling:
    """Symbolic states, numbered from 0, and the steps between them. Raises SpecError (Q0902) if unsupported."""

    def __init__(self, interpreter: Interpreter, world: int, seconds: float) -> None:
        self.interpreter, self.valuation = interpreter, world
        self.spec = interpreter.spec
        self.domains = interpreter.instance.valuations[world].domains
        self.paths = [path for action in self.spec.actions for path in control_paths_of(self.spec, action)]
        self.outside = None if interpreter.cut_interpreter is None else interpreter.cut_interpreter.spec
        self.cut_paths = [
            path
            for each in (self.outside.actions if self.outside else ())
            for path in control_paths_of(self.spec, each)
        ]
        constants = interpreter.instance.valuations[world].constants
        scope = FiniteScope(
            self.sort_sizes(), needed_integers(self.spec, self.paths + self.cut_paths, self.domains, constants)
        )
        self.e = InstanceEvaluator(self.spec, scope)
        self.check = FiniteCheck(scope, seconds)
        self.check.grounder = _LimitedGrounder(scope, seconds)
        self.states: list[dict[str, SymbolicValue]] = []
        self.taken: list[list[Transition]] = []
        self.cut: list[list[Transition]] = []
        self._formulas: dict[Statement, Term] = {}
        self._transition_formulas: dict[int, Term] = {}
        self.fix_constants_and_quorums()

    def statement_formula(self, statement: Statement) -> Term:
        """The formula for a statement. It is made once, so the validation tests the one that the proof has used."""
        if statement not in self._formulas:
            self._formulas[statement] = self._build_statement_formula(statement, statement.state)
        return self._formulas[statement]

    def _build_statement_formula(self, statement: Statement, number: int) -> Term:
        match statement.kind:
            case StatementKind.ENTERED:
                return self.step_formula(number) if number else self.initial_formula()
            case StatementKind.SEEN:
                return t.or_(
                    self.statement_formula(Statement(StatementKind.ENTERED, number)), self.cut_off_formula(number)
                )
            case StatementKind.RANGES:
                return self.ranges_formula(number)
            case StatementKind.DEFINED:
                return t.not_(self.step_error_formula(number))
            case StatementKind.CLAUSE:
                name, i = statement.clause
                (named,) = (p for p in self.spec.properties if p.name == name)
                return self.holds_formula([named.clauses[i]], number)
            case _:
                assert_never(statement.says)

    def sort_sizes(self) -> dict[Sort, int]:
        sizes: dict[Sort, int] = {sort: self.domains.sizes[sort.name] for sort in instance_sorts(self.spec)}
        sizes |= {ty.Quorum(q.name): len(self.domains.families[q.name]) for q in self.spec.quorums}
        return sizes | {ty.Enum(e.name): len(e.values) for e in self.spec.enums}

    # --- constants and quorums of the instance

    def fix_constants_and_quorums(self) -> None:
        grounder = self.check.grounder
        for q in self.spec.quorums:
            assert isinstance(q.of, ty.Sort | ty.Order)
            for member, elements in enumerate(self.domains.families[q.name]):
                for a in range(self.domains.sizes[q.of.name]):
                    grounder.truths[Membership(ty.Quorum(q.name)), (a, member)] = YES if a in elements else NO
        values = self.interpreter.instance.valuations[self.valuation].constants
        for c in self.spec.constants:
            ConstantFixer(self.e, self.domains, grounder).fix_symbols(
                c.type, Uninterpreted(SpecVariable(c.name)), (), values[c.name]
            )
        for c in self.spec.constants:  # a range can mention any constant, and the grounder remembers what it has seen
            with suppress(TooCostly):  # then no other formula is grounded either
                grounder.require(self.e.signature.within_ranges_formula(c.type, self.e.constants[c.name]))

    # --- states and steps

    def add_state(self) -> None:
        """Add a state, and the steps that lead to it from the previous one."""
        number = len(self.states)
        with locate_errors_at(self.spec.span):
            state = {
                v.name: self.e.signature.unknown_value(v.type, SpecVariable(v.name, number))
                for v in self.spec.variables
            }
        self.states.append(state)
        if number:
            before = self.states[-2]
            self.taken.append([translate_transition(self.e, path, before, number) for path in self.paths])
            self.cut.append([translate_transition(self.e, path, before, number) for path in self.cut_paths])

    def cut_off_formula(self, number: int) -> Term:
        """Like `step_formula`, or `initial_formula` for state 0, for what a constraint cuts off."""
        if number:
            return t.or_(*(self.transition_formula(way, number) for way in self.cut[number - 1]))
        return t.or_() if self.outside is None else self._start_formula(self.outside.initially)

    def initial_formula(self) -> Term:
        """The formula stating that state 0 is an initial state. Raises SpecError, as a search does, if an initial value
        or predicate is undefined."""
        self.interpreter.initial_values(self.valuation)
        if not all(map(self.e.analysis.is_total, self.spec.initially)):
            undefined = t.and_(self._start_formula(()), t.not_(self.defined_formula(self.spec.initially, 0)))
            if self.check.find_model([self.ground_formula(undefined)]) is not None:
                self.interpreter.initial_solutions(self.valuation)
        return self._start_formula(self.spec.initially)

    def _start_formula(self, initially: Sequence[ir.Expr]) -> Term:
        env = Environment({}, self.states[0].__getitem__)
        parts: list[Term] = []
        for v in self.spec.variables:
            symbol = self.states[0][v.name]
            if v.initial is None:
                parts.append(self.e.signature.within_ranges_formula(v.type, symbol))
                continue
            parts.append(self.e.signature.equal(v.type, symbol, self.e.value(v.initial, env)))
        return t.and_(*parts, self.holds_formula(initially, 0))

    def ranges_formula(self, number: int) -> Term:
        """The formula stating that all integers of a state are within their ranges."""
        parts = (
            self.e.signature.within_ranges_formula(v.type, self.states[number][v.name]) for v in self.spec.variables
        )
        return t.and_(*parts)

    def step_formula(self, number: int) -> Term:
        """The formula stating that a step leads from the previous state to this one."""
        return t.or_(*(self.transition_formula(way, number) for way in self.taken[number - 1]))

    def transition_formula(self, way: Transition, number: int) -> Term:
        """Like `step_formula`, for one of the transitions to this state."""
        if id(way) not in self._transition_formulas:
            self._transition_formulas[id(way)] = self._build_transition_formula(way, number)
        return self._transition_formulas[id(way)]

    def _build_transition_formula(self, way: Transition, number: int) -> Term:
        parts = [f.formula for f in way.guards] + [c.formula for c in way.checks]
        parts += [self.e.truth(limit.condition, way.after) for limit in way.path.limits]
        for v in self.spec.variables:
            parts.append(self.e.signature.equal(v.type, self.states[number][v.name], way.after.state(v.name)))
        return t.and_(*parts)

    def step_error_formula(self, number: int) -> Term:
        """The formula stating that a step from the previous state is undefined."""
        return t.or_(
            *(
                t.and_(*(f.formula for f in c.facts), t.not_(c.formula))
                for way in (*self.taken[number - 1], *self.cut[number - 1])
                for c in way.checks
            )
        )

    # --- properties

    def holds_formula(self, clauses: Sequence[ir.Expr], number: int) -> Term:
        """The formula stating that all clauses are defined and true in a state, or for the step that leads to it."""
        env = self.environment(number)
        return t.and_(self.defined_formula(clauses, number), *(self.e.truth(clause, env) for clause in clauses))

    def defined_formula(self, clauses: Sequence[ir.Expr], number: int) -> Term:
        """The formula stating that no clause is undefined, evaluated in order up to the first false one."""
        in_turn = ir.And(tuple(clauses), type=ty.Bool(), span=self.spec.span)
        return has_value_condition(in_turn, self.environment(number), self.e)

    def environment(self, number: int) -> Environment:
        before = self.states[number - 1].__getitem__ if number else None
        return Environment({}, self.states[number].__getitem__, before)

    def ground_formula(self, formula: Term) -> int:
        """The literal of a formula over these states. Raises TooCostly if its grounding takes too much work."""
        self.e.refuse_nested_collections()
        return self.check.grounder.ground_closed_formula(formula)

    # --- decoding to states of the interpreter

    def decoder(self, model: FiniteModel) -> Decoder:
        return Decoder(self.spec, self.e, FiniteStructure(model, self.check.grounder))

    def decode_run(self, model: FiniteModel, last: int) -> tuple[State, ...]:
        """The states 0 to `last` in a model."""
        decoder, found = self.decoder(model), []
        for values in self.states[: last + 1]:
            parts = (decoder.decode(self.domains, v.type, values[v.name]) for v in self.spec.variables)
            found.append((*parts, self.valuation))
        return tuple(found)

    def close(self) -> None:
        self.check.close()


class ConstantFixer:
    """Fixes the symbols of a constant in a grounder to its value. They are the symbols of `Signature.unknown_value`."""

    def __init__(self, e: SymbolicEvaluator, domains: Domains, grounder: Grounder) -> None:
        self.e, self.domains, self.grounder = e, domains, grounder

    def fix_symbols(self, type_: ty.Type, name: Uninterpreted, args: tuple[int, ...], value: Value) -> None:
        match type_:
            case ty.Bool():
                self.grounder.truths[(name, args)] = YES if value else NO
            case ty.Record() | ty.Message():
                for (field, field_type), part in zip(self.e.signature.fields(type_), value, strict=True):
                    self.fix_symbols(field_type, name.extend_path(FieldName(field)), args, part)
            case ty.Option(item):
                self.grounder.truths[(name.extend_path("flag"), args)] = YES if value is not None else NO
                if value is not None:
                    self.fix_symbols(item, name.extend_path("value"), args, value)
            case ty.Map(key, item):
                for k, part in zip(self.domains.values(key, self.e.spec.span), value, strict=True):
                    options, more = self.flatten_value(key, k)
                    self.fix_symbols(item, name.extend_path(*options), args + more, part)
            case ty.Set(item):
                for x in self.domains.values(item, self.e.spec.span):
                    options, more = self.flatten_value(item, x)
                    self.grounder.truths[(name.extend_path(*options), args + more)] = YES if x in value else NO
            case ty.Seq(index, item):
                sort = self.e.signature.sort(index)
                self.grounder.scalars[(name.extend_path("length"), args, sort)] = {len(value): YES}
                for position, part in enumerate(value, start=1):
                    self.fix_symbols(item, name.extend_path("item"), (*args, position), part)
            case ty.Int() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                self.grounder.scalars[(name, args, self.e.signature.sort(type_))] = {value: YES}
            case ty.Bag() | ty.Queue():
                raise TypeError(f"{ty.show(type_)} has no symbols")
            case _:
                assert_never(type_)

    def flatten_value(self, type_: ty.Type, value: Value) -> tuple[Options, tuple[int, ...]]:
        """The pattern of options and the scalars of a value, in the order of `Signature.split_into_cases`."""
        match type_:
            case ty.Record() | ty.Message():
                parts = [
                    self.flatten_value(field_type, part)
                    for (_, field_type), part in zip(self.e.signature.fields(type_), value, strict=True)
                ]
                return tuple(o for options, _ in parts for o in options), tuple(a for _, args in parts for a in args)
            case ty.Option(item):
                if value is None:
                    return ("absent",), ()
                options, args = self.flatten_value(item, value)
                return ("present", *options), args
            case ty.Set() | ty.Map() | ty.Seq() | ty.Bag() | ty.Queue():
                raise NotInLogic(
                    f"formulas about an instance do not support `{ty.show(type_)}` inside elements or keys"
                )
            case ty.Bool() | ty.Int() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                return (), (int(value),)
            case _:
                assert_never(type_)
