"""Logic, choices and functions: the constructs that decide which of their parts are evaluated."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from itertools import tee
from typing import Any

from quorate.source import Span
from quorate.tla.errors import FalseAssertion, PerhapsUndefined, Undefined, Unsupported
from quorate.tla.reference.calls import operator
from quorate.tla.reference.machine import Cell, Machine, Rule, in_order, lazy, placed, rivals, taking
from quorate.tla.reference.sets import ascending, bindings, contains, tuples
from quorate.tla.reference.terms import Code, Frame, Term
from quorate.tla.reference.unlisted import MOST_ELEMENTS, AnySet, UnlistedFunction, UnlistedSet, listed, mismatch
from quorate.tla.values import FOLDS, Function, function

_COMPOUND = frozenset, tuple, Function


def _junction(decisive: bool) -> Rule:
    def rule(m: Machine, t: Term, loose: bool) -> Code:
        tests = [m.test(each) for each in t.parts]

        def run(frame: Frame) -> Any:
            for test in tests:
                if test(frame) is decisive:
                    return decisive
            return not decisive

        return run

    return rule


def _quantifier(decisive: bool) -> Rule:
    def rule(m: Machine, t: Term, loose: bool) -> Code:
        frames, test = bindings(m, t), m.test(t.parts[-1])

        def run(frame: Frame) -> Any:
            for inner in (rest := iter(frames(frame))):
                try:
                    if test(inner) is decisive:
                        return decisive
                except Undefined as error:
                    raise in_order(m, error, inner[len(frame) :], (each[len(frame) :] for each in rest)) from None
            return not decisive

        return run

    return rule


def _not(m: Machine, t: Term, loose: bool) -> Code:
    test = m.test(t.parts[0])
    return lambda frame: not test(frame)


def _implies(m: Machine, t: Term, loose: bool) -> Code:
    premise, conclusion = map(m.test, t.parts)
    return lambda frame: not premise(frame) or conclusion(frame)


def branch(m: Machine, t: Term, compiled: Callable[[Term], Any]) -> Code:
    """For `IF` and `CASE`: from a frame to the compiled arm that applies."""
    arms = [(m.test(test), compiled(arm)) for test, arm in zip(t.parts[::2], t.parts[1::2], strict=False)]
    other = compiled(t.parts[-1]) if len(t.parts) % 2 else None

    def run(frame: Frame) -> Any:
        for test, arm in arms:
            if test(frame):
                return arm
        if other is None:
            raise placed(Undefined("no arm of this `CASE` applies", None, "add an arm with `OTHER`"), t)
        return other

    return run


def _conditional(m: Machine, t: Term, loose: bool) -> Code:
    arm = branch(m, t, lambda each: m.code(each, loose))
    return lambda frame: arm(frame)(frame)


def _note_if(m: Machine, t: Term, places: list[Span], differs: Callable[[], bool]) -> None:
    """Adds the place of a term to a list, if another order of values changes its result."""
    span = (m.caller if t.scope.module.in_library and m.caller else t).span
    if span not in places and differs() and span not in places:
        places.append(span)


def _choose(m: Machine, t: Term, loose: bool) -> Code:
    candidates, test = ascending(m, t.parts[0], is_for_choice=True), m.test(t.parts[1])

    def note_ties(frame: Frame, item: Any, later: Iterator[Any]) -> None:
        def fits(other: Any) -> bool | None:
            m.spend(1)
            with suppress(Undefined, Unsupported):
                return bool(test((*frame, other)))
            return None

        for_ties, for_rivals = tee(other for other in later if type(other) is not int or type(item) is not int)
        _note_if(m, t, m.ties, lambda: any(map(fits, for_ties)))
        _note_if(m, t, m.ambiguous, lambda: any(fits(other) is not False for other in rivals(m, item, for_rivals)))

    def note_possible_ties(base: AnySet) -> None:
        """There are too many subsets to test them."""
        order = m.order
        is_known = order.other_ranks is not None and not order.has_k_subsets
        _note_if(m, t, m.ties, lambda: True)
        _note_if(m, t, m.ambiguous, lambda: not (is_known and order.is_known_ascending(m.sorted(listed(base)))))

    def run(frame: Frame) -> Any:
        rest = iter(items := candidates(frame))
        for item in rest:
            m.spend(1)
            try:
                is_it = test((*frame, item))
            except Undefined as error:
                raise in_order(m, error, (item,), zip(rest)) from None
            if is_it:
                m.choices.add((t.span, item))
                base = items.base if isinstance(items, UnlistedSet) else None
                if base is not None and 2 ** len(listed(base)) > MOST_ELEMENTS:
                    note_possible_ties(base)
                elif any(type(each) is not int for each in items):
                    note_ties(frame, item, rest)
                return item
        raise placed(Undefined("no value fits this `CHOOSE`", None, "exclude this case with a guard"), t)

    return run


def _fold(m: Machine, t: Term, loose: bool) -> Code:
    combine, base, members = operator(m, t.parts[0], 2), m.code(t.parts[1]), m.set(t.parts[2])

    def folded(frame: Frame, items: Sequence[Any]) -> Any:
        m.spend(len(items))
        result = base(frame)
        try:
            for item in items:
                result = combine(frame, item, result)
        except Undefined as error:  # TLC has Java code in place of the library's folds
            raise PerhapsUndefined.of(error) from None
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
            _note_if(m, t, m.ties, differs)
            _note_if(m, t, m.ambiguous, lambda: not has_known_order(items) and differs())
        return result

    return run


def _select(m: Machine, t: Term, loose: bool) -> Code:
    sequence, test = m.code(t.parts[0]), operator(m, t.parts[1], 1)

    def keeps(frame: Frame, item: Any) -> bool:
        if type(verdict := test(frame, item)) is not bool:
            raise placed(mismatch("a Boolean from its test", verdict), t)
        return verdict

    def run(frame: Frame) -> Any:
        if type(items := sequence(frame)) is not tuple:
            raise placed(mismatch("a sequence", items), t)
        m.spend(len(items))
        return tuple([each for each in items if keeps(frame, each)])

    return run


def _assert(m: Machine, t: Term, loose: bool) -> Code:
    test, shown = m.test(t.parts[0]), m.code(t.parts[1])

    def run(frame: Frame) -> bool:
        if test(frame):
            return True
        message = "this assertion is false"
        with suppress(Undefined, Unsupported):
            message = value if isinstance(value := shown(frame), str) else m.order.text(value)
        raise placed(FalseAssertion(message, None, "correct the model or this `Assert`"), t)

    return run


def _tuple(m: Machine, t: Term, loose: bool) -> Code:
    codes = [m.code(each) for each in t.parts]
    return lambda frame: tuple([code(frame) for code in codes])


def _record(m: Machine, t: Term, loose: bool) -> Code:
    fields = list(zip(t.detail, map(m.code, t.parts), strict=True))
    return lambda frame: Function({name: code(frame) for name, code in fields})


def _function(m: Machine, t: Term, loose: bool) -> Code:
    *domains, body = t.parts
    count = len(domains)
    if not loose or t.scope.module.in_library:
        frames, code = bindings(m, t), lazy(m.code(body))
        return lambda frame: function({each[-1] if count == 1 else each[-count:]: code(each) for each in frames(frame)})
    sets = [m.set(each, True) for each in domains]

    def unlisted(frame: Frame) -> UnlistedFunction:
        cells: dict[Any, Cell] = {}

        def at(key: Any) -> Any:
            if (cell := cells.get(key)) is None:
                m.spend(1)
                cell = cells[key] = Cell(body, (*frame, key) if count == 1 else frame + key)
            return cell.get(m, False)

        return UnlistedFunction(sets[0](frame) if count == 1 else tuples(m, *[each(frame) for each in sets]), at)

    return unlisted


def _application(m: Machine, t: Term, loose: bool) -> Code:
    whole, *keys = t.parts
    code, argument = (
        m.code(whole, True),
        m.code(keys[0] if len(keys) == 1 else Term("tuple_literal", t.node, t.scope, keys)),
    )
    if (host := m.host) and host.may_read_logs:
        plain = code

        def code(frame: Frame) -> Any:
            host.note_access(table := plain(frame))
            return table

    def run(frame: Frame) -> Any:
        table, key = code(frame), argument(frame)
        if type(table) is Function:
            if (value := table.get(key)) is not None:
                return value
        elif type(table) is tuple:
            if type(key) is int and 0 < key <= len(table):
                return table[key - 1]
        elif type(table) is not UnlistedFunction:
            raise placed(mismatch("a function or a record", table), t)
        elif contains(table.domain, key):
            return table.at(key)
        if m.host and (refusal := m.host.refusal_of_field(table, key)):
            raise placed(refusal, t)
        message = f"`{m.order.text(key)[:80]}` is not in the domain of this function"
        raise placed(Undefined(message, None, "exclude this case with a guard"), t)

    return run


def _except(m: Machine, t: Term, loose: bool) -> Code:
    start = m.code(t.parts[0])
    updates = [([m.code(key) for key in each.parts[:-1]], m.code(each.parts[-1])) for each in t.parts[1:]]

    def changed(old: Any, keys: list[Code], new: Code, frame: Frame) -> Any:
        if not keys:
            return new((*frame, old))
        key = keys[0](frame)
        if type(old) is Function:
            return Function({**old, key: changed(old[key], keys[1:], new, frame)}) if key in old else old
        if type(old) is not tuple:
            raise placed(mismatch("a function or a record", old), t)
        if type(key) is int and 0 < key <= len(old):
            return (*old[: key - 1], changed(old[key - 1], keys[1:], new, frame), *old[key:])
        return old

    def run(frame: Frame) -> Any:
        value = start(frame)
        for keys, new in updates:
            value = changed(value, keys, new, frame)
        return value

    return run


RULES: dict[str, Rule] = {
    "\\land": _junction(False),
    "\\lor": _junction(True),
    "\\lnot": taking(1, _not),
    "\\implies": taking(2, _implies),
    "forall": _quantifier(False),
    "exists": _quantifier(True),
    "if_then_else": _conditional,
    "case": _conditional,
    "choose": _choose,
    "tuple_literal": _tuple,
    "record_literal": _record,
    "function_literal": _function,
    "function_evaluation": _application,
    "except": _except,
    **dict.fromkeys(FOLDS, taking(3, _fold)),
    "SelectSeq": taking(2, _select),
    "Assert": taking(2, _assert),
}
