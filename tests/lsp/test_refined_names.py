"""Definitions, renaming and completion across refinements, and in unions, folds and patterns of steps."""

import pytest
from quorate.lsp.completion import completions
from quorate.lsp.rename import RequestRefused, apply_edits, rename
from quorate.lsp.workspace import Workspace
from quorate.source import Span

ABSTRACT = """spec Counter
state total: 0..9 = 0
state shared: Bool = false
action add
    total := total + 1
invariant Small
    total < 9
"""
CONCRETE = """spec Places
enum Place = floor(height: 1..2), lift(height: 1..2, moving: Bool)
state path: Seq[0..2, Place] = []
state shared: Bool = any
initially Start
    not shared
action visit(place in Place)
    require place is floor and place.height == 1
    path := append(path, place)
forall chosen in Place: fair any visit(chosen)
liveness Visits
    eventually taken visit(_)
refinement Counts of counter
    total = fold item in path from before = 0: before + item.height
instance small
    constraint (sum stop in path: stop.height) < 3
    check Counts.Small
"""
WORKSPACE = Workspace({"/specs/counter.spec": ABSTRACT, "/specs/places.spec": CONCRETE})


def last(stem: str, word: str) -> Span:
    source = WORKSPACE.read(f"/specs/{stem}.spec")
    before = source.text[: source.text.rindex(word)].split("\n")
    return Span(source, len(before), len(before[-1]) + 1, len(before), len(before[-1]) + 1 + len(word))


@pytest.mark.parametrize(("word", "line"), [("counter", 1), ("total", 2), ("Small", 6)])
def test_a_name_of_the_abstract_spec_leads_to_its_declaration(word: str, line: int) -> None:
    index, span = WORKSPACE.index("/specs/places.spec"), last("places", word)
    found = index.name_at(span.line, span.column + 1)
    assert found is not None
    declaration = index.definition(found[1])
    assert declaration is not None
    assert (declaration.source.name, declaration.line) == ("/specs/counter.spec", line)


@pytest.mark.parametrize(
    ("stem", "word"),
    [
        *(("counter", word) for word in ("total", "Small")),
        *(("places", word) for word in ("total", "Counts", "height", "floor", "visit", "chosen", "before", "stop")),
    ],
)
def test_renaming_changes_all_uses_in_both_specs(stem: str, word: str) -> None:
    after = apply_edits(WORKSPACE, rename(WORKSPACE, last(stem, word), "other"))
    assert after.texts == {name: text.replace(word, "other") for name, text in WORKSPACE.texts.items()}


@pytest.mark.parametrize("stem", ["counter", "places"])
def test_a_name_that_is_mapped_without_a_line_is_not_renamed(stem: str) -> None:
    with pytest.raises(RequestRefused, match="would cause an error in `places"):
        rename(WORKSPACE, last(stem, "shared"), "other")


@pytest.mark.parametrize(
    ("text", "offered"),
    [
        ("invariant I\n    head(path).", "height moving"),
        ("invariant I\n    head(path) is ", "floor lift"),
        ("define d = fold x in ", "path"),
        ("define d = ", "head tail sum fold reach"),
        ("refinement Again of counter\n    ", "total shared"),
        ("fair any ", "visit"),
        ("initially ", "shared"),
    ],
)
def test_completion(text: str, offered: str) -> None:
    workspace = WORKSPACE.with_text("/specs/places.spec", CONCRETE + text)
    source = workspace.read("/specs/places.spec")
    found = completions(workspace, source, len(source.lines), len(source.lines[-1]) + 1)
    assert {completion.text for completion in found} >= set(offered.split())
