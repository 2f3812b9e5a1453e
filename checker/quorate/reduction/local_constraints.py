"""Tests a constraint on each node only for the node that takes the step, so that its fields stay out of the centre.

All constraints are true before a step: the initial states satisfy them, and each action that can change one tests it.
They read no ghosts. Take a conjunct `forall n in Node: P(n)`. Let the action write the variables of `P` only at its own
node, and let `P(n)` read those that it writes only at `n`. Then `P` stays true and defined for all other nodes. A
conjunct without any such variable stays true, too. So the result has the same states, steps, undefined operations and
bounds.

The second problem of `cut_steps` gets weaker guards from it: a node can go on after another one has left a constraint.
"""

from dataclasses import replace

from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.ranges import in_range_conditions
from quorate.language.ir import build
from quorate.language.passes.constraints import constraint_statements
from quorate.language.traverse import assigned_variables, substitute
from quorate.native.compiler.local_properties import condition_for_node
from quorate.reduction import locality
from quorate.reduction.over_approximation import with_actions
from quorate.search.problem import Problem
from quorate.support.frozen import frozen


def with_local_constraints(problem: Problem) -> Problem:
    """The problem with these tests, or the same problem if no more variables would be local."""
    spec, decl = problem.interpreter.spec, problem.interpreter.instance.decl
    if not decl.constraints or locality.ALLOWED.obstacle(spec, decl, *problem.goals):
        return problem
    analysis = Analysis(spec)
    actions = tuple(
        _Step(analysis, action, frozenset(assigned_variables(spec, action))).localise_constraints()
        for action in spec.actions
    )
    gains = locality.locality(replace(spec, actions=actions)).local > locality.locality(spec).local
    return with_actions(problem, actions) if gains else problem


@frozen
class _Step:
    """An action with the variables that it `writes`."""

    analysis: Analysis
    action: ir.ActionDecl
    writes: frozenset[str]

    def localise_constraints(self) -> ir.ActionDecl:
        tests = {
            test: replace(test, condition=self._local_test(test.condition))
            for test in constraint_statements(self.action)
        }
        body = (tests.get(each, each) if isinstance(each, ir.Within) else each for each in self.action.body)
        return replace(self.action, body=tuple(body))

    def _local_test(self, formula: ir.Expr) -> ir.Expr:
        """A consequence of the formula. It has the same value after the step, if the formula was true before it."""
        if not self._written_reads(formula):
            return build.boolean(True, formula.span)
        match formula:
            case ir.And(items):
                return replace(formula, items=tuple(map(self._local_test, items)))
            case ir.Binary("=>", left, right) if not self._written_reads(left):
                return replace(formula, right=self._local_test(right))
            case ir.Call(_, arguments) if all(isinstance(each, ir.Local | ir.Const) for each in arguments):
                return self._local_test(self.analysis.unfold_call(formula))
            case ir.Quantified("forall", (first, *_)) if first.domain is None or not self._written_reads(first.domain):
                inner = condition_for_node(formula, first)
                if (own := self._only_element(first, inner)) is None:
                    return build.quantified("forall", (first,), self._local_test(inner))
                test, premises = substitute(inner, {first.uid: own}), self._membership(own, first)
                return build.compare(build.all_of(premises), "=>", test) if premises else test
            case _:
                return formula

    def _membership(self, value: ir.Expr, binder: ir.Binder) -> tuple[ir.Expr, ...]:
        """The conditions that the binder has this value. A parameter with a domain can be outside of its own type."""
        if binder.domain is not None:
            return (build.compare(value, "in", binder.domain),)
        return in_range_conditions(value, binder.type, self.analysis.spec)

    def _written_reads(self, expr: ir.Expr) -> frozenset[str]:
        return self.analysis.variables_read(expr) & self.writes

    def _only_element(self, binder: ir.Binder, formula: ir.Expr) -> ir.Expr | None:
        """The parameter that is the only value of the binder for which the step can change the formula."""
        changed, tests = self._written_reads(formula), constraint_statements(self.action)
        step = replace(
            self.action, body=tuple(each for each in self.action.body if each not in tests), ghost_updates=()
        )
        reader = replace(step, parameters=(binder,), body=(ir.Require(formula, formula.span),))
        match (
            [*locality.key_positions(self.analysis, step, changed)],
            [*locality.key_positions(self.analysis, reader, changed)],
        ):
            case [int(at)], [0] if step.parameters[at].type == binder.type:
                return build.use(step.parameters[at])
            case _:
                return None
