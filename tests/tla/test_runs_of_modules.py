"""The commands that show runs and states of a module, in the words of its author."""

import io
import json
import re
import shlex
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.cli.commands.explore import _run_interactive
from quorate.report.arrivals import arrival_marks
from quorate.report.html.diagram import NOWHERE, message_paths, step_lanes
from quorate.report.html.page import page
from quorate.report.processes import infer_processes

from tests.edits import replaced
from tests.tla.importing import direct_verdict_of, remove_compiler, written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

LEASE = r"""CONSTANTS Client, Boss
VARIABLES holds, msgs, turn
Init == holds = [c \in Client |-> FALSE] /\ msgs = {} /\ turn = 0
Send(kind, c) == msgs' = msgs \cup {[type |-> kind, from |-> Boss, to |-> c]} /\ turn' = turn + 1 /\ UNCHANGED holds
Grant(c) == turn = 0 /\ Send("Grant", c)
Revoke == \E m \in msgs : turn = 1 /\ Send("Revoke", m.to)
Hear(c) == \E m \in msgs :
    /\ m.to = c
    /\ IF m.type = "Grant" THEN holds' = [holds EXCEPT ![c] = TRUE] ELSE holds' = [holds EXCEPT ![c] = FALSE]
    /\ \/ msgs' = msgs \ {m}
       \/ turn > 2 /\ msgs' = {}
    /\ UNCHANGED turn
Next == Revoke \/ \E c \in Client : Grant(c) \/ Hear(c)
Holders == {c \in Client : holds[c]}
Revoked == turn = 2 /\ msgs = {} => Holders = {}
Shown == [turn |-> turn, holders |-> Holders, next |-> turn']
Symmetry == Permutations(Client)
-- CONSTANTS Client = {ann, bob} Boss = Boss
"""


@pytest.fixture
def quorate(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)

    def command(line, config="INVARIANT Revoked", typed="", module=LEASE):
        written(Path(), f"{module}-- {config}\n")
        monkeypatch.setattr("sys.stdin", io.StringIO(typed))
        verb, *words = shlex.split(line)
        return run([verb, "Main.tla", *words]), *capsys.readouterr()

    return command


def trace_of(out):
    return next(each["trace"] for each in json.loads(out)["verdicts"][0]["properties"] if each["trace"])


def test_a_watch_has_the_definitions_and_the_model_values(quorate):
    _, out, _ = quorate("""check --json --watch 'Cardinality(Holders \\cap {ann, bob})' --watch "turn' - turn" """)
    assert [each["values"] for each in trace_of(out)["watched"]] == [[0, 0, 0, 0, 1], [1, 1, 0, 0, 0]]


@pytest.mark.parametrize(
    ("invariant", "result"),
    [
        ("Revoked", "violated: Revoked after 4 steps"),
        ("~holds[ann]", "violated: Invariant1 after 2 steps"),
        ("~holds[bob]", "violated: Invariant1 after 2 steps"),
        ("LET most == 2 IN\n turn <= most", "holds"),
    ],
)
def test_an_invariant_is_in_tla(invariant, result, quorate):
    assert result in quorate(f"check --invariant '{invariant}'", "SYMMETRY Symmetry")[1]


@pytest.mark.parametrize(
    "text", ["holds[eve]", "turn +", "TRUE Other == 1", "TRUE ====", "LET f == g IN f", "true # turn", "turn == 2", ""]
)
@pytest.mark.parametrize("option", ["--watch", "--invariant"])
def test_a_wrong_expression_is_an_error_in_its_option(option, text, quorate):
    code, _, err = quorate(f"check {option} '{text}'")
    assert code == 2 and f"--> {option}:1:" in err


