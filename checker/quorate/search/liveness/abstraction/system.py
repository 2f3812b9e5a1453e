"""The specs for which the arguments of this package are made, each with one clause about states."""

from __future__ import annotations

from collections.abc import Hashable, Iterator
from dataclasses import replace

from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.counters import incremented, is_empty
from quorate.language.analyses.liveness import fair_leaders
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist, named
from quorate.language.passes.fair_copies import with_single_conditions
from quorate.language.passes.observers import split_liveness
from quorate.language.passes.recurrences import is_added
from quorate.language.passes.slow_steps import is_slow
from quorate.language.traverse import everything, free, reached, subterms
from quorate.search.liveness import scope
from quorate.search.liveness.abstraction.forgotten import can_grow, is_counter
from quorate.search.liveness.abstraction.zones import Unsupported

ALLOWED = Allowlist(
    "the abstraction of counters",
    groups.EXPRESSIONS
    | groups.STATEMENTS
    | groups.SENT
    | groups.IN_TRANSIT
    | groups.LIVENESS
    | named(ir.Spec, "sorts orders quorums enums records roles constants variables initially")
    | named(ir.Spec, "actions procedures definitions properties", ignored="source bases instances")
    | named(ir.Spec, ignored="refinements proofs step_proofs rankings folded")
    | named(ir.SortDecl, "single")
    | named(ir.OrderDecl, "from_zero")
    | named(ir.QuorumDecl, "of meets")
    | named(ir.EnumDecl, "values")
    | named(ir.RecordDecl, "fields")
    | named(ir.UnionDecl, "fields cases untagged")
    | named((ir.RoleDecl, ir.ConstantDecl), "type")
    | named(ir.VariableDecl, "type initial role", kind="state durable volatile fault cut")
    | named(ir.ActionDecl, "role parameters body", kind="action timeout crash stop partition heal")
    | named(ir.VariableDecl, "copy_of", kind="synced")
    | named(ir.ActionDecl, "interrupts")
    | named(ir.ProcedureDecl, "parameters body")
    | named(ir.DefinitionDecl, "parameters type body")
    | named(ir.Property, "clauses", kind="assume"),
)


def systems(spec: ir.Spec, decl: ir.InstanceDecl) -> Iterator[System]:
    """Those for the clauses of a result of `for_liveness` with one property. Raises Unsupported and SpecError."""
    if ALLOWED.obstacle(spec) or not _has_plain_messages(spec):
        raise Unsupported
    for part in split_liveness(with_single_conditions(spec)):
        (property_,) = part.liveness
        for clause in property_.clauses:
            yield System(replace(part, liveness=(replace(property_, clauses=(clause,)),)), decl)


def _has_plain_messages(spec: ir.Spec) -> bool:
    """Whether the network starts empty, and each kind is in one variable.

    On fair-lossy links, an idle arrival is a step too. The observers here miss it, so they may only watch for a goal.
    """
    (property_,) = spec.liveness
    stores = [each for each in spec.variables if each.holds_messages]
    sets = {each.message for each in stores if each.kind == "sent"}
    watches = bool(property_.assumed_of_steps) or any(each.taken for each in property_.recurring)
    watches |= any(each.trigger or (each.taken and each.form != "eventually") for each in property_.clauses)
    return (
        all(is_empty(each.initial) for each in stores)
        and all(spec.network_of(a.message).kind == "set" for a in spec.actions if a.receives and a.message in sets)
        and not any(each.releases for each in spec.actions)
        and not (watches and any(each.fair for each in spec.networks))
    )


class System:
    """A spec whose slow steps do not wait yet. `slow`, `awaited`, `excluded` and `strong` have numbers of actions."""

    def __init__(self, spec: ir.Spec, decl: ir.InstanceDecl) -> None:
        (property_,) = spec.liveness
        (self.clause,), self.assumed = property_.clauses, property_.assumed
        numbered = dict(enumerate(spec.actions))
        self._flags = [i for i, each in enumerate(spec.variables) if each.origin is ir.Origin.SLOWING]
        self.slow = frozenset(i for i, a in numbered.items() if is_slow(a))
        self.awaited = frozenset(i for i, a in numbered.items() if a.fairness and not is_added(a)) - self.slow
        self.excluded = frozenset(i for i, a in numbered.items() if a.qualified in property_.excluded)
        leaders = fair_leaders(spec)
        self.strong = frozenset(
            leaders[i] for i, a in numbered.items() if a.fairness and a.fairness.strength == "strong"
        )
        self.spec = replace(spec, actions=tuple(map(_without_waiting, spec.actions)))
        counters = {b.uid for b in self.clause.binders if b.domain is None and is_counter(spec, b.type)}
        maps = (x for x in everything(spec) if isinstance(x, ir.MapOf) and is_counter(spec, x.binder.type))
        uniform = {each.binder.uid for each in maps if each.binder.uid not in free(each.body)}
        if (
            not scope.bounds_only_stop_steps(self.spec, decl, counters | uniform)
            or any(b.domain and free(b.domain) & counters for b in self.clause.binders)
            or any(
                a.kind == "on" and (i in self.slow or i in self.excluded or not _is_plain(a))
                for i, a in numbered.items()
            )
        ):
            raise Unsupported
        self.instance = instantiate(self.spec, decl)
        self._interpreter = Interpreter(self.instance)
        self._takers: dict[Hashable, list[int]] = {}
        for number, action in numbered.items():
            self._takers.setdefault(action.message if action.receives else None, []).append(number)

    @property
    def clocks(self) -> frozenset[int]:
        """The positions of the variables that a step increments. There are none if old numbers are collected."""
        if any(
            can_grow(self.spec, x) and not isinstance(x, t.Map)
            for v in self.spec.variables
            if not v.holds_messages
            for x in t.types_in(v.type, self.spec)
        ):
            return frozenset()
        found = set[str]()
        for each in (x for x in reached(self.spec, self.spec.actions) if isinstance(x, ir.Assign)):
            for operand in filter(None, (incremented(self.spec, x) for x in subterms(each.value))):
                while isinstance(operand, ir.At | ir.FieldOf | ir.Unwrap):
                    operand = operand.operand
                if isinstance(operand, ir.Read) and operand.name == each.variable:
                    found.add(each.variable)
        return frozenset(i for i, each in enumerate(self.spec.variables) if each.name in found)

    def is_slow(self, state: State) -> bool:
        return any(state[i] for i in self._flags)

    def takers(self, kind: Hashable) -> list[int]:
        """The actions that take a message of this kind from the network. For None, those that take none."""
        return self._takers.get(kind, [])

    def initial(self, world: int) -> Iterator[State]:
        return self._interpreter.machine(self._interpreter.initial_values(world)).initial(world)


def _is_plain(handler: ir.ActionDecl) -> bool:
    return handler.fairness is None or (handler.fairness.where is None and handler.fairness.choice is None)


def _without_waiting(action: ir.ActionDecl) -> ir.ActionDecl:
    body = (x for x in action.body if not (isinstance(x, ir.Require) and x.origin is ir.Origin.NOTHING_DUE))
    return replace(action, body=tuple(body))
