"""The steps that a proof of liveness may call helpful.

Each has this guarantee in a fair run: if it stays enabled with the same parameters, and each of its outcomes changes
the state, then one of these outcomes eventually happens.

* A fair action has it by its weak fairness. That includes handlers of bags and queues, because such a proof keeps the
  declared network: the handler is enabled only while its message is in transit, and each loss is a step.
* A `fair any` has it as a whole (`choices`).
* A slow step has it with the guards of `waiting`.
* A handler of fair-lossy links that duplicate lacks it, because the proof does not know which of the sent messages are
  still in transit. It helps only at the end of a chain of `retries`.
* The bound of an unbounded type disables no step here. The real system has no bound, and each obligation is about a few
  of its states: a reachable one, its successors, and theirs. All of them are states of the spec whose bound is large
  enough, and no formula of the property, its ranking or a fair step depends on that bound. An obligation is proved for
  each bound, and so it is true of the real states, although an infinite run may exceed each bound.
"""

from collections.abc import Collection
from dataclasses import replace

from quorate.language import ir
from quorate.language.analyses.unbounded_types import type_bounds_read
from quorate.language.passes.links import is_fair_set
from quorate.language.traverse import Body, map_statements
from quorate.prove.liveness.choices import choice_actions
from quorate.prove.liveness.retries import retry_chains
from quorate.prove.liveness.waiting import with_waiting_guards


def with_usable_fair_steps(spec: ir.Spec, property_: ir.Liveness, ignored: Collection[str] = ()) -> ir.Spec:
    """The spec whose actions are these steps, without ghost updates, and without those that are `ignored`.

    Evaluate them in the states of the given spec: their runs are not its runs.
    """
    spec = with_waiting_guards(without_bound_tests(spec), property_)
    allowed = [replace(a, ghost_updates=()) for a in spec.actions if a.qualified not in property_.excluded]
    spec = replace(spec, actions=(*(a for a in allowed if a.is_fair_alone), *choice_actions(spec, allowed)))
    steps = (*(a for a in spec.actions if not needs_retries(spec, a)), *retry_chains(spec))
    return replace(spec, actions=tuple(a for a in steps if a.qualified not in ignored))


def needs_retries(spec: ir.Spec, action: ir.ActionDecl) -> bool:
    """Whether the action is a handler that is enabled in a proof although its message may be lost."""
    return action.is_handler and is_fair_set(spec.network_of(action.message))


def without_bound_tests(spec: ir.Spec) -> ir.Spec:
    """The spec in which the bound of an unbounded type disables no step."""
    return map_statements(spec, _without_bound_test)


def _without_bound_test(statement: ir.Statement) -> Body:
    return () if isinstance(statement, ir.Require) and type_bounds_read(statement.condition) else (statement,)
