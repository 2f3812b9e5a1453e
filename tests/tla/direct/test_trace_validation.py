"""Modules that read logs, print, use registers and draw random values."""

import json
import os
import random
import shlex
from pathlib import Path

import pytest
from quorate import files
from quorate.cli import run
from quorate.hunt.rounds import Hunt
from quorate.native.disk.storage import Storage
from quorate.proof_driver.translation import ModuleTranslation
from quorate.search.options import Options
from quorate.tla.direct.check import DirectCheck
from quorate.tla.direct.evaluator import acceleration
from quorate.tla.direct.search import orbits
from quorate.tla.effects.printing import on_print
from quorate.tla.errors import Forbidden, Refusal, Undefined, Unsupported
from quorate.tla.loading import LoadedModule
from quorate.tla.request import Request
from quorate.verdict import Assurance, Status

from tests.tla.direct.random_modules import random_module
from tests.tla.importing import direct_verdict_of, remove_compiler, written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

HEAD = "EXTENDS Integers, Sequences, FiniteSets, TLC, Json, IOUtils, Randomization\n"
COUNTER = HEAD + "VARIABLE x\nInit == x = 0\nStep == x < 3 /\\ x' = x + 1\n"
TANK = (
    HEAD
    + r"""ASSUME TLCGet("config").mode = "bfs"
VARIABLES water, at
Lines == ndJsonDeserialize(IF "TANK_LOG" \in DOMAIN IOEnv THEN IOEnv.TANK_LOG ELSE "tank.ndjson")
Log == SelectSeq(Lines, LAMBDA line : "litres" \in DOMAIN line)
Init == water \in {0, 1} /\ at = 1
Next == at <= Len(Log) /\ at' = at + 1 /\ water' \in {water + 1, 0} /\ water' = Log[at].litres
Accepted == TLCGet("stats").diameter = Len(Log) + 1
-- POSTCONDITION Accepted
"""
)


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    (tmp_path / "project").mkdir()
    monkeypatch.chdir(tmp_path / "project")
    monkeypatch.delenv("QUORATE_ALLOW", raising=False)


@pytest.fixture
def quorate(capsys):
    def call(words, text=None):
        if text:
            written(Path(), text)
        return run(shlex.split(words)), "".join(capsys.readouterr())

    return call


def write_log(*litres, name="tank.ndjson"):
    """The first two lines are no events."""
    Path(name).write_text('{"time": 1.5}\n\n' + "".join(f'{{"litres": {number}}}\n' for number in litres))


def verdict_of(text, options=None, **request):
    return direct_verdict_of(written(Path(), text), options, **request)


def statuses(verdict):
    return {result.name: result.status for result in verdict.properties}


# --- postconditions ---------------------------------------------------------------------------------


def test_a_log_is_accepted_or_its_first_unmatched_line_is_shown(quorate, monkeypatch):
    write_log(2, 3, 0)
    assert quorate("check Main.tla", TANK)[0] == 0
    write_log(2, 3, 5, 0, name="bad.ndjson")
    monkeypatch.setenv("TANK_LOG", "bad.ndjson")
    (result,) = verdict_of(TANK, Options(threads=2)).failures
    assert result.message.endswith('no step matches bad.ndjson:5: {"litres": 5}') and len(result.trace.steps) == 2
    code, output = quorate("tlc Main")
    assert code == 10 and "Error: Postcondition Accepted at Main.tla:9 is false." in output


@pytest.mark.parametrize(
    ("formula", "status", "code"),
    [
        ('TLCGet("stats").distinct = 4 /\\ TLCGet("diameter") = 4 /\\ TLCGet("queue") = 0', Status.HOLDS, 0),
        ('TLCGet("distinct") = 5', Status.VIOLATED, 10),
        ("<<TRUE>>[2]", Status.UNKNOWN, 10),
        ('TLCGet("stats").generated = 4', Status.UNKNOWN, 255),  # TLC knows these two
        ('TLCGet("duration") >= 0', Status.UNKNOWN, 255),
    ],
)
def test_a_postcondition_has_only_the_statistics_that_are_those_of_tlc(formula, status, code, quorate):
    text = f"{COUNTER}Next == Step\nPost == {formula}\n-- POSTCONDITION Post"
    assert statuses(verdict_of(text)) == {"Post": status} and quorate("tlc Main")[0] == code


