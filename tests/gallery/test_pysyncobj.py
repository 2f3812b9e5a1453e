"""The case study of PySyncObj. `test_docs.py` compares the outcomes of all fixed schedules with its page."""

from __future__ import annotations

from pathlib import Path

import pytest
from catalogue import ROOT, loaded
from quorate.verdict import Conforms

from case_studies.pysyncobj.__main__ import SPEC, check
from case_studies.pysyncobj.library import CORRECTIONS
from case_studies.pysyncobj.processes import stalls_and_kills
from case_studies.pysyncobj.schedules import repeated_entries


def test_the_truncation_is_the_only_deviation_in_the_run_that_loses_a_write(tmp_path: Path) -> None:
    assert repeated_entries(tmp_path, corrected=False) == "acknowledged and lost: w5"
    assert check(loaded(SPEC).spec, tmp_path).answer is Conforms.NO
    assert check(loaded(SPEC).spec, tmp_path, always_truncates=True).answer is Conforms.YES


def test_the_page_shows_the_corrections_that_are_tested() -> None:
    page = (ROOT / "docs" / "case-studies" / "pysyncobj.md").read_text(encoding="utf-8")
    for old, new in CORRECTIONS:
        assert f"-{old}" + "".join(f"+{line}\n" for line in new.splitlines()) in page


@pytest.mark.slow
def test_three_processes_of_the_released_version_deviate(tmp_path: Path) -> None:
    stalls_and_kills(tmp_path, corrected=False)
    found = check(loaded(SPEC).spec, tmp_path)
    assert found.answer is Conforms.NO and found.fault is not None
    assert found.fault.action in ("on AppendEntries", "on AppendReply")  # a late reply can come first


@pytest.mark.slow
def test_three_corrected_processes_conform(tmp_path: Path) -> None:
    stalls_and_kills(tmp_path, corrected=True)
    found = check(loaded(SPEC).spec, tmp_path)
    assert found.answer is Conforms.YES, found.fault
    taken = dict(found.actions)
    assert taken["Server.crash"] == 1 and taken["Server.become_leader"] >= 3
