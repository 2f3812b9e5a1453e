"""Answers of TLC, SANY and `pcal`, which are recorded in `tlc_answers/` so that tests can use them without Java.

A test with the fixture `oracle` has two cases. The case `recorded` reads the answers. The case `live` has the marker
`tlc`: it runs the tool, and compares its answers with the recorded ones, or records them with `--update-golden`.

Each test function has one file. Its first line has the pinned commits. Each other line has the digest of an input, and
then the answer as JSON.
"""

import json
import re
import tomllib
from collections.abc import Callable
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from quorate.support.digests import digest

from tests.export.tlc import needs_tlc, run_java, run_tlc

ANSWERS = Path(__file__).parent / "tlc_answers"
_PINNED = tomllib.loads((ANSWERS / "pinned.toml").read_text(encoding="utf-8"))
_HEADER = "# " + ", ".join(f"{repository} {commit[:9]}" for repository, commit in _PINNED.items())


def _read_answers(file: Path) -> dict[str, str]:
    """Return the JSON for each digest. Answers of other commits than the pinned ones do not count."""
    header, *lines = file.read_text(encoding="utf-8").splitlines() if file.exists() else [""]
    return dict(line.split(" ", 1) for line in lines) if header == _HEADER else {}


_recorded_answers = cache(_read_answers)


def _record(file: Path, key: str, text: str) -> None:
    import fcntl  # like the tools, which need a network namespace, this runs only on Linux

    with (ANSWERS / "pinned.toml").open() as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        lines = sorted(map(" ".join, (_read_answers(file) | {key: text}).items()))
        file.write_text("\n".join([_HEADER, *lines, ""]), encoding="utf-8")
    _recorded_answers.cache_clear()


class Oracle:
    """Gives one test the answers of the tools."""

    def __init__(self, file: Path, test: str, *, is_live: bool, records: bool) -> None:
        self._file, self._is_live, self._records = file, is_live, records
        self._advice = f"record it with the jars (see CONTRIBUTING.md): pytest -m tlc --update-golden {test}"

    def ask(self, question: str, run: Callable[[], object]) -> Any:
        """Return what `run` gets from a tool, as JSON reads it. `question` must have the whole input of the tool."""
        key = digest(question)[:12]
        if self._is_live:
            text = json.dumps(run())
            if self._records:
                _record(self._file, key, text)
        recorded = _recorded_answers(self._file).get(key)
        if recorded is None:
            pytest.fail(f"no answer is recorded for this input; {self._advice}")
        if self._is_live and text != recorded:
            pytest.fail(f"the tool answers {text}, not {recorded}; {self._advice}")
        return json.loads(recorded)

    def tlc(self, path: str | Path, read: Callable[[str], object], *, writes_traces: bool = False) -> Any:
        """Return what `read` finds in the output of TLC for a module and its configuration."""
        question = f"TLC {writes_traces} {_model_text(Path(path))}"
        return self.ask(question, lambda: read(run_tlc(Path(path), writes_traces=writes_traces)))

    def is_refused_by_sany(self, path: str | Path) -> bool:
        """Whether SANY finds an error in the syntax, the names or the levels of a module."""
        root = Path(path)

        def run() -> str:
            output = run_java(root.parent, "tla2sany.SANY", root.name)
            if "***Parse Error***" in output:
                return "parse error"
            assert f"Semantic processing of module {root.stem}" in output, output
            return "semantic error" if "*** Errors" in output else "accepted"

        return bool(self.ask(f"SANY {_model_text(root)}", run) != "accepted")


def _model_text(root: Path) -> str:
    """Return the name of a module, and the modules and configurations beside it, except those that TLC writes."""
    files = sorted(x for x in root.parent.iterdir() if x.suffix in (".tla", ".cfg") and "_TTrace_" not in x.name)
    return "\n".join([root.name, *(f"{file.name}\n{file.read_text(encoding='utf-8')}" for file in files)])


@pytest.fixture(params=["recorded", pytest.param("live", marks=[pytest.mark.tlc, needs_tlc])])
def oracle(request: pytest.FixtureRequest) -> Oracle:
    file = ANSWERS / f"{request.node.originalname.removeprefix('test_')}.txt"
    test = re.sub(r"(?s)\[.*", "", request.node.nodeid)
    return Oracle(file, test, is_live=request.param == "live", records=request.config.getoption("--update-golden"))
