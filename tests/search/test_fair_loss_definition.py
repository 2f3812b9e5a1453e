"""Verdicts on fair-lossy links against their definition, which is written here without any code of the checker.

A run is fair to a message and a receiver unless the message is sent infinitely often at times when the receiver could
take it, and received only finitely often. A duplicating network can deliver each sent message at any time. If nothing
is lost from some point on, a message counts as sent until it is received. In a queue, it counts while it is the first.
"""

import random
from dataclasses import dataclass
from itertools import product

import pytest
from quorate.verdict import Status

from tests.catalogue import THOROUGH
from tests.search.test_fair_loss import verdict

NODES, VALUES, MOST = (0, 1), (0, 1, 2), 2
NETWORKS = {"set": "duplicating, reordering", "bag": "reordering", "fifo": "fifo", "breaking": "fifo, breaking"}
SOME = [(0,), (1,), (2,), (0, 1), (0, 2), (1, 2)]
CLAIMS = [("taken", ()), *product(["always eventually", "eventually always"], SOME)]


@dataclass(frozen=True)
class Rule:
    """For each value of the node: the next one or None if the step is disabled, and to whom it sends."""

    after: tuple
    sends: tuple


@dataclass(frozen=True)
class Protocol:
    network: str
    addressed: bool
    tick: Rule
    handler: Rule
    fair_at: tuple
    starts_with_message: bool
    fault: str
    lossless: bool

    @property
    def has_sender(self):
        return self.addressed or self.fault == "partition"

    def copies(self, sender, receiver):
        return tuple((sender if self.has_sender else None, n) for n in NODES if n == receiver or not self.addressed)


def protocol(seed):
    r = random.Random(seed)
    network = r.choice(["set", "set", "set", "bag", "fifo", "breaking"])
    addressed = network != "set" or r.random() < 0.5

    def rule(moves, sending):
        after = tuple(None if (move := r.choice(moves)) is None else (x + move) % 3 for x in VALUES)
        return Rule(after, tuple(r.choice(["self", "self", "other"]) if r.random() < sending else None for _ in VALUES))

    tick = rule([None, 0, 1, 1, 2, 2], r.choice([0, 0.5]))
    handler = rule([None, 0, 0, 0, 1, 2], r.choice([0, 0, 0.4] if network == "set" else [0.4, 0.9]))
    fault = "crash" if network == "breaking" else r.choice([""] * 6 + ["crash", "stop", "partition"])
    fair_at = r.choice(SOME) if r.random() < 0.4 else VALUES
    return Protocol(network, addressed, tick, handler, fair_at, r.random() < 0.8, fault, r.random() < 0.4)


def among(name, values):
    return " or ".join(f"{name} == {value}" for value in values) or "false"


def text_of(p):
    def lines(rule):
        yield f"require {among('x', [x for x in VALUES if rule.after[x] is not None])}"
        for x in VALUES:
            yield f"{'elif' if x else 'if'} x == {x}"
            yield f"    x := {rule.after[x] or 0}"
            if rule.sends[x]:
                to = {"self": " to self", "other": " to each n in S where n != self"}[rule.sends[x]]
                yield f"    send M{to * p.addressed}"

    def step(head, body):
        return [f"    {head}", *(f"        {line}" for line in body)]

    def liveness(number, claim, good):
        formula = f"({among('b.x', good)}){' and not b.stopped' * (p.fault == 'stop')}"
        goal = "always eventually taken S.on M(b, _)" if claim == "taken" else f"{claim} {formula}"
        return [f"liveness L{number}", f"    {goal}", *["    assuming no lose M"] * p.lossless]

    where = [f"fair where {among('x', p.fair_at)}"] * (p.fair_at != VALUES)
    return "\n".join([
        "spec Random", "sort S", "constant a: S", "constant b: S",
        f"message M{' from S' * p.has_sender}{' to S' * p.addressed}",
        f"network fair lossy, {NETWORKS[p.network]}",
        "role S", *[f"    fault {p.fault}"] * bool(p.fault),
        f"    {'volatile' if p.fault == 'crash' else 'durable'} x: 0..2 = 0",
        *step("action tick", ["fair", "require self == b", *lines(p.tick)]),
        *step("on M", [*where, *lines(p.handler)]),
        *["initially", f"    send M{' from a' * p.has_sender}{' to b' * p.addressed}"] * p.starts_with_message,
        *(line for number, claim in enumerate(CLAIMS) for line in liveness(number, *claim)),
        "instance i", "    S = 2", "    a = s0", "    b = s1", "    allow deadlock",
        *[f"    messages <= {MOST}"] * (p.network != "set"), "",
    ])  # fmt: skip


