"""The case study of PySyncObj."""

from pathlib import Path

import pytest
from quorate.verdict import Conforms

from case_studies.pysyncobj.__main__ import SPEC, check, main
from case_studies.pysyncobj.library import CORRECTIONS
from case_studies.pysyncobj.processes import stalls_and_kills
from case_studies.pysyncobj.schedules import repeated_entries
from tests.catalogue import ROOT, loaded


def test_the_truncation_is_the_only_deviation_in_the_run_that_loses_a_write(tmp_path: Path) -> None:
    assert repeated_entries(tmp_path, corrected=False) == "acknowledged and lost: w5"
    assert check(loaded(SPEC).spec, tmp_path).answer is Conforms.NO
    (violated,) = check(loaded(SPEC).spec, tmp_path, always_truncates=True).fault.obstacles
    assert (violated.kind, violated.action) == ("invariant", "StateMachineSafety")  # so all events are steps


def test_the_page_shows_the_corrections_that_are_tested() -> None:
    page = (ROOT / "docs" / "case-studies" / "pysyncobj.md").read_text(encoding="utf-8")
    for old, new in CORRECTIONS:
        assert f"-{old}" + "".join(f"+{line}\n" for line in new.splitlines()) in page


@pytest.mark.costly
@pytest.mark.slow
def test_the_corrections_repair_all_fixed_schedules(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr("sys.argv", ["pysyncobj"])
    main()
    assert capsys.readouterr().out.splitlines() == [
        "repeated_entries",
        "  released: deviates at b.ndjson:7, on AppendEntries; acknowledged and lost: w5",
        "  corrected: all 65 events conform; acknowledged and lost: nothing",
        "late_reply",
        "  released: deviates at a.ndjson:47, on AppendReply; acknowledged and lost: w4",
        "  corrected: all 118 events conform; acknowledged and lost: nothing",
        "lagging_follower",
        "  released: all 222 events conform; after 20 heartbeats, the follower has 0 of 3 writes",
        "  corrected: all 168 events conform; after 20 heartbeats, the follower has 3 of 3 writes",
    ]


@pytest.mark.slow
def test_three_processes_of_the_released_version_deviate(tmp_path: Path) -> None:
    stalls_and_kills(tmp_path, corrected=False)
    found = check(loaded(SPEC).spec, tmp_path)
    assert found.answer is Conforms.NO and found.fault is not None
    assert found.fault.action in ("on AppendEntries", "on AppendReply")  # a late reply can come first


@pytest.mark.costly
@pytest.mark.slow
def test_three_corrected_processes_conform(tmp_path: Path) -> None:
    stalls_and_kills(tmp_path, corrected=True)
    found = check(loaded(SPEC).spec, tmp_path)
    assert found.answer is Conforms.YES, found.fault
    taken = dict(found.actions)
    assert taken["Server.crash"] == 1 and taken["Server.become_leader"] >= 3
