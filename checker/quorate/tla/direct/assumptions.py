"""Evaluates in C the assumptions of a module that take the reference evaluator long."""

from __future__ import annotations

from contextlib import suppress

from quorate.source import Span
from quorate.support.budget import Budget
from quorate.tla.direct.lowering import Lowering
from quorate.tla.direct.runtime import Kernel, NoValue, Remarks, opened
from quorate.tla.errors import TooLarge, Unsupported
from quorate.tla.loading import LoadedModule

BRIEF_WORK = 100_000
"""The work of the reference evaluator for each assumption, before the one in C gets it."""


def check_long_assumptions(module: LoadedModule, remarks: Remarks, budget: Budget) -> None:
    """Reduces those that are `unchecked`. Only the reference says that one is false, so it raises that Refusal."""
    model, true = module.model, set[Span]()
    lowering = Lowering(model.config.model_values(model.order))
    with opened(Kernel.PLAIN, lowering, model.order, budget, remarks) as runtime:
        for each in (each for each in model.assumptions if each.body.span in module.unchecked):
            with suppress(Unsupported, TooLarge, NoValue):
                if runtime.constant(lowering.node(each.body, {})) is True and each.body.span:
                    true.add(each.body.span)
        remarks.add(runtime)
    module.unchecked = module.reference.check_assumptions(known=true)
