"""The forms that the translation for a proof rewrites keep their meaning. Each import is compared with its module."""

import pytest
from quorate.proof_driver.translation import ModuleTranslation
from quorate.tla.request import Request

from tests.catalogue import THOROUGH
from tests.edits import replaced
from tests.tla.importing import written
from tests.tla.random_forms import random_recursion, random_update


def translated(directory, text, **request):
    return ModuleTranslation(Request(written(directory, text), **request)).spec


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("first", range(0, 1000 if THOROUGH else 50, 50))
def test_a_random_recursion_has_the_value_that_the_module_gives_it(first, tmp_path):
    proofs = [
        ModuleTranslation(Request(written(tmp_path, random_recursion(seed)))) for seed in range(first, first + 50)
    ]
    assert 0 < sum(bool(proof.runs.translation.abstracted) for proof in proofs) < 40


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("first", range(0, 200 if THOROUGH else 10, 10))
def test_a_random_update_has_the_value_that_the_module_gives_it(first, tmp_path):
    texts = map(random_update, range(first, first + 10))
    specs = [translated(tmp_path, text, replaces_tlc=True) for text in texts]  # some fields are missing on purpose
    assert sum(not each.oversized for each in specs) >= 5


WORKERS = r"""CONSTANTS Worker, Other
VARIABLES busy, owner
Init == busy = [w \in Worker |-> FALSE] /\ owner = "nobody"
Next == \E w \in Worker : busy' = [busy EXCEPT ![w] = ~@] /\ owner' = w
Inv == \A w \in Worker : CLAIM
-- CONSTANTS Worker = SET INVARIANT Inv
"""
STRINGS, NUMBERS = '{"a", "b"} Other = "b"', "{1, 2} Other = 2"


@pytest.mark.parametrize(
    ("elements", "claim", "is_sort"),
    [
        (STRINGS, r"busy[w] \/ <<w, 1>> # <<owner, 2>>", True),
        (STRINGS, r'w # "c" /\ w \in {CHOOSE v \in Worker : v = w}', True),
        (NUMBERS, r"Cardinality({w}) = 1 /\ Append(<<>>, [id |-> w])[1].id = w", True),
        (STRINGS, 'w # "a"', False),
        (STRINGS, "w # Other", False),
        (STRINGS, r'w # "" \o "a"', False),
        (STRINGS, r"w \in STRING", False),
        (STRINGS, "busy # [a |-> TRUE, b |-> TRUE]", False),
        (STRINGS, r"busy \in [a : BOOLEAN, b : BOOLEAN]", False),
        (STRINGS, r"busy.a \/ TRUE", False),
        (NUMBERS, "w # 2", False),
        (NUMBERS, "w # Other", False),
        (NUMBERS, "w # Cardinality({w})", False),
        (NUMBERS, r"\A v \in Worker : w <= v \/ v < w", False),
        (NUMBERS, "w + 1 # w", False),
        (NUMBERS, r"w \in Nat", False),
        (NUMBERS, r"Worker \subseteq Int", False),
        (NUMBERS, r"w \notin 2..5", False),
        (NUMBERS, "busy # <<TRUE, TRUE>>", False),
        (NUMBERS, r"busy \in Seq(BOOLEAN)", False),
        (NUMBERS, r"busy \in BOOLEAN \X BOOLEAN", False),
        (NUMBERS, "Len(busy) = 2", False),
        (NUMBERS, "<<5, 6>>[w] > 0", False),
    ],
)
def test_a_set_is_a_sort_only_if_its_elements_are_only_identifiers(elements, claim, is_sort, tmp_path):
    text = replaced(WORKERS, ("CLAIM", claim), ("SET", elements))
    text = text if elements == STRINGS else replaced(text, ('owner = "nobody"', r"owner \in Worker"))
    spec = translated(tmp_path, text)
    assert bool(spec.sorts) is is_sort
    assert ("Worker_is_as_configured" in spec.source.text) is not is_sort


def test_sets_that_share_an_element_are_not_two_sorts(tmp_path):
    text = replaced(WORKERS, ("CLAIM", r"w \notin Other"), ("SET", '{"a", "b"} Other = {"b", "c"}'))
    assert not translated(tmp_path, text).sorts


def test_a_premise_about_a_variable_that_changes_is_not_read_as_one_about_each_state(tmp_path):
    text = "VARIABLE x\nInit == x = 0\nNext == x' = 1 - x\nSafe == x = 0 => [](x = 0)\n-- PROPERTY Safe"
    translation = ModuleTranslation(Request(written(tmp_path, text))).runs.translation
    assert [*translation.unproved] == ["Safe"] and not any(claim.origin for claim in translation.properties)
