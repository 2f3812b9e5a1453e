"""Sessions with modules of TLA+ and their configurations."""

from pathlib import Path

import pytest

from tests.edits import replaced
from tests.lsp.test_server import Editor, at, session

pytestmark = pytest.mark.slow

DIAL = r"""---- MODULE Dial ----
EXTENDS Naturals
VARIABLE at
Init == at = 0
Next == at' = (at + 1) % 3
Fits == at \in 0..2
====
"""
CONFIG = "INIT Init NEXT Next INVARIANT Fits\n"


def open_saved(editor: Editor, path: Path, text: str) -> list[dict]:
    path.write_text(text)
    return editor.open(path.as_uri(), text)


@pytest.mark.costly
@pytest.mark.compiler
def test_a_saved_module_is_linted_checked_and_proved(tmp_path: Path) -> None:
    module = tmp_path / "Dial.tla"
    (tmp_path / "Dial.cfg").write_text(CONFIG)
    with session(tmp_path) as editor:
        (error,) = open_saved(editor, module, replaced(DIAL, ("Init == at = 0", "Init ==\t\tat = Zero")))
        assert error["range"] == {"start": at(3, 14), "end": at(3, 18)} and "`Zero`" in error["message"]
        module.write_text(DIAL)
        assert editor.change(DIAL) == []
        assert editor.ask("formatting", options={"tabSize": 4, "insertSpaces": True}) is None
        assert editor.ask("completion", position=at(3, 9)) is None

        editor.click("check")
        assert editor.message().startswith("Dial.tla model: holds: all 3 reachable states")
        editor.click("prove")
        assert editor.message().startswith("Dial.tla proof: proved")
        assert len(editor.lenses()) == 4

        change = {"textDocument": {"uri": editor.uri, "version": 99}, "contentChanges": [{"text": DIAL + "\n"}]}
        editor.send("textDocument/didChange", change)
        assert list(editor.lenses()) == ["check", "prove"]
        editor.click("check")
        assert editor.message() == "Dial.tla model: save Dial.tla first"
        assert editor.change(DIAL) == [] and len(editor.lenses()) == 4
        (tmp_path / "Dial.cfg").write_text(CONFIG + "CHECK_DEADLOCK FALSE")
        assert list(editor.lenses()) == ["check", "prove"]


@pytest.mark.costly
@pytest.mark.compiler
def test_a_configuration_belongs_to_the_module_of_the_settings(tmp_path: Path) -> None:
    (tmp_path / "Dial.tla").write_text(DIAL)
    (tmp_path / "Dial.cfg").write_text(CONFIG)
    (tmp_path / "quorate.toml").write_text('[[module]]\npath = "Dial.tla"\nconfigs = ["Dial.cfg", "Other.cfg"]\n')
    with session(tmp_path) as editor:
        (error,) = open_saved(editor, tmp_path / "Other.cfg", replaced(CONFIG, ("Fits", "Fit")))
        assert (error["code"], error["range"]["start"]) == ("Q1102", at(0, 30))
        (tmp_path / "Other.cfg").write_text(text := replaced(CONFIG, ("Fits", "Init")))
        assert editor.change(text) == []
        editor.click("check")
        assert editor.message().startswith("Other.cfg Other: violated: Init")
        assert open_saved(editor, tmp_path / "Dial.tla", DIAL) == []
        assert list(editor.lenses()) == ["check model", "check Other"]
        assert open_saved(editor, tmp_path / "setup.cfg", "[metadata]\nname = dial\n") == []
        assert editor.lenses() == {}
