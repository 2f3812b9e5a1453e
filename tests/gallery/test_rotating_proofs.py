"""Each commit checks all instances and the main proofs of the gallery, and each other proof is in some rotation."""

from dataclasses import replace
from pathlib import Path

import pytest
from quorate.ci.plan import plan_specs
from quorate.ci.settings import find_settings
from quorate.ci.spec_files import specs_at
from quorate.report.formats.cache import VerdictCache

from tests.catalogue import ROOT
from tests.gallery.rotating_proofs import ALWAYS, postponed, proofs, settings, specs_of
from tests.plugins.rotations import TURNS


@pytest.mark.slow
def test_only_other_proofs_rotate_and_each_has_a_turn(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(ROOT)
    project, jobs = find_settings(ROOT), proofs()
    turns = [postponed(jobs, current) for current in range(TURNS)]
    assert not set.intersection(*turns)
    assert {job.file for job in jobs}.difference(*turns) >= ALWAYS

    (tmp_path / "gallery.toml").write_text(settings(turns[0]), encoding="utf-8")
    own = replace(find_settings(ROOT, tmp_path / "gallery.toml"), root=ROOT / "tests")
    assert replace(own, root=project.root, file=project.file, paths=project.paths, skip=()) == project
    assert specs_of(own) == specs_at([project.root / path for path in project.paths], project)
    skipped = [job for job in plan_specs(own, specs_of(own), VerdictCache.default()).jobs if job.skipped]
    assert {(job.file, job.kind) for job in skipped} == {(name, "proof") for name in turns[0]}
