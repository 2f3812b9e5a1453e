"""Venn diagrams of sets that are given by formulas, and claims about their sizes as arithmetic."""

from collections.abc import Iterable, Iterator, Sequence
from functools import reduce
from operator import and_, or_

from quorate.language import types as ty
from quorate.prove.counting.linear import ONE, balanced_sum
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import CountingSymbol, Element, LogicVariable, Sort, Vocabulary
from quorate.prove.logic.terms import Term

_MAX_ATOMS = 10  # of a claim; each doubles the number of its unknowns
_CONNECTIVES = ("true", "false", "not", "and", "or", "iff")


def boolean_atoms(formulas: Iterable[Term]) -> list[Term]:
    """The formulas of which the given ones are Boolean combinations, each once."""
    return list(
        dict.fromkeys(
            a
            for f in formulas
            for a in (boolean_atoms(f.args) if f.op in _CONNECTIVES else [t.renumber_bound_variables(f)])
        )
    )


class Venn:
    """A region for each truth assignment to the atoms. A set of regions is an integer with a bit for each.

    It ignores what the atoms mean, so some regions may be necessarily empty.
    """

    def __init__(self, formulas: Iterable[Term]) -> None:
        self.all_regions = 1
        self.inside: dict[Term, int] = {}
        for atom in boolean_atoms(formulas):
            half = self.all_regions.bit_length()
            self.inside = {known: bits << half | bits for known, bits in self.inside.items()}
            self.inside[atom] = self.all_regions << half
            self.all_regions |= self.inside[atom]

    def regions_satisfying(self, f: Term) -> int:
        """The regions in which the formula is true."""
        match f.op:
            case "true" | "and":
                return reduce(and_, map(self.regions_satisfying, f.args), self.all_regions)
            case "false" | "or":
                return reduce(or_, map(self.regions_satisfying, f.args), 0)
            case "not":
                return self.all_regions ^ self.regions_satisfying(f.args[0])
            case "iff":
                return self.all_regions ^ self.regions_satisfying(f.args[0]) ^ self.regions_satisfying(f.args[1])
            case _:
                return self.inside[t.renumber_bound_variables(f)]


def sort_size_term(sort: Sort, vocabulary: Vocabulary) -> Term:
    if sort == t.BOOL:
        return t.integer(2)
    return t.integer(vocabulary.enums[sort]) if sort in vocabulary.enums else t.built_in("size", sort)


def finite_sort(variables: Sequence[Term], vocabulary: Vocabulary) -> Sort | None:
    """The sort of the only variable, if proofs may take it to be finite."""
    sort = variables[0].sort if len(variables) == 1 else None
    return sort if isinstance(sort, ty.Sort | ty.Enum | ty.Order) and sort not in vocabulary.unbounded else None


def is_finite(total: Term, vocabulary: Vocabulary) -> bool:
    """Whether a sum or count, and each one inside it, has only finitely many terms other than 0.

    No name of a spec ranges over all integers. So a set of them is finite, unless it is made from an unbounded order.
    """
    parts = [x for x in t.subterms(total) if x.bound]
    ends = vocabulary.unbounded.isdisjoint(v.sort for x in parts for v in x.bound)
    variables = (v for x in parts if x.op in t.TOTALS for v in x.bound)
    return all(ends if v.sort == t.INT else v.sort == t.BOOL or finite_sort([v], vocabulary) for v in variables)


def eliminate_fixed_variables(count: Term, vocabulary: Vocabulary) -> Term:
    """An equal count without the variables that an equation fixes, or that can have only one value."""
    body = count.args[0]
    equations = (x.args for x in (body.args if body.op == "and" else (body,)) if x.op == "eq")
    fixed = [(v, t.app(Element(0, v.sort), (), v.sort)) for v in count.bound if vocabulary.enums.get(v.sort) == 1]
    for v, value in (*fixed, *(pair for a, b in equations for pair in ((a, b), (b, a)))):
        if v in count.bound and len(count.bound) > 1 and v.name not in value.free and not value.quantified:
            fewer = t.count(tuple(x for x in count.bound if x != v), t.substitute(body, {v.name: value}))
            return eliminate_fixed_variables(fewer, vocabulary) if fewer.bound else fewer
    return count


def membership_formula(count: Term, *variables: Term) -> Term:
    """The formula stating that the variables are in the counted set."""
    return t.substitute(count.args[0], {own.name: v for own, v in zip(count.bound, variables, strict=True)})


def element_variable(sort: Sort) -> Term:
    """The variable with which sets of the sort are compared."""
    return t.var(LogicVariable("a", 0), sort)


def outermost_binding_terms(f: Term) -> Iterator[Term]:
    """The outermost counts and quantified formulas."""
    if f.bound:
        yield f
    elif f.quantified:
        for a in f.args:
            yield from outermost_binding_terms(a)


def to_region_arithmetic(claim: Term, vocabulary: Vocabulary) -> Term:
    """A formula about the sizes of regions, from whose validity the claim follows.

    All `outermost_binding_terms` of the claim must be counts over a `finite_sort`.
    """
    sets = {
        count: membership_formula(count, element_variable(count.bound[0].sort))
        for count in outermost_binding_terms(claim)
    }
    sums: dict[Term, Term] = {}
    known: list[Term] = []
    for sort in dict.fromkeys(count.bound[0].sort for count in sets):
        own = {count: formula for count, formula in sets.items() if count.bound[0].sort == sort}
        if len(boolean_atoms(own.values())) > _MAX_ATOMS:
            return t.FALSE
        diagram = Venn(own.values())
        regions = range(diagram.all_regions.bit_length())
        sizes = [t.app(CountingSymbol("region", str(len(known) + i)), (), t.INT) for i in regions]
        known += [t.le(t.integer(0), size) for size in sizes]
        known += [
            t.eq(balanced_sum(sizes), sort_size_term(sort, vocabulary)),
            t.le(ONE, sort_size_term(sort, vocabulary)),
        ]
        for count, formula in own.items():
            inside = diagram.regions_satisfying(formula)
            sums[count] = balanced_sum([size for i, size in enumerate(sizes) if inside >> i & 1])

    def summed(f: Term) -> Term:
        return sums[f] if f.bound else t.rebuild(f, tuple(map(summed, f.args))) if f.quantified else f

    return t.implies(t.and_(*known), summed(claim))
