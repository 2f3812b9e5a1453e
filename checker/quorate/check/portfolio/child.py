"""The child process of an `Attempt`. Its argument is the file with the question, in a directory of its own."""

from __future__ import annotations

import ctypes
import os
import pickle
import select
import shutil
import signal
import sys
import tempfile
import threading
from pathlib import Path

from quorate.check.portfolio.attempt import NoVerdict, Pulse
from quorate.native.build import BuildError
from quorate.search.engine import Unavailable
from quorate.search.progress import Progress
from quorate.source import SpecError
from quorate.support import processes
from quorate.support.budget import STOPS
from quorate.support.lost_interrupts import repeat_lost_interrupts
from quorate.support.machine import memory_used
from quorate.verdict import Verdict

_EVERY = 0.05  # seconds between two pulses
_PR_SET_PDEATHSIG = 1


class _Work:
    """Answers the question in a thread that gets signals, while another one talks to the parent."""

    def __init__(self, file: Path) -> None:
        self.file = file
        self.progress: Progress | None = None
        self.end: Verdict | NoVerdict | None = None

    def answer(self) -> Verdict | NoVerdict:
        try:
            signal.signal(signal.SIGINT, signal.default_int_handler)  # shells disable it for background jobs
            verdict: Verdict = pickle.loads(self.file.read_bytes()).answer(self._note)
        except (SpecError, Unavailable) as error:  # the plain search reports the errors of the spec
            return NoVerdict(_build_failure(error))
        except STOPS:
            return NoVerdict()
        except Exception as error:
            return NoVerdict(f"{type(error).__name__}: {error}".partition("\n")[0])
        finally:
            signal.signal(signal.SIGINT, signal.SIG_IGN)
        return verdict

    def _note(self, now: Progress) -> None:
        self.progress = now

    def _pulse(self) -> Pulse:
        return Pulse(memory_used(), self.progress)

    def talk(self) -> None:
        """Send pulses and then the end. Afterwards, or if the parent is gone, end the whole group."""
        try:
            while self.end is None and not select.select([sys.stdin], [], [], _EVERY)[0]:
                _send(self._pulse())
            if self.end is not None:
                _send(self._pulse())
                _send(self.end)
        finally:
            shutil.rmtree(self.file.parent, ignore_errors=True)
            os.killpg(os.getpid(), signal.SIGKILL)


def _build_failure(error: BaseException | None) -> str:
    """The failure of the C compiler that has led to an error, if any. Otherwise the engine does not apply."""
    while error is not None and not isinstance(error, BuildError):
        error = error.__context__
    return "" if error is None else str(error)


def _send(message: Pulse | Verdict | NoVerdict) -> None:
    sys.stdout.buffer.write(pickle.dumps(message))
    sys.stdout.buffer.flush()


def _wake_without_parent() -> None:
    """If the parent is killed, this process may be suspended. It must then go on, to end and delete its files."""
    signal.signal(signal.SIGHUP, signal.SIG_IGN)  # the system sends this and SIGCONT, but not in every container
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(_PR_SET_PDEATHSIG, signal.SIGCONT)


def main(file: Path) -> None:
    _wake_without_parent()
    processes.collect_garbage_rarely()
    repeat_lost_interrupts()
    processes.keep_children_in_group()
    tempfile.tempdir = os.environ["TMPDIR"] = str(file.parent)  # so the parent can delete all files
    work = _Work(file)
    threading.Thread(target=work.talk).start()
    end: Verdict | NoVerdict = NoVerdict()
    try:
        end = work.answer()
    finally:
        work.end = end


if __name__ == "__main__":
    main(Path(sys.argv[1]))
