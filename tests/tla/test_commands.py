"""`import`, and modules in `check` and `hunt`, as a user runs them."""

import html
import json
import pickle
from dataclasses import replace
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.report.formats.json import NotAVerdict, verdict_from_json, verdict_to_json
from quorate.report.text.state_changes import brief_text
from quorate.source import SpecError
from quorate.tla.importing import importer
from quorate.tla.importing.comparison import Difference
from quorate.tla.importing.verdict_mapping import without_advice
from quorate.tla.reporting.shown import to_shown
from quorate.tla.request import ForImport
from quorate.tla.values.forms import Function, ModelValue, Order
from quorate.verdict import Assurance, PropertyResult, Status, Verdict
from quorate.verdict.notes import Note, note_text, prefix_fact

from tests.edits import replaced
from tests.tla.importing import direct_verdict_of, verdict_of, written

LOCK = r"""Notes before the module: "(*
---- MODULE Lock ----
\* A lock without a queue.
EXTENDS Naturals, FiniteSets
CONSTANTS Client, Most, Nobody
ASSUME Most > 0
VARIABLES holder, \* who has it
          size

Init == holder = Nobody /\ size = [c \in Client |-> [uses |-> 0, state |-> "at rest"]]

(* Takes the lock. *)
Take(c) == /\ holder = Nobody
           /\ size[c].uses < Most
           /\ holder' = c
           /\ size' = [size EXCEPT ![c].uses = @ + 1]
Drop(c) == holder = c /\ holder' = Nobody /\ UNCHANGED size
Next == \E c \in Client : Take(c) \/ Drop(c)
Spec == Init /\ [][Next]_<<holder, size>> /\ \A c \in Client : WF_holder(Drop(c))

Bounded == \A c \in Client : size[c].uses <= Most
Unused == /\ Bounded
          /\ \A c \in Client : size[c].uses = 0
Nested == [](holder = Nobody => [](Bounded))
====
---- MODULE Older ---- (* and after it
"""
CONFIG = "SPECIFICATION Spec\nCONSTANTS Client = {ann, bob} Most = 2 Nobody = Nobody\nCHECK_DEADLOCK FALSE\n"


@pytest.fixture
def quorate(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)

    def command(line, module=LOCK, config="INVARIANT Bounded"):
        Path("Lock.tla").write_bytes(module.encode() if isinstance(module, str) else module)
        Path("Lock.cfg").write_text(config if "SPECIFICATION" in config else CONFIG + config)
        return run(line.split()), "".join(capsys.readouterr())

    return command


def test_an_imported_spec_has_the_authors_names_and_comments(quorate, golden):
    assert quorate("import Lock.tla")[0] == 0
    golden("import_lock", Path("lock.spec").read_text())
    assert "21 reachable states" in quorate("check lock.spec")[1]
    assert "all 8 reachable states" in quorate("check lock.spec --set Most=1")[1]


@pytest.mark.slow
def test_an_imported_spec_is_proved_for_every_size(quorate):
    quorate("import Lock.tla --unbounded")
    code, output = quorate("prove lock.spec --jobs 1")
    assert code == 0 and "any number of Client that the assumptions allow; any value of Most" in output, output


@pytest.mark.costly
@pytest.mark.slow
def test_a_proof_names_each_setting_that_the_import_fixed(quorate):
    module = replaced(LOCK, ("Init ==", "RECURSIVE Sum(_)\nSum(n) == IF n = 0 THEN 0 ELSE n + Sum(n - 1)\nInit =="))
    module = replaced(module, ("< Most", "< Sum(Most) - 1"), ("Nested ==", "Few == 0..5\nNested =="))
    module = replaced(module, ("uses <= Most", "uses <= Most /\\ size[c].uses \\in Nat"))
    quorate("import Lock.tla --unbounded", module, "INVARIANT Bounded CONSTANT Nat <- Few")
    code, output = quorate("prove lock.spec --jobs 1")
    assert code == 0 and "Most == 2" in output and "Nat_is_Few" in output, output


@pytest.mark.parametrize(
    ("init", "unbounded", "fixed"),
    [
        ("x \\in 0..N", False, ["N == 2"]),
        ("x \\in 0..N", True, []),
        ("x \\in 2 - N..3", True, ["N == 2"]),
        ("x \\in [S -> 0..1]", False, []),
        ("x \\in [1..N -> BOOLEAN]", False, []),
        ("x \\in [S -> {Cardinality(S)}]", False, ["size(S) == 2"]),
        ("x = 0 \\/ x = N", False, ["N == 2"]),
        ("x \\in Both", False, ["a != b", "size(S) == 2", "a_is_as_configured", "b_is_as_configured"]),
        ("x \\in {a} \\cup 3..N", False, ["N == 2", "a_is_as_configured"]),
    ],
)
def test_a_setting_is_fixed_if_another_value_would_lose_initial_states(init, unbounded, fixed, tmp_path):
    text = f"CONSTANTS N, S, a, b\nVARIABLE x\nBoth == {{a, b}}\nInit == {init}\nNext == UNCHANGED x"
    path = written(tmp_path, text + "\n-- CONSTANTS N = 2 S = {a, b} a = a b = b")
    source = importer.Import(importer.Request(path, purpose=ForImport(unbounded=unbounded))).loaded.spec.source
    assert [line.removeprefix("assume ") for line in source.lines if line.startswith("assume")] == fixed


