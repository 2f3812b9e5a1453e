"""The modules of Apalache have the meaning that its files give them in TLC, and a user's copy has its own."""

from pathlib import Path

import pytest
from quorate.cli import run
from quorate.tla.errors import Unsupported
from quorate.tla.loading import LoadedModule
from quorate.tla.request import Request

from tests.tla.importing import direct_verdict_of, result_of, verdict_of, written

HEAD = "EXTENDS Integers, Apalache, Variants\nVARIABLE x\n"
OWN_COPY = "---- MODULE Apalache ----\nSkolem(e) == FALSE\nGen(n) == n\n====\n"
USES_COPY = "EXTENDS Apalache\nASSUME ~Skolem(TRUE) /\\ Gen(2) = 2\nVARIABLE x\nInit == x = 0\nNext == x' = x"


@pytest.mark.compiler
@pytest.mark.parametrize(
    ("text", "result"),
    [
        ("Init == x := 0\nNext == x' := (x + 1) % 3", "3"),
        ("Init == Skolem(\\E n \\in 1..2 : x := n)\nNext == Skolem(\\E n \\in 3..4 : x' := n)", "4"),
        ("Init == x := 0\nNext == x' := 1 /\\ x' := 2", "1"),
        ("Init == x = 0\nNext == x' = FunAsSeq(<<1, 1>>, x + 1, 1)[1]", "error"),
        ('Init == x = Variant("A", 0)\nNext == x\' = Variant("B", VariantGetOrElse("A", x, 1))', "3"),
    ],
)
def test_a_model_with_the_operators_has_its_result(text: str, result: str, tmp_path: Path) -> None:
    path = written(tmp_path, HEAD + text)
    assert result_of(direct_verdict_of(path)) == result_of(verdict_of(path)) == result


@pytest.mark.compiler
@pytest.mark.parametrize(("name", "call"), [("Gen", "Gen(2)"), ("Guess", "Guess({1, 2})")])
def test_an_operator_that_tlc_reads_otherwise_is_refused(name: str, call: str, tmp_path: Path) -> None:
    text = f"{HEAD}Any == x = {call}\nNext == x' = x\nInit == "
    assert result_of(direct_verdict_of(written(tmp_path, text + "x = 0"))) == "1"
    with pytest.raises(Unsupported, match=f"`{name}` is not supported") as error:
        direct_verdict_of(written(tmp_path, text + "Any"))
    assert "Apalache" in error.value.hint


@pytest.mark.parametrize("file", ["Apalache.tla", "lib/Apalache.tla", "Main.tla"])
def test_a_copy_of_the_user_keeps_its_meaning(file: str, tmp_path: Path) -> None:
    path = written(tmp_path, USES_COPY)
    (tmp_path / "lib").mkdir()
    with (tmp_path / file).open("a") as copy:
        copy.write(OWN_COPY)
    assert LoadedModule(Request(path, libraries=[str(tmp_path / "lib")])).warnings() == []


def test_init_lists_the_directory_of_a_copy(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    written(tmp_path, USES_COPY)
    Path("lib").mkdir()
    Path("lib/Apalache.tla").write_text(OWN_COPY)
    assert run(["init"]) == 0
    assert 'libraries = ["lib"]' in Path("quorate.toml").read_text()
