"""Elaboration of `forall x in D where P:` before an assignment or a `send`.

All choices read the same state, and the statement evaluates nothing for a choice for which `P` is false.
"""

from collections.abc import Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate import assignment_targets
from quorate.language.elaborate.assignment_targets import AssignmentTarget
from quorate.language.elaborate.context import ElaborationFailed, Scope
from quorate.language.elaborate.formulas.binders import Iteration, bind_all, bind_iteration
from quorate.language.elaborate.formulas.coercions import short_text
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.formulas.iteration import has_order
from quorate.language.elaborate.formulas.operators import as_set
from quorate.language.elaborate.formulas.tested_options import scope_assuming
from quorate.language.elaborate.system import messages
from quorate.language.ir import build
from quorate.language.syntax import tree as s
from quorate.language.traverse import free_uids, rewrite_bottom_up, subterms, with_fresh_uids
from quorate.source import Span

# --- assignments ------------------------------------------------------------------------------------


def elaborate_assignment(
    ex: Expressions, tree: s.ForallStatement, line: s.AssignStatement, scope: Scope, after: bool
) -> ir.Assign:
    """One assignment of maps. Each bound name is a key of the target, so no two choices assign the same place."""
    binders, inner = bind_all(ex, tree.bindings, scope)
    chosen = scope_assuming(inner, tree.where)
    where, target = ex.report.run_both(
        lambda: ex.check_optional_boolean(tree.where, inner),
        lambda: assignment_targets.resolve_target(ex, line.target, chosen, after),
    )
    value = ex.check(line.value, target.type, chosen)
    if len(binders) < sum(len(binding.names) for binding in tree.bindings):
        raise ElaborationFailed
    keys = _binders_by_target_step(ex, binders, target, line.target)
    last = max(keys)
    _, whole, key = target.steps[last]
    assert not isinstance(key, str)
    value = assignment_targets.updated_variable_value(replace(target, steps=target.steps[last + 1 :]), value)
    types = {binder.uid: build.key_type(target.steps[step][1]) for step, binder in keys.items()}
    tests = [test for binder in binders for test in _key_in_domain_conditions(binder, types[binder.uid])] + (
        [where] if where else []
    )
    if tests:
        value = ir.If(build.all_of(tests), value, build.at(whole, key), type=value.type, span=tree.span)
    for step in reversed(range(last + 1)):
        if step in keys:
            binder = replace(keys[step], type=types[keys[step].uid], domain=None)
            value = ir.MapOf(binder, value, type=target.steps[step][1].type, span=tree.span)
        else:
            value = assignment_targets.updated_variable_value(
                replace(target, steps=target.steps[step : step + 1]), value
            )
            later = [replace(b, type=types[b.uid], domain=None) for i, b in keys.items() if i > step]
            value = _guard_partial_update(ex, later, tests, target.steps[step], value)
    may_have_no_keys = any(ex.symbols.has_range(type_) for type_ in types.values())
    may_skip_a_domain = may_have_no_keys and not ex.symbols.is_total(*(binder.domain for binder in binders))
    if may_skip_a_domain or any(_may_be_outside_key_range(ex, binder, types[binder.uid]) for binder in binders):
        exists = build.compare(build.at(whole, key), "==", build.at(whole, key))  # undefined for a wrong key
        checked = ir.Quantified("forall", binders, where, exists, type=t.Bool(), span=tree.span)
        value = ir.If(checked, value, target.steps[0][1], type=value.type, span=tree.span)
    return ir.Assign(target.variable.name, with_fresh_uids(value), tree.span)


def _guard_partial_update(
    ex: Expressions,
    later: Sequence[ir.Binder],
    tests: Sequence[ir.Expr],
    step: tuple[Span, ir.Expr, ir.Expr | str],
    changed: ir.Expr,
) -> ir.Expr:
    """The new value at a step of the target that is not a bound name. If the step can fail, it is taken only if the
    names that are `later` keys have a choice."""
    span, whole, key = step
    if isinstance(key, str):
        is_total = not isinstance(whole, ir.Unwrap)
    else:
        is_total = (
            isinstance(whole.type, t.Map) and not ex.symbols.has_range(whole.type.key) and ex.symbols.is_total(key)
        )
    if is_total:
        return changed
    chosen = build.quantified("exists", later, build.all_of(tests) if tests else build.boolean(True, span))
    same = whole.operand if isinstance(whole, ir.Unwrap) else whole
    return ir.If(with_fresh_uids(chosen), changed, with_fresh_uids(same), type=changed.type, span=span)


def _binders_by_target_step(
    ex: Expressions, binders: Sequence[ir.Binder], target: AssignmentTarget, written: s.ExprTree
) -> dict[int, ir.Binder]:
    """The bound names, by the first step of the target that uses each. It must be a key of a map there."""
    found = {}
    for binder in binders:
        uses = (
            i for i, (_, _, key) in enumerate(target.steps) if not isinstance(key, str) and binder.uid in free_uids(key)
        )
        step = next(uses, None)
        if step is None or not isinstance(target.steps[step][2], ir.Local):
            message = (
                f"`{binder.name}` is not a key in `{short_text(written.span)}`, so its choices could assign one place"
            )
            hint = f"assign `{binder.name}.field` or `m[{binder.name}]`; to use one choice, write `pick`"
            ex.report.error("Q0408", message, written.span, hint)
        if not isinstance(target.steps[step][1].type, t.Map):
            hint = f"assign the whole sequence: `s := [… for {binder.name} in 1..length(s)]`"
            ex.report.error("Q0408", "`forall` cannot assign the items of a sequence", written.span, hint)
        found[step] = binder
    return found


