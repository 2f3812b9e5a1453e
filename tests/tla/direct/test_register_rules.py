"""Registers whose value must not depend on the evaluations, and printed values that cannot be evaluated."""

import pytest
import quorate
from quorate.cli import run

from tests.tla.direct.random_modules import random_comparison
from tests.tla.importing import written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

HEAD = r"""EXTENDS Integers, FiniteSets, Sequences, TLC
VARIABLE x
ASSUME TLCSet(1, 0) /\ TLCSet(2, 3)
Max(a, b) == IF a < b THEN b ELSE a
Top(S) == CHOOSE a \in S : \A b \in S : a >= b
Log(v) == PrintT(IF TLCGet("level") > 0 THEN v ELSE 0)
Init == x = 0
"""


@pytest.fixture
def tlc(tmp_path, capsys):
    def call(conjunct, post="TRUE", more=""):
        text = f"{HEAD}Next == x < 3 /\\ x' = x + 1 /\\ ({conjunct})\nPost == {post}\n{more}\n"
        path = written(tmp_path, text + "-- POSTCONDITION Post CHECK_DEADLOCK FALSE")
        return run(["tlc", "-workers", "1", str(path)]), " ".join("".join(capsys.readouterr()).split())

    return call


@pytest.mark.parametrize(
    ("update", "value"),
    [
        ("TLCSet(1, Max(TLCGet(1), x))", 2),
        ("TLCSet(1, Top({x, TLCGet(1)}))", 2),
        ("IF x' > TLCGet(1) THEN TLCSet(1, x') ELSE TRUE", 3),
        ("IF TLCGet(1) <= -x THEN TRUE ELSE TLCSet(1, -x)", -2),
        ("x > TLCGet(1) => TLCSet(1, x)", 2),
        ("x < TLCGet(2) /\\ TLCSet(1, 7) /\\ TLCSet(3, x)", 7),
        ("x >= 0 \\/ TLCSet(1, 7)", 0),
        ('PrintT(<<TLCGet("level"), TLCSet(1, 7)>>)', 7),
        ('Log(x) /\\ PrintT([a |-> TLCGet("duration"), b |-> x])', 0),
    ],
)
def test_flags_and_extremes_have_their_values(update, value, tlc):
    assert tlc(update, f"TLCGet(1) = {value}")[0] == 0


@pytest.mark.parametrize(
    ("update", "more"),
    [
        ("TLCSet(1, TLCGet(1) + 1) /\\ TLCGet(1) < 3", ""),
        ("\\E old \\in {TLCGet(1)} : TLCSet(1, old + 1)", ""),
        ("TLCSet(1, Max(TLCGet(1), TLCGet(1) + 1))", ""),
        ("TLCSet(1, TLCGet(2)) /\\ TLCSet(2, TLCGet(1) + 1)", ""),
        ("TLCGet(1) = 0 /\\ TLCSet(1, 1)", ""),
        ("TLCSet(1, x)", ""),
        ("TLCSet(1, Max(TLCGet(1), x)) /\\ TLCSet(1, 0)", ""),
        ("ENABLED TLCSet(1, 1)", ""),
        ("~<<TLCSet(1, 1)>>_x", ""),
        ('"seed" \\notin DOMAIN TLCGet("config")', ""),
        ('TLCSet("exit", [stop |-> x = 1].stop)', ""),
        ("TRUE", 'ASSUME TLCSet("exit", TRUE)'),
        (
            'LET RECURSIVE R(_, _) R(n, f) == IF n = 0 THEN x > 9 => f ELSE R(n - 1, f) IN R(1, TLCSet("exit", TRUE))',
            "",
        ),
        ("TRUE", 'I == \\E s \\in {"a", "b"} : x >= 0 /\\ (s = "b" => TLCSet(1, 1))\n-- INVARIANT I'),
        ("TRUE", 'Stop == TLCSet("exit", TRUE)\nEnds == x = 1 => Stop\n-- CONSTRAINT Ends'),
        ("TRUE", 'P == [][TLCSet("exit", x = 1)]_x\n-- PROPERTY P'),
        ("TRUE", "Moves == [TLCSet(1, 1)]_x\n-- ACTION_CONSTRAINT Moves"),
        (
            "TRUE",
            "RECURSIVE R(_)\nR(n) == IF n = 0 THEN TLCSet(1, 1) ELSE <<TRUE, R(n - 1)>>[1]\nI == R(x)\n-- INVARIANT I",
        ),
        ("Assert(x < 5, TLCSet(1, 1))", ""),
        ("LET Both(p) == IF p THEN p ELSE FALSE IN Both(x >= 0 \\/ TLCSet(1, 7))", ""),
        ('LET Both(p) == ~~p /\\ p IN Both(x >= 0 \\/ TLCSet("exit", TRUE))', ""),
        ("TLCSet(3, {s \\in SUBSET {1} : TLCGet(2) = 3})", ""),
        ("LET old == TLCGet(1) IN (x + 2 > old => TLCSet(1, x + 2)) /\\ (x + 1 > old => TLCSet(1, x + 1))", ""),
        ("LET Test(m) == Assert(x < 5, m) IN Test(TLCSet(1, 1))", ""),
        ("DOMAIN [i \\in 1..3 |-> TLCSet(1, 1)] = 1..3", ""),
        ("LET First(a) == <<TRUE, a>>[1] IN First(TLCSet(1, 1))", ""),
        ("TRUE", "P == [][TLCSet(1, 1)]_x\n-- PROPERTY P"),
        ('PrintT(IF TLCGet("level") > 0 THEN TLCSet(1, 1) ELSE TRUE)', ""),
        ('Log(Assert(x < 2, "high"))', ""),
    ],
)
def test_other_uses_are_refused(update, more, tlc):
    code, output = tlc(update, "TLCGet(1) >= 0", more)
    assert code == 255 and "error[Q1103]" in output


