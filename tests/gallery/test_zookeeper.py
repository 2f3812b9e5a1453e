"""The case study of ZooKeeper.

`zookeeper_run.tar.xz` is from `record --kills 1 --calm`, without the snapshots and the lines about the environment and
MBeans. s3 commits up to 0x10000000c and is killed. s2 leads epoch 2, and s3 joins it with a DIFF of six transactions.
"""

import os
import re
import subprocess
import tarfile
import zlib
from collections.abc import Callable
from pathlib import Path

import pytest
from quorate.conform.conformance import ConformanceOptions, conform
from quorate.verdict import Conformance, Conforms

from case_studies.zookeeper import cluster
from case_studies.zookeeper.__main__ import SPEC, main
from case_studies.zookeeper.adapter import translate
from case_studies.zookeeper.recording import Unsupported, read_disks
from tests.catalogue import loaded


@pytest.fixture
def run(tmp_path: Path) -> Path:
    with tarfile.open(Path(__file__).with_name("zookeeper_run.tar.xz")) as archive:
        for member in archive:
            if content := archive.extractfile(member):
                (tmp_path / member.name).parent.mkdir(exist_ok=True)
                (tmp_path / member.name).write_bytes(content.read())
    return tmp_path


def check(run: Path, directory: Path, excused: bool = True) -> Conformance:
    translate(run, excused).save(trace := directory / "trace.ndjson")
    return conform(loaded(SPEC).spec, [str(trace)], options=ConformanceOptions(all_deviations=not excused))


def edit(run: Path, files: str, pattern: str, new: str) -> None:
    edited = {path: re.subn(pattern, new, path.read_text(), flags=re.MULTILINE) for path in run.glob(files)}
    assert any(count for _, count in edited.values())
    for path, (text, _) in edited.items():
        path.write_text(text)


def edit_disk(run: Path, change: Callable[[list[bytes]], list[bytes]]) -> None:
    (disk,) = read_disks(run, "s1")
    contents = change([each.content for each in disk.transactions])
    records = (zlib.adler32(each).to_bytes(8) + len(each).to_bytes(4) + each + b"B" for each in contents)
    (run / "s1" / "log.100000001").write_bytes(bytes(16) + b"".join(records))


@pytest.mark.costly
@pytest.mark.slow
def test_the_only_deviation_is_the_early_write_of_the_epoch(run: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["check", str(run)]) == 1
    assert "Server.store_epoch is blocked\n    fails:   last == received" in capsys.readouterr().out
    assert main(["check", str(run), "--excuse-4643"]) == 0
    report = capsys.readouterr().out
    for part in ("all 66 events", "sequentially consistent", "all 290 events", "moved events: 1\n       1 store_epoch"):
        assert part in report


def test_each_line_is_an_event_or_is_counted(run: Path) -> None:
    found = translate(run)
    used = [e["code"] for e in found.events if e["x-origin"] != "inferred" or e["action"] == "log_transaction"]
    assert len(used) == len(set(used))
    assert len(used) + found.unused.total() == sum(len(log.read_bytes().splitlines()) for log in run.glob("*.log"))


PLANTED = {
    "the survivors lose a commit": ("s[12].log", "zxid=0x10000000c", "zxid=0x10000000b", "give_up"),
    "a restart loses a commit": ("s3.log", "zxid is 0x10000000c", "zxid is 0x10000000b", "restart"),
    "a restart loses the epoch": ("kill1-s3/acceptedEpoch", "1", "0", "restart"),
    "two leaders in an epoch": ("*.log", r"(?<=[x ])2(0000000\w)\b", r"1\1", "on AckEpoch"),
    "a commit without a quorum": ("s3.log", "^.*LearnerHandler.*Ack zxid: 0x10000000c", "", "advance_commit"),
    "a leader without a quorum": ("s2.log", "^.*NEWLEADER-ACK message from 1", "", "establish"),
    "a commit that nobody sent": ("s1.log", "i COMMIT 10000000c", "i COMMIT 10000000d", "on Commit"),
    "a gap in a DIFF": ("s3.log", "^.*i PROPOSAL 200000003", "", "on NewLeader"),
    "a proposal arrives twice": ("s1.log", "^.*i PROPOSAL 100000005.*\n", r"\g<0>\g<0>", "on Propose"),
}


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("fault", PLANTED)
def test_a_planted_fault_is_rejected(run: Path, fault: str) -> None:
    files, pattern, new, action = PLANTED[fault]
    edit(run, files, pattern, new)
    found = check(run, run)
    assert (found.answer, found.fault.action) == (Conforms.NO, action)


