"""The steps of an abstract spec as formulas about two states.

A choice that the state after the step determines is computed from this state. So an action can choose among all maps or
sets: no engine enumerates them, and the solver does not have to guess one.
"""

from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import assert_never

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.expressions import Analysis, has_range
from quorate.language.analyses.failures import definedness_test
from quorate.language.analyses.order_bounds import Last, OrderBounds, has_elements_after
from quorate.language.analyses.ranges import has_value_formula, in_range_conditions
from quorate.language.control_paths import Bound, Check, Choose, Define, Guard, Path, control_paths_of
from quorate.language.ir import build
from quorate.language.traverse import free_uids, rewrite_bottom_up, substitute
from quorate.source import Span

type _Line = ir.Let | ir.Pick | ir.Require

type _Solution = tuple[int, ir.Expr, tuple[ir.Expr, ...]]
"""The uid of a choice, the only value that it can have, and the conditions under which there is one."""


def primed_name(variable: str) -> str:
    """The name under which the formulas of `abstract_steps` read a variable after the step."""
    return f"{variable}'"


def abstract_steps(abstract: Analysis, refusal: Callable[[str, Span], Exception]) -> Iterator[ir.AbstractStep]:
    """The paths of all actions that can change the state, still in the terms of the abstract spec.

    Raises the `refusal` for an expression if no formula says whether it goes past the end of an order.
    """
    for action in abstract.spec.actions:
        for path in control_paths_of(abstract.spec, action):
            if path.updates:
                yield _StepRelationBuilder(abstract, path, refusal).build_step()


def enumerated_step(analysis: Analysis, path: Path, refusal: Callable[[str, Span], Exception]) -> ir.AbstractStep:
    """A path in which each choice is a `Pick`, so that only the effects read the state after the step."""
    return _EnumeratingRelationBuilder(analysis, path, refusal).build_step()


def step_formula(step: ir.AbstractStep) -> ir.Expr:
    """The condition that the step leads from one state to the other. It first tests the variables that stay."""
    stay = [effect for effect in step.effects if isinstance(effect, ir.Binary) and isinstance(effect.right, ir.Old)]
    rest = [effect for effect in step.effects if effect not in stay] or [build.boolean(True, step.span)]
    for line in reversed(step.body):
        match line:
            case ir.Require(condition):
                rest = [condition, *rest]
            case ir.Let(binder, value):
                rest = [substitute(each, {binder.uid: value}) for each in rest]
            case ir.Pick(binder):
                rest = [build.quantified("exists", (binder,), build.all_of(rest))]
            case _:
                assert_never(line)
    return build.all_of([*stay, *rest])