_ORDER = (
    "RECURSIVE Ord(_)\nOrd(T) == IF T = {} THEN <<>> ELSE LET n == CHOOSE m \\in T: TRUE IN <<n>> \\o Ord(T \\ {n})\n"
)


@pytest.mark.parametrize(
    ("init", "settings", "line"),
    [
        ("x = IF c \\in S THEN 0 ELSE 1", "c = a d = d", "constant c: S"),
        ("x = IF c \\subseteq S THEN 0 ELSE 1", "c = {a} d = d", "constant c: Set[S]"),
        ("x = IF c = d THEN 0 ELSE 1", "c = 3 d = d", "constant c: Int"),
        ("x = (a \\in d)", "c = c d = {a, nil}", "assume a_is_as_configured"),
        ("x = Ord(S)[1]", "c = a d = d", "assume elements_are_ordered_as_configured"),
        (
            "x \\in 0..(IF c = CHOOSE n \\in S: TRUE THEN 1 ELSE 5)",
            "c = a d = d",
            "assume elements_are_ordered_as_configured",
        ),
    ],
)
def test_a_spec_states_what_decided_a_test_in_the_translation(init, settings, line, tmp_path):
    text = f"CONSTANTS S, a, c, d\nVARIABLE x\n{_ORDER}Init == {init}\nNext == UNCHANGED x"
    path = written(tmp_path, f"{text}\n-- CONSTANTS S = {{a, b}} a = a {settings}")
    assert line in importer.Import(importer.Request(path, purpose=ForImport())).loaded.spec.source.lines


def test_the_order_of_model_values_is_assumed_without_a_sort_too(tmp_path):
    text = f"CONSTANTS a, b\nVARIABLE x\n{_ORDER}Init == x = Ord({{a, b}})[1]\nNext == UNCHANGED x"
    source = importer.Import(
        importer.Request(written(tmp_path, f"{text}\n-- CONSTANTS a = a b = b"), purpose=ForImport())
    )
    assert "assume elements_are_ordered_as_configured" in source.loaded.spec.source.lines


def test_a_definition_stays_a_formula_of_its_constants(tmp_path):
    text = "CONSTANTS S, L\nVARIABLE x\nMine == {L}\nInit == x = Mine\nNext == x' = S\n-- CONSTANTS S = {a, b} L = a"
    spec = importer.Import(importer.Request(written(tmp_path, text), purpose=ForImport())).loaded.spec
    assert [each.name for each in spec.constants] == ["L"]


@pytest.mark.parametrize(
    ("init", "step", "settings", "line"),
    [
        ("x \\in 0..N", 'x\' \\in {"a", "b"}', "N = 2 S = {}", "assume N == 2"),
        ("x \\in N", "x' = x", "S = {a, b} N <- Parts", "    x in N"),
        ("x = S", "x' = N", "S = {a, b} N = {a, b}", "assume size(S) == 2"),
        ("x = S", "x' = x", "S <- Some N = 3", "assume N == 3"),
    ],
)
def test_a_proof_covers_only_the_settings_that_the_spec_follows(init, step, settings, line, tmp_path):
    sets = "Parts == SUBSET {a, b}\nSome == IF N > 2 THEN {a, b} ELSE {}"
    text = f"CONSTANTS N, S, a, b\nVARIABLE x\n{sets}\nInit == {init}\nNext == {step}"
    path = written(tmp_path, f"{text}\n-- CONSTANTS a = a b = b {settings}")
    assert line in importer.Import(importer.Request(path, purpose=ForImport(unbounded=True))).loaded.spec.source.lines


@pytest.mark.parametrize("settings", ["S = {a, b} Q = {{a}, {a, b}}", "Q = {{a}, {a, b}} S = {a, b}"])
def test_a_fixed_setting_that_contains_a_whole_sort_fixes_its_size(settings, tmp_path):
    text = "CONSTANTS S, Q\nVARIABLE x\nInit == \\E q \\in Q : x = Cardinality(q)\nNext == UNCHANGED x"
    path = written(tmp_path, f"{text}\n-- CONSTANTS {settings}")
    assert (
        "assume size(S) == 2" in importer.Import(importer.Request(path, purpose=ForImport())).loaded.spec.source.lines
    )


@pytest.mark.parametrize(
    ("constants", "init", "settings"),
    [
        ("F", "x \\in 0..Cardinality(S \\ F)", "F = {a, b}"),
        ("a, b", "x \\in {IF a = b THEN 5 ELSE 0}", "a = a b = b"),
        ("a, F", "x \\in 0..Cardinality(F \\ {a})", "a = a F = {a, b}"),
        ("L, M", "x \\in {IF L = M THEN 5 ELSE 0}", "L = a M = b"),
    ],
)
def test_the_elements_that_a_spec_names_differ(constants, init, settings, tmp_path):
    text = f"CONSTANTS S, {constants}\nVARIABLE x\nInit == {init}\nNext == UNCHANGED x"
    path = written(tmp_path, f"{text}\n-- CONSTANTS S = {{a, b, c}} {settings}")
    spec = importer.Import(importer.Request(path, purpose=ForImport())).loaded.spec
    assert {"assume a != b", "assume b != a"} & {*spec.source.lines}
    assert {each.name for each in spec.constants} <= {"a", "b", "F", "L", "M"}


