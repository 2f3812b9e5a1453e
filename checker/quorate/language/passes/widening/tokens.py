"""Tokens: the values of a counter that are only copied and tested for equality, such as the generation of a lease.

An increment of the counter gives a token that differs from all earlier ones, and only this difference matters. So it
may as well give the least token that the state before the step does not have. If there is none, it passes the bound of
the instance, and the wider system proves nothing. The allowed forms are:

* One variable issues the tokens. It starts as a literal, the *first* token, and has only one entry. Each assignment
  to it adds a positive literal or takes `.next`, and an action has at most one of them, outside of procedures.
* Variables, fields of messages, `let`s and parameters of procedures hold copies of the same type, also in options and
  maps. They get no other values than `none` and the first token, which is never reused.
* Tokens are compared with each other by `==` and `!=`, and otherwise only with `none` and the first token.
* Messages with tokens are in bags or queues that start empty, and are neither fair-lossy nor synchronous. Their
  handlers are not strongly fair. The property has no `taken` or `old`.

No copy exceeds the counter. So a real run and its counterpart differ, in each step, by a one-to-one renaming of the
tokens before and after it. Thus the same formulas are true, the same steps are enabled, and the same ones change the
state. Only the fairness of a handler is about a token, which may stand for several real ones in turn. But if the
handler stays enabled, its message stays in transit and keeps the token from reuse. So weak fairness is about one real
message. Strong fairness and fair-lossy links would add up the chances of different ones.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.counters import Family, Field, families, incremented, is_empty
from quorate.language.analyses.liveness import watched_steps
from quorate.language.analyses.unbounded import given_bounds
from quorate.language.ir import build
from quorate.language.traverse import Body, children, freshened, rewritten, statements

_MOST = 8  # tokens besides the first, since each one makes the step longer


def with_reused_tokens(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.Spec:
    """The spec in which such counters issue the tokens of the instance again and again."""
    if any(map(watched_steps, spec.liveness)):
        return spec
    issued: dict[int, ir.Expr] = {}
    for counter, family in families(spec):
        first, last = _literal(counter.initial), _last(spec, decl, _item(counter.type))
        if (
            isinstance(first, ir.Const)
            and last is not None
            and _is_only_source(spec, counter, family)
            and _has_only_copies(spec, counter, family, first)
            and _has_plain_messages(spec, family)
        ):
            issued |= dict.fromkeys(family.increments, _unused(spec, family, first, last))

    def reusing(statement: ir.Statement) -> Iterator[ir.Statement]:
        match statement:
            case ir.Assign(_, ir.WithAt(_, _, new) as whole) if id(new) in issued:
                yield replace(statement, value=replace(whole, value=freshened(issued[id(new)])))
            case ir.Assign(_, new) if id(new) in issued:
                yield replace(statement, value=freshened(issued[id(new)]))
            case _:
                yield statement

    return rewritten(spec, reusing) if issued else spec


def _literal(value: ir.Expr | None) -> ir.Expr | None:
    """The value without the options and uniform maps around it."""
    match value:
        case ir.Lift(inner) | ir.MapOf(_, inner):
            return _literal(inner)
        case _:
            return value


def _last(spec: ir.Spec, decl: ir.InstanceDecl, type_: t.Type) -> int | None:
    """The greatest value of an order or an unbounded type in the instance."""
    match type_:
        case t.Order(name):
            return next((size - 1 for each, size in decl.sizes if each == name), None)
        case t.Range(_, ir.Read(name)):
            return next((each.most for each in given_bounds(spec, decl) if each.name == name), None)
        case _:
            return None


def _is_only_source(spec: ir.Spec, counter: ir.VariableDecl, family: Family) -> bool:
    """Whether the counter only grows, at most once in a step, and the family has no other increments."""

    def updates(body: Body) -> list[ir.Expr]:
        return [x.value for x in statements(body) if isinstance(x, ir.Assign) and x.variable == counter.name]

    def increment(update: ir.Expr) -> int | None:
        match update, counter.type:
            case ir.WithAt(ir.Read(counter.name), _, new), t.Map(t.Sort(sort), _) if sort in spec.fixed_sizes:
                operand = incremented(spec, new)
                old = operand.operand if isinstance(operand, ir.At) else None
            case new, _:
                old = incremented(spec, new)
        adds_nothing = any(isinstance(each, ir.Const) and not each.value for each in children(new))
        return id(new) if isinstance(old, ir.Read) and old.name == counter.name and not adds_nothing else None

    own = [updates(action.body) for action in spec.actions]
    return (
        all(len(each) <= 1 for each in own)
        and not any(updates(each.body) for each in spec.procedures)
        and family.increments == {increment(update): {counter.name} for each in own for update in each}
    )


def _has_only_copies(spec: ir.Spec, counter: ir.VariableDecl, family: Family, first: ir.Const) -> bool:
    """Whether each place has the type of the counter, and gets no value from outside of the family but the first."""
    variables = [each for each in spec.variables if each.name in family.places]
    bodies = (*(each.body for each in spec.actions), *(each.body for each in spec.procedures))
    lets = {x.binder.uid for body in bodies for x in statements(body) if isinstance(x, ir.Let)}
    types: dict[object, t.Type] = {each.name: each.type for each in variables if each.is_of_system}
    types |= {Field(decl.name, name): type_ for decl in spec.messages for name, type_ in decl.layout}
    types |= {binder.uid: binder.type for each in spec.procedures for binder in each.parameters}
    values = map(_literal, (*family.others, *(each.initial for each in variables)))
    return all(each in types and _item(types[each]) == _item(counter.type) for each in family.places - lets) and all(
        isinstance(each, ir.NoneValue) or each == first for each in values
    )


def _has_plain_messages(spec: ir.Spec, family: Family) -> bool:
    kinds = {place.kind for place in family.places if isinstance(place, Field)}
    stores = (store for kind in kinds for store in _stores(spec, kind))
    fairness = (each for action in spec.actions if action.message in kinds for each in action.fairness_conditions)
    return (
        not any(network.fair or network.synchronous for network in map(spec.network_of, kinds))
        and all(store.kind in ("flying", "channels") and is_empty(store.initial) for store in stores)
        and all(each.strength == "weak" for each in fairness)
    )


def _stores(spec: ir.Spec, kind: str) -> list[ir.VariableDecl]:
    return [each for each in spec.variables if t.Message(kind) in t.types_in(each.type, spec)]


def _item(type_: t.Type) -> t.Type:
    match type_:
        case t.Option(item) | t.Map(_, item):
            return _item(item)
        case _:
            return type_


def _unused(spec: ir.Spec, family: Family, first: ir.Const, last: int) -> ir.Expr:
    """The least token that the state before the step does not have, or else the one after the `last`."""
    span = first.span
    found: ir.Expr = replace(first, value=last + 1)
    if isinstance(first.type, t.Order):
        found = ir.Next(replace(first, value=last), type=first.type, span=span)
    for value in range(min(last, first.value + _MOST), first.value, -1):
        token = replace(first, value=value)
        is_used = build.old(build.any_of([*_uses(spec, family, token)]))
        found = ir.If(is_used, found, token, type=first.type, span=span)
    return found


def _uses(spec: ir.Spec, family: Family, token: ir.Expr) -> Iterator[ir.Expr]:
    """For each place of the state, the condition that it has the token."""
    yield from (_has(build.read(each), token) for each in spec.variables if each.name in family.places)
    for decl in spec.messages:
        message, span = t.Message(decl.name), token.span
        for name, type_ in (each for each in decl.layout if Field(decl.name, each[0]) in family.places):
            for store in _stores(spec, decl.name):
                bag = ir.InTransit(build.read(store), (None,) * len(decl.layout), type=t.Bag(message), span=span)
                each = ir.Binder("m", message, ir.BagItems(bag, type=t.Set(message), span=span), span)
                field = ir.FieldOf(build.use(each), name, type=t.erased(type_), span=span)
                yield build.quantified("exists", [each], _has(field, token))


def _has(value: ir.Expr, token: ir.Expr) -> ir.Expr:
    match value.type:
        case t.Map(key, _):
            each = ir.Binder("key", key, None, token.span)
            return build.quantified("exists", [each], _has(build.at(value, build.use(each)), token))
        case t.Option():
            is_some = build.compare(value, "!=", ir.NoneValue(type=value.type, span=token.span))
            return build.all_of([is_some, _has(build.unwrapped(value), token)])
        case _:
            return build.compare(value, "==", token)
