"""Uses of names. Arguments are passed by name, in cells."""

from collections.abc import Callable, Iterator, Sequence
from operator import itemgetter
from typing import Any

from quorate.tla.effects.operators import EFFECTS, RANDOM, WRITES
from quorate.tla.effects.printing import describe_unprinted, format_line
from quorate.tla.errors import (
    EarlyRead,
    Forbidden,
    Refusal,
    TooLarge,
    Unsupported,
    describe_assignment,
    unprintable_error,
)
from quorate.tla.reference.lazy_sets import LazyFunction, LazySet, wrong_kind_error
from quorate.tla.reference.machine import (
    AFTER,
    NOW,
    Cell,
    Machine,
    Rule,
    compile_unsupported,
    with_arity,
    with_place,
    without_registers,
)
from quorate.tla.reference.scopes import InstanceVariable, is_from_library
from quorate.tla.reference.terms import Code, Frame, Term
from quorate.tla.values.forms import PRINTING, State, make_function

type Entry = Callable[[Frame], tuple[Term, Frame]]

TRANSPARENT = frozenset({"definition", "parameter", "let_in"})
"""The kinds of terms that stand for another term."""
_POSTFIX = "bound_postfix_op", "function_evaluation", "record_value"


def compile_entry(m: Machine, t: Term) -> Entry:
    """Return a function from the frame of a transparent term to the term that it stands for, with its frame."""
    count = len(t.parts)
    target = t.detail
    arguments = _compile_arguments(t.parts)
    if t.kind == "let_in":
        return lambda frame: (t.parts[0], (*frame, {}))
    if t.kind == "parameter":

        def parameter(frame: Frame) -> tuple[Term, Frame]:
            cell = frame[target.index]
            return (m.body(cell.term, count), cell.frame + arguments(frame)) if count else (cell.term, cell.frame)

        return parameter
    if target.parameters is not None and len(target.parameters) != count:
        wrong = Term("unsupported", t.node, t.scope)
        return lambda frame: (wrong, frame)
    body, home = m.body(target, count), _definition_frame(t)
    return lambda frame: (body, home(frame) + arguments(frame))


def unfold(m: Machine, t: Term, frame: Frame, *, enters_cached: bool = True) -> tuple[Term, Frame]:
    """Follow calls, parameters and `LET` to the term that they stand for, and return it with its frame.

    If it `enters_cached`, the term can be within a `TLCEval`, and then lacks the guard against registers.
    """
    if t.kind == "cached" and enters_cached:
        t = t.parts[0]
    if t.kind not in TRANSPARENT or variable_key(m, t):
        return t, frame
    return unfold(m, *compile_entry(m, t)(frame), enters_cached=enters_cached)


def argument_cells(m: Machine, t: Term, frame: Frame, seen: set[Term]) -> Iterator[Cell]:
    """Yield the cells of the parameters that a term uses, also through local definitions."""
    if t.kind == "parameter" and t.detail.index < len(frame):
        yield frame[t.detail.index]
    elif t.kind == "definition" and t.detail.scope.depth > 1 and not t.instances and t not in seen:
        seen.add(t)
        yield from argument_cells(m, m.body(t.detail, len(t.parts)), frame[: t.detail.scope.depth], seen)
    for each in used_parts(m, t):
        yield from argument_cells(m, each, frame, seen)


def used_parts(m: Machine, t: Term) -> Sequence[Term]:
    """Return the parts of a term, without the arguments that its definition never uses."""
    if t.kind != "definition" or not t.parts or len(t.detail.parameters or ()) != len(t.parts):
        return t.parts
    if t.detail not in m.unused_slots:
        m.unused_slots[t.detail] = set()  # a recursive call counts as a use of its arguments
        slots = range(t.detail.scope.depth, t.detail.scope.depth + len(t.parts))
        m.unused_slots[t.detail] = _unused_slots({*slots}, m, m.body(t.detail, len(t.parts)))
    return [each for slot, each in enumerate(t.parts, t.detail.scope.depth) if slot not in m.unused_slots[t.detail]]


def _unused_slots(slots: set[int], m: Machine, t: Term) -> set[int]:
    """Return those of the `slots` that a term does not read. A `LET`, a `LAMBDA` or an instance may read any."""
    is_local_call = t.kind == "definition" and t.detail.scope.depth > 1
    if t.kind in ("let_in", "unsupported") or t.instances or is_local_call:
        return set()
    slots = slots - {t.detail.index} if t.kind == "parameter" else slots
    for each in used_parts(m, t):
        slots = slots and _unused_slots(slots, m, each)
    return slots


