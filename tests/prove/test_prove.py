"""Proofs of small specs: results, dependencies, vacuity, the cache, interrupts and solver processes."""

import json
import os
import signal
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import pytest
import z3
from quorate.explain import page
from quorate.infer.suggest import with_suggestions
from quorate.language.load import load
from quorate.prove.options import Audit, ProofOptions
from quorate.prove.planning.obligations import plan_obligations
from quorate.prove.prove import prove, spec_with_proof_network
from quorate.prove.solver.cache import Hint, HintCache
from quorate.prove.solver.discharge import Discharger
from quorate.prove.solver.process.worker_pool import SolverProcess, SolverStartError, end_idle_solvers
from quorate.prove.solver.queries import QuerySession
from quorate.prove.solver.results import DischargeResult
from quorate.source import SpecError
from quorate.verdict import Assurance, Status

from tests.edits import replaced
from tests.processes import ends, runs
from tests.prove.proving import SPECS, failed, spec, verdict, without_lemma

COUNTER = """
spec Counter
constant N: Int
assume N > 0
state x: 0..N = 0
action up
    require x < {guard}
    x := x + 1
invariant Bounded
    x <= N
reachable Moved
    x == 1
"""


def test_ranges_are_obligations() -> None:
    assert verdict(COUNTER.format(guard="N")).assurance is Assurance.PROVED
    broken = verdict(COUNTER.format(guard="N + 1"))
    assert failed(broken) == ["up: line 8 is in range"]
    assert broken.obligations[-1].failure is not None or any(o.failure for o in broken.obligations)


def test_property_is_not_proved_if_a_used_lemma_is_not() -> None:
    found = verdict("""
spec Chain
sort Node
state a: Set[Node] = {}
state b: Set[Node] = {}
action step(n in Node)
    b := b union {n}
action other(n in Node)
    a := a union {n}
lemma Subset
    forall n in Node: n in b => n in a
invariant Follows
    forall n in Node: n in b and true => n in a
reachable Something
    exists n in Node: n in b
proof Follows
    from Subset
""")
    status = {p.name: p.status for p in found.properties}
    assert failed(found) == ["Subset by step"]
    assert status["Follows"] is not Status.HOLDS
    assert found.graph is not None and dict(found.graph.needs)["Follows"] == ("Subset",)


def test_a_lemma_that_is_inductive_by_itself_depends_on_nothing() -> None:
    found = verdict("""
spec Turns
sort Client
order Token from zero
state served: Token = zero
state last: Token = zero
state token: Map[Client, Token] = [c in Client -> zero]
state waiting: Set[Client] = {}
state holding: Set[Client] = {}
action request(c in Client)
    require c not in waiting and c not in holding
    waiting := waiting union {c}
    token[c] := last
    last := last.next
action grant(c in waiting)
    require token[c] == served
    holding := holding union {c}
action release(c in holding)
    waiting := waiting minus {c}
    holding := holding minus {c}
    served := served.next
invariant OneHolder
    forall c, d in holding: c == d
lemma Numbered
    forall c, d in waiting: token[c] == token[d] => c == d
    forall c in waiting: served <= token[c] < last
    forall c in holding: c in waiting and token[c] == served
    served <= last
""")
    assert found.graph is not None and dict(found.graph.needs) == {"OneHolder": ("Numbered",), "Numbered": ()}


def test_contradictory_assumptions_prove_nothing() -> None:
    found = verdict("""
spec Vacuous
constant N: Int
assume N > 3
assume N < 2
state x: Bool = false
action flip
    x := not x
invariant Anything
    x and not x
""")
    assert found.assurance is Assurance.INCONCLUSIVE
    assert "no initial state" in found.reason
    assert all(p.status is not Status.HOLDS for p in found.properties)


def test_contradictory_lemmas_are_reported() -> None:
    found = verdict("""
spec Contradiction
state x: Bool = false
action flip
    x := not x
lemma On
    x
lemma Off
    not x
""")
    assert found.assurance is not Assurance.PROVED
    assert "contradict" in found.reason


def test_actions_are_not_reported_as_disabled_if_a_sort_can_only_have_one_element() -> None:
    found = verdict("""
spec OneNode
sort Node
assume Single
    forall m, n in Node: m == n
state on: Bool = false
action switch_on
    on := true
action impossible
    require on and not on
invariant Fine
    on or not on
reachable On
    on
""")
    assert found.assurance is Assurance.PROVED
    assert [name for name in ("switch_on", "impossible") if any(name in note for note in found.notes)] == ["impossible"]


