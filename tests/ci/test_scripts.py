"""`init` pairs configurations with the modules that the scripts of a project give them."""

from __future__ import annotations

import tomllib
from pathlib import Path

import pytest
from quorate.cli import run

GATE = "---- MODULE Gate ----\nVARIABLE up\nInit == up = TRUE\nNext == up' = ~up\n====\n"


@pytest.fixture(autouse=True)
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("tla/specs").mkdir(parents=True)
    Path("tla/models").mkdir()
    Path("tla/specs/Gate.tla").write_text(GATE)
    Path("tla/models/small.cfg").write_text("INIT Init NEXT Next")


def listed() -> list[dict]:
    assert run(["init"]) == 0
    return tomllib.loads(Path("quorate.toml").read_text()).get("module", [])


@pytest.mark.parametrize(
    "script",
    [
        "$(TLC) -config tla/models/small.cfg tla/specs/Gate.tla",
        "cd tla && tlc -config models/small \\\n  -workers 2 specs/Gate | tee log",
        '(cd tla/specs; tlc Gate.tla -config "../models/small.cfg")',
        'tlc -config "${HERE}/models/small.cfg" "$(HERE)/specs/Gate.tla"',
    ],
)
def test_a_script_pairs_files_of_different_directories(script: str, capsys: pytest.CaptureFixture[str]) -> None:
    Path("check.sh").write_text(script)
    assert listed() == [{"path": "tla/specs/Gate.tla", "configs": ["tla/models/small.cfg"]}]
    assert "quorate tlc" in capsys.readouterr().out


def test_no_other_module_replaces_one_that_a_script_names(capsys: pytest.CaptureFixture[str]) -> None:
    Path("tla/specs/Gate.cfg").write_text("INIT Init NEXT Next")
    Path("tla/specs/MC.tla").write_text("---- MODULE MC ----\nEXTENDS Gate\nOpen == (\n====\n")
    Path("tla/specs/check.sh").write_text("tlc -config Gate.cfg MC.tla")
    assert listed() == [] and "tla/specs/Gate.cfg with tla/specs/MC.tla" in " ".join(capsys.readouterr().err.split())


def test_a_comment_pairs_nothing() -> None:
    Path("check.sh").write_text("# tlc -config tla/models/small.cfg tla/specs/Gate.tla")
    assert listed() == []


def test_a_module_of_the_same_name_is_paired_only_if_it_loads(capsys: pytest.CaptureFixture[str]) -> None:
    Path("tla/specs/Gate.cfg").write_text("INIT Init NEXT Next INVARIANT Safe")
    assert listed() == [] and "tla/specs/Gate.cfg" in capsys.readouterr().err
    Path("quorate.toml").unlink()
    Path("tla/specs/MC.tla").write_text("---- MODULE MC ----\nEXTENDS Gate\nSafe == up \\in BOOLEAN\n====\n")
    Path("tla/specs/Makefile").write_text("check:\n\ttlc -config Gate.cfg MC\n")
    assert listed() == [{"path": "tla/specs/MC.tla", "configs": ["tla/specs/Gate.cfg"]}]
