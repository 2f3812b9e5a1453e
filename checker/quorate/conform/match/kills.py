"""The steps that a node wrote to its disk, but not to its trace, before it was killed.

They are inferred from what the restart reads back. Each must be a step of the spec that makes the durable fields more
similar to that. So a restart that has lost data is still rejected.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping

from quorate.conform.match.messages import Hypothesis, MessageMatcher
from quorate.conform.resolve.actions import Candidate, message_parameter
from quorate.conform.resolve.events import ResolvedEvent
from quorate.conform.stepping.single_step import TakenStep
from quorate.interpret.domains import Value
from quorate.interpret.interpreter import State

type _Attempt = Callable[[State, Candidate, Mapping[int, Value]], Iterator[TakenStep]]
type _Losses = Callable[[Hypothesis, tuple[str, int], list[int]], Iterable[Hypothesis]]


class LostSteps:
    """The search for such steps. `attempt` tries an action, and `losses` loses messages at the heads of queues."""

    def __init__(self, messages: MessageMatcher, attempt: _Attempt, losses: _Losses) -> None:
        self._messages, self._matcher, self._spec = messages, messages.matcher, messages.driver.spec
        self._attempt, self._losses = attempt, losses

    def distance_from_disk(self, state: State, restart: ResolvedEvent) -> int:
        """The number of places on the disk that differ from the state."""
        durable = tuple(c for c in restart.present if self._spec.variables[c.variable].kind == "durable")
        return self._matcher.count_differing(restart._replace(present=durable), state)

    def runs_before_restart(self, run: Hypothesis, restart: ResolvedEvent) -> Iterator[tuple[Hypothesis, int]]:
        """The runs after one or more lost steps, each with its distance from the disk."""
        assert restart.node is not None
        mail = self._messages.forgotten_messages(run, restart.node)
        todo, seen = [(run, self.distance_from_disk(run.state, restart))], {run}
        while todo:
            here, distance = todo.pop()
            for before, done in self._durable_steps(here, restart.node, mail) if distance else ():
                if (left := self.distance_from_disk(done.taken.state, restart)) >= distance:
                    continue
                for after in self._messages.runs_after_lost_step(before, done):
                    if after not in seen:
                        seen.add(after)
                        todo.append((after, left))
                        yield after, left

    def _durable_steps(
        self, run: Hypothesis, node: tuple[str, int], mail: Mapping[str, Iterable[Value]]
    ) -> Iterator[tuple[Hypothesis, TakenStep]]:
        for number, action in enumerate(self._spec.actions):
            durable = [i for i in self._matcher.writes[number] if self._spec.variables[i].kind == "durable"]
            if action.role != node[0] or action.kind not in ("action", "timeout", "on") or not durable:
                continue
            for before in self._losses(run, node, [number]):
                for state, given in self._states_and_arguments(before.state, node, number, mail):
                    for step in self._attempt(state, Candidate(number, given), given):
                        if any(step.taken.state[i] is not state[i] for i in durable):
                            yield before, step

    def _states_and_arguments(
        self, state: State, node: tuple[str, int], number: int, mail: Mapping[str, Iterable[Value]]
    ) -> Iterator[tuple[State, dict[int, Value]]]:
        """The state, and for a handler also the state with each of the forgotten messages."""
        action = self._spec.actions[number]
        given = {action.parameters[0].uid: node[1]}
        yield state, given
        if (binder := message_parameter(action)) is not None and action.message is not None:
            for message in mail.get(action.message, ()):
                yield (
                    self._messages.transit.add_message(state, action.message, message),
                    {**given, binder.uid: message},
                )
