"""The outline of a next-state relation: the definitions that its steps can pass, and the names that they can pick."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from enum import Enum, auto
from functools import cache
from typing import NamedTuple

from quorate.tla.reference.machine import Machine
from quorate.tla.reference.scopes import Definition, InstanceVariable, is_from_library, name_of
from quorate.tla.reference.terms import Term

_CHANGING = frozenset({"\\prime", "\\unchanged", "step_expr_or_stutter", "step_expr_no_stutter"})


class Pick(NamedTuple):
    """A name that `\\E` binds, or that `LET` defines without parameters."""

    name: str


class Wildcard(Enum):
    """A part of an action that can stand for any other."""

    PARAMETER = auto()
    RECURSION = auto()


type Mark = str | Pick | Wildcard | Term
"""A string is the name of a definition. A term is one that has picks."""

WILDCARDS: frozenset[Mark] = frozenset(Wildcard)


class ActionIndex:
    """The actions of a next-state relation, and the definitions and picks that each of its terms can pass."""

    def __init__(self, m: Machine, relation: Term) -> None:
        self._machine = m
        self._marks: dict[Term, frozenset[Mark]] = {}
        self._calls: dict[str, list[Term]] = defaultdict(list)
        self.is_action = cache(lambda t: self._has_prime(t, set()))
        self._whole = self.marks(relation)
        self.unseen: dict[Mark, Term] = {}
        """The definitions and picks that a step can also pass where no branch leads, each with such a place."""
        self._find_unseen()

    @property
    def actions(self) -> dict[str, list[str]]:
        """The name of each action, with those of its parameters and picks."""
        return {
            name: [*dict.fromkeys(argument for each in calls for argument in self._arguments(each))]
            for name, calls in self._calls.items()
            if any(map(self.is_action, calls))
        }

    def _arguments(self, call: Term) -> list[str]:
        picks = sorted(each.name for each in self.marks(call) if isinstance(each, Pick))
        return [*(call.detail.parameters or ()), *picks]

    def rivals(self, action: str, name: str) -> list[Term]:
        """Return the terms that pick a name within an action, if one of them may be a mere guard beside another."""
        marks = frozenset[Mark]().union(
            *(self.marks(call) for call in self._calls[action] if name not in (call.detail.parameters or ()))
        )
        marks = self._whole if marks & WILDCARDS else marks
        found = [each for each in marks if isinstance(each, Term) and Pick(name) in picks_of(each)]
        found += filter(None, [self.unseen.get(Pick(name))])
        guards = [each for each in found if not self.is_action(each.parts[-1])]
        is_unclear = any(len(found) > 1 or Wildcard.PARAMETER in self.marks(each) for each in guards)
        return sorted(found, key=lambda each: each.node.start_byte) if is_unclear else []

    def marks(self, t: Term) -> frozenset[Mark]:
        """Return all that a step of a term can pass."""
        if t not in self._marks:
            self._marks[t] = frozenset({Wildcard.RECURSION})
            self._marks[t] = frozenset(self._find_marks(t))
        return self._marks[t]

    def _find_marks(self, t: Term) -> Iterator[Mark]:
        if is_call(t):
            for name in call_names(t):
                self._calls[name].append(t)
                yield name
            inner = self.marks(self._machine.body(t.detail, len(t.parts)))
            is_local = t.detail.scope.depth > 1  # so it can use the parameters around it
            yield from inner if is_local else inner - {Wildcard.PARAMETER}
            parts = [*map(self._argument_body, t.parts)] if inner & WILDCARDS else []
        elif t.kind == "parameter":
            yield Wildcard.PARAMETER
            parts = [*map(self._argument_body, t.parts)]
        else:
            if picks := picks_of(t):
                yield t
                yield from picks
            parts = [*action_parts(t)]
        for each in parts:
            yield from self.marks(each)

    def _find_unseen(self) -> None:
        """Look through all that is evaluated as a value. An argument is, if its parameter is."""
        visited, slots = set[Term](), set[object]()
        while pending := [part for t in self._marks for part in self._operands(t, slots) if part not in visited]:
            for t in pending:
                if t in visited:
                    continue
                visited.add(t)
                if t.kind == "parameter":
                    slots.add(t.detail)
                if is_call(t) or (picks_of(t) and self.is_action(t)):
                    for mark in call_names(t) if is_call(t) else picks_of(t):
                        self.unseen.setdefault(mark, t)
                if t.kind != "\\enabled":
                    bodies = [self._machine.body(t.detail, len(t.parts))] if is_call(t) else []
                    pending += (*map(self._argument_body, t.parts), *_instance_arguments(t), *bodies)

    def _operands(self, t: Term, slots: set[object]) -> list[Term]:
        """Return the parts of a term that are evaluated as values, given the `slots` of the parameters that are."""
        followed = t.parts if t.kind == "\\enabled" else action_parts(t)
        if is_call(t):
            scope = self._machine.body(t.detail, len(t.parts)).scope
            given = zip(t.detail.parameters or (), t.parts, strict=False)
            followed = [part for name, part in given if scope.entries.get(name) not in slots]
        return [*(self._argument_body(each) for each in t.parts if each not in followed), *_instance_arguments(t)]

    def _argument_body(self, argument: Term) -> Term:
        """Return the body of an argument that is an operator, and any other argument as it is."""
        if argument.node.type == "lambda":
            return self._machine.body(argument, len(argument.node.named_children) - 1)
        if argument.kind == "definition" and argument.detail.parameters and not argument.parts:
            return self._machine.body(argument, len(argument.detail.parameters))
        return argument

    def _has_prime(self, t: Term, seen: set[Term]) -> bool:
        if t in seen or t.kind == "\\enabled":
            return False
        seen.add(t)
        bodies = [self._machine.body(t.detail, len(t.parts))] if is_call(t) else []
        parts = (*map(self._argument_body, t.parts), *bodies)
        return t.kind in _CHANGING or any(self._has_prime(each, seen) for each in parts)


def is_call(t: Term) -> bool:
    """Whether a term uses a definition of the user."""
    return t.kind == "definition" and not isinstance(t.detail, InstanceVariable) and not is_from_library(t.detail)


def call_names(call: Term) -> tuple[str, ...]:
    """Return the names of a call: as it is written, without its instances, and that of its replacement."""
    path = [name for name, _ in call.path or ()]
    unit = call.detail.node.parent
    own = [name_of(unit.child_by_field_name("name"))] if unit.type == "operator_definition" else []
    return (*dict.fromkeys(["!".join(path), *(name for name in path[-1:] if name.isidentifier()), *own]),)


def picks_of(t: Term) -> list[Pick]:
    """Return the names to which a term gives a value. PlusCal's `with` becomes `\\E` or `LET`."""
    if t.kind not in ("exists", "let_in"):
        return []
    entries = t.parts[-1].scope.entries.items()
    return [Pick(name) for name, x in entries if t.kind == "exists" or (isinstance(x, Definition) and not x.parameters)]


def _instance_arguments(t: Term) -> list[Term]:
    return [each for _, arguments in t.instances for each in arguments]


def action_parts(t: Term) -> Sequence[Term]:
    """Return the parts of a built-in construct that are actions if the whole is one."""
    match t.kind:
        case "\\land" | "\\lor" | "let_in":
            return t.parts
        case "exists" | "forall" | "\\implies":
            return t.parts[-1:]
        case "if_then_else" | "case":
            return [*t.parts[1::2], *(t.parts[-1:] if len(t.parts) % 2 else ())]
        case "step_expr_or_stutter" | "step_expr_no_stutter":
            return t.parts[:1]
    return ()
