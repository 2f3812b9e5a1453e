"""The translation of PlusCal: fixed cases with the output of `pcal`, errors, and laws of random algorithms."""

import re
from itertools import batched
from random import Random

import pytest
from hypothesis import assume, given, settings
from hypothesis import strategies as st
from quorate.source import Source
from quorate.tla.errors import Refusal, TooLarge
from quorate.tla.pluscal.comparison import module_at, normal_units
from quorate.tla.pluscal.loading import read_module
from quorate.tla.pluscal.updating import update_translation
from quorate.tla.read.lexical import separate_comments
from quorate.tla.read.modules import parse_reading
from quorate.verdict.translations import Staleness

from tests.edits import replaced
from tests.tla.pluscal.random_algorithms import RandomAlgorithm, module

algorithms = st.integers(0, 2**32).map(lambda seed: RandomAlgorithm(Random(seed)).text())
few = settings(max_examples=25, deadline=None)


def reading(text):
    """An algorithm without a translation is translated, as if a model needed it."""
    written = read_module(code := separate_comments(Source("M.tla", text), 0))
    return (
        read_module(code, translate=True)
        if written.untranslated and not written.untranslated.has_translation
        else written
    )


def forms(text):
    return {name: form.text for name, form in normal_units(module_at(parse_reading(reading(text)).node)).items()}


def forms_or_error(algorithm):
    try:
        return forms(module(algorithm))
    except Refusal as error:
        return error.message


def with_translation(algorithm):
    (change,), _ = update_translation(Source("M.tla", module(algorithm)))
    return module(algorithm, rest=change.text)


def staleness(text):
    mismatch = reading(text).mismatch
    return mismatch and mismatch.summary.kind


def main(body, declarations=""):
    return f"--algorithm A {{ variables x = 0, y = 0; {declarations} {{ {body} }} }}"


# --- the output of pcal -----------------------------------------------------------------------------

