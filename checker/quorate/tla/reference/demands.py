"""Finds the names of an `\\E` that must have the value of a wanted argument, so that no other value needs a try."""

from collections.abc import Iterator, Sequence
from functools import cache
from typing import NamedTuple

from quorate.tla.reference.action_index import WILDCARDS, ActionIndex, Mark, Pick, action_parts, call_names, is_call
from quorate.tla.reference.machine import Machine
from quorate.tla.reference.scopes import Slot
from quorate.tla.reference.terms import Term


class Demands(NamedTuple):
    """For each set of a binder, the `arguments` that get its element in each step that passes all that is missing.

    If it `has_guards`, a branch with another element can meet an error or a tie of its own before it ends.
    """

    arguments: Sequence[frozenset[str]]
    has_guards: bool = False


class DemandFinder:
    def __init__(self, m: Machine, outline: ActionIndex) -> None:
        self._machine, self._marks = m, outline.marks
        self._receivers, self._has_guards = cache(self._find_receivers), cache(self._find_guards)

    def find_demands(self, binder: Term, missing: frozenset[Mark], later: frozenset[Mark]) -> Demands:
        """Return the demands on a binder that must pass all that is `missing` and that the `later` conjuncts lack."""
        body, first = binder.parts[-1], binder.scope.depth
        arguments = [frozenset[str]() for _ in binder.parts[:-1]]
        if (self._marks(body) | later) & WILDCARDS:
            return Demands(arguments)
        for action in (each for each in missing - later if isinstance(each, str)):
            arguments = [self._receivers(body, slot, action) for slot in range(first, first + len(arguments))]
            return Demands(arguments, self._has_guards(body, action))
        for name, slot in body.scope.entries.items():
            if isinstance(slot, Slot) and not slot.component and Pick(name) in missing - later - self._marks(body):
                arguments[slot.index - first] = frozenset({name})
        return Demands(arguments)

    def _find_receivers(self, t: Term, slot: int, action: str) -> frozenset[str]:
        """Return the parameters of the action that get the value of a slot, in each call to which a term leads."""
        if self._marks(t) & WILDCARDS:
            return frozenset()
        if not is_call(t):
            ways = [self._receivers(each, slot, action) for each in action_parts(t) if action in self._marks(each)]
            return frozenset.intersection(*ways) if ways else frozenset()
        body, depth = self._machine.body(t.detail, len(t.parts)), t.detail.scope.depth
        if self._marks(body) & WILDCARDS:
            return frozenset()
        given = enumerate(zip(t.detail.parameters or (), t.parts, strict=False), depth)
        passed = {inner: name for inner, (name, part) in given if _slot_of(part) == slot}
        slots = [*passed, *[slot] * (slot < depth and not t.instances)]  # a local definition sees the names around it
        within = frozenset[str]().union(*(self._receivers(body, each, action) for each in slots))
        if action not in call_names(t):
            return within
        return within.intersection(passed.values()) if action in self._marks(body) else frozenset(passed.values())

    def _find_guards(self, t: Term, action: str) -> bool:
        """Whether a way through a term to the action can evaluate something that depends on a local name."""
        ways = [each for each in action_parts(t) if action in self._marks(each)]
        if is_call(t):
            body = self._machine.body(t.detail, len(t.parts))
            ways = [body] * (action in self._marks(body))
            operands = [each for each in _operands(t) if _slot_of(each) is None]
        elif t.kind == "\\land":
            operands = [*t.parts[: t.parts.index(ways[-1]) if ways else 0]]
        else:
            operands = [each for each in t.parts if each not in action_parts(t)]
        is_repeated = t.kind == "forall"
        return is_repeated or any(map(uses_local_name, operands)) or any(self._has_guards(x, action) for x in ways)


def uses_local_name(t: Term) -> bool:
    """Whether a term may depend on a parameter, a bound name or a definition of a `LET` around it."""
    depth, todo = t.scope.depth, [t]
    for each in todo:
        if isinstance(each.detail, Slot) and each.detail.index < depth:
            return True
        if each.kind == "unsupported" or (each.kind == "definition" and each.detail.scope.depth > 1):
            return True
        todo += _operands(each)
    return False


def _operands(t: Term) -> Iterator[Term]:
    yield from t.parts
    yield from (each for _, arguments in t.instances for each in arguments)


def _slot_of(t: Term) -> int | None:
    """Return the slot of a term that is only a name for a whole value."""
    return t.detail.index if isinstance(t.detail, Slot) and not t.detail.component and not t.parts else None