@pytest.mark.parametrize(
    ("text", "settings", "assumed"),
    [
        ("Votes == Cardinality(T)\nASSUME N > Votes - 5 /\\ N <= Votes", "T = {a, b}", []),
        ("Votes == Cardinality(T)\nASSUME N > Votes - 5", "T = {1, 2}", ["T_is_as_configured", "N > Votes - 5"]),
        ("Inv == FALSE", "T = 1 Inv = TRUE INVARIANT Inv", ["Inv_is_as_configured"]),
        ("Open == x = 0\nInv == Open", "T = 1 Open = TRUE INVARIANT Inv", ["Open_is_as_configured"]),
        ("Most == 3\nInv == x < Most", "T = 1 Most = 5 INVARIANT Inv", ["Most_is_replaced"]),
        ("Nil == 0\nInv == x # Nil", "T = 1 Nil = Nil INVARIANT Inv", ["Nil_is_replaced"]),
        ("P == 0..2\nInv == x \\notin P", "T = 1 P = {c, d} INVARIANT Inv", ["P_is_replaced"]),
        ("Inv == FALSE\nGood == x = x", "T = 1 Inv <- Good INVARIANT Inv", ["Inv_is_Good"]),
        ("Prop == [](x = 9)\nGood == [](x = x)", "T = 1 Prop <- Good PROPERTY Prop", ["Prop_is_Good"]),
    ],
)
def test_a_proof_lists_each_setting_that_is_not_a_parameter(text, settings, assumed, tmp_path):
    text = f"CONSTANTS N, S, T\nVARIABLE x\n{text}\nInit == x = N\nNext == UNCHANGED x"
    path = written(tmp_path, f"{text}\n-- CONSTANTS N = 2 S = {{a, b}} {settings}")
    lines = importer.Import(importer.Request(path, purpose=ForImport())).loaded.spec.source.lines
    assert {line.removeprefix("assume ") for line in lines if line.startswith("assume")} == {*assumed}


@pytest.mark.parametrize("claim", ["(x :> 1)[x] = 1", "(<<x>> :> 1)[<<x>>] = 1"])
def test_a_setting_is_fixed_if_only_a_property_makes_an_initial_value_a_key(claim, tmp_path):
    text = f"CONSTANT N\nVARIABLE x\nInit == x \\in [a : 0..N]\nNext == UNCHANGED x\nClaim == {claim} /\\ x.a < 9"
    path = written(tmp_path, f"{text}\n-- CONSTANT N = 3 INVARIANT Claim")
    source = importer.Import(importer.Request(path, purpose=ForImport(unbounded=True))).loaded.spec.source
    assert "assume N == 3" in source.lines


def test_large_numbers_do_not_make_the_sequences_of_an_unbounded_spec_long(tmp_path):
    text = (
        "VARIABLES s, port\nInit == s \\in {<<>>, <<TRUE>>} /\\ port = 8080\nNext == s' = <<FALSE>> /\\ UNCHANGED port"
    )
    spec = importer.Import(importer.Request(written(tmp_path, text), purpose=ForImport(unbounded=True))).loaded.spec
    assert {"state s: Seq[Length, Bool] = any", "    Length <= 1"} <= {*spec.source.lines}


def test_a_range_that_a_step_needs_is_assumed_to_have_an_element(tmp_path):
    path = written(
        tmp_path, "CONSTANT N\nVARIABLE x\nInit == x = 0\nNext == \\E i \\in 1..N : x' = 1\n-- CONSTANT N = 2"
    )
    assert "assume 1 <= N" in importer.Import(importer.Request(path, purpose=ForImport())).loaded.spec.source.lines


def test_a_definition_that_hides_one_of_the_library_gets_a_warning(quorate):
    code, output = quorate("check Lock.tla", LOCK.replace("Init ==", "Cardinality(S) == 7\nInit ==", 1))
    assert code == 0 and "Q1110" in output and "Lock.tla:10:1" in output, output


