"""`extends` and `refinement` can name a spec in another directory."""

from pathlib import Path

import pytest
from quorate.formatting.formatter import format_unchecked
from quorate.language.load import load
from quorate.source import SpecError

BASE = "spec Base\nstate x: 0..4 = 4\naction halve\n    x := x/2\n"


@pytest.fixture(autouse=True)
def here(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "up/here").mkdir(parents=True)
    monkeypatch.chdir(tmp_path / "up/here")


def written(name: str, text: str) -> Path:
    path = Path(f"{name}.spec")
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    return path


@pytest.mark.parametrize("base", ["lib/base", "../specs/mine", "../../my-specs/1.0/base", "./spec/in/base", "../base"])
def test_a_base_can_be_in_another_directory(base: str) -> None:
    written(base, BASE)
    spec = load(written("mine", text := f"spec Mine extends {base}\n")).spec
    assert [action.qualified for action in spec.actions] == ["halve"]
    assert format_unchecked(spec.source) == text


def test_an_abstract_spec_can_be_in_another_directory() -> None:
    written("lib/base", BASE)
    assert len(load(written("mine", f"{BASE}refinement Same of lib/base\n    x = x/1\n")).spec.refinements) == 1


def test_a_base_with_two_paths_counts_once() -> None:
    written("base", BASE)
    written("../lib/other", "spec Other extends ../here/base\nreplace action halve\n    x := 0\n")
    assert len(load(written("mine", "spec Mine extends base,\n    ../lib/other\n")).spec.bases) == 2


@pytest.mark.parametrize(
    ("head", "code"),
    [
        ("Mine extends /lib/base", "Q0101"),
        ("Mine extends lib/../base", "Q0101"),
        ("lib/Mine", "Q0101"),
        ("Mine extends lib/base", "Q0214"),
        ("Mine extends ../here/mine", "Q0215"),
        ("Mine extends loop/mine", "Q0215"),
    ],
)
def test_a_bad_path_is_an_error(head: str, code: str) -> None:
    Path("loop").symlink_to(".")
    with pytest.raises(SpecError) as error:
        load(written("mine", f"spec {head}\n"))
    assert [each.code for each in error.value.diagnostics] == [code]
