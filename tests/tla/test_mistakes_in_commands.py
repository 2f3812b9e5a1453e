"""Each command reports an `EXCEPT` that changes nothing, a disabled action, and a primed variable without a value."""

from pathlib import Path

import pytest
from quorate.cli import run

from tests.tla.importing import written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

TYPO = r"""CONSTANT Node
VARIABLE node
Init == node = [n \in Node |-> [role |-> "follower"]]
Next == \E n \in Node : node' = [node EXCEPT ![n].rol = "leader"]
Inv == \A m, n \in Node : node[m].role = "leader" /\ node[n].role = "leader" => m = n
-- CONSTANT Node = {a, b} INVARIANT Inv
"""
DISABLED = r"""VARIABLES a, b
Init == a = 0 /\ b = 0
Inc == a < 3 /\ a' = a + 1 /\ UNCHANGED <<a, b>>
Flip == b' = 1 - b /\ UNCHANGED a
Next == Inc \/ Flip
Inv == a < 2
-- INVARIANT Inv
"""
BEYOND = r"""VARIABLES f, i
Init == f = [k \in 1..2 |-> 0] /\ i = 1
Next == i < 4 /\ f' = [f EXCEPT ![i] = 1] /\ i' = i + 1
Inv == i > 0
-- INVARIANT Inv
"""
LOCK = r"""CONSTANTS Node, Nil
VARIABLES lock, done
Init == lock = Nil /\ done = {}
Acquire(n) == lock = Nil /\ lock' = n /\ UNCHANGED done
Release(n) == lock = n /\ lock' = Nil /\ done' = done \cup {n} /\ UNCHANGED lock
Next == \E n \in Node : Acquire(n) \/ Release(n)
Inv == done = {}
-- CONSTANTS Node = {a, b} Nil = Nil INVARIANT Inv CHECK_DEADLOCK FALSE
"""
STEPS = r"""CONSTANTS Node, Nil
VARIABLES x, y, owner, set, log, f
vars == <<x, y, owner, set, log, f>>
rest == <<owner, set, log, f>>
Init == x = 0 /\ y = 0 /\ owner = Nil /\ set = {} /\ log = <<>> /\ f = [n \in Node |-> 0]
Free == /\ x' \in 0..2 /\ y' \in 0..1 /\ owner' \in Node \cup {Nil} /\ set' \in SUBSET Node
       /\ log' \in {<<>>, <<1>>} /\ f' \in {[n \in Node |-> k] : k \in 0..1}
Up == x < 2 /\ x' = x + 1 /\ UNCHANGED <<y, rest>>
Keep(v) == UNCHANGED v
Do(A(_)) == \E n \in Node : A(n)
Inv == x \in 0..2
-- CONSTANTS Node = {a, b} Nil = Nil INVARIANT Inv
"""
ALWAYS_DISABLED = [
    r"\E n \in Node : owner = n /\ owner' = Nil /\ UNCHANGED vars",
    r"\E k \in 1..x : x' = x - k /\ UNCHANGED vars",
    r"\E k \in 0..3 : k > 0 /\ x' = x - k /\ UNCHANGED vars",
    r"\E n \in Node \ set : set' = set \cup {n} /\ UNCHANGED vars",
    r"\E k \in {0, 1} \ {x} : x' = k /\ UNCHANGED vars",
    r"\E n \in {m \in set : m # owner} : set' = set \ {n} /\ UNCHANGED vars",
    r"set # {} /\ LET n == CHOOSE m \in set : TRUE IN set' = set \ {n} /\ UNCHANGED vars",
    r"log # <<>> /\ log' = SubSeq(log, 2, Len(log)) /\ UNCHANGED vars",
    r"Len(log) > 0 /\ log' = <<>> /\ UNCHANGED vars",
    r"f' = [n \in Node |-> f[n] + 1] /\ UNCHANGED vars",
    r"x < 2 /\ x' = x + 1 /\ (IF y = 0 THEN y' = 1 /\ UNCHANGED x ELSE UNCHANGED y) /\ UNCHANGED rest",
    r"\E n \in set : n # Nil /\ TRUE /\ owner = n /\ owner' = Nil /\ UNCHANGED vars",
    r"(IF Node # {} THEN x' = x + 1 ELSE x' = x - 1) /\ UNCHANGED vars",
    r"x' = x + 1 /\ \A n \in Node : UNCHANGED vars",
    r"x < 2 /\ x' = x + 1 /\ (y < 2 => UNCHANGED vars)",
    r"(\E k \in 1..x : Keep(vars) /\ x' = x - k) \/ Keep(vars)",
    r"\E k \in 1..x : Do(LAMBDA n : x' = x - k /\ UNCHANGED vars)",
    r"\E <<i, j>> \in (0..1) \X (0..1) : <<i, j>> # <<x, y>> /\ x' = i /\ y' = j /\ UNCHANGED vars",
]
NOT_DISABLED_BY_IT = [
    r"x' = y /\ UNCHANGED vars",
    r"\E n \in Node : set' = set \cup {n} /\ UNCHANGED vars",
    r"LET Is(k) == x' = k + y /\ UNCHANGED vars IN Is(0) \/ Is(5 - y)",
    r"x + y > 5 /\ x' = y /\ UNCHANGED vars",
    r"\E k \in 3..x : x' = x - k /\ UNCHANGED vars",
    r"(Up \/ (x + y > 5 /\ UNCHANGED vars)) /\ UNCHANGED x",
    r"Up /\ (y = 1 => UNCHANGED x)",
    r"Up /\ (Node # {} => UNCHANGED x)",
    r"Up /\ (Node # {} => x' = x)",
    r"Up /\ (y < 2 => (Node # {} => Keep(<<x, y>>)))",
    r"Up /\ \A n \in Node : n # Nil => UNCHANGED x",
    r"IF Node # {} THEN Up /\ UNCHANGED x ELSE Up",
    r"LET Frozen == Up /\ UNCHANGED x IN IF Node # {} THEN Frozen ELSE Up",
    r"(Node # {} /\ Up /\ UNCHANGED x) \/ (Node = {} /\ Up)",
    r"IF Node # {} THEN Up /\ Keep(x) ELSE Up",
    r"LET Frozen == Up /\ UNCHANGED x IN (Node # {} /\ Frozen) \/ (Node = {} /\ Up)",
    r"LET Thawed == Node = {} /\ Up IN (Node # {} /\ Up /\ UNCHANGED x) \/ Thawed",
    r"LET A == x' = x + 1 /\ UNCHANGED rest IN IF Node # {} THEN A /\ UNCHANGED <<x, y>> ELSE A /\ UNCHANGED y",
    r"LET A == x' = 1 - x /\ UNCHANGED rest IN (Node # {} /\ A /\ UNCHANGED <<x, y>>) \/ (Node = {} /\ A /\ y' = 0)",
    r"x' = x + 1 /\ UNCHANGED rest /\ IF Node # {} THEN UNCHANGED <<x, y>> ELSE y' = 1",
    r"LET Static == TRUE IN IF Static \/ y = 1 THEN Up /\ UNCHANGED x ELSE Up",
    r"\E n \in Node : IF n # Nil THEN Up /\ UNCHANGED x ELSE Up",
    r"CASE Node # {} -> Up /\ UNCHANGED x [] OTHER -> Up",
    r"IF Node # {} THEN x < 2 /\ x' = x + 1 /\ UNCHANGED <<y, rest>> /\ UNCHANGED x ELSE Up",
    r"x < 2 /\ x' = x + 1 /\ ((x' = x /\ y' = y) \/ (x' # x /\ y' = 1 - y)) /\ UNCHANGED rest",
    r"LET C == (UNCHANGED <<x, y>> \/ y' = 1) /\ UNCHANGED rest IN (x < 2 /\ x' = x + 1 /\ C) \/ (x' = 0 /\ C)",
    r"Up /\ (y = 0 \/ UNCHANGED <<x, y>>)",
    r"Up /\ IF y = 1 THEN UNCHANGED x ELSE TRUE",
    r"x' = x + 1 - y /\ UNCHANGED x /\ y' = y \div y /\ UNCHANGED rest",  # undefined only without it
]
JOBS = r"""VARIABLES job, upgraded
Init == job = [state |-> "new"] /\ upgraded = {}
Upgrade == upgraded' = {"a"} /\ job' = [state |-> job.state, retries |-> 0]
Run == job' = [job EXCEPT !.state = "run"] /\ UNCHANGED upgraded
Retry == upgraded # {} /\ job' = [job EXCEPT !.retries = 1] /\ UNCHANGED upgraded
Next == Run \/ Retry
Known == job.state \in {"new", "run"}
-- INVARIANT Known
"""
MEMBERS = r"""CONSTANT Static
VARIABLES x, epoch
Init == x = 0 /\ epoch = 0
Step(A) == A /\ (Static => UNCHANGED epoch)
Work == x < 3 /\ x' = x + 1 /\ UNCHANGED epoch
Reconfigure == epoch < 2 /\ x' = 0 /\ epoch' = epoch + 1
Next == Step(Work) \/ Step(Reconfigure)
Bounded == x <= 3
-- INVARIANT Bounded CONSTANT Static = TRUE CHECK_DEADLOCK FALSE
"""
MISTAKES = {"Q1150": TYPO, "Q1152": DISABLED}


