"""Programs that were written for a release keep working, and the files that it wrote open whole."""

import json
import shutil
from pathlib import Path

import jsonschema
import pytest
from quorate.cli import run
from quorate.report.formats.json import read_document, verdict_to_json

from tests.compat.record import INPUTS, RELEASES, REPORTS, reports_of
from tests.compat.surface import surface

pytestmark = pytest.mark.every_commit

SCHEMA = json.loads((Path(__file__).parents[2] / "docs" / "verdict.schema.json").read_text())
RECORDED = sorted(path.parent for path in RELEASES.glob("*/surface.txt"))
VERDICTS = [release / name for release in RECORDED for name in reports_of(release) if ".out." not in name]


def label(path):
    return path.relative_to(RELEASES).as_posix()


@pytest.fixture
def project(tmp_path, monkeypatch):
    monkeypatch.chdir(shutil.copytree(INPUTS, tmp_path / "project"))


def leaves(data, path=""):
    """All values of a JSON document that contain no others, by their paths."""
    if isinstance(data, dict | list):
        for key, item in data.items() if isinstance(data, dict) else enumerate(data):
            yield from leaves(item, f"{path}/{key}")
    else:
        yield path, data


def members(file):
    """The path and the type of each member, without positions in lists."""
    found = leaves(json.loads(file.read_text()))
    return {("/".join(part for part in path.split("/") if not part.isdecimal()), type(value)) for path, value in found}


@pytest.mark.parametrize("release", RECORDED, ids=label)
def test_commands_flags_codes_and_names_remain(release):
    assert set((release / "surface.txt").read_text().splitlines()) - set(surface("quorate")) == set()


@pytest.mark.parametrize("file", VERDICTS, ids=label)
def test_a_stored_verdict_fits_the_schema_and_opens_whole(file, project):
    data = json.loads(file.read_text())
    jsonschema.Draft202012Validator(SCHEMA).validate(data)
    written = json.loads(json.dumps([verdict_to_json(verdict) for verdict in read_document(data)]))
    assert set(leaves(data["verdicts"])) - set(leaves(written)) == set()
    assert run(["show", str(file)]) == 0


@pytest.mark.parametrize("name", REPORTS)
def test_the_same_command_writes_all_members_that_it_wrote(name, project):
    command, code = REPORTS[name]
    assert run(command.split()) == code
    for release in RECORDED:
        if name in reports_of(release):
            assert members(release / name) - members(Path(name)) == set(), release.name


def test_a_violation_keeps_its_fingerprint(project):
    def violations(file):
        return [each["fingerprint"] for each in json.loads(file.read_text()) if each["severity"] == "critical"]

    run(REPORTS["gitlab.out.json"][0].split())
    for release in RECORDED:
        assert violations(release / "gitlab.out.json") == violations(Path("gitlab.out.json")) != []


def test_a_lemma_can_replace_an_invariant(project, capsys):
    assert run(["check", "as_lemma.spec"]) == 0
    out, err = capsys.readouterr()
    assert "lemma" in out and "invariant" not in out
    assert "warning[Q0218]" in err and "replace invariant Small" in err
