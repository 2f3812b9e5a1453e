"""Whether a checkpoint belongs to a search: its identity, and a comparison with states that are computed again.

The identity does not depend on the generated code or on the runtime, so a search survives an upgrade.
"""

from collections.abc import Iterator
from dataclasses import fields, is_dataclass, replace
from functools import partial
from itertools import islice

from quorate.language import canonical, ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.unbounded_orders import node_orders, stepped_orders
from quorate.native.compiler.lower.encoding import VALUATION_FIELD
from quorate.native.compiler.lower.functions.actions import FIRST_GOAL
from quorate.native.compiler.program import Program
from quorate.native.compiler.state_packing import Layout
from quorate.native.disk.checkpoint import (
    MEANING,
    NOT_BEGUN,
    Manifest,
    RowRange,
    SearchIdentity,
    StateFile,
    StepTotals,
    digest,
    engine_digest,
    total_rows,
)
from quorate.native.disk.errors import ListsTooShort, SearchSuspended
from quorate.native.disk.levels import LevelSearch
from quorate.native.disk.merging import FAN_IN, merge_files
from quorate.native.disk.shards import Shards
from quorate.native.library import Settings, Stop
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.support.version import __version__

STATES_IF_IDENTIFIED, STATES_IF_NOT = 100_000, 10_000_000
"""Levels are computed again until they have this many states: if a checkpoint identifies its spec, and if not."""

CHANGED = "the spec, the instance or a value of `--set` has changed"

_SAMPLES, _SAMPLE_ROWS = 8, 256  # for each file of the other levels
_PARTS_AT_ONCE, _PART_ROWS = 64, 1 << 16  # whose successors are on disk at the same time


def search_identity(problem: Problem, options: Options, program: Program) -> SearchIdentity:
    instance = problem.interpreter.instance
    spec, domains = instance.spec, instance.valuations[0].domains
    flags = {
        "--no-symmetry": options.symmetry is False,
        "--no-deadlock": not options.deadlock,
        "--continue": not options.stop_at_first,
    }
    searched = replace(spec, bases=(), proofs=(), step_proofs=(), rankings=(), folded=(), instances=())
    searched = replace(searched, properties=tuple(replace(each, explicit=False) for each in spec.properties))
    values = (
        [sorted(each.items()) for each in (domains.sizes, domains.families)],
        [sorted(world.constants.items()) for world in instance.valuations],
        sorted(instance.decl.limits),
        [(goal.kind, goal.name) for goal in problem.goals if goal.kind != "probe"],
        (problem.deadlock, problem.stop_on, problem.enough, problem.exact),
    )
    return SearchIdentity(
        engine=engine_digest(),
        options=tuple(flag for flag in flags if flags[flag]),
        program=_digest(canonical.canonical_form((searched, [goal.clauses for goal in problem.goals]))),
        source=_digest([source.text for source in (spec.source, *spec.bases, *spec.source.invariants)]),
        instance=_digest(values),
        layout=_digest((_layout_for_identity(program.layout), program.sorts, [str(bound) for bound in program.bounds])),
        version=__version__,
        meaning=MEANING,
        form=canonical.VERSION,
    )


def _layout_for_identity(layout: Layout) -> Layout:
    """The layout with the name that the index of the valuation has in the identities of checkpoints."""
    return Layout(
        tuple(replace(each, name="world") if each.name == VALUATION_FIELD else each for each in layout.fields)
    )


def _digest(value: object) -> str:
    return digest(ascii(_as_nested_lists(value)).encode())


def _as_nested_lists(value: object) -> object:
    """Nested lists that do not depend on the names of classes and fields, or on the order of a set.

    Fields that are not compared are left out. Any other new field of a shape would invalidate all checkpoints.
    """
    if is_dataclass(value):
        return [_as_nested_lists(getattr(value, field.name)) for field in fields(value) if field.compare]
    if isinstance(value, frozenset):
        return sorted(map(_as_nested_lists, value), key=ascii)
    return list(map(_as_nested_lists, value)) if isinstance(value, tuple | list) else value


