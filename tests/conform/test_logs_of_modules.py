"""`quorate conform` with a module of TLA+: the verdict, the reason, and what it refuses."""

import json
import shlex
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.conform.modules.values import describes
from quorate.tla.reference.named_steps import NamedSteps
from quorate.tla.values.forms import Function, ModelValue

from tests.tla.evaluating import write_module

CONFORMS, DEVIATES, INVALID, UNKNOWN = 0, 1, 2, 4

TILL = r"""CONSTANTS Client, Nil, Most
VARIABLES paid, line, served
vars == <<paid, line, served>>
Init == paid = [c \in Client |-> 0] /\ line = <<>> /\ served = Nil
Join(c) == \E n \in 1..3 : line' = Append(line, [who |-> c, n |-> n]) /\ UNCHANGED <<paid, served>>
Call(c) == served = Nil /\ served' = c /\ UNCHANGED <<paid, line>>
IsFirst(c) == line # <<>> /\ Head(line).who = c
Pay(c) == /\ served = c
          /\ IsFirst(c)
          /\ paid' = [paid EXCEPT ![c] = @ + Head(line).n]
          /\ line' = Tail(line) /\ served' = Nil
Next == \E c \in Client : Join(c) \/ Call(c) \/ Pay(c)
Spec == Init /\ [][Next]_vars /\ \A c \in Client : WF_vars(Pay(c))
Short == Len(line) <= Most"""
TILL_CONFIG = "SPECIFICATION Spec CONSTANTS Client = {a, b} Nil = Nil Most = 1 CONSTRAINT Short"


def step(action, changed=None, **args):
    return {"action": action, "args": args, "set": changed or {}}


JOIN, CALL = step("Join", c="a"), step("Call", {"served": "a"})


@pytest.fixture
def conform(capsys, monkeypatch, tmp_path):
    """Check some events, or lines of text. Return the exit code, and the output with single spaces."""
    monkeypatch.chdir(tmp_path)

    def call(events, body=TILL, config=TILL_CONFIG, options="", map_file=None):
        write_module(tmp_path, "M", f"EXTENDS Integers, Sequences, TLC\n{body}")
        Path("M.cfg").write_text(config)
        Path("t.log").write_text("".join(f"{x if isinstance(x, str) else json.dumps(x)}\n" for x in events))
        if map_file:
            Path("map.toml").write_text(map_file)
        code = run(["conform", "M.tla", "t.log", *shlex.split(options), *["--map", "map.toml"] * bool(map_file)])
        return code, " ".join(" ".join(capsys.readouterr()).split())

    return call


@pytest.fixture
def of_x(conform):
    """Check the events of a module whose only variable begins at 0."""
    return lambda body, events, **more: conform(
        events, f"VARIABLE x\nInit == x = 0\n{body}", **{"config": "INIT Init NEXT Next", **more}
    )


def test_strings_are_those_of_the_module(conform):
    body = """VARIABLE mail\nInit == mail = "draft"\nNext == mail' = IF mail = "draft" THEN "sent" ELSE "queued\""""
    events = [step("Next", {"mail": "sent"}), step("Next", {"mail": "queued"})]
    code, printed = conform(events, body, "INIT Init NEXT Next")
    assert code == CONFORMS and "conforms: all 2 events" in printed


def test_a_log_goes_beyond_a_constraint_and_a_later_event_decides_an_earlier_choice(conform):
    code, printed = conform([JOIN] * 5 + [CALL, step("Pay", {"paid[a]": 3})])
    assert code == CONFORMS and "they do not apply: Short" in printed