@pytest.mark.parametrize("words", ["check --depth 1", "simulate", "tlc -simulate num=2"])
def test_a_postcondition_is_open_unless_all_states_are_searched(words, quorate):
    code, output = quorate(f"{words} Main.tla", f"{COUNTER}Next == Step\nPost == TRUE\n-- POSTCONDITION Post")
    assert "needs a search of all states" in output and (code != 0 or words == "simulate")


def test_a_hunt_leaves_a_postcondition_open():
    check = DirectCheck(Request(written(Path(), f"{COUNTER}Next == Step\nPost == TRUE\n-- POSTCONDITION Post")))
    assert statuses(check.hunt(Hunt(0, 1, 10), Options(threads=1))) == {"Post": Status.UNKNOWN}


def test_a_violation_is_reported_whatever_the_postcondition_needs():
    text = f"{COUNTER}Next == Step\nLow == x < 2\nPost == JavaTime > 0\n-- INVARIANT Low POSTCONDITION Post"
    assert statuses(verdict_of(text)) == {"Low": Status.VIOLATED, "Post": Status.UNKNOWN}


def test_a_postcondition_cannot_read_a_variable():
    with pytest.raises(Refusal, match="reads a variable"):
        verdict_of(f"{COUNTER}Next == Step\nPost == x = 3\n-- POSTCONDITION Post")


@pytest.mark.parametrize("section", ["CONSTRAINT", "INVARIANT"])
@pytest.mark.parametrize("register", ["TRUE", "TLCSet(1, x)"])
@pytest.mark.parametrize("last", [0, 5])
def test_a_module_that_ends_its_search_gets_a_bounded_verdict(section, register, last, quorate):
    text = f'{COUNTER}Next == x\' = x + 1\nEnd == {register} /\\ TLCSet("exit", x = {last})\n'
    text += f'Post == TLCGet("diameter") = {last + 1}\n-- {section} End POSTCONDITION Post'
    verdict = verdict_of(text, Options(depth=9, threads=2))
    assert (verdict.assurance, verdict.depth_bound) == (Assurance.BOUNDED, last)
    assert statuses(verdict)["Post"] is Status.HOLDS and quorate("tlc Main")[0] == 0


@pytest.mark.parametrize("register", ["TRUE", "TLCSet(1, x)"])
def test_a_postcondition_is_open_if_tlc_may_exit_at_a_smaller_depth(register):
    text = f'{COUNTER}Next == {register} /\\ TLCSet("exit", x = 1) /\\ x \\in {{0, 2}} /\\ x\' \\in {{x + 1, x + 2}}\n'
    text += 'Post == TLCGet("diameter") = 3\n-- POSTCONDITION Post'
    assert statuses(verdict_of(text)) == {"Post": Status.UNKNOWN}


@pytest.mark.parametrize(
    ("sections", "status"),
    [
        ("CONSTRAINT End", Status.HOLDS),
        ("INVARIANT End", Status.HOLDS),
        ("CONSTRAINT End VIEW WithLevel", Status.HOLDS),
        ("CONSTRAINT End Cut", Status.UNKNOWN),
        ("CONSTRAINT End VIEW Merged", Status.UNKNOWN),
        ("ACTION_CONSTRAINT Back", Status.UNKNOWN),
        ("CONSTRAINT Late", Status.UNKNOWN),
    ],
)
def test_a_postcondition_is_decided_if_the_state_that_exits_is_a_deepest_one(sections, status):
    text = f"{COUNTER}Next == x' \\in IF x = 0 THEN {{1, 2}} ELSE IF x = 1 THEN {{0, 3}} ELSE {{x + 2}}\n"
    text += 'End == x = 3 => TLCSet("exit", TRUE)\nCut == x # 3\nMerged == IF x = 3 THEN 0 ELSE x\n'
    text += 'WithLevel == <<x, TLCGet("level")>>\n'
    text += 'Back == x\' = 0 => TLCSet("exit", TRUE)\nLate == TLCGet("level") = 3 /\\ x = 0 => TLCSet("exit", TRUE)\n'
    text += f'Post == TLCGet("diameter") = 3\n-- POSTCONDITION Post {sections}'
    assert statuses(verdict_of(text))["Post"] is status


