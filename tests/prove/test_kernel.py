"""The kernel: a plan that does not add up to a proof is an internal error, whatever the solver says."""

from dataclasses import replace
from textwrap import dedent
from types import SimpleNamespace

import pytest
from quorate.prove import kernel
from quorate.prove import prove as prover
from quorate.prove.kernel import AcceptedProof, InvalidProof, MissingWitness, accept_proof
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import LogicVariable
from quorate.prove.options import Audit
from quorate.prove.planning.assumptions import Assumption, Basis
from quorate.prove.prove import build_full_plan, prove
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.queries import QuerySession
from quorate.prove.solver.results import DischargeResult
from quorate.prove.solver.smtlib import Script
from quorate.source import SpecError
from quorate.verdict import Assurance, Outcome, Status

from tests.edits import replaced
from tests.fuzz.solvers import solving_here
from tests.refinement.pairs import loaded
from tests.refinement.test_refinement_proofs import OPTIONS, proof, proved

STORE = """
    sort Node
    order Version from zero
    state holds: Map[Node, Set[Version]] = [n in Node -> {zero}]
    action store(n in Node, v in Version)
        holds[n] := holds[n] union {v}
"""
EACH_HAS_ONE = """
    invariant EachHasOne
        forall n in Node: holds[n] != {}
"""
DROP = """
    action drop(n, a, b in Node, v in Version)
        require n != a and n != b and a != b
        holds[n] := holds[n] minus {v}
"""
NEWEST = """
    invariant NewestIsHeld
        forall n in Node: (max w in holds[n]) in holds[n]
"""
REFINES = "\n    refinement R of abstract\n"
RICH = f"""{STORE}
    state count: 0..3 = 0
    action tick
        require count < 3
        count := count + 1
    after tick
        assert Positive: count > 0
    {NEWEST}
    lemma Small
        count <= 3
    invariant Smaller
        count < 4
    proof Smaller from Small
    step Grows
        old(count) <= count
    {REFINES}"""
WAITING = """
    state done: Bool = false
    action finish
        fair
        require not done
        done := true
    liveness Ends
        eventually done
    proof Ends
        decreases {b in Bool | not done}
"""
ABSTRACT = {"R": AcceptedProof(frozenset({"EachHasOne"}), safe=True, complete=True)}


@pytest.fixture(scope="module")
def plan():
    return build_full_plan(loaded(RICH, STORE + EACH_HAS_ONE).spec, {"R.EachHasOne"})


def answers(plan, failing=(), using=()):
    """Results as a solver would give them, if all obligations but the `failing` ones were true."""
    return [
        DischargeResult(o, "unknown")
        if o.name in failing
        else DischargeResult(o, "proved", used=dict(using).get(o.name, ()), script=Script((), ()))
        for o in plan.obligations
    ]


def named(plan, name):
    (found,) = (o for o in plan.obligations if o.name == name)
    return found


def without(name):
    return lambda plan: replace(plan, obligations=tuple(o for o in plan.obligations if o is not named(plan, name)))


def changed(name, **changes):
    def fault(plan):
        old = named(plan, name)
        new = replace(old, **{k: v(plan, old) if callable(v) else v for k, v in changes.items()})
        return replace(plan, obligations=tuple(new if o is old else o for o in plan.obligations))

    return fault


def assuming(name, source, basis, clause=0, formula=t.FALSE):
    return changed(name, givens=(Assumption("planted", formula, source, basis, clause),), decided="")


def defined_in_any_state(plan):
    """One obligation, which may use all invariants, replaces the induction."""
    own = [o for o in plan.obligations if (o.about, o.kind) == ("NewestIsHeld", "defined")]
    single = replace(own[1], path=None, givens=(), hypotheses=plan.invariants)
    return replace(plan, obligations=(*(o for o in plan.obligations if o not in own), single))


def condition(plan):
    return next(o.name for o in plan.obligations if o.kind == "range" and o.path is not None)


