"""The examples on every page of `explain`: the first spec has exactly the page's error, and the corrected one has
none."""

import re
from pathlib import Path

import pytest
from quorate.check.scenarios.verdicts import check_with_scenarios
from quorate.explain import Page, codes, names, page
from quorate.interpret.instance import default_instance
from quorate.language.elaborate.system.node_faults import KINDS
from quorate.language.lint import heuristic_warnings
from quorate.language.load import load_source
from quorate.language.syntax.parser import read_source
from quorate.prove.planning.obligations import plan_obligations
from quorate.search.check import check
from quorate.search.options import Options
from quorate.source import Diagnostic, Severity, Source, SpecError
from quorate.support.budget import Budget
from quorate.verdict import Assurance

CHECKER = Path(__file__).parents[2] / "checker" / "quorate"
EXPLORED = ("Q0451", "Q05", "Q06")
ON_THE_COMMAND_LINE = (
    "Q07",
    "Q0501",
    "Q0502",
    "Q0503",
    "Q0217",
    "Q0218",
    "Q0616",
    "Q0903",
    "Q0904",
    "Q10",
    "Q11",
    "Q14",
)
"""Codes that come from arguments or files, so that no spec can show them."""

COMMAND_CODES = [code for code in codes() if code.startswith(ON_THE_COMMAND_LINE)]
SPEC_CODES = [code for code in codes() if not code.startswith(ON_THE_COMMAND_LINE)]


def used() -> set[str]:
    """Return the codes that the source code mentions."""
    paths = [*CHECKER.rglob("*.py"), *CHECKER.parents[1].glob("playground/src/*.js")]
    return {code for path in paths for code in re.findall(r"\bQ\d{4}\b", path.read_text())}


def test_every_code_has_a_page_and_every_page_a_code() -> None:
    assert used() == set(codes())


@pytest.mark.parametrize("name", names())
def test_a_page_has_a_title_and_an_explanation(name: str) -> None:
    found = page(name)
    assert found.text.startswith(f"# {name}: ")
    assert 3 < len(found.title) < 90 and not found.title.endswith(".")
    prose = re.sub(r"```.*?```", "", found.text.split("\n", 1)[1], flags=re.DOTALL)
    assert len(prose.split()) >= 15


@pytest.mark.parametrize("code", COMMAND_CODES)
def test_pages_of_the_command_line_show_a_command(code: str) -> None:
    assert "sh" in [kind for kind, _ in page(code).examples]


def example(found: Page, kind: str) -> str:
    blocks = [text for info, text in found.examples if info == kind]
    assert len(blocks) == 1, f"{found.code}: one block ```{kind}"
    return blocks[0]


def diagnostics(code: str, text: str) -> tuple[Diagnostic, ...]:
    """Return the diagnostics of a spec: those of the file and, depending on the code, those of exploring or proving
    it."""
    source = Source("page.spec", text)
    others = {info.removeprefix("spec "): body for info, body in page(code).examples if info.endswith(".spec")}
    try:
        if code.startswith("Q09"):
            plan_obligations(load_source(source, network="set").spec)
            return ()
        loaded = load_source(
            source, read=lambda name: Source(name, others[name]) if name in others else read_source(name)
        )
        if not code.startswith(EXPLORED):
            return *loaded.warnings, *heuristic_warnings(loaded.written)
        decl = loaded.spec.instances[0] if loaded.spec.instances else default_instance(loaded.spec)
        options = Options(budget=Budget(600))
        verdict = check_with_scenarios(loaded.spec, decl, options.budget, lambda: check(loaded.spec, decl, options))
    except SpecError as error:
        return error.diagnostics
    return tuple(Diagnostic(p.code, p.message) for p in verdict.violations if p.code)


@pytest.mark.parametrize("code", SPEC_CODES)
def test_the_example_has_exactly_this_error(code: str) -> None:
    found = diagnostics(code, example(page(code), "spec"))
    assert {d.code for d in found if d.code.startswith("Q08") == code.startswith("Q08")} == {code}


@pytest.mark.parametrize("code", SPEC_CODES)
def test_the_corrected_example_has_no_error(code: str) -> None:
    found = diagnostics(code, example(page(code), "spec ok"))
    shown = [d for d in found if d.severity is Severity.ERROR or code.startswith("Q08")]
    assert not shown, [d.message for d in shown]


@pytest.mark.parametrize("name", [*KINDS, "network", "buffered", "sync", "restart"])
def test_what_is_written_out_has_the_same_states_and_steps(name: str) -> None:
    fault, written = (explored(example(page(name), kind)) for kind in ("spec", "spec same"))
    assert fault == written


def explored(text: str) -> tuple[int, int, int, list[int]]:
    """The number of states, of steps, the depth, and how often each action was taken."""
    spec = load_source(Source("page.spec", text)).spec
    verdict = check(spec, spec.instances[0], Options(budget=Budget(600)))
    assert verdict.assurance is Assurance.EXHAUSTIVE and not verdict.violations
    census = verdict.census
    return census.states, census.transitions, census.depth, sorted(action.taken for action in census.actions)
