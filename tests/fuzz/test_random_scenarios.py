"""Scenarios about random runs of random specs agree with a search over all steps, which reads no names."""

import re
from dataclasses import replace
from itertools import product
from random import Random

import pytest
from quorate.check.scenarios.running import run_scenarios
from quorate.interpret.instance import instantiate, with_overrides
from quorate.interpret.interpreter import EnabledStep, FailedStep, Interpreter
from quorate.interpret.replay import TraceWriter
from quorate.language.load import load_source
from quorate.language.passes.claims import without_liveness
from quorate.language.passes.pipelines import prepare_for_scenarios
from quorate.language.scenarios import written_scenarios
from quorate.language.syntax.logical_lines import read_lines
from quorate.report.text.trace import event_text
from quorate.source import Source, SpecError
from quorate.support.budget import UNLIMITED
from quorate.verdict import Status

from tests.fuzz.campaign import KINDS

OWN_STEPS = ("action", "timeout", "on")


def shown_steps(interpreter, state):
    writer = TraceWriter(interpreter, state)
    return [(writer.show_step(state, step), step.state) for step in interpreter.enabled_steps(state)]


def is_same(step, other):
    return (step.action, step.node, step.received) == (other.action, other.node, other.received)


def random_claims(interpreter, chance):
    """Yields the lines of scenarios, each with whether it holds. Their steps have no arguments but a message."""
    states, lines, seen = interpreter.initial_if_few(50) or [], [], {}
    for _ in range(4):
        is_plain = all(isinstance(step, EnabledStep) for state in states for step in interpreter.steps(state))
        steps = [each for state in states for each in shown_steps(interpreter, state) if each[0].kind in OWN_STEPS]
        if not is_plain or not 0 < len(steps) < 300:
            return
        seen |= {event_text(replace(step, arguments=())): step for step, _ in steps}
        for name in chance.sample(sorted(seen), min(3, len(seen))):
            is_enabled = any(is_same(step, seen[name]) for step, _ in steps)
            yield [*lines, name], is_enabled
            yield [*lines, f"blocked {name}"], not is_enabled
        chosen, _ = chance.choice(steps)
        yield [*lines, event_text(chosen)], True
        yield [*lines, f"blocked {event_text(chosen)}"], False
        lines.append(event_text(replace(chosen, arguments=())))
        states = list({state: None for step, state in steps if is_same(step, chosen)})


def random_run(interpreter, chance):
    """Yields a run with the full names of its steps, faults too, as `explore` saves it."""
    states, lines = interpreter.initial_if_few(50) or [], []
    for _ in range(6):
        steps = [step for state in states for step in interpreter.steps(state)]
        if not 0 < len(steps) < 1000 or any(isinstance(step, FailedStep) for step in steps):
            return
        named = [
            (step.action, event_text(step), after) for each in states for step, after in shown_steps(interpreter, each)
        ]
        if not named:
            return
        action = chance.choice(sorted({action for action, _, _ in named}))
        lines.append(chance.choice([name for each, name, _ in named if each == action]))
        yield [*lines], True
        states = list({after: None for _, name, after in named if name == lines[-1]})


def interpreter_of(spec, **settings):
    decl = with_overrides(spec, spec.instances[0], settings)
    return Interpreter(instantiate(without_liveness(prepare_for_scenarios(spec, decl)), decl))


def results_of(spec, scenarios):
    head = next(line for line in read_lines(spec.source)[0] if line.lexemes[0].text == "instance")
    rows, end = spec.source.text.split("\n"), head.last.lexemes[-1].span.end_line
    rows[end:end] = (f"    scenario S_{n}\n        " + "\n        ".join(lines) for n, lines in enumerate(scenarios))
    spec = load_source(Source("random.spec", "\n".join(rows))).spec
    return run_scenarios(spec, spec.instances[0], written_scenarios(spec, spec.instances[0].name), UNLIMITED)


