"""The variants of a fact that may stay true when the state changes."""

from collections.abc import Iterator

from quorate.infer.clauses.derivation.facts import Fact
from quorate.infer.clauses.derivation.terms import Term, Terms
from quorate.language import ir
from quorate.language import types as ty


def weaker_facts(terms: Terms, fact: Fact) -> Iterator[Fact]:
    """Facts that this one implies: values grow, sequences get longer, and a node changes its mode."""
    claims: list[Term] = []
    match fact.claim:
        case Term("<", (a, b)):
            claims = [terms.compare(a, "<=", b)]
        case Term("==", (a, Term(ir.Const, type=ty.Enum(name)) as b)):
            values = next(each.values for each in terms.spec.enums if each.name == name)
            others = (terms.constant(b.type, number) for number in range(len(values)))
            claims = [terms.compare(a, "!=", other) for other in others if other is not b and len(values) > 2]
        case Term("==", (Term(type=ty.Seq(index)) as a, b)):
            i = terms.universal(index, fact.terms)
            for x, y in ((a, b), (b, a)):
                claims.append(terms.compare(terms.length(x), "<=", terms.length(y)))
                same = terms.compare(terms.at(x, i), "==", terms.at(y, i))
                yield Fact((*fact.premises, *terms.needs(terms.at(x, i))), same)
        case Term("==", (a, b)) if not b.is_literal or isinstance(b.type, ty.Int):
            if ty.is_ordered(a.type):
                claims = [terms.compare(a, "<=", b), terms.compare(b, "<=", a)]
            elif isinstance(a.type, ty.Option):
                claims = [terms.is_present(a), terms.is_present(b)]
    yield from (Fact(fact.premises, claim) for claim in claims)


def generalise_to_prefix(terms: Terms, fact: Fact) -> Iterator[Fact]:
    """The claim about an entry of a log, for all entries up to it."""
    match fact.claim:
        case Term("==" | "!=", (Term(ir.At, (whole, key)) as entry, other)):
            is_log = isinstance(whole.type, ty.Seq) or (isinstance(entry.type, ty.Option) and has_zero(terms, key))
            is_beside = other.operation is ir.At and other.parts[1] is key
            if is_log and (other.is_literal or is_beside) and terms.universals.isdisjoint(fact.variables):
                i = terms.universal(ty.component_types(whole.type)[0])
                sides = terms.at(whole, i), terms.at(other.parts[0], i) if is_beside else other
                within = terms.compare(terms.constant(i.type, 0), "<", i), terms.compare(i, "<=", key)
                yield Fact((*fact.premises, *within), terms.with_parts(fact.claim, sides))


def has_zero(terms: Terms, term: Term) -> bool:
    return any(order.from_zero and term.type == ty.Order(order.name) for order in terms.spec.orders)


def without_unwrap(terms: Terms, claim: Term) -> Term:
    """The claim, with `x == v` for `the x == v`. This needs no test for `none`."""
    match claim:
        case Term("==", (Term(ir.Unwrap, (option,)), value) | (value, Term(ir.Unwrap, (option,)))):
            return terms.compare(option, "==", terms.lift(value))
        case _:
            return claim
