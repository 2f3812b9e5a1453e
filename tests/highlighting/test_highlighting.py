"""Syntax highlighting distinguishes keywords from names as the parser does, and all editors get the same grammar."""

import importlib
import json
import tomllib
from pathlib import Path
from typing import Any

import pytest
from pygments import highlight
from pygments.formatters import NullFormatter
from quorate.highlighting.rules import tokens
from quorate.highlighting.textmate import textmate_grammar
from quorate.language.syntax import parser
from quorate.language.syntax.parser import parse, read_source
from quorate.source import Source

from tests.catalogue import SPECS, by_spec

ROOT = Path(__file__).parents[2]
EXTENSION = ROOT / "editors" / "vscode"

AMBIGUOUS = {"any", "leads", "on"}
"""Words that are highlighted wrongly in some places of the gallery."""


@pytest.mark.costly(per_commit=13)
@pytest.mark.parametrize("path", by_spec(SPECS))
def test_keywords_are_those_of_the_parser(path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    assert misread_words(path, monkeypatch) <= AMBIGUOUS


def test_the_words_of_processes_can_still_be_names(monkeypatch: pytest.MonkeyPatch) -> None:
    # The parser takes `return (first)` for a call, until it is known that no procedure has this name.
    assert misread_words(ROOT / "tests" / "lsp" / "threads.spec", monkeypatch) == {"return"}


def misread_words(path: Path, monkeypatch: pytest.MonkeyPatch) -> set[str]:
    source = read_source(path)
    expected = parsed_words(source, monkeypatch)
    found = {}
    for position, kind, text in tokens(source.text):
        line = source.text.count("\n", 0, position) + 1
        column = position - source.text.rfind("\n", 0, position)
        if text.isidentifier() and text != "_" and kind not in ("value", "type"):
            found[line, column, text] = kind in ("declaration", "keyword", "operator")
    return {key[2] for key in found if expected[key] not in (None, found[key])}


def parsed_words(source: Source, monkeypatch: pytest.MonkeyPatch) -> dict[tuple[int, int, str], bool | None]:
    """Whether each word of a text, with its line and column, is a keyword for the parser. None within a step."""
    found = {}
    original = parser._Grammar.classify_symbol

    def terminal(*arguments: Any) -> Any:
        leaf = original(*arguments)
        column = leaf.span.column
        for word in leaf.text.split("::"):
            found[leaf.span.line, column, word] = (
                None if leaf.type == "STEP_PART" else leaf.type not in ("NAME", "LABEL")
            )
            column += len(f"{word}::")
        return leaf

    monkeypatch.setattr(parser._Grammar, "classify_symbol", terminal)
    parse(source)
    return found


def test_tokens_are_the_whole_text() -> None:
    text = "spec A  # é\n\tstate x: Int = 0\n\n  § 'x'"
    found = list(tokens(text))
    assert "".join(part for _, _, part in found) == text
    assert [part for _, kind, part in found if kind == "unknown"] == ["§", "'", "'"]


def test_pygments_finds_the_lexer() -> None:
    entry = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]["entry-points"]["pygments.lexers"]
    module, name = entry["quorate"].split(":")
    lexer = getattr(importlib.import_module(module), name)
    assert lexer.analyse_text("# comment\nspec A\n") > lexer.analyse_text("Name: tool\n") == 0
    text = (ROOT / "specs" / "paxos.spec").read_text()
    assert highlight(text, lexer(), NullFormatter()) == text
    assert "Error" not in {str(kind) for kind, _ in lexer().get_tokens(text)}


def test_the_grammar_of_the_extension_is_up_to_date(request: pytest.FixtureRequest) -> None:
    manifest = json.loads((EXTENSION / "package.json").read_text())
    (entry,) = manifest["contributes"]["grammars"]
    path = EXTENSION / entry["path"]
    text = json.dumps(textmate_grammar(), indent=2) + "\n"
    if request.config.getoption("--update-golden"):
        path.write_text(text)
    assert path.read_text() == text, "pytest tests/highlighting --update-golden"
    assert entry["scopeName"] == textmate_grammar()["scopeName"]
    assert (EXTENSION / "LICENSE").read_text() == (ROOT / "LICENSE").read_text()
