"""The searches beyond an instance that holds show only real runs, and each of them is a violation."""

import json
import shlex
from pathlib import Path

import jsonschema
import pytest
import quorate
from quorate.check.beyond import search, work
from quorate.cli import run
from quorate.report.formats.json import read_document
from quorate.search.liveness.disproving.unbounded.find import UnboundedRunSearch
from quorate.search.liveness.proving import giving_up

from tests.caches import without_results
from tests.catalogue import ROOT
from tests.edits import replaced

BOOTS = """spec Boots
order Epoch from zero
single role Server
    durable epoch: Epoch = zero
    durable boots: 0..3 = 0
    volatile up: Bool = false
    on restart
        epoch := epoch.next
        boots := min(boots + 1, 3)
    action start
        fair
        up := true
invariant FewBoots
    Server.boots < 3
instance small
    Epoch = 2
    crashes <= 1
"""
GIVES_UP = replaced(
    BOOTS,
    ("up := true", "up := boots < 3"),
    (
        "invariant FewBoots\n    Server.boots < 3",
        "liveness Up\n    assuming no Server.crash\n    always eventually Server.up",
    ),
)
CORRECT = replaced(BOOTS, ("Server.boots < 3", "Server.boots <= 3"))
VOTES = """spec Votes
sort Node
quorum Quorum of Node
state yes: Set[Node] = {}
state no_votes: Set[Node] = {}
state accepted: Bool = false
state refused: Bool = false
action vote(n in Node, agrees in Bool)
    require n not in yes and n not in no_votes
    if agrees
        yes := yes union {n}
    else
        no_votes := no_votes union {n}
action count
    accepted := exists q in Quorum: q subset yes
    refused := exists q in Quorum: q subset no_votes
invariant OneResult
    not (accepted and refused)
instance small
    Node = 3
"""
PAIR = """spec Pair
sort Client
state inside: Set[Client] = {}
action enter(c in Client)
    inside := inside union {c}
invariant Alone
    forall a, b in inside: a == b
instance small
    Client = 1
"""