def test_an_alias_chooses_what_a_run_shows(quorate):
    code, out, _ = quorate("check", "INVARIANT Revoked ALIAS Shown")
    steps = out.partition("fails:")[0]
    assert code == 1 and "turn: 0 → 1" in steps and "watch holders: {" in steps and "holds[" not in steps
    assert "holds[" in quorate("check --full", "INVARIANT Revoked ALIAS Shown")[1].partition("fails:")[0]
    assert quorate("check", "INVARIANT Revoked ALIAS Missing")[0] == 1


def test_all_states_are_dumped_and_drawn(quorate):
    _, out, err = quorate("check --continue --dump - --dot graph.dot", "INVARIANT Revoked SYMMETRY Symmetry")
    states = [*map(json.loads, out.splitlines())]
    assert len({*out.splitlines()}) == len(states) == 14 and "all that this instance reaches" in err
    assert states[0] == {"holds": {"map": [["ann", False], ["bob", False]]}, "msgs": {"set": []}, "turn": 0}
    assert len(re.findall(r"(?m)^  s\d+ \[", graph := Path("graph.dot").read_text())) == 14 and "Revoked" in graph


def test_coverage_names_the_branch_that_no_step_takes(quorate):
    coverage = json.loads(quorate("check --coverage --continue --json")[1])["verdicts"][0]["coverage"]
    assert [(each["kind"], each["taken"]) for each in coverage["branches"]] == [
        ("then", True), ("else", True), ("disjunct", True), ("disjunct", False)
    ]  # fmt: skip
    assert {each["name"]: each["values"] for each in coverage["spread"]["variables"]} == {
        "holds": 3,
        "msgs": 7,
        "turn": 3,
    }


def test_a_simulation_finds_a_violation_and_proves_nothing(quorate):
    assert "violated: Revoked after 4 steps" in quorate("simulate --seed 1")[1]
    code, out, _ = quorate("simulate --seed 1 --length 3 --json")
    assert (code, json.loads(out)["verdicts"][0]["assurance"]) == (0, "sampled")
    assert "Deadlock" in quorate("simulate --seed 1 -q", "CHECK_DEADLOCK TRUE")[1]


def test_explore_takes_steps_and_evaluates_tla(quorate):
    typed = "why Revoke\nGrant(bob)\nwhy Grant(ann)\nHolders\nuntil ~Revoked\ncheck\nsave run.json\nuntil turn = 5\n"
    code, out, _ = quorate("explore", typed=typed)
    assert code == 0 and "fails:   turn = 0" in out and "with turn = 1" in out and "Revoked is false" in out
    assert "not reachable from here" in out
    _, out, _ = quorate("explore --from run.json", typed="Holders\nback 4\nreload\nsteps\n")
    assert "state 4: all steps were repeated\n  {bob}" in out and "2  Grant(c: bob)" in out


def test_lint_reads_a_module_with_or_without_a_configuration(quorate):
    assert "invariant Revoked" in quorate("lint --outline")[1]
    assert quorate("lint", "INVARIANT Revokd")[0] == 2
    Path("Main.cfg").unlink()
    assert run(["lint", "Main.tla"]) == 0


@pytest.mark.parametrize(
    ("flag", "form"), [("-deadlock", "--no-deadlock"), ("-workers 4", "--jobs"), ("-Xmx4g", "--memory")]
)
def test_a_flag_of_tlc_gets_its_form(flag, form, quorate):
    code, _, err = quorate(f"check {flag}")
    assert code == 2 and "is a flag of TLC" in err and form in err


# --- lanes ------------------------------------------------------------------------------------------

QUEUE = r"""VARIABLES pc, inbox, got
Init == pc = [p \in 0..1 |-> IF p = 0 THEN "Read" ELSE "Write"] /\ inbox = <<>> /\ got = 0
Write(self) == pc[self] = "Write" /\ pc' = [pc EXCEPT ![self] = "Done"] /\ inbox' = Append(inbox, 7) /\ UNCHANGED got
Read == inbox # <<>> /\ got' = Head(inbox) /\ inbox' = Tail(inbox) /\ UNCHANGED pc
Next == Read \/ Write(1)
Inv == got = 0
-- INVARIANT Inv"""
SWAP = r"""VARIABLE cell
Init == cell = <<1, 2>>
Swap(i) == cell' = [cell EXCEPT ![i] = cell[3 - i], ![3 - i] = @ + 2]
Next == \E i \in 1..2 : Swap(i)
Inv == cell = <<1, 2>>
-- INVARIANT Inv"""


