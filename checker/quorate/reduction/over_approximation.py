"""The problem that the reduced search solves: the same goals on the set network, without a limit on messages.

It has all runs of the declared problem, and perhaps more. So what it lacks is absent from the declared problem too, but
what it finds counts only if it can be replayed there.
"""

from dataclasses import replace

from quorate.bounds import Limit
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.passes.claims import without_liveness
from quorate.language.passes.constraints import step_constraints
from quorate.language.passes.lies import without_new_lie_guard
from quorate.language.passes.pipelines import prepare_for_instance
from quorate.language.passes.transit_reads import transit_variables_read
from quorate.language.traverse import walk_with_callees
from quorate.reduction.ghost_fields import without_unread_fields
from quorate.search.capabilities import Unavailable
from quorate.search.engine import GOALS, require_supported
from quorate.search.options import Options
from quorate.search.problem import Problem
from quorate.search.problem import problem as problem_of
from quorate.source import Span, SpecError

ALLOWED = Allowlist(
    "the reduced search", groups.CORE | groups.SENT | groups.FAULTS | groups.DISKS | groups.IN_TRANSIT | GOALS
)
"""The constructs with which the over-approximation has all runs of the declared one."""


def describe_differences(problem: Problem) -> tuple[str, ...]:
    """How the over-approximation differs from the declared one, in words."""
    found = ["on a network that may duplicate and reorder messages"] if problem.interpreter.spec.has_transit else []
    limits = dict(problem.interpreter.instance.decl.limits)
    if "messages" in limits and problem.interpreter.spec.messages:
        found.append(f"without the limit {Limit('messages', limits['messages'])}")
    return tuple(found)


def over_approximate(problem: Problem) -> Problem:
    """The problem on the set network, without `messages <= n`. Raises Unavailable if there is none."""
    spec = problem.interpreter.spec
    if spec.network is not None and spec.network.synchronous:
        raise Unavailable("it does not support a `synchronous` network")
    if step_constraints(problem.interpreter.instance.decl.constraints):
        raise Unavailable("it does not support a constraint with `old` or `taken`")
    require_supported(ALLOWED, problem)
    if not describe_differences(problem):
        return problem
    if not spec.has_transit:
        return with_actions(problem, tuple(map(_drop_message_limit, spec.actions)))
    from quorate.language.load import reload  # a member of the portfolio starts without the parser

    decl = problem.interpreter.instance.decl
    in_transit = {v.name for v in spec.variables if v.holds_messages and v.kind != "sent"}
    analysis = Analysis(spec)
    for goal in problem.goals:
        if any(analysis.variables_read(clause) & in_transit for clause in goal.clauses):
            raise Unavailable(f"`{goal.name}` reads the messages in transit")
    in_transit |= {v.name for v in spec.variables if v.kind == "queued"}
    if any(analysis.variables_read(constraint) & in_transit for constraint in decl.constraints):
        raise Unavailable("a constraint reads the messages in transit")
    decl = replace(decl, limits=tuple(limit for limit in decl.limits if limit[0] != "messages"))
    try:
        loaded = reload(spec, "set")
        decl = _with_formulas_of(loaded, decl)
        ghosts = {v.name for v in spec.variables if v.kind == "ghost"}  # some are stored only for their errors
        spec = prepare_for_instance(without_liveness(loaded), decl, kept=ghosts)
    except SpecError as error:
        raise Unavailable(f"it needs the set of all sent messages: {error.diagnostics[0].message}") from None
    for action in spec.actions:
        if transit_variables_read(spec, action):
            raise Unavailable(f"the step `{action.qualified}` needs to know exactly which messages are in transit")
    if any(
        isinstance(part, ir.InTransit)
        for part in walk_with_callees(spec, (spec.variables, spec.initially, spec.actions))
    ):
        raise Unavailable("an initial state or a step depends on the messages in transit")
    approximation = problem_of(Interpreter(instantiate(spec, decl)), Options())
    if [goal.span for goal in approximation.goals] != [goal.span for goal in problem.goals]:
        raise Unavailable("the properties are different for the set of all sent messages")
    return replace(problem, interpreter=approximation.interpreter, goals=approximation.goals)


def with_repeated_lies(problem: Problem) -> Problem:
    """The problem in which a Byzantine node may send a message again, which is a step that changes nothing.

    The guard that prevents this would make all its messages exact.
    """
    actions = problem.interpreter.spec.actions
    if not any(action.kind == "lie" for action in actions):
        return problem
    return with_actions(problem, tuple(each if each.ghost_updates else without_new_lie_guard(each) for each in actions))


def with_smaller_ghosts(problem: Problem) -> Problem:
    """The problem without the fields of ghost records that no goal needs."""
    instance = problem.interpreter.instance
    if (smaller := without_unread_fields(instance.spec, problem.goals)) is None:
        return problem
    spec, goals = smaller
    formulas = zip(instance.spec.initially, spec.initially, strict=True)
    decl = replace(instance.decl, constraints=tuple(new for old, new in formulas if old in instance.decl.constraints))
    return replace(problem, interpreter=Interpreter(instantiate(spec, decl)), goals=goals)


def with_actions(problem: Problem, actions: tuple[ir.ActionDecl, ...]) -> Problem:
    """The problem with other actions. It is the same object if they are equal."""
    instance = problem.interpreter.instance
    if actions == instance.spec.actions:
        return problem
    return replace(problem, interpreter=Interpreter(replace(instance, spec=replace(instance.spec, actions=actions))))


def _with_formulas_of(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.InstanceDecl:
    """The instance for a spec that was loaded again, in which generated definitions can have other names."""
    own = next((each for each in spec.instances if each.span == decl.span), None)
    formulas = {formula.span: formula for formula in own.formulas} if own else {}
    if any(formula.span not in formulas for formula in decl.formulas):
        raise Unavailable("a constraint or a view is not part of the spec")
    values = {_value_span(value): value for _, value in own.constants} if own else {}
    return replace(
        decl,
        constants=tuple((name, values.get(_value_span(value), value)) for name, value in decl.constants),
        constraints=tuple(formulas[each.span] for each in decl.constraints),
        view=decl.view and replace(decl.view, values=tuple(formulas[each.span] for each in decl.view.values)),
    )


def _value_span(value: ir.Expr | ir.Entries | ir.OfSize) -> Span:
    return value.size.span if isinstance(value, ir.OfSize) else value.span


def _drop_message_limit(action: ir.ActionDecl) -> ir.ActionDecl:
    def limits(statement: ir.Statement) -> bool:
        bound = statement.bound if isinstance(statement, ir.Within) else None
        return isinstance(bound, Limit) and bound.name == "messages"

    return replace(action, body=tuple(statement for statement in action.body if not limits(statement)))
