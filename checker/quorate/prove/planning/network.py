"""What a proof on the declared network knows about each state of its bags and queues."""

from collections.abc import Iterator

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.transit import in_transit_set, sent_sets_covering, waiting_bags_covering
from quorate.language.ir import build
from quorate.prove.logic import terms as t
from quorate.prove.logic.environment import Environment
from quorate.prove.logic.evaluate import SymbolicEvaluator
from quorate.prove.logic.queues import ONE, ZERO, QueueV
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import MapV, Signature, SymbolicValue


def messages_were_sent_formula(e: SymbolicEvaluator, v: ir.VariableDecl, env: Environment) -> Term:
    """Return the formula stating that the messages in a variable are in `sent`. It is proved like a range."""
    formulas = []
    for sent in sent_sets_covering(e.spec, v):
        assert sent.message is not None
        m = ir.Binder("m", ty.Message(sent.message), in_transit_set(e.spec, v, sent.message), v.span)
        is_sent = build.compare(build.use(m), "in", ir.Read(sent.name, type=sent.type, span=v.span))
        formulas.append(e.truth(build.quantified("forall", [m], is_sent), env))
    return t.and_(*formulas)


def law_of_outbox(e: SymbolicEvaluator, v: ir.VariableDecl, env: Environment) -> Term:
    """Return the formula stating that each message in the queues of an outbox is in the `queued` bag of its sender.

    It needs no proof, because the generated steps add and remove each copy in both.
    """
    formulas = []
    for kind, bags in waiting_bags_covering(e.spec, v).items():
        assert isinstance(bags.type, ty.Map)
        m = ir.Binder("m", ty.Message(kind), in_transit_set(e.spec, v, kind), v.span)
        sender = ir.FieldOf(build.use(m), "from", type=bags.type.key, span=v.span)
        bag = build.at(ir.Read(bags.name, type=bags.type, span=v.span), sender)
        waits = build.compare(build.use(m), "in", ir.BagItems(bag, type=ty.Set(m.type), span=v.span))
        formulas.append(e.truth(build.quantified("forall", [m], waits), env))
    return t.and_(*formulas)


def laws_of_queues(signature: Signature, type_: ty.Type, value: SymbolicValue) -> Term:
    """Return the formula stating that the symbols of a variable represent queues, if it has any."""
    match type_, value:
        case ty.Map(key, ty.Queue() | ty.Map(_, ty.Queue()) as item), MapV(at):
            return signature.forall_keys(key, lambda k: laws_of_queues(signature, item, at(k)))
        case _, QueueV():
            return t.and_(*_laws_of_one_queue(signature, value))
        case _:
            return t.TRUE


def _laws_of_one_queue(signature: Signature, queue: QueueV[SymbolicValue]) -> Iterator[Term]:
    """Yield the laws that no length is negative, and that the ages do not rise along a lane."""
    for kind, lane in queue.lanes.items():
        yield t.le(ZERO, lane.stored)
        if len(queue.lanes) > 1:
            i, j = signature.fresh_variable(t.INT), signature.fresh_variable(t.INT)
            inside = t.and_(t.le(ONE, i), t.le(i, lane.stored), t.lt(i, j), t.le(j, lane.stored))
            yield t.forall((i, j), t.implies(inside, t.le(queue.age(kind, j), queue.age(kind, i))))
