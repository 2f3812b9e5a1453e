"""Definitions, renaming, completion and errors across components."""

from pathlib import Path

import pytest
from quorate.lsp.completion import completions
from quorate.lsp.rename import apply_edits, rename
from quorate.lsp.workspace import Workspace
from quorate.source import Span

from tests.edits import replaced

GALLERY = Path(__file__).parents[2] / "specs" / "components"
TEXTS = {f"/specs/{path.name}": path.read_text(encoding="ascii") for path in GALLERY.glob("*.spec")}
WORKSPACE = Workspace({name: text[text.index("spec ") :] for name, text in TEXTS.items()})
DESIGN = "/specs/indexed_data.spec"


def last(name: str, word: str) -> Span:
    source = WORKSPACE.read(name)
    before = source.text[: source.text.rindex(word)].split("\n")
    return Span(source, len(before), len(before[-1]) + 1, len(before), len(before[-1]) + 1 + len(word))


@pytest.mark.parametrize(
    ("word", "file", "line"),
    [
        ("leases::holds", "lease_service", "define holds"),
        ("index::Write", "fenced_store", "message Write"),
        ("index::Store", "fenced_store", "single role Store"),
        ("index::write", "fenced_store", "action write"),
        ("writer", "fenced_store", "durable writer"),
        ("fenced_store", "fenced_store", "spec FencedStore"),
        ("Value", "fenced_store", "sort Value"),
    ],
)
def test_a_name_leads_to_the_line_of_the_component(word: str, file: str, line: str) -> None:
    index, span = WORKSPACE.index(DESIGN), last(DESIGN, word)
    found = index.name_at(span.line, span.column + 1)
    assert found is not None and (declared := index.definition(found[1])) is not None
    assert declared.source.name == f"/specs/{file}.spec"
    assert declared.source.line(declared.line).strip().startswith(line)


@pytest.mark.parametrize(
    ("name", "word"),
    [(DESIGN, "leases::holds"), ("/specs/fenced_store.spec", "writer"), (DESIGN, "Value"), (DESIGN, "Row")],
)
def test_renaming_changes_the_component_and_all_its_uses(name: str, word: str) -> None:
    after = apply_edits(WORKSPACE, rename(WORKSPACE, last(name, word), "Other"))
    old = word.rpartition("::")[2]
    assert after.texts[DESIGN] == WORKSPACE.texts[DESIGN].replace(old, "Other")
    assert all(after.index(each).spec is not None for each in after.texts)


def test_completion_offers_the_names_of_a_component() -> None:
    span = last(DESIGN, "leases::holds")
    offered = completions(WORKSPACE, span.source, span.line, span.column + len("leases::"))
    assert {"holds", "token", "Server"} <= {each.text for each in offered}
    assert "Store" not in {each.text for each in offered}


def test_an_unsaved_error_in_a_component_shows_at_its_use() -> None:
    store = "/specs/fenced_store.spec"
    changed = WORKSPACE.with_text(store, replaced(WORKSPACE.texts[store], ("fence := m.token", "fence := m.tokn")))
    (error,) = changed.index(DESIGN).diagnostics
    assert error.span is not None and error.span.source.name == store
    assert error.notes[-1][1].source.name == DESIGN
