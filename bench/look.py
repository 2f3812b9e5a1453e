"""`python -m bench.look PATH…`: what the short look of `quorate check` adds, and when the last verdict appears.

Each spec is checked without and with the look, on one thread, and with a cache that has only the compiled runtimes.
Times are CPU seconds, and include the C compiler. The command fails if a look adds too much, or finds a run.
"""

import io
import json
import os
import re
import shutil
import sys
import tempfile
from collections.abc import Sequence
from contextlib import redirect_stdout
from pathlib import Path
from typing import NamedTuple

import click

from bench.measure import python, run, time_limit
from bench.reach import ROOT, WARM_UP

MAX_ADDED = 1.5  # seconds


class Timing(NamedTuple):
    """The seconds until the last verdict and until the end, the exit code, and the settings of a run that is shown."""

    verdict: float
    end: float
    code: int
    settings: str


def cpu_seconds() -> float:
    return sum(os.times()[:4])


class _TimedOutput(io.StringIO):
    """Notes when the last verdict is written."""

    verdict = 0.0

    def write(self, text: str) -> int:
        if re.search(r"^(holds|violated|unknown)\b", text, re.MULTILINE):
            self.verdict = cpu_seconds()
        return super().write(text)


def time_check(arguments: Sequence[str]) -> None:
    """Run a command in this process, and print its `Timing` as JSON."""
    from quorate import cli

    with redirect_stdout(output := _TimedOutput()):
        code = cli.run(arguments)
    found = re.search(r"\(beyond this instance, with (.*?)\)", " ".join(output.getvalue().split()))
    sys.stdout.write(json.dumps(Timing(output.verdict, cpu_seconds(), int(code), found[1] if found else "")) + "\n")


def measure(warm: Path, path: Path, option: str, seconds: float | None) -> Timing:
    """Check a spec with a copy of the `warm` cache."""
    arguments = ["check", str(path), option, "--jobs=1", *([f"--time-limit={seconds:g}"] if seconds else [])]
    with tempfile.TemporaryDirectory() as scratch:
        start = python(ROOT, shutil.copytree(warm, Path(scratch) / "cache"))
        program = f"from bench.look import time_check; time_check({arguments!r})"
        return Timing(*json.loads(run([*start, "-c", program], ROOT).output.splitlines()[-1]))


@click.command(help=__doc__)
@click.argument("paths", nargs=-1, required=True, type=click.Path(exists=True, resolve_path=True, path_type=Path))
@time_limit(600)
def main(paths: Sequence[Path], limit: float) -> None:
    failed = False
    with tempfile.TemporaryDirectory() as cache:
        run([*python(ROOT, cache), "-c", WARM_UP], ROOT)
        click.echo(f"{'spec':32}{'verdict':>8}{'with look':>10}{'added':>8}  run")
        for path in (each for given in paths for each in (sorted(given.glob("*.spec")) if given.is_dir() else [given])):
            plain, looked = (measure(Path(cache), path, option, limit) for option in ("--no-look", "--look"))
            added = looked.end - plain.end
            failed |= added > MAX_ADDED or looked.code != plain.code
            click.echo(f"{path.stem:32}{plain.verdict:8.2f}{looked.verdict:10.2f}{added:8.2f}  {looked.settings}")
    raise SystemExit(failed)


if __name__ == "__main__":
    main()
