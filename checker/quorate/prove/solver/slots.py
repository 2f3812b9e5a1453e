"""Slots: in a finite scope, a large set of messages is a few unknown messages, not a variable for each possible one.

A quantifier over the sent messages then has an instance for each slot. A structure with slots is also one without, so
counterexamples stay true. But one with more messages is missed, so the absence of a structure only suggests premises.
Sets of a wide type have too many possible members in each scope, so they get slots wherever they are. So do all but
the smallest bags, whose sums would have too many values. There, a slot is one copy.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.prove.counting.linear import balanced_sum
from quorate.prove.logic import terms as t
from quorate.prove.logic.queues import ZERO, number_if
from quorate.prove.logic.symbols import CollectionSort, SpecVariable, Uninterpreted
from quorate.prove.logic.terms import Name, Term
from quorate.prove.solver.grounding import NO, Cases, FiniteScope, Grounder, has_wide_variables
from quorate.support.frozen import frozen

_LARGE_SET_SIZE = 200  # a set with more possible messages gets slots
_LARGE_BAG_SIZE = 6
_MAX_CASES = 16  # of one conjunction; further variables are expanded as usual
_SUBSTITUTION_COST = 50  # units of work for each variable of a case

_Case = dict[Name, Term]
"""Values for some variables of a quantifier."""


@frozen
class Slot:
    """An unknown message, and whether it is in the set."""

    used: Term
    fields: tuple[Term, ...]

    def holds_row(self, row: Sequence[Term]) -> Term:
        return t.and_(self.used, *map(t.eq, row, self.fields))


def bag_relation_of(name: Name) -> Uninterpreted | None:
    """The relation of a bag, if this is the symbol for its copies."""
    if not isinstance(name, Uninterpreted) or "copies" not in name.path:
        return None
    return replace(name, path=tuple("bag" if part == "copies" else part for part in name.path))


def with_slots(scope: FiniteScope, spec: ir.Spec) -> FiniteScope:
    """The scope with a slot for each element of its largest sort, so that a whole quorum can have sent a message."""
    count = max([2, *(size for sort, size in scope.sizes.items() if isinstance(sort, ty.Sort))])
    sets = (v.name for v in spec.variables if isinstance(v.type, ty.Set) and isinstance(v.type.item, ty.Message))
    return replace(scope, slots=dict.fromkeys(sets, count))


def make_grounder(scope: FiniteScope) -> Grounder:
    return SlotGrounder(scope) if scope.slots or scope.rows else Grounder(scope)


class SlotGrounder(Grounder):
    """Grounds the relations of large sets by their slots, if the scope has any."""

    def __init__(self, scope: FiniteScope) -> None:
        super().__init__(scope)
        self.slots: dict[Name, tuple[Slot, ...]] = {}
        """For each relation so far. One that is grounded as usual has none."""
        self.widest = 0
        """The most possible members of a large bag or wide set so far."""
        self._instances: dict[tuple[tuple[Term, ...], Term, int], list[tuple[tuple[Term, ...], Term]]] = {}
        self._by_slots: dict[Term, Term] = {}
        self._mentions: dict[Term, bool] = {}

    def _slots_of(self, f: Term) -> tuple[Slot, ...]:
        name = f.name
        if not isinstance(name, Uninterpreted) or f.sort != t.BOOL or name.path[-1:] in (("flag",), ("item",)):
            return ()
        if name not in self.slots:
            count = self.scope.slots.get(name.owner.name, 0) if isinstance(name.owner, SpecVariable) else 0
            size, is_bag = self.scope.count_combinations(f.args), "bag" in name.path
            is_large = size > (_LARGE_BAG_SIZE if is_bag else _LARGE_SET_SIZE)
            if self.scope.rows and is_large and (is_bag or name.path[-1:] == ("wide",)):
                count, self.widest = self.scope.rows, max(self.widest, size)
            self.slots[name] = tuple(_make_slot(name, i, f.args) for i in range(count)) if is_large else ()
        return self.slots[name]

    def _has_slots(self, f: Term) -> bool:
        if f not in self._mentions:
            self._mentions[f] = bool(self._slots_of(f)) or any(map(self._has_slots, f.args))
        return self._mentions[f]

    def _ground_relation(self, f: Term, env: dict[Name, int]) -> int:
        if slots := self._slots_of(f):
            if f not in self._by_slots:
                self._by_slots[f] = t.or_(*(s.holds_row(f.args) for s in slots))
            return self.ground_formula(self._by_slots[f], env)
        return super()._ground_relation(f, env)

    def _ground_scalar_uncached(self, x: Term, env: dict[Name, int]) -> Cases:
        if (bag := bag_relation_of(x.name)) and (slots := self._slots_of(t.app(bag, x.args, t.BOOL))):
            return self.ground_scalar(balanced_sum([number_if(s.holds_row(x.args)) for s in slots]), env)
        return super()._ground_scalar_uncached(x, env)

    def _expand_quantifier(self, bound: tuple[Term, ...], body: Term, env: dict[Name, int], sign: int) -> int:
        if not self._has_slots(body) and not has_wide_variables(bound):
            return super()._expand_quantifier(bound, body, env, sign)
        if (key := (bound, body, sign)) not in self._instances:
            self._instances[key] = [
                _instantiate_case(bound, body, sign, case) for case in self.covering_cases(bound, body, sign < 0)
            ]
        found = []
        for rest, instance in self._instances[key]:
            if (x := super()._expand_quantifier(rest, instance, env, sign)) == NO:
                return NO
            found.append(x)
        return self.circuit.all_of(found)

    def _ground_total(self, x: Term, env: dict[Name, int]) -> Cases:
        if x not in self._by_slots:
            self._by_slots[x] = (
                self._split_total_by_cases(x) if has_wide_variables(x.bound) or self._has_slots(x) else x
            )
        return super()._ground_total(x, env) if self._by_slots[x] == x else self.ground_scalar(self._by_slots[x], env)

    def _split_total_by_cases(self, x: Term) -> Term:
        """A sum or size with a part for each case in which its term is not 0."""
        term, parts = number_if(x.args[0]) if x.op == "count" else x.args[0], []
        member = _nonzero_condition(term)
        for case in [*self.covering_cases(x.bound, member, True)]:
            if not case:
                return x
            rest, instance = _instantiate_case(x.bound, member, -1, case)
            parts.append(t.total(rest, number_if(instance, t.substitute(term, case))))
            is_counted = t.and_(*(t.eq(v, case[v.name]) for v in x.bound if v.name in case))
            member = t.and_(member, t.not_(is_counted))
        return balanced_sum(parts)

    def covering_cases(self, bound: Sequence[Term], f: Term, truth: bool) -> Iterator[_Case]:
        """Values for some of the variables. If the formula has this truth value, one case applies."""
        names = frozenset(v.name for v in bound)
        for case in self._find_cases(f, truth, names, names):
            self.meter.spend(_SUBSTITUTION_COST * len(bound))
            rest = [v for v in bound if v.name not in case]
            if case and has_wide_variables(rest):
                yield from (case | more for more in self.covering_cases(rest, t.substitute(f, case), truth))
            else:
                yield case

    def _find_cases(self, f: Term, truth: bool, names: frozenset[Name], inner: frozenset[Name]) -> list[_Case]:
        """Values for `names`, free of the `inner` variables. If the formula has this truth value, one case applies."""
        if f.free.isdisjoint(names):
            return [{}]
        match f.op:
            case "not":
                return self._find_cases(f.args[0], not truth, names, inner)
            case "forall" | "exists" if (f.op == "exists") == truth and has_wide_variables(f.bound):
                own = frozenset(v.name for v in f.bound)  # `{s.note for s in slots}` has a case for each slot
                bodies = (
                    t.substitute(f.args[0], case) for case in self._find_cases(f.args[0], truth, own, inner | own)
                )
                return _union_of_cases([self._find_cases(body, truth, names, inner | own) for body in bodies])
            case "forall" | "exists":
                return self._find_cases(f.args[0], truth, names, inner.union(v.name for v in f.bound))
            case "and" | "or":
                parts = [self._find_cases(a, truth, names, inner) for a in f.args]
                return _union_of_cases(parts) if (f.op == "or") == truth else _product_of_cases(parts)
            case "app" if truth and (slots := self._slots_of(f)):
                return [{a.name: x for a, x in zip(f.args, s.fields, strict=True) if a.name in names} for s in slots]
            case "iff" if not truth:
                return _union_of_cases([self._find_cases(side, True, names, inner) for side in f.args])
        for v, value in t.variable_equations(f, truth):
            if v.name in names and value.free.isdisjoint(inner) and not value.quantified:
                return [{v.name: value}]
        return [{}]


def _nonzero_condition(term: Term) -> Term:
    """A formula that is true wherever the term is not 0."""
    if term.op == "ite" and term.args[2] == ZERO:
        return t.and_(term.args[0], _nonzero_condition(term.args[1]))
    return (
        t.or_(*map(_nonzero_condition, term.args[-2:])) if term.op in ("add", "sub", "ite") else t.truth(term != ZERO)
    )


def _make_slot(relation: Uninterpreted, number: int, args: Sequence[Term]) -> Slot:
    place = t.integer(number)
    fields = (t.app(relation.extend_path("item"), (place, t.integer(i)), a.sort) for i, a in enumerate(args))
    return Slot(t.app(relation.extend_path("flag"), (place,), t.BOOL), tuple(fields))


def _union_of_cases(parts: Sequence[list[_Case]]) -> list[_Case]:
    distinct = {frozenset(case.items()): case for cases in parts for case in cases}
    return [{}] if frozenset() in distinct else [*distinct.values()]


def _product_of_cases(parts: Sequence[list[_Case]]) -> list[_Case]:
    """The combined cases of those parts that give values to more variables, the most informative first."""
    found: list[_Case] = [{}]
    for cases in sorted(parts, key=lambda cases: -min(map(len, cases))):
        is_small = len(found) * len(cases) <= _MAX_CASES or 1 in (len(found), len(cases))
        if is_small and any(x.keys() - y.keys() for x in cases for y in found):
            found = [x | y for y in found for x in cases]
    return found


def _instantiate_case(bound: tuple[Term, ...], body: Term, sign: int, case: _Case) -> tuple[tuple[Term, ...], Term]:
    """The other variables, and the body in one case. A computed integer or object counts only if the scope has it."""
    open_ = (v for v in bound if v.name in case and isinstance(v.sort, ty.Int | CollectionSort))
    within = t.and_(*(t.exists([v], t.eq(v, case[v.name])) for v in open_))
    instance = (t.implies if sign > 0 else t.and_)(within, t.substitute(body, case))
    return tuple(v for v in bound if v.name not in case), instance
