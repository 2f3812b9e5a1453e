"""The specs for which the arguments of this package are made, each with one clause about states."""

from collections.abc import Hashable, Iterator
from dataclasses import replace

from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.counters import increment_operand, is_empty_network
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.liveness import fairness_representatives, monitored_steps
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist, constructs_of
from quorate.language.passes.fair_copies import with_fair_copies, without_outcomes
from quorate.language.passes.observers import needs_observers, split_liveness
from quorate.language.passes.recurrences import is_recurrence_action
from quorate.language.passes.slow_steps import is_slow, with_slow_steps
from quorate.language.traverse import computed_binders, free_uids, subterms, walk_parts, walk_with_callees
from quorate.search.liveness.bound_names import computes_integers
from quorate.search.liveness.disproving.longer.resizing import initial_states
from quorate.search.liveness.proving import scope
from quorate.search.liveness.proving.abstraction.forgotten import can_grow, has_counter, is_counter
from quorate.search.liveness.proving.abstraction.zones import Unsupported

ALLOWED = Allowlist(
    "the abstraction of counters",
    groups.EXPRESSIONS
    | groups.STATEMENTS
    | groups.SENT
    | groups.IN_TRANSIT
    | groups.LIVENESS
    | groups.PLAIN_DECLARATIONS
    | constructs_of(ir.VariableDecl, "copy_of", kind="fault cut synced")
    | constructs_of(ir.ActionDecl, "interrupts is_fault", kind="crash stop partition heal"),
)


def clause_systems(spec: ir.Spec, decl: ir.InstanceDecl) -> Iterator[ClauseSystem]:
    """Yield a system for each clause of a result of `prepare_for_liveness` with one property.

    Raises Unsupported and SpecError.
    """
    if obstacle := ALLOWED.obstacle(spec):
        raise Unsupported(obstacle.removeprefix(f"{ALLOWED.name} does not support "))
    for binder in (b for clause in spec.liveness[0].clauses if needs_observers(clause) for b in clause.binders):
        if computes_integers(spec, binder):  # they need not fit into a variable of its type
            raise Unsupported(f"the computed values of `{binder.name}`", binder.span)
    _require_plain_messages(spec)
    spec = without_outcomes(with_fair_copies(spec))
    if (stated := spec.liveness[0]).unawaited:
        raise Unsupported("the slow steps of a component", stated.span)
    for part in split_liveness(with_slow_steps(spec, stated) if stated.slow else spec):  # no use of `slow_turns`
        (property_,) = part.liveness
        for clause in property_.clauses:
            one = replace(part, liveness=(replace(property_, clauses=(clause,)),))
            _require_plain_handlers(one)
            _require_unseen_bounds(one, decl)
            yield ClauseSystem(one, decl)


def _require_plain_messages(spec: ir.Spec) -> None:
    """Raise Unsupported unless the network starts empty, and each kind is in one variable.

    On fair-lossy links, an idle arrival is a step too. The observers here miss it, so they may only watch for a goal
    that is always defined.
    """
    (property_,) = spec.liveness
    stores = [variable for variable in spec.variables if variable.holds_messages]
    sets = {store.message for store in stores if store.kind == "sent"}
    observes_steps = bool(property_.assumed_of_steps) or any(recurrence.taken for recurrence in property_.recurring)
    observes_steps |= any(
        clause.trigger or (clause.taken and clause.form != "eventually") for clause in property_.clauses
    )
    observes_steps |= not all(
        Analysis(spec).is_total(step.where, step.condition) for step in monitored_steps(property_)
    )
    for store in stores:
        if not is_empty_network(store.initial):
            raise Unsupported("messages in the initial state", next(iter(spec.initially), store).span)
    for action in spec.actions:
        if action.takes_message and action.message in sets and spec.network_of(action.message).kind != "set":
            raise Unsupported(f"`sent {action.message}` on a network without duplicates", action.span)
        if action.sends_queued_message:
            raise Unsupported(f"`{action.message}`, which waits for a sync", action.span)
    if observes_steps and any(network.fair for network in spec.networks):
        raise Unsupported("this formula about steps on fair-lossy links", property_.span)


def _require_plain_handlers(spec: ir.Spec) -> None:
    """Raise Unsupported unless the only fair steps that take a message are handlers, always fair to each one."""
    for action in spec.actions:
        if action.takes_message and action.fairness:
            is_always_fair = action.fairness.where is None and action.fairness.choice is None
            if action.kind != "on" or not is_always_fair:
                raise Unsupported(f"the fairness of `{action.qualified}`", action.fairness.span)
            if is_slow(action) or action.qualified in spec.liveness[0].excluded:
                raise Unsupported(f"an assumption about the handler `{action.qualified}`", spec.liveness[0].span)


