"""Removes partitions and broken links that only delay messages. Otherwise each handler would use the centre.

On the set network, a step in which links fail or recover changes only the state of links and the counter of
`partitions <= n`. Let that state occur only in guards of the form "this link works". Then each run is still a run if
all links work throughout, and if these steps change nothing. It has the same values of all other variables.

So the result has no such guards, and its steps for the faults change nothing. They remain, because a step property can
be false on them, and because they are taken. They are enabled at least when the declared ones are, so a finding on such
a step may not be real. With `partitions <= 0`, all links work in each state, whatever observes them.
"""

from dataclasses import replace

from quorate.bounds import Limit
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.ir import build
from quorate.language.traverse import walk_with_callees
from quorate.reduction.over_approximation import with_actions
from quorate.search.engine import GOALS
from quorate.search.problem import Problem
from quorate.support.frozen import frozen

ALLOWED = Allowlist("the removal of link faults", groups.CORE | groups.SENT | groups.FAULTS | groups.DISKS | GOALS)

_LIMIT = "partitions"
_NONE = Limit(_LIMIT, 0)


def with_working_links(problem: Problem) -> Problem:
    """The problem in which no link fails, or the same problem if this could hide a finding."""
    spec, decl = problem.interpreter.spec, problem.interpreter.instance.decl
    cut = frozenset(variable.name for variable in spec.variables if variable.kind == "cut")
    if not cut or ALLOWED.obstacle(spec, decl, *problem.goals):
        return problem
    can_fail = not all(_is_forbidden(action) for action in spec.actions if action.kind == "partition")
    links = _Links(Analysis(spec), cut, can_fail)
    actions = tuple(
        links.make_no_op(action) if _is_fault(action) else links.drop_link_guards(action) for action in spec.actions
    )
    if not all(map(links.changes_only_links, filter(_is_fault, spec.actions))):
        return problem  # such as the test of a constraint, which can be undefined even in a step that a limit disables
    if can_fail and links.occur_in((actions, spec.variables, spec.initially, decl.constraints, problem.goals)):
        return problem
    return with_actions(problem, actions)


def _is_fault(action: ir.ActionDecl) -> bool:
    return action.kind in ("partition", "heal")


def _is_forbidden(action: ir.ActionDecl) -> bool:
    return any(isinstance(statement, ir.Within) and statement.bound == _NONE for statement in action.body)


@frozen
class _Links:
    """Removes links from actions. `cut` has the variables for their state, in which all links work at first."""

    analysis: Analysis
    cut: frozenset[str]
    can_fail: bool

    def occur_in(self, root: object) -> bool:
        return any(
            isinstance(part, ir.Read) and part.name in self.cut for part in walk_with_callees(self.analysis.spec, root)
        )

    def changes_only_links(self, fault: ir.ActionDecl) -> bool:
        def is_allowed(statement: ir.Statement) -> bool:
            match statement:
                case ir.Require():
                    return True
                case ir.Within(bound=Limit(name)):
                    return name == _LIMIT
                case ir.Assign(name, value):
                    return name in (*self.cut, _LIMIT) and self.analysis.is_total(value)
                case _:
                    return False

        return not fault.ghost_updates and all(map(is_allowed, fault.body))

    def drop_link_guards(self, action: ir.ActionDecl) -> ir.ActionDecl:
        """The action without the guards that require a link to work."""
        body: list[ir.Statement] = []
        for statement in action.body:
            if not isinstance(statement, ir.Require) or not any(
                map(self._is_link_guard, conjuncts(statement.condition))
            ):
                body.append(statement)
            elif others := [each for each in conjuncts(statement.condition) if not self._is_link_guard(each)]:
                body.append(replace(statement, condition=build.all_of(others)))
        return replace(action, body=tuple(body))

    def _is_link_guard(self, condition: ir.Expr) -> bool:
        return isinstance(condition, ir.Not) and self._is_cut(condition.operand) and self.analysis.is_total(condition)

    def _is_cut(self, condition: ir.Expr) -> bool:
        match condition:
            case ir.Binary("in", _, ir.At(ir.Read(name))):
                return name in self.cut
            case ir.Or(items):
                return all(map(self._is_cut, items))
            case _:
                return False

    def make_no_op(self, fault: ir.ActionDecl) -> ir.ActionDecl:
        """A step that changes nothing in place of the failure or repair."""
        false, guards = build.boolean(False, fault.span), [s.condition for s in fault.body if isinstance(s, ir.Require)]
        if fault.kind == "heal":
            guards = [] if self.can_fail else [false]
        elif all(map(self.analysis.is_total, guards)):  # else they stay, to find their undefined operations
            guards = [guard for guard in guards if not self.analysis.variables_read(guard)]
            if fault.role is None and guards:  # one step for all sides
                guards = [build.quantified("exists", fault.parameters, build.all_of(guards))]
                fault = replace(fault, parameters=())
        else:
            guards = [guard for guard in guards if not self._is_about_links_only(guard)]
        body: list[ir.Statement] = [ir.Require(guard, guard.span) for guard in guards]
        if not self.can_fail:
            body.append(ir.Within(false, _NONE, fault.span))
        return replace(fault, body=tuple(body), ghost_updates=())

    def _is_about_links_only(self, guard: ir.Expr) -> bool:
        return (
            bool(reads := self.analysis.variables_read(guard)) and reads <= self.cut and self.analysis.is_total(guard)
        )