def output_of(capsys: pytest.CaptureFixture[str]) -> str:
    return " ".join("".join(capsys.readouterr()).split())


@pytest.mark.parametrize("command", ["check", "hunt", "prove", "infer"])
@pytest.mark.parametrize("code", MISTAKES)
def test_a_mistake_fails_the_command(code, command, tmp_path: Path, capsys):
    assert run([command, written(tmp_path, MISTAKES[code])]) == 2
    assert f"error[{code}]" in output_of(capsys)


@pytest.mark.parametrize("command", ["check", "prove"])
@pytest.mark.parametrize("text", [JOBS, MEMBERS], ids=["unevaluated update", "switch"])
def test_a_correct_design_passes(text, command, tmp_path: Path):
    assert run([command, written(tmp_path, text)]) == 0


@pytest.mark.parametrize(("limit", "first"), [("TRUE", 5), ("n < 30000", 29000)], ids=["infinite", "deep"])
def test_an_update_is_confirmed_before_or_after_the_search(limit, first, tmp_path: Path, capsys):
    step = f"{limit} /\\ n' = n + 1 /\\ r' = IF n < {first} THEN r ELSE [r EXCEPT !.b = 1]"
    text = f"VARIABLES n, r\nInit == n = 0 /\\ r = [a |-> 0]\nNext == {step}\nInv == r.a = 0\n"
    assert run(["check", written(tmp_path, f"{text}-- INVARIANT Inv CHECK_DEADLOCK FALSE\n")]) == 2
    assert "error[Q1150]" in output_of(capsys)


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (
            "Sell == x > 0 /\\ x' = x - 1\nNext == IF Sell THEN f' = <<1>> ELSE UNCHANGED <<x, f>>\nInv == x >= 0",
            "`x'` is read before it has a value; put `x' = …` or `UNCHANGED x` before this",
        ),
        (
            "Next == f'[1] = 1 /\\ x' = x\nInv == x >= 0",
            "`f'` is read before it has a value; to change a part, write `f' =",
        ),
        ("Next == f[1]' = 1 /\\ x' = x\nInv == x >= 0", "to change a part, write `f' = [f EXCEPT ![…] = …]`"),
        ("Next == x' = f'[1] /\\ f' = f\nInv == x >= 0", "`f'` is read before it has a value; put `f' = …`"),
        ("Next == UNCHANGED <<x, f>>\nInv == ENABLED (x' > 0)", "`x'` is read before it has a value; put `x' = …`"),
    ],
)
def test_an_early_read_names_the_prime_and_the_repair(text, message, tmp_path: Path, capsys):
    path = written(tmp_path, f"VARIABLES x, f\nInit == x = 2 /\\ f = <<0>>\n{text}\n-- INVARIANT Inv\n")
    assert run(["check", path]) != 0
    assert message in output_of(capsys)


