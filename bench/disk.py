"""`python -m bench.disk DIR`: compares searches on disk and in memory, for docs/performance.md. Linux only.

Each row is one whole `quorate check` with one thread and compiled code from the cache. Memory is the peak of the
private memory of the process, which includes Python. Twenty times a second, all files are written and removed from the
page cache. The CPU time for this is added to that of the search.
"""

import json
import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import click

SPECS = Path(__file__).parent.parent / "specs"
MIB = 1 << 20


@dataclass(frozen=True)
class Measured:
    """A verdict as JSON, CPU seconds, the peaks of memory and of disk space, and the bytes read from the device."""

    verdict: dict[str, Any]
    cpu: float
    memory: int
    disk: int
    read: int


def commit_states(managers: int) -> int:
    """The number of states of two-phase commit.

    Before the decision, a manager is working, has given up, or has prepared and was heard or not. After an abort, the
    last two can also have aborted. After a commit, a manager is prepared or committed.
    """
    return 4**managers + 6**managers + 2**managers


def case(name: str) -> tuple[list[str], int]:
    """The arguments of `quorate check` and the number of states, for `raft` or a number of resource managers."""
    if name == "raft":
        return [str(SPECS / "raft.spec"), "-i", "three_servers_at_length"], 22_461_344
    size = ["-i", "three", "--set", f"ResourceManager={name}", "--no-symmetry"]
    return [str(SPECS / "two_phase_commit.spec"), *size], commit_states(int(name))


def private_memory(process: int) -> int:
    match = re.search(r"RssAnon:\s*(\d+)", Path(f"/proc/{process}/status").read_text())
    return int(match[1]) * 1024 if match else 0


def evict(directory: str) -> int:
    """Remove the files of a directory from the page cache. Returns their size."""
    size = 0
    for entry in os.scandir(directory):
        with suppress(FileNotFoundError), open(entry, "rb", buffering=0) as file:
            # This starts to write the changed pages, and the next call removes them.
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
            size += os.fstat(file.fileno()).st_size
    return size


def measure(arguments: Sequence[str], parent: Path, limit: str | None) -> Measured:
    """Run one search, on disk if there is a limit on memory."""
    with tempfile.TemporaryDirectory(dir=parent) as directory, tempfile.TemporaryFile() as output:
        options = ["--disk", directory, "--memory", limit] if limit else []
        command = [sys.executable, "-m", "quorate", "check", *arguments, "--jobs", "1", "--json", *options]
        child, memory, disk, evicting = subprocess.Popen(command, stdout=output), 0, 0, 0.0
        while not (ended := os.wait4(child.pid, os.WNOHANG))[0]:
            memory, before = max(memory, private_memory(child.pid)), time.process_time()
            disk = max(disk, evict(directory))
            evicting += time.process_time() - before
            time.sleep(0.05)
        child.returncode, usage = os.waitstatus_to_exitcode(ended[1]), ended[2]
        if child.returncode != 0:
            raise click.ClickException(f"`quorate check` ended with code {child.returncode}")
        output.seek(0)
        verdict = json.load(output)["verdicts"][0]
    return Measured(verdict, usage.ru_utime + usage.ru_stime + evicting, memory, disk, usage.ru_inblock * 512)


def row(label: str, found: Measured, base: Measured, states: int) -> str:
    """A line of the table. The search must have all states, and the same counts and traces as `base`."""
    same = all(found.verdict[key] == base.verdict[key] for key in ("census", "properties"))
    if not same or found.verdict["census"]["states"] != states:
        raise click.ClickException(f"{label}: the result is wrong")
    memory = f"{found.memory / MIB:,.0f} | {found.memory / base.memory:.2f}"
    cpu = f"{found.cpu:.1f} | {found.cpu / base.cpu:.2f}"
    return f"| {label} | {states:,} | {memory} | {cpu} | {found.disk / MIB:,.0f} | {found.read / MIB:,.0f} |"


@click.command(help=__doc__)
@click.argument("directory", type=click.Path(exists=True, file_okay=False, path_type=Path))
@click.option(
    "--case", "names", multiple=True, default=("raft", "10"), help="`raft`, or a number of resource managers."
)
@click.option("--memory", help="Search only on disk, with this limit.")
def main(directory: Path, names: Sequence[str], memory: str | None) -> None:
    click.echo("| search | states | memory MiB | ratio | CPU s | ratio | disk MiB | read MiB |\n|---|" + "--:|" * 7)
    for name in names:
        arguments, states = case(name)
        with tempfile.TemporaryDirectory(dir=directory) as scratch:  # compiles the optimised code
            warm = ["--disk", scratch, "--memory", "1M", "--time-limit", "10", "--jobs", "1"]
            subprocess.run([sys.executable, "-m", "quorate", "check", *arguments, *warm], capture_output=True)
        base = measure(arguments, directory, memory)
        click.echo(row(f"{name}, " + (f"`--memory {memory}`" if memory else "in memory"), base, base, states))
        for fraction in () if memory else (4, 10):
            limit = f"{base.memory // fraction // MIB}M"
            click.echo(row(f"{name}, `--memory {limit}`", measure(arguments, directory, limit), base, states))


if __name__ == "__main__":
    main()
