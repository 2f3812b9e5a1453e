"""`max` and `min` over values with Booleans, options and cases."""

import pytest
from quorate.source import SpecError
from quorate.verdict import Assurance

from tests.prove.proving import failed, spec, verdict
from tests.prove.test_instance_modes import explored

TEXT = """
spec S
order T from zero
enum Kind = plain, marked(flag: Bool)
record V(t: T, extra: {0})
state vs: Set[V] = {{}}
state top: T = zero
action add
    top := top.next
    vs := vs union {{V(top, {1})}}
invariant Same
    forall v in vs: v.extra == {1} and v.t <= top
    vs != {{}} => V(top, {1}) in vs
invariant Latest
    vs != {{}} => ({2} v in vs by v.t) == V(top, {1})
instance i
    T = 3
"""
FIELDS = [("Bool", "true"), ("Bool", "false"), ("T?", "none"), ("T?", "zero"), ("Kind", "marked(true)")]


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("field", FIELDS, ids=str)
def test_a_true_claim_about_the_maximum_is_proved(field: tuple[str, str]) -> None:
    text = TEXT.format(*field, "max")
    assert verdict(text).assurance is Assurance.PROVED
    assert explored(spec(text), 2) == {}


@pytest.mark.slow
@pytest.mark.parametrize("field", FIELDS[::2], ids=str)
def test_a_false_claim_about_the_minimum_is_refuted(field: tuple[str, str]) -> None:
    text = TEXT.format(*field, "min")
    assert failed(verdict(text)) == ["Latest by add"]
    assert explored(spec(text), 2) == {"Latest": 2}


def test_a_refusal_names_what_the_values_contain() -> None:
    text = "spec S\norder T\nrecord V(t: T, ok: Bool, s: Set[T])\ninvariant I\n    (max v in V by v.t).ok\n"
    with pytest.raises(SpecError, match="both a set, map or sequence, and an option or a `Bool`"):
        verdict(text)


@pytest.mark.parametrize("fields", ["a: 3..4, b: (5..6)?", "a: Bool, b: Bool, c: Bool"])
def test_values_with_many_numbers_and_booleans_are_refused(fields: str) -> None:
    text = f"spec S\norder T\nrecord V(t: T, {fields})\ninvariant I\n    forall t in T: (max v in V by v.t).t >= t\n"
    with pytest.raises(SpecError, match="more than two numbers"):
        verdict(text)