def drawn(tmp_path, text):
    verdict = direct_verdict_of(written(tmp_path, text))
    return infer_processes(verdict.violations[0].trace), page([verdict])


def test_the_ends_of_messages_are_the_lanes(tmp_path):
    trace, html = drawn(tmp_path, LEASE + "-- INVARIANT Revoked")
    client = trace.steps[-1].node
    assert [each.node for each in trace.steps] == ["Boss", "Boss", client, client]
    assert [each.received and each.received.name for each in trace.steps] == [None, None, "Revoke", "Grant"]
    assert (
        arrival_marks(trace) == {4: "late: sent in step 1, overtaken by Revoke in step 3"}
        and arrival_marks(trace)[4] in html
    )


def test_a_process_of_pluscal_without_a_parameter_has_its_lane(tmp_path):
    trace, html = drawn(tmp_path, QUEUE)
    assert [each.node for each in trace.steps] == ["1", "0"] and "received by 0 in step 2" in html


@pytest.mark.parametrize("text", [SWAP, "VARIABLE x\nInit == x = 0\nNext == x' = 1\nInv == x = 0\n-- INVARIANT Inv"])
def test_a_run_without_evident_processes_has_no_lanes(text, tmp_path):
    trace, html = drawn(tmp_path, text)
    assert trace is None and 'class="lane"' not in html and "How to read the diagram" not in html


def arrows(trace):
    return [(x.sent, x.source, x.ended, x.target) for x in message_paths(trace, step_lanes(trace)) if x.sent < x.ended]


VOTES = r"""CONSTANT Voter
VARIABLES phase, msgs, seen
Init == phase = [v \in Voter |-> 0] /\ msgs = {} /\ seen = {}
Yes(v) == [type |-> "Yes", by |-> v]
Vote(v) == phase[v] = 0 /\ phase' = [phase EXCEPT ![v] = 1] /\ msgs' = msgs \cup {Yes(v)} /\ UNCHANGED seen
Decide == GUARD /\ msgs' = msgs \cup {[type |-> "Go"]} /\ UNCHANGED <<phase, seen>>
Learn(v) == [type |-> "Go"] \in msgs /\ phase' = [phase EXCEPT ![v] = 2] /\ UNCHANGED <<msgs, seen>>
Next == Decide \/ \E v \in Voter : Vote(v) \/ Learn(v)
Inv == \A v \in Voter : phase[v] < 2
-- CONSTANT Voter = {ann, bob} INVARIANT Inv"""


@pytest.mark.parametrize(
    ("guard", "read"),
    [
        (r"\A v \in Voter : Yes(v) \in msgs", [1, 2]),
        (r'\A v \in Voter : \E m \in {x \in msgs : x.type = "Yes"} : m.by = v', [1, 2]),
        (r"msgs = {Yes(v) : v \in Voter}", []),
        (r"\A v \in Voter : phase[v] = 1 /\ Yes(v) \notin seen", []),
    ],
)
def test_an_arrow_ends_at_each_step_that_finds_a_message_in_a_set(guard, read, tmp_path):
    trace, html = drawn(tmp_path, VOTES.replace("GUARD", guard))
    lanes = step_lanes(trace)
    assert sorted(arrows(trace)) == [*((n, lanes[n - 1], 3, NOWHERE) for n in read), (3, NOWHERE, 4, lanes[3])]
    assert "reads Go" in html and html.count("reads Yes") == len(read)