def compare(text, chance):
    """Returns the statuses that were compared."""
    try:
        spec = load_source(Source("random.spec", text)).spec
        interpreter = interpreter_of(spec)
        claims = [*random_claims(interpreter, chance), *random_run(interpreter, chance)]
    except SpecError, IndexError:
        return []
    results = results_of(spec, [lines for lines, _ in claims]) if claims else ()
    for (lines, holds), result in zip(claims, results, strict=True):
        if not (holds and "it passes in this instance" in result.message):
            assert result.status is (Status.HOLDS if holds else Status.VIOLATED), (lines, result.message, text)
    return [result.status for result in results]


@pytest.mark.costly
@pytest.mark.slow
def test_scenarios_agree_with_the_steps_of_the_interpreter():
    families = ("safety", "disks", "values", "links", "protocols", "choices", "maps", "unions", "steps")
    texts = (KINDS[family][0](1, number) for family in families for number in range(2))
    texts = (*texts, KINDS["transit"][0](2, 1))  # its crashes have a choice with blanks in its name
    statuses = [status for seed, text in enumerate(texts) for status in compare(text, Random(seed))]
    assert min(statuses.count(Status.HOLDS), statuses.count(Status.VIOLATED)) > 50


def clashing_spec(chance):
    """A spec whose actions, fields and picks share names, and whose steps meet bounds."""

    def guard():
        return chance.choice(["true", "a == 0", "a != 0", "exists u in Token: u > t", "forall u in Token: u <= t"])

    def effect():
        return chance.choice(["a := 1 - a", "t := t.next", "send M(a) to S"])

    return f"""spec Clashing
sort Node
order Token from zero
message M(x: 0..1) to S
network reordering
state a: 0..1 = 0
state t: Token = zero
procedure choose()
    pick x in 0..1 where x == a or ({guard()})
    a := 1 - x
action go(x in 0..1)
    require {guard()}
    send M(x) to S
    if x == 1
        {effect()}
action twice
    choose()
    choose()
    {effect()}
role Node
    action go(x in 0..1)
        send M(1 - x) to S
single role S
    durable got: 0..1 = 0
    on M(m)
        pick x in 0..1 where x != got
        got := x
instance small
    Node = 1
    Token = 2
    messages <= 1
"""


BITS = list(product("01", repeat=2))
FULL_NAMES = [
    *(f"{node}go(x: {x})" for node in ("", "n0 ") for x in "01"),
    *(f"twice(x: {x}, x: {y})" for x, y in BITS),
    *(f"S on M(x: {x}) with x = {y}" for x, y in BITS),
]
SHORT_NAMES = ["go", "n0 go", "twice", "S on M"]


def passes(interpreter, lines):
    """Whether the lines are true of the steps whose printed names begin with them."""
    states = set(interpreter.initial())
    for line in lines:
        steps = (each for state in states for each in shown_steps(interpreter, state))
        after = {state for step, state in steps if event_text(step).startswith(line.removeprefix("blocked "))}
        if bool(after) == line.startswith("blocked "):
            return False
        states = after or states
    return True


@pytest.mark.parametrize("seed", range(4))
def test_a_scenario_that_holds_is_true_with_higher_bounds(seed):
    chance = Random(seed)
    spec = load_source(Source("random.spec", clashing_spec(chance))).spec
    small, large = interpreter_of(spec), interpreter_of(spec, Token="5", messages="9")
    scenarios = [
        [*chance.choices(SHORT_NAMES * 3 + FULL_NAMES, k=chance.randrange(3)), prefix + name]
        for name in SHORT_NAMES + FULL_NAMES
        for prefix in ("", "blocked ") * 2
    ]
    results = results_of(spec, scenarios)
    for lines, result in zip(scenarios, results, strict=True):
        if result.status is not Status.UNKNOWN:
            assert passes(small, lines) == (result.status is Status.HOLDS), (lines, result.message)
        if result.status is Status.HOLDS and lines[-1].startswith("blocked "):
            assert passes(large, lines), lines
    assert {Status.HOLDS, Status.VIOLATED} <= {result.status for result in results}
    surplus = re.sub(r"x(: | = )\d", r"\g<0>, \g<0>", chance.choice(FULL_NAMES))
    with pytest.raises(SpecError, match="no further argument"):
        results_of(spec, [[surplus]])
