"""Starts, suspends and stops the secondary engines, and keeps account of their time and memory."""

from collections.abc import Collection, Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, field, replace

from quorate.check.portfolio.engine_process import EngineProcess, Heartbeat, NoVerdict
from quorate.check.portfolio.merge import PortfolioResults
from quorate.check.portfolio.policy import Policy
from quorate.check.portfolio.secondary import SecondaryEngine, Task
from quorate.language import ir
from quorate.support.budget import Budget, Stopwatch
from quorate.verdict import Status, Verdict


@dataclass(eq=False)
class EngineSlot:
    """The scheduling state of one engine, with the process that currently works on its `property_names`.

    `weighted_seconds` sums its slices, each divided by its weight. The engine with the least runs next.
    Of its `seconds`, the `setup_seconds` came before a task's first report, and the `useful_seconds` before its last
    decision.
    """

    engine: SecondaryEngine
    seconds: float = 0.0
    setup_seconds: float = 0.0
    useful_seconds: float = 0.0
    weighted_seconds: float = 0.0
    head_start_used: float = 0.0
    process: EngineProcess | None = None
    property_names: tuple[str, ...] = ()
    decided: frozenset[str] = frozenset()
    has_given_up: bool = False
    lacks_memory: bool = False
    was_interrupted: bool = False

    @property
    def heartbeat(self) -> Heartbeat:
        return Heartbeat() if self.process is None else self.process.heartbeat

    @property
    def memory(self) -> int:
        return self.heartbeat.memory

    def close(self) -> None:
        process, self.process = self.process, None
        if process is not None:
            process.close()


