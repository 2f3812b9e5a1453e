"""Proofs over orders without an end: which parts of a spec would give the solver a fact that is false there.

A proof of liveness is about runs in which the unbounded orders are the natural numbers. So all that a solver gets, also
for the invariants, must be true in the states of these runs. Apart from the spec's own formulas, it gets:

* the axioms of a total order, of `zero`, `.next` and `.prev`, and induction. The natural numbers satisfy them.
* a limit for an order that is encoded as integers. `Vocabulary.unbounded` makes this limit optional.
* facts about sizes and sums, but never over an unbounded order. The size of a set of terms becomes a formula about a
  few
  elements, and `size(Term)` any positive number. `order_size_reasons` ensures that no run depends on this number.
* the axiom that a set with an element has a least and a greatest one. Only `max` of infinitely many keys lacks this.
  Keys that are integers are finitely many, because variables and maps hold only integers of ranges.
"""

from collections.abc import Iterator
from collections.abc import Set as AbstractSet
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import conjuncts
from quorate.language.analyses.finiteness import Finiteness
from quorate.language.analyses.unbounded_orders import unbounded_orders
from quorate.language.load import load_abstract_spec
from quorate.language.refinement.names import name_in_refinement
from quorate.language.traverse import subterms, walk_parts, walk_with_callees
from quorate.prove.counting.first_order import SizeRemover
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import with_axioms
from quorate.prove.logic.evaluate import counted_type
from quorate.prove.planning.obligations import ProofPlan


def mark_orders_unbounded(plan: ProofPlan, orders: AbstractSet[str]) -> ProofPlan:
    """The plan for a solver that does not know whether these orders end."""
    unbounded = plan.vocabulary.unbounded | {ty.Order(name) for name in orders}
    return replace(plan, vocabulary=replace(plan.vocabulary, unbounded=unbounded))


def missing_maximum_reasons(finiteness: Finiteness, *also: object) -> Iterator[str]:
    """The reasons why a `max` may have no value in the steps, in the properties of states, or in further parts."""
    spec = finiteness.spec
    proved = tuple(p for p in spec.properties if p.kind not in ("reachable", "terminal"))
    return _unbounded_max_reasons(finiteness, (replace(_strip_to_system(spec), properties=proved), *also))


def order_size_reasons(finiteness: Finiteness, *also: object) -> Iterator[str]:
    """The reasons why the runs, or further parts of the spec, depend on the size of an unbounded order.

    The only allowed use is an assumed lower bound, which the natural numbers satisfy. Invariants do not restrict runs.
    """
    spec = finiteness.spec
    assumed = (finiteness.analysis.inline_calls(c) for p in spec.properties if p.kind == "assume" for c in p.clauses)
    rest = [_strip_size_lower_bound(part) for clause in assumed for part in conjuncts(clause)]
    for part in walk_with_callees(spec, (rest, _strip_to_system(spec), *also)):
        if isinstance(part, ir.SizeOf) and (orders := finiteness.unbounded_orders_in(part.of)):
            yield (
                f"`size` in line {part.span.line} needs an end of {orders[0]}, but proofs of liveness take it as "
                "endless; use a range of integers if it has an end, or assume only a lower bound of its size"
            )


def order_count_reasons(plan: ProofPlan, unbounded: AbstractSet[str]) -> Iterator[str]:
    """The reasons why an assumption or a range has no meaning without an end: it counts elements of these orders."""
    for fact in (*plan.axioms, *plan.initial, *plan.ranges) if unbounded else ():
        whole = with_axioms(fact.formula)
        sorts = {v.sort for x in t.subterms(whole) if x.op in t.TOTALS for v in x.bound}
        if orders := [name for name in unbounded if ty.Order(name) in sorts]:
            sizes = SizeRemover(mark_orders_unbounded(plan, unbounded).vocabulary)
            sizes.remove_sizes(whole)
            if sizes.obstacle:
                yield f"a `size` or `sum` in `{fact.name}` may give {min(orders)} an end; proofs {sizes.obstacle}"


def _strip_size_lower_bound(assumed: ir.Expr) -> ir.Expr:
    """A conjunct of an assumption, with only `e` in place of `size(S) >= e`."""
    match assumed:
        case ir.Binary(">" | ">=", ir.SizeOf(), bound) | ir.Binary("<" | "<=", bound, ir.SizeOf()):
            return bound
        case _:
            return assumed


def _strip_to_system(spec: ir.Spec) -> ir.Spec:
    """The spec without its properties, definitions, proofs and instances."""
    return replace(
        spec, properties=(), definitions=(), liveness=(), rankings=(), proofs=(), step_proofs=(), instances=(),
        refinements=(),
    )  # fmt: skip


def finite_only_properties(spec: ir.Spec) -> dict[str, str]:
    """The invariants and lemmas whose own proof is only about finite orders, each with a clause that says why.

    They hold in every instance, but a proof of liveness must not depend on them.
    """
    unbounded = unbounded_orders(spec) if spec.rankings else frozenset()
    return dict(_finite_only_reasons(Finiteness(spec, unbounded))) if unbounded else {}


def _finite_only_reasons(finiteness: Finiteness) -> Iterator[tuple[str, str]]:
    spec = finiteness.spec
    for proof in (*spec.proofs, *spec.step_proofs):
        for reason in _unbounded_max_reasons(finiteness, proof):
            yield proof.name, f"whose proof needs a last element: {reason}"
    for refinement in spec.refinements:
        unbounded = frozenset(name for name, own in refinement.sorts if own in finiteness.unbounded_names)
        if unbounded and _may_need_finite_orders(Finiteness(load_abstract_spec(spec, refinement), unbounded)):
            reason = f"whose proof in {refinement.abstract.name} needs finitely many elements of {min(unbounded)}"
            yield from ((name_in_refinement(refinement.name, name), reason) for name in refinement.inherited)


def _may_need_finite_orders(abstract: Finiteness) -> bool:
    """Whether a proof of an abstract spec may need an end. It can count a sort that stands for an unbounded order."""
    counted = filter(None, map(counted_type, walk_parts(abstract.spec)))
    sorts = {sort.name for sort in abstract.spec.sorts}
    counts = any(sorts.intersection(abstract.unbounded_orders_in(type_)) for type_ in counted)
    return counts or any(missing_maximum_reasons(abstract)) or any(_finite_only_reasons(abstract))


def _unbounded_max_reasons(finiteness: Finiteness, roots: object) -> Iterator[str]:
    """The reason for each `max` in these parts of the spec, unless its keys or its set are evidently finite."""
    for outer in walk_parts(roots) if finiteness.unbounded_names else ():
        for part in subterms(finiteness.analysis.inline_calls(outer)) if isinstance(outer, ir.Call) else (outer,):
            if isinstance(part, ir.Extreme) and part.kind == "max" and not finiteness.has_finitely_many_keys(part):
                order = finiteness.unbounded_orders_in(part.key.type)[0]
                yield f"`max` in line {part.span.line} may have no value, since {order} has no end; bound its elements"