CALLS = r"""procedure P(p) variables l = p; { p1: call Q(l); return }
procedure Q(r) { q1:+ x := r; q2:- return }
fair process (W \in 1..2) variables i = self; { a: i := i + 1; call P(i) }
process (S = 3) variables i = 0; { a: i := 1 }"""
EXPECTED = {
    "an assigned variable is primed": (
        main("a: x := 1; y := x"),
        "a == pc = \"a\" /\\ x' = 1 /\\ y' = x' /\\ pc' = \"Done\"",
    ),
    "parallel assignments read the old state": (
        main("a: y := x || x[1] := y || x[2].f := @"),
        'a == pc = "a" /\\ x\' = [x EXCEPT ![1] = y, ![2].f = @] /\\ y\' = x /\\ pc\' = "Done"',
    ),
    "a field is not a variable": (
        main("a: x := 1; y := [x |-> x].x"),
        "a == pc = \"a\" /\\ x' = 1 /\\ y' = [x |-> x'].x /\\ pc' = \"Done\"",
    ),
    "an argument of a macro keeps its grouping": (
        main("a: M(x[1], y + 1)", "macro M(t, v) { t.f := v * 2 }"),
        'a == pc = "a" /\\ x\' = [x EXCEPT ![1].f = (y + 1) * 2] /\\ pc\' = "Done" /\\ y\' = y',
    ),
    "a weak operator gets parentheses": (
        main("a: x := y = 1 \\/ y = 2"),
        'a == pc = "a" /\\ x\' = (y = 1 \\/ y = 2) /\\ pc\' = "Done" /\\ y\' = y',
    ),
    "labels are added": (
        main("x := 1; x := 2"),
        'Lbl_1 == pc = "Lbl_1" /\\ x\' = 1 /\\ pc\' = "Lbl_2" /\\ y\' = y',
    ),
    "a set can follow the box of a case": (
        main("a: x := CASE y = {} -> 0 [] {1} \\subseteq y -> 1"),
        'a == pc = "a" /\\ x\' = (CASE y = {} -> 0 [] {1} \\subseteq y -> 1) /\\ pc\' = "Done" /\\ y\' = y',
    ),
    "stack and self are free without procedures and processes": (
        "--algorithm A { variables stack = 0, self = 0; { a: while (TRUE) { stack := self; self := stack } } }",
        "Next == stack' = self /\\ self' = stack'",
    ),
    "a process can have its own stack": (
        "--algorithm A { process (Done \\in S) variable stack = 0; { a: while (TRUE) { stack := 1 - stack } } }",
        "Done(self) == stack' = [stack EXCEPT ![self] = 1 - stack[self]]",
    ),
    "an endless loop needs no pc": (main("a: while (TRUE) { x := 1 - x }"), "Next == x' = 1 - x /\\ y' = y"),
    "the earlier of two equal names changes": (
        f"--algorithm A {{ variables x = 0; {CALLS} }}",
        "W(self) == a_(self)\nS == a\nvars == <<pc, x, stack, p, l, r, i_, i>>",
    ),
    "a tail call keeps the return label": (
        f"--algorithm A {{ variables x = 0; {CALLS} }}",
        r"""p1(self) == /\ pc[self] = "p1"
            /\ l' = [l EXCEPT ![self] = Head(stack[self]).l]
            /\ r' = [r EXCEPT ![self] = l[self]]
            /\ stack' = [stack EXCEPT ![self] =
                 <<[procedure |-> "Q", pc |-> Head(stack[self]).pc, r |-> r[self]]>> \o Tail(stack[self])]
            /\ pc' = [pc EXCEPT ![self] = "q1"]
            /\ UNCHANGED <<x, p, i_, i>>""",
    ),
    "a label is added before a `with` that repeats an assignment from before its body": (
        main("x := 1; if (y = 0) { while (y < 0) { skip }; y := 1; with (w \\in {2}) { x := w } }"),
        'Lbl_3 == pc = "Lbl_3" /\\ (\\E w \\in {2} : x\' = w) /\\ pc\' = "Done" /\\ y\' = y',
    ),
    "a return counts as assigning the variables of all procedures": (
        main("call Q()", "procedure P(u = 0) { return } procedure Q() { u := 1; return }"),
        'Lbl_2 == pc = "Lbl_2" /\\ u\' = 1 /\\ pc\' = "Lbl_3" /\\ UNCHANGED <<x, y, stack>>',
    ),
    "a call counts as assigning the stack": (
        main("stack := <<>>; call P()", "procedure P() { return }"),
        'Lbl_2 == pc = "Lbl_2" /\\ stack\' = <<>> /\\ pc\' = "Lbl_3" /\\ UNCHANGED <<x, y>>',
    ),
    "a goto in an unused macro keeps the last step": (
        main("a: while (TRUE) { x := 1 }", "macro m() { goto Done }"),
        'Terminating == pc = "Done" /\\ UNCHANGED vars\nNext == a \\/ Terminating',
    ),
    "a return in a macro is not joined with the call before it": (
        main("call Q()", "macro m() { return } procedure P() { return } procedure Q() { call P(); m() }"),
        "Q == Lbl_2 \\/ Lbl_3",
    ),
    "nor is a return after a brace": (
        main("call Q()", "procedure P() { return } procedure Q() { { call P() }; return }"),
        "Q == Lbl_2 \\/ Lbl_3",
    ),
    "the main body counts as a part of the last procedure": (
        main("v := 1; call Q()", "procedure P(v = 0) { return } procedure Q() { return }"),
        'Lbl_3 == pc = "Lbl_3" /\\ v\' = 1 /\\ pc\' = "Lbl_4" /\\ UNCHANGED <<x, y, stack>>',
    ),
    "branches that end in a `with` forget the earlier assignments": (
        main(
            "x := 1; either { with (i = 1) { skip } } or { with (i = 2) { skip } };"
            "if (y = 0) { while (y < 0) { skip }; y := 1; with (w \\in {2}) { x := w } }"
        ),
        'Terminating == pc = "Done" /\\ UNCHANGED vars\nNext == Lbl_1 \\/ Lbl_2 \\/ Terminating',
    ),
    "fairness includes the called procedures": (
        f"--algorithm A {{ variables x = 0; {CALLS} }}",
        r"""Spec == Init /\ [][Next]_vars /\ \A self \in 1..2 :
            WF_vars(W(self)) /\ WF_vars(P(self)) /\ WF_vars((pc[self] # "q2") /\ Q(self)) /\ SF_vars(q1(self))""",
    ),
}


