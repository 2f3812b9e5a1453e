"""The options of a test, and what follows from them before any program runs."""

import math
import os
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import field, replace

from quorate.conform.resolve.map_file import NameMap, read_map
from quorate.files import read_text
from quorate.harness.drawing import draw_plan
from quorate.harness.plan import Plan
from quorate.harness.plan_file import MAX_SECONDS, read_plan
from quorate.harness.simulation import Program
from quorate.harness.steps import ENVELOPE
from quorate.harness.system import NodeRequest, check_nodes, choose_faults, choose_nodes, option_error
from quorate.harness.trials import Subject
from quorate.harness.workloads import find_action, find_workload
from quorate.language import ir
from quorate.language.traverse import walk_parts
from quorate.source import Source
from quorate.support.frozen import frozen

_OPERATIONS, _OPERATIONS_OF_STORMS, _MAX_OPERATIONS = 20, 150, 1000
_WIDE_RANGE = 999
_SEEDS_FOR_EACH_STEP, _LEAST_SEEDS, _MOST_SEEDS = 5, 20, 100
OPTIONS_OF_PLANS = {
    name: "--call" if name == "calls" else f"--{name}"
    for name in ("nodes", "workload", "calls", "operations", "seconds", "calm", "seeds", "seed", "without")
}
"""The options that a saved plan replaces, with their names on the command line."""


@frozen
class HarnessOptions:
    """The options of `quorate test`, by their names there. `docs/testing.md` describes them."""

    nodes: NodeRequest = None
    preload: str | None = None
    glue: str | None = None
    map: str | None = None
    overrides: Mapping[str, str] = field(default_factory=dict)
    workload: str | None = None
    calls: tuple[str, ...] = ()
    operations: int | None = None
    seconds: float = 20.0
    calm: float | None = None
    seeds: int | None = None
    seed: int = 0
    without: tuple[str, ...] = ()
    replay: str | None = None
    out: str = "quorate-failure"
    shrink: int | None = None
    answer_limit: float = 10.0
    max_states: int = 10_000
    timeout: float | None = None
    jobs: int | None = None


@frozen
class Campaign:
    """The runs to make. `first` has the first seed; it is the only plan if `is_replay`, and otherwise has no items."""

    subject: Subject
    options: HarnessOptions
    first: Plan
    calls: tuple[ir.ActionDecl, ...]
    faults: tuple[str, ...]

    @property
    def is_replay(self) -> bool:
        return self.options.replay is not None

    @property
    def size(self) -> int:
        """The number of runs. By default it grows with the spec, because more steps can meet in more ways."""
        steps = sum(each.kind in ("action", "timeout", "on") for each in self.subject.spec.actions)
        default = min(max(_SEEDS_FOR_EACH_STEP * steps, _LEAST_SEEDS), _MOST_SEEDS)
        return 1 if self.is_replay else self.options.seeds or default

    def plans(self, skipped: int = 0) -> Iterator[Plan]:
        spec, given = self.subject.spec, self.options.operations
        is_tight = any(map(_is_tight_range, walk_parts(spec)))
        operations, most = given or _OPERATIONS, given or (_OPERATIONS if is_tight else _OPERATIONS_OF_STORMS)
        for seed in range(self.first.seed + skipped, self.first.seed + self.size):
            plan = replace(self.first, seed=seed)
            yield plan if self.is_replay else draw_plan(spec, plan, self.faults, operations, most)


def _is_tight_range(part: object) -> bool:
    """Whether a part of a spec is a range that the values and sums of a storm's further requests might leave."""
    match part:
        case ir.Range(ir.Const(value=low), ir.Const(value=high)):
            return bool(high - low < _WIDE_RANGE)
        case ir.Range(high=ir.Read(origin=ir.Origin.BOUND)):  # an unbounded type
            return False
        case _:
            return isinstance(part, ir.Range)


