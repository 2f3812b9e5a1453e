"""A doubt about a module is settled by a further search, or else the result is unknown."""

import shlex
from pathlib import Path

import pytest
import quorate
from quorate.cli import run
from quorate.search.options import Options
from quorate.tla.direct.search import views
from quorate.verdict import Outcome, Status

from tests.entry_points import WAYS, exit_code, run_through, write_project
from tests.tla.importing import direct_verdict_of, remove_compiler

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

HEAD = "---- MODULE M ----\nEXTENDS Integers, Sequences, FiniteSets, TLC, Json\n"
STEPS = "INIT Init NEXT Next CHECK_DEADLOCK FALSE "

LOCK = r"""CONSTANT Client
VARIABLES asked, owner
Init == asked = {} /\ owner = {}
Ask == asked = {} /\ \E c \in Client : asked' = {c} /\ UNCHANGED owner
Grant == asked # {} /\ owner' = {CHOOSE c \in Client \cup asked : TRUE} /\ UNCHANGED asked
Next == Ask \/ Grant
Inv == owner \subseteq asked
Single == Cardinality(owner) < 2
Idle == owner = {}
Swaps == Permutations(Client)
"""
SYMMETRIC = STEPS + "CONSTANT Client = {c1, c2} SYMMETRY Swaps INVARIANT "

MAIL = r"""VARIABLES busy, sent
Init == busy = FALSE /\ sent = 0
Next == busy' = ~busy /\ sent' = IF busy THEN sent ELSE sent + 1
Inv == sent < 3
Counted == sent >= 0
Few == sent < 5
View == busy
"""
VIEWED = STEPS + "VIEW View INVARIANT "
LATE = r"""VARIABLES phase, ticks
Init == phase = 0 /\ ticks = 0
Tick == ticks' = ticks + 1 /\ UNCHANGED phase
Expire == ticks > 1 /\ phase' = 1 /\ UNCHANGED ticks
Next == Tick \/ Expire
Inv == phase = 0 \/ ticks < 5000
View == phase
"""

TIE = r"""VARIABLE host
Hosts == {"h" \o ToString(i) : i \in 1..2}
Init == host = ""
Next == host' = CHOOSE h \in Hosts : TRUE
Inv == host # "h" \o "2"
Unset == host = ""
"""

STUCK = r"""VARIABLES bit, saved
vars == <<bit, saved>>
Toggle == bit' = ~bit /\ UNCHANGED saved
Save == ~saved /\ saved' = TRUE /\ UNCHANGED bit
Spec == bit = FALSE /\ saved = FALSE /\ [][Toggle]_vars /\ WF_vars(Save)
Saves == <>saved
Off == ~bit
"""

LOGGED = r"""VARIABLES at, seen
Log == ndJsonDeserialize("log.ndjson")
Init == at = 1 /\ seen = <<>>
Next == at <= Len(Log) /\ at' = at + 1 /\ seen' = Log[at]
Inv == at = 2 => """
LOG = '{"id": 1, "size": 7.0, "time": 1.25}\n{"id": 1, "size": 7, "time": 4294967297}\n'

COUNTER = "VARIABLE x\nInit == x = 0\nNext == x' = 1 - x\nInv == x < 2\n"
UNBOUNDED = r" \A n \in Nat : n < 9" + "\n" + COUNTER

FAULTS = {
    "symmetry": (LOCK, SYMMETRIC + "Inv", 1, "Inv is violated after 2 steps"),
    "view": (MAIL, VIEWED + "Inv", 1, "Inv is violated after 5 steps"),
    "tie": (TIE, STEPS + "INVARIANT Inv", 4, "order of values"),
    "no behaviour": (STUCK, "SPECIFICATION Spec PROPERTY Saves", 4, "has no behaviour"),
    "number": (LOGGED + "Log[2].time < 2", STEPS + "INVARIANT Inv", 1, "4294967297"),
    "assumption": ("ASSUME" + UNBOUNDED, STEPS + "INVARIANT Inv", 4, "cannot be evaluated"),
}


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def write_model(module, config):
    return write_project(Path.cwd(), {"M.tla": f"{HEAD}{module}\n====\n", "M.cfg": config, "log.ndjson": LOG})


@pytest.fixture
def check(capsys):
    def call(module, config, command="check"):
        write_model(module, config)
        return run([*shlex.split(command), "M.tla"]), " ".join("".join(capsys.readouterr()).split())

    return call


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize("fault", FAULTS)
def test_a_doubt_fails_each_way(fault, way):
    module, config, code, words = FAULTS[fault]
    root = write_project(write_model(module, config), {"quorate.toml": '[[module]]\npath = "M.tla"\n'})
    ran = run_through(way, root, "check", "M.tla")
    assert ran.code == exit_code(way, code)
    assert words in " ".join(ran.out.split())


@pytest.mark.parametrize("fault", FAULTS)
def test_a_doubt_fails_in_the_api(fault):
    module, config, code, _ = FAULTS[fault]
    write_model(module, config)
    assert quorate.load("M.tla").check().outcome is (Outcome.VIOLATED if code == 1 else Outcome.UNKNOWN)


@pytest.mark.parametrize("option", ["--disk states", "", "--hash-compact", "--continue"])
@pytest.mark.parametrize("fault", [fault for fault in FAULTS if fault != "number"])
def test_a_doubt_fails_with_each_search(fault, option, check, monkeypatch):
    if not option:
        remove_compiler(monkeypatch)
    module, config, code, _ = FAULTS[fault]
    assert check(module, config, f"check {option}")[0] == code


