"""The advice of `quorate tlc` names only options that it has."""

from pathlib import Path

import pytest
from quorate.cli import run
from quorate.cli.tlc.hints import adapt_advice
from quorate.support import machine
from quorate.support.budget import Stopped

ADVICE = {
    "delete it; to limit the depth of a search, use `--depth`": "delete it",
    "only 7 states were stored; `--no-symmetry` stores all": "only 7 states were stored",
    "write a `SPECIFICATION`, or add `--without Termination`": "write a `SPECIFICATION`",
    "remove `--disk`; or use smaller sizes": "use smaller sizes",
    "remove `--disk`": "",
    "name one with `--config`: A.cfg, B.cfg": "name one with `-config`: A.cfg, B.cfg",
    "begin it with `--algorithm A`, or with `--fair algorithm A`": None,
}


@pytest.fixture
def tlc(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("CLASSPATH", raising=False)
    Path("M.tla").write_text("---- MODULE M ----\nEXTENDS Absent\n====\n")
    Path("M.cfg").write_text("")
    return lambda: (run(["tlc", "M"]), "".join(capsys.readouterr()))


@pytest.mark.parametrize("text", ADVICE)
def test_a_clause_about_an_option_of_check_is_dropped(text):
    assert adapt_advice(text) == (text if ADVICE[text] is None else ADVICE[text])


def test_a_missing_module_has_the_option_of_tlc(tlc):
    code, output = tlc()
    assert code == 150 and "`-DTLA-Library=DIR`" in output and "--library" not in output


@pytest.mark.parametrize(
    ("error", "limits", "remedy"),
    [
        (Stopped("time"), {"ulimit -v": 1 << 40}, "raise `-Dtlc2.TLC.stopAfter`"),
        (Stopped("memory"), {}, "give the command more memory"),
        (MemoryError(), {"ulimit -v": 1 << 40, "ulimit -d": 1 << 41}, "raise the limit of `ulimit -v`"),
    ],
)
def test_a_limit_before_the_first_result_is_named(error, limits, remedy, tlc, monkeypatch):
    def fail(*_):
        raise error

    monkeypatch.setattr(machine, "address_limits", lambda: limits)
    monkeypatch.setattr("quorate.cli.commands.tlc._check_and_dump", fail)
    code, output = tlc()
    assert code == 255 and "Q0722" in output and f"use smaller sizes, or {remedy}\n" in output
