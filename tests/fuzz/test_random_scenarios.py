"""Scenarios about random runs of random specs agree with a search over all steps, which reads no names."""

from dataclasses import replace
from random import Random

import pytest
from quorate.check.scenarios.running import run_scenarios
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import EnabledStep, Interpreter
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


def compare(text, chance):
    """Returns the statuses that were compared."""
    try:
        spec = load_source(Source("random.spec", text)).spec
        decl = spec.instances[0]
        interpreter = Interpreter(instantiate(without_liveness(prepare_for_scenarios(spec, decl)), decl))
        claims = list(random_claims(interpreter, chance))
    except (SpecError, IndexError):
        return []
    head = next(line for line in read_lines(spec.source)[0] if line.lexemes[0].text == "instance")
    rows, end = text.split("\n"), head.last.lexemes[-1].span.end_line
    rows[end:end] = (f"    scenario S_{n}\n        " + "\n        ".join(lines) for n, (lines, _) in enumerate(claims))
    spec = load_source(Source("random.spec", "\n".join(rows))).spec
    results = (
        run_scenarios(spec, spec.instances[0], written_scenarios(spec, spec.instances[0].name), UNLIMITED)
        if claims
        else ()
    )
    for (lines, holds), result in zip(claims, results, strict=True):
        if not (holds and "a longer order" in result.message):
            assert result.status is (Status.HOLDS if holds else Status.VIOLATED), (lines, result.message, text)
    return [result.status for result in results]


@pytest.mark.slow
def test_scenarios_agree_with_the_steps_of_the_interpreter():
    families = ("safety", "disks", "values", "links", "protocols", "choices", "maps", "unions", "steps")
    texts = (KINDS[family][0](1, number) for family in families for number in range(2))
    statuses = [status for seed, text in enumerate(texts) for status in compare(text, Random(seed))]
    assert min(statuses.count(Status.HOLDS), statuses.count(Status.VIOLATED)) > 50
