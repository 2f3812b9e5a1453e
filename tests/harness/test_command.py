"""`quorate test` and `Spec.test` as a user runs them."""

import json
import re
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

import psutil
import pytest
import quorate
from junitparser import JUnitXml
from quorate.cli import run

pytestmark = pytest.mark.slow

PROGRAMS = Path(__file__).parent / "programs"
NODE = [sys.executable, "-S", "highest.py"]
SHORT = ["--seconds", "8", "--operations", "6", "--jobs", "1"]


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    shutil.copytree(PROGRAMS, tmp_path, dirs_exist_ok=True)
    monkeypatch.chdir(tmp_path)


@pytest.fixture
def command(capsys):
    def call(*options, bug=""):
        code = run(["test", "highest.spec", *options, "--", *NODE, bug])
        return code, " ".join("".join(capsys.readouterr()).split())

    return call


def only_case(path):
    ((case,),) = JUnitXml.fromfile(path)
    return case


def test_a_pass_names_what_no_run_took(command):
    code, text = command(*SHORT, "--call", "bump", "--seeds", "3", "--junit", "j.xml", "--html", "p.html")
    assert (code, "conforms: all 3 runs" in text) == (0, True), text
    assert "steps that no run took: Node.reset" in text
    assert "a bug can hide in a step or branch that runs have taken" in text
    assert "highest.spec:26 if m.count > 900" in text
    assert only_case("j.xml").is_passed
    assert "Node.reset" in Path("p.html").read_text()
    assert not Path("quorate-failure").exists()


def test_a_deviation_is_shrunk_saved_and_replayed(command):
    code, text = command(*SHORT, "--call", "bump", "--junit", "j.xml", "--html", "p.html", bug="forgets")
    assert (code, "deviates: with seed" in text) == (1, True), text
    saved = {path.name: path.read_text() for path in Path("quorate-failure").iterdir()}
    assert [item["kind"] for item in json.loads(saved["plan.json"])["items"]] == ["request", "crash"]
    assert "crashes" in only_case("j.xml").result[0].text
    assert "<svg" in Path("p.html").read_text()
    assert command("--replay", "quorate-failure/plan.json", bug="forgets")[0] == 1
    assert {path.name: path.read_text() for path in Path("quorate-failure").iterdir()} == saved
    assert command("--replay", "quorate-failure/plan.json")[0] == 0


def test_a_plan_from_before_storms_fails_as_it_did(command):
    code, text = command("--replay", "earlier_plan.json", bug="overwrites")
    assert (code, "line 34 of" in text, "had no effect" in text) == (1, True, False), text


def test_the_history_shows_what_the_spec_does_not_have(command):
    code, text = command(*SHORT, "--workload", "lin-kv", "--seconds", "3", "--json=v.json")
    assert (code, "is not linearizable" in text) == (1, True), text
    verdict = json.loads(Path("v.json").read_text())
    assert (verdict["outcome"], len(verdict["run"]["plan"])) == ("violated", 1)
    assert run(["history", "quorate-failure/history.ndjson"]) == 1


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    ("options", "bug", "reason"),
    [
        ([], "idle", "no node took a step"),
        (["--call", "bump"], "refuses", "each call with an error"),
        (["--workload", "lin-kv"], "refuses early", "no request that changes anything"),
    ],
)
def test_runs_that_show_nothing_do_not_pass(command, options, bug, reason):
    code, text = command(*SHORT, "--seeds", "2", *options, bug=bug)
    assert (code, reason in text) == (5, True), text


def test_an_undecided_run_does_not_pass(command):
    Path("glue.py").write_text("def events(step):\n    yield step.event(lambda body: {**body, 'count': 500})\n")
    code, text = command("--seconds", "1", "--seeds", "1", "--glue", "glue.py", "--max-states", "5")
    assert (code, "could not be decided" in text) == (4, True), text


def test_the_time_limit_gives_no_pass(command):
    code, text = command("--seeds", "1000000", "--call", "bump", "--time-limit", "0.3")
    assert (code, "out of time" in text) == (4, True), text


