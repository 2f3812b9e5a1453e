"""Compiled code tests the keys of sparse maps by their shapes, and agrees with the interpreter."""

import pytest
from quorate.search.answer import ERROR

from tests.native.agreeing import both
from tests.search.exploring import first, spec_of

SYSTEM = """
enum Letter = Card(a: 0..9999999, b: 0..9999999), Parcel(n: 1..3, log: Seq[0..2, 0..2], c: 0..9999999), Ping(d: 0..5)
state post: Map[Letter, 0..3] = [m in {Parcel(1, [0], 7654321)} -> 1]
state other: Map[Letter, 0..3] = [m in {Ping(5), Card(1234567, 8)} -> 2]
instance only
    allow deadlock
action answer(m in keys(post))
    let reply = Parcel(m.n + 1, [m.n], m.c)
"""
SLOW = pytest.mark.slow


@pytest.mark.compiler
@pytest.mark.parametrize(
    ("body", "is_undefined"),
    [
        ("post[reply] := post[m]", True),
        pytest.param("post[Parcel(1, [m.log[1] + 1], m.c)] := 1", True, marks=SLOW),
        pytest.param("forall k in {m, reply}: post[k] := 1", True, marks=SLOW),
        pytest.param("require m.n < 3; post[m] := 3 - post[m]; post[reply] := post[m] + other[m]", False, marks=SLOW),
        pytest.param("post[m] := 2; forall k in keys(post): other[k] := (other[k] + post[k]) % 3", False, marks=SLOW),
    ],
)
def test_only_a_key_out_of_range_is_undefined(body: str, is_undefined: bool) -> None:
    spec = spec_of(SYSTEM + "".join(f"    {line}\n" for line in body.split("; ")))
    interpreted, compiled = both(spec, first(spec), stop_at_first=False)
    assert interpreted == compiled and compiled.states > 2
    assert (ERROR in dict(compiled.runs)) == is_undefined