@pytest.mark.parametrize("limit", ['TLCGet("level") <= 3', 'TLCSet("exit", TLCGet("level") >= 3)'])
def test_the_diameter_is_unknown_with_a_symmetry(limit):
    text = "CONSTANT N\nVARIABLE x\nInit == x \\in N\nNext == x' \\in N \\ {x}\nSym == Permutations(N)\n"
    text += f'V == <<x, TLCGet("level")>>\nStop == {limit}\nPost == TLCGet("stats").diameter = 3\n'
    text += "-- CONSTANT N = {a, b} SYMMETRY Sym VIEW V CONSTRAINT Stop POSTCONDITION Post"
    assert statuses(verdict_of(text)) == {"Post": Status.UNKNOWN}


def test_the_number_of_states_is_unknown_if_the_module_can_exit():
    text = f'{COUNTER}Next == IF x = 0 THEN x\' \\in 1..2 ELSE TLCSet("exit", TRUE) /\\ UNCHANGED x\n'
    text += 'Count == TLCGet("distinct") = 3\nDepth == TLCGet("diameter") = 2\n-- POSTCONDITION Count Depth'
    assert statuses(verdict_of(text)) == {"Count": Status.UNKNOWN, "Depth": Status.HOLDS}


def test_a_register_is_unknown_with_a_symmetry():
    text = "CONSTANTS a, b\nVARIABLE x\nASSUME TLCSet(1, 0)\nInit == x \\in {a, b}\nSym == Permutations({a, b})\n"
    text += "Next == UNCHANGED x /\\ (x = b => TLCSet(1, 1))\nPost == TLCGet(1) = 1\n"
    text += "-- CONSTANTS a = a b = b POSTCONDITION Post"
    assert statuses(verdict_of(text)) == {"Post": Status.HOLDS}
    assert statuses(verdict_of(text + " SYMMETRY Sym")) == {"Post": Status.UNKNOWN}


def test_a_name_that_two_bases_define_matters_only_if_the_module_uses_it(quorate):
    text = "EXTENDS SequencesExt, First, Second\nVARIABLE x\nInit == x = Both(1, 2)\nNext == x' = {}\n"
    text += "++ First\nRemove(a, b) == a\nBoth(a, b) == Remove(a, b)\n++ Second\nBoth(a) == a"
    assert quorate("tlc Main", text.format("x"))[0] == 0
    code, output = quorate("tlc Main", text.format("Remove(x, 2)"))
    assert code == 255 and "Q1110" in output


# --- registers and random values --------------------------------------------------------------------


def test_registers_start_in_each_search_from_the_assumptions():
    text = f"{COUNTER}ASSUME TLCSet(1, 10)\nNext == Step\nSum == TLCGet(1)\nAdd == Sum < 10 + x => TLCSet(1, 10 + x)\n"
    text += 'Post == Sum = 13 /\\ TLCGet("all") = <<<<13>>>>\n-- CONSTRAINT Add POSTCONDITION Post'
    check = DirectCheck(Request(written(Path(), text)))
    for verdict in (check.check(Options()), check.check(Options())):
        assert statuses(verdict) == {"Post": Status.HOLDS} and not verdict.assumes_view


