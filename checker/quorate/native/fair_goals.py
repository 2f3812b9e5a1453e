"""The formulas of liveness properties as goals of a compiled model: one for each choice of the names of a clause."""

import itertools
from collections.abc import Iterable, Iterator, Sequence
from random import Random

from quorate.interpret.closures import Env
from quorate.interpret.domains import Domains, Value
from quorate.interpret.interpreter import Interpreter
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.ir.build import compare, quantified, use
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.compiler.interchangeable_sorts import permuted_sorts
from quorate.native.compiler.lower.encoding import encoding_of
from quorate.native.compiler.lower.functions.actions import FIRST_GOAL
from quorate.native.fair_limits import MAX_GOALS
from quorate.native.kernels import FIRST_CAPACITY
from quorate.search.liveness.bound_names import bound_name_values
from quorate.search.problem import Goal
from quorate.source import Span
from quorate.support.frozen import frozen

SAMPLED_CHOICES, _LISTED_CHOICES = 32, 10_000
"""The most choices of a clause for a hunt, each of which is compiled, and the most of which it takes them."""


@frozen
class GoalChoice:
    """A clause for one choice of its names, with the bits of its goals. `premise` also includes the domains of the
    names, and `assumed` the assumptions of the property."""

    names: Env
    premise: int
    goal: int


class FairGoals:
    """The goals of the program: each formula for each choice of the names.

    A `sampled` program is for a hunt. It has no limit on the goals, but only some choices if there are many.
    """

    def __init__(self, interpreter: Interpreter, *, sampled: bool = False) -> None:
        self.interpreter, self.sampled = interpreter, sampled
        self.goals: list[Goal] = []
        encoding = encoding_of(interpreter.instance, FIRST_CAPACITY)
        # The elements of these sorts are interchangeable, so one choice stands for all that differ only by a renaming.
        self.alike = {sort.name for sort in permuted_sorts(encoding) if sort.rows is None}
        liveness = interpreter.spec.liveness
        self.assumed = {p.name: sum(self.add_goal(formula) for formula in p.assumed) for p in liveness}
        self.choices = {id(clause): [*self.add_clause_goals(clause)] for p in liveness for clause in p.clauses}

    def add_goal(self, formula: ir.Expr) -> int:
        """The bit of a new goal."""
        if len(self.goals) == MAX_GOALS and not self.sampled:
            raise UnsupportedError(f"the liveness properties have more than {MAX_GOALS} formulas and choices of names")
        self.goals.append(Goal(f"formula{len(self.goals)}", "reachable", (formula,), formula.span))
        return 1 << (FIRST_GOAL + len(self.goals) - 1)

    def add_clause_goals(self, clause: ir.LeadsTo) -> Iterator[GoalChoice]:
        domains = self.interpreter.instance.valuations[0].domains
        types, computed = (
            {b.uid: _require_literal_type(domains, b.type) for b in clause.binders},
            bound_name_values(self.interpreter, clause),
        )
        pools = (
            dict.fromkeys([*domains.values(types[b.uid], b.span), *computed.get(b.uid, ())]) for b in clause.binders
        )
        for values in self.select_choices(clause.binders, itertools.product(*pools)):
            names = {b.uid: value for b, value in zip(clause.binders, values, strict=True)}
            literals = [_literal(domains, b.type, names[b.uid], b.span) for b in clause.binders]
            true = ir.Const(type=ty.Bool(), span=clause.span, value=True)
            premise = self.add_goal(_formula_for_choice(clause.binders, literals, clause.premise or true))
            yield GoalChoice(names, premise, self.add_goal(_formula_for_choice(clause.binders, literals, clause.goal)))

    def select_choices(
        self, binders: Sequence[ir.Binder], choices: Iterable[Sequence[Value]]
    ) -> Iterable[Sequence[Value]]:
        """The choices that get goals. A hunt may reach a situation only with other names, so it also takes these."""
        if not self.sampled:
            return (values for values in choices if self.is_canonical_choice(binders, values))
        listed = list(itertools.islice(choices, _LISTED_CHOICES))
        Random(0).shuffle(listed)
        return sorted(listed, key=lambda values: not self.is_canonical_choice(binders, values))[:SAMPLED_CHOICES]

    def is_canonical_choice(self, binders: Sequence[ir.Binder], values: Sequence[int]) -> bool:
        """Whether interchangeable elements occur in order: each new one is the least that did not occur before."""
        seen: dict[str, int] = {}
        for binder, value in zip(binders, values, strict=True):
            if isinstance(binder.type, ty.Sort) and binder.type.name in self.alike:
                new = seen.get(binder.type.name, 0)
                if value > new:
                    return False
                seen[binder.type.name] = max(new, value + 1)
        return True


def _require_literal_type(domains: Domains, type_: ty.Type) -> ty.Type:
    """The type itself, if its values can be written as constants. Symmetry would rename elements inside of a value."""
    plain = ty.Order | ty.Enum | ty.Bool | ty.Range | ty.Record | ty.Option
    if isinstance(type_, ty.Sort) or all(isinstance(part, plain) for part in ty.types_in(type_, domains.spec)):
        return type_
    raise UnsupportedError(f"a clause binds a name of type `{ty.show(type_)}`")


def _literal(domains: Domains, type_: ty.Type, value: Value, span: Span) -> ir.Expr:
    match type_:
        case ty.Option() if value is None:
            return ir.NoneValue(type=type_, span=span)
        case ty.Option(item):
            return ir.Lift(_literal(domains, item, value, span), type=type_, span=span)
        case ty.Record():
            fields = zip(domains.fields(type_), value, strict=True)
            return ir.Construct(
                tuple(_literal(domains, of, each, span) for (_, of), each in fields), type=type_, span=span
            )
        case ty.Sort() | ty.Order() | ty.Enum() | ty.Bool() | ty.Range():
            return ir.Const(value, type=type_, span=span)
        case _:
            raise UnsupportedError(f"a clause binds a name with a part of type `{ty.show(type_)}`")


def _formula_for_choice(binders: Sequence[ir.Binder], values: Sequence[ir.Expr], formula: ir.Expr) -> ir.Expr:
    """The formula for one choice of the names, and false if the choice is outside of their domains."""
    if not binders:
        return formula
    equal = [compare(use(b), "==", value) for b, value in zip(binders, values, strict=True)]
    return quantified("exists", binders, ir.And((*equal, formula), type=ty.Bool(), span=formula.span))
