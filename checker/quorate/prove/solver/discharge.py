"""Discharges the proof obligations of a plan: runs the `phases` on several threads, each with a solver process.

The results do not depend on the number of threads or on their timing.
"""

from collections import deque
from collections.abc import Callable, Iterable
from contextlib import AbstractContextManager
from functools import cached_property, partial
from itertools import takewhile
from queue import LifoQueue
from typing import assert_never

from quorate.language import ir
from quorate.language.traverse import walk_parts
from quorate.prove.counting.cells import counts_control_states
from quorate.prove.counting.sums import distinct_totals
from quorate.prove.failures.recall import EarlierFailures
from quorate.prove.failures.refutation import Refuter
from quorate.prove.options import ProofOptions
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.solver import phases
from quorate.prove.solver.budget import seconds_to_steps
from quorate.prove.solver.cache import CachedProofs, HintCache
from quorate.prove.solver.cores import CachedCores
from quorate.prove.solver.finite_scope import FiniteModel
from quorate.prove.solver.grounding import estimate_ground_size
from quorate.prove.solver.phases import Phase, PhaseAction, Query
from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.prove.solver.queries import ObligationWork, Proof, QuerySession, QueryWriter
from quorate.prove.solver.results import DischargeResult
from quorate.prove.solver.threads import DaemonThreadPool, call_once, ordered_turns
from quorate.support import budget as limits
from quorate.verdict import Cut, cut_text

_BATCH_SIZE = 60  # the number of easy obligations that are worth a solver context, or a process, of their own
_CHEAP_SCOPE_INSTANCES = 300_000  # instances of subformulas that take about as long to ground as a few failed attempts
# Seconds for an obligation that fails in a finite scope, but only in structures that are not states.
_SUSPECTED_FAILURE_SECONDS = 5.0
_BAD_HINTS_SECONDS = 0.3  # seconds for one that fails there only with its hints; the scope may lack an integer
_CORE_SECONDS = 0.05  # for a query with only the facts that an earlier proof has used
_UNFINISHED_REASONS = {"time": "out of time for the whole proof", "": "no easy query decided it"}