@pytest.mark.parametrize(
    ("last", "reason"),
    [
        (
            step("Pay", c="b"),
            "Pay(c: b) is blocked (and for 2 other choices) fails: served = c M.tla:10 with served = a",
        ),
        (step("Pay", {"paid[a]": 4}), "the step has paid'[a] = 1, but the trace has 4"),
        (step("Pay", {"paid[b]": 0}), "the step has paid'[a] = 1, but the trace leaves it 0"),
        (step("Pay", {"paid": {"a": 1, "b": 1}}), "the step has paid'[b] = 0, but the trace has 1"),
        (step("Pay", {"paid": {"a": 1}}), """paid' = (a :> 1 @@ b :> 0), but the trace has {"a": 1}"""),
        (step("Pay", {"paid[a]": True}), "but the trace has true"),
        (step("Pay", {"paid[z]": 1}), "paid' has no entry for `z`"),
        (step("Pay", {"served.at": 1}), "served' has no entry for `at`"),
        (step("Join", c="z"), 'the trace has c = "z" the module has here only c = a; c = b'),
        (step("Join", c="a", n=4), "the trace has n = 4 the module has here only n = 1; n = 2; n = 3"),
        ({"is": {"served": "b"}}, "line 3: an event"),
    ],
)
@pytest.mark.slow
def test_a_rejected_event_has_its_line_and_reason(conform, last, reason):
    code, printed = conform([JOIN, CALL, last, JOIN])
    assert code == DEVIATES and "the first 2 of 4 events are accepted, line 3 of t.log is not" in printed
    assert reason in printed and "2 Call(c: a) served: Nil → a" in printed


@pytest.mark.slow
@pytest.mark.parametrize(
    ("events", "code"),
    [
        ([{"is": {"served": "Nil"}}, {"set": {"served": "b"}}], CONFORMS),
        ([JOIN, CALL, {"action": "Pay", "is": {"paid[b]": 0}}], CONFORMS),
        (
            [step("Join", {"line[1]": {"who": "a", "n": 2}}), step("Join", {"line[2].who": "b", "line[2].n": 1})],
            CONFORMS,
        ),
        ([JOIN, step("Join", {"line[2].who": "b"})], DEVIATES),
        ([{"trace": 1, "spec": "M", "complete": ["served"], "ordered": True}, JOIN, CALL], CONFORMS),
        ([{"trace": 1, "complete": ["served"]}, step("Call")], DEVIATES),
        ([{"trace": 1, "complete": ["line"]}, JOIN], DEVIATES),
        ([{**JOIN, "seq": 1, "time": 1.5, "code": "a.go:1", "level": "info"}, {**CALL, "seq": 2}], CONFORMS),
    ],
)
def test_members_have_their_usual_meaning(conform, events, code):
    assert conform(events)[0] == code


@pytest.mark.slow
@pytest.mark.parametrize(
    ("given", "error"),
    [
        *(
            ({"events": [{**JOIN, name: value}]}, f"Q1033]: `{name}`")
            for name, value in {"node": "a", "received": "m", "heard": ["m"], "sent": [], "base": {}, "seq": 2}.items()
        ),
        *(
            ({"events": [{"trace": 1, name: value}]}, f"Q1033]: `{name}`")
            for name, value in {"nodes": {"C": ["a"]}, "messages": True, "constants": {"Most": 1}, "start": {}}.items()
        ),
        ({"events": [{"trace": 1}, JOIN, {"trace": 1, "start": {}}]}, "Q1033]: `start`"),
        ({"events": [{"trace": 1, "spec": "Other"}]}, "Q1005"),
        ({"events": [{"trace": 1, "complete": ["lines"]}]}, "no variable `lines`"),
        ({"events": [step("Pay"), step("IsFirst")]}, "no action `IsFirst`"),
        ({"events": [step("Call", n=1)]}, "`Call` has no parameter or picked value `n`"),
        ({"events": [step("Call", {"server": "a"})]}, "did you mean `served`?"),
        ({"events": [step("Call", {"served": None})]}, "`served` has `null`"),
        ({"events": [step("Call", {"paid": {"a": 0.0, "b": 0}})]}, "`paid` has `0.0`"),
        ({"events": [step("Call", {"line": [], "line[1]": 1})]}, "`line[1]` overlaps"),
        ({"events": [step("Call", {"line[1].n": 1, "line[1]": 1})]}, "`line[1]` overlaps"),
        ({"events": [{"args": {"c": "a"}}]}, "`args` needs an `action`"),
        ({"map_file": "lost_steps = false"}, "`lost_steps` in the map file"),
        ({"map_file": "none.served = 0"}, "`none` in the map file"),
        ({"map_file": "hidden = ['Cal']"}, "no action `Cal`"),
        ({"map_file": "[[lines]]\npattern = '(?P<node>a) joins'\naction = 'Join'"}, "`node` in the map file"),
        ({"options": "M.cfg"}, "must be one file"),
        ({"options": "--window 50"}, "`--window` needs a spec"),
        ({"options": "--format etcd-raft"}, "`--format` needs a spec"),
        ({"options": "--without Short"}, "`--without` has no effect"),
    ],
)
def test_what_has_no_meaning_is_refused_by_name(conform, given, error):
    code, printed = conform(**{"events": [JOIN], **given})
    assert code == INVALID and error in printed


