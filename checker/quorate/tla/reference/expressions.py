"""Logic, choices and functions: the constructs that decide which of their parts are evaluated."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from itertools import tee
from typing import Any

from quorate.source import Span
from quorate.tla.errors import FalseAssertion, PerhapsUndefined, Undefined, Unsupported, WholeRecord
from quorate.tla.reference.calls import compile_operator
from quorate.tla.reference.effects import read_field_of_tlc
from quorate.tla.reference.lazy_sets import MAX_ELEMENTS, AnySet, LazyFunction, LazySet, enumerate_set, wrong_kind_error
from quorate.tla.reference.machine import (
    Cell,
    Machine,
    Rule,
    loop_error,
    possibly_earlier,
    with_arity,
    with_place,
    with_uncertain_errors,
    without_registers,
)
from quorate.tla.reference.sets import binder_frames, cartesian_product, compile_sorted_elements, contains
from quorate.tla.reference.terms import Code, Frame, Term
from quorate.tla.values.forms import FOLDS, ExactKey, Function, InexactNumber, entries, has_key, make_function
from quorate.tla.values.inexact import inexact_number_error

_COMPOUND = frozenset, tuple, Function


def _junction_rule(decisive: bool) -> Rule:
    def rule(m: Machine, t: Term, loose: bool) -> Code:
        tests = [m.compile_test(each) for each in t.parts]

        def run(frame: Frame) -> Any:
            for test in tests:
                if test(frame) is decisive:
                    return decisive
            return not decisive

        return run

    return rule


def _quantifier_rule(decisive: bool) -> Rule:
    def rule(m: Machine, t: Term, loose: bool) -> Code:
        frames, test = binder_frames(m, t), m.compile_test(t.parts[-1])

        def run(frame: Frame) -> Any:
            for inner in (rest := iter(frames(frame))):
                try:
                    if test(inner) is decisive:
                        return decisive
                except Undefined as error:
                    raise loop_error(m, error, inner[len(frame) :], (each[len(frame) :] for each in rest)) from None
            return not decisive

        return run

    return rule


def _compile_not(m: Machine, t: Term, loose: bool) -> Code:
    test = m.compile_test(t.parts[0])
    return lambda frame: not test(frame)


def _compile_implies(m: Machine, t: Term, loose: bool) -> Code:
    premise, conclusion = map(m.compile_test, t.parts)
    return lambda frame: not premise(frame) or conclusion(frame)


def compile_arm_choice(m: Machine, t: Term, compiled: Callable[[Term], Any]) -> Code:
    """Return a function from a frame to the compiled arm of an `IF` or `CASE` that applies."""
    arms = [(m.compile_test(test), compiled(arm)) for test, arm in zip(t.parts[::2], t.parts[1::2], strict=False)]
    other = compiled(t.parts[-1]) if len(t.parts) % 2 else None

    def run(frame: Frame) -> Any:
        for test, arm in arms:
            if test(frame):
                return arm
        if other is None:
            raise with_place(Undefined("no arm of this `CASE` applies", None, "add an arm with `OTHER`"), t)
        return other

    return run


def _compile_conditional(m: Machine, t: Term, loose: bool) -> Code:
    arm = compile_arm_choice(m, t, lambda each: m.compile(each, loose))
    return lambda frame: arm(frame)(frame)


def _record_if_order_matters(m: Machine, t: Term, places: list[Span], differs: Callable[[], bool]) -> None:
    """Adds the place of a term to a list, if another order of values changes its result."""
    span = (m.caller if t.scope.module.in_library and m.caller else t).span
    if span not in places and differs() and span not in places:
        places.append(span)


def _compile_choose(m: Machine, t: Term, loose: bool) -> Code:
    candidates, test = compile_sorted_elements(m, t.parts[0], is_for_choice=True), m.compile_test(t.parts[1])

    def note_ties(frame: Frame, item: Any, later: Iterator[Any]) -> None:
        def fits(other: Any) -> bool | None:
            m.spend_work(1)
            with suppress(Undefined, Unsupported):
                return bool(test((*frame, other)))
            return None

        for_ties, for_rivals = tee(other for other in later if type(other) is not int or type(item) is not int)
        _record_if_order_matters(m, t, m.ties, lambda: any(map(fits, for_ties)))
        _record_if_order_matters(
            m, t, m.ambiguous, lambda: any(fits(other) is not False for other in possibly_earlier(m, item, for_rivals))
        )

    def note_possible_ties(base: AnySet) -> None:
        """There are too many subsets to test them."""
        order = m.order
        is_known = order.other_ranks is not None and not order.has_k_subsets
        _record_if_order_matters(m, t, m.ties, lambda: True)
        _record_if_order_matters(
            m, t, m.ambiguous, lambda: not (is_known and order.is_known_ascending(m.sorted(enumerate_set(base))))
        )

    def run(frame: Frame) -> Any:
        rest = iter(items := candidates(frame))
        for item in rest:
            m.spend_work(1)
            try:
                is_it = test((*frame, item))
            except Undefined as error:
                raise loop_error(m, error, (item,), zip(rest)) from None
            if is_it:
                m.choices.add((t.span, item))
                base = items.base if isinstance(items, LazySet) else None
                if base is not None and 2 ** len(enumerate_set(base)) > MAX_ELEMENTS:
                    note_possible_ties(base)
                elif any(type(each) is not int for each in items):
                    note_ties(frame, item, rest)
                return item
        raise with_place(Undefined("no value fits this `CHOOSE`", None, "exclude this case with a guard"), t)

    return run


def _compile_fold(m: Machine, t: Term, loose: bool) -> Code:
    combine, base, members = compile_operator(m, t.parts[0], 2), m.compile(t.parts[1]), m.compile_set(t.parts[2])

    def folded(frame: Frame, items: Sequence[Any]) -> Any:
        m.spend_work(len(items))
        result = base(frame)
        try:
            for item in items:
                result = combine(frame, item, result)
        except Undefined as error:  # TLC has Java code in place of the library's folds
            raise PerhapsUndefined.from_error(error) from None
        return result

    def has_known_order(items: Sequence[Any]) -> bool:
        is_sorted = t.kind == "SortedFold" or not (m.order.has_lazy_unions or isinstance(items[-1], _COMPOUND))
        return is_sorted and m.order.is_known_ascending(items)

    def run(frame: Frame) -> Any:
        def differs() -> bool:
            with suppress(Undefined, Unsupported):
                return any(folded(frame, order) != result for order in (items[::-1], [*items[1:], items[0]]))
            return True

        result = folded(frame, items := m.sorted(members(frame)))
        if len(items) > 1 and any(type(each) is not int for each in items):
            _record_if_order_matters(m, t, m.ties, differs)
            _record_if_order_matters(m, t, m.ambiguous, lambda: not has_known_order(items) and differs())
        return result

    return run


def _compile_select_seq(m: Machine, t: Term, loose: bool) -> Code:
    sequence = m.compile(t.parts[0])
    test = compile_operator(m, t.parts[1], 1)

    def keeps(frame: Frame, item: Any) -> bool:
        if type(verdict := test(frame, item)) is not bool:
            raise with_place(wrong_kind_error("a Boolean from its test", verdict), t)
        return verdict

    def run(frame: Frame) -> Any:
        if type(items := sequence(frame)) is not tuple:
            raise with_place(wrong_kind_error("a sequence", items), t)
        m.spend_work(len(items))
        return tuple([each for each in items if keeps(frame, each)])

    return run


def _compile_assert(m: Machine, t: Term, loose: bool) -> Code:
    test = m.compile_test(t.parts[0])
    shown = m.compile(t.parts[1])

    def run(frame: Frame) -> bool:
        if test(frame):
            return True
        message = "this assertion is false"
        with suppress(Undefined, Unsupported):
            message = value if isinstance(value := shown(frame), str) else m.order.text(value)
        raise with_place(FalseAssertion(message, None, "correct the model or this `Assert`"), t)

    return run


def _compile_tuple(m: Machine, t: Term, loose: bool) -> Code:
    codes = [m.compile(each) for each in t.parts]
    return lambda frame: tuple([code(frame) for code in codes])


def _compile_record(m: Machine, t: Term, loose: bool) -> Code:
    fields = list(zip(t.detail, map(m.compile, t.parts), strict=True))
    return lambda frame: Function({name: code(frame) for name, code in fields})


def _compile_function(m: Machine, t: Term, loose: bool) -> Code:
    *domains, body = t.parts
    count = len(domains)
    if not loose or (t.scope.module.in_library and t.node.type != "function_definition"):
        frames = binder_frames(m, t)
        code = with_uncertain_errors(without_registers(m, t, m.compile(body)))
        return lambda frame: make_function(
            {each[-1] if count == 1 else each[-count:]: code(each) for each in frames(frame)}
        )
    sets = [m.compile_set(each, True) for each in domains]

    def unlisted(frame: Frame) -> LazyFunction:
        cells: dict[ExactKey, Cell] = {}

        def at(key: Any) -> Any:
            if (cell := cells.get(exact := ExactKey(key))) is None:
                m.spend_work(1)
                cell = cells[exact] = Cell(body, (*frame, key) if count == 1 else frame + key)
            return cell.get(m, False)

        return LazyFunction(
            sets[0](frame) if count == 1 else cartesian_product(m, *[each(frame) for each in sets]),
            without_registers(m, t, at),
        )

    return unlisted


def _compile_application(m: Machine, t: Term, loose: bool) -> Code:
    whole, *keys = t.parts
    code = m.compile(whole, True)
    argument = m.compile(keys[0] if len(keys) == 1 else Term("tuple_literal", t.node, t.scope, keys))
    if (host := m.host) and host.may_read_logs:
        plain = code

        def code(frame: Frame) -> Any:
            host.record_line_access(table := plain(frame))
            return table

    def run(frame: Frame) -> Any:
        try:
            table = code(frame)
        except WholeRecord:
            if (field := read_field_of_tlc(m, t, argument, frame)) is None:
                raise
            return field
        key = argument(frame)
        if type(table) is Function:
            if has_key(table, key):
                return table[key]
        elif type(table) is tuple:
            if type(key) is int and 0 < key <= len(table):
                return table[key - 1]
        elif type(table) is not LazyFunction:
            raise with_place(wrong_kind_error("a function or a record", table), t)
        elif contains(m, table.domain, key):
            return table.at(key)
        if type(key) is InexactNumber:
            raise with_place(inexact_number_error(key), t)
        message = f"`{m.order.text(key)[:80]}` is not in the domain of this function"
        raise with_place(Undefined(message, None, "exclude this case with a guard"), t)

    return run


def _compile_except(m: Machine, t: Term, loose: bool) -> Code:
    start = m.compile(t.parts[0])
    updates = [([m.compile(key) for key in each.parts[:-1]], m.compile(each.parts[-1])) for each in t.parts[1:]]

    def changed(old: Any, keys: list[Code], new: Code, frame: Frame) -> Any:
        if not keys:
            return new((*frame, old))
        key = keys[0](frame)
        if type(old) is not Function and type(old) is not tuple:
            raise with_place(wrong_kind_error("a function or a record", old), t)
        if type(old) is Function and has_key(old, key):
            return Function({**old, key: changed(old[key], keys[1:], new, frame)})
        if type(old) is tuple and type(key) is int and 0 < key <= len(old):
            return (*old[: key - 1], changed(old[key - 1], keys[1:], new, frame), *old[key:])
        if type(key) is InexactNumber:
            raise with_place(inexact_number_error(key), t)
        if m.may_stop_tlc(key, entries(old)):
            m.flag_incomparable(t)
        m.missed_keys[m.user_span(t)] = None
        return old

    def run(frame: Frame) -> Any:
        value = start(frame)
        for keys, new in updates:
            value = changed(value, keys, new, frame)
        return value

    return run


RULES: dict[str, Rule] = {
    "\\land": _junction_rule(False),
    "\\lor": _junction_rule(True),
    "\\lnot": with_arity(1, _compile_not),
    "\\implies": with_arity(2, _compile_implies),
    "forall": _quantifier_rule(False),
    "exists": _quantifier_rule(True),
    "if_then_else": _compile_conditional,
    "case": _compile_conditional,
    "choose": _compile_choose,
    "tuple_literal": _compile_tuple,
    "record_literal": _compile_record,
    "function_literal": _compile_function,
    "function_evaluation": _compile_application,
    "except": _compile_except,
    **dict.fromkeys(FOLDS, with_arity(3, _compile_fold)),
    "SelectSeq": with_arity(2, _compile_select_seq),
    "Assert": with_arity(2, _compile_assert),
}
