"""k-induction on a finite instance: whether its properties hold initially and every step preserves them.

With k above 1, the properties are assumed in the k states before. The result applies to this instance only. The
`kernel` decides whether the queries are a proof, and their formulas are validated against the interpreter.
"""

from collections.abc import Callable, Iterator, Mapping
from contextlib import closing
from dataclasses import replace

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.ghost_start import check_ghost_start
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import FailedStep, Interpreter, State
from quorate.interpret.replay import NotARun, trace_from_states
from quorate.interpret.slicing.results import add_key_steps
from quorate.interpret.spans import span_place
from quorate.interpret.witness import explain_false
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.load import reload_with_warnings
from quorate.language.passes.history import HistoryErrors
from quorate.language.passes.pipelines import prepare_for_instance
from quorate.language.passes.transit_reads import transit_variables_read
from quorate.language.traverse import subterms, walk_with_callees
from quorate.prove.instance.queries import RunQuery, Statement, StatementKind
from quorate.prove.instance.unrolling import Unrolling
from quorate.prove.instance.validation import is_sampled, merge_validations, validate_run
from quorate.prove.kernel import AcceptedProof, accept_instance_proof
from quorate.prove.logic import terms as t
from quorate.prove.planning.obligations import invariants_and_lemmas
from quorate.prove.planning.transitions import DEFINEDNESS_IN_VERDICTS, clause_name, locate_errors_at
from quorate.prove.prove import ProofProgress, with_validation
from quorate.prove.validation.simulation import validate_network
from quorate.prove.validation.situations import ClauseKey
from quorate.search.check import bound_notes, error_result
from quorate.search.options import Options
from quorate.search.problem import Problem, problem
from quorate.search.reporting.unchecked import with_unchecked_liveness
from quorate.source import Diagnostic, SpecError
from quorate.support.budget import STOPS, Stopwatch, cause_of
from quorate.support.frozen import frozen
from quorate.support.work import TooCostly
from quorate.verdict import (
    Assurance,
    Clause,
    Cut,
    InductionFailure,
    ObligationResult,
    Place,
    PropertyResult,
    Status,
    Validation,
    Verdict,
    cut_text,
)

_TOO_LARGE = "not decided: the formulas are too large; choose a smaller instance or a larger `--solver-limit`"


@frozen
class InductionClaim:
    """A claim to prove: a clause of a property, or without a clause, that all steps are defined.

    `premises` are assumed in the same state: earlier clauses of the property, and the properties that its `proof`
    names. `place` is the location of the property, and `position` that of the clause in it.
    """

    name: str
    property: str
    kind: str
    clause: ir.Expr | None
    premises: tuple[ClauseKey, ...] = ()
    place: Place | None = None
    position: int = 0


