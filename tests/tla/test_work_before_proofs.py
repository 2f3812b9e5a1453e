"""A proof does little work before its first obligation, and still compares the translation with the module."""

from dataclasses import replace
from itertools import islice
from random import Random

import pytest
from quorate.interpret.initial.states import InitialPredicate
from quorate.language.load import load_source
from quorate.proof_driver.translation import ModuleTranslation
from quorate.prove.options import ProofOptions, Recall
from quorate.prove.planning import obligations
from quorate.prove.preview import ProofPreview
from quorate.prove.prove import build_full_plan, prepare_spec, prove
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import Discharger
from quorate.prove.solver.finite_scope import FiniteCheck
from quorate.prove.solver.queries import QuerySession
from quorate.prove.witness.start import InitialStateSearch
from quorate.source import Source
from quorate.tla.errors import Difference
from quorate.tla.importing import samples
from quorate.tla.importing.comparison import Comparison
from quorate.tla.importing.importer import Import
from quorate.tla.proof_mapping.free_constants import find_freeable_values
from quorate.tla.request import ForProof, Request
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.tla.evaluating import evaluator
from tests.tla.importing import written

RELATION = r"""CONSTANT Node
VARIABLE count
Init == count = [n \in Node |-> 0]
Next == \E n \in Node : /\ count' \in [Node -> 0..LAST]
                        /\ count'[n] > count[n]
                        /\ \A m \in Node \ {n} : count'[m] = count[m]
Inv == \A n \in Node : count[n] >= 0
-- CONSTANT Node = {a, b, c} INVARIANT Inv"""


def with_start(directory, start):
    return evaluator(directory, f"EXTENDS Integers\nVARIABLE x\nInit == {start}\nNext == x' = x", "INIT Init NEXT Next")


@pytest.mark.parametrize(
    "values", ["[1..3 -> SUBSET (1..40)]", r"(SUBSET (1..40)) \X (1..9999999)", "[a : [1..40 -> BOOLEAN], b : 1..2]"]
)
def test_states_come_from_a_huge_set_without_listing_it(values, tmp_path):
    reference = with_start(tmp_path, rf"x \in {values}")
    drawn = reference.random_initial_states(10, 100, Random(0))
    for states in ([*islice(reference.initial_states(), 10)], reference.last_initial_states(10, 100), drawn):
        assert len({state["x"] for state in states}) == 10 and all(map(reference.is_initial, states))


@pytest.mark.parametrize("factor", ["SUBSET (1..7)", "-3..70", "[1..4 -> 1..3]", "[a : 1..9, b : SUBSET {1, 2, 3}]"])
def test_a_large_factor_gives_its_elements_in_the_order_of_a_listed_one(factor, tmp_path):
    lazy, listed = (
        [*with_start(tmp_path, rf"x \in {{1, 2}} \X ({each}) \X BOOLEAN").initial_states()]
        for each in (factor, rf"{{y : y \in {factor}}}")
    )
    assert lazy == listed and len(lazy) > 4 * 64


@pytest.fixture
def little_work(monkeypatch):
    monkeypatch.setattr(samples, "_MAX_BRIEF_WORK", 500)


@pytest.mark.usefixtures("little_work")
@pytest.mark.parametrize(
    "text",
    [
        RELATION.replace("LAST", "99"),
        RELATION.replace("LAST", "1").replace("Inv ==", r"Inv == (\A i, j \in 1..999 : i + j > 0) /\ "),
        RELATION.replace("LAST", "1").replace(
            r"count = [n \in Node |-> 0]", r"count \in [Node -> 0..99] /\ \A n \in Node : count[n] = 50"
        ),
    ],
    ids=["step", "invariant", "start"],
)
@pytest.mark.slow
def test_a_costly_state_is_not_evaluated_before_the_proof(text, tmp_path):
    imported = Import(Request(written(tmp_path, text), purpose=ForProof()))
    assert not imported.is_compared and imported.module.reference.work < 250_000


