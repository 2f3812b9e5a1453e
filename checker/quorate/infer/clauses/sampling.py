"""Reachable states of one instance, from random walks in compiled code."""

import ctypes
import random
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from math import prod

from quorate.infer.clauses.blocks import LoadedCircuit, StateBlock, describe_packing, pack_values
from quorate.infer.clauses.core import LANES, CSampling, core_library
from quorate.infer.clauses.sparse_states import TotalMaps, with_sparse_states
from quorate.interpret.evaluation_errors import CutOff, EvaluationError
from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.language.constructs.allowlist import Allowlist, constructs_of
from quorate.language.control_paths import Choose, control_paths_of
from quorate.language.traverse import walk_with_callees
from quorate.native.build import SOURCES
from quorate.native.compiler.shapes import Shapes
from quorate.native.compiler.state_packing import Layout
from quorate.native.walks.walker import ALLOWED, Walker, first_capacity
from quorate.search.problem import Problem
from quorate.source import SpecError

MAX_STARTS = 512
"""If there are more initial states, walks begin in a sample of them. The interpreter lists them slowly."""
_EMPTIEST_PART, _EMPTY_ONE_IN = 16, 5
"""Every fifth mutated state comes from the emptiest sixteenth, since full states seldom violate "something exists"."""

_INTERPRETED = 48  # states; they must fit into one block

MAX_BYTES = 1 << 24
"""The most bytes of packed states that are added at once. Their tables are about ten times as large."""

WORK = 40_000_000
"""The values that an action with very many choices may try for one addition of states. Each takes about 10 ns."""


class _ProofWalker(Walker):
    """A walker that also accepts the network that proofs have for synchronous rounds."""

    ALLOWED = Allowlist("the sample", ALLOWED.constructs | constructs_of(ir.Network, kind="round"))
    RUNTIME = SOURCES / "walker.h"  # no searches are compiled, because the core has its own walks


class InstanceSample:
    """A growing sample of an instance. Raises Unavailable if it cannot be compiled, and SpecError."""

    def __init__(self, circuit: LoadedCircuit, instance: Instance, rng: random.Random) -> None:
        self.instance, self._circuit, self._rng = instance, circuit, rng
        interpreter = Interpreter(with_sparse_states(instance))
        starts = interpreter.initial_if_few(MAX_STARTS)
        starts = interpreter.sample_initial(MAX_STARTS, rng) if starts is None else starts
        problem = Problem(interpreter)
        self._walker = _ProofWalker.compile_problem(problem, first_capacity(instance.spec), starts)
        program = self._walker.program
        self._size = 8 * program.layout.state_words
        self._totals = TotalMaps(
            circuit.tables, Shapes(instance.valuations[0].domains, program.capacity), program.layout
        )
        self._packing = describe_packing(circuit.tables, instance, self._totals.layout)
        self._states = bytearray()
        self._view_sets = list(_view_sets(program.layout, instance.spec))
        costs = [min(_action_cost(instance, action), WORK + 1) for action in instance.spec.actions] or [0]  # C has one
        self._task = CSampling(
            model=ctypes.addressof(ctypes.c_uint32.in_dll(self._walker.model, "walker")),
            starts=b"".join(pack_values(program.layout, s if program.has_valuation else s[:-1]) for s in starts),
            costs=(ctypes.c_uint64 * len(costs))(*costs),
            work=WORK,
            start_count=len(starts),
            nodes=self._walker.nodes.count,
        )

    @property
    def count(self) -> int:
        """The number of different states so far."""
        return len(self._states) // self._size

    def sample_more(self, count: int) -> list[StateBlock]:
        """Up to this number of new states, in random order."""
        task, known, size = self._task, self.count, self._size
        count = min(count, MAX_BYTES // size)
        if not task.start_count:
            return []
        buffer = ctypes.create_string_buffer(bytes(self._states), size * (known + count))
        task.states, task.count = ctypes.addressof(buffer), known
        for shares, views in enumerate(self._view_sets, 1):
            task.views, task.view_count = b"".join(view.to_bytes(size, "little") for view in views), len(views)
            task.wanted, task.seed = known + count * shares // len(self._view_sets), self._rng.getrandbits(64)
            if not core_library().sample(task):
                raise MemoryError
        self._states = bytearray(buffer.raw[: size * task.count])
        return self._blocks(self._rng.sample(range(known, task.count), task.count - known))

    def mutated_blocks(self, count: int) -> list[StateBlock]:
        """States that differ from sampled ones in some values. Few of them are reachable."""
        size, states = self._size, range(self.count)
        some = self._rng.choices(states, k=count) if states else []
        emptiest = sorted(some, key=lambda i: self._states[size * i : size * (i + 1)].count(0))[
            -count // _EMPTIEST_PART :
        ]
        blocks = self._blocks(
            [self._rng.choice(emptiest) if i % _EMPTY_ONE_IN == 0 else state for i, state in enumerate(some)]
        )
        for block in blocks:
            block.mutate(self._rng.getrandbits(64))
        return blocks

    def _blocks(self, numbers: Sequence[int]) -> list[StateBlock]:
        new = [self._totals.append_total_maps(self._states[self._size * i : self._size * (i + 1)]) for i in numbers]
        groups = (b"".join(new[i : i + LANES]) for i in range(0, len(new), LANES))
        return [StateBlock(self._circuit, self._packing, group) for group in groups]


def interpreted_sample(instance: Instance, rng: random.Random) -> list[State]:
    """A few reachable states of an instance that is not worth compiling, from a random depth-first search."""
    found: dict[State, None] = {}
    with suppress(SpecError, EvaluationError, CutOff):
        interpreter = Interpreter(instance)
        open_ = list(interpreter.sample_initial(1, rng))
        while open_ and len(found) < _INTERPRETED:
            found[state := open_.pop()] = None
            new = list(dict.fromkeys(after for _, after in interpreter.expand(state).steps if after not in found))
            open_ += rng.sample(new, len(new))
    return list(found)


def _action_cost(instance: Instance, action: ir.ActionDecl) -> int:
    """An estimate of the values that an action tries in one state: for its choices, or for its largest quantifier.

    Most of them may fail a guard, so the number of steps does not show this work.
    """
    spec, domains = instance.spec, instance.valuations[0].domains

    def values(binders: Iterable[ir.Binder]) -> int:
        return prod(domains.size(b.type) for b in binders if b.domain is None)

    choices = (values(x.binder for x in path.items if isinstance(x, Choose)) for path in control_paths_of(spec, action))
    loops = (values(x.binders) for x in walk_with_callees(spec, [action]) if isinstance(x, ir.Quantified | ir.SetOf))
    return max([values(action.parameters) * max(choices, default=1), *loops])


def _view_sets(layout: Layout, spec: ir.Spec) -> Iterator[list[int]]:
    """The bits of the parts of a state whose rare values the walks seek, for each share of the sample.

    First, these parts are the variables without messages. Threads multiply the states without any progress, so a second
    share looks at all else together, with and without the messages.
    """
    masks = {field.name: ((1 << field.shape.bits) - 1) << field.at for field in layout.fields}
    messages = {variable.name for variable in spec.variables if variable.holds_messages}
    threads = {name for each in spec.processes for name in (each.variable, *(field.variable for field in each.fields))}
    yield [mask for name, mask in masks.items() if name not in messages]
    if threads:
        yield [sum(masks[name] for name in masks.keys() - ignored) for ignored in (threads, threads | messages)]