@pytest.mark.slow
def test_options_choose_the_constants_and_the_modules(conform, tmp_path):
    (tmp_path / "lib").mkdir()
    write_module(tmp_path / "lib", "Base", "EXTENDS Integers\nCONSTANT By\nVARIABLE y\nUp(k) == y' = y + k * By")
    Path("other.cfg").write_text("INIT Init NEXT Next CONSTANT N = 2")
    body = "CONSTANT N\nVARIABLE x\nB == INSTANCE Base WITH y <- x, By <- N\nInit == x = 0\nNext == B!Up(1)"
    events, options = [step("B!Up", {"x": 3}, k=1), step("Up", {"x": 6})], "--library lib --config other.cfg"
    assert conform(events, body, "", options)[0] == DEVIATES
    assert conform(events, body, "", f"{options} --set N=3")[0] == CONFORMS


ALGORITHM = r"""(* --algorithm Count {
  variable total = 0;
  process (P \in {1, 2}) variable seen = 0; {
    read: seen := total;
    write: with (more \in 1..2) { total := seen + more };
    check: assert total < 2;
  }
} *)"""


@pytest.mark.slow
def test_the_labels_of_an_algorithm_are_actions(conform):
    def check(*events, **more):
        return conform(events, ALGORITHM, "SPECIFICATION Spec", **more)

    reads = step("read", self=1), step("P", {"pc[2]": "write"}, self=2)
    writes = step("write", {"total": 1}, self=1), step("write", {"total": 1}, self=2, more=1)
    assert check(*reads, *writes, step("check", self=1))[0] == CONFORMS
    assert check(*writes, map_file="hidden = ['read']")[0] == CONFORMS
    assert check(*writes, map_file="hidden = ['read']\nmost_hidden = 1")[0] == DEVIATES
    code, printed = check(reads[0], step("write", more=2), step("check", self=1))
    assert code == DEVIATES and "check(self: 1) is undefined here" in printed and "M.tla:8" in printed


@pytest.mark.slow
def test_a_log_must_fit_an_algorithm_and_its_stale_translation(conform, capsys):
    conform([], ALGORITHM, "SPECIFICATION Spec")
    assert run(["pluscal", "M.tla"]) == 0
    body = Path("M.tla").read_text().replace("seen + more }", "seen - more }").split("\n", 2)[2].rpartition("====")[0]
    events = [step("read", self=1), step("write", {"total": 1})]
    code, printed = conform(events, body, "SPECIFICATION Spec")
    assert code == DEVIATES and "the translation in M.tla differs" in printed
    assert conform(events[:1], body, "SPECIFICATION Spec")[0] == CONFORMS
    assert conform(events, body, "SPECIFICATION Spec", "--retranslate")[0] == DEVIATES


@pytest.mark.slow
def test_a_map_file_reads_a_text_log(conform):
    patterns = r"""ignore = ["Wave"]
values.c = {anna = "a"}
[[lines]]
pattern = '(?P<c>\w+) joins'
action = "Join"
[[lines]]
pattern = 'serving (?P<who>[a-z]+)'
like = "serving"
action = "Call"
set.served = "{who}"
"""
    assert conform(["anna joins", "noise", "serving a"], map_file=patterns)[0] == CONFORMS
    assert conform(["anna joins", "serving a", "serving b"], map_file=patterns)[0] == DEVIATES
    assert conform(["anna joins", "serving a", "serving 7"], map_file=patterns)[0] == UNKNOWN


