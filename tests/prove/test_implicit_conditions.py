"""What a spec needs without stating it: types with values, and defined expressions outside of steps and clauses."""

from dataclasses import replace

import pytest
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.prove.instance import bounded_check
from quorate.prove.instance.induction import prove_instance
from quorate.prove.prove import prove, spec_with_proof_network
from quorate.search.check import check
from quorate.search.options import Options
from quorate.search.problem import problem
from quorate.source import SpecError
from quorate.verdict import Assurance, Status

from tests.edits import replaced
from tests.refinement.pairs import checked, loaded, violated
from tests.refinement.test_refinement_proofs import OPTIONS, proof, proved

BRIEF = replace(OPTIONS, timeout=0.05)
FLIP = "    state b: Bool = false\n    action flip\n        b := not b\n"


def unproved(text, abstract=""):
    found = proof(text, abstract, BRIEF)
    assert found.assurance is not Assurance.PROVED and not any(p.kind == "liveness" for p in holding(found))
    return [o.name for o in found.obligations if o.status is not Status.HOLDS]


def holding(found):
    return [p for p in found.properties if p.status is Status.HOLDS and p.name != "Always"]


# --- refinements


@pytest.mark.parametrize("type_", ["1..N", "Map[Bool, 1..N]", "Pair", "Choice", "Seq[0..N - 1, Bool]"])
def test_an_abstract_ghost_without_a_value_gives_no_invariant(type_):
    types = "    record Pair(x: Bool, y: 1..N)\n    enum Choice = one(u: 1..N), other(v: 2..N)\n"
    head = f"    constant N: 0..2\n{FLIP}"
    abstract = f"{head}{types}    ghost g: {type_} = any\n    invariant Positive\n        N > 0\n"
    text = f"{head}    refinement R of abstract\n"
    assert not proved(proof(text, abstract, BRIEF))
    assert proof(f"{text}    assume N > 0\n", abstract).assurance is Assurance.PROVED


def test_an_abstract_ghost_set_always_has_a_value():
    head = f"    constant N: 0..2\n{FLIP}"
    found = proof(f"{head}    refinement R of abstract\n", f"{head}    ghost g: Set[1..N] = any\n")
    assert found.assurance is Assurance.PROVED


def test_the_length_of_an_image_is_within_the_abstract_range():
    head = f"    constant N: -1..1\n{FLIP}"
    abstract = f"{head}    state s: Seq[0..N, Bool] = any\n    invariant NotNegative\n        N >= 0\n"
    text = f"{head}    refinement R of abstract\n        s = []\n"
    assert not proved(proof(text, abstract, BRIEF))
    assert proof(f"{text}    assume N >= 0\n", abstract).assurance is Assurance.PROVED


# --- liveness

FINISH = """
    sort Node
    constant c: Node?
    state done: Bool = false
    action finish(n in Node)
        fair
        done := true
"""
RANKING = "    proof Ends\n        decreases {b in Bool | not done}\n"
ENDS = "    liveness Ends\n        eventually done\n"
FOR_SOME = FINISH + replaced(ENDS, ("eventually", "forall n in {the c}: eventually")) + RANKING
OTHER_STEP = (
    FINISH + "    action other(n in Node)\n        fair where the c == n\n        done := true\n" + ENDS + RANKING
)
STRONG = (
    replaced(FINISH, ("fair", "strongly fair"))
    + ENDS
    + "    liveness Always\n        true leads to true\n    proof Always\n        decreases {b in Bool | false}\n"
    + "    proof Ends\n        by strong finish(the c) from Always\n"
)


@pytest.mark.parametrize("text", [FOR_SOME, OTHER_STEP, STRONG], ids=["domain", "fair where", "by strong"])
def test_each_part_of_a_liveness_property_must_be_defined(text):
    assert all(" is defined" in name for name in unproved(text))
    assert proof(text + "    assume c != none\n").assurance is Assurance.PROVED


def test_check_reports_an_undefined_domain_of_a_liveness_property():
    assert "Undefined" in violated(checked(FOR_SOME, instance="Node = 2"))