def variable_key(m: Machine, t: Term) -> str | None:
    """Return the name under which a step assigns a term, or None if it is not a variable."""
    if isinstance(t.detail, InstanceVariable):
        return t.detail.key if t.detail.owner is m.enabling else None
    return str(t.detail.name) if t.kind == "variable" else None


def compile_operator(m: Machine, t: Term, count: int) -> Callable[..., Any]:
    """Return an argument that is an operator, as a function of a frame and of `count` values."""
    code = m.compile(m.body(t, count))
    given = Term("given", t.node, t.scope)
    given.codes = [itemgetter(0)] * 2
    return lambda frame, *values: code((*frame, *[Cell(given, (each,)) for each in values]))


def _compile_arguments(arguments: Sequence[Term]) -> Callable[[Frame], Frame]:
    plan = [(each, each.detail.index if each.kind == "parameter" and not each.parts else 0) for each in arguments]
    if len(plan) == 1:
        ((only, slot),) = plan
        return lambda frame: (frame[slot] if slot else Cell(only, frame),)
    return lambda frame: tuple([frame[slot] if slot else Cell(each, frame) for each, slot in plan])


def _definition_frame(t: Term) -> Callable[[Frame], Frame]:
    """Return a function from the frame of a use to that of the definition."""
    depth = t.detail.scope.depth
    instances = [(each.scope.depth, _compile_arguments(arguments)) for each, arguments in t.instances if arguments]

    def run(frame: Frame) -> Frame:
        inner = frame
        for outer, arguments in instances:
            inner = (*inner[:outer], *arguments(frame), {})
        return inner[:depth]

    return run if instances else itemgetter(slice(depth))


def _compile_call(m: Machine, t: Term, loose: bool) -> Code:
    enter = compile_entry(m, t)

    def run(frame: Frame) -> Any:
        try:
            m.spend_work(1)
            body, inner = enter(frame)
            return (body.codes[loose] or m.compile(body, loose))(inner)
        except Refusal as error:
            raise with_place(error, t) from None
        except RecursionError:
            raise with_place(too_deep_error(), t) from None

    return run


def too_deep_error() -> TooLarge:
    return TooLarge("this recursion is too deep", None, "make sure that it ends, or use smaller constants")


def _compile_parameter(m: Machine, t: Term, loose: bool) -> Code:
    index = t.detail.index
    return _compile_call(m, t, loose) if t.parts else lambda frame: frame[index].get(m, loose)


def _compile_definition(m: Machine, t: Term, loose: bool) -> Code:
    target, home = t.detail, _definition_frame(t)
    if target.parameters is not None and len(target.parameters) != len(t.parts):
        return compile_unsupported(m, t, loose)
    if loose and not t.parts and m.host and m.host.may_draw and _draws_random_value(m, m.body(target, 0), set()):
        loose = False  # listing the value later would draw it again
    is_local = target.scope.depth > 1 or isinstance(target, InstanceVariable)

    def cached(frame: Frame) -> Any:
        frame = home(frame)
        if (cell := frame[-1].get(target)) is None:
            cell = frame[-1][target] = Cell(m.body(target, 0), frame, is_local)
        return cell.get(m, loose)

    code = _compile_call(m, t, loose) if t.parts else cached

    def mapped(frame: Frame) -> Any:
        m.reads |= NOW
        return m.now[target.key] if target.key in m.now else code(frame)

    if isinstance(target, InstanceVariable):
        return mapped

    prints = m.is_exact and t.path is not None and t.path[-1][0] in PRINTING and bool(t.parts)

    def in_library(frame: Frame) -> Any:
        outer, m.caller = m.caller, t
        try:
            return _evaluate_print(m, t, code, frame) if prints else code(frame)
        finally:
            m.caller = outer

    return in_library if is_from_library(target) and not t.scope.module.in_library else code


def _evaluate_print(m: Machine, t: Term, code: Code, frame: Frame) -> Any:
    """Return the value of `Print` or `PrintT`. Like TLC, the first also prints its result."""
    shown = _evaluate_shown(m, t.parts[0], frame)
    result = code(frame)
    if m.host and m.host.printer:
        has_result = len(t.parts) > 1 and not isinstance(result, LazySet | LazyFunction)
        m.host.printer(t.span, format_line([shown, result] if has_result else [shown], m.order))
    return result


def _evaluate_shown(m: Machine, t: Term, frame: Frame) -> Any:
    """Return a printed value. A text replaces the value, or the item of a tuple or a record, that is not supported."""
    if t.kind in ("tuple_literal", "record_literal"):
        items = tuple(_evaluate_shown(m, item, frame) for item in t.parts)
        return items if t.kind == "tuple_literal" else make_function(dict(zip(t.detail, items, strict=True)))
    try:
        return m.compile(t)(frame)
    except (Unsupported, Forbidden, TooLarge) as error:
        if _reaches_consequence(m, t, frame, set()):
            raise unprintable_error(error.message, t.span) from None
        return describe_unprinted(error.message)