OPEN = t.le(t.var(LogicVariable("x", 0), t.INT), t.integer(1))
FAULTS = {
    "no base case": (without("Small initially"), "a goal is missing"),
    "no step": (without("Small by tick"), "a goal is missing"),
    "no step for a step property": (without("Grows by store"), "a goal is missing"),
    "no derivation": (without("Smaller from Small"), "a goal is missing"),
    "no initial states of a refinement": (without("R.initially"), "a goal is missing"),
    "undefined initially": (without("NewestIsHeld is defined initially"), "that it is defined"),
    "undefined after a step": (without("NewestIsHeld is defined after store"), "that it is defined"),
    "no condition": (lambda plan: without(condition(plan))(plan), "is in range"),
    "no path": (lambda plan: replace(plan, transitions=plan.transitions[1:]), "a path is missing"),
    "a path is left out": (
        lambda plan: replace(plan, transitions=plan.transitions[1:], left_out=(plan.transitions[0].path,)),
        "without a refusal",
    ),
    "wrong frame": (changed("Small by tick", decided="frame"), "needs a solver"),
    "frame for a step property": (changed("Grows by store", decided="frame"), "needs a solver"),
    "wrong form": (changed("Small by tick", decided="form"), "needs a solver"),
    "inherited without a refinement": (changed("Small by tick", decided="refinement"), "needs a solver"),
    "inherited without the initial states": (changed("R.EachHasOne by R", rests_on=("R",)), "needs a solver"),
    "the goal after the step": (assuming("Small by tick", "Small", Basis.NEXT), "circular"),
    "a consequence after the step": (assuming("Small by tick", "Smaller", Basis.NEXT), "circular"),
    "an inherited invariant after the step": (assuming("R by store", "R.EachHasOne", Basis.NEXT), "circular"),
    "an assertion from itself": (assuming("Positive by tick", "Positive", Basis.NEXT), "circular"),
    "derived from itself": (assuming("Smaller from Small", "Smaller", Basis.CURRENT), "circular"),
    "defined by itself": (defined_in_any_state, "circular"),
    "an invariant in the base case": (assuming("Small initially", "Small", Basis.CURRENT), "may not assume"),
    "a property as an axiom": (assuming("Small by tick", "Small", Basis.GIVEN), "may not assume"),
    "a step property as an invariant": (assuming("Small by tick", "Grows", Basis.CURRENT), "may not assume"),
    "initial states in any state": (assuming("Small by tick", "R.initially", Basis.CURRENT), "may not assume"),
    "a clause that does not exist": (assuming("Small by tick", "Small", Basis.CURRENT, 1), "may not assume"),
    "an unchecked condition": (assuming("Small by tick", "definedness", Basis.CHECKED), "may not assume"),
    "an unproved fact about sizes": (assuming("Small by tick", "counting", Basis.COUNTING), "may not assume"),
    "an unproved range": (assuming("Small by tick", "range of holds", Basis.RANGE), "may not assume"),
    "induction without a hint": (assuming("Small by tick", "Small", Basis.INDUCTION), "may not assume"),
    "a condition from itself": (
        lambda plan: changed(condition(plan), givens=plan.transitions[1].conditions)(plan),
        "may not assume",
    ),
    "a free variable in a goal": (changed("Small by tick", goal=OPEN), "free variable"),
    "a free variable in a fact": (assuming("Small by tick", "", Basis.GIVEN, formula=OPEN), "may not assume"),
    "two properties with one name": (
        lambda plan: replace(plan, spec=replace(plan.spec, properties=plan.spec.properties * 2)),
        "two properties",
    ),
}


def witnesses(start=True, run=None):
    return SimpleNamespace(has_start=lambda: start, missing_run_witness=lambda _: run)


WITNESSED = witnesses()


def test_nothing_is_proved_or_inherited_without_an_initial_state(plan):
    accepted = accept_proof(plan, answers(plan), ABSTRACT, witnesses(start=False))
    assert (accepted.proved, accepted.safe, accepted.complete) == (frozenset(), False, False)


@pytest.mark.parametrize("lack", [MissingWitness.RUN, MissingWitness.FAIR_RUN])
def test_liveness_is_not_proved_without_a_run(lack):
    whole = build_full_plan(loaded(WAITING).spec)
    accepted = accept_proof(whole, answers(whole), {}, witnesses(run=lack))
    assert (
        not accepted.proved
        and not accepted.complete
        and accepted.safe
        and set(accepted.missing_witnesses.values()) == {lack}
    )


def test_a_plan_without_a_fault_is_accepted(plan):
    accepted = accept_proof(plan, answers(plan), ABSTRACT, WITNESSED)
    assert accepted == AcceptedProof(frozenset(p.name for p in plan.spec.properties), safe=True, complete=True)


