"""A register that only counts is accepted, and a postcondition sees only what TLC's counts certainly share."""

import pytest
import quorate
from quorate.cli import run

from tests.tla.importing import written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

_MODULE = r"""EXTENDS Integers, TLC
VARIABLES x, y
ASSUME TLCSet(1, 0) /\ TLCSet(2, [a |-> 0, b |-> 0, c |-> 0, d |-> <<0, 0>>]) /\ TLCSet(3, -2) /\ TLCSet(4, <<0, 0>>)
Init == x = 0 /\ y = 0
Next == (x < 3 /\ x' = x + 1 /\ y' = y) \/ (y < 3 /\ y' = y + 1 /\ x' = x)
Count == {count}
Post == {post}
OnlyX == x
{more}
-- CONSTRAINT Count POSTCONDITION Post CHECK_DEADLOCK FALSE {config}
"""
_PLAIN = "x = 3 => TLCSet(1, TLCGet(1) + 1)"
_FIELDS = r"""/\ x = 3 => TLCSet(2, [TLCGet(2) EXCEPT !.a = @ + 1, !.d[2] = 2 + @])
         /\ y = 3 => TLCSet(2, [TLCGet(2) EXCEPT !.b = TLCGet(2).b + 1])
         /\ y = 4 => TLCSet(2, [TLCGet(2) EXCEPT !.c = @ + 1])"""


def module_with(directory, count, post="TRUE", more="", config=""):
    return str(written(directory, _MODULE.format(count=count, post=post, more=more, config=config)))


@pytest.mark.parametrize(
    ("count", "post", "status"),
    [
        (_PLAIN, "TLCGet(1) > 0", "HOLDS"),
        (_PLAIN, r"TLCGet(1) # 0 /\ 1 <= TLCGet(1) /\ TLCGet(3) = -2", "HOLDS"),
        (_PLAIN, "TLCGet(1) = 0", "VIOLATED"),
        ("x = 4 => TLCSet(1, TLCGet(1) + 1)", "TLCGet(1) >= 1", "VIOLATED"),
        (_FIELDS, r'\A k \in {"a", "b"} : TLCGet(2)[k] > 0 /\ TLCGet(2).d[2] > 0 /\ TLCGet(2).d[1] = 0', "HOLDS"),
        (_FIELDS, r'\A k \in (DOMAIN TLCGet(2)) \ {"d"} : TLCGet(2)[k] > 0', "VIOLATED"),
        (_PLAIN, "TLCGet(1) = 1", "UNKNOWN"),
        (_PLAIN, "TLCGet(1) <= 1", "UNKNOWN"),
        (_PLAIN, "1 < TLCGet(1)", "UNKNOWN"),
        (_PLAIN, "TLCGet(1) - 1 = 0", "UNKNOWN"),
        (_PLAIN, "PrintT(TLCGet(1))", "UNKNOWN"),
        (_PLAIN, "LET n == TLCGet(1) IN n < 2", "UNKNOWN"),
        (_PLAIN, 'TLCGet("all")[1][1] < 2', "UNKNOWN"),
        (_PLAIN, "<<0, 5, 5, 5, 5, 5, 5, 5>>[TLCGet(1)] = 0", "UNKNOWN"),
        ("x = 3 => TLCSet(3, TLCGet(3) + 1)", "TLCGet(3) < 0", "UNKNOWN"),
        ("TLCSet(1, TLCGet(1) + (x - 1))", "TLCGet(1) > 0", "UNKNOWN"),
        ("TLCSet(4, [TLCGet(4) EXCEPT ![1 + (x % 2)] = @ + 1])", "TLCGet(4)[2] = 0", "UNKNOWN"),
    ],
)
def test_a_postcondition_is_decided_only_by_which_counts_are_zero(count, post, status, tmp_path):
    verdict = quorate.load(module_with(tmp_path, count, post)).check()
    assert (verdict.census.states, verdict.engine, verdict.properties[-1].status.name) == (16, "native", status)


