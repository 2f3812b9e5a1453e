"""An action that gives a variable a value and also leaves it `UNCHANGED`.

It is an error if a conjunction has both, in all of its branches, and the value certainly differs. An `UNCHANGED` that
excludes only some branches of another conjunct can be meant as a filter. A conflict that is reached only under a test
of constants can be meant as a switch.
"""

from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from typing import NamedTuple

from quorate.source import Diagnostic, Severity
from quorate.tla.errors import Refusal
from quorate.tla.mistakes.changes import ChangeTest, Guard, combine
from quorate.tla.mistakes.flow import Flow, TooComplex
from quorate.tla.mistakes.shapes import Shape
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Expr, Level, Op, walk_reachable
from quorate.tla.resolve.model import Behaviour

_MAX_CONJUNCTS = 50_000


class Use(NamedTuple):
    """A conjunct `formula` about the new value of a variable, within so many choices. `item` is the variable."""

    formula: Closure
    item: Closure
    depth: int


class Conflict(NamedTuple):
    variable: str
    assignment: Use
    unchanged: Use


@dataclass
class _Conjunction:
    """The conjuncts of one branch, after those of the branches around it. A choice is a list of branches."""

    depth: int = 0
    assignments: list[tuple[str, Use]] = field(default_factory=list)
    unchanged: dict[str, Use] = field(default_factory=dict)
    guards: list[tuple[Closure, bool]] = field(default_factory=list)
    domains: list[tuple[Closure, bool]] = field(default_factory=list)
    choices: list[list[_Branch]] = field(default_factory=list)


class _Branch(NamedTuple):
    """An action, or None for one that allows each step, with the condition of its `IF`."""

    action: Closure | None
    condition: tuple[Closure, bool] | None = None


def find_conflicts(behaviour: Behaviour) -> list[Diagnostic]:
    """Return a diagnostic for each `UNCHANGED` of the next-state relation that contradicts an assignment."""
    walk = _Walk()
    with suppress(TooComplex, Refusal, RecursionError):
        walk.visit(_Branch(behaviour.next), _Conjunction())
        if not all(walk.conflicts.values()):
            flow = Flow(walk.only_in_conflicts(), hides_settings=True)
            flow.follow(behaviour)
            walk = _Walk(flow.shape_of)
            walk.visit(_Branch(behaviour.next), _Conjunction())
    found: dict[object, Diagnostic] = {}
    for conflict, is_error in sorted(walk.conflicts.items(), key=lambda pair: not pair[1]):
        if span := conflict.unchanged.formula.expr.span:
            found.setdefault((span, conflict.variable), describe_conflict(conflict, is_error=is_error))
    return [*found.values()]


class _Walk:
    """Visits the branches of an action. `conflicts` says for each conflict whether it is an error."""

    def __init__(self, shape_of: Callable[[Closure], Shape] | None = None) -> None:
        self.conflicts: dict[Conflict, bool] = {}
        self._shape_of = shape_of
        self._effective: set[Expr] = set()
        self._others: list[Closure] = []
        self._conjuncts = 0
        self._switches = Switches()

    def only_in_conflicts(self) -> set[Expr]:
        """Return the assignments that change no variable, because an `UNCHANGED` is beside each of their uses."""
        parts = walk_reachable([part for other in self._others for part in _expressions(other)])
        assignments = {each.assignment.formula.expr for each in self.conflicts}
        return assignments.difference(self._effective, parts)

    def visit(self, branch: _Branch, outer: _Conjunction) -> list[Conflict] | None:
        """Return the conflicts that disable a branch, or None if it may be enabled."""
        if branch.action is None:
            return None
        if branch.action.op is Op.UNDEFINED or branch.action.expr.data is False:
            return []
        guards = [*outer.guards, *filter(None, [branch.condition])]
        here = _Conjunction(outer.depth + 1, [*outer.assignments], dict(outer.unchanged), guards, [*outer.domains])
        self._add_conjunct(branch.action, here)
        causes = [*self._find_certain_conflicts(here)] or None
        for choice in here.choices:
            results = [self.visit(each, here) for each in choice]
            if causes is None and None not in results:
                causes = [conflict for result in results for conflict in result or ()]
        if causes and any(self._switches.is_switch(test) for test, _ in here.guards):
            return None
        is_own = causes and all(min(each.assignment.depth, each.unchanged.depth) >= here.depth for each in causes)
        if causes and is_own:
            self.conflicts |= dict.fromkeys(causes, True)
        return causes

    def _find_certain_conflicts(self, here: _Conjunction) -> Iterator[Conflict]:
        """Record the conflicts that this branch adds, and yield those in which the variable certainly changes."""
        for variable, assignment in here.assignments:
            if (unchanged := here.unchanged.get(variable)) is None:
                self._effective.add(assignment.formula.expr)
            elif here.depth in (assignment.depth, unchanged.depth):
                conflict = Conflict(variable, assignment, unchanged)
                self.conflicts[conflict] = False
                guards = [x for guard in (*here.guards, *here.domains) for x in _split_guard(*guard)]
                test = ChangeTest(guards, self._shape_of)
                value = assignment.formula.parts[1]
                if assignment.formula.op is Op.EQUAL:
                    values = [value]
                else:
                    values = listed.parts if (listed := value.unfold()).op is Op.SET else []
                if values and all(test.differs(assignment.item, each) for each in values):
                    yield conflict

    def _add_conjunct(self, formula: Closure, here: _Conjunction) -> None:
        self._conjuncts += 1
        if self._conjuncts > _MAX_CONJUNCTS:
            raise TooComplex
        if formula.level < Level.ACTION and not formula.primes:
            here.guards.append((formula, True))
            return
        if inner := unfold_action(formula):
            self._add_conjunct(inner, here)
            return
        parts = formula.parts
        match formula.op:
            case Op.AND:
                for part in parts:
                    self._add_conjunct(part, here)
            case Op.EXISTS:
                body = self._switches.body_of(formula, object())
                element = Closure(Expr(Op.BOUND, (), None, formula.expr.binds[0]), body.env)
                here.domains.append((combine(Op.IN, element, parts[0]), True))
                self._add_conjunct(body, here)
            case Op.FORALL:
                here.choices.append([_Branch(self._switches.body_of(formula, object())), _Branch(None)])
            case Op.OR:
                here.choices.append([_Branch(arm) for arm in parts])
            case Op.IF:
                test, *arms = parts
                here.choices.append([_Branch(arm, (test, arm is arms[0])) for arm in arms])
            case Op.IMPLIES:
                here.choices.append([_Branch(parts[1], (parts[0], True)), _Branch(None)])
            case Op.BOX:
                here.choices.append([_Branch(parts[0]), _Branch(None)])
            case Op.ANGLE:
                self._add_conjunct(parts[0], here)
            case _:
                assigned, kept = read_use(formula, here.depth)
                here.assignments += assigned.items()
                here.unchanged |= kept
                self._others += [formula] * (not (assigned or kept))


