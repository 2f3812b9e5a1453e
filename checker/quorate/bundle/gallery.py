"""The example specs in `specs`, in groups by subject, and the examples that are a module of TLA+ or a program."""

import os
import re
from fnmatch import fnmatchcase
from pathlib import Path

from quorate.bundle import ROOT
from quorate.bundle.manual import ManualPage
from quorate.support.frozen import frozen

_SPECS = ROOT / "specs"
_MODULES = Path(__file__).parent / "modules"
_STARTERS = {
    "services/outbox": "Publish an event for each database write, even if the service crashes.",
    "services/saga": "Undo the steps of an order across services, even if a request arrives late.",
    "services/idempotent_payments": "Charge once, even if a retry races with the first request.",
    "services/cache_invalidation": "Keep stale values out of a cache in front of a database.",
    "services/webhook": "Receive events that are retried and arrive out of order.",
    "services/object_store_commit": "Commit to a table on S3 with a conditional PUT.",
    "two_phase_commit": "Commit one transaction in several databases.",
    "chubby": "Protect a resource with a lock service whose sessions expire.",
    "isr_replication": "Kafka's replication, with a set of in-sync replicas.",
    "paxos": "Paxos for one value. For a log, use `multi_paxos`.",
    "raft": "Raft's elections and log. For etcd's library, use `real/raft_etcd`.",
    "zab_concurrent": "ZooKeeper's protocol, Zab. Read its bases `zab` and `zab_sync` first.",
}
"""The specs to start from, each with the reason to choose it."""

PROGRAMS = {"lock": "The tutorial's lock service in Python, with a bug that `quorate test` finds."}
"""The programs of the tutorial, each with its summary."""

_GROUPS = {
    "Services": "services/*",
    "Components": "components/*",
    "Locks and mutual exclusion": "bakery* chubby* dining_* lease lock_* peterson* ricart_* spin_* ticket_* token_*",
    "Atomic commit": "two_phase_* three_phase_*",
    "Consensus and broadcast": "paxos* fast_* flexible_* multi_* floodset* byzantine_* reliable_* signed_* tender*",
    "Replicated logs": "raft* classic/raft* viewstamped_* zab*",
    "Replicated stores": "abd_* cap cap_* chain_* dynamo* gossip_* isr_* primary_backup* sharded_*",
    "Elections and routing": "election* ring_election* learning_switch*",
    "Termination detection": "classic/termination* classic/ewd* classic/echo",
    "Channels and shared memory": "classic/*",
    "Refinement": "refinement/*",
    "Real implementations": "real/*",
    "Logs of real systems": "logs/*",
    "Reported bugs of real systems": "bugs/*",
    "Simplified protocols that are wrong": "naive/*",
    "Others": "*",
}
"""Patterns of names. A spec belongs to the first group that matches."""


@frozen
class Example:
    """A spec of the gallery. Its name is its path in `specs` without the suffix, such as `real/raft_etcd`."""

    name: str

    @property
    def file(self) -> str:
        return f"{self.name}.spec"

    @property
    def text(self) -> str:
        return (_SPECS / self.file).read_text(encoding="utf-8")

    @property
    def texts(self) -> dict[str, str]:
        """The spec and its map file, if it has one, by their paths."""
        files = (self.file, f"{self.name}.toml")
        return {file: (_SPECS / file).read_text(encoding="utf-8") for file in files if (_SPECS / file).exists()}

    @property
    def group(self) -> str:
        return next(g for g, patterns in _GROUPS.items() if any(fnmatchcase(self.name, p) for p in patterns.split()))

    @property
    def summary(self) -> str:
        """The first sentence of the comment at the beginning."""
        paragraph = re.match(r"(?:# .*\n)*", self.text)
        assert paragraph is not None
        return re.split(r"(?<=\.)\s", " ".join(line[2:] for line in paragraph[0].splitlines()))[0]

    @property
    def bug(self) -> Example | None:
        """The extension `NAME_bug`, which shows the bug that this spec repairs."""
        found = Example(f"{self.name}_bug")
        return found if (_SPECS / found.file).exists() else None

    def bases(self) -> tuple[Example, ...]:
        """The specs that this one extends or uses, directly or through others."""
        from quorate.language.load import load

        return tuple(_example_at(source.name) for source in load(_SPECS / self.file).spec.bases)


def _example_at(path: str | Path) -> Example:
    return Example(Path(os.path.relpath(path, _SPECS)).with_suffix("").as_posix())


def examples() -> list[Example]:
    """All specs, ordered by group and name."""
    order = list(_GROUPS)
    return sorted(
        map(_example_at, _SPECS.rglob("*.spec")), key=lambda example: (order.index(example.group), example.name)
    )


def starters() -> list[tuple[Example, str]]:
    """The specs to start from, each with the reason to choose it."""
    return [(Example(name), reason) for name, reason in _STARTERS.items()]


def find(name: str) -> Example | None:
    """The spec with a name such as `raft_etcd`, `real/raft_etcd` or `specs/real/raft_etcd.spec`, regardless of case."""
    wanted = name.lower().replace("-", "_").removeprefix("specs/").removesuffix(".spec")
    found = [example for example in examples() if f"/{example.name}".endswith(f"/{wanted}")]
    return min(found, key=lambda example: len(example.name), default=None)


def module_examples() -> dict[str, str]:
    """The names of the examples in TLA+, each with the sentence that follows its header."""
    modules = sorted(_MODULES.glob("*.tla"))
    return {path.stem: path.read_text(encoding="utf-8").split("\n")[1].removeprefix("\\* ") for path in modules}


def module_texts(name: str) -> dict[str, str]:
    """An example in TLA+ and its configuration, by their file names."""
    return {file: (_MODULES / file).read_text(encoding="utf-8") for file in (f"{name}.tla", f"{name}.cfg")}


def program_texts(name: str) -> dict[str, str]:
    """A program of the tutorial and its spec, by their file names."""
    return {file: ManualPage("docs/tutorial.md").file_listing(file) for file in (f"{name}.spec", f"{name}.py")}
