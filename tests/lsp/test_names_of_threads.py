"""The names of processes, procedures, labels and locals in editors, and their format."""

import re
from pathlib import Path

import pytest
from quorate.formatting.formatter import format_source
from quorate.lsp.completion import completions
from quorate.lsp.rename import RequestRefused, apply_edits, renamable_span, rename
from quorate.lsp.workspace import Workspace
from quorate.source import Source

from tests.edits import replaced

SPEC = (Path(__file__).parent / "threads.spec").read_text()
FILE = "/specs/threads.spec"


@pytest.mark.parametrize(
    ("word", "declaration"),
    [
        ("work", "process work"),
        ("add", "procedure add"),
        ("touch", "procedure touch"),
        ("ping", "procedure ping"),
        ("both", "procedure both"),
        ("amount", "procedure add"),
        ("slot", "process work"),
        ("tries", "volatile tries"),
        ("adding", "adding: let"),
        ("resting", "resting: wait"),
        ("count", "adding: let count"),
        ("other", "let other"),
        ("peer", "for peer"),
    ],
)
def test_each_use_leads_to_its_declaration_and_is_renamed(word: str, declaration: str) -> None:
    workspace = Workspace({FILE: SPEC})
    index, (renamed, count) = workspace.index(FILE), re.subn(rf"\b{word}\b", "renamed", SPEC)
    uses = {span: index.definition(entity) for span, entity in index.occurrences.items() if span.text == word}
    assert len(uses) == count
    assert all(each and index.source.line(each.line).strip().startswith(declaration) for each in uses.values())
    assert apply_edits(workspace, rename(workspace, [*uses][-1], "renamed")).texts == {FILE: renamed}


NUMBERED = """spec Numbered
sort Node
state total: 0..1 = 0
procedure put(amount in 0..1)
    total := amount
role Node
    procedure store()
        call put(1)
    process work
        resting: wait
        store()
        store()
lemma Parts
    forall n in Node: n.work is put_2 and not n.work.put_2.done => n.work.put_2.amount == 1
    forall m in flying put: m.amount == 1 and not flying put(amount: 0)
"""


@pytest.mark.parametrize(("word", "use"), [("put", "is put_2"), ("amount", "m.amount"), ("amount", "put(amount")])
def test_numbered_calls_and_fields_of_late_requests_lead_to_the_procedure(word: str, use: str) -> None:
    workspace = Workspace({FILE: NUMBERED})
    index, before = workspace.index(FILE), NUMBERED[: NUMBERED.rindex(use) + len(use)].splitlines()
    found = index.name_at(len(before), len(before[-1]) + 1)
    assert found is not None and (declaration := index.definition(found[1])) is not None
    assert (declaration.line, declaration.text) == (4, word)
    edits = rename(workspace, renamable_span(index, len(before), len(before[-1]) + 1), "renamed")
    assert apply_edits(workspace, edits).texts == {FILE: NUMBERED.replace(word, "renamed")}


def test_a_name_that_changes_the_numbers_of_calls_is_refused() -> None:
    workspace = Workspace({FILE: NUMBERED})
    with pytest.raises(RequestRefused, match="`put` already has another meaning"):
        rename(workspace, renamable_span(workspace.index(FILE), 10, 9), "put")


def test_the_outline_has_processes_with_their_labels_and_the_types_of_results() -> None:
    entries = {entry.label: entry for entry in Workspace({FILE: SPEC}).index(FILE).entries}
    assert [each.label for each in entries["work"].members] == ["adding", "resting"]
    assert [entries[name].signature for name in ("add", "work", "resting")] == [
        "procedure add(amount in 0..1): 0..3",
        "process work(slot in 0..1)",
        "resting: wait",
    ]


@pytest.mark.parametrize(
    ("text", "offered"),
    [
        ("    ", "process"),
        ("    process more\n        ", "call wait while for return"),
        ("    process more\n        call ", "add touch"),
        ("    process more\n        let got = ", "call"),
        ("    process more\n        let got = call self.", "ping"),
        ("    process more\n        call touch() on timeout ", "retry crash"),
        ("    process more\n        call touch() on timeout\n            ", "call return"),
        ("    process more\n        let got = call add(1)\n        call := ", "got"),
        ("lemma L\n    forall n in Node: n.", "work"),
        ("lemma L\n    forall n in Node: n.work(0) is ", "idle adding resting ping"),
        ("lemma L\n    forall n in Node: n.work(0).", "tries other adding"),
        ("lemma L\n    forall n in Node: n.work(0).adding.", "done result amount"),
    ],
)
def test_completion_offers_what_can_follow(text: str, offered: str) -> None:
    text = SPEC.partition("lemma")[0] + text
    workspace = Workspace({FILE: text})
    source = workspace.index(FILE).source
    found = completions(workspace, source, text.count("\n") + 1, len(text.rpartition("\n")[2]) + 1)
    assert set(offered.split()) <= {each.text for each in found}


def test_the_format_keeps_a_process_and_repairs_its_blanks() -> None:
    untidy = replaced(
        SPEC, ("adding: let", "adding :let"), ("0..1): 0..3 ", "0..1) :0..3 "), ("add(slot)", "add (slot)")
    )
    assert format_source(Source(FILE, SPEC)) == format_source(Source(FILE, untidy)) == SPEC
