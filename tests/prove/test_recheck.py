"""`prove --recheck` passes only if the second solver confirms each proof of the first."""

from __future__ import annotations

import pytest
from quorate.cli import run

TEXT = """spec S
state x: 0..3 = 0
action up
    require x < 2
    x := x + 1
invariant Low
    x <= 2
instance i
    allow deadlock
"""


@pytest.fixture
def command(tmp_path):
    (tmp_path / "s.spec").write_text(TEXT)
    return ["prove", str(tmp_path / "s.spec"), "--recheck", "--no-hunt", "--jobs=1"]


@pytest.mark.parametrize("options", [[], ["--only", "Low"]])
@pytest.mark.parametrize("answer", ["unknown", "missing", "error", ""])
def test_an_unconfirmed_obligation_fails_and_is_named(command, monkeypatch, capsys, answer, options):
    def ask(_, r):
        return answer if r.obligation.name == "Low by up" else "unsat"

    monkeypatch.setattr("quorate.prove.solver.second_solver._ask", ask)
    assert run([*command, *options]) == 4
    assert "unknown: Low by up" in capsys.readouterr().out


def test_a_confirmed_proof_passes(command, monkeypatch, capsys):
    monkeypatch.setattr("quorate.prove.solver.second_solver._ask", lambda *_: "unsat")
    assert run(command) == 0
    assert "cvc5 agrees on 2 of 2 obligations" in capsys.readouterr().out


def test_the_induction_of_an_instance_cannot_be_rechecked(command, capsys):
    assert run([*command, "--finite", "i"]) == 2
    assert "`--recheck` cannot be used with `--finite`" in capsys.readouterr().err