@pytest.mark.slow
def test_an_acknowledged_transaction_must_be_on_the_disk(run: Path) -> None:
    edit_disk(run, lambda contents: contents[:4] + contents[5:])
    assert check(run, run).answer is Conforms.NO


@pytest.mark.costly
@pytest.mark.slow
def test_a_repeated_transaction_on_a_disk_fails_the_check(run: Path, capsys: pytest.CaptureFixture[str]) -> None:
    edit_disk(run, lambda contents: contents[:3] + contents[1:])
    assert main(["check", str(run), "--excuse-4643"]) == 1
    assert "s1: transactions that are stored more than once: 2, from 0x100000002" in capsys.readouterr().out


def test_the_zxids_of_a_disk_must_be_in_sequence(run: Path) -> None:
    edit_disk(run, lambda contents: [contents[0][:19] + b"\x77" + contents[0][20:], *contents[1:]])
    assert "s1: transactions that are out of sequence: 2, from 0x100000077" in translate(run).disk_faults


def test_disks_must_have_the_same_data(run: Path) -> None:
    edit_disk(run, lambda contents: [contents[0] + b"x", *contents[1:]])
    assert "s2: transactions that are different in another copy: 1, from 0x100000001" in translate(run).disk_faults


@pytest.mark.costly
@pytest.mark.slow
def test_uptodate_can_arrive_after_the_first_proposal(run: Path) -> None:
    edit(run, "s2.log", r"^(.*i UPTODATE.*\n)((?:.*\n)*?.*i PROPOSAL.*\n)", r"\2\1")
    assert [each["action"] for each in translate(run).events if each["x-origin"] == "moved"] == ["on CommitLeader"]
    assert check(run, run).answer is Conforms.YES


@pytest.mark.parametrize(
    ("files", "pattern", "new", "message"),
    [
        ("s3.log", "i DIFF", "i TRUNC", "s3.log:924: the adapter does not support the packet TRUNC"),
        ("s3.log", "i DIFF", "i SNAP", "does not support the packet SNAP"),
        ("s1.log", " - TRACE .*", "", "needs the level TRACE"),
        ("s3.log", "highest zxid is 0x10000000c", "", "2 disks of s3, but the number of its starts is 1"),
        ("s1.log", "i COMMIT 100000001", "o COMMIT 100000001", "does not expect this line from a follower"),
        ("s2.log", "^.*Committing request.*zxid:0x200000008.*\n", r"\g<0>\g<0>", "0x200000008 out of sequence"),
        ("s1/currentEpoch", "2", "", "does not contain a number"),
    ],
)
def test_an_unsupported_recording_is_an_error(run: Path, files: str, pattern: str, new: str, message: str) -> None:
    edit(run, files, pattern, new)
    with pytest.raises(Unsupported, match=message):
        translate(run)


def test_no_server_starts_in_a_namespace_with_a_route(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(subprocess, "check_output", lambda _: '[{"dst": "default", "dev": "eth0"}]')
    monkeypatch.delattr(subprocess, "Popen")
    with pytest.raises(SystemExit, match="has a route"):
        cluster.record(tmp_path, 1, True)


@pytest.mark.costly
@pytest.mark.slow
def test_a_run_with_three_kills_deviates_only_at_the_writes_of_epochs(tmp_path: Path) -> None:
    directory = Path(os.environ.get("QUORATE_DATA", os.devnull)) / "logs" / "zk1"
    if not directory.exists():
        pytest.skip("QUORATE_DATA does not have the files")
    found = check(directory, tmp_path, excused=False)
    assert (found.events, found.reason) == (2342, "")
    assert [(each.action, each.code) for each in found.deviations] == [
        ("store_epoch", ("s3.log:1619", "s2.log:3956", "s3.log:6123"))
    ]
