"""The values of the state that decide a formula in a finite structure. This needs no solver."""

from collections.abc import Iterator, Mapping, Sequence

from quorate.prove.logic.choices import choice_candidates, graph_of
from quorate.prove.logic.structure import FiniteStructure
from quorate.prove.logic.symbols import Sort, Uninterpreted
from quorate.prove.logic.terms import Choice, Name, Paths, Term
from quorate.prove.solver.finite_scope import FiniteModel
from quorate.prove.solver.grounding import Grounder
from quorate.support.work import Meter

_Env = Mapping[Name, int]
_Key = tuple[Term, frozenset[tuple[Name, int]]]

_MAX_EVALUATIONS = 100_000  # evaluations of terms; a grounder with slots may have expanded far fewer

Entry = tuple[Name, tuple[Sort, ...], tuple[int, ...], Sort]
"""A symbol, the sorts and values of its arguments, and the sort of its value."""


class DecidingReads(FiniteStructure):
    """A structure that evaluates each term once. Its methods raise TooCostly."""

    def __init__(self, model: FiniteModel, grounder: Grounder) -> None:
        self._values: dict[_Key, int] = {}
        self._meter = Meter(_MAX_EVALUATIONS)
        super().__init__(model, grounder)

    def value(self, x: Term, env: _Env) -> int:
        self._meter.spend(1)
        if (key := _memo_key(x, env)) not in self._values:
            self._values[key] = super().value(x, env)
        return self._values[key]

    def assignments(self, variables: Sequence[Term], env: _Env) -> Iterator[dict[Name, int]]:
        self._meter.spend(self.scope.count_combinations(variables))
        return super().assignments(variables, env)

    def find_deciding_entries(self, formula: Term) -> dict[Entry, int]:
        """The entries that give a closed formula its truth value, with their values."""
        found: dict[Entry, int] = {}
        todo: list[tuple[Term, _Env]] = [(formula, {})]
        seen: set[_Key] = set()
        while todo:
            x, env = todo.pop()
            if (key := _memo_key(x, env)) not in seen:
                seen.add(key)
                todo += self._deciding_parts(x, env)
                if isinstance(x.name, Uninterpreted):
                    sorts, values = tuple(a.sort for a in x.args), tuple(self.value(a, env) for a in x.args)
                    found[x.name, sorts, values, x.sort] = self.value(x, env)
        return found

    def _deciding_parts(self, x: Term, env: _Env) -> Iterator[tuple[Term, _Env]]:
        """The parts that decide a term: one, such as the false part of a conjunction, or else all."""
        if x.op in ("and", "or", "forall", "exists"):
            decides = x.op in ("or", "exists")
            choices = self.candidate_assignments(x.bound, x.args[0], decides, env) if x.bound else [env]
            parts = [(a, inner) for inner in choices for a in x.args]
            one = next((part for part in parts if bool(self.value(*part)) is decides), None)
            yield from parts if one is None else [one]
        elif x.op == "ite":
            yield from ((x.args[0], env), (x.args[1 if self.value(x.args[0], env) else 2], env))
        elif isinstance(x.name, Choice):  # an argument counts only where the definition reads it, under its guards
            variables, is_candidate = choice_candidates(x)
            yield from ((is_candidate, inner) for inner in self.assignments(variables, env))
        elif isinstance(x.name, Paths):
            edges = graph_of(x).edges
            yield from ((end, env) for end in x.args[-2:])
            yield from ((edges.member, inner) for inner in self.assignments(edges.variables, env))
        else:
            yield from ((a, inner) for inner in self.assignments(x.bound, env) for a in x.args)


def _memo_key(x: Term, env: _Env) -> _Key:
    return x, frozenset((name, env[name]) for name in x.free)
