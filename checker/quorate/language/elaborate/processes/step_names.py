"""Names that stand for several generated steps: a called procedure, `Node.elect`, and `Node.timeout`."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from quorate.language import ir
from quorate.language.elaborate.formulas.binders import binder_use
from quorate.language.elaborate.formulas.coercions import read_type
from quorate.language.ir import build
from quorate.language.traverse import Body, body_with_fresh_uids, free_uids, substitute, subterms, with_fresh_uids
from quorate.support.frozen import frozen


@frozen
class Member:
    """The `values` that a step with these `parameters` has for those of its name. They read the state before it."""

    parameters: tuple[ir.Binder, ...]
    values: tuple[ir.Expr, ...]

    @property
    def reads_state(self) -> bool:
        return any(isinstance(part, ir.Read) for value in self.values for part in subterms(value))


@dataclass
class StepFamily:
    """The steps with one name. `head` has this name and the parameters that a spec can use, and no body.

    `members` has the steps by their qualified names. The fairness of a process is also that of its `calls`.
    `failing` has the crashes and stops in which a step of this name ends. They also run its `ghost_updates`.
    With `is_aligned`, each step begins with the parameters of the head.
    """

    head: ir.ActionDecl
    is_aligned: bool
    members: dict[str, Member] = field(default_factory=dict)
    calls: dict[str, Member] = field(default_factory=dict)
    failing: dict[str, Member] = field(default_factory=dict)
    ghost_updates: Body = ()

    def _member(self, action: ir.ActionDecl) -> Member:
        return (self.members | self.calls | self.failing)[action.qualified]

    def _values(self, action: ir.ActionDecl, *, after_step: bool) -> Mapping[ir.Binder, ir.Expr]:
        member = self._member(action)
        own = {a.uid: binder_use(b, b.span) for a, b in zip(member.parameters, action.parameters, strict=True)}
        values = (substitute(value, own) for value in member.values)
        is_old = after_step and member.reads_state
        return dict(zip(self.head.parameters, map(build.old, values) if is_old else values, strict=True))

    def formula_for(self, action: ir.ActionDecl, formula: ir.Expr, *, after_step: bool = False) -> ir.Expr:
        """A formula about the parameters of the head as one about those of a step."""
        for binder, value in self._values(action, after_step=after_step).items():
            if not any(isinstance(part, ir.Read) for part in subterms(value)):
                formula = substitute(formula, {binder.uid: value})
            elif binder.uid in free_uids(formula):
                plain = replace(binder, type=read_type(binder.type))
                formula = ir.LetIn(plain, value, formula, type=formula.type, span=formula.span)
        return with_fresh_uids(formula)

    def fairness_for(self, action: ir.ActionDecl, fairness: ir.Fairness) -> ir.Fairness:
        where = fairness.where and self.formula_for(action, fairness.where)
        outcome = fairness.outcome and self.formula_for(action, fairness.outcome, after_step=True)
        return replace(fairness, where=where, outcome=outcome)

    def match_for(self, action: ir.ActionDecl, match: ir.StepMatch) -> ir.StepMatch:
        """A match of the head as one of a step. Tests of arguments that the state holds join the condition."""
        where = self.formula_for(action, match.where, after_step=True)
        condition = match.condition and self.formula_for(action, match.condition, after_step=True)
        if self._member(action).reads_state and free_uids(match.where):
            both = build.all_of([where, *filter(None, [condition])])
            return ir.StepMatch(action.qualified, build.boolean(True, where.span), both)
        return ir.StepMatch(action.qualified, where, condition)

    def ghost_updates_for(self, action: ir.ActionDecl, updates: Body) -> Body:
        values = self._values(action, after_step=True).items()
        return body_with_fresh_uids((*(ir.Let(binder, value, binder.span) for binder, value in values), *updates), {})
