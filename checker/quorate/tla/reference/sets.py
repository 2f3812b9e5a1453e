"""Sets. A set that can be large or infinite is listed only if its value is needed."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import chain, combinations, product
from math import prod
from typing import Any

from quorate.tla.clashes import KINDS, Clash, clash_in, have_same_kinds
from quorate.tla.errors import Refusal, Unsupported
from quorate.tla.reference.calls import unfolded
from quorate.tla.reference.machine import Machine, Rule, lazy, placed, taking
from quorate.tla.reference.terms import Code, Frame, Term
from quorate.tla.reference.unlisted import (
    MOST_ELEMENTS,
    AnySet,
    UnlistedFunction,
    UnlistedSet,
    check_size,
    incomparable,
    listed,
    mismatch,
)
from quorate.tla.values import Function, entries, function

_FEW = 64
_LISTED = frozenset({"literal", "finite_set_literal", "\\dots_2"})
"""The sets of which TLC filters all elements at once."""
_OF_SIZES = frozenset({"literal", "variable", "parameter", "bound", "definition", "\\plus", "\\minus", "Cardinality"})
"""The terms of which it is easy to see that they do not read a bound name."""
_BOOLEANS = frozenset({False, True})


def ascending(m: Machine, t: Term, *, is_for_choice: bool = False) -> Callable[[Frame], Iterable[Any]]:
    """The elements of a set in their order. Some constructs give them one by one in that order.

    A choice may end early, so it gets any number of subsets.
    """
    if m.last_number is not None:  # a definition would keep the numbers that are listed as its value
        whole = m.set(t, True)
        return lambda frame: m.sorted(listed(whole(frame)))
    code = m.set(t, t.kind in ("set_of_functions", "set_of_records", "\\powerset", "\\times", "\\dots_2"))
    unlisted = m.set(t, True) if is_for_choice and t.kind in ("definition", "parameter") else None

    def run(frame: Frame) -> Iterable[Any]:
        items: AnySet = (unlisted if unlisted and unfolded(m, t, frame)[0].kind == "\\powerset" else code)(frame)
        if isinstance(items, frozenset):
            return m.sorted(items)
        if is_for_choice and items.base is not None:
            return items
        return items if items.size is not None and items.size <= MOST_ELEMENTS else m.sorted(m.code(t)(frame))

    return run


def bindings(m: Machine, t: Term, loose: bool = False) -> Callable[[Frame], Iterable[Frame]]:
    """The frames for the body of a binder. As in TLC, the first variable changes fastest."""
    sets = [ascending(m, each) for each in t.parts[:-1]]
    unlisted = m.set(t.parts[0], True) if loose else None

    def frames(frame: Frame, choices: Callable[[], Iterable[Any]]) -> Iterator[Frame]:
        try:
            for choice in choices():
                m.spend(1)
                yield frame + choice[::-1]
        except Refusal as error:
            raise placed(error, t) from None

    def single(frame: Frame) -> Iterable[Frame]:
        items = m.each(unlisted(frame)) if unlisted else sets[0](frame)
        if type(items) is list and len(items) <= _FEW:
            m.spend(len(items))
            return [(*frame, each) for each in items]
        return frames(frame, lambda: zip(items))

    def several(frame: Frame) -> Iterable[Frame]:
        lists = [each(frame) for each in sets]
        return frames(frame, lambda: product(*reversed(lists)))

    return single if len(sets) == 1 else several


def tuples(m: Machine, *sets: AnySet) -> UnlistedSet:
    def has(value: Any) -> bool:
        return type(value) is tuple and len(value) == len(sets) and all(map(contains, sets, value))

    return _product(m, sets, has, tuple)


def contains(items: AnySet, value: Any) -> bool:
    if isinstance(items, UnlistedSet):
        return items.has(value)
    if type(value) is bool:  # Python takes it for a number
        return any(each is value for each in items)
    return value in items and not (type(value) is int and items <= _BOOLEANS and bool in map(type, items))


def _clash_with(items: AnySet, value: Any) -> Clash | None:
    if isinstance(items, frozenset):
        return clash_in(items, value)
    kind = KINDS.get(type(value))
    return next(((kind, KINDS[each]) for each in items.kinds if kind and kind != KINDS[each]), None)


def _is_element(items: AnySet, value: Any) -> bool:
    """Like `contains`, but a value that is missing must be comparable with the elements."""
    if not (is_inside := contains(items, value)) and (clash := _clash_with(items, value)):
        raise incomparable(clash)
    return is_inside


def _are_elements(m: Machine, part: AnySet, whole: AnySet) -> bool:
    """`\\subseteq`. TLC can meet a comparable value that is missing before the others."""
    clash = None
    for each in m.sorted(part) if isinstance(part, frozenset) else m.counted(part):
        if not contains(whole, each) and not (clash := _clash_with(whole, each)):
            return False
    if clash:
        raise incomparable(clash)
    return True


def _product(m: Machine, sets: Sequence[AnySet], has: Callable[[Any], bool], make: Callable[[Any], Any]) -> UnlistedSet:
    sizes = [len(each) if isinstance(each, frozenset) else each.size for each in sets]

    def elements(way: int = 1) -> Iterable[Any]:
        return () if 0 in sizes else map(make, product(*[m.sorted(listed(each))[::way] for each in sets]))

    size = None if None in sizes else prod(each or 0 for each in sizes)
    is_infinite = 0 not in sizes and any(map(_is_infinite, sets))
    return UnlistedSet(has, elements, size, is_infinite, lambda: elements(-1), (Function,))


def _functions(m: Machine, ranges: dict[Any, AnySet]) -> UnlistedSet:
    def has(value: Any) -> bool:
        if type(value) is not Function and type(value) is not tuple:
            return False
        table = entries(value)
        return table.keys() == ranges.keys() and all(map(contains, ranges.values(), map(table.get, ranges)))

    whole = _product(m, list(ranges.values()), has, lambda values: function(dict(zip(ranges, values, strict=True))))
    whole.factors = ranges
    return whole


def _all_functions(m: Machine, keys: AnySet, values: AnySet) -> UnlistedSet:
    return (
        _infinite(Function, lambda _: False)
        if _is_infinite(keys)
        else _functions(m, dict.fromkeys(m.sorted(listed(keys)), values))
    )


def _infinite(kind: type, has: Callable[[Any], bool] = lambda _: True) -> UnlistedSet:
    def elements() -> Iterable[Any]:
        raise Unsupported("an infinite set cannot be listed", None, "use a finite set, for example with `<-`")

    return UnlistedSet(lambda value: type(value) is kind and has(value), elements, None, True, kinds=(kind,))


def _numbers(m: Machine, *, is_signed: bool) -> UnlistedSet:
    whole = _infinite(int, lambda value: is_signed or value >= 0)

    def elements() -> Iterable[Any]:
        last = m.last_number
        return whole.elements() if last is None or m.is_in_assumption else range(-last * is_signed, last + 1)

    return UnlistedSet(whole.has, elements, None, True, kinds=(int,))


def _is_infinite(items: AnySet) -> bool:
    return isinstance(items, UnlistedSet) and items.is_infinite


def _sequences(m: Machine, items: AnySet) -> AnySet:
    if items == frozenset():
        return frozenset({()})
    return _infinite(tuple, lambda value: all(contains(items, each) for each in value))


def _subsets(m: Machine, items: AnySet) -> AnySet:
    def has(value: Any) -> bool:
        return type(value) is frozenset and _is_subset(value, items)

    def elements(way: int = 1) -> Iterator[Any]:
        members = m.sorted(listed(items))
        return (frozenset(each) for size in range(len(members) + 1)[::way] for each in combinations(members, size))

    size = 2 ** len(items) if isinstance(items, frozenset) else None
    return UnlistedSet(has, elements, size, _is_infinite(items), lambda: elements(-1), (frozenset,), items)


def _of_size(m: Machine, subsets: AnySet, size: Callable[[], Any]) -> AnySet:
    """Subsets for a filter that demands a size. It has all of them, but lists only those that the filter can keep."""
    if not isinstance(subsets, UnlistedSet) or (base := subsets.base) is None:
        return subsets

    def elements() -> Iterator[Any]:
        members, wanted = m.sorted(listed(base)), size()
        is_possible = type(wanted) is int and 0 <= wanted <= len(members)
        return map(frozenset, combinations(members, wanted if is_possible else 0))

    return replace(subsets, elements=elements, backwards=None, size=None, base=None)


def _demanded_size(m: Machine, t: Term) -> Code | None:
    """The `k` of `{s \\in S : Cardinality(s) = k}`, if it does not read `s`. Other conjuncts can follow."""
    test, index = t.parts[-1], t.scope.depth

    def is_own(each: Term) -> bool:
        return each.kind == "bound" and each.detail.index == index

    def is_plain(each: Term) -> bool:
        return each.kind in _OF_SIZES and not is_own(each) and all(map(is_plain, each.parts))

    first = test.parts[0] if test.kind == "\\land" and test.parts else test
    for own, size in (first.parts, first.parts[::-1]) if first.kind == "\\eq" and len(first.parts) == 2 else ():
        if own.kind == "Cardinality" and len(own.parts) == 1 and is_own(own.parts[0]) and is_plain(size):
            return m.code(size) if own.parts[0].detail.component is None else None
    return None


def _is_subset(part: AnySet, whole: AnySet) -> bool:
    return listed(part) <= whole if isinstance(whole, frozenset) else all(map(whole.has, part))


def _union(m: Machine, *sets: AnySet) -> AnySet:
    if UnlistedSet not in map(type, sets):
        check_size(len(union := frozenset[Any]().union(*sets)))
        return union
    return UnlistedSet(
        lambda value: any(contains(each, value) for each in sets),
        lambda: chain.from_iterable(map(m.each, sets)),
        is_infinite=any(map(_is_infinite, sets)),
        backwards=lambda: chain.from_iterable(map(m.backwards, sets[::-1])),
        kinds=tuple(kind for each in sets if isinstance(each, UnlistedSet) for kind in each.kinds),
    )


def _kept(m: Machine, items: AnySet, keeps: Callable[[Any], bool]) -> AnySet:
    if isinstance(items, frozenset):
        m.spend(len(items))
        return frozenset([each for each in m.sorted(items) if keeps(each)])
    return UnlistedSet(
        lambda v: items.has(v) and keeps(v),
        lambda: filter(keeps, m.counted(items)),
        backwards=lambda: filter(keeps, m.counted(m.backwards(items))),
        kinds=items.kinds if items.is_infinite else (),  # TLC may list the result, which can be empty
    )


def _intersection(m: Machine, a: AnySet, b: AnySet) -> AnySet:
    if isinstance(a, frozenset) and isinstance(b, frozenset):
        return a & b if have_same_kinds(a, b) else frozenset(each for each in m.sorted(a) if _is_element(b, each))
    a, b = (b, a) if isinstance(b, frozenset) or _is_infinite(a) else (a, b)
    return _kept(m, a, lambda each: _is_element(b, each))


def _difference(m: Machine, a: AnySet, b: AnySet) -> AnySet:
    if isinstance(a, frozenset) and isinstance(b, frozenset):
        return a - b if have_same_kinds(a, b) else frozenset(each for each in m.sorted(a) if not _is_element(b, each))
    return _kept(m, a, lambda each: not _is_element(b, each))


def _finished(m: Machine, t: Term, loose: bool, code: Code) -> Code:
    """Lists the result unless it may be loose, and gives errors their place."""

    def run(frame: Frame) -> Any:
        try:
            found = code(frame)
            if not loose and type(found) is UnlistedSet:
                m.spend(len(found := listed(found)))
            return found
        except Refusal as error:
            raise placed(error, t) from None

    return run


def _on_sets(compute: Callable[..., Any], *, needs_all: bool = False) -> Rule:
    """With `needs_all`, the result can be listed only if all operands can."""

    def rule(m: Machine, t: Term, loose: bool) -> Code:
        sets = [m.set(each, loose or not needs_all) for each in t.parts]
        return _finished(m, t, loose, lambda frame: compute(m, *[each(frame) for each in sets]))

    return rule


def _looking_up(compute: Callable[[Machine, AnySet, AnySet], Any]) -> Rule:
    """The elements of the first set are looked up in the second. Without any, that can be a value of any kind."""

    def rule(m: Machine, t: Term, loose: bool) -> Code:
        (first, second), anything = (m.set(each, True) for each in t.parts), m.code(t.parts[1], True)

        def run(frame: Frame) -> Any:
            if (own := first(frame)) != frozenset() or not m.is_exact:
                return compute(m, own, second(frame))
            anything(frame)
            return compute(m, own, own)

        return _finished(m, t, loose, run)

    return rule


def _records(m: Machine, t: Term, loose: bool) -> Code:
    fields = {name: m.set(each, True) for name, each in zip(t.detail, t.parts, strict=True)}
    names = m.order.sorted(fields)
    return _finished(m, t, loose, lambda frame: _functions(m, {name: fields[name](frame) for name in names}))


def _interval(m: Machine, t: Term, loose: bool) -> Code:
    first, last = map(m.code, t.parts)

    def run(frame: Frame) -> AnySet:
        low, high = first(frame), last(frame)
        if type(low) is not int or type(high) is not int:
            raise mismatch("two numbers", low, high)
        if high - low < _FEW:
            return frozenset(range(low, high + 1))
        whole = range(low, high + 1)
        return UnlistedSet(
            lambda v: type(v) is int and low <= v <= high,
            whole.__iter__,
            high - low + 1,
            False,
            whole.__reversed__,
            (int,),
        )

    return _finished(m, t, loose, run)


def _filter(m: Machine, t: Term, loose: bool) -> Code:
    items, test = m.set(t.parts[0], True), m.test(t.parts[-1])
    size = _demanded_size(m, t)

    def run(frame: Frame) -> AnySet:
        is_eager = m.is_exact and not t.scope.module.in_library and unfolded(m, t.parts[0], frame)[0].kind in _LISTED
        fits = test if is_eager else lazy(test)
        among = items(frame) if size is None else _of_size(m, items(frame), lambda: size((*frame, frozenset())))
        return _kept(m, among, lambda each: fits((*frame, each)))

    return _finished(m, t, loose, run)


def _image(m: Machine, t: Term, loose: bool) -> Code:
    frames, body = bindings(m, t), m.code(t.parts[-1])
    return _finished(m, t, False, lambda frame: listed(UnlistedSet(bool, lambda: map(body, frames(frame)))))


def _enumeration(m: Machine, t: Term, loose: bool) -> Code:
    codes = [m.code(each) for each in t.parts]
    return lambda frame: frozenset([code(frame) for code in codes])


def _flattened(m: Machine, t: Term, loose: bool) -> Code:
    whole = m.set(t.parts[0])

    def run(frame: Frame) -> AnySet:
        inner, home = unfolded(m, t.parts[0], frame) if loose else (t, frame)
        if inner.kind == "finite_set_literal":
            return _union(m, *[m.set(each, True)(home) for each in inner.parts])
        if inner.kind == "set_map":
            return _union(m, *map(m.set(inner.parts[-1], True), bindings(m, inner)(home)))
        for each in (sets := whole(frame)):
            if type(each) is not frozenset:
                raise mismatch("a set in each element", each)
        return _union(m, *sets)

    return _finished(m, t, loose, run)


def _is_function(m: Machine, t: Term, loose: bool) -> Code:
    code = m.code(t.parts[0], True)
    return lambda frame: type(code(frame)) in (Function, tuple, UnlistedFunction)


def _domain(m: Machine, t: Term, loose: bool) -> Code:
    code = m.code(t.parts[0], True)

    def run(frame: Frame) -> AnySet:
        if type(table := code(frame)) is Function:
            return frozenset(table)
        if type(table) is tuple:
            return frozenset(range(1, len(table) + 1))
        if type(table) is UnlistedFunction:
            return table.domain
        raise mismatch("a function", table)

    return _finished(m, t, loose, run)


def _membership(wanted: bool) -> Rule:
    def rule(m: Machine, t: Term, loose: bool) -> Code:
        element, items = m.code(t.parts[0]), m.set(t.parts[1], True)

        def run(frame: Frame) -> bool:
            value = element(frame)
            return _is_element(items(frame), value) is wanted

        return _finished(m, t, True, run)

    return taking(2, rule)


RULES: dict[str, Rule] = {
    "finite_set_literal": _enumeration,
    "set_filter": _filter,
    "set_map": _image,
    "set_of_records": _records,
    "set_of_functions": _on_sets(_all_functions),
    "boolean_set": lambda m, t, loose: lambda frame: _BOOLEANS,
    "string_set": _on_sets(lambda m: _infinite(str)),
    "Nat": taking(0, _on_sets(lambda m: _numbers(m, is_signed=False))),
    "Int": taking(0, _on_sets(lambda m: _numbers(m, is_signed=True))),
    "Seq": taking(1, _on_sets(_sequences)),
    "\\times": _on_sets(tuples),
    "\\powerset": taking(1, _on_sets(_subsets, needs_all=True)),
    "\\cup": taking(2, _on_sets(_union, needs_all=True)),
    "\\cap": taking(2, _looking_up(_intersection)),
    "\\setminus": taking(2, _looking_up(_difference)),
    "\\subseteq": taking(2, _looking_up(_are_elements)),
    "\\union": taking(1, _flattened),
    "\\domain": taking(1, _domain),
    "IsFunction": taking(1, _is_function),
    "\\dots_2": taking(2, _interval),
    "\\in": _membership(True),
    "\\notin": _membership(False),
}
