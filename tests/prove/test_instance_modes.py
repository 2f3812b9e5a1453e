"""Regression tests for bounded model checking, k-induction, and reports of failed proofs.

Each spec here once had a wrong or unhelpful result.
"""

import threading

import pytest
from quorate.language.ir import Spec
from quorate.prove.instance.bounded_check import ENGINE
from quorate.prove.instance.induction import prove_instance
from quorate.prove.options import ProofOptions
from quorate.prove.planning.obligations import plan_obligations
from quorate.prove.prove import ProofProgress, prove, spec_with_proof_network
from quorate.report.text.exploration import answer
from quorate.report.text.proof import report
from quorate.report.text.style import Style
from quorate.search.check import check
from quorate.search.options import Options
from quorate.source import SpecError
from quorate.support.budget import Budget
from quorate.verdict import Assurance, Status, Verdict

from tests.prove.proving import failed, spec, verdict

Found = dict[str, int]
"""The number of steps to each violated or reached property."""


def lengths(verdict: Verdict) -> Found:
    found = (Status.VIOLATED, Status.REACHED)
    return {p.name: len(p.trace.steps) for p in verdict.properties if p.status in found and p.trace is not None}


def explored(read: Spec, depth: int = 4) -> Found:
    """The findings of the interpreter, after a check that bounded model checking has the same."""
    options = Options(depth=depth, deadlock=False)
    expected = lengths(check(read, read.instances[0], options))
    assert lengths(check(read, read.instances[0], options, engine=ENGINE)) == expected
    return expected


def inductive(read: Spec, k: int = 1) -> bool:
    return prove_instance(spec_with_proof_network(read), read.instances[0], k, 10.0).assurance is Assurance.INDUCTIVE


@pytest.mark.parametrize(("positions", "expected"), [(1, {"Low": 2}), (2, {"Low": 2}), (3, {"Low": 2, "Small": 3})])
def test_a_constraint_is_false_if_its_sequence_is_longer_than_the_order(positions: int, expected: Found) -> None:
    read = spec(f"""
spec Long
order Position from zero
state x: 0..3 = 0
state log: Seq[Position, Bool] = []
action up
    require x < 3
    x := x + 1
invariant Low
    x < 2
invariant Small
    x < 3
instance one
    Position = {positions}
    constraint x < 2 or log != [true, true]
""")
    options = Options(depth=4, deadlock=False, stop_at_first=False)
    assert lengths(check(read, read.instances[0], options)) == expected
    assert lengths(check(read, read.instances[0], options, engine=ENGINE)) == expected


# --- integers outside of all declared ranges --------------------------------------------------------

UNDECLARED = {
    # the value is in a set literal in the domain of a `pick`
    "pick": """
state s: Set[0..3] = {}
state x: 0..60 = 0
action go
    pick k in s union {50}
    x := k
invariant P
    x != 50
""",
    # the value is in the domain of a parameter
    "parameter": """
state done: Bool = false
action go(k in {100, 200})
    done := k == 200
invariant P
    not done
""",
    # the value is computed in a comprehension
    "comprehension": """
state x: 0..3 = 0
action up
    require x < 3
    x := x + 1
invariant P
    not exists y in {z * 10 for z in {x, 1}}: y == 30
""",
    # the value is computed, and tested for membership in a set
    "membership": """
state x: 0..3 = 0
action up
    require x < 3
    x := x + 1
invariant P
    x * 100 - 7 not in {n * 1 for n in {293, 5}}
""",
    # the value is the result of a definition, in a negative range
    "definition": """
state x: -2..0 = 0
define scaled(n in -2..0) = {n * n * 25}
action down
    require x > -2
    x := x - 1
invariant P
    forall y in scaled(x): y < 100
""",
    # the value is that of a local name, and picked
    "let": """
state x: 0..9 = 0
action go
    let y = (x + 1) * 100
    pick z in {y, y + 1}
    require z == 201
    x := 9
action up
    require x < 2
    x := x + 1
invariant P
    x < 9
""",
    # the value is the key of a greatest element
    "key": """
state s: Set[0..3] = {}
action add(k in 0..3)
    s := s union {k}
invariant P
    s == {} or (min x in {y * 7 for y in s} by 0 - x) < 14
""",
    # the value is that of a constant
    "constant": """
constant N: Int
state x: 0..3 = 0
action up
    require x < 3
    x := x + 1
invariant P
    forall y in {x + N}: y != 1003
""",
}


