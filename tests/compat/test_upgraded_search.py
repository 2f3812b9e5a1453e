"""A search on disk continues after an upgrade, and never with another spec or another layout of its states."""

import json
import shutil
from dataclasses import replace
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.native.compiler import state_packing
from quorate.native.compiler.lower import encoding
from quorate.native.disk import resuming
from quorate.native.disk.checkpoint import decode, digest, encode

from tests.compat.record import INPUTS, RELEASES, SEARCHES
from tests.edits import replaced

pytestmark = pytest.mark.compiler

STORED = sorted(path.parent for path in RELEASES.rglob("quorate.checkpoint") if path.parent.name in SEARCHES)
UNIDENTIFIED, IDENTIFIED = RELEASES / "ce5a28a" / "bags", RELEASES / "b7a3196f" / "earlier" / "bags"
CHECKPOINT = Path("states/quorate.checkpoint")
ASSUMES = "the verdict assumes that the spec and the instance have not changed"


def label(path):
    return path.relative_to(RELEASES).as_posix()


class Search:
    """A copy of a stored directory, which another engine has written."""

    def __init__(self, stored, capsys):
        shutil.copytree(stored, "states")
        self.command, self.capsys = SEARCHES[stored.name].split(), capsys

    def verdict(self, *options):
        assert run([*self.command, *options, "--json=verdict.json"]) in (0, 4)
        return json.loads(Path("verdict.json").read_text())["verdicts"][0]

    def resumed(self, *options):
        """The notes of the verdict, which must be that of a search in memory."""
        found, expected = (
            self.verdict(*options, "--disk", "states", "--resume"),
            self.verdict(*options, "--engine", "plain"),
        )
        assert (found["census"], found["properties"]) == (expected["census"], expected["properties"])
        assert found["notes"][0].startswith("resumed from a checkpoint")
        return " ".join(found["notes"])

    def refusal(self, *options):
        before = {path: path.read_bytes() for path in Path("states").iterdir()}
        assert run([*self.command, *options, "--disk", "states", "--resume"]) == 2
        assert {path: path.read_bytes() for path in Path("states").iterdir()} == before
        return self.capsys.readouterr().err.partition("error[Q0762]")[2]


@pytest.fixture
def search(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(shutil.copytree(INPUTS, tmp_path / "project"))
    monkeypatch.setattr("os.fsync", lambda _: None)
    monkeypatch.setattr(resuming, "engine_digest", lambda: "upgraded")
    return lambda stored: Search(stored, capsys)


@pytest.fixture
def large(monkeypatch):
    """Treat the stored searches as too large to compute again."""
    for name in ("STATES_IF_IDENTIFIED", "STATES_IF_NOT"):
        monkeypatch.setattr(resuming, name, 2)


def edit(old, new):
    spec = Path("bags.spec")
    spec.write_text(replaced(spec.read_text(), (old, new)))


def identify_as(**changes):
    stored = decode(CHECKPOINT.read_bytes())
    CHECKPOINT.write_bytes(encode(replace(stored, identity=replace(stored.identity, **changes))))


@pytest.mark.slow
def test_a_small_search_is_computed_again_and_assumes_nothing(search):
    notes = search(UNIDENTIFIED).resumed()
    assert "all its states were computed again" in notes and ASSUMES not in notes


@pytest.mark.slow
@pytest.mark.parametrize("stored", STORED, ids=label)
def test_a_large_search_continues_from_its_files(stored, search, large):
    assert "all its states" not in search(stored).resumed("--depth", "8")


def test_an_assumption_stays_in_later_verdicts(search, large):
    stored = search(UNIDENTIFIED)
    assert ASSUMES in stored.resumed("--depth", "6")
    assert ASSUMES in stored.resumed()


@pytest.mark.slow
def test_a_checkpoint_identifies_a_spec_by_its_meaning_or_its_text(search, large):
    stored = search(IDENTIFIED)
    stored.resumed("--depth", "6")
    identify_as(engine="older", assumed=False)
    edit("spec Bags\n", "# A comment.\nspec Bags\n")
    edit("instance two\n", "instance other\n    Node = 1\n\ninstance two\n")
    assert ASSUMES not in stored.resumed("-i", "two", "--depth", "7")
    identify_as(program="typed by an older version")
    assert ASSUMES in stored.resumed("-i", "two")


CHANGES = {
    "invariant": ("n.balance <= 2", "n.balance <= 0"),
    "weaker guard": ("balance > -2", "balance > -2 or seen != {}"),
    "stronger guard": ("balance > -2", "balance > -1"),
    "effect": ("1000 *", "1001 *"),
    "range": ("-2..4", "-3..4"),
    "size": ("Node = 2", "Node = 3"),
    "limit": ("timeouts <= 4", "timeouts <= 3"),
}


@pytest.mark.slow
@pytest.mark.parametrize("change", CHANGES)
@pytest.mark.parametrize("stored", [UNIDENTIFIED, IDENTIFIED], ids=label)
def test_a_changed_spec_is_refused(stored, change, search):
    edit(*CHANGES[change])
    assert resuming.CHANGED in search(stored).refusal()


@pytest.mark.slow
@pytest.mark.parametrize("change", ["invariant", "effect", "limit"])
def test_samples_show_a_change_after_the_first_levels(change, search, large):
    edit(*CHANGES[change])
    assert resuming.CHANGED in search(UNIDENTIFIED).refusal()


@pytest.mark.slow
@pytest.mark.parametrize("stored", [UNIDENTIFIED, IDENTIFIED], ids=label)
def test_another_layout_is_refused(stored, search, large, monkeypatch):
    def backwards(shapes):
        return state_packing.Layout(state_packing.lay_out(reversed(shapes)).fields[::-1])

    monkeypatch.setattr(encoding, "lay_out", backwards)
    assert "cannot be resumed" in search(stored).refusal()


def test_a_later_format_is_refused_with_its_version(search):
    stored, body = search(IDENTIFIED), b'{"format": 2, "identity": {"version": "3.1.4"}}\n'
    CHECKPOINT.write_bytes(digest(body).encode() + b"\n" + body)
    assert "Quorate 3.1.4 wrote it in another format" in stored.refusal()