def test_an_early_read_in_the_initial_predicate_has_no_prime(tmp_path: Path, capsys):
    path = written(tmp_path, "VARIABLES x, y\nInit == x = y /\\ y = 0\nNext == UNCHANGED <<x, y>>\n")
    assert run(["check", path]) != 0
    assert "`y` is read before it has a value" in output_of(capsys)


@pytest.mark.parametrize(("code", "text"), [*MISTAKES.items(), ("Q1151", BEYOND)])
def test_in_place_of_tlc_a_mistake_is_one_warning(code, text, tmp_path: Path, capsys):
    assert run(["tlc", written(tmp_path, text)]) == 0
    output = output_of(capsys)
    assert output.count("warning[") == output.count(f"warning[{code}]") == 1 and "No error has been found" in output


@pytest.mark.parametrize("command", ["check", "prove"])
@pytest.mark.parametrize(("limit", "warnings"), [("4", 1), ("3", 0)])
def test_a_key_outside_of_the_domain_in_some_state_is_a_warning(command, limit, warnings, tmp_path: Path, capsys):
    assert run([command, written(tmp_path, BEYOND.replace("i < 4", f"i < {limit}"))]) == 0
    assert output_of(capsys).count("warning[Q1151]") == warnings


@pytest.mark.parametrize("command", ["check", "prove", "infer"])
def test_an_action_that_no_state_enables_fails_the_command(command, tmp_path: Path, capsys):
    assert run([command, written(tmp_path, LOCK)]) == 2
    assert "error[Q1152]" in output_of(capsys)


def test_an_action_that_no_state_enables_fails_the_build_but_not_tlc(tmp_path: Path, monkeypatch, capsys):
    path = written(tmp_path, LOCK)
    monkeypatch.chdir(tmp_path)
    assert (run(["ci", "--no-cache"]), "error[Q1152]" in output_of(capsys)) == (2, True)
    assert (run(["tlc", path]), "Q1152" in output_of(capsys)) == (0, False)