def test_a_postcondition_cannot_pass_a_count_to_the_next_one(tmp_path):
    path = module_with(tmp_path, _PLAIN, "TLCSet(3, TLCGet(1))", "Later == TLCGet(3) < 2", "POSTCONDITION Later")
    assert [each.status.name for each in quorate.load(path).check().properties] == ["UNKNOWN", "UNKNOWN"]


def test_a_view_leaves_the_postcondition_open_and_the_search_fast(tmp_path):
    path = module_with(tmp_path, "y = 3 => TLCSet(1, TLCGet(1) + 1)", "TLCGet(1) = 0", config="VIEW OnlyX")
    verdict = quorate.load(path).check()
    post = verdict.properties[-1]
    assert (verdict.engine, post.status.name) == ("native", "UNKNOWN") and "`VIEW`" in post.message


def test_a_symmetry_is_kept_beside_a_counter(tmp_path):
    text = r"""EXTENDS Naturals, TLC
CONSTANT Node
VARIABLE on
ASSUME TLCSet(1, 0)
Init == on = {}
Next == \E n \in Node : on' = on \cup {n}
Count == on = Node => TLCSet(1, TLCGet(1) + 1)
Post == TLCGet(1) > 0
Swaps == Permutations(Node)
-- CONSTANT Node = {a, b, c} SYMMETRY Swaps CONSTRAINT Count POSTCONDITION Post"""
    verdict = quorate.load(written(tmp_path, text)).check()
    assert (verdict.census.states, verdict.properties[-1].status.name) == (4, "UNKNOWN")


def test_tlc_passes_a_test_of_coverage(tmp_path, capsys):
    assert run(["tlc", module_with(tmp_path, _PLAIN, "TLCGet(1) > 0")]) == 0
    assert "16 distinct states" in capsys.readouterr().out


def test_a_search_on_disk_is_not_used_for_a_counter(tmp_path, capsys):
    text = _MODULE.format(count=_PLAIN, post="TRUE", more="", config="").replace("POSTCONDITION Post", "")
    run(["check", str(written(tmp_path, text)), "--disk", str(tmp_path / "states")])
    output = " ".join("".join(capsys.readouterr()).split())
    assert "`TLCGet`" in output and "--disk" in output


@pytest.mark.parametrize(
    ("count", "more", "config"),
    [
        (rf"({_PLAIN}) /\ TLCGet(1) < x + 2", "", ""),
        (_PLAIN, "Few == x + TLCGet(1) < 5", "INVARIANT Few"),
        (_PLAIN, "Counted == <<x, y, TLCGet(1)>>", "VIEW Counted"),
        ("x = 3 => TLCSet(1, TLCGet(1) + TLCGet(1))", "", ""),
        (r"x = 3 => TLCSet(1, TLCGet(1) + 6 \div (3 - TLCGet(1)))", "", ""),
        (r"x = 3 => TLCSet(2, [TLCGet(2) EXCEPT !.a = @ + 6 \div (3 - @)])", "", ""),
        ("x = 3 => TLCSet(2, [TLCGet(2) EXCEPT !.d = [@ EXCEPT ![<<1, 2>>[@[1] + 1]] = @ + 1]])", "", ""),
        ("x = 3 => TLCSet(2, [TLCGet(2) EXCEPT !.a = TLCGet(2).b + 1])", "", ""),
        ("x = 3 => TLCSet(4, [TLCGet(4) EXCEPT ![TLCGet(4)[1] + 1] = @ + 1])", "", ""),
        ("x = 3 => TLCSet(2, [TLCGet(2) EXCEPT !.a = @ + 1, !.b = {}])", "", ""),
        (rf'({_PLAIN}) /\ (y = 3 => TLCSet(1, "full"))', "", ""),
        (rf"({_PLAIN}) /\ (y = 3 => TLCSet(y - 2, 0))", "", ""),
        (rf"({_PLAIN}) /\ (x > TLCGet(1) => TLCSet(1, x))", "", ""),
    ],
)
def test_a_count_that_can_steer_the_search_is_refused(count, more, config, tmp_path, capsys):
    assert run(["tlc", module_with(tmp_path, count, more=more, config=config)]) == 255
    assert "error[Q1103]" in "".join(capsys.readouterr())
