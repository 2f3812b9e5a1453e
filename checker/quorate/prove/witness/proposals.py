"""Proposals for a witness, from the instances of a spec, from small sizes and from finite scopes. None is trusted."""

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import closing, suppress
from dataclasses import field, replace
from functools import partial
from itertools import chain
from typing import Any

from quorate.interpret.display import from_value, to_value
from quorate.interpret.domains import Domains, Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import Instance, default_instance
from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.metered import MeteredInterpreter, instantiate_metered
from quorate.language import ir
from quorate.language import types as ty
from quorate.prove.failures.premises import all_subsets_facts, scope_with_all_subsets
from quorate.prove.logic import terms as t
from quorate.prove.logic.structure import Decoder, FiniteStructure
from quorate.prove.logic.symbols import instance_sorts
from quorate.prove.logic.values import NotInLogic, SymbolicValue
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.solver.finite_scope import (
    FiniteCheck,
    FiniteModel,
    fallback_scopes,
    scopes_with_more_slots,
    uniform_scope,
)
from quorate.prove.solver.grounding import FiniteScope
from quorate.prove.solver.slots import with_slots
from quorate.prove.validation.cross_check import bound_integer_constant
from quorate.source import SpecError
from quorate.support.frozen import frozen
from quorate.support.work import Meter, TooCostly
from quorate.verdict.values import ShownValue, value_from_json, value_to_json

CONFIRMATION_ERRORS = (SpecError, EvaluationError, TooCostly, RecursionError, ValueError)
"""The ways in which the interpreter rejects a proposal, or gives up."""

_SECONDS = 10.0  # of work for each scope
_INTEGER_CONSTANT_RANGE = 0, 4  # the values that are tried for a constant of the type Int
_MAX_INTEGERS = 130  # in a scope that has all between the literals of its formulas


@frozen
class Proposal:
    """An instance, with the `values` of some constants and variables. The interpreter searches for the others."""

    decl: ir.InstanceDecl
    values: Mapping[str, ShownValue] = field(default_factory=dict)

    def has_min_sizes(self, sizes: Mapping[str, int]) -> bool:
        return all(dict(self.decl.sizes).get(name, 0) >= size for name, size in sizes.items())

    def make_interpreter(self, spec: ir.Spec, meter: Meter, max_valuations: int = 1) -> Interpreter:
        """The interpreter of the first valuations that satisfy the assumptions.

        It raises one of `CONFIRMATION_ERRORS`.
        """
        computed = {
            c.name: partial(self._decode_value, c.name, c.type) for c in spec.constants if c.name in self.values
        }
        given = {*computed, *dict(self.decl.constants)}
        constants = (
            c if c.name in given else bound_integer_constant(c, *_INTEGER_CONSTANT_RANGE) for c in spec.constants
        )
        instance = instantiate_metered(
            replace(spec, constants=tuple(constants)), self.decl, computed, meter, max_valuations
        )
        return MeteredInterpreter(Interpreter(instance), meter)

    def proposed_state(self, interpreter: Interpreter, *, initial: bool) -> State | None:
        """The proposed state in the first valuation, if it is complete. An `initial` one has the declared values."""
        variables, domains = interpreter.spec.variables, interpreter.instance.valuations[0].domains
        declared = interpreter.initial_values(0) if initial else ()
        state = []
        for i, v in enumerate(variables):
            if initial and v.initial is not None:
                state.append(declared[i])
            elif v.name in self.values:
                state.append(self._decode_value(v.name, v.type, domains))
            else:
                return None
        return (*state, 0)

    def _decode_value(self, name: str, type_: ty.Type, domains: Domains) -> Value:
        value = from_value(domains, type_, self.values[name])
        if not domains.contains_value(type_, value):
            raise ValueError(f"`{name}` is not of its type")
        return value


def proposal_of(instance: Instance, state: State) -> Proposal:
    """The proposal that gives all values of a state, and of its valuation."""
    spec, valuation = instance.spec, instance.valuations[state[-1]]
    named = [(c.name, c.type, valuation.constants[c.name]) for c in spec.constants]
    named += [(v.name, v.type, value) for v, value in zip(spec.variables, state, strict=False)]
    values = {name: to_value(valuation.domains, type_, value) for name, type_, value in named}
    return Proposal(_make_instance_decl(spec, valuation.domains.sizes, _quorum_families(valuation.domains)), values)


def proposal_to_json(proposal: Proposal) -> str:
    """The text for the cache, of a result of `proposal_of`."""
    families = {name: family.members for name, family in proposal.decl.quorums if isinstance(family, ir.Listed)}
    values = {name: value_to_json(value) for name, value in proposal.values.items()}
    return json.dumps([dict(proposal.decl.sizes), families, values])


