"""Long chains, long literals and nested macros, as programs write them."""

import json

import pytest
from quorate.cli import run
from quorate.tla.direct.model import actions
from quorate.tla.pluscal import macros
from quorate.tla.pluscal.comparison import module_at, normal_units
from quorate.tla.read import parsing
from quorate.tla.reference import temporal

from tests.tla.evaluating import write_module

LENGTH = 520
CHAINS = {
    "merge": (" @@ ".join(f"({n % 500} :> {n})" for n in range(LENGTH)), "T[x] = x"),
    "concatenation": (r" \o ".join(f"<<{n}>>" for n in range(LENGTH)), r"\A n \in DOMAIN T : T[n] = n - 1"),
    "union": (r" \cup ".join(f"{{{n}}}" for n in range(LENGTH)), f"T = 0..{LENGTH - 1}"),
    "sum": (" + ".join("x" * LENGTH), f"T = {LENGTH} * x"),
    "disjunction": (r" \/ ".join(f"x = {n}" for n in range(LENGTH, 0, -1)), "T = (x > 0)"),
    "conditional": (" ".join(f"IF x >= {n} THEN {n} ELSE" for n in range(LENGTH, 0, -1)) + " 0", "T = x"),
}


@pytest.fixture
def quorate(capsys, monkeypatch, tmp_path):
    """Run a command on a module. Return the exit code and the output."""
    monkeypatch.chdir(tmp_path)

    def call(command, body, *options, config="INIT Init NEXT Next INVARIANT Inv"):
        write_module(tmp_path, "M", f"EXTENDS Integers, Sequences, TLC\n{body}")
        (tmp_path / "M.cfg").write_text(config)
        return run([command, "M.tla", *options]), "".join(capsys.readouterr())

    return call


def toggle(definition, invariant):
    return f"VARIABLE x\nT == {definition}\nInit == x = 0\nNext == x' = 1 - x\nInv == {invariant}"


@pytest.mark.costly(per_commit=2)
@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize("name", CHAINS)
def test_a_flat_chain_is_not_nesting_and_keeps_its_value(quorate, name):
    chain, fact = CHAINS[name]
    assert quorate("check", toggle(chain, fact), "--jobs", "1")[0] == 0
    assert quorate("check", toggle(chain, f"~({fact})"), "--jobs", "1")[0] == 1


@pytest.mark.compiler
def test_a_chain_of_the_users_own_operator_keeps_its_grouping(tmp_path):
    chain = r" \o ".join("1" * 40)
    write_module(tmp_path, "M", "EXTENDS Integers\na \\o b == a - b\n" + toggle(chain, "T = -38"))
    (tmp_path / "M.cfg").write_text("INIT Init NEXT Next INVARIANT Inv")
    assert run(["check", str(tmp_path / "M.tla"), "--jobs", "1"]) == 0


@pytest.mark.parametrize(
    ("row", "complaint"),
    [("[a |-> Lost]", "`Lost` is not defined"), ("[a |-> 1, a |-> 2]", "given twice"), ("x''", "not allowed here")],
)
def test_a_mistake_in_a_late_row_of_a_long_literal_is_found(quorate, row, complaint):
    rows = "".join(f"[a |-> {n}],\n" for n in range(50))
    assert complaint in quorate("lint", toggle(f"<<{rows}{row}>>", "TRUE"))[1]


@pytest.mark.compiler
def test_a_literal_is_not_walked_again_for_each_sample(quorate, monkeypatch):
    is_temporal, terms = temporal.is_temporal, []
    monkeypatch.setattr(temporal, "is_temporal", lambda m, t, seen: terms.append(t) or is_temporal(m, t, seen))
    body = f"VARIABLE x\nT == <<{', '.join('7' * 200)}>>\nInit == x = 1\nNext == x' = (x % 200) + 1\nInv == T[x] = 7"
    assert quorate("check", body, "--jobs", "1")[0] == 0
    assert 200 < len(terms) < 600


def test_nested_macros_are_refused_without_expanding_them(quorate, monkeypatch):
    monkeypatch.delattr(macros._Expander, "expand")
    doubling = "\n".join(f"macro m{n + 1}() begin m{n}(); m{n}(); end macro;" for n in range(30))
    algorithm = f"variable x = 0;\nmacro m0() begin skip; end macro;\n{doubling}\nbegin\nl: m30();"
    code, printed = quorate("pluscal", f"(* --algorithm A\n{algorithm}\nend algorithm; *)")
    assert code == 2 and "more than 500,000 tokens" in printed