def test_a_step_that_two_actions_explain_reads_no_message(tmp_path):
    either = r"""Set(v) == phase' = [phase EXCEPT ![v] = 2] /\ UNCHANGED <<msgs, seen>>
Hear(v) == Yes(v) \in msgs /\ Set(v)
Guess(v) == phase[v] = 1 /\ Set(v)
Next == \E v \in Voter : Vote(v) \/ Hear(v) \/ Guess(v)
Other =="""
    trace, _ = drawn(tmp_path, replaced(VOTES, ("GUARD", "FALSE"), ("Next ==", either)))
    assert len(trace.steps) == 2 and arrows(trace) == []


LINKS = r"""VARIABLES asked, network, inside
Init == asked = <<0, 0>> /\ network = [p \in 1..2 |-> <<<<>>, <<>>>>] /\ inside = {}
Ask(p) == p = 1 /\ asked[p] = 0 /\ asked' = [asked EXCEPT ![p] = 1] /\ UNCHANGED inside
    /\ network' = [network EXCEPT ![p][2] = Append(@, [type |-> "ask"])]
Answer(p, q) == network[q][p] # <<>> /\ asked' = [asked EXCEPT ![p] = 2] /\ UNCHANGED inside
    /\ network' = [network EXCEPT ![q][p] = Tail(@), ![p][q] = Append(@, [type |-> "ok"])]
Enter(p) == p = 1 /\ asked[p] = 2 /\ inside' = {p} /\ UNCHANGED <<asked, network>>
Next == \E p \in 1..2 : Ask(p) \/ Enter(p) \/ Answer(p, 3 - p)
Inv == inside = {}
-- INVARIANT Inv"""


def test_a_queue_for_each_link_gives_lanes_and_arrows(tmp_path):
    trace, _ = drawn(tmp_path, LINKS)
    assert step_lanes(trace) == ("1", "2", "1", "1") and arrows(trace) == [(1, "1", 2, "2"), (2, "2", 3, "1")]


@pytest.mark.parametrize(
    ("invariant", "circled"),
    [("got # 1", []), (r"\A n \in 0..1 : got = 0 \/ got # n", []), (r'\A p \in 0..1 : pc[p] # "Done"', ["p"])],
)
def test_a_number_is_circled_only_if_it_is_used_as_a_process(invariant, circled, tmp_path):
    _, html = drawn(tmp_path, replaced(QUEUE, ("Inv == got = 0", f"Inv == {invariant}"), ("inbox, 7", "inbox, 1")))
    assert re.findall(r'class="note".*>(.*)</text>', html) == circled


NAMESAKES = r"""VARIABLES _x, x
Init == _x = 0 /\ x = 0
Limit == x < 5
Next == LET Ok == Limit IN Ok /\ x' = (x + 1) % 3 /\ _x' = _x
Ok_ == x < 2
Fair == WF_x(Next)
Spec == Init /\ [][Next]_<<x, _x>> /\ Fair
Back == []<>(x = 1)
"""


@pytest.mark.parametrize("lacks_compiler", [False, True])
def test_an_expression_has_the_names_of_the_module(quorate, lacks_compiler, monkeypatch):
    if lacks_compiler:
        remove_compiler(monkeypatch)
    assert quorate("check --invariant Ok_ --watch 'x = 1'", "SPECIFICATION Spec", module=NAMESAKES)[0] == 1


def test_a_property_that_is_left_out_stays_a_part_of_the_specification(quorate):
    assert quorate("check --without Fair", "SPECIFICATION Spec PROPERTY Fair Back", module=NAMESAKES)[0] == 0


LEAPS = r"""VARIABLE x
Init == x = 0
Next == x < 9 /\ (x' = x + 1 \/ x' = x + 3)
Short == x' - x < 2
Low == x < 2
Rises(i) == [][x' > x + i]_x
Always(P) == []P
"""


