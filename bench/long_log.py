"""`python -m bench.long_log`: measures the CPU time and the memory that `quorate conform` needs for a long Raft log.

A second process writes the log into a pipe. Its time and memory are not counted.
"""

import json
import resource
import subprocess
import sys
import time
from contextlib import suppress
from itertools import islice
from pathlib import Path

import click
from quorate.conform.conformance import ConformanceOptions, conform
from quorate.language.load import load
from quorate.report.text.conform import answer_sentence
from quorate.verdict import Conforms

from bench.raft_log import Json, RaftLog

ROOT = Path(__file__).parent.parent
LEVELS = ("full", "nameless", "ranges", "ids")


def thinned(line: Json, level: str) -> Json:
    """The header or event with only what a log of this level contains; see `docs/conformance.md`."""
    if level == "full":
        return line
    if level == "nameless":
        return {name: value for name, value in line.items() if name != "action" or value == "restart"}
    if "trace" in line:
        return {**line, "complete": [], "nodes": {**line["nodes"], "Value": ["old"]}}
    kept = {name: line[name] for name in ("node", "action", "received") if name in line}
    kept["sent"] = [{name: message[name] for name in ("id", "type", "to")} for message in line.get("sent", ())]
    if level == "ranges":
        kept["args"] = {name: value for name, value in line.get("args", {}).items() if name != "v"}
        kept["set"] = {name: value for name, value in line.get("set", {}).items() if name in ("term", "last", "commit")}
    return kept


def write(events: int, level: str) -> None:
    log = RaftLog()
    print(json.dumps(thinned(log.header, level)))
    sys.stdout.writelines(json.dumps(thinned(event, level)) + "\n" for event in islice(log.events(), events))


def peak_megabytes() -> float:
    """The most memory that this process has used. On Linux, `getrusage` can include the parent process."""
    with suppress(FileNotFoundError):
        return int(Path("/proc/self/status").read_text().split("VmHWM:")[1].split()[0]) * 1024 / 1e6
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1e6


class Meter:
    """Prints a line after each `every` events."""

    def __init__(self, every: int) -> None:
        self._every, self._due, self._began = every, every, time.process_time()

    def __call__(self, done: int, _: int) -> None:
        if done >= self._due:
            self._due += self._every
            self.show(done)

    def show(self, done: int) -> None:
        used = time.process_time() - self._began
        click.echo(f"{done} events, {used:.1f} CPU s, {done / used:.0f} events/s, peak {peak_megabytes():.1f} MB")


@click.command()
@click.option("--events", default=10_000_000, show_default=True, help="The length of the log.")
@click.option("--level", type=click.Choice(LEVELS), default="full", show_default=True, help="The level of detail.")
@click.option("--window", default=ConformanceOptions.window, show_default=True, help="As for `quorate conform`.")
@click.option("--every", default=100_000, show_default=True, help="Print a line after this number of events.")
@click.option("--write", "only_write", is_flag=True, help="Print the log instead of checking it.")
def main(events: int, level: str, window: int, every: int, only_write: bool) -> None:
    """Check a Raft log that starts in the middle. The exit code is 0 if all events conform."""
    if only_write:
        write(events, level)
        return
    spec = load(ROOT / "specs" / "raft.spec").spec
    command = [sys.executable, "-m", "bench.long_log", "--write", f"--events={events}", f"--level={level}"]
    with subprocess.Popen(command, cwd=ROOT, stdout=subprocess.PIPE) as writer:
        assert writer.stdout is not None
        meter = Meter(every)
        try:
            answer = conform(
                spec, [f"/dev/fd/{writer.stdout.fileno()}"], None, ConformanceOptions(window=window), meter
            )
        finally:
            writer.kill()
    meter.show(answer.accepted)
    click.echo(answer_sentence(answer))
    sys.exit(answer.answer is not Conforms.YES or answer.accepted != events)


if __name__ == "__main__":
    main()
