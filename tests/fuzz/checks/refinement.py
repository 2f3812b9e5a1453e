"""Refinements of a variant of a random spec, or by a random mapping, compared with the definition of a refinement."""

import re
from collections.abc import Callable, Iterator
from contextlib import chdir
from dataclasses import replace
from functools import partial
from itertools import islice
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import EnabledStep, FailedStep, Interpreter, State
from quorate.interpret.witness import explain_false
from quorate.language import ir
from quorate.language.load import load_abstract_spec
from quorate.source import SpecError

from tests.fuzz.case import UNDEFINED, Case, Finding
from tests.fuzz.checks import export, safety

View = Callable[[State], State]

STATES = 40
"""How many states of the refining spec are compared."""

_CHANGES = (
    (r"^( +)require .*", r"\1skip"),
    (r"^( +)\S+ := .*", r"\1skip"),
    (r"^( +pick .*) where .*", r"\1"),
    (r"^((?:state|    durable) \w+: (?:Bool|\S+\.\.\S+)) = .*", r"\1 = any"),
    (r"^( +)(\S+ := .*)", r"\1\2\n\1\2"),
)


def refinements_agree(case: Case) -> Finding | None:
    """A refinement is violated by exactly those steps and initial states that the abstract spec does not have."""
    return _with_refinement(case, _by_definition)


def refinements_are_properties(case: Case) -> Finding | None:
    """Native code, the export and the prover agree with the interpreter about a spec with a refinement."""
    return _with_refinement(case, safety.compiled_code_agrees, export.export_agrees, safety.proofs_hold)


def _with_refinement(case: Case, *checks) -> Finding | None:
    """The first finding about a pair of specs: the case and a variant, in either role."""
    if case.spec.messages:
        return case.skip("the spec has messages")
    random = Random(case.text)
    abstract, concrete = random.sample([case.text, _variant(case.text, random)], 2)
    with TemporaryDirectory() as directory, chdir(directory):
        Path("abstract.spec").write_text(abstract, encoding="utf-8")
        refining = case.variant(concrete.replace("\ninstance ", "\nrefinement Same of abstract\ninstance "))
        if not refining.is_small:
            return case.skip("too many initial states")
        for check in checks:
            try:
                if (finding := check(refining)) is not None:
                    return replace(finding, said=f"{finding.said}\nin:\n{refining.text}which refines:\n{abstract}")
            except (SpecError, TimeoutError) as error:
                case.beyond(error)
    return None


def _variant(text: str, random: Random) -> str:
    """The spec with one line changed, if it has a suitable line."""
    found = [(match, new) for old, new in _CHANGES for match in re.finditer(old, text, re.MULTILINE)]
    if not found:
        return text
    match, new = random.choice(found)
    return text[: match.start()] + match.expand(new) + text[match.end() :]


def mappings_agree(case: Case) -> Finding | None:
    """A refinement with a mapping is violated by exactly those steps whose images the abstract spec does not have."""
    (refinement,) = case.spec.refinements
    spec, name = load_abstract_spec(case.spec, refinement), refinement.name
    sizes = tuple(
        (each, size) for each, size in case.decl.sizes if each in {x.name for x in (*spec.sorts, *spec.orders)}
    )
    concrete = Interpreter(instantiate(case.spec, case.decl))
    abstract = Interpreter(instantiate(spec, replace(case.decl, sizes=sizes)))

    def image(state: State) -> State:
        return (*(concrete.evaluate(expr, state) for _, expr in refinement.images), state[-1])

    return _compared(case, name, concrete, abstract, image, lambda state: state, image)


def _by_definition(case: Case) -> Finding | None:
    """Both specs have the same variables, so the image of a state is the state without its ghost variables."""
    spec, decl = case.spec, replace(case.decl, limits=())
    concrete = Interpreter(instantiate(spec, decl))
    abstract = Interpreter(instantiate(load_abstract_spec(spec, spec.refinements[0]), decl))
    return _compared(
        case, "Same", concrete, abstract, partial(_image, spec), partial(_image, spec), lambda state: state
    )


def _compared(
    case: Case, name: str, concrete: Interpreter, abstract: Interpreter, image: View, visible: View, counterpart: View
) -> Finding | None:
    """Compare the `image` of concrete states with the `visible` part of abstract ones.

    `counterpart` gives the abstract state from which the steps of a concrete one are matched.
    """
    clauses = {p.name: p.clauses for p in concrete.spec.properties}
    for state in islice(concrete.initial(), STATES):
        try:
            if concrete.holds(clauses[f"{name}.initially"], state) != (
                image(state) in map(visible, abstract.initial())
            ):
                return Finding("refinement", "initially", f"`{name}.initially` is wrong about {state}")
        except EvaluationError:
            case.skip(UNDEFINED)
    for before, after in _steps(concrete):
        try:
            steps = list(abstract.steps(counterpart(before)))
            if any(isinstance(step, FailedStep) for step in steps):
                case.skip(UNDEFINED)
                continue
            allowed = [counterpart(before), *(step.state for step in steps if isinstance(step, EnabledStep))]
            expected = image(after) in map(visible, allowed)
            try:
                holds = not explain_false(concrete, clauses[name], after, before)
            except EvaluationError as fault:
                return Finding("refinement", "undefined", f"`{name}` is undefined from {before} to {after}: {fault}")
            if holds != expected:
                return Finding("refinement", "step", f"`{name}` is {holds} from {before} to {after}")
        except EvaluationError:
            case.skip(UNDEFINED)
    return None


def _image(spec: ir.Spec, state: State) -> State:
    return (*(value for v, value in zip(spec.variables, state, strict=False) if v.kind != "ghost"), state[-1])


def _steps(interpreter: Interpreter) -> Iterator[tuple[State, State]]:
    """The steps from the first states, breadth first."""
    states = list(islice(interpreter.initial(), STATES // 4))
    for state in islice(states, STATES):
        for after in dict.fromkeys(step.state for step in interpreter.steps(state) if isinstance(step, EnabledStep)):
            yield state, after
            states += [after] * (after not in states)
