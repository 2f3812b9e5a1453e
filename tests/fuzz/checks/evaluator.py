"""Comparison of the evaluator with the interpreter."""

from dataclasses import replace

from quorate.check.engines import EVALUATOR
from quorate.language.passes.claims import without_liveness
from quorate.native.build import BuildError
from quorate.search.capabilities import Unavailable
from quorate.search.interpreted.reference import explore as interpreted
from quorate.search.options import Options

from tests.fuzz.accounts import Engine
from tests.fuzz.case import Case, Finding
from tests.fuzz.checks.liveness import fair_runs_agree
from tests.native.agreeing import question_of, summarise, verdict


def evaluator_agrees(case: Case) -> Finding | None:
    """Both find the same states, steps, faults and fair runs; with symmetry, the same verdicts."""
    options = Options(depth=case.depth, stop_at_first=False, symmetry=False)
    question = question_of(without_liveness(case.spec), case.decl, options)
    try:
        plain, symmetric = (EVALUATOR.answer(question, replace(options, symmetry=each)) for each in (False, True))
    except Unavailable as reason:
        if isinstance(reason.__context__, BuildError):
            raise
        return case.skip(str(reason))
    answer = interpreted(question, options)
    if (found := summarise(question, plain)) != (expected := summarise(question, answer)):
        return Finding("evaluator", "", f"interpreter: {expected}\nevaluator: {found}")
    if (reduced := verdict(question, symmetric)) != (whole := verdict(question, answer)):
        return Finding("evaluator", "symmetry", f"interpreter: {whole}\nevaluator with symmetry: {reduced}")
    case.answered(Engine.EVALUATOR, question, symmetric.symmetry)
    return fair_runs_agree(case, Engine.EVALUATOR)