class Discharger:
    """Takes the steps of the phases for the obligations of one plan, with solver processes of its own."""

    def __init__(self, plan: ProofPlan, options: ProofOptions, hints: HintCache) -> None:
        self.plan, self.options = plan, options
        self.writer = QueryWriter(plan, options.profile)
        self.cache = CachedProofs(plan, self.writer, hints)
        needs_text = options.audit.recheck or options.audit.smt2 is not None
        self.cores = None if needs_text or hints.store.place is None else CachedCores(plan.vocabulary, hints)
        self.earlier_failures = EarlierFailures(
            plan, self.cache, options.recall.failures, options.timeout, options.seed, options.budget, bool(options.only)
        )
        self.refuter = Refuter(plan, options.timeout, options.budget, options.profile)
        self.checks = self.refuter.checks
        self.uses_sizes = any(isinstance(part, ir.Size) for part in walk_parts(plan.spec))
        self.children = [SolverProcess(options.profile) for _ in range(options.jobs)]
        self.cut: Cut = ""
        self.stopped = False
        self.on_suspected_failure: Callable[[], None] = lambda: None
        self.is_small = False
        """Whether there are so few obligations that one thread, one process and one context do all the work."""

    def run(
        self,
        obligations: Iterable[Obligation],
        report: Callable[[DischargeResult], None] = lambda _: None,
        waiting: Callable[[], None] = lambda: None,
        on_suspected_failure: Callable[[], None] = lambda: None,
    ) -> tuple[DischargeResult, ...]:
        """The results in the order of the obligations. After an interrupt or timeout the rest is unknown, see `cut`.

        `report` is called with each result, and `waiting` several times a second. `on_suspected_failure` is called
        once, when an obligation may be false; it can end the run by an exception.
        """
        ordered = list(obligations)
        self.is_small, self.on_suspected_failure = (
            sum(not o.decided for o in ordered) <= _BATCH_SIZE,
            call_once(on_suspected_failure),
        )
        schedule = _PhaseScheduler(self, report, waiting)
        try:
            schedule.run(ordered)
        except limits.STOPS as stop:
            self.cut = limits.cause_of(stop)
        finally:
            self.close()
            schedule.pool.close(discard=False)  # each batch must take its turn, and now ends at once
        rest = _UNFINISHED_REASONS.get(self.cut) or cut_text(self.cut)
        return tuple(schedule.results.get(o) or DischargeResult(o, "unknown", reason=rest) for o in ordered)

    def close(self) -> None:
        self.stopped = True
        for child in (*(check.child for check in self.checks.values()), *self.children):
            child.close()

    @cached_property
    def cheap_scopes(self) -> set[int]:
        """The sizes of the scopes in which the properties have few instances."""
        formulas = [f.formula for f in self.plan.invariants]
        return {
            n
            for n, check in self.checks.items()
            if sum(estimate_ground_size(f, check.scope) for f in formulas) <= _CHEAP_SCOPE_INSTANCES
        }

    def decide_in_phase(
        self, phase: Phase, session: QuerySession, work: ObligationWork, model: FiniteModel | None
    ) -> DischargeResult | None:
        """The result of the first step of a phase that has one."""
        if model is not None and phase.scope is not None:
            self.on_suspected_failure()
            if not self.stopped and (found := self.refuter.refute_with_model(work, model, self.checks[phase.scope])):
                return self.record_failure(found)
            work.steps_left = min(
                work.steps_left, seconds_to_steps(_SUSPECTED_FAILURE_SECONDS)
            )  # the structure is not a state, so the obligation may hold
        elif work.fails_with_hints:
            work.steps_left = min(work.steps_left, seconds_to_steps(_BAD_HINTS_SECONDS))
        for step in phase.steps:
            if not self.stopped and (found := self.run_step(step, session, work)):
                if phase.batched:  # no other thread has this property
                    self.writer.used_facts_by_property[work.obligation.about].update(found.used)
                return found
        is_hopeless = work.fails_with_hints and model is None and phase.steps
        return self.diagnose_undecided(work, session) if is_hopeless and not self.stopped else None

    def run_step(
        self, step: Query | PhaseAction, session: QuerySession, work: ObligationWork
    ) -> DischargeResult | None:
        match step:
            case Query():
                return (
                    self.record_proof(work, session.first_proof(work, [step]))
                    if self.is_query_applicable(step, work)
                    else None
                )
            case PhaseAction.READ_CACHE:
                return self.recall_result(work, session)
            case PhaseAction.EXPLORE_INSTANCES:
                self.on_suspected_failure()
                return None
            case PhaseAction.SEARCH_SMALLEST_SCOPES:
                return self.first_failure(self.refuter.search_smallest_scopes(work))
            case PhaseAction.SEARCH_OTHER_SCOPES:
                return self.first_failure(self.refuter.search_other_scopes(work))
            case PhaseAction.RUN_PORTFOLIO:
                proof = session.first_proof(work, phases.portfolio_queries())
                return self.record_proof(work, proof) or self.diagnose_undecided(work, session)
            case _:
                assert_never(step)

    def first_failure(self, results: Iterable[DischargeResult | None]) -> DischargeResult | None:
        return next(map(self.record_failure, filter(None, takewhile(lambda _: not self.stopped, results))), None)

    def recall_result(self, work: ObligationWork, session: QuerySession) -> DischargeResult | None:
        """The earlier proof or failure of the obligation, or a proof by the query that proved an earlier version."""
        if self.cores and (known := self.cores.find_result(work.obligation)):
            return known
        proof, is_same = self.cache.find_proof(work.obligation) or (None, False)
        if not is_same and (failed := self.earlier_failures.find_failure(work.obligation)):
            self.on_suspected_failure()
            return failed
        if proof is not None and not is_same:
            proof = _repeat_proof(proof, work, session)
        return self.record_proof(work, proof, recalled=True)

    def record_failure(self, found: DischargeResult) -> DischargeResult:
        """Keep a failure for later runs, unless a solver was stopped, which may have been its cause."""
        children = (*(check.child for check in self.checks.values()), *self.children)
        if not self.stopped and not any(child.losses for child in children):
            self.earlier_failures.store_failure(found)
        return found

    def is_query_applicable(self, query: Query, work: ObligationWork) -> bool:
        if query.only == "universal":
            return self.is_small and all(f.name in self.writer.relevance.universal for f in self.plan.invariants)
        if query.only in ("sums", "states"):
            formulas = (work.obligation.goal, *(f.formula for f in self.writer.select_premises(work, query.premises)))
            if query.only == "states":
                return self.uses_sizes and counts_control_states(formulas, self.plan.vocabulary)
            return any(x.op == "sum" for x in distinct_totals(formulas))
        return query.only in (None, "named" if work.obligation.named else "unnamed")

    def record_proof(self, work: ObligationWork, proof: Proof | None, recalled: bool = False) -> DischargeResult | None:
        if proof is None:
            return None
        o = work.obligation
        self.cache.store_proof(o, proof)
        if self.cores:
            self.cores.store_core(o, proof)
        how = proof.query.strategy
        return DischargeResult(
            o, "proved", how, proof.used, work.seconds, recalled=recalled, script=proof.script, query=proof.query
        )

    def find_finite_model(self, work: ObligationWork, size: int | None) -> FiniteModel | None:
        return None if size is None or self.stopped else self.refuter.find_falsifying_model(work, size)

    def diagnose_undecided(self, work: ObligationWork, session: QuerySession) -> DischargeResult:
        """The result for an undecided obligation, with its likely cause."""
        from quorate.prove.failures.diagnosis import diagnose_obligation  # most proofs do not need it

        found = diagnose_obligation(self.plan, work, session, self.options.timeout, self.refuter.is_plausible(work))
        # Its key does not cover what the hints hide.
        return found if work.fails_with_hints else self.record_failure(found)