@pytest.mark.usefixtures("little_work")
@pytest.mark.slow
def test_a_costly_state_is_compared_in_the_end(tmp_path, monkeypatch):
    imported = Import(Request(written(tmp_path, RELATION.replace("LAST", "7")), purpose=ForProof()))
    assert not imported.is_compared
    successors = Comparison._spec_successors
    monkeypatch.setattr(Comparison, "_spec_successors", lambda *given: {*islice(successors(*given), 1, None)})
    with pytest.raises(Difference, match="only the module has a step"):
        imported.finish_comparison()


LEDGER = r"""VARIABLES low, high
Init == low = 0 /\ high = 0
Up == high' = high + 1 /\ UNCHANGED low
Follow == low < high /\ low' = low + 1 /\ UNCHANGED high
Next == Up \/ Follow
Apart == low <= high
Near == low < high + 2
-- INVARIANTS Apart Near"""
OPTIONS = ProofOptions(explore=0.0, cache=False, jobs=1)


@pytest.mark.parametrize("change", ["+", "-"], ids=["natural", "wrong sign"])
@pytest.mark.slow
def test_a_proof_translates_each_step_once(change, tmp_path, monkeypatch):
    translated, translate = [], obligations.translate_transition

    def record(e, path, *rest):
        translated.append(path.action)
        return translate(e, path, *rest)

    monkeypatch.setattr(obligations, "translate_transition", record)
    text = replaced(
        LEDGER,
        ("low, high", "low, high, late"),
        ("high = 0", r"high = 0 /\ late = 0"),
        ("UNCHANGED low", rf"UNCHANGED low /\ late' = IF low = 999 THEN late {change} 1 ELSE late"),
        ("UNCHANGED high", "UNCHANGED <<high, late>>"),
    )
    translation = ModuleTranslation(Request(written(tmp_path, text)))
    verdict = translation.prove(OPTIONS)
    assert ("late: Integer" in translation.spec.source.text) == (change == "-") and translation.is_compared
    assert verdict.assurance is Assurance.PROVED and "Near from Apart" in [o.name for o in verdict.obligations]
    assert translated == ["Up", "Follow"]


@pytest.mark.slow
def test_a_constant_that_stays_fixed_costs_no_further_comparison(tmp_path, monkeypatch):
    text = r"""CONSTANT Idle
VARIABLE mode
Init == mode = Idle
Next == mode' = IF mode = "idle" THEN "busy" ELSE Idle
Inv == mode \in {"idle", "busy"}
-- CONSTANT Idle = "idle" INVARIANT Inv"""
    translation = ModuleTranslation(Request(written(tmp_path, text)))
    assert find_freeable_values(translation.runs.translation)
    monkeypatch.setattr(Comparison, "run", lambda _: pytest.fail("it was compared"))
    assert translation.with_free_constants() is None


@pytest.mark.slow
def test_the_steps_of_another_spec_prove_nothing(tmp_path):
    right = ModuleTranslation(Request(written(tmp_path, LEDGER))).spec
    wrong = ModuleTranslation(Request(written(tmp_path, replaced(LEDGER, ("low < high /\\", "low <= high /\\"))))).spec
    options = replace(OPTIONS, recall=Recall(prepared=prepare_spec(right)))
    assert prove(right, options).assurance is Assurance.PROVED
    assert "Apart by Follow" in [o.name for o in prove(wrong, options).obligations if o.failure]


@pytest.mark.slow
def test_a_range_gets_no_queries_after_its_first_failure(tmp_path, monkeypatch):
    steps = r" \/ ".join(rf"(y > {n} /\ x' = x - y + {n} * 9 /\ y' = y)" for n in range(3, 9))
    text = f"VARIABLES x, y\nInit == x = 0 /\\ y = 0\nNext == {steps}\nInv == y = y\n-- INVARIANT Inv"
    tried, decide = [], Discharger.decide_in_phase

    def record(self, phase, session, work, model):
        tried.append(work.obligation.about)
        return decide(self, phase, session, work, model)

    monkeypatch.setattr(Discharger, "decide_in_phase", record)
    preview = ProofPreview(ModuleTranslation(Request(written(tmp_path, text))).spec, OPTIONS, lambda: None)
    assert preview.find_unproved_ranges() == ["x"] and tried.count("range of x") <= 2  # the start, and one step