@pytest.mark.parametrize(
    ("fault", "code", "words"),
    [
        ("symmetry", 0, "assuming that `SYMMETRY Swaps` hides nothing"),
        ("view", 0, "assuming that `VIEW View` hides nothing"),
        ("no behaviour", 0, "the specification has no behaviour"),
        ("tie", 255, "Q1108"),
        ("number", 75, "4294967297"),
    ],
)
def test_tlc_prints_the_doubt(fault, code, words, check):
    found, output = check(*FAULTS[fault][:2], "tlc")
    assert (found, words in output) == (code, True)


@pytest.mark.parametrize(
    ("module", "config"),
    [(TIE, STEPS + "INVARIANT Unset"), (STUCK, "SPECIFICATION Spec PROPERTY Saves INVARIANT Off")],
    ids=["tie", "no behaviour"],
)
def test_a_violation_counts_despite_a_doubt(module, config, check):
    assert check(module, config, "check --continue")[0] == 1


@pytest.mark.parametrize(
    ("module", "config"),
    [
        (LOCK, SYMMETRIC + "Single"),
        (MAIL, VIEWED + "Counted CONSTRAINT Few"),
        ("AXIOM" + UNBOUNDED, STEPS + "INVARIANT Inv"),
        ('ASSUME TLCGet("revision").count > 0\n' + COUNTER, STEPS + "INVARIANT Inv"),
    ],
    ids=["symmetry", "view", "axiom", "version of TLC"],
)
def test_a_settled_doubt_passes_without_an_assumption(module, config, check):
    code, output = check(module, config)
    assert (code, "assuming" in output) == (0, False)


def test_a_tie_under_symmetry_is_unknown_if_the_second_search_is_cut():
    wide = LOCK.replace("\\E c \\in Client : asked' = {c}", "asked' \\in SUBSET Client")
    named = 'Named == \\A c \\in owner : ToString(c) # ""\n'
    write_model(wide + named, SYMMETRIC.replace("c1, c2", "a, b, c, d, e, f, g") + "Single Named")
    verdict = direct_verdict_of("M.tla", Options(states=50, threads=1))
    assert (verdict.cut, verdict.properties[0].status) == ("states", Status.UNKNOWN)


def test_the_second_search_decides_the_properties_beside_a_violated_one():
    write_model(LOCK, SYMMETRIC + "Idle Inv Single")
    verdict = direct_verdict_of("M.tla", Options(stop_at_first=False))
    assert [each.status for each in verdict.properties] == [Status.VIOLATED, Status.VIOLATED, Status.HOLDS]


def test_a_view_of_an_unbounded_counter_stays_an_assumption(check):
    code, output = check(MAIL, VIEWED + "Counted")
    assert (code, "assuming that `VIEW View` hides nothing" in output) == (0, True)


def test_a_view_that_merges_different_states_gives_no_result(check, monkeypatch):
    monkeypatch.setattr(views, "_MAX_STATES", 100)
    code, output = check(LATE, VIEWED + "Inv")
    assert (code, "`Expire` takes them to different views" in output) == (4, True)


@pytest.mark.parametrize(
    ("module", "config"),
    [
        (COUNTER + 'Early == TLCGet("level") < 4', STEPS + "INVARIANT Early"),
        (MAIL.replace("Next == ", "Next == TLCSet(1, 0) /\\ "), VIEWED + "Inv"),
    ],
    ids=["level", "register"],
)
def test_other_merged_states_are_searched_too(module, config, check):
    assert check(module, config)[0] == 1


USES = [
    "Log[1].time + 1 > 0",
    "Log[1].time # 1",
    "Log[1].time # Log[2].time",
    "Log[1] # Log[2]",
    "Log[1] # [id |-> 1, size |-> 7, time |-> 1]",
    "{Log[1]} # {Log[2]}",
    r"Log[1] \notin {Log[2]}",
    r"{Log[1]} \cap {Log[2]} = {}",
    r"Log[1].time \notin 0..2",
    r"Log[1].time \in Int",
    r"Log[1] \notin [id : Nat, size : Nat, time : Nat]",
    "<<5>>[Log[1].time] = 5",
    "[<<5>> EXCEPT ![Log[1].time] = 6] = <<5>>",
    'ToString(Log[1].time) # ""',
    'ToJson(Log[1]) # ""',
]


@pytest.mark.parametrize("has_register", [False, True])
@pytest.mark.parametrize("use", USES)
def test_a_number_that_would_be_cut_is_an_error_where_it_is_used(use, has_register, check):
    module = LOGGED.replace("Next == ", "Next == TLCSet(1, 0) /\\ ") if has_register else LOGGED
    code, output = check(module + use, STEPS + "INVARIANT Inv")
    assert (code, "the number 1.25 at `.time` in line 1 of `log.ndjson`" in output) == (1, True)


@pytest.mark.parametrize("has_register", [False, True])
@pytest.mark.parametrize(
    "formula",
    [
        "seen.size = 7 /\\ Log # <<>>",
        r"{line.id : line \in {Log[i] : i \in DOMAIN Log}} = {1}",
        "seen # [id |-> 2, size |-> 7, time |-> 1]",
        "PrintT(seen)",
    ],
)
def test_a_number_that_is_not_used_is_no_error(formula, has_register, check):
    module = LOGGED.replace("Next == ", "Next == TLCSet(1, 0) /\\ ") if has_register else LOGGED
    code, output = check(module + formula, STEPS + "INVARIANT Inv")
    assert (code, "warning" in output) == (0, False)


def test_an_assumption_cannot_use_a_cut_number(check):
    code, output = check('ASSUME ndJsonDeserialize("log.ndjson")[1].time = 1\n' + COUNTER, STEPS)
    assert (code, "the number 1.25" in output) == (2, True)