def test_proofs_use_a_monotonic_message_set() -> None:
    found = verdict(
        replaced(
            """
spec Channel
sort Node
message Ping(n: Node)
network fifo
role Node
    volatile got: Bool = false
    action ping(m in Node)
        send Ping(m) to m
    on Ping(p)
        require p.n == self
        got := true
message Unused
invariant SentBeforeGot
    forall n in Node: n.got => exists m in Node: sent Ping(n) from m to n
reachable Got
    exists n in Node: n.got
""",
            ("message Ping(n: Node)", "message Ping(n: Node) from Node to Node"),
            ("message Unused\n", ""),
        )
    )
    assert failed(found) == []
    assert any("set of all sent messages" in note for note in found.notes)


def test_seconds_of_an_obligation_exclude_waiting(monkeypatch: pytest.MonkeyPatch) -> None:
    ask = SolverProcess.ask
    monkeypatch.setattr(SolverProcess, "ask", lambda *given: {**ask(*given), "seconds": 64.0})
    obligations = plan_obligations(spec(COUNTER.format(guard="N")))
    found = Discharger(obligations, ProofOptions(jobs=1), HintCache(None)).run(obligations.obligations)
    assert {r.seconds % 64 for r in found} == {0} and any(r.seconds for r in found)


def test_proofs_are_recalled_from_the_cache(tmp_path: Path) -> None:
    cache = HintCache(tmp_path)
    obligations = plan_obligations(spec(COUNTER.format(guard="N")))
    first = Discharger(obligations, ProofOptions(jobs=1), cache).run(obligations.obligations)
    cache.save()
    again = HintCache(tmp_path)
    second = Discharger(obligations, ProofOptions(), again).run(obligations.obligations)
    assert all(r.status == "proved" for r in (*first, *second))
    solved = [r for r in second if not r.obligation.decided]
    assert solved and all(r.recalled for r in solved)