class _StepRelationBuilder:
    """Turns one path into choices, conditions and effects."""

    def __init__(self, abstract: Analysis, path: Path, refusal: Callable[[str, Span], Exception]) -> None:
        self.abstract, self.path = abstract, path
        self.orders = OrderBounds(abstract, refusal)
        self.named: dict[int, ir.Expr] = {}
        self.picked: dict[int, ir.Binder] = {}
        self.body: list[_Line] = []
        self.ranges: list[ir.Expr] = []
        for item in path.items:
            if isinstance(item, Define):
                self.named[item.binder.uid] = substitute(item.value, self.named)
        self.updates = {u.variable: replace(u, value=substitute(u.value, self.named)) for u in path.updates}

    def build_step(self) -> ir.AbstractStep:
        for binder in self.path.parameters:
            self._add_choice(binder)
        for item in self.path.items:
            match item:
                case Guard(condition) | Bound(condition):
                    self._require(self._inline_and_require_bounds(condition))
                case Define(_, value):
                    self._inline_and_require_defined(value)
                case Check(variable, value):
                    self._require_assignable(variable, value)
                case Choose(binder, where):
                    self._add_choice(binder)
                    if where is not None:
                        self._require(self._inline_and_require_bounds(where))
                case _:
                    assert_never(item)
        effects = tuple(map(self._effect_formula, self.abstract.spec.variables))
        return ir.AbstractStep(self.path.action, self.path.span, tuple(self.body), effects, tuple(self.ranges))

    def _effect_formula(self, variable: ir.VariableDecl) -> ir.Expr:
        update, after = self.updates.get(variable.name), _primed_read(variable)
        if update is None:
            return build.compare(after, "==", replace(after, name=variable.name))
        return replace(build.compare(after, "==", self._inline_and_require_bounds(update.value)), span=update.span)

    def _require(self, *conditions: ir.Expr) -> None:
        lines = (ir.Require(condition, condition.span) for condition in conditions)
        self.body += [line for line in lines if line not in self.body]

    def _inline_and_require_bounds(self, expr: ir.Expr) -> ir.Expr:
        """The expression without the names of `let`. The step is disabled if it goes past the end of an order."""
        expr = substitute(expr, self.named)
        self._require(
            *(rewrite_bottom_up(condition, self._eliminate_last_element) for condition in self.orders.conditions(expr))
        )
        return expr

    def _inline_and_require_defined(self, expr: ir.Expr) -> ir.Expr:
        """Like `_inline_and_require_bounds`, and the formula evaluates what can be undefined, even if nothing uses the
        value.
        """
        expr = self._inline_and_require_bounds(expr)
        self._require(*filter(None, [definedness_test(self.abstract, expr)]))
        return expr

    def _require_assignable(self, name: str, value: ir.Expr) -> None:
        """Require that a value is defined and in range. The last one of a variable is the image, which is tested."""
        if name in self.updates and self.updates[name].value == substitute(value, self.named):
            self._inline_and_require_bounds(value)
            return
        variable = next(each for each in self.abstract.spec.variables if each.name == name)
        self._require_range(self._inline_and_require_defined(value), variable.type)

    def _require_range(self, value: ir.Expr, type_: t.Type) -> None:
        conditions = in_range_conditions(value, type_, self.abstract.spec)
        self.ranges += [each for each in conditions if ir.Require(each, each.span) not in self.body]
        self._require(*conditions)

    def _eliminate_last_element(self, expr: ir.Expr) -> ir.Expr:
        """An equivalent of a comparison with the last element of an order, which has no name in a spec."""
        match expr:
            case ir.Binary("<", element, Last()):
                return has_elements_after(element, 1)
            case ir.Binary("<=", ir.Const(count) as end, Last()):
                return has_elements_after(replace(end, value=0), int(count))
            case ir.Binary(right=Last()):
                raise self.orders.refusal(f"`{expr.span.text}`, which can reach the end of an order,", expr.span)
            case _:
                return expr

    # --- choices

    def _add_choice(self, binder: ir.Binder) -> None:
        domain = None if binder.domain is None else self._inline_and_require_bounds(binder.domain)
        bare, chosen = replace(binder, domain=None), build.use(binder)
        member = () if domain is None else (_membership_formula(chosen, domain),)
        if (solution := next((s for s in self._determined_choices() if s[0] == binder.uid), None)) is not None:
            self._require(*solution[2])
            self.body.append(ir.Let(bare, solution[1], binder.span))
            if member:
                self._require(*member)
            else:
                self._require_range(chosen, binder.type)
        elif isinstance(binder.type, t.Sort | t.Order | t.Enum):  # a report can then name the domain as the obstacle
            self.body.append(ir.Pick(bare, None, binder.span))
            self._require(*member)
        else:
            self.body.append(ir.Pick(replace(binder, domain=domain), None, binder.span))
        self.picked[binder.uid] = replace(binder, domain=domain)

    def _determined_choices(self) -> Iterator[_Solution]:
        for variable in self.abstract.spec.variables:
            if variable.name in self.updates:
                yield from self._solve_for_choices(_primed_read(variable), self.updates[variable.name].value, ())

    def _solve_for_choices(self, known: ir.Expr, value: ir.Expr, given: tuple[ir.Expr, ...]) -> Iterator[_Solution]:
        """The choices that `known == value` determines. `known` is defined if the `given` conditions are true."""

        def field(name: str, part: ir.Expr) -> Iterator[_Solution]:
            return self._solve_for_choices(
                ir.FieldOf(known, name, type=t.erase_ranges(part.type), span=known.span), part, given
            )

        match value:
            case ir.Local(uid=uid):
                yield uid, known, given
            case ir.Lift(operand=inside):
                unwrapped = ir.Unwrap(known, type=t.erase_ranges(inside.type), span=known.span)
                yield from self._solve_for_choices(
                    unwrapped, inside, (*given, replace(has_value_formula(known), span=value.span))
                )
            case ir.Construct(type=t.Record(), fields=parts):
                for name, part in zip(self.abstract.field_names(value.type), parts, strict=True):
                    yield from field(name, part)
            case ir.WithField(field=name, value=part):
                yield from field(name, part)
            case ir.WithAt(type=t.Map(keys, _), key=key, value=part) if self._is_valid_key(key, keys):
                yield from self._solve_for_choices(build.at(known, key), part, given)
            case _:
                pass

    def _is_valid_key(self, key: ir.Expr, keys: t.Type) -> bool:
        """Whether the expression is one of the keys after the choices so far, even if a later guard is false."""
        if not free_uids(key) <= self.picked.keys() or not self.abstract.is_total(key):
            return False
        binder = self.picked[key.uid] if isinstance(key, ir.Local) else None
        return not has_range(keys, self.abstract.spec) or (
            binder is not None and binder.type == keys and binder.domain is None
        )


class _EnumeratingRelationBuilder(_StepRelationBuilder):
    def _determined_choices(self) -> Iterator[_Solution]:
        return iter(())


def _membership_formula(chosen: ir.Expr, domain: ir.Expr) -> ir.Expr:
    """The membership of a choice in its domain, with the text `x in D` if the domain is written there."""
    first, last = chosen.span, domain.span
    is_written = first.source is last.source and first.line == last.line and first.column < last.column
    return replace(build.compare(chosen, "in", domain), span=first.to(last) if is_written else last)


def _primed_read(variable: ir.VariableDecl) -> ir.Read:
    return ir.Read(primed_name(variable.name), type=t.erase_ranges(variable.type), span=variable.span)
