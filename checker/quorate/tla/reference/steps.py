"""Finds the states that satisfy an initial predicate or an action, from left to right as TLC does."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from functools import cache
from typing import Any, NamedTuple, TypeAlias

from quorate.source import Span
from quorate.tla.errors import EarlyRead, IncompleteAction, PerhapsUndefined, Refusal, Undefined, Unsupported
from quorate.tla.reference.calls import TRANSPARENT, arguments_in, entry, primed, unfolded, variable
from quorate.tla.reference.expressions import branch
from quorate.tla.reference.machine import AFTER, NOW, Machine, Rule, placed, taking
from quorate.tla.reference.scopes import Context, Mapped, is_from_library, name_of
from quorate.tla.reference.sets import bindings, contains
from quorate.tla.reference.terms import Code, Frame, Term
from quorate.tla.values import State

Step: TypeAlias = Callable[[Frame, State], Iterable[State]]
"""From the values that the new state has so far to each way to go on. A mere guard returns the same object."""

Goal: TypeAlias = tuple[Step, Frame]

_IN_ENABLED = ""
"""The key of an entry that marks the new states within `ENABLED`."""


def step(m: Machine, t: Term) -> Step:
    found: Step | None = m.steps.get(t)
    if found is None:
        is_complete = len(t.parts) == _OPERANDS.get(t.kind, len(t.parts))
        found = (_STEPS.get(t.kind, _guard) if is_complete else _guard)(m, t)
        found = m.steps[t] = _while_open(m, t, found) if t.kind in ("\\lor", "exists") else found
    return found


def _while_open(m: Machine, t: Term, branches: Step) -> Step:
    """TLC follows all branches only while a variable lacks its value. Then it stops at the first true one."""
    guard = cache(lambda: _guard(m, t))

    def run(frame: Frame, known: State) -> Iterable[State]:
        is_open = len(known) < m.variable_count or _IN_ENABLED in known
        return (branches if is_open else guard())(frame, known)

    return run


def all_of(goals: Sequence[Goal], known: State) -> Iterator[State]:
    stack = [iter((known,))]
    while stack:
        if (state := next(stack[-1], None)) is None:
            stack.pop()
        elif len(stack) > len(goals):
            yield state
        else:
            run, frame = goals[len(stack) - 1]
            stack.append(iter(run(frame, state)))


def _any_of(goals: Iterable[Goal], known: State) -> Iterator[State]:
    has_passed = False
    for run, frame in goals:
        for state in run(frame, known):
            if state is not known or not has_passed:
                has_passed |= state is known
                yield state


def _enter(m: Machine, known: State) -> None:
    if m.is_initial:
        m.now = known
    else:
        m.after = known


def _resumed(m: Machine, items: Iterable[Any], known: State) -> Iterator[Any]:
    """A set that is not listed can read variables whenever it gives its next element."""
    for item in items:
        yield item
        _enter(m, known)


def _guard(m: Machine, t: Term) -> Step:
    test = m.test(t)

    def run(frame: Frame, known: State) -> Iterable[State]:
        _enter(m, known)
        return (known,) if test(frame) else ()

    return run


def _call(m: Machine, t: Term) -> Step:
    if t.kind == "definition" and (t.detail.scope.module.is_in_java or _is_precomputed(m, t)):
        return _guard(m, t)
    enter = entry(m, t)

    def run(frame: Frame, known: State) -> Iterable[State]:
        m.spend(1)
        body, inner = enter(frame)
        return step(m, body)(inner, known)

    return run


def _is_precomputed(m: Machine, t: Term) -> bool:
    """TLC evaluates a constant of a module before the search, so it does not follow its branches."""
    return m.is_exact and not t.parts and t.detail.scope.depth == 1 and not _has_variable(m, t, set())


def _entry(m: Machine, t: Term) -> Step:
    """TLC takes the steps of `f[k]`, if `f` is a function whose entries it has not computed."""
    guard, keys = _guard(m, t), t.parts[1:]
    argument = m.code(keys[0] if len(keys) == 1 else Term("tuple_literal", t.node, t.scope, keys))

    def run(frame: Frame, known: State) -> Iterable[State]:
        whole, inner = unfolded(m, t.parts[0], frame)
        if whole.kind != "function_literal" or whole.scope.module.in_library:
            return guard(frame, known)
        _enter(m, known)
        m.spend(1)
        if not contains(m.code(whole, True)(inner).domain, key := argument(frame)):
            return guard(frame, known)
        return step(m, whole.parts[-1])((*inner, key) if len(whole.parts) == 2 else inner + key, known)

    return run if m.is_exact else guard


def _junction(m: Machine, t: Term) -> Step:
    steps, join = [step(m, each) for each in t.parts], all_of if t.kind == "\\land" else _any_of
    return lambda frame, known: join([(each, frame) for each in steps], known)


def _quantifier(m: Machine, t: Term) -> Step:
    listed, unlisted, body = bindings(m, t), bindings(m, t, True), step(m, t.parts[-1])

    def for_all(frames: Sequence[Frame], depth: int, known: State) -> Iterator[State]:
        try:
            yield from all_of([(body, each) for each in frames], known)
        except Undefined as error:
            bound = [each[depth:][::-1] for each in frames]  # the first variable changes fastest
            is_known = all(type(value) is int for each in bound for value in each) or m.order.is_known_ascending(bound)
            raise (error if is_known else PerhapsUndefined.of(error)) from None

    def run(frame: Frame, known: State) -> Iterable[State]:
        _enter(m, known)
        if t.kind == "forall":
            return for_all([*listed(frame)], len(frame), known)
        frames = _resumed(m, unlisted(frame), known) if m.is_initial else listed(frame)
        return _any_of(((body, each) for each in frames), known)

    return run


def _conditional(m: Machine, t: Term) -> Step:
    if t.kind == "\\implies":
        t = Term("if_then_else", t.node, t.scope, [*t.parts, Term("literal", t.node, t.scope, detail=True)])
    arm = branch(m, t, lambda each: step(m, each))

    def run(frame: Frame, known: State) -> Iterable[State]:
        _enter(m, known)
        chosen: Step = arm(frame)
        return chosen(frame, known)

    return run


def _target(m: Machine, t: Term, frame: Frame, is_new: bool) -> str | None:
    """The variable of the new state that a term stands for. `is_new` says whether it needs no prime."""
    t, frame = unfolded(m, t, frame)
    if t.kind == "\\prime" and t.parts and not is_new:
        return _target(m, t.parts[0], frame, True)
    return variable(m, t) if is_new else None


def _assignment(m: Machine, t: Term) -> Step:
    (left, right), guard = t.parts, _guard(m, t)
    if left.kind not in ("\\prime", "variable", *TRANSPARENT):
        return guard
    if t.kind == "\\subseteq":
        right = Term("\\powerset", right.node, right.scope, [right])
    code = m.code(right) if t.kind == "\\eq" else m.set(right, True)

    def choices(name: str, frame: Frame, known: State) -> Iterator[State]:
        try:
            for each in _resumed(m, m.counted((m.backwards if m.is_backwards else m.each)(code(frame))), known):
                yield {**known, name: each}
        except Refusal as error:
            raise placed(error, right) from None

    def run(frame: Frame, known: State) -> Iterable[State]:
        if (name := _target(m, left, frame, m.is_initial)) is None or name in known:
            return guard(frame, known)
        _enter(m, known)
        return ({**known, name: code(frame)},) if t.kind == "\\eq" else choices(name, frame, known)

    return run


def _components(m: Machine, t: Term) -> Callable[[Frame], list[tuple[Term, Frame]]]:
    """The parts of nested tuples. They are found once if they are variables that no parameter stands for."""
    fixed: dict[object, list[tuple[Term, Frame]]] = {}

    def parts(t: Term, frame: Frame, kinds: set[str]) -> list[tuple[Term, Frame]]:
        kinds.add(t.kind)
        if t.kind in TRANSPARENT and not variable(m, t):
            return parts(*entry(m, t)(frame), kinds)
        return [x for each in t.parts for x in parts(each, frame, kinds)] if t.kind == "tuple_literal" else [(t, frame)]

    def run(frame: Frame) -> list[tuple[Term, Frame]]:
        if m.enabling in fixed:
            return fixed[m.enabling]
        found = parts(t, frame, kinds := set[str]())
        if kinds <= {"definition", "tuple_literal", "variable"} and all(each.kind == "variable" for each, _ in found):
            fixed[m.enabling] = found
        return found

    return run


def _stays(m: Machine, t: Term, frame: Frame) -> bool:
    code = m.code(t)
    return bool(code(frame) == primed(m, code, frame))


def _unchanged(m: Machine, t: Term) -> Step:
    components = _components(m, t.parts[-1])

    def run(frame: Frame, known: State) -> Iterable[State]:
        new = dict(known)
        for part, inner in components(frame):
            if (name := variable(m, part)) and name not in new:
                new[name] = m.code(part)(inner)
            else:
                m.after = dict(new)
                if not _stays(m, part, inner):
                    return ()
        return (new,)

    return run


def _or_stutter(m: Machine, t: Term) -> Step:
    action, stutter = step(m, t.parts[0]), _unchanged(m, t)
    return lambda frame, known: _any_of([(action, frame), (stutter, frame)], known)


def _no_stutter(m: Machine, t: Term) -> Step:
    action, components = step(m, t.parts[0]), _components(m, t.parts[1])

    def run(frame: Frame, known: State) -> Iterator[State]:
        parts = components(frame)
        for state in action(frame, known):
            m.after = state
            if key := _first_unassigned(m, parts):
                subject, span = action_without(m, t.parts[0], frame, known, key)
                name = key.rpartition("!")[2]  # as in `Mapped.key`
                message = f"{subject} gives `{name}` no value, but the subscript at {t.parts[1].span.place} needs one"
                hint = f"add `UNCHANGED {name}` to {subject}, or take `{name}` out of the subscript"
                raise IncompleteAction(message, span, hint)
            if not all(_stays(m, part, inner) for part, inner in parts):
                yield state

    return run


def _first_unassigned(m: Machine, subscript: Iterable[tuple[Term, Frame]]) -> str | None:
    """Return a variable that these parts of a subscript read, and to which the step has given no value."""
    for part, frame in subscript:
        if (key := variable(m, part)) and key not in m.after:
            return key
        try:
            primed(m, m.code(part), frame)
        except EarlyRead as error:
            return error.variable
    return None


class NamedAction(NamedTuple):
    """An action as the subject of a message, and its place."""

    subject: str
    span: Span


def action_without(m: Machine, t: Term, frame: Frame, known: State, key: str) -> NamedAction:
    """Return the last definition on the way to a branch of an action that gives the variable `key` no value.

    As for the names of steps, the branches end at the first conjunction below the whole action.
    """
    named, is_whole = NamedAction("this action", t.span), True

    def omits(part: Term, inner: Frame, least_values: int = 0) -> bool:
        return any(key not in state and len(state) >= least_values for state in step(m, part)(inner, known))

    with suppress(Refusal, StopIteration):
        while not t.scope.module.in_library:
            _enter(m, known)
            if t.kind in TRANSPARENT and not variable(m, t):
                named = _named_action(t) or named
                t, frame = entry(m, t)(frame)
            elif t.kind == "\\lor":
                t, is_whole = next(part for part in t.parts if omits(part, frame)), False
            elif t.kind == "exists":
                frame = next(inner for inner in [*bindings(m, t)(frame)] if omits(t.parts[-1], inner))
                t, is_whole = t.parts[-1], False
            elif t.kind == "\\land" and len(t.parts) == 1:
                t = t.parts[0]
            elif t.kind == "\\land" and is_whole:
                choices = [part for part in t.parts if unfolded(m, part, frame)[0].kind in ("\\lor", "exists")]
                t = next(part for part in choices if omits(part, frame, len(known) + 1))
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


def _composition(m: Machine, t: Term) -> Step:
    first, second = (step(m, each) for each in t.parts)

    def run(frame: Frame, known: State) -> Iterable[State]:
        now, found = m.now, list[State]()
        try:
            for middle in list(first(frame, {})):
                m.now = middle
                found += second(frame, known)
        finally:
            m.now = now
        return found

    return run


def _is_possible(m: Machine, action: Step, frame: Frame, known: State, enabling: Context | None) -> bool:
    saved, reads = (m.after, m.is_initial, m.enabling), m.reads | NOW
    m.is_initial, m.enabling = False, enabling
    try:
        return next(iter(action(frame, known)), None) is not None
    except IncompleteAction:
        raise
    except Undefined as error:  # TLC stops at the first step, in its own order
        raise PerhapsUndefined.of(error) from None
    finally:
        m.after, m.is_initial, m.enabling = saved
        m.reads = reads | min(m.reads, 0)  # a use of a register counts outside too


def _enabled(m: Machine, t: Term, loose: bool) -> Code:
    action, substitutes, has_mapped = step(m, t.parts[0]), t.scope.context.substitutes, t.scope.context.has_mapped

    def run(frame: Frame) -> bool:
        if substitutes and (not has_mapped or _takes_variable(m, t, frame)):
            message = "this `ENABLED`, `WF` or `SF` is not supported within an instance that has variables"
            hint = "write it in the module that declares them, and pass it no action or variable as an argument"
            raise placed(Unsupported(message, None, hint), t)
        return _is_possible(m, action, frame, {_IN_ENABLED: True}, t.scope.context)

    return run


def is_constant(m: Machine, t: Term, frame: Frame) -> bool:
    return not (_has_variable(m, t, set()) or _takes_variable(m, t, frame))


def _takes_variable(m: Machine, t: Term, frame: Frame) -> bool:
    """Whether a parameter in a term stands for an expression with variables."""
    cells = arguments_in(m, t, frame, set())
    return any(_has_variable(m, each.term, set()) or _takes_variable(m, each.term, each.frame) for each in cells)


def _has_variable(m: Machine, t: Term, seen: set[Term]) -> bool:
    if t.kind == "variable" or isinstance(t.detail, Mapped):
        return True
    seen.add(t)
    bodies = [m.body(t.detail, len(t.parts))] if t.kind == "definition" else []
    return any(each not in seen and _has_variable(m, each, seen) for each in (*t.parts, *bodies))


def _is_composed(m: Machine, t: Term, loose: bool) -> Code:
    action = step(m, t)

    def run(frame: Frame) -> bool:
        m.reads |= AFTER
        return _is_possible(m, action, frame, m.after, m.enabling)

    return run


def _is_step(m: Machine, t: Term, loose: bool) -> Code:
    action, subscript = m.test(t.parts[0]), t.parts[1]
    if t.kind == "step_expr_or_stutter":
        return lambda frame: _stays(m, subscript, frame) or action(frame)
    return lambda frame: not _stays(m, subscript, frame) and action(frame)


_OPERANDS = {"\\eq": 2, "\\in": 2, "\\subseteq": 2, "\\implies": 2, "\\cdot": 2, "\\unchanged": 1}
_STEPS: dict[str, Callable[[Machine, Term], Step]] = {
    **dict.fromkeys(TRANSPARENT, _call),
    **dict.fromkeys(("\\land", "\\lor"), _junction),
    **dict.fromkeys(("forall", "exists"), _quantifier),
    **dict.fromkeys(("if_then_else", "case", "\\implies"), _conditional),
    **dict.fromkeys(("\\eq", "\\in", "\\subseteq"), _assignment),
    "function_evaluation": _entry,
    "\\unchanged": _unchanged,
    "\\cdot": _composition,
    "step_expr_or_stutter": _or_stutter,
    "step_expr_no_stutter": _no_stutter,
}
RULES: dict[str, Rule] = {
    "\\enabled": taking(1, _enabled),
    "\\unchanged": taking(1, lambda m, t, loose: lambda frame: _stays(m, t.parts[0], frame)),
    "\\cdot": taking(2, _is_composed),
    "step_expr_or_stutter": _is_step,
    "step_expr_no_stutter": _is_step,
}