def test_cached_proof_counts_only_for_the_same_text(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The solver is not called again, unless the text or the program has changed or the cache is damaged."""
    discharged: list[str] = []
    unsat_core = QuerySession.find_unsat_core

    def counted(self: QuerySession, work: Any, *query: Any) -> Any:
        discharged.append(work.obligation.name)
        return unsat_core(self, work, *query)

    def run(text: str) -> int:
        discharged.clear()
        obligations, cache = plan_obligations(spec(text)), HintCache(tmp_path)
        assert all(
            r.status == "proved" for r in Discharger(obligations, ProofOptions(), cache).run(obligations.obligations)
        )
        cache.save()
        return len(discharged)

    monkeypatch.setattr(QuerySession, "find_unsat_core", counted)
    text = COUNTER.format(guard="N")
    assert run(text) > 0 and run(text) == 0
    assert run("# a line more\n" + text) == 0, "the text for the solver should not depend on line numbers"
    edited = replaced(text, ("x <= N\n", "x <= N + 1\n"))
    assert run(edited) > 0 and run(edited) == 0
    monkeypatch.setattr("quorate.prove.solver.cache.program_digest", lambda: "another")
    assert run(text) > 0 and run(text) == 0
    (stored,) = tmp_path.iterdir()
    stored.write_text("{")
    assert run(text) > 0


def test_proofs_at_the_same_time_keep_the_hints_of_each_other(tmp_path: Path) -> None:
    caches = [HintCache(tmp_path) for _ in range(2)]
    for number, cache in enumerate(caches):
        cache.put("both", Hint(seed=number))
        cache.put(f"only {number}", Hint(seed=number))
        cache.save()
    kept = HintCache(tmp_path)
    assert kept.get("only 0") and kept.get("only 1") and kept.get("both") == Hint(seed=1)


def test_wrong_hint_in_the_cache_proves_nothing(tmp_path: Path) -> None:
    obligations = plan_obligations(spec(COUNTER.format(guard="N + 1")))
    cache = HintCache(tmp_path)
    for o in obligations.obligations:
        discharger = Discharger(obligations, ProofOptions(), cache)
        cache.hints[discharger.cache.obligation_key(o)] = Hint("marks")
    found = Discharger(obligations, ProofOptions(timeout=5.0), cache).run(obligations.obligations)
    assert any(r.status == "refuted" for r in found)


def test_undefined_step_property_has_a_counterexample() -> None:
    found = prove(
        spec("spec S\nstate x: Bool? = none\naction a\n    x := none\nstep Was\n    the old(x) or x == none\n"),
        ProofOptions(cache=False),
    )
    failure = next(o.failure for o in found.obligations if "is defined after a" in o.name)
    assert failure is not None and "none" in failure.clause.text


def test_missing_reachable_is_noted() -> None:
    found = prove(spec("spec S\nstate x: Bool = false\naction a\n    x := true\nstep Up\n    old(x) => x\n"),
                  ProofOptions(cache=False))  # fmt: skip
    assert found.assurance is Assurance.PROVED
    assert any("no `reachable`" in note for note in found.notes)


@pytest.mark.costly
@pytest.mark.slow
def test_suggested_lemma_is_true_and_completes_the_proof() -> None:
    text = (SPECS / "paxos.spec").read_text(encoding="utf-8")
    lost = "SilentPromiseMeansNoVote"
    weaker, options = spec(without_lemma(text, lost)), ProofOptions(cache=False)
    found = with_suggestions(weaker, prove(weaker, options), options)
    proposed = [s for o in found.obligations if o.failure is not None for s in o.failure.suggestions]
    assert proposed
    clauses = "".join(f"    {line}\n" for line in proposed)
    strengthened = replaced(without_lemma(text, lost), ("proof Agreement", f"lemma {lost}\n{clauses}\nproof Agreement"))
    assert verdict(strengthened).assurance is Assurance.PROVED


def test_undecided_obligation_has_advice() -> None:
    found = verdict((SPECS / "ring_election.spec").read_text(encoding="utf-8"), timeout=0.001)
    unknown = [o for o in found.obligations if o.status is Status.UNKNOWN]
    assert unknown and found.assurance is Assurance.INCONCLUSIVE
    assert any("--solver-limit" in o.diagnosis.advice for o in unknown)


@pytest.mark.parametrize("code", ["Q0901", "Q0902"])
def test_examples_on_error_pages_raise_their_error(code: str) -> None:
    shown = dict(page(code).examples)
    with pytest.raises(SpecError) as error:
        verdict(shown["spec"])
    assert [d.code for d in error.value.diagnostics] == [code]
    assert verdict(shown["spec ok"]).assurance is Assurance.PROVED


@pytest.mark.costly
def test_smt2_files_are_unsatisfiable(tmp_path: Path) -> None:
    found = verdict((SPECS / "lock_epochs.spec").read_text(encoding="utf-8"), audit=Audit(tmp_path))
    solved = [o for o in found.obligations if o.how not in ("frame", "form")]
    files = sorted(tmp_path.glob("*.smt2"))
    assert len(files) == len(solved) > 10
    solver = z3.Solver()
    solver.from_string(files[0].read_text(encoding="utf-8"))
    assert solver.check() == z3.unsat


@pytest.mark.slow
def test_interrupt_keeps_finished_results() -> None:
    obligations = plan_obligations(spec_with_proof_network(load(SPECS / "peterson.spec").spec))
    discharger = Discharger(obligations, ProofOptions(cache=False, jobs=1), HintCache(None))
    seen: list[str] = []

    def interrupt(r: DischargeResult) -> None:
        seen.append(r.obligation.name)
        if not r.obligation.decided:
            raise KeyboardInterrupt

    found = discharger.run(obligations.obligations, interrupt)
    assert len(found) == len(obligations.obligations)
    assert {r.obligation.name for r in found if r.status == "proved"} == set(seen)
    assert any(r.reason == "interrupted" for r in found)


@pytest.mark.slow
def test_solver_that_does_not_answer_is_killed() -> None:
    child = SolverProcess()
    slow = {"op": "prove", "declarations": "(declare-fun f (Int) Int)", "assertions": _HARD, "options": {},
            "simple": False, "fresh": True, "steps": 4_000_000_000}  # fmt: skip
    try:
        assert child.ask(slow, 0.2)["answer"] == "unknown"
        easy = {**slow, "assertions": [["a", "false"]]}
        assert child.ask(easy, 600)["answer"] == "unsat"
    finally:
        child.close()


def test_solver_that_crashes_in_limited_address_space_is_out_of_memory(monkeypatch: pytest.MonkeyPatch) -> None:
    end_idle_solvers()
    monkeypatch.setattr(
        "quorate.support.processes.module_command", lambda _: [sys.executable, "-c", "import os; os.abort()"]
    )
    with pytest.raises(SolverStartError):
        SolverProcess().ask({}, 20.0)
    monkeypatch.setattr("resource.getrlimit", lambda _: (1 << 26, 1 << 26))
    with pytest.raises(MemoryError):
        SolverProcess().ask({}, 20.0)


def test_reused_solver_process_has_no_earlier_clauses() -> None:
    solve = {"op": "solve", "assumptions": [1], "steps": 10_000, "smallest": False, "kept": [], "model": []}
    end_idle_solvers()
    first, second = SolverProcess(), SolverProcess()
    first.ask({"op": "clauses", "clauses": [[-1]]}, 600)
    assert first.ask(solve, 600)["answer"] == "unsat"
    process = first.process
    first.close()
    assert second.ask(solve, 600)["answer"] == "sat"
    assert second.process is process
    second.close()


def test_solver_process_that_owes_an_answer_is_not_reused(monkeypatch: pytest.MonkeyPatch) -> None:
    def interrupted(*_: object) -> str:
        raise KeyboardInterrupt

    child = SolverProcess()
    child.ask({"op": "clauses", "clauses": [[1]]}, 600)
    monkeypatch.setattr(child, "_exchange_line", interrupted)
    with pytest.raises(KeyboardInterrupt):
        child.ask({}, 600)
    process = child.process
    child.close()
    assert process is not None and process.poll() is not None


def test_a_request_to_a_killed_solver_is_not_sent_again_at_exit() -> None:
    child = SolverProcess()
    child.ask({"op": "clauses", "clauses": [[1]]}, 600)
    process = child.process
    process.kill()
    process.wait()
    assert child.ask({"op": "clauses", "clauses": [[1]]}, 600)["answer"] == "unknown"
    process.stdin.close()  # as its finalizer does, which would print an error


def test_closed_solver_is_not_restarted() -> None:
    """Regression: an interrupted proof continued until new solver processes had answered."""
    child = SolverProcess()
    child.close()
    assert child.ask({"op": "prove"}, 1.0)["answer"] == "unknown"
    assert child.process is None


_ASKING = """
import json, sys
from quorate.prove.solver.process.worker_pool import SolverProcess
child = SolverProcess()
print(child.reserve_process().pid, flush=True)
child.ask(json.loads(sys.argv[1]), 600)
"""


def test_solver_ends_when_its_parent_is_killed() -> None:
    slow = {"op": "prove", "declarations": "(declare-fun f (Int) Int)", "assertions": _HARD, "options": {},
            "simple": False, "fresh": True, "steps": 4_000_000_000}  # fmt: skip
    asking = subprocess.Popen([sys.executable, "-c", _ASKING, json.dumps(slow)], stdout=subprocess.PIPE, text=True)
    assert asking.stdout is not None
    solver = int(asking.stdout.readline())
    time.sleep(1)  # by now it works on the request, or will notice the end of its parent when it starts
    asking.kill()
    asking.wait()
    asking.stdout.close()
    try:
        assert ends(solver)
    finally:
        if runs(solver):
            os.kill(solver, signal.SIGKILL)


# A hard problem: 42 is a sum of three cubes, but the smallest solution has numbers of 17 digits.
_HARD = [["a", "(exists ((x Int) (y Int) (z Int)) (= 42 (+ (* x x x) (* y y y) (* z z z))))"]]


def test_a_lemma_is_unused_only_in_the_spec_that_declares_it(tmp_path: Path) -> None:
    (tmp_path / "counter.spec").write_text(COUNTER.format(guard="N") + "lemma Inherited\n    x == x\n")
    (tmp_path / "more.spec").write_text("spec More extends counter\nlemma Own\n    x <= x\n")
    graphs = [prove(load(tmp_path / f"{name}.spec").spec, ProofOptions()).graph for name in ("counter", "more")]
    assert [graph and graph.unused for graph in graphs] == [("Inherited",), ("Own",)]


def test_no_lemma_is_unused_while_a_liveness_property_has_no_proof() -> None:
    text = replaced(COUNTER.format(guard="N"), ("action up", "action up\n    fair"))
    graph = prove(spec(text + "lemma Later\n    x == x\nliveness Full\n    eventually x == N\n"), ProofOptions()).graph
    assert graph is not None and not graph.unused