@pytest.mark.slow
@pytest.mark.parametrize("first", ["c", "first", "first_of(n)"])
def test_a_maximum_of_the_entries_that_differ_from_a_constant_gives_no_last_element(first):
    text = """
        sort Node
        sort Value
        order Term from zero
        constant c: Value
        constant d: Value
        assume c != d
        state m: Map[Node, Map[Term, Value]] = [n in Node -> [t in Term -> c]]
        state now: Term = zero
        state done: Bool = false
        define first = c
        define first_of(n in Node) = c
        folded first, first_of
        action tick
            now := now.next
        action finish
            fair
            require exists t in Term: forall u in Term: u <= t
            done := true
        lemma Flat
            forall n in Node, t in Term: m[n][t] == c
        lemma Mention
            forall n in Node: (exists t in Term: m[n][t] != c) => m[n][max t in Term where m[n][t] != FIRST] != c
            forall n in Node: (max t in Term where t == zero or m[n][t] != FIRST) == zero
        lemma Last
            exists t in Term: forall u in Term: u <= t
        proof Last from Flat, Mention
        liveness Ends
            eventually done
        proof Ends
            decreases {b in Bool | not done}
    """
    assert proved(proof(replaced(text, ("FIRST", first)), options=replace(OPTIONS, timeout=0.3))) == {"Flat", "Mention"}


@pytest.mark.parametrize("mention", ["define unused = size(Ballot)", "reachable Many\n            size(Ballot) > 2"])
def test_a_size_outside_of_steps_does_not_give_an_order_an_end(mention):
    found = proof(f"""
        order Ballot from zero
        state highest: Ballot = zero
        state ready: Bool = false
        state done: Bool = false
        action preempt(b in Ballot)
            require b > highest
            highest := b
            ready := false
        action advance
            fair
            done := ready
            ready := true
        liveness Decides
            eventually done
        proof Decides
            decreases {{b in Ballot | b > highest}}, {{k in Bool | not ready}}, {{k in Bool | not done}}
        {mention}
    """)
    assert not proved(found) and "Ballot has no end" in found.properties[0].message


# --- types and initial states


def test_the_ends_of_a_range_must_be_defined():
    text = f"    constant K: Int\n{FLIP}    invariant I\n        forall i in 0..(4 / (1000 - K)): i >= 0\n"
    assert unproved(text + "    assume K <= 1000\n") == ["the range in line 7 is defined"]
    assert proof(text + "    assume K < 1000\n").assurance is Assurance.PROVED


@pytest.mark.parametrize(
    ("start", "code"), [("K", "Q0609"), ("2 / K", "Q0610"), ("any\n    initially s == 2 / K", "Q0610")]
)
def test_an_instance_with_an_undefined_initial_state_is_an_error_for_each_engine(start, code):
    text = f"    constant K: 0..3\n    state s: 0..2 = {start}\n{FLIP}    invariant I\n        s < 3\n"
    spec = loaded(text + "    instance i\n        allow deadlock\n").spec
    (decl,) = spec.instances
    for run in (
        lambda: check(spec, decl, Options()),
        lambda: prove_instance(spec, decl, 1, 5.0),
        lambda: bounded_check.explore(problem(Interpreter(instantiate(spec, decl)), Options()), Options(depth=1)),
    ):
        with pytest.raises(SpecError) as error:
            run()
        assert error.value.diagnostics[0].code == code


def test_a_counterexample_has_the_initial_value_that_the_proof_left_out():
    found = proof(
        f"    state s: 0..9 = fold i in 1..3 from a = 0: a + i\n{FLIP}    invariant I\n        b\n", options=BRIEF
    )
    assert [p.name for p in found.violations] == ["I"]


def test_a_state_behind_an_undefined_one_is_not_called_unreachable():
    text = "    state o: 0..3? = 0\n    action clear\n        o := none\n    invariant I\n        (the o) < 3\n"
    failures = [o.failure for o in proof(text).obligations if o.failure is not None]
    assert failures and all(each.reachable is not False for each in failures)