@pytest.mark.slow
def test_agreement_follows_from_quorums_without_a_finite_scope(tmp_path, monkeypatch):
    text = r"""CONSTANTS Node, Value, Majority
ASSUME \A p, q \in Majority : p \subseteq Node /\ p \cap q # {}
VARIABLES round, cast
Init == round = [n \in Node |-> 0] /\ cast = {}
Next == \E n \in Node, v \in Value :
    round' = [round EXCEPT ![n] = @ + 1] /\ cast' = cast \cup {[by |-> n, in |-> round[n], for |-> v]}
Cast(n, r, v) == [by |-> n, in |-> r, for |-> v] \in cast
Passed(n, r) == round[n] > r /\ \A v \in Value : ~Cast(n, r, v)
Won(v) == \E r \in Nat, q \in Majority : \A n \in q : Cast(n, r, v)
Careful == \A n \in Node, r \in Nat, v \in Value : Cast(n, r, v) =>
    \A s \in 0..r - 1 : \E q \in Majority : \A m \in q : Cast(m, s, v) \/ Passed(m, s)
Single == \A m, n \in Node, r \in Nat, v, w \in Value : Cast(m, r, v) /\ Cast(n, r, w) => v = w
Agreed == \A v, w \in Value : Won(v) /\ Won(w) => v = w
-- CONSTANTS Node = {a, b} Value = {x, y} Majority = {{a, b}} INVARIANTS Careful Single Agreed"""
    monkeypatch.setattr(FiniteCheck, "is_quick_to_ground", lambda *_: False)
    preview = ProofPreview(ModuleTranslation(Request(written(tmp_path, text))).spec, OPTIONS, lambda: None)
    assert preview.find_derivable_invariants() == {"Agreed": ["Careful", "Single"]}


@pytest.mark.slow
def test_a_witness_needs_only_the_first_initial_state(tmp_path, monkeypatch):
    text = r"""CONSTANT Last
VARIABLE sent
Init == sent \in [0..Last -> SUBSET (0..Last + 9)]
Next == UNCHANGED sent
Inv == \A r \in 0..Last : \A n \in sent[r] : n >= 0
-- CONSTANT Last = 2 INVARIANT Inv"""
    spec = ModuleTranslation(Request(written(tmp_path, text))).spec
    search = InitialStateSearch(spec, build_full_plan(spec), HintCache(None))
    monkeypatch.delattr(InitialPredicate, "solutions")
    assert search.has_witness({}, briefly=True)


@pytest.mark.slow
@pytest.mark.parametrize(("assumption", "size"), [("TRUE", 2), ("Cardinality(Node) > 2", 3)])
def test_costly_states_are_compared_with_smaller_sets_if_these_are_allowed(assumption, size, tmp_path, monkeypatch):
    monkeypatch.setattr(samples, "_MAX_BRIEF_WORK", 100)
    text = RELATION.replace("LAST", "3").replace("VARIABLE", f"ASSUME {assumption}\nVARIABLE")
    imported, rows, compare = (
        Import(Request(written(tmp_path, text), purpose=ForProof())),
        [],
        Comparison._compare_in_state,
    )
    monkeypatch.setattr(Comparison, "_compare_in_state", lambda self, row: rows.append(row) or compare(self, row))
    imported.finish_comparison()
    assert imported.is_compared and {len(count) for (count,) in rows} == {size} and len({*rows}) > 10


@pytest.mark.slow
def test_the_edit_of_a_lemma_needs_no_query_for_the_other_clauses(tmp_path, monkeypatch):
    asked, hints, ask = [], HintCache(None), QuerySession.find_unsat_core
    monkeypatch.setattr(
        QuerySession,
        "find_unsat_core",
        lambda self, work, *rest: asked.append(work.obligation.name) or ask(self, work, *rest),
    )
    for least in (0, 1, 2):
        text = "spec S\nstate on: Bool = false\nstate n: 0..9 = 5\naction go\n    on := not on\n    n := 7\n"
        text += (
            f"state m: 0..9 = 0\naction up\n    require m < 5\n    m := m + 1\nlemma L\n    m <= 5\n    n > {least}\n"
        )
        asked.clear()
        assert prove(load_source(Source("s.spec", text)).spec, OPTIONS, hints=hints).assurance is Assurance.PROVED
        assert ("L.1 by up" in asked) is (least < 2)
