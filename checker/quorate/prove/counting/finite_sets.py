"""Facts that are true because sorts are finite, and that first-order logic does not imply. A plan gets them as givens.

* A sequence without repetitions is as long as its set of items. So it is no longer than the type of the items is large.
* A set with an element has one with the least key, and one with the greatest.
* If a position satisfies a condition, there is a first one that does, and a last one (`positions`).

The forms that call for them only choose among true facts.
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import cache, partial, reduce

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import walk_parts
from quorate.prove.counting.positions import PositionLaws
from quorate.prove.counting.regions import finite_sort, sort_size_term
from quorate.prove.counting.thresholds import free_variables
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import with_axioms
from quorate.prove.logic.symbols import Vocabulary
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import MapV, RecordV, SeqV, SymbolicValue
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import Obligation, ProofPlan


def add_finiteness_facts(plan: ProofPlan) -> ProofPlan:
    """The plan with the facts about its sequences as axioms, and with those about keys and positions as givens."""
    sequences = _SequenceLaws(plan)
    laws = ((v.name, sequences.length_laws(v.type, plan.state[v.name])) for v in plan.spec.variables)
    axioms = tuple(Assumption(f"length of {name}", law) for name, law in laws if law is not t.TRUE)
    extremes = cache(partial(_extreme_key_facts, vocabulary=plan.vocabulary))
    positions = PositionLaws(plan.vocabulary)

    def helped(o: Obligation) -> Obligation:
        if o.decided:
            return o
        own = extremes(with_axioms(o.goal) if o.kind in ("defined", "range") else o.goal)
        facts = (*axioms, *(Assumption(f"extreme key {i + 1}", law) for i, law in enumerate(own)))
        facts += positions.laws_for([*(fact.formula for fact in o.facts), t.not_(o.goal)])
        return replace(o, givens=(*o.givens, *facts)) if facts else o

    return replace(plan, axioms=(*plan.axioms, *axioms), obligations=tuple(map(helped, plan.obligations)))


class _SequenceLaws:
    """The facts about sequences of items whose sorts the spec counts."""

    def __init__(self, plan: ProofPlan) -> None:
        self.spec, self.signature, self.vocabulary = plan.spec, plan.evaluator.signature, plan.vocabulary
        parts = [x for x in walk_parts(plan.spec) if isinstance(x, ir.SizeOf | ir.Size)]
        self.sized = {x.of for x in parts if isinstance(x, ir.SizeOf)}
        self.counted = {x.operand.type for x in parts if isinstance(x, ir.Size)}

    def length_laws(self, type_: ty.Type, value: SymbolicValue) -> Term:
        match type_, value:
            case ty.Map(key, item), MapV(at) if any(isinstance(x, ty.Seq) for x in ty.types_in(item, self.spec)):
                return self.signature.forall_values(key, lambda k: self.length_laws(item, at(k)))
            case ty.Record(), RecordV(fields):
                return t.and_(*(self.length_laws(field, fields[name]) for name, field in self.signature.fields(type_)))
            case ty.Seq(ty.Range(), item), SeqV() if self.is_counted(item):
                return self.repetition_free_length_law(item, value)
            case _:
                return t.TRUE

    def is_counted(self, item: ty.Type) -> bool:
        """Whether the item is made of finite sorts, and the spec mentions the size of one, or of a set of items."""
        sorts = self.factor_types(item)
        is_finite = all(each == t.BOOL or isinstance(each, ty.Sort | ty.Enum | ty.Order) for each in sorts)
        is_mentioned = ty.Set(item) in self.counted or not self.sized.isdisjoint(sorts)
        return is_finite and is_mentioned and self.vocabulary.unbounded.isdisjoint(sorts)

    def factor_types(self, item: ty.Type) -> list[ty.Type]:
        """The types of which this one is the product."""
        if isinstance(item, ty.Record) and not ty.union_decl(self.spec, item):
            return [each for _, field in self.signature.fields(item) for each in self.factor_types(field)]
        return [item]

    def repetition_free_length_law(self, item: ty.Type, items: SeqV) -> Term:
        signature, length = self.signature, items.length
        sizes = (sort_size_term(signature.sort(each), self.vocabulary) for each in self.factor_types(item))
        size = reduce(partial(t.arithmetic, "mul"), sizes, t.integer(1))

        def holds(position: Term, value: SymbolicValue) -> Term:
            is_used = t.and_(t.le(t.integer(1), position), t.le(position, length))
            return t.and_(is_used, signature.equal(item, items.at(position), value))

        def has(value: SymbolicValue) -> Term:
            return t.exists((i := signature.fresh_variable(t.INT),), holds(i, value))

        i, j = signature.fresh_variable(t.INT), signature.fresh_variable(t.INT)
        repeats = t.exists((i, j), t.and_(t.le(t.integer(1), i), t.lt(i, j), holds(j, items.at(i))))
        claims = [t.le(length, size), t.or_(t.lt(length, size), signature.forall_values(item, has))]
        if ty.Set(item) in self.counted:
            claims.append(t.eq(length, signature.count_values(item, has)))
        return t.or_(t.lt(length, t.integer(0)), repeats, t.and_(*claims))


def _extreme_key_facts(formula: Term, vocabulary: Vocabulary) -> list[Term]:
    """For each claim that an element has an extreme key in a set: the fact that one has, unless the set is empty."""
    found: dict[Term, None] = {}
    for x in t.subterms(formula) if formula.quantified else ():
        if x.op == "forall" and x.free and finite_sort(x.bound, vocabulary) and x.args[0].op in ("or", "le"):
            found |= dict.fromkeys(
                map(t.renumber_bound_variables, _extreme_key_facts_for_claim(t.renumber_bound_variables(x, "u")))
            )
    return [*found]


def _extreme_key_facts_for_claim(claim: Term) -> Iterator[Term]:
    """The fact for `forall w: w in D => key(v) <= key(w)`, or the same with `>=`. D does not depend on `v`."""
    (w,), body = claim.bound, claim.args[0]
    literals = body.args if body.op == "or" else (body,)
    for comparison in (x for x in literals if x.op == "le"):
        inside = t.and_(*(t.not_(x) for x in literals if x is not comparison))
        for v in (v for v in free_variables(claim) if v.sort == w.sort and v.name not in inside.free):
            as_v = partial(t.substitute, values={w.name: v})
            pairs = (comparison.args, comparison.args[::-1])
            if any(v.name not in key.free and w.name in key.free and as_v(key) == own for key, own in pairs):
                fact = t.implies(t.exists((w,), inside), t.exists((v,), t.and_(as_v(inside), claim)))
                yield t.forall(free_variables(fact), fact)
