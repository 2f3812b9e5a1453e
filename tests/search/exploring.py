"""Helpers for tests of exploration: specs from text, and their verdicts."""

from textwrap import dedent
from typing import Any

from quorate.check import engines
from quorate.interpret.instance import default_instance, instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.language.ir import InstanceDecl, Spec
from quorate.language.load import load_source
from quorate.language.passes.pipelines import prepare_for_instance
from quorate.search.check import check
from quorate.search.engine import Engine
from quorate.search.interpreted.reference import INTERPRETER
from quorate.search.options import Options
from quorate.source import Source, SpecError
from quorate.verdict import PropertyResult, Verdict


def spec_of(text: str) -> Spec:
    """The typed form of a spec. The text may be indented, and gets the header `spec T`."""
    return load_source(Source("t.spec", "spec T\n" + dedent(text))).spec


def first(spec: Spec) -> InstanceDecl:
    return spec.instances[0] if spec.instances else default_instance(spec)


def interpreter_of(text: str) -> Interpreter:
    """An interpreter for the first instance of a spec."""
    spec = spec_of(text)
    return Interpreter(instantiate(prepare_for_instance(spec, first(spec)), first(spec)))


def verdict_of(text: str, engine: Engine = INTERPRETER, **options: Any) -> Verdict:
    """The verdict on the first instance of a spec."""
    spec = spec_of(text)
    return check(spec, first(spec), Options(**options), engine=engine)


def codes_of(text: str) -> list[str]:
    """The codes of the errors that the exploration of a spec raises."""
    try:
        verdict_of(text)
    except SpecError as error:
        return [diagnostic.code for diagnostic in error.diagnostics]
    return []


def result(verdict: Verdict, name: str) -> PropertyResult:
    return next(p for p in verdict.properties if p.name == name)


def engine_named(name: str) -> Engine:
    """The engine for `--engine`, or one of the two forms of the plain search in C: `native` code or the `evaluator`."""
    return engines.EVALUATOR if name == "evaluator" else engines.engine("plain" if name == "native" else name)