@pytest.mark.parametrize("name", UNDECLARED)
def test_formulas_cover_all_integers_that_occur(name: str) -> None:
    constant = "    N = 1000\n" if name == "constant" else ""
    read = spec(f"spec Beyond{UNDECLARED[name]}instance i\n    allow deadlock\n{constant}")
    assert "P" in explored(read)
    assert not inductive(read)


def test_constant_set_contains_only_its_declared_elements() -> None:
    read = spec("""
spec Constant
constant s: Set[0..3]
state x: Bool = false
action go(k in {2, 50})
    require k in s
    x := k == 50
invariant P
    not x
instance i
    s = {1, 2}
""")
    assert explored(read) == {}
    assert inductive(read)


def test_too_many_integers_are_an_error() -> None:
    read = spec("""
spec Many
state x: 0..100000 = 0
action up
    require x < 100000
    x := x + 1
invariant P
    x < 100000
instance i
    allow deadlock
""")
    with pytest.raises(SpecError, match="too many integers"):
        check(read, read.instances[0], Options(depth=2, deadlock=False), engine=ENGINE)


def test_undefined_operation_before_the_end_of_an_order_is_found() -> None:
    """If an evaluation would meet both, the first one counts. Here, `o` is none before `r.next` is evaluated."""
    read = spec("""
spec Mixed
order Rank from zero
state r: Rank = zero
state o: Bool? = false
action drop
    require r != zero
    o := none
action mix
    r := if the o then r.next else r.next
invariant P
    r == r
instance i
    Rank = 2
""")
    assert explored(read) == {"Undefined": 2}


# --- properties that are undefined ------------------------------------------------------------------

PARTIAL = """
spec Partial
order Rank from zero
sort Node
state last: Node? = none
state r: Rank = zero
state log: Seq[0..2, Node] = []
state s: Set[Node] = {}
action take(n in Node)
    require last == none
    last := n
action up
    r := r.next
action add(n in Node)
    require length(log) < 2
    log := append(log, n)
action join(n in Node)
    s := s union {n}
"""

UNDEFINED = {
    "the value of none": "(the last) in s or true",
    "the element after the last of an order": "r <= r.next",
    "the element before zero": "r.prev <= r",
    "a position past the end": "length(log) < 2 or log[2] == log[3] or true",
    "a prefix that is too long": "log[..1] == log[..1]",
    "the greatest of nothing": "(max n in s by r) in s",
    "two greatest elements": "s == {} or (max n in s by r) in s",
    "a sequence that gets too long": "forall n in Node: length(append(log, n)) > 0",
}


@pytest.mark.parametrize("kind", ["invariant", "step"])
@pytest.mark.parametrize("what", UNDEFINED)
def test_undefined_property_is_found(what: str, kind: str) -> None:
    read = spec(f"{PARTIAL}{kind} P\n    {UNDEFINED[what]}\ninstance i\n    Node = 2\n    Rank = 2\n")
    assert set(explored(read, depth=3)) <= {"Undefined", "Range"} and explored(read, depth=3)
    assert not inductive(read)


def test_clause_guards_later_clauses() -> None:
    read = spec(f"""{PARTIAL}
invariant Guarded
    last != none => (the last) == last
invariant False
    last != none
    (the last) == last
instance i
    Node = 2
    Rank = 2
""")
    assert explored(read) == {"False": 0}
    found = prove_instance(read, read.instances[0], 1, 10.0)
    assert lengths(found) == {"False": 0} and found.assurance is Assurance.VIOLATED


def test_greatest_element_may_be_missing_in_an_untaken_branch() -> None:
    """Regression: the lemma was translated to imply that `s` is never empty, so everything was proved."""
    text = """
spec Branch
state s: Set[0..3] = {}
state bad: Bool = false
action add(k in 0..3)
    s := s union {k}
action trouble
    require s == {}
    bad := true
lemma Greatest
    (if s == {} then 0 else (max x in s)) <= 3
    (if s == {} then [n in 0..1 -> 0] else [n in 0..1 -> (max x in s)])[1] <= 3
invariant Fine
    not bad
reachable R
    3 in s
instance i
    allow deadlock
"""
    found = verdict(text)
    assert found.assurance is Assurance.VIOLATED and [p.name for p in found.violations] == ["Fine"]
    assert explored(spec(text))["Fine"] == 1


# --- set sizes, limits and constants of an instance -------------------------------------------------


