"""Bags of messages without a limit. These passes apply to bags that steps only send to, receive from and lose from."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.liveness import monitored_steps
from quorate.language.ir import build
from quorate.language.passes.resending import resending_preserves_verdict
from quorate.language.traverse import map_body, map_statements, walk_parts, walk_with_callees

_ABSORBED = "has sent one of many"


def with_duplicating_networks(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.Spec:
    """The spec in which fair-lossy bags also duplicate, if `resending` can then check it.

    A message that is in the bag is in transit there. A receipt that leaves a copy leaves a duplicate.
    """
    plain = {bag.message for bag in approximable_bags(spec)}
    bags = [v for v in spec.variables if v.kind == "flying" and spec.network_of(v.message).fair]
    if not bags or any(bag.message not in plain for bag in bags):
        return spec
    known = {variable.name for variable in spec.variables}
    sets = {bag.name: _sent_set_declaration(bag) for bag in bags}

    def sending(statement: ir.Statement) -> Iterator[ir.Statement]:
        if not isinstance(statement, ir.Assign) or (sent := sets.get(statement.variable)) is None:
            yield statement
        elif sent.name not in known and (new := _added_messages(statement.value)) is not None:
            yield build.send(build.read(sent), new, statement.span)

    def receiving(action: ir.ActionDecl) -> ir.ActionDecl:
        match action.parameters:
            case (*others, ir.Binder(domain=ir.BagItems(ir.Read(name))) as message) if name in sets:
                return replace(action, parameters=(*others, replace(message, domain=build.read(sets[name]))))
            case _:
                return action

    def duplicating(network: ir.Network) -> ir.Network:
        return replace(network, kind="set", by_kind=False) if network.fair and network.kind == "bag" else network

    changed, kinds = map_statements(spec, sending), {bag.message for bag in bags}
    approximation = replace(
        changed,
        network=spec.network and duplicating(spec.network),
        other_networks=tuple(map(duplicating, spec.other_networks)),
        variables=(
            *(variable for variable in spec.variables if variable.name not in sets),
            *(sent for sent in sets.values() if sent.name not in known),
        ),
        actions=tuple(receiving(a) for a in changed.actions if a.kind != "lose" or a.message not in kinds),
    )
    return approximation if resending_preserves_verdict(approximation, decl, *spec.liveness) else spec


def with_saturating_bags(spec: ir.Spec) -> ir.Spec:
    """The spec in which bags count the copies of a message as 0, 1 and many.

    A handler gets a copy that leaves many, and is not fair. So a fair run leaves one again and again. The counterpart
    of a real run does so in each receipt that is the last before a send, and thus has a copy whenever the real one has.
    A send that adds to many negates a variable, so that the same steps change the state.
    """
    bags = {bag.name: bag for bag in approximable_bags(spec)}
    if not bags or any(map(monitored_steps, spec.liveness)):
        return spec
    flag = ir.VariableDecl(_ABSORBED, spec.span, t.Bool(), build.boolean(False, spec.span), "state")

    def capped(statement: ir.Statement) -> Iterator[ir.Statement]:
        if (
            not isinstance(statement, ir.Assign)
            or statement.variable not in bags
            or not (new := _added_messages(statement.value))
        ):
            yield statement
            return
        bag, span = build.read(bags[statement.variable]), statement.span
        sent = ir.Binder("sent", new.type, None, span)
        one, other = (ir.Binder("m", t.Message(str(bags[bag.name].message)), build.use(sent), span) for _ in range(2))
        is_absorbed = build.quantified("exists", [one], _has_two_copies_formula(bag, one))
        others = build.set_where(other, build.not_(_has_two_copies_formula(bag, other)))
        yield ir.Let(sent, new, span)
        yield ir.Choice(((is_absorbed, (build.toggle_flag_once(flag),)),), (), span)
        yield ir.Assign(bag.name, ir.BagWithAll(bag, others, type=bag.type, span=span), span)

    def leaving_many(handler: ir.ActionDecl) -> ir.ActionDecl:
        def instead(statement: ir.Statement) -> Iterator[ir.Statement]:
            match statement:
                case ir.Assign(name, ir.BagWithout(bag)) if name in bags:
                    yield ir.Require(_has_two_copies_formula(bag, handler.parameters[-1]), statement.span)
                case _:
                    yield statement

        return replace(handler, body=map_body(handler.body, instead), fairness=None)

    approximation, kinds = map_statements(spec, capped), {bag.message for bag in bags.values()}
    copies = (leaving_many(action) for action in approximation.actions if action.is_handler and action.message in kinds)
    return replace(approximation, variables=(*spec.variables, flag), actions=(*approximation.actions, *copies))


def approximable_bags(spec: ir.Spec) -> Iterator[ir.VariableDecl]:
    """The bags that start empty, and have only the allowed uses. Their handlers are fair to all messages or to none."""
    bodies = [*walk_parts(([a.body for a in spec.actions], [p.body for p in spec.procedures]))]
    reads = Counter(part.name for part in walk_parts(_parts_used_by_fair_runs(spec)) if isinstance(part, ir.Read))
    for bag in (v for v in spec.variables if v.kind == "flying" and isinstance(v.initial, ir.Empty)):
        own = [action for action in spec.actions if action.message == bag.message and not action.sends_queued_message]
        updates = [each.value for each in bodies if isinstance(each, ir.Assign) and each.variable == bag.name]
        domains = [action.parameters[-1].domain for action in own if action.takes_message]
        if (
            not spec.network_of(bag.message).synchronous
            and all(action.kind in ("on", "lose") and _has_only_unconditional_fairness(action) for action in own)
            and all(isinstance(each, ir.BagWith | ir.BagWithAll | ir.BagWithout) for each in updates)
            and all(isinstance(each, ir.BagItems) for each in domains)
            and all(_is_read_of(vars(each)["bag"], bag) for each in (*updates, *domains))
            and sum(isinstance(each, ir.BagWithout) for each in updates) == len(domains)
            and reads[bag.name] == len(updates) + len(domains)
        ):
            yield bag


def _parts_used_by_fair_runs(spec: ir.Spec) -> list[object]:
    """The parts of the spec on which its fair runs depend, each once."""
    used = (spec.actions, spec.procedures, spec.liveness, spec.initially, spec.variables)
    return [*used, *(part for part in walk_with_callees(spec, used) if isinstance(part, ir.DefinitionDecl))]


def _has_only_unconditional_fairness(action: ir.ActionDecl) -> bool:
    return all(each.where is None and each.choice is None for each in action.fairness_conditions)


def _is_read_of(expr: ir.Expr, variable: ir.VariableDecl) -> bool:
    return isinstance(expr, ir.Read) and expr.name == variable.name


def _added_messages(update: ir.Expr) -> ir.Expr | None:
    """The set of the messages that an update of a bag sends."""
    match update:
        case ir.BagWith(_, message):
            return build.set_of(t.Set(message.type), [message], update.span)
        case ir.BagWithAll(_, messages):
            return messages
        case _:
            return None


def _has_two_copies_formula(bag: ir.Expr, message: ir.Binder) -> ir.Expr:
    def has(copies: ir.Expr) -> ir.Expr:
        return build.compare(build.use(message), "in", ir.BagItems(copies, type=t.Set(message.type), span=bag.span))

    return build.all_of([has(bag), has(ir.BagWithout(bag, build.use(message), type=bag.type, span=bag.span))])


def _sent_set_declaration(bag: ir.VariableDecl) -> ir.VariableDecl:
    type_ = t.Set(t.Message(str(bag.message)))
    return replace(bag, name=f"sent {bag.message}", kind="sent", type=type_, initial=build.set_of(type_, (), bag.span))
