"""The benchmark of published protocols accepts only a proof, and for a mutant only a counterexample."""

import re
from pathlib import Path

import pytest

from bench.measure import Failed
from bench.published_proofs import TABLE, Mutant, Protocol, check_mutant, check_proof, read_protocols

_LOCK = """---- MODULE Lock ----
CONSTANT Node
VARIABLES free, held
Init == free = TRUE /\\ held = {}
Next == \\E n \\in Node : \\/ free = TRUE /\\ free' = FALSE /\\ held' = held \\cup {n}
                        \\/ n \\in held /\\ free' = TRUE /\\ held' = held \\ {n}
Mutex == \\A m, n \\in held : m = n
====
"""
_NO_LIMIT = 1000


@pytest.fixture
def lock(tmp_path: Path) -> Protocol:
    (tmp_path / "some+lock").mkdir()
    (tmp_path / "some+lock" / "Lock.tla").write_text(_LOCK)
    module = tmp_path / "LockProof.tla"
    module.write_text("---- MODULE LockProof ----\n\\* Why.\nEXTENDS Lock\n\nFree == free => held = {}\n====\n")
    module.with_suffix(".cfg").write_text("INIT Init NEXT Next CONSTANT Node = {a, b} INVARIANT Mutex")
    mutant = Mutant("no test", "Lock.tla", "free = TRUE /\\ free'", "free'")
    return Protocol("Lock", "some/lock", "abc", ".", module, ["Free"], "Mutex", mutant)


def test_each_configuration_has_the_properties_of_its_row() -> None:
    protocols = read_protocols(TABLE)
    assert protocols
    for each in protocols:
        words = re.findall(r"\w+", each.module.with_suffix(".cfg").read_text(encoding="utf-8"))
        assert set(each.property.split(", ")) <= set(words), each.name


def test_only_lines_with_formulas_are_counted(lock: Protocol) -> None:
    assert lock.count_lines() == 1


def test_a_missing_or_changed_original_names_its_commit(lock: Protocol, tmp_path: Path) -> None:
    with pytest.raises(Failed, match="check out some/lock at abc"):
        lock.find_original(tmp_path / "elsewhere")
    with pytest.raises(Failed, match="check out abc"):
        check_mutant(lock._replace(mutant=lock.mutant._replace(old="absent")), lock.find_original(tmp_path), _NO_LIMIT)


@pytest.mark.costly
@pytest.mark.slow
def test_a_protocol_is_proved_and_its_mutant_is_not(lock: Protocol, tmp_path: Path) -> None:
    original = lock.find_original(tmp_path)
    assert check_proof(lock, original, _NO_LIMIT)[1] == "proved for every size"
    assert check_mutant(lock, original, _NO_LIMIT)[1] == "not proved: no test"
    assert (original / "Lock.tla").read_text() == _LOCK


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(("new", "cap"), [("(free'", _NO_LIMIT), ("free /\\ free'", _NO_LIMIT), ("free'", -1)])
def test_an_error_a_proof_or_a_time_out_refutes_no_mutant(lock: Protocol, tmp_path: Path, new: str, cap: int) -> None:
    with pytest.raises(Failed, match="no counterexample"):
        check_mutant(lock._replace(mutant=lock.mutant._replace(new=new)), lock.find_original(tmp_path), cap)