@pytest.mark.parametrize("seed", range(8))
def test_both_searches_of_a_random_module_leave_the_same_registers(seed, monkeypatch):
    text = random_module(seed) + "\nASSUME TLCSet(1, -9) /\\ TLCSet(2, 9) /\\ TLCSet(3, FALSE)\n"
    text += (
        "High == n > TLCGet(1) => TLCSet(1, n)\nLow == TLCSet(2, IF n' - n < TLCGet(2) THEN n' - n ELSE TLCGet(2))\n"
    )
    text += 'Seen == n = 2 => TLCSet(3, <<"seen">>)\nPost == PrintT(TLCGet("all"))\n'
    text += "-- CONSTRAINT High ACTION_CONSTRAINT Low INVARIANT Seen POSTCONDITION Post"

    def search():
        lines = []
        printer = on_print.set(lambda _, line: lines.append(line) or True)
        verdict = verdict_of(text, Options(threads=2), without=("Inv",), deadlock=False)  # a violation skips `Post`
        on_print.reset(printer)
        return verdict.engine, statuses(verdict), verdict.census.states, lines[-1]

    if seed < 2:
        monkeypatch.setattr(acceleration, "COMPILE_MODE", acceleration.CompileMode.AT_ONCE)
    engine, *recorded = search()
    monkeypatch.setattr(DirectCheck, "_needs_ordered_search", lambda *_: True)
    assert engine == "native" and search() == ("interpreter", *recorded)


@pytest.mark.parametrize(
    ("more", "engine"),
    [
        ("Mark == LET old == TLCGet(1) IN x > old => TLCSet(1, x)\n--", "interpreter"),
        ("Mark == x > TLCGet(1) => TLCSet(1, x)\nAll == <<x>>\n-- VIEW All", "native"),
        ("Mark == x > TLCGet(1) => TLCSet(1, x)\nPart == x + 1\n-- VIEW Part", "interpreter"),
        ("Mark == LET k == 1 + x - x IN x > TLCGet(k) => TLCSet(k, x)\n--", "interpreter"),
    ],
)
def test_a_watermark_needs_the_reference_only_if_the_order_can_matter(more, engine):
    text = f"{COUNTER}ASSUME TLCSet(1, 0)\nNext == Step\nRight == TLCGet(1) = 3\nWrong == TLCGet(1) = 2\n"
    verdict = verdict_of(f"{text}{more} CONSTRAINT Mark POSTCONDITION Right Wrong")
    assert (verdict.engine, statuses(verdict)) == (engine, {"Right": Status.HOLDS, "Wrong": Status.VIOLATED})


@pytest.mark.parametrize(
    "update",
    [
        "LET old == TLCGet(1)\n RECURSIVE Down(_)\n"
        " Down(n) == IF n = 0 THEN TRUE ELSE (n > old => TLCSet(1, n)) /\\ Down(n - 1) IN Down(3)",
        "TLCSet(1, Larger(TLCEval(TLCGet(1)), x))",
        "TLCSet(1, LargerThanKept(TLCGet(1), x))",
    ],
)
def test_an_update_that_tlc_compares_with_an_old_number_is_refused_in_a_rare_state(update):
    text = f"{HEAD}VARIABLE x\nASSUME TLCSet(1, 0)\nInit == x = 0\nNext == x < 4000 /\\ x' = x + 1\n"
    text += "Larger(a, b) == IF a > b THEN a ELSE b\nLargerThanKept(a, b) == Larger(TLCEval(a), b)\n"
    text += f"Post == TLCGet(1) > 0\nMark == x = 1234 => {update}\n-- CONSTRAINT Mark POSTCONDITION Post"
    with pytest.raises(Unsupported):
        verdict_of(text)


def test_a_watermark_needs_no_compiler(monkeypatch):
    remove_compiler(monkeypatch)
    text = f"{COUNTER}ASSUME TLCSet(1, 0)\nNext == Step /\\ (x > TLCGet(1) => TLCSet(1, x))\nPost == TLCGet(1) = 2\n"
    verdict = verdict_of(text + "-- POSTCONDITION Post")
    assert (verdict.engine, statuses(verdict)) == ("interpreter", {"Post": Status.HOLDS})


