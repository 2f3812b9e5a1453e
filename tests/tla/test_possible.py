"""`_POSSIBLE` in a configuration is `reachable`. TLC counts the same states and steps."""

from pathlib import Path

import pytest
import quorate as api
from quorate.cli import run
from quorate.verdict import Status

from tests.entry_points import WAYS, run_through
from tests.tla.importing import remove_compiler, written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

RING = r"""VARIABLE n
Init == n = 0
Next == n' = (n + 1) % 4 \/ (n = 1 /\ n' = n)
TypeOK == n \in 0..9
Start == n = 0
Full == n = 3
Overfull == n = 4
Wraps == n = 3 /\ n' = 0
Jumps == n' = n + 2
Rests == n' = n
Low == n < 3
Slow == n' < 3
Shallow == TLCGet("level") < 4
Fails == 1 \div (3 - n) = 0
Live == [](n = 0 => <>(n < 4))
"""
LOCK = r"""CONSTANTS Node, a, b
VARIABLES owner, count
Init == owner = {} /\ count = 0
Next == \E n \in Node : owner' = (IF owner = {} THEN {n} ELSE {}) /\ count' = (IF count < 9 THEN count + 1 ELSE count)
Swaps == Permutations(Node)
View == owner
OwnsA == a \in owner
OwnsB == b \in owner
TakesB == b \in owner'
Least == owner = {CHOOSE n \in Node : TRUE}
NotLeast == owner \notin {{}, {CHOOSE n \in Node \cup owner : TRUE}}
Both == owner = Node
Twice == count = 2
Often == count = 5
-- CONSTANTS Node = {a, b} a = a b = b
"""
CASES = [
    (RING, "_POSSIBLE Start Full Wraps Rests INVARIANT TypeOK", 0),
    (RING, "_POSSIBLE Full Overfull INVARIANT TypeOK", 10),
    (RING, "_POSSIBLE Jumps", 10),
    (RING, "_POSSIBLE Full PROPERTY Live", 0),
    (RING, "_POSSIBLE Overfull PROPERTY Live", 10),
    (RING, "_POSSIBLE Full CONSTRAINT Low", 10),
    (RING, "_POSSIBLE Wraps CONSTRAINT Low", 10),
    (RING, "_POSSIBLE Fails CONSTRAINT Low", 0),
    (RING, "_POSSIBLE Full ACTION_CONSTRAINT Slow", 0),
    (RING, "_POSSIBLE Full CONSTRAINT Shallow", 10),
    (RING, "_POSSIBLE Overfull INVARIANT Low", 12),
    (RING, "_POSSIBLE Fails", 75),
    (LOCK, "_POSSIBLE OwnsA OwnsB TakesB", 0),
    (LOCK, "_POSSIBLE OwnsA OwnsB TakesB SYMMETRY Swaps", 0),
    (LOCK, "_POSSIBLE Least NotLeast SYMMETRY Swaps", 0),
    (LOCK, "_POSSIBLE Both SYMMETRY Swaps", 10),
    (LOCK, "_POSSIBLE Twice VIEW View", 0),
    (LOCK, "_POSSIBLE Both VIEW View", 10),
]


