"""Scenarios of a module of TLA+: shortest runs that cover the actions, and random walks."""

import json
from collections.abc import Iterator, Sequence
from functools import lru_cache, partial
from itertools import islice

from quorate.check.modules import ModuleInstance
from quorate.check.steering.module_runs import differing_variables, replay_module_run
from quorate.check.steering.saved_runs import SavedRun
from quorate.conform.read.events import Json
from quorate.scenarios.runs import CoverageGoal, CoveringRun, merge_prefixes, saved_goal, walk_goal
from quorate.scenarios.walks import Counting, Moves, random_runs
from quorate.search.options import Options
from quorate.search.walks import MAX_STARTS, Walks
from quorate.source import Diagnostic, SpecError
from quorate.support.breadth_first import BreadthFirst
from quorate.support.budget import STOPS, Budget, cause_of
from quorate.tla.direct.evaluator.interface import Row, Successor
from quorate.tla.loading import allow_deep_calls
from quorate.tla.values.forms import InexactNumber, ModelValue, Order, Value
from quorate.verdict import Cut


class ModuleSuite:
    """The `scenarios` of one configuration as JSON, and the goals that they have `missed`. Raises SpecError.

    A run stays within the constraints. `exhausted` and `cut` are as in a `Suite`. A `saved` run replaces the search.
    """

    def __init__(
        self,
        instance: ModuleInstance,
        most_states: int,
        saved: SavedRun | None,
        walks: Walks | None,
        budget: Budget,
        progress: Counting,
    ) -> None:
        self._instance, self._model, self._budget = instance, instance.module.model, budget
        self.scenarios, self.states, self.steps, self.exhausted = list[Json](), 0, 0, False
        self.cut: Cut = ""
        self._reached = dict[CoverageGoal, CoveringRun[Row, Successor]]()
        self._walks = list[CoveringRun[Row, Successor]]()
        with instance.open_stepper("generate", Options()) as self._stepper, allow_deep_calls(instance.request.path):
            self._labels = [*self._stepper.system.actions.labels]
            self._goals = [CoverageGoal("action", name) for name, _, _ in self._labels]
            run_queries = self._stepper.runtime.run_queries
            try:
                run_queries(partial(self._repeat, saved) if saved else partial(self._search, most_states, progress))
                if walks:
                    run_queries(partial(self._add_walks, walks, progress))
            except STOPS as stop:
                self.cut = cause_of(stop)
            self._build_scenarios()
        self.missed = [] if saved else [goal for goal in dict.fromkeys(self._goals) if goal not in self._reached]

    def _steps(self, row: Row) -> list[Successor]:
        steps, has_error = self._stepper.expand(row)
        if has_error:
            message = f"a step of `{self._instance.name}` is undefined"
            raise SpecError([Diagnostic("Q1105", message, hint="`quorate check` shows a run to it")])
        return [each for each in steps if not self._stepper.cutting_constraint(row, each.values)]

    def _search(self, most: int, progress: Counting) -> None:
        rows, wanted = BreadthFirst(islice(self._stepper.initial_states(), most)), len({*self._goals})
        first_steps = dict[Row, Successor]()
        share = self._budget.first_fraction(0.75)
        for row, _ in rows:
            progress(len(rows), most)
            for step in self._steps(row):
                if rows.add(step.values, row):
                    first_steps[step.values] = step
                if (goal := self._goals[step.label]) not in self._reached:
                    start, *later = rows.path_to(row)
                    self._reached[goal] = self._confirm_run(start, [*(first_steps[x] for x in later), step], goal)
            self.states = len(rows)
            if len(rows) >= most or share.is_late or len(self._reached) == wanted:
                return
        self.exhausted = True

    def _repeat(self, saved: SavedRun) -> None:
        start, steps = replay_module_run(self._stepper, saved)
        names = differing_variables(self._stepper, start, saved.states[0])
        if names or len(steps) < len(saved.steps):
            why = (
                f"no initial state has its value of `{names[0]}`"
                if names
                else f"step {len(steps) + 1}, `{saved.steps[len(steps)]}`, is not enabled"
            )
            instance = self._instance
            raise saved.misfit_error(instance.request.instance, instance.name, dict(self._model.sizes()), why)
        if steps and self._stepper.cutting_constraint(*[start, *(each.values for each in steps)][-2:]):
            steps.pop()
        goal = saved_goal(saved.about)
        self._reached[goal] = self._confirm_run(start, steps, goal)

    def _add_walks(self, walks: Walks, progress: Counting) -> None:
        steps = lru_cache(1)(self._steps)

        def steps_of(row: Row, label: int) -> list[tuple[Successor, Row]]:
            return [(each, each.values) for each in steps(row) if each.label == label]

        starts = [*islice(self._stepper.initial_states(), MAX_STARTS)]
        moves = Moves([False] * len(self._goals), steps_of)
        for number, (rows, taken) in enumerate(
            random_runs(starts, self._reached.values(), moves, walks, self._budget), 1
        ):
            self._walks.append(self._confirm_run(rows[0], taken, walk_goal(number)))
            progress(number, walks.number)

    def _confirm_run(self, start: Row, steps: Sequence[Successor], goal: CoverageGoal) -> CoveringRun[Row, Successor]:
        """The run, after the reference evaluator has repeated it. Raises Difference."""
        rows = (start, *(each.values for each in steps))
        self._stepper.replay.check_run(rows)
        return CoveringRun(rows, tuple(steps), (goal,))

    # --- JSON ---------------------------------------------------------------------------------------

    def _build_scenarios(self) -> None:
        constants = dict(self._constants())
        shortest = merge_prefixes(self._reached.values(), lambda step: step)
        for number, (rows, steps, goals) in enumerate([*shortest, *self._walks], 1):
            head = {"name": f"scenario {number}", "covers": [*map(str, goals)], "constants": constants}
            self.scenarios.append({**head, "initial": self._state(rows[0]), "steps": [*map(self._step, steps)]})
            self.steps += len(steps)

    def document(self) -> Json:
        sets = ((x.name.text, x.value) for x in self._model.config.settings if isinstance(x.value, frozenset))
        nodes = {name: self._json(items) for name, items in sets if all(isinstance(x, ModelValue) for x in items)}
        head = {"instance": self._instance.request.instance, "sizes": dict(self._model.sizes()), "nodes": nodes}
        return {**head, "states": self.states, "exhausted": self.exhausted, "scenarios": self.scenarios}

    def _constants(self) -> Iterator[tuple[str, Json]]:
        return ((x.name.text, self._json(x.value)) for x in self._model.config.settings if x.value is not None)

    def _state(self, row: Row) -> Json:
        return dict(zip(self._model.variables, map(self._json, row), strict=False))

    def _step(self, step: Successor) -> Json:
        name, _, parameters = self._labels[step.label]
        arguments = dict(zip(parameters, map(self._json, step.arguments), strict=False))
        return {"action": name, "args": arguments, "sent": [], "after": self._state(step.values)}

    def _json(self, value: Value) -> Json:
        return _json_value(value, self._model.order)


def _json_value(value: Value, order: Order) -> Json:
    """Sets and sequences are lists. A function is an object, whose keys are strings or else in TLA+."""
    match value:
        case int() | str():
            return value
        case InexactNumber():
            return json.loads(value.text)
        case ModelValue(name):
            return name
        case frozenset() | tuple():
            return [_json_value(each, order) for each in (value if isinstance(value, tuple) else order.sorted(value))]
    keys = order.sorted(value)
    is_record = all(isinstance(key, str) for key in keys)
    return {key if is_record else order.text(key): _json_value(value[key], order) for key in keys}
