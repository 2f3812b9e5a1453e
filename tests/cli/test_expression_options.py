"""`--watch`, `--invariant` and `--dump`."""

import io
import json
import re
import shlex
from pathlib import Path
from types import SimpleNamespace

import jsonschema
import pytest
import quorate
from quorate.cli import run
from quorate.native.compiler.program import generate
from quorate.native.disk.resuming import CHANGED, refusal_reason, search_identity
from quorate.search.interpreted.history_errors import search_interpreter
from quorate.search.options import Options
from quorate.search.problem import problem

from tests.edits import replaced

SCHEMA = Path(__file__).parents[2] / "docs" / "verdict.schema.json"
SPEC = """spec Pings
sort Client
order Turn from zero
message Ping() from Client to Client
network reordering
ghost pings: 0..2 = 0
define quiet() = forall c in Client: not c.heard
role Client
    durable turn: Turn = zero
    durable asked: Bool = false
    durable heard: Bool = false
    action ask()
        require not asked
        asked := true
        send Ping() to self
    on Ping(m)
        heard := true
        turn := turn.next
after Client.ask
    pings := pings + 1
invariant Fine
    forall c in Client: c.heard => c.asked
invariant Unheard
    quiet()
reachable Heard
    not quiet()
instance two
    Client = 2
    Turn = 3
    check Fine
"""


@pytest.fixture(autouse=True)
def spec_file(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("pings.spec").write_text(SPEC)


def command(line):
    verb, *words = shlex.split(line)
    return run([verb, "pings.spec", *words])


def test_watches_read_what_the_search_leaves_out_and_change_nothing_else(capsys):
    watches = "--watch pings --watch 'sent Ping() from c0' --watch c0.turn.prev --watch Heard --watch c5.asked"
    assert command("check --invariant Unheard --json=plain.json") == 1
    assert command(f"check --invariant Unheard {watches} --json=run.json") == 1
    document = json.loads(Path("run.json").read_text())
    jsonschema.validate(document, json.loads(SCHEMA.read_text()))
    (watched,), (plain,) = document["verdicts"], json.loads(Path("plain.json").read_text())["verdicts"]
    found = watched["properties"][1]["trace"].pop("watched")
    values = [[0, 1, 1], [False, True, True], [None, None, 0], [False, False, True], [None] * 3]
    assert [each["values"] for each in found] == values
    assert [len(each["undefined"]) for each in found] == [0, 0, 2, 0, 3]
    assert watched | {"seconds": 0} == plain | {"seconds": 0}
    assert capsys.readouterr().out.count("watch pings: 1") == 1
    assert run(["show", "run.json", "--full", "--html", "run.html"]) == 0
    assert Path("run.html").read_text(encoding="utf-8").count("</em> pings: 1") == 2
    assert capsys.readouterr().out.count("watch pings: 1") == 2


def test_the_debugger_takes_both_options(capsys, monkeypatch):
    monkeypatch.setattr("sys.stdin", io.StringIO("c1 ask\npath\ncheck\n"))
    assert command("explore --watch 'sent Ping() from c1' --invariant 'pings == 0'") == 0
    output = capsys.readouterr().out
    assert "watch sent Ping() from c1: true" in output and "Invariant1 is false" in output


@pytest.mark.parametrize("formula", ["pings < 2", "not sent Ping()", "quiet", "pings <= 2"])
def test_an_added_invariant_gives_the_verdict_of_a_declared_one(formula):
    declared = quorate.loads(f"{SPEC}    check Invariant1\ninvariant Invariant1\n    {formula}\n").check()
    added = quorate.loads(SPEC).with_invariants(formula).check()
    assert [(p.name, p.status, p.trace) for p in added.properties] == [
        (p.name, p.status, p.trace) for p in declared.properties
    ]
    assert (added.outcome, added.census.states) == (declared.outcome, declared.census.states)


@pytest.mark.slow
@pytest.mark.parametrize("line", ["check --engine reduced", "prove --no-hunt --jobs 1"])
def test_engines_that_load_the_spec_again_keep_the_invariant(line):
    Path("pings.spec").write_text(replaced(SPEC, ("0..2", "Bool"), ("= 0", "= false"), ("pings + 1", "true")))
    assert command(f"{line} --invariant 'not sent Ping()' --watch 'sent Ping()' --json=run.json") != 0
    (verdict,) = json.loads(Path("run.json").read_text())["verdicts"]
    (result,) = (p for p in verdict["properties"] if p["name"] == "Invariant1")
    failures = [o["failure"] for o in verdict["obligations"] if o["property"] == "Invariant1" and o["failure"]]
    assert result["status"] != "holds"
    assert [*failures, result][0]["trace"]["watched"][0]["values"] == [False, True]


def test_a_search_on_disk_is_not_resumed_with_another_invariant():
    def search(formula):
        spec = quorate.loads(SPEC).with_invariants(formula).typed
        question = problem(search_interpreter(spec, spec.instances[0], Options())[0], Options())
        program = generate(question, 4, False)
        return search_identity(question, Options(), program), program

    identity, _ = search("pings != 7")
    stored = SimpleNamespace(identity=identity)
    assert search("pings != 7")[0] == identity
    assert refusal_reason(stored, *search("pings != 1"), None) == (CHANGED,)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("verb", "formula", "code"), [("hunt", "x < 2", 1), ("check", "L", 1), ("hunt", "x < 4", 4), ("check", "x < 4", 0)]
)
def test_an_expected_violation_does_not_end_the_hunt_for_a_requested_invariant(verb, formula, code):
    Path("pings.spec").write_text(
        "spec C\nstate x: 0..3 = 0\naction inc\n    x := (x + 1) % 4\ninvariant Bad\n    x < 1\nlemma L\n    x < 2\n"
        "instance hunted\n    check without lemmas\n    expect violated Bad by hunt\n"
    )
    assert command(f"{verb} --jobs 1 --invariant '{formula}'") == code


