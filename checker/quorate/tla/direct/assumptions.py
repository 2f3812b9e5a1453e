"""Evaluates in C the assumptions of a module that take the reference evaluator long."""

from contextlib import suppress

from quorate.search.capabilities import Unavailable
from quorate.source import Span
from quorate.support.budget import Budget, Stopped
from quorate.tla.direct.evaluator.interface import FlaggedPlaces, Kernel, NoValue, open_runtime
from quorate.tla.direct.model.lowering import Lowering
from quorate.tla.errors import TooLarge, Unsupported, false_assumption_error
from quorate.tla.loading import LoadedModule

BRIEF_WORK = 100_000
"""The work of the reference evaluator for each assumption, before the one in C gets it."""
_MAX_SECONDS = 60


def check_long_assumptions(module: LoadedModule, flagged: FlaggedPlaces, budget: Budget) -> None:
    """Evaluate the module's `unchecked` assumptions, and drop the true ones from that list.

    Raises Undefined if one is false.
    """
    known_true = set[Span]()
    with suppress(Unavailable):  # without a compiler, the reference does all the work
        known_true = _true_assumptions(module, flagged, budget)
    module.unchecked = module.reference.check_assumptions(known_true=known_true)


def refuse_false_assumptions(module: LoadedModule) -> None:
    """Raise Undefined if an `unchecked` assumption is false.

    Without a compiler, or after some seconds, it stays unchecked.
    """
    if module.unchecked:
        with suppress(Unavailable, Stopped):
            _true_assumptions(module, FlaggedPlaces(), Budget(_MAX_SECONDS, None))


def _true_assumptions(module: LoadedModule, flagged: FlaggedPlaces, budget: Budget) -> set[Span]:
    """Evaluate the `unchecked` assumptions in C, and return the spans of the true ones."""
    model, true_spans = module.model, set[Span]()
    lowering = Lowering(model.config.model_values(model.order))
    with open_runtime(Kernel.PLAIN, lowering, model.order, budget, flagged) as runtime:
        for assumption in (assumption for assumption in model.assumptions if assumption.body.span in module.unchecked):
            with suppress(Unsupported, TooLarge, NoValue):
                if (value := runtime.evaluate_constant(lowering.lower(assumption.body, {}))) is False:
                    module.has_false_assumption = True  # it stays unchecked, so that each search raises this
                    raise false_assumption_error(assumption.body.span)
                if value is True and assumption.body.span:
                    true_spans.add(assumption.body.span)
        flagged.add_from(runtime)
    return true_spans