@pytest.mark.parametrize(
    ("formula", "words"),
    [
        ('\\A n \\in {Len(s) : s \\in {IF x > 0 THEN "ab" ELSE "abcd"}} : n < 2', "a string is computed"),
        ('Tail(IF x > 0 THEN "ab" ELSE <<1, 2>>) # "b"', "the translation of this is undefined"),
        ('Tail(IF x > 0 THEN "ab" ELSE <<1>>) \\in {"b"} \\cup Seq(Int)', "the translation of this is undefined"),
        ('(IF x > 0 THEN "a" ELSE "a") \\o "a" = "a"', "the translation of this is undefined|a string is computed"),
        ("IsLast(Cons(1, Cons(x, Nil)))", "the field `next`"),
        ("Cardinality([kids |-> {[kids |-> {x}]}].kids) = 0", "the field `kids`"),
    ],
)
def test_a_value_without_a_translation_is_not_folded_away(formula, words, tmp_path):
    lists = "Cons(v, r) == [val |-> v, next |-> r]\nIsLast(r) == r.next = Nil"
    text = f"CONSTANT Nil\nVARIABLE x\n{lists}\nInit == x = 0\nNext == x' = (x + 1) % 101\nInv == x = 100 => {formula}"
    with pytest.raises(SpecError, match=words):
        verdict_of(written(tmp_path, f"{text}\n-- CONSTANT Nil = Nil INVARIANT Inv"))


def test_a_field_with_the_name_of_a_set_beside_it_is_refused(tmp_path):
    text = "CONSTANT S\nVARIABLE x\nInit == x \\in [S : S]\nNext == x' \\in S\nInv == x \\in S \\/ x.S \\in S\n"
    with pytest.raises(SpecError, match="this field is ambiguous"):
        verdict_of(written(tmp_path, text + "-- CONSTANT S = {a, b} INVARIANT Inv"))


def test_a_key_far_beyond_the_stored_ones_is_refused_for_its_range(tmp_path):
    text = "VARIABLES x, y\nInit == x = 0 /\\ y = (0 :> 0)\nNext == x < 40 /\\ x' = x + 1 /\\ y' = y\n"
    with pytest.raises(SpecError, match="which is not a key"):
        verdict_of(written(tmp_path, text + "Inv == (y @@ (x :> 1))[0] = 0\n-- INVARIANT Inv"))


@pytest.mark.parametrize("start", ["<<1>>", "<<>>", "[i \\in 1..3 |-> i]"])
def test_the_length_of_a_late_string_is_not_that_of_the_sequence(start, tmp_path):
    text = f"VARIABLES x, y\nInit == x = 0 /\\ y = {start}\nInv == Len(y) # 2\n"
    text += (
        "Next == x < 400 /\\ x' = x + 1 /\\ y' = IF x = 390 THEN \"bb\" ELSE y\n-- INVARIANT Inv CHECK_DEADLOCK FALSE"
    )
    with pytest.raises(SpecError, match=r"the translation of this is undefined|a string is computed"):
        verdict_of(written(tmp_path, text))


def test_settings_with_one_name_in_two_modules_stay_apart(tmp_path):
    (tmp_path / "Other.tla").write_text("---- MODULE Other ----\nS == {}\nSame == S\n====")
    text = "CONSTANT S\nVARIABLE x\nO == INSTANCE Other\nOne == {1}\nInit == x \\in O!Same\nNext == x' = x"
    assert verdict_of(written(tmp_path, text + "\n-- CONSTANTS S = {a, b} S <- [Other] One")).census.states == 1


@pytest.mark.parametrize(
    ("conjunct", "formula", "code"),
    [
        ("<>[](x = 1)", "~<>(x = 2)", 4),
        ("WF_x(x = 2 /\\ x' = 0)", "~<>(x = 2)", 4),
        ("WF_x(Next)", "~<>(x = 2)", 1),
        ("<>[](x = 1)", "[](x # 2)", 1),
    ],
)
def test_a_finite_run_decides_a_derived_property_only_if_it_can_go_on(conjunct, formula, code, tmp_path):
    text = f"VARIABLE x\nNext == x = 0 /\\ x' \\in 1..2\nSpec == x = 0 /\\ [][Next]_x /\\ {conjunct}\nP == {formula}"
    path = written(tmp_path, text + "\n-- SPECIFICATION Spec PROPERTY P CHECK_DEADLOCK FALSE")
    assert run(["check", path]) == (0 if code == 4 else code)
    assert bool(verdict_of(path).violations) == (code == 1)


def test_strings_keep_their_blanks(tmp_path):
    text = 'VARIABLE x\nInit == x \\in {"a b", "a\u00a0b", "a\tb",\u00a0"a\tb"}\nNext == UNCHANGED x'
    assert verdict_of(written(tmp_path, text)).census.states == 3


@pytest.mark.parametrize(
    ("settings", "words"), [("L <- [Copy] One", "from an instance"), ("N <- One N = 2", "two settings")]
)
def test_a_setting_with_a_doubtful_meaning_is_refused(settings, words, tmp_path):
    (tmp_path / "Base.tla").write_text("---- MODULE Base ----\nCONSTANT N\nL == N\n====")
    (tmp_path / "Copy.tla").write_text("---- MODULE Copy ----\nINSTANCE Base WITH N <- 3\n====")
    text = "CONSTANT N\nVARIABLE x\nI == INSTANCE Copy\nOne == 1\nInit == x = I!L\nNext == x' = N"
    with pytest.raises(SpecError, match=words):
        verdict_of(written(tmp_path, f"{text}\n-- CONSTANTS N = 2 {settings}"))


def test_a_model_without_an_initial_state_is_an_error(quorate):
    code, output = quorate("check Lock.tla", LOCK.replace("Init ==", "Init == Most = 0 /\\", 1))
    assert code == 2 and "Q1105" in output and "no initial state" in output, output


