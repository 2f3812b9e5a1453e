"""The example specs in `specs`, in groups by subject."""

from __future__ import annotations

import os
import re
from fnmatch import fnmatchcase
from pathlib import Path

from quorate.bundle import ROOT
from quorate.support.frozen import frozen

_SPECS = ROOT / "specs"
_GROUPS = {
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

    def bases(self) -> tuple[Example, ...]:
        """The specs that this one extends, directly or through others."""
        from quorate.language.load import load

        return tuple(_at(source.name) for source in load(_SPECS / self.file).spec.bases)


def _at(path: str | Path) -> Example:
    return Example(Path(os.path.relpath(path, _SPECS)).with_suffix("").as_posix())


def examples() -> list[Example]:
    """All specs, ordered by group and name."""
    order = list(_GROUPS)
    return sorted(map(_at, _SPECS.rglob("*.spec")), key=lambda example: (order.index(example.group), example.name))


def find(name: str) -> Example | None:
    """The spec with a name such as `raft_etcd`, `real/raft_etcd` or `specs/real/raft_etcd.spec`, regardless of case."""
    wanted = name.lower().replace("-", "_").removeprefix("specs/").removesuffix(".spec")
    found = [example for example in examples() if f"/{example.name}".endswith(f"/{wanted}")]
    return min(found, key=lambda example: len(example.name), default=None)
