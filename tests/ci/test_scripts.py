"""`init` pairs configurations with the modules that the scripts of a project give them."""

import shutil
import tomllib
from pathlib import Path

import pytest
from quorate.cli import run

from tests.entry_points import write_project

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


TLC = "java -cp tla2tools.jar tlc2.TLC"
WORKFLOW = ".github/workflows/tla.yml"
MATRIX = "matrix:\n  module:\n    - Gate\n    - Door\n"
SHARED = {"Gate small", "Door small"}
OWN = {"Gate Gate", "Door Door"}


def pairs(scripts: dict[str, str], configs: tuple[str, ...] = ("small",)) -> set[str]:
    """Return what `init` lists for these files beside the modules `Gate`, `Door` and `Hatch`, which fit all."""
    for name in ("Gate", "Door", "Hatch"):
        scripts = {f"{name}.tla": GATE.replace("Gate", name), **scripts}
    shutil.rmtree("tla")
    write_project(Path.cwd(), scripts | {f"{name}.cfg": "INIT Init NEXT Next" for name in configs})
    return {f"{Path(x['path']).stem} {Path(x.get('configs', [x['path']])[0]).stem}" for x in listed()}


@pytest.mark.parametrize(
    "scripts",
    [
        {"check.sh": f"for m in Gate Door; do\n  {TLC} -config small.cfg $m.tla\ndone"},
        {"check.sh": f'for m in Gate.tla Door.tla; do {TLC} "$m" -config small -workers 2; done'},
        {"check.sh": f'ALL=(\n Gate\n Door\n)\nC=small.cfg\nfor m in "${{ALL[@]}}"; do {TLC} -config "$C" "$m"; done'},
        {"check.sh": f'ARGS="Gate.tla -config small.cfg"\n{TLC} $ARGS\nARGS="Door -config small.cfg"\n{TLC} $ARGS'},
        {"check.sh": f'FLAGS="-config small.cfg"\n{TLC} $FLAGS Gate.tla\n{TLC} $FLAGS Door.tla'},
        {"check.sh": f'try() {{ {TLC} -config "$2" "$1"; }}\ntry Gate small.cfg\ntry Door small.cfg'},
        {"check.sh": f"{TLC} -config small.cfg Gate.tla\nm=Door\n{TLC} -config small.cfg ${{m}}.tla"},
        {"check.sh": f"C=small.cfg M=Gate\n{TLC} -config $C $M\nM=Door\n{TLC} -config $C $M"},
        {"check.sh": f"try() {{ {TLC} -config ${{2:-small.cfg}} ${{1:-Gate}}; }}\ntry\ntry Door"},
        {"check.sh": f"ls Gate.tla D*.tla | xargs -n1 {TLC} -config small.cfg"},
        {"check": f"#!/bin/sh\nfor m in {{Gate,Door}}.tla; do {TLC} -config small.cfg $m; done"},
        {"Makefile": f"all: Gate.out Door.out\n%.out: %.tla\n\t{TLC} -config small.cfg $<"},
        {"Makefile": f"ALL = Gate \\\n Door\nall:\n\tfor m in $(ALL); do {TLC} -config small.cfg $$m.tla; done"},
        {"Makefile": f"ALL := Gate Door\nall:\n\t$(foreach m,$(ALL),{TLC} -config small.cfg $(m).tla &&) true"},
        {"justfile": f"all: (one 'Gate') (one 'Door')\none m:\n  {TLC} -config small.cfg {{{{m}}}}.tla"},
        {WORKFLOW: f"{MATRIX}run: {TLC} -config small.cfg ${{{{ matrix.module }}}}.tla"},
        {WORKFLOW: f"{MATRIX}run: ./one.sh ${{{{ matrix.module }}}}", "one.sh": f"{TLC} -config small.cfg $1"},
    ],
)
def test_each_module_that_a_script_can_run_is_listed(
    scripts: dict[str, str], capsys: pytest.CaptureFixture[str]
) -> None:
    assert pairs(scripts) == SHARED
    assert capsys.readouterr().err.split(":")[-1].split() == ["small.cfg", "with", "Hatch.tla"]


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        (f"{TLC} -config Gate.cfg Gate.tla\n{TLC} -config Door.cfg Door.tla", OWN),
        (f"for m in Gate Door; do {TLC} -config $m.cfg $m.tla; done", OWN),
        (f"for m in Gate Door; do c=$m.cfg; {TLC} -config $c $m.tla; done", OWN),
        (f'for f in *.tla; do {TLC} -config "${{f%.tla}}.cfg" $f; done', OWN),
        (f"for f in *.cfg; do {TLC} -config $f $(basename $f .cfg).tla; done", OWN),
        (f"all: Gate Door\n%: %.tla\n\t{TLC} -config $*.cfg $<", OWN),
        (f"try() {{ {TLC} -config $1 $2; }}\ntry Gate.cfg Gate.tla\ntry Door.cfg Door.tla", OWN),
        (f"{TLC} Gate.tla\n{TLC} -config Gate.cfg Hatch.tla", {*OWN, "Hatch Gate"}),
        (f"for c in *.cfg; do {TLC} -config $c Hatch.tla; done", {*OWN, "Hatch Gate", "Hatch Door"}),
        (
            f"for c in G*.cfg; do for m in Door Hatch; do {TLC} -config $c $m; done; done",
            {*OWN, "Hatch Gate", "Door Gate"},
        ),
    ],
)
def test_a_script_that_ties_a_configuration_to_a_module_adds_no_other_pair(script: str, expected: set[str]) -> None:
    assert pairs({"check.sh": script}, ("Gate", "Door")) == expected


def test_a_scripted_module_that_cannot_be_read_is_listed_beside_one_that_fits() -> None:
    script = f"for m in Gate Door Hatch; do {TLC} -config small.cfg $m; done"
    others = {"Door.tla": "---- MODULE Door ----\nInit == (\n====\n", "Hatch.tla": "---- MODULE Hatch ----\n====\n"}
    assert pairs({"check.sh": script, **others}) == SHARED


def test_a_module_that_another_one_uses_is_not_named(capsys: pytest.CaptureFixture[str]) -> None:
    assert pairs({"Door.tla": "---- MODULE Door ----\nEXTENDS Gate\n====\n"}) == {"Door small"}
    assert capsys.readouterr().err.split(":")[-1].split() == ["small.cfg", "with", "Hatch.tla"]


@pytest.mark.parametrize(
    "script",
    [
        "for d in a b; do tlc -config common.cfg $d/Gate.tla; done",
        "for f in */Gate.tla; do tlc -config common.cfg $f; done",
        "tlc -config common.cfg a/Gate.tla\nfor m in $(ls b); do tlc -config common.cfg b/$m; done",
    ],
)
def test_modules_of_one_name_are_all_listed(script):
    files = {"a/Gate.tla": GATE, "b/Gate.tla": GATE, "common.cfg": "INIT Init NEXT Next", "check.sh": script}
    write_project(Path.cwd(), files)
    assert {"a/Gate.tla", "b/Gate.tla"} <= {table["path"] for table in listed()}


def test_a_module_is_named_although_an_unchecked_one_uses_it(capsys):
    files = {"Gate.tla": GATE, "Door.tla": GATE.replace("Gate", "Door"), "Gate.cfg": "INIT Init NEXT Next"}
    write_project(
        Path.cwd(), files | {"Proofs.tla": "---- MODULE Proofs ----\nVARIABLE up\nD == INSTANCE Door\n====\n"}
    )
    listed()
    assert "Gate.cfg with Door.tla" in " ".join(capsys.readouterr().err.split())
