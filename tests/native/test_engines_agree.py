"""Compiled code and the interpreter have the same results on the specs of the project, and on small ones of edge cases.

For large instances, the two are compared up to a depth that depends on the number of states, not on time.
"""

import re
from collections.abc import Callable, Iterable
from dataclasses import replace
from functools import cache
from pathlib import Path

import pytest
from quorate.language.ir import ExpectStates, Spec
from quorate.language.syntax.parser import read_source
from quorate.native.compiler.program import generate
from quorate.native.engine import explore
from quorate.search.answer import End
from quorate.search.interpreted.reference import explore as interpreted
from quorate.search.options import Options
from quorate.source import Source

from tests.catalogue import BUGS, SPECS, instance, names, sample, spec_of
from tests.native.agreeing import assert_symmetry_changes_nothing, nothing_expanded, question_of, summarise
from tests.pages import BLOCKS, read

LITTLE = sorted((Path(__file__).parent / "little").glob("*.spec"))
COMPARED = [path for path in SPECS if path not in BUGS]
"""The instances of bugs are large, and their counterexamples are replayed."""
BEARABLE = 2_000
"""States that the interpreter explores in a second or two."""
MODERATE = 200_000
"""States that compiled code explores in a fraction of a second."""
LARGE = {
    ("Sets", "two"),
    ("Chubby", "paused_client"),
    ("DynamoAnomalies", "stale_read"),
    ("FloodSet", "two_crashes_two_rounds"),
    ("RaftLeaseRead", "clocks_apart"),
    ("RaftLeaseRead", "lease_too_long"),
    ("ViewstampedReplicationRecovery", "two_crashes"),
}
"""Instances that have more states than that, but no `expect states`."""
ENDLESS = {"sets"}
"""Small specs with millions of states."""

pytestmark = [pytest.mark.optimised, pytest.mark.compiler]


@pytest.fixture(autouse=True)
def programs(monkeypatch: pytest.MonkeyPatch) -> None:
    """Generate a program only once, if a test runs it with several limits."""
    monkeypatch.setattr("quorate.native.engine.generate", cache(generate))


def instances(sources: Iterable[Source], quick: Callable[[int, Source], bool]) -> list[object]:
    """Test parameters for the instances of specs, which are loaded later. Those of large specs are marked `slow`.

    Instances of the reduced search are left out: they are far too large.
    """
    return [
        pytest.param(
            source, name, id=f"{Path(source.name).stem}-{name}", marks=() if quick(i, source) else pytest.mark.slow
        )
        for i, source in enumerate(sources)
        for name in names(source.text)
        if not re.search(rf"^instance {name}\n(?: .*\n)*? +engine reduced$", source.text, re.MULTILINE)
    ]


def agree(spec: Spec, name: str, **options: object) -> None:
    """Check that both engines agree, and that compiled code has the same result with and without symmetry reduction."""
    decl = instance(spec, name)
    plain = replace(decl, expected=())
    size = next((e.count for e in decl.expected if isinstance(e, ExpectStates)), 0)
    trial = Options(symmetry=False, **options)  # type: ignore[arg-type]
    question = question_of(spec, plain, trial)
    moderate = size <= MODERATE and (spec.name, name) not in LARGE
    deep = trial if moderate else replace(trial, depth=trial.depth or 6)
    reference = interpreted(question, trial, states=BEARABLE) if size <= BEARABLE else None
    if reference is None or reference.end is End.STATES:
        trial = replace(trial, depth=trial.depth or 4)
        reference = interpreted(question, trial)
    native = explore(question, trial)
    assert summarise(question, native) == summarise(question, reference)
    assert_symmetry_changes_nothing(question, deep, native if deep == trial else explore(question, deep))


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(("source", "name"), instances(map(read_source, LITTLE), quick=lambda number, _: number == 0))
@pytest.mark.slow
def test_little_specs(source: Source, name: str) -> None:
    agree(spec_of(source), name, stop_at_first=False)
    agree(spec_of(source), name, depth=3)


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    ("source", "name"),
    [
        *instances(map(read_source, LITTLE), quick=lambda *_: False),
        *sample(24, instances(map(read_source, COMPARED), quick=lambda *_: False)),
    ],
)
def test_branches_and_calls_that_are_not_expanded(source: Source, name: str) -> None:
    with nothing_expanded():
        agree(spec_of(source), name, stop_at_first=False)


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    ("source", "name"),
    sample(2, instances(map(read_source, COMPARED), quick=lambda _, source: Path(source.name).stem == "paxos")),
)
def test_specs(source: Source, name: str) -> None:
    agree(spec_of(source), name)


@pytest.mark.costly(per_commit=2)
@pytest.mark.parametrize(
    ("source", "name"),
    instances((block.source for block in BLOCKS if block.kind == "good"), quick=lambda number, _: number % 20 == 0),
)
def test_examples_of_the_documentation(source: Source, name: str) -> None:
    agree(spec_of(source, read), name)


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    ("source", "name"),
    instances((read_source(path) for path in LITTLE if path.stem not in ENDLESS), quick=lambda number, _: number == 0)[
        ::3
    ],
)
@pytest.mark.parametrize("symmetry", [True, False])
def test_threads_change_nothing(source: Source, name: str, symmetry: bool) -> None:
    """The number of threads does not even change which of several shortest counterexamples is shown."""
    spec = spec_of(source)
    decl = instance(spec, name)
    answers = []
    for threads in (1, 2, 3):
        options = Options(symmetry=symmetry, threads=threads)
        answer = explore(question_of(spec, replace(decl, expected=()), options), options)
        answers.append(replace(answer, seconds=0.0))
    assert answers[0] == answers[1] == answers[2]
