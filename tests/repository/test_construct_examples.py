"""Each word of the language has an explanation and an example in the manual, for `explain` and for editors."""

from pathlib import Path

import pytest
import quorate
from quorate.bundle import constructs
from quorate.cli import run
from quorate.cli.app import VERBS
from quorate.language.elaborate.instances import LIMITS
from quorate.language.elaborate.system.network_lines import FLAGS
from quorate.language.elaborate.system.node_faults import KINDS
from quorate.language.syntax.captured_words import _WORDS
from quorate.language.syntax.keywords import TYPES, VALUES
from quorate.language.syntax.parser import all_keywords
from quorate.lsp.completion import _FUNCTIONS
from quorate.lsp.index import Index
from quorate.lsp.keyword_help import construct_at
from quorate.lsp.workspace import Workspace
from quorate.verdict import Assurance

from tests.pages import BLOCKS, PAGES, commands

WITHOUT_TABLE = {"handlers", "majority", "next", "prev", "stopped"}


def index_of(text: str) -> Index:
    return Workspace({"a.spec": text}).index("a.spec")


def test_the_manual_explains_exactly_the_words_of_the_language() -> None:
    tables = (_FUNCTIONS, _WORDS, TYPES, VALUES, KINDS, LIMITS, " ".join(FLAGS).split(), WITHOUT_TABLE)
    assert set(constructs.words()) == all_keywords().union(*tables)


def test_each_example_is_run_by_the_tests_of_the_manual_and_uses_its_words_as_keywords() -> None:
    tested = {block.text for block in BLOCKS} | {block.text for page in PAGES for block, _ in commands(page)}
    for found in map(constructs.construct, constructs.forms()):
        assert found.spec in tested
        assert "\ninstance " in found.spec
        assert found.line in found.example
        assert not {entity.name for entity in index_of(found.spec).declarations} & set(found.form.split())


@pytest.mark.slow
@pytest.mark.parametrize("name", ["DoorProof", "Turnstile", "Variant"])
def test_an_example_of_a_proof_is_proved(name: str, tmp_path: Path) -> None:
    for block in BLOCKS:
        (tmp_path / block.file).write_text(block.text)
    (file,) = (block.file for block in BLOCKS if block.text.split()[1] == name)
    assert quorate.load(tmp_path / file).prove().assurance is Assurance.PROVED


def test_each_answer_fits_a_screen(capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("COLUMNS", "80")
    pages, rows = {"errors", "faults", "messages", "steps", *VERBS}, {}
    for name in {*constructs.words(), *constructs.forms()} - pages:
        assert run(["explain", name]) == 0
        printed = capsys.readouterr().out
        answer = printed.rpartition("## In short\n\n")[2]
        assert name.split()[-1] in answer and "<!--" not in printed
        rows[name] = sum(max(len(line) - 1, 0) // 80 + 1 for line in answer.splitlines())
    assert {name: count for name, count in rows.items() if count > 24} == {}


@pytest.mark.parametrize(
    ("text", "form"),
    [
        ("$state state: Bool = true", "state"),
        ("state $state: Bool = true", None),
        ("state head: Seq[0..1, Bool] = []\ndefine d = $head(head)", "head"),
        ("state head: Seq[0..1, Bool] = []\ndefine d = head($head)", None),
        ("define tail(x in Bool) = x\ndefine d = $tail(true)", None),
        ("state slow: Bool = true\ndefine d = $slow and and", None),
        ("define d = forall quorum in Bool: $quorum", None),
        ("record R(next: Bool)\ndefine d = R(true).$next", None),
        ("order O from zero\ndefine d = zero.$next", "next"),
        ("order O $from zero", "from zero"),
        ("sort N\nmessage M $from N", "message from"),
        ("sort N  # a $sort", None),
        ("instance $slow", None),
        ("invariant $Set\n    true", None),
        ("action a\n    assert $sent: true", None),
        ("assume $slow\n    true", None),
        ("action $stop\n    skip", None),
        ("action stop\n    skip\nfair $stop", None),
        ("instance i\n    expect violated P $after 2 steps", "violated after steps"),
    ],
)
def test_hover_explains_keywords_but_not_names(text: str, form: str | None) -> None:
    before = f"spec A\n{text}".partition("$")[0].split("\n")
    found = construct_at(index_of(f"spec A\n{text}\n".replace("$", "")), len(before), len(before[-1]) + 1)
    assert (found and found[1].form) == form