class _PhaseScheduler:
    """Decides which obligations get which phase, on which thread, and collects the results."""

    def __init__(
        self, discharger: Discharger, report: Callable[[DischargeResult], None], waiting: Callable[[], None]
    ) -> None:
        self.discharger, self.options, self.report, self.waiting = discharger, discharger.options, report, waiting
        self.results: dict[Obligation, DischargeResult] = {}
        self.idle: LifoQueue[SolverProcess] = LifoQueue()
        for child in [discharger.checks[2].child] if discharger.is_small else discharger.children:
            self.idle.put(child)
        self.pool: DaemonThreadPool[None] = DaemonThreadPool(self.idle.qsize())
        self.arrived: deque[DischargeResult] = deque()
        """The results of the threads that are not recorded yet."""

    def run(self, obligations: list[Obligation]) -> None:
        self.record_results(DischargeResult(o, "proved", how=o.decided) for o in obligations if o.decided)
        works = [ObligationWork(o, seconds_to_steps(self.options.timeout)) for o in obligations if not o.decided]
        if self.options.effort.ends_at_failure:
            steps = (*phases.DIRECT.steps, *phases.CORE_REUSE.steps, *phases.ALL_PREMISES.steps)
            search = (phases.INSTANCE_SEARCH,) if self.options.effort.searches_instances else ()
            self.run_phase(Phase((*steps, *search), batched=True), works)
            return
        works = self.run_phase(phases.DIRECT, works)
        self.options.total.check_time()
        works = self.run_phase(phases.CORE_REUSE, works)
        if not self.options.effort.uses_scopes:
            self.run_phase(phases.ALL_PREMISES, works)
            return
        hard, screens = list[ObligationWork](), self.options.effort.fail_fast or self.options.variant.is_abstract
        if screens and works and 2 in self.discharger.cheap_scopes:
            works = self.run_phase(phases.SCREENING, works)  # true ones with sums can be slow, as in ewd998_messages
        while works:  # one obligation of each property shows which facts the others need
            first = list({work.obligation.about: work for work in reversed(works)}.values())
            left = self.try_solver_first(first)
            left = self.run_phase(phases.SCREENING, left) if screens else left
            if self.should_give_up and 2 in self.discharger.cheap_scopes:  # or the search would be slower than a proof
                self.run_phase(phases.AFTER_FAILURE, left)
            elif left := self.run_phase(phases.SMALL_SCOPE, left):
                next_ = phases.CORE_MINIMISATION if 3 in self.discharger.cheap_scopes else phases.LONGER_QUERIES
                hard += self.run_phase(next_, left)
            works = self.run_phase(phases.CORE_REUSE, [work for work in works if work not in first])
        costly = (phases.LARGER_SCOPES, phases.PORTFOLIO) if self.options.effort.portfolio else ()
        for phase in (phases.RELEVANCE_FILTER, *costly):
            hard = self.run_phase(phase, [] if self.should_give_up else hard)

    def try_solver_first(self, works: list[ObligationWork]) -> list[ObligationWork]:
        """Give a few short queries to the obligations whose grounding takes longer. Return all without a result."""
        check = self.discharger.checks[2]
        costly = [w for w in works if not check.is_quick_to_ground(w.obligation.facts, w.obligation.goal)]
        self.run_phase(phases.ALL_PREMISES, costly)
        return [work for work in works if work.obligation not in self.results]

    @property
    def refuted_subjects(self) -> set[str]:
        """The subjects of the obligations that have a counterexample."""
        return {o.about for o, result in self.results.items() if result.status == "refuted"}

    @property
    def should_give_up(self) -> bool:
        return self.options.effort.fail_fast and not self.refuted_subjects.isdisjoint(
            p.name for p in self.discharger.plan.spec.properties
        )

    @property
    def is_inheritance_impossible(self) -> bool:
        return self.options.variant.is_abstract and not self.refuted_subjects <= {
            p.name for p in self.discharger.plan.spec.provable_claims
        }

    def run_phase(self, phase: Phase, works: list[ObligationWork]) -> list[ObligationWork]:
        """Run a phase on the obligations in parallel, and return those without a result. Raises Stopped."""
        if self.is_inheritance_impossible:
            return works
        for known in self.results.values():
            self.discharger.writer.used_facts_by_property[known.obligation.about].update(known.used)
        alone = not phase.batched or (self.discharger.is_small and not self.options.effort.ends_at_failure)
        batches = [[work] for work in works] if alone else _batch_by_property(works)
        tasks = zip(ordered_turns(len(batches)), batches, strict=True)
        asked = {self.pool.submit(partial(self.run_batch, phase, turn, batch)) for turn, batch in tasks}
        while asked:
            for future in self.pool.wait_for_finished(asked):
                asked.remove(future)
                future.result()
            self.record_results(self.arrived.popleft() for _ in range(len(self.arrived)))
            self.waiting()
            if asked:
                self.options.total.check_time()
        return [work for work in works if work.obligation not in self.results]

    def record_results(self, results: Iterable[DischargeResult]) -> None:
        for result in results:
            self.results[result.obligation] = result
            self.report(result)

    def run_batch(self, phase: Phase, turn: AbstractContextManager[None], works: list[ObligationWork]) -> None:
        """Run a phase. Batches use a finite check in turn, because it learns from each query."""
        discharger = self.discharger
        with turn:
            models = [discharger.find_finite_model(work, phase.scope) for work in works]
        options, fresh = self.options, not discharger.is_small
        session = QuerySession(discharger.writer, self.idle.get(), options.seed, fresh, options.recall.failed_queries)
        try:
            abandoned = set[str]()
            for work, model in zip(works, models, strict=True):
                if work.obligation.about in abandoned:
                    continue
                if found := discharger.decide_in_phase(phase, session, work, model):
                    self.arrived.append(found)
                elif options.effort.ends_at_failure:
                    abandoned.add(work.obligation.about)
        finally:
            self.idle.put(session.child)


def _repeat_proof(earlier: Proof, work: ObligationWork, session: QuerySession) -> Proof | None:
    """Try the query of an earlier version of the obligation.

    The facts that it used come first. A proof from only these stays valid when another lemma is edited.
    """
    used, query = [fact for fact in earlier.facts if fact.name in earlier.used], earlier.query
    if len(used) < len(earlier.facts) and (
        proof := session.prove_from_facts(work, used, query, seconds_to_steps(_CORE_SECONDS))
    ):
        return proof
    return session.prove_from_facts(work, earlier.facts, query, seconds_to_steps(query.seconds))


def _batch_by_property(works: list[ObligationWork]) -> list[list[ObligationWork]]:
    """The obligations in batches of whole properties."""
    groups: dict[str, list[ObligationWork]] = {}
    for work in works:
        groups.setdefault(work.obligation.about, []).append(work)
    batches: list[list[ObligationWork]] = []
    for members in groups.values():
        if batches and len(batches[-1]) + len(members) <= _BATCH_SIZE:
            batches[-1] += members
        else:
            batches.append(members)
    return batches
