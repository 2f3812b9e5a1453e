"""Watched values of variables that a trace leaves out, against a random walk that has kept them."""

import random
from dataclasses import replace

from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.interpret.replay import trace_of_steps
from quorate.interpret.watching import Watcher
from quorate.language.load import load_source
from quorate.language.passes.claims import without_liveness
from quorate.language.passes.pipelines import prepare_for_stepping
from quorate.search.problem import first_state
from quorate.source import Source, SpecError

from tests.fuzz.generate import spec_text


def compared_ghosts(spec):
    """Compares the variables that do not belong to a role, and returns the number of ghosts that changed."""
    decl, chance = spec.instances[0], random.Random(0)
    try:
        interpreter = Interpreter(instantiate(without_liveness(prepare_for_stepping(spec, decl)), decl))
        start = state = first_state(interpreter)
    except SpecError:  # the random assumptions contradict each other
        return 0
    steps = []
    while len(steps) < 12 and (enabled := list(interpreter.enabled_steps(state))):
        steps.append(chance.choice(enabled))
        state = steps[-1].state
    whole = trace_of_steps(interpreter, start, steps)
    values = dict(zip(whole.variables, zip(*whole.states, strict=True), strict=True))
    kept = tuple(v for v in values if not v.ghost or v.arbitrary)
    trace = replace(whole, variables=kept, states=tuple(zip(*map(values.get, kept), strict=True)))
    named = [v for v in values if v.name.isidentifier() and not v.network]
    watched = Watcher(spec, [v.name for v in named]).annotate_trace(trace).watched
    assert [(each.values, each.undefined) for each in watched] == [(values[v], ()) for v in named]
    return sum(v not in kept and len(set(values[v])) > 1 for v in named)


def test_ghost_state_is_restored_from_the_steps():
    specs = [load_source(Source("random.spec", spec_text(1, number))).spec for number in range(20)]
    assert sum(map(compared_ghosts, specs)) > 0