UP = "Up(k) == x' = x + k\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("body", "allowed", "forbidden"),
    [
        (r"Next == \E k \in 1..3 : k > 1 /\ Up(k)", {"k": 2}, {"k": 1}),
        ("Next == IF x = 0 THEN Up(1) ELSE Up(2)", {"k": 1}, {"k": 2}),
        ("Next == CASE x = 1 -> Up(1) [] OTHER -> Up(2)", {"k": 2}, {"k": 1}),
        (r"Next == (x = 0 => Up(1)) /\ (x = 1 => Up(2))", {"k": 1}, {"k": 2}),
        (r"Next == \A k \in {1} : LET Go == Up(k) IN Go", {"k": 1}, {"k": 2}),
        (r"Next == x' \in 1..2 /\ x' # 1 /\ (Up(1) \/ Up(2))", {"k": 2}, {"k": 1}),
        (r"Next == <<Up(0) \/ Up(1)>>_x", {"k": 1}, {"k": 0}),
        ("Next == [Up(1)]_x", {"k": 1}, {"k": 0}),
        ("Guarded(A) == x = 0 /\\ A\nNext == Guarded(Up(1))", {"k": 1}, {"k": 2}),
        ("Any(A(_)) == \\E n \\in 1..2 : A(n)\nNext == Any(Up)", {"k": 2}, {"k": 3}),
        ("Any(A(_)) == \\E n \\in 1..2 : A(n)\nNext == Any(LAMBDA n : Up(2 * n))", {"k": 4}, {"k": 1}),
        ("RECURSIVE To(_)\nTo(n) == n > 0 /\\ (Up(n) \\/ To(n - 1))\nNext == To(3)", {"k": 1}, {"k": 0}),
        (r"Next == \E k \in 0..1 : Assert(k > 0, 0) /\ Up(k)", {"k": 1}, {"k": 0}),
    ],
)
def test_an_action_is_found_wherever_a_step_passes_it(of_x, body, allowed, forbidden):
    assert of_x(UP + body, [step("Up", {"x": allowed["k"]}, **allowed)])[0] == CONFORMS
    assert of_x(UP + body, [step("Up", **forbidden)])[0] == DEVIATES


@pytest.mark.slow
@pytest.mark.parametrize(
    ("body", "more", "reason"),
    [
        (r"Next == x' = 1 \/ x' = 2 \div x", {}, "a step cannot be evaluated at M.tla:5"),
        (r"Next == \E k \in Nat : x' = k", {}, "a step cannot be evaluated"),
        (r"Next == x' = RandomElement({1, 2, 3, 4, 5, 6, 7, 8, 9})", {}, "unknown"),
        (r"Next == x' = 1 \/ x = 0", {}, "`Next` gives `x` no value"),
        (
            """Next == x' = IF (CHOOSE s \\in {"a", "b"} : TRUE) = "a" THEN 1 ELSE 2""",
            {},
            "another result of the choice",
        ),
        ("Up == x' = x - 1\nNext == Up", {"map_file": "hidden = ['Up']", "options": "--max-states 20"}, "most_hidden"),
        ("Next == x' = 2\nSpec == Init /\\ [][Next]_x /\\ [](x < 2)", {"config": "SPECIFICATION Spec"}, "may forbid"),
        ("Next == x' = 1\nSpec == Init /\\ [][Next]_<<>>", {"config": "SPECIFICATION Spec"}, "which is then free"),
    ],
)
def test_a_doubt_gives_no_verdict(of_x, body, more, reason):
    code, printed = of_x(body, [step("Next", {"x": 2})], **more)
    assert code == UNKNOWN and reason in printed


