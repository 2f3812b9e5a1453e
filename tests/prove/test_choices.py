"""`max` and `min` are total functions with a conservative axiom, so a formula has one meaning."""

import re

import pytest
import z3
from quorate.language import types as ty
from quorate.prove.logic import symbols as s
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import is_representative, make_choice
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.prove import build_full_plan
from quorate.prove.solver.grounding import FiniteScope, Grounder
from quorate.prove.solver.smtlib import ScriptWriter, Style
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.fuzz.solvers import solving_here, without_cross_check
from tests.prove.proving import failed, spec, verdict


@pytest.fixture(autouse=True)
def solvers():
    with solving_here(), without_cross_check():
        yield


MARKS = """spec Marks
sort Node
order Index from zero
state marked: Map[Node, Set[Index]] = [n in Node -> {}]
state seen: Map[Node, Index] = [n in Node -> zero]
define latest(n in Node, i in Index) = max j in Index where j == zero or j <= i and j in marked[n]
action mark(n in Node, i in Index)
    marked[n] := marked[n] union {i}
action look(n in Node, i in Index)
    require latest(n, i) != zero and latest(n, i) <= i
    seen[n] := latest(n, i)
invariant Claim
    CLAIM
"""


def test_the_mentions_of_a_max_are_one_term_and_need_no_condition_about_ties():
    plan = build_full_plan(spec(replaced(MARKS, ("CLAIM", "forall n in Node: latest(n, seen[n]) == seen[n]"))))
    (kept,) = (o for o in plan.obligations if o.kind == "kept" and o.action == "look")
    script = ScriptWriter(plan.vocabulary, Style()).write_script(kept.facts, kept.goal)
    assert len(re.findall(r"declare-fun \|choice \w+ 0\|", script.declarations)) == 1
    assert "|fact " not in script.declarations
    assert all(o.decided for o in plan.obligations if o.kind == "defined")


@pytest.mark.parametrize(
    ("claim", "holds"),
    [
        ("forall n in Node: latest(n, seen[n]) == seen[n]", True),
        ("forall n in Node, i in Index: latest(n, latest(n, i)) == latest(n, i)", True),
        ("forall n in Node, i in Index: latest(n, i) == zero <=> not (exists j in marked[n]: zero < j <= i)", True),
        ("forall n in Node, i in Index: latest(n, i) == zero <=> marked[n] == {}", False),
        ("forall m, n in Node, i in Index: latest(m, i) == latest(n, i)", False),
        ("forall n in Node: marked[n] != {} => (max j in marked[n]) == (min j in marked[n])", False),
        ("forall n in Node: (if marked[n] == {} then zero else (max j in marked[n])) != zero", False),
    ],
)
def test_claims_about_greatest_elements(claim, holds):
    assert (verdict(replaced(MARKS, ("CLAIM", claim))).assurance is Assurance.PROVED) is holds


CLOCKS = """spec Clocks
sort Node
order Time from zero
state told: Set[Map[Node, Time]] = {}
state seen: Map[Node, Set[Time]] = [n in Node -> {zero}]
state top: Map[Node, Time] = [n in Node -> zero]
state best: Node? = none
define newest(n in Node) = max t in seen[n]
action learn(n in Node, t in Time)
    seen[n] := seen[n] union {t}
    top[n] := max(top[n], t)
action announce
    told := told union {[n in Node -> newest(n)]}
lemma NotEmpty
    forall n in Node: zero in seen[n]
"""


def test_the_entries_of_a_map_of_maxima_can_differ():
    found = verdict(CLOCKS + "invariant Flat\n    forall m in told, a, b in Node: m[a] == m[b]\n")
    assert failed(found) == ["Flat by announce"]
    assert next(o.failure for o in found.obligations if o.failure).sizes == (("Node", "2"), ("Time", "2"))


X, Y = (t.var(s.LogicVariable("v", i), t.INT) for i in range(2))
NOTHING = s.Vocabulary({}, {}, frozenset())


def answer(facts, goal, vocabulary=NOTHING):
    solver = z3.Solver()
    solver.set("rlimit", 300_000)
    solver.from_string(
        ScriptWriter(vocabulary, Style(marks=False)).write_script([Assumption("fact", f) for f in facts], goal).text
    )
    return solver.check()


