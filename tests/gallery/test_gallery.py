"""The gallery in specs/README.md is up to date."""

from pathlib import Path

import pytest
from quorate.formatting.formatter import format_unchecked
from quorate.language.syntax.parser import read_source

from specs.__main__ import gallery
from tests.catalogue import loaded

SPECS = Path(__file__).parents[2] / "specs"


@pytest.mark.slow
def test_gallery_is_up_to_date(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("specs.__main__.load", loaded)
    page = SPECS / "README.md"
    text = gallery()
    if request.config.getoption("--update-golden"):
        page.write_text(text, encoding="utf-8")
    assert page.read_text(encoding="utf-8") == text, "python -m specs > specs/README.md"


def test_gallery_has_all_specs() -> None:
    page = (SPECS / "README.md").read_text(encoding="utf-8")
    assert [path for path in SPECS.rglob("*.spec") if f"({path.relative_to(SPECS).as_posix()})" not in page] == []


@pytest.mark.slow
def test_all_specs_are_formatted() -> None:
    """This is cheaper than `quorate fmt --check specs`, which parses them as well."""
    sources = (read_source(path) for path in sorted(SPECS.rglob("*.spec")))
    assert [source.name for source in sources if format_unchecked(source) != source.text] == [], "quorate fmt specs"
