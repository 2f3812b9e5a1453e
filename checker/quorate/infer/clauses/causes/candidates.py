"""Clauses from a cause: the negations of its cheapest subsets that no sampled state satisfies."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from functools import cache

from quorate.infer.clauses.causes.consequences import Cause, complete_cause
from quorate.infer.clauses.causes.preconditions import failure_conditions
from quorate.infer.clauses.causes.selection import NoCase, SelectedCase
from quorate.infer.clauses.core import MAX_VARIABLES, CFamily
from quorate.infer.clauses.derivation.terms import Term, Terms
from quorate.infer.clauses.gates import MAX_HOLES, TRUE, Gate, GateList
from quorate.infer.clauses.search import CubeSearch
from quorate.infer.clauses.tables import NoTableFormError
from quorate.infer.clauses.wiring import CircuitTranslator
from quorate.interpret.evaluate import Evaluator
from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.ir import build
from quorate.language.traverse import substitute, with_fresh_uids
from quorate.source import SpecError

_LITERAL_COST, _READ_COST, _MAX_TERMS_COST = 5, 3, 12
_VARIABLE_COST, _MESSAGE_COST = 4, 6
_EXISTENCE_COST = 4  # of a conclusion that something exists
_MAX_CUBES = 24  # that become formulas
_MAX_GENERALISED, _MAX_FIELDS = 4, 2  # the cubes that are also tried without a message, and its fields in them

_Cube = Sequence[Term]


class CauseClauses:
    """Finds the clauses for the causes in one spec. `admits` tests a closed formula in the sample."""

    def __init__(self, gates: GateList, search: CubeSearch, admits: Callable[[ir.Expr], bool]) -> None:
        self._gates, self._search, self._admits = gates, search, admits
        self._terms = Terms(gates.spec)
        self._conditions = cache(lambda goal, action: list(failure_conditions(self._terms, goal, action)))

    def find_formulas(
        self, evaluator: Evaluator, state: State, goal: ir.Expr, action: ir.ActionDecl
    ) -> Iterator[tuple[ir.Expr, int]]:
        """Clauses with their costs, for a state in which the action breaks the goal."""
        if (cause := self._find_cause(evaluator, state, goal, action)) is None:
            return
        cubes = sorted(self._empty_cubes(cause), key=lambda cube: _cube_cost(cause, cube))
        for cube in cubes[:_MAX_GENERALISED]:
            if formula := next(filter(self._admits, self._formulas_without_message(cause, cube)), None):
                yield formula, _cube_cost(cause, cube) - _MESSAGE_COST + _VARIABLE_COST
        yield from ((self._formula(cause, cube), _cube_cost(cause, cube)) for cube in cubes[:_MAX_CUBES])

    def _find_cause(self, evaluator: Evaluator, state: State, goal: ir.Expr, action: ir.ActionDecl) -> Cause | None:
        """There is none with a count or a quorum: each step back would add one element to it, without end."""
        case = SelectedCase(self._terms, evaluator, state)
        with suppress(NoCase, SpecError):
            if condition := next(filter(case.is_true, self._conditions(goal, action)), None):
                case.assume(condition)
                if not any(_is_count(x) for literal in case.literals for x in literal.subterms()):
                    return complete_cause(case)
        return None

    def _empty_cubes(self, cause: Cause) -> list[_Cube]:
        domains: dict[Term, int] = {}
        for x in sorted({x for literal in cause.literals for x in literal.variables}, key=lambda x: x.uid):
            with suppress(NoTableFormError):
                domains[x] = self._domain(cause, x)
        variables = list(domains)[:MAX_VARIABLES]
        families: dict[Term, CFamily] = {}
        for literal in sorted(cause.literals, key=lambda literal: _literal_cost(cause, literal)):
            if len(literal.variables) <= MAX_HOLES and all(x in variables for x in literal.variables):
                with suppress(NoTableFormError):
                    families[literal] = self._family(cause, literal)
        literals, holes = list(families), [[variables.index(x) for x in literal.variables] for literal in families]
        subsets = self._search.find_empty_subsets([*families.values()], holes, [domains[x] for x in variables])
        return [[literals[i] for i in subset] for subset in subsets]

    def _domain(self, cause: Cause, x: Term) -> int:
        tables = self._gates.tables
        if x not in cause.sets:
            return tables.domain(self._terms.binders[x].type)
        if (stored := tables.roots.get(cause.sets[x].name)) is None or not stored.parts:
            raise NoTableFormError
        return stored.domain

    def _family(self, cause: Cause, literal: Term) -> CFamily:
        gates, names, guard = self._gates, {}, TRUE
        for register, x in enumerate(literal.variables):
            names[x.uid] = gates.gate(Gate.REGISTER, register)
            if x in cause.sets:
                slot = gates.slot(gates.tables.roots[cause.sets[x].name], (names[x.uid],))
                names[x.uid], guard = slot.item, gates.and_gate(guard, slot.present)
        wiring = CircuitTranslator(gates, names)
        guard = gates.and_all((guard, *(wiring.wire(test.expr) for test in self._terms.needs(literal))))
        gate, cost = wiring.wire(literal.expr), _literal_cost(cause, literal)
        domains = tuple(self._domain(cause, x) for x in literal.variables)
        return CFamily(guard, gate, (0, gates.and_gate(guard, gate)), (cost, cost), 0, 0, len(domains), domains)

    def _formulas_without_message(self, cause: Cause, cube: _Cube) -> Iterator[ir.Expr]:
        """The clause with variables for the fields of a message. It may not matter that the message was sent."""
        terms = self._terms
        for m in dict.fromkeys(x for literal in cube for x in literal.variables if x in cause.sets):
            fields = dict.fromkeys(x for literal in cube for x in literal.subterms() if m in x.parts)
            is_scalar = all(x.operation is ir.FieldOf and isinstance(x.type, ty.Sort | ty.Order) for x in fields)
            if is_scalar and len(fields) <= _MAX_FIELDS:
                names = {x: terms.variable(x.type) for x in fields}
                yield self._formula(cause, [terms.substitute(literal, names) for literal in cube])

    def _formula(self, cause: Cause, cube: _Cube) -> ir.Expr:
        """The negation of a cube. Its conclusion is a negative literal, if it has one."""
        terms, make = self._terms, self._terms.make
        ordered = sorted(cube, key=lambda literal: literal.operation in (ir.Not, "!=", "<", ir.Quantified))
        tests = dict.fromkeys(test for literal in ordered for test in (*terms.needs(literal), literal))
        variables = sorted(
            dict.fromkeys(x for test in tests for x in test.variables), key=lambda x: x not in cause.sets
        )
        binders = {x.uid: make.binder(terms.binders[x].type, cause.sets.get(x)) for x in variables}
        clause = build.any_of([terms.negated(x).expr if x is ordered[-1] else build.negate(x.expr) for x in tests])
        clause = substitute(clause, {uid: make.reference(binder) for uid, binder in binders.items()})
        return with_fresh_uids(build.quantified("forall", [*binders.values()], clause) if binders else clause)


def _is_count(term: Term) -> bool:
    return term.operation in (ir.Size, ir.Fold) or isinstance(term.type, ty.Quorum)


def _literal_cost(cause: Cause, literal: Term) -> int:
    operations = [x.operation for x in dict.fromkeys(literal.subterms())]
    terms_cost = _READ_COST * operations.count(ir.Read) + sum(x in (ir.FieldOf, "+", "-") for x in operations)
    is_absence = literal.operation is ir.Not and (ir.SentMatch in operations or ir.Construct in operations)
    existence_cost = _EXISTENCE_COST if is_absence or literal.operation is ir.Quantified else 0
    return _LITERAL_COST + min(terms_cost, _MAX_TERMS_COST) + existence_cost + cause.literals[literal]


def _cube_cost(cause: Cause, cube: _Cube) -> int:
    variables = {x for literal in cube for x in literal.variables}
    variables_cost = sum(_MESSAGE_COST if x in cause.sets else _VARIABLE_COST for x in variables)
    return variables_cost + sum(_literal_cost(cause, literal) for literal in cube)
