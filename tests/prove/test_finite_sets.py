"""Facts about finite sets prove what first-order logic cannot, and no encoding proves a mistake with them."""

from random import Random

import pytest
from quorate.prove.counting import cells, finite_sets
from quorate.prove.instance.induction import prove_instance
from quorate.prove.logic import terms as t
from quorate.prove.prove import build_full_plan
from quorate.prove.solver.budget import hang_timeout_seconds, seconds_to_steps
from quorate.prove.solver.finite_scope import FiniteCheck, FiniteModel, uniform_scope
from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.prove.solver.smtlib import ScriptWriter
from quorate.prove.solver.strategies import ENCODINGS
from quorate.prove.validation.cross_check import FalseProof
from quorate.prove.validation.validate import validate_plan
from quorate.search.check import check
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.fuzz.solvers import solving_here
from tests.prove.proving import spec, verdict

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def solvers():
    with solving_here():
        yield


PIPELINE = """
spec Pipeline
sort Job
enum Stage = new, read, parsed, checked, built, stored, done
state stage: Map[Job, Stage] = [j in Job -> new]
state open: 0..size(Job) = 0
state heavy: 0..size(Job) = 0
define at(stages in Set[Stage]) = size({j in Job | stage[j] in stages})
action begin(j in Job)
    require stage[j] == new
    stage[j] := read
    open := open + 1
action work(j in Job, to in {parsed, checked})
    require stage[j] in {read, parsed}
    stage[j] := to
action build(j in Job)
    require stage[j] == checked
    stage[j] := built
    heavy := heavy + 1
action finish(j in Job)
    require stage[j] in {built, stored}
    stage[j] := done
    open := open - 1
    heavy := heavy - 1
invariant Counted
    open == at({read, parsed, checked, built, stored})
    heavy == at({built, stored})
    open + at({new}) + at({done}) == size(Job)
    heavy == size(Job) => forall j in Job: stage[j] != new
"""

LINE = """
spec Line
sort Guest
record Ticket(guest: Guest, late: Bool)
state lines: Map[Bool, Seq[0..2*size(Guest), Ticket]] = [b in Bool -> []]
action join(door in Bool, x in Ticket)
    require x not in lines[door]
    lines[door] := append(lines[door], x)
action serve(door in Bool)
    require lines[door] != []
    lines[door] := tail(lines[door])
invariant Once
    forall b in Bool, i, j in 1..length(lines[b]): lines[b][i] == lines[b][j] => i == j
"""

WAITING = """
spec Waiting
sort Guest
state line: Seq[0..size(Guest), Guest] = []
action join(g in Guest)
    require g not in line
    line := append(line, g)
invariant Once
    forall i, j in 1..length(line): line[i] == line[j] => i == j
invariant AsLong
    length(line) == size({g in Guest | g in line})
proof AsLong from Once
"""

COINS = """
spec Coins
sort Purse
constant minted: Int
assume minted > 0
record Coin(purse: Purse, nth: 1..minted)
state bank: 0..minted = minted
state held: Map[Purse, 0..minted] = [p in Purse -> 0]
action draw(p in Purse)
    require bank > 0 and held[p] < minted
    bank := bank - 1
    held[p] := held[p] + 1
invariant AllThere
    bank + size({Coin(p, k) for p in Purse, k in 1..minted where k <= held[p]}) == minted
"""

BIDS = """
spec Bids
order Bidder
state bid: Map[Bidder, 0..5] = any
state in_time: Set[Bidder] = any
state winner: Bidder? = none
action close
    require in_time != {}
    winner := min b in in_time where forall other in in_time: bid[b] >= bid[other]
invariant Cheapest
    in_time != {} => exists b in in_time: forall other in in_time: bid[b] <= bid[other]
"""

SQUARES = """
spec Doubles
constant most: Int
assume most > 0
state got: Seq[0..most, 0..2*most] = []
action add
    require length(got) < most
    got := append(got, 2 * length(got))
invariant InOrder
    got == [2 * i for i in 0..length(got)-1]
"""

SHELF = """
spec Shelf
sort Book
type Count = 0..
state shelf: Seq[Count, Book] = []
state lent: Set[Book] = {}
action put(b in Book)
    require b not in lent
    shelf := append(shelf, b)
action lend(b in Book)
    lent := lent union {b}
    shelf := [each for each in shelf where each != b]
invariant NotLent
    forall i in 1..length(shelf): shelf[i] not in lent
"""

