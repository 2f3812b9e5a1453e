"""A model checker on one page: the ideas of Quorate in plain Python. Run it with `python docs/toy_checker.py`.

The example is two-phase commit. Some managers take part in a transaction, a coordinator collects their votes and
decides, and all managers must reach the same outcome. `specs/two_phase_commit.spec` is the same protocol in Quorate's
language.

A protocol is a function from a state to the steps that are possible there. With that, a checker can do two things:

* explore: visit every reachable state and test a property in each. It finds the shortest way to a violation.
* prove by induction: show that every step preserves the property, whatever state it starts from.
"""

from collections import deque
from collections.abc import Callable, Collection, Iterator
from functools import partial
from itertools import combinations, product
from typing import Any, NamedTuple

MANAGERS = frozenset({0, 1, 2})


class State(NamedTuple):
    """The values of all variables. The network is one of them, so every order of delivery is covered."""

    phases: tuple[str, ...] = ("working",) * len(MANAGERS)
    sent: frozenset[str] = frozenset()  # only grows: a message can arrive late, several times, or never
    votes: frozenset[int] = frozenset()  # the managers whose vote has reached the coordinator
    decision: str = ""

    def managers(self, phase: str) -> set[int]:
        return {m for m in MANAGERS if self.phases[m] == phase}

    def enter(self, manager: int, phase: str) -> State:
        return self._replace(phases=(*self.phases[:manager], phase, *self.phases[manager + 1 :]))

    def send(self, message: str) -> State:
        return self._replace(sent=self.sent | {message})


Steps = Iterator[tuple[str, State]]
Protocol = Callable[[State], Steps]
Property = Callable[[State], bool]


# --- A protocol and what it must guarantee ----------------------------------------------------------


def two_phase_commit(state: State, votes_needed: int = len(MANAGERS)) -> Steps:
    """Each step that is enabled in this state, with the state after it."""
    for m in MANAGERS:
        if state.phases[m] == "working":
            yield f"manager {m} prepares and votes", state.enter(m, "prepared").send(f"vote {m}")
            yield f"manager {m} aborts", state.enter(m, "aborted")
        if "commit" in state.sent:
            yield f"manager {m} receives commit", state.enter(m, "committed")
        if "abort" in state.sent:
            yield f"manager {m} receives abort", state.enter(m, "aborted")
    if not state.decision:
        for m in MANAGERS:
            if f"vote {m}" in state.sent:
                yield f"the coordinator receives vote {m}", state._replace(votes=state.votes | {m})
        if len(state.votes) >= votes_needed:
            yield "the coordinator commits", state._replace(decision="commit").send("commit")
        yield "the coordinator aborts", state._replace(decision="abort").send("abort")


def consistent(state: State) -> bool:
    return not (state.managers("committed") and state.managers("aborted"))


# --- Exploration: see checker/quorate/search/interpreted/search.py ---------------------------------


def explore(protocol: Protocol, holds: Property) -> tuple[int, list[str]]:
    """The number of states visited, and the shortest run to a violation, if there is one."""
    start = State()
    run_to: dict[State, list[str]] = {start: []}
    queue = deque([start])
    while queue:  # first in, first out: states come in the order of their distance from the start
        state = queue.popleft()
        if not holds(state):
            return len(run_to), run_to[state]
        for step, successor in protocol(state):
            if successor not in run_to:
                run_to[successor] = [*run_to[state], step]
                queue.append(successor)
    return len(run_to), []


# --- Proof by induction: see checker/quorate/prove/planning/obligations.py --------------------------


def explained(state: State) -> bool:
    """Consistency together with the reasons for it. Unlike `consistent` alone, every step preserves this."""
    voted = {m for m in MANAGERS if f"vote {m}" in state.sent}
    return (
        consistent(state)
        and state.votes <= voted
        and not voted & state.managers("working")
        and state.sent & {"commit", "abort"} <= {state.decision}
        and ("commit" in state.sent or not state.managers("committed"))
        and ("commit" not in state.sent or state.votes == MANAGERS)
        and ("abort" in state.sent or not voted & state.managers("aborted"))
    )


def broken_induction(protocol: Protocol, holds: Property) -> str:
    """A step that leads from a state with the property, reachable or not, to one without it; empty if none does.

    Here all states of three managers are tried. Quorate asks a solver instead, which covers any number of managers.
    """
    assert holds(State())
    for state in filter(holds, all_states()):
        for step, successor in protocol(state):
            if not holds(successor):
                return step
    return ""


def all_states() -> Iterator[State]:
    phases = product(("working", "prepared", "committed", "aborted"), repeat=len(MANAGERS))
    messages = subsets(["commit", "abort", *(f"vote {m}" for m in MANAGERS)])
    return (State(*values) for values in product(phases, messages, subsets(MANAGERS), ("", "commit", "abort")))


def subsets(items: Collection[Any]) -> list[frozenset[Any]]:
    return [frozenset(chosen) for size in range(len(items) + 1) for chosen in combinations(items, size)]


def main() -> None:
    count, _ = explore(two_phase_commit, consistent)
    print(f"Two-phase commit is consistent in all {count} reachable states.\n")

    _, run = explore(partial(two_phase_commit, votes_needed=0), consistent)
    print("If the coordinator does not wait for the votes, managers can disagree:")
    for number, step in enumerate(run, 1):
        print(f"  {number}. {step}")

    print("\nInduction needs more than the property itself. In a state that is never reached,")
    print(f"it breaks when {broken_induction(two_phase_commit, consistent)}.")
    if not broken_induction(two_phase_commit, explained):
        print("Together with the reasons for it, every step preserves it. This is a proof.")


if __name__ == "__main__":
    main()
