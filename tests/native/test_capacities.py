"""After a list was full, only the lists that need it get longer."""

from typing import Any

import pytest
from quorate.native import engine
from quorate.native.capacities import Capacities, probe_capacities
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.program import Program, generate
from quorate.native.compiler.state_packing import lay_out
from quorate.native.kernels import MAX_CAPACITY, TooManyItems

from tests.native.agreeing import both
from tests.reduction.native.test_reduced_search import problem_of
from tests.search.exploring import first, spec_of

SETS = """
state archive: Set[0..99999] = {}
state inbox: Map[1..4, Set[0..99999]] = []
action file
    require size(archive) < 20
    archive := archive union inbox[2] union {size(archive)}
    inbox[2] := if size(archive) < 20 then {0} else LAST
invariant Known
    inbox[2] subset archive and inbox[1] == {}
instance only
    allow deadlock
"""


@pytest.mark.costly(per_commit=1)
@pytest.mark.compiler
@pytest.mark.parametrize(("last", "further"), [("{1}", []), pytest.param("archive", [{}], marks=pytest.mark.slow)])
def test_short_lists_stay_short_until_one_is_full(
    last: str, further: list[dict[str, int]], monkeypatch: pytest.MonkeyPatch
) -> None:
    tried = []

    def recorded(*arguments: Any) -> Program:
        tried.append(dict(arguments[-1]))
        return generate(*arguments)

    monkeypatch.setattr(engine, "generate", recorded)
    monkeypatch.setattr(engine, "probe_capacities", lambda _: Capacities())
    spec = spec_of(SETS.replace("LAST", last))
    interpreted, compiled = both(spec, first(spec))
    assert interpreted == compiled and compiled.states == 21
    assert tried[:2] == [{}, {"inbox": 4}] and tried[2:][-1:] == further


@pytest.mark.parametrize(
    ("most", "expected"), [(16, Capacities()), (17, Capacities(32, {"inbox": 16})), (99, Capacities(32, {"inbox": 16}))]
)
def test_a_probe_finds_the_list_that_the_search_would_fill(most, expected):
    """Most steps lead away from the full list."""
    drop = "action drop(n in archive)\n    archive := archive minus {n}\ninvariant Known"
    text = SETS.replace("LAST", "{1}").replace("20", str(most)).replace("invariant Known", drop)
    text = text.replace("union inbox[2] ", "")
    assert probe_capacities(problem_of(text).interpreter) == expected


def grown(now: Capacities, **lengths: int) -> Capacities:
    """The next capacities for bags with these numbers of the item whose code is zero."""
    layout = lay_out((name, sh.Multiset(sh.BOOL, now.shorter.get(name, now.most))) for name in lengths)
    return now.grow_after_overflow(
        layout, int.from_bytes(layout.encode(((False, n),) for n in lengths.values()), "little")
    )


def test_a_short_list_grows_alone() -> None:
    assert grown(Capacities(256, {"a": 16, "b": 16}), a=16, b=1, c=100) == Capacities(256, {"a": 64, "b": 16})


def test_all_lists_grow_if_the_cause_is_unknown() -> None:
    assert grown(Capacities(32, {"a": 16}), a=1, b=1) == Capacities(32)
    assert grown(Capacities(32), a=1, b=1) == Capacities(64)


def test_each_list_gets_the_greatest_capacity_before_the_search_gives_up() -> None:
    last = grown(Capacities(MAX_CAPACITY, {"a": 16}), a=1, b=MAX_CAPACITY)
    assert last == Capacities(MAX_CAPACITY)
    with pytest.raises(TooManyItems):
        grown(last, a=1, b=MAX_CAPACITY)
