"""`prove --recheck` passes only if the second solver confirms each proof of the first."""

from dataclasses import replace

import pytest
import z3
from quorate.cli import run
from quorate.prove.options import Audit, ProofOptions
from quorate.prove.prove import build_full_plan
from quorate.prove.solver import phases, second_solver
from quorate.prove.solver.cache import HintCache
from quorate.prove.solver.discharge import Discharger
from quorate.prove.solver.instantiation.ground import GroundSolver
from quorate.prove.solver.process.worker import run_cvc5
from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.prove.solver.queries import ObligationWork

from tests.prove.proving import spec
from tests.prove.test_instantiation import DECLARATIONS, every

TEXT = """spec S
state x: 0..3 = 0
action up
    require x < 2
    x := x + 1
invariant Low
    x <= 2
instance i
    allow deadlock
"""


@pytest.fixture
def command(tmp_path):
    (tmp_path / "s.spec").write_text(TEXT)
    return ["prove", str(tmp_path / "s.spec"), "--recheck", "--no-hunt", "--jobs=1"]


@pytest.mark.parametrize("options", [[], ["--only", "Low"]])
@pytest.mark.parametrize("answer", ["unknown", "error", ""])
def test_an_unconfirmed_obligation_fails_and_is_named(command, monkeypatch, capsys, answer, options):
    def ask(_writer, _seconds, r):
        return answer if r.obligation.name == "Low by up" else "unsat"

    monkeypatch.setattr("quorate.prove.solver.second_solver._ask_cvc5", ask)
    assert run([*command, *options]) == 4
    assert "unknown: Low by up" in capsys.readouterr().out


def test_a_confirmed_proof_passes(command, capsys):
    assert run(command) == 0
    assert "cvc5 agrees on 2 of 2 obligations" in capsys.readouterr().out


@pytest.mark.parametrize(
    "text", [TEXT, "spec S\nstate x: Bool = false\naction a\n    x := true\ninvariant I\n    true\n"]
)
def test_nothing_passes_without_cvc5(command, tmp_path, monkeypatch, capsys, text):
    (tmp_path / "s.spec").write_text(text)
    monkeypatch.setattr(second_solver, "find_spec", lambda _: None)
    assert run(command) == 4
    assert "`--recheck` needs cvc5" in capsys.readouterr().out


def test_cvc5_gets_instances_if_it_fails_with_quantifiers(command, monkeypatch):
    real = SolverProcess.ask

    def ask(child, request, seconds):
        return {"answer": "unknown"} if "(set-logic ALL)" in request.get("text", "") else real(child, request, seconds)

    monkeypatch.setattr(SolverProcess, "ask", ask)
    assert run(command) == 0


def test_a_wrong_unsat_core_is_contradicted():
    plan = build_full_plan(spec(TEXT))
    discharger = Discharger(plan, ProofOptions(jobs=1), HintCache(None))
    (proved,) = discharger.run(o for o in plan.obligations if o.name == "Low by up")
    (found,), notes = second_solver.recheck_with_cvc5([replace(proved, used=())], discharger.writer, 1.0, 1)
    assert (found.status, notes) == ("unknown", ("cvc5 contradicts: Low by up",))


def test_the_cache_has_all_that_repeats_a_search_for_instances(tmp_path, monkeypatch):
    query = phases.Query("instances", "core first", 1.0, seed=3)
    monkeypatch.setattr(phases, "DIRECT", phases.Phase((phases.PhaseAction.READ_CACHE, query)))
    monkeypatch.setattr(ObligationWork, "unlikely_hypotheses", ["Low"])
    plan = build_full_plan(spec(TEXT))
    for recalled in (False, True):
        hints = HintCache(tmp_path)
        (found,) = Discharger(plan, ProofOptions(jobs=1, audit=Audit(recheck=True)), hints).run(
            o for o in plan.obligations if o.name == "Low by up"
        )
        hints.save()
        assert (found.recalled, found.query) == (recalled, replace(query, unlikely=("Low",)))


def test_cvc5_checks_the_sorts_of_instances_itself(monkeypatch):
    monkeypatch.setattr(z3, "parse_smt2_string", lambda *_, **__: None)
    ground = GroundSolver(DECLARATIONS, [("last", every("(|le order T| |x| |c|)"))], z3.Context(), 0)
    ground.add_instance(0, ["(+ |c| 1)"])
    ground.check(10_000)
    with pytest.raises(RuntimeError, match="arithmetic"):
        run_cvc5({"text": ground.build_answer(export=True)["text"], "enumerate": False, "steps": 100_000})


def test_the_induction_of_an_instance_cannot_be_rechecked(command, capsys):
    assert run([*command, "--finite", "i"]) == 2
    assert "`--recheck` cannot be used with `--finite`" in capsys.readouterr().err
