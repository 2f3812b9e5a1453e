"""A mistake in a design with sums is not proved, and the validation finds a wrong law."""

from dataclasses import replace

import pytest
from quorate.prove.counting import sums
from quorate.prove.logic import terms as t
from quorate.prove.options import Effort
from quorate.prove.prove import build_full_plan
from quorate.prove.solver.budget import hang_timeout_seconds, seconds_to_steps
from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.prove.solver.smtlib import ScriptWriter
from quorate.prove.solver.strategies import ENCODINGS
from quorate.prove.validation.cross_check import FalseProof
from quorate.prove.validation.validate import validate_plan
from quorate.verdict import Assurance

from tests.cases.headers import CASES
from tests.edits import replaced
from tests.fuzz.solvers import solving_here
from tests.prove.proving import spec, verdict

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def solvers():
    with solving_here():
        yield


def design(name):
    return (CASES / "sums" / f"{name}.spec").read_text(encoding="utf-8")


MISTAKES = {
    "transfers": ("Conserved by move", "balance[b] + amount", "if a == b then start else balance[b] + amount"),
    "cheques": ("Conserved by write", "c not in open and ", ""),
    "shards": ("Conserved initially", "(sum i in 1..N", "(sum i in 2..N"),
    "journal": ("Total.1 by add", "total + x", "total + 1"),
    "work_queue": ("Load by work", "load - jobs[1]", "load - jobs[length(jobs)]"),
    "quotas": ("Own by store", "used[u][d] + 1", "1"),
    "stake": ("OneWinner by cast", ") > sum n in Node: weight[n]", ") >= max(1, sum n in Node: weight[n])"),
    "settlement": ("Conserved by settle", "paid[b] + due[b]", "due[b]"),
    "grants": ("Few by Office.grant", "left - 1", "if late then left else left - 1"),
    "partition_of_a_range": ("Few initially", "(1..N) minus", "(0..N) minus"),
    "majority_of_messages": ("OneWinner by cast", "> size(Voter)", ">= size(Voter)"),
}


@pytest.mark.parametrize("name", MISTAKES)
def test_no_encoding_proves_a_mistake(name):
    """A proof would stop at the counterexample of a finite scope, so the solver gets the laws directly."""
    label, *edit = MISTAKES[name]
    text = replaced(design(name), tuple(edit))
    assert [o.name for o in verdict(text, only=(label,)).obligations if o.failure] == [label]
    plan, child, limit = build_full_plan(spec(text)), SolverProcess(), seconds_to_steps(0.05)
    (o,) = (o for o in plan.obligations if o.name == label)
    for encoding in (each for each in ENCODINGS.values() if each.style.sums):
        script = ScriptWriter(plan.vocabulary, encoding.style).write_script(o.facts, o.goal)
        assert child.ask(encoding.make_request(script, limit), hang_timeout_seconds(limit))["answer"] in (
            "sat",
            "unknown",
        )
    child.close()


def test_the_validation_finds_a_law_that_counts_a_key_twice(monkeypatch):
    among = sums._is_among
    monkeypatch.setattr(sums, "_is_among", lambda point, points: among(point, points) if point[0].free else t.FALSE)
    with pytest.raises(FalseProof, match="a law of sizes is false"):
        validate_plan(build_full_plan(spec(design("transfers"))), work=500_000)


def test_the_validation_finds_a_shift_that_loses_terms(monkeypatch):
    def stretched(laws, each, _):
        (x,) = laws.element
        return replace(each, term=t.substitute(each.term, {x.name: t.arithmetic("add", x, x)}))

    monkeypatch.setattr(sums._SumLawBuilder, "shift_sum", stretched)
    with pytest.raises(FalseProof, match="a law of sizes is false"):
        validate_plan(build_full_plan(spec(design("work_queue"))), work=500_000)


FLAG = "spec Flag\nstate up: Bool = false\naction hoist\n    up := true\ninvariant Down\n    not up\n"


@pytest.mark.parametrize(
    "impossible",
    [
        "assume (sum i in 1..100: 1) < 50",
        "assume size({i in 1..100 | true}) < 50",
        "constant w: Map[1..100, 1..5]\nassume (sum i in 1..100: w[i]) < 50",
    ],
)
def test_a_sum_beyond_the_finite_scopes_does_not_hide_a_contradiction(impossible):
    found = verdict(f"{FLAG}{impossible}\n", effort=Effort(portfolio=False))
    assert found.assurance is Assurance.INCONCLUSIVE and "vacuous" in found.reason


@pytest.mark.parametrize("declared", ["constant w: Map[1..20, 1..2]", "state w: Map[1..20, 1..2] = any"])
def test_a_sum_beyond_the_finite_scopes_gives_no_counterexample(declared):
    text = replaced(FLAG, ("not up", "(sum i in 1..20: w[i]) >= 20"))
    assert verdict(f"{text}{declared}\n").assurance is Assurance.PROVED
