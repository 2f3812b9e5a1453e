"""Each verdict and each row begins with its word, the word never says too much, and the manual lists all of them."""

import re
from collections.abc import Iterator
from dataclasses import replace
from itertools import product
from pathlib import Path

import pytest
from quorate.bundle import manual
from quorate.cli import run
from quorate.cli.exit_codes import Exit, exit_code_for
from quorate.prove.failures.refutation import Refuter
from quorate.report.cases import cases_of_result
from quorate.report.text.summary import result_answer
from quorate.report.text.verdicts import answer, status_cell
from quorate.verdict import Assurance, Census, Expectation, Outcome, ProofGraph, PropertyResult, Status, Verdict
from quorate.verdict.words import Word

from tests.cli.test_every_command import DOOR, FILES
from tests.edits import replaced
from tests.report.format_examples import result

FOUR = {"proved", "holds", "violated", "unknown"}


def first_word(text: str) -> str:
    return re.split(r"[ :,;]", text)[0]


def verdicts() -> Iterator[Verdict]:
    """Each status of each kind of property, in each scope, with and without an interrupt, a view and expectations."""
    results = [
        PropertyResult("P", kind, status, message=message)
        for kind, status, message in product(("invariant", "step", "liveness", "deadlock", "reachable"), Status, " m")
        if status is Status.UNKNOWN or (kind == "reachable") == (status in (Status.REACHED, Status.UNREACHED))
    ]
    expectations = [(), *((Expectation("states 3", met),) for met in (False, None))]
    expectations.append((Expectation("violated P", True, about="P"),))
    for p, assurance, cut, has_view, expected in product(results, Assurance, ("", "interrupted"), (0, 1), expectations):
        is_violation = p.status in (Status.VIOLATED, Status.UNREACHED)
        is_proof = assurance in (Assurance.PROVED, Assurance.SELECTED)
        is_impossible = (assurance is Assurance.VIOLATED and not is_violation) or (
            (is_proof or assurance is Assurance.INDUCTIVE) and (is_violation or has_view or expected)
        )
        if not is_impossible:
            yield Verdict(
                "S", "i", "prover" if is_proof else "native", assurance, (replace(p, message=p.message.strip()),),
                census=Census(5, 6, 2), expectations=expected, reason="why", cut=cut, assumes_view=bool(has_view),
                depth_bound=2 if assurance is Assurance.BOUNDED else None, graph=ProofGraph() if is_proof else None,
            )  # fmt: skip


def test_the_word_of_a_verdict_agrees_with_its_exit_code_and_scope() -> None:
    seen = set()
    for verdict in verdicts():
        word, code = first_word(answer(verdict)[0]), exit_code_for(verdict.outcome)
        seen.add(word)
        if code is not Exit.OK:
            assert word == ("violated" if code is Exit.VIOLATED else "unknown"), verdict
        elif verdict.violations:
            assert re.match("(violated|unreachable) as expected: P", answer(verdict)[0]), verdict
        elif verdict.assurance in (Assurance.SAMPLED, Assurance.SELECTED):
            assert word == "unknown", verdict
        else:
            assert word == ("proved" if verdict.assurance is Assurance.PROVED else "holds"), verdict
    assert seen == {*FOUR, "unreachable"}


def test_the_word_of_a_row_agrees_with_its_status() -> None:
    others = {"violated": "violated", "unknown": "unknown", "reached": "reached", "unreached": "unreachable"}
    for verdict in verdicts():
        (p,) = verdict.properties
        holding = "proved" if verdict.engine == "prover" else "holds"
        expected = others.get(p.status.value, "unknown" if verdict.assurance is Assurance.SAMPLED else holding)
        assert first_word(status_cell(p, verdict)[0]) == expected, verdict


@pytest.mark.parametrize("outcome", Outcome)
def test_each_outcome_of_a_project_has_its_word_in_ci_and_in_pytest(outcome: Outcome) -> None:
    words = {Outcome.PASSED: "holds", Outcome.KNOWN: "violated", Outcome.VIOLATED: "violated"}
    assert first_word(result_answer(result(outcome))[0]) == words.get(outcome, "unknown")
    failing = {first_word(case.line) for case in cases_of_result(result(outcome)) if case.answer}
    assert failing <= {"violated", "unknown"} and bool(failing) == (outcome is not Outcome.PASSED)
    assert ("violated" in failing) == (words.get(outcome) == "violated")


def test_the_manual_has_each_word_and_each_exit_code() -> None:
    page = manual.find("results")
    assert page is not None and page == manual.find("exit-codes")
    rows = re.findall(r"^\| (\d+) \| `(\w+)", page.text, re.MULTILINE)
    assert {word for _, word in rows} == {word.value for word in Word}
    assert {int(code) for code, _ in rows} == set(Exit)
    assert {code for code, word in rows if word in ("proved", "holds")} == {"0"}


MORE_FILES = {
    "empty.spec": replaced(DOOR, ("invariant Safe\n    inside => unlocked\n", "")),
    "reach.spec": f"{DOOR}\nreachable Inside\n    inside\n\nreachable Odd\n    open and not unlocked\n",
    "counted.spec": f"{DOOR}    expect states 9\n",
    "named.spec": f"{DOOR}    engine plain\n",
    "false.spec": f"{DOOR}\nlemma Shut\n    not open\n",
    "wrong.spec": "spec Wrong\n\nstate x: Nothing\n",
    "fine.ndjson": '{"action": "unlock"}\n{"action": "push"}\n',
    "fine.txt": "0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :read nil\n1 :ok :read 1\n",
    "failed.txt": "0 :invoke :write 1\n0 :fail :write 1\n",
}

