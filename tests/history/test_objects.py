"""Sets, queues, counters, banks and start values, compared with a search through all executions.

The objects here are written again in the simplest way, so that the comparison also covers their specifications.
"""

import random
from collections import Counter
from dataclasses import replace
from functools import cache
from itertools import count, product

import pytest
from quorate.history.models import MODELS
from quorate.history.objects.bank import Bank
from quorate.history.operations import Operation
from quorate.history.orders import search
from quorate.history.orders.faults import find_fault
from quorate.history.orders.linearizability import general_search
from quorate.history.values import to_hashable
from quorate.support.budget import UNLIMITED

from tests.history.in_memory import check

STARTS = {"set": [(), (), (9,)], "queue": [(), (), (8, 9)], "list": [(), (9,)], "counter": [0, 5], "bank": [(3, 1, 0)]}
WRITES = {"set": "add", "queue": "enqueue", "list": "append", "counter": "add", "bank": "transfer"}


def after(model, state, f, value):
    """The next state and the result."""
    match model, f:
        case _, "read":
            return state, tuple(sorted(set(state))) if model == "set" else state
        case _, "dequeue":
            return state[1:], state[0] if state else None
        case "counter", _:
            return state + value, value
        case "bank", _:
            move = dict(value.items)
            return tuple(
                n + move["amount"] * ((i == move["to"]) - (i == move["from"])) for i, n in enumerate(state)
            ), value
        case _:
            return (*state, value), value