@pytest.mark.parametrize("item", ['Assert(x < 2, "high")', "<<1, 2>>[x + 1]"])
def test_an_error_beside_an_unprintable_item_counts(item, tlc):
    assert tlc(f'PrintT(<<TLCGet("level"), {item}>>)')[0] == tlc(f"PrintT({item})")[0] != 0


@pytest.mark.parametrize(
    "post",
    [
        "LET Apply(f(_), k) == f(k) IN Apply(TLCGet, 1) >= 0",
        '"generated" \\notin DOMAIN TLCGet("stats")',
        '"depth" \\notin DOMAIN TLCGet("config")',
        'LET key == "stats" IN (TLCGet(key) @@ [generated |-> 0]).generated = 0',
        "{[a |-> 1], [a |-> TRUE]} = {[a |-> 1]}",
        'LET Ap(F(_, _), v) == F(2, v) IN (CHOOSE p \\in {"u", "w"} : Ap(TLCSet, p)) = "u" /\\ TLCGet(2) = "w"',
        "DOMAIN [i \\in {1} |-> TLCSet(2, 7)] = {1} /\\ TLCGet(2) = 3",
        "(CHOOSE s \\in {{1}, {1, 2}} : s = {1} \\/ ~TLCSet(2, 7)) = {1} /\\ TLCGet(2) = 7",
        "\\E S \\in {{s \\in SUBSET {1} : TLCGet(2) = 3}} : TLCSet(2, 1) /\\ {} \\in S",
        "{} \\in <<{s \\in SUBSET {1} : TLCGet(2) = 3}, TLCSet(2, 1)>>[1]",
        'PrintT(Assert((TLCGet("stats") @@ [generated |-> 0]).generated = 0, "differs"))',
        'LET s == TLCGet("stats") IN (s @@ [generated |-> 0]).generated = 0',
    ],
)
def test_a_postcondition_cannot_see_what_may_differ_from_tlc(post, tlc):
    assert tlc("TLCSet(1, x)", post)[0] == 255


@pytest.mark.parametrize(
    ("post", "more"),
    [
        ("(TLCGet(Key) @@ [generated |-> 0]).generated = 0", 'CONSTANT Key\n-- CONSTANT Key = "stats"'),
        ("Whole!:", 'Whole == (TLCGet("stats") @@ [generated |-> 0]).generated = 0'),
    ],
)
def test_no_other_name_leads_to_the_whole_record(post, more, tmp_path, capsys):
    definition, _, setting = more.partition("\n-- ")
    text = f"{HEAD}Next == x' = x\n{definition}\nPost == {post}\n-- POSTCONDITION Post {setting}"
    assert run(["tlc", str(written(tmp_path, text))]) == 255 and "cannot be evaluated" in capsys.readouterr().out


@pytest.mark.parametrize(
    "invariant", ['PrintT(Assert("seed" \\notin DOMAIN TLCGet("config"), "no"))', 'Log(Assert(x < 0, "no"))']
)
def test_no_translation_skips_a_printed_assertion(invariant, tmp_path, capsys):
    text = f"{HEAD.replace('ASSUME', '(* ASSUME').replace('(2, 3)', '(2, 3) *)')}Next == x' = x\nI == {invariant}\n"
    assert run(["check", str(written(tmp_path, text + "-- INVARIANT I"))]) == 2 and "Q1103" in capsys.readouterr().err


