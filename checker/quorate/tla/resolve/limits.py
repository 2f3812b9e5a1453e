"""The parts of a configuration that only make a search finite, which a proof does without."""

import re
from collections.abc import Iterator

from quorate.tla.read.configuration import Configuration, Setting
from quorate.tla.read.modules import Modules
from quorate.tla.resolve.closures import Closure, closure_of_value
from quorate.tla.resolve.constants import ConstantEvaluator
from quorate.tla.resolve.expressions import Definition, Expr, Op, walk_reachable
from quorate.tla.resolve.model import Model
from quorate.tla.resolve.scopes import is_of_library
from quorate.tla.values.forms import ModelValue, Order, Value

_INFINITE = frozenset({Op.NAT, Op.INT, Op.SEQUENCES})
_NUMBERS = {"Nat": Op.NAT, "Int": Op.INT}
_GROWING = frozenset({Op.UNION, Op.PRODUCT, Op.RECORDS, Op.SUBSETS, Op.FUNCTIONS})
_CHOOSE_NOT_IN = re.compile(r"CHOOSE\s+(\w+)\s*:\s*\1\s*\\notin\b(?:[\w\s(){},.]|\\cup\b|\\union\b)+")


def drop_search_sections(config: Configuration) -> list[str]:
    """Removes all that only a search needs. Returns the words for the checks among it."""
    checks = ["deadlocks"] if config.check_deadlock else []
    checks += (f"the postcondition {each.text}" for each in config.postcondition)
    checks += (f"that {each.text} is reachable" for each in config.possible)
    if evaluated := [*config.constraints, *config.action_constraints, *filter(None, [config.view])]:
        checks.append(f"errors in {' and '.join(each.text for each in evaluated)}")
    config.constraints, config.action_constraints, config.postcondition = [], [], []
    config.view = config.symmetry = config.alias = None
    config.check_deadlock = False
    return checks


def drop_limiting_settings(modules: Modules, config: Configuration, order: Order) -> list[Setting]:
    """Remove and return the settings that replace an infinite set by a part of it, such as `Nat <- Small`."""
    numbers = [each for each in config.settings if each.name.text in _NUMBERS and each.replacement]
    config.settings = [each for each in config.settings if each not in numbers]  # some are refused in a model
    model = Model(modules, config, order)
    dropped = [each for each in numbers if _has_only_numbers(model, each)]
    config.settings += (each for each in numbers if each not in dropped)
    while limits := [*_limiting_settings(Model(modules, config, order))]:
        config.settings = [each for each in config.settings if each not in limits]
        dropped += limits
    return dropped


def find_bounds_of_settings(model: Model) -> Iterator[Definition]:
    """Yield the constants that must keep their values or sizes, because the setting of a definition fits only those.

    If `Nat` is `0..Top`, another `Top` gives another part of that set, and not another instance of the module. The same
    goes for `Node` if `Total == Cardinality(Node)` is replaced by a value that does not follow it. A model value or a
    string, as in `None = None`, fits sets of each size.
    """
    values = ConstantEvaluator(model.order)
    kinds = {x: type(values.value(Closure(x.body, {}))) for x in model.settings if not x.parameters}
    numbers = {setting for setting, kind in kinds.items() if kind is int}
    for new in model.replaced_definitions:
        _, old = model.originals[new]
        if not isinstance(old, Definition) or is_of_library(old):
            yield from numbers & new.facts.settings
            continue
        if any(map(_names_infinite_set, walk_reachable([old]))):
            yield from numbers & (new.facts.settings - old.facts.settings)
        if not old.facts.level:
            if kinds.get(new) in (str, ModelValue):
                operands = numbers & old.facts.settings
            else:
                operands = numbers.intersection(_find_unread_settings(model, old)) | old.facts.settings
            yield from operands.difference(new.facts.settings, model.free_settings)


def _find_unread_settings(model: Model, definition: Definition) -> Iterator[Definition]:
    """Yield the settings that the unsupported parts of a definition may use, as `CHOOSE n : n > Top` does."""
    bases = model.modules.bases(model.modules.root)
    for part in walk_reachable([definition]):
        if isinstance(part, Expr) and part.op is Op.UNSUPPORTED and (span := part.span):
            if not any(module.contains(span) for module in bases):  # an instance can rename each constant
                yield from model.settings
            for word in re.findall(r"\w+", model.modules.one_line_text(span)):
                if model.has_definition(word) and isinstance(named := model.resolve(word, model.root), Definition):
                    yield from named.facts.settings


