"""Proofs of the liveness of modules: rankings in TLA+, the fairness that they may assume, and the search for them."""

import re
from pathlib import Path
from random import Random
from unittest.mock import Mock

import pytest
import quorate as api
from quorate.cli import run
from quorate.proof_driver import module_rankings
from quorate.proof_driver.modules import ModuleProver
from quorate.proof_driver.translation import ModuleTranslation
from quorate.prove.options import TRIAL, ProofOptions
from quorate.source import SpecError
from quorate.support.budget import Stopped
from quorate.tla.proof_mapping.gaps import describe_gaps
from quorate.tla.request import Request
from quorate.verdict import Assurance, Outcome, Status

from tests.catalogue import THOROUGH
from tests.fuzz.solvers import solving_here
from tests.tla.importing import direct_verdict_of, written

pytestmark = pytest.mark.slow

OPTIONS = ProofOptions(timeout=2.0, explore=0.0, cache=False, jobs=1, effort=TRIAL).without_explanations()
JOBS = r"""CONSTANT Proc
VARIABLES pc, tick
vars == <<pc, tick>>
Init == pc = [p \in Proc |-> "new"] /\ tick = FALSE
Start(p) == pc[p] = "new" /\ pc' = [pc EXCEPT ![p] = "busy"] /\ UNCHANGED tick
End(p) == pc[p] = "busy" /\ pc' = [pc EXCEPT ![p] = "done"] /\ UNCHANGED tick
Spin(p) == tick' = ~tick /\ UNCHANGED pc
Next == \E p \in Proc : Start(p) \/ End(p) \/ Spin(p)
Fair == \A p \in Proc : WF_vars(Start(p) \/ End(p))
Spec == Init /\ [][Next]_vars /\ Fair
Live == \A p \in Proc : <>(pc[p] = "done")
LiveRanking(p) == <<pc[p] # "done", pc[p] = "new">>
-- SPECIFICATION Spec CONSTANT Proc = {a, b} PROPERTY Live
"""
COUNTDOWN = r"""CONSTANTS Proc, N
ASSUME N \in Nat
VARIABLE left
Busy == {p \in Proc : left[p] > 0}
Init == left = [p \in Proc |-> N]
Work(p) == left[p] > 0 /\ left' = [left EXCEPT ![p] = @ - 1]
Next == \E p \in Proc : Work(p)
Fair == WF_left(Next)
Spec == Init /\ [][Next]_left /\ Fair
Live == <>(\A p \in Proc : left[p] <= 0)
LiveRanking == [p \in Proc |-> left[p]]
-- SPECIFICATION Spec CONSTANTS Proc = {a, b} N = 2 PROPERTY Live
"""
ALGORITHM = r"""CONSTANT Proc
(* --algorithm main
variable done = {};
fair process worker \in Proc
begin
  Ask: skip;
  Add: done := done \cup {self};
end process;
end algorithm; *)
-- SPECIFICATION Spec CONSTANT Proc = {a, b} PROPERTY Termination
"""


def redefined(text, *definitions):
    """Return a module in which each of these definitions replaces the one with its name, or else precedes `Spec`."""
    for definition in definitions:
        old = re.search(rf"(?m)^{re.match(r'\w+', definition)[0]}\b.*==.*", text)
        text = text.replace(old[0], definition) if old else text.replace("Spec ==", f"{definition}\nSpec ==")
    return text


def proof(directory, text):
    with solving_here():
        return ModuleTranslation(Request(written(directory, text))).prove(OPTIONS)


@pytest.fixture
def quorate(tmp_path, monkeypatch, capfd):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("GITHUB_ACTIONS", raising=False)

    def command(line, text=None):
        if text is not None:
            written(tmp_path, text)
        return run(line.split()), " ".join(" ".join(capfd.readouterr()).split())

    return command


