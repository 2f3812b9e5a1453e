"""The integer terms that a lemma can relate, and the tests on which it can depend."""

from collections.abc import Iterator, Sequence
from itertools import combinations, permutations, product
from typing import NamedTuple

from quorate.infer.clauses.derivation.terms import Term, Terms
from quorate.infer.clauses.grammar.operators import Operators
from quorate.language import control_paths as cp
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.transit import count_expression, in_transit_copies_of, in_transit_with_fields
from quorate.language.ir import build
from quorate.language.traverse import subterms, walk_with_callees

_MAX_PAIRS, _FEW_TAGS = 60, 4


class GuardedTerm(NamedTuple):
    """A term that is defined if the guards are true."""

    term: Term
    guards: tuple[Term, ...] = ()


class Quantities:
    """The `numbers`, `tests` and `constants` of a spec. All of them use the same variable for a key of one type."""

    def __init__(self, terms: Terms, operators: Operators) -> None:
        self._terms, self._operators, spec = terms, operators, terms.spec
        self._start = {terms.intern(terms.make.read(v)): terms.intern(v.initial) for v in spec.variables if v.initial}
        self._parts = list(self._state_parts())
        integers = [each for each in self._parts if each.term.type == ty.Int()]
        self.numbers = [
            each for each in integers if each.term.variables or terms.analysis.variables_read(each.term.expr)
        ]
        self.indices = {each.term for each in self.numbers if operators.usage.is_index(each.term.expr)}
        """The numbers that name places. They are not added up, and no size or sum bounds them."""
        self._amounts = [each for each in self.numbers if each.term not in self.indices]
        self._keys = [*dict.fromkeys(key for each in self._parts for key in _numeric_keys(each.term))]
        self.entries = [each for number in self.numbers for each in self._entries_by_tag(number)]
        self.constants = [each.term for each in integers if each not in self.numbers and not each.guards]
        self.numbers += map(GuardedTerm, self._keys)
        self.indices.update(self._keys)
        self.sizes = [
            terms.intern(ir.SizeOf(ty.Sort(s.name), type=ty.Int(), span=spec.span)) for s in spec.sorts if not s.single
        ]
        tested = (each for each in self._parts if not _tests_any_number(each.term))
        self.tests = [GuardedTerm(test, each.guards) for each in tested for test in self._tests(each.term)]

    def _key_variable(self, type_: ty.Type, beside: list[Term]) -> Term:
        is_single = ty.show(type_) in self._terms.spec.fixed_sizes
        return self._terms.constant(type_, 0) if is_single else self._terms.universal(type_, beside)

    def _entries_by_tag(self, number: GuardedTerm) -> Iterator[GuardedTerm]:
        """The entries of a map whose only key is an enum or a `Bool`, such as the tallies of a vote."""
        if (
            len(keys := [*number.term.variables]) == 1
            and not number.guards
            and len(self._tag_values(keys[0].type)) <= _FEW_TAGS
        ):
            yield from (
                GuardedTerm(self._terms.substitute(number.term, {keys[0]: tag}))
                for tag in self._tag_values(keys[0].type)
            )

    def _state_parts(self) -> Iterator[GuardedTerm]:
        """The parts of the variables, constants, definitions and messages."""
        terms, sets = self._terms, self._operators.messages
        for each in self._operators.all_operators():
            keys: dict[Term, Term] = {}
            for binder in each.parameters:
                keys[terms.intern(build.use(binder))] = self._key_variable(binder.type, [*keys.values()])
            term, *guards = (terms.substitute(terms.intern(x), keys) for x in (each.expr, *each.guards))
            members = [x for x in term.variables if x.type in sets]
            if any(sets[x.type].keys for x in members):
                continue
            guards[:0] = (terms.compare(x, "in", terms.intern(sets[x.type].expr)) for x in members)
            if each.head and term.operation is not ir.SentMatch and not _is_in_transit(term):
                yield GuardedTerm(term, tuple(guards))
            if term.type == ty.Option(ty.Int()):
                yield GuardedTerm(terms.content(term), (*guards, terms.is_present(term)))
            match term:
                case Term("in", (Term(ir.Local, type=ty.Record()) as item, _)) if not ty.union_decl(
                    terms.spec, item.type
                ):
                    yield from (GuardedTerm(field, (*guards, term)) for field in terms.fields(item) if not members)

    def _tests(self, term: Term) -> Iterator[Term]:
        terms, type_, values = self._terms, term.type, []
        if type_ == ty.Bool():
            yield term
        if isinstance(type_, ty.Option):
            yield terms.is_present(term)
            type_ = type_.item
        if isinstance(type_, ty.Enum) or term.type == ty.Option(ty.Bool()):
            values = self._tag_values(type_)
        elif isinstance(type_, ty.Sort) and type_.name not in terms.spec.fixed_sizes:
            values = [self._key_variable(type_, [term])]
        yield from (terms.compare(term, "==", x if x.type == term.type else terms.lift(x)) for x in values)

    def tests_at_stored_keys(self) -> Iterator[GuardedTerm]:
        """The tests with a stored value as a key, such as `done[current]`."""
        terms = self._terms
        stored = [x for x, guards in self._parts if not guards and isinstance(x.type, ty.Sort | ty.Order)]
        for (test, guards), value in product(self.tests, stored):
            for key in () if guards else test.variables:
                if key.type == value.type and key not in value.variables:
                    yield GuardedTerm(terms.substitute(test, {key: value}))

    def _tag_values(self, type_: ty.Type) -> list[Term]:
        """The values of `Bool` or an enum."""
        cases = [i for each in self._terms.spec.enums if ty.Enum(each.name) == type_ for i in range(len(each.values))]
        return [self._terms.constant(type_, i) for i in ([True, False] if type_ == ty.Bool() else cases)]

    def transit_quantities(self) -> Iterator[GuardedTerm]:
        """The copies of each kind of messages, and the sums of their numbers, by up to two keys and a tag."""
        terms = self._terms
        for kind, variable in self._operators.in_transit.items():
            m = terms.universal(kind)
            fields, member = terms.fields(m), terms.compare(m, "in", terms.intern(terms.make.read(variable)))
            keys = [
                x for x in fields if isinstance(x.type, ty.Sort | ty.Order) and self._key_variable(x.type, []).variables
            ]
            for chosen in (each for count in range(3) for each in permutations(keys, count)):
                given: dict[Term, Term] = {}
                for field in chosen:
                    given[field] = self._key_variable(field.type, [*given.values()])
                for case in (given, *({**given, x: tag} for x in fields for tag in self._tag_values(x.type))):
                    pattern = in_transit_with_fields(
                        terms.spec, kind.name, (case[x].expr if x in case else None for x in fields)
                    )
                    yield GuardedTerm(terms.intern(count_expression(pattern)))
                tests = (member, *(terms.compare(x, "==", given[x]) for x in fields if x in given))
                yield from (GuardedTerm(self._sum_or_size(m, tests, x)) for x in fields if x.type == ty.Int())

    def totals(self) -> Iterator[GuardedTerm]:
        """The sizes and sums that change in a step that counts, as bags and queues do. No message is free in them."""
        terms, written = self._terms, set[str]()
        for path in (path for action in terms.spec.actions for path in cp.control_paths_of(terms.spec, action)):
            values = tuple(x.value for x in (*path.items, *path.updates) if isinstance(x, cp.Define | cp.Update))
            if any(_is_counting_operation(part) for value in values for part in _reached_subterms(terms, value)):
                written |= path.writes
        found = (x for x in self._totals() if not any(isinstance(key.type, ty.Message) for key in x.variables))
        changed = (self._with_first_keys(x) for x in found if written & terms.analysis.variables_read(x.expr))
        return map(GuardedTerm, dict.fromkeys(changed))

    def _with_first_keys(self, total: Term) -> Term:
        """The total with the usual variables for the keys that it leaves free."""
        keys: dict[Term, Term] = {}
        for x in total.variables:
            keys[x] = self._key_variable(self._terms.binders[x].type, [*keys.values()])
        return self._terms.substitute(total, keys)

    def _totals(self) -> Iterator[Term]:
        terms, in_transit = self._terms, self._operators.in_transit
        stored = (each for each in self._operators.messages.values() if isinstance(each.layout.type, ty.Set))
        sets = [terms.intern(each.expr) for each in stored if not each.keys]
        sets += [each.term for each in self._parts if isinstance(each.term.type, ty.Set) and not each.guards]
        sets = [each for each in sets if isinstance(each.type, ty.Set) and self._is_countable(each.type.item)]
        yield from (terms.intern(ir.Size(each.expr, type=ty.Int(), span=terms.spec.span)) for each in sets)
        for number, guards in self._amounts:
            keys = (x for x in number.variables if x.type not in in_transit and self._is_countable(x.type))
            yield from (self._sum_or_size(x, guards, number) for x in keys)
        yield from self._filtered_totals(self._filters())

    def _is_countable(self, item: ty.Type) -> bool:
        """Whether a proof can count such values."""
        return not any(isinstance(each, ty.Set | ty.Map | ty.Seq) for each in ty.types_in(item, self._terms.spec))

    def finer_totals(self) -> Iterator[GuardedTerm]:
        """The sizes and sums with two tests of one key, which read different variables."""
        reads = self._terms.analysis.variables_read
        tests = [each[0] for each in self._filters() if len(each) == 1 and len(each[0].variables) == 1]
        pairs = [
            (a, b) for a, b in combinations(tests, 2) if a.variables == b.variables and reads(a.expr) != reads(b.expr)
        ]
        return (GuardedTerm(x) for x in self._filtered_totals(pairs[:_MAX_PAIRS]) if not x.variables)

    def _filters(self) -> list[tuple[Term, ...]]:
        """The tests with their guards. Each is false initially, as far as its form shows."""
        terms = self._terms
        return [
            (*guards, terms.negated(test) if terms.substitute(test, self._start) is terms.true else test)
            for test, guards in self.tests
            if test.operation is not ir.Quantified and not any(map(_is_in_transit, guards))
        ]

    def _filtered_totals(self, filters: Sequence[tuple[Term, ...]]) -> Iterator[Term]:
        filters = [tests for tests in filters if all(self._is_countable(x.type) for x in tests[-1].variables)]
        for tests in filters:
            yield from (self._sum_or_size(x, tests) for x in tests[-1].variables if not isinstance(x.type, ty.Enum))
        for tests, (number, guards) in product(filters, self._amounts):
            yield from (
                self._sum_or_size(x, (*tests, *guards), number) for x in number.variables if x in tests[-1].variables
            )

    def _sum_or_size(self, x: Term, tests: tuple[Term, ...], number: Term | None = None) -> Term:
        """The sum of the number over the values of `x` that pass the tests, or else the size of their set."""
        terms, make = self._terms, self._terms.make
        members = (each for each in tests if each.operation == "in" and each.parts[0] is x)
        member = next((each for each in members if x not in each.parts[1].variables), None)
        binder = make.binder(terms.binders[x].type, member.parts[1].expr if member else None)
        bound, rest = {x: terms.intern(make.reference(binder))}, [each for each in tests if each is not member]
        where = terms.substitute(terms.all_of(rest), bound).expr if rest else None
        if x.type in self._operators.in_transit:
            copies = terms.intern(count_expression(in_transit_copies_of(terms.spec, x.expr)))
            number = copies if number is None else terms.arithmetic(copies, "*", number)
        if number is None:
            group = ir.SetOf((binder,), where, bound[x].expr, type=ty.Set(binder.type), span=make.span)
            return terms.intern(ir.Size(group if rest else binder.domain or group, type=ty.Int(), span=make.span))
        so_far, zero = make.binder(ty.Int()), make.constant(ty.Int(), 0)
        body = terms.arithmetic(terms.intern(make.reference(so_far)), "+", terms.substitute(number, bound)).expr
        return terms.intern(ir.Fold("sum", (binder, so_far), zero, where, body, type=ty.Int(), span=make.span))