def test_an_error_that_tlc_may_skip_has_a_run_and_is_unknown(quorate):
    module = LOCK.replace("Init ==", 'Odd == \\A c \\in {"+", "-"} : size[c] = 0\nInit ==', 1)
    code, output = quorate("check Lock.tla", module, "INVARIANT Odd")
    assert code == 4 and "Possible undefined operation in the initial state" in output, output


def test_an_existing_file_is_not_overwritten(quorate):
    Path("lock.spec").write_text("mine")
    code, output = quorate("import Lock.tla")
    assert (code, Path("lock.spec").read_text()) == (2, "mine") and "Q0724" in output


@pytest.mark.parametrize("command", ["check", pytest.param("hunt", marks=pytest.mark.compiler)])
def test_a_run_has_the_names_and_places_of_the_module(command, quorate):
    code, output = quorate(f"{command} Lock.tla --json v.json", config="INVARIANT Unused")
    assert code == 1 and "Lock.tla:23" in output and "\\A c \\in Client : size[c].uses = 0" in output, output
    (result,) = (each for each in json.loads(Path("v.json").read_text())["verdicts"][0]["properties"] if each["trace"])
    (step,) = result["trace"]["steps"]
    assert step["action"] == "Take" and step["place"]["file"] == "Lock.tla" and "translation" not in json.dumps(result)
    assert [each["name"] for each in result["trace"]["variables"]] == ["holder", "size"]
    assert [state["holder"] for state in result["trace"]["states"]] in (["Nobody", "ann"], ["Nobody", "bob"])


@pytest.mark.slow
@pytest.mark.parametrize("option", ["--html", "--junit", "--sarif", "--itf"])
def test_each_report_can_be_written(option, quorate):
    assert quorate(f"check Lock.tla {option} report", config="INVARIANT Unused")[0] == 1
    (text,) = (each.read_text() for each in (Path("report"), *Path("report").glob("*")) if each.is_file())
    assert "Take" in text and "translation" not in text


VALUES = r"""---- MODULE Lock ----
EXTENDS Naturals, Sequences, TLC
CONSTANTS User, Nil, Strict
VARIABLES db, holder, queue, waits, is_open
Init == /\ db = [users |-> [u \in User |-> [debt |-> 1, state |-> "at rest"]], tag |-> "none", value |-> 0]
        /\ holder = Nil /\ queue = <<>> /\ waits = [u \in User |-> 0] /\ is_open = Strict
Next == \E u \in User, how \in {"fast"} :
        /\ db' = [db EXCEPT !.users[u].debt = 2] /\ holder' = "Nil" /\ is_open' = FALSE
        /\ queue' = Append(queue, [len |-> 1, how |-> how]) /\ waits' = IF is_open THEN <<>> ELSE waits
Spec == Init /\ [][Next]_<<db, holder, queue, waits, is_open>>
Free == holder = Nil \/ \E u \in User : db.users[u].state # "at rest"
====
"""
VALUES_CONFIG = "SPECIFICATION Spec INVARIANT Free CONSTANTS User = {u1, u2} Nil = Nil Strict = TRUE"
CHANGES = [
    '(u: u1, how: "fast")',
    "db.users[u1].debt: 1 → 2",
    'queue[1]: + [how |-> "fast", len |-> 1]',
    "waits: (u1 :> 0 @@ u2 :> 0) → <<>>",
    "is_open: TRUE → FALSE",
]


def test_a_report_writes_values_as_tla(quorate):
    code, output = quorate("check Lock.tla --html run.html --watch waits", VALUES, VALUES_CONFIG)
    text, page = " ".join(output.split()), html.unescape(Path("run.html").read_text())
    assert code == 1 and "watch waits: (u1 :> 0 @@ u2 :> 0)" in text, output
    for part in (*CHANGES, 'holder: Nil → "Nil"', 'holder = "Nil"', "Strict TRUE", '"at rest"'):
        assert part in text and part in page, part
    assert "at_rest" not in text


def test_a_saved_verdict_keeps_the_notation_and_the_form_of_its_values(quorate):
    direct = quorate("check Lock.tla --json v.json", VALUES, VALUES_CONFIG)[1]
    (stored,) = json.loads(Path("v.json").read_text())["verdicts"]
    first, last = stored["properties"][0]["trace"]["states"]
    assert (first["holder"], last["holder"], last["is_open"]) == ("Nil", '"Nil"', False)
    assert last["queue"] == {"seq": [{"map": [["how", "fast"], ["len", 1]]}], "first": 1}
    assert stored["model_values"] == ["Nil", "u1", "u2"]
    assert quorate("show v.json")[1].split("violated:")[0] == direct.split("violated:")[0]
    assert verdict_to_json(verdict_from_json(stored)) == stored
    with pytest.raises(NotAVerdict, match="not a string of TLA"):
        verdict_from_json(json.loads(replaced(json.dumps(stored), ('"fast"', '"\\"fast"'))))


