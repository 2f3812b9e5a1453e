"""Candidates for the sets of a ranking: the elements with a property, and numbers as sets that are as large."""

from collections.abc import Collection, Iterator
from dataclasses import replace
from functools import cached_property

from quorate.infer.rankings import formulas as f
from quorate.infer.rankings.vocabulary import Vocabulary
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.analyses.transit import (
    count_expression,
    in_transit_copies_of,
    in_transit_on_link,
    positions_expression,
    transit_variables,
)
from quorate.language.analyses.unbounded_types import unbounded_types_in
from quorate.language.control_paths import control_paths_of
from quorate.language.ir import build
from quorate.language.traverse import subterms, walk_with_callees, with_fresh_uids
from quorate.prove.liveness.footprints import moved_labels
from quorate.support.frozen import frozen_by_identity


@frozen_by_identity
class Candidate:
    """The set of all choices of the binders that satisfy the condition. Without binders, it is empty or not.

    `is_number`: the last binder only counts, so the condition cannot restrict another set. `least` has the positions of
    which a proof needs the first. `is_label`: the condition is one test of a program counter.
    """

    binders: tuple[ir.Binder, ...]
    condition: ir.Expr
    is_number: bool = False
    least: ir.Expr | None = None
    is_label: bool = False

    @cached_property
    def cost(self) -> int:
        """Small formulas are preferred: they are less often true by accident, and easier to prove.

        A condition on integers is costly, because it can replace a counter only while the numbers are small.
        """
        parts = [self.condition, *(binder.domain for binder in self.binders if binder.domain is not None)]
        sizes = (4 if isinstance(each, ir.Quantified) else 1 for part in parts for each in subterms(part))
        tests = () if self.is_number else subterms(self.condition)
        arithmetic = sum(isinstance(part, ir.Binary) and part.left.type == ty.Int() for part in tests)
        names = sum(5 if isinstance(binder.type, ty.Message) else 2 for binder in self.binders)
        return sum(sizes) + names + 6 * arithmetic

    def restrict(self, guard: Candidate) -> Candidate:
        """The elements that also satisfy the condition of the guard, whose binders are among those of this set."""
        parts = dict.fromkeys((*conjuncts(guard.condition), *conjuncts(self.condition)))
        needed = [part for part in parts if not isinstance(part, ir.Const)]
        return Candidate(self.binders, build.all_of(needed or [self.condition]), self.is_number, self.least)


def generate_candidates(vocabulary: Vocabulary) -> list[Candidate]:
    """All candidates with one condition, the cheapest first."""
    found = [
        *_from_atoms(vocabulary),
        *_from_numbers(vocabulary),
        *_from_queues(vocabulary),
        *_from_transit(vocabulary),
    ]
    return sorted(found, key=lambda each: each.cost)


def compared_keys(vocabulary: Vocabulary) -> Iterator[tuple[ir.Binder, ir.Expr]]:
    """The ordered values of the elements of a sort that steps compare. The step of the least one often helps."""
    spec, analysis = vocabulary.spec, Analysis(vocabulary.spec)
    compared: set[str] = set()
    for part in walk_with_callees(spec, spec.actions):
        if isinstance(part, ir.Extreme) or (isinstance(part, ir.Binary) and part.operator in ("<", "<=", ">", ">=")):
            compared |= analysis.variables_read(part)
    for term, type_ in vocabulary.numbers.items():
        names = vocabulary.names_in(term)
        is_key = [type(name.type) for name in names] == [ty.Sort] and isinstance(type_, ty.Order)
        if is_key and analysis.is_total(term) and compared & analysis.variables_read(term):
            (name,) = names
            if isinstance(term.type, ty.Option):
                has_value = build.compare(term, "!=", ir.NoneValue(type=term.type, span=term.span))
                own = replace(name, domain=with_fresh_uids(build.set_where(name, has_value)))
                yield own, term
            else:
                yield name, term


def _program_counters(spec: ir.Spec) -> set[str]:
    """The variables that steps only move from one label to another."""
    paths = (path for action in spec.actions for path in control_paths_of(spec, action))
    moves = {(u.variable, moved_labels(path, u) is not None) for path in paths for u in path.updates}
    return {name for name, _ in moves if (name, False) not in moves}


def _tests_label(atom: ir.Expr, counters: Collection[str]) -> bool:
    match atom:
        case ir.Binary("==" | "!=", ir.Read(name) | ir.At(ir.Read(name)), ir.Const()):
            return name in counters
        case _:
            return False


