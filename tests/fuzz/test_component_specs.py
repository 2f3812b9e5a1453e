"""A random spec has the same states and verdicts as the component of a component, also in the export."""

import re
from random import Random

import pytest
from quorate.language import ir
from quorate.source import SpecError

from tests.catalogue import THOROUGH
from tests.fuzz.campaign import KINDS
from tests.fuzz.case import Case, check_few
from tests.fuzz.checks.export import export_agrees
from tests.fuzz.component_specs import load_files, outer_text, step_conditions, summary, with_group_lines

ABOUT_THE_WHOLE = re.compile(r"^(refinement|terminal|network synchronous)| extends ", re.MULTILINE)
REACHABLE = re.compile(r"^reachable .*\n(    .*\n)*", re.MULTILINE)  # a component comes without these
SOME_KINDS = ("safety", "values", "liveness", "hints", "protocols", "two-states", "networks")


@pytest.mark.costly(per_commit=2)
@pytest.mark.slow
@pytest.mark.parametrize("kind", KINDS if THOROUGH else SOME_KINDS)
def test_a_component_behaves_as_it_does_alone(kind: str) -> None:
    texts = [text for number in range(20) if not ABOUT_THE_WHOLE.search(text := KINDS[kind][0](0, number))]
    assert texts or kind not in SOME_KINDS
    for number, text in enumerate(texts[: 5 if THOROUGH else 1]):
        case = Case(REACHABLE.sub("", text))
        exports = export_agrees in KINDS[kind][1]
        wanted = outcome(case, exports)
        case.spec, files = wrap_twice(case.spec, text, Random(f"{kind} {number}"))
        (case.decl,) = case.spec.instances
        assert outcome(case, exports) == wanted, files


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("kind", KINDS if THOROUGH else ("protocols", "requests"))
def test_the_steps_of_a_component_keep_their_guards_and_fairness_to_themselves(kind: str) -> None:
    texts = [text for number in range(20) if not ABOUT_THE_WHOLE.search(text := KINDS[kind][0](0, number))]
    assert texts or kind not in ("protocols", "requests")
    for number, plain in enumerate(texts[:3]):
        text = with_group_lines(Case(REACHABLE.sub("", plain)).spec)
        alone = Case(text).spec
        wrapped, files = wrap_twice(alone, text, Random(f"{kind} {number}"))
        assert step_conditions(wrapped) == step_conditions(alone), files
        crashing = {action.role for action in wrapped.actions if action.kind == "crash"}
        for role in (role.name for role in wrapped.roles if role.name in crashing and not role.faults):
            with pytest.raises(SpecError, match="only `fault stop`"):
                load_files(files | {"stops": f"spec Stops extends outer\nrole {role}\n    fault stop\n"}, "stops")


def wrap_twice(spec: ir.Spec, text: str, rng: Random) -> tuple[ir.Spec, dict[str, str]]:
    """The spec with this text as the component of a component, and the texts of all three."""
    files = {"inner": text}
    for used, user, alias in ("inner", "middle", "c"), ("middle", "outer", "k"):
        files[user] = outer_text(spec, used, alias, rng)
        spec = load_files(files, user)
    return spec, files


def outcome(case: Case, exports: bool) -> list[object]:
    """The summary of the check, then the code of the error if the instance or its export is refused."""
    found: list[object] = []
    try:
        found.append(summary(check_few(case.spec, case.decl)))
        assert not exports or export_agrees(case) is None, case.spec.source.text
    except SpecError as error:
        found.append(error.diagnostics[0].code)
    return found