def test_itf_has_plain_strings_and_records(quorate):
    quorate("check Lock.tla --itf run.json", VALUES, VALUES_CONFIG)
    last = json.loads(Path("run.json").read_text())["states"][-1]
    assert last["queue"] == [{"how": "fast", "len": {"#bigint": "1"}}] and last["is_open"] is False
    assert last["db"]["users"]["#map"][0] == ["u1", {"debt": {"#bigint": "2"}, "state": "at rest"}]
    text = " ".join(quorate("show run.json --full")[1].split())
    assert all(part in text for part in (*CHANGES, 'tag |-> "none"')), text


@pytest.mark.parametrize(
    ("value", "text"),
    [
        (frozenset({(1, True), ()}), "{<<>>, <<1, TRUE>>}"),
        ('a "b"\\\n', r'"a \"b\"\\\n"'),
        (Function({"len": 1, "items": ()}), "[len |-> 1, items |-> <<>>]"),
        (Function({"len": 1, "a b": 1}), '("len" :> 1 @@ "a b" :> 1)'),
        (Function(dict.fromkeys(map(ModelValue, "abc"), 0)), "(a :> 0 @@ b :> 0 @@ c :> 0)"),
    ],
)
def test_a_shown_value_carries_its_notation(value, text):
    assert brief_text(to_shown(value, Order(["len", "items"]))) == text


def test_a_constant_can_be_set(quorate):
    assert "all 3 reachable states" in quorate("check Lock.tla --set Most=1 --set Client={a}")[1]


def test_a_property_without_a_translation_is_left_out_only_by_name(quorate):
    code, output = quorate("import Lock.tla", config="INVARIANT Bounded PROPERTY Nested")
    assert code == 2 and "Q1104" in output and "Lock.tla:24" in output and "--without Nested" in output
    code, output = quorate("check Lock.tla --without Nested", config="INVARIANT Bounded PROPERTY Nested")
    assert code == 0 and "`Nested` of the module is left out" in output
    assert quorate("import Lock.tla --without Nested", config="INVARIANT Bounded PROPERTY Nested")[0] == 0


@pytest.mark.parametrize(
    "module",
    [
        LOCK.replace("\n", "\r\n"),
        LOCK.replace("\n", "\r"),
        LOCK.encode("utf-8-sig"),
        LOCK.replace("Takes", "T\xe4kes").encode(),
        LOCK.replace("/\\", "\u2227").replace("\\in", "\u2208").replace("|->", "\u21a6").replace("\\A", "\u2200"),
        LOCK.replace(" " * 11, "\t   "),
    ],
    ids=["crlf", "cr", "mark", "umlaut", "unicode", "tabs"],
)
def test_an_ordinary_file_has_the_result_of_a_clean_one(module, quorate):
    assert "all 21 reachable states" in quorate("check Lock.tla", module)[1]


def test_comments_and_strings_stay_text(quorate):
    module = replaced(LOCK, ("Takes the lock.", "a\n\x1b[2J\u2028invariant X\n  false"), ("at rest", '\\n# \\"x'))
    assert quorate("import Lock.tla", module)[0] == 0
    assert "\x1b" not in Path("lock.spec").read_text() and quorate("check lock.spec")[0] == 0


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        ("holder' = c\n", "holder' = (c\n", ["Q1101", "Lock.tla:1"]),
        ("FiniteSets", "Missing", ["Q1101", "Lock.tla:4:19", "--library"]),
        ("====", "", ["Q1101", "does not end"]),
        ("Drop(c) ==", "Take(c) ==", ["Q1101", "Lock.tla:17:1", "twice"]),
        ("Most, Nobody", "Most, Nobody, Other", ["Q1102", "Lock.tla:5:33", "Other = "]),
        ("Bounded ==", "Bound ==", ["Q1102", "Lock.cfg:4:11", "did you mean `Bound`"]),
        ("holder' = c\n", "holder' \\in Nat\n", ["Q1103", "Lock.tla:15:27", "`holder`", "Nat <- "]),
        ("Next ==", "Next == (holder' = <<holder>> /\\ UNCHANGED size) \\/", ["Q1103", "`holder`", "nested"]),
        ("holder' = c\n", "holder' = TLCGet(1)\n", ["Q1103", "Lock.tla:15:25"]),
        ("holder = c /\\", "size'[c].uses = 0 /\\", ["Q1103", "Lock.tla:17:12", "`size'`"]),
        ("Init ==", "All == TRUE /\\ TRUE /\\ TRUE\nInit == All!2 /\\", ["Q1103", "Lock.tla:11"]),
        ("Init ==", "All == LET z == 1 IN z = 1 \\/ TRUE\nInit == All!1 /\\", ["Q1103", "Lock.tla:11"]),
        ("Most > 0", "Most > 2", ["Q1105", "Lock.tla:6"]),
        ("< Most", "< " + "1 + " * 10_100 + "1", ["Q1106", "Lock.tla:14", "10,000"]),
        ("Init ==", "Loop == Loop\nInit == Loop /\\", ["Q110"]),
    ],
)
def test_bad_input_gets_its_place_and_a_hint(old, new, words, quorate):
    code, output = quorate("import Lock.tla", LOCK.replace(old, new, 1))
    assert code == 2 and "help:" in output and all(word in output for word in words), output
    assert not Path("lock.spec").exists()


