"""`python -m bench.breadth [WORD…] --tlc JAR`: each job whose name has one of the words, in two sizes.

Each run has a new directory and an empty cache, and uses the installation of this Python. The ratios are the CPU time
of TLC, SANY or `pcal` over Quorate's. The growth is that of Quorate's time and memory at ten times the size.
"""

import os
import shlex
import sys
from collections.abc import Sequence
from pathlib import Path
from tempfile import TemporaryDirectory

import click

from bench.breadth.jobs import JOBS, Job
from bench.measure import Failed, Finished, jars_option, run, time_limit
from bench.tlc import java_start

_HEAD = "| job | seconds | at ten times | growth | of memory | ratio | at ten times |\n|---|--:|--:|--:|--:|--:|--:|"


def measure(job: Job, size: int, command: str, limit: float) -> Finished:
    """Run a line of the shell on the files of the job. Raises Failed if its exit code is not that of the job."""
    with TemporaryDirectory() as home, TemporaryDirectory() as caches:
        for name, text in job.files(size).items():
            Path(home, name).write_text(text, encoding="utf-8")

        def shell(line: str, cache: str, code: int) -> Finished:
            path = os.pathsep.join([str(Path(sys.executable).parent), os.environ["PATH"]])
            start = ["timeout", str(limit), "env", f"PATH={path}", f"QUORATE_CACHE={caches}/{cache}"]
            return run([*start, "sh", "-ec", line.replace("{size}", str(size))], Path(home), [code])

        shell(job.setup, "setup", 0)
        return shell(command, "job", job.exit_code)


def measure_row(job: Job, jars: Sequence[Path], limit: float) -> str:
    sizes = (job.size, 10 * job.size)
    usual, large = (measure(job, size, job.command, limit) for size in sizes)
    cells = [
        f"{usual.cpu:.2f}",
        f"{large.cpu:.2f}",
        f"{large.cpu / usual.cpu:.1f}",
        f"{large.memory / usual.memory:.1f}",
    ]
    if not (jars and job.peer):
        return " | ".join([*cells, "", ""])
    peer = f'java() {{ {shlex.join(java_start(jars, Path()))} "$@"; }}; {job.peer}'
    ratios = [measure(job, size, peer, limit).cpu / ours.cpu for size, ours in zip(sizes, (usual, large), strict=True)]
    return " | ".join([*cells, *(f"{each:.1f}" for each in ratios)])


@click.command(help=__doc__)
@click.argument("words", nargs=-1)
@jars_option(required=False)
@time_limit(120)
def main(words: Sequence[str], jars: Sequence[Path], limit: float) -> None:
    click.echo(_HEAD)
    has_failed = False
    for job in JOBS:
        if not words or any(word in job.name for word in words):
            try:
                click.echo(f"| {job.name} | {measure_row(job, jars, limit)} |")
            except Failed as error:
                click.echo(f"{job.name}: {error}", err=True)
                has_failed = True
    if has_failed:
        raise click.ClickException("some jobs were not measured")


if __name__ == "__main__":
    main()
