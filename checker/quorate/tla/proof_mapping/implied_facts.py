"""The allowed forms from which a proof concludes that the assumptions of a module imply a fact about its constants.

The facts are the type of a constant, that a set is not empty, and that two groups of values have none in common. A form
that is missing here only adds words to a verdict, or keeps a constant as configured. A wrong form hides allowed values:
`W \\in [Voter -> Nat]` does not imply that `W` is a function on all nodes, even if each configured node is a voter.
"""

from collections.abc import Callable, Container, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from typing import NamedTuple

from quorate.tla.errors import Refusal
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.constants import ConstantEvaluator
from quorate.tla.resolve.expressions import Binder, Definition, Expr, Op
from quorate.tla.resolve.limits import read_fresh_value_facts
from quorate.tla.resolve.tables import find_argument_sets
from quorate.tla.translate.translation import Translation
from quorate.tla.translate.typed.terms import Form
from quorate.tla.translate.typed.types import BOOL, INT, Boolean, Integer, Map, Seq, SetOf, Sort, Type
from quorate.tla.values.forms import Atom, ModelValue

type Group = Sort | Integer | Boolean | Atom
"""Some values: all of a sort, all numbers, both Booleans, or one string or model value."""

_NUMERIC_OPERATORS = Op.ARITHMETIC, Op.NEGATIVE
_PARTS_OF_FIRST_SET = Op.DIFFERENCE, Op.FILTER


class _Subject(NamedTuple):
    """A bound name or a constant, or an operator with its first `arguments`."""

    name: Binder | Definition
    arguments: tuple[Binder, ...] = ()

    def matches(self, expr: Expr) -> bool:
        arguments = tuple(x.data if x.op is Op.BOUND else None for x in expr.args)
        return expr.op in (Op.BOUND, Op.CALL) and expr.data is self.name and arguments == self.arguments