@pytest.mark.parametrize("name", FAULTS)
def test_a_planted_fault_of_the_plan_is_rejected(plan, name):
    fault, message = FAULTS[name]
    faulty = fault(plan)
    with pytest.raises(InvalidProof, match=message):
        accept_proof(faulty, answers(faulty), ABSTRACT, WITNESSED)


@pytest.mark.parametrize("abstract", [AcceptedProof(), AcceptedProof(frozenset({"EachHasOne"}), safe=False)])
def test_an_incomplete_abstract_proof_is_not_inherited(plan, abstract):
    with pytest.raises(InvalidProof, match="EachHasOne"):
        accept_proof(plan, answers(plan), {"R": abstract}, WITNESSED)


def test_each_obligation_of_a_liveness_proof_is_needed():
    whole = build_full_plan(loaded(WAITING).spec)
    assert accept_proof(whole, answers(whole), {}, WITNESSED).complete and len(whole.obligations) > 2
    for o in whole.obligations:
        with pytest.raises(InvalidProof, match="a goal is missing"):
            accept_proof(without(o.name)(whole), answers(whole), {}, WITNESSED)
    assert accept_proof(replace(whole, obligations=()), [], {}, WITNESSED) == AcceptedProof(safe=True)


def test_each_obligation_needs_an_answer_of_its_own(plan):
    results = answers(plan)
    for i, o in enumerate(plan.obligations):
        other = replace(results[i], obligation=replace(o))
        accepted = accept_proof(plan, [*results[:i], other, *results[i + 1 :]], ABSTRACT, WITNESSED)
        assert not accepted.complete and o.about not in accepted.proved


@pytest.mark.parametrize("change", [{"script": None}, {"used": ("Unknown",)}])
def test_an_answer_must_fit_its_obligation(plan, change):
    results = [replace(r, **change) if r.obligation.name == "Small by tick" else r for r in answers(plan)]
    with pytest.raises(InvalidProof, match="Small by tick"):
        accept_proof(plan, results, ABSTRACT, WITNESSED)


@pytest.mark.parametrize(
    ("failing", "lost"),
    [
        ("Small by tick", {"Small", "Smaller"}),
        ("NewestIsHeld is defined after store", {"NewestIsHeld"}),
        ("R.initially", {"R.initially", "R", "R.EachHasOne"}),
    ],
)
def test_a_failure_costs_exactly_what_rests_on_it(plan, failing, lost):
    accepted = accept_proof(plan, answers(plan, [failing], {"Smaller from Small": ("Small",)}), ABSTRACT, WITNESSED)
    assert {p.name for p in plan.spec.properties} - accepted.proved == lost and not accepted.complete


def test_cached_answers_pass_through_the_kernel(monkeypatch):
    spec, cache = loaded(STORE + EACH_HAS_ONE).spec, HintCache(None)
    with solving_here():
        assert prove(spec, OPTIONS, hints=cache).assurance is Assurance.PROVED
        monkeypatch.setattr(QuerySession, "ask_solver", lambda *_: pytest.fail("the cache has the answer"))
        assert prove(spec, OPTIONS, hints=cache).assurance is Assurance.PROVED
        monkeypatch.setattr(
            prover, "build_full_plan", lambda *given, **_: without("EachHasOne by store")(build_full_plan(*given))
        )
        with pytest.raises(InvalidProof):
            prove(spec, OPTIONS, hints=cache)


def test_headline_rows_and_outcome_come_from_the_kernel(monkeypatch):
    monkeypatch.setattr(prover, "accept_proof", lambda *_: kernel.AcceptedProof())
    found = proof(STORE + EACH_HAS_ONE)
    assert (found.assurance, proved(found), found.outcome) == (Assurance.INCONCLUSIVE, set(), Outcome.UNKNOWN)


def test_no_row_is_proved_that_a_second_solver_contradicts(monkeypatch):
    monkeypatch.setattr("quorate.prove.solver.second_solver._ask_cvc5", lambda *_: "sat")
    found = proof(STORE + EACH_HAS_ONE, options=replace(OPTIONS, audit=Audit(recheck=True)))
    assert found.assurance is Assurance.INCONCLUSIVE and not proved(found)
    assert any(note.startswith("cvc5 contradicts: EachHasOne") for note in found.notes)


# --- specs that need each rule


@pytest.mark.slow
def test_a_refinement_is_not_proved_from_a_maximum_that_it_makes_defined():
    assert proved(proof(STORE + DROP + NEWEST + REFINES, STORE + EACH_HAS_ONE)) == {"R.initially"}


