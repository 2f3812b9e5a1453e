"""The recipes for editors: their data can be read, and Vim formats a spec when it is saved."""

import json
import os
import re
import shutil
import subprocess
import sys
import tomllib
from pathlib import Path

import pytest
from quorate.language.syntax.parser import all_keywords

PAGES = ("docs/editors.md", "editors/README.md")
TEXT = "".join((Path(__file__).parents[2] / page).read_text(encoding="utf-8") for page in PAGES)
BLOCKS = dict(re.findall(r"^```(\w+)\n(.*?)^```$", TEXT, re.MULTILINE | re.DOTALL))


def test_the_settings_start_the_language_server() -> None:
    manifest = json.loads((Path(__file__).parents[2] / "editors" / "vscode" / "package.json").read_bytes())
    assert set(json.loads(BLOCKS["json"])) == {"[quorate]", *manifest["contributes"]["configuration"]["properties"]}
    helix = tomllib.loads(BLOCKS["toml"])
    (server,) = helix["language"][0]["language-servers"]
    assert helix["language-server"][server] == {"command": "quorate", "args": ["lsp"]}


def test_the_keywords_for_emacs_exist() -> None:
    (line,) = re.findall(r"^  '\((\"spec\".*)\)$", BLOCKS["elisp"], re.MULTILINE)
    assert set(re.findall(r'"(\w+)"', line)) <= all_keywords()


@pytest.mark.skipif(shutil.which("vim") is None, reason="Vim is not installed")
def test_vim_formats_specs_on_save(tmp_path: Path) -> None:
    (tmp_path / "quorate.vim").write_text(BLOCKS["vim"])
    path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
    untidy, tidy, wrong = "spec A\n\n\n\nstate x:Int=0  # é\n\n", "spec A\n\nstate x: Int = 0  # é\n", "spec\n"
    for before, after in ((untidy, tidy), (wrong, wrong)):
        (tmp_path / "a.quorate").write_text(before, encoding="utf-8")
        command = ["vim", "-u", "NONE", "-N", "-es", "--cmd", "set encoding=utf-8", "-S", "quorate.vim"]
        command += ["-c", "edit a.quorate", "-c", "write", "-c", "quit"]
        subprocess.run(command, cwd=tmp_path, env={**os.environ, "PATH": path}, stdin=subprocess.DEVNULL, timeout=600)
        assert (tmp_path / "a.quorate").read_text(encoding="utf-8") == after