@pytest.mark.parametrize(
    "mixed",
    [
        r"[]Low /\ [][x' > x]_x",
        r"x = 0 /\ Rises(0) /\ Always(Low)",
        r"\A i \in {0} : [](x + i < 2) /\ Rises(i)",
        r"[](ENABLED <<Low /\ Next>>_x) /\ [](~<<x' < x>>_x)",
    ],
)
def test_explore_does_not_blame_the_steps_of_a_property_for_its_invariant(quorate, mixed):
    _, out, _ = quorate("explore", "PROPERTY Mix", "1\n1\n1\ncheck\n", f"{LEAPS}Mix == {mixed}\n")
    assert "Mix_invariant is false" in out and "Mix_step" not in out and "1 of 2 properties hold" in out


@pytest.mark.parametrize(
    ("mixed", "label"),
    [
        (r"[](x # 1) /\ [][x' # 1]_x", "false"),
        (r"[](6 \div (1 - x) > 0) /\ [][x' # 1]_x", "false"),
        (r"[](x # 1) /\ [][6 \div (1 - x') > 0]_x", "undefined"),
    ],
)
def test_explore_gives_each_part_of_a_property_its_own_value(quorate, mixed, label):
    assert f"Mix_step is {label}" in quorate("explore", "PROPERTY Mix", "1\ncheck\n", f"{LEAPS}Mix == {mixed}\n")[1]


@pytest.mark.parametrize(
    ("config", "condition", "end"),
    [
        ("", "x = 4", "2 Next x: [13] → 4"),
        ("ACTION_CONSTRAINT Short", "x = 4", "4 Next x: 3 → 4"),
        ("ACTION_CONSTRAINT Short", "~ENABLED Next", "9 Next x: 8 → 9"),
        ("ACTION_CONSTRAINT Short", "x = 10", "not reachable from here.* false in all 10 states.*Short"),
        ("ACTION_CONSTRAINT Short", "Low", "already true.*"),
        ("CONSTRAINT Low", "x = 3", "not reachable from here.* false in all 2 states.*Low"),
        ("", "FALSE", "not reachable from here.* false in all 12 states.*"),
    ],
)
def test_until_takes_no_step_that_a_constraint_cuts(quorate, config, condition, end):
    _, out, _ = quorate("explore", config, f"until {condition}\n", LEAPS)
    assert re.search(f"{end}$", " ".join(out.split()))


@pytest.mark.parametrize("config", ["ACTION_CONSTRAINT Divides", "CONSTRAINT Divided"])
def test_until_calls_nothing_unreachable_after_an_undefined_operation(quorate, config):
    module = LEAPS + "Divides == 9 \\div (1 - x') > 0\nDivided == 9 \\div (1 - x) > 0\n"
    _, out, _ = quorate("explore", config, "until x = 99\n", module)
    assert re.search("not found, but may be reachable.*undefined operation", " ".join(out.split()))


@pytest.mark.parametrize(
    "refused", ['TLCGet("level") > 1', "Deep", "Down(2)", "ENABLED (Deep /\\ Next)", "Wide(2)", "I!Twice"]
)
def test_a_refused_condition_of_until_leaves_the_session_intact(quorate, monkeypatch, refused):
    lines = [f"until x > 0 /\\ {refused}"] * 2 + ["until x = 3 /\\ ENABLED Next"]
    monkeypatch.setattr("quorate.cli.commands.explore._prompt_lines", lambda _: lines)
    monkeypatch.setattr("quorate.cli.commands.explore._run_script", _run_interactive)  # it continues after an error
    inner = "EXTENDS Integers\nVARIABLE y\nUp == y' = y + 1\nTwice == ENABLED (Up \\cdot Up)"
    Path("Inner.tla").write_text(f"---- MODULE Inner ----\n{inner}\n====\n")
    module = f"""{LEAPS}INSTANCE TLC
I == INSTANCE Inner WITH y <- x + 1
Deep == TLCGet("level") > 1
RECURSIVE Down(_), Wide(_)
Down(n) == IF n = 0 THEN Deep ELSE Down(n - 1)
Wide(n) == IF n = 0 THEN TLCGet("diameter") > x ELSE Wide(n - 1)
"""
    _, out, err = quorate("explore", "", module=module)
    assert err.count("error[Q1103]") == 2
    assert out.split() == ["1", "Next", "x:", "0", "→", "3"]


