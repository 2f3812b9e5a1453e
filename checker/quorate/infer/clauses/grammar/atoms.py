"""The atoms of a spec in ascending order of cost: operators applied to terms, comparisons, and quantified atoms."""

import itertools
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from enum import IntEnum
from functools import cache

from quorate.infer.clauses.grammar.operators import FIELD, GUARD, Operators
from quorate.infer.clauses.grammar.phrases import ExpressionMaker, Operator, Phrase, apply_operator, with_holes
from quorate.infer.clauses.grammar.quorums import Quorums
from quorate.infer.clauses.grammar.usage import Usage
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.ir import build
from quorate.language.threads import as_position_test, as_thread_part
from quorate.language.traverse import subterms
from quorate.support.frozen import frozen_by_identity

ATOM = 6
"""The cost of an atom, without its terms. phrases.py explains the unit."""
VARIABLES = 4
"""The cost of a comparison of two variables."""
UNUSUAL_PLACE = 4
"""The extra cost of a term in a place where the spec has none like it."""
UNUSUAL_PAIR = 3
"""The extra cost of a comparison of two terms that the spec never relates."""
PATTERN_PREMISE = 3
"""The extra cost of a premise that a variable for a message can express too."""

BY_QUORUM, IN_QUORUM, FOR_SOME = 5, 2, 8
"""The extra costs of `exists q: forall x in q`, of `exists x in q`, and of `exists x`."""
PAIR_IN_QUORUM_DISCOUNT = 3
"""Two literals under one `exists x in q` cost this much less than their sum."""
UNUSUAL_SETS = 10
"""The extra cost of a comparison of two sets that the spec never compares."""

MAX_TERM, MAX_ATOM = 12, 22
"""The greatest costs of a term and of an atom. Higher ones allow more lemmas, but the number of atoms grows quickly."""
MAX_QUANTIFIED = 5
"""The greatest cost of the terms of an atom that is put under `exists`. Such atoms are slow to test."""
NEVER = 200
"""A cost above each bound of a search."""
MAX_HOLES = 6
"""The most holes of an atom. Each further hole multiplies the ways to fill it with variables."""
MAX_IN_QUORUMS = 28
"""The number of literals of which pairs are put under `exists x in q`."""


type _ByCost = dict[int, list[Phrase]]
type _Choices = list[tuple[Operator, list[_ByCost]]]  # the arguments for each place


class Twins(IntEnum):
    """Whether an atom compares a phrase with itself. If so, its halves must get different variables."""

    UNLIKE = 0
    ORDERED = 1
    SYMMETRIC = 2


@frozen_by_identity
class AtomPattern:
    """An atom with holes."""

    phrase: Phrase
    costs: tuple[int, int]
    """Its cost as a conclusion, and as a premise."""
    twins: Twins = Twins.UNLIKE
    compared: int = 0
    """A bit for each hole that is by itself a side of a comparison."""


