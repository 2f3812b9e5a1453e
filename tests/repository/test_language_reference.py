"""`quorate explain reference` has each construct in one text, and the comments in its traps are true."""

import re

import pytest
from quorate.bundle import constructs, manual, reference
from quorate.cli import run
from quorate.language.load import load_source
from quorate.search.check import check
from quorate.source import Source, SpecError

from tests.edits import replaced
from tests.pages import ROOT, blocks

TRAPS = {block.text.split()[1]: block.text for block in blocks(ROOT / "docs" / "language" / "traps.md")}


def test_the_command_prints_the_first_pages_and_names_the_others(capsys: pytest.CaptureFixture[str]) -> None:
    assert run(["explain", "reference"]) == 0
    printed = capsys.readouterr().out
    assert len(printed.encode()) < 60_000
    for page in (page for page in manual.pages() if page.path.startswith("docs/language")):
        assert printed.count(f"\n# {page.title}\n") == 1
        if page in reference.CHAPTERS:
            assert [str(block) for block in blocks(ROOT / page.path) if block.text not in printed] == []
        else:
            assert f"All rules: `quorate explain {page.name}`" in printed


def test_each_construct_is_explained() -> None:
    text = " ".join(reference.text().split())
    for found in map(constructs.construct, constructs.forms()):
        assert all(paragraph.rstrip(".")[-20:].rpartition(": ")[2] in text for paragraph in found.paragraphs), (
            found.form
        )


def test_the_text_refers_only_to_commands_that_work() -> None:
    text = reference.text()
    assert re.findall(r"\]\(|<!--|[\w/]+/[\w-]+\.md", text) == []
    names = set(re.findall(r"quorate explain ([\w/-]+)", text)) - {"WORD"}
    assert "proofs" in names and not names & {page.name for page in reference.CHAPTERS}
    assert [name for name in names if run(["explain", name]) != 0] == []


@pytest.mark.parametrize(
    ("right", "wrong"),
    [
        ("= queued, running, done", "= {queued, running, done}"),
        ("Row(queued,", 'Row("queued",'),
        ("finished == Job", "j0 in finished"),
        ("define MaxTries =", "constant MaxTries: Int ="),
        ("Row?] = []", "Row?] = {}"),
        ("Seq[0..2, Job]", "Seq[Job]"),
        ("submit(j in Job)", "submit(j: Job)"),
        ("submit(j in Job)", "submit(j in Job):"),
        ("rows[j] == none", "rows[j] == None"),
        ("rows[j] == none", "j not in rows"),
        ("tries: 0)", "tries = 0)"),
        ("queued and", "queued &&"),
        ("status := running", "status = running"),
        ("rows[j].status := running", "rows[j] := rows[j] with status = running"),
        (":= rows[j].tries + 1", "+= 1"),
        ("require rows[j].status == running", "if rows[j].status != running\n        return"),
        ("pick ok in Bool", "let ok = any"),
        ("    if ok\n", "    if ok\n        outcome := done\n"),
        ("finished union {j}", "finished + {j}"),
        ("finished union {j}", "finished | {j}"),
        ("log := append(log, j)", "log.append(j)"),
        ("== w: rows", "== w\n        rows"),
        ("== w: rows", "== w:\n        rows[j].tries := 0\n        rows"),
        ("length(log)", "size(log)"),
    ],
)
def test_a_habit_from_another_language_is_an_error(right: str, wrong: str) -> None:
    with pytest.raises(SpecError):
        load_source(Source("habits.spec", replaced(TRAPS["Habits"], (right, wrong))))


def test_the_fix_of_the_option_loads() -> None:
    fixed = replaced(TRAPS["Optional"], (":= rows[k]", ":= the rows[k]"))
    assert load_source(Source("optional.spec", fixed)).spec.name == "Optional"


@pytest.mark.parametrize(
    ("name", "edits"),
    [
        ("Blocked", [("require m.version", "if m.version"), ("    shown :=", "        shown :=")]),
        ("NoRetry", [("network fair lossy", "network lossy")]),
        ("NoRetry", [("require not tried", "")]),
    ],
)
def test_the_edit_in_a_comment_removes_the_violation(name: str, edits: list[tuple[str, str]]) -> None:
    text = replaced(TRAPS[name], *edits).partition("    expect violated")[0]
    spec = load_source(Source("trap.spec", text)).spec
    verdict = check(spec, spec.instances[0])
    assert {result.status.value for result in verdict.properties} == {"holds"}
