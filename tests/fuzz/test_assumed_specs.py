"""Random assumptions give a proof exactly if they can be true, also after an edit with the same cache."""

import pytest
from quorate.language.load import load_source
from quorate.prove.options import ProofOptions
from quorate.prove.prove import prove
from quorate.prove.solver.cache import HintCache
from quorate.prove.witness.start import InitialStateSearch
from quorate.source import Source
from quorate.verdict import Assurance

from tests.catalogue import seeds
from tests.fuzz.assumption_specs import FAMILIES, edits
from tests.fuzz.solvers import solving_here, without_cross_check

pytestmark = pytest.mark.slow


def wrong(seed, number):
    cache, options = HintCache(None), ProofOptions(2.0, explore=0.0, jobs=1, cache=False)
    for text, possible in edits(seed, number):
        with solving_here(), without_cross_check():
            found = prove(load_source(Source("random.spec", text)).spec, options, hints=cache)
        if (found.assurance is Assurance.PROVED) is not possible:
            yield text


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("number", range(2 * len(FAMILIES)))
@pytest.mark.parametrize("seed", seeds(range(6), 1))
def test_a_spec_is_proved_exactly_if_its_assumptions_can_be_true(seed, number):
    assert list(wrong(seed, number)) == []


def test_a_proposal_that_is_believed_is_found(monkeypatch):
    monkeypatch.setattr(InitialStateSearch, "has_witness", lambda *_, **__: True)
    assert any(text for number in range(len(FAMILIES)) for text in wrong(0, number))
