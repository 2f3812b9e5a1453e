"""Writes small models, and checks them as the command does."""

import re
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

import pytest
from quorate.check.instance import check_instance
from quorate.language.ir import InstanceDecl, Spec
from quorate.search.liveness.vacuity import NO_FAIR_RUN
from quorate.search.options import Options
from quorate.tla.direct.check import DirectCheck
from quorate.tla.importing.comparison import TranslationMismatch
from quorate.tla.importing.importer import Import
from quorate.tla.importing.verdict_mapping import VerdictMapper
from quorate.tla.request import ForImport, Request
from quorate.verdict import Assurance, Status, Verdict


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


def run_search(module: Import, search: Callable[[Spec, InstanceDecl], Verdict]) -> Verdict:
    """Search the translation, as an oracle for what proofs rely on. Repeat that if a guess was wrong.

    The verdict has the module's words, and the reference has replayed each of its violations.
    """
    while True:
        with module._errors_in_module():
            verdict = search(module.loaded.spec, module.loaded.spec.instances[0])
        with module._explaining_failures():
            try:
                return _confirmed(module.runs, verdict)
            except TranslationMismatch as mismatch:
                module._correct_guess(mismatch)
                module._write_until_agreement()


def _confirmed(runs: VerdictMapper, verdict: Verdict) -> Verdict:
    results = [runs.confirm_violation(each) if each.status is Status.VIOLATED else each for each in verdict.properties]
    doubts = [new.message for old, new in zip(verdict.properties, results, strict=True) if new.status is not old.status]
    verdict = replace(verdict, properties=tuple(map(runs.with_module_name, results)))
    if doubts and not verdict.violations:
        verdict = replace(verdict, assurance=Assurance.INCONCLUSIVE, reason=doubts[0])
    undecided = {each.message for each in verdict.properties if each.status is Status.UNKNOWN}
    if undecided == {NO_FAIR_RUN} and not (runs.translation.has_temporal_assumptions or verdict.violations):
        # Each `assuming` is then the premise of a property, which holds if no run has it.
        results = [replace(x, status=Status.HOLDS) if x.message == NO_FAIR_RUN else x for x in verdict.properties]
        verdict = replace(verdict, properties=tuple(results), assurance=Assurance.EXHAUSTIVE, reason="")
    return runs.rename_part(verdict)


def verdict_of(path: str, engine: str = "auto", **request: object) -> Verdict:
    """The verdict of a search of the spec that `quorate import` writes."""
    module = Import(Request(path, purpose=ForImport(), **request))
    options = Options(symmetry=module.module.model.config.symmetry is not None, threads=1)
    return run_search(module, lambda spec, decl: check_instance(spec, decl, options, None, engine=engine))


def remove_compiler(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let the reference evaluator run all searches of modules, as it does without compiled code."""
    monkeypatch.setattr("quorate.tla.direct.check.find_compiler_fault", lambda _: "there is no C compiler")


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