GHOST = f"""{STORE}{DROP}
    ghost newest: Map[Node, Version] = [n in Node -> zero]
    after drop(n, a, b, v)
        newest := [m in Node -> max w in holds[m]]
    lemma NewestIsHeld
        forall n in Node: newest[n] in holds[n]
    {EACH_HAS_ONE}
    proof EachHasOne from NewestIsHeld
"""


def test_no_row_rests_on_an_undefined_ghost_update():
    assert proved(proof(GHOST)) == set()
    assert proved(proof(STORE + DROP + REFINES, GHOST)) == {"R", "R.initially"}


def test_nothing_is_inherited_from_a_spec_with_an_undefined_step():
    abstract = f"{STORE}{EACH_HAS_ONE}    state last: Node? = none\n    action again\n        last := the last\n"
    assert proved(proof(abstract)) == {"EachHasOne"}
    found = proof(f"{STORE}    state last: Node? = none\n{REFINES}", abstract)
    assert not any(o.kind == "inherited" for o in found.obligations)
    assert any("that its steps are defined" in note for note in found.notes)


def test_a_clause_does_not_show_that_it_is_defined():
    found = proof("""
        sort Node
        state budget: -1..2 = 0
        state price: Map[0..2, 0..2] = [k in 0..2 -> 0]
        action spend(a, b, c in Node)
            require a != b and b != c and a != c and budget >= 0
            budget := budget - 1
        lemma Affordable
            price[budget] <= budget
        invariant NoDebt
            budget >= 0
        proof NoDebt from Affordable
    """)
    assert not proved(found)
    assert "Affordable is defined after spend" in [o.name for o in found.obligations if o.status is Status.VIOLATED]


def test_a_clause_is_defined_because_of_a_later_one_that_needs_it():
    later = "    lemma Later\n        forall n in Node: (min w in holds[n]) == zero\n"
    assert proof(STORE + NEWEST + later).assurance is Assurance.PROVED


@pytest.mark.parametrize("kind", ["invariant", "liveness"])
def test_an_abstract_property_cannot_be_named_initially(kind):
    counter = "\n    state count: 0..3 = 0\n    action add\n        require count < 3\n        count := count + 1\n"
    formula = "count < 3" if kind == "invariant" else "eventually count == 3"
    with pytest.raises(SpecError) as error:
        loaded(counter + REFINES, f"{counter}    {kind} initially\n        {formula}\n")
    assert [(d.code, d.hint) for d in error.value.diagnostics] == [("Q0202", "rename the property `initially`")]


@pytest.mark.parametrize("name", ["definedness", "counting"])
def test_a_property_may_have_a_name_that_the_prover_uses(name):
    text = STORE + replaced(NEWEST, ("NewestIsHeld", name)) + "    action reset(n in Node)\n"
    assert proof(text + "        holds[n] := {max w in holds[n]}\n").assurance is Assurance.PROVED


def test_a_sequence_over_an_order_needs_no_obligation_about_its_range():
    found = proof("""
        sort Value
        order Index from zero
        state log: Seq[Index, Value] = []
        state first: Value? = none
        action add(v in Value)
            log := append(log, v)
            if first == none
                first := v
        invariant FirstIsHead
            log == [] <=> first == none
            log != [] => first == head(log)
    """)
    assert (found.assurance, proved(found), found.outcome) == (Assurance.PROVED, {"FirstIsHead"}, Outcome.PASSED)


def test_the_size_of_an_enum_is_known():
    text = dedent("""
        enum Colour = red, green, blue
        state used: 0..5 = 0
        action count
            require used < LIMIT
            used := used + 1
        invariant Bounded
            used <= size(Colour)
    """)
    assert proof(replaced(text, ("LIMIT", "3"))).assurance is Assurance.PROVED
    assert proof(replaced(text, ("LIMIT", "4"))).assurance is Assurance.VIOLATED


def test_a_hint_for_a_refused_step_is_ignored():
    found = proof("""
        sort Node
        state weight: Map[Node, 0..3] = [n in Node -> 0]
        state total: 0..99 = 0
        action count(n in Node)
            total := min(99, sum g in {Node}, m in g: weight[m])
        lemma Small
            forall n in Node: weight[n] <= 3
        step Grows
            forall m in Node: old(weight[m]) <= 2 * weight[m]
        proof Grows by count(n) from Small(n)
    """)
    assert proved(found) == {"Small", "Grows"} and "unsupported construct" in found.reason
