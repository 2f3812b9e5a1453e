"""Proofs about the sizes of sets need no axiom, and accept no claim that is false by one."""

from collections.abc import Iterator
from pathlib import Path

import pytest
import z3
from quorate.prove.options import Audit
from quorate.prove.prove import build_full_plan
from quorate.source import SpecError
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.fuzz.solvers import solving_here
from tests.prove.proving import spec, verdict

SETS = """\
spec Sets
sort Node
order Round from zero
enum Colour = red, green, blue
constant f: Int
constant faulty: Set[Node]
state a: Set[Node] = any
state b: Set[Node] = any
state c: Set[Node] = any
state rounds: Set[Round] = any
state colours: Set[Colour] = any
define most(group in Set[Node], of in Set[Node]) = 2 * size(group intersect of) > size(of)
define strong(group in Set[Node]) = size(group) >= size(Node) - f
"""
BYZANTINE = "size(Node) > 3 * f and size(faulty) <= f"
MEET = "a intersect b != {}"


@pytest.fixture(autouse=True)
def solvers() -> Iterator[None]:
    with solving_here():
        yield


def claiming(claim: str, assumed: str = "true") -> str:
    return f"{SETS}assume {assumed}\ninvariant P\n    forall x, y in Node: {claim}\n"


@pytest.mark.costly(per_commit=4)
@pytest.mark.parametrize(
    ("claim", "assumed"),
    [
        (f"most(a, c) and most(b, c union {{x}}) => {MEET}", "true"),
        ("most(a, c) => c != {}", "true"),
        ("most(a, c) <=> size({n in c | n in a}) > size(c minus a)", "true"),
        (f"most(a, faulty) and size(b intersect faulty) > size(faulty) / 2 => {MEET}", "true"),
        ("strong(a) and strong(b) => (a intersect b) minus faulty != {}", BYZANTINE),
        ("strong(a) => size(a minus faulty) > f", BYZANTINE),
        ("not strong({}) and strong({n in Node | n not in faulty})", BYZANTINE),
        ("strong(a) and strong(b) => size(a intersect b) > f", BYZANTINE),
        (f"size(a) >= 2 and size(b) >= 2 => {MEET}", "size(Node) == 3"),
        ("size(a minus b) + size(b minus a) == 1 => a subset b or b subset a", "true"),
        ("size(a) <= size(Node) + f", "f >= 0"),
        ("size(rounds) <= 1 => (forall r, s in rounds: r == s)", "true"),
        ("size(colours) == size(Colour) <=> {red, green, blue} subset colours", "true"),
        ("size(a) * size(b) >= 0", "true"),
        ("size(rounds) <= size(Round)", "true"),
        ("(sum k in Colour: if k == red then 5 else 1) == 7", "true"),
    ],
)
@pytest.mark.slow
def test_true_claim_is_proved(claim: str, assumed: str) -> None:
    assert verdict(claiming(claim, assumed)).assurance is Assurance.PROVED


@pytest.mark.parametrize(
    ("claim", "assumed"),
    [
        (f"most(a, c union {{y}}) and most(b, c union {{x}}) => {MEET}", "true"),
        ("most(c, c)", "true"),
        ("strong(a) and strong(b) => (a intersect b) minus faulty != {}", replaced(BYZANTINE, (">", ">="))),
        ("size(a) > size(Node) + f", "f >= 0"),  # a threshold without a quorum makes nothing else true
        ("2 * size(a) == size(Node) => 2 * size(a union b) == size(Node)", "true"),
        ("size(rounds) <= size(a)", "true"),
        ("(sum n in a union {x, y}: 1) >= 2", "true"),
        ("(sum i in 3..f: 1) == f - 2", "true"),
    ],
)
def test_false_claim_has_a_counterexample_that_counts(claim: str, assumed: str) -> None:
    found = verdict(claiming(claim, assumed))
    assert found.assurance is not Assurance.PROVED
    assert [o.name for o in found.obligations if o.failure is not None] == ["P initially"]


@pytest.mark.parametrize("claim", ["size(rounds) <= f", "(sum r in rounds: 1) >= 0", "size({f for r in rounds}) <= f"])
def test_an_endless_order_is_not_counted(claim: str) -> None:
    with pytest.raises(SpecError) as error:
        build_full_plan(spec(claiming(claim)), unbounded=True)
    assert [(d.code, "has no end" in d.message) for d in error.value.diagnostics] == [("Q0902", True)]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("claim", "assumed", "nodes"),
    [
        ("size(a) > 2 * f and size(b) > 2 * f => (a intersect b) minus faulty != {}", f"{BYZANTINE} and f > 0", "5"),
        (f"size(a) >= 3 and size(b) >= 4 => {MEET}", "size(Node) == 7", "7"),
        ("size(a) > f => a != {}", "true", "1"),
    ],
)
def test_wrong_threshold_has_a_counterexample_of_the_size_that_it_needs(claim: str, assumed: str, nodes: str) -> None:
    found = verdict(claiming(claim, assumed))
    assert [dict(o.failure.sizes)["Node"] for o in found.obligations if o.failure is not None] == [nodes]


def test_a_size_that_an_assertion_cannot_compare_prevents_no_other_proof() -> None:
    text = "action grow(k in 0..2)\n    a := a union b\nafter grow\n    assert Large: size(rounds) % 3 >= k\n"
    assert list(build_full_plan(spec(claiming("strong(a) => strong(a union b)") + text), unbounded=True).refused) == [
        "Large"
    ]


def test_a_count_of_options_is_reported_as_a_count_of_their_sort() -> None:
    text = "spec T\nsort N\nstate s: Set[N?] = {}\naction add(n in N?)\n    s := {n}\ninvariant I\n    size(s) <= 1\n"
    assert "the proof counts the elements of N, so it covers any finite number of them" in verdict(text).notes


def test_the_facts_that_were_used_are_reported_and_written(tmp_path: Path) -> None:
    found = verdict(
        claiming("strong(a) and strong(b) => (a intersect b) minus faulty != {}", BYZANTINE), audit=Audit(tmp_path)
    )
    fact = "size(A) + f >= size(Node) and size(B) + f >= size(Node) => size(A intersect B minus faulty) > 0"
    assert [note for note in found.notes if "count" in note] == [
        f"by counting: {fact}",
        "the proof counts the elements of Node, so it covers any finite number of them",
    ]
    (text,) = (text for text in map(Path.read_text, tmp_path.iterdir()) if text.startswith(f"; {fact}\n"))
    solver = z3.Solver()
    solver.from_string(text)
    assert "forall" not in text and solver.check() == z3.unsat
