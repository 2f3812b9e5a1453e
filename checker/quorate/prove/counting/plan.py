"""Adds the facts about sizes to the plan of a proof, and reports those that the proof used."""

from collections.abc import Iterator, Sequence
from contextlib import closing
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.traverse import walk_parts
from quorate.prove.counting.facts import CountingFact, FactSearch, arithmetic_premises
from quorate.prove.counting.first_order import SizeRemover, has_count
from quorate.prove.counting.formatting import fact_text
from quorate.prove.counting.regions import element_variable, membership_formula, sort_size_term, to_region_arithmetic
from quorate.prove.counting.thresholds import COUNTING
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import with_axioms
from quorate.prove.logic.evaluate import counted_type
from quorate.prove.logic.symbols import Vocabulary, show_sort
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import NotInLogic
from quorate.prove.planning.assumptions import Assumption, Basis
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.planning.refusals import SpecPart, attribute_refusal_to
from quorate.prove.planning.transitions import locate_errors_at
from quorate.prove.solver.budget import hang_timeout_seconds, seconds_to_steps
from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.prove.solver.results import DischargeResult
from quorate.prove.solver.smtlib import ScriptWriter, Style
from quorate.prove.solver.strategies import ENCODINGS
from quorate.source import Span
from quorate.verdict.notes import gap_note

_SECONDS_PER_CANDIDATE = 0.05  # of work for a candidate


def add_counting_facts(plan: ProofPlan) -> ProofPlan:
    """The plan with the facts about its sizes as axioms, and an obligation for each.

    Raises SpecError (Q0902) if a size cannot be translated.
    """
    span = _first_size_span(plan.spec)
    if span is None:
        return plan
    sizes = _collect_thresholds(plan)
    known = arithmetic_premises((f.formula for f in plan.axioms if not f.source), sizes.constant_sets, plan.vocabulary)

    def goal(fact: CountingFact) -> Term:
        return to_region_arithmetic(t.implies(t.and_(*known), fact.formula_with_sizes), plan.vocabulary)

    found: list[CountingFact] = []
    with closing(SolverProcess()) as child:
        for sort in sizes.sorts:
            sets = [
                membership_formula(x, element_variable(sort)) for x in sizes.constant_sets if x.bound[0].sort == sort
            ]
            whole = sort_size_term(sort, plan.vocabulary)
            search = FactSearch(sort, whole, sets, lambda fact: _is_valid(child, plan.vocabulary, goal(fact)))
            found += search.find_facts([each for each in sizes.thresholds if each.sort == sort])
    axioms = tuple(Assumption(_fact_name(i), fact.formula, COUNTING, Basis.COUNTING, i) for i, fact in enumerate(found))
    texts = (fact_text(fact.sort, fact.quorums, fact.conclusion) for fact in found)
    own = (
        Obligation(text, "counting", span, goal(fact), about=COUNTING, clause=i, named=True)
        for i, (fact, text) in enumerate(zip(found, texts, strict=True))
    )
    assumed = {p.name for p in plan.spec.properties if p.kind == "assume"}  # the facts may rest on later ones
    others = (o if o.about in assumed else replace(o, givens=(*o.givens, *axioms)) for o in plan.obligations)
    plan = replace(plan, thresholds=tuple(sizes.thresholds), constant_sets=tuple(sizes.constant_sets))
    return replace(plan, axioms=(*plan.axioms, *axioms), obligations=(*own, *others))


def counting_notes(plan: ProofPlan, results: Sequence[DischargeResult]) -> Iterator[str]:
    """The facts about sizes that the proofs used, and what they assume."""
    names = {name for r in results for name in r.used}
    facts = [o.name for o in plan.obligations if o.kind == "counting" and _fact_name(o.clause) in names]
    yield from (f"by counting: {text}" for text in facts)
    items = {
        inner
        for each in filter(None, map(counted_type, walk_parts(plan.spec)))
        for inner in ty.types_in(each, plan.spec)
    }
    items |= {q.of for q in plan.spec.quorums if ty.Quorum(q.name) in items}
    if sorts := sorted(show_sort(each) for each in items if isinstance(each, ty.Sort)):
        yield gap_note(f"the proof counts the elements of {', '.join(sorts)}, so it covers any finite number of them")


def _fact_name(number: int) -> str:
    return f"{COUNTING} {number + 1}"


def _first_size_span(within: object) -> Span | None:
    return next((part.span for part in walk_parts(within) if isinstance(part, ir.Node) and counted_type(part)), None)


def _collect_thresholds(plan: ProofPlan) -> SizeRemover:
    """The thresholds and constant sets of all formulas of the plan."""
    sizes, seen = SizeRemover(plan.vocabulary), set[Term]()
    for part, formula in _plan_formulas(plan):
        if formula not in seen and has_count(whole := with_axioms(formula)):
            sizes.obstacle = ""
            sizes.remove_sizes(whole)
            if sizes.obstacle and part is not None:
                with attribute_refusal_to(part), locate_errors_at(_first_size_span(part) or part.span):
                    raise NotInLogic(f"proofs for every size {sizes.obstacle}")
        seen.add(formula)
    return sizes


def _plan_formulas(plan: ProofPlan) -> Iterator[tuple[SpecPart | None, Term]]:
    """The formulas as solvers get them, each with the part of the spec that is left out if it cannot be translated.

    Assumptions and initial conditions have none. They are only weaker with an unknown integer in place of a size.
    """
    claims: dict[str, SpecPart] = {p.name: p for p in plan.spec.claims}
    assertions = {p.name for p in plan.spec.properties if p.asserted}
    yield from ((None, fact.formula) for fact in (*plan.axioms, *plan.initial))
    yield from ((claims.get(fact.source), fact.formula) for fact in plan.invariants)
    yield from ((step.path, fact.formula) for step in plan.transitions for fact in step.guards)
    for o in plan.obligations:
        part = claims.get(o.about) or o.path
        yield part, t.not_(o.goal)
        facts = o.givens if o.hypotheses is plan.offered else o.facts
        yield from ((claims[f.source] if f.source in assertions else part, f.formula) for f in facts)


def _is_valid(child: SolverProcess, vocabulary: Vocabulary, formula: Term) -> bool:
    script = ScriptWriter(vocabulary, Style(marks=False)).write_script((), formula)
    limit = seconds_to_steps(_SECONDS_PER_CANDIDATE)
    return child.ask(ENCODINGS["marks"].make_request(script, limit), hang_timeout_seconds(limit))["answer"] == "unsat"
