"""The bounds that a run of an instance can reach: elements of orders, limited steps, and messages."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from functools import cached_property

from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses import expanded_size
from quorate.language.analyses.endless import counted_types
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.passes.limits import LIMITED, message_count
from quorate.search.liveness.longer.resizing import larger
from quorate.support.frozen import frozen

ALLOWED = Allowlist(
    "the search for runs beyond the bounds",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS | groups.LIVENESS,
)


@frozen
class Bounds:
    """The bounds that a run can reach in an instance. `spec` is the spec without its limits.

    `orders` has the sizes of the orders without an end, and `limits` the limits on steps that the spec has. `messages`
    is the limit on messages, if there is one. `counted` has the other orders without an end: the system uses their
    `size`, so it would be another one if they were longer.
    """

    instance: Interpreter
    spec: ir.Spec
    orders: Mapping[str, int]
    limits: Mapping[str, int]
    messages: int | None
    counted: tuple[str, ...] = ()

    @property
    def names(self) -> list[str]:
        """The names of all that can be used up. A limit of 0 excludes its steps.

        Messages count only if they are in transit. The others are finitely many for each element.
        """
        limits = [name for name, most in self.limits.items() if most]
        return [*self.orders, *limits, *(["messages"] if self.messages is not None and self.spec.has_transit else [])]

    @cached_property
    def obstacle(self) -> str | None:
        """Why the bounds cannot be lifted."""
        if self.orders and (size := expanded_size.obstacle(self.spec)):
            return f"{ALLOWED.name} is not possible: {size}"
        return ALLOWED.obstacle(self.spec, self.instance.instance.decl) if self.names else None

    def lifted(self, sizes: Iterable[int]) -> Interpreter:
        """The instance without limits, and with these sizes of the `orders`. Raises SpecError and EvaluationError."""
        return larger(self.instance.instance, self.spec, dict(zip(self.orders, sizes, strict=True)))

    @cached_property
    def _message_count(self) -> ir.Expr | None:
        return None if self.messages is None else message_count(self.spec, self.spec.span)

    def excess(self, interpreter: Interpreter, state: State) -> int:
        """The number of messages in a state beyond their limit."""
        if self.messages is None or self._message_count is None:
            return 0
        return max(0, int(interpreter.evaluate(self._message_count, state)) - self.messages)

    def limits_of(self, action: int) -> list[str]:
        """The limits that count the steps of an action. A crash within a timeout counts as both."""
        decl = self.spec.actions[action]
        return [name for name in self.limits if decl.kind in LIMITED[name] or decl.interrupts in LIMITED[name]]

    def excludes(self, action: int) -> bool:
        """Whether a limit of 0 forbids the steps of an action, also beyond the bounds."""
        return any(self.limits[name] == 0 for name in self.limits_of(action))


def bounds_of(interpreter: Interpreter, spec: ir.Spec, without_end: frozenset[str]) -> Bounds:
    """The bounds of an instance. `spec` is its spec without limits, and `without_end` has its endless orders."""
    instance = interpreter.instance
    sizes, given, kinds = instance.worlds[0].domains.sizes, dict(instance.decl.limits), {a.kind for a in spec.actions}
    endless = sorted(without_end)
    types = counted_types(spec, (spec.actions, spec.variables, spec.initially))
    counted = tuple(name for name in endless if ty.Order(name) in types)
    orders = {name: sizes[name] for name in endless if name not in counted}
    limits = {name: given[name] for name, counted in LIMITED.items() if name in given and kinds.intersection(counted)}
    return Bounds(interpreter, spec, orders, limits, given.get("messages"), counted)
