"""Turns the warning about an `EXCEPT` or an `UNCHANGED` into an error if a search confirms the mistake.

These are searches of their own, because the steps that they try can be undefined.
"""

from collections.abc import Iterator, Sequence, Set
from contextlib import contextmanager, suppress
from dataclasses import replace

from quorate.search.capabilities import Unavailable
from quorate.search.options import Options
from quorate.source import Diagnostic, Severity, Span, SpecError
from quorate.support.budget import STOPS, Budget
from quorate.tla.direct.evaluator.interface import FlaggedPlaces, NodeFlag, NoValue
from quorate.tla.direct.model.effects import EffectLowering
from quorate.tla.direct.model.system import System
from quorate.tla.direct.search.stages import Searches
from quorate.tla.effects.printing import on_print
from quorate.tla.errors import Difference
from quorate.tla.loading import LoadedModule, allow_deep_calls
from quorate.tla.mistakes.suspects import enabled_with_key, find_suspects
from quorate.tla.request import ForCheck

_MAX_EARLY_STATES = 20_000


def refuse_early_mistakes(module: LoadedModule, budget: Budget) -> None:
    """Raise SpecError (Q1150) for the mistakes that the first states confirm, so that no long search is wasted."""
    _refuse(_confirm_idle_updates(module, Options(budget=budget, threads=1, symmetry=False, states=_MAX_EARLY_STATES)))


def refuse_mistakes(module: LoadedModule, options: Options, never_enabled: Set[str] = frozenset()) -> None:
    """Raise SpecError (Q1150, Q1152) for the mistakes that a search with these options confirms.

    A proof has shown that the actions with these names are `never_enabled`.
    """
    _refuse([*_confirm_idle_updates(module, options), *_confirm_disabled_actions(module, options, never_enabled)])


def _refuse(errors: Sequence[Diagnostic]) -> None:
    if errors:
        raise SpecError(sorted({each.order: each for each in errors}.values(), key=lambda each: each.order))


def _confirm_idle_updates(module: LoadedModule, options: Options) -> list[Diagnostic]:
    """Return an error for each `EXCEPT` on a missing field that is evaluated in some state.

    Its branch must also be enabled in some state, because a guard can come after the `EXCEPT`.
    """
    errors: list[Diagnostic] = []
    if not _warnings_to_confirm(module, "Q1150"):
        return errors
    with _suppress_failures_and_output(module):
        module = _reload_for_search(module)
        warnings = _warnings_to_confirm(module, "Q1150")
        searches = _prepare_searches(module, [each.span for each in warnings])
        model, graph = searches.system.model, searches.system.graph
        lower = searches.system.lowering.lower_closure
        branches = (enabled_with_key(model.behaviour(), each.span) for each in warnings)
        tests = [graph.true if branch is None else lower(branch) for branch in branches]
        invariants = [word for word in model.config.invariants if word.text not in module.request.without]
        # A goal that is never met evaluates its formula in each state.
        never_met = [graph.conjunction([lower(model.formula_named(word)), graph.false]) for word in invariants]
        met, _ = searches.find_states([graph.false], [*tests, *never_met], options)
        for warning, test in zip(warnings, tests, strict=True):
            if test in met and warning.span in searches.flagged.places[NodeFlag.MISSED_KEY]:
                errors.append(replace(warning, severity=Severity.ERROR))
    return errors


def _confirm_disabled_actions(module: LoadedModule, options: Options, never_enabled: Set[str]) -> list[Diagnostic]:
    """Return an error for each branch that is enabled in no state, but would be without its `UNCHANGED`.

    The search must be complete, unless the action is `never_enabled`.
    """
    errors: list[Diagnostic] = []
    if not _warnings_to_confirm(module, "Q1153"):
        return errors
    with _suppress_failures_and_output(module):
        module = _reload_for_search(module)
        places = {each.span for each in _warnings_to_confirm(module, "Q1153")}
        searches = _prepare_searches(module)
        suspects = [*find_suspects(searches.system.model.behaviour(), places)]
        if not suspects:
            return errors
        tests = [[*map(searches.system.lowering.lower_closure, (x.is_enabled, x.would_change))] for x in suspects]
        met, is_complete = searches.find_states([x[0] for x in tests], [x[1] for x in tests], options)
        for suspect, (is_enabled, would_change) in zip(suspects, tests, strict=True):
            is_decided = is_complete or all(names & never_enabled for names in suspect.actions)
            if is_decided and would_change in met and is_enabled not in met:
                errors.append(suspect.error)
    return errors


def _warnings_to_confirm(module: LoadedModule, code: str) -> list[Diagnostic]:
    return [] if module.request.replaces_tlc else [each for each in module.warnings() if each.code == code]


@contextmanager
def _suppress_failures_and_output(module: LoadedModule) -> Iterator[None]:
    printer = on_print.set(None)
    try:
        with suppress(SpecError, Unavailable, NoValue, Difference, *STOPS), allow_deep_calls(module.request.path):
            yield
    finally:
        on_print.reset(printer)


def _reload_for_search(module: LoadedModule) -> LoadedModule:
    """Return the module with its configured constants. Its spans are not equal to those of the given one."""
    return LoadedModule(replace(module.request, purpose=ForCheck()), is_exact=True, work=0)


def _prepare_searches(module: LoadedModule, traced_keys: Sequence[Span | None] = ()) -> Searches:
    """Return the searches of the module without its claims. Raises Unavailable if a search would have effects."""
    assert module.host is not None
    effects = EffectLowering(module.model, module.reference, module.host)
    system = System(module.model, {word.text for word in module.model.config.checked}, effects, traced_keys)
    if effects.volatile or effects.unrepeatable or effects.exits:
        raise Unavailable("the module has effects")
    return Searches(system, module, FlaggedPlaces(), "")