def refusal_reason(stored: Manifest, now: SearchIdentity, program: Program, depth: int | None) -> tuple[str, ...]:
    """The arguments of `resume_error`, if the identity of a checkpoint shows that it belongs to another search."""
    was = stored.identity
    for flag in sorted(set(was.options) ^ set(now.options)):
        return (f"it was started {'without' if flag in now.options else 'with'} `{flag}`",)
    if was.instance and (was.instance != now.instance or (was.form == now.form and may_be_edited(was, now))):
        return (CHANGED,)
    if depth is not None and depth < stored.depth:
        return (f"it is already deeper than `--depth {depth}`",)
    if program.capacity < stored.room:
        return ()
    if program.capacity > stored.room or was.layout not in ("", now.layout):
        # The layout also has the constraints, so it can differ for the same program.
        if may_be_edited(was, now) or (was.engine, was.version) == (now.engine, now.version):
            return (CHANGED,)
        return f"Quorate {was.version} packed its states in another way", "use the Quorate that started it"
    return () if len(stored.files[0].first) == 16 * program.layout.state_words else (CHANGED,)


def has_same_program(was: SearchIdentity, now: SearchIdentity) -> bool:
    """Whether a checkpoint without a `refusal_reason` proves that the spec has the same meaning."""
    return (was.form, was.program) == (now.form, now.program)


def may_be_edited(was: SearchIdentity, now: SearchIdentity) -> bool:
    """Whether a checkpoint is of another text, and does not prove that this has the same meaning."""
    return was.source not in ("", now.source) and not has_same_program(was, now)


def needs_recheck(was: SearchIdentity, now: SearchIdentity, problem: Problem) -> bool:
    """Whether the findings of a checkpoint may be wrong for its own spec, because it has an earlier `MEANING`."""
    instance = problem.interpreter.instance
    faults = problem.deadlock and not all(action.prevents_deadlock for action in instance.spec.actions)
    retyped = was.source == now.source and was.program != now.program
    last_node = node_orders(instance.spec) & stepped_orders(instance.spec)
    passed = (goal for subject, goal in enumerate(problem.goals) if subject not in problem.stop_on)
    corrections = {
        2: faults or bool(instance.decl.constraints) or retyped,
        3: problem.deadlock and (bool(last_node) or retyped),
        4: any(goal.is_partial(Analysis(instance.spec)) for goal in passed),
        5: _has_old_connections(problem),
    }
    return any(applies for meaning, applies in corrections.items() if was.meaning < meaning <= now.meaning)


def misses_old_connections(was: SearchIdentity, now: SearchIdentity, problem: Problem) -> bool:
    """Whether a checkpoint of this search lacks the variables of its old connections, and so their states."""
    same = (was.source, was.instance, was.options) == (now.source, now.instance, now.options)
    return same and _has_old_connections(problem) and was.meaning < now.meaning and was.layout != now.layout


def _has_old_connections(problem: Problem) -> bool:
    return any(action.origin is ir.Origin.BREAK_CONNECTIONS for action in problem.interpreter.spec.actions)