RUNS = {
    "check door.spec": (0, "holds: all 4 reachable states"),
    "check door.spec --depth 1": (0, "holds up to depth 1: "),
    "check counted.spec --depth 1": (4, "unknown: not decided: expect states 9; no violation to depth 1"),
    "check reach.spec --depth 1": (4, "unknown: not decided: Inside, Odd; "),
    "check broken.spec": (1, "violated: Safe after 2 steps"),
    "check reach.spec": (1, "violated: Odd is unreachable"),
    "check counted.spec": (1, "violated expectation: expect states 9"),
    "check empty.spec": (5, "unknown: nothing to check"),
    "check Flip.tla": (0, "holds: "),
    "prove proved.spec --jobs 1": (0, "proved for every size"),
    "prove proved.spec --jobs 1 --finite one": (0, "holds: inductive for this instance"),
    "prove proved.spec --jobs 1 --only Safe": (0, "unknown: the selected obligations hold"),
    "prove door.spec --jobs 1 --no-hunt": (4, "unknown: not proved: "),
    "prove broken.spec --jobs 1": (1, "violated: Safe"),
    "infer proved.spec --jobs 1": (0, "proved for every size: nothing to add"),
    "infer broken.spec --jobs 1": (1, "violated: not repaired"),
    "conform door.spec fine.ndjson": (0, "conforms: "),
    "conform door.spec trace.ndjson": (1, "deviates: "),
    "history fine.txt --model register": (0, "consistent: "),
    "history history.txt --model register": (1, "inconsistent: "),
    "history failed.txt --model register": (5, "unknown: nothing to check"),
}

COMPILED_RUNS = {
    "check door.spec --engine plain": (0, "holds: "),
    "check named.spec": (0, "holds: "),
    "check door.spec --engine reduced": (0, "holds: "),
    "hunt broken.spec": (1, "violated: Safe"),
    "hunt door.spec --time-limit 1": (4, "unknown: "),
    "infer door.spec --jobs 1": (4, "unknown: repair found: "),
    "infer false.spec --jobs 1": (1, "violated: repair found: "),
    "infer door.spec --jobs 1 --write": (0, "proved for every size: door.spec now has 1 new lemma"),
}

_ROW = re.compile(r"^  (?:\w+ +(?:invariant|lemma|reachable)|Deadlock)  +(\w+)", re.MULTILINE)


@pytest.fixture
def files(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    for name, text in (FILES | MORE_FILES).items():
        Path(name).write_text(text)


@pytest.mark.costly(per_commit=11)
@pytest.mark.usefixtures("files")
@pytest.mark.parametrize(
    "command", [*RUNS, *(pytest.param(c, marks=[pytest.mark.compiler, pytest.mark.slow]) for c in COMPILED_RUNS)]
)
def test_a_command_and_its_page_begin_their_results_with_a_word(
    command: str, capsys: pytest.CaptureFixture[str]
) -> None:
    expected, start = (RUNS | COMPILED_RUNS)[command]
    has_page = not command.startswith("history")
    code, out = run([*command.split(), *["--html", "page.html"] * has_page]), capsys.readouterr().out
    assert code == expected and f"\n{start}" in f"\n{out}", out
    assert set(_ROW.findall(out)) <= {*FOUR, "reached", "unreachable"}, out
    assert set(re.findall(r"\bengine (\w+),", out)) <= {"plain", "reduced", "hunt"}
    if has_page:
        assert re.findall(r'class="line \w+">(\w+)', Path("page.html").read_text())[-1] == first_word(start)


@pytest.mark.usefixtures("files")
def test_a_saved_verdict_keeps_its_values_and_is_shown_with_the_words(capsys: pytest.CaptureFixture[str]) -> None:
    assert run(["check", "reach.spec", "--engine", "interpreter", "--json=saved.json"]) == 1
    printed, saved = capsys.readouterr().out, Path("saved.json").read_text()
    assert '"unreached"' in saved and '"interpreter"' in saved and '"plain"' not in saved
    assert run(["show", "saved.json"]) == 0
    shown = capsys.readouterr().out
    assert _ROW.findall(printed) == _ROW.findall(shown) == ["holds", "reached", "unreachable"]
    assert "engine plain" in shown


@pytest.mark.slow
@pytest.mark.usefixtures("files")
def test_each_row_of_ci_begins_its_result_with_a_word(capsys: pytest.CaptureFixture[str]) -> None:
    assert run(["ci", "proved.spec", "broken.spec", "empty.spec", "wrong.spec", "--no-cache"]) == 2
    rows = re.findall(r"^(\w+)\.spec  +(?:\w+  +\S+ s  +)?(\w+)", capsys.readouterr().out, re.MULTILINE)
    words = {("proved", "holds"), ("proved", "proved"), ("broken", "violated"), ("empty", "unknown")}
    assert set(rows) == {*words, ("wrong", "unknown")}


@pytest.mark.usefixtures("files")
def test_a_proof_that_stops_at_a_satisfiable_query_does_not_blame_the_limit(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """Without the finite scopes, it is as if each counterexample needed many elements."""
    monkeypatch.setattr(Refuter, "find_falsifying_model", lambda *_: None)
    monkeypatch.setattr(Refuter, "search_smallest_scopes", lambda *_: ())
    monkeypatch.setattr(Refuter, "search_other_scopes", lambda *_: ())
    assert run(["prove", "door.spec", "--jobs", "1", "--no-hunt", "--no-cache"]) == 4
    out = " ".join(capsys.readouterr().out.split())
    assert "does not follow from its premises" in out and "unknown: not proved" in out
    assert "of work" not in out