@pytest.mark.parametrize("command", ["export", "fmt", "check --via true"])
def test_other_commands_say_to_import_first(command, quorate):
    code, output = quorate(f"{command} Lock.tla")
    assert code == 2 and "quorate import Lock.tla" in output, output


# --- the size of a translation ----------------------------------------------------------------------

_GROWING = {
    "clauses": lambda n: "x' = x /\\ f' = [f EXCEPT " + ", ".join(["![x][0] = (@ + x) % 2"] * n) + "]",
    "values": lambda n: "f' = f /\\ x' = [f EXCEPT " + ", ".join(["![x][x] = 1 - @"] * n) + "][0][0]",
    "lets": lambda n: "LET a0 == x " + squares(n) + f" IN x' = a{n} /\\ f' = f",
    "branches": lambda n: "x' \\in 0..1 /\\ " + "(IF x = 0 THEN x' >= 0 ELSE x' < 1 \\/ x' = 1) /\\ " * n + "f' = f",
}


def squares(count):
    return " ".join(f"a{i + 1} == a{i} * a{i}" for i in range(count))


@pytest.mark.parametrize("name", _GROWING)
def test_a_spec_is_linear_in_its_module(name, tmp_path):
    def size(count):
        text = "VARIABLES f, x\nInit == x = 1 /\\ f = [i \\in 0..1 |-> [j \\in 0..1 |-> 0]]\nNext == "
        path = written(tmp_path, text + _GROWING[name](count))
        return len(importer.Import(importer.Request(path)).loaded.spec.source.text)

    assert size(20) < 2.5 * size(10)


# --- faults of the importer -------------------------------------------------------------------------

_COUNTER = """VARIABLES x, y
Init == x \\in 0..1 /\\ y = 0
Up == x < 3 /\\ x' = x + 1 /\\ y' = y
Back == x = 3 /\\ x' = 0 /\\ y' = 1 - y
Spec == Init /\\ [][Up \\/ Back]_<<x, y>> /\\ WF_<<x, y>>(Up)
Small == x < 7
Live == []<>(x = 3)
Steps == [][x' # x + 5]_x
Kept == y < 9
-- SPECIFICATION Spec INVARIANT Small PROPERTIES Live Steps CONSTRAINT Kept"""


@pytest.mark.parametrize(
    ("right", "wrong"),
    [
        ("x in 0..1", "x in 0..2"),
        ("x in 0..1", "x in 0..0"),
        ("x < 3", "x < 2"),
        ("y := 1 - y", "y := y"),
        ("x < 7", "x < 3"),
        ("eventually x == 3", "eventually true"),
        ("x + 5", "x + 1"),
        ("y < 9", "y < 1"),
        ("fair Up", "fair Up\nfair Back"),
    ],
)
def test_the_comparison_notices_a_wrong_translation(right, wrong, tmp_path, monkeypatch):
    def write(*arguments, correct=importer.write_spec):
        found = correct(*arguments)
        return replace(found, text=replaced(found.text, (right, wrong)))

    monkeypatch.setattr(importer, "write_spec", write)
    with pytest.raises(Difference):
        importer.Import(importer.Request(written(tmp_path, _COUNTER)))


@pytest.mark.parametrize(
    ("right", "wrong"), [("x < 7", "x < 3"), ("x + 1", "x + 2"), ("eventually x == 3", "eventually x == 0")]
)
def test_the_replay_notices_a_false_counterexample(right, wrong, tmp_path, monkeypatch):
    def write(*arguments, correct=importer.write_spec):
        found = correct(*arguments)
        return replace(found, text=replaced(found.text, (right, wrong)))

    monkeypatch.setattr(importer, "write_spec", write)
    monkeypatch.setattr(importer.Comparison, "run", lambda _: None)
    with pytest.raises(Difference):
        verdict_of(written(tmp_path, _COUNTER))


def test_the_advice_for_a_deadlock_is_a_line_of_the_configuration(quorate):
    config = replaced(CONFIG, ("CHECK_DEADLOCK FALSE", "INVARIANT Bounded"))
    status, output = quorate("check Lock.tla", config=config)
    assert status == 1 and "`CHECK_DEADLOCK FALSE`" in output and "`terminal`" not in output
    assert quorate("check Lock.tla", config=f"{config}CHECK_DEADLOCK FALSE")[0] == 0


def test_the_settings_have_the_names_of_the_module(tmp_path):
    text = """CONSTANTS Server, s1, s2, First
VARIABLE x
Init == x = First
Next == x # s1 /\\ x' \\in Server
-- CONSTANTS s1 = s1 s2 = s2 Server = {s1, s2} First = s2"""
    assert dict(direct_verdict_of(written(tmp_path, text)).sizes) == {"Server": "2", "First": "s2"}


