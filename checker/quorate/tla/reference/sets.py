"""Sets. A set that can be large or infinite is listed only if its value is needed."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import chain, combinations, islice, product
from math import prod
from random import Random
from typing import Any

from quorate.tla.errors import Refusal, Unsupported
from quorate.tla.reference.calls import unfold
from quorate.tla.reference.lazy_sets import (
    MAX_ELEMENTS,
    AnySet,
    LazyFunction,
    LazySet,
    check_size,
    enumerate_set,
    incomparable_error,
    wrong_kind_error,
)
from quorate.tla.reference.machine import (
    Machine,
    Rule,
    with_arity,
    with_place,
    with_uncertain_errors,
    without_registers,
)
from quorate.tla.reference.terms import Code, Frame, Term
from quorate.tla.values.forms import Function, InexactNumber, entries, has_key, is_same, make_function, mixes_kinds
from quorate.tla.values.incomparable import (
    KINDS,
    IncomparableKinds,
    has_incomparable_elements,
    has_kinds_of_elements,
    have_same_kinds,
    incomparable_with_element,
    kind_of,
)
from quorate.tla.values.inexact import inexact_number_error

_SMALL_SET_SIZE = 64
_EAGERLY_FILTERED = frozenset({"literal", "finite_set_literal", "\\dots_2"})
"""The sets of which TLC filters all elements at once."""
_SIZE_TERMS = frozenset({"literal", "variable", "parameter", "bound", "definition", "\\plus", "\\minus", "Cardinality"})
"""The terms of which it is easy to see that they do not read a bound name."""
_BOOLEANS = frozenset({False, True})


def compile_sorted_elements(m: Machine, t: Term, *, is_for_choice: bool = False) -> Callable[[Frame], Iterable[Any]]:
    """Return a function from a frame to the elements of a set in their order.

    Some constructs give them one by one in that order. A choice may end early, so it gets any number of subsets.
    """
    if m.last_number is not None:  # a definition would keep the numbers that are listed as its value
        whole = m.compile_set(t, True)
        return lambda frame: m.sorted(enumerate_set(whole(frame)))
    code = m.compile_set(t, t.kind in ("set_of_functions", "set_of_records", "\\powerset", "\\times", "\\dots_2"))
    lazy_set = m.compile_set(t, True) if is_for_choice and t.kind in ("definition", "parameter") else None

    def run(frame: Frame) -> Iterable[Any]:
        items: AnySet = (lazy_set if lazy_set and unfold(m, t, frame)[0].kind == "\\powerset" else code)(frame)
        if isinstance(items, frozenset):
            return m.sorted(items)
        if is_for_choice and items.base is not None:
            return items
        return items if items.size is not None and items.size <= MAX_ELEMENTS else m.sorted(m.compile(t)(frame))

    return run


def binder_frames(m: Machine, t: Term, loose: bool = False) -> Callable[[Frame], Iterable[Frame]]:
    """Return a function that gives the frames for the body of a binder.

    As in TLC, the first variable changes fastest.
    """
    sets = [compile_sorted_elements(m, each) for each in t.parts[:-1]]
    lazy_set = m.compile_set(t.parts[0], True) if loose else None

    def frames(frame: Frame, choices: Callable[[], Iterable[Any]]) -> Iterator[Frame]:
        try:
            for choice in choices():
                m.spend_work(1)
                yield frame + choice[::-1]
        except Refusal as error:
            raise with_place(error, t) from None

    def single(frame: Frame) -> Iterable[Frame]:
        items = m.elements(lazy_set(frame)) if lazy_set else sets[0](frame)
        if type(items) is list and len(items) <= _SMALL_SET_SIZE:
            m.spend_work(len(items))
            return [(*frame, each) for each in items]
        return frames(frame, lambda: zip(items))

    def several(frame: Frame) -> Iterable[Frame]:
        lists = [each(frame) for each in sets]
        return frames(frame, lambda: product(*reversed(lists)))

    return single if len(sets) == 1 else several


def cartesian_product(m: Machine, *sets: AnySet) -> LazySet:
    def has(value: Any) -> bool:
        return type(value) is tuple and len(value) == len(sets) and all(map(partial(contains, m), sets, value))

    return replace(_lazy_product(m, sets, has, tuple), kinds=(tuple,))


def contains(m: Machine, items: AnySet, value: Any) -> bool:
    """Whether a set has a value. If not, the machine may have `met_incomparable` values."""
    if type(value) is InexactNumber and isinstance(items, LazySet) and int in items.kinds:
        raise inexact_number_error(value)
    if items.has(value) if isinstance(items, LazySet) else has_key(items, value):
        return True
    if m.is_deciding and isinstance(items, frozenset):
        m.met_incomparable |= not has_kinds_of_elements(items, value) and m.may_stop_tlc(value, items)
    elif m.is_deciding and isinstance(items, LazySet) and (kind := kind_of(value)):
        is_no_sequence = type(value) is Function and tuple in items.kinds
        m.met_incomparable |= is_no_sequence or any(kind != KINDS[each] for each in items.kinds)
    return False


def _incomparable_kinds(items: AnySet, value: Any) -> IncomparableKinds | None:
    if isinstance(items, frozenset):
        return incomparable_with_element(items, value)
    kind = KINDS.get(type(value))
    return next(((kind, KINDS[each]) for each in items.kinds if kind and kind != KINDS[each]), None)


def _is_element(m: Machine, items: AnySet, value: Any) -> bool:
    """Like `contains`, but a value that is missing must be comparable with the elements."""
    if not (is_inside := contains(m, items, value)) and (kinds := _incomparable_kinds(items, value)):
        raise incomparable_error(kinds)
    return is_inside


def _is_checked_subset(m: Machine, part: AnySet, whole: AnySet) -> bool:
    """Return the value of `\\subseteq`, or raise Undefined for incomparable values.

    TLC can meet a comparable value that is missing before the others.
    """
    kinds = None
    for each in m.sorted(part) if isinstance(part, frozenset) else m.count_as_work(part):
        if not contains(m, whole, each) and not (kinds := _incomparable_kinds(whole, each)):
            return False
    if kinds:
        raise incomparable_error(kinds)
    return True


def _lazy_product(
    m: Machine, sets: Sequence[AnySet], has: Callable[[Any], bool], make: Callable[[Any], Any]
) -> LazySet:
    sizes = [len(each) if isinstance(each, frozenset) else each.size for each in sets]

    def elements(is_backwards: bool = False) -> Iterable[Any]:
        if 0 in sizes:
            return ()
        listing = m.reversed_elements if is_backwards else m.elements
        factors = [each if _is_large_and_sorted(each) else enumerate_set(each) for each in sets]
        if LazySet not in map(type, factors):
            return map(make, product(*map(listing, factors)))
        return map(make, _product_without_lists([partial(listing, each) for each in factors]))

    def draw(rng: Random) -> Any:
        return make(tuple(m.draw_element(each, rng) for each in sets))

    size = None if None in sizes else prod(each or 0 for each in sizes)
    is_infinite = 0 not in sizes and any(map(_is_infinite, sets))
    can_draw = 0 not in sizes and all(isinstance(each, frozenset) or each.draw for each in sets)
    return LazySet(
        has, elements, size, is_infinite, partial(elements, True), (Function,), draw=draw if can_draw else None
    )


def _is_large_and_sorted(items: AnySet) -> bool:
    """Whether a set may be large, and gives each element once and in their order without being listed."""
    return isinstance(items, LazySet) and bool(items.draw) and (items.size is None or items.size > _SMALL_SET_SIZE)


def _product_without_lists(factors: Sequence[Callable[[], Iterable[Any]]]) -> Iterator[tuple[Any, ...]]:
    """Yield the tuples in the order of `itertools.product`, which would first list each factor."""
    iterators, chosen = [iter(factors[0]())], list[Any]()
    while iterators:
        del chosen[len(iterators) - 1 :]
        chosen += islice(iterators[-1], 1)
        if len(chosen) < len(iterators):
            iterators.pop()
        elif len(chosen) == len(factors):
            yield tuple(chosen)
        else:
            iterators.append(iter(factors[len(chosen)]()))


def _functions_with_ranges(m: Machine, ranges: dict[Any, AnySet]) -> LazySet:
    keys = frozenset(ranges)

    def has(value: Any) -> bool:
        if type(value) is not Function and type(value) is not tuple:
            return False
        table = entries(value)
        if not is_same(domain := frozenset(table), keys):
            m.met_incomparable |= any(m.may_stop_tlc(key, keys) for key in domain)
            return False
        return all(contains(m, values, table[key]) for key, values in ranges.items())

    whole = _lazy_product(
        m, list(ranges.values()), has, lambda values: make_function(dict(zip(ranges, values, strict=True)))
    )
    whole.factors = ranges
    return whole


def _all_functions(m: Machine, keys: AnySet, values: AnySet) -> LazySet:
    return (
        _infinite_set(Function, lambda _: False)
        if _is_infinite(keys)
        else _functions_with_ranges(m, dict.fromkeys(m.sorted(enumerate_set(keys)), values))
    )


def _infinite_set(kind: type, has: Callable[[Any], bool] = lambda _: True) -> LazySet:
    def elements() -> Iterable[Any]:
        raise Unsupported("an infinite set cannot be listed", None, "use a finite set, for example with `<-`")

    return LazySet(lambda value: type(value) is kind and has(value), elements, None, True, kinds=(kind,))


def _numbers(m: Machine, *, is_signed: bool) -> LazySet:
    whole = _infinite_set(int, lambda value: is_signed or value >= 0)

    def elements() -> Iterable[Any]:
        last = m.last_number
        return whole.elements() if last is None or m.is_in_assumption else range(-last * is_signed, last + 1)

    return LazySet(whole.has, elements, None, True, kinds=(int,))


def _is_infinite(items: AnySet) -> bool:
    return isinstance(items, LazySet) and items.is_infinite


def _sequences(m: Machine, items: AnySet) -> AnySet:
    whole = _infinite_set(tuple, lambda value: all(contains(m, items, each) for each in value))
    return replace(whole, elements=lambda: [()], size=1, is_infinite=False) if items == frozenset() else whole


def _subsets(m: Machine, items: AnySet) -> AnySet:
    def has(value: Any) -> bool:
        return type(value) is frozenset and all(contains(m, items, each) for each in value)

    listed: list[list[Any]] = []

    def members() -> list[Any]:
        if not listed:
            listed.append(m.sorted(enumerate_set(items)))
        return listed[0]

    def elements(way: int = 1) -> Iterator[Any]:
        return (frozenset(each) for size in range(len(members()) + 1)[::way] for each in combinations(members(), size))

    def draw(rng: Random) -> frozenset[Any]:
        return frozenset(rng.sample(members(), rng.randint(0, len(members()))))

    size = 2 ** len(items) if isinstance(items, frozenset) else None
    return LazySet(has, elements, size, _is_infinite(items), lambda: elements(-1), (frozenset,), items, draw=draw)


def _restrict_to_size(m: Machine, subsets: AnySet, size: Callable[[], Any]) -> AnySet:
    """Return subsets for a filter that demands a size. All are members, but only those of that size are listed."""
    if not isinstance(subsets, LazySet) or (base := subsets.base) is None:
        return subsets

    def elements() -> Iterator[Any]:
        members, wanted = m.sorted(enumerate_set(base)), size()
        is_possible = type(wanted) is int and 0 <= wanted <= len(members)
        return map(frozenset, combinations(members, wanted if is_possible else 0))

    return replace(subsets, elements=elements, backwards=None, size=None, base=None, draw=None)


def _demanded_size(m: Machine, t: Term) -> Code | None:
    """Return the code for the `k` of `{s \\in S : Cardinality(s) = k}`, if it does not read `s`.

    Other conjuncts can follow.
    """
    test, index = t.parts[-1], t.scope.depth

    def is_own(each: Term) -> bool:
        return each.kind == "bound" and each.detail.index == index

    def is_plain(each: Term) -> bool:
        return each.kind in _SIZE_TERMS and not is_own(each) and all(map(is_plain, each.parts))

    first = test.parts[0] if test.kind == "\\land" and test.parts else test
    for counted, size in (first.parts, first.parts[::-1]) if first.kind == "\\eq" and len(first.parts) == 2 else ():
        if counted.kind == "Cardinality" and len(counted.parts) == 1 and is_own(counted.parts[0]) and is_plain(size):
            return m.compile(size) if counted.parts[0].detail.component is None else None
    return None


def _union(m: Machine, *sets: AnySet) -> AnySet:
    """Return their union. It is lazy if one of them is, or if Python would merge two elements, such as 1 and TRUE."""
    if LazySet not in map(type, sets):
        check_size(len(union := frozenset(elements := [*chain(*sets)])))
        if len(union) == len(elements) or not mixes_kinds(elements):
            return union
        m.met_incomparable |= m.is_deciding

    def elements_in_turn() -> Iterator[Any]:
        for position, items in enumerate(sets):
            for element in m.elements(items):
                for earlier in sets[:position] if m.is_deciding else ():
                    contains(m, earlier, element)  # TLC does so, and may stop
                yield element

    return LazySet(
        lambda value: any(contains(m, each, value) for each in sets),
        elements_in_turn,
        is_infinite=any(map(_is_infinite, sets)),
        backwards=lambda: chain.from_iterable(map(m.reversed_elements, sets[::-1])),
        kinds=tuple(kind for each in sets if isinstance(each, LazySet) for kind in each.kinds),
    )


def _filter_set(m: Machine, items: AnySet, keeps: Callable[[Any], bool]) -> AnySet:
    if isinstance(items, frozenset):
        m.spend_work(len(items))
        return frozenset([each for each in m.sorted(items) if keeps(each)])
    return LazySet(
        lambda v: contains(m, items, v) and keeps(v),
        lambda: filter(keeps, m.count_as_work(items)),
        backwards=lambda: filter(keeps, m.count_as_work(m.reversed_elements(items))),
        kinds=items.kinds if items.is_infinite else (),  # TLC may list the result, which can be empty
    )


def _intersection(m: Machine, a: AnySet, b: AnySet) -> AnySet:
    if isinstance(a, frozenset) and isinstance(b, frozenset):
        return a & b if have_same_kinds(a, b) else frozenset(each for each in m.sorted(a) if _is_element(m, b, each))
    a, b = (b, a) if isinstance(b, frozenset) or _is_infinite(a) else (a, b)
    return _filter_set(m, a, lambda each: _is_element(m, b, each))


def _difference(m: Machine, a: AnySet, b: AnySet) -> AnySet:
    if isinstance(a, frozenset) and isinstance(b, frozenset) and have_same_kinds(a, b):
        return a - b
    return _filter_set(m, a, lambda each: not _is_element(m, b, each))


def _finish_set_code(m: Machine, t: Term, loose: bool, code: Code) -> Code:
    """Wrap a closure so that it lists its result unless that may be loose, and gives errors and flags their place."""

    def run(frame: Frame) -> Any:
        try:
            result = code(frame)
            if not loose and type(result) is LazySet:
                m.spend_work(len(result := enumerate_set(result)))
            is_listed = m.is_deciding and type(result) is frozenset
            if m.met_incomparable or (is_listed and has_incomparable_elements(result, m.order)):
                m.flag_incomparable(t)
            return result
        except Refusal as error:
            raise with_place(error, t) from None

    return run


def _set_operator_rule(compute: Callable[..., Any], *, needs_all: bool = False) -> Rule:
    """Return the rule for an operator on sets. With `needs_all`, the result can be listed only if all operands can."""

    def rule(m: Machine, t: Term, loose: bool) -> Code:
        sets = [m.compile_set(each, loose or not needs_all) for each in t.parts]
        return _finish_set_code(m, t, loose, lambda frame: compute(m, *[each(frame) for each in sets]))

    return rule


def _lookup_rule(compute: Callable[[Machine, AnySet, AnySet], Any]) -> Rule:
    """Return the rule for an operator that looks up the elements of its first set in the second.

    If the first is empty, the second can be a value of any kind.
    """

    def rule(m: Machine, t: Term, loose: bool) -> Code:
        (first, second), anything = (m.compile_set(each, True) for each in t.parts), m.compile(t.parts[1], True)

        def run(frame: Frame) -> Any:
            if (elements := first(frame)) != frozenset() or not m.is_exact:
                return compute(m, elements, second(frame))
            anything(frame)
            return compute(m, elements, elements)

        return _finish_set_code(m, t, loose, run)

    return rule


def _compile_record_set(m: Machine, t: Term, loose: bool) -> Code:
    fields = {name: m.compile_set(each, True) for name, each in zip(t.detail, t.parts, strict=True)}
    names = m.order.sorted(fields)
    return _finish_set_code(
        m, t, loose, lambda frame: _functions_with_ranges(m, {name: fields[name](frame) for name in names})
    )


def _compile_interval(m: Machine, t: Term, loose: bool) -> Code:
    first, last = map(m.compile, t.parts)

    def run(frame: Frame) -> AnySet:
        low, high = first(frame), last(frame)
        if type(low) is not int or type(high) is not int:
            raise wrong_kind_error("two numbers", low, high)
        if high - low < _SMALL_SET_SIZE:
            return frozenset(range(low, high + 1))
        whole = range(low, high + 1)
        return LazySet(
            lambda v: type(v) is int and low <= v <= high,
            whole.__iter__,
            high - low + 1,
            False,
            whole.__reversed__,
            (int,),
            numbers=whole,
            draw=lambda rng: rng.randint(low, high),
        )

    return _finish_set_code(m, t, loose, run)


def _compile_filter(m: Machine, t: Term, loose: bool) -> Code:
    items = m.compile_set(t.parts[0], True)
    test = without_registers(m, t, m.compile_test(t.parts[-1]))
    size = _demanded_size(m, t)

    def run(frame: Frame) -> AnySet:
        is_eager = (
            m.is_exact and not t.scope.module.in_library and unfold(m, t.parts[0], frame)[0].kind in _EAGERLY_FILTERED
        )
        fits = test if is_eager else with_uncertain_errors(test)
        among = (
            items(frame) if size is None else _restrict_to_size(m, items(frame), lambda: size((*frame, frozenset())))
        )
        return _filter_set(m, among, lambda each: fits((*frame, each)))

    return _finish_set_code(m, t, loose, run)


def _compile_image(m: Machine, t: Term, loose: bool) -> Code:
    frames, body = binder_frames(m, t), m.compile(t.parts[-1])

    def run(frame: Frame) -> AnySet:
        return enumerate_set(LazySet(bool, lambda: map(body, frames(frame))))

    return _finish_set_code(m, t, False, run)


def _compile_enumeration(m: Machine, t: Term, loose: bool) -> Code:
    codes = [m.compile(each) for each in t.parts]

    def run(frame: Frame) -> AnySet:
        elements = [code(frame) for code in codes]
        if len(members := frozenset(elements)) == len(elements) or not mixes_kinds(elements):
            return members
        return _union(m, *(frozenset([each]) for each in elements))

    return _finish_set_code(m, t, loose, run)


def _compile_big_union(m: Machine, t: Term, loose: bool) -> Code:
    whole = m.compile_set(t.parts[0])

    def run(frame: Frame) -> AnySet:
        inner, home = unfold(m, t.parts[0], frame, enters_cached=False) if loose else (t, frame)
        if inner.kind == "finite_set_literal":
            return _union(m, *[m.compile_set(each, True)(home) for each in inner.parts])
        if inner.kind == "set_map":
            return _union(m, *map(m.compile_set(inner.parts[-1], True), binder_frames(m, inner)(home)))
        for each in (sets := whole(frame)):
            if type(each) is not frozenset:
                raise wrong_kind_error("a set in each element", each)
        return _union(m, *sets)

    return _finish_set_code(m, t, loose, run)


def _is_function(m: Machine, t: Term, loose: bool) -> Code:
    code = m.compile(t.parts[0], True)
    return lambda frame: type(code(frame)) in (Function, tuple, LazyFunction)


def _compile_domain(m: Machine, t: Term, loose: bool) -> Code:
    code = m.compile(t.parts[0], True)

    def run(frame: Frame) -> AnySet:
        if type(table := code(frame)) is Function:
            return frozenset(table)
        if type(table) is tuple:
            return frozenset(range(1, len(table) + 1))
        if type(table) is LazyFunction:
            return table.domain
        raise wrong_kind_error("a function", table)

    return _finish_set_code(m, t, loose, run)


def _membership_rule(wanted: bool) -> Rule:
    def rule(m: Machine, t: Term, loose: bool) -> Code:
        element = m.compile(t.parts[0])
        items = m.compile_set(t.parts[1], True)

        def run(frame: Frame) -> bool:
            value = element(frame)
            return _is_element(m, items(frame), value) is wanted

        return _finish_set_code(m, t, True, run)

    return with_arity(2, rule)


RULES: dict[str, Rule] = {
    "finite_set_literal": _compile_enumeration,
    "set_filter": _compile_filter,
    "set_map": _compile_image,
    "set_of_records": _compile_record_set,
    "set_of_functions": _set_operator_rule(_all_functions),
    "boolean_set": lambda m, t, loose: lambda frame: _BOOLEANS,
    "string_set": _set_operator_rule(lambda m: _infinite_set(str)),
    "Nat": with_arity(0, _set_operator_rule(lambda m: _numbers(m, is_signed=False))),
    "Int": with_arity(0, _set_operator_rule(lambda m: _numbers(m, is_signed=True))),
    "Seq": with_arity(1, _set_operator_rule(_sequences)),
    "\\times": _set_operator_rule(cartesian_product),
    "\\powerset": with_arity(1, _set_operator_rule(_subsets, needs_all=True)),
    "\\cup": with_arity(2, _set_operator_rule(_union, needs_all=True)),
    "\\cap": with_arity(2, _lookup_rule(_intersection)),
    "\\setminus": with_arity(2, _lookup_rule(_difference)),
    "\\subseteq": with_arity(2, _lookup_rule(_is_checked_subset)),
    "\\union": with_arity(1, _compile_big_union),
    "\\domain": with_arity(1, _compile_domain),
    "IsFunction": with_arity(1, _is_function),
    "\\dots_2": with_arity(2, _compile_interval),
    "\\in": _membership_rule(True),
    "\\notin": _membership_rule(False),
}