@pytest.mark.parametrize("limit", [999, 2000])
def test_both_searches_begin_in_the_same_random_states(limit, monkeypatch):
    text = (
        f"{HEAD}CONSTANT m\nVARIABLES x, y\nInit == x \\in RandomSubset(5, 1..999) /\\ y = <<m, RandomElement(1..9)>>\n"
    )
    text += f"Next == x < 1000 /\\ x' = x + 1 /\\ y' = y\nLow == x < {limit}\n-- CONSTANT m = m INVARIANT Low"

    def search():
        verdict = verdict_of(text, Options(stop_at_first=False, ends_early=False), seed=3)
        return verdict.engine, verdict.assurance, verdict.census.states, [x.trace.states for x in verdict.failures]

    engine, assurance, *found = search()
    assert (engine, assurance) == ("native", Assurance.SAMPLED if limit > 1000 else Assurance.VIOLATED)
    monkeypatch.setattr(DirectCheck, "_needs_ordered_search", lambda *_: True)
    assert search() == ("interpreter", assurance, *found)


@pytest.mark.parametrize(("limit", "code"), [(3, 12), (9, 0)])
def test_a_simulation_allows_registers_and_a_random_start(limit, code, quorate):
    text = f"{HEAD}VARIABLE x\nASSUME TLCSet(1, 0)\nInit == x = RandomElement(0..2)\nNext == x' = (x + 1) % 5\n"
    text += f"Low == x < {limit} /\\ (x > TLCGet(1) => TLCSet(1, x))\n-- INVARIANT Low"
    assert quorate("tlc -simulate num=2 Main", text)[0] == code


def test_the_ordered_search_of_random_modules_agrees_with_the_usual_one():
    found = set()
    for seed in range(12):
        options, text = Options(threads=1, stop_at_first=False, ends_early=False), random_module(seed)
        usual, ordered = (verdict_of(text + more, options) for more in ("", "\nK == TLCSet(n - n, n)\n-- CONSTRAINT K"))
        lengths = [[x.trace and len(x.trace.steps) for x in verdict.properties] for verdict in (usual, ordered)]
        assert ordered.engine == "interpreter" and statuses(usual) == statuses(ordered), seed
        assert (usual.census.states, lengths[0]) == (ordered.census.states, lengths[1]), seed
        found.add(usual.assurance)
    assert found == {Assurance.EXHAUSTIVE, Assurance.VIOLATED}


@pytest.mark.parametrize(
    "steps",
    [
        "Next == x' = RandomElement(0..3)",
        "Next == x' \\in RandomSubset(2, 0..3)",
        "Next == \\E s \\in RandomSetOfSubsets(3, 1, 1..3) : x' = Cardinality(s)",
        "Next == \\E f \\in RandomSubset(2, [1..40 -> 0..3]) : x' = f[7]",
        "Top == [n \\in {1} |-> RandomElement(1..3)]\nASSUME Top[1] > 0\nNext == x < Top[1] /\\ x' = x + 1",
    ],
)
def test_nothing_holds_for_random_values(steps, quorate):
    verdict = verdict_of(f"{COUNTER}{steps}\nLow == x < 4\n-- INVARIANT Low")
    assert verdict.assurance is Assurance.SAMPLED and statuses(verdict) == {"Low": Status.UNKNOWN}
    code, output = quorate("tlc -seed 7 Main")
    assert code == 0 and "only a sample" in output and "-seed 7" in output


@pytest.mark.parametrize("form", ["LET old == TLCGet(1) IN {}", "LET Test(old) == {} IN Test(TLCGet(1) + 0)"])
def test_a_name_for_a_register_is_refused_after_that_has_changed(form):
    text = "TLCSet(1, 0) /\\ " + form.format("old = 0 /\\ TLCSet({}) /\\ old = 0")
    assert value_of(text.format("2, 5")) is True and value_of(text.format("1, 0")) is True
    with pytest.raises(Unsupported, match="has changed its register"):
        value_of(text.format("1, 5"))


def test_ci_accepts_random_values_only_as_a_sample(quorate):
    code, output = quorate("ci --jobs 1", f"{COUNTER}Next == x' = RandomElement(1..3)\nLow == x < 4\n-- INVARIANT Low")
    assert code != 0 and "sampled with the random values" in " ".join(output.split()) and "smaller" not in output
    assert quorate("ci --jobs 1 --assurance sampled")[0] == 0


