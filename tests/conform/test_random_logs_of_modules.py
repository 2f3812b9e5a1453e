"""Logs of random modules get the answer of a plain search that evaluates each action by itself."""

import json
from collections import Counter
from random import Random

import pytest
from quorate.conform.modules.conformance import conform_module
from quorate.conform.resolve.map_file import NameMap
from quorate.tla.errors import Refusal
from quorate.tla.loading import LoadedModule, allow_deep_calls
from quorate.tla.request import Request
from quorate.verdict import Conforms

from tests.catalogue import THOROUGH
from tests.tla.direct.random_modules import random_module
from tests.tla.importing import written

pytestmark = pytest.mark.slow

_ACTIONS = [(f"A{number}", p) for number in range(3) for p in range(2)]
_RELATIONS = [
    r"\E p \in 0..1 : A0(p) \/ A1(p) \/ A2(p)",
    r"A0(0) \/ (\E p \in 0..1 : Both(A1(p), A2(1 - p))) \/ A0(1)",
    r"n < 9 /\ (Each(A0) \/ Each(LAMBDA q : A1(q) \/ A2(q)))",
    r"(\E q \in 0..1 : Assert(q = 1, 0)) /\ \E q \in 0..1 : LET r == 1 - q IN A0(r) \/ A1(q) \/ A2(r)",
]
_WRAPPERS = "Both(A, B) == A \\/ B\nEach(A(_)) == \\E q \\in 0..1 : A(q)\n"


class Oracle:
    """It has a module for each action with its argument, so it does not look for an action within the relation."""

    def __init__(self, seed, directory):
        text = random_module(seed).partition("Next ==")[0]
        for number in range(3):
            text = text.replace(f"A{number} == \\E p \\in 0..1 :", f"A{number}(p) ==")

        def loaded(relation):
            return LoadedModule(Request(str(written(directory, f"{text}{_WRAPPERS}Next == {relation}"))))

        self.module = loaded(_RELATIONS[seed % len(_RELATIONS)])
        self._references = {(name, p): loaded(f"{name}({p})").reference for name, p in _ACTIONS}
        self.initial = [(*each.values(),) for each in self.module.reference.initial_states()]
        self.steps, pending = {}, [*self.initial]
        for row in pending:
            if row not in self.steps:
                self.steps[row] = [*self._steps_from(dict(zip("nsf", row, strict=True)))]
                pending += (after for _, _, after in self.steps[row])

    def _steps_from(self, state):
        for (name, p), reference in self._references.items():
            yield from ((name, p, (*each.values(),)) for each in reference.successors(state))

    def accepted(self, events, hidden):
        rows = {*self.initial}
        for position, event in enumerate(events):
            while more := {after for row in rows for name, _, after in self.steps[row] if name in hidden} - rows:
                rows |= more
            steps = [(row, each) for row in rows for each in [*self.steps[row], (None, None, row)]]
            if not (rows := {after for row, (name, p, after) in steps if fits(event, name, p, row, after)}):
                return position
        return len(events)


def places(row):
    n, s, f = row
    return {"n": n, "s": sorted(s), "f[0]": f[0], "f[1]": f[1]}


def fits(event, name, p, before, after):
    old, new, changed = places(before), places(after), event.get("set", {})
    kept = {key: old[key] for key in ("f[0]", "f[1]")} if any(key[0] == "f" for key in changed) else {}
    claims = [*(kept | changed).items(), *event.get("is", {}).items()]
    is_named = event.get("action", name) == name and event.get("args", {"p": p}) == {"p": p}
    return is_named and all(new[key] == value for key, value in claims)


def walk(oracle, chance, hidden):
    row, events = chance.choice(oracle.initial), []
    while len(events) < 8 and oracle.steps[row] and chance.random() < 0.97:
        name, p, after = chance.choice(oracle.steps[row])
        old, new, row = places(row), places(after), after
        event = {
            "set": {key: value for key, value in new.items() if value != old[key] and chance.random() < 0.5},
            "is": {key: value for key, value in new.items() if chance.random() < 0.3},
        }
        event |= chance.choice([{}, {"action": name}, *[{"action": name, "args": {"p": p}}] * 2])
        events += [event] * (name not in hidden)
    return events


def corrupted(events, chance):
    events, position = [*events], chance.randrange(len(events))
    name, p = chance.choice(_ACTIONS)
    changes = [
        {"action": name},
        {"action": name, "args": {"p": p}},
        {"set": {f"f[{p}]": chance.randrange(3)}},
        {"is": {"n": chance.randrange(3), "s": [0, 1][p:]}},
    ]
    events[position : position + 1] = chance.choice([[], *([events[position] | each] for each in changes)])
    return events


@pytest.mark.costly
@pytest.mark.parametrize("first", range(0, 120 if THOROUGH else 6, 6))
def test_walks_conform_and_corrupted_walks_have_the_answer_of_the_oracle(first, tmp_path):
    answers, path = Counter(), tmp_path / "trace.ndjson"
    for seed in range(first, first + 6):
        try:
            with allow_deep_calls("random"):
                oracle, chance = Oracle(seed, tmp_path), Random(seed)
        except Refusal:  # the module is undefined in some state
            continue
        for hidden in [(), (), ("A0",), ("A1", "A2")]:
            events = walk(oracle, chance, hidden)
            assert oracle.accepted(events, hidden) == len(events)
            for each in [events, *(corrupted(events, chance) for _ in range(4) if events)]:
                path.write_text("".join(json.dumps(event) + "\n" for event in each))
                found, accepted = (
                    conform_module(oracle.module, [str(path)], NameMap(hidden=hidden)),
                    oracle.accepted(each, hidden),
                )
                right = Conforms.YES if accepted == len(each) else Conforms.NO
                assert (found.answer, found.accepted) == (right, accepted), (seed, hidden, each, found.reason)
                answers[right] += 1
    assert answers[Conforms.YES] and answers[Conforms.NO]
