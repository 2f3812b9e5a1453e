"""Damaged specs, from the text to the verdict: every input gives a verdict or diagnostics, with limited work."""

import random
import re
from collections.abc import Sequence
from pathlib import Path

import pytest
from quorate.interpret.instance import default_instance
from quorate.language.load import LoadedSpec, load_source
from quorate.report.formats.json import read_document, report_to_json
from quorate.report.results import Report, verdict_result
from quorate.report.text.style import Style
from quorate.report.text.verdicts import report
from quorate.search.check import check
from quorate.search.interpreted.reference import interpreter_up_to
from quorate.search.options import Options
from quorate.source import Source, SpecError

from tests.effort import counted
from tests.mutate import ALL, SMALL, Damage, mutated
from tests.pages import read

SPECS = sorted((Path(__file__).parents[2] / "specs").rglob("*.spec"))
BATCHES = 8
READ_EACH, EXPLORED_EACH = 190, 60
"""The number of damaged specs that a batch reads, and of others that it explores if they have no errors."""

BRIEF = interpreter_up_to(300)

TEXTS = [path.read_text(encoding="utf-8") for path in SPECS]
WEIGHTS = [1 / len(text) ** 2 for text in TEXTS]  # short texts are chosen more often, since only the damage matters


def damaged(rng: random.Random, damages: Sequence[Damage], most: int) -> str:
    return mutated(rng.choices(TEXTS, WEIGHTS)[0], rng, damages, most)


def load(text: str, read=read) -> LoadedSpec | None:
    """Return the spec, or None if it has errors. All errors are checked."""
    try:
        return load_source(Source("damaged.spec", text), read=read)
    except SpecError as error:
        assert error.diagnostics
        for diagnostic in error.diagnostics:
            assert re.fullmatch(r"Q\d{4}", diagnostic.code)
            assert diagnostic.message and diagnostic.span is not None
            assert diagnostic.render().startswith(f"error[{diagnostic.code}]: ")
        return None


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("batch", range(BATCHES))
def test_damaged_specs_give_only_diagnostics(batch: int) -> None:
    loaded = 0
    for seed in range(batch * READ_EACH, (batch + 1) * READ_EACH):
        loaded += load(damaged(random.Random(seed), ALL, 3)) is not None
    assert 0 < loaded < READ_EACH, "the damage is too heavy, or too light"


@pytest.mark.costly
@pytest.mark.slow
def test_work_on_damaged_specs_is_limited_by_their_length() -> None:
    bases: set[str] = set()

    def recording(path):
        bases.add((source := read(path)).text)
        return source

    for seed in range(0, BATCHES * READ_EACH, 100):
        text = damaged(random.Random(seed), ALL, 3)
        bases.clear()
        _, calls = counted(lambda text=text: load(text, recording))  # type: ignore[misc]
        assert calls < 1_000 * sum(map(len, (text, *bases))), f"seed {seed}"


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("batch", range(BATCHES // 2))
def test_damaged_specs_are_explored_or_refused(batch: int) -> None:
    explored = 0
    for seed in range(1_000_000 + batch * EXPLORED_EACH, 1_000_000 + (batch + 1) * EXPLORED_EACH):
        loaded = load(damaged(random.Random(seed), SMALL, 2))
        if loaded is None:
            continue
        instances = loaded.spec.instances or (default_instance(loaded.spec),)
        try:
            verdict = check(loaded.spec, instances[0], Options(depth=3), engine=BRIEF)
        except SpecError as error:
            assert error.diagnostics
            continue
        explored += 1
        assert report(verdict, Style(80))
        assert read_document(report_to_json(Report((verdict_result(verdict),)))) == (verdict,)
    assert explored > EXPLORED_EACH // 10
