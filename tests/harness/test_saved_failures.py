"""No failure is lost: what `quorate test` saves and shows of one."""

import errno
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

import psutil
import pytest
from quorate.cli import run
from quorate.cli.errors import report_exception
from quorate.support.budget import Stopped
from quorate.support.resource_limits import ResourceGuard

from tests.harness.running import SPEC, failure_of, python

pytestmark = pytest.mark.slow

EXITS = ["sh", "-c", "read x; exit 1"]
PLAN = Path("quorate-failure/plan.json")


@pytest.fixture
def command(capsys, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("highest.spec").write_text(SPEC)

    def call(node, *options):
        code = run(["test", "highest.spec", "--jobs=1", "--shrink=0", *options, "--", *node])
        return code, " ".join("".join(capsys.readouterr()).split())

    return call


@pytest.mark.skipif(not os.path.exists("/dev/full"), reason="it needs a device that is always full")
def test_a_report_that_cannot_be_written_does_not_lose_the_run(command):
    _, text = command(EXITS, "--html", "/dev/full")
    assert ("violated" in text, "Q0715" in text, "The run is saved" in text) == (True, True, True), text
    assert json.loads(PLAN.read_text())["seed"] == 0


def test_an_edited_plan_is_kept(command):
    assert command(EXITS)[0] == command(EXITS, "--seed=5")[0] == 1
    edited = json.dumps(json.loads(PLAN.read_text()) | {"calm": 3}, indent=1)
    assert json.loads(edited)["seed"] == 5
    PLAN.write_text(edited)
    assert "saved in quorate-failure. To" in command(EXITS, "--replay", str(PLAN))[1]
    assert "--replay quorate-failure/2/plan.json" in command(EXITS)[1]
    assert PLAN.read_text() == edited
    assert json.loads(Path("quorate-failure/2/plan.json").read_text())["seed"] == 0


@pytest.mark.parametrize(
    ("workload", "value"), [("g-counter", "'2'"), ("g-counter", "True"), ("pn-counter", "2.0"), ("g-set", "{'1': 1}")]
)
def test_a_result_of_a_wrong_type_is_a_failure_of_the_node(workload, value):
    failure = failure_of(python(f"if kind != 'init': reply(value={value})"), workload=workload, nodes=1)
    assert failure.message.startswith("n1 replies wrongly: the member `value` of the reply to `read` must be")


def test_a_run_that_cannot_be_read_is_saved(command):
    node = python("if kind == 'init': send('n1', type='Tell', count=0, unheard_of=1)")
    code, text = command(node, "--seeds=1")
    assert (code, "quorate-failure/trace.ndjson:2" in text) == (2, True), text
    assert "unheard_of" in Path("quorate-failure/trace.ndjson").read_text().splitlines()[1]
    assert "unheard_of" in command(node, "--replay", str(PLAN))[1]


def test_an_error_in_the_repeat_of_a_failure_does_not_replace_it(command):
    node = python("""
if not os.path.exists("started"):
    open("started", "w").close()
    sys.exit(3)
if kind == "init": send("n1", type="Tell", count=0, unheard_of=1)
""")
    code, text = command(node, "--nodes=1")
    assert (code, "n1 exits with code 3" in text, "ends with an error" in text) == (1, True, True), text
    assert PLAN.exists()


def test_the_report_has_the_first_lines_of_a_panic_and_all_stderr_is_saved(command):
    node = python("""
print("log of", me, file=sys.stderr)
if me == "n2":
    sys.exit("panic: the index is too high\\n" + "\\n".join(f"frame {depth}" for depth in range(2000)))
""")
    _, text = command(node)
    assert "| log of n2 | panic: the index is too high | frame 0 |" in text
    assert "| frame 5 | ... | frame 1985 |" in text
    saved = Path("quorate-failure/nodes.stderr").read_text()
    assert saved.startswith("==> n1 <==\nlog of n1\n\n==> n2 <==\nlog of n2\npanic")
    assert saved.count("frame") == 2000


def test_all_inputs_and_outputs_are_saved(command):
    node = python("send('n1', type='Tell', count=0) if kind == 'init' else sys.exit(1)")
    assert command(node, "--nodes=1")[0] == command(node, "--nodes=1")[0] == 1
    init, sent, idle, received = map(json.loads, Path("quorate-failure/messages.ndjson").read_text().splitlines())
    assert (init["input"]["body"]["type"], idle) == ("init", {"node": "n1", "output": {"idle": None}})
    assert sent["output"]["body"] == received["input"]["body"] == {"type": "Tell", "count": 0}


def test_too_few_open_files_are_named(command):
    script = 'ulimit -n 64; exec "$0" -m quorate test highest.spec --jobs 1 --nodes 25 -- cat'
    ended = subprocess.run(["sh", "-c", script, sys.executable], capture_output=True, text=True, check=False)
    assert (ended.returncode, "out of open files; use fewer" in " ".join(ended.stdout.split())) == (4, True), ended


@pytest.mark.parametrize(
    ("number", "resource"), [(errno.EMFILE, "open files"), (errno.EAGAIN, "processes"), (errno.ENOSPC, "disk space")]
)
def test_a_shortage_is_not_called_one_of_memory(number, resource):
    with pytest.raises((Stopped, OSError)) as raised, ResourceGuard():
        raise OSError(number, "")
    code, (diagnostic,) = report_exception(raised.value, [])
    assert (code, diagnostic.message) == (4, f"out of {resource} before the first result")


def test_a_worker_that_is_killed_is_no_bug_and_leaves_nothing(command, tmp_path, monkeypatch):
    (scratch := tmp_path / "scratch").mkdir()
    monkeypatch.setattr(tempfile, "tempdir", str(scratch))
    detach = "setsid sh -c 'echo $$ > pid; exec sleep 60' >/dev/null 2>&1 & until [ -s pid ]; do sleep 0.01; done; "
    script = detach * (sys.platform == "linux") + 'echo "$QUORATE_DATA" > data; kill -9 $PPID'
    code, text = command(["sh", "-c", script], "--nodes=1")
    assert (code, "a worker was killed" in text) == (4, True), text
    assert (Path("data").read_text().startswith(str(scratch)), [*scratch.iterdir()]) == (True, [])
    assert sys.platform != "linux" or not psutil.pid_exists(int(Path("pid").read_text()))