class Switches:
    """Tells the tests of constants, with which a design can turn a branch off, from other tests."""

    def __init__(self) -> None:
        self._among_constants: set[object] = set()

    def body_of(self, quantifier: Closure, meaning: object) -> Closure:
        """Return the body of a quantifier with this meaning for its name, and record if its domain is constant."""
        if self._is_fixed(quantifier.parts[0]):
            self._among_constants.add(meaning)
        return Closure(quantifier.expr.args[1], {**quantifier.env, quantifier.expr.binds[0]: meaning})

    def is_switch(self, test: Closure) -> bool:
        """Return whether a test or one of its operands is like `Static` or `n \\in Frozen`, and not like `m # n`."""
        if self._is_fixed(test):
            return bool(test.settings) or (test.is_constant and test.op is not Op.LITERAL)
        if inner := unfold_action(test):
            return self.is_switch(inner)
        return test.op in (Op.NOT, Op.AND, Op.OR, Op.IMPLIES) and any(map(self.is_switch, test.parts))

    def _is_fixed(self, term: Closure) -> bool:
        meanings = (term.env.get(name) for name in term.expr.facts.free)
        return not term.expr.facts.level and all(
            each in self._among_constants or (isinstance(each, Closure) and self._is_fixed(each)) for each in meanings
        )


def unfold_action(formula: Closure) -> Closure | None:
    """Return what a call or an argument stands for, unless it is a recursion."""
    return None if formula.op is Op.CALL and formula.operator()[0].is_recursive else formula.unfold_once()


def read_use(formula: Closure, depth: int) -> tuple[dict[str, Use], dict[str, Use]]:
    """Return the variables to which a conjunct gives a value, and those that it leaves unchanged."""
    parts = formula.parts
    if formula.op is Op.UNCHANGED:
        return {}, {name: Use(formula, x, depth) for x in parts[0].tuple_items() if (name := x.variable_name())}
    is_assignment = formula.op in (Op.EQUAL, Op.IN) and (target := parts[0].unfold()).op is Op.PRIME
    if not (is_assignment and (variable := target.parts[0].variable_name())):
        return {}, {}
    uses = {variable: Use(formula, target.parts[0], depth)}
    return ({}, uses) if formula.op is Op.EQUAL and parts[1].variable_name() == variable else (uses, {})


def _expressions(closure: Closure) -> Iterator[Expr]:
    yield closure.expr
    for argument in closure.arguments():
        yield from _expressions(argument)


def _split_guard(formula: Closure, truth: bool) -> Iterator[Guard]:
    whole = formula.unfold()
    if whole.op is Op.NOT:
        yield from _split_guard(whole.parts[0], not truth)
    elif whole.op is (Op.AND if truth else Op.OR) and not whole.expr.facts.recursions:
        yield from (guard for part in whole.parts for guard in _split_guard(part, truth))
    else:
        yield Guard(whole, truth)


def describe_conflict(conflict: Conflict, *, is_error: bool) -> Diagnostic:
    name, unchanged = conflict.variable, conflict.unchanged.formula
    notes = ((f"`{name}` gets its value here", span),) if (span := conflict.assignment.formula.expr.span) else ()
    if unchanged.op is Op.EQUAL or unchanged.parts[0].variable_name():
        hint = "delete this conjunct"
    elif unchanged.parts[0].op is Op.TUPLE and any(x.variable_name() == name for x in unchanged.parts[0].parts):
        hint = f"take `{name}` out of this tuple"
    else:
        others = [x for item in unchanged.parts[0].tuple_items() if (x := item.variable_name()) not in (None, name)]
        hint = f"list the variables without `{name}`: `UNCHANGED <<{', '.join(map(str, others))}>>`"
    if is_error:
        message = f"this action is always disabled, because it changes `{name}` and also leaves it unchanged"
        return Diagnostic("Q1152", message, unchanged.expr.span, hint, notes)
    message = f"this disables each step in which the same action changes `{name}`"
    return Diagnostic("Q1153", message, unchanged.expr.span, f"if that is not meant, {hint}", notes, Severity.WARNING)
