"""Proofs of the gallery take turns. `python -m tests.gallery.rotating_proofs HEX` prints the settings for a rotation.

They are the project's settings for `quorate ci`, with a `skip`, for a file in a directory beside `specs/`.
"""

import json
import os
import sys
import tomllib
from collections.abc import Sequence
from pathlib import Path

from quorate.ci.jobs import Job
from quorate.ci.plan import order_jobs, plan_specs
from quorate.ci.settings import find_settings
from quorate.ci.spec_files import specs_at
from quorate.report.formats.cache import VerdictCache

from tests.catalogue import ROOT
from tests.plugins.rotations import TURNS, rotation

ALWAYS = {"specs/paxos.spec", "specs/raft.spec", "specs/zab.spec"}


def specs_of(project):
    return specs_at([project.root / path for path in project.paths], project)


def proofs() -> list[Job]:
    """Return the proofs of the gallery. `quorate ci` then finds the outlines of its specs in the cache."""
    project = find_settings(ROOT)
    jobs = plan_specs(project, specs_of(project), VerdictCache.default()).jobs
    return order_jobs(job for job in jobs if job.kind == "proof")


def postponed(jobs: Sequence[Job], current: int) -> set[str]:
    """Return the specs that this rotation does not prove. A spec is proved with its bases, whose proofs it reuses."""
    bases = {_name(job.file): {_name(name) for name, _ in job.outline.sources} - {_name(job.file)} for job in jobs}
    leaves = [name for name in bases if not any(name in each for each in bases.values())]
    chosen = leaves[current % TURNS :: TURNS]
    return bases.keys() - ALWAYS.union(chosen, *(bases[name] for name in chosen))


def _name(file: str) -> str:
    return Path(os.path.relpath(file, ROOT)).as_posix()


def settings(unproved: set[str]) -> str:
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["tool"]["quorate"]
    table = project | {"paths": ["../specs"], "skip": [f"../{name}:proof" for name in sorted(unproved)]}
    return "\n".join(f"{name} = {json.dumps(value)}" for name, value in table.items())


if __name__ == "__main__":
    print(settings(postponed(proofs(), rotation(sys.argv[1]))))
