"""What a failed proof or a cut search says: no more than was established, and briefly."""

import pytest
from quorate.prove.instance import bounded_check
from quorate.report.text import proof
from quorate.report.text.style import Style
from quorate.report.text.trace import View
from quorate.search.check import check
from quorate.search.options import Options
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.prove.proving import spec, verdict

POKED = """spec Poked
sort Node
state poked: Set[Node] = {}
state broken: Set[Node] = {}
action poke(a in Node, b in Node)
    require GUARD
    poked := poked union {b}
action fail(n in Node)
    require n in poked
    broken := broken union {n}
invariant Clean
    forall n in Node: n not in broken
"""


def words(found) -> str:
    return " ".join(proof.report(found, Style()).split())


def test_a_property_that_needs_more_elements_to_be_false_is_violated() -> None:
    found = verdict(replaced(POKED, ("GUARD", "a != b")))
    assert found.assurance is Assurance.VIOLATED
    assert len(found.violations[0].trace.steps) == 2
    assert "a run with Node 2 violates the property" in words(found)


def test_a_property_that_is_false_for_other_constants_is_violated_in_the_same_size() -> None:
    text = replaced(POKED, ("GUARD", "a in rude"), ("sort Node\n", "sort Node\nconstant rude: Set[Node]\n"))
    found = verdict(text)
    assert found.assurance is Assurance.VIOLATED
    assert "(Node 1)" in words(found) and "a run violates the property" in words(found)


def test_a_missing_lemma_is_not_stated_as_a_fact() -> None:
    found = verdict(replaced(POKED, ("GUARD", "a in poked")))
    assert found.assurance is Assurance.INCONCLUSIVE
    assert "nor one with Node 4: a lemma must exclude the state above, or the property is false" in words(found)


@pytest.mark.slow
def test_a_failed_proof_with_many_properties_fits_on_a_screen() -> None:
    lemmas = "".join(f"invariant Same{i}\n    broken == {{}}\nproof Same{i}\n    from Clean\n" for i in range(40))
    found = verdict(replaced(POKED, ("GUARD", "a != b")) + lemmas)
    short, full = (proof.report(found, Style(), View(full)) for full in (False, True))
    assert len(short.splitlines()) <= 40 and "40 properties" in short and "Proof dependencies" not in short
    assert "Same39" in full and "Proof dependencies" in full


def test_bounded_model_checking_reports_the_depth_that_it_reached(monkeypatch) -> None:
    extend = bounded_check.Unrolling.add_state

    def three_steps(unrolling):
        if len(unrolling.states) > 3:
            raise TimeoutError
        extend(unrolling)

    monkeypatch.setattr(bounded_check.Unrolling, "add_state", three_steps)
    read = spec(replaced(POKED, ("GUARD", "a in poked")) + "instance two\n    Node = 2\n")
    found = check(read, read.instances[0], Options(depth=500), engine=bounded_check.ENGINE)
    assert (found.cut, found.census.depth) == ("time", 3)
