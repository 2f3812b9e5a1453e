"""Mutants of proved specs are not proved: the prover finds a counterexample to induction for each."""

from __future__ import annotations

from pathlib import Path

import pytest
from catalogue import by_spec, sample
from mutants import MUTANTS, is_proved, load_mutant
from proving import changed, refutations
from quorate.language.load import load, load_source
from quorate.prove.obligations import plan
from quorate.prove.solver.budget import Budget
from quorate.prove.solver.discharge import ProofOptions
from quorate.source import SpecError

UNSUPPORTED = {"raft_elects_with_half_of_votes"}
"""Mutants that use the size of a set, which proofs do not support."""


BROKEN = [path for path in MUTANTS if path.stem not in UNSUPPORTED and is_proved(load_mutant(path).base)]


@pytest.mark.parametrize("path", sample(3, by_spec(BROKEN)))
def test_mutant_is_not_proved(path: Path) -> None:
    """Only the obligations that the mutation changes are tried. The others are proved for the original spec."""
    mutant = load_mutant(path)
    obligations = plan(load_source(mutant.source, "set").spec)
    options = ProofOptions(timeout=10.0, jobs=1, budget=Budget(shrink=0.0, explore=0.0))
    results = refutations(obligations, changed(obligations, mutant.base), options)
    assert next(results, None) is not None, "it should have a counterexample to induction"


def test_two_plans_of_a_spec_have_equal_obligations(tmp_path: Path) -> None:
    """Also with a set in a message, which gets a sort of its own."""
    path = tmp_path / "groups.spec"
    path.write_text(
        "spec Groups\nnetwork duplicating, reordering\nsort Node\nmessage Group(members: Set[Node])\n"
        "action tell(n in Node)\n    send Group({n})\n"
        "invariant NotEmpty\n    forall g in Set[Node]: sent Group(g) => g != {}\n"
    )
    obligations = plan(load(path, "set").spec)
    assert obligations.evaluator.signature.reified
    assert changed(obligations, path) == []


@pytest.mark.parametrize("name", sorted(UNSUPPORTED))
def test_unsupported_mutants_raise_an_error(name: str) -> None:
    (path,) = (path for path in MUTANTS if path.stem == name)
    with pytest.raises(SpecError) as error:
        plan(load_source(load_mutant(path).source, "set").spec)
    assert [d.code for d in error.value.diagnostics] == ["Q0902"]