def prepare_campaign(spec: ir.Spec, command: Sequence[str], options: HarnessOptions) -> Campaign:
    """Check the options, and read the files that they name. Raises SpecError."""
    _check_options(command, options)
    if options.replay is None:
        calm = options.seconds / 2 if options.calm is None else options.calm
        first = Plan(options.seed, choose_nodes(spec, options.nodes), float(options.seconds), calm, options.workload)
        first = replace(first, keeps_order="reordering" in options.without)
        names = options.calls
    else:
        first = read_plan(options.replay)
        check_nodes(spec, first.groups)
        names = first.calls
    calls = tuple(find_action(spec, name) for name in dict.fromkeys(names))
    first = replace(first, calls=tuple(action.qualified for action in calls))
    renaming = _choose_renaming(spec, options.map, calls)
    program = _prepare_program(spec, command, options, renaming)
    subject = Subject(spec, program, renaming, options.overrides, options.max_states, options.out)
    return Campaign(subject, options, first, calls, choose_faults(spec, options.without))


def _check_options(command: Sequence[str], options: HarnessOptions) -> None:
    if isinstance(command, str) or not command:
        raise option_error(
            "the command of a node must be a list of words", "as in `quorate test SPEC -- python node.py`"
        )
    times = {"seconds": options.seconds, "calm": options.calm, "answer-limit": options.answer_limit}
    for name, time in times.items():
        if time is not None and not (math.isfinite(time) and 0.001 <= time <= MAX_SECONDS / 1000):
            raise option_error(f"`--{name}` must be from 0.001 to {MAX_SECONDS / 1000:,.0f} seconds, got {time}")
    for name, number in {"seeds": options.seeds, "jobs": options.jobs, "operations": options.operations}.items():
        if number is not None and number < 1:
            raise option_error(f"`--{name}` must be at least 1, got {number}")
    if (options.operations or 0) > _MAX_OPERATIONS:
        raise option_error(f"`--operations` can be at most {_MAX_OPERATIONS:,}", "use more seeds instead")
    if options.preload not in (None, "python", "node"):
        raise option_error(f"there is no preload `{options.preload}`", "the preloads are python and node")
    find_workload(options.workload)
    default = HarnessOptions()
    for name, option in OPTIONS_OF_PLANS.items() if options.replay is not None else ():
        if getattr(options, name) != getattr(default, name):
            raise option_error(f"`{option}` has no effect with `--replay`", "delete the option; the plan has its value")


def _choose_renaming(spec: ir.Spec, path: str | None, calls: Sequence[ir.ActionDecl]) -> NameMap:
    """Return the map. Unless it lists the `hidden` steps, a node takes an action that clients call only on request."""
    renaming = NameMap() if path is None else read_map(path)
    if renaming.text is not None:
        raise option_error(f"`{path}` has `lines`, but `test` reads no text logs", "delete them from the map file")
    return replace(renaming, lost_steps=False, requested=frozenset(action.qualified for action in calls))


def _prepare_program(spec: ir.Spec, command: Sequence[str], options: HarnessOptions, renaming: NameMap) -> Program:
    words = list(command)
    variables = {name: os.environ.get(name, "") for name in ("PYTHONPATH", "PYTHONSAFEPATH")}  # not those of a worker
    variables["PYTHONHASHSEED"] = "0"
    if options.preload is not None:
        from quorate.harness.preloads import with_preload

        words, more = with_preload(options.preload, words)
        variables |= more
    glue = None if options.glue is None else Source(options.glue, read_text(options.glue))
    declared = frozenset(_declared_members(spec, renaming))
    return Program(
        tuple(words), variables, glue, options.answer_limit, options.answer_limit, renaming.messages, declared
    )


def _declared_members(spec: ir.Spec, renaming: NameMap) -> Iterator[tuple[str, str]]:
    """Return each type of a body with each member of the envelope that is a field of its message in the spec."""
    fields = {message.name: dict(message.fields) for message in spec.messages}
    for written, kind in ({name: name for name in fields} | dict(renaming.messages)).items():
        for member in ENVELOPE:
            names = (renaming.fields.get(key) for key in (f"{written}.{member}", f"{kind}.{member}", member))
            if next(filter(None, names), member) in fields.get(kind, ()):
                yield written, member