def _names_infinite_set(part: Expr | Definition) -> bool:
    return part.op in _INFINITE if isinstance(part, Expr) else part.setting and part.name in (*_NUMBERS, "Seq")


def _has_only_numbers(model: Model, setting: Setting) -> bool:
    items = setting.replacement and ConstantEvaluator(model.order).value(model.formula_named(setting.replacement))
    return isinstance(items, frozenset) and all(_is_number(_NUMBERS[setting.name.text], each) for each in items)


def _limiting_settings(model: Model) -> Iterator[Setting]:
    values = ConstantEvaluator(model.order)
    for new in model.replaced_definitions:
        setting, old = model.originals[new]
        if not isinstance(old, Definition) or is_of_library(old):
            yield from [setting] * (setting.name.text == "Seq")
        elif not old.parameters and _is_infinite_set(whole := Closure(old.body, {})):
            items = values.value(Closure(new.body, {}))
            if isinstance(items, frozenset) and all(_provably_contains(values, whole, each) for each in items):
                yield setting


def _is_number(numbers: Op, item: Value) -> bool:
    return type(item) is int and (item >= 0 or numbers is Op.INT)


def _provably_contains(values: ConstantEvaluator, among: Closure, item: Value, depth: int = 20) -> bool:
    if isinstance(items := values.value(among), frozenset):
        return item in items
    if depth and (following := among.unfold_once()) is not None:
        return _provably_contains(values, following, item, depth - 1)
    in_parts = (_provably_contains(values, each, item, depth) for each in among.parts)
    match among.op:
        case Op.NAT | Op.INT:
            return _is_number(among.op, item)
        case Op.UNION:
            return any(in_parts)
        case Op.DIFFERENCE:
            return next(in_parts) and isinstance(less := values.value(among.parts[1]), frozenset) and item not in less
        case Op.FILTER:
            return next(in_parts) and values.value(among.bind(closure_of_value(item))) is True
        case Op.SEQUENCES | Op.SUBSETS if isinstance(item, tuple if among.op is Op.SEQUENCES else frozenset):
            return all(_provably_contains(values, among.parts[0], each, depth) for each in item)
    return False


def _is_infinite_set(among: Closure, depth: int = 20) -> bool:
    if depth and (following := among.unfold_once()) is not None:
        return _is_infinite_set(following, depth - 1)
    parts = among.parts[:1] if among.op in (Op.FILTER, Op.DIFFERENCE) else among.parts if among.op in _GROWING else ()
    return among.op in _INFINITE or any(_is_infinite_set(each, depth) for each in parts)


def is_fresh_value_setting(model: Model, replaced: Definition) -> bool:
    """Whether a setting is `None = None` for `None == CHOOSE v : v \\notin S`, which a model value satisfies."""
    setting, old = model.originals[replaced]
    if not isinstance(setting.value, ModelValue) or not isinstance(old, Definition) or not old.body.span:
        return False
    return setting.value.name == replaced.name and bool(
        _CHOOSE_NOT_IN.fullmatch(model.modules.one_line_text(old.body.span))
    )


def read_fresh_value_facts(model: Model) -> Iterator[Expr]:
    """Yield `None \\notin S` and `None \\notin T` for `None == CHOOSE v : v \\notin S \\cup T`, if these are names.

    A definition of an instance yields nothing, because its names can stand for other sets than in the root module.
    """
    bases = model.modules.bases(model.modules.root)
    for replaced in (x for x in model.replaced_definitions if is_fresh_value_setting(model, x)):
        setting, old = model.originals[replaced]
        assert isinstance(old, Definition) and old.body.span
        excluded = model.modules.one_line_text(old.body.span).partition("\\notin")[2]
        names = [name.strip() for name in re.split(r"\\cup|\\union", excluded)]
        is_of_root = not setting.module and any(module.contains(old.body.span) for module in bases)
        if is_of_root and all(model.root.find(name) for name in names):
            for among in (model.read_use(name, (), model.root, old.span) for name in names):
                yield among.derive(Op.NOT, among.derive(Op.IN, replaced.body, among))