@pytest.mark.parametrize("case", EXPECTED)
def test_the_translation_is_that_of_pcal(case):
    algorithm, definitions = EXPECTED[case]
    expected, translated = forms(module("", rest=definitions)), forms(module(algorithm))
    assert expected and {name: translated[name] for name in expected} == expected


@pytest.mark.parametrize(
    "symbol",
    ["!!", "..", "...", "@@", ":>", "<:", "::=", "|", "||", "|-", "|=", "-|", "=|", "(.)", "(+)", "‼", "‥", "…"],
)
def test_the_operands_of_each_symbol_are_names(symbol):
    translated = forms(module(main(f"a: x := 1; y := <<x {symbol} x, f[x {symbol} x]>>")))
    body = f"y' = <<x' {symbol} x', f[x' {symbol} x']>>"
    assert translated["a"] == forms(module("", rest=f'a == pc = "a" /\\ x\' = 1 /\\ {body} /\\ pc\' = "Done"'))["a"]


@pytest.mark.parametrize("before", ["", "\t", '(* 5" *) ', '\\* 5"\n'])
@pytest.mark.parametrize("string", ['"a\u00a0b"', '"a\tb"', '"\\"\t😀"'])
def test_a_string_keeps_its_characters(before, string):
    algorithm = main(f"a: {before}x := {string}")
    assert string in forms(module(algorithm))["a"] and string in forms(with_translation(algorithm))["a"]


# --- errors -----------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("algorithm", "message"),
    [
        (main("a: x := 1; ^x := 2"), "needs a label, because its step has already assigned `x`"),
        (main("a: skip; ^while (x) { skip }"), "because it is a loop"),
        (main("a: if (x) { goto a }; ^skip"), "the `if` before it contains"),
        (main("a: with (v = 1) { ^b: skip }"), "`with` cannot contain a label"),
        (main("a: x := 1 || ^x := 2"), "assigned twice"),
        (main("a: goto ^b"), "no label `b`"),
        (main("a: skip; ^a: skip"), "already a label"),
        (main("a: skip", "^pc = 0;"), "needs the name `pc`"),
        (main("a: skip", "procedure P(^stack) { p: return }"), "needs the name `stack`"),
        ("--algorithm A { variable ^self; process (P = 1) { a: skip } }", "needs the name `self`"),
        (main("^Error: skip"), "needs the name `Error`"),
        ("^--algorithm A varaible x; begin a: x := 1 end algorithm", "no valid header"),
        (main("a: ^z := 1"), "not a variable"),
        (main("a: ^return"), "outside of a procedure"),
        (main("a: call ^P(1)", "procedure P() { p: return }"), "takes 0 arguments, but gets 1"),
        (main("a: ^P()", "procedure P() { p: return }"), "no macro `P`"),
        (main("a: M()", "macro M() { ^M() }"), "calls itself"),
        (main("a: M(^x + 1)", "macro M(t) { t := 1 }"), "not a variable"),
        (main("a: skip", "macro M() { ^b: skip }"), "cannot contain a label"),
        (main("a: skip", "define { D == 1 ^+ }"), "not valid TLA+"),
        (main("a: x := ^(1; skip"), "is not closed"),
        (main("a: x := ^1\n y := 2"), "expected `;`"),
        (main("a: x ^= 1"), "expected `:=`"),
        (main("a: x := y ^+; b: skip"), "not valid TLA+"),
        ("--algorithm A begin a: if TRUE then skip; end ^algorithm", "expected `end if`"),
        ("PlusCal options (^fw) " + main("skip"), "not an option"),
    ],
)
def test_bad_pluscal_gets_an_error_with_its_place(algorithm, message):
    before = module(algorithm).partition("^")[0].split("\n")
    with pytest.raises(Refusal, match=re.escape(message)) as error:
        forms(module(algorithm.replace("^", "")))
    assert (error.value.span.line, error.value.span.column) == (len(before), len(before[-1]) + 1)


