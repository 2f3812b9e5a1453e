"""Writes small models, and checks them as the command does."""

import re
from pathlib import Path
from typing import NamedTuple

import pytest
from quorate.check.instance import check_instance
from quorate.search.options import Options
from quorate.tla.direct.check import DirectCheck
from quorate.tla.importing.importer import Import
from quorate.tla.request import Request
from quorate.verdict import Assurance, Verdict


class Model(NamedTuple):
    name: str
    result: str
    text: str


def models(name: str = "constructs.txt") -> list[Model]:
    parts = re.split(r"(?m)^== (\w+): (.*)\n", (Path(__file__).parent / name).read_text())[1:]
    return [Model(*parts[i : i + 3]) for i in range(0, len(parts), 3)]


def written(directory: Path, text: str) -> str:
    """The path of the module `Main`. The text has the form of a model in `constructs.txt`."""
    config = " ".join(re.findall(r"(?m)^-- (.*)", text))
    config += "" if "SPECIFICATION" in config else " INIT Init NEXT Next"
    (directory / "Main.cfg").write_text(config + ("\n" if "CHECK_DEADLOCK" in config else " CHECK_DEADLOCK FALSE\n"))
    main, *others = re.split(r"(?m)^\+\+ (\w+)\n", re.sub(r"(?m)^-- .*\n?", "", text))
    main = main if main.startswith("EXTENDS") else "EXTENDS Integers, Sequences, FiniteSets, TLC\n" + main
    for name, body in [("Main", main), *zip(others[::2], others[1::2], strict=True)]:
        (directory / f"{name}.tla").write_text(f"---- MODULE {name} ----\n{body.rstrip()}\n====\n", encoding="utf-8")
    return str(directory / "Main.tla")


def verdict_of(path: str, engine: str = "auto", **request: object) -> Verdict:
    module = Import(Request(path, **request))
    options = Options(symmetry=module._model.config.symmetry is not None, threads=1)
    return module.run_search(
        lambda spec, decl: check_instance(spec, decl, module.search_options(options), None, engine=engine)
    )


def force_translation(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let all searches of modules use the translation, as they do without a C compiler."""
    monkeypatch.setattr("quorate.check.modules.find_compiler_fault", lambda _: "there is no C compiler")


def direct_verdict_of(path: str, options: Options | None = None, **request: object) -> Verdict:
    """The verdict without a translation."""
    return DirectCheck(Request(path, **request)).check(options or Options(threads=1))


def was_repeated(verdict: Verdict) -> bool:
    """Whether a tie under a declared symmetry has caused a search without it."""
    return any("repeated without symmetry" in note for note in verdict.notes) and not verdict.census.symmetry


def result_of(verdict: Verdict) -> str:
    """As in `constructs.txt`."""
    if verdict.violations:
        first = verdict.violations[0]
        return "error" if first.is_error else first.kind if first.kind == "deadlock" else "violated"
    if any(each.is_error and each.trace for each in verdict.properties):
        return "perhaps an error"
    return str(verdict.census.states) if verdict.assurance is Assurance.EXHAUSTIVE else verdict.reason


def without_usual_remarks(text: str) -> str:
    """Return the last line of a proof without the remarks that each module with a counter gets."""
    for remark in ("32-bit overflow", "errors in unused values"):
        text = re.sub(rf"(?:; not covered:|,) {remark}(?!,)|{remark}, ", "", text)
    return text