PICK = r"(\E v \in 1..2 : x' = v)"
RECORD = "Next == x' = [a |-> [p |-> 1, q |-> 2]]"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("body", "v", "code"),
    [
        (rf"Next == (\E v \in 1..9 : v > x) /\ {PICK}", 7, INVALID),
        (f"Room == \\E v \\in 1..9 : v > x\nNext == {PICK} /\\ Room", 7, INVALID),
        (rf"Next == (LET v == 7 IN v > x) /\ {PICK}", 7, INVALID),
        (
            "Any(A(_)) == \\E v \\in 1..9 : A(v)\nNext == Any(LAMBDA k : k > x) /\\ Any(LAMBDA k : x' = 1 /\\ k = 1)",
            7,
            INVALID,
        ),
        (rf"Next == (\E v \in 1..9 : v > x) /\ ({PICK} \cdot (x' = x))", 7, INVALID),
        (rf"Next == ~(\E v \in 1..9 : v < x) /\ {PICK}", 7, DEVIATES),
        (r"Next == (\E v \in 1..9 : v > x) /\ x' = 1", 7, CONFORMS),
        (rf"Next == {PICK} \/ LET v == x + 7 IN x' = v", 7, CONFORMS),
        (rf"Next == {PICK} \/ LET v == x + 7 IN x' = v", 8, DEVIATES),
        (r"Next == LET u == 1 \div x  v == 7 IN x' = v", 7, CONFORMS),
        (rf"Next == {PICK} \/ ((\E v \in {{7}} : x' = v) \cdot (x' = x))", 7, UNKNOWN),
    ],
)
def test_an_argument_is_the_value_that_the_step_picks(of_x, body, v, code):
    assert of_x(body, [step("Next", v=v)])[0] == code


@pytest.mark.slow
@pytest.mark.parametrize(
    ("guard", "code"),
    [
        (r"Assert(x > 0, 0) \/ x = 0", CONFORMS),
        (r"\E v \in 1..2 : Assert(v = 2, 0)", CONFORMS),
        (r"\A u \in 1..40 : \E v \in 1..3 : Assert(v > 1, 0)", CONFORMS),
        (r"\E v \in 1..2 : Assert(v = 3, 0)", DEVIATES),
        (r"IF x = 0 THEN Assert(x = 1 \/ x = 2, 0) ELSE TRUE", DEVIATES),
        (r"TRUE = \E v \in 1..2 : Assert(v = 2, 0)", UNKNOWN),
    ],
)
def test_a_false_assertion_ends_only_its_branch(of_x, guard, code):
    for body in (rf"Next == ({guard}) /\ x' = 1", f"Guard == {guard}\nNext == x' = 1 /\\ Guard"):
        assert of_x(body, [step("Next")])[0] == code


@pytest.mark.slow
@pytest.mark.parametrize(
    ("other", "code"),
    [
        (r"Up(1) \cdot Up(0)", UNKNOWN),
        (r"x' = 1 /\ IF Up(1) THEN TRUE ELSE FALSE", UNKNOWN),
        (r"x' = 1 /\ ~~Up(1)", UNKNOWN),
        (r"LET F[k \in 1..2] == Up(k) IN F[1]", UNKNOWN),
        (r"LET If(A, B) == B /\ A = TRUE IN If(Up(1), x' = 1)", UNKNOWN),
        (r"LET If(k, A) == x = k /\ A IN If(0, Up(2))", DEVIATES),
        (r"x' = 3 /\ ENABLED Up(1)", DEVIATES),
    ],
)
def test_an_action_within_an_expression_is_a_doubt(of_x, other, code):
    assert of_x(rf"{UP}Next == Up(5) \/ ({other})", [step("Up", k=1)])[0] == code


@pytest.mark.slow
def test_the_first_true_arm_of_a_case_counts(of_x):
    body = "Next == CASE x < 1 -> x' = 1 [] x < 2 -> x' = 2"
    assert [of_x(body, [step("Next", {"x": x})])[0] for x in (1, 2)] == [CONFORMS, DEVIATES]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("changed", "map_file", "code"),
    [
        ({'x["a"].p': 1, "x.a[q]": 2}, None, CONFORMS),
        ({'x["a"]': {"p": 1, "q": 2}, "x.a.q": 2}, None, CONFORMS),
        ({'x["a"].p': 1, "x.a.q": 3}, None, DEVIATES),
        ({'x["a"].p': 1, "x.a.p": 1}, None, DEVIATES),
        ({"x.a.p": "one", "x.a.q": 2}, "values.x.one = 1", CONFORMS),
        ({"x.a": {"p": "one", "q": 2}}, "values.p.one = 1", CONFORMS),
        ({"x.a.p": "one", "x.a.q": 2}, "values.p.one = 1", INVALID),
        ({"x.a": {"p": "one", "q": 2}}, "values.x.one = 1", INVALID),
        ({"x.a": {"p": 1, "q": 9}}, "unlogged = ['q']", UNKNOWN),
        ({"x.a.p": 1, "x.a.q": 9}, "unlogged = ['q']", UNKNOWN),
        ({"x.a.p": 1, "x.a.q": 9}, "unlogged = ['r']", DEVIATES),
    ],
)
def test_parts_of_a_variable_in_other_words(of_x, changed, map_file, code):
    assert of_x(RECORD, [step("Next", changed)], map_file=map_file)[0] == code