class Atoms:
    def __init__(self, operators: Operators, usable: Sequence[Operator], make: ExpressionMaker, usage: Usage) -> None:
        self._make, self._usage, self._operators, self._spec = make, usage, operators, operators.spec
        self._lift, self._unwrap, self._comparison = (
            cache(self._lift_operator),
            cache(self._unwrap_operator),
            cache(self._comparison_operator),
        )
        self._tests = [each for each in usable if each.type == ty.Bool() and not isinstance(each.expr, ir.Const)]
        functions = [each for each in usable if each not in self._tests]
        holes = [Phrase(type_) for type_ in operators.variables]
        plain = self._terms_of(filter(self._is_plain, functions), holes)
        others = [each for each in functions if not self._is_plain(each)]
        self._arguments = [*holes, *plain, *self._terms_of(others, [*holes, *plain])]
        self._terms = [*holes, *plain, *self._terms_of(others, self._arguments)]

    def patterns_by_cost(self, quoted: Iterable[Operator], quorums: Quorums) -> Iterator[AtomPattern]:
        waiting: dict[int, list[AtomPattern]] = defaultdict(list)
        for each in quoted:
            waiting[each.cost].append(AtomPattern(with_holes(each), (each.cost, each.cost)))
        groups: dict[ty.Type, dict[int, list[Phrase]]] = defaultdict(lambda: defaultdict(list))
        for term in self._terms:
            is_quorum = term.operator is None and term.type in self._operators.quorums
            if term.type != ty.Bool() and not self._operators.is_message(term.type) and not is_quorum:
                groups[ty.erase_ranges(_strip_option(term.type))][term.cost].append(term)
        simple: list[AtomPattern] = []
        tests = self._choices(self._tests, self._arguments, MAX_ATOM - ATOM)
        for cost in range(MAX_ATOM - ATOM + 1):
            found = [self._test_atom(each) for each in _applications(tests, cost)]
            for type_, by_cost in groups.items():
                found += self._comparisons(type_, by_cost, cost)
            if cost <= MAX_QUANTIFIED:
                simple += found
            if cost == MAX_QUANTIFIED:
                found += (*self._existential_atoms(simple, quorums), *self._field_atoms())
            for atom in found:
                waiting[min(atom.costs)].append(atom)
            for due in sorted(each for each in waiting if each <= ATOM + cost):
                yield from waiting.pop(due)

    # --- applications

    def _is_plain(self, operator: Operator) -> bool:
        """Whether the operator has no parameters, except perhaps a message or the item of a set of records."""
        return all(each.type in self._operators.messages for each in operator.parameters)

    def _terms_of(self, operators: Iterable[Operator], terms: Sequence[Phrase]) -> list[Phrase]:
        choices = self._choices(operators, terms, MAX_TERM)
        return [term for cost in range(MAX_TERM + 1) for term in _applications(choices, cost)]

    def _choices(self, operators: Iterable[Operator], terms: Sequence[Phrase], most: int) -> _Choices:
        by_type: dict[ty.Type, list[Phrase]] = defaultdict(list)
        for term in terms:
            by_type[ty.erase_ranges(_strip_option(term.type))].append(term)
        fitting = cache(
            lambda type_, place: self._arguments_by_cost(
                type_, place, by_type[ty.erase_ranges(_strip_option(type_))], most
            )
        )
        return [(o, [*map(fitting, self._operators.argument_types(o), o.places)]) for o in operators]

    def _arguments_by_cost(self, wanted: ty.Type, place: str, terms: Iterable[Phrase], most: int) -> _ByCost:
        """The terms that can be in a place, by what they cost there."""
        found = {0: [self._empty_value(wanted)]} if isinstance(wanted, ty.Option) else {}
        for term in terms:
            usual = not term.head or self._usage.are_related(place, term.head)
            usual &= not (_is_constant(term) and term.cost)
            cost = term.cost + (0 if usual else 1 if term.cost == FIELD else UNUSUAL_PLACE)
            in_range = not isinstance(_strip_option(wanted), ty.Range) or _strip_option(term.type) == _strip_option(
                wanted
            )
            if cost <= most and in_range:
                argument = self._coerce(wanted, term)
                found.setdefault(cost + argument.cost - term.cost, []).append(argument)
        return found

    def _coerce(self, wanted: ty.Type, term: Phrase) -> Phrase:
        if isinstance(wanted, ty.Option) == isinstance(term.type, ty.Option):
            return term
        return apply_operator((self._lift if isinstance(wanted, ty.Option) else self._unwrap)(term.type), (term,))

    def _lift_operator(self, type_: ty.Type) -> Operator:
        item, option = self._make.binder(type_), ty.Option(type_)
        return Operator(
            (item,), ir.Lift(self._make.reference(item), type=ty.erase_ranges(option), span=self._make.span), option, 0
        )

    def _unwrap_operator(self, type_: ty.Type) -> Operator:
        option = self._make.binder(type_)
        item = build.unwrap(self._make.reference(option))
        return Operator((option,), item, _strip_option(type_), GUARD, self._make.guards(item))

    def _empty_value(self, type_: ty.Type) -> Phrase:
        type_, span = ty.erase_ranges(type_), self._make.span
        value = build.set_of(type_, (), span) if isinstance(type_, ty.Set) else ir.NoneValue(type=type_, span=span)
        return apply_operator(Operator((), value, type_, 0))

    def _test_atom(self, phrase: Phrase) -> AtomPattern:
        assert phrase.operator is not None
        expr, cost = phrase.operator.expr, ATOM + phrase.cost
        twice = isinstance(expr, ir.SentMatch) and ty.component_types(expr.messages.type)[0] in self._operators.messages
        is_case = isinstance(expr, ir.Binary) and any(map(self._is_one_case, phrase.arguments))
        return AtomPattern(phrase, (cost, NEVER if is_case else cost + PATTERN_PREMISE * twice))

    def _is_one_case(self, term: Phrase) -> bool:
        """Whether it is a new record with a literal, though a variable for an item can cover all cases at once."""
        return _is_built(term) and term.type in self._operators.messages and any(map(_is_constant, term.arguments))

    # --- comparisons

    def _comparison_operator(self, relation: ir.BinaryOperator, type_: ty.Type) -> Operator:
        left, right = self._make.binder(type_), self._make.binder(type_)
        return Operator(
            (left, right),
            build.compare(self._make.reference(left), relation, self._make.reference(right)),
            ty.Bool(),
            0,
        )

    def _comparisons(self, type_: ty.Type, by_cost: dict[int, list[Phrase]], cost: int) -> Iterator[AtomPattern]:
        """The comparisons of terms whose costs have this sum."""
        for term in by_cost[cost]:
            if isinstance(term.type, ty.Option | ty.Set):
                yield self._comparison_atom("==", term, self._empty_value(term.type), ATOM + cost)
        for low in range(cost // 2 + 1):
            lower, higher = by_cost[low], by_cost[cost - low]
            pairs = (
                itertools.combinations_with_replacement(lower, 2)
                if lower is higher
                else itertools.product(lower, higher)
            )
            for a, b in pairs:
                if (of_pair := self._pair_cost(a, b)) is not None:
                    yield from self._relations(type_, b, a, of_pair)

    def _pair_cost(self, a: Phrase, b: Phrase) -> int | None:
        """The cost of a comparison, or None if there is no such atom."""
        if a.messages and b.messages and a.messages != b.messages and a.cost + b.cost > 2 * FIELD:
            return None
        if a.operator is None and b.operator is None:
            return VARIABLES
        if len(a.holes) + len(b.holes) > MAX_HOLES or (not a.holes and a is b):
            return None
        if _is_built(a) and _is_built(b):
            return None
        if a.type in self._operators.messages and all(x.operator is None or _is_built(x) for x in (a, b)):
            return None  # the fields of the item say the same
        usual = not a.head or not b.head or self._usage.are_related(a.head, b.head)
        more = UNUSUAL_SETS if isinstance(a.type, ty.Set) else 1 if FIELD in (a.cost, b.cost) else UNUSUAL_PAIR
        return ATOM + a.cost + b.cost + (0 if usual else more)

    def _relations(self, type_: ty.Type, a: Phrase, b: Phrase, cost: int) -> Iterator[AtomPattern]:
        yield self._comparison_atom("==", a, b, cost)
        if isinstance(type_, ty.Set) and not isinstance(a.type, ty.Option) and not isinstance(b.type, ty.Option):
            relation: ir.BinaryOperator = "subset"
        elif isinstance(type_, ty.Int) or (isinstance(type_, ty.Order) and not _is_constant(a) and not _is_constant(b)):
            relation = "<"
        else:
            return
        yield self._comparison_atom(relation, a, b, cost)
        if a is not b:
            yield self._comparison_atom(relation, b, a, cost)

    def _comparison_atom(self, relation: ir.BinaryOperator, a: Phrase, b: Phrase, cost: int) -> AtomPattern:
        type_ = a.type if isinstance(a.type, ty.Option) else b.type
        twins = Twins.UNLIKE if a is not b else Twins.SYMMETRIC if relation == "==" else Twins.ORDERED
        sides = self._coerce(type_, a), self._coerce(type_, b)
        compared = (a.operator is None) | (b.operator is None) << len(a.holes)
        return AtomPattern(
            apply_operator(self._comparison(relation, ty.erase_ranges(type_)), sides), (cost, cost), twins, compared
        )

    # --- quantifiers

    def _existential_atoms(self, simple: Sequence[AtomPattern], quorums: Quorums) -> Iterator[AtomPattern]:
        """Atoms that say that something exists. They are only conclusions: as premises, they need no quantifier."""
        make = self._make
        simple = [a for a in simple if not a.phrase.messages and not a.twins and a.costs[0] > VARIABLES]
        simple = sorted(
            (a for a in simple if not any(isinstance(h, ty.Quorum | ty.Set) for h in a.phrase.holes)),
            key=lambda a: a.costs[0],
        )
        for kind in (*quorums.declared, *quorums.counted):
            member = make.binder(kind.of)
            for cost, parameters, formula in (each for atom in simple for each in self._literals(atom, member)):
                atom = _conclusion_atom(parameters, kind.holds_in_some_quorum(member, formula), cost + BY_QUORUM)
                yield atom if kind.is_enough is None else replace(atom, costs=(atom.costs[0], atom.costs[0]))
        for kind in {kind.whole.type: kind for kind in quorums.declared}.values():
            whole = make.binder(kind.whole.type)
            member = make.binder(kind.of, make.reference(whole))
            literals = [each for atom in simple for each in self._literals(atom, member)]
            for cost, parameters, formula in literals:
                yield _conclusion_atom((whole, *parameters), _exists(member, formula), cost + IN_QUORUM)
            for (p, first, a), (q, second, b) in itertools.combinations(literals[:MAX_IN_QUORUMS], 2):
                if len(first) + len(second) < MAX_HOLES and (not first or first != second):
                    both = _exists(member, build.all_of((a, b)))
                    yield _conclusion_atom((whole, *first, *second), both, p + q - PAIR_IN_QUORUM_DISCOUNT)
        for sort in self._spec.sorts:
            element = make.binder(ty.Sort(sort.name))
            for atom in simple:
                if atom.phrase.operator is not None and not isinstance(atom.phrase.operator.expr, ir.SentMatch):
                    for cost, parameters, formula in self._literals(atom, element):
                        if not self._may_hold_of_idle_thread(formula):
                            yield _conclusion_atom(parameters, _exists(element, formula), cost + FOR_SOME)

    def _may_hold_of_idle_thread(self, literal: ir.Expr) -> bool:
        """That some thread is idle is true in most sampled states, but only because the instances have enough."""
        if test := as_position_test(self._spec, literal):
            return ir.IDLE in test.values
        return any(as_thread_part(self._spec, part) for part in subterms(literal))

    def _field_atoms(self) -> Iterator[AtomPattern]:
        """The atoms `exists m in S: m.field == x`. With them, a lemma can say that an item is in transit."""
        make = self._make
        for kind, stored in self._operators.messages.items():
            for name, part in ty.fields(self._spec, kind) if isinstance(kind, ty.Record) else ():
                if isinstance(part, ty.Sort):
                    item, value = make.binder(kind, stored.expr), make.binder(part)
                    field = ir.FieldOf(make.reference(item), name, type=part, span=make.span)
                    has_it = _exists(item, build.compare(field, "==", make.reference(value)))
                    yield _conclusion_atom((*stored.keys, value), has_it, ATOM + FIELD + FOR_SOME)

    def _literals(self, atom: AtomPattern, bound: ir.Binder) -> Iterator[tuple[int, tuple[ir.Binder, ...], ir.Expr]]:
        """The atom and its negation with a bound name in one hole. Each has its cost and its other parameters."""
        make = self._make
        for place in (i for i, hole in enumerate(atom.phrase.holes) if hole == bound.type):
            binders = [bound if i == place else make.binder(hole) for i, hole in enumerate(atom.phrase.holes)]
            guards: list[ir.Expr] = []
            formula = atom.phrase.fill_holes(map(make.reference, binders), guards)
            formula = build.all_of((*guards, formula))
            others = tuple(each for each in binders if each is not bound)
            yield from ((atom.costs[0], others, each) for each in (formula, build.negate(formula)))


def _applications(choices: _Choices, cost: int) -> Iterator[Phrase]:
    """The applications that have exactly this cost, and fields of at most one kind of messages."""
    for operator, places in choices:
        for costs in _cost_splits(places, cost - operator.cost):
            for arguments in itertools.product(*(place[p] for place, p in zip(places, costs, strict=True))):
                phrase = Phrase(operator.type, operator, arguments, cost)
                if len(phrase.messages) <= 1 and len(phrase.holes) <= MAX_HOLES and not _is_contrived(phrase):
                    yield phrase


def _is_contrived(phrase: Phrase) -> bool:
    """Whether it is a pattern for messages with unusual terms in it. There are many, and each is slow to test."""
    assert phrase.operator is not None
    extra_costs = phrase.cost - phrase.operator.cost - sum(each.cost for each in phrase.arguments)
    return isinstance(phrase.operator.expr, ir.SentMatch) and extra_costs > 1


def _cost_splits(places: Sequence[_ByCost], total: int) -> Iterator[tuple[int, ...]]:
    if not places:
        yield from [()] if total == 0 else ()
        return
    for cost in places[0]:
        if cost <= total:
            yield from ((cost, *rest) for rest in _cost_splits(places[1:], total - cost))


def _exists(binder: ir.Binder, body: ir.Expr) -> ir.Expr:
    return build.quantified("exists", (binder,), body)


def _conclusion_atom(parameters: tuple[ir.Binder, ...], formula: ir.Expr, cost: int) -> AtomPattern:
    phrase = with_holes(Operator(parameters, formula, ty.Bool(), cost))
    return AtomPattern(phrase, (cost + (0 if parameters else UNUSUAL_PLACE), NEVER))


def _strip_option(type_: ty.Type) -> ty.Type:
    return type_.item if isinstance(type_, ty.Option) else type_


def _is_built(term: Phrase) -> bool:
    """Whether it is a literal or a new record, and not a value from the state or a variable."""
    return not term.head and term.operator is not None and not isinstance(term.operator.expr, ir.FieldOf)


def _is_constant(term: Phrase) -> bool:
    return term.operator is not None and isinstance(term.operator.expr, ir.Const)
