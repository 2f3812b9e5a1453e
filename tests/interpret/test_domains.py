"""Domains: sizes match the listed values, the order is total, and conversion for reports can be inverted."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from quorate.interpret.display import from_value, to_value
from quorate.interpret.domains import MAX_TYPE_SIZE, MAX_VALUES, Domains
from quorate.language import types as ty
from quorate.language.ir import Const
from quorate.source import SpecError

from tests.search.exploring import codes_of, spec_of

SPEC = spec_of(
    """
    sort Node
    sort Name
    order Rank from zero
    enum Color = red, green, blue
    quorum Quorum of Node
    record Vote(rank: Rank, node: Node?)
    record Pair(left: Color, right: Bool)
    """
)


def integer(value: int) -> Const:
    return Const(type=ty.Int(), span=SPEC.span, value=value)


def bounds(range_: ty.Range) -> tuple[int, int]:
    assert isinstance(range_.low, Const) and isinstance(range_.high, Const)
    return int(range_.low.value), int(range_.high.value)


SIZES = {"Node": 3, "Name": 2, "Rank": 3}
FAMILIES = {"Quorum": (frozenset({0, 1}), frozenset({0, 2}), frozenset({1, 2}))}
DOMAINS = Domains(SPEC, SIZES, FAMILIES, bounds)

scalars = st.sampled_from(
    [ty.Bool(), ty.Sort("Node"), ty.Sort("Name"), ty.Order("Rank"), ty.Enum("Color"), ty.Range(integer(-1), integer(2))]
)
keys = st.one_of(scalars, st.just(ty.Record("Pair")), scalars.map(ty.Option))
indices = st.sampled_from([ty.Order("Rank"), ty.Range(integer(0), integer(2))])
plain = st.one_of(scalars, st.sampled_from([ty.Quorum("Quorum"), ty.Record("Vote"), ty.Record("Pair")]))
items = st.one_of(plain, plain.map(ty.Option))
types = st.recursive(
    items,
    lambda inner: st.one_of(
        inner.map(ty.Set), st.builds(ty.Map, keys, inner), st.builds(ty.Seq, indices, inner)
    ).flatmap(lambda type_: st.sampled_from([type_, ty.Option(type_)])),
    max_leaves=3,
)


@given(types)
@settings(max_examples=150)
def test_values_are_distinct_sorted_and_match_the_computed_size(type_: ty.Type) -> None:
    if DOMAINS.size(type_) > 3000:
        return
    values = DOMAINS.values(type_, SPEC.span)
    assert len(values) == len(set(values)) == DOMAINS.size(type_)
    assert sorted(values, key=DOMAINS.optional_sort_key(type_)) == list(values)


@given(types)
@settings(max_examples=100)
def test_from_value_inverts_to_value(type_: ty.Type) -> None:
    if DOMAINS.size(type_) > 500:
        return
    shown = [to_value(DOMAINS, type_, value) for value in DOMAINS.values(type_, SPEC.span)]
    assert len(set(shown)) == len(shown)
    assert tuple(from_value(DOMAINS, type_, each) for each in shown) == DOMAINS.values(type_, SPEC.span)


@given(keys)
def test_position_is_the_index_of_the_key(type_: ty.Type) -> None:
    place = DOMAINS.position_finder(type_, SPEC.span)
    values = DOMAINS.values(type_, SPEC.span)
    assert [place(value) for value in values] == list(range(len(values)))


@given(types)
@settings(max_examples=100)
def test_a_domain_has_only_its_own_values(type_: ty.Type) -> None:
    smaller = Domains(SPEC, {"Node": 3, "Name": 1, "Rank": 2}, FAMILIES, bounds)
    if DOMAINS.size(type_) <= 2000:
        values = {*DOMAINS.values(type_, SPEC.span), *smaller.values(type_, SPEC.span)}
        assert {value for value in values if smaller.contains_value(type_, value)} == set(
            smaller.values(type_, SPEC.span)
        )


def test_key_outside_its_range_has_no_position() -> None:
    assert DOMAINS.position_finder(ty.Range(integer(2), integer(4)), SPEC.span)(5) is None


@pytest.mark.parametrize("shown", ["n3", "x0", 0, None, True])
def test_from_value_rejects_unknown_elements(shown: str | int | bool | None) -> None:
    with pytest.raises(ValueError, match="Node"):
        from_value(DOMAINS, ty.Sort("Node"), shown)


def test_from_value_does_not_list_a_range() -> None:
    wide = ty.Range(integer(5), integer(10**18))
    assert [from_value(DOMAINS, wide, each) for each in (5, 10**18)] == [5, 10**18]
    for outside in (4, 10**18 + 1):
        with pytest.raises(ValueError, match="not a value"):
            from_value(DOMAINS, wide, outside)


def test_huge_sizes_are_capped() -> None:
    sets = ty.Set(ty.Set(ty.Set(ty.Set(ty.Sort("Node")))))
    assert DOMAINS.size(ty.Map(sets, sets)) == MAX_TYPE_SIZE
    assert DOMAINS.size(ty.Range(integer(0), integer(10**30))) == MAX_TYPE_SIZE


def test_large_domain_is_rejected_where_it_must_be_listed() -> None:
    large = ty.Set(ty.Map(ty.Sort("Node"), ty.Set(ty.Sort("Node"))))
    assert DOMAINS.size(large) > MAX_VALUES
    with pytest.raises(SpecError) as error:
        DOMAINS.values(large, SPEC.span)
    assert [d.code for d in error.value.diagnostics] == ["Q0508"]


def test_out_of_range_integers_are_found_in_nested_values() -> None:
    small = ty.Range(integer(0), integer(2))
    deep = ty.Map(ty.Sort("Name"), ty.Option(ty.Seq(ty.Order("Rank"), ty.Set(small))))
    outside = DOMAINS.range_checker(deep)
    assert outside is not None
    assert outside((None, (frozenset({0}), frozenset({1, 2})))) is None
    assert outside((None, (frozenset({0}), frozenset({2, 7, 5})))) == (5, 0, 2)
    assert DOMAINS.range_checker(ty.Map(ty.Sort("Name"), ty.Bool())) is None


@pytest.mark.parametrize(
    "place",
    [
        "state s: Set[N] = any\naction a\n    skip",
        "action a(s in Set[N])\n    skip",
        "action a(x in N, y in N, z in N, w in N, v in N)\n    skip",
        "invariant I\n    forall s in Set[N]: s == s",
        "invariant I\n    {s in Set[N] | true} == {}",
        "invariant I\n    (max s in Set[N] by size(s)) == {}",
        "state m: Map[Key, Bool] = [k in Key -> true]",
        "constant c: Set[N]",
    ],
)
def test_large_domain_is_rejected_everywhere(place: str) -> None:
    head = "sort N\nrecord Key(a: N, b: N, c: N, d: N)\n"
    assert codes_of(head + place + "\ninstance i\n    N = 40\n") == ["Q0508"]