class Recomputation:
    """Compares the files of a checkpoint with what this program computes. It writes no checkpoint.

    If the checkpoint is `corrected`, `agrees_with_checkpoint` compares only states and steps.
    """

    def __init__(self, shards: Shards, stored: Manifest, problem: Problem, settings: Settings, corrected: bool) -> None:
        if corrected:
            settings = replace(settings, stop_on=[Stop.NEVER] * len(settings.stop_on))
        self._shards, self._stored, self._problem, self._settings = shards, stored, problem, settings
        self._corrected = corrected
        self.search = LevelSearch(shards, Manifest(stored.identity, stored.room, stored.parts), settings, None)

    @property
    def is_complete(self) -> bool:
        """Whether all levels were computed again."""
        return self.search.state.depth == self._stored.depth

    def agrees_with_checkpoint(self, states: int) -> bool:
        """Compare the first levels, up to a number of states, and samples of the others. Raises SearchSuspended."""
        try:
            if not self.search.search_until(lambda state: self.is_complete or total_rows(state.files) >= states):
                return False
            if not self._are_stored(self.search.state.files):
                return False
            return self._same_totals() if self.is_complete else self._first_levels_agree() and self._samples_agree()
        except ListsTooShort:
            return False

    def _are_stored(self, files: tuple[StateFile, ...]) -> bool:
        groups = (files[first : first + FAN_IN] for first in range(0, len(files), FAN_IN))
        return not any(merge_files(self._shards, group, self._stored.files)[0] for group in groups)

    def _same_totals(self) -> bool:
        was, now = ((total_rows(each.files), each.totals.taken) for each in (self._stored, self.search.state))
        return was == now and (self._corrected or self._same_findings())

    def _same_findings(self) -> bool:
        """Probes are left out: each version chooses its own, and the search continues with the new totals."""
        count = FIRST_GOAL + sum(goal.kind != "probe" for goal in self._problem.goals)
        was, now = ({s for s in m.totals.sightings if s.finding < count} for m in (self._stored, self.search.state))
        return was == now

    def _first_levels_agree(self) -> bool:
        """Whether the first levels have the same size and findings. A stored file can also have later levels."""
        was, now, depth = self._stored.totals, self.search.state.totals, self.search.state.depth
        least, most = (total_rows(file for file in self._stored.files if file.depths[end] <= depth) for end in (-1, 0))
        early = {each for each in was.sightings if each.depth < depth}
        return (
            least <= total_rows(self.search.state.files) <= most
            and (self._corrected or early <= set(now.sightings) <= set(was.sightings))
            and all(each.finding < len(self._settings.stop_on) for each in was.sightings)
            and (len(was.taken), len(was.bounds)) == (len(now.taken), len(now.bounds))
        )

    def _samples_agree(self) -> bool:
        """Whether some expanded states of each later level have only stored successors, and no other findings.

        Bounds must not disable steps in more of them than they did in the whole search.
        """
        cut = sum(self._stored.totals.bounds)
        shards, found = self._shards, [each.finding for each in self._stored.totals.sightings]
        for file in self._stored.files:
            if not self.search.state.depth <= file.depths[-1] < self._stored.depth:
                continue
            tasks = [partial(self.search.successors, rows, found) for rows in _sample_ranges(file)]
            work = sum(shards.run((shards.owners[file.part], task) for task in tasks), NOT_BEGUN)
            if shards.stopped is not None:
                raise SearchSuspended(shards.stopped)
            cut -= sum(work.totals.bounds)
            if cut < 0 or (work.totals.sightings and not self._corrected) or not self._are_stored(work.spills):
                return False
            shards.delete_unneeded(())
        return True

    def has_all_findings(self) -> bool:
        """After `agrees_with_checkpoint`: whether the expanded states, all of them, have the stored steps and no other
        findings.

        A stored finding counts as another one if it could now have a shorter run. Raises SearchSuspended.
        """
        if self.is_complete:
            return self._same_findings()
        stored, shards, goals = self._stored, self._shards, self._problem.goals
        known = {each.finding for each in stored.totals.sightings if not self._problem.interpreter.cut_interpreter}
        settled = [i for i, goal in enumerate(goals, start=FIRST_GOAL) if i in known or not goal.is_violation]
        ranges = (rows for file in stored.files if file.depths[-1] < stored.depth for rows in _row_batches(file))
        totals = StepTotals()
        while not totals.sightings and (batch := list(islice(ranges, _PARTS_AT_ONCE))):
            tasks = ((shards.owners[r.file.part], partial(self.search.successors, r, settled)) for r in batch)
            try:
                totals += sum(shards.run(tasks), NOT_BEGUN).totals
            except ListsTooShort:
                return False
            if shards.stopped is not None:
                raise SearchSuspended(shards.stopped)
            shards.delete_unneeded(())
        return not totals.sightings and (totals.expanded, totals.taken) == (stored.totals.expanded, stored.totals.taken)


def _row_batches(file: StateFile) -> Iterator[RowRange]:
    for start in range(0, file.rows, _PART_ROWS):
        yield RowRange(file, start, min(file.rows, start + _PART_ROWS))


def _sample_ranges(file: StateFile) -> Iterator[RowRange]:
    for start in range(0, file.rows, max(_SAMPLE_ROWS, file.rows // _SAMPLES)):
        yield RowRange(file, start, min(file.rows, start + _SAMPLE_ROWS))
