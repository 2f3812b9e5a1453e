"""Repeats a saved run in a module. As in `saved_runs`, steps are matched by name, and no state of a file is trusted."""

from collections.abc import Iterable, Mapping
from itertools import islice

from quorate.check.steering.saved_runs import SavedRun, run_from_trace
from quorate.report.formats.step_names import stored_event
from quorate.tla.direct.evaluator.interface import Row, Successor
from quorate.tla.direct.walks.stepping import ModuleStepper

_MAX_STARTS = 100_000  # among which the start of a saved run is sought


def replay_module_run(stepper: ModuleStepper, run: SavedRun) -> tuple[Row, list[Successor]]:
    """Return the start of a run, and its steps as far as they are enabled. A constraint may cut the last one."""
    start = row = _closest_state(stepper, islice(stepper.initial_states(), _MAX_STARTS), run.states[0])
    taken = list[Successor]()
    for name, saved in zip(run.steps, run.states[1:], strict=True):
        steps = stepper.expand(row).steps
        named = {each.values: each for each in steps if stored_event(stepper.replay.traces.step(each)) == name}
        if not named:
            break
        before, row = row, _closest_state(stepper, named, saved)
        taken.append(named[row])
        if stepper.cutting_constraint(before, row):
            break
    return start, taken


def differing_variables(stepper: ModuleStepper, row: Row, saved: Mapping[str, object]) -> list[str]:
    (own,) = run_from_trace(stepper.replay.traces.trace_with_steps([row], ())).states
    return [name for name, value in own.items() if saved.get(name, value) != value]


def _closest_state(stepper: ModuleStepper, rows: Iterable[Row], saved: Mapping[str, object]) -> Row:
    """The first state with the fewest differences from a saved one."""
    best: tuple[int, Row] | None = None
    for row in rows:
        differences = len(differing_variables(stepper, row, saved))
        best = (differences, row) if best is None or differences < best[0] else best
        if not differences:
            break
    assert best is not None
    return best[1]