def _require_unseen_bounds(spec: ir.Spec, decl: ir.InstanceDecl) -> None:
    """Raise Unsupported unless only names of the clause, and the keys of maps with one value, range over a counter.

    Constants and initial states are computed in the instance. There, updates could fill such a map.
    """
    ranges = [part for part in walk_parts(spec) if isinstance(part, t.Range)]
    start = walk_with_callees(
        spec, (spec.properties, spec.variables, spec.initially, decl.constants, decl.quorums, ranges)
    )
    for part in start:
        if isinstance(part, ir.WithAt) and can_grow(spec, part.type):
            raise Unsupported("an update of a growing map outside of steps", part.span)
    (clause,) = spec.liveness[0].clauses
    counters = {b.uid for b in clause.binders if b.domain is None and is_counter(spec, b.type)}
    maps = (x for x in walk_parts(spec) if isinstance(x, ir.MapOf) and is_counter(spec, x.binder.type))
    keys = {map_expr.binder.uid for map_expr in maps} - {x.uid for x in walk_parts(spec) if isinstance(x, ir.Local)}
    is_free = all(counters.isdisjoint(free_uids(b.domain)) for b in clause.binders if b.domain)
    if not (is_free and scope.bounds_only_stop_steps(spec, decl, counters | keys)):
        names = (x for x in walk_parts(spec) if isinstance(x, ir.Binder) and x.uid not in counters | keys)
        computed = {binder.uid for part in walk_parts(spec) for binder in computed_binders(part)}
        for name in names:
            if name.domain is None and name.uid not in computed and has_counter(spec, name.type):
                raise Unsupported(f"`{name.name}`, which ranges over all values of `{t.show(name.type)}`", name.span)
        raise Unsupported("a property that may depend on a bound", clause.span)


class ClauseSystem:
    """A spec whose slow steps do not wait yet. `slow`, `awaited`, `excluded` and `strong` have numbers of actions."""

    def __init__(self, spec: ir.Spec, decl: ir.InstanceDecl) -> None:
        (property_,) = spec.liveness
        (self.clause,), self.assumed = property_.clauses, property_.assumed
        actions = dict(enumerate(spec.actions))
        leaders = fairness_representatives(spec)
        self.slow = frozenset(i for i, a in actions.items() if is_slow(a))
        self.awaited = (
            frozenset(i for i, a in actions.items() if a.fairness and not is_recurrence_action(a)) - self.slow
        )
        self.excluded = frozenset(i for i, a in actions.items() if a.qualified in property_.excluded)
        self.strong = frozenset(
            leaders[i] for i, a in actions.items() if a.fairness and a.fairness.strength == "strong"
        )
        self.spec = replace(spec, actions=tuple(map(_without_slow_guard, spec.actions)))
        self.instance = instantiate(self.spec, decl)
        self._interpreter = Interpreter(self.instance)
        self._flags = [i for i, variable in enumerate(spec.variables) if variable.origin is ir.Origin.SLOWING]
        self._received: dict[Hashable, str | None] = {i: a.message for i, a in actions.items() if a.takes_message}

    @property
    def clocks(self) -> frozenset[int]:
        """The positions of the variables that a step increments. There are none if old numbers are collected."""
        spec, incremented_names = self.spec, set[str]()
        parts = (x for v in spec.variables if not v.holds_messages for x in t.types_in(v.type, spec))
        if any(can_grow(spec, part) and not isinstance(part, t.Map) for part in parts):
            return frozenset()
        for assignment in (x for x in walk_with_callees(spec, spec.actions) if isinstance(x, ir.Assign)):
            for operand in filter(None, (increment_operand(spec, x) for x in subterms(assignment.value))):
                while isinstance(operand, ir.At | ir.FieldOf | ir.Unwrap):
                    operand = operand.operand
                if isinstance(operand, ir.Read) and operand.name == assignment.variable:
                    incremented_names.add(assignment.variable)
        return frozenset(i for i, variable in enumerate(spec.variables) if variable.name in incremented_names)

    def is_slow(self, state: State) -> bool:
        return any(state[i] for i in self._flags)

    def kind_received_by(self, action: Hashable) -> str | None:
        """Return the kind of messages that the action with this number takes from the network."""
        return self._received.get(action)

    def receiving_actions(self, kind: Hashable) -> list[int]:
        """Return the actions that take a message of this kind. For None, those that take none."""
        return [action for action in range(len(self.spec.actions)) if self.kind_received_by(action) == kind]

    def initial(self, valuation: int) -> Iterator[State]:
        return initial_states(self._interpreter, valuation)


def _without_slow_guard(action: ir.ActionDecl) -> ir.ActionDecl:
    body = (x for x in action.body if not (isinstance(x, ir.Require) and x.origin is ir.Origin.NOTHING_DUE))
    return replace(action, body=tuple(body))
