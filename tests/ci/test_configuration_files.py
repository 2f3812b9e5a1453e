"""`ci` and `init` name each configuration of TLC, however it is written, and no file of another tool."""

from pathlib import Path

import pytest
from quorate.ci.spec_files import configurations_in
from quorate.cli import run

from tests.ci.projects import unlisted

CUP = """---- MODULE Cup ----
EXTENDS Integers
CONSTANT Pours
VARIABLE ml
Init == ml = 0
Next == ml' = (ml + 1) % (Pours + 1)
NoSpill == ml <= 2
====
"""
ONE_LINE = "INIT Init NEXT Next INVARIANT NoSpill CONSTANT Pours = 3"

OF_TLC = [
    ONE_LINE,
    "INVARIANT NoSpill",
    "PROPERTIES\n    A\n    B\n",
    "CHECK_DEADLOCK FALSE",
    "SPECIFICATION",
    "CONSTANTS\n",
    f"\\* [large]\n{ONE_LINE}",
    f"(* a (* nested *)\ncomment *) {ONE_LINE}",
    f"(* a comment without an end\n{ONE_LINE}",
    f"{ONE_LINE} (* a comment without an end",
    "INIT (* first *) Init NEXT \\* then\n Next",
    "\\* SPECIFICATION Spec",
    f"# the comment of another language\n{ONE_LINE}",
    f"// the comment of another language\n{ONE_LINE}",
    f"The large model: {ONE_LINE}",
    "The large model\nSPECIFICATION Spec",
    "init Init next Next",
    "Specification Spec",
    "constants Pours = 3",
    "property Live\nspecification Spec",
    "SPECIFICATON Spec",
    "SPECIFICATIONS Spec",
    "SPECIFICATION = Spec",
    "SPECIFICATION: Spec\nINVARIANT: NoSpill",
    "INIT: Init\nNEXT: Next",
    "CONSTANT Pours = <<1, 2>> INIT Init NEXT",
    "_POSSIBLE Full",
    "TYPE_CONSTRAINT Small INIT Init NEXT Next",
    "ACTION-CONSTRAINT Small",
]
OF_OTHER_TOOLS = [
    "",
    "[metadata]\nname = cup\ndescription =\n    NEXT generation SPECIFICATION tool\n",
    "# INIT Init NEXT Next\n[flake8]\nmax-line-length = 120\n",
    "; the next line\n[bumpversion]\ncurrent_version = 1.0\n",
    "home = /usr/bin\ninclude-system-site-packages = false\n",
    "tickTime=2000\ninitLimit=10\n",
    "init = true\nnext = false\nview = wide\n",
    "specification = openapi.yaml\n",
    "INIT=/sbin/init\nALIAS=web\n",
    "source [find target/stm32f4x.cfg]\ninit\nreset halt\n",
    "init\nreset halt\n",
    'alias jump "+jump"\nalias duck "+duck"\n',
    "global\n    maxconn 256\ndefaults\n    mode http\n",
    "DEFAULT linux\nLABEL linux\n    APPEND init=/bin/sh\n",
    '{"init": 1, "NEXT": 2}',
]


def is_found(directory: Path, content: bytes) -> bool:
    (directory / "other.cfg").write_bytes(content)
    return bool(configurations_in([directory]))


@pytest.mark.parametrize("text", [*OF_TLC, *OF_OTHER_TOOLS])
def test_a_configuration_is_recognised_by_its_words(text: str, tmp_path: Path) -> None:
    for encoding in ("utf-8", "utf-8-sig"):
        for line_end in ("\n", "\r\n", "\r"):
            assert is_found(tmp_path, text.replace("\n", line_end).encode(encoding)) == (text in OF_TLC)


def test_a_configuration_that_cannot_be_decoded_is_not_dropped(tmp_path: Path) -> None:
    assert is_found(tmp_path, f"{ONE_LINE} \\* café".encode("latin-1"))
    assert is_found(tmp_path, ONE_LINE.encode("utf-16") + b"\nINVARIANT Other")


@pytest.fixture
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    for directory in (".git", "tla", "specs"):
        Path(directory).mkdir()
    Path("tla/Cup.tla").write_text(CUP)
    Path("tla/Cup.cfg").write_text(ONE_LINE.replace("3", "2"))
    Path("tla/Cup_big.cfg").write_text(ONE_LINE)
    Path("tla/Cup_wrong.cfg").write_text(ONE_LINE.lower())
    Path("setup.cfg").write_text("[metadata]\nname = cup\n")


@pytest.mark.slow
@pytest.mark.compiler
def test_init_lists_or_names_each_configuration(project: None, capfd: pytest.CaptureFixture[str]) -> None:
    assert run(["init"]) == 0
    assert "`skip`: tla/Cup_wrong.cfg\n" in capfd.readouterr().err
    assert run(["ci"]) == 2
    out, err = capfd.readouterr()
    assert "NoSpill" in out and unlisted(err) == ["tla/Cup_wrong.cfg"]


@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize("paths", ['["."]', '["specs"]'])
def test_ci_names_the_configurations_beside_a_listed_module(paths: str, project: None, capfd) -> None:
    Path("quorate.toml").write_text(f'paths = {paths}\n[[module]]\npath = "tla/Cup.tla"\n')
    assert run(["ci"]) == 2
    assert unlisted(capfd.readouterr().err) == ["tla/Cup_big.cfg", "tla/Cup_wrong.cfg"]


@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize("has_settings", [False, True])
def test_a_configuration_within_a_module_is_checked(has_settings: bool, project: None, capfd) -> None:
    for name in ("Mug", "Mug_TTrace_17"):
        Path(f"tla/{name}.tla").write_text(f"{CUP.replace('Cup', name)}---- CONFIG {name} ----\n{ONE_LINE}\n====\n")
    assert not has_settings or run(["init"]) == 0
    assert run(["ci", "--jobs", "1"]) == 2
    output = capfd.readouterr()
    assert "NoSpill is violated after 3 steps (Mug, instance model" in output.out and "TTrace" not in output.out
    assert unlisted(output.err) == ["tla/Cup_big.cfg"] * (not has_settings) + ["tla/Cup_wrong.cfg"]


@pytest.mark.slow
@pytest.mark.compiler
def test_a_module_can_have_a_configuration_within_and_one_beside_it(project: None, capfd) -> None:
    Path("tla/Cup_big.cfg").unlink()
    Path("tla/Cup_wrong.cfg").unlink()
    Path("tla/Cup.tla").write_text(f"{CUP}---- CONFIG Cup ----\n{ONE_LINE}\n")
    assert run(["ci", "--jobs", "1"]) == 2
    assert unlisted(capfd.readouterr().err) == ["tla/Cup.tla"]
    assert run(["init"]) == 0
    assert run(["ci", "--jobs", "1"]) == 1
    assert "(Cup, instance Cup.tla: Pours 3)" in capfd.readouterr().out