@pytest.mark.parametrize(
    "algorithm",
    [
        main("if (x) " * 2000 + "skip"),
        main("await " + "(" * 2000 + "x" + ")" * 2000),
        main("M40(x)", "macro M0(v) { print v }" + "".join(f"macro M{n + 1}(v) {{ M{n}(v + v) }}" for n in range(40))),
    ],
    ids=["statements", "brackets", "macros"],
)
def test_a_huge_algorithm_is_refused(algorithm):
    with pytest.raises(TooLarge):
        forms(module(algorithm))


@pytest.mark.parametrize(
    "text",
    [
        module("To use --algorithm here would be too slow."),
        module("\\* --algorithm A { { skip } }"),
        module("") + main("skip"),
    ],
)
def test_a_mention_of_an_algorithm_is_not_translated(text):
    assert not forms(text)


# --- the comparison with a translation in the file --------------------------------------------------

LOOP = r"""--algorithm A { variables x = 0;
fair process (P \in 1..2) { a: await x < 2; assert x >= 0; x := x + 1; b: print (S \X S) \X S } }"""


@pytest.mark.parametrize(
    ("old", "new", "kind"),
    [
        ("await x < 2;", "", Staleness.DIFFERS),
        ("await x < 2; assert x >= 0", "assert x >= 0; await x < 2", Staleness.DIFFERS),
        ("x = 0;", "x = 0; define { D == 1 }", Staleness.DIFFERS),
        ("fair process", "fair+ process", Staleness.DIFFERS),
        ("a: await", "a:- await", Staleness.DIFFERS),
        ("(S \\X S) \\X S }", "S \\X S \\X S }", Staleness.DIFFERS),
        ("fair process", "process", Staleness.OTHER_FAIRNESS),
        ("x := x + 1", "x := ", Staleness.NOT_COMPARED),
        ("x := x + 1", "x := x +", Staleness.NOT_COMPARED),
        ("--algorithm A {", "It is --algorithm A", Staleness.NOT_COMPARED),
        ("x := x + 1", "\n\n x := (x\n + 1) (* more *)", None),
        ('|-> "a"]', '|-> CASE self \\in 1..2 -> "a"]', None),
        ("<< pc, x >>", "<<x, pc>>", None),
        ("BEGIN TRANSLATION", 'BEGIN TRANSLATION (chksum(pcal) = "0" /\\ chksum(tla) = "0")', None),
    ],
)
def test_only_an_edit_of_the_meaning_makes_a_translation_stale(old, new, kind):
    assert staleness(replaced(with_translation(LOOP), (old, new))) is kind


def test_the_order_of_statements_counts_in_a_loop_without_pc():
    text = with_translation(main("a: while (TRUE) { await x = 1; assert x = 1 }"))
    assert staleness(replaced(text, ("await x = 1; assert x = 1", "assert x = 1; await x = 1"))) is Staleness.DIFFERS


def test_the_translation_of_an_early_version_is_current():
    early = r"""\* BEGIN TRANSLATION
VARIABLES x, y, pc
vars == << x, y, pc >>
Init == x = 0 /\ y = 0 /\ pc = "a"
a == /\ pc = "a"
     /\ IF TRUE THEN x' = 1 /\ pc' = "a" ELSE pc' = "Done" /\ UNCHANGED x
     /\ UNCHANGED y
Next == a \/ (pc = "Done" /\ UNCHANGED vars)
Spec == Init /\ [][Next]_vars
Termination == <>(pc = "Done")
\* END TRANSLATION"""
    assert staleness(module(main("a: while (TRUE) { x := 1 }"), rest=early)) is None


