"""C functions for actions: a loop for each choice, guards as early as possible, then the state after the step."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from itertools import takewhile
from typing import assert_never

from quorate.language import control_paths as cp
from quorate.language import ir
from quorate.language.analyses.liveness import fairness_representatives
from quorate.language.ir import build
from quorate.language.passes.constraints import constraint_statements
from quorate.language.traverse import walk_with_callees
from quorate.native.compiler import code_tree as c
from quorate.native.compiler.affected_properties import MAX_NODES, NODE_AT, AffectedGoals
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.compiler.lower.choices import all_choice_loops, choice_loops, nest_body
from quorate.native.compiler.lower.encoding import Encoding
from quorate.native.compiler.lower.escape import Escape
from quorate.native.compiler.lower.expressions import ExpressionLowering
from quorate.native.compiler.lower.functions.gates import Gates, mix_choice
from quorate.native.compiler.lower.functions.guards import Fork, eliminate_parameters, fork_tree, schedule_items
from quorate.native.compiler.lower.functions.reports import BEYOND, Reports
from quorate.native.compiler.lower.functions.statements import Execution
from quorate.native.compiler.lower.functions.updates import assign
from quorate.native.compiler.lower.values import STATE_BEFORE, THE_WORKER, LoweredValue, bind_name, fits
from quorate.native.compiler.nodes import Nodes
from quorate.native.compiler.shapes import Shape, codes, size
from quorate.support.frozen import frozen

FEW_WORDS = 8
"""Up to this many words of a state are compared one by one."""

FEW_PATHS, FEW_OPERATIONS = 8, 1_000
"""Up to this size, an action is expanded into its control paths, which need no copies of the state."""

DEADLOCK, ERROR, FIRST_GOAL = 0, 1, 2
"""Numbers of findings in a generated program: deadlock, undefined operation, then the goals in order."""


def action_function(
    encoding: Encoding,
    number: int,
    action: ir.ActionDecl,
    touch: AffectedGoals,
    *,
    fairness: bool = False,
    nodes: Nodes | None = None,
    checks_cuts: bool = False,
) -> c.Function:
    """The function that takes all steps of an action from a state. With `fairness`, it first gives the runtime the
    fairness group of each step. With `nodes`, it has the gates for walks. With `checks_cuts`, it checks the steps that
    constraints cut. Gates skip most steps, so a function with both has the parameter BEYOND."""
    parameters = [THE_WORKER, STATE_BEFORE]
    reports = Reports(frozenset(test.bound for test in constraint_statements(action) if checks_cuts))
    if reports.constraints and nodes is not None:
        parameters.append(BEYOND)
        reports = replace(reports, takes=c.negation(BEYOND), checks=BEYOND)
    escape = Escape((c.CallStatement(c.operation("undefined", THE_WORKER, ERROR, number)), c.Leave()), reports.cut_step)
    spec = encoding.analysis.spec
    counters = frozenset(v.name for v in spec.variables if v.kind == "limit")
    gates = None if nodes is None else Gates(nodes, action, counters, reports.takes)
    steps = ActionSteps(ExpressionLowering(encoding, escape, STATE_BEFORE), number, touch, reports, gates)
    steps, found = steps.split_into_paths(action)
    if fairness and action.fairness is not None and found:
        leader = fairness_representatives(spec)[number]
        if leader != number and parameter_shapes(encoding, action) != parameter_shapes(encoding, spec.actions[leader]):
            raise UnsupportedError("the steps of a fair choice have parameters with different ranges")
        body = steps.code_with_fairness(action.parameters, action, leader, fork_tree(found))
    elif (body := steps.code_for_paths(action, found)) and fairness:
        body = (_set_fairness_group(number, 0), *body)
    names = ", ".join(binder.name for binder in action.parameters)
    comment = f"{action.kind} {action.qualified}({names})"
    return c.Function(c.identifier("step", number, action.qualified), "void", (*parameters,), body, comment)


def _set_fairness_group(action: int, group: c.Term | int) -> c.CallStatement:
    """Gives the runtime the fairness group of the next steps."""
    return c.CallStatement(c.operation("fair", THE_WORKER, action, group))


UNDEFINED_GROUP = 1 << 63
"""This bit marks a group if it is undefined whether the step is fair."""

MAX_GROUPS = 1 << 48
"""The number of choices of its parameters that an action with fairness may have."""


def fairness_group_number(parameters: Iterable[LoweredValue]) -> c.Term:
    """The number of a fairness group, from 1. Its digits are the codes of the parameters, the lowest one first."""
    group: c.Term = c.Constant(1)
    weight = 1
    for value in parameters:
        count = codes(value.shape)
        if count is None or weight * count > MAX_GROUPS:
            raise UnsupportedError(f"a fair step has more than {MAX_GROUPS:,} choices of its parameters")
        group, weight = group + value.code * weight, weight * count
    return group


def _group_number_in_walks(parameters: Sequence[LoweredValue]) -> c.Term:
    """The number of a fairness group, or a hash if there are too many, as with a log in a message.

    Two groups can then be taken for one. Only walks may risk this: they clear nothing, and their runs are replayed.
    """
    try:
        return fairness_group_number(parameters)
    except UnsupportedError:
        key: c.Term = c.ZERO
        for value in parameters:
            key = mix_choice(key, value)
        return key % MAX_GROUPS + 1


def parameter_shapes(encoding: Encoding, action: ir.ActionDecl) -> list[Shape]:
    """The shapes that the parameters of a fair action have in `fairness_group_number`."""
    lower = ExpressionLowering(encoding, Escape((), lambda bound: ()), STATE_BEFORE)
    all_choice_loops(lower, action.parameters, None)
    return [lower.names[binder.uid].shape for binder in action.fair_parameters]


@frozen
class ActionSteps:
    """The steps of one action. `tail` has the statements that follow its paths, if it is not expanded."""

    lower: ExpressionLowering
    number: int
    touch: AffectedGoals
    reports: Reports
    gates: Gates | None = None
    tail: ir.ActionDecl | None = None
    flags: tuple[str, ...] = ()
    postponed: cp.Guard | None = None

    def split_into_paths(self, action: ir.ActionDecl) -> tuple[ActionSteps, tuple[cp.Path, ...]]:
        """The paths of an action, and the steps that end them. A large action has one path, with its first guards."""
        encoding = self.lower.encoding
        if encoding.subroutines is None or encoding.analysis.expansion.fits(action, FEW_OPERATIONS, FEW_PATHS):
            return self, cp.control_paths_of(encoding.analysis.spec, action)
        first = takewhile(lambda each: isinstance(each, ir.Require), action.body)
        guards = [cp.Guard(each.condition, each.span) for each in first if isinstance(each, ir.Require)]
        # For `eliminate_parameters`.
        names = (cp.Define(each, build.use(each), each.span) for each in action.parameters)
        path = cp.Path(action.qualified, action.parameters, (*guards, *names), (), "", action.span)
        return replace(self, tail=replace(action, body=action.body[len(guards) :])), (path,)

    def code_for_paths(self, action: ir.ActionDecl, found: tuple[cp.Path, ...]) -> c.Body:
        """The statements that take all steps of an action with these paths."""
        if not found:
            return ()
        parameters, found = eliminate_parameters(action.parameters, found, self.lower.encoding.analysis)
        empty = [b.domain is not None or codes(self.lower.encoding.shapes.shape_of(b.type)) == 0 for b in parameters]
        return self.function_body(parameters, empty, fork_tree(found))

    def function_body(self, parameters: Sequence[ir.Binder], empty: Sequence[bool], tree: Fork) -> c.Body:
        analysis, last = self.lower.encoding.analysis, None
        if self.gates is not None and self.tail is None and isinstance(tree.end, cp.Path):
            last = self.gates.postponable_guard(tree.items, analysis)
        slots = schedule_items(parameters, tree.items if last is None else tree.items[:-1], analysis, empty)
        return replace(self, postponed=last).lower_choices(list(parameters), slots, tree)

    def code_with_fairness(self, left: Sequence[ir.Binder], action: ir.ActionDecl, leader: int, tree: Fork) -> c.Body:
        """The steps inside loops for all parameters. No guard comes before the group, which depends on them all: a
        bound that disables the step must know the group. The action `leader` stands for this one in it."""
        if left:
            domain = left[0].domain
            if not self.lower.is_total(domain.operand if isinstance(domain, ir.Subsets) else domain):
                raise UnsupportedError("the choices for a parameter of a fair step can be undefined")
            openings = choice_loops(self.lower, left[0])
            gates = None if self.gates is None else self.gates.with_choice(self.lower.names[left[0].uid])
            admission = () if gates is None else gates.admission_tests()
            rest = replace(self, gates=gates).code_with_fairness(left[1:], action, leader, tree)
            return nest_body(openings, (c.Attempt((*admission, *rest)),))
        values = [self.lower.names[binder.uid] for binder in action.fair_parameters]
        group = fairness_group_number(values) if self.gates is None else _group_number_in_walks(values)
        steps, fairness = self.function_body((), (), tree), action.fairness
        if fairness is None or fairness.where is None:
            return (_set_fairness_group(leader, group), *steps)
        # The condition may be undefined if the guards are false. Then the runtime must not see a step of the group.
        undefined: c.Body = (c.Leave(),)
        condition = replace(self.lower, escape=Escape(undefined, lambda bound: undefined)).condition(fairness.where)
        known = c.IfStatement(condition, (_set_fairness_group(leader, group),), (_set_fairness_group(leader, 0),))
        return (_set_fairness_group(leader, group | UNDEFINED_GROUP), c.Attempt((known,)), *steps)

    def lower_choices(self, parameters: Sequence[ir.Binder], slots: Sequence[Sequence[cp.Item]], tree: Fork) -> c.Body:
        """Statements for the items of the first slot, then a loop for the next choice with the other slots."""
        first, steps = self.lower_items(slots[0])
        if len(slots) == 1:
            return (*first, *steps.code_after_prefix(tree))
        match slots[1]:
            case [cp.Choose(binder, where), *items]:
                left, inner = [], [items, *slots[2:]]
            case _:
                (binder, *left), where, inner = parameters, None, [*slots[1:]]
        openings = choice_loops(self.lower, binder)
        test = () if where is None else (c.leave_unless(self.lower.condition(where)),)
        gates = None if self.gates is None else self.gates.with_choice(self.lower.names[binder.uid])
        admission = () if gates is None else gates.admission_tests()
        rest = replace(steps, gates=gates).lower_choices(left, inner, tree)
        return (*first, *nest_body(openings, (c.Attempt((*admission, *test, *rest)),)))

    def lowering_for(self, is_ghost: bool) -> ExpressionLowering:
        """The lowering for an item. In ghost updates and bounds, the end of an order is an error."""
        return self.lower.without_cuts() if is_ghost else self.lower

    def lower_items(self, items: Iterable[cp.Item]) -> tuple[c.Body, ActionSteps]:
        """The statements for items of a path that are not choices, and the steps after them."""
        body, reports = list[c.Statement](), self.reports
        for item in items:
            if isinstance(item, cp.Bound):
                test, reports = reports.check_bound(self.lower, item.condition, item.bound)
                body += test
            else:
                assert not isinstance(item, cp.Choose)
                body += self.lower_item(item)
        return tuple(body), replace(self, reports=reports)

    def lower_item(self, item: cp.Guard | cp.Define | cp.Check) -> Sequence[c.Statement]:
        match item:
            case cp.Guard(condition, is_ghost=is_ghost):
                return (c.leave_unless(self.lowering_for(is_ghost).condition(condition)),)
            case cp.Define(binder, value, is_ghost=is_ghost):
                return self.lowering_for(is_ghost).define(binder.uid, value, binder.name)
            case cp.Check(variable, value, is_ghost=is_ghost):
                lower = self.lowering_for(is_ghost)
                let, new = bind_name(lower.value(value), variable)
                return (*let, lower.fail_unless(fits(new, lower.encoding.layout.field_by_name[variable].shape)))
            case _:
                assert_never(item)

    def code_after_prefix(self, tree: Fork) -> c.Body:
        """The code that follows the common prefix of the paths: their branches, or the step of the only path."""
        if isinstance(tree.end, cp.Path):
            return self.lower_step(tree.end) if self.tail is None else self.execute_tail(self.tail)
        match [way.items[:1] for way in tree.end]:
            case [(cp.Guard(condition, is_ghost=is_ghost),), (cp.Guard(ir.Not(opposite)),)] if condition == opposite:
                yes, no = (self.branch_code(Fork(way.items[1:], way.end)) for way in tree.end)
                return (c.IfStatement(self.lowering_for(is_ghost).condition(condition), yes, no),)
            case _:
                return tuple(statement for way in tree.end for statement in self.branch_code(way))

    def branch_code(self, tree: Fork) -> c.Body:
        """One of several branches. Leaving it does not skip the others."""
        return (c.Attempt(self.function_body((), (), tree)),)

    def execute_tail(self, tail: ir.ActionDecl) -> c.Body:
        """Statements that execute the rest of an action from top to bottom, and report its steps."""
        encoding = self.lower.encoding
        assert encoding.subroutines is not None
        start = Execution(self.lower, encoding.subroutines, self.reports, self.gates, self.flags)
        return start.action(
            tail, lambda end: self.report_executed_step(_all_effects(encoding.analysis.spec, tail), end)
        )

    def report_executed_step(self, effects: cp.Path, end: Execution) -> c.Body:
        """Statements that report a step that was executed."""
        offer = () if end.gates is None else end.gates.offer_statements(effects, ())
        return (
            *offer,
            end.reports.report_step(
                self.number, self.touch.goal_bits_of(effects), end.next, self.emit_statement(effects, end.next)
            ),
        )

    def lower_step(self, path: cp.Path) -> c.Body:
        """Statements that compute the state after the step and report it."""
        tests = () if self.postponed is None else self.lower_item(self.postponed)
        offer = () if self.gates is None else self.gates.offer_statements(path, tests)
        if not path.updates and not path.limits:
            return (
                *offer,
                self.reports.report_step(
                    self.number, self.touch.goal_bits_of(path), STATE_BEFORE, self.emit_statement(path, STATE_BEFORE)
                ),
            )
        computed, steps = self.next_state(path, after := c.Name("n", c.STATE))
        return (
            *offer,
            *computed,
            steps.reports.report_step(
                self.number, self.touch.goal_bits_of(path), after, self.emit_statement(path, after)
            ),
        )

    def emit_statement(self, path: cp.Path, after: c.Name) -> c.IfStatement:
        still = c.CallStatement(c.operation("emit_still", THE_WORKER, self.number))
        emit = c.CallStatement(c.operation("emit", THE_WORKER, self.number, self.affected_goals_term(path), after))
        changed = _states_differ(STATE_BEFORE, after, self.lower.encoding.layout.words_of(path.writes))
        return c.IfStatement(changed, (emit,), (still,))

    def next_state(self, path: cp.Path, after: c.Name) -> tuple[c.Body, ActionSteps]:
        """Statements that compute the state after the step and test its bounds, and the steps after them."""
        layout = self.lower.encoding.layout
        updates = [
            statement
            for update in path.updates
            for statement in assign(
                self.lowering_for(update.is_ghost), after, layout.field_by_name[update.variable], update.value
            )
        ]
        limits, steps = replace(self, lower=replace(self.lower, state=after)).lower_items(path.limits)
        return (c.StateCopy(after, self.lower.state), *updates, *limits), steps

    def affected_goals_term(self, path: cp.Path) -> c.Term:
        """The properties that the step can affect, with the node that takes it (see `affected_properties`)."""
        touched, node = c.Constant(self.touch.goal_bits_of(path)), self.touch.affected_node(path)
        value = None if node is None else self.lower.names.get(node.uid)
        if value is None or size(value.shape) > MAX_NODES:
            return touched
        return touched | (value.code + 1 << NODE_AT)


def _all_effects(spec: ir.Spec, action: ir.ActionDecl) -> cp.Path:
    """The values and assignments of all branches as one path. It can be analysed, but not evaluated."""
    parts = [*walk_with_callees(spec, (action.body, action.ghost_updates))]
    values = tuple(cp.Define(each.binder, each.value, each.span) for each in parts if isinstance(each, ir.Let))
    updates = tuple(cp.Update(each.variable, each.value, each.span) for each in parts if isinstance(each, ir.Assign))
    return cp.Path(action.qualified, action.parameters, values, updates, "", action.span)


def _states_differ(state: c.Name, after: c.Name, words: Sequence[int]) -> c.Term:
    """Whether two states differ in one of these words."""
    if len(words) > FEW_WORDS:
        return c.operation("!=", c.operation("compare_states", state, after), 0)
    difference: c.Term = c.FALSE
    for word in words:
        at = c.Constant(64 * word)
        difference = difference | c.operation("^", c.Bits(state, at, 64), c.Bits(after, at, 64))
    return c.operation("!=", difference, 0)