def test_an_assumption_is_not_defined_because_of_the_sizes_in_a_later_one():
    head = f"    sort Node\n    constant F: Set[Node]\n{FLIP}    invariant I\n        b or not b\n"
    defined = "    assume Defined\n        the (if F == {} then none else true)\n"
    some = "    assume Some\n        exists n in F: size(F) >= 1\n"
    assert unproved(head + defined + "    assume size(F) >= 1\n") == ["Defined is defined"]
    assert proof(head + some + defined).assurance is Assurance.PROVED


def test_a_property_named_definedness_is_an_ordinary_one():
    text = "    constant o: Bool?\n    assume o != none\n    state x: Bool = any\n    initially x == the o\n"
    text += "    action again\n        x := the o\n    invariant definedness\n        x == the o\n"
    found = prove(loaded(text).spec, OPTIONS)
    assert found.assurance is Assurance.PROVED and {o.property for o in found.obligations} == {"definedness"}


# --- induction for one instance


def inductive(text):
    spec = loaded(text).spec
    return prove_instance(spec_with_proof_network(spec), spec.instances[0], 1, 5.0).assurance is Assurance.INDUCTIVE


def test_a_limit_on_messages_in_transit_does_not_limit_the_sent_ones():
    text = """
        sort Node
        message Tick(k: 0..3) from Node to Node
        network fifo
        role Node
            durable c: 0..3 = 0
            action go
                require c < 3
                c := c + 1
                send Tick(c) to self
            on Tick(m)
                skip
        lemma Sent
            forall n in Node, k in 1..3: k <= n.c <=> sent Tick(k) from n to n
        invariant Small
            forall n in Node: n.c <= MOST
        instance i
            Node = 1
            messages <= 1
    """
    assert [inductive(replaced(text, ("MOST", most))) for most in "13"] == [False, True]


def test_a_ghost_that_no_property_reads_must_stay_in_its_range():
    text = f"{FLIP}    ghost g: 0..1 = 0\n    after flip\n        g := NEXT\n    invariant I\n        b or not b\n"
    text += "    instance i\n        allow deadlock\n"
    assert [inductive(replaced(text, ("NEXT", value))) for value in ("g + 1", "1 - g")] == [False, True]


GHOST_START = f"""    sort Node
    record Mark(seen: Bool, last: 0..9)
    constant N: 0..2
{FLIP}    state x: 0..2 = any
    invariant Same
        b or not b
"""
ONE_NODE = "    instance i\n        Node = 1\n"


def with_ghost(lines):
    return GHOST_START + "".join(f"    {line}\n" for line in lines.split("; "))


@pytest.mark.parametrize(
    "lines",
    [
        "ghost g: 1..N = any",
        "ghost g: Mark = Mark(any, N - 1)",
        "ghost g: 0..1 = any; initially g == x",
        "ghost g: 0..2 = any; define above = g > x; initially above",
        "ghost g: 0..2 = any; ghost h: 0..2 = any; initially g > h; initially h >= N",
        "ghost g: Map[Node, 0..2] = any; initially forall n in Node: g[n] < N",
    ],
)
def test_a_ghost_that_may_have_no_value_is_no_assumption(lines):
    text = with_ghost(lines)
    assert unproved(text) == ["g has an initial value"]
    with pytest.raises(SpecError, match="the ghost variable `g` has no possible value"):
        checked(text, instance="Node = 1")
    with pytest.raises(SpecError, match="the ghost variable `g` has no possible value"):
        inductive(text + ONE_NODE)


@pytest.mark.parametrize(
    "claim", ["step Positive;     N > 0", "invariant Positive;     N > 0; proof Positive from Always"]
)
def test_the_range_of_a_ghost_without_a_value_proves_nothing(claim):
    found = proof(with_ghost(f"ghost g: 1..N = any; invariant Always;     true; {claim}"), "", BRIEF)
    assert not holding(found)


