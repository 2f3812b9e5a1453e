"""A search on disk or on shards has the answer of the search in memory, whatever happens to it in between."""

import errno
import importlib.util
import os
import random
import shlex
import shutil
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from quorate.cli import run
from quorate.cli.output.progress import progress_text
from quorate.native.disk import levels, merging
from quorate.native.disk.errors import ShardLost
from quorate.native.disk.local import shard
from quorate.native.disk.local.directory import CHECKPOINT, DRAFT, LOCK, SearchDirectory, file_names
from quorate.native.disk.progress import estimate_future_states
from quorate.native.disk.shards import Shards
from quorate.native.kernels import FIRST_CAPACITY
from quorate.search.answer import End
from quorate.search.interpreted.sample import EnginesDiffer
from quorate.search.progress import DiskProgress, Progress
from quorate.source import SpecError
from quorate.support.budget import UNLIMITED, Budget
from quorate.support.waiting import on_wait

from tests import loopback
from tests.catalogue import SPECS, is_quick, loaded
from tests.native.agreeing import question_of
from tests.native.on_disk import (
    COMMIT,
    OPTIONS,
    checkpoint,
    commit,
    in_memory,
    on_disk,
    plain,
    shrink,
    within_level,
    without_ray,
)
from tests.search.exploring import first, spec_of

HERE = Path(__file__).parent

pytestmark = [pytest.mark.optimised, pytest.mark.compiler]


@pytest.fixture(autouse=True)
def small(monkeypatch: pytest.MonkeyPatch) -> None:
    shrink(monkeypatch)