def run(rng, model, start, size, clients=3, unknown=0.15, wrong=0.2):
    """Clients of a correct object. Some results come from an earlier state, are reversed, or are those of others."""
    states, found, running = [start], [], {}
    fresh, repeats, signs = count(10), rng.random() < 0.2, rng.choice([[1], [1], [1, -1]])

    def argument():
        if model == "bank":
            return to_hashable({"from": rng.randrange(3), "to": rng.randrange(3), "amount": rng.randint(1, 2)})
        if model == "counter":
            return rng.choice(signs) * rng.randrange(4)
        return rng.choice([None, 1, 2][model == "set" :]) if repeats else next(fresh)

    def execute(o):
        is_wrong = rng.random() < wrong and o.f != WRITES[model]
        state = rng.choice(states) if is_wrong and rng.random() < 0.5 else states[-1]
        if model == "queue" and is_wrong:
            state = tuple(rng.sample(state, len(state)))
        size = rng.randint(0, 3)
        state, result = (state[size:], state[:size]) if o.f == "drain" else after(model, state, o.f, o.value)
        if model == "set" and is_wrong:
            result = tuple(
                e for e in (*result, next(fresh) - rng.choice([0, -1]))[: len(result) + size // 3] if rng.random() < 0.8
            )
        if model == "queue" or o.f != "read":
            states.append(state)
        return replace(o, result=result, end=-1)

    for moment in count():
        client = rng.randrange(clients)
        if len(found) == size:
            return sorted(found, key=lambda o: o.begin)
        if client not in running:
            if len(found) + len(running) < size:
                f = rng.choice(
                    2 * [WRITES[model]]
                    + (["dequeue", "dequeue", "drain", "enqueue"] if model == "queue" else 2 * ["read"])
                )
                value = argument() if f == WRITES[model] else None
                running[client] = Operation(client, f, None, value, value, moment, None)
        elif rng.random() < unknown / 2:
            o = running.pop(client)
            found.append(replace(o, result=o.value, end=None))
        elif not running[client].is_completed:
            running[client] = execute(running[client])
        else:
            found.append(replace(running.pop(client), end=moment))


def is_possible(model, start, operations, level):
    """Try each operation as the next one. A drain is several steps; one without an answer can repeat."""

    def must_wait(o, other):
        return other.precedes(o) and (level == "linearizable" or other.process == o.process)

    @cache
    def continues(state, left):
        if not any(o.is_completed for o in left):
            return True
        for o in left:
            if any(must_wait(o, other) for other in left):
                continue
            following, result = after(model, state, "dequeue" if o.f == "drain" else o.f, o.value)
            if o.f == "drain" and not o.is_completed:
                fits = following != state and continues(following, left)
            elif o.f == "drain":
                rest = {replace(o, result=o.result[1:])} if o.result[1:] else set()
                fits = result == o.result[0] and continues(following, left - {o} | rest)
            else:
                expected = (
                    tuple(sorted(set(o.result))) if o.is_completed and (model, o.f) == ("set", "read") else o.result
                )
                fits = (not o.is_completed or result == expected) and continues(following, left - {o})
            if fits:
                return True
        return False

    return continues(start, frozenset(o for o in operations if (o.f, o.result) != ("drain", ())))


def fitted(of, operations):
    return of.expand_operations([of.parse_operation(o) for o in operations])


def object_of(model, start):
    return (Bank(negative_balances=True) if model == "bank" else MODELS[model][0]).with_initial(start)


RUNS = [150, pytest.param(2500, marks=pytest.mark.slow)]


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("runs", RUNS)
@pytest.mark.parametrize("model", STARTS)
def test_answers_agree_with_all_executions(model, runs):
    answers = Counter()
    for seed in range(runs):
        rng = random.Random(seed)
        start = rng.choice(STARTS[model])
        of, operations = (
            object_of(model, start),
            run(rng, model, start, rng.randint(3, 9), rng.randint(2, 4), wrong=0.4),
        )
        for level in ("linearizable", "sequential"):
            expected = is_possible(model, start, operations, level)
            fault = find_fault(fitted(of, operations), of, level, UNLIMITED)
            assert (fault is None) == expected, (seed, level)
            answers[level, expected] += 1
            if level == "linearizable":
                assert general_search(fitted(of, operations), of) == expected, seed
                assert expected or model == "counter" or not general_search(fault.operations, of), seed
    assert len(answers) == 4 and answers["linearizable", False] > runs / 20


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("runs", RUNS)
def test_a_bank_without_a_start_value_may_have_any(runs):
    answers = set()
    for seed in range(runs // 5):
        operations = run(random.Random(seed), "bank", (3, 1, 0), 5, wrong=0.6)
        starts = [(a, b, 4 - a - b) for a, b in product(range(-6, 11), repeat=2)]
        expected = any(is_possible("bank", start, operations, "linearizable") for start in starts)
        of = Bank(negative_balances=True)
        assert (find_fault(fitted(of, operations), of, "linearizable", UNLIMITED) is None) == expected, seed
        answers.add(expected)
    assert answers == {False, True}


@pytest.mark.parametrize("runs", RUNS)
def test_the_bounds_of_a_counter_are_those_of_all_subsets_of_adds(runs):
    def is_within(read, adds):
        sums = [
            sum(some)
            for some in product(*({a.value * a.precedes(read), a.value * (not read.precedes(a))} for a in adds))
        ]
        return min(sums) <= read.result <= max(sums)

    answers = set()
    for seed in range(runs):
        operations = run(random.Random(seed), "counter", 0, 7, wrong=0.5)
        adds = [o for o in operations if o.f == "add"]
        expected = all(is_within(o, adds) for o in operations if o.f == "read" and o.is_completed)
        assert (check(operations, "counter", "within-bounds").answer == "consistent") == expected, seed
        answers.add(expected)
    assert answers == {False, True}


@pytest.mark.parametrize("model", ["set", "queue"])
def test_sets_and_queues_need_no_search(model, monkeypatch):
    monkeypatch.delattr(search, "_OrderSearch")
    of = MODELS[model][0]
    for wrong, answer in ((0, "consistent"), (0.05, "inconsistent")):
        operations = fitted(of, run(random.Random(2), model, (), 600, clients=20, unknown=0.01, wrong=wrong))
        assert check(operations, model, "linearizable").answer == answer
