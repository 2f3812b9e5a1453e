"""All mentions of a `max` share one witness, and this proves nothing that is false."""

import re

import pytest
from quorate.prove.prove import planned
from quorate.prove.solver.smtlib import Style, Writer
from quorate.verdict import Assurance

from tests.prove.proving import spec, verdict

MARKS = """spec Marks
sort Node
order Index from zero
state marked: Map[Node, Set[Index]] = [n in Node -> {}]
state seen: Map[Node, Index] = [n in Node -> zero]
define latest(n in Node, i in Index) = max j in Index where j == zero or j <= i and j in marked[n]
action mark(n in Node, i in Index)
    marked[n] := marked[n] union {i}
action look(n in Node, i in Index)
    require latest(n, i) != zero and latest(n, i) <= i
    seen[n] := latest(n, i)
invariant Claim
    CLAIM
"""


def test_the_mentions_of_a_max_are_one_term_and_need_no_condition_about_ties():
    plan = planned(spec(MARKS.replace("CLAIM", "forall n in Node: latest(n, seen[n]) == seen[n]")))
    (kept,) = (o for o in plan.obligations if o.kind == "kept" and o.action == "look")
    script = Writer(plan.vocabulary, Style()).script([(f.name, f.formula) for f in kept.facts], kept.goal)
    assert len(re.findall(r"declare-fun \|choice \w+ 1 0\|", script.declarations)) == 1
    assert "|fact " not in script.declarations
    assert all(o.decided for o in plan.obligations if o.kind == "defined")


@pytest.mark.parametrize(
    ("claim", "holds"),
    [
        ("forall n in Node: latest(n, seen[n]) == seen[n]", True),
        ("forall n in Node, i in Index: latest(n, latest(n, i)) == latest(n, i)", True),
        ("forall n in Node, i in Index: latest(n, i) == zero <=> not (exists j in marked[n]: zero < j <= i)", True),
        ("forall n in Node, i in Index: latest(n, i) == zero <=> marked[n] == {}", False),
        ("forall m, n in Node, i in Index: latest(m, i) == latest(n, i)", False),
        ("forall n in Node: marked[n] != {} => (max j in marked[n]) == (min j in marked[n])", False),
        ("forall n in Node: (if marked[n] == {} then zero else (max j in marked[n])) != zero", False),
    ],
)
def test_claims_about_greatest_elements(claim, holds):
    assert (verdict(MARKS.replace("CLAIM", claim)).assurance is Assurance.PROVED) is holds
