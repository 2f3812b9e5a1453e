"""The library's operators have the values that TLC gives them."""

import re
from importlib.resources import files
from pathlib import Path

import pytest
from quorate.tla.read.modules import OF_APALACHE

from tests.export.tlc import outcome
from tests.tla.evaluating import evaluator, write_module
from tests.tla.library_examples import ALSO_EXTENDED, EXAMPLES
from tests.tla.oracle import Oracle

MODULES = sorted({module for module, _, _ in EXAMPLES})
BUILT_IN = {
    "Integers": r"+ - * \div % ^ < <= > >= .. Nat Int",
    "Sequences": r"Len Head Tail Append \o SubSeq SelectSeq Seq",
    "FiniteSets": "Cardinality",
    "TLC": ":> @@ Assert ToString TLCSet",
}


def definitions(module: str) -> tuple[str, list[int]]:
    """The body of a module with `Found7` and `Wanted7` for each of its examples, and their numbers."""
    own = dict(enumerate(each for each in EXAMPLES if each[0] == module))
    lines = [f"Found{number} == {found}\nWanted{number} == {wanted}" for number, (_, found, wanted) in own.items()]
    return "\n".join([f"EXTENDS {', '.join(dict.fromkeys([module, *ALSO_EXTENDED]))}", *lines]), list(own)


@pytest.mark.parametrize("module", MODULES)
def test_the_reference_gives_each_example_its_value(module: str, tmp_path: Path) -> None:
    body, numbers = definitions(module)
    reference = evaluator(tmp_path, body)
    for number in numbers:
        assert reference.value(f"Found{number}", {}) == reference.value(f"Wanted{number}", {}), (number, body)


def test_each_operator_has_an_example() -> None:
    operators = {(module, name) for module, names in BUILT_IN.items() for name in names.split()}
    for file in (each for each in (files("quorate.tla") / "library").iterdir() if each.name.endswith(".tla")):
        heads = re.findall(r"(?m)^(?!LOCAL)(?:(\w+)(?:[(\[].*?[)\]])?|\w+ (\S+) \w+) ==", file.read_text("utf-8"))
        assert heads, file.name
        operators |= {(file.name.removesuffix(".tla"), name or symbol) for name, symbol in heads}
    used = {(module, word) for module, text, _ in EXAMPLES for word in (*re.findall(r"\w+|\.\.", text), *text.split())}
    assert operators - used == set()


def read_differences(output: str) -> list[str]:
    """Return the number and the value of each example to which TLC gives another value."""
    assert outcome(output) == "0", output
    return re.findall(r'"differs",\s+(.*)', output)


@pytest.mark.parametrize("module", sorted({*MODULES} - OF_APALACHE))
def test_tlc_gives_each_example_its_value(module: str, oracle: Oracle, tmp_path: Path) -> None:
    body, numbers = definitions(module)
    claims = (f'ASSUME Found{n} = Wanted{n} \\/ PrintT(<<"differs", {n}, Found{n}>>)' for n in numbers)
    write_module(tmp_path, "Main", "\n".join([body, *claims]))
    (tmp_path / "Main.cfg").write_text("")
    assert oracle.tlc(tmp_path / "Main.tla", read_differences) == []