def test_set_sizes_and_message_limits_are_supported() -> None:
    read = spec("""
spec Limited
sort Node
message Hi(k: 0..3) from Node
network lossy, duplicating, reordering
role Node
    durable k: 0..3 = 0
    action greet
        require k < 3
        k := k + 1
        send Hi(k)
invariant Small
    forall n in Node: n.k < 3
invariant Few
    size({n in Node | n.k > 0}) < 2
    size(sent Hi) <= 2
instance i
    Node = 2
    messages <= 2
    allow deadlock
""")
    assert explored(read) == {"Few": 2}


def test_shortest_run_of_all_interpretations_is_shown() -> None:
    read = spec("""
spec Worlds
constant far: Bool
state x: 0..3 = 0
action step
    require x < 3
    x := x + 1
invariant P
    x < (if far then 1 else 3)
instance i
    allow deadlock
""")
    assert explored(read) == {"P": 1}


def test_queues_are_rejected_by_the_bounded_check() -> None:
    read = spec("""
spec Queues
sort Node
message Hi from Node to Node
network fifo
role Node
    durable heard: Bool = false
    action greet(n in Node)
        send Hi to n
    on Hi(m)
        heard := true
invariant P
    forall n in Node: n.heard => n.heard
instance i
    Node = 2
""")
    with pytest.raises(SpecError) as error:
        check(read, read.instances[0], Options(depth=2, deadlock=False), engine=ENGINE)
    assert [d.code for d in error.value.diagnostics] == ["Q0902"]


def test_message_limit_with_sets_in_messages_is_rejected() -> None:
    read = spec("""
spec Whole
sort Node
message Hi(known: Set[Node]) from Node
network lossy, duplicating, reordering
role Node
    durable known: Set[Node] = {self}
    action greet
        send Hi(known)
invariant P
    forall n in Node: n in n.known
instance i
    Node = 2
    messages <= 1
    allow deadlock
""")
    with pytest.raises(SpecError, match="inside elements, keys or messages"):
        prove_instance(read, read.instances[0], 1, 10.0)


def test_constants_with_nested_sets_are_rejected() -> None:
    read = spec("""
spec Whole
sort Node
constant allowed: Set[Set[Node]]
state s: Set[Node] = {}
action go(x in allowed)
    s := x
invariant P
    s == {} or s in allowed
instance i
    Node = 1
    allow deadlock
""")
    with pytest.raises(SpecError, match="inside elements or keys"):
        check(read, read.instances[0], Options(depth=2, deadlock=False), engine=ENGINE)


LARGE = """
spec Large
sort Node
state s: Set[Node] = {{}}
action add(n in Node)
    s := s union {{n}}
invariant P
    forall a, b, c, d, e, f in Node: {}
instance i
    Node = 40
"""


@pytest.mark.parametrize(
    "body",
    [
        "a in s or b in s or c in s or d in s or e in s or f not in s",
        "a != b or b != c or c != d or d != e or e != f or a == f",
    ],
)
@pytest.mark.slow
def test_the_limit_of_work_ends_the_grounding(body: str) -> None:
    read = spec(LARGE.format(body))
    found = prove_instance(read, read.instances[0], 1, 0.1)
    assert found.assurance is Assurance.INCONCLUSIVE and "too large" in found.obligations[-1].message
    bounded = check(read, read.instances[0], Options(deadlock=False, budget=Budget(0.1)), engine=ENGINE)
    assert bounded.cut == "time" and answer(bounded)[0].endswith("; no violation so far")


def test_default_depth_is_reported() -> None:
    read = spec("spec S\nstate x: Bool = false\naction a\n    x := true\ninvariant P\n    x or not x\ninstance i\n")
    assert check(read, read.instances[0], Options(deadlock=False), engine=ENGINE).depth_bound == 10


# --- results of proofs ------------------------------------------------------------------------------


def test_run_that_breaks_the_assumptions_is_not_a_violation() -> None:
    """Regression: the search for counterexamples let the size of a sort be any integer, so N could be 0."""
    found = verdict("""
spec Assumed
sort Node
constant N: Int
assume N >= size(Node)
state done: Bool = false
action finish(a in Node, b in Node)
    require a != b and N < 2
    done := true
invariant NeverDone
    not done
reachable R
    not done
""", timeout=0.2)  # fmt: skip
    assert found.assurance is not Assurance.VIOLATED