@pytest.mark.parametrize(
    "assumption",
    [
        '(TLCGet("config") @@ [seed |-> 0]).seed = 0',
        'PrintT(Assert(TLCGet("config") = [mode |-> "bfs", deadlock |-> FALSE, worker |-> 1], "no"))',
        'LET Show(Op(_)) == PrintT(Op(TLCGet("config"))) IN Show(LAMBDA c : Assert("seed" \\notin DOMAIN c, "no"))',
        'Print(Assert(JavaTime < 0, "no"), TLCGet("config")).mode = "bfs"',
        "LET f[i \\in 0..1] == IF i = 0 THEN TLCGet(1) ELSE f[0] IN TLCSet(2, f)",
        "1 \\in {i \\in 1..2000 : i = 1 \\/ TLCSet(2, 7)} /\\ TLCGet(2) = 3",
        'DOMAIN TLCGet("all") = {1, 2}',
        "TLCEval(TLCGet(1)) = 0",
        "0 \\in UNION TLCEval({{TLCGet(1)}})",
        '(IF TRUE THEN TLCGet("config") @@ [seed |-> 0] ELSE TLCGet("config")).seed = 0',
    ],
)
def test_an_assumption_that_may_differ_from_tlc_does_not_pass(assumption, tlc):
    assert tlc("TRUE", more=f"ASSUME {assumption}")[0] == 255


@pytest.mark.parametrize(("depth", "code"), [(4, 0), (5, 10)])
def test_a_field_can_be_selected_through_a_name(depth, code, tlc):
    post = f'LET s == TLCGet("stats") Depth(r) == r.diameter IN PrintT(<<s>>) /\\ Depth(s) = {depth}'
    step = 'LET c == TLCGet("config") IN c.mode = "bfs" /\\ Assert(c.worker = 1, JavaTime)'
    assert tlc(step, post, 'ASSUME PrintT(TLCGet("config")) /\\ ~TLCGet("config").deadlock')[0] == code


def test_the_initial_predicate_cannot_exit(tmp_path, capsys):
    text = 'EXTENDS TLC\nVARIABLE x\nInit == x = 0 /\\ (x = 0 \\/ TLCSet("exit", TRUE))\nNext == x\' = x'
    assert run(["tlc", str(written(tmp_path, text))]) == 255 and "initial predicate" in "".join(capsys.readouterr())


def test_a_fair_specification_can_keep_a_maximum(tmp_path):
    text = f"{HEAD}Next == x < 3 /\\ x' = x + 1 /\\ TLCSet(1, Max(TLCGet(1), x))\nPost == TLCGet(1) = 2\n"
    text += "Spec == Init /\\ [][Next]_x /\\ WF_x(Next)\n-- SPECIFICATION Spec POSTCONDITION Post CHECK_DEADLOCK FALSE"
    assert run(["tlc", "-workers", "1", str(written(tmp_path, text))]) == 0


def test_a_postcondition_does_not_skip_a_printed_assertion(tlc):
    assert tlc("TRUE", 'PrintT(TLCGet("duration") > 0 /\\ Assert(FALSE, "no"))')[0] != 0


@pytest.mark.parametrize(
    "formula",
    [
        "Cardinality({one, TRUE}) = 1",
        "Cardinality((one..100) \\cup BOOLEAN) = 101",
        "Cardinality({IF i = 1 THEN one ELSE TRUE : i \\in 1..2}) = 1",
        "Cardinality(DOMAIN (one :> 1 @@ TRUE :> 2)) = 1",
        "<<one>> \\in {<<TRUE>>}",
        "{one} \\in SUBSET {TRUE}",
        "{one, 2} = {TRUE, 2}",
        "(0 :> 5 @@ one :> 5)[TRUE] = 5",
        "[[b \\in BOOLEAN |-> 5] EXCEPT ![one] = 6][TRUE] = 6",
        "[b \\in BOOLEAN |-> 5] \\in [0..one -> {5}]",
        "LET f[k \\in {one, TRUE}] == ToString(k) IN f[one] = f[TRUE]",
    ],
)
@pytest.mark.parametrize("section", ["INVARIANT", "POSTCONDITION"])
def test_the_reference_alone_does_not_take_one_for_true(formula, section, tmp_path, capsys):
    text = f"{HEAD}Next == TLCSet(x, 1) /\\ x' = x\nF == LET one == 1 IN {formula}\n-- {section} F"
    code, output = run(["check", written(tmp_path, text)]), " ".join("".join(capsys.readouterr()).split())
    assert code == 1 or (
        code and any(reason in output for reason in ("a number and a Boolean", "Q1105", "be evaluated"))
    )


