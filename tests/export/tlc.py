"""Runs TLC, the model checker of TLA+. It looks up a host for its statistics, so it runs without a network."""

import os
import re
import subprocess
from collections.abc import Collection
from functools import cache
from pathlib import Path

import pytest
from quorate.export.tla import ExportedModule

from tests import loopback

JARS = {variable: os.environ.get(variable, "") for variable in ("TLA2TOOLS", "COMMUNITY_MODULES")}

needs_tlc = pytest.mark.skipif(not all(JARS.values()), reason="TLA2TOOLS and COMMUNITY_MODULES do not name the jars")

_QUICK_START = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx1g")


@cache
def _without_network() -> list[str]:
    """The words before a command that give it a network namespace without a route."""
    return loopback.unshare()


def run_java(directory: Path, *arguments: str) -> str:
    """Return the output of a class in the jars."""
    jars = os.pathsep.join(str(Path(jar).resolve()) for jar in JARS.values())
    java = ["java", *_QUICK_START, f"-Djava.io.tmpdir={directory}", "-cp", jars]
    command = [*_without_network(), *java, *arguments]
    ran = subprocess.run(command, cwd=directory, capture_output=True, text=True, timeout=900)
    return ran.stdout + ran.stderr


def run_tlc(path: Path, *, writes_traces: bool = False) -> str:
    """Return the output of TLC for a module. With one worker, it finds shortest counterexamples."""
    options = ["-workers", "1", "-fpmem", "0.05", *["-noGenerateSpecTE"] * (not writes_traces), "-cleanup"]
    return run_java(path.parent, "tlc2.TLC", *options, path.stem)


def tlc(module: ExportedModule, configuration: str, directory: Path) -> str:
    """Write a module and the text of its configuration, and return the output of TLC."""
    (directory / f"{module.name}.tla").write_text(module.text, encoding="utf-8")
    (directory / f"{module.name}.cfg").write_text(configuration, encoding="utf-8")
    return run_tlc(directory / f"{module.name}.tla")


def checking(configuration: str, names: Collection[str]) -> str:
    """The configuration with `TypeOK` and only these of its properties. One of them can be `Deadlock`."""
    kept = {"TypeOK", *names, *["NoDeadlock"] * ("Deadlock" in names)}
    text = re.sub(r"(?m)^    (\w+)\n", lambda line: line[0] if line[1] in kept else "", configuration)
    return text if "Deadlock" in names else text.replace("CHECK_DEADLOCK TRUE", "CHECK_DEADLOCK FALSE")


def listed(configuration: str) -> set[str]:
    """The properties that a configuration checks."""
    names = {name.replace("NoDeadlock", "Deadlock") for name in re.findall(r"(?m)^    (\w+)$", configuration)}
    return names - {"TypeOK"} | ({"Deadlock"} if "CHECK_DEADLOCK TRUE" in configuration else set())


def states_without_error(output: str) -> int:
    assert "No error has been found" in output, output
    return int(re.findall(r"(\d+) distinct states found 0 states left", output.replace(",", ""))[-1])


def is_violated(output: str) -> bool:
    return bool(re.search(r"^Error: (Deadlock reached|.* (is|was|were) violated)", output, re.MULTILINE))


def outcome(output: str) -> str:
    """Return the number of states, `deadlock`, `violated`, or `error` if the evaluation fails."""
    if "No error has been found" in output:
        return str(states_without_error(output))
    assert "Error: " in output, output
    assert not re.search("Semantic errors|Parse Error|error in the configuration file", output), output
    return "deadlock" if "Deadlock reached" in output else "violated" if is_violated(output) else "error"


def steps_of_counterexample(output: str) -> int:
    return max(0, len(re.findall(r"^State \d+: ", output, re.MULTILINE)) - 1)