@pytest.fixture
def quorate(capsys, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def command(line, config, module=RING):
        written(tmp_path, f"{module}-- {config}")
        code, output = run(line.split()), capsys.readouterr()
        return code, " ".join((output.out + output.err).split())

    return command


def statuses():
    return {each.name: each.status for each in api.load("Main.tla").check().properties}


@pytest.mark.parametrize(("module", "config", "expected"), CASES, ids=[config for _, config, _ in CASES])
def test_a_condition_is_reached_where_tlc_counts_it(module, config, expected, quorate):
    assert quorate("tlc Main", config, module)[0] == expected
    for options in ("", "--disk states", "--no-symmetry"):
        assert quorate(f"check Main.tla {options}", config, module)[0] == min(expected, 1), options


def test_the_report_has_a_witness_or_says_that_there_is_none(quorate):
    code, output = quorate("check Main.tla --witness Wraps", "_POSSIBLE Full Wraps Overfull")
    assert code == 1 and "Wraps is reached after 4 steps" in output and "violated: Overfull is unreachable" in output
    assert statuses() == {"Full": Status.REACHED, "Wraps": Status.REACHED, "Overfull": Status.UNREACHED}
    assert quorate("check Main.tla --without Overfull", "_POSSIBLE Full Overfull")[0] == 0
    output = quorate("tlc Main -tool", "_POSSIBLE Overfull")[1]
    assert "2780:1" in output and "The _POSSIBLE predicate Overfull at Main.tla:9 was never witnessed." in output


def test_a_witness_that_a_view_hides_is_found_without_it(quorate):
    assert quorate("tlc Main", "_POSSIBLE Often VIEW View", LOCK)[0] == 10
    assert statuses() == {"Often": Status.REACHED}


def test_a_search_to_some_depth_calls_nothing_unreachable(quorate):
    assert [quorate(f"check Main.tla --depth {depth}", "_POSSIBLE Full")[0] for depth in (2, 3)] == [4, 0]


@pytest.mark.parametrize("command", ["hunt Main.tla --time-limit 5m", "simulate Main.tla"])
def test_walks_find_witnesses_and_call_nothing_unreachable(command, quorate):
    code, output = quorate(command, "_POSSIBLE Start Full Wraps Overfull INVARIANT TypeOK")
    assert code != 1 and output.count("reachable reached") == 3 and "unknown: not reached so far" in output


def test_a_simulation_in_place_of_tlc_passes_only_with_all_witnesses(quorate):
    codes = [quorate("tlc Main -simulate num=9", f"_POSSIBLE {names}")[0] for names in ("Full Wraps", "Overfull")]
    assert codes == [0, 255]


@pytest.mark.parametrize("more", ["", "/\\ TLCSet(n + 1, 1)"])
def test_random_values_leave_a_missing_witness_unknown(more, quorate):
    module = f"VARIABLE n\nInit == n = 0\nNext == n' = RandomElement(1..2) {more}\nMoved == n > 0\nFar == n > 2\n"
    for name, expected in (("Moved", [0, 0]), ("Far", [4, 255])):
        assert [quorate(line, f"_POSSIBLE {name}", module)[0] for line in ("check Main.tla", "tlc Main")] == expected


def test_the_conditions_are_decided_without_a_compiler(quorate, monkeypatch):
    remove_compiler(monkeypatch)
    configs = ("Full", "Overfull", "Full CONSTRAINT Low", "Fails", "Fails CONSTRAINT Low")
    assert [quorate("check Main.tla", f"_POSSIBLE {each}")[0] for each in configs] == [0, 1, 1, 1, 0]
    assert quorate("check Main.tla", "_POSSIBLE Wraps")[0] == 0


def test_an_import_has_reachable(quorate):
    assert quorate("import Main.tla -o ring.spec", "_POSSIBLE Full Overfull")[0] == 0
    results = api.load("ring.spec").check().properties
    assert [(each.kind, each.status) for each in results[:2]] == [
        ("reachable", Status.REACHED),
        ("reachable", Status.UNREACHED),
    ]


@pytest.mark.parametrize("invariant", ["n<4", "n#7"])
def test_a_proof_names_the_conditions_as_not_covered(invariant, quorate):
    module = RING.replace("(n + 1) % 4", "(IF n = 3 THEN 0 ELSE n + 1)")
    for more in ("", "--without Overfull"):
        code, output = quorate(f"prove Main.tla --invariant {invariant} {more}", "_POSSIBLE Overfull Wraps", module)
        assert code == 0 and "not covered: that Overfull is reachable, that Wraps is reachable" in output


@pytest.mark.parametrize("way", WAYS)
def test_a_missing_witness_fails_each_way(way, tmp_path):
    written(tmp_path, f"{RING}-- _POSSIBLE Full Overfull INVARIANT TypeOK")
    Path(tmp_path, "quorate.toml").write_text('[[module]]\npath = "Main.tla"\n')
    ran = run_through(way, tmp_path, "check", "Main.tla")
    assert ran.code == 1 and "Overfull is unreachable" in ran.out


@pytest.mark.parametrize(
    ("config", "message"),
    [("Live", "is a temporal formula"), ("Ful", "is not defined"), ("Low INVARIANT Low", "is in two sections")],
)
def test_a_name_that_does_not_fit_is_an_error(config, message, quorate):
    code, output = quorate("check Main.tla", f"_POSSIBLE {config}")
    assert code == 2 and message in output


LATE = r"""VARIABLES x, h
Init == x = 0 /\ h = 0
Next == h' = h + 1 /\ x' = IF h = 1500 THEN 7 ELSE IF h = 3 THEN 2 ELSE (x + 1) % 2
View == x
Two == x = 2
Low == x < 7
"""
BLINK = r"""VARIABLE x
Init == x = 0
Next == x' = 1 - x
Early == TLCGet("level") < 2000
Eighth == TLCGet("level") = 8
ASSUME TLCSet(1, 0)
Counted == TLCGet("level") < 10 /\ IF TLCGet("level") > TLCGet(1) THEN TLCSet(1, TLCGet("level")) ELSE TRUE
Shallow == TLCGet(1) < 5
"""
TIMED = r"""VARIABLE x
Init == x = 0
Next == TLCGet("level") < 7 /\ x' = IF TLCGet("level") = 5 \/ x = 1 THEN 0 ELSE 1
Short == TLCGet("stats").diameter <= 3
"""


@pytest.mark.parametrize(
    ("module", "config", "name"),
    [
        (LATE, "VIEW View INVARIANT Low _POSSIBLE Two", "Low"),
        (BLINK, "INVARIANT Early _POSSIBLE Eighth", "Early"),
        (BLINK, "CONSTRAINT Counted POSTCONDITION Shallow CHECK_DEADLOCK FALSE", "Shallow"),
        (TIMED, "POSTCONDITION Short CHECK_DEADLOCK FALSE", "Short"),
    ],
    ids=["witness under a view", "witness at a level", "register", "statistics"],
)
def test_a_search_without_the_view_clears_only_what_it_has_decided(module, config, name, quorate):
    assert quorate("check Main.tla", config, module)[0] == 4
    assert statuses()[name] is Status.UNKNOWN
