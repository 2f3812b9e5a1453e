"""`CHOOSE`, quantifiers and folds take values in the order of TLC, and warn where that is not known."""

import json
import os
import re
from pathlib import Path

import pytest
from quorate.search.options import Options
from quorate.tla.direct.check import DirectCheck
from quorate.tla.importing.importer import Import
from quorate.tla.loading import LoadedModule
from quorate.tla.request import Request

from tests.catalogue import THOROUGH
from tests.export.tlc import needs_tlc, outcome
from tests.tla.importing import direct_verdict_of, models, result_of, verdict_of, was_repeated, written
from tests.tla.random_ties import RandomModel
from tests.tla.recorded_words import LIBRARY, derive_words

FIRST_SEED = int(os.environ.get("QUORATE_TIES_SEED", "0"))
MODELS = models("ties.txt")

each_model = pytest.mark.parametrize("model", MODELS, ids=lambda model: model.name)


def check_directly(path, **request):
    """The verdict, and the lines with a warning about the order."""
    check = DirectCheck(Request(path, **request))
    verdict = check.check(Options(threads=1))
    return verdict, {each.span.line for each in check.warnings if each.code == "Q1108"}


@pytest.mark.compiler
@each_model
def test_a_check_has_the_result_of_tlc_or_warns(model, tmp_path):
    verdict, lines = check_directly(written(tmp_path, model.text))
    assert result_of(verdict) + ", warns" * bool(lines) == model.result


@pytest.mark.slow
@pytest.mark.parametrize("model", [x for x in MODELS if x.name.startswith("choice")], ids=lambda model: model.name)
def test_a_translation_has_the_same_result_and_warning(model, tmp_path):
    path = written(tmp_path, model.text)
    warns = any(each.code == "Q1108" for each in Import(Request(path)).warnings)
    assert result_of(verdict_of(path)) + ", warns" * warns == model.result


@pytest.mark.compiler
def test_a_tie_without_a_warning_needs_no_assumption_of_symmetry(tmp_path):
    text = r"""CONSTANT Node
VARIABLE x
Init == x = {}
Next == x # Node /\ x' = x \cup {CHOOSE n \in Node : n \notin x}
Symmetry == Permutations(Node)
-- CONSTANT Node = {a, b} SYMMETRY Symmetry"""
    verdict, lines = check_directly(written(tmp_path, text))
    assert (result_of(verdict), verdict.assumes_view) == ("3", False) and not lines


@pytest.mark.compiler
def test_a_choice_that_is_undefined_in_another_order_repeats_the_search_without_symmetry(tmp_path):
    text = r"""CONSTANT Node
VARIABLE q
Init == q = [n \in Node |-> <<>>]
Next == \E m, n \in Node : m # n /\ q = [k \in Node |-> <<>>] /\ q' = [q EXCEPT ![m] = <<1>>]
Inv == (\A n \in Node : q[n] = <<>>) \/ q[CHOOSE n \in Node : Head(q[n]) = 1] # <<>>
Symmetry == Permutations(Node)
-- CONSTANT Node = {a, b} SYMMETRY Symmetry INVARIANT Inv"""
    verdict, _ = check_directly(written(tmp_path, text))
    assert was_repeated(verdict)


@pytest.mark.compiler
def test_a_value_from_the_command_line_has_the_place_of_its_setting(tmp_path):
    text = r"""CONSTANT Node, Last
VARIABLE x
Init == x = CHOOSE n \in Node : TRUE
Next == UNCHANGED x
Inv == x # Last
-- CONSTANT Node = {a, b} Last = a INVARIANT Inv"""
    path = written(tmp_path, text)
    assert result_of(direct_verdict_of(path)) == "violated"
    assert result_of(direct_verdict_of(path, overrides={"Node": "{b, a}"})) == "1"


def known_picks(directory, seed):
    """The path of a random model, and the value of each tie without a warning. Both evaluators must agree on them."""
    model = RandomModel(seed)
    path = written(directory, model.text + "-- INVARIANT Never\n")
    root = Path(path)
    root.write_text(root.read_text().replace("\nNext ==", "\nNever == picks = <<>>\nNext =="))
    reference = LoadedModule(Request(path), is_exact=True).reference
    (state,) = reference.initial_states()
    verdict, lines = check_directly(path)
    assert result_of(verdict) == "violated", seed  # the reference has replayed the state
    assert lines == {span.line for span in reference.ambiguous}, seed
    rows = root.read_text().split("\n")
    warned = {int(re.match(r"Tie(\d+)", rows[line - 1])[1]) for line in lines}
    return path, {number: pick for number, pick in enumerate(state["picks"]) if number not in warned}, state["picks"]


@pytest.mark.costly
@pytest.mark.compiler
@pytest.mark.slow
def test_both_evaluators_agree_on_random_ties(tmp_path):
    counts = [len(known_picks(tmp_path, seed)[1]) for seed in range(100 if THOROUGH else 12)]
    assert 6 * len(counts) < sum(counts) < 12 * len(counts)


def picks_of_tlc(output):
    found = re.search(r"picks = (<<[\s\d,<>]*>>)", output)
    assert found, output
    return json.loads(found[1].replace("<<", "[").replace(">>", "]"))


@pytest.mark.costly(per_commit=7)
@pytest.mark.compiler
@pytest.mark.slow
@pytest.mark.parametrize("seed", range(FIRST_SEED, FIRST_SEED + 30))
def test_tlc_takes_the_same_value_in_each_random_tie_without_a_warning(seed, oracle, tmp_path, record_property):
    path, known, picks = known_picks(tmp_path, seed)
    answers = [oracle.tlc(path, picks_of_tlc, writes_traces=each) for each in (False, True)]
    plain, with_traces = ([tuple(pick) if isinstance(pick, list) else pick for pick in each] for each in answers)
    record_property("ties", (len(picks), len(known), sum(a == b for a, b in zip(picks, plain, strict=True))))
    assert known == {number: plain[number] for number in known} == {number: with_traces[number] for number in known}


@pytest.mark.parametrize("model", [x for x in MODELS if " " not in x.result], ids=lambda model: model.name)
def test_tlc_has_the_result_of_each_model_without_a_warning(model, oracle, tmp_path):
    def read(output):
        wanted = {"violated": "Invariant Inv is violated", "error": "Attempted to apply Head to the empty sequence"}
        assert wanted.get(outcome(output), "") in output, output
        return outcome(output)

    assert oracle.tlc(written(tmp_path, model.text), read) == model.result


@pytest.mark.tlc
@needs_tlc
def test_the_recorded_words_are_those_of_the_jars():
    assert json.loads((LIBRARY / "words.json").read_text()) == derive_words()
