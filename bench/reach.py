"""`python -m bench.reach [NAME…]`: how far a check without options gets in larger instances of the gallery's specs.

An instance is within reach if all its invariants and step properties are decided within the time limit. Each time is
that of a whole process with one thread and 2 GB, which loads the spec and compiles its models. Where the plain search
decides, the last column compares this time with that of the plain search alone. With `--deadlock`, the deadlock check
must be decided too.
"""

import json
import shutil
import tempfile
from pathlib import Path
from typing import TYPE_CHECKING

import click

from bench.measure import python, run, time_limit
from bench.reach_instances import INSTANCES

if TYPE_CHECKING:
    from quorate.language.ir import EngineName
    from quorate.search.progress import Progress

ROOT = Path(__file__).parent.parent
KINDS = ("invariant", "step")
WITHOUT_DEADLOCK = ("raft", "multi_paxos", "paxos_proposers")
"""The specs for `--deadlock`, unless others are named."""
WARM_UP = """import quorate
from quorate.native import build, kernels
from quorate.reduction.native.library import SOURCES
runtime_job = getattr(kernels, "runtime_job", None) or kernels.runtime  # its name in an older baseline
build.build(runtime_job(SOURCES / "search.c"))
spec = quorate.load("specs/paxos_proposers.spec")
name = spec.typed.instances[0].name
spec.check(name), spec.check(name, engine="reduced"), spec.check(name, engine="plain"), spec.hunt(name, timeout=5)
live = quorate.load("specs/paxos_duel.spec")
live.check("duel"), live.hunt("duel", timeout=20)
quorate.loads('''spec Count
state n: 0..2000 = 0
action tick
    n := (n + 1) % 2000
fair tick
liveness Wraps
    always eventually n == 0
instance one
    allow deadlock
''').check("one")"""
"""Compiles the searches, which happens once for each installation."""


def decide(
    name: str,
    engine: EngineName,
    seconds: float,
    kinds: tuple[str, ...] = KINDS,
    threads: int | None = 1,
    line: str = "",
) -> None:
    """Check an instance until its claims are decided. Prints the engine for each, which is null if there is none."""
    import quorate
    from quorate.support.budget import Stopped

    text = (ROOT / "specs" / f"{name}.spec").read_text(encoding="utf-8")
    lines = "\n    ".join([f"{text}\ninstance measured", *INSTANCES[name].split("; "), line])
    spec = quorate.loads(lines + "\n", str(ROOT / "specs" / f"{name}.spec"))
    claims = {p.name for p in spec.typed.properties if p.kind in kinds}
    claims |= {"Deadlock"} if "deadlock" in kinds else set()

    def watch(now: Progress) -> None:
        if {each.engine for each in now.decided if each.name in claims} - {"native"} and claims.isdisjoint(now.open):
            raise Stopped("time")

    verdict = spec.check("measured", engine=engine, timeout=seconds, memory=2 << 30, threads=threads, progress=watch)
    results = (p for p in verdict.properties if p.kind in kinds)
    print(json.dumps([None if p.status is quorate.Status.UNKNOWN else verdict.source(p).engine for p in results]))


def measured(
    name: str, engine: str, seconds: float, cache: Path, kinds: tuple[str, ...]
) -> tuple[list[str | None], float]:
    """The engine that decides each claim, and the CPU time."""
    program = f"from bench.reach import decide; decide({name!r}, {engine!r}, {seconds}, {kinds})"
    done = run([*python(ROOT, cache), "-c", program], ROOT)
    return json.loads(done.output.splitlines()[-1]), done.cpu


@click.command(help=__doc__)
@click.argument("names", nargs=-1, type=click.Choice(list(INSTANCES)))
@time_limit(20)
@click.option("--deadlock", is_flag=True, help="Also wait for the deadlock check.")
def main(names: tuple[str, ...], limit: float, deadlock: bool) -> None:
    kinds = (*KINDS, "deadlock") if deadlock else KINDS
    names = names or (WITHOUT_DEADLOCK if deadlock else tuple(INSTANCES))
    with tempfile.TemporaryDirectory() as scratch:
        cache = Path(scratch) / "cache"
        run([*python(ROOT, cache), "-c", WARM_UP], ROOT)
        alone = shutil.copytree(cache, Path(scratch) / "alone")
        print(f"{'spec':24} {'decided':>8} {'engine':>8} {'CPU s':>6} {'/ plain':>7}")
        within = 0
        for name in names:
            engines, cpu = measured(name, "auto", limit, cache, kinds)
            decided = [engine for engine in engines if engine]
            within += decided == engines and cpu <= limit
            by, ratio = "+".join(sorted(set(decided))), ""
            if by == "native" and decided == engines:
                ratio = f"{cpu / measured(name, 'plain', limit, alone, kinds)[1]:.2f}"
            count = f"{len(decided)} of {len(engines)}"
            print(f"{name:24} {count:>8} {by:>8} {cpu:6.1f} {ratio:>7}", flush=True)
        print(f"\n{within} of {len(names)} are decided within {limit:g} s")


if __name__ == "__main__":
    main()