@pytest.mark.costly(per_commit=6)
@pytest.mark.parametrize(
    ("formula", "is_flagged"),
    [
        ("[a |-> one] \\notin [a : BOOLEAN]", True),
        ("<<one>> \\notin Seq(STRING)", True),
        ("one \\in {1, TRUE}", True),
        ('one \\in {"a", 1}', True),
        ("<<one, 2>> # <<TRUE, 3>>", True),
        ("[i \\in 0..one |-> 0] # [b \\in BOOLEAN |-> 0]", True),
        ("[<<5>> EXCEPT ![TRUE] = 2] = <<5>>", True),
        ('("a" :> 2 @@ one :> 3)[one] = 3', True),
        ('\\A v \\in {<<one>>} \\ Seq({"a"}) : v = v', True),
        ("[a |-> one] \\in Seq(Nat) \\cup [a : Nat]", True),
        ("[a |-> one] \\notin Seq({})", True),
        ("TRUE \\notin (one..100) \\ {5}", True),
        ('<<one, 2>> \\notin {<<2, "a">>, <<3, TRUE>>}', False),
        ('[a |-> one] \\notin [a : BOOLEAN, b : BOOLEAN] \\cup {[c |-> "a"]}', False),
    ],
)
def test_the_reference_alone_warns_of_values_of_different_kinds(formula, is_flagged, tlc):
    formula = f"LET one == 1 IN {formula}"
    in_search = tlc("TLCSet(x, 1)", more=f"I == {formula}\n-- INVARIANT I")
    for code, output in (in_search, tlc("TRUE", formula), tlc("TRUE", more=f"ASSUME {formula}")):
        assert (code, "Q1113" in output) == (255 * is_flagged, is_flagged)


@pytest.mark.costly
def test_a_register_does_not_make_a_random_comparison_pass(tmp_path):
    passed = set()
    for seed in range(150):
        text = f"VARIABLE x\nInit == x = 1\nNext == x' = x\nI == x = 1 => {random_comparison(seed)}\n-- INVARIANT I\n"
        usual, ordered = (
            run(["tlc", written(tmp_path, text + more)]) for more in ("", "K == TLCSet(x, 1)\n-- CONSTRAINT K")
        )
        assert ordered in (usual, 255) or (usual, ordered) == (255, 75), seed  # 255 is perhaps an error
        passed.add(ordered == 0)
    assert passed == {True, False}


@pytest.mark.costly
@pytest.mark.parametrize(
    "text",
    [
        'Init == x \\in (1..70) \\cup {"a"}\nNext == RandomElement([{1} -> {TRUE}])[1] /\\ UNCHANGED x',
        "Drawn == IF <<1, 2>> # <<TRUE, 3>> THEN RandomElement({1}) ELSE 1\nInit == x = Drawn\nNext == UNCHANGED x",
    ],
)
def test_a_listed_union_and_a_drawn_constant_get_the_warning(text, tmp_path, capsys):
    assert run(["tlc", written(tmp_path, f"VARIABLE x\n{text}")]) == 255 and "Q1113" in capsys.readouterr().err


@pytest.mark.parametrize(("value", "code"), [(7, 0), (3, 12)])
def test_a_search_reads_the_register_that_a_long_assumption_sets(value, code, tlc, monkeypatch):
    monkeypatch.setattr("quorate.tla.direct.check.BRIEF_WORK", 50)
    more = f"ASSUME (\\A i \\in 1..99 : i > 0) /\\ TLCSet(2, 7)\nI == TLCGet(2) = {value}\n-- INVARIANT I"
    assert tlc("TRUE", more=more)[0] == code


def test_an_assumption_can_set_registers_in_a_loop(tlc):
    more = "Clear(i) == TLCSet(i, i)\nASSUME \\A i \\in 3..5 : IF i = 4 THEN TRUE ELSE Clear(i)"
    assert tlc("TRUE", "TLCGet(3) + TLCGet(5) = 8", more)[0] == 0


def test_assumptions_of_two_modules_cannot_set_registers(tmp_path, capsys):
    text = "EXTENDS Second, Third\nVARIABLE x\nInit == x = 0\nNext == x' = x\nI == TLCGet(1) = 1\n-- INVARIANT I\n"
    text += "++ First\nEXTENDS TLC\nASSUME TLCSet(1, 0)\n++ Second\nEXTENDS First\nASSUME TLCSet(1, 1)\n"
    assert run(["tlc", written(tmp_path, text + "++ Third\nEXTENDS First")]) == 255
    assert "assumptions of one module" in capsys.readouterr().err


