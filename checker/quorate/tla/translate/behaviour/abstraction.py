"""An over-approximation of the steps and initial states for a proof, without the terms that are `unsupported`.

In a step, a `pick` before the statement gives such a term its value: any that fits for a `CHOOSE`, any positive number
for the size of a set that is not empty, and otherwise any of its type. If the term depends on a bound name, the whole
expression that binds the name gets any value of its type. No `pick` is empty, and each can take the value that the
module computes. So each step of the module remains, whatever negation or quantifier is around the term. A set
`[S -> T]` becomes a filter on a type, and loses nothing. The type ends at the same bound as `Nat`, so this is not done
if the module has a cut quantifier (see `numbers`): a function could grow with its bound name.

An operation on an arbitrary value gets a default, or no proof could show that it is defined. So the errors of such a
formula are not covered.

In `Init`, a condition with such a term is left out, and a variable with such a value starts with any. Properties and
assumptions are never abstracted.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.tla.translate.behaviour.cases import Case
from quorate.tla.translate.behaviour.initial import InitialStates, type_condition
from quorate.tla.translate.behaviour.unsupported import UnsupportedTerms, name_in_routine
from quorate.tla.translate.expressions.formulas import COMPUTED_STRING
from quorate.tla.translate.operations import functions, sets
from quorate.tla.translate.operations.defaults import (
    all_values,
    fitting_values,
    some_value,
    with_default,
    with_same_set,
)
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.statements import Statement, Verb
from quorate.tla.translate.typed.substitution import Substitution
from quorate.tla.translate.typed.terms import TRUE, UNDEFINED, Form, Local, Routine, Term, is_same_term, number
from quorate.tla.translate.typed.types import (
    INT,
    Enum,
    SetOf,
    Type,
    Types,
)

type _Path = tuple[Term, ...]
"""Conditions that are true whenever the module evaluates a term."""


@frozen
class AbstractedPlace:
    """A construct in the formula at a `span`, in an `action` or else in `Init`.

    If it `fits`, it has any value that fits, and else any at all. The proof shows that it has one if it `is_checked`.
    """

    name: str
    span: Span | None
    action: str = ""
    fits: bool = False
    is_checked: bool = False

    @property
    def text(self) -> str:
        return f"{self.name} at {self.span.place}" if self.span else self.name


class _PickedValue(NamedTuple):
    """The `value` of a `term` wherever the `path` is true."""

    term: Term
    path: _Path
    value: Term


class _NeedsAnyValue(Exception):
    """A term cannot be abstracted by its parts."""


class Abstraction:
    """Abstracts the parts of one translation. It collects the `places`, and the `types` of which it picks any value."""

    def __init__(self, ty: Types, *, has_cut_quantifier: bool) -> None:
        self._may_filter_types = not has_cut_quantifier
        self._ty, self._unsupported = ty, UnsupportedTerms(ty)
        self.places: list[AbstractedPlace] = []
        self.types: list[Type] = []
        self._picks: list[Statement] = []
        self._picked: list[_PickedValue] = []
        self._unknown: set[Local] = set()
        self._span: Span | None = None
        self._action = ""
        self._routine: Routine | None = None

    def abstract_start(self, start: InitialStates) -> InitialStates:
        """Return initial states that include these."""
        values, conditions = dict[str, Term](), list[tuple[Term, Span | None]]()
        for name, value in start.values.items():
            if not self._unsupported.names_in(value) or not self._has_exact_values(value.type):
                values[name] = value
                continue
            self._span = start.spans[name]
            variable = Term(Form.VARIABLE, self._ty.variable_type(name), data=name)
            condition = logic.conjunction([self._may_start_with(variable, value), type_condition(self._ty, variable)])
            conditions += ((part, self._span) for part in logic.conjuncts(condition))
        for condition, self._span in start.conditions:
            if self._unsupported.names_in(condition):
                self._note_places(condition)
            else:
                conditions.append((condition, self._span))
        signed = start.signed | (start.values.keys() - values.keys())
        return replace(start, values=values, conditions=conditions, signed=signed)

    def _may_start_with(self, variable: Term, value: Term) -> Term:
        """Return a condition that is true if the variable has this value."""
        choice = value.without_names
        if choice.form is not Form.CHOOSE or any(map(self._unsupported.names_in, choice.args)):
            self._note_places(value)
            return TRUE
        self.places.append(AbstractedPlace(self._unsupported.name_of(choice), self._span, fits=True))
        has_value, fitting = fitting_values(choice)
        return logic.implication(has_value, sets.contains(self._ty, fitting, variable))

    def abstract_action(self, case: Case, statements: Sequence[Statement]) -> tuple[Case, list[Statement]]:
        """Return an action that has all steps of this one. The statements must not be scheduled yet."""
        count = [*(self._is_supported_choice(among) for _, among in case.parameters), False].index(False)
        picks = [Statement(Verb.PICK, case.span, (among,), name=name) for name, among in case.parameters[count:]]
        self._span, self._action = case.span, case.word
        return replace(case, parameters=case.parameters[:count]), self._abstract_block([*picks, *statements], [])

    def _abstract_block(self, statements: Sequence[Statement], outer: Sequence[_PickedValue]) -> list[Statement]:
        result, picked = list[Statement](), [*outer]
        for statement in statements:
            self._span, self._picks, self._picked = statement.span or self._span, [], picked
            abstract = self._abstract_choices if statement.verb is Verb.PICK else self._abstract_term
            terms = tuple(map(abstract, statement.terms))
            result += self._picks
            visible = [] if statement.verb is Verb.COMPOSE else picked  # the second step starts in another state
            blocks = tuple(self._abstract_block(block, visible) for block in statement.blocks)
            result.append(replace(statement, terms=terms, blocks=blocks))
        return result

    def _is_supported_choice(self, among: Term) -> bool:
        return functions.is_function_type(self._ty, among) or not self._unsupported.names_in(among)

    def _abstract_choices(self, among: Term) -> Term:
        """Return the set of a `pick`. In place of any set, it is that of all values, which a search can list."""
        if self._is_supported_choice(among):
            return among
        earlier = len(self._picked)
        choices = self._abstract_term(among)
        last = self._picks[-1] if self._picks else None
        if last and choices.without_names.data is last.name and last.terms[0].form is Form.ALL_VALUES:
            del self._picks[-1], self._picked[earlier:]
            return all_values(sets.item_type(among))
        return choices

    # --- terms --------------------------------------------------------------------------------------

    def _abstract_term(self, term: Term, path: _Path = (), bound: frozenset[Local] = frozenset()) -> Term:
        """Return a term without unsupported parts. Raises _NeedsAnyValue if one of these depends on a `bound` name."""
        if not self._unsupported.names_in(term):
            return term
        if not bound.isdisjoint(term.free):
            return self._abstract_parts(term, path, bound)
        for earlier in self._picked:
            is_implied = len(earlier.path) <= len(path) and all(map(is_same_term, earlier.path, path))
            if is_implied and is_same_term(earlier.term, term):
                return earlier.value
        logs: tuple[list[Any], ...] = self._picks, self._picked, self.places, self.types
        lengths = [*map(len, logs)]
        try:
            value = self._abstract_parts(term, path, frozenset())
        except _NeedsAnyValue:
            for log, length in zip(logs, lengths, strict=True):
                del log[length:]
            value, path = self._pick_any_value(term), ()
        self._picked.append(_PickedValue(term, path, value))
        return value

    def _abstract_parts(self, term: Term, path: _Path, bound: frozenset[Local]) -> Term:
        """Return the term with abstracted operands, or the pick for a `CHOOSE`. Raises _NeedsAnyValue."""
        is_unsupported = bool(self._unsupported.name_of(term))
        if is_unsupported and term.form is Form.CHOOSE and not bound:
            name = self._unsupported.name_of(term)
            self.places.append(AbstractedPlace(name, self._span, self._action, fits=True, is_checked=True))
            return self._pick_fitting_value(self._abstract_operands(term, path, bound), path)
        if is_unsupported and term.form is Form.SIZE and not bound:
            return self._pick_size(self._abstract_term(term.args[0], path), self._unsupported.name_of(term))
        if term.form is Form.ALL_FUNCTIONS and term.args[1].form is Form.CALL and self._may_filter_types:
            keys, values = (self._abstract_term(part, path, bound) for part in term.args[1].args)
            return self._filter_functions(sets.item_type(term), keys, values)
        if is_unsupported or term.form is Form.PRIMED:
            raise _NeedsAnyValue
        if term.form is Form.LET and self._needs_inlining(term.args[1]):
            return self._abstract_body(term.args[1], {term.binds[0]: term.args[0]}, path, bound)
        if term.form is Form.CALL and self._needs_inlining(term.data.body):
            outer, self._routine = self._routine, term.data
            try:
                arguments = dict(zip(term.data.parameters, term.args, strict=True))
                return self._abstract_body(term.data.body, arguments, path, bound)
            finally:
                self._routine = outer
        result = self._abstract_operands(term, path, bound)
        if self._unknown.isdisjoint(result.free):
            return result
        if result.form is Form.EXTREME and not bound:  # a proof does not know that an arbitrary set is finite
            return self._pick_fitting_value(sets.choose_any(result.binds[0], result.args[0], TRUE), path)
        return with_default(self._ty, result)

    def _needs_inlining(self, body: Term) -> bool:
        return bool(self._unsupported.names_in(body)) or (body.can_fail and not body.next)

    def _abstract_body(self, body: Term, values: dict[Local, Term], path: _Path, bound: frozenset[Local]) -> Term:
        if body.next:  # a prime could capture a value
            raise _NeedsAnyValue
        return logic.as_type(self._abstract_term(Substitution(values)(body), path, bound), body.type)

    def _abstract_operands(self, term: Term, path: _Path, bound: frozenset[Local]) -> Term:
        operands: list[Term] = []
        for operand in term.args:
            tests = (test for test in _conditions_of_next_operand(term.form, operands) if bound.isdisjoint(test.free))
            inner = bound.union(term.binds) if operands else bound
            is_type = self._unsupported.is_type_of_names(term, operand)
            operands.append(operand if is_type else self._abstract_term(operand, (*path, *tests), inner))
        return replace(term, args=tuple(operands))

    def _filter_functions(self, type_: Type, keys: Term, values: Term) -> Term:
        """Return `[keys -> values]` as the values of its type that have these keys and entries."""
        ty = self._ty

        def is_member(function: Term) -> Term:
            entries = sets.for_all(keys, lambda key: sets.contains(ty, values, functions.apply(ty, function, key)), "k")
            return logic.conjunction([logic.equality(ty, functions.domain_of(ty, function), keys), entries])

        self.types.append(type_)
        name = Local("f", type_)
        return Term(Form.IMAGE, (SetOf(type_),), (all_values(type_), is_member(name.term), name.term), binds=(name,))

    def _pick_fitting_value(self, choice: Term, path: _Path) -> Term:
        """Pick a value for a `CHOOSE`. If none fits, the step remains and is undefined, so that the proof fails."""
        has_value, fitting = fitting_values(choice)
        is_needed, other = logic.conjunction(path), UNDEFINED
        if is_unknown := not self._unknown.isdisjoint(fitting.free):
            other = some_value(self._ty, choice.type)
        elif is_needed is not TRUE:
            other = Term(Form.IF, choice.type, (is_needed, UNDEFINED, some_value(self._ty, choice.type)))
        others = Term(Form.SET, fitting.type, (other,))
        value = self._pick(Term(Form.IF, fitting.type, (logic.conjunction([is_needed, has_value]), fitting, others)))
        self._unknown.update(value.free if is_unknown else ())
        return value

    def _pick_size(self, among: Term, name: str) -> Term:
        self.places.append(AbstractedPlace(name, self._span, self._action, is_checked=True))
        others = self._pick(Term(Form.NUMBERS, (SetOf(INT),), data=False))
        is_empty = logic.equality(self._ty, among, sets.NO_ELEMENTS)
        return logic.conditional(self._ty, is_empty, number(0), logic.arithmetic("+", others, number(1)))

    def _pick_any_value(self, term: Term) -> Term:
        """Pick any value of a term's type. The term stays if the type cannot express all its values."""
        if not self._has_exact_values(term.type):
            return term
        self._note_places(term)
        self.types.append(term.type)
        self._unknown |= (value := self._pick(all_values(term.type))).free
        if not term.binds or self._unsupported.names_in(term.args[0]):
            return value
        return with_same_set(self._ty, term, value)

    def _pick(self, among: Term) -> Term:
        name = Local("any_value", sets.item_type(among))
        self._picks.append(Statement(Verb.PICK, self._span, (among,), name=name))
        return name.term

    def _has_exact_values(self, type_: Type) -> bool:
        """Whether the type has values, and none of them stands for several."""
        enums = (member for member in self._ty.all_members(type_) if isinstance(member, Enum))
        return bool(type_) and not any(COMPUTED_STRING in self._ty.atoms(enum) for enum in enums)

    def _note_places(self, term: Term) -> None:
        names = (name_in_routine(name, self._routine) for name in self._unsupported.names_in(term))
        self.places += (AbstractedPlace(name, self._span, self._action) for name in names)


def _conditions_of_next_operand(form: Form, earlier: Sequence[Term]) -> Sequence[Term]:
    """Return the conditions under which an operation evaluates the operand after these."""
    match form, earlier:
        case Form.AND | Form.IMPLIES, _:
            return earlier
        case Form.OR, _:
            return [*map(logic.negation, earlier)]
        case Form.IF, [test]:
            return [test]
        case Form.IF, [test, _]:
            return [logic.negation(test)]
    return ()
