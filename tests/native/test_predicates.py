"""The cached values of clauses are equal to newly evaluated ones."""

import random
from dataclasses import replace
from itertools import pairwise
from pathlib import Path

import pytest
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.language.ir import Property
from quorate.language.passes.pipelines import prepare_for_instance

from tests.catalogue import by_spec, loaded

SPECS = sorted((Path(__file__).parents[2] / "specs").glob("*.spec"))


def mixed(interpreter: Interpreter, chance: random.Random) -> list[State]:
    """Random combinations of the values in three states of a run. Most are unreachable and violate properties."""
    run = [next(interpreter.initial())]
    while len(run) < 40 and (steps := interpreter.expand(run[-1]).steps):
        run.append(chance.choice(steps)[1])
    few = chance.choices(run, k=3)
    return [tuple(chance.choice(values) for values in zip(*few, strict=True)) for _ in range(40)]


def evaluated(interpreter: Interpreter, p: Property, before: State | None, after: State) -> bool | None:
    try:
        return interpreter.holds(p.clauses, after, before)
    except EvaluationError:
        return None


def cached(interpreter: Interpreter, p: Property, states: list[State]) -> list[bool | None]:
    keeps, holds = interpreter.step_predicate(p.clauses), interpreter.predicate(p.clauses)
    found: list[bool | None] = []
    for before, after in pairwise(states):
        try:
            found.append(keeps(before, after) if p.kind == "step" else holds(after))
        except EvaluationError:
            found.append(None)
    return found


@pytest.mark.costly(per_commit=8)
@pytest.mark.parametrize("path", by_spec(SPECS))
def test_cached_values_of_clauses_are_correct(path: Path) -> None:
    spec = loaded(path).spec
    decl = replace(spec.instances[0], only=None)  # its `check` line may name only liveness properties
    interpreter = Interpreter(instantiate(prepare_for_instance(spec, decl), decl))
    states = mixed(interpreter, random.Random(0))
    answers = set()
    for p in interpreter.spec.properties:
        pairs = pairwise(states)
        expected = [evaluated(interpreter, p, before if p.kind == "step" else None, after) for before, after in pairs]
        assert cached(interpreter, p, states) == expected, p.name
        answers |= set(expected)
    assert answers >= {True, False}