@pytest.mark.parametrize(
    ("options", "algorithm", "kind"),
    [
        ("label", main("a: x := 1; x := 2"), None),
        ("version 1.4", main("a: while (TRUE) { x := 1 }"), None),
        ("version 1.4", r"--algorithm A { process (P \in S) { a: while (TRUE) { skip } } }", Staleness.DIFFERS),
        ("labelRoot Step", main("x := 1; x := 2"), Staleness.DIFFERS),
        ("label", main("a: while (TRUE) { x := 1; x := 2; call P(); goto Done }", "procedure P() { p: return }"), None),
        ("noDoneDisjunct", main("a: x := 1"), Staleness.DIFFERS),
    ],
)
def test_an_option_is_inferred_only_if_it_changes_no_verdict(options, algorithm, kind):
    statement = f"PlusCal options ({options})"
    text = with_translation(f"{statement} {algorithm}")
    assert staleness(text) is None
    text = replaced(text, (statement, ""))
    assert staleness(text) is kind
    source = Source("M.tla", text)
    if options == "label":
        with pytest.raises(Refusal, match="needs a label"):
            update_translation(source)
    else:
        assert update_translation(source)[0]
        assert forms(read_module(separate_comments(source, 0), retranslate=True).text.code) == forms(module(algorithm))


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (r"S \X S \X S", r"((S \X S)) \X S"),
        (r"S \X S \X S", r"S \X ((S \X S))"),
        (r"(~(x)) \in S", r"~(x) \in S"),
        (r"(x /\ y) \/ x", r"x /\ y \/ x"),
        (r"UNCHANGED D /\ y", r"y /\ UNCHANGED D"),
        ("pc = [self \\in ProcSet |-> 1]", "pc = [self \\in ProcSet |-> CASE self = 2 -> 1]"),
    ],
)
def test_the_comparison_keeps_the_meaning_of_an_expression(old, new):
    text = with_translation(main(f"a: await {old}"))
    assert staleness(text) is None and staleness(text.replace(old, new, 1)) is not None


@pytest.mark.parametrize(("old", "new"), [("x, y >>", "y, x >>"), ('<>(pc = "Done")', '<>(pc = "Do ne")')])
def test_an_edit_of_vars_or_termination_is_a_difference(old, new):
    assert staleness(with_translation(main("a: skip")).replace(old, new, 1)) is Staleness.DIFFERS


@pytest.mark.parametrize(
    ("header", "kind"),
    [
        ("--fair \\* for Termination\nalgorithm", Staleness.DIFFERS),
        ("--fair (* weakly *) algorithm", Staleness.DIFFERS),
        ("--fair+ algorithm", Staleness.NOT_COMPARED),
        ("--Algorithm", Staleness.NOT_COMPARED),
        ("-algorithm", Staleness.NOT_COMPARED),
        ("-- algorithm", Staleness.NOT_COMPARED),
        ("\\* --algorithm", Staleness.DIFFERS),
        ("--algorithm below is new. *) (* --algorithm", Staleness.DIFFERS),
    ],
)
def test_an_unusual_header_hides_no_stale_translation(header, kind):
    text = replaced(with_translation(main("a: x := 1")), ("--algorithm", header), ("x := 1", "x := 7"))
    assert staleness(text) is kind


@pytest.mark.parametrize(
    ("header", "kind"),
    [
        ("--algorithm (* v2 *) A", Staleness.DIFFERS),
        ("--fair (* -- *) algorithm \\* v2\n A (* new *)", Staleness.DIFFERS),
        ("--algorithm My A", Staleness.NOT_COMPARED),
        ("--algorithm", Staleness.NOT_COMPARED),
        ("--Algorithm A", Staleness.NOT_COMPARED),
        ("algorithm A", Staleness.NOT_COMPARED),
        ("\\* --algorithm A", Staleness.NOT_COMPARED),
    ],
)
def test_a_later_copy_is_not_taken_for_the_algorithm(header, kind):
    old = main("a: x := 1")
    new = replaced(old, ("--algorithm A", header), ("x := 1", "x := 7"))
    assert staleness(replaced(with_translation(old), (old, new), ("====", f"(*\n{old} *)\n===="))) is kind


@pytest.mark.parametrize("prose", ["--fair scheduling is assumed by this algorithm", "--algorithm below is new."])
def test_prose_is_not_an_algorithm(prose):
    assert staleness(module(prose, rest="VARIABLE y\nInit == y = 0")) is None
    assert staleness(replaced(with_translation(LOOP), (LOOP, prose))) is None
    assert staleness(replaced(with_translation(LOOP), (LOOP, f"{prose}\n{LOOP}"))) is None