@pytest.fixture
def command(capsys, monkeypatch, tmp_path):
    """Run a command line on a spec in `a.spec`, with the default of users. It returns the exit code and stdout."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("QUORATE_LOOK")

    def run_line(text, line):
        Path("a.spec").write_text(text)
        return run(shlex.split(line)), capsys.readouterr().out

    return run_line


@pytest.fixture
def no_open_runs(monkeypatch):
    """In so small a spec, the check itself would suspect the run."""
    for name in ("find", "replay_approximate_runs"):
        monkeypatch.setattr(UnboundedRunSearch, name, lambda *_: None)


def look_of(text, **options):
    verdict = quorate.loads(text).check("small", threads=1, **options or {"look": True})
    assert verdict.outcome is (quorate.Outcome.PASSED if verdict.larger is None else quorate.Outcome.VIOLATED)
    return verdict.look


@pytest.mark.slow
def test_a_check_shows_the_run_after_its_verdict_and_the_command_repeats_it(command):
    code, printed = command(BOOTS, "check a.spec --set Epoch=3 --watch Server.boots+7")
    assert code == 1 and printed.index("holds: all") < printed.index("FewBoots is violated after 3 steps")
    assert "(beyond this instance, with crashes=3, Epoch=4)" in printed and "watch Server.boots+7: 10" in printed
    line = printed.rpartition("quorate ")[2].splitlines()[0]
    assert "fault crash where" in printed
    code, printed = command(BOOTS, line)
    assert line.count("Epoch=") == 1 and code == 1 and "violated: FewBoots after 3 steps" in printed


def test_the_look_can_be_turned_off(command, monkeypatch):
    assert "beyond" in command(BOOTS, "check -q a.spec")[1]
    assert "beyond" not in command(BOOTS, "check -q a.spec --no-look")[1]
    monkeypatch.setenv("QUORATE_LOOK", "0")
    assert "beyond" not in command(BOOTS, "check -q a.spec")[1]
    assert quorate.loads(BOOTS).check().look is None


def test_all_verdicts_come_before_the_first_look(command):
    printed = command(BOOTS + "instance other\n    Epoch = 1\n    crashes <= 1\n", "check -q a.spec")[1]
    assert printed.index("other: holds") < printed.index("small: violated")


@pytest.mark.slow
@pytest.mark.parametrize("option", ["", "--grow 1m"])
def test_each_report_has_the_run_with_its_own_sizes(command, option):
    code, _ = command(BOOTS, f"check a.spec {option} --json=a.json --html a.html --itf traces --junit a.xml")
    document = json.loads(Path("a.json").read_text())
    jsonschema.validate(document, json.loads((ROOT / "docs" / "verdict.schema.json").read_text()))
    assert (code, document["results"][0]["outcome"]) == (1, "violated")
    assert read_document(document)[0].look.run.settings == ("crashes=3", "Epoch=4")
    assert "Epoch 4" in Path("a.html").read_text() and "Epoch 4" in Path("a.xml").read_text()
    for saved in ("a.json", *Path("traces").iterdir()):
        assert "FewBoots is violated" in command(BOOTS, f"check a.spec --from {saved}")[1]
    (result,) = json.loads(command(BOOTS, f"check a.spec {option} --json --brief")[1])["results"]
    assert len(result["runs"][0]["steps"]) == len(result["look"]["run"]["steps"]) == 3


@pytest.mark.parametrize("option", ["", "--grow 1m"])
def test_an_interrupt_keeps_the_verdict_but_does_not_pass(command, monkeypatch, option):
    def interrupt(*_, **__):
        raise KeyboardInterrupt

    monkeypatch.setattr(search, "check", interrupt)
    ran = command(BOOTS, f"check a.spec {option} --json=a.json")
    assert ran[0] == 130 and "holds: all" in ran[1]
    assert json.loads(Path("a.json").read_text())["verdicts"][0]["assurance"] == "exhaustive"


def test_an_internal_error_of_the_look_does_not_pass(command, monkeypatch):
    monkeypatch.setattr(search, "check", None)
    assert command(BOOTS, "check a.spec")[0] == 3


@pytest.mark.parametrize(
    "line", ["check a.spec --grow 1 --depth 2", "check a.spec --grow 1 --via Server.up", "check M.tla --grow 1"]
)
def test_grow_refuses_a_partial_search_and_a_module(command, line):
    Path("M.tla").write_text("---- MODULE M ----\n====")
    assert command(BOOTS, line) == (2, "")


def test_without_a_compiler_the_interpreter_searches(monkeypatch):
    monkeypatch.setattr(search, "has_compiler", lambda: False)
    monkeypatch.setattr(search, "_FEW_STATES", 0)
    assert look_of(BOOTS).run.violation.name == "FewBoots"
    verdict = quorate.loads(PAIR).check(grow=600)
    assert verdict.look.run.settings == ("Client=2",) and "second Client" in quorate.as_text(verdict)


def test_the_look_ends_when_its_work_is_spent(monkeypatch):
    monkeypatch.setattr(work, "LOOK_WORK", work.INTERPRETER_WORK - 1)
    assert look_of(BOOTS) is None


@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize("text", [BOOTS, GIVES_UP], ids=["safety", "liveness"])
def test_a_hunt_finds_the_run_of_a_larger_instance(command, monkeypatch, no_open_runs, text):
    monkeypatch.setattr(search, "_FEW_STATES", 0)
    found = look_of(text).run
    assert found.settings == (("crashes=3", "Epoch=4") if text is BOOTS else ("crashes=none", "Epoch=5"))
    code, printed = command(text, found.command.removeprefix("quorate ").replace("text.spec", "a.spec"))
    assert code == 1 and f"violated: {found.violation.name}" in printed


@pytest.mark.slow
@pytest.mark.compiler
def test_a_run_ends_the_attempt_to_prove_its_property(monkeypatch, no_open_runs):
    monkeypatch.setattr(giving_up, "HEAD_START", 0)
    plain, looked = (quorate.loads(GIVES_UP).check(look=look) for look in (False, True))
    assert not plain.failures and [each.name for each in looked.failures] == ["Up"]
    assert ["given up" in " ".join(each.notes) for each in (plain, looked)] == [False, True]


@pytest.mark.slow
@pytest.mark.compiler
def test_grow_without_a_run_says_what_it_has_tried(command):
    code, printed = command(CORRECT, "check a.spec --grow 1m")
    assert code == 0 and "proves nothing about larger ones" in printed and "tried crashes=none, Epoch=5:" in printed


@pytest.mark.slow
def test_ci_looks_unless_that_is_turned_off_and_a_baseline_excuses_the_run(command, monkeypatch, tmp_path_factory):
    monkeypatch.setenv("QUORATE_CACHE", without_results(tmp_path_factory.mktemp("home") / "cache"))
    for _ in ("checked", "cached"):
        code, printed = command(BOOTS, "ci --sarif a.sarif")
        assert code == 1 and "FewBoots is violated after 3 steps" in printed and "--set crashes=3" in printed
        assert '"ruleId": "violated-invariant"' in Path("a.sarif").read_text()
    Path("quorate.toml").write_text("look = false\n")
    assert command(BOOTS, "ci")[0] == 0
    Path("quorate.toml").write_text('baseline = ["a.spec:small:FewBoots"]\n')
    code, printed = command(BOOTS, "ci")
    assert code == 0 and "known violation" in printed and "`baseline`" not in printed
    assert command(replaced(BOOTS, ("instance", "invariant New\n    Server.boots != 2\ninstance")), "ci")[0] == 1
    Path("quorate.toml").write_text('deny-warnings = true\nbaseline = ["a.spec:small:FewBoots"]\n')
    assert "`baseline`" not in command(BOOTS, "ci")[1] and "`baseline`" in command(CORRECT, "ci")[1]


COPIES = """spec Copies
sort Node
role Node
    fault crash
    fault stop
    durable backup: Bool = true
    durable primary: Bool = true
    on restart
        if backup
            backup := false
        else
            primary := false