def test_an_update_that_is_passed_as_an_operator_is_refused(tmp_path):
    text = "VARIABLE x\nAp(F(_, _)) == F(-1, 0)\nASSUME Ap(TLCSet)\nInit == x = 0\nNext == x' = x\nI == x = 0\n"
    path = written(tmp_path, text + "-- INVARIANT I")
    assert (run(["tlc", path]), run(["check", path])) == (255, 2)


def test_a_setting_does_not_hide_an_operator_that_tlc_caches(tlc):
    more = "CONSTANT Op(_)\nASSUME Op({}) = 3\n-- CONSTANT Op <- TLCEval"
    assert [tlc("TRUE", more=more.format(operand))[0] for operand in ("3", "TLCGet(2)")] == [0, 255]


def test_a_property_within_tlc_eval_is_checked_beside_a_register(tlc):
    assert tlc("TRUE", more="P == TLCEval([](x < 2))\n-- PROPERTY P")[0] == 12


def test_a_printed_field_of_the_settings_is_evaluated(tlc):
    code, output = tlc('PrintT(<<TLCGet("config").mode, x>>)')
    assert code == 0 and '<<"bfs", 2>>' in output


def test_a_step_from_one_to_true_is_a_change(tmp_path):
    text = "VARIABLE x\nInit == x = 1\nNext == RandomElement([{1} -> {TRUE}])[1] /\\ x' = TRUE\n"
    text += "P == [][FALSE]_x\n-- PROPERTY P"
    assert run(["check", str(written(tmp_path, text))]) == 1


@pytest.mark.parametrize(
    ("costs", "draw", "status"),
    [
        ("1..3", "TRUE", "UNKNOWN"),
        ("{3}", "TRUE", "HOLDS"),
        ("{2}", "TRUE", "VIOLATED"),
        ("1..2", "RandomElement([{1} -> {TRUE}])[1]", "UNKNOWN"),
        ("{2}", "RandomElement([{1} -> {TRUE}])[1]", "VIOLATED"),
    ],
)
def test_an_exit_from_the_last_level_decides_a_register_only_after_a_single_run(costs, draw, status, tmp_path):
    finish = 'x > 0 /\\ TLCSet(1, Max(TLCGet(1), x)) /\\ TLCSet("exit", TRUE) /\\ UNCHANGED x'
    text = f"{HEAD}Next == (x = 0 /\\ {draw} /\\ x' \\in {costs}) \\/ ({finish})\nPost == TLCGet(1) = 3\n"
    verdict = quorate.load(written(tmp_path, text + "-- POSTCONDITION Post")).check()
    assert verdict.properties[-1].status.name == status


@pytest.mark.parametrize(
    "start",
    [
        'x \\in 2..3 \\/ (TLCGet("level") = 0 /\\ x = 1)',
        'x \\in 1..3 /\\ (x = 1 \\/ ENABLED (TLCGet("level") = 1 /\\ x\' = x))',
        'x = 3 * TLCEval(TLCGet("level"))',
    ],
)
def test_the_initial_predicate_cannot_read_the_level(tlc, start):
    code, output = tlc("TRUE", "TRUE", f"Start == {start}\n-- CONSTANT Init <- Start")[:2]
    assert code == 255 and "not supported in the initial predicate" in output


def test_the_level_does_not_make_init_evaluate_a_skipped_disjunct(tlc):
    more = 'Start == x = 0 /\\ (x < 5 \\/ TLCSet(1, 7))\nBound == TLCGet("level") < 9\n'
    assert tlc("TRUE", "TLCGet(1) = 0", more + "-- CONSTRAINT Bound CONSTANT Init <- Start")[0] == 0


@pytest.mark.parametrize("draw", ["TRUE", "RandomElement([{1} -> {TRUE}])[1]"])
def test_a_register_is_not_read_after_a_violation(draw, tmp_path):
    text = f"{HEAD}Next == {draw} /\\ x' = (x + 1) % 6\nI == TLCSet(1, Max(TLCGet(1), x)) /\\ x # 2\n"
    path = written(tmp_path, text + "Post == TLCGet(1) < 4\nJ == x < 9\n-- INVARIANT I J POSTCONDITION Post")
    post = quorate.load(path).check(stop_at_first=False).properties[-1]
    assert post.status.name == "UNKNOWN" and "no longer evaluated" in post.message