GROWING = """
spec Growing
sort Key
state keys: Set[Key] = {}
define seen = {k in Key | k in keys}
action add(k in Key)
    keys := keys union {k}
step Grows
    exists before in old({seen}): before subset seen
"""


def numbered(text, sort):
    """The spec with an interval in place of a sort."""
    declared = f"constant last: Int\nassume last > 0\ntype {sort} = 1..last"
    return replaced(text, (f"sort {sort}", declared)).replace(f"size({sort})", "last")


IDLE = """
spec Idle
sort Job
enum Stage = new, busy, done
state stage: Map[Job, Stage] = [j in Job -> new]
state open: 0..size(Job) = 0
define shown = [j in Job -> stage[j] == done or stage[j] == busy and open > 0]
action begin(j in Job)
    require stage[j] == new
    stage[j] := busy
    open := open + 1
action finish(j in Job)
    require stage[j] == busy
    stage[j] := done
    open := open - 1
invariant Counted
    open == size({j in Job | stage[j] == busy})
step OneAtATime
    (exists j in Job: not old(shown[j]) and shown == old(updated(shown, j, true))) or shown == old(shown)
"""

DESIGNS = {
    "control states in an interval": (numbered(PIPELINE, "Job"), "Counted.3 by build", "({done}) ==", "({built}) =="),
    "a stuttering step": (numbered(IDLE, "Job"), "OneAtATime by finish", "open > 0", "open > 1"),
    "a filtered sequence": (SHELF, "NotLent by lend", "where each != b", "where each == b"),
    "a literal set of sets": (GROWING, "Grows by add", "keys union {k}", "{k}"),
    "control states": (
        PIPELINE,
        "Counted.2 by work",
        "stage[j] in {read, parsed}",
        "stage[j] in {read, parsed, built}",
    ),
    "a queue without repetitions": (LINE, "join: line 8 is defined", "0..2*size(Guest)", "0..2*size(Guest)-1"),
    "its set of items": (WAITING, "AsLong from Once", "g in line})", "g in line and g != line[1]})"),
    "pairs": (COINS, "AllThere by draw", "k <= held[p]", "k < held[p]"),
    "least elements": (BIDS, "close: line 9 is defined", "bid[b] >= bid[other]", "bid[b] > bid[other]"),
    "a listed sequence": (SQUARES, "InOrder by add", "2 * length(got))", "2 * length(got) + 1)"),
}


@pytest.mark.costly
@pytest.mark.parametrize("name", DESIGNS)
def test_a_design_is_proved(name):
    assert verdict(DESIGNS[name][0]).assurance is Assurance.PROVED


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("name", DESIGNS)
def test_no_encoding_proves_its_mutant(name):
    """A proof would stop at the counterexample of a finite scope, so the solver gets the facts directly."""
    text, label, *edit = DESIGNS[name]
    plan, child, limit = build_full_plan(spec(replaced(text, tuple(edit)))), SolverProcess(), seconds_to_steps(0.03)
    (o,) = (o for o in plan.obligations if o.name == label)
    for encoding in (each for each in ENCODINGS.values() if not each.style.skolem):
        script = ScriptWriter(plan.vocabulary, encoding.style).write_script(o.facts, o.goal)
        assert child.ask(encoding.make_request(script, limit), hang_timeout_seconds(limit))["answer"] in (
            "sat",
            "unknown",
        )
    child.close()


def random_counts(random):
    def test(depth=2):
        if depth and random.random() < 0.6:
            return f"({test(depth - 1)} {random.choice(['and', 'or', '=>', '<=>'])} {test(depth - 1)})"
        return random.choice(["s[x] == a", "s[x] != b", "s[x] == s[boss]", "on[x]", "x == boss", "n[x] > 0", "flag"])

    updates = ["s[p] := c", "s[q] := s[p]", "on[q] := not on[p]", "n[p] := 1 - n[q]", "boss := q", "flag := on[p]"]
    body = "".join(f"    {each}\n" for each in random.sample(updates, 3))
    return f"""
spec Counts
sort P
enum S = a, b, c
state s: Map[P, S] = any
state on: Map[P, Bool] = any
state n: Map[P, 0..1] = any
state boss: P = any
state flag: Bool = any
action go(p, q in P)
{body}
invariant Some
    size({{x in P | {test()}}}) <= size({{x in P | {test()}}}) + size({{x in P | s[x] == c}})
"""


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("seed", range(16))
def test_the_laws_of_cells_hold_in_all_small_structures(seed):
    text = random_counts(Random(seed))
    plan = build_full_plan(spec(numbered(text, "P") if seed >= 12 else text))
    (o,) = (o for o in plan.obligations if o.name == "Some by go")
    laws = [*cells.cell_laws(o.goal, [f.formula for f in o.hypotheses], plan.vocabulary, cells.CellLawDetail.ELEMENTS)]
    check = FiniteCheck(uniform_scope(plan, 2 + seed % 2), 10.0)
    assert len(laws) > 2
    assert check.decide((), t.and_(*laws), smallest=False, model=False).facts == ()
    assert isinstance(check.decide((), t.not_(t.and_(*laws)), smallest=False), FiniteModel)
    check.close()


