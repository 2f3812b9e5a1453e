"""The answers to the requests of the page. This module runs in a web worker, and both directions are JSON."""

import json
import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Literal

from quorate.check.checker import Method
from quorate.check.specs import SpecChecker
from quorate.interpret.instance import default_instance
from quorate.language import ir
from quorate.language.load import load_source
from quorate.language.syntax.parser import source_of
from quorate.proof_driver.prover import Observer
from quorate.report.html import page as html
from quorate.report.text import verdicts as text
from quorate.report.text.style import Style, sanitize
from quorate.search.options import Options
from quorate.search.progress import Progress
from quorate.source import Diagnostic, Severity, Source, SpecError
from quorate.support.frozen import frozen
from quorate.support.plurals import count
from quorate.verdict import Verdict

if TYPE_CHECKING:
    from quorate.prove.prove import ProofProgress

MAX_STATES = 200_000
"""The interpreter can need minutes for so many states in a browser."""

_EXPLORE = 10.0  # seconds in which a proof that may fail searches the instances for a violation

_MODULE_HEADER = re.compile(r"^[^\S\n]*-{4,}[^\S\n]*MODULE\b", re.M)

Notify = Callable[[dict[str, Any]], None]


@frozen
class Request:
    """A task for the spec `text` with the file name `name`.

    `files`: the specs that it can extend, by file name. `instance`: the one to check; the first one if the text no
    longer has it. `width`: the characters in a line of the report.
    """

    task: Literal["lint", "check", "prove"]
    name: str
    text: str
    files: Mapping[str, str] = field(default_factory=dict)
    instance: str = ""
    width: int = 100

    def read(self, name: str) -> Source:
        if name not in self.files:
            raise SpecError([Diagnostic("Q0701", f"the playground has no file `{name}`")])
        return _source(name, self.files[name])


def respond(request: str, progress: Callable[[str], None]) -> str:
    """Like `answer`, with JSON texts."""
    return json.dumps(answer(Request(**json.loads(request)), lambda event: progress(json.dumps(event))))


def answer(request: Request, notify: Notify) -> dict[str, Any]:
    """The `marks` for the editor, the outline of a spec without errors, and the result of a check or proof.

    A result has a `line` with its `tone` and a `report` with the colours of a terminal. It can have a `page` of traces.
    """
    if _MODULE_HEADER.search(request.text):
        return _decline_module(request)
    try:
        loaded = load_source(_source(request.name, request.text), read=request.read)
        found = {"marks": _editor_marks(loaded.warnings, request), **_outline(loaded.spec)}
        if request.task == "lint":
            return found
        verdict = (
            _prove(loaded.spec, notify) if request.task == "prove" else _check_instance(loaded.spec, request, notify)
        )
    except SpecError as error:
        return {
            "marks": _editor_marks(error.diagnostics, request),
            "line": f"unknown: the spec has {count(len(error.diagnostics), 'error')}",
            "tone": "bad",
            "report": "\n\n".join(d.render() for d in error.diagnostics),
        }
    return found | _result_fields(verdict, loaded.warnings, request.width)


def _decline_module(request: Request) -> dict[str, Any]:
    """The parser of TLA+ and its evaluator are compiled code, which the page does not have."""
    message, hint = "the playground does not read modules of TLA+", "install Quorate, and run `quorate check NAME.tla`"
    warning = Diagnostic("Q1103", message, hint=hint, severity=Severity.WARNING)
    return {
        "marks": _editor_marks([warning], request),
        "line": f"unknown: {message}",
        "tone": "warn",
        "report": warning.render(),
    }


def _source(name: str, content: str) -> Source:
    return source_of(name, content.encode(errors="replace"))


def _outline(spec: ir.Spec) -> dict[str, Any]:
    return {
        "instances": [decl.name for decl in spec.instances],
        "bases": [source.name for source in spec.bases],
        "hasProof": spec.has_proof,
    }


def _check_instance(spec: ir.Spec, request: Request, notify: Notify) -> Verdict:
    """Explore an instance, even if it expects too many states: a violation can be among the first ones."""
    decls = spec.instances or (default_instance(spec),)
    decl = next((d for d in decls if d.name == request.instance), decls[0])
    large = any(isinstance(e, ir.ExpectStates) and e.count > MAX_STATES for e in decl.expected)
    notify({"instance": decl.name if spec.instances else "", "tooLarge": large})

    def progress(now: Progress) -> None:
        notify({"line": f"{count(now.states, 'state')}, depth {now.depth}"})

    checker = SpecChecker(spec, decl, request.name)
    return checker.check(Options(states=MAX_STATES), progress, Method("interpreter", looks=True)).look_beyond(progress)


@dataclass
class _ProofObserver(Observer):
    notify: Notify

    def on_obligation(self, progress: ProofProgress) -> None:
        self.notify({"line": f"{progress.decided:,} of {count(progress.obligations, 'obligation')}"})


def _prove(spec: ir.Spec, notify: Notify) -> Verdict:
    """Prove a spec. No hunt follows a failure, because that needs a C compiler."""
    from quorate.proof_driver.specs import SpecProver
    from quorate.prove.options import ProofOptions

    return SpecProver(spec).prove(ProofOptions(explore=_EXPLORE, jobs=1), observer=_ProofObserver(notify))


def _result_fields(verdict: Verdict, warnings: Iterable[Diagnostic], width: int) -> dict[str, Any]:
    line, tone = text.answer(verdict)
    report = sanitize(text.report(verdict, Style(width, color=True)), color=True)
    counterexample = any(p.trace for p in verdict.violations) or any(o.failure for o in verdict.obligations)
    return {
        "line": line,
        "tone": "bad" if counterexample and tone == "good" else tone,  # an expected violation is red in its trace too
        "report": "\n\n".join([report, *(warning.render() for warning in warnings)]),
        "page": html.page([verdict]) if counterexample or any(p.trace for p in verdict.properties) else "",
        "counterexample": counterexample,
        "tooLarge": verdict.cut in ("states", "memory"),
    }


def _editor_marks(diagnostics: Iterable[Diagnostic], request: Request) -> list[dict[str, Any]]:
    return [_editor_mark(d, request.name) for d in diagnostics]


def _editor_mark(diagnostic: Diagnostic, name: str) -> dict[str, Any]:
    """A diagnostic for the editor. It is at the start of the text if it has no position in this file."""
    spans = (diagnostic.span, *(span for _, span in diagnostic.notes))
    span = next((s for s in spans if s is not None and s.source.name == name), None)
    return {
        "from": (span.line, span.column) if span else (1, 1),
        "to": (span.end_line, span.end_column) if span else (1, 1),
        "severity": diagnostic.severity.value,
        "source": diagnostic.code,
        "message": diagnostic.message + (f"\nhelp: {diagnostic.help}" if diagnostic.help else ""),
    }
