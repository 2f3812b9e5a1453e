"""Decides whether the assumptions of a module imply the type that a free constant has got from its configured value.

A narrower type would leave out allowed values, or limit other constants: `W \\in [Voter -> Nat]` and a function on all
nodes make each node a voter. So a constant is free only if one of the forms here states its type. Further assumptions
only exclude values, so they need not be read.

Sets of numbers need no such statement, as `N = 3` needs none, unless an assumption has other values beside them.
"""

from collections.abc import Iterator
from typing import NamedTuple

from quorate.tla.resolve.expressions import Binder, Definition, Expr, Op, walk_reachable
from quorate.tla.resolve.tables import find_argument_sets
from quorate.tla.translate.translation import Translation
from quorate.tla.translate.typed.terms import Form
from quorate.tla.translate.typed.types import BOOL, INT, Map, Seq, SetOf, Sort, Type
from quorate.tla.values.forms import Function, entries

_SETS_OF_STRUCTURES = (Op.PRODUCT, Op.RECORDS, Op.SEQUENCES, Op.FUNCTIONS)


def find_unstated_settings(translation: Translation) -> Iterator[Definition]:
    """Yield the free settings whose types the assumptions are not known to imply."""
    parameters = translation.parameters
    used = {constant.word for constant in parameters.used_constants()}
    for setting in translation.model.free_settings:
        if setting.name in used and not _TypeReader(translation).is_stated(setting):
            yield setting


class _Subject(NamedTuple):
    """A bound name or a constant, or an operator with its first `arguments`."""

    name: Binder | Definition
    arguments: tuple[Binder, ...] = ()

    def matches(self, expr: Expr) -> bool:
        arguments = tuple(x.data if x.op is Op.BOUND else None for x in expr.args)
        return expr.op in (Op.BOUND, Op.CALL) and expr.data is self.name and arguments == self.arguments


class _TypeReader:
    """Reads the assumptions. The types of the `pending` constants cannot be a reason for each other."""

    def __init__(self, translation: Translation, pending: frozenset[Definition] = frozenset()) -> None:
        self._translation, self._pending = translation, pending
        self._model, self._parameters = translation.model, translation.parameters

    def is_stated(self, setting: Definition) -> bool:
        if setting in self._pending or (parameter := self._parameters.find_parameter(setting)) is None:
            return False
        reader = _TypeReader(self._translation, self._pending | {setting})
        subject = _Subject(self._model.free_settings.get(setting, setting))
        if any(reader.implies_type(x.body, subject, parameter.type) for x in self._model.assumptions):
            return True
        return _is_set_of_numbers(parameter.type) and self._meets_only_numbers(setting)

    def implies_type(self, formula: Expr, subject: _Subject, type_: Type, outer: tuple[Expr, ...] = ()) -> bool:
        """Whether a formula implies that the subject has a type. It is within quantifiers over the `outer` sets."""
        formula = self._unfold(formula)
        match formula.op, formula.args, type_[0]:
            case Op.AND, conjuncts, _:
                return any(self.implies_type(x, subject, type_, outer) for x in conjuncts)
            case Op.IN, (item, among), _ if subject.matches(item):
                return self._has_only(among, type_)
            case Op.SUBSET_EQ, (items, among), SetOf(item_type) if subject.matches(items):
                return self._has_only(among, item_type)
            case Op.FORALL, (among, body), member if not formula.binds[0].items:
                name, inner = formula.binds[0], (*outer, among)
                if isinstance(member, SetOf) and subject.matches(among):
                    return self.implies_type(body, _Subject(name), member.item, inner)
                if isinstance(member, Map | Seq) and self._are_arguments(among, subject, member):
                    call = subject._replace(arguments=(*subject.arguments, name))
                    return self.implies_type(body, call, _entry_type(member), inner)
                is_inhabited = among.op is Op.CALL and not among.args and any(x.data is among.data for x in outer)
                return is_inhabited and self.implies_type(body, subject, type_, inner)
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
                return all(x.op is Op.LITERAL and _is_literal_of(type_, x.data) for x in among.args)
            case Op.DIFFERENCE | Op.INTERSECTION | Op.FILTER, _:
                return self._has_only(among.args[0], type_)
            case (Op.SUBSETS, SetOf(item)) | (Op.SEQUENCES, Seq(item)):
                return self._has_only(among.args[0], item)
            case Op.FUNCTIONS, Map() | Seq() as function:
                return self._are_keys(among.args[0], function) and self._has_only(among.args[1], _entry_type(function))
            case Op.CALL, _ if among.data in self._model.settings:
                parameter = self._parameters.find_parameter(among.data)
                is_typed = parameter is not None and parameter.type == (SetOf(type_),)
                return is_typed and (self._is_sort(among) or self.is_stated(among.data))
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
        if not (isinstance(subject.name, Definition) and self._are_keys(among, table)):
            return False
        described = next(filter(None, (find_argument_sets(subject.name, x) for x in self._model.assumptions)), [])
        return self._is_sort(self._unfold(among)) or among in described[len(subject.arguments) :][:1]

    def _is_sort(self, expr: Expr) -> bool:
        is_setting = expr.op is Op.CALL and expr.data in self._model.settings
        parameter = self._parameters.find_parameter(expr.data) if is_setting else None
        return parameter is not None and parameter.form is Form.WHOLE and parameter.data.word == expr.data.name

    def _unfold(self, expr: Expr) -> Expr:
        """Return the formula behind names without parameters. A setting has its formula only if it is fixed."""
        while expr.op is Op.CALL and isinstance(named := expr.data, Definition) and not expr.args:
            if named.is_recursive or (named.setting and self._parameters.find_parameter(named)):
                break
            expr = named.body
        return expr

    def _meets_only_numbers(self, setting: Definition) -> bool:
        """Whether all literals in the assumptions that name a setting are made of numbers and Booleans."""
        bodies = (assumption.body for assumption in (*self._model.assumptions, *self._model.other_assumptions))
        conjuncts = (x for body in bodies for x in (body.args if body.op is Op.AND else [body]))
        parts = [*walk_reachable([x for x in conjuncts if setting in x.facts.settings])]
        united = (self._unfold(y) for x in parts if isinstance(x, Expr) and x.op is Op.UNION for y in x.args)
        if any(x.op in _SETS_OF_STRUCTURES or (x.op is Op.LITERAL and not self._has_only(x, INT)) for x in united):
            return False
        values = (x for x in parts if isinstance(x, Expr) and x.op in (Op.LITERAL, Op.STRINGS))
        return all(_has_only_numbers(x.data) for x in values)


def _entry_type(function: Map | Seq) -> Type:
    return function.item if isinstance(function, Seq) else function.value


def _is_literal_of(type_: Type, value: object) -> bool:
    return (type_, type(value)) in ((INT, int), (BOOL, bool))


def _is_set_of_numbers(type_: Type) -> bool:
    return isinstance(member := type_[0], SetOf) and (member.item == INT or _is_set_of_numbers(member.item))


def _has_only_numbers(value: object) -> bool:
    if isinstance(value, tuple | Function):
        return all(map(_has_only_numbers, (*entries(value), *entries(value).values())))
    return all(map(_has_only_numbers, value)) if isinstance(value, frozenset) else isinstance(value, int)
