"""Adds the property that `PlusCal options (termination)` asks for to a configuration."""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from quorate.source import Diagnostic, Severity, Span
from quorate.tla.errors import BadConfiguration, Refusal
from quorate.tla.read.configuration import Configuration, Word
from quorate.tla.read.modules import Module, Modules
from quorate.tla.request import Request
from quorate.tla.resolve.algorithms import resolve_names
from quorate.tla.resolve.expressions import Definition, Expr, Level, Op, walk_reachable
from quorate.tla.resolve.scopes import Instance, Scope

UNCHECKED_TERMINATION = "Q1141"
_TERMINATION = "Termination"


def add_termination(request: Request, modules: Modules, config: Configuration) -> list[Diagnostic]:
    """Add the property for each algorithm of the model that has the option. Return a warning for each other one."""
    if not (config.specification or config.init):
        return []
    exporters = [*modules.exporters(modules.root)]
    place = next((module.termination for module in exporters if module.termination), None)
    is_listed = any(word.text == _TERMINATION for word in config.properties)
    warnings = _add_for_root(request, config, Word(_TERMINATION, place)) if place and not is_listed else []
    others = [module for module in modules.by_name.values() if module.termination and module not in exporters]
    return [*warnings, *(_add_for_instances(request, modules, config, others) if others else ())]


def _add_for_root(request: Request, config: Configuration, word: Word) -> list[Diagnostic]:
    """Add the property of an algorithm whose names the root has, or return the warning that TLC would not have it.

    `pcal` writes it only into the configuration that has the name of the algorithm's module.
    """
    is_written_by_pcal = Path(word.span.source.name).with_suffix(".cfg").resolve() == request.config_path.resolve()
    if request.replaces_tlc and not is_written_by_pcal:
        return [_unlisted_warning("Q1133", config, word.span, "add `PROPERTY Termination` there")]
    if config.init and word.text not in request.without:  # it needs the fairness of the generated specification
        if (config.init.text, config.next and config.next.text) != ("Init", "Next"):
            message = "`PlusCal options (termination)` needs fairness, which `INIT` and `NEXT` lack"
            hint = "write a `SPECIFICATION` with fairness in their place, or add `--without Termination`"
            raise BadConfiguration(message, config.init.span, hint)
        config.specification = replace(config.init, text="Spec")
        config.init = config.next = None
    config.properties.append(word)
    return []


def _add_for_instances(
    request: Request, modules: Modules, config: Configuration, algorithms: Iterable[Module]
) -> Iterator[Diagnostic]:
    """Add `I!Termination` for each named instance whose steps the model takes, or yield why that is not possible.

    An instance that only a property uses, as in a refinement, is not a part of the model.
    """
    model = resolve_names(modules, config)
    steps = _definitions_in([model.behaviour().next.expr])
    listed = (word for word in config.properties if word.text not in request.without)
    claimed = {each for word in listed for each in _claimed_definitions(model.formula_named(word).expr)}
    scopes = dict(_scopes_by_prefix(model.root))
    for module in algorithms:
        assert module.termination is not None
        actions = {x for x in steps if _is_in(module, x) and not x.local and x.facts.level is Level.ACTION}
        if actions and _TERMINATION in request.without:
            if all(word.text != _TERMINATION for word in config.properties):
                config.properties.append(Word(_TERMINATION, module.termination))  # so that the report names it
            continue
        for prefix in _find_unlisted(module, actions, scopes, claimed):
            if prefix in scopes and not (request.replaces_tlc or config.init):
                config.properties.append(Word(prefix + _TERMINATION, module.termination))
                continue
            hint = f"define `Ends == {prefix}Termination`, and add `PROPERTY Ends`"
            hint += " and a `SPECIFICATION` with fairness" * bool(config.init)
            code = "Q1133" if request.replaces_tlc else UNCHECKED_TERMINATION
            yield _unlisted_warning(code, config, module.termination, hint)


def _find_unlisted(
    module: Module, actions: set[Definition], scopes: Mapping[str, Scope], claimed: set[Definition]
) -> Iterator[str]:
    """Yield the prefix of each instance that has some of these actions of a module, unless its property is claimed."""
    named = {prefix: scope for prefix, scope in scopes.items() if _is_in(module, scope.find(_TERMINATION))}
    for prefix, scope in named.items():
        if not actions.isdisjoint(scope.names.values()) and scope.find(_TERMINATION) not in claimed:
            yield prefix
    known = {meaning for scope in named.values() for meaning in scope.names.values()}
    if actions - known and not any(x.name == _TERMINATION and _is_in(module, x) for x in claimed - known):
        yield "I(…)!"


def _scopes_by_prefix(scope: Scope, prefix: str = "") -> Iterator[tuple[str, Scope]]:
    """Yield a scope, and that of each instance without parameters that it can name, as in `I!` and `I!J!`."""
    yield prefix, scope
    for name, meaning in scope.names.items():
        if isinstance(meaning, Instance) and not (prefix and name in scope.private):
            with suppress(Refusal):  # it has parameters, or the model does not use it
                yield from _scopes_by_prefix(meaning.scope_without_arguments, f"{prefix}{name}!")


def _claimed_definitions(formula: Expr) -> set[Definition]:
    """Return the definitions that a formula has as conjuncts, also within `\\A`. A premise is not claimed."""
    claimed, todo = set[Definition](), [formula]
    for part in todo:  # the list grows
        if part.op in (Op.AND, Op.FORALL):
            todo += part.args if part.op is Op.AND else part.args[-1:]
        elif isinstance(part.data, Definition) and part.data not in claimed:
            claimed.add(part.data)
            todo.append(part.data.body)
    return claimed


def _definitions_in(formulas: list[Expr | Definition]) -> set[Definition]:
    return {part for part in walk_reachable(formulas) if isinstance(part, Definition)}


def _is_in(module: Module, meaning: object) -> bool:
    return isinstance(meaning, Definition) and meaning.span is not None and module.contains(meaning.span)


def _unlisted_warning(code: str, config: Configuration, option: Span, hint: str) -> Diagnostic:
    message = f"termination is not checked, because `{config.source.name}` does not list it"
    return Diagnostic(code, message, option, hint, severity=Severity.WARNING)
