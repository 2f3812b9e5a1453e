"""Each part of a strategy finds something that a hunt without it misses."""

from dataclasses import replace

import pytest
from quorate.hunt.hunt import instance_problem
from quorate.hunt.novelty import NoveltyWalker
from quorate.hunt.shortening import shorten_run
from quorate.hunt.strategies import FeatureView, Strategy, ViewScope
from quorate.native.walks.walker import WalkTask
from quorate.search.options import Options

from tests.edits import replaced
from tests.search.exploring import first, spec_of

pytestmark = pytest.mark.compiler

# Each node has a lock that opens after ten right keys in a row.
LOCKS = """
sort Node
order Ballot from zero
role Node
    durable depth: 0..10 = 0
    durable scratched: Bool = false
    durable ballot: Ballot = zero
    procedure press(key in 0..2)
        depth := if depth == 10 then 10 else if key == depth * depth % 3 then depth + 1 else 0
    action red
        press(0)
    action green
        press(1)
    action blue
        press(2)
    action scratch
        scratched := true
    action outbid
        ballot := ballot.next
invariant {invariant}
instance i
    Node = 3
    Ballot = 16
    allow deadlock
"""
DEPTH, BALLOT = 0, 2


def walks(invariant, field, **changes):
    """A walker, the task of a round, and a plain strategy that sees one field of each node."""
    spec = spec_of(replaced(LOCKS, ("{invariant}", f"Safe\n    {invariant}")))
    question = instance_problem(spec, first(spec), Options())
    starts = question.interpreter.initial_if_few(1)
    views = (FeatureView(ViewScope.SINGLES, frozenset({field})),)
    plain = Strategy(views, (), (10,) * 5, length=8, step_penalty=0, ranks=False, candidates=4, imitation=0, trimming=0)
    return (
        NoveltyWalker.compile_problem(question, 8, starts),
        WalkTask(starts, 1, 20_000, 1 << 24),
        replace(plain, **changes),
    )


def test_a_walk_repeats_for_another_node_what_one_has_done():
    walker, task, plain = walks("size({n in Node | n.depth == 10}) < 2", DEPTH)
    assert not walker.novelty_search(task, plain).run().found
    assert walker.novelty_search(task, replace(plain, imitation=90)).run().found


def test_kept_states_lose_the_effects_of_needless_steps():
    walker, task, plain = walks("forall n in Node: n.depth < 10 or exists m in Node: m.scratched", DEPTH)
    brief = replace(task, steps=3_000)

    def hits(strategy):
        return sum(bool(walker.novelty_search(replace(brief, seed=seed), strategy).run().found) for seed in range(40))

    assert hits(replace(plain, trimming=4)) > 2 * hits(plain)


def test_with_ranks_all_later_ballots_look_alike():
    walker, task, plain = walks("true", BALLOT, weights=(0, 0, 0, 0, 10))
    assert walker.novelty_search(task, plain).run().states >= 16
    assert (
        walker.novelty_search(task, replace(plain, ranks=True)).run().states <= 4
    )  # the start, and a first ballot for each node


def test_a_second_hunt_finds_a_shorter_run_that_no_edit_reaches():
    walker, task, plain = walks("forall n in Node: n.depth < 10 and exists b in Ballot: n.ballot < b", DEPTH, length=16)
    bidding = replace(plain, weights=(0, 0, 0, 0, 10), length=50)
    ((subject, labelled),) = walker.novelty_search(task, bidding).run().found.items()
    assert len(shorten_run(walker, subject, labelled, None, task, pytest.fail)) - 1 == 15
    assert len(shorten_run(walker, subject, labelled, plain, task, pytest.fail)) - 1 == 10
