"""Definitions, references and renaming."""

import os
import re
from dataclasses import replace
from pathlib import Path

import pytest
from quorate.language import ir
from quorate.language.canonical import canonical_form
from quorate.language.elaborate.formulas.collections import BUILTIN_FUNCTIONS, OVERRIDABLE_FUNCTIONS
from quorate.language.syntax import tree as s
from quorate.language.syntax.keywords import TYPES, VALUES, word_set
from quorate.lsp.index import Index
from quorate.lsp.references import references, start_of
from quorate.lsp.rename import RequestRefused, apply_edits, renamable_span, rename
from quorate.lsp.workspace import Workspace
from quorate.source import Edit, Span

from tests.catalogue import ROOT, SPECS
from tests.edits import replaced

ALL = [
    pytest.param(path, id=path.stem, marks=() if path.stem == "paxos_liveness" else pytest.mark.slow) for path in SPECS
]
WITHOUT_COMPONENTS = [each for each in ALL if "\ncomponent " not in each.values[0].read_text(encoding="utf-8")]
PREDEFINED = {*TYPES, *VALUES - {"self"}, *BUILTIN_FUNCTIONS, *OVERRIDABLE_FUNCTIONS} | word_set(
    """next prev moved reaches majority Deadlock on lose heal crashes timeouts partitions messages lossy duplicating
    reordering fifo breaking synchronous crash stop byzantine partition link fair restart synced queued any copies
    ahead positions initially auto interpreter plain reduced every step idle done"""
)
GENERATED = word_set("self from to stopped crash stop timeout")


def identifiers(index: Index) -> list[Span]:
    """The identifiers of a file, from its syntax tree and so independently of the elaborator."""
    trees = (tree for tree in s.walk(index.files[0].items) if isinstance(tree, s.Word | s.Name | s.NamedType))
    return [tree.span.of_word(word) for tree in trees for word in re.findall(r"[A-Za-z_]\w*(?:::\w+)*", tree.span.text)]


def called_procedures(index: Index) -> dict[str, str]:
    """The name of the procedure of each call without a label, such as `put` for `put_2`."""
    positions = (each for process in (index.spec.processes if index.spec else ()) for each in process.positions)
    return {
        each.name: re.split(r"\.|::", each.procedure)[-1] for each in positions if each.procedure and not each.label
    }


def typed_form(index: Index) -> list[str]:
    """The typed form without positions, and without the suffix of renamed names.

    The hints of proofs are left out. One hint applies to all clauses that bind its names, and a rename changes only
    one.
    """
    assert index.spec is not None, index.diagnostics
    proofs = tuple(replace(proof, hints=ir.Hints()) for proof in (*index.spec.proofs, *index.spec.step_proofs))
    spec = replace(index.spec, proofs=proofs, step_proofs=())
    return [re.sub(r"_renamed\d*", "", repr(each)) for each in canonical_form(spec)]


def declared(index: Index) -> list[Span]:
    """The names that a file declares or binds."""
    names = index.occurrences.items()
    return [span for span, entity in names if span.source is index.source and index.definition(entity) == span]


@pytest.fixture(scope="module", params=ALL)
def index(request: pytest.FixtureRequest) -> Index:
    return Workspace().index(str(request.param))


@pytest.mark.costly(per_commit=12)
def test_each_identifier_has_a_declaration(index: Index) -> None:
    assert identifiers(index)
    calls = called_procedures(index)
    for span in identifiers(index):
        found = index.name_at(span.line, span.column)
        declaration = index.definition(found[1]) if found is not None else None
        before = re.search(r"(\w+)\.$", span.source.line(span.line)[: span.column - 1])
        if span.text == "result" and before and before[1] in calls:
            assert found is None, span.place
        elif found is None or declaration is None:
            assert span.text in PREDEFINED or span in (each.item.name.span for each in index.components), span.place
        elif span.text in calls and re.search(r"_\d+$", span.text):
            assert declaration.text == calls[span.text], span.place
        elif span.text not in GENERATED and found[1].namespace not in ("spec", "element"):
            is_same = declaration.text in (span.text, span.text.rpartition("::")[2])
            assert is_same or (span.text == "m" and found[1].binder), span.place


@pytest.mark.costly(per_commit=8)
@pytest.mark.parametrize("index", WITHOUT_COMPONENTS, indirect=True)
def test_a_different_name_for_each_declaration_keeps_the_typed_form(index: Index) -> None:
    """All names change at once. A use that is missed, or assigned to another declaration, changes the result.

    Names that an abstract spec also has stay, because a refinement maps equal names to each other. Two components
    can have equal names too, so the next test has them.
    """
    bases = [Workspace().index(source.name) for source in index.sources[1:]]  # for the parts that are replaced
    names = {start_of(span): (span, e) for one in (*bases, index) for span, e in one.occurrences.items()}
    own = {span: entity for span, entity in index.occurrences.items() if index.definition(entity) == span}
    shared = {entity.name for abstract in index.abstracts.values() for entity in abstract.declarations}
    numbers = {entity: number for number, entity in enumerate(own.values()) if entity.name not in shared}
    edits = [Edit(span, f"{e.name}_renamed{numbers[e]}") for span, e in names.values() if e in numbers]
    assert edits
    assert typed_form(apply_edits(Workspace(), edits).index(index.source.name)) == typed_form(index)


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("file", ["ticket_lock", "components/lease_service", "components/fenced_store"])
def test_renaming_each_name_in_turn_keeps_the_typed_form_of_all_extensions(file: str) -> None:
    workspace, name = Workspace(), str(ROOT / "specs" / f"{file}.spec")
    before = {file: typed_form(workspace.index(file)) for file in workspace.with_extensions([name])}
    assert len(before) > 1
    for span in declared(workspace.index(name)):
        after = apply_edits(workspace, rename(workspace, span, f"{span.text}_renamed"))
        assert "_renamed" in after.texts[name]
        assert {file: typed_form(after.index(file)) for file in before} == before, span.place


