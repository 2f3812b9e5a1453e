"""TLC finds the same states and violations as Quorate. Needs Java and `TLA2TOOLS`, the path of `tla2tools.jar`."""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from catalogue import SPECS, instance, loaded
from quorate.export.tla import export
from quorate.language.ir import Spec
from quorate.language.liveness import without_liveness

TOOLS = os.environ.get("TLA2TOOLS")
MOST_STATES = 30_000
MOST_STATES_WITH_LIVENESS = 3_000  # TLC evaluates the fairness of each possible message in each step
MOST_STEPS = 12

pytestmark = [pytest.mark.tlc, pytest.mark.skipif(not TOOLS, reason="TLA2TOOLS does not name a jar of the TLA+ tools")]


def expecting(pattern: str, most: int) -> Iterator[object]:
    """The path, the instance and the groups of each expectation whose last group is at most `most`, without parsing."""
    for path in SPECS:
        for name, body in re.findall(r"^instance (\w+).*\n((?:(?: .*)?\n)*)", path.read_text("utf-8"), re.MULTILINE):
            for found in re.finditer(rf"^ +expect {pattern}", body, re.MULTILINE):
                *others, number = found.groups()
                if int(number) <= most:
                    yield pytest.param(path, name, *others, int(number), id=f"{path.stem}-{name}")


def tlc(spec: Spec, name: str, directory: Path) -> str:
    """The output of TLC for an instance. With one worker, it finds shortest counterexamples to safety properties."""
    module, *_ = export(spec, [instance(spec, name)])
    for file, text in module.files.items():
        (directory / file).write_text(text, encoding="utf-8")
    (configuration,) = module.configurations
    jar = Path(str(TOOLS)).resolve()
    command = ["java", "-cp", jar, "tlc2.TLC", "-workers", "1", "-config", configuration, module.name]
    ran = subprocess.run(command, cwd=directory, capture_output=True, text=True, timeout=1800)
    return ran.stdout + ran.stderr


@pytest.mark.parametrize(("path", "name", "states"), list(expecting(r"states (\d+)", MOST_STATES)))
def test_tlc_finds_the_same_states_and_no_violation(path: Path, name: str, states: int, tmp_path: Path) -> None:
    spec = loaded(path).spec
    output = tlc(spec if states <= MOST_STATES_WITH_LIVENESS else without_liveness(spec), name, tmp_path)
    assert "No error has been found" in output, output
    assert f" {states} distinct states found 0 states left" in output.replace(",", ""), output


@pytest.mark.parametrize(
    ("path", "name", "violated", "steps"), list(expecting(r"violated (\w+) after (\d+)", MOST_STEPS))
)
def test_tlc_finds_the_same_violation(path: Path, name: str, violated: str, steps: int, tmp_path: Path) -> None:
    spec = loaded(path).spec
    output = tlc(spec, name, tmp_path)
    if violated in {p.name for p in spec.liveness}:  # the loop that TLC finds can have another length
        assert re.search(r"Temporal propert.* violated", output), output
    else:
        assert f" {violated} is violated" in output, output
        assert len(re.findall(r"^State \d+: ", output, re.MULTILINE)) == steps + 1, output