invariant NothingIsLost
    forall n in Node: n.primary
instance small
    Node = 2
    crashes <= 1
    allow deadlock
"""
OTHER_ROLE = ("    fault stop\n", ""), ("invariant", "single role Client\n    fault stop\ninvariant")
AFTER_A_STOP = (("n.primary", "n.primary or forall m in Node: not m.stopped"),)


@pytest.mark.parametrize("edits", [(), OTHER_ROLE, AFTER_A_STOP], ids=["alone", "another role", "after a stop"])
def test_the_look_raises_the_restarts_beside_nodes_that_stop(edits, command):
    code, printed = command(replaced(COPIES, *edits), "check a.spec")
    assert code == 1 and f"with crashes={3 if edits == AFTER_A_STOP else 2})" in " ".join(printed.split())
    assert "also lets more nodes stop for good" in " ".join(printed.split())


# --- no false alarms --------------------------------------------------------------------------------

STOPS = """spec Stops
sort Node
quorum Majority of Node
role Node
    fault stop
state bit: Bool = false
action flip
    require exists q in Majority: forall n in q: not n.stopped
    bit := not bit
instance small
    Node = 3
    crashes <= 1
"""
ENDS = replaced(CORRECT, ("Server.boots <= 3", "exists e in Epoch: e > Server.epoch"), ("Epoch = 2", "Epoch = 3"))
COUNTS = replaced(
    VOTES,
    ("quorum Quorum of Node\n", ""),
    ("exists q in Quorum: q subset yes", "size(yes) >= 2"),
    ("exists q in Quorum: q subset no_votes", "size(no_votes) >= 2"),
)
POOL = """spec Pool
sort Ticket
single role Guest
    fault crash
    durable spent: Set[Ticket] = {}
    volatile inside: Bool = false
    action enter(t in Ticket)
        fair
        require not inside and t not in spent
        spent := spent union {t}
        inside := true
    action stay
        require inside
        inside := true
instance small
    Ticket = 2
    crashes <= 1
