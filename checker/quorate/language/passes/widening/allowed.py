"""The specs for which the arguments of `windows` and `loose` are made. All others keep their bounds."""

from __future__ import annotations

from collections import Counter

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.counters import is_empty
from quorate.language.analyses.endless import node_types
from quorate.language.analyses.order_bounds import passed_orders
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist, named
from quorate.language.passes.resending import can_resend
from quorate.language.traverse import everything, reached

_FORMULAS = (
    (groups.TYPES | groups.TOTAL | groups.PARTIAL)
    | named(ir.Binder, "name uid type domain sparse")
    | named(ir.Local, "name uid")
    | named(ir.Read, "name")
    | named(ir.Call, "name arguments")
    | named(ir.LetIn, "binder value body")
    | named((ir.And, ir.Or), "items")
    | named(ir.Binary, operator="=>")
    | named(ir.If, "condition then otherwise")
    | named(ir.Quantified, "binders where body", kind="forall exists")
    | named(ir.SetOf, "binders where item")
    | named(ir.MapOf, "binder body")
    | named(ir.Extreme, "binder where key", kind="max min")
)
_SYSTEM = (
    groups.STATEMENTS
    | named(ir.Spec, "sorts orders quorums enums records roles constants variables messages network")
    | named(ir.Spec, "actions procedures definitions properties liveness", ignored="source bases instances")
    | named(ir.Spec, ignored="refinements proofs step_proofs rankings folded")
    | named(ir.SortDecl, "single")
    | named(ir.OrderDecl, "from_zero")
    | named(ir.QuorumDecl, "of meets")
    | named(ir.EnumDecl, "values")
    | named(ir.RecordDecl, "fields")
    | named((ir.RoleDecl, ir.ConstantDecl), "type")
    | named(ir.VariableDecl, "type initial role message", kind="state durable volatile fault cut sent flying")
    | named(ir.ActionDecl, "role parameters body message fairness", kind="action timeout on lose crash stop")
    | named(ir.ActionDecl, kind="partition heal")
    | named(ir.ProcedureDecl, "parameters body")
    | named(ir.DefinitionDecl, "parameters type body")
    | named(ir.Property, "clauses", kind="assume")
)
_MESSAGES = (
    named(ir.Network, "lossy fair", kind="set bag")
    | named(ir.MessageDecl, "fields sender receiver")
    | named(ir.Message, "name")
    | named(ir.Send, "variable value")
    | named(ir.Bag, "item")
    | named(ir.Empty)
    | named((ir.BagWith, ir.BagWithout), "bag message")
    | named(ir.BagWithAll, "bag messages")
    | named(ir.BagItems, "bag")
)
_LIVENESS = (
    named(ir.Liveness, "clauses assumed excluded recurring slow")
    | named(ir.Recurrence, "binders goal")
    | named(ir.SlowStep, "action condition")
    | named(ir.LeadsTo, "binders premise goal", form="eventually, eventually always")
    | named(ir.Fairness, "where", strength="weak strong")
)
ALLOWED = Allowlist("a system with windows", _FORMULAS | _SYSTEM | _MESSAGES | _LIVENESS)

_ORIGINS = None, ir.Origin.BOUND, ir.Origin.ADDRESSED, ir.Origin.NOT_STOPPED
_PARTITIONS = ir.Origin.REACHED, ir.Origin.LINK_INTACT, ir.Origin.LINK_BROKEN
_FIELDS = t.Bool, t.Range, t.Sort, t.Order, t.Enum, t.Option, t.Set, t.Record
_STEPS = "action", "timeout", "on"