@pytest.mark.compiler
def test_no_scenario_of_a_module_is_a_prefix_of_another(quorate, tmp_path):
    steps = {"A": (0, 1), "B": (1, 2), "Twin": (1, 2), "Back": (2, 0)}
    actions = "\n".join(f"{name} == x = {old} /\\ x' = {new}" for name, (old, new) in steps.items())
    body = f"VARIABLE x\nInit == x = 0\n{actions}\nNext == " + r" \/ ".join(steps)
    assert quorate("generate", body, "-o", "s.json", config="INIT Init NEXT Next")[0] == 0
    scenarios = json.loads((tmp_path / "s.json").read_text())["instances"][0]["scenarios"]
    assert [[step["action"] for step in each["steps"]] for each in scenarios] == [["A", "Twin"], ["A", "B", "Back"]]
    assert [each["covers"] for each in scenarios] == [["action Twin"], ["action A", "action B", "action Back"]]


def shape(node):
    return node.type, node.byte_range, [*map(shape, node.children)]


def test_a_line_in_several_rows_has_the_same_syntax_tree(monkeypatch):
    text = r"""---- MODULE M ----
A == /\ x = <<"éééééé", 1, 2>> \/ (/\ y ∈ {1, 2, 3} \/ z) \/ "a /\ b" = [u |-> 1, v |-> 2]
     /\ "ééééé" = b => \/ c /\ d /\ "∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈∈" = e /\ f
                       \/ g
                          /\ h /\ i /\ j /\ k /\ l /\ m /\ n /\ o /\ p /\ q /\ r /\ s
     /\ a (+) /\ b \/ c \/ d \/ e \/ f
ASSUME /\ first \/ second \/ third \/ fourth
       /\ last
===="""
    whole = parsing.parse_code(text)
    assert not whole.has_error
    for length in range(1, 40):
        monkeypatch.setattr(parsing, "_ROW_LENGTH", length)
        split = parsing.parse_code(text)
        assert shape(split) == shape(whole) and split.end_point[0] > whole.end_point[0]


@pytest.mark.compiler
def test_a_list_goes_on_after_the_last_column_that_the_parser_can_count(quorate):
    items = "\n  /\\ x = 1\n  /\\ x = 2" + " " * 33_000 + r"\/ x < 2"
    assert quorate("check", toggle(items, "T"), "--jobs", "1")[0] == 1


def test_an_error_in_or_after_a_long_line_has_its_place(quorate):
    line = "<<" + '"é", ' * 8000
    assert f"M.tla:4:{len(line) + 6}" in quorate("lint", toggle(f"{line}Lost>>", "T = T"))[1]
    assert "M.tla:7:8" in quorate("lint", toggle(f"{line}1>>", "Gone"))[1]


@pytest.mark.parametrize(("start", "what"), [("", "list"), ("\n", "line")])
def test_a_list_or_a_line_cannot_begin_very_far_right(quorate, start, what):
    code, output = quorate("lint", toggle(start + " " * 30_001 + ("TRUE" if start else r"/\ TRUE"), "T"))
    assert code == 2 and f"this {what} begins after column 30,000" in output


def test_too_many_actions_are_refused_until_some_are_joined(quorate, monkeypatch):
    monkeypatch.setattr(actions, "_MAX_LABELS", 2)
    body = "VARIABLE x\nInit == x = 0\nInv == TRUE\nA == x' = 1\nB == x' = 2\nC == x' = 3\n"
    code, output = quorate("lint", body + r"Next == A \/ B \/ C")
    assert code == 2 and "more than 2 actions" in output
    assert quorate("lint", body + "Step == TRUE /\\ (A \\/ B)\nNext == Step \\/ C")[0] == 0


def test_a_long_junction_of_a_translation_has_the_normal_form_of_its_list():
    def normal_text(body):
        tree = parsing.parse_code(f"---- MODULE M ----\nA ==\n{body}\n====")
        return normal_units(module_at(tree))["A"].text

    for symbol in ("/\\", "\\/"):
        names = [f"a{n}" for n in range(LENGTH)]
        listed = normal_text("".join(f" {symbol} {name}\n" for name in names))
        assert normal_text(f" {symbol} ".join(names)) == listed != normal_text(f" {symbol} ".join(names[1:]))
