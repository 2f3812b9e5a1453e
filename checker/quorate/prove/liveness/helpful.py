"""Helpful steps: fair steps that can be taken, and that make progress with every outcome.

The conditions are formulas over the state before the step, so they can also be stated about the state after another.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.order_bounds import passed_orders
from quorate.language.control_paths import Bound, Check, Choose, Define, Guard, Item, Path
from quorate.prove.liveness.footprints import Footprint, moved_labels, read_footprint
from quorate.prove.liveness.ranking import RankingSetFormulas
from quorate.prove.liveness.simplify import simplify_quantifiers
from quorate.prove.logic import terms as t
from quorate.prove.logic.definedness import has_value_condition, within_orders_condition
from quorate.prove.logic.environment import Environment
from quorate.prove.logic.evaluate import SymbolicEvaluator
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import SymbolicValue
from quorate.support.frozen import frozen

ProgressFormula = Callable[[Path, Environment, Environment], Term]
"""The formula stating that a step on a path makes progress, for the environments before and after it."""


@frozen
class FairAction:
    """A fair action, with its control paths. Ghost updates are left out: they do not influence whether it helps."""

    action: ir.ActionDecl
    fairness: ir.Fairness
    paths: tuple[Path, ...]

    @property
    def has_choices(self) -> bool:
        """Whether the step has several outcomes for the same parameters."""
        return any(isinstance(item, Choose) for path in self.paths for item in path.items)


@frozen
class HelpfulSteps:
    """Conditions for steps to be helpful.

    A step that ends at the bound of an order counts as enabled, and never as taken. In an instance, such a run is not
    checked either, since it does not end there with more elements. The `ending` orders really end.

    If the conditions are `strict`, such a step is not helpful. Both forms mean the same for the natural numbers, about
    which the proof is. So an obligation may assume the strict form and demand the other one. It must: otherwise, each
    step at the end would help each node, and would have to stay so.
    """

    e: SymbolicEvaluator
    progress: ProgressFormula
    ending: frozenset[ty.Order]
    strict: bool = False

    def footprint(self, step: FairAction) -> Footprint:
        """That on which it depends whether the step is enabled, and what it does. A guard reads the key of a move."""
        found = [b.domain for b in step.action.parameters] + [step.fairness.where]
        for path in step.paths:
            found += [update.value for update in path.updates if not moved_labels(path, update)]
            for item in path.items:
                match item:
                    case Guard(value) | Bound(value) | Define(_, value) | Check(_, value):
                        found.append(value)
                    case Choose(binder, where):
                        found += [binder.domain, where]
        return read_footprint(self.e.analysis, found)

    def helpful_formula(self, step: FairAction, env: Environment) -> Term:
        """The formula stating that the step is enabled for the parameters in `env`, and makes progress."""
        allowed = [RankingSetFormulas(self.e).in_domain_formula(binder, env) for binder in step.action.parameters]
        domains = (binder.domain for binder in step.action.parameters if binder.domain is not None)
        allowed += (
            within_orders_condition(domain, env, self.e) for domain in domains if self.may_pass_real_end(domain)
        )
        if step.fairness.where is not None:
            allowed += [has_value_condition(step.fairness.where, env, self.e), self.e.truth(step.fairness.where, env)]
        if not step.has_choices:  # the step follows exactly one path
            ways = [
                _OutcomeTranslator(self, every=False).translate_path(path, env, self.progress) for path in step.paths
            ]
            return simplify_quantifiers(t.and_(*allowed, t.or_(*ways)))
        possible = t.or_(
            *(_OutcomeTranslator(self, every=False).translate_path(path, env, _trivial_progress) for path in step.paths)
        )
        return simplify_quantifiers(t.and_(*allowed, possible, self.all_outcomes_progress_formula(step.paths, env)))

    def enabled_formula(self, step: FairAction, env: Environment) -> Term:
        """The formula stating that the step is enabled for the parameters in `env`."""
        return replace(self, progress=_trivial_progress).helpful_formula(step, env)

    def all_outcomes_progress_formula(self, ways: Sequence[Path], env: Environment) -> Term:
        """The formula stating that every outcome makes progress."""
        outcomes = [_OutcomeTranslator(self, every=True) for _ in ways]
        formula = t.and_(
            *(each.translate_path(path, env, self.progress) for each, path in zip(outcomes, ways, strict=True))
        )
        if len(ways) > 1 or outcomes[0].bounded:
            return formula
        results = [simplify_quantifiers(result) for result in outcomes[0].results]
        independent = all(result.free.isdisjoint(outcomes[0].chosen) for result in results)
        return t.and_(*results) if independent else formula  # the path can be taken, so its conditions can be left out

    def may_pass_real_end(self, expr: ir.Expr) -> bool:
        """Whether the expression can need an element after the last one of an order that ends."""
        return not self.ending.isdisjoint(passed_orders(self.e.analysis.spec, expr))


def _trivial_progress(path: Path, before: Environment, after: Environment) -> Term:
    return t.TRUE


@dataclass
class _OutcomeTranslator:
    """Translates a path to a formula about its outcomes: all of them if `every` is set, otherwise at least one.

    `chosen` has the names of the variables for choices, and `results` the formulas at the end of the path. `bounded`:
    whether the path can end at the bound of an order.
    """

    steps: HelpfulSteps
    every: bool
    chosen: set[t.Name] = field(default_factory=set)
    results: list[Term] = field(default_factory=list)
    bounded: bool = False

    @property
    def e(self) -> SymbolicEvaluator:
        return self.steps.e

    def translate_path(self, path: Path, env: Environment, progress: ProgressFormula) -> Term:
        return self.translate_items(path.items, env, lambda inner: self.translate_updates(path, inner, progress))

    def translate_items(self, items: Sequence[Item], env: Environment, end: Callable[[Environment], Term]) -> Term:
        """The formula for the rest of the path."""
        if not items:
            return end(env)
        first, *rest = items

        def onward(inner: Environment) -> Term:
            return self.translate_items(rest, inner, end)

        match first:
            case Guard(condition) | Bound(condition):
                return self.guard_with_order_ends(
                    condition, env, lambda: self.guard_with(self.e.truth(condition, env), onward(env))
                )
            case Check(_, value):
                return self.guard_with_order_ends(value, env, lambda: onward(env))
            case Define(binder, value):
                return self.guard_with_order_ends(
                    value, env, lambda: onward(env.bind(binder.uid, self.e.value(value, env)))
                )
            case Choose():
                return self.translate_choice(first, env, onward)

    def translate_choice(self, item: Choose, env: Environment, onward: Callable[[Environment], Term]) -> Term:
        binder, where = item.binder, item.where

        def one(inner: Environment) -> Term:
            if where is None:
                return onward(inner)
            return self.guard_with_order_ends(
                where, inner, lambda: self.guard_with(self.e.truth(where, inner), onward(inner))
            )

        def all_ways() -> Term:
            found = []
            for variables, member, inner in self.e.binder_shapes(binder, env):
                self.chosen |= {v.name for v in variables}
                body = self.guard_with(member, one(inner))
                found.append(t.forall(variables, body) if self.every else t.exists(variables, body))
            return t.and_(*found) if self.every else t.or_(*found)

        return all_ways() if binder.domain is None else self.guard_with_order_ends(binder.domain, env, all_ways)

    def guard_with(self, condition: Term, rest: Term) -> Term:
        return t.implies(condition, rest) if self.every else t.and_(condition, rest)

    def guard_with_order_ends(self, expr: ir.Expr, env: Environment, rest: Callable[[], Term]) -> Term:
        """The formula for the rest. A real end acts like a guard. Past another, it is true unless it is strict."""
        exists = within_orders_condition(expr, env, self.e)
        if exists.op == "true":
            return rest()
        self.bounded = True
        if self.steps.may_pass_real_end(expr):
            return self.guard_with(exists, rest())
        return t.and_(exists, rest()) if self.steps.strict else t.implies(exists, rest())

    def translate_updates(self, path: Path, env: Environment, progress: ProgressFormula) -> Term:
        """The formula for the updates, which take place in parallel."""
        written: dict[str, SymbolicValue] = {u.variable: self.e.value(u.value, env) for u in path.updates}

        def state(name: str) -> SymbolicValue:
            return written[name] if name in written else env.state(name)

        result = progress(path, env, replace(env, state=state))
        self.results.append(result)
        for update in reversed(path.updates):
            result = self._guard_update(update.value, env, result)
        return result

    def _guard_update(self, value: ir.Expr, env: Environment, rest: Term) -> Term:
        return self.guard_with_order_ends(value, env, lambda: rest)
