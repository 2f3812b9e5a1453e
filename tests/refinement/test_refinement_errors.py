"""Errors in refinements, and the files that they depend on. The pages of the codes have the simplest cases."""

from pathlib import Path

import pytest
from quorate.language.load import load
from quorate.source import SpecError

from tests.refinement.pairs import COUNTER, loaded

OWN = "state count: 0..3 = 0\n"
R = "refinement R of abstract\n"
QUORUMS = "sort Node\nquorum Read of Node meets Write\nquorum Write of Node"


def errors(text: str, abstract: str = COUNTER) -> list[tuple[str, str]]:
    with pytest.raises(SpecError) as raised:
        loaded(text, abstract)
    return [(d.code, d.message) for d in raised.value.diagnostics]


@pytest.mark.parametrize(
    ("text", "abstract", "code", "message"),
    [
        (OWN + R + "    cuont = 1", COUNTER, "Q0461", "`abstract` has no type, constant or variable `cuont`"),
        (OWN + R + "    count = 1\n    count = 2", COUNTER, "Q0202", "`count` is declared twice"),
        (OWN + R + R, COUNTER, "Q0202", "`R` is declared twice"),
        (OWN + R + "invariant R\n    true", COUNTER, "Q0202", "`R` is declared twice"),
        (OWN + R + "    count = true", COUNTER, "Q0301", "expected `Int`, got `Bool`"),
        (OWN + R + "    most = count", "constant most: 0..3", "Q0409", "cannot depend on the state"),
        (OWN + R + "    Node = count", "sort Node", "Q0463", "must be mapped to a sort, an order or an enum"),
        ("sort Time\n" + R, "order Time", "Q0463", "`Time` of `abstract` must be mapped to an order"),
        (QUORUMS + "\n" + R + "    Write = Read", QUORUMS, "Q0463", "`Read` need not meet `Read`"),
        ("enum B = y, x\n" + R + "    A = B", "enum A = x, y", "Q0463", "is not declared like `B`"),
        (OWN + R, "refinement Back of concrete", "Q0460", "`concrete` refines itself"),
        (OWN + R, "state count: 0..3 = nought", "Q0201", "unknown name `nought`"),
    ],
)
def test_a_mistake_gives_one_error(text: str, abstract: str, code: str, message: str) -> None:
    found = errors(text + "\ninstance i\n    check R, R.initially\n", abstract)
    assert {each for each, _ in found} == {code} and message in found[0][1]


def test_all_missing_variables_are_reported() -> None:
    assert [code for code, _ in errors(R, COUNTER + "    state on: Bool = false\n")] == ["Q0462", "Q0462"]


def test_an_extension_finds_the_abstract_spec_beside_its_base(tmp_path: Path) -> None:
    (tmp_path / "more").mkdir()
    (tmp_path / "root.spec").write_text(f"spec Root\n{OWN}")
    (tmp_path / "abstract.spec").write_text("spec Abstract extends root\n")
    (tmp_path / "base.spec").write_text(f"spec Base\n{OWN}{R}")
    (tmp_path / "more" / "last.spec").write_text("spec Last extends ../base\n")
    found = load(tmp_path / "more" / "last.spec")
    assert [Path(source.name).stem for source in found.sources] == ["last", "base", "abstract", "root"]