def _key_in_domain_conditions(binder: ir.Binder, keys: t.Type) -> list[ir.Expr]:
    """The condition that a key is a choice for the name, unless all are."""
    if binder.domain is None and binder.type == keys:
        return []
    every = build.set_where(replace(binder, domain=None), build.boolean(True, binder.span))
    return [build.compare(build.use(binder), "in", binder.domain or every)]


def _may_be_outside_key_range(ex: Expressions, binder: ir.Binder, keys: t.Type) -> bool:
    """Whether a choice can have an integer outside of the range of the keys."""
    return bool(_key_in_domain_conditions(binder, keys)) and ex.symbols.has_range(keys)


# --- messages ---------------------------------------------------------------------------------------


def elaborate_send(ex: Expressions, tree: s.ForallStatement, line: s.SendStatement, scope: Scope) -> list[ir.Statement]:
    """The statements of one `send`, each changed to take effect for all choices."""
    names = bind_iteration(ex, tree.bindings, scope)
    where, statements = ex.report.run_both(
        lambda: ex.check_optional_boolean(tree.where, names.scope),
        lambda: messages.elaborate_send(ex, line, scope_assuming(names.scope, tree.where)),
    )
    if scope.role is not None and (line.after_sync or line.message.text in scope.role.waits):
        hint = "to send to many nodes, write `send … to each n in …`"
        ex.report.error("Q0431", "a message that waits for a sync cannot be sent with `forall`", line.span, hint)
    found: list[ir.Statement] = []
    for statement in statements:
        assert isinstance(statement, ir.Assign)
        value = _network_value_after_all_choices(ex, names, *_evaluate_where_first(ex, where, statement), line.span)
        found.append(replace(statement, value=with_fresh_uids(value), span=tree.span))
    return found


def send_for_all_choices(
    ex: Expressions, binders: Sequence[ir.Binder], where: ir.Expr, sending: Sequence[ir.Statement]
) -> list[ir.Statement]:
    """The generated statements that send one message, each changed to do so for all choices of the binders."""
    names = Iteration(tuple(binders), {}, tuple(binders), Scope())
    changes = (statement for statement in sending if isinstance(statement, ir.Assign))
    return [
        replace(one, value=with_fresh_uids(_network_value_after_all_choices(ex, names, where, one, one.span)))
        for one in changes
    ]


def _evaluate_where_first(ex: Expressions, where: ir.Expr | None, one: ir.Assign) -> tuple[ir.Expr | None, ir.Assign]:
    """The condition of a `forall`, and its change for one choice.

    A set of messages has one condition, after the domains of all its names. Where the order matters, the condition of
    the `forall` moves into the domain of the receivers.
    """
    match one:
        case ir.Send(value=ir.Binary() as more, messages=ir.SetOf((receiver,)) as new) if (
            where is not None and receiver.domain is not None and not ex.symbols.is_total(where, receiver.domain)
        ):
            some = as_set(ex, receiver.domain)
            assert isinstance(some.type, t.Set)
            domain = ir.If(where, some, build.set_of(some.type, (), some.span), type=some.type, span=some.span)
            new = replace(new, binders=(replace(receiver, domain=domain),))
            return None, replace(one, value=replace(more, right=new))
        case _:
            return where, one


def _network_value_after_all_choices(
    ex: Expressions, names: Iteration, where: ir.Expr | None, one: ir.Assign, line: Span
) -> ir.Expr:
    """The value of a set, a bag or the queues after the change for each choice."""
    where, value = where and names.substitute_items(ex, where), names.substitute_items(ex, one.value)
    match one, value:
        case ir.Send(), ir.Binary(right=ir.SetLiteral(items=(message,)) as new) as more:
            return replace(more, right=ir.SetOf(names.binders, where, message, type=new.type, span=new.span))
        case ir.Send(), ir.Binary(right=ir.SetOf() as new) as more:
            tests = [test for test in (where, new.where) if test is not None]
            both = build.all_of(tests) if tests else None
            return replace(more, right=replace(new, binders=(*names.binders, *new.binders), where=both))
        case _, ir.BagWith() | ir.BagWithAll():
            pass
        case _:
            _check_fifo_order(ex, names, value, line)

    before = ir.Read(one.variable, type=value.type, span=one.span)

    def continued(part: ir.Expr, start: ir.Expr) -> ir.Expr:
        if isinstance(part, ir.InTransit) and part.store == start:  # operands read the queues before the statement
            return replace(part, store=before)
        return start if isinstance(part, ir.Read) and part.name == one.variable else part

    def repeated(binders: Sequence[ir.Binder], start: ir.Expr) -> ir.Expr:
        if not binders:
            if isinstance(value, ir.BagWith | ir.BagWithAll):  # in rounds, the message can read the bag too
                return replace(value, bag=start)
            return rewrite_bottom_up(value, lambda part: continued(part, start))
        so_far = ir.Binder("messages", value.type, None, one.span)
        body, test = repeated(binders[1:], build.use(so_far)), None if binders[1:] else where
        return ir.Fold("forall", (binders[0], so_far), start, test, body, type=value.type, span=one.span)

    return repeated(names.binders, before)


def _check_fifo_order(ex: Expressions, names: Iteration, queues: ir.Expr, line: Span) -> None:
    """Report a name without an order whose choices can send on one channel."""
    message = next(part.message for part in subterms(queues) if isinstance(part, ir.Enqueue))
    assert isinstance(message, ir.Construct)
    ends = {end.uid for end in message.fields[-2:] if isinstance(end, ir.Local)}
    for binder in names.binders:
        if not has_order(binder) and binder.uid not in ends:
            what = f"the messages for the choices of `{binder.name}` have no order, but the network is `fifo`"
            hint = "choose from a sequence, a range or an order, or send one message for each sender or receiver"
            ex.report.error("Q0305", what, line, hint)
