"""Finds the states that satisfy an initial predicate or an action, from left to right as TLC does."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from functools import cache
from typing import Any, NamedTuple

from quorate.source import Span
from quorate.tla.errors import EarlyRead, IncompleteAction, PerhapsUndefined, Refusal, Undefined, Unsupported
from quorate.tla.reference.calls import (
    TRANSPARENT,
    argument_cells,
    compile_entry,
    evaluate_primed,
    unfold,
    variable_key,
)
from quorate.tla.reference.expressions import compile_arm_choice
from quorate.tla.reference.machine import AFTER, NOW, Machine, Rule, with_arity, with_place
from quorate.tla.reference.scopes import Context, InstanceVariable, is_from_library, name_of
from quorate.tla.reference.sets import binder_frames, contains
from quorate.tla.reference.terms import Code, Frame, Term
from quorate.tla.values.forms import State

type Step = Callable[[Frame, State], Iterable[State]]
"""From the values that the new state has so far to each way to go on. A mere guard returns the same object."""

type Goal = tuple[Step, Frame]

_IN_ENABLED = ""
"""The key of an entry that marks the new states within `ENABLED`."""


def compile_step(m: Machine, t: Term) -> Step:
    compiled: Step | None = m.steps.get(t)
    if compiled is None:
        is_complete = len(t.parts) == _OPERANDS.get(t.kind, len(t.parts))
        compiled = (_STEPS.get(t.kind, _guard_step) if is_complete else _guard_step)(m, t)
        compiled = m.steps[t] = _branch_while_unassigned(m, t, compiled) if t.kind in ("\\lor", "exists") else compiled
    return compiled


def _branch_while_unassigned(m: Machine, t: Term, branches: Step) -> Step:
    """Return a step that follows all branches only while a variable lacks its value.

    After that, TLC stops at the first true one.
    """
    guard = cache(lambda: _guard_step(m, t))

    def run(frame: Frame, assigned: State) -> Iterable[State]:
        is_open = len(assigned) < m.variable_count or _IN_ENABLED in assigned
        return (branches if is_open else guard())(frame, assigned)

    return run


def run_in_sequence(goals: Sequence[Goal], assigned: State) -> Iterator[State]:
    stack = [iter((assigned,))]
    while stack:
        if (state := next(stack[-1], None)) is None:
            stack.pop()
        elif len(stack) > len(goals):
            yield state
        else:
            run, frame = goals[len(stack) - 1]
            stack.append(iter(run(frame, state)))


def _run_alternatives(goals: Iterable[Goal], assigned: State) -> Iterator[State]:
    has_passed = False
    for run, frame in goals:
        for state in run(frame, assigned):
            if state is not assigned or not has_passed:
                has_passed |= state is assigned
                yield state


def _set_new_state(m: Machine, assigned: State) -> None:
    if m.is_initial:
        m.now = assigned
    else:
        m.after = assigned


def _restoring_state(m: Machine, items: Iterable[Any], assigned: State) -> Iterator[Any]:
    """Yield the items, and set the new state again after each.

    A lazy set can read variables whenever it gives its next element.
    """
    for item in items:
        yield item
        _set_new_state(m, assigned)


def _guard_step(m: Machine, t: Term) -> Step:
    test = m.compile_test(t)

    def run(frame: Frame, assigned: State) -> Iterable[State]:
        _set_new_state(m, assigned)
        return (assigned,) if test(frame) else ()

    return run


def _call_step(m: Machine, t: Term) -> Step:
    if t.kind == "definition" and (t.detail.scope.module.is_in_java or _is_precomputed(m, t)):
        return _guard_step(m, t)
    enter = compile_entry(m, t)

    def run(frame: Frame, assigned: State) -> Iterable[State]:
        m.spend_work(1)
        body, inner = enter(frame)
        return compile_step(m, body)(inner, assigned)

    return run


def _is_precomputed(m: Machine, t: Term) -> bool:
    """Return whether a term is a constant of a module.

    TLC evaluates it before the search, so it does not follow its branches.
    """
    return m.is_exact and not t.parts and t.detail.scope.depth == 1 and not _has_variable(m, t, set())


def _application_step(m: Machine, t: Term) -> Step:
    """Return the step for `f[k]`. TLC takes its steps if `f` is a function whose entries it has not computed."""
    guard, keys = _guard_step(m, t), t.parts[1:]
    argument = m.compile(keys[0] if len(keys) == 1 else Term("tuple_literal", t.node, t.scope, keys))

    def run(frame: Frame, assigned: State) -> Iterable[State]:
        whole, inner = unfold(m, t.parts[0], frame)
        if whole.kind != "function_literal" or whole.scope.module.in_library:
            return guard(frame, assigned)
        _set_new_state(m, assigned)
        m.spend_work(1)
        if not contains(m, m.compile(whole, True)(inner).domain, key := argument(frame)):
            return guard(frame, assigned)
        return compile_step(m, whole.parts[-1])((*inner, key) if len(whole.parts) == 2 else inner + key, assigned)

    return run if m.is_exact else guard


def _junction_step(m: Machine, t: Term) -> Step:
    steps = [compile_step(m, each) for each in t.parts]
    if t.kind == "\\land":
        return lambda frame, assigned: run_in_sequence([(each, frame) for each in steps], assigned)
    return lambda frame, assigned: _run_alternatives([(each, frame) for each in m.order_alternatives(steps)], assigned)


def _quantifier_step(m: Machine, t: Term) -> Step:
    listed_frames = binder_frames(m, t)
    lazy_frames = binder_frames(m, t, True)
    body = compile_step(m, t.parts[-1])

    def for_all(frames: Sequence[Frame], depth: int, assigned: State) -> Iterator[State]:
        try:
            yield from run_in_sequence([(body, each) for each in frames], assigned)
        except Undefined as error:
            bound = [each[depth:][::-1] for each in frames]  # the first variable changes fastest
            is_known = all(type(value) is int for each in bound for value in each) or m.order.is_known_ascending(bound)
            raise (error if is_known else PerhapsUndefined.from_error(error)) from None

    def run(frame: Frame, assigned: State) -> Iterable[State]:
        _set_new_state(m, assigned)
        if t.kind == "forall":
            return for_all([*listed_frames(frame)], len(frame), assigned)
        frames = (
            _restoring_state(m, m.order_alternatives(lazy_frames(frame)), assigned)
            if m.is_initial
            else listed_frames(frame)
        )
        return _run_alternatives(((body, each) for each in frames), assigned)

    return run


def _conditional_step(m: Machine, t: Term) -> Step:
    if t.kind == "\\implies":
        t = Term("if_then_else", t.node, t.scope, [*t.parts, Term("literal", t.node, t.scope, detail=True)])
    arm = compile_arm_choice(m, t, lambda each: compile_step(m, each))

    def run(frame: Frame, assigned: State) -> Iterable[State]:
        _set_new_state(m, assigned)
        chosen: Step = arm(frame)
        return chosen(frame, assigned)

    return run


def _assigned_variable(m: Machine, t: Term, frame: Frame, is_new: bool) -> str | None:
    """Return the variable of the new state that a term stands for. `is_new` says whether it needs no prime."""
    t, frame = unfold(m, t, frame)
    if t.kind == "\\prime" and t.parts and not is_new:
        return _assigned_variable(m, t.parts[0], frame, True)
    return variable_key(m, t) if is_new else None


def _assignment_step(m: Machine, t: Term) -> Step:
    (left, right), guard = t.parts, _guard_step(m, t)
    if left.kind not in ("\\prime", "variable", *TRANSPARENT):
        return guard
    if t.kind == "\\subseteq":
        right = Term("\\powerset", right.node, right.scope, [right])
    code = m.compile(right) if t.kind == "\\eq" else m.compile_set(right, True)

    def choices(name: str, frame: Frame, assigned: State) -> Iterator[State]:
        try:
            for each in _restoring_state(m, m.order_elements(code(frame)), assigned):
                yield {**assigned, name: each}
        except Refusal as error:
            raise with_place(error, right) from None

    def run(frame: Frame, assigned: State) -> Iterable[State]:
        if (name := _assigned_variable(m, left, frame, m.is_initial)) is None or name in assigned:
            return guard(frame, assigned)
        _set_new_state(m, assigned)
        return ({**assigned, name: code(frame)},) if t.kind == "\\eq" else choices(name, frame, assigned)

    return run


def _tuple_components(m: Machine, t: Term) -> Callable[[Frame], list[tuple[Term, Frame]]]:
    """Return a function from a frame to the parts of nested tuples.

    They are found once if they are variables that no parameter stands for.
    """
    fixed: dict[object, list[tuple[Term, Frame]]] = {}

    def parts(t: Term, frame: Frame, kinds: set[str]) -> list[tuple[Term, Frame]]:
        kinds.add(t.kind)
        if t.kind in TRANSPARENT and not variable_key(m, t):
            return parts(*compile_entry(m, t)(frame), kinds)
        return [x for each in t.parts for x in parts(each, frame, kinds)] if t.kind == "tuple_literal" else [(t, frame)]

    def run(frame: Frame) -> list[tuple[Term, Frame]]:
        if m.enabling in fixed:
            return fixed[m.enabling]
        components = parts(t, frame, kinds := set[str]())
        if kinds <= {"definition", "tuple_literal", "variable"} and all(
            each.kind == "variable" for each, _ in components
        ):
            fixed[m.enabling] = components
        return components

    return run


def _is_unchanged(m: Machine, t: Term, frame: Frame) -> bool:
    code = m.compile(t)
    return m.are_equal(t, code(frame), evaluate_primed(m, code, frame))


def _unchanged_step(m: Machine, t: Term) -> Step:
    components = _tuple_components(m, t.parts[-1])

    def run(frame: Frame, assigned: State) -> Iterable[State]:
        new = dict(assigned)
        for part, inner in components(frame):
            if (name := variable_key(m, part)) and name not in new:
                new[name] = m.compile(part)(inner)
            else:
                m.after = dict(new)
                if not _is_unchanged(m, part, inner):
                    return ()
        return (new,)

    return run


def _box_step(m: Machine, t: Term) -> Step:
    action = compile_step(m, t.parts[0])
    stutter = _unchanged_step(m, t)
    return lambda frame, assigned: _run_alternatives([(action, frame), (stutter, frame)], assigned)


def _angle_step(m: Machine, t: Term) -> Step:
    action, components = compile_step(m, t.parts[0]), _tuple_components(m, t.parts[1])

    def run(frame: Frame, assigned: State) -> Iterator[State]:
        parts = components(frame)
        for state in action(frame, assigned):
            m.after = state
            if key := _first_unassigned(m, parts):
                subject, span = action_omitting(m, t.parts[0], frame, assigned, key)
                name = key.rpartition("!")[2]  # as in `InstanceVariable.key`
                message = f"{subject} gives `{name}` no value, but the subscript at {t.parts[1].span.place} needs one"
                hint = f"add `UNCHANGED {name}` to {subject}, or take `{name}` out of the subscript"
                raise IncompleteAction(message, span, hint)
            if not all(_is_unchanged(m, part, inner) for part, inner in parts):
                yield state

    return run


def _first_unassigned(m: Machine, subscript: Iterable[tuple[Term, Frame]]) -> str | None:
    """Return a variable that these parts of a subscript read, and to which the step has given no value."""
    for part, frame in subscript:
        if (key := variable_key(m, part)) and key not in m.after:
            return key
        try:
            evaluate_primed(m, m.compile(part), frame)
        except EarlyRead as error:
            return error.variable
    return None


class NamedAction(NamedTuple):
    """An action as the subject of a message, and its place."""

    subject: str
    span: Span


def action_omitting(m: Machine, t: Term, frame: Frame, assigned: State, key: str) -> NamedAction:
    """Return the last definition on the way to a branch of an action that gives the variable `key` no value.

    As for the names of steps, the branches end at the first conjunction below the whole action.
    """
    named, is_whole = NamedAction("this action", t.span), True

    def omits(part: Term, inner: Frame, min_values: int = 0) -> bool:
        return any(key not in state and len(state) >= min_values for state in compile_step(m, part)(inner, assigned))

    with suppress(Refusal, StopIteration):
        while not t.scope.module.in_library:
            _set_new_state(m, assigned)
            if t.kind in TRANSPARENT and not variable_key(m, t):
                named = _named_action(t) or named
                t, frame = compile_entry(m, t)(frame)
            elif t.kind == "\\lor":
                t, is_whole = next(part for part in t.parts if omits(part, frame)), False
            elif t.kind == "exists":
                frame = next(inner for inner in [*binder_frames(m, t)(frame)] if omits(t.parts[-1], inner))
                t, is_whole = t.parts[-1], False
            elif t.kind == "\\land" and len(t.parts) == 1:
                t = t.parts[0]
            elif t.kind == "\\land" and is_whole:
                choices = [part for part in t.parts if unfold(m, part, frame)[0].kind in ("\\lor", "exists")]
                t = next(part for part in choices if omits(part, frame, len(assigned) + 1))
            else:
                break
    return named


def _named_action(t: Term) -> NamedAction | None:
    """Return the name and the place of the definition that a term calls, unless a `LET` or the library has it."""
    if t.kind != "definition" or is_from_library(t.detail):
        return None
    unit = t.detail.node.parent
    if unit.type != "operator_definition" or unit.parent.type == "let_in":
        return None
    return NamedAction(f"`{name_of(unit.child_by_field_name('name'))}`", t.detail.scope.module.span(unit))


def _composition_step(m: Machine, t: Term) -> Step:
    first, second = (compile_step(m, each) for each in t.parts)

    def run(frame: Frame, assigned: State) -> Iterable[State]:
        now, states = m.now, list[State]()
        try:
            for middle in list(first(frame, {})):
                m.now = middle
                states += second(frame, assigned)
        finally:
            m.now = now
        return states

    return run


def _has_step(m: Machine, action: Step, frame: Frame, assigned: State, enabling: Context | None) -> bool:
    saved = (m.after, m.is_initial, m.enabling)
    reads = m.reads | NOW
    m.is_initial, m.enabling = False, enabling
    try:
        return next(iter(action(frame, assigned)), None) is not None
    except IncompleteAction:
        raise
    except Undefined as error:  # TLC stops at the first step, in its own order
        raise PerhapsUndefined.from_error(error) from None
    finally:
        m.after, m.is_initial, m.enabling = saved
        m.reads = reads | min(m.reads, 0)  # a use of a register counts outside too


def _compile_enabled(m: Machine, t: Term, loose: bool) -> Code:
    action = compile_step(m, t.parts[0])
    substitutes = t.scope.context.substitutes
    has_mapped = t.scope.context.has_instance_variables

    def run(frame: Frame) -> bool:
        if substitutes and (not has_mapped or _has_variable_argument(m, t, frame)):
            message = "this `ENABLED`, `WF` or `SF` is not supported within an instance that has variables"
            hint = "write it in the module that declares them, and pass it no action or variable as an argument"
            raise with_place(Unsupported(message, None, hint), t)
        return _has_step(m, action, frame, {_IN_ENABLED: True}, t.scope.context)

    return run


def is_constant(m: Machine, t: Term, frame: Frame) -> bool:
    return not (_has_variable(m, t, set()) or _has_variable_argument(m, t, frame))


def _has_variable_argument(m: Machine, t: Term, frame: Frame) -> bool:
    """Whether a parameter in a term stands for an expression with variables."""
    cells = argument_cells(m, t, frame, set())
    return any(_has_variable(m, each.term, set()) or _has_variable_argument(m, each.term, each.frame) for each in cells)


def _has_variable(m: Machine, t: Term, seen: set[Term]) -> bool:
    if t.kind == "variable" or isinstance(t.detail, InstanceVariable):
        return True
    seen.add(t)
    bodies = [m.body(t.detail, len(t.parts))] if t.kind == "definition" else []
    return any(each not in seen and _has_variable(m, each, seen) for each in (*t.parts, *bodies))


def _compile_composition(m: Machine, t: Term, loose: bool) -> Code:
    action = compile_step(m, t)

    def run(frame: Frame) -> bool:
        m.reads |= AFTER
        return _has_step(m, action, frame, m.after, m.enabling)

    return run


def _compile_subscripted_action(m: Machine, t: Term, loose: bool) -> Code:
    action, subscript = m.compile_test(t.parts[0]), t.parts[1]
    if t.kind == "step_expr_or_stutter":
        return lambda frame: _is_unchanged(m, subscript, frame) or action(frame)
    return lambda frame: not _is_unchanged(m, subscript, frame) and action(frame)


_OPERANDS = {"\\eq": 2, "\\in": 2, "\\subseteq": 2, "\\implies": 2, "\\cdot": 2, "\\unchanged": 1}
_STEPS: dict[str, Callable[[Machine, Term], Step]] = {
    **dict.fromkeys(TRANSPARENT, _call_step),
    **dict.fromkeys(("\\land", "\\lor"), _junction_step),
    **dict.fromkeys(("forall", "exists"), _quantifier_step),
    **dict.fromkeys(("if_then_else", "case", "\\implies"), _conditional_step),
    **dict.fromkeys(("\\eq", "\\in", "\\subseteq"), _assignment_step),
    "function_evaluation": _application_step,
    "\\unchanged": _unchanged_step,
    "\\cdot": _composition_step,
    "step_expr_or_stutter": _box_step,
    "step_expr_no_stutter": _angle_step,
}
RULES: dict[str, Rule] = {
    "\\enabled": with_arity(1, _compile_enabled),
    "\\unchanged": with_arity(1, lambda m, t, loose: lambda frame: _is_unchanged(m, t.parts[0], frame)),
    "\\cdot": with_arity(2, _compile_composition),
    "step_expr_or_stutter": _compile_subscripted_action,
    "step_expr_no_stutter": _compile_subscripted_action,
}