@pytest.mark.parametrize(
    ("recursion", "is_refused"),
    [("call P(0); b: x := n; return", True), ("call R(); goto a", True), ("call P(0); return", False)],
)
def test_a_tail_call_must_not_lose_the_parameters_of_a_waiting_call(recursion, is_refused):
    procedures = "procedure Q() { q: return } procedure R() { r: call P(0); return }"
    procedures += f"procedure P(n) {{ a: if (n = 0) {{ call Q(); return }} else {{ {recursion} }} }}"
    assert ("would lose the parameters" in forms_or_error(main("m: call P(1)", procedures))) == is_refused


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (r"process (A \in 1..2) variables a = self, b \in 1..a; { l: skip }", "of another process"),
        (r"process (A \in 1..2) variables a \in 1..2, b \in {[f |-> (a)]}; { l: skip }", "of another process"),
        (r"process (A \in 1..2) variables a = self, c = a + 1, b \in 1..c; { l: skip }", "of another process"),
        (r"process (A \in 1..2) variables a \in 1..2, c = a, b \in 1..c; { l: skip }", "of another process"),
    ],
)
def test_no_process_silently_uses_the_variable_of_another(text, message):
    assert message in forms_or_error(f"--algorithm M {{ variables x = 0; {text} }}")


@pytest.mark.parametrize("earlier", ["c = 2", "c = x", "a = x, c = a + 1", "a = self, c = 1"])
def test_a_choice_can_depend_on_a_variable_with_which_all_processes_start_alike(earlier):
    process = rf"process (A \in 1..2) variables {earlier}, b \in 1..c; {{ l: skip }}"
    text = rf"--algorithm M {{ variables x \in 1..2; {process} }}"
    (change,), _ = update_translation(Source("M.tla", module(text)))
    assert r"b \in [1..2 -> 1..c[CHOOSE self \in 1..2 : TRUE]]" in change.text


def test_an_algorithm_in_unicode_has_the_translation_of_the_one_in_ascii():
    plain = main(
        r"a: x := [y |-> y] || y := <<x>> \o <<>>; b: with (d \in 0..1, e = \E i, j \in {d} : i # j /\ i <= 1) "
        r"{ await ~e \/ \A i, j \in {} : i >= j; x := {d} \cup {} || y := d \notin {1} }"
    )
    symbols = r":= ≔ |-> ↦ || ‖ << ⟨ >> ⟩ \o ∘ \in ∈ .. ‥ \E ∃ \A ∀ # ≠ /\ ∧ \/ ∨ <= ≤ >= ≥ ~ ¬ \cup ∪ \notin ∉"  # noqa: RUF001
    pairs = [*batched(symbols.split(), 2, strict=True)]
    text = with_translation(replaced(plain, *pairs))
    assert forms(replaced(text, *(pair[::-1] for pair in pairs))) == forms(module(plain))


@pytest.mark.parametrize(("statement", "is_used"), [("x := t", True), ("t := 0", True), ("x := 1", False)])
def test_the_use_of_a_variable_of_several_processes_in_a_procedure_is_found(statement, is_used):
    owners = "process (A = 1) variable t = 1; { a: call P() } process (B = 2) variable t = 2; { b: t := 3 }"
    text = module(f"--algorithm M {{ variables x = 0; procedure P() {{ p: {statement}; return }} {owners} }}")
    assert [bool(each.foreign_use) for each in reading(text).names.renamings] == [is_used]


def test_a_branch_of_an_if_can_be_empty():
    text = "--algorithm A variable x; begin a: if x = 0 then {0} elsif x = 1 then x := 2 else {0} end if end algorithm"
    assert forms(module(text.format(""))) == forms(module(text.format("skip")))


def test_a_goto_after_a_call_can_end_an_endless_loop():
    algorithm = main("a: while (TRUE) { call P(); goto Done }", "procedure P() { p: return }")
    assert '"Done"' in forms(module(algorithm))["Next"]


def test_a_global_stack_is_shared_by_all_processes():
    """`pcal` writes `[stack EXCEPT ![self] = …]` here, as if the variable were its own."""
    algorithm = "--algorithm A { variable stack = 0; process (P \\in S) { a: while (TRUE) { stack := 1 - stack } } }"
    assert forms(module(algorithm))["P"] == forms(module("", rest="P(self) == stack' = 1 - stack"))["P"]