@pytest.mark.parametrize(
    ("fairness", "note"),
    [("", "but not fair"), (r"/\ WF_x(Flip) /\ WF_x(Finish)", "again and again, but not always")],
)
def test_a_note_on_fairness_does_not_advise_the_syntax_of_specs(quorate, fairness, note):
    module = rf"""---- MODULE Lock ----
VARIABLE x
Flip == x # "done" /\ x' = IF x = "up" THEN "down" ELSE "up"
Finish == x = "up" /\ x' = "done"
Spec == x = "down" /\ [][Flip \/ Finish]_x {fairness}
Done == <>(x = "done")
====
"""
    status, output = quorate("check Lock.tla", module, "SPECIFICATION Spec\nPROPERTY Done\nCHECK_DEADLOCK FALSE\n")
    assert status == 1 and note in " ".join(output.split())
    assert "`fair" not in output and "`strongly" not in output


def test_a_module_gets_each_fact_of_a_note_but_no_advice_for_specs():
    text = pickle.loads(pickle.dumps(note_text(Note("a; b", "any wording"), "", "c")))
    assert text == "a; b; any wording; c"

    result = PropertyResult("P", "liveness", Status.UNKNOWN, message=prefix_fact("why: ", text))
    verdict = Verdict("M", "model", "native", Assurance.INCONCLUSIVE, (result,), notes=(text, "d; e"))
    assert verdict_from_json(verdict_to_json(verdict)) == verdict
    assert [*map(without_advice, (*verdict.notes, result.message))] == ["a; b; c", "d; e", "why: a; b; c"]


@pytest.mark.parametrize(
    "action",
    [
        "RECURSIVE Go(_)\nGo(i) == IF i < N THEN Go(i + 1) ELSE x' = (i < 9) /\\ y' = y\nNext == Go(0)",
        "Next == IF N < 9 THEN UNCHANGED <<x, y>> ELSE y' = y",
        "Next == y' = y /\\ IF N < 9 THEN x' = x ELSE x' = Head(<<>>)",
        'Ask == [type |-> "ask"]\nNext == \\E m \\in y : (N > 8 \\/ m.type = "ask") '
        '/\\ y\' = y \\cup {[type |-> "reply", to |-> m]} /\\ x\' = (m.type = "ask")',
    ],
)
def test_a_proof_lists_that_the_translation_may_lack_steps(action, tmp_path):
    text = f'CONSTANT N\nVARIABLES x, y\nInit == x = TRUE /\\ y = {{[type |-> "ask"]}}\n{action}\nInv == x'
    path = written(tmp_path, f"{text}\n-- CONSTANT N = 2 INVARIANT Inv")
    lines = importer.Import(importer.Request(path, purpose=ForImport())).loaded.spec.source.lines
    assert [line for line in lines if line.startswith("assume")] == ["assume translation_lacks_no_step"]


CHOOSING = r"""---- MODULE Lock ----
EXTENDS Naturals, Sequences
VARIABLES x, y
Site == {"east", "west", "+"}
Some == CHOOSE s \in Site : x >= 0
RECURSIVE Listed(_)
Listed(S) == IF S = {} THEN <<>> ELSE LET e == CHOOSE s \in S : TRUE IN <<e>> \o Listed(S \ {e})
Spec == x = 0 /\ y = "east" /\ [][x' = (x + 1) % 71 /\ y' = IF x = 70 THEN LATE ELSE y]_<<x, y>>
View == <<x, y, Some>>
====
"""


@pytest.mark.parametrize(
    ("late", "config", "warnings"),
    [("Some", "", 1), ("Listed(Site)[1]", "", 1), ("y", "VIEW View", 1), (r"CHOOSE s \in Site : s = y", "", 0)],
)
def test_a_tie_with_an_unknown_order_in_any_state_is_reported(late, config, warnings, quorate):
    code, output = quorate(
        "check Lock.tla --jobs 1", replaced(CHOOSING, ("LATE", late)), f"SPECIFICATION Spec {config}"
    )
    assert (code, output.count("warning[Q1108]")) == (4 if warnings else 0, warnings), output


@pytest.mark.parametrize("condition", ["v # Nil", r"v # Nil \/ x = 70"])
def test_a_tie_among_numbers_and_model_values_is_not_reported(condition, quorate):
    module = rf"""---- MODULE Lock ----
EXTENDS Integers
CONSTANT Nil
VARIABLES x, y
Init == x = 0 /\ y = Nil
Next == x' = (x + 1) % 71 /\ y' = CHOOSE v \in {{x, 7, Nil}} : {condition}
Spec == Init /\ [][Next]_<<x, y>>
===="""
    code, output = quorate("check Lock.tla --jobs 1", module, "SPECIFICATION Spec CONSTANT Nil = Nil")
    assert (code, output.count("warning[Q1108]")) == (0, 0), output


def test_an_import_takes_one_configuration(quorate):
    code, output = quorate("import Lock.tla --config Other.cfg --config Lock.cfg")
    assert code == 2 and "one configuration" in output


def test_ci_names_the_modules_that_it_leaves_out(quorate):
    Path("Base.tla").touch()
    Path("quorate.toml").touch()
    code, output = quorate("ci")
    assert code == 2 and "`Lock.cfg` is not checked" in output and "Base" not in output
