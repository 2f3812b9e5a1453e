"""Helpers for tests of the search on disk. As a program, it runs the scenarios that need a process of their own."""

import itertools
import os
import random
import shutil
import signal
import subprocess
import sys
import threading
from collections.abc import Callable
from contextlib import nullcontext
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from quorate.interpret.overrides import with_overrides
from quorate.language.load import load
from quorate.native import engine as native
from quorate.native import monitoring
from quorate.native.disk import cluster, engine, merging
from quorate.native.disk.checkpoint import Manifest, decode
from quorate.native.disk.local import shard
from quorate.native.disk.local.directory import CHECKPOINT
from quorate.native.disk.local.operations import DiskOperations
from quorate.native.disk.shards import Shards
from quorate.native.disk.storage import Storage
from quorate.search.answer import Answer
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.support.budget import UNLIMITED, Budget
from quorate.tla.direct.check import DirectCheck
from quorate.tla.direct.disk import search
from quorate.tla.request import Request

from tests import loopback
from tests.native.agreeing import question_of
from tests.tla.direct.test_modules_on_disk import LOGS
from tests.tla.importing import result_of, written

COMMIT = Path(__file__).parents[2] / "specs" / "two_phase_commit.spec"
OPTIONS = Options(symmetry=False, threads=2, budget=Budget(memory=560 << 10))
"""With `shrink`, this is memory for some thousand states."""


def shrink(patch: pytest.MonkeyPatch) -> None:
    """Make small searches spill, divide their work and join their files as large ones do."""
    patch.setattr(monitoring, "memory_used", lambda: 0)
    patch.setattr(os, "fsync", lambda _: None)  # it is slow, and matters only if the machine loses power
    patch.setattr(native, "generate", _generated)
    for module in (monitoring, shard):
        patch.setattr(module, "SECONDS_PER_CHARACTER", 1.0)
    patch.setattr(shard, "SMALLEST_TABLE", 112 << 10)
    for name, value in {"SMALLEST_TASK": 1000, "FAN_IN": 3, "MAX_RUNS": 6, "JOINED_RUNS": 3}.items():
        patch.setattr(merging, name, value)


_generated = cache(native.generate)


def without_ray(patch: pytest.MonkeyPatch, machines: list[str]) -> None:
    """Make a cluster consist of shards in this process, with these subdirectories."""

    def start(settings: shard.ShardSettings, *_: object) -> list[tuple[shard.Shard, shard.ShardSettings]]:
        return [(shard.Shard(), replace(settings, path=settings.path / name)) for name in machines]

    patch.setattr(cluster, "cluster_connection", nullcontext)
    patch.setattr(cluster, "start_shards", start)


@cache
def commit(managers: int = 6) -> Problem:
    spec = load(COMMIT).spec
    return question_of(spec, with_overrides(spec, spec.instances[0], {"ResourceManager": str(managers)}), OPTIONS)


def plain(answer: Answer) -> Answer:
    """The end, all counts, and the findings with their runs."""
    return replace(answer, seconds=0.0, notes=())


@cache
def in_memory(question: Problem, options: Options = OPTIONS) -> Answer:
    return plain(native.explore(question, replace(options, budget=UNLIMITED)))


def on_disk(question: Problem, directory: Path, options: Options = OPTIONS, **storage: Any) -> Answer:
    return engine.explore(question, options, None, Storage(directory, **storage))


def checkpoint(directory: Path) -> Manifest:
    manifest = decode((directory / CHECKPOINT).read_bytes())
    assert manifest is not None
    return manifest


def within_level(patch: pytest.MonkeyPatch, depth: int, event: Callable[[Shards], object]) -> None:
    """Cause an event once, when the first table of a level has been written."""
    delivered, once = Shards.deliver_spills, threading.Lock()

    def with_event(shards: Shards, maker: Any, work: Any) -> Any:
        if any(file.depths[0] == depth + 1 for file in work.spills) and once.acquire(blocking=False):
            event(shards)
        return delivered(shards, maker, work)

    patch.setattr(Shards, "deliver_spills", with_event)


# --- scenarios --------------------------------------------------------------------------------------


def _before_operations(patch: pytest.MonkeyPatch, event: Callable[[], object]) -> None:
    def preceded(function: Any) -> Any:
        return lambda *arguments, **named: (event(), function(*arguments, **named))[1]

    for owner, name in ((DiskOperations, "_call"), (os, "fsync"), (os, "replace"), (os, "unlink")):
        patch.setattr(owner, name, preceded(getattr(owner, name)))


def _die_in_search(directory: Path, chance: random.Random, patch: pytest.MonkeyPatch) -> None:
    """Search until SIGKILL comes: a random time after a random operation, counted from the start or from a level."""
    timer = threading.Timer(chance.random() / 1000, os.kill, (os.getpid(), signal.SIGKILL))
    left, depth = itertools.count(chance.randrange(80), -1), chance.randrange(4, 17)

    def arm(_: object = None) -> None:
        _before_operations(patch, lambda: next(left) == 0 and timer.start())

    within_level(patch, depth, arm) if depth > 6 else arm()
    on_disk(commit(), directory, interval=0.001 if depth > 6 else 600)
    timer.join()