@pytest.mark.parametrize("start", ["Init == x = RandomElement(1..999)", "C == RandomElement(1..999)\nInit == x = C"])
def test_the_seed_decides_the_counterexample(start):
    text = f"{HEAD}VARIABLE x\n{start}\nNext == x' = 0\nPositive == x > 0\n-- INVARIANT Positive"
    first, again, other = (verdict_of(text, seed=seed).failures[0].trace.states for seed in (1, 1, 2))
    assert first == again != other and len(first) == 2


@pytest.mark.parametrize(
    ("steps", "words"),
    [
        ("Step /\\ TLCSet(x, 1)", "hunt"),
        ("x' = RandomElement({1})", "hunt"),
        ("x' = Cardinality(RandomElement(SUBSET {1}))", "check --coverage"),
        ('Step /\\ TLCSet("exit", x = 1)', "hunt"),
        ('Step /\\ TLCGet("queue") = 0', "check"),
        ("Step /\\ TLCSet(1, x)\nLive == <>(x = 3)\n-- PROPERTY Live", "check"),
        ('Step /\\ IOExec(<<"true">>).exitValue = 0', "tlc"),
    ],
)
def test_what_a_command_cannot_do_is_refused(steps, words, quorate):
    code, output = quorate(f"{words} Main.tla", f"{COUNTER}Low == x < 9\nNext == {steps}\n-- INVARIANT Low")
    assert code in (2, 255) and "error[Q1103]" in output


@pytest.mark.parametrize("value", ['Len(ndJsonDeserialize("tank.ndjson"))', "RandomElement(1..2)"])
def test_proofs_and_searches_on_disk_refuse_inputs(value):
    write_log(1)
    text = f"{COUNTER}Top == {value}\nNext == x < Top /\\ x' = x + 1\nLow == x < 3\n-- INVARIANT Low"
    request = Request(written(Path(), text))
    with pytest.raises(Unsupported, match="not supported with `--disk`"):
        DirectCheck(request).check(Options(), storage=Storage(Path("states")))
    with pytest.raises(Unsupported, match="is not supported"):
        ModuleTranslation(request)


@pytest.mark.parametrize(
    "use",
    [
        "Post == First = 1\n-- POSTCONDITION Post",
        'Timed == TLCGet("duration") >= 0 /\\ First + x > 0\n-- INVARIANT Timed',
    ],
)
def test_a_tie_that_only_the_reference_meets_is_a_doubt(use, quorate):
    choice = r"CHOOSE s \in {ToString(0 - i) : i \in 1..2} : TRUE"
    text = f"{COUNTER}Next == x' = x\nFirst == Len({choice}) - 1\n"
    code, output = quorate("check Main.tla", text + use)
    assert code == 4 and "Q1108" in output


def test_a_sample_without_a_fair_run_is_a_doubt(quorate):
    text = (
        f"{COUNTER}Next == x' = RandomElement(1..6)\nSpec == Init /\\ [][Next]_x /\\ WF_x(x' = 7)\nEnd == <>(x = 8)\n"
    )
    code, output = quorate("check Main.tla", f"{text}-- SPECIFICATION Spec PROPERTY End")
    assert code == 4 and "no behaviour" in output


# --- output -----------------------------------------------------------------------------------------


@pytest.mark.parametrize("timing", [acceleration.CompileMode.NEVER, acceleration.CompileMode.AT_ONCE])
def test_each_place_prints_each_line_once(timing, quorate, monkeypatch):
    monkeypatch.setattr(acceleration, "COMPILE_MODE", timing)
    Path("top.json").write_text('{"top": 2}')
    text = f'{COUNTER}ASSUME PrintT(1) /\\ PrintT(1)\nTop == JsonDeserialize("top.json").top\n'
    text += 'Next == x < Top /\\ PrintT(ToJson([a |-> x])) /\\ x\' = Print(x % 1, x + 1) /\\ TLCSet("exit", FALSE)'
    code, output = quorate("tlc -workers 1 Main", text)[:2]
    printed = [line for line in output.splitlines() if line.startswith(("0", "1", '"'))]
    assert code == 0 and printed == ["1", "1", r'"{\"a\":0}"', "0  1", r'"{\"a\":1}"', "0  2"]