@pytest.mark.parametrize(
    ("step", "invariant", "config"),
    [
        ("IF Deep THEN 9 ELSE 1 - x", "x # 9", ""),
        ("1 - x", "~Deep", ""),
        ("1 - x", "TRUE", "PROPERTY Early"),
        ("1 - x", "TRUE", "CONSTRAINT Late"),
    ],
)
def test_a_search_that_merges_levels_is_tested_like_a_view(quorate, step, invariant, config):
    module = f"""VARIABLE x
INSTANCE TLC
Deep == TLCGet("level") > 3
Shallow == ~Deep
Late == Deep \\/ x < 2
Init == x = 0
Next == x' = {step}
Inv == {invariant}
Early == [][Shallow]_x
"""
    code, out, _ = quorate("check", f"INVARIANT Inv {config}", module=module)
    if config == "CONSTRAINT Late":
        assert code == 4 and "VIEW <<" not in out
        assert "count the steps in a variable" in " ".join(out.split())
    else:
        assert code == 1 and '`TLCGet("level")` hides behaviour' in " ".join(out.split())


def test_until_does_not_continue_a_run_whose_last_step_is_cut(quorate):
    config = "ACTION_CONSTRAINT Short INVARIANT Low"
    Path("run.json").write_text(quorate("check --json", config, module=LEAPS)[1])
    _, out, _ = quorate("explore --from run.json", config, "x\nuntil x = 4\n", LEAPS)
    assert re.search("repeated 3 not reachable from here.*constraint Short$", " ".join(out.split()))


@pytest.mark.parametrize(
    "action",
    [
        r"6 \div (x' - x) = 0 \/ [FALSE]_x",
        r"\A i \in {CHOOSE j \in 1..3 : x + j = x'} : [i = 0]_x",
        r"[6 \div (x' - x) = 0]_x",
    ],
)
def test_the_replay_of_a_step_evaluates_no_stuttering(quorate, action):
    assert (
        "violated: Never after 1 step"
        in quorate("check", "PROPERTY Never", module=f"{LEAPS}Never == []({action})\n")[1]
    )


@pytest.mark.parametrize(("bound", "result"), [(4, "after 2 steps"), (20, "step +holds")])
def test_an_invariant_behind_a_false_guard_leaves_the_steps_their_result(quorate, bound, result):
    module = LEAPS + f"Mix == [](x # 3) /\\ [](6 \\div (x - 3)^2 < 9) /\\ [][x # 3 \\/ x' < {bound}]_x\n"
    _, out, _ = quorate("check --continue", "PROPERTY Mix", module=module)
    assert re.search(f"Mix_step +{result}", out) and "undefined" not in out


def test_an_undefined_subscript_is_an_error(quorate):
    _, out, _ = quorate("check", "PROPERTY Odd", module=LEAPS + "Odd == [][TRUE]_(1 \\div x)\n")
    assert "violated: undefined operation" in out


def test_an_undefined_step_in_a_lambda_is_an_error(quorate):
    module = LEAPS + "Each(F(_)) == [](F(1))\nOdd == Each(LAMBDA i : [i \\div (x' - 1) = 0]_x)\n"
    assert "Odd is undefined" in quorate("explore", "PROPERTY Odd", "1\ncheck\n", module)[1]
    assert "violated: undefined operation after 1 step" in quorate("check --continue", "PROPERTY Odd", "", module)[1]


def test_explore_counts_no_false_part_as_holding(quorate):
    module = LEAPS + "First(a, b) == a\nOdd == [](First(x < 1, <>TRUE))\n"
    _, out, _ = quorate("explore", "PROPERTY Odd", "1\ncheck\n", module)
    assert "Odd is false\n" in out and "`x < 1` is false" in out and "0 of 1 properties hold" in out
