"""`python -m bench.planted_bugs [BUG...]`: how soon `quorate test` finds each bug that is planted in PySyncObj.

It first tests the correct library with `--seeds`, which must give no false alarm. Then it tests each bug with the
default seeds on one core, without shrinking. The last column is what shrinking adds, in seeds of the correct library.
"""

import json
import sys
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, NamedTuple

import click

from bench.measure import run_capped, time_limit
from bench.planted_bugs.bugs import BUGS, Bug, install_library
from case_studies.pysyncobj.__main__ import SPEC

HERE = Path(__file__).parent
MAX_SHRINK_SECONDS = 600


class Tested(NamedTuple):
    """The JSON of a test's verdict, which is empty if the test was killed, and the CPU seconds of all its processes."""

    verdict: dict[str, Any]
    cpu: float


def run_test(bug: Bug | None, limit: float, *options: str) -> Tested:
    """Test the library with a bug or without, for at most `limit` CPU seconds."""
    with TemporaryDirectory() as temporary:
        install_library(bug, Path(temporary))
        result = Path(temporary, "result.json")
        command = [sys.executable, "-m", "quorate", "test", str(SPEC), "--set", "always_truncates=false"]
        command += ["--workload", "lin-kv", "--glue", str(HERE / "glue.py"), "--map", str(HERE / "hidden.toml")]
        command += ["--jobs", "1", "--out", f"{temporary}/failure", f"--json={result}", *options]
        node = ["env", f"PYTHONPATH={temporary}", sys.executable, str(HERE / "node.py")]
        output, cpu, code = run_capped([*command, "--", *node], limit)
        if cpu > limit:
            return Tested({}, cpu)
        if code not in (0, 1, 4):
            raise click.ClickException(f"`quorate test` ended with code {code}:\n{output}")
        return Tested(json.loads(result.read_text(encoding="utf-8")), cpu)


def measure_shrinking(bug: Bug, seed: int) -> float:
    """Return the CPU seconds that shrinking adds to the test of one failing seed."""
    alone = ("--seed", str(seed), "--seeds", "1")
    shrunk = run_test(bug, MAX_SHRINK_SECONDS, *alone)
    return shrunk.cpu - run_test(bug, MAX_SHRINK_SECONDS, *alone, "--shrink", "0").cpu


@click.command(help=__doc__)
@click.argument("names", metavar="[BUG]...", nargs=-1, type=click.Choice(list(BUGS)))
@click.option("--seeds", type=click.IntRange(1), default=200, show_default=True, help="For the correct library.")
@time_limit(120)
def main(names: tuple[str, ...], seeds: int, limit: float) -> None:
    correct = run_test(None, float("inf"), "--seeds", str(seeds), "--shrink", "0")
    if correct.verdict["outcome"] == "violated":
        raise click.ClickException(f"the correct library fails with seed {correct.verdict['run']['seed']}")
    seed_seconds = correct.cpu / seeds
    undecided = correct.verdict["reason"] or "all are decided"
    click.echo(f"correct: no false alarm in {seeds} seeds of {seed_seconds:.1f} CPU s; {undecided}")
    click.echo(f"{'bug':28}{'seed':>7}{'CPU s':>7}{'shrinking':>11}")
    found = 0
    for name in names or BUGS:
        verdict, cpu = run_test(BUGS[name], limit, "--shrink", "0")
        if verdict.get("outcome") == "violated":
            found += 1
            seed = verdict["run"]["seed"]
            click.echo(f"{name:28}{seed:>7}{cpu:>7.0f}{measure_shrinking(BUGS[name], seed) / seed_seconds:>11.1f}")
        else:
            click.echo(f"{name:28}{'missed':>7}{cpu:>7.0f}")
    click.echo(f"found {found} of {len(names or BUGS)}, each within {limit:g} CPU s")


if __name__ == "__main__":
    main()
