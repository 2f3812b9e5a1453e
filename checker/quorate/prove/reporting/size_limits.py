"""Upper limits that the assumptions of a spec put on the size of a sort or an order.

A witness shows that a size is possible. Its absence shows nothing, so a limit is stated only if it is proved.
"""

from bisect import bisect_left
from collections.abc import Container, Iterator, Sequence
from contextlib import closing
from functools import partial

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import walk_with_callees
from quorate.prove.counting.first_order import unknown_totals
from quorate.prove.counting.small_sorts import at_most_elements_formula
from quorate.prove.counting.sums import distinct_totals
from quorate.prove.logic import terms as t
from quorate.prove.logic.symbols import instance_sorts
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import SetV
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.reporting.fixed_settings import fixed_settings
from quorate.prove.solver.budget import hang_timeout_seconds, seconds_to_steps
from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.prove.solver.smtlib import ScriptWriter
from quorate.prove.solver.strategies import ENCODINGS, QueryEncoding
from quorate.prove.witness.start import InitialStateSearch

_SECONDS = 0.2  # of work for each limit
_ELEMENT_COUNT_WORDS = {1: "one element", 2: "two elements"}
_SEVERAL = 3
_HIGHEST_LIMIT = 2**20


def describe_size_limits(plan: ProofPlan, starts: InitialStateSearch) -> str:
    """How the sizes and constants are limited, in words. Empty if none is fixed, bounded or tiny."""
    fixed = fixed_settings(plan.spec)
    sorts = [sort for sort in instance_sorts(plan.spec) if sort.name not in (*plan.spec.fixed_sizes, *fixed)]
    claims = [
        *dict.fromkeys(fixed.values()),
        *_forced_value_equations(plan, starts, fixed),
        *_proved_size_bounds(plan, starts, sorts),
    ]
    assumed = f"it assumes {' and '.join(claims)}" if claims else ""
    return ", and ".join(filter(None, (_describe_tiny_sizes(plan, starts, sorts), assumed)))


def _forced_value_equations(plan: ProofPlan, starts: InitialStateSearch, fixed: Container[str]) -> Iterator[str]:
    """An equation for each further number or Boolean that must have the value that it has in a witness."""
    for name in (each.name for each in starts.spec.constants if each.origin is None and each.name not in fixed):
        symbol = plan.evaluator.constants.get(name)
        value = starts.witnesses[0].values.get(name) if starts.witnesses else None
        if isinstance(symbol, Term) and isinstance(value, int):
            literal = t.TRUE if value is True else t.FALSE if value is False else t.integer(value)
            if symbol.sort == literal.sort and is_quickly_provable(plan, plan.axioms, t.eq(symbol, literal)):
                yield f"{name} == {str(value).lower()}"


def _proved_size_bounds(
    plan: ProofPlan, starts: InitialStateSearch, sorts: Sequence[ty.Sort | ty.Order]
) -> Iterator[str]:
    """The proved bound of each `size` that the assumptions mention, unless it is tiny."""

    def is_size_bound(sort: ty.Sort | ty.Order, most: int) -> bool:
        return is_quickly_provable(plan, starts.facts, t.le(t.built_in("size", sort), t.integer(most)))

    spec = starts.spec
    counted = {x.of for x in walk_with_callees(spec, (spec.properties, spec.initially)) if isinstance(x, ir.SizeOf)}
    for sort in (sort for sort in sorts if sort in counted and is_size_bound(sort, _HIGHEST_LIMIT)):
        if (most := bisect_left(range(_HIGHEST_LIMIT), True, key=partial(is_size_bound, sort))) >= _SEVERAL:
            yield f"size({sort.name}) <= {most}"


def _describe_tiny_sizes(plan: ProofPlan, starts: InitialStateSearch, sorts: Sequence[ty.Sort | ty.Order]) -> str:
    """Empty if each of the sorts has a witness with several elements."""
    if starts.has_witness({sort.name: _SEVERAL for sort in sorts}, briefly=True):
        return ""
    facts = (*starts.facts, *_singleton_set_axioms(plan))
    proved, confirmed = [], []
    for sort in (sort for sort in sorts if not starts.has_witness({sort.name: _SEVERAL}, briefly=True)):
        if is_quickly_provable(plan, facts, _size_at_most_formula(sort, 2)):
            max_size = 1 if is_quickly_provable(plan, facts, _size_at_most_formula(sort, 1)) else 2
            proved.append(f"at most {_ELEMENT_COUNT_WORDS[max_size]} of {sort.name}")
        elif not starts.has_witness({sort.name: _SEVERAL}):
            confirmed.append(f"{_ELEMENT_COUNT_WORDS[2 if starts.has_witness({sort.name: 2}) else 1]} of {sort.name}")
    parts = [f"the assumptions allow {' and '.join(proved)}"] * bool(proved)
    parts += [f"no initial state was found with more than {' or '.join(confirmed)}"] * bool(confirmed)
    return ", and ".join(parts)


def is_quickly_provable(
    plan: ProofPlan, facts: Sequence[Assumption], goal: Term, encoding: QueryEncoding | None = None
) -> bool:
    """Whether the solver shows with little work that the facts imply the goal."""
    encoding = encoding or ENCODINGS["pairs of sums" if any(has_sum(plan, fact) for fact in facts) else "plain"]
    script, limit = ScriptWriter(plan.vocabulary, encoding.style).write_script(facts, goal), seconds_to_steps(_SECONDS)
    with closing(SolverProcess()) as child:
        return child.ask(encoding.make_request(script, limit), hang_timeout_seconds(limit))["answer"] == "unsat"


def has_sum(plan: ProofPlan, fact: Assumption) -> bool:
    """Whether the fact has a sum, or counts integers like one. A finite scope may lack some of its terms."""
    found = distinct_totals([fact.formula])
    over_integers = any(v.sort == t.INT for x in found for v in x.bound)
    return any(x.op == "sum" for x in found) or (over_integers and bool(unknown_totals(fact.formula, plan.vocabulary)))


def _singleton_set_axioms(plan: ProofPlan) -> Iterator[Assumption]:
    """The facts that each element has a set of its own, for an assumption about all sets."""
    signature = plan.evaluator.signature
    for sort in signature.collection_sorts:
        if isinstance(sort.type, ty.Set) and isinstance(item := sort.type.item, ty.Sort | ty.Order):
            own, a, b = signature.fresh_variable(sort), signature.fresh_variable(item), signature.fresh_variable(item)
            members = signature.represented_collection(sort.type, own)
            assert isinstance(members, SetV)
            only = t.and_(members.contains(a), t.forall((b,), t.implies(members.contains(b), t.eq(a, b))))
            yield Assumption(f"singletons of {item.name}", t.forall((a,), t.exists((own,), only)))


def _size_at_most_formula(sort: ty.Sort | ty.Order, limit: int) -> Term:
    """The limit in terms of elements, or of `size`. The two are equivalent, but not for the solver."""
    return t.or_(at_most_elements_formula(sort, limit), t.le(t.built_in("size", sort), t.integer(limit)))
