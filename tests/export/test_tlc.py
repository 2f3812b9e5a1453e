"""TLC finds the same states and violations as Quorate. The inputs are generated, so no answer is recorded."""

import re
from collections.abc import Callable, Iterator
from functools import cache
from itertools import count, islice
from pathlib import Path

import pytest
from quorate.export.tla import ExportedModule, export
from quorate.interpret.instance import instantiate
from quorate.interpret.overrides import with_overrides
from quorate.language.ir import ExpectViolated, InstanceDecl, Spec
from quorate.language.load import load_source
from quorate.language.passes.claims import without_liveness
from quorate.language.passes.fair_loss import needs_losses
from quorate.language.types import Message
from quorate.search.check import check
from quorate.search.options import Options
from quorate.source import Source, SpecError
from quorate.verdict import PropertyResult

from tests.catalogue import SPECS, instance, loaded
from tests.export import hard_specs
from tests.export.tlc import (
    checking,
    is_violated,
    listed,
    needs_tlc,
    states_without_error,
    steps_of_counterexample,
    tlc,
)
from tests.fuzz.step_formula_specs import step_formulas_text
from tests.fuzz.temporal_specs import temporal_text

MOST_STATES = 30_000
MOST_STATES_WITH_LIVENESS = 3_000  # TLC evaluates the fairness of each possible message in each step
MOST_FAIR_MESSAGES = 8  # on a fair-lossy link, each possible message doubles the work of TLC
MOST_STEPS = 12

pytestmark = [pytest.mark.tlc, needs_tlc]


def expecting(pattern: str, most: int) -> Iterator[object]:
    """The path, the instance and the groups of each expectation whose last group is at most `most`, without parsing."""
    for path in SPECS:
        for name, body in re.findall(r"^instance (\w+).*\n((?:(?: .*)?\n)*)", path.read_text("utf-8"), re.MULTILINE):
            for found in re.finditer(rf"^ +expect {pattern}", body, re.MULTILINE):
                *others, number = found.groups()
                if int(number) <= most:
                    yield pytest.param(path, name, *others, int(number), id=f"{path.stem}-{name}")


def configurations(spec: Spec, decl: InstanceDecl) -> list[tuple[ExportedModule, str]]:
    """The modules of an instance, each with its configuration. The first one has the states of the instance."""
    return [(module, text) for module in export(spec, [decl]) for text in module.configurations.values()]


def possible_messages(spec: Spec, decl: InstanceDecl) -> int:
    domains = instantiate(spec, decl).valuations[0].domains
    return sum(domains.size(Message(each.name)) for each in spec.messages)


def is_beyond_the_bounds(violation: PropertyResult) -> bool:
    return violation.trace is not None and violation.trace.repeats is not None


def assert_tlc_agrees(spec: Spec, decl: InstanceDecl, directory: Path) -> None:
    """TLC checks together the properties that hold, and each violated one alone."""
    verdict = check(spec, decl, Options(stop_at_first=False, symmetry=False))
    violated = {each.name: each for each in verdict.violations if each.kind != "reachable"}
    assert not verdict.cut and verdict.census is not None
    unchecked = set(violated)
    for number, (module, text) in enumerate(configurations(spec, decl)):
        states = states_without_error(tlc(module, checking(text, listed(text) - violated.keys()), directory))
        assert number > 0 or states == verdict.census.states
        for violation in (violated[name] for name in sorted(listed(text) & violated.keys())):
            unchecked.remove(violation.name)
            if is_beyond_the_bounds(violation):
                assert [warning.code for warning in module.warnings] == ["Q0752"]
                continue
            output = tlc(module, checking(text, [violation.name]), directory)
            assert is_violated(output), f"{violation.name}\n{output}"
            if violation.kind != "liveness" and violation.trace is not None:
                assert steps_of_counterexample(output) == len(violation.trace.steps), output
    assert not unchecked


