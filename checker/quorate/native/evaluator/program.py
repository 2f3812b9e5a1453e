"""Translation of a problem to a program of the evaluator, and the form of its states; see program.h."""

import struct
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import accumulate, chain

from quorate.bounds import Bound, EndOf
from quorate.interpret.domains import Value
from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.liveness import fairness_representatives
from quorate.language.analyses.unbounded_orders import node_orders
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.compiler.interchangeable_sorts import PermutedSort
from quorate.native.evaluator.code import Code, Term
from quorate.native.evaluator.expressions import Expressions, Variable
from quorate.native.evaluator.library import BUNDLES, CProgram, GaveUp, Runtime, Trouble, integers
from quorate.native.evaluator.statements import Statements
from quorate.native.evaluator.types import Types
from quorate.native.evaluator.values import Values
from quorate.native.models import CALL_WORK
from quorate.search.problem import Problem
from quorate.support.budget import Budget

MAX_ACTIONS = 4095  # as in model.h

OBSERVED = b"\xff" * 4 * (BUNDLES - 1)
"""The bits of a state whose change counts for fairness."""


def _bundles(variables: Sequence[ir.VariableDecl]) -> list[list[int]]:
    """The positions in a state for each bundle. The last one has all that is not `OBSERVED`, with the valuation."""
    hidden = [i for i, variable in enumerate(variables) if variable.kind in ("ghost", "limit")]
    others, parts = [i for i in range(len(variables)) if i not in hidden], BUNDLES - 1
    ends = [len(others) * i // parts for i in range(BUNDLES)]
    return [*(others[ends[i] : ends[i + 1]] for i in range(parts)), [*hidden, len(variables)]]


class EvaluatedModel:
    """A problem in a runtime, as a `NativeModel`. `permutable`: the sorts that `use_symmetry` permutes.

    Python lists at most `most_listed` initial states, and as many values of a type. Raises Unsupported and GaveUp.
    """

    bounds: tuple[Bound, ...] = ()
    sorts: tuple[PermutedSort, ...] = ()
    size = 0
    """The words of code for the actions."""

    def __init__(
        self, runtime: Runtime, problem: Problem, permutable: tuple[PermutedSort, ...], most_listed: int
    ) -> None:
        instance, spec = problem.interpreter.instance, problem.interpreter.spec
        if len({id(world.domains) for world in instance.valuations}) > 1:
            raise UnsupportedError("the ranges of integers depend on a constant that the instance leaves open")
        if len(spec.actions) > MAX_ACTIONS:
            raise UnsupportedError(f"there are more than {MAX_ACTIONS:,} actions")
        self.runtime, self.instance = runtime, instance
        self._permutable, self._problem, self._spec = permutable, problem, spec
        self._code, self._values = Code(), Values(runtime, instance.valuations[0].domains, most_listed)
        self._types = Types(self._code, self._values, [sort.name for sort in permutable])
        self._expressions = Expressions(instance, Analysis(spec), self._code, self._values, self._types)
        self._names = [*(variable.name for variable in spec.variables), None]
        self._bundles, types = _bundles(spec.variables), [*(variable.type for variable in spec.variables), ir.Int()]
        self._bundle_types = [tuple(types[i] for i in bundle) for bundle in self._bundles]
        self._codecs = [*map(self._values.record, self._bundle_types)]
        view = problem.view
        shown = () if view is None else (*(types[i] for i in view.visible), *(each.type for each in view.values))
        self._view_types = (*shown, ir.Int())
        self._form = struct.Struct(f"{BUNDLES}i" if view is None else f"{BUNDLES}i8x")

    # --- the program --------------------------------------------------------------------------------

    def load(self, budget: Budget, *, fairness: bool) -> None:
        """Give the program to the runtime. Raises Stopped, too."""
        code, problem, program = self._code, self._problem, CProgram()
        for is_old in (False, True):  # these must be the first registers
            for i in chain(*self._bundles):
                code.name(Variable(self._names[i], is_old))
        program.initial = self.runtime.list_of(self._initial(budget))
        program.actions, program.action_count = integers(self._actions(fairness)), len(self._spec.actions)
        self.size = len(code.words)
        program.goals, program.goal_count = integers(self._goals()), len(problem.goals)
        program.has_step_goals = any(goal.kind == "step" for goal in problem.goals)
        program.terminal = self._terminal().operand
        program.view, program.view_type = self._view().operand, self._types.record(self._view_types).position
        program.bundle_starts = integers(accumulate(map(len, self._bundles), initial=0))
        program.bundle_types = integers(self._types.record(each).position for each in self._bundle_types)
        self.bounds, last_nodes = (*code.bounds,), {*map(EndOf, node_orders(self._spec))}
        program.last_nodes = sum(1 << number for bound, number in code.bounds.items() if bound in last_nodes)
        program.bound_count, program.code = len(self.bounds), integers(code.words)
        program.step_registers, program.goal_registers = integers(code.registers), integers(code.registers)
        self.runtime.load(program)

    def use_symmetry(self) -> None:
        self.sorts = self._permutable
        self.runtime.permute(self.sorts)

    def _initial(self, budget: Budget) -> Iterator[int]:
        for count, state in enumerate(self._problem.initial(), start=1):
            if count > self._values.most_listed:
                raise GaveUp(Trouble.LARGE_VALUE)
            if count % 1024 == 0:
                budget.check()
            yield self.runtime.list_of(self._encode_bundles(state))

    def _actions(self, fairness: bool) -> Iterator[int]:
        """With a view, the order of steps decides which states are kept."""
        statements = Statements(self._expressions, in_order=self._problem.view is not None)
        leaders = fairness_representatives(self._spec) if fairness else ()
        for number, action in enumerate(self._spec.actions):
            body = statements.fair_action(action, leaders[number]) if fairness else statements.action(action)
            group = self._types.record(self._group_types(number) if fairness else ())
            yield from (body.operand, not action.prevents_deadlock, group.position)

    def _goals(self) -> Iterator[int]:
        for goal in self._problem.goals:
            is_partial = goal.is_partial(self._expressions.analysis)
            yield from (self._conjunction(goal.clauses).operand, goal.is_violation, goal.kind == "step", is_partial)

    def _terminal(self) -> Term:
        if not self._problem.deadlock:
            return self._code.constant(True)
        accepted = (self._conjunction(each.clauses) for each in self._spec.properties if each.kind == "terminal")
        return self._expressions.junction(False, *accepted)

    def _view(self) -> Term:
        if (view := self._problem.view) is None:
            return self._expressions.literal()
        *visible, world = (self._code.name(Variable(self._names[i])) for i in (*view.visible, -1))
        return self._expressions.literal(*visible, *map(self._expressions.term, view.values), world)

    def _conjunction(self, clauses: Iterable[ir.Expr]) -> Term:
        return self._code.cache_if_costly(self._expressions.junction(True, *map(self._expressions.term, clauses)))

    def _group_types(self, action: int) -> tuple[ir.Type, ...]:
        return tuple(binder.type for binder in self._spec.actions[action].fair_parameters)

    # --- states -------------------------------------------------------------------------------------

    def _encode_bundles(self, state: State) -> list[int]:
        pairs = zip(self._codecs, self._bundles, strict=True)
        return [codec.encode(tuple([state[i] for i in bundle])) for codec, bundle in pairs]

    def unpack_state(self, packed: bytes) -> State:
        parts = (codec.decode(number) for codec, number in zip(self._codecs, self._form.unpack(packed), strict=True))
        values = dict(zip(chain(*self._bundles), chain(*parts), strict=True))
        return tuple(values[i] for i in range(len(values)))

    def pack_state(self, state: State, spend: Callable[[int], None]) -> bytes:
        before, packed = self.runtime.work, self._form.pack(*self._encode_bundles(state))
        spend(CALL_WORK + 2 * len(state) + 2 * (self.runtime.work - before))
        return packed

    def pack_view(self, view: Sequence[Value]) -> bytes:
        return struct.pack(f"{4 * BUNDLES}xi4x", self._values.record(self._view_types).encode(tuple(view)))

    def group_number(self, action: int, parameters: Sequence[Value]) -> int:
        return self._values.record(self._group_types(action)).encode(tuple(parameters))