CHAIN = """spec Chain
sort Node
state a: Set[Node] = {}
state b: Set[Node] = {}
state c: Set[Node] = {}
action A(n in Node)
    a := a union {n}
action B(n in a)
    b := b union {n}
action C(n in b)
    c := c union {n}
invariant Ok
    forall n in Node: n in c => n in a
instance two
    Node = 2
"""


@pytest.mark.slow
def test_a_repair_can_have_a_proof_of_an_added_invariant(capsys):
    Path("pings.spec").write_text(CHAIN)
    assert command("infer --jobs 1 --no-hunt --invariant 'a == {} => c == {}' --html run.html") == 4
    assert "proof Invariant1" in capsys.readouterr().out
    assert "declare the invariant in it" in Path("run.html").read_text(encoding="utf-8")


@pytest.mark.slow
def test_a_requested_lemma_is_not_removed(capsys):
    Path("pings.spec").write_text(CHAIN + "lemma Wrong\n    forall n in Node: not (n in c)\n")
    assert command("infer --jobs 1 --no-hunt --invariant Wrong") == 1
    assert "not repaired: a run violates Wrong" in capsys.readouterr().out


@pytest.mark.parametrize("formula", ["pings < 2", "pinks < 2", "pings > 2 => quiet()"])
def test_reports_do_not_take_the_option_for_a_file(formula, capsys):
    command(f"check --invariant '{formula}' --gitlab lab.json --sarif o.sarif")
    assert {issue["location"]["path"] for issue in json.loads(Path("lab.json").read_text())} == {"pings.spec"}
    assert set(re.findall(r'"uri": "(.*)"', Path("o.sarif").read_text())) == {"pings.spec"}
    assert "--invariant:1" not in capsys.readouterr().out


@pytest.mark.parametrize(("formula", "steps"), [("not c0.asked", 1), ("c0.asked => not c1.asked", 2)])
def test_the_hint_for_a_named_element_can_be_pasted(formula, steps, capsys):
    assert command(f"check --invariant '{formula}'") == 2
    (option,) = set(re.findall(r"symmetry.*`(--invariant .*)`", capsys.readouterr().err))
    assert command(f"check {option}") == 1
    assert f"Invariant1 is violated after {steps} step" in capsys.readouterr().out


def test_the_next_command_keeps_the_expressions(capsys):
    command("check --invariant 'pings < 2' --watch pings --html run.html")
    assert "explore pings.spec -i two --invariant 'pings < 2' --watch pings" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ("--invariant '1 < pinks'", "--> --invariant:1:5"),
        ("--invariant ''", "expected a single expression"),
        ("--invariant Heard", "Q0744"),
        ("--watch 'c0.herd'", "--> --watch:1:4"),
        ("--dump - --json", "Q0714"),
        ("--dump - --hash-compact", "Q0713"),
        ("--dump - --engine reduced", "Q0713"),
    ],
)
def test_a_wrong_option_is_reported_before_the_search(options, message, capsys):
    assert command(f"check {options}") == 2
    output = capsys.readouterr()
    assert message in output.err and "holds" not in output.out and "proved" not in output.out


@pytest.mark.parametrize("engine", ["interpreter", pytest.param("plain", marks=pytest.mark.slow)])
def test_a_dump_has_each_state_once(engine, capsys):
    assert command(f"check --engine {engine} --dump -") == 0
    output = capsys.readouterr()
    states = map(json.loads, output.out.splitlines())
    phases = [[s["Client.asked"]["map"][c][1] + s["Client.heard"]["map"][c][1] for c in (0, 1)] for s in states]
    assert sorted(phases) == [[a, b] for a in range(3) for b in range(3)]
    assert "9 states to stdout: all" in output.err and "`pings`" in output.err


@pytest.mark.parametrize("options", ["--depth 2", "--invariant Unheard"])
def test_an_incomplete_dump_is_reported_also_when_quiet(options, capsys):
    command(f"check -q --dump states.jsonl {options}")
    assert "the dump may be incomplete" in capsys.readouterr().err
    assert len(Path("states.jsonl").read_text().splitlines()) == 6
