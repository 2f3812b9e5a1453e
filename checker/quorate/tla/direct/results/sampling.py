"""Tests a "holds" of the evaluator in C against the reference. The seed is fixed, and the work is counted."""

import random
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from itertools import islice

from quorate.tla.direct.evaluator.interface import Row, Runtime
from quorate.tla.direct.model.possible import PossibleCondition
from quorate.tla.direct.model.system import Claim, ClaimLevel, System
from quorate.tla.direct.results.replay import Replay
from quorate.tla.direct.search.liveness import Lasso
from quorate.tla.direct.search.safety import FinishedSearch
from quorate.tla.errors import Difference, PerhapsUndefined, TooLarge, Undefined, Unsupported
from quorate.tla.reference import Evaluator
from quorate.tla.reference.temporal import Form
from quorate.tla.values.forms import ExactKey

_WORK = 40_000
"""For each part of a sample. A unit takes a few microseconds."""
_MAX_INITIAL, _MAX_STEPS, _WALKS, _MAX_WALK_LENGTH = 20, 10, 20, 40


class Sampler:
    """Compares samples of a search with the reference evaluator.

    Its methods raise Difference, and the reference's errors. If the search `met_incomparable` values, a warning covers
    those errors.
    """

    def __init__(self, system: System, reference: Evaluator, replay: Replay, *, may_clash: bool) -> None:
        self._system, self._reference, self._replay, self._met_incomparable = system, reference, replay, may_clash
        self._rng = random.Random(0)
        self._known_successors: dict[ExactKey, list[Row]] = {}

    def _successors(self, row: Row) -> list[Row]:
        """Return the successors in the reference. They are kept, because random runs meet the same states again."""
        if (key := ExactKey(row)) not in self._known_successors:
            self._known_successors[key] = [*self._replay.successors(row)]
        return self._known_successors[key]

    @contextmanager
    def _limited_work(self) -> Iterator[None]:
        """End a `with` block when its work is used up, or if the reference cannot evaluate what the search could."""
        try:
            with self._reference.work_limit(_WORK), suppress(TooLarge, Unsupported, PerhapsUndefined):
                yield
        except Undefined:  # in a part that the search has not needed, but TLC may
            if not self._met_incomparable:
                raise

    def check_search(
        self, runtime: Runtime, search: FinishedSearch, claims: Sequence[Claim], unreached: Sequence[PossibleCondition]
    ) -> None:
        """Compares some initial states, and a state of each level that the search has expanded. The claims hold."""
        expected = list[bytes]()  # one lookup for all, since they can be on other machines

        def check(run: Sequence[Row]) -> None:
            if self._replay.is_within_constraints(run[-1], run[0] if len(run) > 1 else None):
                expected.append(search.pack(run[-1]))
            self._check_last_state(runtime, claims, run)
            for condition in (each for each in unreached if self._replay.ends_in_witness(each, run)):
                raise Difference(f"the search has missed a witness of `{condition.name}`")

        with self._limited_work():
            for state in islice(self._reference.initial_states(), _MAX_INITIAL):
                check([(*state.values(), *[1] * self._system.has_level)])
        samples = sorted(search.results.samples(), key=lambda each: each.depth)
        runtime.accelerator.install_cached_code()  # after a search on disk
        with self._limited_work():
            for each in self._rng.sample(samples, len(samples)):
                row = search.unpack(each.packed)
                successors = [*dict.fromkeys(self._successors(row))]
                if {*successors} != {step.values for step in runtime.successors(row)}:
                    raise Difference(f"the search has other steps than the module in a state at depth {each.depth}")
                runtime.compare_generated_steps(runtime.variable_words(runtime.pack(row)))
                for after in self._rng.sample(successors, min(len(successors), _MAX_STEPS)):
                    check([row, after])
        if search.results.find_missing(expected):
            raise Difference("the search has missed a state of the module")

    def _check_last_state(self, runtime: Runtime, claims: Sequence[Claim], run: Sequence[Row]) -> None:
        """Raise Difference if the search has missed a violation in the last state of a run.

        With a view or with symmetry, the search has evaluated the invariants in another state than the last one.
        """
        before = run[0] if len(run) > 1 else None
        claimed = Counter(each.origin for each in claims)
        for claim in claims:
            if claim.level is ClaimLevel.INITIALLY:
                checked = [] if before else run
            elif runtime.has_view:
                checked = (
                    [] if not before or claimed[claim.origin] > 1 else run[: 1 + (claim.level is ClaimLevel.IN_STEPS)]
                )
            else:
                checked = run
            if checked and self._replay.violation_at_end(claim, checked):
                raise Difference(f"the search has missed a violation of `{claim.name}`")

    def check_fair_runs(self, behaviour: Lasso | None, claims: Sequence[Claim], max_depth: int | None) -> None:
        """Check that the claims hold for a behaviour that the search has found, and for some random ones."""
        with self._limited_work():
            if behaviour:
                self._replay.confirm_behaviour(behaviour)
                self._check_lasso(
                    behaviour.states[: max(behaviour.loop_from + 1, len(behaviour.states) - 1)],
                    behaviour.loop_from,
                    claims,
                )
        with self._limited_work():
            starts = [(*each.values(),) for each in islice(self._reference.initial_states(), _MAX_INITIAL)]
            starts = [each for each in starts if self._replay.is_within_constraints(each, None)]
            length = _MAX_WALK_LENGTH if max_depth is None else min(_MAX_WALK_LENGTH, max_depth + 1)
            for _ in range(_WALKS if starts else 0):
                self._check_lasso(*self._random_lasso(self._rng.choice(starts), length), claims)

    def _random_lasso(self, start: Row, max_length: int) -> tuple[list[Row], int]:
        """Return a random run and the start of its loop. A run that returns to none of its states stops at its last."""
        run = [start]
        while len(run) < max_length:
            moves = [each for each in self._successors(run[-1]) if each != run[-1]]
            if not moves or not self._replay.is_within_constraints(after := self._rng.choice(moves), run[-1]):
                break
            if after in run:
                return run, run.index(after)
            run.append(after)
        return run, len(run) - 1

    def _check_lasso(self, run: Sequence[Row], loop_from: int, claims: Sequence[Claim]) -> None:
        states = [*map(self._replay.state_of, run)]
        for claim in claims if self._reference.violated_fairness(states, loop_from) is None else ():
            if self._reference.explain_violation(claim.origin, states, loop_from, {Form.LIVENESS}):
                raise Difference(f"the search has missed a fair run that violates `{claim.name}`")
