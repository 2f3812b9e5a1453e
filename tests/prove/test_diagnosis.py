"""What the prover says about an obligation that is undecided, or whose `from` may be too short."""

from __future__ import annotations

import pytest
from proving import verdict
from quorate.report.text.proof import report
from quorate.report.text.style import Look
from quorate.verdict import Assurance, Status

CHAIN = """spec Chain
state a: Bool = false
state b: Bool = false
state c: Bool = false
state d: Bool = false
action go
    require a or c or GUARD
    b := true
lemma A
    not a
lemma C
    not c
invariant B
    not b
"""


def failure(text: str, **options: object):
    found = verdict(text, **options)
    (failed,) = (o for o in found.obligations if o.status is not Status.HOLDS)
    assert found.assurance is Assurance.INCONCLUSIVE
    return failed, " ".join(report(found, Look(500)).split())


def test_a_list_is_blamed_with_all_that_it_lacks():
    failed, words = failure(CHAIN.replace("GUARD", "false") + "proof B by go from B\n")
    assert failed.failure.missing == ("A", "C")
    assert "`from` is too short: the obligation is proved if it also names `A`, `C`" in words


@pytest.mark.parametrize("named", ["B", "A", "A, B, C"])
def test_a_list_is_not_blamed_if_the_obligation_fails_with_all_properties(named):
    failed, words = failure(CHAIN.replace("GUARD", "d") + f"proof B by go from {named}\n")
    assert (failed.failure.excluded_by, failed.failure.missing) == ("", ())
    assert "a lemma must exclude the state above" in words and "`from`" not in words


def test_a_property_that_rests_on_the_goal_is_not_offered_as_its_premise():
    derived = "lemma D\n    not (a or d)\nproof D from C\nlemma E\n    not d\nproof E from D\n"
    failed, words = failure(CHAIN.replace("GUARD", "false") + derived)
    assert failed.failure.missing == ()
    assert "no property that `from` could name excludes this state" in words
