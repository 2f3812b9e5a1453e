"""Replaces each comparison of sizes by an equivalent formula without sizes.

A small literal bound becomes "there are so many different elements". Any other constant bound becomes "a quorum of
this threshold is inside the sets". Both are exact, so they can be anywhere in a formula. The solver knows only the
`facts` about these quorums: a missing fact can make a proof fail, but never succeed.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import accumulate, combinations, count

from quorate.prove.counting.linear import (
    ONE,
    LinearSum,
    arithmetic_operands,
    inequality_slack,
    linear_combination,
    literal_value,
    replace_operand,
    sum_to_term,
    to_linear_sum,
)
from quorate.prove.counting.regions import (
    eliminate_fixed_variables,
    finite_sort,
    is_finite,
    membership_formula,
    outermost_binding_terms,
    sort_size_term,
)
from quorate.prove.counting.thresholds import (
    MAX_SETS,
    LevelClaim,
    Threshold,
    is_evident_subset,
    to_level_claim,
    unknown_size,
)
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import with_axioms
from quorate.prove.logic.symbols import BuiltIn, Element, LogicVariable, Sort, SpecVariable, Uninterpreted, Vocabulary
from quorate.prove.logic.terms import Name, Term
from quorate.support.frozen import frozen

MAX_WITNESSES = 5

_NOT_FINITE = (
    "cannot count or sum over quorums, or over an order that has no end in a proof of liveness, "
    f"except to compare a size with a literal below {MAX_WITNESSES}"
)


def eliminate_sizes(formula: Term, vocabulary: Vocabulary) -> Term:
    """The formula without counts."""
    return SizeRemover(vocabulary).remove_sizes(formula) if has_count(formula) else formula


def unknown_totals(formula: Term, vocabulary: Vocabulary) -> list[Term]:
    """The sums and sizes of which `eliminate_sizes` keeps nothing but an unknown integer."""
    sizes = SizeRemover(vocabulary)
    sizes.remove_sizes(with_axioms(formula))
    return sizes.unknowns


def has_count(f: Term) -> bool:
    """Whether the term has a count or a sum."""
    todo, seen = [f], {f}
    while todo:
        x = todo.pop()
        if x.op in t.TOTALS:
            return True
        new = [a for a in x.args if a.quantified and a not in seen]
        seen.update(new)
        todo += new
    return False


@frozen
class _FormulaContext:
    """The position of a subformula. `sign`: 1 if it is asserted, -1 if it is denied, 0 if both.

    `open`: the variables around it that a solver has to instantiate.
    """

    sign: int
    open: frozenset[Name]

    def multiply_sign(self, factor: int) -> _FormulaContext:
        return replace(self, sign=self.sign * factor)

    def enter_quantifier(self, variables: Sequence[Term], universal: bool) -> _FormulaContext:
        return replace(self, open=self.open | {v.name for v in variables}) if universal or self.open else self

    def combine_equivalent(self, first: Term, second: Term) -> Term:
        """A formula that gives a solver the use of two equivalent ones."""
        return first if self.sign == 0 else t.and_(first, second) if self.sign > 0 else t.or_(first, second)


class SizeRemover:
    """Translates formulas, and collects their thresholds.

    A denied comparison also says that the complements contain a quorum of the opposite threshold. This is not stated
    below a universal quantifier, where it would create many quorums. A sum, or a size that cannot be translated,
    becomes an unknown integer, and `obstacle` says why if no encoding supports it.
    """

    def __init__(self, vocabulary: Vocabulary) -> None:
        self.vocabulary = vocabulary
        self.thresholds: dict[Threshold, None] = {}
        self.constant_sets: dict[Term, None] = {}
        self.sorts: dict[Sort, None] = {}
        self.unknowns: list[Term] = []
        self.obstacle = ""
        self.numbers = count(1)
        self.translated: dict[tuple[Term, _FormulaContext], Term] = {}

    def remove_sizes(self, formula: Term) -> Term:
        self.numbers, self.translated = count(1), {}
        return self.translate(t.renumber_bound_variables(formula, "u"), _FormulaContext(1, frozenset()))

    def fresh_variable(self, sort: Sort) -> Term:
        return t.var(LogicVariable("a", next(self.numbers)), sort)

    def translate(self, f: Term, place: _FormulaContext) -> Term:
        """The term without sizes. The cases of a comparison repeat most of their parts."""
        if f.quantified and (f, place) not in self.translated:
            self.translated[f, place] = self._translate_uncached(f, place)
        return self.translated[f, place] if f.quantified else f

    def _translate_uncached(self, f: Term, place: _FormulaContext) -> Term:
        if not has_count(f):
            return f
        match f.op:
            case "iff":
                a, b = f.args
                return self.translate(t.and_(t.implies(a, b), t.implies(b, a)), place)
            case "not":
                place = place.multiply_sign(-1)
            case "and" | "or":
                pass
            case "forall" | "exists":
                place = place.enter_quantifier(f.bound, place.sign != (1 if f.op == "exists" else -1))
            case "le" | "eq" if any(map(self.depends_on_size, f.args)):
                return self.translate_comparison(f, place)
            case "count" | "sum":
                return self.replace_with_unknown(f)
            case _:
                place = place.multiply_sign(0)
        return t.rebuild(f, tuple(self.translate(a, place) for a in f.args))

    def depends_on_size(self, number: Term) -> bool:
        """Whether a size is an operand of a number in some case, or a condition may have a quorum.

        Only then is it worth splitting a comparison into cases, of which there can be exponentially many.
        """
        return any(
            x.op == "count"
            or (
                x.op == "ite"
                and (any(map(self.depends_on_size, x.args[1:])) or any(map(self.counts_a_sort, t.subterms(x.args[0]))))
            )
            for x in arithmetic_operands(number)
        )

    def replace_with_unknown(self, size: Term) -> Term:
        if self.counts_a_sort(size) and self.is_constant(size):
            self.constant_sets[t.renumber_bound_variables(size)] = self.sorts[size.bound[0].sort] = None
        else:
            self.unknowns.append(size)
            if not self.counts_a_sort(size) and not is_finite(size, self.vocabulary):
                self.obstacle = _NOT_FINITE
        return unknown_size(size)

    def counts_a_sort(self, x: Term) -> bool:
        return x.op == "count" and finite_sort(x.bound, self.vocabulary) is not None

    def is_constant(self, x: Term) -> bool:
        """Whether the term has the same value in all states."""
        return not x.free and all(self.is_constant_symbol(y) for y in t.subterms(x) if y.op == "app")

    def is_constant_symbol(self, application: Term) -> bool:
        match application.name:
            case Uninterpreted(SpecVariable(name)):
                return name in self.vocabulary.constants
            case symbol:
                return isinstance(symbol, BuiltIn | Element)

    # --- comparisons

    def translate_comparison(self, f: Term, place: _FormulaContext) -> Term:
        a, b = f.args
        for x in (*arithmetic_operands(a), *arithmetic_operands(b)):
            if x.op == "ite":
                then, otherwise = (
                    t.rebuild(f, (replace_operand(a, x, y), replace_operand(b, x, y))) for y in x.args[1:]
                )
                return self.translate(t.ite(x.args[0], then, otherwise), place)
        if f.op == "eq":
            return self.translate(t.and_(t.le(a, b), t.le(b, a)), place)
        total = self.canonicalize_sum(inequality_slack(a, b))
        sizes = [x for x in total if x.op == "count"]
        varying = [x for x in sizes if not self.is_constant(x)]
        found = (
            self.translate_exactly(total, self.weight_giving_sizes(sizes, varying), place, hidden=bool(varying))
            if sizes
            else None
        )
        if found is not None and (varying or not self.counts_a_sort(sizes[0])):
            return found
        for x in (x for x in (*arithmetic_operands(a), *arithmetic_operands(b)) if x.op == "count"):
            if (fewer := eliminate_fixed_variables(x, self.vocabulary)) is not x:
                return self.translate(t.le(replace_operand(a, x, fewer), replace_operand(b, x, fewer)), place)
        by_arithmetic = t.le(t.integer(0), sum_to_term((self.translate(x, place), k) for x, k in total.items()))
        return by_arithmetic if found is None else place.combine_equivalent(found, by_arithmetic)

    def canonicalize_sum(self, total: LinearSum) -> LinearSum:
        """The sum with one form for the size of a constant set and of its complement, and literals for enums."""
        firsts: dict[Term, Term] = {}

        def form(x: Term) -> LinearSum:
            if isinstance(x.name, BuiltIn) and x.name.kind == "size":
                return self.sort_size(x.name.sort)
            if x.op != "count" or not self.is_constant(x):
                return to_linear_sum(x)
            if (sort := finite_sort(x.bound, self.vocabulary)) and x.args[0].op in ("not", "true"):
                return linear_combination((1, self.sort_size(sort)), (-1, form(t.count(x.bound, t.not_(x.args[0])))))
            return {firsts.setdefault(t.renumber_bound_variables(x), x): 1}

        return linear_combination(*((factor, form(x)) for x, factor in total.items()))

    def sort_size(self, sort: Sort) -> LinearSum:
        size = sort_size_term(sort, self.vocabulary)
        return {ONE: size.number} if size.op == "int" else {size: 1}

    def weight_giving_sizes(self, sizes: Sequence[Term], varying: Sequence[Term]) -> Sequence[Term]:
        """The sizes that give elements a weight. The others, of constant sets, are a part of the bound."""

        def contains(large: Term, small: Term) -> bool:
            return _bound_sorts(large) == _bound_sorts(small) and is_evident_subset(
                small.args[0], membership_formula(large, *small.bound)
            )

        return [x for x in sizes if x in varying or not varying or any(contains(x, y) for y in varying)]

    def translate_exactly(
        self, total: LinearSum, sizes: Sequence[Term], place: _FormulaContext, hidden: bool
    ) -> Term | None:
        """The formula stating that the total is at least zero, if there is one. `hidden`: it may use quorums."""
        if len(sizes) > MAX_SETS or len({_bound_sorts(x) for x in sizes}) > 1:
            return None
        bound = {x: -factor for x, factor in total.items() if x not in sizes}
        if not all(map(self.is_constant, bound)):  # only `differences` and `sums` have facts about such a comparison
            return None
        variables = tuple(self.fresh_variable(v.sort) for v in sizes[0].bound)
        whole = self.sort_size(variables[0].sort) if len(variables) == 1 else {t.count(variables, t.TRUE): 1}
        claim = to_level_claim(
            linear_combination(*((total[x], {membership_formula(x, *variables): 1}) for x in sizes)), bound, whole
        )
        sort = finite_sort(variables, self.vocabulary)
        if sort:
            self.sorts[sort] = None
        inner = place.multiply_sign(0).enter_quantifier(variables, True)
        claim = replace(claim, sets=tuple(self.translate(s, inner) for s in claim.sets))
        opposite = claim.negated(whole)
        few = [(k, c) for c in (claim, opposite) if (k := literal_value(c.bound)) is not None and k <= MAX_WITNESSES]
        if few:
            needed, smaller = min(few, key=lambda each: each[0])
            found = self.distinct_witnesses_formula(smaller, needed, variables)
            return found if smaller is claim else t.not_(found)
        if (
            not sort
            or not hidden
            or not all(self.counts_a_sort(x) for y in claim.bound for x in outermost_binding_terms(y))
        ):
            return None
        if not claim.sets:
            return self.translate(t.le(sum_to_term(claim.bound.items()), t.integer(0)), place)
        if (sum(total[x] for x in sizes), claim.bound.get(ONE, 0)) > (0, opposite.bound.get(ONE, 0)):
            return self.translate_threshold_claim(claim, opposite, variables[0], place)
        return t.not_(self.translate_threshold_claim(opposite, claim, variables[0], place.multiply_sign(-1)))

    def translate_threshold_claim(
        self, claim: LevelClaim, opposite: LevelClaim, element: Term, place: _FormulaContext
    ) -> Term:
        """The formula for a claim that sets are large. Its quorums are the same whether a spec asserts or denies it."""
        found = self.contains_quorum_formula(claim, element)
        if place.sign < 0 and all(s.free.isdisjoint(place.open) for s in claim.sets):
            return place.combine_equivalent(found, t.not_(self.contains_quorum_formula(opposite, element)))
        return found

    def contains_quorum_formula(self, claim: LevelClaim, element: Term) -> Term:
        threshold = Threshold.from_claim(element.sort, claim)
        self.thresholds[threshold] = None
        for x in (x for summand in claim.bound for x in outermost_binding_terms(summand)):
            self.replace_with_unknown(x)
        quorum = self.fresh_variable(threshold.hidden_sort)
        inside = t.and_(*map(t.implies, threshold.level_memberships(quorum, element), claim.sets))
        return t.exists((quorum,), t.and_(threshold.passes_formula(quorum), t.forall((element,), inside)))

    def distinct_witnesses_formula(self, claim: LevelClaim, needed: int, variables: Sequence[Term]) -> Term:
        """The formula stating that there are different elements whose weights add up to `needed`."""
        cases = []
        for chosen in _minimal_weight_combinations(list(accumulate(claim.steps)), needed):
            rows = [[self.fresh_variable(v.sort) for v in variables] for _ in chosen]
            values = [{v.name: x for v, x in zip(variables, row, strict=True)} for row in rows]
            inside = map(t.substitute, (claim.sets[level] for level in chosen), values)
            different = (t.not_(t.and_(*map(t.eq, a, b))) for a, b in combinations(rows, 2))
            cases.append(t.exists([x for row in rows for x in row], t.and_(*inside, *different)))
        return t.or_(*cases)


def _bound_sorts(size: Term) -> tuple[Sort, ...]:
    return tuple(v.sort for v in size.bound)


def _minimal_weight_combinations(weights: Sequence[int], needed: int) -> Iterator[tuple[int, ...]]:
    """The ways to reach a total with these ascending weights, as descending positions. None has a weight too many."""
    if needed <= 0:
        yield ()
        return
    for i, weight in enumerate(weights):
        yield from ((i, *rest) for rest in _minimal_weight_combinations(weights[: i + 1], needed - weight))
        if weight >= needed:
            return