TWINS = {
    "each process": (JOBS, [], r"Fair == \A p \in {q \in Proc : Proc # {q}} : WF_vars(Start(p) \/ End(p))"),
    "a choice has no idle member": (
        JOBS,
        [r"Fair == \A p \in Proc : SF_vars(Start(p)) /\ WF_vars(End(p))"],
        r"Fair == \A p \in Proc : SF_vars(Start(p) \/ End(p) \/ Spin(p))",
    ),
    "the subscript": (
        JOBS,
        [r"Fair == \A p \in Proc : WF_pc(Start(p) \/ End(p) \/ Spin(p))"],
        r"Fair == \A p \in Proc : WF_tick(Start(p) \/ End(p))",
    ),
    "a guard of the condition": (
        JOBS,
        [r"Fair == \A p \in Proc : WF_vars(ENABLED Start(p) /\ Start(p)) /\ WF_vars(End(p))"],
        r"Fair == \A p \in Proc : WF_vars(tick /\ Start(p)) /\ WF_vars(End(p))",
    ),
    "one choice for all": (
        JOBS,
        [
            r"Fair == WF_vars(\E p \in Proc : Start(p) \/ End(p))",
            r'Live == <>[](\A p \in Proc : pc[p] = "done")',
            r'LiveRanking == <<{p \in Proc : pc[p] # "done"}, {p \in Proc : pc[p] = "new"}>>',
        ],
        "Fair == WF_vars(Next)",
    ),
    "two clauses": (
        JOBS,
        [
            r'Live == \A p \in Proc : (pc[p] = "new" ~> pc[p] = "done") /\ []<>(pc[p] # "busy")',
            r'LiveRanking(p) == [decreases |-> <<pc[p] # "done", pc[p] = "new">>, while |-> TRUE]',
            r'LiveRanking2(p) == pc[p] = "busy"',
        ],
        r'Live == \A p \in Proc : (pc[p] = "new" ~> pc[p] = "done") /\ []<>(pc[p] = "busy")',
    ),
    "the least element": (
        COUNTDOWN,
        [
            r"Work(p) == p \in Busy /\ (\A q \in Busy : left[p] <= left[q]) /\ left' = [left EXCEPT ![p] = 0]",
            r"LiveRanking == [decreases |-> Busy, least |-> [q \in Busy |-> left[q]]]",
        ],
        r"Work(p) == p \in Busy /\ (\A q \in Busy : left[p] < left[q]) /\ left' = [left EXCEPT ![p] = 0]",
    ),
    "numbers": (COUNTDOWN, [], r"Next == \E p \in Proc : Work(p) \/ left' = [left EXCEPT ![p] = @ + 1]"),
}  # fmt: skip


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("name", TWINS)
def test_a_ranking_proves_a_module_but_not_its_broken_twin(name, tmp_path):
    text, changes, fault = TWINS[name]
    assert proof(tmp_path, redefined(text, *changes)).assurance is Assurance.PROVED
    broken = proof(tmp_path, redefined(text, *changes, fault))
    assert [row.status for row in broken.properties if row.name == "Live"] == [Status.UNKNOWN]


@pytest.mark.parametrize(
    "changes",
    [
        [r"Work(p) == \E n \in Nat : n < left[p] /\ left' = [left EXCEPT ![p] = n]"],
        [r"Work(p) == (CHOOSE s \in SUBSET Proc : p \in s) = Proc /\ left' = [left EXCEPT ![p] = 0]"],
        ["Fair == N > 5 => WF_left(Next)"],
    ],
    ids=["all numbers", "an abstraction", "a premise"],
)  # fmt: skip
def test_a_proof_names_the_fairness_that_it_cannot_use(changes, tmp_path):
    translation = ModuleTranslation(Request(written(tmp_path, redefined(COUNTDOWN, *changes))))
    assert not any(action.fairness for action in translation.spec.actions)
    assert any("does not use the condition at" in note for note in describe_gaps(translation.runs.translation))


def test_a_proof_says_that_a_fair_action_outside_of_next_may_leave_no_behaviour(tmp_path):
    verdict = proof(tmp_path, redefined(COUNTDOWN, r"Fair == WF_left(Next) /\ WF_left(left' = [p \in Proc |-> N + 1])"))
    assert "whether any behaviour satisfies the fairness" in verdict.scope.uncovered


