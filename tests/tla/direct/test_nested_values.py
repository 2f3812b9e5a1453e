"""The report of a run whose values are nested ever more deeply."""

import pytest
from quorate.cli import run

from tests.tla.importing import written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]


@pytest.mark.costly
@pytest.mark.parametrize("link", ["[parent |-> tip, height |-> n]", "<<n, tip>>", "{tip}"])
def test_a_run_with_a_deeply_nested_value_is_shown(link, tmp_path, capsys):
    text = f"VARIABLES tip, n\nInit == tip = {{}} /\\ n = 0\nNext == tip' = {link} /\\ n' = n + 1\nInv == n < 260"
    assert run(["check", written(tmp_path, text + "\n-- INVARIANT Inv"), "--jobs", "1"]) == 1
    report = capsys.readouterr().out
    assert "violated: Inv after 260 steps" in report and len(report) < 1_000_000
