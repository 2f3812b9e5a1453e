"""`python -m bench.liveness_proofs PATH…`: the designs whose liveness `quorate infer --write` proves by itself.

A path is a spec or a directory of specs. `NAME_broken.spec` is the twin of `NAME.spec` with a real livelock or stuck
state. Each search runs on a copy, with one solver process. A design counts as proved only if `quorate prove` then
accepts the saved file without the cache.
"""

from __future__ import annotations

import sys
from collections import Counter
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from enum import Enum
from functools import partial
from math import ceil
from pathlib import Path
from shutil import copy
from tempfile import TemporaryDirectory

import click
from quorate.language.load import load
from quorate.prove.liveness.unsupported import unsupported_reason

from bench.inference import PATIENCE
from bench.measure import Failed, run, time_limit

_QUORATE = (sys.executable, "-m", "quorate")
_TWIN = "_broken"


class Answer(Enum):
    REFUSED = "refused"
    NOT_PROVED = "not proved"
    LATE = "not proved in time"
    PROVED = "proved"
    ERROR = "error"


def infer_and_prove(limit: float, saved: Path | None, path: Path) -> tuple[Answer, float, str]:
    """The answer for a design, the CPU seconds of its search, and the reason for an error."""
    spec = load(path).spec
    if any(unsupported_reason(spec, property_) for property_ in spec.liveness):
        return Answer.REFUSED, 0.0, ""
    limited = ("sh", "-c", f'ulimit -t {ceil(limit)} && exec "$@"', "sh")
    with TemporaryDirectory() as directory:
        for base in spec.bases:
            copy(base.name, directory)
        own = (copy(path, directory), "--jobs=1", "--no-cache")
        search = ("infer", *own, "--write", f"--time-limit={10 * PATIENCE * limit:g}")  # a tenth is for liveness
        found = run([*limited, *_QUORATE, *search], codes=range(-64, 256))
        if saved is not None:
            (saved / f"{path.stem}.txt").write_text(found.output, encoding="utf-8")
            copy(own[0], saved)
        if found.code < 0 or found.cpu > limit:
            return Answer.LATE, found.cpu, ""
        if found.code in (1, 4):
            return Answer.NOT_PROVED, found.cpu, ""
        if found.code != 0:
            return Answer.ERROR, found.cpu, f"`infer` ended with code {found.code}"
        try:
            run([*_QUORATE, "prove", *own])
        except Failed as error:
            return Answer.ERROR, found.cpu, f"the saved file is not proved: {error}"
        return Answer.PROVED, found.cpu, ""


@click.command()
@click.argument("paths", nargs=-1, required=True, type=click.Path(exists=True, path_type=Path))
@time_limit(33)
@click.option("--twins", is_flag=True, help="Also try the broken twins. The exit code is 1 if one is proved.")
@click.option("--jobs", type=click.IntRange(1), default=1, show_default=True, help="Designs at the same time.")
@click.option("--save", type=click.Path(exists=True, file_okay=False, path_type=Path), help="Keep files and reports.")
def main(paths: Sequence[Path], limit: float, twins: bool, jobs: int, save: Path | None) -> None:
    """Prints the answer and the CPU seconds for each design, and then the number of each answer."""
    specs = (each for given in paths for each in (sorted(given.rglob("*.spec")) if given.is_dir() else [given]))
    designs = [path for path in specs if twins or not path.stem.endswith(_TWIN)]
    counts = Counter[tuple[str, Answer]]()
    print(f"{'spec':40}{'answer':20}{'CPU s':>6}")
    with ThreadPoolExecutor(jobs) as pool:
        results = pool.map(partial(infer_and_prove, limit, save), designs)
        for path, (answer, seconds, reason) in zip(designs, results, strict=True):
            print(f"{path.stem:40}{answer.value:20}{seconds:6.1f}  {reason}".rstrip(), flush=True)
            counts["broken" if path.stem.endswith(_TWIN) else "correct", answer] += 1
    for (kind, answer), count in sorted(counts.items(), key=str):
        print(f"{count} {kind}: {answer.value}")
    sys.exit(bool(counts["broken", Answer.PROVED]))


if __name__ == "__main__":
    main()