@pytest.mark.parametrize(
    ("change", "message"),
    [
        (r"Live == \A p \in Proc : []<><<End(p)>>_vars", "liveness of steps"),
        (r"Live == \A p \in Proc : WF_vars(End(p))", "liveness of steps"),
        (r'Live == \A p \in Proc : []<>tick => <>(pc[p] = "done")', "a premise `[]<>P`"),
        (r'Live == \A p \in Proc : tick => []<>(pc[p] = "done")', "a premise about the initial state"),
        (r'Live == \A p \in Proc : <>(pc[p] = "done") /\ []<>tick', "has no ranking"),
        ("LiveRanking == tick", "must have 1 parameter"),
        ("LiveRanking(p) == tick'", "not about one state"),
        ("LiveRanking(p) == <<>>", "is empty"),
        ("LiveRanking(p) == pc[p]", "cannot have this item"),
        ("LiveRanking(p) == [decreases |-> tick, until |-> tick]", "wrong fields"),
        ("LiveRanking(p) == [decreases |-> tick, least |-> Proc]", "`least` cannot have"),
    ],
)
def test_other_forms_are_refused_at_their_place(change, message, tmp_path):
    with pytest.raises(SpecError) as error:
        ModuleProver(Request(written(tmp_path, redefined(JOBS, change))))
    assert message in error.value.diagnostics[0].message
    assert error.value.diagnostics[0].span.source.name.endswith("Main.tla")


@pytest.mark.costly
def test_infer_saves_a_ranking_that_prove_reads_back(quorate):
    assert "it has no ranking `TerminationRanking`" in quorate("prove Main.tla --jobs 1", ALGORITHM)[1]
    code, said = quorate("infer Main.tla --write --jobs 1")
    assert code == 0 and "1 new ranking" in said
    assert "TerminationRanking ==" in Path("MainProved.tla").read_text()
    code, said = quorate("prove MainProved.tla --jobs 1")
    assert code == 0 and "Termination relies on fairness: `WF_vars(worker(self))`" in said
    assert quorate("prove MainProved.tla --jobs 1", ALGORITHM.replace("fair process", "process"))[0] in (1, 4)


@pytest.mark.costly
def test_infer_saves_one_ranking_and_fails_for_a_property_that_it_cannot_take(quorate):
    text = re.sub("LiveRanking.*", r"Steps == \\A p \\in Proc : WF_vars(Start(p))", JOBS).replace(
        "Y Live", "Y Live Steps"
    )
    code, said = quorate("infer Main.tla --write --jobs 1", text)
    assert code == 4 and "proofs do not support liveness of steps" in said
    assert "LiveRanking(" in Path("MainProved.tla").read_text()


@pytest.mark.costly
@pytest.mark.parametrize(("fairness", "code"), [("WF_n(Next)", 0), ("TRUE", 4)])
def test_a_search_proves_the_liveness_of_a_module_without_constants(fairness, code, quorate):
    text = "VARIABLE n\nInit == n = 0\nNext == n' = (n + 5) % 12\nLive == []<>(n = 1)\n"
    text += f"Spec == Init /\\ [][Next]_n /\\ {fairness}\n-- SPECIFICATION Spec PROPERTY Live\n"
    assert quorate("prove Main.tla --jobs 1", text)[0] == code


