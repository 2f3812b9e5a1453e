"""Helpers to compare engines: the results of two searches in a form that must be equal."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from typing import Any
from unittest.mock import patch

from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.language.ir import InstanceDecl, Spec
from quorate.language.passes.pipelines import prepare_for_instance
from quorate.native.compiler.lower import context
from quorate.native.compiler.lower.functions import actions
from quorate.native.engine import explore as compiled
from quorate.search.answer import ERROR, Answer, End
from quorate.search.interpreted.reference import explore as interpreted
from quorate.search.options import Options
from quorate.search.problem import Problem, problem


@dataclass(frozen=True)
class Summary:
    """The parts of an answer that do not depend on the choice between several shortest runs."""

    end: End
    states: int
    transitions: int
    depth: int
    frontier: int
    taken: tuple[int, ...]
    discovered: tuple[int, ...]
    bounds: tuple[tuple[str, int], ...]
    runs: tuple[tuple[int, int], ...]
    probes: frozenset[int]


def summarise(question: Problem, answer: Answer) -> Summary:
    probes = {i for i, goal in enumerate(question.goals) if goal.kind == "probe"}
    found = [each for each in answer.found if each.subject not in probes]
    earliest = min((len(each.run) for each in found if each.subject >= 0), default=None)
    # The interpreter does not evaluate a property after its first violation, so it may miss a fault at the same depth.
    found = [f for f in found if f.subject != ERROR or earliest is None or len(f.run) < earliest]
    return Summary(
        answer.end,
        answer.states,
        answer.transitions,
        answer.depth,
        answer.frontier,
        answer.taken,
        answer.discovered,
        answer.bounds,
        tuple(sorted((each.subject, len(each.run)) for each in found)),
        frozenset(each.subject for each in answer.found) & probes,
    )


@contextmanager
def nothing_expanded() -> Iterator[None]:
    """Compile all actions and definitions like large ones."""
    with patch.object(actions, "FEW_PATHS", 0), patch.object(context, "MAX_INLINED", 0):
        yield


def question_of(spec: Spec, decl: InstanceDecl, options: Options) -> Problem:
    return problem(Interpreter(instantiate(prepare_for_instance(spec, decl), decl)), options)


def both(spec: Spec, decl: InstanceDecl, **options: Any) -> tuple[Summary, Summary]:
    """The results of the interpreter, and of compiled code without symmetry reduction."""
    chosen = Options(symmetry=False, **options)
    question = question_of(spec, decl, chosen)
    return summarise(question, interpreted(question, chosen)), summarise(question, compiled(question, chosen))


def assert_symmetry_changes_nothing(question: Problem, options: Options, whole: Answer) -> None:
    """Compare compiled code with symmetry reduction with its answer without it."""
    assert not question.exact, "an instance with `expect states` is never reduced"
    assert verdict(question, compiled(question, replace(options, symmetry=True))) == verdict(question, whole)


def verdict(question: Problem, answer: Answer) -> tuple[End, int, Any]:
    """The parts of an answer that do not depend on symmetry reduction: the end, the depth, and the findings."""
    summary = summarise(question, answer)
    return answer.end, answer.depth, (summary.runs, summary.probes)