@pytest.mark.parametrize(
    ("member", "key"),
    [(t.and_(t.le(t.integer(1), X), t.le(X, t.integer(0))), X), (t.le(t.integer(0), X), X), (t.TRUE, t.integer(0))],
    ids=["empty", "without a greatest element", "ties"],
)
def test_the_axiom_of_an_undefined_max_contradicts_nothing(member, key):
    (greatest,) = make_choice((X,), member, t.Rank("max", t.TRUE, key)).values
    assert answer([t.eq(greatest, t.integer(7))], t.FALSE) != z3.unsat


@pytest.mark.parametrize(
    ("item", "test"),
    [
        ("Map[Node, Reply]", "forall r in Reply: [n in Node -> r] not in seen"),
        ("Seq[0..1, Reply]", "forall r in Reply: [r] not in seen"),
        ("Map[Node, Row]", "forall r in Row: [n in Node -> r] not in seen"),
        ("Map[Node, Seq[0..1, Row?]]", "forall r in Row?: [n in Node -> [r]] not in seen"),
        ("Map[Node, Reply]", "forall m in Node: [n in Node -> if flags[m] then last else waiting] not in seen"),
    ],
)
def test_the_element_that_represents_a_value_with_cases_contradicts_nothing(item, test):
    """A finite scope would refute the obligation first, so the solver gets it directly."""
    plan = build_full_plan(
        spec(f"""
spec Replies
sort Node
enum Reply = waiting, answer(a: Bool, b: Bool, c: Bool, d: Bool)
record Row(a: Bool, b: Bool, c: Bool, owner: Node?)
state seen: Set[{item}] = {{}}
state flags: Map[Node, Bool] = any
state last: Reply = any
state done: Bool = false
action finish
    require {test}
    done := true
invariant Never
    not done
""")
    )
    (o,) = (o for o in plan.obligations if o.name == "Never by finish")
    assert answer([fact.formula for fact in o.facts], o.goal, plan.vocabulary) != z3.unsat


def test_the_bound_of_a_key_is_no_argument_of_a_representative():
    """For a negative `N`, each map would have the type, and the set of their entries would be infinite."""
    plan = build_full_plan(
        spec("""
spec Entries
constant N: Int
constant sets: Set[Set[0..1]]
assume forall j in 0..N: {m[j] for m in Map[0..N, 0..1]} in sets
state on: Bool = false
action switch
    on := true
invariant Off
    not on
""")
    )
    (chosen,) = {x for fact in plan.axioms for x in t.subterms(fact.formula) if is_representative(x)}
    assert [argument.op for argument in chosen.args] == ["var"]


def test_the_bound_of_a_key_is_no_argument_of_a_choice_with_a_sum():
    """For a smaller quorum, each map would have the type, and the sum would have infinitely many terms."""
    plan = build_full_plan(
        spec("""
spec Entries
sort Node
quorum Majority of Node
constant core: Majority
define total = sum x in {m[2] for m in Map[2..size(core), 0..1]}: x
assume forall i in 0..1: (max j in 0..i where j <= total) <= i
state on: Bool = false
action switch
    on := true
invariant Off
    not on
""")
    )
    choices = (x for fact in plan.axioms for x in t.subterms(fact.formula) if isinstance(x.name, t.Choice))
    assert {argument.op for x in choices for argument in x.args} == {"var"}


def test_a_bounded_set_of_integers_has_its_greatest_element():
    (greatest,) = make_choice((X,), t.le(X, t.integer(7)), t.Rank("max", t.TRUE, X)).values
    assert answer([], t.eq(greatest, t.integer(7))) == z3.unsat


def test_a_free_variable_is_an_internal_error():
    with pytest.raises(AssertionError, match="free variables"):
        answer([t.le(X, Y)], t.FALSE)
    with pytest.raises(AssertionError, match="free variables"):
        Grounder(FiniteScope({ty.Sort("Node"): 2}, range(2))).ground_closed_formula(t.le(X, Y))
