"""The assumptions of a liveness verdict, in words."""

from collections.abc import Iterable, Iterator, Sequence

from quorate.interpret.spans import span_text
from quorate.language import ir
from quorate.language.passes.fair_kinds import is_link_copy
from quorate.source import Span


def fair_actions(spec: ir.Spec, property_: ir.Liveness) -> list[ir.ActionDecl]:
    """Return the fair steps that can help to reach the goal."""
    if all(clause.form == "always" for clause in property_.clauses):
        return []
    return [a for a in spec.actions if a.fairness and a.qualified not in property_.excluded and not is_link_copy(a)]


def assumes_delivery(spec: ir.Spec, property_: ir.Liveness) -> bool:
    """Return whether the property relies on fair handlers that assume more than their network promises."""
    handlers = (action for action in fair_actions(spec, property_) if action.kind == "on" and action.is_fair_alone)
    return any(_promises_no_delivery(spec.network_of(action.message)) for action in handlers)


def _promises_no_delivery(network: ir.Network) -> bool:
    return network.kind == "set" and not network.fair


def assumption_notes(spec: ir.Spec, holding: Sequence[tuple[ir.Liveness, Sequence[ir.ActionDecl]]]) -> Iterator[str]:
    """Yield sentences on what some properties assume. Each property is given with the fair steps that it uses."""
    alike: dict[str, list[str]] = {}
    for property_, actions in holding:
        named = (_fair_group_text(action) for action in actions if action.origin is not ir.Origin.FAULTS_END)
        alike.setdefault(", ".join(dict.fromkeys(named)), []).append(property_.name)
    for fair, names in alike.items():
        if fair:
            verb = "relies" if len(names) == 1 else "rely"
            yield f"{join_words(names)} {verb} on fairness, for each choice of the parameters: {fair}"
    handlers = [action for _, actions in holding for action in actions if action.kind == "on" and action.is_fair_alone]
    for network in spec.networks:
        if network_handlers := [action for action in handlers if spec.network_of(action.message) is network]:
            yield from _handler_assumptions(network, network_handlers)
    if any(action.origin is ir.Origin.NEXT_ROUND for _, actions in holding for action in actions):
        yield "a round that can end again and again does end"
    if any(action.origin is ir.Origin.FAULTS_END for _, actions in holding for action in actions):
        yield "only finitely many faults happen while the messages of one round are delivered"
    for_one_node = {action.qualified for action in spec.actions if action.kind == "lose" and action.role is not None}
    written = {action.qualified: action.family_name for action in spec.actions if action.process_step}
    for property_, _ in holding:
        excluded = dict.fromkeys(written.get(name, name) for name in property_.excluded if name not in for_one_node)
        parts = [_quoted_source(formula.span) for formula in (*property_.assumed, *property_.assumed_of_steps)]
        if parts := [*parts, *(f"no {name}" for name in excluded)]:
            yield f"{property_.name} assumes, from some point on: {join_words(parts)}"
        if property_.slow:
            yield f"{property_.name} assumes partial synchrony: from some point on, {_slow_steps_text(property_)}"
        if property_.recurring:
            yield (
                f"{property_.name} assumes "
                f"{join_words(_quoted_source(formula.span) for formula in property_.recurring)}"
            )


def _slow_steps_text(property_: ir.Liveness) -> str:
    slow, others = property_.slow, "no other fair step" + " of its component" * bool(property_.unawaited)
    names = dict.fromkeys(step.action for step in slow)
    waiting = f"{join_words(names)} {'happens' if len(names) == 1 else 'happen'} only if {others} is enabled"
    required = (f"{step.action} requires {_quoted_source(step.condition.span)}" for step in slow if step.condition)
    return "; ".join((waiting, *required))


def _quoted_source(span: Span) -> str:
    return f"`{' '.join(span_text(span).split())}`"


def _handler_assumptions(network: ir.Network, handlers: Sequence[ir.ActionDecl]) -> Iterator[str]:
    """Yield the assumptions of these fair handlers about their network."""
    kinds = join_words(dict.fromkeys(str(action.message) for action in handlers), "or")
    if network.fair:
        yield from _fair_link_assumptions(network, handlers, kinds)
    elif _promises_no_delivery(network):
        yield (
            f"fair handlers assume more than the network promises: no {kinds} is lost, and each arrives again and "
            "again, even if it is sent only once"
        )


def _fair_link_assumptions(network: ir.Network, handlers: Sequence[ir.ActionDecl], kinds: str) -> Iterator[str]:
    """Yield sentences on what the strong fairness of these handlers assumes about fair-lossy links."""
    there = "first in its queue" if network.kind == "fifo" else "in transit"
    yield (
        f"links are fair-lossy: any {kinds} can be lost, but one that is {there} again and again while its handler "
        "is enabled is received again and again"
    )
    if network.by_kind:
        ending = ", and otherwise their duplicates end" * (network.kind == "set")
        yield f"if one node keeps sending messages of a kind to another, some arrive even if they differ{ending}"
    if limited := [str(action.message) for action in handlers if action.fairness and action.fairness.where]:
        yield f"for {join_words(dict.fromkeys(limited))}, only states in which the `fair where` is true count for this"


def _fair_group_text(action: ir.ActionDecl) -> str:
    if action.fairness is not None and action.fairness.choice is not None:
        return _quoted_source(action.fairness.span)
    if action.process_step is not None:
        return action.family_name
    names = ", ".join(binder.name for binder in action.parameters)
    return f"{action.qualified}({names})" if names else action.qualified


def join_words(items: Iterable[str], word: str = "and") -> str:
    *others, last = items
    return f"{', '.join(others)} {word} {last}" if others else last