def test_assumptions_may_contain_large_integers() -> None:
    """Regression: the prover reported that no initial state satisfies the assumption."""
    found = verdict("""
spec Large
constant N: Int
assume N > 10
state x: 0..N = 0
action go
    require x < 3
    x := x + 1
invariant P
    x < 4
reachable R
    x == 1
""")
    assert found.assurance is Assurance.PROVED


COUNTED = """
spec Counted
sort Node
state marked: Set[Node] = {{}}
action mark(n in Node)
    marked := marked union {{n}}
invariant P
    {clause}
reachable R
    marked != {{}}
"""


@pytest.mark.parametrize(("nodes", "clause"), [
    (1, "(exists n in Node: n not in marked) or exists a, b in Node: a != b"),
    (4, "forall a, b, c, d in marked: a == b or a == c or a == d or b == c or b == d or c == d"),
])  # fmt: skip
def test_property_that_fails_for_a_single_size_is_refuted(nodes: int, clause: str) -> None:
    found = verdict(COUNTED.format(clause=clause), timeout=1.0)
    assert found.assurance is Assurance.VIOLATED
    sizes = [o.failure.sizes for o in found.obligations if o.failure is not None]
    assert sizes == [(("Node", str(nodes)),)]


STEPS = """
spec Steps
state a: Bool = false
state b: Bool = false
action go
    b := if a then true else b
lemma A
    not a
lemma B
    not b
"""


@pytest.mark.parametrize(("named", "missing"), [("A", "`B` itself"), ("B", "`A`")])
def test_missing_premise_of_a_proof_is_reported(named: str, missing: str) -> None:
    found = verdict(f"{STEPS}proof B by go from {named}\n")
    assert failed(found) == ["B by go"]
    assert f"is proved if `from` also names {missing}" in " ".join(report(found, Style(500)).split())


def test_proofs_include_crashes_of_nodes_without_volatile_fields() -> None:
    """Regression: a crash breaks connections, which proofs do not model, so the crash was an error there."""
    found = verdict("""
spec Links
sort Node
message Hi from Node to Node
network fifo, breaking
role Node
    fault crash
    durable heard: Bool = false
    on Hi(m)
        heard := true
invariant P
    forall n in Node: n.heard => sent Hi to n
instance i
    Node = 2
""")
    assert found.assurance is Assurance.PROVED


# --- interrupts and progress ------------------------------------------------------------------------

SLOW = f"{PARTIAL}invariant P\n    last == none or last != none\ninvariant Q\n    forall n in Node: n in s => n in s\n"


def test_no_thread_waits_after_an_interrupt() -> None:
    """Regression: after an interrupt, obligations waited for earlier ones that were never tried."""
    before = set(threading.enumerate())

    def interrupt(progress: ProofProgress) -> None:
        raise KeyboardInterrupt

    found = prove(spec(SLOW), ProofOptions(cache=False, explore=0.0, jobs=2), interrupt)
    assert found.cut == "interrupted" and found.assurance is Assurance.INCONCLUSIVE
    left = [thread for thread in threading.enumerate() if thread not in before]
    for thread in left:
        thread.join(60)
    assert not any(thread.is_alive() for thread in left)


def test_obligations_not_tried_before_an_interrupt_are_only_counted() -> None:
    def interrupt(progress: ProofProgress) -> None:
        raise KeyboardInterrupt

    found = prove(spec(SLOW), ProofOptions(cache=False, explore=0.0, jobs=1), interrupt)
    text = report(found, Style(200))
    assert "\nunknown: not proved: interrupted:" in text and "\n  unknown:" not in text


def test_interrupted_induction_keeps_violations_and_proves_nothing() -> None:
    properties = "invariant False\n    last == none\ninvariant True\n    s == s\n"
    read = spec(f"{PARTIAL}{properties}instance i\n    Node = 2\n    Rank = 2\n")

    def interrupt(progress: ProofProgress) -> None:
        if progress.decided == 2:
            raise KeyboardInterrupt

    found = prove_instance(read, read.instances[0], 1, 10.0, interrupt)
    assert found.cut == "interrupted"
    assert [o.status for o in found.obligations] == [Status.UNKNOWN, Status.VIOLATED, Status.UNKNOWN]


def test_progress_counts_all_obligations() -> None:
    read = spec(SLOW)
    seen: list[ProofProgress] = []
    prove(read, ProofOptions(cache=False, explore=0.0, jobs=1), seen.append)
    assert seen[-1].decided == seen[-1].obligations == len(plan_obligations(read).obligations)
