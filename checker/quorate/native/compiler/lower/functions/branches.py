"""C functions that report branches as findings: they take the steps of a marked spec, and forget the new states."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from quorate.language import control_paths as cp
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.native.compiler import code_tree as c
from quorate.native.compiler.affected_properties import AffectedGoals
from quorate.native.compiler.lower.encoding import Encoding
from quorate.native.compiler.lower.escape import Escape
from quorate.native.compiler.lower.expressions import ExpressionLowering
from quorate.native.compiler.lower.functions.actions import FIRST_GOAL, ActionSteps
from quorate.native.compiler.lower.functions.reports import Reports
from quorate.native.compiler.lower.functions.statements import Execution
from quorate.native.compiler.lower.values import STATE_BEFORE, THE_WORKER
from quorate.search.problem import Problem
from quorate.support.frozen import frozen


def branch_findings(problem: Problem) -> range:
    """The number of the finding for each branch. They come after all others."""
    first = FIRST_GOAL + len(problem.goals)
    return range(first, first + (len(problem.marked.branches) if problem.marked else 0))


def branch_functions(encoding: Encoding, problem: Problem, touch: AffectedGoals) -> Iterator[c.Function]:
    """A function for each action with branches. It does nothing when all of them are found."""
    if (marked := problem.marked) is None:
        return
    silent = Escape((c.Leave(),), lambda bound: (c.Leave(),))
    encoding = replace(encoding, analysis=Analysis(marked.spec))
    flags = tuple(each.name for each in marked.spec.variables if each.name not in encoding.layout.field_by_name)
    for number, action in enumerate(marked.spec.actions):
        findings = tuple((flag, branch_findings(problem)[i]) for flag, i in marked.flags_of_action(action).items())
        if findings:
            lower = ExpressionLowering(encoding, silent, STATE_BEFORE)
            steps, paths = _MarkedSteps(
                lower, number, touch, Reports(), flags=flags, findings=findings
            ).split_into_paths(action)
            body = (_leave_unless_wanted(finding for _, finding in findings), *steps.code_for_paths(action, paths))
            yield c.Function(c.identifier("cover", number, action.qualified), "void", (THE_WORKER, STATE_BEFORE), body)


def _leave_unless_wanted(findings: Iterable[int]) -> c.IfStatement:
    return c.leave_unless(c.disjunction(*(c.operation("wanted", THE_WORKER, finding) for finding in findings)))


@frozen
class _MarkedSteps(ActionSteps):
    """Steps that report their branches. `findings` has the flags of the action, each with its finding."""

    findings: tuple[tuple[str, int], ...] = ()

    def report_executed_step(self, effects: cp.Path, end: Execution) -> c.Body:
        marks = ((c.Bits(end.marks, c.Constant(self.flags.index(flag)), 1), i) for flag, i in self.findings)
        return tuple(_report_branch(is_taken, finding, end.next) for is_taken, finding in marks)

    def lower_step(self, path: cp.Path) -> c.Body:
        findings, after = dict(self.findings), c.Name("n", c.STATE)
        flags = {
            findings[each.variable]: each.value
            for each in path.updates
            if each.variable in findings and not (isinstance(each.value, ir.Const) and not each.value.value)
        }
        if not flags:
            return ()
        real = replace(path, updates=tuple(each for each in path.updates if each.variable not in findings))
        reports = (_report_branch(self.lower.condition(value), finding, after) for finding, value in flags.items())
        return (_leave_unless_wanted(flags), *self.next_state(real, after)[0], *reports)


def _report_branch(is_taken: c.Term, finding: int, after: c.Name) -> c.IfStatement:
    return c.IfStatement(
        is_taken, (c.CallStatement(c.operation("found_step", THE_WORKER, finding, STATE_BEFORE, 0, after)),)
    )
