"""README and `docs/` are correct: their specs are loaded and explored, and their commands print what the pages show."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from quorate.formatting.formatter import format_source
from quorate.language.load import load_source
from quorate.search.check import check
from quorate.source import SpecError

from tests.caches import without_results
from tests.pages import BLOCKS, PAGES, ROOT, Block, commands, read

GOOD, BAD, FAULTY = ([block for block in BLOCKS if block.kind == kind] for kind in ("good", "error", "fault"))
RUN = [page for page in PAGES if any(output for _, output in commands(page))]


def test_the_reference_has_examples() -> None:
    assert len(GOOD) > 10
    assert len(BAD) > 4
    assert FAULTY


@pytest.mark.costly(per_commit=25)
@pytest.mark.parametrize("block", GOOD, ids=str)
def test_example_meets_its_expectations(block: Block) -> None:
    loaded = load_source(block.source, read=read)
    assert [w.render() for w in loaded.warnings] == []
    for decl in loaded.spec.instances:
        verdict = check(loaded.spec, decl)
        assert [(e.text, e.found) for e in verdict.expectations if not e.met] == []
        assert [p.name for p in verdict.failures] == []
        assert decl.expected


def test_examples_are_formatted() -> None:
    assert [str(block) for block in GOOD if format_source(block.source) != block.text] == []


@pytest.mark.parametrize("block", BAD, ids=str)
def test_example_of_an_error_has_only_that_error(block: Block) -> None:
    with pytest.raises(SpecError) as raised:
        load_source(block.source, read=read)
    assert [d.code for d in raised.value.diagnostics] == [block.code]


@pytest.mark.parametrize("block", FAULTY, ids=str)
def test_example_of_a_fault_leads_to_it(block: Block) -> None:
    spec = load_source(block.source, read=read).spec
    (decl,) = spec.instances
    assert [p.code for p in check(spec, decl).failures] == [block.code]


def _marks_of(page: Path) -> list[pytest.MarkDecorator]:
    """A first build with Go includes its standard library."""
    needs_go = pytest.mark.skipif(not shutil.which("go"), reason="no Go (conda-forge: go-nocgo)")
    return [pytest.mark.costly, needs_go] if "```go\n" in page.read_text(encoding="utf-8") else []


def test_pages_show_outputs() -> None:
    assert {"README.md", "tutorial.md"} <= {page.name for page in RUN}


@pytest.mark.slow
@pytest.mark.parametrize("page", [pytest.param(page, id=page.stem, marks=_marks_of(page)) for page in RUN])
def test_commands_print_what_the_page_shows(page: Path, tmp_path: Path, request: pytest.FixtureRequest) -> None:
    """Runs the commands of a page in order, in a directory that is empty or has the files of a checkout."""
    text = page.read_text(encoding="utf-8")
    if "Begin in an empty directory" not in text:
        for entry in ROOT.glob("[!.]*"):
            (tmp_path / entry.name).symlink_to(entry)
    for block, output in commands(page):
        if output is None:
            _save(tmp_path, block)
            continue
        printed = _output_of(tmp_path, block)
        if output.text.endswith("\n...\n"):
            lines = output.text.count("\n") - 1
            printed = "".join([*printed.splitlines(keepends=True)[:lines], "...\n"])
        if _without_times(printed) != _without_times(output.text):
            assert request.config.getoption("--update-golden"), f"{output}: the command prints\n{printed}"
            text = text.replace(f"```text\n{output.text}```", f"```text\n{printed}```", 1)
            page.write_text(text, encoding="utf-8")


def _save(directory: Path, block: Block) -> None:
    how, name = block.mark.split(": ")
    path = directory / name
    before = path.read_text() if how == "added to" else ""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.unlink(missing_ok=True)  # it may be a link to a file that the reader has saved in the checkout
    path.write_text(before + block.text)


def _output_of(directory: Path, block: Block) -> str:
    """Run the commands of a block and return their output."""
    path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
    outside = {key: value for key, value in os.environ.items() if not key.startswith(("GITHUB_", "QUORATE_LOOK"))}
    env = {**outside, "PATH": path, "COLUMNS": "110", "QUORATE_CACHE": without_results(Path(f"{directory}-cache"))}
    env["QUORATE_ALLOW"] = f"{ROOT}/"  # the files of the checkout are links
    env["GOFLAGS"] = "-vet=off '-gcflags=all=-N -l -dwarf=false'"  # a first build compiles the standard library
    command = ["sh", "-c", block.text]
    ran = subprocess.run(command, cwd=directory, env=env, capture_output=True, text=True, timeout=600)
    assert ran.returncode == int(block.mark.removeprefix("exit code ") or 0), ran.stdout + ran.stderr
    return ran.stdout


def _without_times(text: str) -> str:
    """The text without the engine and the times, which differ from machine to machine."""
    return re.sub(r"^  engine .*\n|, slowest .*?\)(?=, seed)|<?[\d.]+ s\b| +(?= )", "", text, flags=re.MULTILINE)
