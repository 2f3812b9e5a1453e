"""A proof counts only if each planned obligation has a result of its own, and nothing cut short is cached."""

from dataclasses import replace

import pytest
from quorate.prove import prove as prover
from quorate.prove.options import ProofOptions
from quorate.prove.solver.budget import Budget
from quorate.prove.solver.discharge import Discharger
from quorate.prove.solver.finite_scope import FiniteCheck, FiniteUnknown
from quorate.report.formats.cache import is_final
from quorate.verdict import Assurance, Status

from tests.edits import replaced
from tests.prove.proving import spec

OPTIONS = ProofOptions(explore=0.0, jobs=1, budget=Budget(shrink=0.0))

TWO_ORDERS = """spec TwoOrders
sort Job
constant cost: Map[Job, 0..3]
state todo: Set[Job] = {j in Job | true}
action run(j in Job)
    fair
    require j in todo
    todo := todo minus {j}
liveness Done
    eventually todo == {}
proof Done
    decreases todo
    least i, j in todo by cost[i] ORDER cost[j]
    least i, j in todo by cost[i] >= cost[j]
"""
TRUE, NOT_TOTAL = replaced(TWO_ORDERS, ("ORDER", "<=")), replaced(TWO_ORDERS, ("ORDER", "<"))


@pytest.fixture(autouse=True)
def own_cache(tmp_path, monkeypatch):
    monkeypatch.setenv("QUORATE_CACHE", str(tmp_path))


def cut_at(count):
    """A progress function that interrupts the proof when it has this many results."""

    def progress(now):
        if now.decided >= count:
            raise KeyboardInterrupt

    return progress


def test_obligations_have_different_labels():
    names = [o.name for o in prover.build_full_plan(spec(TRUE)).obligations]
    assert len(set(names)) == len(names) and "Done: the order of `least` is total #2" in names


@pytest.mark.slow
def test_obligations_with_one_label_have_their_own_results(monkeypatch):
    plan = prover.build_full_plan(spec(NOT_TOTAL))
    same = replace(plan, obligations=tuple(replace(o, name="same") for o in plan.obligations))
    monkeypatch.setattr(prover, "build_full_plan", lambda *_, **__: same)
    for _ in ("first", "from the cache"):
        found = prover.prove(plan.spec, OPTIONS)
        assert found.assurance is Assurance.INCONCLUSIVE
        assert sum(o.status is not Status.HOLDS for o in found.obligations) == 1


@pytest.mark.slow
@pytest.mark.parametrize("text", [pytest.param(TRUE, id="true"), pytest.param(NOT_TOTAL, id="false")])
def test_proof_that_is_cut_at_any_obligation_is_not_proved(text):
    loaded = spec(text)
    for count in range(1, len(prover.build_full_plan(loaded).obligations) + 1):
        found = prover.prove(loaded, OPTIONS, cut_at(count))
        assert (found.assurance, found.cut, is_final(found)) == (Assurance.INCONCLUSIVE, "interrupted", False)
    assert (prover.prove(loaded, OPTIONS).assurance is Assurance.PROVED) is (text == TRUE)


def test_lost_result_leaves_its_obligation_undecided(monkeypatch):
    run = Discharger.run
    monkeypatch.setattr(Discharger, "run", lambda *given: run(*given)[:-1])
    found = prover.prove(spec(TRUE), OPTIONS)
    assert (found.assurance, found.reason) == (Assurance.INCONCLUSIVE, "1 was not decided")
    assert found.properties[0].status is Status.UNKNOWN


def test_violation_in_a_cut_proof_is_not_a_final_answer():
    def stop(now):
        if now.latest is not None and now.latest.failure is not None:
            raise KeyboardInterrupt

    text = "spec S\nstate x: Bool = false\naction a\n    x := true\ninvariant A\n    x\ninvariant B\n    not x\n"
    found = prover.prove(spec(text), OPTIONS, stop)
    assert (found.assurance, found.cut, is_final(found)) == (Assurance.VIOLATED, "interrupted", False)


def test_vacuity_check_that_ran_out_of_time_claims_nothing(monkeypatch):
    decide = FiniteCheck.decide

    def slow_for_guards(check, facts, *rest, **options):
        is_guarded = any(f.name.startswith("guard") for f in facts)
        return FiniteUnknown(0.0) if is_guarded else decide(check, facts, *rest, **options)

    with monkeypatch.context() as patch:
        patch.setattr(FiniteCheck, "decide", slow_for_guards)
        assert not any("not enabled" in note for note in prover.prove(spec(TRUE), OPTIONS).notes)