def kills(home: Path, patch: pytest.MonkeyPatch) -> None:
    """Kill 50 searches, and resume each. They are forked, which saves the time to start Python."""
    assert plain(on_disk(commit(), home / "whole")) == in_memory(commit())
    depths, inside = set(), 0
    for seed in range(50):
        directory = home / str(seed)
        if (child := os.fork()) == 0:
            try:
                signal.alarm(600)
                _die_in_search(directory, random.Random(seed), patch)
            finally:
                os._exit(1)
        assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == -signal.SIGKILL, seed
        if (directory / CHECKPOINT).exists():
            depths.add(checkpoint(directory).depth)
            inside += bool(checkpoint(directory).level.spills)
        resumed = on_disk(commit(), directory, replace(OPTIONS, threads=1 + seed % 3), resume=True)
        assert plain(resumed) == in_memory(commit()), seed
        shutil.rmtree(directory)
    print(f"checkpoints at depths {sorted(depths)}, {inside} inside a level")
    assert len(depths) > 5 and inside


def ray_stays_local(home: Path, patch: pytest.MonkeyPatch) -> None:
    """`--cluster local` listens only on loopback, tries to reach nothing else, and removes Ray's files."""

    def look(_: Shards) -> None:
        servers.update(loopback.listening())
        files.append(Path(sys.modules["ray"]._private.worker._global_node.get_temp_dir_path()))

    loopback.start_loopback()
    servers, files = set(), []
    within_level(patch, 7, look)
    assert plain(on_disk(commit(), home / "states", cluster="local", shards=2)) == in_memory(commit())
    assert servers and all(address.is_loopback for address in servers), servers
    assert loopback.attempts_to_leave() == 0
    assert not files[0].exists()


def ray_searches_a_module(home: Path, patch: pytest.MonkeyPatch) -> None:
    """Each shard meets the strings and the records in another order, and so interns them with other numbers."""
    loopback.start_loopback()
    patch.setattr(search, "BRIEF_STATES", 1)
    storage = Storage(home / "states", cluster="local", shards=2)
    verdict = DirectCheck(Request(written(home, LOGS))).check(Options(threads=2), storage=storage)
    assert result_of(verdict) == str(15**3) and "on 2 shards" in verdict.notes[-1], verdict
    assert loopback.attempts_to_leave() == 0


def ray_survives_losses(home: Path, patch: pytest.MonkeyPatch) -> None:
    loopback.start_loopback()
    with cluster.private_cluster() as own:
        patch.setenv("RAY_TMPDIR", own["_temp_dir"])
        _ray_losses(home, patch)
    assert loopback.attempts_to_leave() == 0


def _ray_losses(home: Path, patch: pytest.MonkeyPatch) -> None:
    """On a Ray cluster of two nodes, kill an actor, and later a node together with its directory."""
    import ray
    from ray.cluster_utils import Cluster

    def kill_actor(shards: Any) -> None:
        os.kill(ray.get(shards.members[0].shard._actor.__ray_call__.remote(lambda _: os.getpid())), signal.SIGKILL)

    def kill_node(shards: Any) -> None:
        ray.kill(shards.members[1].shard._actor)
        nodes.remove_node(second, allow_graceful=True)
        (home / "states" / "shard-1").rename(home / "gone")

    nodes, size = Cluster(), {"num_cpus": 1, "object_store_memory": 80 << 20}
    try:
        nodes.add_node(include_dashboard=False, **size)
        second = nodes.add_node(**size)
        patch.setattr("quorate.native.disk.levels.SHORT_LEVELS", 0.0)
        within_level(patch, 7, kill_actor)
        within_level(patch, 10, kill_node)
        answer = on_disk(commit(), home / "states", cluster=nodes.address)
        command = [sys.executable, "-m", "quorate", "check", COMMIT, "-i", "three", "--disk", home / "other"]
        no_token = {name: value for name, value in os.environ.items() if name != "RAY_AUTH_TOKEN"}
        refused = subprocess.run([*command, "--cluster", nodes.address], env=no_token, capture_output=True, text=True)
        assert refused.returncode == 2 and "ray get-auth-token" in refused.stderr, refused.stderr
    finally:
        nodes.shutdown()
    print(*answer.notes, sep="\n")
    assert plain(answer) == in_memory(commit())
    complete = in_memory(commit(), replace(OPTIONS, depth=10)).states
    assert f"resumed from a checkpoint with {complete:,} states" in answer.notes


if __name__ == "__main__":
    with pytest.MonkeyPatch.context() as patches:
        shrink(patches)
        scenarios = {
            each.__name__: each for each in (kills, ray_stays_local, ray_searches_a_module, ray_survives_losses)
        }
        scenarios[sys.argv[1]](Path(sys.argv[2]), patches)
