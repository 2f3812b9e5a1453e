"""`python -m bench.liveness PATH…`: the answers of `quorate check` for liveness, for specs or directories of specs.

A spec whose name ends in `_broken` has a real livelock or stuck state. Times are CPU seconds of a whole command on one
thread, after a run that fills the cache. `safety` is the same command for a copy without the liveness properties.
"""

import json
import re
import shutil
import sys
from collections import Counter
from collections.abc import Sequence
from enum import Enum
from pathlib import Path
from tempfile import TemporaryDirectory

import click

from bench.measure import Finished, run, time_limit

_LIVENESS = re.compile(r"^(?:replace )?liveness .*\n(?:(?: .*)?\n)*", re.MULTILINE)


class Answer(Enum):
    """The answers for a spec. It gets the first one that one of its properties has."""

    VIOLATED = "violated"
    NONE = "no answer"
    WITHIN = "only within the bounds"
    ALL = "holds on all fair runs"


def checked(path: Path, seconds: float) -> Finished:
    command = [sys.executable, "-m", "quorate", "check", str(path), "-q", "--json", "--jobs=1"]
    run([*command, f"--time-limit={seconds:g}"], codes=range(6))
    return run([*command, f"--time-limit={seconds:g}"], codes=range(6))


def answer(done: Finished) -> Answer:
    verdicts = json.loads(done.output)["verdicts"]
    results = [each for verdict in verdicts for each in verdict["properties"] if each["kind"] == "liveness"]
    statuses = {each["status"] for each in results}
    if statuses != {"holds"}:
        return Answer.VIOLATED if "violated" in statuses else Answer.NONE
    return Answer.WITHIN if any(each.get("only_within_bounds") for each in results) else Answer.ALL


def safety(path: Path, seconds: float) -> Finished:
    with TemporaryDirectory() as directory:
        for each in path.parent.glob("*.spec"):
            Path(shutil.copy(each, directory)).write_text(_LIVENESS.sub("", each.read_text()))
        return checked(Path(directory) / path.name, seconds)


@click.command()
@click.argument("paths", nargs=-1, required=True, type=click.Path(exists=True, path_type=Path))
@time_limit(60)
def main(paths: Sequence[Path], limit: float) -> None:
    """Prints the answer and the times for each spec, and then the number of each answer."""
    counts = Counter[tuple[str, Answer]]()
    print(f"{'spec':36}{'answer':24}{'CPU s':>7}{'safety':>8}")
    for path in (each for given in paths for each in (sorted(given.glob("*.spec")) if given.is_dir() else [given])):
        done = checked(path, limit)
        alone = safety(path, limit)
        shown = f"{alone.cpu:.1f}" if alone.code == 0 else "-"
        print(f"{path.stem:36}{answer(done).value:24}{done.cpu:7.1f}{shown:>8}", flush=True)
        counts["broken" if path.stem.endswith("_broken") else "other", answer(done)] += 1
    for (kind, found), count in sorted(counts.items(), key=str):
        print(f"{count} {kind}: {found.value}")


if __name__ == "__main__":
    main()
