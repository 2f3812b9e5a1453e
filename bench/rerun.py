"""`python -m bench.rerun`: the wait for the lock's answer in a terminal, from a new command and under `rerun`."""

import os
import pty
import signal
import sys
import tempfile
import time
from pathlib import Path
from statistics import median

import click
from quorate.bundle.manual import ManualPage
from quorate.support.machine import descendants, resident_memory

_ANSWER, _WAITING = b"engine plain", b"waiting for a save"


class Terminal:
    def __init__(self, *arguments: str) -> None:
        self.process, self._screen = pty.fork()
        if not self.process:
            os.execv(sys.executable, [sys.executable, "-m", "quorate", *arguments])
        self._unread = b""

    def wait_for(self, text: bytes) -> None:
        while text not in self._unread:
            self._unread += os.read(self._screen, 1 << 16)
        self._unread = self._unread.partition(text)[2]

    def close(self) -> None:
        os.kill(self.process, signal.SIGINT)
        os.waitpid(self.process, 0)
        os.close(self._screen)


def save_lock(spec: Path, version: int) -> float:
    """Returns the time of the save."""
    draft = spec.with_suffix(".new")
    draft.write_text(f"{ManualPage('README.md').file_listing('lock.spec')}# {version}\n")
    draft.rename(spec)
    return time.monotonic()


@click.command()
@click.option("--saves", default=100, show_default=True)
def main(saves: int) -> None:
    with tempfile.TemporaryDirectory() as directory:
        spec, other = Path(directory, "lock.spec"), Path(directory, "other.spec")
        save_lock(spec, -1)
        resident, waits, memory = Terminal("rerun", "check", str(spec)), list[tuple[float, float]](), list[int]()
        resident.wait_for(_WAITING)
        for version in range(saves):
            began = save_lock(other, version)
            (fresh := Terminal("check", str(other))).wait_for(_ANSWER)
            fresh_wait = time.monotonic() - began
            fresh.close()
            began = save_lock(spec, version)
            resident.wait_for(_ANSWER)
            waits.append((fresh_wait, time.monotonic() - began))
            resident.wait_for(_WAITING)
            memory.append(resident_memory(resident.process) >> 10)
        left = len(descendants(resident.process))
        resident.close()
    new, again = (median(each) for each in zip(*waits, strict=True))
    click.echo(f"new command {new:.3f} s, after a save {again:.3f} s, ratio {again / new:.2f}")
    click.echo(f"KiB after the first and the last save: {memory[0]:,}, {memory[-1]:,}; processes left: {left}")


if __name__ == "__main__":
    main()
