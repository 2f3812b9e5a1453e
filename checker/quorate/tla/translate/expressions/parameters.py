"""The constants of a model: which of them stay parameters of the spec, and which the translation fixes."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import partial, reduce
from itertools import combinations
from typing import Any

from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.constants import ConstantEvaluator
from quorate.tla.resolve.expressions import Definition, Expr, Level, Op, walk_reachable
from quorate.tla.resolve.limits import find_bounds_of_settings, is_fresh_value_setting
from quorate.tla.resolve.model import Model
from quorate.tla.translate.operations import functions, sets
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.terms import TRUE, Constant, Form, Local, Name, Term, boolean, number
from quorate.tla.translate.typed.types import (
    BOOL,
    INT,
    Elements,
    Enum,
    Integer,
    Interval,
    Map,
    Seq,
    SetOf,
    Sort,
    Type,
    Types,
)
from quorate.tla.values.forms import Function, ModelValue, Value, entries


class Parameters:
    """Decides which settings stay parameters of the spec, and translates their values.

    A set of model values becomes a sort. A number, a Boolean or a value made of sorts becomes a constant.
    `fixed` has all other settings, and the parameters on whose values the
    spec depends in other ways. `inhabited` has the ranges that must not be empty. The settings that are `identifiers`
    become sorts too, but their elements do not become constants. The model's free settings can also be sets of numbers,
    values made of identifiers, and functions.
    """

    def __init__(
        self,
        model: Model,
        ty: Types,
        for_proof: bool,
        identifiers: Collection[Definition] = (),
    ) -> None:
        self._ty = ty
        self._model = model
        self.values = ConstantEvaluator(model.order)
        self.for_proof = for_proof
        self.identifiers = identifiers
        self.fixed: dict[Definition, None] = {}
        self.inhabited: dict[Interval, None] = {}
        self._terms: dict[Definition, Term | None] = {}
        self._elements: dict[Value, Term] = {}
        self._settings = {setting: self._setting_value(setting) for setting in model.settings}
        self._sort_named = dict(self._choose_sorts())
        self._model_value_sorts = [*self._sort_named.values()]
        self._sort_named |= {
            setting: Constant(setting.name, self._settings[setting] or frozenset(), setting.span)
            for setting in identifiers
        }
        self.sorts = {sort.word: sort for sort in self._sort_named.values()}
        ty.sorts = {name: sort_elements(sort) for name, sort in self.sorts.items()}
        self._sort_of = {item: sort.word for sort in self._model_value_sorts for item in sort_elements(sort)}
        self.fix(setting for setting in self._settings if not self.find_parameter(setting))
        self.fix(model.replaced_definitions if for_proof else ())  # no assumption says which other values would fit
        bounds = {*find_bounds_of_settings(model)} if for_proof else set()
        self.fix(setting for setting in self._settings if setting in bounds)

    @property
    def configured_numbers(self) -> list[int]:
        return [value for value in self._settings.values() if type(value) is int]

    @property
    def lone_values(self) -> list[str]:
        """The constants such as `Nil = Nil` outside of all sorts."""
        values = (
            x for setting, x in self._settings.items() if x == ModelValue(setting.name) and x not in self._sort_of
        )
        return [value.name for value in values if isinstance(value, ModelValue)]

    def _setting_value(self, definition: Definition) -> Value | None:
        return None if definition.parameters else self.values.value(Closure(definition.body, {}))

    def _choose_sorts(self) -> Iterable[tuple[Definition, Constant]]:
        """Yield the disjoint sets of model values that become sorts, the largest first.

        A set that other settings partition does not become one.
        """
        candidates = {
            definition: value
            for definition, value in self._settings.items()
            if isinstance(value, frozenset) and value and all(isinstance(item, ModelValue) for item in value)
        }
        taken, words = set[Value](), set[str]()
        for definition, value in sorted(candidates.items(), key=lambda pair: -len(pair[1])):
            parts = {other for other in candidates.values() if other < value}
            is_partitioned = sum(map(len, parts)) == len(value) == len(frozenset[Value]().union(*parts))
            if taken.isdisjoint(value) and not is_partitioned and definition.name not in words:
                taken, words = taken | value, words | {definition.name}
                yield definition, Constant(definition.name, value, definition.span)

    def term(self, definition: Definition) -> Term | None:
        """Return the parameter that a definition is, if any. Other settings in that definition are then fixed."""
        if definition not in self._terms:
            self._terms[definition] = self.find_parameter(definition)
        if (parameter := self._terms[definition]) and not (self.for_proof and self._is_free(definition, parameter)):
            self.fix(setting for setting in self._settings if setting in definition.facts.settings - {definition})
            if parameter.form is Form.WHOLE and definition not in self._sort_named:
                self.fix([*self._settings_of_sort(parameter.data), *definition.facts.settings])
        return parameter

    def _is_free(self, definition: Definition, parameter: Term) -> bool:
        """Whether it is a constant that takes any value in a proof, so that the words of its setting do not matter."""
        return definition.setting and (parameter.form is Form.CONSTANT or definition in self._sort_named)

    def find_parameter(self, definition: Definition) -> Term | None:
        """Return the sort or the constant that a definition can become, or None."""
        if definition.parameters or definition.local or definition.facts.level > Level.CONSTANT:
            return None
        if sort := self._sort_named.get(definition):
            return _whole_sort(sort)
        others = [self._settings[setting] for setting in definition.facts.settings - {definition}]
        if not all(isinstance(other, ModelValue) for other in others):
            return None  # it is a formula of other parameters
        if not definition.setting and not any(other in self._sort_of for other in others):
            return None
        value = self._setting_value(definition)
        if sort := next((candidate for candidate in self._model_value_sorts if candidate.value == value), None):
            return _whole_sort(sort)
        type_ = BOOL if isinstance(value, bool) else INT if isinstance(value, int) else self._type_from_sorts(value)
        if definition in self._model.free_settings:
            type_ = self._type_of_free_values([value])
        if value is None or not type_ or not definition.setting:
            return None
        if type_ == BOOL and definition in self._model.replaced_definitions:
            return None  # it can be a formula or an action that the configuration switches off
        term = Term(Form.CONSTANT, type_, data=Constant(definition.name, value, definition.span))
        return self._elements.setdefault(value, term) if value == ModelValue(definition.name) else term

    def _settings_of_sort(self, sort: Constant) -> list[Definition]:
        return [setting for setting, other in self._sort_named.items() if other is sort]

    def _type_from_sorts(self, value: Any) -> Type:
        """Return the type of an element of a sort, or of nested sets of such elements."""
        if not isinstance(value, frozenset):
            return (Sort(self._sort_of[value]),) if value in self._sort_of else ()
        types = {self._type_from_sorts(item) for item in value if item != frozenset()}
        is_regular = len(types) == 1 and all(types) and len({isinstance(item, frozenset) for item in value}) == 1
        return (SetOf(types.pop()),) if is_regular else ()

    def _type_of_free_values(self, values: Collection[Any]) -> Type:
        """Return the type of some parts of a free setting. It is empty unless they have one kind that a constant can.

        A number never counts as an element of a sort, so a sort that meets it is no longer one.
        """
        kinds = {*map(type, values)}
        if kinds in ({bool}, {int}):
            return BOOL if bool in kinds else INT
        if kinds in ({str}, {ModelValue}):
            return tuple(Sort(name) for name, elements in self._ty.sorts.items() if elements.issuperset(values))
        if kinds == {frozenset}:
            item = self._type_of_free_values([element for value in values for element in value])
            return (SetOf(item),) if item and not isinstance(item[0], Seq | Map) else ()
        return self._type_of_free_functions([*map(entries, values)]) if kinds and kinds <= {tuple, Function} else ()

    def _type_of_free_functions(self, tables: Collection[Mapping[Value, Value]]) -> Type:
        """Return the type of functions on one whole sort or on numbers.

        They are sequences if they have such keys, unless an assumption has a range of keys such as `Lo..Hi`.
        """
        keys = [key for table in tables for key in table]
        value = self._type_of_free_values([entry for table in tables for entry in table.values()])
        match self._type_of_free_values(keys) if value else ():
            case (Sort(name),) as key if all(table.keys() == self._ty.sorts[name] for table in tables):
                return (self._ty.make_map(key, value, Elements(sorts=frozenset([name]))),)
            case (Integer(),):
                are_positions = all(table.keys() == {*range(1, len(table) + 1)} for table in tables)
                is_sequence = are_positions and frozenset(keys) not in (*self._settings.values(), *self._free_ranges())
                return (Seq(value) if is_sequence else self._ty.make_map(INT, value, None),)
        return ()

    def _free_ranges(self) -> Iterator[Value | None]:
        """Yield the value of each range in an assumption whose lower end can be another number."""
        for part in walk_reachable([*self._model.assumptions]):
            if isinstance(part, Expr) and part.op is Op.RANGE and part.args[0].facts.settings and not part.facts.free:
                yield self.values.value(Closure(part, {}))

    def fix(self, settings: Iterable[Definition]) -> None:
        """Record that the translation is valid only for the configured values of these settings."""
        self.fixed.update(dict.fromkeys(settings))

    def unfold(self, closure: Closure) -> Closure:
        """Return the expression behind all calls, except those of parameters."""
        return closure.unfold({setting for setting in closure.settings if self.term(setting)})

    def unfold_once(self, closure: Closure) -> Closure | None:
        """Return the expression that a call or a name stands for, or None.

        A parameter is then fixed, since its value takes its place.
        """
        self.fix(setting for setting in self._settings if setting is closure.expr.data)
        return closure.unfold_once()

    def evaluate_and_fix(self, closure: Closure) -> Value | None:
        """Return the value of a constant expression, and fix the constants that it depends on."""
        if (value := self.values.value(closure)) is not None:
            self.fix_evaluated(closure.settings)
        return value

    def fix_evaluated(self, settings: Collection[Definition]) -> None:
        """Fix the settings of an expression that is replaced by its value, which may have compared them in any way."""
        self.fix(settings)
        sorts = (Sort(x.name) for x in settings if x in self._sort_named)
        lone = (Enum(ModelValue(name)) for name in self.lone_values if any(x.name == name for x in settings))
        self._ty.meetings.update(combinations([*sorts, *lone, None], 2))

    def fixed_formulas(self) -> list[Term]:
        """Return the formulas that a proof assumes and lists, for each fixed setting and each replaced definition."""
        formulas: dict[Definition, Term | None] = {}
        while new := [setting for setting in self._settings if setting in self.fixed and setting not in formulas]:
            formulas |= {setting: self._setting_formula(setting) for setting in new}  # this can fix the size of a sort
        order = [CONFIGURED_ORDER] if self.values.has_used_order else []
        named = {setting for setting, formula in formulas.items() if formula and formula.form is Form.NAMED}
        outsiders = [
            x for x in self._model.replaced_definitions if self.for_proof and is_fresh_value_setting(self._model, x)
        ]
        named.update(outsiders if len(outsiders) == 1 else ())  # two of them may be equal
        replaced = (
            named_assumption(f"{x.name}_is_replaced") for x in self._model.replaced_definitions if x not in named
        )
        return [*filter(None, map(formulas.get, self._settings)), *replaced, *order]

    def used_constants(self) -> dict[Constant, Type]:
        """Return the constants that were translated, with their types.

        Their types can decide a test, and so leave no term that names them.
        """
        terms = filter(None, map(self._terms.get, self._settings))  # `_terms` is filled from sets, in a varying order
        return {term.data: term.type for term in terms if term.form is Form.CONSTANT}

    def _setting_formula(self, setting: Definition) -> Term | None:
        """Return the formula that a setting is as configured, or None if none is needed."""
        value = self._settings[setting]
        parameter = self.term(setting)
        if value == ModelValue(setting.name):
            return named_assumption(f"{setting.name}_is_as_configured") if value in self._sort_of else None
        if parameter and parameter.form is Form.WHOLE and parameter.data.word == setting.name:
            return logic.equality(self._ty, sets.size(parameter), number(len(parameter.data.value)))
        if parameter and parameter.form is Form.CONSTANT and value is not None:
            return logic.equality(self._ty, parameter, self.literal(value))
        return named_assumption(
            f"{setting.name}_is_{setting.body.data.name if setting.body.op is Op.CALL else 'as_configured'}"
        )

    def literal(self, value: Value) -> Term:
        """Return the term for a value. This fixes the settings whose elements it names."""
        ty, ordered = self._ty, self._model.order.sorted
        match value:
            case int():
                return boolean(value) if isinstance(value, bool) else number(value)
            case ModelValue(name) if value in self._sort_of:
                self.fix(
                    setting
                    for setting, configured in self._settings.items()
                    if setting.name == name and configured == value
                )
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
                return functions.function(
                    ty, key := sets.element_name("key", keys), keys, self._table_lookup(key, value)
                )
        assert isinstance(value, frozenset)  # no translation reads JSON
        wholes = [sort for sort in self._model_value_sorts if sort_elements(sort) <= value]
        self.fix(setting for sort in wholes for setting in self._settings_of_sort(sort))
        others = [*map(self.literal, ordered(value.difference(*map(sort_elements, wholes))))]
        parts = [*map(_whole_sort, wholes), sets.enumeration(ty, others) if others else sets.NO_ELEMENTS]
        return reduce(partial(sets.union, ty), parts)

    def _table_lookup(self, key: Local, table: dict[Value, Value]) -> Term:
        """Return the value for a key, by halves of the table, so that its depth stays small."""
        keys = self._model.order.sorted(table)
        if len({*map(self._model.order.text, table.values())}) == 1:  # in Python, 0 equals False
            return self.literal(table[keys[0]])
        halves = [{entry: table[entry] for entry in half} for half in (keys[: len(keys) // 2], keys[len(keys) // 2 :])]
        in_first = sets.contains(self._ty, self.literal(frozenset(halves[0])), key.term)
        return logic.conditional(self._ty, in_first, *(self._table_lookup(key, half) for half in halves))


def sort_elements(sort: Constant) -> frozenset[Value]:
    assert isinstance(sort.value, frozenset)
    return sort.value


def named_assumption(word: str) -> Term:
    """Return a true formula with this name."""
    return Term(Form.NAMED, BOOL, (TRUE,), Name(word, None, local=False))


CONFIGURED_ORDER = named_assumption("elements_are_ordered_as_configured")


def _whole_sort(sort: Constant) -> Term:
    return Term(Form.WHOLE, (SetOf((Sort(sort.word),)),), data=sort)