def test_a_check_prints_a_limited_number_of_clean_lines_beside_its_json(capsys):
    written(Path(), f'{COUNTER}Next == x < 2000 /\\ PrintT(<<"##[error]", x>>) /\\ x\' = x + 1\n-- INVARIANT Init')
    run(["check", "Main.tla", "--json", "--continue", "--dump", "states.jsonl"])
    output, errors = capsys.readouterr()
    assert json.loads(output) and "more than 1,000 lines" in errors and ", 1500>>" not in errors
    assert ", 999>>" in errors and "##[error]" not in errors


def test_a_found_symmetry_hides_no_printed_line(quorate, monkeypatch):
    monkeypatch.setattr(orbits, "MIN_STATES", 0)
    text = f'{HEAD}VARIABLE s\nInit == s = {{}}\nNext == PrintT(s) /\\ \\E n \\in {{"a", "b"}} : s\' = s \\cup {{n}}'
    assert {'{"a"}', '{"b"}'} <= {*quorate("tlc Main", text)[1].split("\n")}


def random_value(chance, depth):
    if depth == 0:
        return chance.choice(["-7", "TRUE", "m", r'"a\"\\\n"', '"é<"', "<<>>"])
    a, b = (random_value(chance, chance.randrange(depth)) for _ in range(2))
    return chance.choice(
        [f"<<{a}, {b}>>", f"{{{a}}}", f"[k |-> {a}, j |-> {b}]", f"(0 :> {a} @@ 5 :> {b})", f"(m :> {a})"]
    )


def test_both_evaluators_write_the_same_json():
    chance = random.Random(1)
    values = ", ".join(random_value(chance, 3) for _ in range(30))
    text = f"{HEAD}CONSTANT m\nVARIABLE x\nInit == x = <<>>\nV == <<{values}>>\nInv == x = <<>>\n"
    text += "Next == x' = <<ToJson(V), ToJsonObject(V), ToJsonArray({2, 1})>>\n-- CONSTANT m = m INVARIANT Inv"
    assert statuses(verdict_of(text)) == {"Inv": Status.VIOLATED}  # the reference has repeated the step
    (state,) = LoadedModule(Request("Main.tla"), is_exact=True).reference.successors({"x": ()})
    array, by_position, numbers = map(json.loads, state["x"])
    assert by_position == {str(position): item for position, item in enumerate(array)} and numbers == [1, 2]


# --- files and variables ----------------------------------------------------------------------------


def value_of(expression, **request):
    path = written(Path(), f"{COUNTER}Next == Step\nValue == {expression}")
    return LoadedModule(Request(path, **request), is_exact=True).reference.value("Value", {})


def test_json_has_the_values_that_tlc_gives_it():
    Path("a.json").write_text('[{}, {"k": [true, "é"]}, -2.0, 2147483647, 1e3]')
    assert value_of('JsonDeserialize("a.json")') == ((), {"k": (True, "é")}, -2, 2147483647, 1000)


@pytest.mark.parametrize("line", ["null", "hunter2", "NaN", "1e999999999", "[" * 100_000], ids=lambda line: line[:9])
def test_a_bad_line_is_an_error_with_its_number_and_without_its_text(line):
    Path("a.log").write_text(f"1\n{line}\n")
    with pytest.raises(Undefined, match=r"line 2 of `a\.log`") as raised:
        value_of('ndJsonDeserialize("a.log")')
    assert "hunter2" not in raised.value.message


@pytest.mark.parametrize("name", ["../outside.json", "link.json", ".git/key.json"])
def test_a_module_reads_only_files_of_its_project(name, monkeypatch):
    Path(".git").mkdir()
    Path(".git/key.json").write_text("7")
    Path("../outside.json").write_text("7")
    Path("link.json").symlink_to("../outside.json")
    reading = f'JsonDeserialize("{name}")'
    with pytest.raises(Forbidden):
        verdict_of(f"{COUNTER}Next == x' = {reading}")
    assert value_of(reading, replaces_tlc=True) == 7
    monkeypatch.setenv("QUORATE_ALLOW", "../, .git/")
    assert value_of(reading) == 7