@pytest.mark.slow
def test_an_unlogged_argument_is_a_doubt(of_x):
    code, printed = of_x(f"{UP}Next == Up(1)", [step("Up", k=2)], map_file="unlogged = ['k']")
    assert code == UNKNOWN and "applies only to whole variables" in printed


@pytest.mark.slow
def test_the_limit_counts_the_states_that_fit(of_x):
    body = "Next == IF x = 0 THEN x' \\in 1..300 ELSE x' = -x"
    for last, most, code in [(-300, 300, CONFORMS), (-301, 300, DEVIATES), (-300, 299, UNKNOWN), (-1, 9, CONFORMS)]:
        assert of_x(body, [step("Next"), step("Next", {"x": last})], options=f"--max-states {most}")[0] == code


@pytest.mark.slow
def test_a_number_and_a_boolean_are_different_states(of_x):
    for value in (1, True):
        assert of_x("Next == x' = 1 \\/ x' = TRUE\n", [step("Next"), {"is": {"x": value}}])[0] == CONFORMS


@pytest.mark.slow
def test_reports_for_programs_have_the_rejected_event(conform):
    assert (
        conform([JOIN, step("Pay")], options="--json=a.json --junit a.xml --sarif a.sarif --html a.html")[0] == DEVIATES
    )
    document = json.loads(Path("a.json").read_text())
    assert (document["answer"], document["accepted"], document["fault"]["line"]) == ("no", 1, 2)
    assert all("line 2 of t.log" in Path(f"a.{kind}").read_text() for kind in ("xml", "sarif", "html"))


A, B = ModelValue("a"), ModelValue("b")


@pytest.mark.parametrize(
    ("value", "right", "wrong"),
    [
        (1, [1], [True, "1"]),
        (False, [False], [0, "FALSE"]),
        (frozenset({A, B}), [["b", "a"]], [["a"], ["a", "a"], ["a", "b", "c"], {"a": True}]),
        (frozenset({(1, 2), (2, 1)}), [[[2, 1], [1, 2]]], [[[1, 2], [1, 2]]]),
        ((), [[], {}], ["", [1]]),
        ((A, B), [["a", "b"], {"2": "b", "1": "a"}], [["b", "a"], {"1": "a"}]),
        (Function({0: A}), [{"0": "a"}, [{"key": 0, "value": "a"}]], [["a"], {"0": "a", "1": "a"}]),
        (Function({(A, 1): 2}), [{"a,1": 2}, {"<<a, 1>>": 2}, [{"key": ["a", 1], "value": 2}]], [{"a": 2}]),
        (Function({frozenset({A, B}): 2}), [{"{b, a}": 2}], [{"{a}": 2}, {"{a, b": 2}]),
        (Function({Function({"at": Function({A: -1})}): 2}), [{"[at |-> (a :> -1)]": 2}], [{"[at |-> (a :> 1)]": 2}]),
        (Function({"a": 1}), [{"a": 1}], [{" a ": 1}, {'"a" ': 1}]),
        (Function({"": 1, A: 2}), [{"": 1, "a": 2}], [{'"': 1, "a": 2}, {"": 1, "a ": 2}]),
        (Function({"1": 1, "x y": 2, "": 3}), [{"1": 1, '"x y"': 2, "": 3}], [{"01": 1, "x y": 2, "": 3}]),
        (frozenset({Function({frozenset({A}): 2})}), [[[{"key": ["a"], "value": 2}]]], [[[]]]),
    ],
)
def test_json_describes_a_value(value, right, wrong):
    assert [each for each in (*right, *wrong) if describes(each, value)] == right


