"""Lemmas about the positions and locals of threads: their text, the candidates, and a whole search."""

from functools import cache
from itertools import combinations
from pathlib import Path

import pytest
from quorate.infer.clauses.grammar.phrases import ExpressionMaker
from quorate.infer.clauses.threads import ClauseWidener, field_clauses, position_atoms
from quorate.infer.repair import repair
from quorate.infer.text.formulas import clause_text
from quorate.infer.text.patch import make_patch
from quorate.language import ir
from quorate.language.analyses.expressions import conjuncts
from quorate.language.ir import build
from quorate.language.load import load_source
from quorate.language.threads import PositionTest, merge_position_tests
from quorate.source import Source
from quorate.verdict import Status

from tests.edits import replaced
from tests.infer.test_lemma_search import OPTIONS
from tests.infer.test_liveness_search import inferred

LOCK = """spec Lock
sort Node
state owner: Node? = none

procedure acquire(n in Node): Bool
    if owner != none
        return false
    owner := n
    return true

procedure release(n in Node)
    if owner == n
        owner := none

role Node
    durable started: Bool = false

    process run
        require not started
        started := true
        let got = call acquire(self)
        if got
            working: wait
            call release(self)

invariant OneWorks
    forall a, b in Node: a.run is working and b.run is working => a == b
"""
RETRY = """spec Live
sort Node
state value: Bool = false

procedure put()
    value := true

role Node
    process run
        fair
        call put() on timeout retry

liveness Ends
    assuming no Node.timeout
    assuming no Node.crash
    forall n in Node: n.run is put leads to n.run is idle

reachable Written
    value

instance two
    Node = 2
    messages <= 1
"""
THREADS = Path(__file__).parents[1] / "lsp" / "threads.spec"


@cache
def spec_of(text: str) -> ir.Spec:
    return load_source(Source("test.spec", text), "declared").spec


def formula(text: str, base: str = LOCK) -> ir.Expr:
    return spec_of(f"{base}lemma Last\n    {text}\n").properties[-1].clauses[0]


@pytest.mark.parametrize(
    "text",
    [
        "forall n in Node, s in 0..1: n.work(s) is resting => n.work(s).tries == 0",
        "forall n in Node, s in 0..1: n.work(s).adding.done => n.work(s).adding.result <= total",
        "forall n in Node, s in 0..1: n.work(s) is adding and not n.work(s).adding.done => not flying touch",
        "forall n in Node: flying add => n.work(0) is not idle",
        "forall m in flying add: m.amount <= total",
    ],
)
def test_a_lemma_is_printed_in_the_words_of_its_spec(text: str) -> None:
    base = THREADS.read_text()
    assert clause_text(spec_of(base), formula(text, base)) == text


def test_each_set_of_positions_loads_again_as_a_conclusion_beside_another() -> None:
    spec = spec_of(LOCK)
    make = ExpressionMaker(spec)
    keys, test = next(position_atoms(make))
    sets = [frozenset(each) for count in (1, 2, 4, 5) for each in combinations(range(6), count)]
    started = build.at(make.read(next(v for v in spec.variables if v.name == "Node.started")), make.reference(keys[0]))
    for values in sets[::5]:
        claims = (test.with_values(values).formula, started)
        clauses = [build.quantified("forall", keys, build.compare(started, "=>", each)) for each in claims]
        patched = make_patch(spec, clauses, [], []).spec
        found = []
        for clause in (c for p in patched.properties if p.kind == "lemma" for c in p.clauses):
            assert isinstance(clause, ir.Quantified) and isinstance(clause.body, ir.Binary)
            premise, claim = (
                [
                    x
                    for x in merge_position_tests(patched, conjuncts(side), is_conjunction=True)
                    if isinstance(x, PositionTest)
                ]
                for side in (clause.body.left, clause.body.right)
            )
            found += (*(each.negation.values for each in premise), *(each.values for each in claim))
        assert found == [values]


def test_the_candidates_say_where_each_field_is_set() -> None:
    spec = spec_of(LOCK)
    assert [clause_text(spec, each.formula) for each in field_clauses(ExpressionMaker(spec))] == [
        "forall a in Node: a.run.acquire.result => a.run.acquire.done"
    ]


def test_a_clause_is_widened_to_the_neighbouring_positions_at_which_it_is_true() -> None:
    spec = spec_of(LOCK)

    def is_true(clause: ir.Expr) -> bool:
        return "is release and not" in clause_text(spec, clause)

    wider = ClauseWidener(spec, is_true).widen(formula("forall n in Node: n.run is working => owner == n"))
    assert wider is not None
    assert clause_text(spec, wider) == (
        "forall a in Node: (a.run is working or (a.run is release and not a.run.release.done)) => owner == a"
    )


@pytest.mark.compiler
@pytest.mark.costly
def test_a_lock_is_proved_unless_a_late_release_can_free_another_nodes() -> None:
    assert repair(spec_of(LOCK), OPTIONS).proved
    found = repair(
        spec_of(replaced(LOCK, ("if owner == n", "if true"), ("release(self)", "release(self) on timeout retry"))),
        OPTIONS,
    )
    assert [each.name for each in found.verdict.violations] == ["OneWorks"]


@pytest.mark.compiler
@pytest.mark.costly
def test_a_ranking_follows_the_positions_of_a_call() -> None:
    found = inferred(RETRY)
    assert "{b in Bool | n.run is put and not n.run.put.done}" in found.text
    assert all(each.status is Status.HOLDS for each in found.final_verdict.properties if each.name == "Ends")