@pytest.fixture
def unfinished(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The directory of a search that was interrupted inside a level."""
    within_level(monkeypatch, 8, lambda shards: shards.stop(End.INTERRUPTED))
    assert on_disk(commit(), tmp_path / "states", replace(OPTIONS, threads=1)).end is End.INTERRUPTED
    return tmp_path / "states"


def refusal(directory: Path, *options: Any, managers: int = 6, **storage: Any) -> str:
    with pytest.raises(SpecError) as raised:
        on_disk(commit(managers), directory, *options, **storage)
    (error,) = raised.value.diagnostics
    return f"{error.code} {error.message}"


def contents(directory: Path) -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in directory.iterdir()}


def scenario(name: str, directory: Path, *before: str, program: str = "on_disk") -> None:
    with (directory / "output").open("w") as output:  # not a pipe, which the processes of Ray could keep open
        command = [*before, sys.executable, "-m", f"tests.native.{program}", name, str(directory)]
        ran = subprocess.run(command, stdout=output, stderr=output, cwd=HERE.parents[1], timeout=800)
    assert ran.returncode == 0, (directory / "output").read_text()


# --- the same answer --------------------------------------------------------------------------------


@pytest.mark.parametrize("threads", [1, 3])
@pytest.mark.slow
def test_a_search_moves_to_disk_without_starting_again(
    threads: int, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    on_disk_at: list[int] = []
    for depth in (3, 9):
        within_level(monkeypatch, depth, lambda _, depth=depth: on_disk_at.append(depth))
    assert plain(on_disk(commit(), tmp_path, replace(OPTIONS, threads=threads))) == in_memory(commit())
    assert on_disk_at == [9]
    needed = {name for file in checkpoint(tmp_path).files for name in file_names(file.name)}
    assert set(contents(tmp_path)) == {LOCK, CHECKPOINT, *needed}


def test_a_search_that_fits_into_memory_writes_no_states(tmp_path: Path) -> None:
    assert plain(on_disk(commit(), tmp_path, replace(OPTIONS, budget=UNLIMITED))) == in_memory(commit())
    assert set(contents(tmp_path)) == {LOCK, CHECKPOINT}


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("path", [path for path in SPECS if is_quick(path)], ids=lambda path: path.stem)
def test_two_shards_have_the_answer_of_one_process(path: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    without_ray(monkeypatch, ["a", "b"])
    monkeypatch.setattr(shard, "SMALLEST_TABLE", 2 << 20)
    monkeypatch.setattr(merging, "FAN_IN", 64)
    spec, options = loaded(path).spec, replace(OPTIONS, symmetry=True)
    for decl in spec.instances:
        question = question_of(spec, decl, options)
        assert plain(on_disk(question, tmp_path, options, cluster="here")) == in_memory(question, options)


WIDE = """
    state items: Set[0..9999] = {}
    state wide: Map[0..39, 0..255] = [i in 0..39 -> 0]
    state count: 0..20 = 0
    action add
        require count < 20
        items := items union {400 * count}
        count := count + 1
    action turn(i in 0..3)
        wide[13 * i] := if wide[13 * i] == 4 then 0 else wide[13 * i] + 1
    step NoLateReset
        count < 19 or wide[39] >= old(wide[39])
    invariant Unfinished
        count < 20 or wide[0] + wide[13] < 8
"""


@pytest.mark.slow
@pytest.mark.parametrize("stop_at_first", [True, False])
def test_compressed_states_with_cycles_and_growing_lists(stop_at_first: bool, tmp_path: Path) -> None:
    spec, options = spec_of(WIDE), replace(OPTIONS, stop_at_first=stop_at_first, budget=Budget(memory=600 << 10))
    question = question_of(spec, first(spec), options)
    expected = in_memory(question, options)
    assert expected.end is (End.FOUND if stop_at_first else End.COMPLETE) and expected.found
    assert plain(on_disk(question, tmp_path, options)) == expected
    assert checkpoint(tmp_path).room > FIRST_CAPACITY and len(checkpoint(tmp_path).files[0].first) > 2 * 32
    assert plain(on_disk(question, tmp_path, options, resume=True)) == expected


# --- resuming ---------------------------------------------------------------------------------------


def test_an_interrupted_search_continues_inside_its_level(unfinished: Path) -> None:
    (waiting,) = checkpoint(unfinished).level.waiting
    assert 0 < waiting.start < waiting.end
    assert plain(on_disk(commit(), unfinished, resume=True)) == in_memory(commit())


def test_a_bounded_search_can_be_resumed_with_a_greater_depth(unfinished: Path) -> None:
    for options in (replace(OPTIONS, depth=8), replace(OPTIONS, depth=9)):
        assert plain(on_disk(commit(), unfinished, options, resume=True)) == in_memory(commit(), options)


def test_another_search_is_refused_and_changes_nothing(unfinished: Path) -> None:
    before = contents(unfinished)
    assert "has an unfinished search" in refusal(unfinished)
    assert "the spec, the instance" in refusal(unfinished, managers=2, resume=True)
    assert "without `--continue`" in refusal(unfinished, replace(OPTIONS, stop_at_first=False), resume=True)
    assert "deeper than `--depth 3`" in refusal(unfinished, replace(OPTIONS, depth=3), resume=True)
    with closing(SearchDirectory(unfinished)):
        assert "in use by another search" in refusal(unfinished, resume=True)
    assert contents(unfinished) == before


@pytest.mark.parametrize("space", [1_000, 300_000])
def test_the_limit_on_disk_space_is_kept(space: int, tmp_path: Path) -> None:
    assert on_disk(commit(), tmp_path, space=space).end is End.DISK
    assert sum(path.stat().st_size for path in tmp_path.glob("quorate-*")) <= space
    assert plain(on_disk(commit(), tmp_path, resume=True)) == in_memory(commit())


def test_a_checkpoint_that_does_not_fit_leaves_the_one_before(unfinished: Path) -> None:
    def full(*_: object, **__: object) -> None:
        raise OSError(errno.ENOSPC, "full")

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(levels, "SHORT_LEVELS", 0.0)
        within_level(patch, 10, lambda _: patch.setattr(os, "replace", full))
        assert on_disk(commit(), unfinished, resume=True).end is End.DISK
    assert checkpoint(unfinished).depth == 10
    assert plain(on_disk(commit(), unfinished, resume=True)) == in_memory(commit())


@pytest.mark.costly
@pytest.mark.slow
def test_searches_that_are_killed_at_50_random_moments_end_with_the_same_answer(tmp_path: Path) -> None:
    scenario("kills", tmp_path)


@pytest.fixture
def for_ray(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[list[str]]:
    """The words before a command that may start Ray. It must leave nothing in the home directory."""
    if importlib.util.find_spec("ray") is None:
        pytest.skip("Ray is not installed")
    words = loopback.unshare()
    (home := tmp_path / "home").mkdir()
    monkeypatch.setenv("QUORATE_CACHE", os.environ.get("QUORATE_CACHE") or str(tmp_path / "cache"))
    monkeypatch.setenv("HOME", str(home))
    monkeypatch.setenv("NO_PROXY", "*")
    monkeypatch.setenv("RAY_memory_monitor_refresh_ms", "0")  # it kills actors if other tests need much memory
    yield words
    assert not list(home.iterdir())


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("name", ["ray_stays_local", "ray_searches_a_module", "ray_survives_losses"])
def test_with_ray(name: str, tmp_path: Path, for_ray: list[str]) -> None:
    scenario(name, tmp_path, *for_ray)


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.skipif(shutil.which("ip") is None, reason="`ip` of iproute2 is not installed")
def test_three_hosts_count_exactly_also_if_two_are_killed(tmp_path: Path, for_ray: list[str]) -> None:
    ends_all_processes = ("--pid", "--fork", "--kill-child", "--mount-proc")
    scenario("scenario", tmp_path, *for_ray, *ends_all_processes, program="three_hosts")


@pytest.mark.parametrize("version", ["2.9.3", "2.60.1", "1.99.0"])
def test_a_ray_without_tokens_is_refused(version: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "ray", SimpleNamespace(__version__=version))
    assert refusal(tmp_path, cluster="local").startswith(f"Q0764 `--cluster`: Ray {version} is too old")
    assert "RAY_ENABLE_WINDOWS_OR_OSX_CLUSTER" not in os.environ


def test_each_shard_looks_up_all_sampled_states_at_once(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A shard answers only after the wait for it has been reported."""
    find_stored, is_reported, calls = shard.Shard.find_stored, threading.Event(), list[int]()

    def count_and_find(self: shard.Shard, files: Any, states: list[bytes]) -> set[bytes]:
        calls.append(len(states))
        assert is_reported.wait(60)
        return find_stored(self, files, states)

    without_ray(monkeypatch, ["a", "b"])
    monkeypatch.setattr(shard.Shard, "find_stored", count_and_find)
    listening = on_wait.set(lambda activity: is_reported.set() if activity.startswith("looking up") else None)
    try:
        assert plain(on_disk(commit(), tmp_path, cluster="here")) == in_memory(commit())
    finally:
        on_wait.reset(listening)
    assert len(calls) == 2 and calls[0] == calls[1] > 20


def test_a_sampled_state_that_no_shard_has_is_found(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    find_stored = shard.Shard.find_stored
    without_ray(monkeypatch, ["a", "b"])
    monkeypatch.setattr(shard.Shard, "find_stored", lambda self, files, states: find_stored(self, files, states[:-1]))
    with pytest.raises(EnginesDiffer, match="it has missed a state"):
        on_disk(commit(), tmp_path, cluster="here")


def test_the_loss_of_a_machine_costs_only_the_current_level(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def lose(_: Shards) -> None:
        machines.pop(0)
        raise ShardLost

    machines, options = ["a", "b", "c"], replace(OPTIONS, depth=8)
    without_ray(monkeypatch, machines)
    monkeypatch.setattr(levels, "SHORT_LEVELS", 0.0)
    for depth in (4, 6):
        within_level(monkeypatch, depth, lose)
    answer = on_disk(commit(), tmp_path, options, cluster="here")
    assert plain(answer) == in_memory(commit(), options)
    assert f"with {in_memory(commit(), replace(OPTIONS, depth=6)).states:,} states" in answer.notes[1]


# --- damaged and foreign directories ----------------------------------------------------------------


def test_each_damaged_file_is_reported(unfinished: Path) -> None:
    chance, intact = random.Random(1), contents(unfinished)
    names = [CHECKPOINT, *(name for file in checkpoint(unfinished).files[-3:] for name in file_names(file.name))]
    for number, name in enumerate(names):
        path, flipped = unfinished / name, bytearray(intact[name])
        flipped[chance.randrange(len(flipped))] ^= 1 << chance.randrange(8)
        for content in (flipped, intact[name][:-1], intact[names[number - 2]], None):
            path.unlink() if content is None else path.write_bytes(content)
            assert refusal(unfinished, resume=True).startswith(f"Q0763 `{path.with_suffix('')}.")
        os.mkfifo(path)
        assert refusal(unfinished, resume=True).startswith("Q0763")
        path.unlink()
        path.write_bytes(intact[name])
    assert contents(unfinished) == intact


def test_damage_during_a_search_is_reported(unfinished: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    path = unfinished / file_names(checkpoint(unfinished).files[-1].name)[0]
    within_level(monkeypatch, 9, lambda _: path.write_bytes(bytes(path.stat().st_size)))
    assert refusal(unfinished, resume=True).startswith("Q0763")


def test_a_damaged_spill_is_made_again(unfinished: Path) -> None:
    (unfinished / file_names(checkpoint(unfinished).level.spills[0].name)[1]).write_bytes(b"other")
    assert plain(on_disk(commit(), unfinished, resume=True)) == in_memory(commit())


def test_other_files_are_never_changed(unfinished: Path, tmp_path: Path) -> None:
    (thesis := tmp_path / "thesis").write_text("mine")
    assert refusal(tmp_path).startswith("Q0761") and refusal(thesis).startswith("Q0761")
    assert set(tmp_path.iterdir()) == {unfinished, thesis}
    shutil.copy(thesis, unfinished / "quorate-notes.index")
    (unfinished / DRAFT).symlink_to(thesis)
    assert on_disk(commit(), unfinished, resume=True).end is End.COMPLETE
    assert thesis.read_text() == (unfinished / "quorate-notes.index").read_text() == "mine"


# --- the command line -------------------------------------------------------------------------------


@pytest.mark.slow
def test_a_full_disk_ends_with_code_4_and_a_command_that_resumes(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    options = ["--disk", str(tmp_path / "my states"), "--memory", "1M", "--disk-space", "1M", "-q"]
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("quorate.support.budget.memory_used", lambda: 0)
        assert run(["check", str(COMMIT), "-i", "seven", *options]) == 4
        out, err = capsys.readouterr()
        assert "out of disk space" in out and "holds" not in out
        assert run(shlex.split(err.partition(": quorate ")[2])) == 0
    assert "holds: all 296,448" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ("--resume", "`--resume` needs `--disk`"),
        ("--disk d --shards 2", "`--shards` needs `--cluster`"),
        ("--disk d", "`--disk` needs a single instance"),
        ("--disk d --engine bmc", "does not work with `--engine bmc`"),
        ("--disk d -i three --hash-compact", "does not work with `--hash-compact`"),
        ("--disk d -i three --cluster auto", "Ray is not installed"),
    ],
)
def test_wrong_options_are_explained(
    options: str, message: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setitem(sys.modules, "ray", None)
    assert run(["check", str(COMMIT), *options.split()]) == 2
    assert message in capsys.readouterr().err
    assert not contents(tmp_path)


def test_progress_has_an_estimate_once_the_growth_slows_down() -> None:
    assert (
        estimate_future_states([100, 200, 400])
        is estimate_future_states([0, 1, 5])
        is estimate_future_states([7, 7, 7])
        is None
    )
    assert estimate_future_states([400, 200, 100]) == 100
    line = progress_text(Progress(3000, 0, 5, 10, 2.0, DiskProgress(3 << 20, 1000, 45_678, 30.0)), 0)
    assert line.endswith("1,000 states/s, 3 MiB on disk; estimate: 46,000 states, 30 s left")
