"""Child processes of tests: their signals, and whether they have ended."""

import os
import signal
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path


@contextmanager
def interruptible() -> Iterator[None]:
    """Restore the default effect of SIGINT for this process and for children started meanwhile. Shells start background
    jobs with SIGINT ignored, and children inherit this."""
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    try:
        yield
    finally:
        signal.signal(signal.SIGINT, before)


def runs(process: int) -> bool:
    """Whether a process is running. A process that has ended may still be listed."""
    try:
        os.kill(process, 0)
        status = Path(f"/proc/{process}/stat")
        return not status.exists() or status.read_text().rpartition(")")[2].split()[0] != "Z"
    except OSError:
        return False


def ends(process: int, seconds: float = 120) -> bool:
    """Whether a process ends. The time limit only prevents the test from waiting forever."""
    end = time.monotonic() + seconds
    while runs(process) and time.monotonic() < end:
        time.sleep(0.01)
    return not runs(process)