def prove_instance(
    spec: ir.Spec,
    decl: ir.InstanceDecl,
    k: int,
    seconds: float,
    progress: Callable[[ProofProgress], None] = lambda _: None,
) -> Verdict:
    """Prove the properties of one instance by k-induction, with `seconds` of work to ground or solve a formula.

    The network of the spec must be a monotonic message set. After an interrupt, a property is undecided unless it was
    proved for all interpretations of the constants. Raises SpecError if the instance cannot be explored, or contains
    constructs that cannot be expanded for the instance (Q0902), and InvalidProof or FalseProof if the kernel or the
    interpreter rejects the proof.
    """
    clock = Stopwatch()
    _refuse_messages_in_transit(spec, decl)
    if spec.has_abstract_network:  # the limit counts messages in transit, which are unknown
        decl = replace(decl, limits=tuple(limit for limit in decl.limits if limit[0] != "messages"))
    check_ghost_start(spec, decl)
    interpreter = Interpreter(instantiate(prepare_for_instance(spec, decl, HistoryErrors.ALL), decl))
    search_problem = problem(interpreter, Options())
    violations: dict[str, PropertyResult] = {}
    found: dict[str, ObligationResult] = {}
    cut: Cut = ""
    valuation_count = len(interpreter.instance.valuations)
    accepted = AcceptedProof()
    proved = list[RunQuery]()
    tests = list[Validation]()
    try:
        with locate_errors_at(spec.span):
            for valuation in range(valuation_count):
                with closing(Unrolling(interpreter, valuation, seconds)) as unrolling:
                    _check_valuation(found, induction := _Induction(search_problem, unrolling, k, violations), progress)
                    proved += induction.proved
                    if is_sampled(unrolling) and _all_hold(found):
                        tests.append(validate_run(unrolling))
        if _all_hold(found):
            if spec.has_abstract_network:
                validate_network(reload_with_warnings(spec, "declared").written, spec)
            accepted = accept_instance_proof(interpreter.spec, valuation_count, k, unrolling.paths, proved)
    except STOPS as stop:
        cut = cause_of(stop)
        for item in _induction_claims(interpreter.spec):
            if item.name not in found or found[item.name].status is Status.HOLDS:
                found[item.name] = _claim_result(item, Status.UNKNOWN, message=cut_text(cut))
    verdict = _build_verdict(interpreter, decl, k, tuple(found.values()), violations, accepted)
    verdict = with_validation(verdict, merge_validations(tests)) if accepted.complete else verdict
    verdict = with_unchecked_liveness(verdict, interpreter.spec)
    reason = f"{cut_text(cut)}: {verdict.reason}" if cut else verdict.reason
    notes = (*verdict.notes, *bound_notes(spec, decl, verdict), *_undecided_by_proof_notes(decl, verdict))
    return replace(verdict, seconds=clock.seconds, cut=cut, reason=reason, notes=notes)


def _undecided_by_proof_notes(decl: ir.InstanceDecl, verdict: Verdict) -> Iterator[str]:
    """A note about what the instance names and a proof does not decide."""
    stated = {p.name for p in verdict.properties}
    names = [name for name in decl.only or () if name not in stated and (name != "Deadlock" or decl.names_deadlock)]
    names += [f"`expect violated {name}`" for name in sorted(decl.expected_violations)]
    if names:
        yield f"not decided by a proof: {', '.join(names)}; use `quorate check`"


def _refuse_messages_in_transit(spec: ir.Spec, decl: ir.InstanceDecl) -> None:
    """Raises SpecError (Q0902) for a formula that reads a bag or a queue, which the message set has replaced."""
    analysis = Analysis(spec)
    checked = (p for p in spec.properties if decl.only is None or p.name in decl.only or p.kind == "terminal")
    initial = (*spec.initially, *(v.initial for v in spec.variables if v.initial is not None))
    steps = [(action.parameters, action.body) for action in spec.actions if transit_variables_read(spec, action)]
    peeks = (part for part in walk_with_callees(spec, steps) if isinstance(part, ir.InTransit))
    for formula in (*(clause for p in checked for clause in p.clauses), *decl.constraints, *initial, *peeks):
        if any(isinstance(part, ir.InTransit) for part in subterms(analysis.inline_calls(formula))):
            message = "this proof does not support the messages in transit in a bag or a queue"
            hint = "`quorate check` decides it for an instance"
            raise SpecError([Diagnostic("Q0902", message, formula.span, hint)])


def _check_valuation(
    found: dict[str, ObligationResult], induction: _Induction, progress: Callable[[ProofProgress], None]
) -> None:
    """Check one more interpretation of the constants, for the items that hold in all earlier ones."""
    items = list(_induction_claims(induction.interpreter.spec))
    for i, item in enumerate(items):
        progress(ProofProgress(i, len(items)))
        if item.name not in found or found[item.name].status is Status.HOLDS:
            found[item.name] = induction.check_claim(item)


def _all_hold(found: Mapping[str, ObligationResult]) -> bool:
    return all(result.status is Status.HOLDS for result in found.values())


