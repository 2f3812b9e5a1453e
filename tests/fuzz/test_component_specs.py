"""A random spec has the same states and verdicts as the component of another one, also in the export."""

from __future__ import annotations

import re
from random import Random

import pytest

from tests.catalogue import THOROUGH
from tests.fuzz.campaign import KINDS
from tests.fuzz.case import Case, check_few
from tests.fuzz.checks.export import export_agrees
from tests.fuzz.component_specs import load_files, outer_text, summary

ABOUT_THE_WHOLE = re.compile(r"^(refinement|terminal|network synchronous)| extends ", re.MULTILINE)
SOME_KINDS = ("safety", "values", "liveness", "hints", "protocols", "two-states")


@pytest.mark.slow
@pytest.mark.parametrize("kind", KINDS if THOROUGH else SOME_KINDS)
def test_a_component_behaves_as_it_does_alone(kind: str) -> None:
    texts = [text for number in range(20) if not ABOUT_THE_WHOLE.search(text := KINDS[kind][0](0, number))]
    assert texts or kind not in SOME_KINDS
    for number, text in enumerate(texts[: 5 if THOROUGH else 1]):
        case = Case(text)
        wanted = summary(case.written.verdict)
        outer = outer_text(case.spec, "inner", "c", Random(f"{kind} {number}"))
        case.spec = load_files({"inner": text, "outer": outer}, "outer")
        (case.decl,) = case.spec.instances
        assert summary(check_few(case.spec, case.decl)) == wanted, outer
        if export_agrees in KINDS[kind][1]:
            assert export_agrees(case) is None, outer
