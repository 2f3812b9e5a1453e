"""The result of a proof names what the import has taken from the configuration."""

import pytest
from quorate.report.text.proof import answer
from quorate.tla.importing.importer import Import
from quorate.tla.request import ForImport, Request

from tests.fuzz.solvers import solving_here
from tests.prove.proving import verdict
from tests.tla.importing import without_usual_remarks, written

MODULE = """CONSTANTS S, Nil, N, Ids
VARIABLE x
Init == {}
Next == {}
Inv == {}
-- CONSTANTS S = {{a, b, c}} Nil = Nil N = 2 Ids = {} INVARIANT Inv"""
ORDER = "elements_are_ordered_as_configured"


@pytest.mark.parametrize(
    ("init", "step", "invariant", "assumed"),
    [
        (r"x \in S", r"x' = CHOOSE s \in {x, Nil}: s = x \/ N > 5", "x # Nil", ORDER),
        (r"x \in S", "x' = x", r"(CHOOSE s \in {x, Nil}: TRUE) = x", ORDER),
        (r"x \in S", r"x' = (CHOOSE r \in {[id |-> x], [id |-> Nil]}: TRUE).id", r"x \in S \cup {Nil}", ORDER),
        (r"x \in S", r"x' = CHOOSE s \in S: TRUE", r"x \in S", ""),
        (r"x = 0 \/ x = N", "x' = x", "x <= 2", "N == 2"),
        (r"x \in {0, Cardinality(S)}", "x' = x", "x <= 3", "size(S) == 3"),
        (r"x \in Ids", "x' = x", "x <= 2", "Ids_is_as_configured"),
    ],
)
def test_the_last_line_names_what_the_proof_relies_on(init, step, invariant, assumed, tmp_path):
    path = written(tmp_path, MODULE.format(init, step, invariant, "{1, 2}" if "Ids" in init else "Ids"))
    with solving_here():
        found = verdict(Import(Request(path, purpose=ForImport())).loaded.spec.source.text)
    assert without_usual_remarks(answer(found)[0]) == (
        f"proved, but it assumes {assumed}" if assumed else "proved for every size"
    )