def _invariant_clause_keys(spec: ir.Spec) -> list[ClauseKey]:
    return [(p.name, i) for p in invariants_and_lemmas(spec) for i in range(len(p.clauses))]


def _induction_claims(spec: ir.Spec) -> Iterator[InductionClaim]:
    """All items to prove. A property with a `proof` may use its premises in the same state."""
    premises = {p.name: tuple(c for c in _invariant_clause_keys(spec) if c[0] in p.premises) for p in spec.proofs}
    yield InductionClaim("steps are defined", DEFINEDNESS_IN_VERDICTS, "defined", None)
    for p in spec.properties:
        if p.kind in ("invariant", "lemma", "step"):
            for i, clause in enumerate(p.clauses):
                known = (*premises.get(p.name, ()), *((p.name, earlier) for earlier in range(i)))
                yield InductionClaim(clause_name(p, i), p.name, p.kind, clause, known, span_place(p.span), i)


class _Induction:
    """The symbolic states 0 to `k` of one valuation, and the queries about them that the solver has `proved`."""

    def __init__(self, question: Problem, unrolling: Unrolling, k: int, violations: dict[str, PropertyResult]) -> None:
        interpreter = question.interpreter
        self.problem, self.interpreter, self.k, self.violations = question, interpreter, k, violations
        self.exact = not interpreter.spec.has_abstract_network  # with an abstract network, a run may be spurious
        self.unrolling, self.proved = unrolling, list[RunQuery]()
        self.invariants = [c for p in invariants_and_lemmas(interpreter.spec) for c in p.clauses]
        for _ in range(k + 1):
            unrolling.add_state()

    def check_claim(self, item: InductionClaim) -> ObligationResult:
        """The result of the base case and the induction step."""
        clock = Stopwatch()
        status, failure, message = Status.HOLDS, None, ""
        try:
            failure = self.check_base_case(item) or self.check_induction_step(item)
            status = Status.VIOLATED if failure is not None else Status.HOLDS
        except TimeoutError as error:
            status, message = Status.UNKNOWN, f"not decided: {error}"
        except TooCostly:
            status, message = Status.UNKNOWN, _TOO_LARGE
        except NotARun:
            status, message = Status.UNKNOWN, "the counterexample could not be replayed"
        how = f"{self.k}-induction" if status is Status.HOLDS else ""
        return replace(_claim_result(item, status, message), how=how, seconds=clock.seconds, failure=failure)

    def check_base_case(self, item: InductionClaim) -> InductionFailure | None:
        """A run from an initial state that violates the item within the first k states."""
        first = 1 if item.kind in ("step", "defined") else 0
        for last in range(first, self.k + first):
            failure = self.find_counterexample(item, self.build_query(item, 0, last), real=self.exact)
            if failure is not None:
                return failure
        return None

    def check_induction_step(self, item: InductionClaim) -> InductionFailure | None:
        assumed = [
            Statement(StatementKind.CLAUSE, n, c)
            for n in range(self.k)
            for c in _invariant_clause_keys(self.interpreter.spec)
        ]
        assumed += [Statement(StatementKind.RANGES, n) for n in range(self.k)]
        return self.find_counterexample(
            item, self.build_query(item, 1, self.k, *assumed), real=False, is_induction=True
        )

    def build_query(self, item: InductionClaim, first: int, last: int, *assumed: Statement) -> RunQuery:
        """The query for the item at the end of a run that has entered the states from `first` on."""
        facts = (*assumed, *(Statement(StatementKind.ENTERED, n) for n in range(first, last)))
        if item.clause is None:
            return RunQuery(self.unrolling.valuation, facts, Statement(StatementKind.DEFINED, last))
        facts += (
            Statement(StatementKind.SEEN, last),
            *(Statement(StatementKind.CLAUSE, last, c) for c in item.premises),
        )
        return RunQuery(
            self.unrolling.valuation, facts, Statement(StatementKind.CLAUSE, last, (item.property, item.position))
        )

    def find_counterexample(
        self, item: InductionClaim, query: RunQuery, *, real: bool, is_induction: bool = False
    ) -> InductionFailure | None:
        u, last = self.unrolling, query.goal.state
        model = u.check.find_model(
            [
                u.ground_formula(t.and_(*map(u.statement_formula, query.facts))),
                -u.ground_formula(u.statement_formula(query.goal)),
            ]
        )
        if model is None:
            self.proved.append(query)
            return None
        states = u.decode_run(model, last - 1 if item.clause is None else last)
        if is_induction and not self.satisfies_invariants(states[: self.k]):
            raise NotARun("a state of the counterexample to induction violates an invariant")
        about = [item.clause] if item.clause else ()
        trace = trace_from_states(self.interpreter, states, about, from_anywhere=not real, may_leave=True)
        error, clause = self.explain_failure(item, states)
        if real:
            clauses = () if clause is None else (clause,)
            found = PropertyResult(item.property, item.kind, Status.VIOLATED, item.place, trace, clauses)
            found = (
                add_key_steps(found, self.interpreter, states) if error is None else error_result(self.problem, states)
            )
            self.violations.setdefault(found.name, found)
        sizes = self.interpreter.instance.sizes
        return InductionFailure(trace, sizes, (), clause, real or None, trace if real else None)

    def satisfies_invariants(self, states: tuple[State, ...]) -> bool:
        try:
            return all(self.interpreter.holds(self.invariants, state) for state in states)
        except EvaluationError:
            return False

    def explain_failure(
        self, item: InductionClaim, states: tuple[State, ...]
    ) -> tuple[EvaluationError | None, Clause | None]:
        """The undefined operation at the end of a run, if any, and an explanation of it or of the false clause."""
        old = states[-2] if item.kind == "step" else None
        if item.clause is None:
            steps = (*self.interpreter.steps(states[-1]), *self.interpreter.constraint_cut_steps(states[-1]))
            error = next((x.error for x in steps if isinstance(x, FailedStep)), None)
        else:
            try:
                return None, next(iter(explain_false(self.interpreter, [item.clause], states[-1], old)), None)
            except EvaluationError as met:
                error = met
        return error, None if error is None else Clause(error.message, (), span_place(error.span))