@dataclass
class EnginePool:
    """All secondary engines. Verdicts go to `results` and failures to `notes`. The caller must `close` it."""

    spec: ir.Spec
    results: PortfolioResults
    policy: Policy
    notes: list[str] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.slots = [EngineSlot(engine) for engine in self.policy.engines]

    @property
    def charged_seconds(self) -> float:
        return sum(slot.seconds - slot.useful_seconds for slot in self.slots)

    @property
    def has_started(self) -> bool:
        return any(slot.process is not None for slot in self.slots)

    @property
    def is_confirming(self) -> bool:
        return any(slot.heartbeat.progress and slot.heartbeat.progress.is_confirming for slot in self.slots)

    def schedule(self, undecided: Collection[str]) -> list[EngineSlot]:
        """Stop the processes that are obsolete or use too much memory. Return the runnable slots, the next first."""
        free = self.results.options.budget.memory_left
        runnable = set()
        for slot in sorted(self.slots, key=lambda candidate: (candidate.process is None, candidate.memory)):
            if not self._is_needed(slot, undecided):
                slot.close()
                continue
            if self._remaining_properties(slot, undecided).isdisjoint(slot.property_names):
                slot.close()
            elif self._has_witnessed_all(slot, undecided) and slot.process is not None:
                slot.process.interrupt()
                slot.was_interrupted, slot.weighted_seconds = True, 0.0
            if slot.process is not None and slot.memory > free:
                slot.close()
                slot.lacks_memory = True
            if not slot.lacks_memory and (slot.process is not None or free >= self.policy.min_free_bytes):
                runnable.add(slot)
            free -= slot.memory
        return sorted((slot for slot in self.slots if slot in runnable), key=lambda slot: slot.weighted_seconds)

    def _has_witnessed_all(self, slot: EngineSlot, undecided: Collection[str]) -> bool:
        """Return whether a hunt has a witness for each undecided property, while errors are already excluded."""
        now, results = slot.heartbeat.progress, self.results
        if slot.was_interrupted or now is None or not results.excludes_errors:
            return False
        return bool(undecided) and now.witnessed.issuperset(undecided)

    def _is_needed(self, slot: EngineSlot, undecided: Collection[str]) -> bool:
        is_open = bool(undecided) or not self.results.excludes_errors
        return is_open and not slot.has_given_up and bool(self._next_task_properties(slot, undecided))

    def _remaining_properties(self, slot: EngineSlot, undecided: Collection[str]) -> frozenset[str]:
        """Return the properties that this engine must still decide or evaluate."""
        return (self.results.unevaluated_properties - slot.decided).union(undecided)

    def run_slice(self, slot: EngineSlot, undecided: Collection[str], seconds: float) -> None:
        """Run a slot from `schedule` for at most `seconds`, and record its result if it finishes."""
        clock = Stopwatch()
        is_setup = slot.heartbeat.progress is None
        try:
            result = self._ensure_process(slot, undecided).run_for(seconds)
        except (OSError, RecursionError) as error:
            result = NoVerdict(f"it cannot be started: {error}")
        finally:
            slot.seconds += clock.seconds
            slot.setup_seconds += clock.seconds if is_setup else 0
            self._charge_head_start(slot, clock.seconds)
            slot.weighted_seconds += clock.seconds / self.policy.scheduling_weight(
                slot.engine, slot.head_start_used, slot.heartbeat.progress
            )
        if isinstance(result, NoVerdict) and result.error:
            self.notes.append(f"the engine `{slot.engine.name}` failed: {result.error}")
        if result is not None:
            self._record_result(slot, result)

    @contextmanager
    def run_in_background(self, slot: EngineSlot, undecided: Collection[str]) -> Iterator[None]:
        """Run a slot during the `with` block, without charging it. Its result is read in its next slice."""
        clock = Stopwatch()
        with ExitStack() as stack:
            with suppress(OSError, RecursionError):
                stack.enter_context(self._ensure_process(slot, undecided).unsuspend())
            yield
        self._charge_head_start(slot, clock.seconds)

    def _ensure_process(self, slot: EngineSlot, undecided: Collection[str]) -> EngineProcess:
        """Return the slot's process, after starting one if necessary. Raises OSError and RecursionError."""
        if slot.process is None:
            slot.property_names, options = self._next_task_properties(slot, undecided), self.results.options
            violated = frozenset(
                name for name, (p, _) in self.results.decided_results.items() if p.status is Status.VIOLATED
            )
            options = replace(
                options, budget=Budget(memory=options.budget.memory_left), known=violated, is_refuted=None
            )
            slot.process = EngineProcess(Task(slot.engine, self.spec, self.results.decl, slot.property_names, options))
        return slot.process

    def _charge_head_start(self, slot: EngineSlot, seconds: float) -> None:
        slot.head_start_used += seconds * (self.policy.setup_discount if slot.heartbeat.progress is None else 1)

    def clear_memory_blocks(self) -> None:
        """Allow the engines that were stopped for lack of memory to start again."""
        for slot in self.slots:
            slot.lacks_memory = False

    def stop_and_collect(self) -> None:
        """Interrupt all processes, and record the partial results that arrive within the grace period."""
        grace = Budget(self.policy.grace_seconds)
        for slot in self.slots:
            if slot.process is not None and slot.process.heartbeat.progress is not None:
                slot.process.interrupt()
            else:
                slot.close()
        while not grace.is_late and any(slot.process for slot in self.slots):
            for slot in self.slots:
                if slot.process is not None and (result := slot.process.run_for(self.policy.slice_seconds)) is not None:
                    self._record_result(slot, result)

    def close(self) -> None:
        for slot in self.slots:
            slot.close()

    def _record_result(self, slot: EngineSlot, result: Verdict | NoVerdict) -> None:
        """Store a result and close the process. The engine gets another task only if it decided a new property."""
        slot.has_given_up = True
        if isinstance(result, Verdict):
            self.results.add(slot.engine, result)
            decided = {p.name for p in self.results.verdicts[-1].properties if p.status is not Status.UNKNOWN}
            slot.lacks_memory = result.cut == "memory"
            if is_useful := not decided.intersection(slot.property_names) <= slot.decided:
                slot.useful_seconds = slot.seconds
            slot.has_given_up = not (slot.lacks_memory or is_useful)
            slot.decided |= decided
            slot.has_given_up |= bool(result.doubts)
        slot.close()

    def _next_task_properties(self, slot: EngineSlot, undecided: Collection[str]) -> tuple[str, ...]:
        """Return the properties for the engine's next task: those of its first stage with an undecided one.

        An exhaustive engine also keeps the decided ones that can raise an error, so its last search evaluates them all.
        """
        engine, undecided, error_free = (
            slot.engine,
            self._remaining_properties(slot, undecided),
            self.results.error_free_properties,
        )
        for kinds in engine.stages:
            stage = [p for p in self.results.requested if p.kind in kinds]
            if any(p.name in undecided for p in stage):
                names = [
                    p.name for p in stage if p.name in undecided or (engine.is_exhaustive and p.name not in error_free)
                ]
                others = (p for p in self.results.requested if p.kind in engine.extra_kinds - kinds)
                return (*names, *(p.name for p in others if p.name in undecided))
        return ()
