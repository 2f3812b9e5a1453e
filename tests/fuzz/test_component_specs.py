"""A random spec has the same states and verdicts as the component of a component, also in the export."""

from __future__ import annotations

import re
from random import Random

import pytest
from quorate.source import SpecError

from tests.catalogue import THOROUGH
from tests.fuzz.campaign import KINDS
from tests.fuzz.case import Case, check_few
from tests.fuzz.checks.export import export_agrees
from tests.fuzz.component_specs import load_files, outer_text, step_conditions, summary

ABOUT_THE_WHOLE = re.compile(r"^(refinement|terminal|network synchronous)| extends ", re.MULTILINE)
REACHABLE = re.compile(r"^reachable .*\n(    .*\n)*", re.MULTILINE)  # a component comes without these
SOME_KINDS = ("safety", "values", "liveness", "hints", "protocols", "two-states", "networks")


@pytest.mark.slow
@pytest.mark.parametrize("kind", KINDS if THOROUGH else SOME_KINDS)
def test_a_component_behaves_as_it_does_alone(kind: str) -> None:
    texts = [text for number in range(20) if not ABOUT_THE_WHOLE.search(text := KINDS[kind][0](0, number))]
    assert texts or kind not in SOME_KINDS
    for number, text in enumerate(texts[: 5 if THOROUGH else 1]):
        case = Case(REACHABLE.sub("", text))
        exports = export_agrees in KINDS[kind][1]
        wanted = outcome(case, exports)
        rng, files, steps = Random(f"{kind} {number}"), {"inner": text}, step_conditions(case.spec)
        for used, user, alias in ("inner", "middle", "c"), ("middle", "outer", "k"):
            files[user] = outer_text(case.spec, used, alias, rng)
            case.spec = load_files(files, user)
            assert step_conditions(case.spec) == steps, files
        (case.decl,) = case.spec.instances
        assert outcome(case, exports) == wanted, files


def outcome(case: Case, exports: bool) -> list[object]:
    """The summary of the check, then the code of the error if the instance or its export is refused."""
    found: list[object] = []
    try:
        found.append(summary(check_few(case.spec, case.decl)))
        assert not exports or export_agrees(case) is None, case.spec.source.text
    except SpecError as error:
        found.append(error.diagnostics[0].code)
    return found
