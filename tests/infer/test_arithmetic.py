"""Lemmas about integers: counters that follow sizes and sums, and bounds with sums of constants."""

import pytest
from quorate.infer.clauses.source import ClauseSource
from quorate.infer.repair import repair
from quorate.infer.text.formulas import clause_texts
from quorate.language.load import load_source
from quorate.prove.prove import spec_with_proof_network
from quorate.source import Source

from tests.edits import replaced
from tests.infer.test_lemma_search import OPTIONS
from tests.prove.test_counters import POOL, QUEUE

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

LOANS = """\
spec Loans
sort Id
record Loan(id: Id, amount: 1..3)
state loans: Set[Loan] = {}
state cash: 0..4 = 4
action lend(l in Loan)
    require l not in loans and l.amount <= cash
    loans := loans union {l}
    cash := cash - l.amount
action repay(l in loans)
    loans := loans minus {l}
    cash := cash + l.amount
"""
LEAKY = QUEUE + "action drop\n    queue := []\n"
DEADLINES = """\
spec Deadlines
constant pause: Int
constant retry: Int
state now: 0..20 = 0
state began: 0..20 = 0
state called: 0..20 = 0
state calling: Bool = false
action tick
    require now < 20 and now < (if calling then called + retry else began + pause)
    now := now + 1
action call
    require not calling
    calling := true
    called := now
action finish
    calling := false
    began := now
instance alike
    pause = 2
    retry = 2
"""


def loaded(text: str):
    return load_source(Source("test.spec", text)).spec


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    ("text", "clause"),
    [
        (LOANS, "cash + (sum l in loans: l.amount) == 4"),
        (LEAKY, "length(queue) <= size(accepted)"),
        (DEADLINES, "now <= began + pause + retry"),
        (replaced(DEADLINES, ("= 2\n    retry = 2", "= 200\n    retry = 200")), "now <= began + pause + retry"),
    ],
    ids=["sum", "size", "constants", "large constants"],
)
def test_a_relation_of_the_sample_is_a_candidate(text: str, clause: str) -> None:
    spec = spec_with_proof_network(loaded(text))
    assert clause in clause_texts(spec, [each.formula for each in ClauseSource(spec).derived_candidates])


@pytest.mark.costly
@pytest.mark.parametrize("text", [POOL, QUEUE], ids=["pool", "queue"])
def test_a_counter_is_proved_without_lemmas_or_instances(text: str) -> None:
    assert repair(loaded(text), OPTIONS).proved


def test_counting_an_element_twice_is_not_proved() -> None:
    assert not repair(loaded(replaced(QUEUE, ("    require c not in accepted\n", ""))), OPTIONS).proved
