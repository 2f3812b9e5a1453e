"""Decides which algorithms of PlusCal a model needs, and adds what they need to its configuration."""

from collections.abc import Callable, Container, Iterator
from contextlib import suppress
from dataclasses import replace
from typing import NamedTuple

from quorate.source import Diagnostic
from quorate.tla.errors import Refusal, UnknownName
from quorate.tla.pluscal.comparison import declared_constants, declared_names, declared_variables
from quorate.tla.pluscal.mismatch import Mismatch
from quorate.tla.pluscal.reading import DEFAULT_VALUE
from quorate.tla.read.configuration import Configuration, Setting, Word
from quorate.tla.read.modules import Module, Modules
from quorate.tla.resolve.expressions import Definition, Expr
from quorate.tla.resolve.model import Model
from quorate.tla.resolve.scope_check import find_scope_mistakes
from quorate.tla.values.forms import ModelValue, Order


class _MissingName(NamedTuple):
    """A name that is not defined in the `module`, if that is known."""

    name: str
    module: Module | None = None


def translate_for_model(modules: Modules, config: Configuration, left_out: Container[str] = ()) -> Modules:
    """Translate the algorithms without which the model lacks a name, and complete its settings. Raises a Refusal."""
    modules = _translate_needed(modules, lambda current: _missing_in_model(current, config, left_out))
    _set_default_value(modules, config)
    return modules


def translate_for_definitions(modules: Modules) -> Modules:
    """Translate the algorithms without which any definition lacks a name. Raises a Refusal."""
    return _translate_needed(modules, _missing_in_definitions)


def unexplained_scope_mistakes(modules: Modules) -> list[Diagnostic]:
    """Return the scope mistakes, except for the names of algorithms that the model does not need."""
    mistakes = find_scope_mistakes(modules)
    return [
        mistake
        for mistake in mistakes
        if not (mistake.span and _defining_modules(modules, _MissingName(mistake.span.text)))
    ]


def _translate_needed(modules: Modules, find_missing: Callable[[Modules], Iterator[_MissingName]]) -> Modules:
    while modules.untranslated:
        needed = next(filter(None, (_defining_modules(modules, missing) for missing in find_missing(modules))), None)
        if needed is None:
            break
        modules = modules.with_translations(needed)
    return modules


def _defining_modules(modules: Modules, missing: _MissingName) -> list[Module]:
    """Return the nearest modules whose algorithms define a name. If these are several, their translations conflict."""
    providers = [module for module, algorithm in modules.untranslated.items() if missing.name in algorithm.names]
    if missing.module:
        providers = [module for module in providers if module in modules.bases(missing.module)] or providers
    return [module for module in providers if not any(module in modules.bases(x) - {x} for x in providers)]


def _missing_in_definitions(modules: Modules) -> Iterator[_MissingName]:
    return (_MissingName(mistake.span.text) for mistake in find_scope_mistakes(modules) if mistake.span)


def _missing_in_model(modules: Modules, config: Configuration, left_out: Container[str]) -> Iterator[_MissingName]:
    """Yield the names that the configuration has, or that its definitions use, and that nothing defines."""
    words = [config.specification, config.init, config.next, config.view, config.symmetry, config.alias]
    words += (word for word in (*config.invariants, *config.properties, *config.possible) if word.text not in left_out)
    words += (*config.constraints, *config.action_constraints, *config.postcondition)
    words += (setting.replacement for setting in config.settings)
    try:
        model = resolve_names(modules, config)
    except Refusal as error:
        yield from _missing_in_error(modules, error)
        return
    used: list[Expr | Definition] = [*model.assumptions]
    for word in filter(None, words):
        if (meaning := model.root.find(word.text)) is None:
            yield _MissingName(word.text, modules.root)
        elif isinstance(meaning, Definition):
            with suppress(Refusal):
                used.append(meaning if meaning.parameters else model.formula_named(word).expr)
    for refusal in _reachable_errors(used):
        yield from _missing_in_error(modules, refusal)


def resolve_names(modules: Modules, config: Configuration) -> Model:
    """Return a model that only shows which definitions use which others. Raises a Refusal."""
    settings = [setting for setting in config.settings if setting.name.text not in ("Nat", "Int")]  # as in a proof
    _set_default_value(modules, config := replace(config, settings=settings))
    return Model(modules, config, Order([]))


def _reachable_errors(todo: list[Expr | Definition]) -> Iterator[Refusal]:
    """Yield the errors in these and in all that they call. One that cannot be read does not hide the others."""
    seen = set[Expr | Definition]()
    while todo:
        if (part := todo.pop()) in seen:
            continue
        seen.add(part)
        if isinstance(part, Definition):
            try:
                todo.append(part.body)
            except Refusal as error:
                yield error
        elif isinstance(part.data, Refusal):
            yield part.data
        else:
            todo += (*part.args, part.data) if isinstance(part.data, Definition) else part.args


def _missing_in_error(modules: Modules, error: Refusal) -> Iterator[_MissingName]:
    """Yield the name that an error reports as missing. An error in a setting or in a `WITH` is at that name."""
    if isinstance(error, UnknownName):
        yield _MissingName(error.name, modules.by_name.get(error.module))
    elif error.span:
        yield _MissingName(error.span.text)


def _set_default_value(modules: Modules, config: Configuration) -> None:
    """Add `defaultInitValue = defaultInitValue` if a translation declares the constant, as `pcal` does."""
    if any(setting.name.text == DEFAULT_VALUE for setting in config.settings):
        return
    for module in modules.bases(modules.root):
        if module.origins and DEFAULT_VALUE in declared_constants(module.node):
            name = Word(DEFAULT_VALUE, module.origins.header)
            config.settings.append(Setting(name, None, ModelValue(DEFAULT_VALUE), None))
            return


def relevant_mismatches(modules: Modules, config: Configuration) -> list[Mismatch]:
    """Return the mismatches between algorithms and translations that can change a result.

    Fairness needs a `PROPERTY` for that, and an algorithm a behaviour.
    """
    mismatches = dict.fromkeys(
        x.mismatch for x in modules.by_name.values() if x.mismatch and not _is_unused(modules, x)
    )
    has_behaviour = bool(config.specification or config.init or config.next)
    return [
        mismatch
        for mismatch in mismatches
        if (config.properties or not mismatch.fairness) and (has_behaviour or not mismatch.is_unchecked)
    ]


def _is_unused(modules: Modules, module: Module) -> bool:
    """Whether it is not the root, and has an untranslated algorithm that no other text may be a translation of."""
    algorithm, visible = modules.untranslated.get(module), [*modules.exporters(modules.root)]
    if algorithm is None or module is modules.root or not (module.mismatch and module.mismatch.is_unchecked):
        return False
    declared = [declared_names(each.node) for each in modules.exporters(module)]
    declared += (declared_variables(each.node) for each in visible if module in visible)
    return all(algorithm.names.isdisjoint(names) for names in declared)
