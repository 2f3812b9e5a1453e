"""Loose bags for `windows`: they have each message once, and a *credit* for the messages that they do not track.

A bag gets credit in each step that gives it a second copy of a message, or in which it forgets one. While it has
credit, a receipt can leave its message in the bag, and any message that it would forget can be received. So a tracked
message is in the bag just if the real one has it, and its handler keeps its fairness.

A fair step takes a credit away in two stages. The counterpart of a real run takes the first at once. If the bag never
gets credit again, the real one has finitely many other messages, and the second comes after the last is received.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import replace
from itertools import product

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.enabled import consumes
from quorate.language.ir import build
from quorate.language.passes.widening.allowed import allows_bags
from quorate.language.passes.widening.sums import choice, number, plus
from quorate.language.traverse import children, everything, freshened, reached, rewritten, substitute
from quorate.source import Span
from quorate.support.frozen import frozen


@frozen
class Credit:
    """The permission for something that happens only finitely often, unless the credit is renewed.

    It also lasts while one of its `sources` is true.
    """

    variable: ir.VariableDecl
    sources: tuple[ir.Expr, ...] = ()

    @staticmethod
    def of(name: str, span: Span, *, at_first: bool = False) -> Credit:
        type_ = t.Range(number(0, span), number(2, span))
        return Credit(ir.VariableDecl(f"credit of {name}", span, type_, number(int(at_first), span), "state"))

    @property
    def lasts(self) -> ir.Expr:
        return build.compare(build.read(self.variable), ">", number(0, self.variable.span))

    @property
    def renewal(self) -> ir.Statement:
        return ir.Assign(self.variable.name, number(2, self.variable.span), self.variable.span)

    @property
    def aging(self) -> ir.Statement:
        """The statement that takes the first stage, which saves states."""
        span = self.variable.span
        return ir.Assign(self.variable.name, choice(self.lasts, number(1, span), number(0, span)), span)

    @property
    def inheriting(self) -> ir.Statement:
        span = self.variable.span
        is_due = build.all_of([build.not_(self.lasts), build.any_of(self.sources)])
        return ir.Choice(((is_due, (ir.Assign(self.variable.name, number(1, span), span),)),), (), span)

    @property
    def expiry(self) -> ir.ActionDecl:
        name, span = self.variable.name, self.variable.span
        guard = ir.Require(build.all_of([self.lasts, *map(build.not_, self.sources)]), span)
        body = guard, ir.Assign(name, plus(build.read(self.variable), number(1, span), -1), span)
        return ir.ActionDecl(
            f"{name} expires", span, "action", None, (), body, fairness=ir.Fairness("weak", None, span)
        )


def credits_of(spec: ir.Spec, stores: Collection[ir.VariableDecl]) -> dict[str, Credit]:
    """Those of some stores. To save states, answers have credit as long as their requests."""
    leads_to = {store.message: {store.message} for store in stores}
    for action in (each for each in spec.actions if each.handles and each.message in leads_to):
        built = (part.type for part in reached(spec, action.body) if isinstance(part, ir.Construct))
        leads_to[action.message] |= {t.show(each) for each in built} & leads_to.keys()
    for middle, kind in product(leads_to, leads_to):
        if middle in leads_to[kind]:
            leads_to[kind] |= leads_to[middle]
    alone = {store: Credit.of(store.name, store.span) for store in stores}

    def sources(kind: str | None) -> tuple[ir.Expr, ...]:
        return tuple(c.lasts for v, c in alone.items() if v.kind == "flying" and leads_to[kind] < leads_to[v.message])

    return {store.name: replace(credit, sources=sources(store.message)) for store, credit in alone.items()}


def is_patient(spec: ir.Spec, handler: ir.ActionDecl) -> bool:
    """Whether a handler is fair to each message for its node, and accepts it unless the node has stopped."""
    guards = (part for part in reached(spec, handler.body) if isinstance(part, ir.Require | ir.Pick))
    return handler.fairness == ir.Fairness("weak", None, handler.span) and all(
        isinstance(x, ir.Require) and x.origin in (ir.Origin.ADDRESSED, ir.Origin.NOT_STOPPED) for x in guards
    )


def holding(store: ir.VariableDecl, messages: ir.Expr) -> ir.Assign:
    """The statement after which a bag or set has just these messages, once."""
    if isinstance(store.type, t.Bag):
        messages = ir.BagWithAll(ir.Empty(type=store.type, span=store.span), messages, type=store.type, span=store.span)
    return ir.Assign(store.name, messages, store.span)


def each_in(store: ir.VariableDecl) -> ir.Binder:
    """A name for each message in a bag or set."""
    whole, message = build.read(store), t.Message(str(store.message))
    items = ir.BagItems(whole, type=t.Set(message), span=store.span) if isinstance(store.type, t.Bag) else whole
    return ir.Binder("m", message, items, store.span)


def without_queues(spec: ir.Spec) -> ir.Spec:
    """The spec with bags for its queues, which must then become loose: a broken link leaves one copy of the others.

    The queues lose nothing unless they break, and are only sent to and received from. Each kind has one handler, which
    `is_patient`. So each message arrives, unless its link breaks or its receiver stops, and the handlers are weakly
    fair to the bags too. A slow step waits just as long, if each receipt changes the state.
    """
    (property_,) = spec.liveness
    queues = {v.name: v for v in spec.variables if v.kind == "channels"}
    kinds = {name: [x.name for x in t.types_in(v.type) if isinstance(x, t.Message)] for name, v in queues.items()}
    bags = {kind: _bag(kind, queues[name].span) for name in queues for kind in kinds[name]}
    handlers = [action for action in spec.actions if action.receives and action.message in bags]
    if (
        not queues
        or not allows_bags(spec)
        or sorted(str(each.message) for each in handlers) != sorted(bags)
        or not all(each.kind == "on" and is_patient(spec, each) for each in handlers)
        or (property_.slow and not all(consumes(spec, each) for each in handlers))
    ):
        return spec

    def updates(name: str, x: ir.Expr, names: tuple[ir.Binder, ...], test: ir.Expr) -> Iterator[ir.Statement]:
        match x:
            case ir.Enqueue(_, ir.Construct(type=t.Message(kind)) as message):
                bag, new = build.read(bags[kind]), ir.SetOf(names, test, message, type=t.Set(message.type), span=x.span)
                more = ir.BagWithAll(bag, new, type=bag.type, span=x.span)
                yield ir.Assign(
                    bag.name, more if names else ir.BagWith(bag, message, type=bag.type, span=x.span), x.span
                )
            case ir.Empty() if len(names) == 2:
                for decl in (each for each in spec.messages if each.name in kinds[name]):
                    m = each_in(bags[decl.name])
                    ends = build.sender(decl, build.use(m)), build.receiver(decl, build.use(m))
                    breaks = substitute(freshened(test), {b.uid: end for b, end in zip(names, ends, strict=True)})
                    yield holding(bags[decl.name], build.where(m, build.not_(breaks)))
            case ir.MapOf(binder, body):
                yield from updates(name, body, (*names, binder), test)
            case ir.If(condition, then, ir.At()) if names:
                yield from updates(name, then, names, build.all_of([test, condition]))
            case ir.WithAt(_, _, value):
                yield from updates(name, value, names, test)
            case _:
                yield ir.Assign(name, build.read(queues[name]), x.span)  # which prevents the pass

    def receiving(action: ir.ActionDecl) -> ir.ActionDecl:
        if action not in handlers:
            return action
        (node, m), bag, span = action.parameters, bags[str(action.message)], action.span
        decl = next(each for each in spec.messages if each.name == action.message)
        is_own = build.compare(build.receiver(decl, build.use(m)), "==", build.use(node))
        taken = ir.Assign(bag.name, ir.BagWithout(build.read(bag), build.use(m), type=bag.type, span=span), span)
        body = (taken if _dequeues(each) else each for each in action.body)
        return replace(
            action,
            parameters=(node, replace(m, domain=each_in(bag).domain)),
            body=(ir.Require(is_own, span, origin=ir.Origin.ADDRESSED), *body),
        )

    def sending(statement: ir.Statement) -> Iterator[ir.Statement]:
        if isinstance(statement, ir.Assign) and statement.variable in queues:
            yield from updates(statement.variable, statement.value, (), build.truth(True, statement.span))
        else:
            yield statement

    def unordered(network: ir.Network) -> ir.Network:
        return replace(network, kind="bag", breaking=False) if network.kind == "fifo" else network

    wider = replace(
        rewritten(replace(spec, actions=tuple(map(receiving, spec.actions))), sending),
        network=spec.network and unordered(spec.network),
        variables=(*(v for v in spec.variables if v.name not in queues), *bags.values()),
    )
    is_left = any(isinstance(part, ir.Read) and part.name in queues for part in everything(wider))
    return spec if is_left else wider


def _bag(kind: str, span: Span) -> ir.VariableDecl:
    type_ = t.Bag(t.Message(kind))
    return ir.VariableDecl(f"flying {kind}", span, type_, ir.Empty(type=type_, span=span), "flying", message=kind)


def _dequeues(statement: ir.Statement) -> bool:
    value = statement.value if isinstance(statement, ir.Assign) else None
    while isinstance(value, ir.WithAt):
        value = children(value)[-1]
    return isinstance(value, ir.Dequeue)
