"""Each command reports an `EXCEPT` that changes nothing, a disabled action, and a primed variable without a value."""

from pathlib import Path

import pytest
from quorate.cli import run

from tests.tla.importing import written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

TYPO = r"""CONSTANT Node
VARIABLE node
Init == node = [n \in Node |-> [role |-> "follower"]]
Next == \E n \in Node : node' = [node EXCEPT ![n].rol = "leader"]
Inv == \A m, n \in Node : node[m].role = "leader" /\ node[n].role = "leader" => m = n
-- CONSTANT Node = {a, b} INVARIANT Inv
"""
DISABLED = r"""VARIABLES a, b
Init == a = 0 /\ b = 0
Inc == a < 3 /\ a' = a + 1 /\ UNCHANGED <<a, b>>
Flip == b' = 1 - b /\ UNCHANGED a
Next == Inc \/ Flip
Inv == a < 2
-- INVARIANT Inv
"""
BEYOND = r"""VARIABLES f, i
Init == f = [k \in 1..2 |-> 0] /\ i = 1
Next == i < 4 /\ f' = [f EXCEPT ![i] = 1] /\ i' = i + 1
Inv == i > 0
-- INVARIANT Inv
"""
MISTAKES = {"Q1150": TYPO, "Q1152": DISABLED}


def output_of(capsys: pytest.CaptureFixture[str]) -> str:
    return " ".join("".join(capsys.readouterr()).split())


@pytest.mark.every_commit
@pytest.mark.parametrize("command", ["check", "lint", "prove", "infer"])
@pytest.mark.parametrize("code", MISTAKES)
def test_a_mistake_fails_the_command(code, command, tmp_path: Path, capsys):
    assert run([command, written(tmp_path, MISTAKES[code])]) == 2
    assert f"error[{code}]" in output_of(capsys)


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (
            "Sell == x > 0 /\\ x' = x - 1\nNext == IF Sell THEN f' = <<1>> ELSE UNCHANGED <<x, f>>\nInv == x >= 0",
            "`x'` is read before it has a value; put `x' = …` or `UNCHANGED x` before this",
        ),
        (
            "Next == f'[1] = 1 /\\ x' = x\nInv == x >= 0",
            "`f'` is read before it has a value; to change a part, write `f' =",
        ),
        ("Next == f[1]' = 1 /\\ x' = x\nInv == x >= 0", "to change a part, write `f' = [f EXCEPT ![…] = …]`"),
        ("Next == x' = f'[1] /\\ f' = f\nInv == x >= 0", "`f'` is read before it has a value; put `f' = …`"),
        ("Next == UNCHANGED <<x, f>>\nInv == ENABLED (x' > 0)", "`x'` is read before it has a value; put `x' = …`"),
    ],
)
def test_an_early_read_names_the_prime_and_the_repair(text, message, tmp_path: Path, capsys):
    path = written(tmp_path, f"VARIABLES x, f\nInit == x = 2 /\\ f = <<0>>\n{text}\n-- INVARIANT Inv\n")
    assert run(["check", path]) != 0
    assert message in output_of(capsys)


def test_an_early_read_in_the_initial_predicate_has_no_prime(tmp_path: Path, capsys):
    path = written(tmp_path, "VARIABLES x, y\nInit == x = y /\\ y = 0\nNext == UNCHANGED <<x, y>>\n")
    assert run(["check", path]) != 0
    assert "`y` is read before it has a value" in output_of(capsys)


@pytest.mark.parametrize(("code", "text"), [*MISTAKES.items(), ("Q1151", BEYOND)])
def test_in_place_of_tlc_a_mistake_is_one_warning(code, text, tmp_path: Path, capsys):
    assert run(["tlc", written(tmp_path, text)]) == 0
    output = output_of(capsys)
    assert output.count("warning[") == output.count(f"warning[{code}]") == 1 and "No error has been found" in output


@pytest.mark.parametrize("command", ["check", "prove"])
@pytest.mark.parametrize(("limit", "warnings"), [("4", 1), ("3", 0)])
def test_a_key_outside_of_the_domain_in_some_state_is_a_warning(command, limit, warnings, tmp_path: Path, capsys):
    assert run([command, written(tmp_path, BEYOND.replace("i < 4", f"i < {limit}"))]) == 0
    assert output_of(capsys).count("warning[Q1151]") == warnings
