"""Runs of one command, each in a fork of a process that already has its imports.

That process never reads a spec, so no run sees the state of another one.

Files are polled without watchfiles, because the same loop waits for the run, and compares each file with the version
that the run has read.

The imports are most of a small check's time. It watches the files that a run has passed to `files.open_stored`.
"""

import gc
import importlib
import json
import os
import signal
import sys
import tempfile
import time
from collections.abc import Iterable, Sequence
from contextlib import suppress
from pathlib import Path
from typing import NoReturn

from quorate import files
from quorate.cli import run
from quorate.cli.exit_codes import Exit
from quorate.cli.interrupts import Interrupts
from quorate.language.syntax.parser import all_keywords
from quorate.source import SUFFIXES
from quorate.support import machine, processes
from quorate.support.budget import Budget
from quorate.support.frozen import compile_methods

_POLL = 0.01  # seconds
_GRACE = 0.5  # seconds in which a cancelled run can end by itself
_ABSENCE = 0.5  # seconds for which an editor may move a file away
_SUFFIXES = (*SUFFIXES, ".tla", ".cfg", ".toml")
_PRELOADED_PACKAGES = (
    "quorate",
    "lark",
    "rich",
    "tree_sitter",
    "tree_sitter_tlaplus",
    "jinja2",
    *sys.stdlib_module_names,
)


def version_of(path: str) -> str:
    """It changes with each save of a file, and with the names of the inputs in a directory. It is empty for no file."""
    with suppress(OSError, ValueError):
        if os.path.isdir(path):
            return repr(sorted(each for each in os.listdir(path) if each.endswith(_SUFFIXES) and each[0] != "."))
        if os.path.isfile(path):
            found = os.stat(path)
            return f"{found.st_ino} {found.st_size} {found.st_mtime_ns} {found.st_ctime_ns}"
    return ""


def _has_content(path: str) -> bool:
    with suppress(OSError):
        return os.path.getsize(path) > 0
    return False


class Rerun:
    """One run. Its temporary files stay until it is closed, because a message can name one."""

    def __init__(self, arguments: Sequence[str]) -> None:
        self._arguments, self._versions = arguments, dict[str, str]()
        self._scratch = tempfile.TemporaryDirectory(prefix="quorate-", ignore_cleanup_errors=True)
        self._reads, self._imports = Path(self._scratch.name, "reads"), Path(self._scratch.name, "imports")
        self._log_offset, self._others = 0, machine.descendants(os.getpid())  # a shell can leave some, such as `tee`
        self._reads.touch()
        self.code: int | None = None
        sys.stdout.flush()
        if (child := os.fork()) == 0:
            self._run_in_child()
        self._child = child

    def _run_in_child(self) -> NoReturn:
        code: int = Exit.INTERNAL
        try:
            interrupts = Interrupts()
            tempfile.tempdir = os.environ["TMPDIR"] = self._scratch.name
            files.observers.append(self._note_read)
            code = run(self._arguments, interrupts.allow)
            interrupts.hold()
            sys.stdout.flush()
            self._imports.write_text(
                " ".join(each for each in sys.modules if each.partition(".")[0] in _PRELOADED_PACKAGES)
            )
        except KeyboardInterrupt:
            code = Exit.INTERRUPTED
        except Exception:
            sys.excepthook(*sys.exc_info())
        finally:
            os._exit(code)

    def _note_read(self, name: str) -> None:
        with self._reads.open("a") as reads:
            reads.write(json.dumps([os.path.abspath(name), version_of(name)]) + "\n")

    def _load_read_log(self) -> None:
        with self._reads.open("rb") as reads:
            reads.seek(self._log_offset)
            for line in (each for each in reads if each.endswith(b"\n")):
                self._log_offset += len(line)
                self._versions.setdefault(*json.loads(line))

    def _has_ended(self) -> bool:
        if self.code is None and (ended := os.waitpid(self._child, os.WNOHANG))[0]:
            self.code = os.waitstatus_to_exitcode(ended[1])
        return self.code is not None

    def _changed_files(self) -> list[str]:
        return [path for path, version in self._versions.items() if version_of(path) != version]

    def ends_before_save(self) -> bool:
        while True:
            has_ended = self._has_ended()
            self._load_read_log()
            if has_ended:
                break
            if self._changed_files():
                return False
            time.sleep(_POLL / 2)
        processes.end_descendants(self._others)
        if self.code == Exit.USAGE:  # the error can be about a file that does not exist yet
            folders = {".", *map(os.path.dirname, self._versions), *filter(os.path.isdir, self._arguments)}
            self._versions |= {each: version_of(each) for each in folders}
        return True

    @property
    def has_inputs(self) -> bool:
        return any(os.path.isfile(each) for each in self._versions)

    def preload_imports(self) -> None:
        with suppress(OSError):
            _import_modules(self._imports.read_text().split())

    def wait_for_save(self) -> str:
        """Waits for one, and returns its file."""
        while not (changed := self._changed_files()):
            time.sleep(_POLL * (1 + len(self._versions) // 100))
        changed = self._changed_files() or changed  # a file can have moved between its test and that of its folder
        absence = Budget(_ABSENCE)
        while not all(map(_has_content, changed)) and not absence.is_late:
            time.sleep(_POLL)
        return changed[0]

    def cancel(self) -> None:
        if not self._has_ended():
            os.kill(self._child, signal.SIGTERM)
            grace = Budget(_GRACE)
            while not self._has_ended() and not grace.is_late:
                time.sleep(_POLL)
        processes.end_descendants(self._others)
        self.code = Exit.INTERRUPTED if self.code is None else self.code

    def close(self) -> None:
        self.cancel()
        self._scratch.cleanup()


def _import_modules(names: Iterable[str]) -> None:
    if new := [each for each in names if each not in sys.modules]:
        for name in new:
            with suppress(ImportError):
                importlib.import_module(name)
        all_keywords()  # loads the tables of the parser
        compile_methods()
        gc.freeze()