# --- the gallery ------------------------------------------------------------------------------------


@pytest.mark.parametrize(("path", "name", "states"), list(expecting(r"states (\d+)(?![\d ]*up to)", MOST_STATES)))
def test_tlc_finds_the_same_states_and_no_other_violation(path: Path, name: str, states: int, tmp_path: Path) -> None:
    spec = loaded(path).spec
    spec = spec if states <= MOST_STATES_WITH_LIVENESS else without_liveness(spec)
    decl = instance(spec, name)
    left_out = {each.name for each in decl.expected if isinstance(each, ExpectViolated)}
    if needs_losses(spec) and possible_messages(spec, decl) > MOST_FAIR_MESSAGES:
        left_out |= {each.name for each in spec.liveness}
    outputs = [tlc(m, checking(text, listed(text) - left_out), tmp_path) for m, text in configurations(spec, decl)]
    found, *_ = map(states_without_error, outputs)
    assert found == states


@pytest.mark.parametrize(
    ("path", "name", "violated", "steps"), list(expecting(r"violated (\w+) after (\d+)", MOST_STEPS))
)
def test_tlc_finds_the_same_violation(path: Path, name: str, violated: str, steps: int, tmp_path: Path) -> None:
    spec = loaded(path).spec
    decl = instance(spec, name)
    ((module, text),) = [each for each in configurations(spec, decl) if violated in listed(each[1])]
    output = tlc(module, checking(text, [violated]), tmp_path)
    if violated not in {p.name for p in spec.liveness}:
        assert is_violated(output) and steps_of_counterexample(output) == steps, output
    elif not is_violated(output):  # the loop that TLC finds can have another length
        found = next(each for each in check(spec, decl, Options()).violations if each.name == violated)
        assert states_without_error(output) and is_beyond_the_bounds(found) and module.warnings


def test_tlc_agrees_on_tendermint_whose_proposers_are_a_map(tmp_path: Path) -> None:
    spec = loaded(next(path for path in SPECS if path.stem == "tendermint")).spec
    assert_tlc_agrees(spec, with_overrides(spec, spec.instances[0], {"Value": "1"}), tmp_path)


# --- other specs ------------------------------------------------------------------------------------


@pytest.mark.parametrize("name", hard_specs.ALL)
def test_tlc_agrees_on_specs_that_are_hard_to_translate(name: str, tmp_path: Path) -> None:
    spec = load_source(Source(f"{name}.spec", hard_specs.ALL[name])).spec
    assert_tlc_agrees(spec, spec.instances[0], tmp_path)


@cache
def random_specs(first: int, number: int, text_of: Callable[[int, int], str] = temporal_text) -> list[Spec]:
    """Every second random spec, without those that have no initial state or no translation."""

    def usable() -> Iterator[Spec]:
        for each in count(first, 2):
            try:
                spec = load_source(Source(f"random{each}.spec", text_of(3, each))).spec
                export(spec, spec.instances)
                check(spec, spec.instances[0], Options(depth=0))
            except SpecError:
                continue
            yield spec

    return list(islice(usable(), number))


@pytest.mark.parametrize("number", range(100))
def test_tlc_agrees_on_random_liveness_properties(number: int, tmp_path: Path) -> None:
    spec = random_specs(0, 100)[number]
    assert_tlc_agrees(spec, spec.instances[0], tmp_path)


@pytest.mark.parametrize("number", range(8))
def test_tlc_agrees_on_random_formulas_about_steps(number: int, tmp_path: Path) -> None:
    spec = random_specs(0, 8, step_formulas_text)[number]
    assert_tlc_agrees(spec, spec.instances[0], tmp_path)


@pytest.mark.parametrize("number", range(20))
def test_tlc_agrees_on_random_networks_with_constraints(number: int, tmp_path: Path) -> None:
    spec = random_specs(1, 20)[number]
    assert_tlc_agrees(spec, spec.instances[0], tmp_path)
