"""Evaluates in C the assumptions of a module that take the reference evaluator long."""

from __future__ import annotations

from contextlib import suppress

from quorate.search.engine import Unavailable
from quorate.source import Span
from quorate.support.budget import Budget, Stopped
from quorate.tla.direct.lowering import Lowering
from quorate.tla.direct.runtime import Kernel, NoValue, Remarks, opened
from quorate.tla.errors import TooLarge, Unsupported, false_assumption
from quorate.tla.loading import LoadedModule

BRIEF_WORK = 100_000
"""The work of the reference evaluator for each assumption, before the one in C gets it."""
_MAX_SECONDS = 60


def check_long_assumptions(module: LoadedModule, remarks: Remarks, budget: Budget) -> None:
    """Reduce those that are `unchecked`. Raises Undefined if one is false."""
    module.unchecked = module.reference.check_assumptions(known=_true_assumptions(module, remarks, budget))


def refuse_false_assumptions(module: LoadedModule) -> None:
    """Raise Undefined if one that is `unchecked` is false. Without a compiler, or after some seconds, it stays so."""
    if module.unchecked:
        with suppress(Unavailable, Stopped):
            _true_assumptions(module, Remarks(), Budget(_MAX_SECONDS, None))


def _true_assumptions(module: LoadedModule, remarks: Remarks, budget: Budget) -> set[Span]:
    model, true = module.model, set[Span]()
    lowering = Lowering(model.config.model_values(model.order))
    with opened(Kernel.PLAIN, lowering, model.order, budget, remarks) as runtime:
        for each in (each for each in model.assumptions if each.body.span in module.unchecked):
            with suppress(Unsupported, TooLarge, NoValue):
                if (value := runtime.constant(lowering.node(each.body, {}))) is False:
                    module.unchecked = []  # the error replaces the warnings
                    raise false_assumption(each.body.span)
                if value is True and each.body.span:
                    true.add(each.body.span)
        remarks.add(runtime)
    return true