def _numeric_keys(term: Term) -> Iterator[Term]:
    """The variables that are keys of maps, and numbers. Such a map is often filled up to a counter."""
    entries = (x for x in term.subterms() if x.operation is ir.At and isinstance(x.parts[0].type, ty.Map))
    return (x.parts[1] for x in entries if x.parts[1] in term.variables and x.parts[1].type == ty.Int())


def _tests_any_number(term: Term) -> bool:
    """Whether a formula has a number that is not a key. A quantity would share that variable only by chance."""
    return term.operation in (ir.Call, ir.Quantified) and any(x.type == ty.Int() for x in term.variables)


def _is_in_transit(test: Term) -> bool:
    """Whether it tests for a message in transit. Its copies say more."""
    return test.operation == "in" and test.parts[1].operation is ir.BagItems


def _reached_subterms(terms: Terms, value: ir.Expr) -> Iterator[ir.Expr]:
    """Yield the parts of a value and of the definitions that it calls, without the bounds of their types."""
    called = {part.name for part in walk_with_callees(terms.spec, value) if isinstance(part, ir.Call)}
    for whole in (value, *(terms.analysis.definitions[name].body for name in called)):
        yield from subterms(whole)


def _is_counting_operation(part: object) -> bool:
    adding = ir.Append | ir.Concat | ir.BagWith | ir.BagWithAll | ir.BagWithout | ir.Enqueue | ir.Dequeue
    return isinstance(part, adding) or (isinstance(part, ir.Binary) and part.operator in ("+", "-"))
