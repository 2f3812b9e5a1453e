"""The members of a portfolio at work: their questions, their turns and their memory."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, field, replace

from quorate.check.portfolio.attempt import Attempt, NoVerdict, Pulse
from quorate.check.portfolio.members import Member, Question
from quorate.check.portfolio.merge import Results
from quorate.check.portfolio.policy import Policy
from quorate.language import ir
from quorate.support.budget import Budget, Stopwatch
from quorate.verdict import Status, Verdict


@dataclass(eq=False)
class Seat:
    """A member with the `seconds` that it has had, and its current attempt on some `names`.

    `charged` has the seconds of each turn, divided by the weight of the member. The one with the least is next.
    `tried` has the seconds that count for a trial.
    """

    member: Member
    seconds: float = 0.0
    charged: float = 0.0
    tried: float = 0.0
    attempt: Attempt | None = None
    names: tuple[str, ...] = ()
    decided: frozenset[str] = frozenset()
    has_given_up: bool = False
    lacks_memory: bool = False
    is_recalled: bool = False

    @property
    def pulse(self) -> Pulse:
        return Pulse() if self.attempt is None else self.attempt.pulse

    @property
    def memory(self) -> int:
        return self.pulse.memory

    def close(self) -> None:
        attempt, self.attempt = self.attempt, None
        if attempt is not None:
            attempt.close()


@dataclass
class Team:
    """The members, which add their verdicts to `results`. `notes` has their errors. Call `close` at the end."""

    spec: ir.Spec
    results: Results
    policy: Policy
    notes: list[str] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.seats = [Seat(member) for member in self.policy.members]

    @property
    def seconds(self) -> float:
        return sum(seat.seconds for seat in self.seats)

    @property
    def has_begun(self) -> bool:
        return any(seat.attempt is not None for seat in self.seats)

    @property
    def is_confirming(self) -> bool:
        return any(seat.pulse.progress and seat.pulse.progress.is_confirming for seat in self.seats)

    def ready(self, open_: Collection[str]) -> list[Seat]:
        """The members that can work on these properties, with the next one first. Other attempts are ended."""
        free, able = self.results.options.budget.memory_left, set()
        for seat in sorted(self.seats, key=lambda each: (each.attempt is None, each.memory)):
            if not self._is_needed(seat, open_):
                seat.close()
                continue
            if self._open_for(seat, open_).isdisjoint(seat.names):
                seat.close()
            elif self._holds_back_witnesses(seat, open_) and seat.attempt is not None:
                seat.attempt.interrupt()
                seat.is_recalled, seat.charged = True, 0.0
            if seat.attempt is not None and seat.memory > free:
                seat.close()
                seat.lacks_memory = True
            if not seat.lacks_memory and (seat.attempt is not None or free >= self.policy.least_memory):
                able.add(seat)
            free -= seat.memory
        return sorted((seat for seat in self.seats if seat in able), key=lambda seat: seat.charged)

    def _holds_back_witnesses(self, seat: Seat, open_: Collection[str]) -> bool:
        """Whether a hunt has a witness for all that is open, and only goes on for violations that are excluded."""
        now, results = seat.pulse.progress, self.results
        if seat.is_recalled or now is None or not results.excludes_errors:
            return False
        return bool(open_) and now.witnessed.issuperset(open_)

    def _is_needed(self, seat: Seat, open_: Collection[str]) -> bool:
        is_open = bool(open_) or not self.results.excludes_errors
        return is_open and not seat.has_given_up and bool(self._question(seat, open_))

    def _open_for(self, seat: Seat, open_: Collection[str]) -> frozenset[str]:
        """The properties that a member still has to work on."""
        return (self.results.unevaluated - seat.decided).union(open_)

    def give_turn(self, seat: Seat, open_: Collection[str], seconds: float) -> None:
        """Let a member that is `ready` run for at most these seconds."""
        clock = Stopwatch()
        try:
            end = self._attempt(seat, open_).run(seconds)
        except (OSError, RecursionError) as error:
            end = NoVerdict(f"it cannot be started: {error}")
        finally:
            seat.seconds += clock.seconds
            self._add_to_trial(seat, clock.seconds)
            seat.charged += clock.seconds / self.policy.weight(seat.member, seat.tried, seat.pulse.progress)
        if isinstance(end, NoVerdict) and end.error:
            self.notes.append(f"the engine `{seat.member.name}` failed: {end.error}")
        if end is not None:
            self._accept(seat, end)

    @contextmanager
    def running(self, seat: Seat, open_: Collection[str]) -> Iterator[None]:
        """A block in which a member that is `ready` runs without charge. Its end or failure waits for its next turn."""
        clock = Stopwatch()
        with ExitStack() as stack:
            with suppress(OSError, RecursionError):
                stack.enter_context(self._attempt(seat, open_).running())
            yield
        self._add_to_trial(seat, clock.seconds)

    def _attempt(self, seat: Seat, open_: Collection[str]) -> Attempt:
        """The current attempt of a member, or a new one. Raises OSError and RecursionError."""
        if seat.attempt is None:
            seat.names, options = self._question(seat, open_), self.results.options
            known = frozenset(name for name, (p, _) in self.results.decided.items() if p.status is Status.VIOLATED)
            options = replace(options, budget=Budget(memory=options.budget.memory_left), known=known)
            seat.attempt = Attempt(Question(seat.member, self.spec, self.results.decl, seat.names, options))
        return seat.attempt

    def _add_to_trial(self, seat: Seat, seconds: float) -> None:
        seat.tried += seconds * (self.policy.preparation if seat.pulse.progress is None else 1)

    def memory_is_free(self) -> None:
        """Let the members that have lacked memory begin again."""
        for seat in self.seats:
            seat.lacks_memory = False

    def collect(self) -> None:
        """End all attempts, and keep what they have found so far."""
        grace = Budget(self.policy.grace)
        for seat in self.seats:
            if seat.attempt is not None and seat.attempt.pulse.progress is not None:
                seat.attempt.interrupt()
            else:
                seat.close()
        while not grace.is_late and any(seat.attempt for seat in self.seats):
            for seat in self.seats:
                if seat.attempt is not None and (end := seat.attempt.run(self.policy.turn)) is not None:
                    self._accept(seat, end)

    def close(self) -> None:
        for seat in self.seats:
            seat.close()

    def _accept(self, seat: Seat, end: Verdict | NoVerdict) -> None:
        """A member continues with the remaining properties if it has decided one that is new to it."""
        seat.has_given_up = True
        if isinstance(end, Verdict):
            self.results.add(seat.member, end)
            decided = {p.name for p in self.results.parts[-1].properties if p.status is not Status.UNKNOWN}
            seat.lacks_memory = end.cut == "memory"
            seat.has_given_up = not seat.lacks_memory and decided.intersection(seat.names) <= seat.decided
            seat.decided |= decided
            seat.has_given_up |= bool(end.doubts)
        seat.close()

    def _question(self, seat: Seat, open_: Collection[str]) -> tuple[str, ...]:
        """The properties of the first stage that has an open one.

        For an exhaustive member, the decided ones stay in it unless they are harmless. So its last search evaluates
        all of them together.
        """
        member, open_, harmless = seat.member, self._open_for(seat, open_), self.results.harmless
        for kinds in member.stages:
            stage = [p for p in self.results.wanted if p.kind in kinds]
            if any(p.name in open_ for p in stage):
                names = [p.name for p in stage if p.name in open_ or (member.is_exhaustive and p.name not in harmless)]
                others = (p for p in self.results.wanted if p.kind in member.incidental - kinds)
                return (*names, *(p.name for p in others if p.name in open_))
        return ()
