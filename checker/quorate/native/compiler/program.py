"""Translation of a problem to a model in C, as model.h describes it.

The text is the key of the compiled library in the cache, so it must not mention positions in the spec.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.bounds import Bound, EndOf
from quorate.language.analyses.unbounded_orders import node_orders
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import footprints
from quorate.native.compiler.affected_properties import NODE_AT, SHARED_BIT, AffectedGoals
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.compiler.interchangeable_sorts import (
    PermutedSort,
    explain_unpermuted_sorts,
    fix_liveness_elements,
    permuted_sorts,
)
from quorate.native.compiler.lower.encoding import VALUATION_FIELD, Encoding, encoding_of
from quorate.native.compiler.lower.functions import symmetry
from quorate.native.compiler.lower.functions.actions import FIRST_GOAL, action_function
from quorate.native.compiler.lower.functions.branches import branch_findings, branch_functions
from quorate.native.compiler.lower.functions.constraints import cut_step_functions
from quorate.native.compiler.lower.functions.initial_states import initial_function
from quorate.native.compiler.lower.functions.properties import NODE, goal_function, terminal_function
from quorate.native.compiler.lower.functions.reports import BEYOND
from quorate.native.compiler.lower.functions.views import compile_view
from quorate.native.compiler.lower.subroutines import Subroutines
from quorate.native.compiler.lower.values import ACTION, STATE_AFTER, STATE_BEFORE, THE_WORKER
from quorate.native.compiler.nodes import Nodes, nodes_of
from quorate.native.compiler.optimise.folding import fold
from quorate.native.compiler.optimise.hoisting import hoist
from quorate.native.compiler.optimise.masks import use_masks
from quorate.native.compiler.optimise.sharing import share_cached_values
from quorate.native.compiler.print_c import program_text
from quorate.native.compiler.shapes import bits
from quorate.native.compiler.stack import MAX_STACK_BYTES, stack_bytes
from quorate.native.compiler.state_packing import Layout
from quorate.search.problem import Problem
from quorate.support.frozen import frozen

MAX_BOUNDS = 64
"""The limit in model.h."""

TOUCHED = c.Name("touched", c.WORD)
"""A parameter: one bit for each goal that a step may affect."""


@frozen
class Program:
    """C source text, with the layout of its states, its bounds, the sorts that it permutes, and the
    capacity of its lists. `unreduced` explains why other sorts are not permuted, if symmetry was asked for.
    Only a program for walks has `nodes`. `unoptimised` has a sentence for each analysis that stepped aside.
    `view` is the layout of the view in a stored state. If there is one, only the view is permuted."""

    text: str
    layout: Layout
    bounds: tuple[Bound, ...]
    sorts: tuple[PermutedSort, ...]
    capacity: int
    unreduced: tuple[str, ...]
    nodes: Nodes | None = None
    unoptimised: tuple[str, ...] = ()
    view: Layout | None = None

    @property
    def has_valuation(self) -> bool:
        """Whether states contain the index of a valuation of the constants."""
        return VALUATION_FIELD in self.layout.field_by_name


def optimise_function(function: c.Function) -> c.Function:
    """The function after all optimisations."""
    body = function.body
    for optimisation in (fold, use_masks, hoist, share_cached_values):
        body = optimisation(body)
    return replace(function, body=body)


def generate(
    problem: Problem,
    capacity: int,
    symmetric: bool,
    shorter: Sequence[tuple[str, int]] = (),
    *,
    fairness: bool = False,
    walks: bool = False,
) -> Program:
    """The program for a problem. Its lists have this `capacity`. With `fairness`, it can also search for fair runs, and
    evaluates the goals only for them. With `walks`, it is a model for a kernel that takes one step at a time.
    `shorter`: the variables whose lists have a lower capacity, each with that capacity.

    Raises Unsupported if only the interpreter can solve the problem, and SpecError if an initial value is undefined.
    """
    encoding = encoding_of(problem.interpreter.instance, capacity, shorter)
    try:
        return _program(problem, replace(encoding, subroutines=Subroutines()), capacity, symmetric, fairness, walks)
    except UnsupportedError:
        if problem.interpreter.spec.oversized:
            raise
    # Expanded calls have narrower ranges of integers, since each has its own. Paths copy a state only once.
    return _program(problem, encoding, capacity, symmetric, fairness, walks)


def _program(
    problem: Problem, encoding: Encoding, capacity: int, symmetric: bool, fairness: bool, walks: bool
) -> Program:
    spec, decl = problem.interpreter.spec, problem.interpreter.instance.decl
    compared, view = encoding, None if problem.view is None else compile_view(encoding, problem.view)
    if view is not None:
        compared = replace(encoding, layout=view.layout)
        encoding = replace(encoding, layout=replace(encoding.layout, min_bytes=view.layout.state_bytes))
    sorts = permuted_sorts(compared, problem.evaluated_goals) if symmetric else ()
    if fairness:
        sorts = tuple(fix_liveness_elements(sorts, spec))
    # A canonical state has other names for the nodes, so each step affects all of them.
    touch = AffectedGoals(
        encoding.analysis, problem.goals, whole=bool(sorts), passed={*problem.subjects} - problem.stop_on
    )
    nodes = nodes_of(encoding) if walks else None
    functions = [*map(optimise_function, _functions(encoding, problem, touch, fairness, nodes))]
    functions += map(optimise_function, symmetry.functions(compared, sorts)) if sorts else []
    functions += [optimise_function(symmetry.group_function(compared, sorts))] if sorts and fairness else []
    functions += [optimise_function(view.function)] if view else []
    fields = (f"  bits {f.at}..{f.at + bits(f.shape) - 1}: {f.name}" for f in encoding.layout.fields)
    macros = {
        "STATE_BYTES": encoding.layout.state_bytes,
        "ACTIONS": max(1, len(spec.actions)),
        "FINDINGS": branch_findings(problem).stop,
        "STILL": touch.still,
        **({"PARTIAL_GOALS": sum({*map(touch.goal_bit, touch.partial)})} if touch.partial else {}),
        **({"FAIRNESS": 1} if fairness else {}),
        **({"WALKS": 1} if walks else {}),
        **({"VIEW_AT": view.first_word} if view else {}),
    }
    title = f"{spec.name}, instance {decl.name}: generated, do not edit."
    lasting = [i for i, goal in enumerate(problem.goals) if goal.kind in ("invariant", "lemma")]
    unknown = footprints.ALLOWED.obstacle(spec, *problem.goals)
    prints = footprints.footprints(encoding, touch, () if unknown else lasting)
    parts = symmetry.memoised_parts(compared, sorts)
    last_nodes = [*map(EndOf, node_orders(spec))]
    called = [*map(optimise_function, encoding.subroutines.functions.values())] if encoding.subroutines else []
    if stack_bytes([*functions, *called], encoding.layout.state_bytes) > MAX_STACK_BYTES:
        raise UnsupportedError(f"the values in one step need more than {MAX_STACK_BYTES >> 20} MiB")
    text, bounds = program_text([title, *fields], macros, functions, sorts, prints, parts, last_nodes, called)
    if len(bounds) > MAX_BOUNDS:
        raise UnsupportedError(f"there are more than {MAX_BOUNDS} bounds")
    unreduced = (
        tuple(explain_unpermuted_sorts(compared, problem.evaluated_goals, sorts)) if symmetric and not fairness else ()
    )
    unoptimised = tuple(f"the search is slower: {each}" for each in (*touch.obstacles, unknown) if each)
    return Program(
        text, encoding.layout, bounds, sorts, capacity, unreduced, nodes, unoptimised, view.layout if view else None
    )


def _functions(
    encoding: Encoding, problem: Problem, touch: AffectedGoals, fairness: bool, nodes: Nodes | None
) -> Iterator[c.Function]:
    """The functions that model.h always requires. Each comes after the functions that it calls."""
    spec = problem.interpreter.spec
    yield initial_function(encoding, problem.interpreter)
    if checks_cuts := not fairness and problem.interpreter.cut_interpreter is not None:
        yield from cut_step_functions(encoding, problem, touch)
    steps = [
        action_function(encoding, number, action, touch, fairness=fairness, nodes=nodes, checks_cuts=checks_cuts)
        for number, action in enumerate(spec.actions)
    ]
    yield from steps
    own = [step for step, action in zip(steps, spec.actions, strict=True) if action.prevents_deadlock]
    faults = [i for i, action in enumerate(spec.actions) if not action.prevents_deadlock]
    yield _function_calling_all("expand", steps)
    yield _function_calling_all("expand_protocol", own)
    yield from (branches := list(branch_functions(encoding, problem, touch)))
    yield _function_calling_all("expand_faults", [*(steps[i] for i in faults), *branches])
    if nodes is not None:
        calls = (
            c.IfStatement(c.operation("==", ACTION, i), (_call_action(step, c.FALSE),)) for i, step in enumerate(steps)
        )
        yield c.Function("expand_action", "void", (THE_WORKER, ACTION, STATE_BEFORE), tuple(calls))
        tests = (c.IfStatement(c.operation("==", ACTION, i), (c.Return(c.TRUE),)) for i in faults)
        yield c.Function("is_fault", "bool", (ACTION,), (*tests, c.Return(c.FALSE)))
    goals = [
        goal_function(encoding, number, goal, touch.local.get(number)) for number, goal in enumerate(problem.goals)
    ]
    yield from goals
    yield _function_calling_all("check_beyond", [step for step in steps if BEYOND in step.parameters], beyond=c.TRUE)
    yield _goal_check_function("check_state", goals, touch, (STATE_BEFORE,))
    yield _goal_check_function("check_step", goals, touch, (STATE_BEFORE, ACTION, STATE_AFTER))
    terminals = [p for p in spec.properties if p.kind == "terminal"]
    yield terminal_function(encoding, terminals, problem.deadlock)


def _function_calling_all(name: str, steps: Sequence[c.Function], beyond: c.Term = c.FALSE) -> c.Function:
    """The function that calls all of these with a state."""
    return c.Function(name, "void", (THE_WORKER, STATE_BEFORE), tuple(_call_action(step, beyond) for step in steps))


def _call_action(steps: c.Function, beyond: c.Term) -> c.CallStatement:
    return _call(steps, STATE_BEFORE, *([beyond] if BEYOND in steps.parameters else []))


def _call(function: c.Function, *arguments: c.Term) -> c.CallStatement:
    return c.CallStatement(c.operation(function.name, THE_WORKER, *arguments))


def _goal_check_function(
    name: str, goals: Sequence[c.Function], touch: AffectedGoals, parameters: tuple[c.Name, ...]
) -> c.Function:
    """The function that checks all goals with these parameters, unless a step cannot affect them or they were found."""
    calls = [
        c.IfStatement(
            c.conjunction(
                TOUCHED & touch.goal_bit(i),
                c.TRUE if i < SHARED_BIT or i in touch.partial else c.operation("wanted", THE_WORKER, FIRST_GOAL + i),
            ),
            (_call(goal, *((NODE,) if i in touch.local else ()), *parameters),),
        )
        for i, goal in enumerate(goals)
        if goal.parameters[-len(parameters) :] == parameters
    ]
    node = c.Let(NODE, c.Bits(TOUCHED, c.Constant(NODE_AT), 64 - NODE_AT))
    return c.Function(name, "void", (THE_WORKER, TOUCHED, *parameters), (node, *calls))