def _from_atoms(vocabulary: Vocabulary) -> Iterator[Candidate]:
    counters = _program_counters(vocabulary.spec)
    for atom in vocabulary.atoms:
        names, defined = vocabulary.names_in(atom), f.definedness_conditions(atom)
        is_label = _tests_label(atom, counters)
        if any(
            binder.domain is not None and atom == build.compare(build.use(binder), "in", binder.domain)
            for binder in names
        ):
            yield Candidate(names, build.boolean(True, atom.span))
            continue
        yield Candidate(names, whole := build.all_of([*defined, atom]), is_label=is_label)
        yield Candidate(names, f.negate(whole), is_label=is_label)
        if defined:
            yield Candidate(names, build.all_of([*defined, f.negate(atom)]))


def _count(names: tuple[ir.Binder, ...], first: int, last: ir.Expr) -> Candidate:
    counter = f.integer_name(f.integer(first, last.span), last)
    return Candidate((*names, counter), build.boolean(True, last.span), is_number=True)


def _from_numbers(vocabulary: Vocabulary) -> Iterator[Candidate]:
    """Numbers that fall, that rise to the end of their type, or that approach another one."""
    for term, type_ in vocabulary.numbers.items():
        names = vocabulary.names_in(term)
        if isinstance(type_, ty.Order):
            element = ir.Binder("x", type_, None, term.span)
            for condition in (f.compare(build.use(element), "<=", term), f.compare(term, "<", build.use(element))):
                yield Candidate((*names, element), condition, is_number=True)
        else:
            yield _count(names, 1, term)
            if isinstance(type_, ty.Range) and not unbounded_types_in(type_):
                yield _count(names, 1, f.difference(type_.high, term))
    for low, high in vocabulary.gaps:
        names = vocabulary.names_in(low, high)
        type_ = low.type.item if isinstance(low.type, ty.Option) else low.type
        if isinstance(type_, ty.Order):
            element = ir.Binder("x", type_, None, low.span)
            above = f.compare(low, "<=", build.use(element))
            for below in (f.compare(build.use(element), "<", high), f.compare(build.use(element), "<=", high)):
                yield Candidate((*names, element), build.all_of([above, below]), is_number=True)
        elif not isinstance(low.type, ty.Option) and not isinstance(high.type, ty.Option):
            yield from (_count(names, first, f.difference(high, low)) for first in (1, 0))


def _from_queues(vocabulary: Vocabulary) -> Iterator[Candidate]:
    """The positions in a sequence up to an element that the property names, and whether the sequence has it."""
    for queue in vocabulary.queues:
        names, one = vocabulary.names_in(queue), f.integer(1, queue.span)
        if any(isinstance(name.type, ty.Enum) for name in names):
            continue  # there is a queue for each value too, and only that can have a hint
        place, position = f.integer_name(one, f.length(queue)), f.integer_name(one, f.length(queue))
        item = f.item_at(queue, build.use(position))
        fields = ty.fields(vocabulary.spec, item.type) if isinstance(item.type, ty.Record) else ()
        keys = [item, *(ir.FieldOf(item, name, type=ty.erase_ranges(each), span=item.span) for name, each in fields)]
        for is_here in (f.compare(key, "==", x) for key in keys for x in vocabulary.named if x.type == key.type):
            is_member = build.quantified("exists", [position], is_here)
            yield Candidate(names, is_member)
            yield Candidate(names, build.not_(is_member))
            is_ahead = f.compare(build.use(place), "<=", build.use(position))
            up_to_first = [is_member, build.quantified("forall", [position], build.compare(is_here, "=>", is_ahead))]
            positions = None if names else build.set_where(position, is_here)
            yield Candidate((*names, place), build.all_of(up_to_first), is_number=True, least=positions)


def _from_transit(vocabulary: Vocabulary) -> Iterator[Candidate]:
    """The copies of each message in transit, and in a channel the positions up to the first one."""
    spec = vocabulary.spec
    for kind, store in transit_variables(spec).items():
        name = vocabulary.shared_name(ty.Message(kind), vocabulary.messages[kind], ())
        copies = in_transit_copies_of(spec, build.use(name))
        yield _count((name,), 1, count_expression(copies))
        if store.kind == "channels":
            link = in_transit_on_link(spec, kind, *copies.fields[-2:])
            place = f.integer_name(f.integer(1, store.span), count_expression(link))
            position = ir.Binder("k", ty.Int(), positions_expression(copies), store.span)
            is_ahead = f.compare(build.use(place), "<=", build.use(position))
            yield Candidate((name, place), build.quantified("forall", [position], is_ahead), is_number=True)
