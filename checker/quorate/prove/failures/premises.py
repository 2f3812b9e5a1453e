"""The premises of a counterexample to induction, as the interpreter reads them.

A finite structure can satisfy the formula of a clause that is not true in its state: the clause may be undefined there,
or be about all sets, of which the structure has only a few.
"""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.language import types as ty
from quorate.prove.logic import terms as t
from quorate.prove.logic.definedness import has_value_condition
from quorate.prove.logic.environment import Environment
from quorate.prove.logic.symbols import CollectionSort, Element, Sort
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import NotInLogic, SetV
from quorate.prove.planning.assumptions import Assumption, Basis
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.planning.transitions import range_subject
from quorate.prove.solver.grounding import FiniteScope

_MAX_ELEMENTS = 4  # of a sort whose subsets are all in a scope


def satisfies_premises(plan: ProofPlan, o: Obligation, interpreter: Interpreter, state: State) -> bool:
    """Whether the state is within the ranges that the obligation assumes, and each clause that it assumes is true."""
    domains, ranges = interpreter.instance.valuations[0].domains, {f.source for f in o.givens if f.basis is Basis.RANGE}
    for v, value in zip(plan.spec.variables, state, strict=False):
        if range_subject(v.name) in ranges and (outside := domains.range_checker(v.type)) and outside(value):
            return False
    try:
        return interpreter.holds(_assumed_clauses(plan, o), state)
    except EvaluationError:
        return False


def scope_with_all_subsets(plan: ProofPlan, scope: FiniteScope) -> FiniteScope:
    """The scope with an element for each subset of a small sort, if the spec quantifies over these subsets."""
    return replace(
        scope,
        sizes={**scope.sizes, **{sort: 2 ** scope.sizes[item] for sort, item in _quantified_set_sorts(plan, scope)}},
    )


def all_subsets_facts(plan: ProofPlan, scope: FiniteScope) -> Iterator[Assumption]:
    """Facts that give a result of `scope_with_all_subsets` each subset once."""
    for sort, item in _quantified_set_sorts(plan, scope):
        yield Assumption("all subsets", t.and_(*_subset_definitions(plan, sort, item, scope.sizes[item])))


def exact_premises(plan: ProofPlan, o: Obligation, scope: FiniteScope) -> tuple[Assumption, ...]:
    """Facts that make the premises exact in a result of `scope_with_all_subsets`. They are not for proofs."""
    here = Environment({}, plan.state.__getitem__)
    formulas = [fact.formula for fact in all_subsets_facts(plan, scope)]
    for clause in _assumed_clauses(plan, o):
        with suppress(NotInLogic):
            formulas.append(has_value_condition(clause, here, plan.evaluator))
    return tuple(Assumption("exact premise", formula) for formula in formulas if formula.op != "true")


def _quantified_set_sorts(plan: ProofPlan, scope: FiniteScope) -> Iterator[tuple[CollectionSort, Sort]]:
    """The sorts of sets that the spec quantifies over, each with its small sort of elements."""
    for sort in plan.evaluator.signature.collection_sorts:
        match sort.type:
            case ty.Set(ty.Sort() | ty.Order() | ty.Enum() as item) if scope.sizes[item] <= _MAX_ELEMENTS:
                if sort.type in plan.evaluator.enumerated_types:
                    yield sort, item


def _subset_definitions(plan: ProofPlan, sort: CollectionSort, item: Sort, size: int) -> Iterator[Term]:
    """Formulas stating that each element represents the set whose bits are its number."""
    for number in range(2**size):
        subset = plan.evaluator.signature.represented_collection(sort.type, t.app(Element(number, sort), (), sort))
        assert isinstance(subset, SetV)
        for bit in range(size):
            yield t.iff(subset.contains(t.app(Element(bit, item), (), item)), t.truth(bool(number >> bit & 1)))


def _assumed_clauses(plan: ProofPlan, o: Obligation) -> list[ir.Expr]:
    """The clauses that the obligation assumes of its first state."""
    assumed = {(f.source, f.clause) for f in o.facts if f.basis is Basis.CURRENT}
    return [c for p in plan.spec.properties for i, c in enumerate(p.clauses) if (p.name, i) in assumed]