class ImpliedFacts:
    """Answers what all assumptions imply together: each `ASSUME` and `AXIOM`, also those of instances.

    The constants in `typed` are taken to have their types, because the verdict says so. The `ignored` conjuncts
    of assumptions imply nothing.
    """

    def __init__(self, translation: Translation, ignored: Container[Expr] = ()) -> None:
        self.typed: set[Definition] = set()
        self._model, self._parameters = translation.model, translation.parameters
        self._formulas = [x for x in self._read_formulas() if x not in ignored]
        self._sets_of_names: dict[Binder, Expr] = {}
        self._pending: set[tuple[str, object]] = set()

    def _read_formulas(self) -> Iterator[Expr]:
        """Yield the conjuncts about constants that each configuration must satisfy.

        No check tests an axiom or the assumption of an instance. If this configuration breaks it, others may do so too.
        """
        model, values = self._model, ConstantEvaluator(self._model.order)
        with suppress(Refusal):
            yield from read_fresh_value_facts(model)
        for assumption in (*model.assumptions, *model.other_assumptions):
            with suppress(Refusal):
                if assumption in model.conditional_assumptions or assumption.facts.free or assumption.facts.level:
                    continue
                if assumption in model.assumptions or values.value(Closure(assumption.body, {})) is not False:
                    yield from assumption.body.conjuncts

    def _follows(self, question: tuple[str, object], test: Callable[[Expr], bool]) -> bool:
        """Whether the assumptions imply a formula that passes a test. No answer is a reason for itself."""
        if question in self._pending:
            return False
        self._pending.add(question)
        outer, self._sets_of_names = self._sets_of_names, {}  # two calls of a definition share its bound names
        answer = any(self._implies(formula, test) for formula in self._formulas)
        self._sets_of_names = outer
        self._pending.remove(question)
        return answer

    def _implies(self, formula: Expr, test: Callable[[Expr], bool]) -> bool:
        if (formula := self._unfold(formula)).op in (Op.EXISTS, Op.FORALL):
            self._sets_of_names[formula.binds[0]] = formula.args[0]
        if test(formula):
            return True
        match formula.op, formula.args:
            case Op.AND, parts:
                return any(self._implies(x, test) for x in parts)
            case Op.OR, parts:
                return all(self._implies(x, test) for x in parts)
            case Op.IF, (_, *branches):
                return all(self._implies(x, test) for x in branches)
            case Op.EXISTS | Op.FORALL, (among, body):
                return self._implies(body, test) and (formula.op is Op.EXISTS or self._is_inhabited(among))
        return False

    # --- types --------------------------------------------------------------------------------------

    def has_stated_type(self, setting: Definition) -> bool:
        """Whether each allowed value of a constant has the type that the translation has given it."""
        if (parameter := self._parameters.find_parameter(setting)) is None:
            return False
        subject = _Subject(self._model.free_settings.get(setting, setting))
        return self._follows(("type", setting), lambda x: self._states_type(x, subject, parameter.type))

    def _states_type(self, formula: Expr, subject: _Subject, type_: Type) -> bool:
        def implies(body: Expr, inner: _Subject, inner_type: Type) -> bool:
            return self._implies(body, lambda x: self._states_type(x, inner, inner_type))

        operands = [*map(self._unfold, formula.args)]
        match formula.op, operands, type_[0]:
            case _, _, Boolean() if subject.matches(operands[0] if formula.op is Op.NOT else formula):
                return True
            case Op.IN, (item, among), _ if subject.matches(item):
                return self._has_only(among, type_)
            case Op.COMPARE, _, Integer():
                return any(self._is_operand(subject, x) for x in operands)
            case Op.EQUAL, (left, right), _ if subject.matches(left) or subject.matches(right):
                return self._has_type(right if subject.matches(left) else left, type_)
            case Op.EQUAL | Op.IN, _, Integer():
                return any(self._is_operand(subject, x) for x in operands if x.op in _NUMERIC_OPERATORS)
            case Op.SUBSET_EQ, (items, among), SetOf(item_type) if self._has_part(items, subject.matches):
                return self._has_only(among, item_type)
            case Op.FORALL, (among, body), SetOf(item_type) if self._has_part(among, subject.matches):
                name = formula.binds[0]
                is_shown = subject.matches(among) and implies(body, subject, type_)  # the empty set has each type
                return is_shown or (not name.items and implies(body, _Subject(name), item_type))
            case Op.FORALL, (among, body), Map() | Seq() as table if self._are_arguments(among, subject, table):
                call = subject._replace(arguments=(*subject.arguments, formula.binds[0]))
                return not formula.binds[0].items and implies(body, call, _entry_type(table))
            case Op.FORALL, (among, body), _ if any(self._is_same_set(among, x) for x in self._outer_sets(subject)):
                return implies(body, subject, type_)
        return False

    def _outer_sets(self, subject: _Subject) -> Iterator[Expr]:
        """Yield the sets from which the subject has its bound names. They are not empty wherever it is used."""
        names = (name for name in (subject.name, *subject.arguments) if isinstance(name, Binder))
        return (self._sets_of_names[name] for name in names if name in self._sets_of_names)

    def _is_operand(self, subject: _Subject, number: Expr) -> bool:
        """Whether the subject is this number, or an operand of its arithmetic."""
        inner = (self._unfold(x) for x in number.args if number.op in _NUMERIC_OPERATORS)
        return subject.matches(number) or any(self._is_operand(subject, x) for x in inner)

    def _has_type(self, value: Expr, type_: Type) -> bool:
        value = self._unfold(value)
        match value.op, type_[0]:
            case Op.LITERAL, _ if not isinstance(value.data, frozenset):
                return _is_literal_of(type_, value.data)
            case Op.ARITHMETIC | Op.NEGATIVE | Op.CARDINALITY | Op.LENGTH, _:
                return type_ == INT
            case Op.COMPARE | Op.EQUAL | Op.IN | Op.SUBSET_EQ | Op.NOT, _:
                return type_ == BOOL
            case Op.BOUND, _ if value.data in self._sets_of_names:
                return self._has_only(self._sets_of_names[value.data], type_)
            case Op.CALL, _ if value.data in self._model.settings:
                parameter = self._parameters.find_parameter(value.data)
                is_typed = parameter is not None and parameter.type == type_
                return is_typed and (
                    self._is_sort(value) or value.data in self.typed or self.has_stated_type(value.data)
                )
            case _, SetOf(item):
                return self._has_only(value, item)
        return False

    def _has_only(self, among: Expr, type_: Type) -> bool:
        """Whether each element of a set has a type."""
        among = self._unfold(among)
        match among.op, type_[0]:
            case Op.NAT | Op.INT | Op.RANGE, _:
                return type_ == INT
            case Op.LITERAL, _ if isinstance(among.data, frozenset):
                return all(_is_literal_of(type_, value) for value in among.data)
            case Op.SET, _:
                return all(self._has_type(x, type_) for x in among.args)
            case op, _ if op in _PARTS_OF_FIRST_SET:
                return self._has_only(among.args[0], type_)
            case Op.INTERSECTION, _:
                return any(self._has_only(x, type_) for x in among.args)
            case Op.UNION, _:
                return all(self._has_only(x, type_) for x in among.args)
            case Op.IMAGE, _:
                self._sets_of_names.update(zip(among.binds, among.args, strict=False))
                return self._has_type(among.args[-1], type_)
            case (Op.SUBSETS, SetOf(item)) | (Op.SEQUENCES, Seq(item)):
                return self._has_only(among.args[0], item)
            case Op.FUNCTIONS, Map() | Seq() as function:
                return self._are_keys(among.args[0], function) and self._has_only(among.args[1], _entry_type(function))
            case op, _ if among.data in (self._sets_of_names if op is Op.BOUND else self._model.settings):
                return op in (Op.BOUND, Op.CALL) and self._has_type(among, (SetOf(type_),))
        return False

    def _are_keys(self, keys: Expr, function: Map | Seq) -> bool:
        """Whether the functions of a type can have these keys, whatever the other constants are."""
        keys = self._unfold(keys)
        if isinstance(function, Seq):
            return keys.op is Op.RANGE and keys.args[0].op is Op.LITERAL and keys.args[0].data == 1
        if function.domain is None:
            return self._has_only(keys, function.key)
        return isinstance(function.key[0], Sort) and self._is_sort(keys) and self._has_only(keys, function.key)

    def _are_arguments(self, among: Expr, subject: _Subject, table: Map | Seq) -> bool:
        """Whether a set has all keys of an operator's table for its next argument."""
        if not (isinstance(subject.name, Definition) and subject.name.parameters and self._are_keys(among, table)):
            return False
        described = next(filter(None, (find_argument_sets(subject.name, x) for x in self._model.assumptions)), [])
        return self._is_sort(among) or among in map(self._unfold, described[len(subject.arguments) :][:1])

    # --- sets that are not empty --------------------------------------------------------------------

    def has_element(self, setting: Definition) -> bool:
        """Whether no allowed value of a constant set is empty."""
        parameter = self._parameters.find_parameter(setting)
        is_sort = parameter is not None and parameter.form is Form.WHOLE and parameter.data.word == setting.name

        def is_part(items: Expr) -> bool:
            items = self._unfold(items)
            return items.data is setting or (is_sort and self._has_only(items, (Sort(setting.name),)))

        return self._follows(("element", setting), lambda x: any(map(is_part, self._find_inhabited_sets(x))))

    def _is_inhabited(self, among: Expr) -> bool:
        among = self._unfold(among)
        if among.op is Op.CALL and among.data in self._model.settings:
            return self.has_element(among.data)
        return among.op in (Op.NAT, Op.INT, Op.SUBSETS) or (among.op is Op.SET and bool(among.args))

    def _find_inhabited_sets(self, formula: Expr) -> Iterator[Expr]:
        """Yield sets that have an element if a formula is true."""
        match formula.op, [*map(self._unfold, formula.args)]:
            case Op.IN, (_, among) if among.op is Op.FUNCTIONS:
                yield from [among.args[1]] * self._is_inhabited(among.args[0])
            case (Op.IN, (_, among)) | (Op.EXISTS, (among, _)):
                yield among
            case Op.SUBSET_EQ, (items, among) if items.op is Op.SET and items.args:
                yield among
            case Op.NOT, (negated,) if negated.op is Op.EQUAL:
                yield from self._find_sets_equal_to_empty(negated)
            case Op.COMPARE | Op.EQUAL, (left, right):
                sign = formula.data or "="
                for size, least in [(left, right)] * ("<" not in sign) + [(right, left)] * (">" not in sign):
                    if self._is_at_least(least, 1 if "=" in sign else 0):
                        yield from self._find_counted_set(size)

    def _find_counted_set(self, number: Expr) -> Iterator[Expr]:
        """Yield S if a number is `Cardinality(S)` or a multiple of that."""
        if number.op is Op.CARDINALITY:
            yield number.args[0]
        for factor in number.args if (number.op, number.data) == (Op.ARITHMETIC, "*") else ():
            yield from self._find_counted_set(self._unfold(factor))

    def _is_at_least(self, number: Expr, least: int) -> bool:
        """Whether a number is at least 0, or at least 1."""
        number = self._unfold(number)
        match number.op, number.data:
            case Op.LITERAL, int(value):
                return value >= least
            case Op.CARDINALITY | Op.LENGTH, _:
                return not least
            case Op.ARITHMETIC, "*":
                return all(self._is_at_least(x, least) for x in number.args)
            case Op.ARITHMETIC, "+":
                is_natural = all(self._is_at_least(x, 0) for x in number.args)
                return is_natural and any(self._is_at_least(x, least) for x in number.args)
            case Op.CALL, setting if setting in self._model.settings:
                return self._follows((f">= {least}", setting), lambda x: self._states_least(x, setting, least))
        return False

    def _states_least(self, formula: Expr, setting: Definition, least: int) -> bool:
        match formula.op, [*map(self._unfold, formula.args)]:
            case Op.IN, (item, among) if item.data is setting:
                if among.op is Op.DIFFERENCE and self._unfold(among.args[0]).op is Op.NAT:
                    return not least or any((x.op, x.data) == (Op.LITERAL, 0) for x in self._items(among.args[1]))
                if among.op is Op.RANGE:
                    return self._is_at_least(among.args[0], least)
                return among.op is Op.NAT and not least
            case Op.COMPARE, sides:
                high, low = sides if ">" in formula.data else sides[::-1]
                return high.data is setting and self._is_at_least(low, least if "=" in formula.data else 0)
        return False

    # --- values that differ -------------------------------------------------------------------------

    def are_disjoint(self, first: Group, second: Group) -> bool:
        """Whether no value is in both groups."""
        pairs = (first, second), (second, first)
        return self._follows(("disjoint", pairs), lambda x: any(self._separates(x, *pair, {}) for pair in pairs))

    def _separates(self, formula: Expr, first: Group, second: Group, bound: Mapping[Binder, Expr]) -> bool:
        """Whether a formula says so, for all values of the names that are `bound` to some sets."""

        def is_each(item: Expr, group: Group) -> bool:
            item = self._unfold(item)
            if item.op is Op.BOUND:
                return item.data in bound and self._covers(bound[item.data], group)
            return self._atom_of(item) == group

        match formula.op, [*map(self._unfold, formula.args)]:
            case Op.NOT, (negated,) if negated.op is Op.IN and not negated.args[1].facts.free:
                return is_each(negated.args[0], first) and self._covers(negated.args[1], second)
            case Op.NOT, (negated,) if negated.op is Op.EQUAL and len(bound) == len(negated.facts.free):
                return is_each(negated.args[0], first) and is_each(negated.args[1], second)
            case Op.FORALL, (among, body) if any(self._covers(among, group) for group in (first, second)):
                inner = {**bound, formula.binds[0]: among}
                is_plain = len(bound) < 2 and not formula.binds[0].items and formula.binds[0] in body.facts.free
                return is_plain and self._implies(
                    body, lambda x: x.facts.free == {*inner} and self._separates(x, first, second, inner)
                )
            case Op.SUBSET_EQ, (items, among) if among.op is Op.DIFFERENCE and not bound:
                return self._covers(items, first) and self._covers(among.args[1], second)
            case Op.EQUAL, (size, count) if size.op is Op.CARDINALITY and count.op is Op.LITERAL:
                atoms = [*map(self._atom_of, self._items(size.args[0]))]
                return len(atoms) == count.data and first in atoms and second in atoms
            case Op.EQUAL, _ if not bound:
                sides = (x.args for x in self._find_sets_equal_to_empty(formula) if x.op is Op.INTERSECTION)
                return any(self._covers(left, first) and self._covers(right, second) for left, right in sides)
        return False

    def _covers(self, among: Expr, group: Group) -> bool:
        """Whether a set has all values of a group."""

        def is_whole(part: Expr) -> bool:
            match group:
                case Sort(name):
                    return self._is_sort(part) and part.data.name == name
                case Integer():
                    return part.op is Op.INT
                case Boolean():
                    return part.op is Op.LITERAL and part.data == {False, True} and self._has_only(part, BOOL)
            is_listed = part.op is Op.LITERAL and isinstance(part.data, frozenset) and group in part.data
            is_string = part.op is Op.STRINGS and isinstance(group, str)
            return is_listed or is_string or group in map(self._atom_of, self._items(part))

        return self._has_part(among, is_whole)

    def _atom_of(self, expr: Expr) -> Atom | None:
        """Return the string or the model value for which an expression stands in each instance, or None."""
        expr = self._unfold(expr)
        if expr.op is Op.CALL and expr.data in self._model.settings:
            return own if expr.data.body.data == (own := ModelValue(expr.data.name)) else None
        return expr.data if expr.op is Op.LITERAL and isinstance(expr.data, str | ModelValue) else None

    # --- the shapes of expressions ------------------------------------------------------------------

    def _find_sets_equal_to_empty(self, equation: Expr) -> Iterator[Expr]:
        sides = [*map(self._unfold, equation.args)]
        return (x for x, other in zip(sides, sides[::-1], strict=True) if other.op is Op.SET and not other.args)

    def _items(self, among: Expr) -> tuple[Expr, ...]:
        """Return the items of an enumeration. Another set has none."""
        return among.args if (among := self._unfold(among)).op is Op.SET else ()

    def _has_part(self, among: Expr, test: Callable[[Expr], bool]) -> bool:
        """Whether a set passes a test, or is a union with a set that does."""
        among = self._unfold(among)
        return test(among) or (among.op is Op.UNION and any(self._has_part(x, test) for x in among.args))

    def _is_same_set(self, first: Expr, second: Expr) -> bool:
        first, second = self._unfold(first), self._unfold(second)
        return first.op is Op.CALL and not first.args and first.data is second.data

    def _is_sort(self, expr: Expr) -> bool:
        is_setting = expr.op is Op.CALL and expr.data in self._model.settings
        parameter = self._parameters.find_parameter(expr.data) if is_setting else None
        return parameter is not None and parameter.form is Form.WHOLE and parameter.data.word == expr.data.name

    def _unfold(self, expr: Expr) -> Expr:
        """Return the formula behind calls. A setting has its formula only if it is fixed."""
        while expr.op is Op.CALL and isinstance(named := expr.data, Definition):
            is_free = named in self._model.free_settings.values() or (
                named.setting and self._parameters.find_parameter(named)
            )
            if named.is_recursive or is_free or named.facts.free:
                break
            expr = _substitute(named.body, dict(zip(named.parameters, expr.args, strict=True)))
        return expr


def _substitute(expr: Expr, arguments: Mapping[Binder, Expr]) -> Expr:
    """Return an expression with arguments in place of parameters. One that is an operator stays unknown."""
    if expr.facts.free.isdisjoint(arguments):
        return expr
    if expr.op is Op.BOUND:
        return arguments[expr.data]
    return replace(expr, args=tuple(_substitute(x, arguments) for x in expr.args), cached_facts=None)


def _entry_type(function: Map | Seq) -> Type:
    return function.item if isinstance(function, Seq) else function.value


def _is_literal_of(type_: Type, value: object) -> bool:
    return (type_, type(value)) in ((INT, int), (BOOL, bool))
