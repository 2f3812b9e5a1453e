"""Models of TLA+ with manifests as in tlaplus/Examples, and the answers of Quorate and of TLC for them."""

import json
import re
import shutil
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from enum import Enum
from pathlib import Path
from typing import Any

from quorate.tla.errors import Undefined
from quorate.tla.read.configuration import Configuration, parse_configuration
from quorate.tla.read.lexical import read_source

from bench.cases import ROOT
from bench.measure import python, run
from bench.tlc import tlc_start

MAX_STATES = 1_000_000
_ALL_CODES = range(-64, 256)
_TIMED_OUT = 124

WARM_UP = """from quorate.native import build, kernels
from quorate.tla.direct.encoding.image import SOURCE
from quorate.tla.direct.evaluator.interface import Kernel
for file, macros in (each.value for each in Kernel):
    with kernels.private_library(kernels.include_line(SOURCE), macros, "-O2", file, build.UNLIMITED):
        pass"""
"""Compiles the evaluator of modules, which happens once for each installation."""


class Result(Enum):
    """How a check ends. The first four values are those of the manifests."""

    SUCCESS = "success"
    SAFETY = "safety failure"
    LIVENESS = "liveness failure"
    DEADLOCK = "deadlock failure"
    ERROR = "evaluation error"
    REFUSED = "refused"
    UNKNOWN = "unknown"
    CRASHED = "crashed"


VIOLATIONS = (Result.SAFETY, Result.LIVENESS, Result.DEADLOCK)
_TLC_CODES = {
    0: Result.SUCCESS,
    11: Result.DEADLOCK,
    12: Result.SAFETY,
    13: Result.LIVENESS,
    **dict.fromkeys((10, 14, 75, 76, 77), Result.ERROR),
}


@dataclass(frozen=True)
class Answer:
    """The result of a check. `states` is None if no search has counted them all; `code` is that of a refusal."""

    result: Result
    states: int | None = None
    symmetric: bool = False
    cpu: float = 0.0
    code: str = ""
    message: str = ""


@dataclass(frozen=True)
class Model:
    """A module and a configuration, with paths relative to `home`, and the answer that TLC gives."""

    home: Path
    module: Path
    config: Path
    expected: Answer

    @property
    def name(self) -> str:
        return (self.home.name / self.config.with_suffix("")).as_posix()

    def configuration(self) -> Configuration:
        return parse_configuration(read_source(str(self.home / self.config)), {})

    @contextmanager
    def copied(self) -> Iterator[Model]:
        with tempfile.TemporaryDirectory() as scratch:
            yield replace(self, home=shutil.copytree(self.home, Path(scratch) / self.home.name))

    @contextmanager
    def without_symmetry(self) -> Iterator[Model]:
        with self.copied() as copy:
            (copy.home / copy.config).write_text(re.sub(r"\bSYMMETRY\s+\w+", "", self.configuration().code), "utf-8")
            yield copy


def models(directory: Path) -> Iterator[Model]:
    """The exhaustive models below a directory that have a violation, or from one to `MAX_STATES` states."""
    results = {each.value: each for each in (Result.SUCCESS, *VIOLATIONS)}
    for manifest in sorted(directory.rglob("manifest.json")):
        home = manifest.parent
        for module in json.loads(manifest.read_text(encoding="utf-8")).get("modules", ()):
            for model in module.get("models", ()):
                result, states = results.get(model["result"]), model.get("distinctStates")
                if model["mode"] != "exhaustive search" or result is None or states == 0:
                    continue
                if result in VIOLATIONS or (states is not None and states <= MAX_STATES):
                    yield Model(home, _below(home, module["path"]), _below(home, model["path"]), Answer(result, states))


def _below(home: Path, path: str) -> Path:
    """A path of a manifest, which starts in a directory above the manifest, as a path from `home`."""
    places = (base / path for base in (*home.parents, home))
    return next((each.relative_to(home) for each in places if each.is_relative_to(home)), Path(path))


def quorate_answer(model: Model, warm: Path, limit: float, options: Sequence[str] = ()) -> Answer:
    """One `quorate check` on one core, with a copy of the cache `warm`."""
    with tempfile.TemporaryDirectory() as scratch:
        start, report = python(ROOT, shutil.copytree(warm, Path(scratch) / "cache")), Path(scratch) / "verdict.json"
        check = ["check", str(model.home / model.module), "--config", str(model.home / model.config), *options]
        limits = ["--jobs=1", f"--time-limit={limit:g}", f"--json={report}"]
        # The time limit is for each search, so it would not stop an import that hangs.
        done = run(
            ["timeout", "-k9", f"{2 * limit + 10:g}", *start, "-m", "quorate", *check, *limits], None, _ALL_CODES
        )
        if done.code in (_TIMED_OUT, -9):
            return Answer(Result.UNKNOWN, cpu=done.cpu, message="stopped")
        if done.code == 3 or not report.is_file():
            return Answer(Result.CRASHED, cpu=done.cpu, message=" ".join(done.output.split())[-200:])
        return replace(answer_of(json.loads(report.read_text(encoding="utf-8"))), cpu=done.cpu)


def answer_of(document: dict[str, Any]) -> Answer:
    """The answer in a document of `quorate check --json` for one instance."""
    for error in (each for each in document["diagnostics"] if each["severity"] == "error"):
        result = Result.ERROR if error["code"] == Undefined.code else Result.REFUSED
        return Answer(result, code=error["code"], message=error["message"])
    if not document["verdicts"]:
        result = Result.REFUSED if document["exit_code"] == 2 else Result.UNKNOWN
        return Answer(result, message="; ".join(each["message"] for each in document["results"]))
    (verdict,) = document["verdicts"]
    for failed in (each for each in verdict["properties"] if each["status"] == "violated"):
        endless = (failed["trace"] or {}).get("loop_from") is not None
        kinds = {"deadlock": Result.DEADLOCK, "undefined": Result.ERROR, "range": Result.UNKNOWN}
        return Answer(kinds.get(failed["kind"], Result.LIVENESS if endless else Result.SAFETY), message=failed["name"])
    undecided = [each["name"] for each in verdict["properties"] if each["status"] == "unknown"]
    if document["exit_code"] not in (0, 5) or verdict["assurance"] != "exhaustive" or undecided:
        return Answer(Result.UNKNOWN, message=verdict["reason"] or ", ".join(undecided))
    plain = (each for each in verdict.get("contributions", ()) if each["engine"] == verdict["engine"])
    census = next(plain, verdict)["census"]  # a later search can be without the view, which TLC always uses
    return Answer(Result.SUCCESS, None if census.get("reduced") else census["states"], bool(census["symmetry"]))


def tlc_answer(model: Model, jars: Sequence[Path], limit: float) -> Answer:
    """All of TLC, in a copy of the model's directory. The result is unknown if it cannot parse or finish the model."""
    with model.copied() as copy:
        tlc, module = tlc_start(jars, copy.home, ["-Dtlc2.tool.impl.Tool.cdot=true"]), copy.home / copy.module
        command = ["timeout", "-k9", f"{limit:g}", *tlc, "-config", str(copy.home / copy.config), module.stem]
        done = run(command, module.parent, _ALL_CODES)
    result = _TLC_CODES.get(done.code, Result.UNKNOWN)
    counts = re.findall(r"(\d+) distinct states found", done.output.replace(",", ""))
    return Answer(result, int(counts[-1]) if counts and result is Result.SUCCESS else None, cpu=done.cpu)
