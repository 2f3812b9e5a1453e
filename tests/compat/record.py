"""Lets a release write its files into `releases/NAME`: `python -m tests.compat.record NAME PYTHON [PACKAGE]`.

PYTHON is the interpreter of an environment with that release. Files that it cannot write yet are left out.
"""

import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from tests.compat.gallery_names import listing

HERE = Path(__file__).parent
INPUTS, RELEASES = HERE / "inputs", HERE / "releases"

BRIEF = {
    "holds": ("check counter.spec", 0),
    "violated": ("check lease.spec", 1),
    "bounded": ("check counter.spec --depth 1", 4),
    "proved": ("prove counter.spec", 0),
    "not_inductive": ("prove weak.spec", 4),
    "invalid": ("check wrong.spec", 2),
    "ci": ("ci --config settings.toml --jobs 1", 0),
    "conforms": ("conform lease.spec --trace run.ndjson --map map.toml", 0),
    "history": ("history --model rw-register --consistency serializable doctors.edn", 1),
}

REPORTS = {
    "holds.json": ("check counter.spec --json=holds.json", 0),
    "violated.json": ("check lease.spec --json=violated.json", 1),
    "bounded.json": ("check counter.spec --depth 1 --json=bounded.json", 4),
    "proved.json": ("prove counter.spec --json=proved.json", 0),
    "not_inductive.json": ("prove weak.spec --json=not_inductive.json", 4),
    "invalid.json": ("check wrong.spec --json=invalid.json", 2),
    "ci.json": ("ci --config settings.toml --jobs 1 --json=ci.json", 0),
    "conforms.out.json": ("conform lease.spec --trace run.ndjson --map map.toml --json=conforms.out.json", 0),
    "scenarios.out.json": ("generate counter.spec -o scenarios.out.json", 0),
    "outline.out.json": ("parse lease.spec --json=outline.out.json", 0),
    "gitlab.out.json": ("check lease.spec --gitlab gitlab.out.json", 1),
    "sarif.out.json": ("check lease.spec --sarif sarif.out.json", 1),
    "itf.out.json": ("check lease.spec --itf itf.out.json", 1),
    **{
        f"brief_{name}.out.json": (f"{command} --json=brief_{name}.out.json --brief", code)
        for name, (command, code) in BRIEF.items()
    },
}
"""Each file with its command and the exit code. Quorate reads those without `.out` again."""

SEARCHES = {"queues": "check queues.spec", "bags": "check bags.spec --no-symmetry"}
"""The commands of the `--disk` directories. Their states have all shapes."""

ON_DISK = "--depth 5 --memory 1M --threads 1"


def reports_of(release):
    """The part of `REPORTS` that the release in this directory can write."""
    has_brief = "command check --brief" in (release / "surface.txt").read_text()
    return {file: report for file, report in REPORTS.items() if has_brief or not file.startswith("brief_")}


def record(name, python, package="quorate"):
    target = RELEASES / name
    target.mkdir(parents=True)
    with tempfile.TemporaryDirectory() as place:
        work = shutil.copytree(INPUTS, Path(place, "work"))
        variables = {**os.environ, "QUORATE_CACHE": str(Path(place, "cache"))}

        def run(*words):
            return subprocess.run([python, *words], cwd=work, env=variables, capture_output=True, text=True)

        surface = run(HERE / "surface.py", package)
        assert surface.returncode == 0, surface.stderr
        (target / "surface.txt").write_text(surface.stdout)
        specs = run("-c", f"from {package}.bundle import ROOT; print(ROOT / 'specs', end='')").stdout
        (target / "gallery.txt").write_text(listing(Path(specs)))
        for file, (command, code) in reports_of(target).items():
            ran = run("-m", package, *command.split())
            assert ran.returncode == code, ran
            shutil.copy(work / file, target)
        for directory, command in SEARCHES.items() if "command check --disk" in surface.stdout else ():
            ran = run("-m", package, *command.split(), *ON_DISK.split(), "--disk", directory)
            assert "the states are in" in ran.stdout, ran
            shutil.copytree(work / directory, target / directory)


if __name__ == "__main__":
    record(*sys.argv[1:])