def allows_windows(spec: ir.Spec, decl: ir.InstanceDecl) -> bool:
    """Whether a result of `for_liveness` and `without_queues` has only the allowed parts.

    `estimates` has the allowed uses of counters.
    """
    used = spec.variables, spec.actions, spec.procedures, spec.liveness
    given = {name for name, value in decl.constants if isinstance(value, ir.Expr | ir.Entries)}
    slow = {step.action for each in spec.liveness for step in each.slow}
    return (
        ALLOWED.obstacle(spec) is None
        and all(x.origin in (*_ORIGINS, *_PARTITIONS) for x in reached(spec, used) if isinstance(x, ir.HasOrigin))
        and all(c.name in given or c.origin is ir.Origin.BOUND or has_no_numbers(spec, c.type) for c in spec.constants)
        and all(m.receiver for m in spec.messages)
        and all(isinstance(x, _FIELDS) for m in spec.messages for _, type_ in m.layout for x in t.types_in(type_))
        and all(_allows_fairness(spec, a, a.fairness) for a in spec.actions if a.fairness)
        and all(n.kind == "set" and can_resend(spec, decl, *spec.liveness) for n in spec.networks if n.fair)
        and all(a.kind in ("action", "timeout") for a in spec.actions if a.qualified in slow)
        and node_types(spec).isdisjoint(passed_orders(spec, (spec.actions, spec.liveness)))
        and _only_carries_messages(spec, used)
        and _only_stores_predecessors(spec, used)
    )


def has_no_numbers(spec: ir.Spec, type_: t.Type) -> bool:
    """Whether a type is made only of nodes, sorts, enums and truth values."""
    plain = t.Bool, t.Sort, t.Enum, t.Option, t.Set, t.Map
    return all(isinstance(x, plain) or x in node_types(spec) for x in t.types_in(type_, spec))


def _allows_fairness(spec: ir.Spec, action: ir.ActionDecl, fairness: ir.Fairness) -> bool:
    if action.kind == "on":
        return fairness.where is None and (fairness.strength == "strong") == spec.network_of(action.message).fair
    return action.kind in ("action", "timeout", "heal")


def _only_stores_predecessors(spec: ir.Spec, used: tuple[object, ...]) -> bool:
    """Whether each `.prev` of a counter is a new value as it is."""
    parts, nodes = [*reached(spec, used)], node_types(spec)
    stored = {id(x.value) for x in parts if isinstance(x, ir.Assign | ir.WithAt)}
    return all(id(x) in stored or x.type in nodes for x in parts if isinstance(x, ir.Previous))


def _only_carries_messages(spec: ir.Spec, used: tuple[object, ...]) -> bool:
    """Whether each bag and set of messages starts empty, and is read only to update it, or to take a message."""
    called = [each for each in reached(spec, used) if isinstance(each, ir.DefinitionDecl)]
    parts = [*everything((used, called))]
    reads = Counter(x.name for x in parts if isinstance(x, ir.Read))
    updates = Counter(x.variable for x in parts if isinstance(x, ir.Assign))

    def is_plain(store: ir.VariableDecl) -> bool:
        domains = [a.parameters[-1].domain for a in spec.actions if a.receives and a.message == store.message]
        taken = [each.bag if isinstance(each, ir.BagItems) else each for each in domains]
        return (
            is_empty(store.initial)
            and all(isinstance(each, ir.Read) and each.name == store.name for each in taken)
            and reads[store.name] == updates[store.name] + len(taken)
        )

    return all(is_plain(each) for each in spec.variables if each.holds_messages)


def allows_bags(spec: ir.Spec) -> bool:
    """Whether the queues of a spec start empty, and only its faults empty them, in steps that send nothing.

    So each message of a link that breaks again and again is out of transit again and again. `without_queues` has the
    allowed updates and handlers, and its result must pass `allows_windows`.
    """

    def uses(action: ir.ActionDecl) -> set[type]:
        parts = reached(spec, action.body)
        return {type(x) for x in parts if isinstance(x, ir.Enqueue | ir.Dequeue | ir.Empty)}

    if any(v.kind == "cut" for v in spec.variables):
        return False
    return all(is_empty(v.initial) for v in spec.variables if v.kind == "channels") and all(
        uses(action) <= ({ir.Enqueue, ir.Dequeue} if action.kind in _STEPS else {ir.Empty}) for action in spec.actions
    )
