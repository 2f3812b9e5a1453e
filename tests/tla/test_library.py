"""The library's operators have the values that TLC gives them."""

import os
import re
from importlib.resources import files
from pathlib import Path

import pytest
from quorate.export.tla import ExportedModule
from quorate.tla.read.modules import OF_APALACHE

from tests.export.tlc import needs_tlc, tlc
from tests.tla.evaluating import evaluator, write_module
from tests.tla.library_examples import ALSO_EXTENDED, EXAMPLES

COMMUNITY_MODULES = os.environ.get("COMMUNITY_MODULES")
MODULES = sorted({module for module, _, _ in EXAMPLES})
BUILT_IN = {
    "Integers": r"+ - * \div % ^ < <= > >= .. Nat Int",
    "Sequences": r"Len Head Tail Append \o SubSeq SelectSeq Seq",
    "FiniteSets": "Cardinality",
    "TLC": ":> @@ Assert ToString TLCSet",
}


def definitions(module: str) -> tuple[str, list[int]]:
    """The body of a module with `Found7` and `Wanted7` for each of its examples, and their numbers."""
    own = {number: each for number, each in enumerate(EXAMPLES) if each[0] == module}
    lines = [f"Found{number} == {found}\nWanted{number} == {wanted}" for number, (_, found, wanted) in own.items()]
    return "\n".join([f"EXTENDS {', '.join(dict.fromkeys([module, *ALSO_EXTENDED]))}", *lines]), list(own)


@pytest.mark.parametrize("module", MODULES)
def test_the_reference_gives_each_example_its_value(module: str, tmp_path: Path) -> None:
    body, numbers = definitions(module)
    reference = evaluator(tmp_path, body)
    for number in numbers:
        assert reference.value(f"Found{number}", {}) == reference.value(f"Wanted{number}", {}), EXAMPLES[number]


def test_each_operator_has_an_example() -> None:
    operators = {(module, name) for module, names in BUILT_IN.items() for name in names.split()}
    for file in (each for each in (files("quorate.tla") / "library").iterdir() if each.name.endswith(".tla")):
        heads = re.findall(r"(?m)^(?!LOCAL)(?:(\w+)(?:\(.*?\))?|\w+ (\S+) \w+) ==", file.read_text("utf-8"))
        assert heads, file.name
        operators |= {(file.name.removesuffix(".tla"), name or symbol) for name, symbol in heads}
    used = {(module, word) for module, text, _ in EXAMPLES for word in (*re.findall(r"\w+|\.\.", text), *text.split())}
    assert operators - used == set()


@pytest.mark.tlc
@needs_tlc
@pytest.mark.skipif(not COMMUNITY_MODULES, reason="COMMUNITY_MODULES does not name a jar of the community modules")
def test_tlc_gives_each_example_its_value(tmp_path: Path) -> None:
    lines = ["---- MODULE All ----", "EXTENDS TLC"]
    for module in sorted({*MODULES} - OF_APALACHE):
        body, numbers = definitions(module)
        write_module(tmp_path, f"Of{module}", body)
        lines.append(f"In{module} == INSTANCE Of{module}")
        for number in numbers:
            found = f"In{module}!Found{number}"
            lines.append(f'ASSUME {found} = In{module}!Wanted{number} \\/ PrintT(<<"differs", {number}, {found}>>)')
    output = tlc(ExportedModule("All", "\n".join([*lines, "===="]), {}), "", tmp_path, [str(COMMUNITY_MODULES)])
    assert [(EXAMPLES[int(number)], found) for number, found in re.findall(r'"differs",\s+(\d+),(.*)', output)] == []
    assert "No error has been found" in output, output
