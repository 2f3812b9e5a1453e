"""Slots: in a finite scope, a large set of messages is a few unknown messages, not a variable for each possible one.

A quantifier over the sent messages then has an instance for each slot. A structure with slots is also one without, so
counterexamples stay true. But one with more messages is missed, so the absence of a structure only suggests premises.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from math import prod

from quorate.language import ir
from quorate.language import types as ty
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import Objects, Stored, Uninterpreted
from quorate.prove.logic.terms import Name, Term
from quorate.prove.solver.grounding import NO, FiniteScope, Grounder
from quorate.support.frozen import frozen

_LARGE = 200  # a set with more possible messages gets slots
_MOST_CASES = 16  # of one conjunction; further variables are expanded as usual

_Case = dict[Name, Term]
"""Values for some variables of a quantifier."""


@frozen
class Slot:
    """An unknown message, and whether it is in the set."""

    used: Term
    fields: tuple[Term, ...]


def with_slots(scope: FiniteScope, spec: ir.Spec) -> FiniteScope:
    """The scope with a slot for each element of its largest sort, so that a whole quorum can have sent a message."""
    count = max([2, *(size for sort, size in scope.sizes.items() if isinstance(sort, ty.Sort))])
    sets = (v.name for v in spec.variables if isinstance(v.type, ty.Set) and isinstance(v.type.item, ty.Message))
    return replace(scope, slots=dict.fromkeys(sets, count))


class SlotGrounder(Grounder):
    """Grounds the relations of large sets by their slots, if the scope has any."""

    def __init__(self, scope: FiniteScope) -> None:
        super().__init__(scope)
        self.slots: dict[Name, tuple[Slot, ...]] = {}
        """For each relation so far. One that is grounded as usual has none."""
        self._instances: dict[tuple[tuple[Term, ...], Term, int], list[tuple[tuple[Term, ...], Term]]] = {}
        self._mentions: dict[Term, bool] = {}

    def _slots_of(self, f: Term) -> tuple[Slot, ...]:
        name = f.name
        if not isinstance(name, Uninterpreted) or not isinstance(name.owner, Stored):
            return ()
        if name not in self.slots:
            count = self.scope.slots.get(name.owner.name, 0)
            sizes = (2 if a.sort == t.BOOL else len(self.scope.elements(a.sort)) for a in f.args)
            self.slots[name] = tuple(_slot(name, i, f.args) for i in range(count)) if prod(sizes) > _LARGE else ()
        return self.slots[name]

    def _has_slots(self, f: Term) -> bool:
        if f not in self._mentions:
            self._mentions[f] = bool(self._slots_of(f)) or any(map(self._has_slots, f.args))
        return self._mentions[f]

    def _relation(self, f: Term, env: dict[Name, int]) -> int:
        if slots := self._slots_of(f):
            return self.formula(t.or_(*(t.and_(s.used, *map(t.eq, f.args, s.fields)) for s in slots)), env)
        return super()._relation(f, env)

    def _expand(self, bound: tuple[Term, ...], body: Term, env: dict[Name, int], sign: int) -> int:
        if not self._has_slots(body):
            return super()._expand(bound, body, env, sign)
        if (key := (bound, body, sign)) not in self._instances:
            names = frozenset(v.name for v in bound)
            cases = self._cases(body, sign < 0, names, names)
            self._instances[key] = [_instance(bound, body, sign, case) for case in cases]
        found = []
        for rest, instance in self._instances[key]:
            if (x := super()._expand(rest, instance, env, sign)) == NO:
                return NO
            found.append(x)
        return self.circuit.all_of(found)

    def _cases(self, f: Term, truth: bool, names: frozenset[Name], inner: frozenset[Name]) -> list[_Case]:
        """Values for `names`, free of the `inner` variables. If the formula has this truth value, one case applies."""
        if f.free.isdisjoint(names):
            return [{}]
        match f.op:
            case "not":
                return self._cases(f.args[0], not truth, names, inner)
            case "forall" | "exists":
                return self._cases(f.args[0], truth, names, inner.union(v.name for v in f.bound))
            case "and" | "or":
                parts = [self._cases(a, truth, names, inner) for a in f.args]
                return _either(parts) if (f.op == "or") == truth else _together(parts)
            case "app" if truth and (slots := self._slots_of(f)):
                return [{a.name: x for a, x in zip(f.args, s.fields, strict=True) if a.name in names} for s in slots]
            case "eq" if truth:
                for a, b in (f.args, f.args[::-1]):
                    if a.name in names and b.free.isdisjoint(inner) and not b.quantified:
                        return [{a.name: b}]
        return [{}]


def _slot(relation: Uninterpreted, number: int, args: Sequence[Term]) -> Slot:
    place = t.integer(number)
    fields = (t.app(relation.part("item"), (place, t.integer(i)), a.sort) for i, a in enumerate(args))
    return Slot(t.app(relation.part("flag"), (place,), t.BOOL), tuple(fields))


def _either(parts: Sequence[list[_Case]]) -> list[_Case]:
    return [{}] if any({} in cases for cases in parts) else [case for cases in parts for case in cases]


def _together(parts: Sequence[list[_Case]]) -> list[_Case]:
    """The combined cases of those parts that give values to more variables, the most informative first."""
    found: list[_Case] = [{}]
    for cases in sorted(parts, key=lambda cases: -min(map(len, cases))):
        if len(found) * len(cases) <= _MOST_CASES and any(x.keys() - y.keys() for x in cases for y in found):
            found = [x | y for y in found for x in cases]
    return found


def _instance(bound: tuple[Term, ...], body: Term, sign: int, case: _Case) -> tuple[tuple[Term, ...], Term]:
    """The other variables, and the body in one case. A computed integer or object counts only if the scope has it."""
    open_ = (v for v in bound if v.name in case and isinstance(v.sort, ty.Int | Objects))
    within = t.and_(*(t.exists([v], t.eq(v, case[v.name])) for v in open_))
    instance = (t.implies if sign > 0 else t.and_)(within, t.substitute(body, case))
    return tuple(v for v in bound if v.name not in case), instance