BASE = """spec Base
sort Node
sort Value
order Term
quorum Quorum of Node
constant first: Node
record Pair(left: Bool, right: Bool)
message Ping(left: Bool) from Node to Node
network lossy, reordering
state pair: Pair = Pair(true, true)
role Term
    durable other: Term = any
role Node
    on Ping
        skip
action flip(b in Bool)
    pair.left := not ( # b
        b)
invariant Same
    forall t in Term: t.other == t.other
liveness Flips
    assuming no lose Ping
    eventually pair.left
instance small
    Quorum = {n0, n1}, {n1, n2}
    first = n1
"""
MIDDLE = """spec Middle extends base
ghost seen: Bool = false
after flip
    seen := b
after Node.on Ping
    seen := m.left
"""
TOP = """spec Top extends middle
replace action flip(b in Bool)
    pair.right := b
"""
TEXTS = {"base": BASE, "middle": MIDDLE, "top": TOP, "unrelated": BASE}


@pytest.fixture
def directory(tmp_path: Path) -> Path:
    for stem, text in TEXTS.items():
        (tmp_path / f"{stem}.quorate").write_text(text)
    return tmp_path


def name_at(directory: Path, stem: str, text: str) -> Span:
    """The name at the first occurrence of a text."""
    index = Workspace().index(str(directory / f"{stem}.quorate"))
    before = index.source.text[: index.source.text.index(text)].split("\n")
    return renamable_span(index, len(before), len(before[-1]) + 1)


def renamed(directory: Path, stem: str, text: str, new: str) -> dict[str, str]:
    after = apply_edits(Workspace(), rename(Workspace(), name_at(directory, stem, text), new))
    return {Path(name).stem: text for name, text in after.texts.items()}


@pytest.mark.parametrize(("stem", "old"), [("top", "flip"), ("base", "flip"), ("top", "b "), ("middle", "Ping")])
def test_renaming_follows_extensions_and_replacements(directory: Path, stem: str, old: str) -> None:
    word = re.compile(rf"(?<!# )\b{old.strip()}\b")
    expected = {name: word.sub("new", TEXTS[name]) for name in ("base", "middle", "top") if word.search(TEXTS[name])}
    assert renamed(directory, stem, old, "new") == expected


def test_fields_of_different_types_are_different_names(directory: Path) -> None:
    found = references(Workspace(), name_at(directory, "base", "left"))
    assert [start_of(span)[1:] for span in found.spans] == [(7, 13), (17, 10), (23, 21)]
    assert found.uses == found.spans[1:]


@pytest.mark.parametrize(("old", "new", "prefix"), [("Node", "Server", "s"), ("Value", "Number", "no")])
def test_elements_follow_the_names_of_sorts(directory: Path, old: str, new: str, prefix: str) -> None:
    assert renamed(directory, "base", old, new)["base"] == re.sub(r"\bn(?=\d)", prefix, replaced(BASE, (old, new)))


@pytest.mark.parametrize(
    ("stem", "old", "new", "reason"),
    [
        ("base", "pair", "two words", "is not a name"),
        ("base", "pair", "forall", "would cause an error in `base.quorate`"),
        ("base", "pair", "seen", "error in `middle.quorate`: `seen` is declared twice"),
        ("base", "other", "next", "is the neighbour in the order"),
        ("base", "n0", "x", "predefined"),
        ("middle", "m.left", "x", "predefined"),
        ("middle", "base", "x", "name of a file"),
        ("base", "sort", "x", "no declared name"),
    ],
)
def test_unsafe_renaming_is_refused(directory: Path, stem: str, old: str, new: str, reason: str) -> None:
    with pytest.raises(RequestRefused, match=reason):
        renamed(directory, stem, old, new)


def test_an_error_in_an_extension_prevents_renaming(directory: Path) -> None:
    (directory / "top.quorate").write_text(TOP + "    pair :=\n")
    with pytest.raises(RequestRefused, match=r"errors in `top\.quorate`"):
        renamed(directory, "base", "pair", "new")


def test_an_extension_in_a_subdirectory_is_found(directory: Path) -> None:
    (directory / "below").mkdir()
    top, variant = directory / "top.quorate", directory / "below" / "variant.quorate"
    variant.write_text("spec Variant extends ../top\n")
    assert Workspace().with_extensions([str(top)]) == {str(top), str(variant)}


def test_a_pipe_is_not_read(directory: Path) -> None:
    os.mkfifo(directory / "pipe.quorate")
    name = str(directory / "new.quorate")
    assert [d.code for d in Workspace({name: "spec A extends pipe"}).index(name).diagnostics] == ["Q0214"]
    assert renamed(directory, "base", "pair", "new")


@pytest.mark.parametrize("old", ["last", "known", "Stored"])
def test_renaming_includes_the_lines_about_disks(tmp_path: Path, old: str) -> None:
    text = (ROOT / "tests" / "language" / "mirror.spec").read_text() + "fair Node.sync last\nfair Node.send Stored\n"
    workspace = Workspace({(name := str(tmp_path / "mirror.spec")): text})
    span = next(span for span in declared(workspace.index(name)) if span.text == old)
    assert apply_edits(workspace, rename(workspace, span, "new")).texts[name] == re.sub(rf"\b{old}\b", "new", text)
