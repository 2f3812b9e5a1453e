"""An abstract step that is undefined or leaves a range on its way justifies no step, whatever its result would be."""

import pytest
from quorate.verdict import Assurance

from tests.refinement.pairs import checked, violated
from tests.refinement.test_refinement_checks import explanation
from tests.refinement.test_refinement_proofs import proof, proved

STATE = """
state x: 0..2 = 0
state gift: 0..9? = {gift}
state m: Map[Bool, 0..2] = [b in Bool -> 0]
"""
CONCRETE = """
action go
    x := 1
lemma Same
    gift == {gift} and not exists b in Bool: m[b] != 0
refinement R of abstract
"""
UNDEFINED = [
    "let v = the gift",
    "let v = the gift; require x <= 2 or v == 0",
    "ignore(the gift)",
    "x := the gift",
]
OUT_OF_RANGE = ["x := the gift", "m[true] := the gift; m[true] := 0", "x := the gift; x := x - x"]


def pair(detour: str, gift: str) -> tuple[str, str]:
    """A spec that sets `x` to 1, and an abstract spec that does so after the lines of the detour."""
    body = "".join(f"    {line}\n" for line in [*detour.split("; "), "x := 1"])
    abstract = f"{STATE}procedure ignore(v in 0..9)\n    skip\naction go\n{body}"
    return (STATE + CONCRETE).format(gift=gift), abstract.format(gift=gift)


@pytest.mark.parametrize("detour", UNDEFINED)
def test_an_undefined_abstract_step_is_reported(detour: str) -> None:
    (error,) = checked(*pair(detour, "none")).violations
    assert "Q0601" in repr(error) and "abstract.spec" in repr(error)
    assert "R" not in proved(proof(*pair(detour, "none")))


@pytest.mark.parametrize("detour", OUT_OF_RANGE)
def test_an_abstract_step_that_leaves_a_range_is_no_step(detour: str) -> None:
    verdict = checked(*pair(detour, "7"))
    assert violated(verdict) == {"R": 1}
    assert any("to be within its range" in line for line in explanation(verdict))
    assert "R" not in proved(proof(*pair(detour, "7")))


@pytest.mark.parametrize("detour", sorted({*UNDEFINED, *OUT_OF_RANGE}))
def test_the_same_steps_count_where_they_do_not_fail(detour: str) -> None:
    assert checked(*pair(detour, "2")).assurance is Assurance.EXHAUSTIVE
    assert proof(*pair(detour, "2")).assurance is Assurance.PROVED