def test_a_seed_that_does_not_repeat_is_reported(command):
    _, text = command(*SHORT, "--seeds", "1", "--call", "bump", bug="unseeded")
    assert re.search(r"seed 0 does not repeat: .* Line \d+ of the messages was \{.*\}, and then \{", text), text


def test_other_messages_need_glue(command):
    options = [*SHORT, "--seeds", "1", "--call", "bump"]
    code, text = command(*options, bug="renames")
    assert (code, "`tell`" in text, "explain testing" in text) == (2, True, True), text
    Path("glue.py").write_text("def events(step):\n    yield step.received.type\n")
    code, text = command(*options, "--glue", "glue.py")
    assert (code, "Q1402" in text, "must yield dictionaries" in text) == (2, True, True), text
    Path("glue.py").write_text("def events(step):\n    print(1)\n    yield step.event(lambda _: {'type': 'Tell'})\n")
    code, text = command(*options, "--glue", "glue.py", bug="renames")
    assert (code, "any value fits: Tell.count" in text) == (0, True), text


def test_coverage_includes_the_branches_of_a_base():
    Path("more.spec").write_text("spec More extends highest\n")
    verdict = quorate.load("more.spec").test(NODE, calls="bump", seeds=1, seconds=4, operations=4)
    assert [branch.taken for branch in verdict.branches] == [False, True, True]


@pytest.mark.parametrize("text", ['{"trace": 1}\n', '{"trace": 1, "inputs": true, "ordered": true}\n'])
def test_a_file_of_the_user_is_not_replaced(command, text):
    Path("trace.ndjson").write_text(text)
    assert command("--out", ".", "--call", "bump", bug="forgets")[0] == 2
    assert Path("trace.ndjson").read_text() == text


def test_a_pass_names_the_requests_that_never_succeed(command):
    _, text = command(*SHORT, "--nodes=1", "--seeds=3", "--workload=lin-kv", "--call=bump")
    assert "never succeeded, so that any error fits: `cas`" in text


@pytest.mark.costly
def test_the_api_finds_the_same_failure_with_any_number_of_workers():
    spec, options = quorate.load("highest.spec"), {"calls": ["bump"], "seconds": 6, "operations": 4, "shrink": 6}
    one, two = (spec.test([*NODE, "overwrites"], jobs=jobs, **options) for jobs in (1, 2))
    assert (bool(one), one.outcome, one.run.repeats) == (False, quorate.Outcome.VIOLATED, True)
    assert one.run.files == two.run.files
    assert "| told " in quorate.as_text(one)
    assert not Path("quorate-failure").exists()


@pytest.mark.costly(per_commit=1)
@pytest.mark.skipif(sys.platform != "linux", reason="only Linux lets a process adopt orphans")
@pytest.mark.parametrize("ending", [None, signal.SIGTERM, signal.SIGKILL])
def test_no_process_outlives_the_command(ending):
    script = "(setsid sleep 600 & echo $! >> pids); echo $$ >> pids; " + ("exec sleep 600" if ending else "exit 1")
    words = ["test", "highest.spec", "--nodes=1", "--seeds=1", "--answer-limit=600", "--", "sh", "-c", script]
    words[-1] = script.replace("sleep 600 &", "sleep 600 >/dev/null 2>&1 &")
    pids = Path("pids")
    with subprocess.Popen([sys.executable, "-m", "quorate", *words], stdout=subprocess.DEVNULL) as process:
        while ending and process.poll() is None and not (pids.exists() and pids.read_text().count("\n") == 2):
            time.sleep(0.05)
        if ending:
            process.send_signal(ending)
    assert process.returncode == {None: 1, signal.SIGTERM: 130, signal.SIGKILL: -9}[ending]
    for _ in range(600):
        if not (left := [pid for pid in map(int, pids.read_text().split()) if psutil.pid_exists(pid)]):
            break
        time.sleep(0.05)
    assert not left
