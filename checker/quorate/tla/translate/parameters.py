"""The constants of a model: which of them stay parameters of the spec, and which the translation fixes."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from functools import partial, reduce
from typing import Any

from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.constants import Constants
from quorate.tla.resolve.expressions import Definition, Level, Op
from quorate.tla.resolve.limits import names_outsider
from quorate.tla.resolve.model import Model
from quorate.tla.translate import functions, logic, sets
from quorate.tla.translate.terms import TRUE, Constant, Form, Local, Name, Term, number, truth
from quorate.tla.translate.types import BOOL, INT, Interval, SetOf, Sort, Type, Types
from quorate.tla.values import Function, ModelValue, Value


class Parameters:
    """A set of model values becomes a sort. A number, a Boolean or a value made of sorts becomes a constant.

    With `symmetric`, only these sets become sorts. `fixed` has all other settings, and the parameters on whose values
    the spec depends in other ways. `inhabited` has the ranges that must not be empty. The settings that are
    `identifiers` become sorts too, but their elements do not become constants.
    """

    def __init__(
        self,
        model: Model,
        ty: Types,
        symmetric: frozenset[Value] | None,
        for_proof: bool,
        identifiers: Collection[Definition] = (),
    ) -> None:
        self._ty, self._model, self.values, self.for_proof = ty, model, Constants(model.order), for_proof
        self.identifiers = identifiers
        self.fixed: dict[Definition, None] = {}
        self.inhabited: dict[Interval, None] = {}
        self._terms: dict[Definition, Term | None] = {}
        self._elements: dict[Value, Term] = {}
        self._settings = {each: self._value(each) for each in model.settings}
        self._sort_named = dict(self._sorts(symmetric))
        self._of_model_values = [*self._sort_named.values()]
        self._sort_named |= {
            each: Constant(each.name, self._settings[each] or frozenset(), each.span) for each in identifiers
        }
        self.sorts = {each.word: each for each in self._sort_named.values()}
        ty.sorts = {name: elements(sort) for name, sort in self.sorts.items()}
        self._sort_of = {item: sort.word for sort in self._of_model_values for item in elements(sort)}
        self.fix(each for each in self._settings if not self._parameter(each))

    @property
    def numbers(self) -> list[int]:
        return [each for each in self._settings.values() if type(each) is int]

    @property
    def lone_values(self) -> list[str]:
        """The constants such as `Nil = Nil` outside of all sorts."""
        values = (x for each, x in self._settings.items() if x == ModelValue(each.name) and x not in self._sort_of)
        return [each.name for each in values if isinstance(each, ModelValue)]

    def _value(self, definition: Definition) -> Value | None:
        return None if definition.parameters else self.values.value(Closure(definition.body, {}))

    def _sorts(self, symmetric: frozenset[Value] | None) -> Iterable[tuple[Definition, Constant]]:
        candidates = {
            definition: value
            for definition, value in self._settings.items()
            if isinstance(value, frozenset) and value and all(isinstance(each, ModelValue) for each in value)
            if symmetric is None or value in symmetric
        }
        taken, words = set[Value](), set[str]()
        for definition, value in sorted(candidates.items(), key=lambda pair: -len(pair[1])):
            parts = {each for each in candidates.values() if each < value}
            is_partitioned = sum(map(len, parts)) == len(value) == len(frozenset[Value]().union(*parts))
            if taken.isdisjoint(value) and not is_partitioned and definition.name not in words:
                taken, words = taken | value, words | {definition.name}
                yield definition, Constant(definition.name, value, definition.span)

    def term(self, definition: Definition) -> Term | None:
        """The parameter that a definition is, if any. Other settings in that definition are then fixed."""
        if definition not in self._terms:
            self._terms[definition] = self._parameter(definition)
        if (found := self._terms[definition]) and not (self.for_proof and self._is_free(definition, found)):
            self.fix(each for each in self._settings if each in definition.facts.settings - {definition})
            if found.form is Form.WHOLE and definition not in self._sort_named:
                self.fix([*self._of(found.data), *definition.facts.settings])
        return found

    def _is_free(self, definition: Definition, parameter: Term) -> bool:
        """Whether it is a constant that takes any value in a proof, so that the words of its setting do not matter."""
        return definition.setting and (parameter.form is Form.CONSTANT or definition in self._sort_named)

    def _parameter(self, definition: Definition) -> Term | None:
        if definition.parameters or definition.local or definition.facts.level > Level.CONSTANT:
            return None
        if sort := self._sort_named.get(definition):
            return _whole(sort)
        others = [self._settings[each] for each in definition.facts.settings - {definition}]
        if not all(isinstance(each, ModelValue) for each in others):
            return None  # it is a formula of other parameters
        if not definition.setting and not any(each in self._sort_of for each in others):
            return None
        value = self._value(definition)
        if sort := next((each for each in self._of_model_values if each.value == value), None):
            return _whole(sort)
        type_ = BOOL if isinstance(value, bool) else INT if isinstance(value, int) else self._of_sorts(value)
        if value is None or not type_ or not definition.setting:
            return None
        if type_ == BOOL and definition in self._model.replaced_definitions:
            return None  # it can be a formula or an action that the configuration switches off
        term = Term(Form.CONSTANT, type_, data=Constant(definition.name, value, definition.span))
        return self._elements.setdefault(value, term) if value == ModelValue(definition.name) else term

    def _of(self, sort: Constant) -> list[Definition]:
        return [each for each, own in self._sort_named.items() if own is sort]

    def _of_sorts(self, value: Any) -> Type:
        """The type of an element of a sort, or of nested sets of such elements."""
        if not isinstance(value, frozenset):
            return (Sort(self._sort_of[value]),) if value in self._sort_of else ()
        types = {self._of_sorts(each) for each in value if each != frozenset()}
        is_regular = len(types) == 1 and all(types) and len({isinstance(each, frozenset) for each in value}) == 1
        return (SetOf(types.pop()),) if is_regular else ()

    def fix(self, settings: Iterable[Definition]) -> None:
        self.fixed.update(dict.fromkeys(settings))

    def unfolded(self, closure: Closure) -> Closure:
        """The expression behind all calls, except those of parameters."""
        return closure.unfolded({each for each in closure.settings if self.term(each)})

    def behind(self, closure: Closure) -> Closure | None:
        """Like `Closure.behind`. A parameter is then fixed, since its value takes its place."""
        self.fix(each for each in self._settings if each is closure.expr.data)
        return closure.behind()

    def evaluated(self, closure: Closure) -> Value | None:
        """The value of a constant expression. To use it fixes the constants that it depends on."""
        if (value := self.values.value(closure)) is not None:
            self.fix(closure.settings)
        return value

    def fixed_formulas(self) -> list[Term]:
        """The formulas that a proof assumes and lists, for each fixed setting and each replaced definition."""
        formulas: dict[Definition, Term | None] = {}
        while new := [each for each in self._settings if each in self.fixed and each not in formulas]:
            formulas |= {each: self._as_configured(each) for each in new}  # this can fix the size of a sort
        order = [CONFIGURED_ORDER] if self.values.has_used_order else []
        named = {setting for setting, formula in formulas.items() if formula and formula.form is Form.NAMED}
        outsiders = [x for x in self._model.replaced_definitions if self.for_proof and names_outsider(self._model, x)]
        named.update(outsiders if len(outsiders) == 1 else ())  # two of them may be equal
        replaced = (stated(f"{x.name}_is_replaced") for x in self._model.replaced_definitions if x not in named)
        return [*filter(None, map(formulas.get, self._settings)), *replaced, *order]

    def used(self) -> dict[Constant, Type]:
        """The constants that were translated. Their types can decide a test, and so leave no term that names them."""
        terms = filter(None, map(self._terms.get, self._settings))  # `_terms` is filled from sets, in a varying order
        return {each.data: each.type for each in terms if each.form is Form.CONSTANT}

    def _as_configured(self, setting: Definition) -> Term | None:
        value, parameter = self._settings[setting], self.term(setting)
        if value == ModelValue(setting.name):
            return stated(f"{setting.name}_is_as_configured") if value in self._sort_of else None
        if parameter and parameter.form is Form.WHOLE and parameter.data.word == setting.name:
            return logic.equality(self._ty, sets.size(parameter), number(len(parameter.data.value)))
        if parameter and parameter.form is Form.CONSTANT and value is not None:
            return logic.equality(self._ty, parameter, self.literal(value))
        return stated(f"{setting.name}_is_{setting.body.data.name if setting.body.op is Op.CALL else 'as_configured'}")

    def literal(self, value: Value) -> Term:
        ty, ordered = self._ty, self._model.order.sorted
        match value:
            case int():
                return truth(value) if isinstance(value, bool) else number(value)
            case ModelValue(name) if value in self._sort_of:
                self.fix(each for each, own in self._settings.items() if each.name == name and own == value)
                element = Term(Form.CONSTANT, (Sort(self._sort_of[value]),), data=Constant(name, value, None))
                return self._elements.setdefault(value, element)
            case str() | ModelValue():
                return logic.atom(ty, value)
            case tuple():
                return functions.tuple_of([*map(self.literal, value)])
            case Function() if all(isinstance(key, str) for key in value):
                fields = tuple(ordered(value))
                return functions.record(ty, fields, [self.literal(value[name]) for name in fields])
            case Function():
                keys = self.literal(frozenset(value))
                return functions.function(ty, key := sets.each_of("key", keys), keys, self._table(key, value))
        wholes = [each for each in self._of_model_values if elements(each) <= value]
        self.fix(each for sort in wholes for each in self._of(sort))
        others = [*map(self.literal, ordered(value.difference(*map(elements, wholes))))]
        parts = [*map(_whole, wholes), sets.enumeration(ty, others) if others else sets.NO_ELEMENTS]
        return reduce(partial(sets.union, ty), parts)

    def _table(self, key: Local, table: dict[Value, Value]) -> Term:
        """The value for a key, by halves of the table, so that its depth stays small."""
        keys = self._model.order.sorted(table)
        if len({*map(self._model.order.text, table.values())}) == 1:  # in Python, 0 equals False
            return self.literal(table[keys[0]])
        halves = [{each: table[each] for each in half} for half in (keys[: len(keys) // 2], keys[len(keys) // 2 :])]
        in_first = sets.contains(self._ty, self.literal(frozenset(halves[0])), key.term)
        return logic.conditional(self._ty, in_first, *(self._table(key, half) for half in halves))


def elements(sort: Constant) -> frozenset[Value]:
    assert isinstance(sort.value, frozenset)
    return sort.value


def stated(word: str) -> Term:
    """A true formula with this name."""
    return Term(Form.NAMED, BOOL, (TRUE,), Name(word, None, local=False))


CONFIGURED_ORDER = stated("elements_are_ordered_as_configured")


def _whole(sort: Constant) -> Term:
    return Term(Form.WHOLE, (SetOf((Sort(sort.word),)),), data=sort)
