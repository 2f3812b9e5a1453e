"""What the user learns about the names that a translation changes."""

import pytest
from quorate.cli import run

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

MODULE = """---- MODULE Doors ----
(* --algorithm Doors {
process (Front = 1) variable n = 0; { open: skip }
process (Back = 2) variable n = 0; { open: skip }
} *)
Inv == FORMULA
====
"""


def write_module(directory, formula):
    (directory / "Doors.cfg").write_text("SPECIFICATION Spec INVARIANT Inv")
    (path := directory / "Doors.tla").write_text(MODULE.replace("FORMULA", formula))
    return str(path)


@pytest.mark.parametrize(("formula", "warns"), [('pc[1] # "open"', True), ("n = 0", True), ('pc[1] # "n"', False)])
def test_an_old_name_gets_a_warning_that_does_not_fail(formula, warns, tmp_path, capsys):
    assert run(["tlc", write_module(tmp_path, formula)]) == 0
    assert ("Q1132" in "".join(capsys.readouterr())) == warns


def test_the_command_names_the_renamings(tmp_path, capsys):
    assert run(["pluscal", write_module(tmp_path, "TRUE")]) == 0
    output = " ".join(capsys.readouterr().out.split())
    assert "label open of Front is named open_" in output and "variable n of Front is named n_" in output
