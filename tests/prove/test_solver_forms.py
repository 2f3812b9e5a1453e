"""Named conditions, guessed witnesses and compact clauses prove more goals, and no false one."""

from contextlib import closing
from itertools import product
from random import Random

import pytest
from quorate.prove.counting.positions import PositionLaws
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import LogicVariable, SpecVariable, Uninterpreted, Vocabulary
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.solver.budget import hang_timeout_seconds, seconds_to_steps
from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.prove.solver.smtlib import ScriptWriter
from quorate.prove.solver.strategies import ENCODINGS
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.fuzz.solvers import solving_here
from tests.prove.proving import verdict

pytestmark = pytest.mark.slow

VALUES = range(3)
VOCABULARY = Vocabulary({}, {}, frozenset(), frozenset())


def item(x):
    return t.app(Uninterpreted(SpecVariable("item")), (x,), t.INT)


def random_term(random, depth, variables):
    leaf = random.choice([*variables, *variables, t.integer(random.choice(VALUES))])
    if depth > 0 and random.random() < 0.25:
        return t.ite(random_formula(random, depth - 1, variables), leaf, random_term(random, 0, variables))
    return random.choice([leaf, leaf, item(leaf)])


def random_formula(random, depth, variables=()):
    if depth == 0 or (len(variables) > 1 and random.random() < 0.2):
        return random.choice([t.eq, t.le, t.lt])(*(random_term(random, depth, variables) for _ in range(2)))
    if random.random() < 0.55:
        x = t.var(LogicVariable("v", depth), t.INT)
        inside, body = t.and_(t.le(t.integer(0), x), t.le(x, t.integer(2))), (depth - 1, (*variables, x))
        if random.random() < 0.5:
            return t.forall([x], t.implies(inside, random_formula(random, *body)))
        earlier = t.lt(x, variables[-1]) if variables and random.random() < 0.3 else t.TRUE
        return t.exists([x], t.and_(inside, earlier, random_formula(random, *body)))
    parts = (random_formula(random, depth - 1, variables) for _ in range(2))
    return random.choice([t.and_, t.or_, t.or_, t.iff, t.implies])(*parts)


def simplified(x, items):
    """The value of a closed term, as a term."""
    if x.bound:
        rows = product(map(t.integer, VALUES), repeat=len(x.bound))
        instances = (t.substitute(x.args[0], {v.name: n for v, n in zip(x.bound, row, strict=True)}) for row in rows)
        return (t.and_ if x.op == "forall" else t.or_)(*(simplified(each, items) for each in instances))
    parts = tuple(simplified(a, items) for a in x.args)
    return t.integer(items[parts[0].number]) if x.op == "app" else t.rebuild(x, parts)


@pytest.mark.parametrize("name", ["marks", "plain", "kept witness", "witness at an end"])
def test_true_premises_prove_only_true_goals(name):
    random, encoding, limit, proved = Random(0), ENCODINGS[name], seconds_to_steps(0.01), 0
    with solving_here(), closing(SolverProcess()) as child:
        for _ in range(60):
            items = [random.choice(VALUES) for _ in VALUES]
            premise, goal = random_formula(random, 4), random_formula(random, 4)
            premise = premise if simplified(premise, items) is t.TRUE else t.not_(premise)
            known = [premise, *(t.eq(item(t.integer(i)), t.integer(n)) for i, n in enumerate(items))]
            facts = [Assumption("known", each) for each in known]
            facts += PositionLaws(VOCABULARY).laws_for([premise, t.not_(goal)])
            script = ScriptWriter(VOCABULARY, encoding.style).write_script(facts, goal)
            if child.ask(encoding.make_request(script, limit), hang_timeout_seconds(limit))["answer"] == "unsat":
                assert simplified(goal, items) is t.TRUE, script.text
                proved += 1
    assert proved > 10


TRUNCATE = """
spec Truncate
sort Node
constant most: Int
assume most > 0
type Number = 0..most
enum Slot = Free, Used(id: Number)
state log: Map[Node, Map[Number, Slot]] = any
state last: Map[Node, Number] = any
state mark: Map[Node, Number] = [n in Node -> 0]
record Entry(at: Number, slot: Slot)
define entries(n in Node) = {Entry(i, log[n][i]) for i in 0..last[n]}
define common(n, l in Node) = {e.at for e in entries(n) where e.at <= last[l] and log[l][e.at] == e.slot}
define cut(n, l in Node) = if common(n, l) == {} then 0 else max i in common(n, l)
action advance(n in Node)
    require mark[n] < last[n]
    mark[n] := mark[n] + 1
action follow(n, l in Node)
    mark[n] := min i in {cut(n, l), mark[n]}
    last[n] := cut(n, l)
invariant Behind
    forall n in Node: mark[n] <= last[n]
"""

EPOCHS = """
spec Epochs
sort Node
constant most: Int
assume most > 0
state epoch: Map[Node, 0..most] = [n in Node -> 0]
state votes: Map[Node, Set[0..most]] = [n in Node -> {}]
state sure: Set[Node] = {}
action advance(n in Node)
    require epoch[n] < most
    epoch[n] := epoch[n] + 1
action vote(n in Node)
    require forall m in Node: epoch[m] >= epoch[n]
    require sure == {}
    votes[n] := votes[n] union {epoch[n]}
action commit(n in Node)
    require forall m in Node: epoch[m] >= epoch[n] and forall v in votes[m]: v < epoch[n]
    sure := sure union {n}
action learn(n, other in Node)
    require other in sure
    sure := sure union {n}
invariant Fenced
    forall n in sure: exists e in 0..epoch[n]: forall m in Node: epoch[m] >= e and forall v in votes[m]: v < e
"""


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    ("text", "old", "new"),
    [(TRUNCATE, "min i in {", "max i in {"), (EPOCHS, "    require sure == {}\n", "")],
    ids=["a condition in a term", "a bare integer"],
)
def test_a_design_is_proved_and_its_mutant_is_not(text, old, new):
    with solving_here():
        assert verdict(text).assurance is Assurance.PROVED
        assert verdict(replaced(text, (old, new)), timeout=1.0).assurance is not Assurance.PROVED
