"""Slices reject bad traces that have too many orders, and never a good one."""

from pathlib import Path
from random import Random

import pytest
from quorate.conform.match import search
from quorate.conform.match.slices import Slicer
from quorate.conform.resolve.map_file import NameMap
from quorate.verdict import Conforms

from tests.catalogue import THOROUGH
from tests.conform.checking import check, spec_of, step

VOTES = {
    "sets": ("Map[Term, Set[Node]] = [t in Term -> {}]", "n not in v[t]", "v[t] := v[t] union {n}"),
    "counter": ("Map[Node, Term] = [n in Node -> zero]", "v[n] < t", "v[n] := t"),
    "records": ("Set[Vote] = {}", "forall w in v: w.n == n => w.t != t", "v := v union {Vote(n, t)}"),
}


@pytest.mark.parametrize("form", VOTES)
def test_a_double_vote_among_five_nodes_is_rejected_with_the_first_vote(tmp_path: Path, form: str) -> None:
    state, guard, update = VOTES[form]
    spec = spec_of(
        f"spec Votes\nsort Node\norder Term from zero\nrecord Vote(n: Node, t: Term)\nstate v: {state}\n"
        f"define may(n in Node, t in Term) = {guard}\nprocedure note(n in Node, t in Term)\n    {update}\n"
        "action vote(n in Node, t in Term)\n    require may(n, t)\n    note(n, t)\n"
    )
    events = [step("vote", n, n=n, t=t) for t in range(1, 11) for n in "abcde"]
    found = check(tmp_path, spec, [*events, events[45]])
    assert found.answer is Conforms.NO and found.fault is not None
    assert (found.fault.line, [each.line for each in found.fault.obstacles[0].earlier]) == (51, [46])


HEAD = """spec Shared
state x: 1..3 = 1
state m: Map[1..3, 1..3] = [i in 1..3 -> 1]
state s: Set[1..3] = {}
define has(i in 1..3) = i in s or m[i] == 2
procedure put(i, j in 1..3)
    m[i] := j
"""
GUARDS = [
    "x != a", "m[a] <= b", "a not in s", "not has(a)", "has(x) => a == b", "forall i in s: m[i] != b", "size(s) < b",
    "exists i in 1..3: m[i] == a", "forall i in 1..3 where i != a: m[i] <= b", "m[m[a]] != b or x == a and has(b)",
]  # fmt: skip
UPDATES = [
    "x := a", "x := m[a]", "m[a] := b", "m[x] := b", "put(b, x)", "s := s union {a}", "s := s minus {x}", "s := {b}",
    "if has(a)\n        put(b, a)\n    else\n        require x <= b", "m := [i in 1..3 -> m[4 - i]]",
    "if a != b\n        pick c in 1..3 where c != x\n        m[c] := a", "s := s minus {b}",
]  # fmt: skip


@pytest.mark.costly
@pytest.mark.slow
def test_slices_agree_with_the_search_of_all_orders(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    answers, refutes = list[bool](), Slicer.refutes
    monkeypatch.setattr(Slicer, "refutes", lambda *given: answers.append(refutes(*given)) or answers[-1])
    for seed in range(100 if THOROUGH else 10):
        random, text = Random(seed), HEAD
        for name in "pqr":
            lines = [f"require {random.choice(GUARDS)}", *random.sample(UPDATES, random.randint(1, 2))]
            text += f"action {name}(a, b in 1..3)\n" + "".join(f"    {s}\n" for s in random.sample(lines, len(lines)))
        spec = spec_of(text)
        for _ in range(10):
            events = [
                step(random.choice("pqr"), node, **{k: random.randint(1, 3) for k in "ab" if random.random() < 0.9})
                | ({"is": {random.choice(["x", "m[2]"]): random.randint(1, 2)}} if random.random() < 0.15 else {})
                for node in random.choices("uvw", k=7)
            ]
            found, renaming = [], NameMap(hidden=("r",) * (random.random() < 0.1), most_hidden=1)
            for patience in (0, 10**6):
                monkeypatch.setattr(search, "_POINTS_BEFORE_SLICING", patience)
                found.append(check(tmp_path, spec, events, renaming=renaming, most_states=10**6).answer)
            assert found[0] is found[1] is not Conforms.UNKNOWN, (text, events)
    assert answers.count(True) > 10 < answers.count(False)