PUT = "Put(k, v) == x' = <<k, v>>\n"
WIDE = {
    "call": r"Next == \E k \in {1, 2}, v \in 0..N : Put(k, v)",
    "swapped": r"Next == \E v \in 0..N : \E k \in 0..N : Put(v, k)",
    "wrapper": "Outer(a, b) == Put(b, a)\n" + r"Next == \E a, b \in 0..N : Outer(a, b)",
    "local": r"Next == \E v \in 0..N : LET Go(k) == Put(k, v) IN Go(1) \/ Go(2)",
    "guard": r"Next == \E v \in {n \in 0..N : n # 3} : v > 0 /\ Put(1, v)",
    "pick": r"Next == \E k \in 0..N : \E v \in 0..N : x' = <<k, v>>",
}


@pytest.mark.parametrize("form", WIDE)
def test_the_work_for_logged_arguments_does_not_depend_on_their_domain(of_x, monkeypatch, form):
    walk, counts = NamedSteps._walk, []

    def count(*arguments):
        counts[-1] += 1
        return walk(*arguments)

    monkeypatch.setattr(NamedSteps, "_walk", count)
    action = "Next" if form == "pick" else "Put"
    for size in (10, 100):
        counts.append(0)
        body = f"N == {size}\n{PUT}{WIDE[form]}"
        assert of_x(body, [step(action, {"x": [1, 7]}, k=1, v=7)])[0] == CONFORMS
    assert counts[0] == counts[1]
    for outside in (101, -1, True, "7"):
        code, printed = of_x(body, [step(action, k=1, v=outside)])
        assert code == DEVIATES and "the module has here only" in printed


@pytest.mark.slow
def test_a_false_guard_is_shown_for_a_late_value_of_a_wide_argument(of_x):
    body = "Put(v) == x = 7 /\\ x' = v\nNext == \\E v \\in 0..5000 : Put(v)"
    code, printed = of_x(body, [step("Put", v=4000)])
    assert code == DEVIATES and "fails: x = 7" in printed


@pytest.mark.parametrize(
    ("relation", "logged"),
    [
        (r"\E v \in 0..9 : Put(1, v + 1)", 10),
        (r"\E v \in 0..9 : Put(1, v) \/ (v = 0 /\ Put(1, 20))", 20),
        (r"\E a, b \in 0..9 : a = 1 /\ b = 5 /\ (Put(b, a) \/ Put(a, b))", 5),
        (r"\E <<a, b>> \in {<<1, 5>>} : Put(a, b)", 5),
        (r"\E v \in {2, 3} : (Put(v, v) \/ v = 3) /\ Put(1, 5)", 5),
        (r"\E v \in [a : 1..80, b : BOOLEAN] : Put(1, v)", {"a": 70, "b": True}),
        (r"\E v \in {<<4>>, <<5>>} : Put(1, v)", [{"key": 1, "value": 5}]),
        (r"\E v \in SUBSET {1, 2} : Put(1, v)", [2, 1, 2]),
    ],
    ids=["computed", "fixed", "either", "pattern", "later", "record", "pairs", "set"],
)
def test_no_value_is_skipped_that_can_give_the_logged_argument(of_x, relation, logged):
    assert of_x(f"{PUT}Next == {relation}", [step("Put", k=1, v=logged)])[0] == CONFORMS


def test_an_error_in_a_guard_for_another_value_leaves_a_later_rejection_unknown(of_x):
    body = "Set(v) == x' = v\nStop == FALSE /\\ x' = x\n" + r"Next == Stop \/ \E v \in 0..3 : 6 \div v > 0 /\ Set(v)"
    assert of_x(body, [step("Set", v=2)])[0] == CONFORMS
    code, printed = of_x(body, [step("Set", v=2), step("Stop")])
    assert code == UNKNOWN and "divides by zero" in printed
