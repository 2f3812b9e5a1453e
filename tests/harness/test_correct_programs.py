"""Correct programs are never violated: not by a limit of the harness, and not by what it lacks."""

import sys

import pytest
import quorate

from tests.harness.running import SPEC, failure_of, prepare, python, trials

pytestmark = pytest.mark.slow

TELLS = '{"dest": "n1", "body": {"type": "Tell", "count": 0}}'
TO_ANY = SPEC.replace("require n != self", "require true")
ONCE = {"seeds": 1, "jobs": 1, "nodes": 1, "without": ["crash"]}
UNSIMULATED = {
    "python": (
        [sys.executable, "-c"],
        f"""import signal, socket, subprocess, sys, time
signal.alarm(0), time.process_time(), subprocess.run("true"), socket.socket().bind(("127.0.0.1", 0))
for line in sys.stdin: print('{TELLS}') if "init" in line else None""",
        ["`signal.alarm`", "`time.process_time`", "child processes", "sockets"],
    ),
    "node": (
        ["node", "-e"],
        f"""require("node:http").createServer().listen(0, "127.0.0.1"); process.cpuUsage();
require("node:dgram").createSocket("udp4").bind(0, "127.0.0.1"); require("node:child_process").execSync("true");
process.stdin.on("data", (line) => line.includes("init") && console.log('{TELLS}'));""",
        ["`cpuUsage`", "child processes", "sockets"],
    ),
}


@pytest.mark.parametrize("preload", UNSIMULATED)
def test_what_a_preload_cannot_simulate_is_named_and_no_hang(preload):
    command, text, names = UNSIMULATED[preload]
    verdict = quorate.loads(TO_ANY).test([*command, text], preload=preload, **ONCE)
    assert verdict.passed, quorate.as_text(verdict)
    assert [each.removeprefix("the program uses ").partition(",")[0] for each in verdict.warnings] == names
