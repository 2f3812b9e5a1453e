"""After the edit of a lemma, the proof of a module reuses its earlier work. No other edit does."""

import shlex

import pytest
from quorate.cli import run
from quorate.proof_driver.translation import ModuleTranslation
from quorate.prove.logic.terms import renumber_bound_variables
from quorate.prove.planning.cached_goals import _GoalWriter
from quorate.prove.prove import build_full_plan, prepare_spec
from quorate.tla.errors import Difference, Refusal
from quorate.tla.importing.comparison import Comparison
from quorate.tla.importing.importer import Import
from quorate.tla.importing.samples import Samples
from quorate.tla.request import ForProof, Request

from tests.caches import without_results
from tests.catalogue import THOROUGH
from tests.edits import replaced
from tests.tla.importing import written
from tests.tla.random_proofs import random_module_to_prove

pytestmark = pytest.mark.slow

LEDGER = r"""CONSTANT Node
VARIABLES low, high
Init == low = [n \in Node |-> 0] /\ high = [n \in Node |-> 0]
Up(n) == high' = [high EXCEPT ![n] = @ + 1] /\ UNCHANGED low
Follow(n, m) == low[n] < high[n] /\ low' = [low EXCEPT ![n] = @ + 1] /\ UNCHANGED high
Next == \E n, m \in Node : Up(n) \/ Follow(n, m)
Limit(n) == high[n]
Apart == \A n \in Node : low[n] <= high[n]
Positive == \A n \in Node : low[n] + Limit(n) + 1 > 0
-- CONSTANT Node = {a, b} INVARIANT Apart"""


@pytest.fixture
def quorate(tmp_path, monkeypatch, capfd):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("QUORATE_CACHE", without_results(tmp_path / "cache"))

    def command(text, options="--lemma Positive"):
        code = run(["prove", written(tmp_path, text), "--full", "--no-hunt", "--jobs=1", *shlex.split(options)])
        return code, capfd.readouterr().out

    return command


@pytest.fixture
def work(monkeypatch):
    """A word for each goal that is translated, and for each state whose steps the spec evaluates."""
    done, dump, take_steps = [], _GoalWriter.dump, Comparison._take_steps
    monkeypatch.setattr(_GoalWriter, "dump", lambda *given: done.append("goal") or dump(*given))
    monkeypatch.setattr(Comparison, "_take_steps", lambda *given: done.append("state") or take_steps(*given))
    return done


def test_only_the_goals_of_an_edited_lemma_are_new_work(quorate, work):
    assert quorate(LEDGER)[0] == 0
    assert work.count("goal") == 4 and "state" in work
    work.clear()
    assert quorate(replaced(LEDGER, ("Limit(n) + 1", "Limit(n) + 2")))[0] == 0
    assert work == ["goal"] * 2


def test_without_the_cache_no_work_is_reused(quorate, work):
    assert quorate(LEDGER)[0] == 0
    states = work.count("state")
    assert quorate(LEDGER, "--lemma Positive --no-cache")[0] == 0
    assert work.count("state") == 2 * states


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    "edit",
    [
        ("low[n] < high[n]", "low[n] <= high[n]"),
        ("![n] = @ + 1] /\\ UNCHANGED high", "![n] = @ + 2] /\\ UNCHANGED high"),
        ("![n] = @ + 1] /\\ UNCHANGED high", "![m] = @ + 1] /\\ UNCHANGED high"),
        ("Limit(n) == high[n]", "Limit(n) == 0 - high[n]"),
    ],
    ids=["guard", "update", "other parameter", "definition of the lemma"],
)
def test_a_false_module_gets_no_goal_of_a_true_one(edit, quorate):
    assert quorate(LEDGER)[0] == 0
    assert quorate(replaced(LEDGER, edit))[0] in (1, 4)


def test_parameters_that_swap_their_names_get_new_goals(quorate):
    assert quorate(LEDGER)[0] == 0
    step = r"Follow(m, n) == low[m] < high[m] /\ low' = [low EXCEPT ![m] = @ + 1]"
    swapped = replaced(LEDGER, (r"Follow(n, m) == low[n] < high[n] /\ low' = [low EXCEPT ![n] = @ + 1]", step))
    assert quorate(replaced(swapped, (r"\E n, m", r"\E m, n"), ("Follow(n, m)", "Follow(m, n)")))[0] == 0


def test_steps_from_the_cache_are_still_compared(quorate, work, tmp_path, monkeypatch):
    request = Request(written(tmp_path, LEDGER), purpose=ForProof(), has_cache=True)
    (imported := Import(request)).finish_comparison()
    work.clear()
    successors = Samples.successors
    monkeypatch.setattr(Samples, "successors", lambda *given: successors(*given)[1:])
    with pytest.raises(Difference, match="only the spec has a step"):
        imported.finish_comparison()
    assert not work


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("seed", range(60 if THOROUGH else 6))
def test_the_goals_of_a_random_module_are_the_same_from_the_cache(seed, tmp_path, work):
    def goals(cache):
        plan = build_full_plan(spec, prepared=prepare_spec(spec, cache))
        return [renumber_bound_variables(o.goal) for o in plan.obligations]

    spec = next(filter(None, (translated(tmp_path, 100 * seed + more) for more in range(100))))
    assert goals(None) == goals(tmp_path)
    work.clear()
    assert goals(None) == goals(tmp_path) and not work


def translated(directory, seed):
    try:
        return ModuleTranslation(Request(written(directory, random_module_to_prove(seed)))).spec
    except Refusal:
        return None


def test_listed_labels_have_the_lines_of_the_module_and_select_their_obligations(quorate):
    text = "VARIABLES q, x\nInit == q = <<1>> /\\ x = 0\nRead == x' = Head(q) /\\ q' = Append(Tail(q), 1)"
    text += "\nNext == Read\nInv == x < 2\n-- INVARIANT Inv"
    assert "defined   Read: line 5 is defined\n" in quorate(text, "--list")[1]
    code, report = quorate(text, "--only 'Read: line 5 is defined'")
    assert code == 4 and "can be undefined" in report


def test_no_label_selects_by_a_line_of_the_translation(quorate):
    """For some number of empty lines, the false assertion is in the line that the true one has in the translation."""
    step = "Next ==\n /\\ Assert(x >= 0, 1)\n /\\ Assert(x < 50, 2)\n /\\ x' = x + 1\nInv == x >= 0\n-- INVARIANT Inv"
    for empty in range(8):
        label = f"Next: the assertion in line {7 + empty} always holds"
        listed = quorate("VARIABLE x\nInit == x = 0\n" + "\n" * empty + step, f"--list --only '{label}'")
        assert listed == (0, f"defined   {label}\n")


def test_the_list_has_the_derivation_that_the_proof_uses(quorate):
    listed = quorate(
        replaced(LEDGER, ("low[n] + Limit(n) + 1 > 0", "low[n] < Limit(n) + 1")), "--lemma Positive --list"
    )
    assert "Apart from Positive" in listed[1] and "Apart by" not in listed[1]