def test_the_validation_finds_a_wrong_law_of_cells(monkeypatch):
    monkeypatch.setattr(cells, "_size_as_cell_sum_law", lambda whole, _: t.eq(whole.size, t.integer(0)))
    with pytest.raises(FalseProof, match="a law of sizes is false"):
        validate_plan(build_full_plan(spec(PIPELINE)))


def test_the_validation_finds_a_wrong_law_of_sequences(monkeypatch):
    monkeypatch.setattr(finite_sets, "sort_size_term", lambda *_: t.integer(1))
    with pytest.raises(FalseProof, match="the fact `length of line` is false"):
        validate_plan(build_full_plan(spec(WAITING)))


def test_the_validation_finds_a_wrong_law_of_keys(monkeypatch):
    monkeypatch.setattr(finite_sets, "_extreme_key_facts_for_claim", lambda claim: [t.FALSE])
    with pytest.raises(FalseProof, match="the fact `extreme key 1` is false"):
        validate_plan(build_full_plan(spec(BIDS)))


def nested(depth):
    steps = "".join(
        f"define level{i + 1} = {{Put(e.key, e.old, none, e.sync) for e in level{i} where e is Put and e in log}}\n"
        for i in range(depth)
    )
    return f"""
spec Nested
sort Key
enum Entry = Put(key: Key, old: Key?, new: Key?, sync: Bool), Drop(key: Key, old: Key?), Mark(key: Key)
state log: Set[Entry] = {{}}
define level0 = {{e in log | e is Put}}
{steps}
action copy
    log := log union level{depth}
invariant NoMark
    forall e in log: e is not Mark
"""


def test_nested_comprehensions_do_not_multiply_the_cases_of_an_enum():
    def work(depth):
        return next(build_full_plan(spec(nested(depth))).evaluator.signature.counter)

    assert work(6) <= 2 * work(3)
    assert verdict(nested(6)).assurance is Assurance.PROVED


@pytest.mark.parametrize(
    "flags",
    [
        "[i != 25 or not lamp for i in 20..29]",
        "[false for i in 20..29 where i == 25 and lamp]",
        "[false for i in 0..1 where lamp and exists k in 40..50: k > 45 + i]",
    ],
)
def test_an_instance_has_all_numbers_of_a_listed_sequence(flags):
    text = f"""
spec Listed
type Count = 0..
state lamp: Bool = false
define flags: Seq[Count, Bool] = {flags}
action light
    lamp := true
invariant AllTrue
    forall b in flags: b
instance small
    Count <= 2
"""
    loaded = spec(text)
    assert prove_instance(loaded, loaded.instances[0], 1, 10.0).assurance is not Assurance.INDUCTIVE


def random_filter(random):
    def listed(depth):
        source = listed(depth - 1) if depth and random.random() < 0.3 else random.choice(["s", "s", "1..2", "0..n"])
        x = f"x{depth}"
        test = random.choice([f"{x} != n", f"{x} < n", f"{x} == 1 or on", f"{x} in s", "on"])
        return f"[{random.choice([x, x, f'2 - {x}', 'n'])} for {x} in {source} where {test}]"

    claims = ["length(kept) <= length(s)", "n not in kept", "kept != [1, 2]", "kept == [] or kept[1] <= n", "kept == s"]
    return f"""
spec Filter
state s: Seq[0..3, 0..2] = any
state n: 0..2 = any
state on: Bool = any
define kept: Seq[0..3, 0..2] = {listed(1)}
action toggle
    on := not on
invariant Claim
    {" or ".join(random.sample(claims, 3))}
instance small
"""


@pytest.mark.parametrize("seed", range(8))
def test_a_filter_means_the_same_in_proofs_and_in_the_interpreter(seed):
    loaded = spec(random_filter(Random(seed)))
    holds = not check(loaded, loaded.instances[0]).violations
    assert (prove_instance(loaded, loaded.instances[0], 1, 10.0).assurance is Assurance.INDUCTIVE) == holds
    assert validate_plan(build_full_plan(loaded)).states
