"""Suggested lemmas: clauses that exclude a counterexample to induction, built from its relevant facts.

A suggestion is true in all explored states of the instances, but it is not proved. The user decides whether to add it.
"""

from __future__ import annotations

import re
import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise

from quorate.interpret.evaluation_errors import Fault
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.language.load import reload
from quorate.prove.logic.state_facts import FactWriter
from quorate.prove.logic.symbols import instance_sorts
from quorate.prove.solver.grounding import FiniteScope
from quorate.source import SpecError

_MOST_STATES = 5_000  # the limit for each instance


def suggestions(spec: ir.Spec, scope: FiniteScope, facts: Sequence[str], seconds: float) -> tuple[str, ...]:
    """At most one clause that excludes the combination of the facts, as strong as the explored states allow."""
    end = time.monotonic() + seconds
    search = _Search(spec, scope, end)
    kept = [*_differences(spec, search.names(facts)), *facts]
    if not facts or not search.holds(kept):
        return ()
    for item in sorted(kept, key=lambda fact: (not fact.startswith("not "), fact not in facts)):
        fewer = [other for other in kept if other != item]
        if any(other in facts for other in fewer) and search.holds(fewer):
            kept = fewer
    return (search.clause(kept),)


def _differences(spec: ir.Spec, names: Mapping[str, list[str]]) -> Iterator[str]:
    """Facts that the named elements of a sort are different, and that those of an order are in ascending order."""
    orders = {d.name for d in spec.orders}
    for sort, used in names.items():
        if sort in orders:
            yield from (f"{a} < {b}" for a, b in pairwise(used))
        else:
            yield from (f"{a} != {b}" for i, a in enumerate(used) for b in used[i + 1 :])


@dataclass
class _Search:
    """Parses candidate clauses with the language's front end, and evaluates them in states of all instances."""

    spec: ir.Spec
    scope: FiniteScope
    end: float

    def __post_init__(self) -> None:
        self.seen = [(interpreter, list(self._states(interpreter))) for interpreter in self._instances()]

    def _instances(self) -> Iterator[Interpreter]:
        for decl in self.spec.instances:
            try:
                yield Interpreter(instantiate(self.spec, decl))
            except SpecError:
                continue

    def _states(self, interpreter: Interpreter) -> Iterator[State]:
        """Reachable states in breadth-first order."""
        seen: dict[State, None] = {}
        todo: list[State] = []
        for state in interpreter.initial():
            seen.setdefault(state)
        todo = list(seen)
        while todo and len(seen) < _MOST_STATES and time.monotonic() < self.end:
            state = todo.pop(0)
            yield state
            for _, after in interpreter.expand(state).steps:
                if after not in seen:
                    seen[after] = None
                    todo.append(after)
        yield from todo

    def names(self, facts: Sequence[str]) -> dict[str, list[str]]:
        """The variables of each sort that occur in the facts."""
        words, text = FactWriter(self.spec, general=True), " ".join(facts)
        found = {}
        for sort in instance_sorts(self.spec):
            names = [words.variable(sort, i) for i in self.scope.elements(sort)]
            found[sort.name] = [name for name in names if re.search(rf"\b{name}\b", text)]
        return found

    def needed(self, facts: Sequence[str]) -> dict[str, int]:
        return {sort: len(names) for sort, names in self.names(facts).items()}

    def clause(self, facts: Sequence[str]) -> str:
        """`forall …: not (…)` over the variables in the facts."""
        bound = {s: [n for n in names if n != "zero"] for s, names in self.names(facts).items()}
        groups = [f"{', '.join(names)} in {sort}" for sort, names in bound.items() if names]
        head = f"forall {', '.join(groups)}: " if groups else ""
        return f"{head}not ({' and '.join(facts)})"

    def holds(self, facts: Sequence[str]) -> bool:
        """Whether the clause is valid and true in every explored state, as far as that is checked before the end.

        Instances with fewer elements than the clause has variables are skipped.
        """
        needed = self.needed(facts)
        fit = [(i, states) for i, states in self.seen if all(_sizes(i)[s] >= n for s, n in needed.items())]
        if not any(states for _, states in fit):
            return False
        text = f"{self.spec.source.text}\nlemma Suggested_\n    {self.clause(facts)}\n"
        try:
            read = reload(self.spec, "declared", text)
        except SpecError:
            return False
        clauses = next(p.clauses for p in read.properties if p.name == "Suggested_")
        try:
            for interpreter, states in fit:
                for state in states:
                    if time.monotonic() > self.end or not interpreter.holds(clauses, state):
                        return False
        except Fault:
            return False
        return True


def _sizes(interpreter: Interpreter) -> Mapping[str, int]:
    return interpreter.instance.worlds[0].domains.sizes