@pytest.mark.parametrize(
    "section",
    [
        "Same == Permutations(Node)\n-- SYMMETRY Same",
        "Few == Cardinality(done) < 2\n-- CONSTRAINT Few",
        "Shown == lock\n-- VIEW Shown",
    ],
)
def test_the_search_for_a_disabled_action_has_the_reductions_of_the_check(section, tmp_path: Path, capsys):
    assert run(["check", written(tmp_path, f"{LOCK}{section}\n")]) == 2
    assert "error[Q1152]" in output_of(capsys)


def test_a_proof_shows_that_an_action_is_disabled_in_infinitely_many_states(tmp_path: Path, capsys):
    text = LOCK.replace("lock, done", "lock, done, time").replace("Init == ", "Init == time = 0 /\\ ")
    text = text.replace(") == lock", ") == time' = time /\\ lock")
    text = text.replace("Next == ", "Next == (time' = time + 1 /\\ UNCHANGED <<lock, done>>) \\/ ")
    assert run(["prove", written(tmp_path, text)]) == 2
    assert "error[Q1152]" in output_of(capsys)


@pytest.mark.costly(per_commit=4)
@pytest.mark.parametrize("action", ALWAYS_DISABLED)
def test_a_search_shows_that_an_unchanged_disables_a_branch(action, tmp_path: Path, capsys):
    assert run(["check", written(tmp_path, f"{STEPS}Act == {action}\nNext == Free \\/ Act\n")]) == 2
    assert "no state of this configuration satisfies both" in output_of(capsys)


@pytest.mark.costly(per_commit=5)
@pytest.mark.parametrize("action", NOT_DISABLED_BY_IT)
def test_a_filter_or_an_otherwise_idle_action_keeps_its_warning(action, tmp_path: Path, capsys):
    assert run(["check", written(tmp_path, f"{STEPS}Act == {action}\nNext == Free \\/ Act\n")]) == 0
    assert "warning[Q1153]" in output_of(capsys)


def test_a_part_of_the_states_does_not_show_that_an_action_is_disabled(tmp_path: Path, capsys):
    text = (
        "VARIABLE x\nInit == x = 0\nNext == x' = x + 1 \\/ (x' = 50 /\\ UNCHANGED x)\nInv == x >= 0\n-- INVARIANT Inv\n"
    )
    path = written(tmp_path, text)
    assert run(["check", path, "--depth", "5"]) != 2
    assert run(["prove", path]) == 0
    assert "Q1152" not in output_of(capsys)


@pytest.mark.parametrize("spec", ["", "Spec == Init /\\ [][Next]_<<>>\n"])
@pytest.mark.parametrize("code", MISTAKES)
def test_lint_finds_a_mistake_without_a_configuration(code, spec, tmp_path: Path, capsys):
    path = Path(written(tmp_path, MISTAKES[code] + spec))
    path.with_suffix(".cfg").unlink()
    exit_code, severity = (0, "warning") if code == "Q1150" else (2, "error")  # only a search confirms Q1150
    assert run(["lint", str(path)]) == exit_code
    assert f"{severity}[{code}]" in output_of(capsys)


@pytest.mark.parametrize("first", ["Load(r, r')", "[a |-> 0, b |-> 0] = r'"])
def test_lint_takes_each_way_in_which_a_variable_can_get_a_value(first, tmp_path: Path, capsys):
    text = f"CONSTANT Load(_, _)\nVARIABLE r\nInit == r = [a |-> 0]\nNext == {first} \\/ r' = [r EXCEPT !.b = 1]\n"
    path = Path(written(tmp_path, text))
    path.with_suffix(".cfg").unlink()
    assert run(["lint", str(path)]) == 0
    assert "Q1150" not in output_of(capsys)


@pytest.mark.parametrize("symmetry", ["", "-- SYMMETRY Same"])
def test_a_search_under_a_view_calls_no_action_disabled(symmetry, tmp_path: Path, capsys):
    text = r"""CONSTANT Node
VARIABLES x, n
Init == x = 0 /\ n = 0
Next == (n < 3 /\ n' = n + 1 /\ UNCHANGED x) \/ (x' = (IF n = 3 THEN x ELSE 1) /\ UNCHANGED <<x, n>>)
Inv == x = 0
View == x
Same == Permutations(Node)
-- CONSTANT Node = {a, b} INVARIANT Inv VIEW View
"""
    assert run(["check", written(tmp_path, text + symmetry)]) == 0
    assert "Q1152" not in output_of(capsys)