@pytest.mark.parametrize("markers", ["", "\\* BEGIN TRANSLATION\n\\* END TRANSLATION\n"])
def test_an_algorithm_after_the_module_is_compared(markers):
    text = replaced(re.sub(r".*TRANSLATION.*", "", with_translation(LOOP)), (LOOP, ""), ("====", f"{markers}===="))
    assert staleness(text) is None and staleness(text + module(main("skip"), "Other")) is None
    assert staleness(text + replaced(LOOP, ("x < 2", "x < 3"))) is Staleness.DIFFERS


def test_a_translation_without_markers_is_compared_and_not_repeated():
    text = re.sub(r".*TRANSLATION.*", "", with_translation(LOOP))
    assert staleness(text) is None
    assert staleness(replaced(text, ("await x < 2", "await x < 3"))) is Staleness.DIFFERS


# --- laws -------------------------------------------------------------------------------------------


@pytest.mark.costly
@pytest.mark.slow
@few
@given(algorithms)
def test_both_syntaxes_have_one_translation(algorithm):
    assert forms_or_error(algorithm.p) == forms_or_error(algorithm.c)


@pytest.mark.costly
@pytest.mark.slow
@few
@given(algorithms, st.integers(0))
def test_a_written_translation_is_current_until_an_initial_value_or_an_assignment_changes(algorithm, choice):
    assume(isinstance(forms_or_error(algorithm.c), dict))
    text = with_translation(algorithm.c)
    assert staleness(text) is None and not update_translation(Source("M.tla", text))[0]
    body = max(text.rfind("process", 0, end := text.index("*)")), text.rfind("\n{\n", 0, end))
    first_statement = re.compile(r"\{\n(?:\w+:\S? )?\w+ := ").match(text, text.index("{\n", body))
    places = [text.index("x = 0,") + 4, *([first_statement.end()] if first_statement else [])]
    place = places[choice % len(places)]
    assert staleness(f"{text[:place]}7 + {text[place:]}") is Staleness.DIFFERS


@st.composite
def bulleted_lists(draw, depth=2):
    """Return the lines of an expression, and the same expression with parentheses in place of alignment."""
    if depth == 0 or draw(st.integers(0, 3)) == 0:
        name = draw(st.sampled_from(["x", "y", "parameter", "v"]))
        return [name], name
    bullet, prefix = draw(st.sampled_from(["/\\", "\\/"])), draw(st.sampled_from(["", "x = ", "parameter = ", "v = "]))
    items = draw(st.lists(bulleted_lists(depth - 1), min_size=2, max_size=3))
    lines = [("   " if row else f"{bullet} ") + line for item, _ in items for row, line in enumerate(item)]
    lines = [(" " * len(prefix) if row else prefix) + line for row, line in enumerate(lines)]
    return lines, f"({prefix}({f' {bullet} '.join(flat for _, flat in items)}))"


@few
@given(bulleted_lists(), bulleted_lists(1))
def test_substitution_keeps_the_meaning_of_bulleted_lists(condition, argument):
    def translated(condition, argument):
        macro = f"macro M(parameter, v) {{ await\n{condition}\n}}"
        process = f"process (P \\in S) variables x = 0, y = 0; {{ a: x := 1; M(y,\n{argument}\n) }}"
        return forms(module(f"--algorithm A {{ {macro} {process} }}"))["a"]

    aligned = "\n".join(condition[0]), "\n".join(line.replace("parameter", "unrelated") for line in argument[0])
    assert translated(*aligned) == translated(condition[1], argument[1].replace("parameter", "unrelated"))


@few
@given(algorithms, st.data())
def test_a_damaged_algorithm_is_translated_or_refused_with_a_place(algorithm, data):
    words = re.findall(r"\s*(?:\w+|\S)", data.draw(st.sampled_from(algorithm)))
    for _ in range(data.draw(st.integers(1, 3))):
        words[data.draw(st.integers(0, len(words) - 1))] = data.draw(st.sampled_from(["", '"', *sorted(set(words))]))
    text = module("".join(words))
    try:
        parse_reading(reading(text))
    except Refusal as error:
        assert error.span.source.name == "M.tla" and 1 <= error.span.line <= text.count("\n")
