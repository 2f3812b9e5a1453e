"""What an assumption such as `size(Node) == 2` says about elements, which a solver cannot derive from the number."""

from collections.abc import Iterator
from itertools import combinations

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.prove.counting.first_order import MAX_WITNESSES
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import LogicVariable, Sort
from quorate.prove.logic.terms import Term
from quorate.prove.planning.assumptions import Assumption


def small_sort_axioms(analysis: Analysis) -> Iterator[Assumption]:
    """Each fact is true for all sizes. The assumptions only choose them."""
    assumed = (x for p in analysis.spec.properties if p.kind == "assume" for x in p.clauses)
    for claim in dict.fromkeys(part for each in assumed for part in conjuncts(analysis.inline_calls(each))):
        match claim:
            case ir.Binary("==" | "<=" | "<" as sign, ir.SizeOf(ty.Sort() as sort), ir.Const(limit)) | ir.Binary(
                "==" | ">=" | ">" as sign, ir.Const(limit), ir.SizeOf(ty.Sort() as sort)
            ) if 0 < (most := limit - (sign in "<>")) <= MAX_WITNESSES:
                size = t.built_in("size", sort)
                facts = [t.implies(t.le(size, t.integer(most)), at_most_elements_formula(sort, most))]
                facts += [t.implies(at_most_elements_formula(sort, most - 1), t.lt(size, t.integer(most)))] * (
                    sign == "==" and most > 1
                )
                yield Assumption(f"elements of {sort.name}", t.and_(*facts))


def at_most_elements_formula(sort: Sort, limit: int) -> Term:
    elements = [t.var(LogicVariable("a", i), sort) for i in range(limit + 1)]
    return t.forall(elements, t.or_(*(t.eq(a, b) for a, b in combinations(elements, 2))))
