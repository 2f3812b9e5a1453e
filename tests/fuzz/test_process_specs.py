"""Random specs with processes have the behaviours that an independent evaluator gives them, and the engines agree.

A behaviour is the sequence of changes of the declared variables, which does not depend on how threads are encoded.
"""

from collections.abc import Callable, Hashable, Iterable
from functools import cache
from random import Random

import pytest
from quorate.interpret.expansion import Expansion
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.language.passes.pipelines import prepare_for_instance

from tests.catalogue import seeds
from tests.fuzz.accounts import Engine
from tests.fuzz.campaign import Campaign
from tests.fuzz.features import Feature
from tests.fuzz.process_evaluator import VOLATILE, Evaluator, Program, World
from tests.fuzz.process_specs import draw_program, program_text
from tests.language.typed import spec

MAX_STATES = 1_000
"""A comparison ends when either side has expanded this many states, or after this many changes."""


class Observer[S: Hashable]:
    """Follows all runs of a system that have made the same visible changes so far."""

    def __init__(
        self,
        successors: Callable[[S], Iterable[S]],
        visible: Callable[[S], tuple],
        is_stuck: Callable[[S], bool],
    ) -> None:
        self.successors = cache(lambda state: [(visible(after), after) for after in set(successors(state))])
        self.visible = visible
        self.is_stuck = cache(is_stuck)

    def next_changes(self, states: frozenset[S]) -> dict[tuple, frozenset[S]] | None:
        """The states just after each possible next change, or None if there are too many states.

        The key `()` stands for a deadlock before any change.
        """
        now = self.visible(next(iter(states)))
        found: dict[tuple, set[S]] = {now: set(states)}
        todo = list(states)
        while todo:
            if self.successors.cache_info().currsize > MAX_STATES:
                return None
            for values, after in self.successors(todo.pop()):
                if values == now and after not in found[now]:
                    todo.append(after)
                found.setdefault(values, set()).add(after)
        deadlock = {(): frozenset()} if any(map(self.is_stuck, found.pop(now))) else {}
        return {values: frozenset(each) for values, each in found.items()} | deadlock


def first_difference(program: Program) -> str | None:
    """A behaviour that only the interpreter has, or only the evaluator. They follow behaviours in a random order."""
    loaded = spec(program_text(program))
    (decl,) = loaded.instances
    interpreter = Interpreter(instantiate(prepare_for_instance(loaded, decl), decl))
    evaluator = Evaluator(program)
    fields = ["disk", *VOLATILE, *["stopped"] * ("stop" in program.faults)]
    names = ["last", "row", "clock", *(f"Node.{name}" for name in fields)]
    slots = [[variable.name for variable in interpreter.spec.variables].index(name) for name in names]

    def visible(world: World) -> tuple:
        last = ("nothing", *program.watched).index(world.values["last", None])
        of_nodes = (tuple(world.values[name, node] for node in range(program.nodes)) for name in fields)
        return last, world.values["row", None], world.values["clock", None], *of_nodes

    @cache
    def expand(state: State) -> Expansion:
        found = interpreter.expand(state)
        assert not found.has_error, program_text(program)
        return found

    actual = Observer(
        lambda state: (after for _, after in expand(state).steps),
        lambda state: tuple(state[slot] for slot in slots),
        lambda state: expand(state).stuck,
    )
    expected = Observer(evaluator.successors, visible, evaluator.is_stuck)

    random = Random(0)
    start = frozenset(interpreter.initial()), frozenset([evaluator.initial()])
    behaviours = {start: (visible(evaluator.initial()),)}
    todo = [start]
    while todo and len(behaviours) < MAX_STATES:
        pair = todo.pop(random.choice([-1, random.randrange(len(todo))]))
        ours, theirs = actual.next_changes(pair[0]), expected.next_changes(pair[1])
        if ours is None or theirs is None:
            break
        for change in sorted(ours.keys() | theirs.keys(), key=repr):
            behaviour = (*behaviours[pair], change or "deadlock")
            if (change in ours) != (change in theirs):
                owner = "interpreter" if change in ours else "evaluator"
                return "\n".join(map(str, [f"only the {owner} has this behaviour of {names}:", *behaviour]))
            if change and (after := (ours[change], theirs[change])) not in behaviours:
                behaviours[after] = behaviour
                todo.append(after)
    return None


@pytest.mark.costly(per_commit=8)
@pytest.mark.slow
@pytest.mark.parametrize("number", seeds(range(1_000), 100))
def test_the_interpreter_has_the_behaviours_of_the_evaluator(number: int) -> None:
    program = draw_program(0, number)
    difference = first_difference(program)
    assert difference is None, f"{program_text(program)}\n{difference}"


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.compiler
@pytest.mark.parametrize("number", [14, 26, 45, 79])  # these have two nodes and few states
def test_engines_agree(number: int) -> None:
    campaign = Campaign(0, ["compiled_code_agrees", "reductions_agree"])
    assert campaign.compare(number, "processes") is None
    decided = campaign.accounts.decided
    assert any(Feature.SYMMETRY in pair for pair in decided[Engine.NATIVE]) and decided[Engine.REDUCED]
