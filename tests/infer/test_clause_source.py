"""The candidates for lemmas: clauses that are false in a given state and true in sampled reachable states."""

from __future__ import annotations

import subprocess
from functools import cache

from quorate.infer.clauses.conjectures import Conjecture
from quorate.infer.clauses.source import ClauseSource, ObservedState
from quorate.infer.text.formulas import clause_text
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.language.load import load_source
from quorate.native import build
from quorate.source import Source

LOCK = """
spec Lock
sort Node
message Grant to Node
state free: Bool = true
state holds: Map[Node, Bool] = [n in Node -> false]
state owner: Node? = none
network lossy, duplicating, reordering
action take(n in Node)
    require free
    free := false
    holds[n] := true
    owner := n
    send Grant to n
action give(n in Node)
    require holds[n]
    holds[n] := false
    free := true
invariant Exclusion
    forall m, n in Node: holds[m] and holds[n] => m == n
invariant NeverHeld
    forall n in Node: not holds[n]
instance two
    Node = 2
"""


@cache
def lock() -> ClauseSource:
    return ClauseSource(load_source(Source("lock.spec", LOCK)).spec)


def changed(source: ClauseSource, **values: object) -> ObservedState:
    """The first initial state of the first instance, with other values for some variables."""
    instance = instantiate(source.spec, source.spec.instances[0])
    first = next(Interpreter(instance).initial())
    state = [values.get(v.name.replace(" ", "_"), old) for v, old in zip(source.spec.variables, first, strict=False)]
    return source.observe(instance, (*state, first[-1]))


def texts(source: ClauseSource, *states: ObservedState, **options) -> list[str]:
    found = source.excluding(states[0], states[1:], **options).found
    return [clause_text(source.spec, each.conjecture.formula) for each in found]


def test_the_clause_that_excludes_an_unreachable_state_is_found():
    state = changed(lock(), holds=(True, False), owner=0, sent_Grant=frozenset({(0,)}))
    assert texts(lock(), state)[0] == "forall n in Node: free => not holds[n]"


def test_no_clause_excludes_a_reachable_state():
    assert texts(lock(), changed(lock())) == []


def test_a_formula_survives_if_it_is_true_in_all_sampled_states():
    true, false = (Conjecture(p.name, p.clauses[0], 0) for p in lock().spec.properties)
    assert lock().survives(true) and not lock().survives(false)


def test_the_core_compiles_without_warnings():
    command = [*build.find_compiler().command, "-Wall", "-Wextra", "-Werror", "-fsyntax-only", f"-I{build.SOURCES}"]
    subprocess.run([*command, build.SOURCES.parents[1] / "infer" / "clauses" / "runtime" / "core.c"], check=True)