def proposal_from_json(spec: ir.Spec, text: str) -> Proposal:
    sizes, families, values = json.loads(text)
    return Proposal(
        _make_instance_decl(spec, sizes, families), {name: value_from_json(value) for name, value in values.items()}
    )


def _quorum_families(domains: Domains) -> dict[str, Any]:
    return {name: domains.members(name) for name in domains.families}


def _make_instance_decl(
    spec: ir.Spec, sizes: Mapping[str, int], families: Mapping[str, Iterable[Iterable[int]]]
) -> ir.InstanceDecl:
    listed = tuple((name, ir.Listed(tuple(map(tuple, family)))) for name, family in families.items())
    return replace(default_instance(spec), sizes=tuple(sizes.items()), quorums=listed)


# --- without a solver -------------------------------------------------------------------------------


def declared_proposals(spec: ir.Spec) -> list[Proposal]:
    """The instances of the spec, the smallest first. A proof has none of their limits and constraints."""
    blank = default_instance(spec)
    decls = sorted(spec.instances, key=lambda decl: sum(size for _, size in decl.sizes))
    return [Proposal(replace(blank, sizes=d.sizes, quorums=d.quorums, constants=d.constants)) for d in decls]


def small_proposals(spec: ir.Spec, min_sizes: Mapping[str, int]) -> list[Proposal]:
    """Return instances with majorities and a few elements of each sort, but at least the `min_sizes`."""
    found = {}
    for each, more in ((2, 1), (3, 1), (1, 1), (3, 0), (4, 1), (2, 0), (1, 0), (2, 4)):
        sizes = {s.name: each for s in spec.sorts} | {o.name: each + more for o in spec.orders} | spec.fixed_sizes
        decl = _make_instance_decl(spec, {name: max(size, min_sizes.get(name, 1)) for name, size in sizes.items()}, {})
        found[decl.sizes] = Proposal(decl)
    return [*found.values()]


# --- from finite scopes -----------------------------------------------------------------------------


def proposals_from_scopes(
    plan: ProofPlan, facts: Sequence[Assumption], state: Mapping[str, SymbolicValue], min_sizes: Mapping[str, int]
) -> Iterator[Proposal]:
    """The structures that satisfy the facts in various scopes, with the values of this symbolic state."""
    usual = [with_slots(uniform_scope(plan, each), plan.spec) for each in (2, 3)]
    checks: list[FiniteCheck] = []
    for each in chain(
        usual, scopes_with_more_slots(checks), _scope_without_integer_gaps(plan, facts), fallback_scopes(plan, facts)
    ):
        sizes = {**each.sizes}
        sizes.update((s, max(sizes[s], min_sizes.get(s.name, 1))) for s in instance_sorts(plan.spec))
        larger = scope_with_all_subsets(plan, replace(each, sizes=sizes))
        if any(check.scope == larger for check in checks):
            continue
        with closing(FiniteCheck(larger, _SECONDS, grounding=_SECONDS)) as check:
            model = check.decide((*facts, *all_subsets_facts(plan, larger)), t.FALSE, smallest=False)
        if any(each is other for other in usual):
            checks.append(check)
        if isinstance(model, FiniteModel):
            with suppress(SpecError, NotInLogic, IndexError, KeyError):
                yield _decode_proposal(
                    Decoder(plan.spec, plan.evaluator, FiniteStructure(model, check.grounder)), state
                )


def _scope_without_integer_gaps(plan: ProofPlan, facts: Sequence[Assumption]) -> Iterator[FiniteScope]:
    """A small scope without gaps between its integers, if it has few."""
    two = uniform_scope(plan, 2)
    named = {*two.integers, *(x.number for fact in facts for x in t.subterms(fact.formula) if x.op == "int")}
    if len(two.integers) < max(named) - min(named) + 1 <= _MAX_INTEGERS:
        yield replace(two, integers=tuple(range(min(named), max(named) + 1)))


def _decode_proposal(decoder: Decoder, state: Mapping[str, SymbolicValue]) -> Proposal:
    """The structure as a proposal. It lacks the values that are too large, or that the structure does not have."""
    spec, scope = decoder.spec, decoder.structure.scope
    sizes = {sort.name: scope.sizes[sort] for sort in instance_sorts(spec)}
    domains, values = Domains(spec, sizes, decoder.decode_quorum_families(), decoder.range_bounds), {}
    symbolic = {**decoder.evaluator.constants, **state}
    types = {c.name: c.type for c in spec.constants} | {v.name: v.type for v in spec.variables}
    for name, value in symbolic.items():
        with suppress(SpecError, NotInLogic, IndexError, KeyError, ValueError):
            values[name] = to_value(domains, types[name], decoder.decode(domains, types[name], value))
    return Proposal(_make_instance_decl(spec, sizes, _quorum_families(domains)), values)