def edges(p, state):
    """Each step with its labels, and the state after it or None beyond the bound.

    A state has the values (None after a stop), whether there is a partition, the sorted messages (sender, receiver)
    that can be received, and those of a duplicating network that have not been received since they were sent.
    """
    xs, split, net, owed = state

    def changed(node, value):
        return tuple(value if n == node else xs[n] for n in NODES)

    def apply(rule, node, labels, net, owed):
        to = rule.sends[xs[node]]
        new = p.copies(node, node if to == "self" else 1 - node) if to else ()
        values = changed(node, rule.after[xs[node]])
        labels = {*labels, *(("sent", m) for m in new if is_due(p, (values, split), m))}
        if p.network == "set":
            return labels, (values, split, tuple(sorted({*net, *new})), owed | set(new) if p.lossless else owed)
        return labels, (values, split, tuple(sorted([*net, *new])), owed) if len(net) + len(new) <= MOST else None

    for node in NODES:
        x = xs[node]
        if x is not None and p.tick.after[x] is not None and node == 1:
            is_step = p.tick.after[x] != x or p.tick.sends[x]
            yield apply(p.tick, node, [("tick", node)] if is_step else [], net, owed)
        if x is not None and p.fault in ("crash", "stop"):
            rest = tuple(m for m in net if p.network != "breaking" or node not in m)
            yield set(), (changed(node, 0 if p.fault == "crash" else None), split, rest, owed)
    if p.fault == "partition":
        yield set(), (xs, not split, net, owed)
    for number, m in enumerate(net):
        rest = net if p.network == "set" else net[:number] + net[number + 1 :]
        yield {"lose"}, (xs, split, rest, owed - {m})
        if can_take(p, state, m):
            labels = [("on", m[1]), *[("received", m)] * is_due(p, state, m)]
            yield apply(p.handler, m[1], labels, rest, owed - {m})


def can_take(p, state, m):
    (sender, receiver), (xs, split, *_) = m, state
    is_cut = split and sender not in (None, receiver)
    return xs[receiver] is not None and p.handler.after[xs[receiver]] is not None and not is_cut


def is_due(p, state, m):
    return can_take(p, state, m) and state[0][m[1]] in p.fair_at


def graph_of(p):
    net = p.copies(0, 1) if p.starts_with_message else ()
    graph, todo = {}, [((0, 0), False, net, frozenset(net if p.lossless and p.network == "set" else ()))]
    while todo:
        if (state := todo.pop()) is not None and state not in graph:
            graph[state] = list(edges(p, state))
            todo += [after for _, after in graph[state]]
    return graph


def is_violated(p, graph, claim, good):
    def is_good(state):
        return state[0][1] in good

    def allowed(state, labels):
        meets = ("on", 1) in labels if claim == "taken" else claim == "always eventually" and is_good(state)
        return not meets and not (p.lossless and "lose" in labels)

    def with_waiting(state, labels):
        waiting = state[3] if p.network == "set" else state[2] if p.lossless else ()
        return frozenset({*labels, *(("sent", m) for m in waiting if is_due(p, state, m))})

    def has_fair_loop(steps):
        for part in components(steps):
            labels, states = set().union(*(each for _, each, _ in part)), {state for state, _, _ in part}
            if (
                unserved := {("sent", m) for m in product((None, *NODES), NODES) if ("received", m) not in labels}
                & labels
            ):
                if has_fair_loop([step for step in part if not step[1] & unserved]):
                    return True
                continue
            always = [n for n in NODES if all(any(("tick", n) in each for each, _ in graph[s]) for s in states)]
            fails = claim != "eventually always" or not all(map(is_good, states))
            if fails and all(("tick", n) in labels for n in always):
                return True
        return False

    steps = ((state, labels, after) for state, out in graph.items() for labels, after in [*out, (set(), state)])
    return has_fair_loop([(s, with_waiting(s, each), t) for s, each, t in steps if t is not None and allowed(s, each)])


def components(steps):
    """The steps within each strongly connected component."""
    successors, reach = {}, {}
    for state, _, after in steps:
        successors.setdefault(state, set()).add(after)
    for state in successors:
        reach[state], new = set(), {state}
        while new := {after for each in new for after in successors.get(each, ())} - reach[state]:
            reach[state] |= new
    parts = {}
    for step in steps:
        if step[0] in reach.get(step[2], ()):
            parts.setdefault(frozenset(reach[step[0]]), []).append(step)
    return parts.values()


def differences(p, name="interpreter"):
    """The claims with another verdict. Without duplicates, the tool also looks for runs beyond the bound."""
    results, graph = {each.name: each for each in verdict(text_of(p), name).properties}, graph_of(p)
    for number, claim in enumerate(CLAIMS):
        found = results[f"L{number}"]
        expected = Status.VIOLATED if is_violated(p, graph, *claim) else Status.HOLDS
        beyond = p.network != "set" and (found.status is Status.UNKNOWN or (found.trace and found.trace.repeats))
        if found.status is not expected and not (beyond and expected is Status.HOLDS):
            yield claim, found.status


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("first", range(0, 1000 if THOROUGH else 60, 60))
def test_verdicts_agree_with_the_definition(first) -> None:
    for p in map(protocol, range(first, first + 60)):
        assert list(differences(p)) == [], text_of(p)
