"""Turns the warning about an `UNCHANGED` into an error if a search shows that it always disables its branch."""

from collections.abc import Set
from contextlib import suppress
from dataclasses import replace

from quorate.search.capabilities import Unavailable
from quorate.search.options import Options
from quorate.source import Diagnostic, Span, SpecError
from quorate.support.budget import STOPS
from quorate.tla.direct.evaluator.interface import FlaggedPlaces, NoValue
from quorate.tla.direct.model.effects import EffectLowering
from quorate.tla.direct.model.system import System
from quorate.tla.direct.search.stages import Searches
from quorate.tla.effects.printing import on_print
from quorate.tla.errors import Difference
from quorate.tla.loading import LoadedModule, allow_deep_calls
from quorate.tla.mistakes.suspects import find_suspects
from quorate.tla.request import ForCheck


def refuse_disabled_actions(module: LoadedModule, options: Options, never_enabled: Set[str] = frozenset()) -> None:
    """Raise SpecError (Q1152) for each branch that is enabled in no state, but would be without its `UNCHANGED`.

    The search must be complete, unless a proof has shown that the action is `never_enabled`. It is a search of its
    own, because the steps that it tries can be undefined.
    """
    if module.request.replaces_tlc or not _suspected_places(module):
        return
    errors, printer = list[Diagnostic](), on_print.set(None)
    try:
        with suppress(SpecError, Unavailable, NoValue, Difference, *STOPS), allow_deep_calls(module.request.path):
            module = LoadedModule(replace(module.request, purpose=ForCheck()), is_exact=True, work=0)
            model = module.model
            assert module.host is not None
            effects = EffectLowering(model, module.reference, module.host)
            system = System(model, {word.text for word in model.config.checked}, effects)
            suspects = [*find_suspects(model.behaviour(), _suspected_places(module))]
            tests = [[*map(system.lowering.lower_closure, (x.is_enabled, x.would_change))] for x in suspects]
            if not tests or effects.volatile or effects.unrepeatable or effects.exits:
                return
            searches = Searches(system, module, FlaggedPlaces(), "")
            met, is_complete = searches.find_states([x[0] for x in tests], [x[1] for x in tests], options)
            for suspect, (is_enabled, would_change) in zip(suspects, tests, strict=True):
                is_decided = is_complete or all(names & never_enabled for names in suspect.actions)
                errors += [suspect.error] * (is_decided and would_change in met and is_enabled not in met)
    finally:
        on_print.reset(printer)
    if errors:
        raise SpecError(sorted({each.order: each for each in errors}.values(), key=lambda each: each.order))


def _suspected_places(module: LoadedModule) -> set[Span | None]:
    return {each.span for each in module.warnings() if each.code == "Q1153"}