@pytest.mark.parametrize(
    "lines",
    [
        "ghost g: 1..N = any; assume N > 0",
        "ghost g: 0..1 = any; initially x < 2 and g == x",
        "ghost g: Map[Node, Map[Node, 0..2]] = [n in Node -> [m in Node -> if n == m then N else any]]",
        "ghost g: Set[Node] = any; initially g == {}",
    ],
)
@pytest.mark.slow
def test_a_ghost_that_always_has_a_value(lines):
    text = with_ghost(lines)
    assert proof(text).assurance is Assurance.PROVED
    assert not violated(checked(text, instance="Node = 1")) and inductive(text + ONE_NODE)


# --- steps with a map as a parameter

TAKE = """
    sort Node
    record Pair(a: Bool, b: Bool)
    constant wanted: Bool
    constant offers: Set[Map[Node, Pair]]
    constant flags: Set[Map[Node, Bool]]
    assume wanted and exists m in offers: true
    state done: Bool = false
"""


@pytest.mark.parametrize(
    "step",
    [
        """(m in offers)
        require forall n in Node: m[n].a == wanted
        require wanted or (forall n in Node: m[n].b == wanted)""",
        """(m in Map[Node, Bool])
        require (m in flags) == wanted""",
    ],
    ids=["its entries and its domain", "its membership"],
)
def test_a_step_is_not_enabled_without_a_map_that_satisfies_all_guards(step):
    head, _, guards = step.partition("\n")
    assert unproved(f"{TAKE}    action take{head}\n        fair\n{guards}\n        done := true\n{ENDS}{RANKING}")


# --- names and limits


def test_a_refinement_cannot_have_the_name_of_an_assertion():
    with pytest.raises(SpecError, match="`Safe` is declared twice"):
        loaded(f"{FLIP}    after flip\n        assert Safe: not b\n    refinement Safe of abstract\n", FLIP)


def test_an_unsupported_entry_that_no_formula_reads_does_not_prevent_a_proof():
    text = f"    sort Node\n{FLIP}    state m: Map[Node, Bool] = [n in Node -> false]\n    action count\n"
    text += "        m := [n in Node -> (sum g in {Node}: size(g)) > 1]\n    invariant I\n        b or not b\n"
    found = prove(loaded(text).spec, OPTIONS)
    assert found.assurance is Assurance.PROVED and found.validation.untested == ("count",)


def test_a_set_that_is_too_large_for_the_interpreter_does_not_contradict_a_proof():
    text = "    sort Node\n    state s: Set[Node] = {n in Node | true}\n    state b: Bool = false\n    action look\n"
    text += "        b := s in subsets(s) minus {{}}\n    invariant I\n        b or not b\n"
    text += "    instance i\n        Node = 21\n"
    assert prove(loaded(text).spec, OPTIONS).assurance is Assurance.PROVED


# --- initial messages

WAKING = """
    sort Node
    constant K: 0..2
    message Wake(v: 0..1) to Node
    message Other to Node
    network lossy, duplicating, reordering
    role Node
        durable chosen: Bool = any
        durable awake: Bool = false
        on Wake(m)
            awake := true
        on Other(m)
            skip
    define woken(n in Node) = sent Wake(0) to n
"""


@pytest.mark.parametrize(
    ("condition", "claim", "is_true"),
    [("n.chosen and not woken(n)", "not n.chosen", False), ("woken(n)", "not woken(n)", True)],
)
def test_a_definition_in_an_initial_send_reads_the_earlier_messages(condition, claim, is_true):
    text = f"{WAKING}    initially\n        forall n in Node where {condition}: send Wake(0) to n\n"
    text += f"    invariant I\n        forall n in Node: {claim}\n"
    assert proved(proof(text)) == ({"I"} if is_true else set())
    assert violated(checked(text, instance="Node = 1")) == ({} if is_true else {"I": 0})


def test_an_initial_send_that_reads_the_state_does_not_hide_the_range_of_another_kind():
    sends = "        forall n in Node: send Wake(K) to n\n        forall n in Node where n.chosen: send Other to n\n"
    text = f"{WAKING}    initially\n{sends}    invariant I\n        K < 2\n"
    for run in (lambda: proof(text), lambda: checked(text, instance="Node = 1")):
        with pytest.raises(SpecError, match="outside its range"):
            run()
