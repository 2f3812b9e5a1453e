"""The goals that `generate` covers in random specs agree with a search over all steps, which builds no formulas."""

import pytest
from quorate.language.load import load_source
from quorate.scenarios.documents import to_json
from quorate.scenarios.generation import Scenarios, generate
from quorate.scenarios.steps import crash_action, enabled_steps
from quorate.source import Source, SpecError
from quorate.support.breadth_first import BreadthFirst

from tests.fuzz.campaign import KINDS

FAMILIES = ("safety", "disks", "values", "links", "protocols", "choices", "maps", "unions", "steps", "unbounded")
MAX_STATES = 300


def goals_of_step(suite, state, step):
    driver, after = suite.driver, step.taken.state
    action = driver.spec.actions[step.taken.action]
    if action.qualified not in suite.labels.actions:
        return
    yield f"action {action.qualified}"
    yield f"path {suite.labels.path(action.qualified, step.branches)}"
    crash = crash_action(driver.spec, action.role)
    if crash is not None and any(enabled_steps(driver, after, crash, [step.taken.choices[0][1]])):
        for variable, old, new in zip(driver.spec.variables, state, after, strict=False):
            is_own = variable.kind == "durable" and variable.role == action.role
            if is_own and old != new and action.kind in ("action", "timeout", "on"):
                yield f"crash after {action.qualified} changes {variable.short_name}"


def compare(text):
    """Returns whether all goals were compared."""
    try:
        spec = load_source(Source("random.spec", text)).spec
        suite = generate(spec, spec.instances[0], MAX_STATES)
    except SpecError, IndexError:
        return False
    to_json(Scenarios(spec, (suite,)))
    states, reachable = BreadthFirst(suite.driver.initial_if_few(MAX_STATES) or ()), set()
    for state, _ in states:
        if len(states) > MAX_STATES:
            return False
        for action in range(len(suite.driver.spec.actions)):
            for step in enabled_steps(suite.driver, state, action):
                states.add(step.taken.state, state)
                reachable.update(goals_of_step(suite, state, step))
    if not states or (suite.missed and not suite.exhausted):
        return False
    covered = {str(goal) for run in suite.scenarios for goal in run.covers if goal.kind in ("action", "path", "crash")}
    assert covered == reachable, text
    return True


@pytest.mark.costly
@pytest.mark.slow
def test_a_complete_search_covers_exactly_the_reachable_goals():
    assert sum(compare(KINDS[family][0](1, number)) for family in FAMILIES for number in range(3)) >= 8