def test_a_module_reads_only_allowed_variables(quorate, monkeypatch):
    monkeypatch.setenv("DEPLOY_KEY", "hunter2")
    for use in ("ASSUME IOEnv.DEPLOY_KEY # <<>>\nNext == Step", 'Next == x\' = IOEnv["DEPLOY_KEY"]'):
        code, output = quorate("check Main.tla", COUNTER + use)
        assert code == 2 and "QUORATE_ALLOW=DEPLOY_KEY" in output and "hunter2" not in output
    assert value_of("IOEnv.DEPLOY_KEY", replaces_tlc=True) == "hunter2"
    monkeypatch.setenv("QUORATE_ALLOW", "DEPLOY_KEY")
    assert value_of('IF "DEPLOY_KEY" \\in DOMAIN IOEnv THEN IOEnv["DEPLOY_KEY"] ELSE ""') == "hunter2"


@pytest.mark.parametrize(
    "use", ['"MAX" \\o "N" \\in DOMAIN IOEnv', 'IOEnv["MAX" \\o "N"]', "DOMAIN IOEnv", "LET e == IOEnv IN e.MAXN"]
)
def test_a_hidden_variable_is_never_silently_absent(use, monkeypatch):
    monkeypatch.setenv("MAXN", "9")
    with pytest.raises(Forbidden, match="compute the name"):
        value_of(use)
    assert value_of(use, replaces_tlc=True)


@pytest.mark.parametrize("value", ["IOEnv.DEPLOY_KEY", "IOEnv", 'JsonDeserialize("../outside.json")'])
def test_a_forbidden_value_is_not_printed(value, quorate, monkeypatch):
    monkeypatch.setenv("DEPLOY_KEY", "hunter2")
    Path("../outside.json").write_text('"hunter2"')
    code, output = quorate(
        "check Main.tla", f"{COUNTER}Next == Step /\\ PrintT(<<x, {value}>>)\nLow == x < 4\n-- INVARIANT Low"
    )
    assert code == 0 and "is not printed" in output and "hunter2" not in output


def test_only_the_stand_in_for_tlc_writes_and_only_json_in_the_project():
    with pytest.raises(Unsupported):
        value_of('JsonSerialize("out.json", <<1>>)')
    Path("link.json").symlink_to("../outside.json")
    for name in ("run.sh", "../outside.json", "link.json", ".git/out.json"):
        with pytest.raises(Forbidden):
            value_of(f'JsonSerialize("{name}", <<1>>)', replaces_tlc=True)
    assert sorted(os.listdir()) == ["Main.cfg", "Main.tla", "link.json"] and os.listdir("..") == ["project"]
    assert value_of('ndJsonSerialize("new/out.ndjson", <<[a |-> {1}], "b">>)', replaces_tlc=True)
    assert value_of('JsonSerialize("../other/../project/out.json", <<1>>)', replaces_tlc=True)
    assert os.listdir("..") == ["project"]
    assert Path("new/out.ndjson").read_text() == '{"a":[1]}\n"b"\n'


def test_ci_sees_a_changed_log_and_rerun_watches_it(quorate, monkeypatch):
    write_log(2, 3)
    assert quorate("ci --jobs 1", TANK)[0] == 0
    write_log(2, 4)
    assert quorate("ci --jobs 1")[0] == 1
    monkeypatch.setattr(files, "observers", [(opened := []).append])
    verdict_of(TANK)
    assert "tank.ndjson" in opened


def test_the_hint_names_the_module_to_extend():
    text = 'VARIABLE x\nInit == x = ndJsonDeserialize("log.ndjson")\nNext == x\' = x'
    with pytest.raises(Refusal) as refusal:
        DirectCheck(Request(written(Path(), text)))
    assert refusal.value.diagnostics[0].hint == "add `Json` to `EXTENDS`"
