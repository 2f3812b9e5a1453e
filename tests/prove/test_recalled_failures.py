"""Failures are printed as they are found, and a second run recalls them."""

from pathlib import Path

import pytest
from quorate.cli import run
from quorate.cli.output import progress
from quorate.prove.options import Effort, ProofOptions, Recall
from quorate.prove.prove import prove
from quorate.prove.solver.budget import Budget
from quorate.prove.solver.discharge import Discharger
from quorate.report.formats.cache import VerdictCache
from quorate.verdict import Assurance, Status

from tests.edits import replaced
from tests.prove.proving import spec, verdict

WEAK = """spec Weak
state poked: Bool = false
state broken: Bool = false
action fail
    require poked
    broken := true
invariant Clean
    not broken
"""

# Only an infinite number of nodes can satisfy the guard.
HARD = """spec Hard
sort Node
order Rank
state up: Map[Node, Node] = any
state rank: Map[Node, Rank] = any
state done: Bool = false
action finish
    require forall n in Node: rank[up[n]] > rank[n]
    done := true
invariant Busy
    not done
"""


@pytest.fixture
def failure(tmp_path):
    """The one failed obligation of a proof. All calls share a store."""

    def of(text, **options):
        found = verdict(text, recall=Recall(VerdictCache(tmp_path)), **options)
        (failed,) = (o for o in found.obligations if o.status is not Status.HOLDS)
        assert found.assurance is Assurance.INCONCLUSIVE
        return failed

    return of


def test_a_counterexample_is_recalled_while_its_lines_and_the_effort_are_the_same(failure):
    unshrunk = failure(WEAK, budget=Budget(0, 0))
    first, second = failure(WEAK), failure(WEAK)
    assert (unshrunk.recalled, first.recalled, second.recalled) == (False, False, True)
    assert second.failure == first.failure != unshrunk.failure
    moved = failure("\n" + WEAK)
    assert not moved.recalled and moved.failure.clause.place.line == first.failure.clause.place.line + 1


@pytest.mark.costly
def test_an_undecided_obligation_is_tried_again_with_more_work_another_seed_or_other_formulas(failure):
    assert not failure(HARD, timeout=0.1, only=("Busy",)).recalled
    first = failure(HARD, timeout=0.1)
    assert not first.recalled
    again = failure("# an edit\n" + HARD, timeout=0.05)
    assert again.recalled and (again.message, again.diagnosis) == (first.message, first.diagnosis)
    assert not failure(HARD, timeout=0.15).recalled
    assert not failure(HARD, timeout=0.1, seed=1).recalled
    assert not failure(replaced(HARD, ("] > rank", "] < rank")), timeout=0.1).recalled


@pytest.mark.parametrize("cut", ["no portfolio", "interrupt", "lost solver"])
def test_what_was_cut_short_is_not_kept(tmp_path, monkeypatch, cut):
    undecided = Discharger.diagnose_undecided

    def disturbed(self, *arguments):
        if cut == "interrupt":
            self.close()
        self.children[0].losses += cut == "lost solver"
        return undecided(self, *arguments)

    monkeypatch.setattr(Discharger, "diagnose_undecided", disturbed)
    options = ProofOptions(
        0.1,
        0,
        jobs=1,
        cache=False,
        effort=Effort(portfolio=cut != "no portfolio"),
        recall=Recall(VerdictCache(tmp_path)),
    )
    assert prove(spec(HARD), options).assurance is Assurance.INCONCLUSIVE
    assert not list(tmp_path.iterdir())


def test_the_command_names_failures_before_its_report_and_says_that_it_recalls_them(tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(progress, "FIRST_PLAIN_SECONDS", 0.0)
    path = Path(tmp_path, "weak.spec")
    path.write_text(WEAK)

    def printed(*options):
        assert run(["prove", str(path), "--jobs", "1", *options]) == 4
        return capsys.readouterr()

    out, err = printed()
    assert "Weak obligations: Clean is not preserved by fail\n" in err and "recalled" not in out
    out, err = printed()
    assert "fail (recalled)\n" in err and "1 failure recalled from an earlier run" in out
    assert "recalled" not in "".join(printed("--no-cache"))