def _reaches_consequence(m: Machine, t: Term, frame: Frame, seen: set[Term]) -> bool:
    """Whether a term may evaluate an `Assert`, or change a register or a file."""
    if t in seen:
        return False
    seen.add(t)
    if EFFECTS.get(t.kind) in WRITES or (t.path and t.path[-1][0] == "Assert"):
        return True
    inner = [(part, frame) for part in t.parts]
    if t.kind == "definition":
        inner.append((m.body(t.detail, len(t.detail.parameters or t.parts)), frame))
    elif t.kind == "parameter" and t.detail.index < len(frame) and isinstance(cell := frame[t.detail.index], Cell):
        inner.append((cell.term, cell.frame))
    elif t.node.type == "lambda":
        inner.append((m.body(t, len(t.node.named_children) - 1), frame))
    return any(_reaches_consequence(m, *each, seen) for each in inner)


def _draws_random_value(m: Machine, t: Term, seen: set[object]) -> bool:
    """Whether a term draws a random value, other than in a definition that keeps its own value."""
    if t.kind == "definition" and t.parts and t.detail not in seen:
        seen.add(t.detail)
        if _draws_random_value(m, m.body(t.detail, len(t.parts)), seen):
            return True
    return EFFECTS.get(t.kind) in RANDOM or any(_draws_random_value(m, part, seen) for part in t.parts)


def _compile_let(m: Machine, t: Term, loose: bool) -> Code:
    body = m.compile(t.parts[0], loose)
    return lambda frame: body((*frame, {}))


def _compile_bound_name(m: Machine, t: Term, loose: bool) -> Code:
    index = t.detail.index
    if t.detail.component is None:
        return itemgetter(index)
    position, length = t.detail.component

    def run(frame: Frame) -> Any:
        if type(whole := frame[index]) is tuple and len(whole) == length:
            return whole[position]
        raise with_place(wrong_kind_error(f"a tuple of {length} values", whole), t)

    return run


def _compile_variable(m: Machine, t: Term, loose: bool) -> Code:
    name = t.detail.name

    def run(frame: Frame) -> Any:
        m.reads |= NOW
        try:
            return m.now[name]
        except KeyError:
            raise _early_read_error(t, is_primed=m.after is _EMPTY_STATE) from None

    return run


def _early_read_error(t: Term, *, is_primed: bool) -> EarlyRead:
    """Return the error for a variable without a value. The result of a search shows only its message."""
    name = t.detail.name
    message = f"`{name}` is read before it has a value"
    if is_primed:
        message = f"`{name}'` is read before it has a value; {describe_assignment(name, is_of_part=_is_selected(t))}"
    error = EarlyRead(message, t.span, "give it a value in an earlier conjunct")
    error.variable = name
    return error


def _is_selected(t: Term) -> bool:
    """Whether a variable is written with a key or a field on the left of `=`, as in `x'[k] = e` or `x.f' = e`."""
    node, has_key = t.node, False
    while (outer := node.parent) and outer.start_byte == node.start_byte and outer.type in _POSTFIX:
        node, has_key = outer, has_key or outer.type != "bound_postfix_op"
    following = node.next_named_sibling
    return has_key and following is not None and following.type in ("eq", "in")


_EMPTY_STATE: State = {}


def evaluate_primed(m: Machine, code: Code, frame: Frame) -> Any:
    now, after, reads = m.now, m.after, m.reads
    m.now, m.after, m.reads = after, _EMPTY_STATE, 0
    try:
        return code(frame)
    finally:
        m.now, m.after, m.reads = now, after, reads | (AFTER if m.reads > 0 else m.reads)


def _compile_prime(m: Machine, t: Term, loose: bool) -> Code:
    code = m.compile(t.parts[0])
    return lambda frame: evaluate_primed(m, code, frame)


def _compile_literal(m: Machine, t: Term, loose: bool) -> Code:
    value = t.detail
    return lambda frame: value


RULES: dict[str, Rule] = {
    "definition": _compile_definition,
    "parameter": _compile_parameter,
    "let_in": _compile_let,
    "cached": lambda m, t, loose: without_registers(m, t, m.compile(t.parts[0], loose)),
    "bound": _compile_bound_name,
    "variable": _compile_variable,
    "literal": _compile_literal,
    "\\prime": with_arity(1, _compile_prime),
}