def random_module(seed):
    """Return `JOBS` with other guards, steps, fairness and property. Its ranking often fits."""
    choose = Random(seed).choice

    def guard():
        return choose(
            ["TRUE"] * 8 + ["tick", r'\A q \in Proc : pc[q] # "done"', r'\A q \in Proc \ {p} : pc[q] # "busy"']
        )

    def condition(*actions):
        action = f"({r' \/ '.join([*actions, *choose([[], [], [], ['Spin(p)']])])})"
        action = choose(["{}"] * 5 + [r"tick /\ {}", r"{} /\ pc' # pc", r"(ENABLED {0}) /\ {0}"]).format(action)
        head = choose(["WF", "WF", "SF"]) + "_" + choose(["vars", "vars", "vars", "pc", "pc", "<<tick>>"])
        among = choose(["Proc"] * 5 + [r"{q \in Proc : Proc # {q}}"])
        return choose([rf"(\A p \in {among} : {head}({action}))"] * 2 + [rf"{head}(\E p \in Proc : {action})"])

    groups = choose([[["Start(p)", "End(p)"]], [["Start(p)"], ["End(p)"]]])
    target = choose(['"done"'] * 5 + ['IF tick THEN "new" ELSE "done"'])
    goal = choose([r'pc[p] = "done"', r'(\A q \in Proc : pc[q] = "done")'])
    form = choose(
        ["<>({})", "[]<>({})", "<>[]({})", 'pc[p] = "busy" ~> {}', "~tick => <>({})", "Proc # {{p}} => []<>({})"]
    ).format(goal)
    sets = r'<<{q \in Proc : pc[q] # "done"}, {q \in Proc : pc[q] = "new"}>>'
    return redefined(
        JOBS,
        rf"""Start(p) == pc[p] = "new" /\ ({guard()}) /\ pc' = [pc EXCEPT ![p] = "busy"] /\ UNCHANGED tick""",
        rf"""End(p) == pc[p] = "busy" /\ ({guard()}) /\ pc' = [pc EXCEPT ![p] = {target}] /\ UNCHANGED tick""",
        "Fair == " + r" /\ ".join(condition(*group) for group in groups),
        rf"Live == \A p \in Proc : {form}",
        f"LiveRanking(p) == [decreases |-> {sets}, while |-> TRUE]",
    )


@pytest.mark.costly
def test_proved_liveness_holds_in_finite_instances(tmp_path):
    outcomes = set()
    for seed in range(200 if THOROUGH else 4):
        is_proved = proof(tmp_path, random_module(seed)).assurance is Assurance.PROVED
        instances = ({"Proc": members} for members in ("{a}", "{a, b}", "{a, b, c}"))
        checks = (direct_verdict_of(str(tmp_path / "Main.tla"), overrides=each) for each in instances)
        holds = all(each.outcome is Outcome.PASSED for each in checks)
        assert holds or not is_proved, random_module(seed)
        outcomes.add((is_proved, holds))
    assert outcomes >= {(True, True), (False, False)}


PAIR = r"""CONSTANT N
ASSUME N \in Nat
VARIABLES x, y
Init == x = N /\ y = N
Next == x > 0 /\ x' = x - 1 /\ y' = y - 1
Spec == Init /\ [][Next]_<<x, y>> /\ WF_<<x, y>>(Next)
Inv == y >= 0
Live == <>(x = 0)
-- SPECIFICATION Spec CONSTANT N = 2 INVARIANT Inv PROPERTY Live
"""


@pytest.mark.costly
def test_a_search_that_is_cut_short_loses_no_ranking_and_is_not_cached(quorate, monkeypatch):
    def run_out_of_time(_):
        raise Stopped("time")

    assert quorate("infer Main.tla --write --jobs 1", PAIR)[0] == 0
    saved = Path("MainProved.tla").read_text()
    with monkeypatch.context() as patch:
        patch.setattr(module_rankings._PropertySearch, "run", run_out_of_time)
        code, said = quorate("infer Main.tla --write --jobs 1", PAIR.replace("y >= 0", "y + 1 > 0"))
    assert code == 2 and "it has a ranking for `Live`" in said and Path("MainProved.tla").read_text() == saved
    assert quorate("infer Main.tla --write --jobs 1")[0] == 0
    assert "LiveRanking" in Path("MainProved.tla").read_text()