def _claim_result(item: InductionClaim, status: Status, message: str) -> ObligationResult:
    where = None if item.clause is None else span_place(item.clause.span)
    return ObligationResult(
        name=item.name,
        kind=item.kind,
        property=item.property,
        action="",
        status=status,
        place=where,
        message=message,
    )


def _build_verdict(
    interpreter: Interpreter,
    decl: ir.InstanceDecl,
    k: int,
    results: tuple[ObligationResult, ...],
    violations: Mapping[str, PropertyResult],
    accepted: AcceptedProof,
) -> Verdict:
    broken = ", ".join(r.name for r in results if r.status is Status.VIOLATED)
    undecided = ", ".join(r.name for r in results if r.status is Status.UNKNOWN)
    inductive = accepted.complete
    why = (
        ""
        if inductive
        else "the properties are not inductive together"
        if broken
        else "not all properties were decided"
    )
    status = Status.HOLDS if inductive else Status.UNKNOWN
    stated = {
        p.name: PropertyResult(p.name, p.kind, status, span_place(p.span), message=why)
        for p in interpreter.spec.properties
        if p.kind in ("invariant", "lemma", "step")
    }
    assurance = Assurance.VIOLATED if violations else Assurance.INDUCTIVE if inductive else Assurance.INCONCLUSIVE
    reasons = [f"not inductive: {broken}"] if broken else []
    reasons += [f"not decided: {undecided}"] if undecided else []
    return Verdict(
        interpreter.spec.name,
        decl.name,
        f"{k}-induction",
        assurance,
        tuple({**stated, **violations}.values()),
        interpreter.instance.sizes,
        reason="; ".join(reasons),
        obligations=results,
    )
