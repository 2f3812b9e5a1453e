"""Comparison of the exported TLA+ module with the interpreter."""

from collections.abc import Callable, Iterable, Iterator
from itertools import islice
from typing import NamedTuple

from quorate.export.tla import ExportedModule, export, tlc_instances
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import EnabledStep, FailedStep, Interpreter
from quorate.language import ir

from tests.export.tla_evaluator import Module, configuration
from tests.export.tla_syntax import first_error, parse, redefined
from tests.fuzz.accounts import Engine
from tests.fuzz.case import UNDEFINED, Case, Finding

STATES = 15
"""The comparison ends after the level in which it has this many states."""


class Level(NamedTuple):
    """The states at one depth, and their steps to other states."""

    states: set
    steps: set


def export_agrees(case: Case) -> Finding | None:
    """The module is valid TLA+. At each depth it has as many states and steps, and as many satisfy each property.

    Temporal formulas are parsed, but not evaluated.
    """
    pairs = zip(export(case.spec, [case.decl]), tlc_instances(case.spec, case.decl), strict=True)
    if case.spec.liveness:
        case.skip("temporal formulas are not evaluated")
    return next(filter(None, (_module_agrees(case, *pair) for pair in pairs)), None)


def _module_agrees(case: Case, exported: ExportedModule, instance: Instance) -> Finding | None:
    tree = parse(exported.text)
    if (error := first_error(tree)) is not None:
        return Finding("export", "syntax", f"export: line {error.start_point[0] + 1} of the module is not TLA+")
    if twice := sorted(set(redefined(tree))):
        return Finding("export", "names", f"export: {', '.join(twice)} already has a meaning")
    (text,) = exported.configurations.values()
    module = Module(exported.text, configuration(text))
    interpreter = Interpreter(instance)
    properties = [p for p in interpreter.spec.properties if p.kind not in ("assume", "terminal")]
    names = dict(zip(properties, _operators(module, properties), strict=True))

    def following(state):
        steps = list(interpreter.steps(state))
        for failed in (step for step in steps if isinstance(step, FailedStep)):
            raise failed.error
        return [step.state for step in steps if isinstance(step, EnabledStep)]

    def counts(depth, ours: Level, theirs: Level) -> Iterator[tuple[str, int, int]]:
        yield f"states at depth {depth}", len(ours.states), len(theirs.states)
        yield f"steps from depth {depth}", len(ours.steps), len(theirs.steps)
        for p, name in names.items():
            try:
                if p.kind == "step":
                    count = sum(interpreter.holds(p.clauses, after, state) for state, after in ours.steps)
                    yield f"steps with `{p.name}`", count, sum(module.allows(name, *step) for step in theirs.steps)
                else:
                    count = sum(interpreter.holds(p.clauses, state) for state in ours.states)
                    yield f"states with `{p.name}`", count, sum(module.holds(name, state) for state in theirs.states)
            except EvaluationError:
                case.excuse("a property is undefined. TLC evaluates only what it needs, so the module may have a value")

    in_module, depth = _levels(module.initial, module.following), None
    try:
        for depth, level in enumerate(_levels(interpreter.initial, following)):
            for what, expected, found in counts(depth, level, next(in_module, Level(set(), set()))):
                if expected != found:
                    return Finding("export", "", f"{what}: {expected} for the interpreter, {found} in the module")
    except EvaluationError:
        return case.skip(UNDEFINED)
    return case.skip("too many initial states") if depth is None else case.compared(Engine.EXPORT, properties)


def _operators(module: Module, properties: Iterable[ir.Property]) -> Iterator[str]:
    """The name of each property in the module. They follow `Spec`, and a `reachable` has a second operator."""
    names = list(module.definitions)
    rest = iter(names[names.index("Spec") + 1 :])
    for p in properties:
        yield next(rest)
        if p.kind == "reachable":
            next(rest)


def _levels(initial: Callable, following: Callable) -> Iterator[Level]:
    states, seen = set(islice(initial(), 4 * STATES)), set()
    while states and len(seen) < STATES and len(states) < 4 * STATES:
        seen |= states
        steps = {(state, after) for state in states for after in following(state) if after != state}
        yield Level(states, steps)
        states = {after for _, after in steps} - seen
