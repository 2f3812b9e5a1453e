"""`--write` changes a file in place, and keeps every byte that it does not have to change."""

import gzip
import stat
from pathlib import Path

import pytest
from quorate.cli.output.spec_files import edit_in_place, require_editable
from quorate.language.syntax.parser import read_source
from quorate.source import SpecError
from quorate.verdict.repair import TextChange

from tests.edits import replaced

BEFORE = "spec Café  # für alle\nproof P from A  # ✓\n"
AFTER = "spec Café  # für alle\n\nlemma B\nproof P from A, B  # ✓\n"


def write(path: Path) -> None:
    source = read_source(path)
    end = len(source.line(1)) + 1
    edit_in_place(str(path), [source], [TextChange(1, end, 1, end, "\n\nlemma B"), TextChange(2, 15, 2, 15, ", B")])


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig"])
@pytest.mark.parametrize("end", ["\n", "\r\n", "\r"])
def test_the_mark_and_the_line_ends_stay(encoding: str, end: str, tmp_path: Path) -> None:
    path = tmp_path / "a.spec"
    path.write_bytes(replaced(BEFORE, ("\n", end)).encode(encoding))
    write(path)
    assert path.read_bytes() == replaced(AFTER, ("\n", end)).encode(encoding)


def test_mixed_line_ends_and_a_missing_last_newline_stay(tmp_path: Path) -> None:
    path = tmp_path / "a.spec"
    path.write_bytes(b"spec A  # \xe2\x82\xac \r\nproof P from A\n# end")
    write(path)
    assert path.read_bytes() == b"spec A  # \xe2\x82\xac \r\n\r\nlemma B\r\nproof P from A, B\n# end"


def test_a_link_stays_a_link_and_the_permissions_stay(tmp_path: Path) -> None:
    real, link = tmp_path / "real.spec", tmp_path / "link.spec"
    real.write_text(BEFORE, encoding="utf-8")
    real.chmod(0o640)
    link.symlink_to(real)
    write(link)
    assert link.is_symlink() and real.read_text(encoding="utf-8") == AFTER
    assert stat.S_IMODE(real.stat().st_mode) == 0o640 and len(list(tmp_path.iterdir())) == 2


@pytest.mark.parametrize("edited", ["a.spec", "base.spec"])
def test_nothing_is_written_if_a_file_has_changed(edited: str, tmp_path: Path) -> None:
    paths = [tmp_path / "a.spec", tmp_path / "base.spec"]
    for path in paths:
        path.write_text("spec A\n")
    sources = [read_source(path) for path in paths]
    (tmp_path / edited).write_text("spec B\n")
    with pytest.raises(SpecError, match=f"{edited}` has changed during the search"):
        edit_in_place(str(paths[0]), sources, [TextChange(1, 7, 1, 7, "\nlemma L")])
    assert "lemma" not in paths[0].read_text()


def test_standard_input_and_compressed_files_are_refused(tmp_path: Path) -> None:
    (tmp_path / "a.spec").write_bytes(gzip.compress(b"spec A\n"))
    for file, reason in (("-", "not a regular file"), (str(tmp_path / "a.spec"), "compressed")):
        with pytest.raises(SpecError, match=reason):
            require_editable(file)
