"""A proof that a witness exists, for one that is too large for the interpreter: the solver finds a model.

A query may weaken its premises, which is safe for a proof of a goal, but not for a model. So only the formulas on a
list are allowed: their models are finite instances.
"""

from collections.abc import Mapping, Sequence
from contextlib import closing
from dataclasses import replace
from itertools import combinations

from quorate.language import types as ty
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import (
    BuiltIn,
    Element,
    LogicVariable,
    Membership,
    Sort,
    SpecVariable,
    Uninterpreted,
    instance_sorts,
)
from quorate.prove.logic.terms import Term
from quorate.prove.planning.assumptions import Assumption, Basis
from quorate.prove.planning.known_start import is_start_known
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.planning.quorums import quorum_intersection_axioms
from quorate.prove.planning.transitions import DEFINEDNESS
from quorate.prove.solver.budget import hang_timeout_seconds, seconds_to_steps
from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.prove.solver.smtlib import ScriptWriter, Style
from quorate.prove.solver.strategies import QueryEncoding

_SECONDS = 2.0
_OPERATIONS = ("var", "int", "true", "false", "not", "and", "or", "iff", "eq", "ite", "le", "forall", "exists")
_ARITHMETIC = ("add", "sub", "mul", "div", "mod")
_SORTS = (ty.Bool, ty.Int, ty.Sort, ty.Order, ty.Quorum, ty.Enum)


def solver_finds_witness(plan: ProofPlan, facts: Sequence[Assumption], min_sizes: Mapping[str, int]) -> bool:
    """Whether the solver shows that an instance with at least the `min_sizes` satisfies the facts."""
    facts = _drop_redundant_facts(plan, (*facts, *_definedness_facts(plan, facts)))
    parts = {x for fact in facts for x in t.subterms(fact.formula)}
    counted = {x.name.sort for x in parts if isinstance(x.name, BuiltIn) and x.name.kind == "size"}
    used = {each.sort for x in parts for each in (x, *x.bound)} - plan.vocabulary.enums.keys()
    is_whole = is_start_known(plan.spec) and not plan.refused
    if not (is_whole and all(map(_is_exact, parts)) and counted.isdisjoint(used) and not _reads_transit(plan, parts)):
        return False
    large = (
        _min_size_formula(s, min_sizes[s.name], s in counted) for s in instance_sorts(plan.spec) if s.name in min_sizes
    )
    writer = ScriptWriter(replace(plan.vocabulary, unbounded=frozenset()), Style("int", marks=False, witnesses=False))
    script = writer.write_script((*facts, Assumption("sizes", t.and_(*large))), t.FALSE)
    limit = seconds_to_steps(_SECONDS)
    with closing(SolverProcess()) as child:
        request = QueryEncoding(writer.style, mbqi=True, simple=False).make_request(script, limit, fresh=True)
        return child.ask(request, hang_timeout_seconds(limit))["answer"] == "sat"


def _definedness_facts(plan: ProofPlan, facts: Sequence[Assumption]) -> list[Assumption]:
    """The conditions that the assumptions and initial conditions have a value. The solver's operations are total."""
    partial = {fact.source for fact in facts if fact.basis is Basis.ASSUMED or fact.source == DEFINEDNESS}
    found = (o for o in plan.obligations if o.kind == "defined" and o.about in partial)
    return [Assumption(o.name, o.goal) for o in found if o.initial or o.about != DEFINEDNESS]


def _drop_redundant_facts(plan: ProofPlan, facts: Sequence[Assumption]) -> list[Assumption]:
    """The facts without consequences of others. Unless the spec restricts them, quorums can be all nodes."""
    own = [fact for fact in facts if fact.basis is not Basis.COUNTING]
    axioms = {
        t.renumber_bound_variables(fact.formula)
        for fact in quorum_intersection_axioms(plan.spec, plan.evaluator.signature)
    }
    rest = [fact for fact in own if t.renumber_bound_variables(fact.formula) not in axioms]
    return own if any(isinstance(x.sort, ty.Quorum) for fact in rest for x in t.subterms(fact.formula)) else rest


def _is_exact(x: Term) -> bool:
    """Whether the solver gives the root of a term its full meaning. `size` is an integer without a link to elements."""
    if x.op == "app":
        is_known = isinstance(x.name, Uninterpreted | Element | Membership | BuiltIn)
    else:
        is_known = x.op in (*_OPERATIONS, *_ARITHMETIC)
    return is_known and all(isinstance(each.sort, _SORTS) for each in (x, *x.bound))


def _reads_transit(plan: ProofPlan, parts: set[Term]) -> bool:
    """Whether the terms read a bag or a queue, of which the facts have only some laws."""
    owners = {x.name.owner for x in parts if isinstance(x.name, Uninterpreted)}
    types = (v.type for v in plan.spec.variables if SpecVariable(v.name) in owners)
    return any(isinstance(part, ty.Bag | ty.Queue) for type_ in types for part in ty.types_in(type_, plan.spec))


def _min_size_formula(sort: Sort, size: int, is_counted: bool) -> Term:
    if is_counted:
        return t.le(t.integer(size), t.built_in("size", sort))
    elements = [t.var(LogicVariable("a", i), sort) for i in range(size)]
    return t.exists(elements, t.and_(*(t.not_(t.eq(a, b)) for a, b in combinations(elements, 2))))