"""
ENTERS = "liveness Enters\n    assuming no Guest.crash\n    eventually always Guest.inside\ninstance"
NO_NEWS = {
    "an order is counted": replaced(COUNTS, ("sort Node", "order Node")),
    "the size is used elsewhere": replaced(
        COUNTS, ("instance", "invariant Fits\n    size(yes) <= size(Node)\ninstance")
    ),
    "a property counts": replaced(VOTES, ("not (accepted and refused)", "size(yes) < 2 or size(no_votes) < 2")),
    "a pool is used up": POOL,
    "a pool stops a fair run": replaced(POOL, ("instance", ENTERS)) + "    allow deadlock\n",
    "a pool cannot grow": replaced(POOL, ("single role", "assume size(Ticket) <= 2\nsingle role")),
    "a majority stops": STOPS,
    "a majority stops beside restarts": replaced(
        COPIES, ("forall n in Node: n.primary", "exists n in Node: not n.stopped")
    ),
    "two roles stop beside restarts": replaced(
        COPIES, OTHER_ROLE[1], ("n.primary", "not (n.stopped and Client.stopped)")
    ),
    "a role has one node": replaced(PAIR, ("state inside", "role Client\n    durable idle: Bool = true\nstate inside")),
    "an order ends": ENDS,
    "a guard finds no element": replaced(
        BOOTS, ("up := true", "require exists e in Epoch: e > epoch\n        up := true")
    )
    .replace("boots < 3", "boots <= 3")
    .replace("Epoch = 2", "Epoch = 3"),
    "a range is too small": replaced(CORRECT, ("min(boots + 1, 3)", "boots + 1")),
    "a limit is 0": replaced(BOOTS, ("crashes <= 1", "crashes <= 0")),
    "an assumption": replaced(BOOTS, ("single role", "assume size(Epoch) <= 3\nsingle role")),
    "a constant has all elements": replaced(
        BOOTS,
        ("single role", "constant on_time: Map[Epoch, Bool]\nsingle role"),
        ("Epoch = 2", "Epoch = 2\n    on_time = [0 -> true, 1 -> true]"),
    ),
    "another instance expects it": BOOTS + "instance known\n    Epoch = 4\n    expect violated FewBoots\n",
    "the instance does not check it": BOOTS + "    check Deadlock\n",
    "a witness is lost": replaced(CORRECT, ("instance small", "reachable Short\n    size(Epoch) == 2\ninstance small")),
    "a quorum has a fixed size": replaced(VOTES, ("Node = 3", "Node = 3\n    Quorum = 2 of Node")),
    "a step counts to a constant": replaced(
        VOTES,
        ("exists q in Quorum: q subset yes", "size(yes) >= 2"),
        ("exists q in Quorum: q subset no_votes", "size(no_votes) >= 2"),
    ),
}


@pytest.mark.parametrize("case", NO_NEWS)
def test_a_run_that_is_due_to_the_settings_or_is_known_is_not_shown(monkeypatch, no_open_runs, case):
    monkeypatch.setattr(search, "has_compiler", lambda: False)
    assert look_of(NO_NEWS[case], grow=600).run is None


def test_an_expected_violation_of_another_design_is_still_news():
    text = replaced(
        BOOTS, ("single role", "constant fixed: Bool\nsingle role"), ("Epoch = 2", "Epoch = 2\n    fixed = true")
    )
    assert look_of(text + "instance bug\n    Epoch = 4\n    fixed = false\n    expect violated FewBoots\n").run


def test_a_property_that_is_left_out_is_named_and_does_not_stop_the_command(monkeypatch):
    monkeypatch.setattr(search, "has_compiler", lambda: False)
    text = replaced(BOOTS, ("instance", "invariant Fewer\n    Server.boots < 2\ninstance"))
    text += "instance bug\n    Epoch = 4\n    expect violated Fewer\n"
    look = quorate.loads(text).check("small", grow=600).look
    assert "--continue" in look.run.command and "Fewer was left out, because instance bug" in look.notes[0]


def test_an_expected_violation_with_other_quorums_is_still_news():
    text = replaced(BOOTS, ("single role", "sort N\nquorum Q of N\nsingle role"), ("Epoch = 2", "Epoch = 2\n    N = 3"))
    assert look_of(text + "instance weak\n    Epoch = 4\n    N = 3\n    Q = 1 of N\n    expect violated FewBoots\n").run


def test_only_grow_lengthens_an_order_whose_end_a_step_sees_and_it_names_the_way_out(monkeypatch):
    monkeypatch.setattr(search, "has_compiler", lambda: False)
    text = replaced(BOOTS, ("up := true", "up := forall e in Epoch: e <= epoch"))
    assert look_of(text).run is None
    assert "`assume size(Epoch) == 2`" in " ".join(quorate.loads(text).check(grow=600).look.run.notes)


def test_an_expected_violation_hides_no_run_of_another_property():
    text = replaced(BOOTS, ("instance", "invariant NoBoot\n    Server.boots < 1\ninstance"))
    verdict = quorate.loads(text + "    expect violated NoBoot\n").check(look=True)
    assert [each.name for each in verdict.failures] == ["FewBoots"]


@pytest.mark.slow
def test_a_known_violation_hides_no_run_of_another_property(command):
    Path("quorate.toml").write_text('baseline = ["a.spec:small:NoBoot"]\n')
    code, printed = command(replaced(BOOTS, ("instance", "invariant NoBoot\n    Server.boots < 1\ninstance")), "ci")
    assert code == 1 and "FewBoots is violated" in printed