POOL = r"""CONSTANT Proc
VARIABLES pc, free, last
vars == <<pc, free, last>>
Init == pc = [p \in Proc |-> "wait"] /\ free = TRUE /\ last = {}
Enter(p) == /\ pc[p] = "wait" /\ free /\ (p \notin last \/ Proc = {p})
            /\ pc' = [pc EXCEPT ![p] = "in"] /\ free' = FALSE /\ last' = {p}
Leave(p) == pc[p] = "in" /\ pc' = [pc EXCEPT ![p] = "wait"] /\ free' = TRUE /\ UNCHANGED last
Next == \E p \in Proc : Enter(p) \/ Leave(p)
Spec == Init /\ [][Next]_vars /\ \A p \in Proc : WF_vars(Enter(p)) /\ WF_vars(Leave(p))
Mutex == \A p, q \in Proc : pc[p] = "in" /\ pc[q] = "in" => p = q
Served == \A p \in Proc : pc[p] = "wait" ~> pc[p] = "in"
-- SPECIFICATION Spec INVARIANT Mutex PROPERTY Served CONSTANT Proc = {a, b}
"""
UNFAIR = redefined(PAIR, r"Spec == Init /\ [][Next]_<<x, y>>")


def test_infer_saves_safety_but_fails_for_liveness_that_is_false_with_more_processes(quorate):
    code, said = quorate("infer Main.tla --write --jobs 1", POOL)
    assert code == 4 and "MainProved.tla now has 1 new lemma; still not proved: Served" in said
    code, said = quorate("prove MainProved.tla --jobs 1")
    assert code == 0 and "not proved: Served" in said


@pytest.mark.parametrize(
    ("text", "options"),
    [
        (UNFAIR, ""),
        (UNFAIR, "--lemma x>5"),
        (UNFAIR, "--guesses guesses.tla"),
        (redefined(PAIR, "Live == WF_<<x, y>>(Next)"), ""),
        (redefined(UNFAIR.replace(r"ASSUME N \in Nat", ""), "Inv == x >= 0"), ""),
    ],
    ids=["a lemma", "a false lemma", "guesses", "an unsupported form", "an assumption"],
)
def test_infer_passes_only_if_no_liveness_is_left(text, options, quorate):
    Path("guesses.tla").write_text("Same == x = y\n")
    code, said = quorate(f"infer Main.tla --write --jobs 1 {options}", text)
    assert code == 4 and "still not proved: Live" in said
    assert quorate("infer MainProved.tla --jobs 1")[0] == 4
    assert quorate("infer MainProved.tla --write --jobs 1 --without Live")[0] == 0


def test_a_repair_without_a_ranking_is_not_proved_in_the_api(tmp_path):
    repair = api.load(written(tmp_path, UNFAIR)).infer(jobs=1)
    assert repair.lemmas and not repair.proved and repair.outcome is Outcome.UNKNOWN
    assert {"Inv", "Live"} & {row.name for row in repair.proved_properties} == {"Inv"}


def test_a_search_that_is_cut_short_saves_safety_and_does_not_pass(quorate, monkeypatch):
    monkeypatch.setattr(module_rankings._PropertySearch, "run", Mock(side_effect=Stopped("time")))
    code, said = quorate("infer Main.tla --write --jobs 1 --no-cache", PAIR)
    assert code == 4 and "still not proved: Live" in said and Path("MainProved.tla").exists()


def test_a_fair_step_can_write_into_a_sequence(tmp_path):
    text = r"""CONSTANT Proc
VARIABLES q, done
Step(p) == p \notin done /\ done' = done \cup {p} /\ q' = [q EXCEPT ![1] = "b"]
Grow == Len(q) < 2 /\ q' = Append(q, "a") /\ UNCHANGED done
Work == \E p \in Proc : Step(p)
Spec == q = <<"a">> /\ done = {} /\ [][Grow \/ Work]_<<q, done>> /\ WF_<<q, done>>(Work)
Filled == Len(q) > 0
Live == <>(done = Proc)
LiveRanking == <<Proc \ done>>
-- SPECIFICATION Spec CONSTANT Proc = {a, b} INVARIANT Filled PROPERTY Live
"""
    assert proof(tmp_path, text).assurance is Assurance.PROVED
