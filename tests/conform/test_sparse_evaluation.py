"""The sparse evaluation of conformance finds the same steps and values as the interpreter, in each state."""

from itertools import islice
from pathlib import Path

import pytest
from quorate.conform.stepping.single_step import Driver, TakenStep
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.language.ir import Expr
from quorate.language.passes.pipelines import prepare_for_instance

from tests.catalogue import by_spec, loaded

ROOT = Path(__file__).parent.parent.parent
SPECS = sorted([*(ROOT / "specs").glob("*.spec"), *(ROOT / "tests" / "native" / "little").glob("*.spec")])


def states(interpreter: Interpreter, most: int) -> list[State]:
    """Return states from a breadth-first search, a sample of many depths."""
    seen = dict.fromkeys(islice(interpreter.initial(), 20))
    edge = list(seen)
    while edge and len(seen) < most:
        following = [state for before in edge[:12] for _, state in interpreter.expand(before).steps]
        edge = [state for state in dict.fromkeys(following) if state not in seen][-12:]
        seen |= dict.fromkeys(edge)
    return list(seen)


def answer(interpreter: Interpreter, clause: Expr, state: State) -> bool | str:
    try:
        return interpreter.holds([clause], state)
    except EvaluationError as fault:
        return fault.message


@pytest.mark.costly(per_commit=3)
@pytest.mark.parametrize("path", by_spec(SPECS))
def test_steps_equal_those_of_the_interpreter(path: Path) -> None:
    spec = loaded(path).spec
    decl = spec.instances[0]
    instance = instantiate(prepare_for_instance(spec, decl), decl)
    reference, driver = Interpreter(instance), Driver(instance)
    for state in states(reference, 60):
        expected = reference.expand(state)
        assert driver.expand(state) == expected
        taken = [
            (number, result.taken.state)
            for number in range(len(instance.spec.actions))
            for result in driver.try_action(state, number, {})
            if isinstance(result, TakenStep)
        ]
        assert sorted(taken, key=repr) == sorted(expected.steps, key=repr)


@pytest.mark.costly(per_commit=28)
@pytest.mark.parametrize("path", by_spec(SPECS))
def test_values_equal_those_of_the_interpreter(path: Path) -> None:
    spec = loaded(path).spec
    decl = spec.instances[0]
    instance = instantiate(prepare_for_instance(spec, decl), decl)
    reference, driver = Interpreter(instance), Driver(instance)
    properties = [p for p in instance.spec.properties if p.kind in ("invariant", "lemma", "reachable", "terminal")]
    for state in states(reference, 20)[::3]:
        for property_ in properties:
            for clause in property_.clauses:
                assert answer(driver, clause, state) == answer(reference, clause, state), clause.span.text
