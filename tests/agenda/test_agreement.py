"""All ways to run Quorate give one exit code, and so do all ways to write one spec.

Each file in `cases/` begins with its exit code. The specs of the gallery and the manual need no such oracle.
"""

import json
import random
import re
import subprocess
import sys
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest
import quorate
from quorate.cli import run
from quorate.cli.exit_codes import exit_code_for, worst_exit_code

from tests.mutants import MUTANTS, SPECS, load_mutant
from tests.pages import BLOCKS

INSTANCE = re.compile(r"^instance \w+.*$", re.MULTILINE)
CLAIMS = ("invariant", "lemma", "step", "reachable", "liveness", "proof", "folded", "instance")
SMALL = ("spin_lock", "peterson", "token_ring", "lock_epochs", "ticket_lock", "two_phase_commit", "classic/echo")
LARGE = ("echo_starts_again", "peterson_keeps_seen_processes")  # mutants with too many states after the violation


def declarations(text):
    """The `spec` line and the other declarations, without comments."""
    return re.split(r"(?m)^(?=\w)", re.sub(r"(?m)^ *(#.*)?\n", "", text))[1:]


def with_first_instance(text):
    parts = declarations(text)
    return "".join(part for part in parts if part not in [*filter(INSTANCE.match, parts)][1:])


CASES = {path.stem: path.read_text() for path in sorted((Path(__file__).parent / "cases").glob("*.spec"))}
BASES = [SPECS / f"{name}.spec" for name in SMALL]
MUTATED = [load_mutant(p) for p in MUTANTS if any(base.stem in p.stem for base in BASES) and p.stem not in LARGE]
TEXTS = {
    **CASES,
    **{path.stem: with_first_instance(path.read_text()) for path in BASES},
    **{
        each.name: each.source.text.replace("    allow unchecked errors\n", "")
        for each in MUTATED
        if each.base in BASES
    },
    **{
        f"{block.page.stem}_{Path(block.file).stem}".replace("-", "_"): with_first_instance(block.text)
        for block in BLOCKS
        if "docs" in block.page.parts and block.kind != "error" and INSTANCE.search(block.text)
        if not re.search(r"^(spec .* extends|refinement) ", block.text, re.MULTILINE)
    },
}


def exit_code(verdict):
    return int(exit_code_for(verdict.outcome))


@pytest.mark.compiler
@pytest.mark.parametrize("name", CASES)
def test_a_case_has_its_exit_code_and_leaves_nothing_unchecked(name):
    verdict = quorate.loads(CASES[name]).check()
    assert CASES[name].startswith(f"# exit {exit_code(verdict)}:")
    assert "not fully checked" not in quorate.as_text(verdict)


# --- one spec, written in several ways --------------------------------------------------------------


def shuffled(text, _):
    """`after` blocks run in the order of the file, so they keep it."""
    head, *parts = declarations(text.replace("private proof\n", ""))
    movable = [part for part in parts if not part.startswith("after")]
    random.Random(text).shuffle(movable)
    return "".join([head, *movable, *(part for part in parts if part.startswith("after"))])


def with_true_invariant(text, _):
    text = re.sub(r"(?m)^    check (?!without)", "    check Added, ", text)
    head, *parts = declarations(text)
    return "".join([head, "invariant Added\n    1 < 2\n", *parts])


def with_true_constraint(text, _):
    return INSTANCE.sub(r"\g<0>\n    constraint 1 < 2", text)


def as_extension(text, directory):
    head, *parts = declarations(text.replace("private proof\n", ""))
    (directory / "base.spec").write_text("".join([head, *(part for part in parts if not part.startswith(CLAIMS))]))
    return "".join(["spec Extension extends base\n", *(part for part in parts if part.startswith(CLAIMS))])


def answers(text, directory):
    """The exit code, and the status of each property in a search that continues after violations."""
    (path := directory / "changed.spec").write_text(text)
    spec = quorate.load(path)
    results = spec.check(stop_at_first=False, threads=1).properties
    return exit_code(spec.check(threads=1)), {p.name: p.status for p in results if p.name != "Added"}


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize("name", TEXTS)
def test_a_change_without_meaning_changes_no_answer(name, tmp_path):
    text = TEXTS[name]
    code, statuses = answers(text, tmp_path)
    for change in (shuffled, with_true_invariant, with_true_constraint, as_extension):
        assert answers(change(text, tmp_path), tmp_path) == (code, statuses), change.__name__
    plain = re.sub(r"(?m)^    (check|expect) .*\n", "", text)
    for claim in [each for each in statuses if each not in ("Undefined", "Range")][:3]:
        alone = quorate.loads(INSTANCE.sub(rf"\g<0>\n    check {claim}", plain)).check(stop_at_first=False, threads=1)
        if any(p.is_error for p in alone.properties):
            assert code == 1, claim
        else:
            assert statuses[claim] in (alone.properties[0].status, quorate.Status.UNKNOWN), claim


# --- one spec, run in several ways ------------------------------------------------------------------


def codes_in(report):
    results = json.loads(Path(report).read_text())["results"]
    outcomes = {Path(r["file"]).stem: r["outcome"] for r in results if r["kind"] == "instance"}
    return {name: int(exit_code_for(quorate.Outcome[outcome.upper()])) for name, outcome in outcomes.items()}


def failures_in(report):
    """For each spec, the names of the tests of its instance, each with whether it fails.

    A property that no instance checks has a suite of its own in `ci`, and belongs to the file in pytest.
    """
    found = {name: {} for name in TEXTS}
    for case in ET.parse(report).iter("testcase"):
        spec, *_, job = case.get("classname").split(".")
        if job not in ("proof", "spec") and case.get("name") not in ("verdict", job):
            found[spec][case.get("name")] = any(child.tag in ("failure", "error") for child in case)
    return found


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.optimised
def test_check_ci_pytest_and_the_api_agree(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("quorate.toml").write_text('skip = ["*:proof"]\n')
    for name, text in TEXTS.items():
        Path(f"{name}.spec").write_text(text)
    of_api = {name: exit_code(quorate.load(f"{name}.spec").check()) for name in TEXTS}
    assert {0, 1} <= set(of_api.values())
    assert run(["check", "-q", "--json=check.json"]) == worst_exit_code(of_api.values())
    ci = ["quorate", "ci", "-q", "--no-cache", "--jobs=1", "--json=ci.json", "--junit=ci.xml"]
    for command in (ci, ["pytest", "-q", "--no-spec-cache", "--junitxml=pytest.xml"]):
        assert subprocess.run([sys.executable, "-m", *command], capture_output=True).returncode == 1
    assert codes_in("check.json") == codes_in("ci.json") == of_api
    assert (of_pytest := failures_in("pytest.xml")) == failures_in("ci.xml")
    assert {name: int(any(tests.values())) for name, tests in of_pytest.items()} == of_api
