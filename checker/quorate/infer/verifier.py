"""The verdicts of the prover and the explorer about a spec with a patch. Only these are reported."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from enum import Enum, auto
from typing import cast

from quorate.infer.hunting import HuntInTurns, seconds_at_end, seconds_due
from quorate.infer.open_ranges import OpenRanges
from quorate.infer.results import RepairOptions
from quorate.infer.search.fallbacks import Additions
from quorate.infer.text.patch import Patch, Premises, make_patch
from quorate.infer.violations import RunFinder
from quorate.interpret.spans import span_place
from quorate.language import ir
from quorate.language.load import requested_invariants
from quorate.prove.options import EXPLAINING, PARTIAL, TRIAL, ProofOptions, Recall
from quorate.prove.planning.known_start import needs_declared_network
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.prove import build_full_plan, prove, prove_abstract_specs, spec_with_proof_network
from quorate.prove.solver.budget import Budget
from quorate.prove.solver.cache import HintCache
from quorate.refute.growing import BRIEF_LISTING, ShortSearches
from quorate.refute.spurious import SpuriousSearch
from quorate.refute.suspects import search_both_networks, suspected_properties, unproved_properties
from quorate.refute.unproved_liveness import find_liveness_refutation
from quorate.support import budget as limits
from quorate.support.cache_directory import directory
from quorate.verdict import Assurance, ObligationResult, PropertyResult, Status, Verdict

_BRIEF_SECONDS = 1.5  # seconds of work for an obligation, while a better lemma may still make it easy
_SPURIOUS_SECONDS = 10.0  # the most seconds of a search for a spurious run
_EXPLAINING_SECONDS = 5.0  # the most seconds for one counterexample of a search that goes on
_REPEAT_SECONDS = 5.0  # the seconds for the proof with another seed, or a third of the time so far if that is more
_UNCONFIRMED = "this proof was not repeated from an empty cache; another seed may need a larger `--solver-limit`"


class ProofEffort(Enum):
    """How hard the prover works: without its portfolio, with little time for each obligation, or as the options say."""

    QUICK = auto()
    BRIEF = auto()
    FULL = auto()


class WrongProtocol(Exception):
    """A run violates a property that is not a lemma, or a lemma that the spec cannot do without."""


class ObligationsChanged(Exception):
    """A lemma or a `proof` of the spec, or the abstract network, was given up."""


class Verifier:
    """Asks the prover and the explorer. `waiting` is called several times a second, and may raise an exception."""

    def __init__(self, spec: ir.Spec, options: RepairOptions, waiting: Callable[[], None]) -> None:
        self.spec, self.waiting, self._is_trial = spec, waiting, options.trial is not None
        self.on_tick: Callable[[], None] = lambda: None
        """Further work for each `tick`. No proof is running then."""
        in_transit = options.proof.variant.in_transit or (
            spec.has_transit and needs_declared_network(spec_with_proof_network(spec))
        )
        proof, recall = options.proof.with_network(in_transit=in_transit), Recall(options.proof.recall.failures, {})
        self.options = replace(proof, total=limits.Budget(options.total), recall=recall)
        self._plain = replace(self.options, explore=0.0).without_explanations().without_stored_failures()
        """The options for a proof whose failures are not shown."""
        self.opened: set[str] = set()
        """The properties that have had an open obligation."""
        self.hints = HintCache(directory() if options.proof.cache else None)
        self.runs = RunFinder(spec, self.tick)
        self.may_hunt, self.hunted = options.hunt, set[str]()
        self.searches = ShortSearches(spec, self.options.seed, self.options.jobs, lambda _: self.tick(), BRIEF_LISTING)
        self.abstract = SpuriousSearch(self.searches)
        self.hunting: HuntInTurns | None = None
        self.hunted_seconds = 0.0
        self.false: dict[str, PropertyResult] = {}
        """The lemmas of the spec that a run violates."""
        self.dropped: list[Premises] = []
        """The `proof` lines that were given up."""
        self.verdict = Verdict(spec.name, "every size", "prover", Assurance.INCONCLUSIVE, ())
        """The best verdict so far. It is about the spec with the `patch`, whose lemmas are all proved."""
        self.patch: Patch | None = None
        self.proved_as_it_is: tuple[PropertyResult, ...] = ()
        """The properties that a tested proof has shown without any patch."""
        self.is_safe = False
        """Whether only liveness is left to prove, or nothing, except for the `ranges` that are set aside."""
        self.ranges = OpenRanges()

    def tick(self) -> None:
        self.waiting()
        self.options.total.check_time()
        self.on_tick()

    def build_patch(self, additions: Additions) -> Patch | None:
        """The spec with the additions, and without what was given up; None if this changes nothing."""
        if additions == Additions() and not self.dropped and not self.false:
            return None
        clauses = [clause.formula for clause in additions.clauses]
        return make_patch(self.spec, clauses, [*self.dropped, *additions.proofs], list(self.false))

    def plan(self, patch: Patch | None) -> ProofPlan:
        """The obligations as the prover has them."""
        spec = patch.spec if patch else self.spec
        return build_full_plan(
            spec,
            prove_abstract_specs(spec, self._plain, lambda _: self.waiting()).proved,
            in_transit=self.options.variant.in_transit,
        )

    def failing_obligations(self, patch: Patch | None, effort: ProofEffort) -> list[ObligationResult]:
        """The obligations to work on next: those of safety, or else those of liveness."""
        verdict = self._run_prover(
            patch.spec if patch else self.spec, replace(self._plain, effort=TRIAL), effort, self.hints
        )
        failing = self.ranges.remaining_obligations(_open_obligations(verdict))
        self.opened.update(o.property for o in failing)
        safety = [o for o in failing if all(p.name != o.property for p in self.spec.liveness)]
        can_search = safety or (failing and self._is_trial)
        if not can_search and effort is ProofEffort.QUICK and verdict.assurance is not Assurance.PROVED:
            return self.failing_obligations(patch, ProofEffort.BRIEF)  # its properties are not tested yet
        holding = holding_properties(verdict)
        if patch is None and effort is not ProofEffort.QUICK:
            self._note_proved_as_it_is(verdict)
        is_better = not failing or not (safety or (self.is_safe and not self.ranges.was_resumed))
        if patch is None or (is_better and holding.issuperset(patch.names)):
            self.verdict, self.patch, self.is_safe = verdict, patch, not safety
        return safety or failing

    def fragile_obligations(self) -> list[ObligationResult]:
        """The obligations around the new lemmas that fail with an empty cache and another seed.

        The proof stays valid, but it may not repeat on another machine. Until none fails, the verdict says so.
        """
        verdict, patch = self.verdict, self.patch
        if patch is None:
            return []
        changed = {*patch.names, *self.opened} - {o.property for o in _open_obligations(verdict)}
        only = tuple(dict.fromkeys(o.property for o in verdict.obligations if o.property in changed))
        total = self.options.total
        budget = total.sub_budget(max(_REPEAT_SECONDS, total.clock.seconds / 3))
        options = replace(self._plain, seed=self.options.seed + 1, only=only, total=budget)
        self.verdict = replace(verdict, notes=(*verdict.notes, _UNCONFIRMED))
        found = self._try_prover(patch, options, ProofEffort.FULL, HintCache(None)) if only else verdict
        failing = self.ranges.remaining_obligations(_open_obligations(found)) if found is not None and only else []
        if found is not None and not failing:
            self.verdict = verdict
        return failing

    def prove_inductive_part(self, patch: Patch | None, budget: limits.Budget) -> Verdict | None:
        """A brief proof that shows as many properties as it can, although others fail; None if the budget ends."""
        options = replace(self._plain, effort=PARTIAL, total=budget)
        verdict = self._try_prover(patch, options, ProofEffort.BRIEF, self.hints)
        if verdict is not None and patch is None:
            self._note_proved_as_it_is(verdict)
        return verdict

    def explain_failure(self, patch: Patch | None, failed: ObligationResult) -> ObligationResult | None:
        """The result of an obligation with a small counterexample; None if that takes long."""
        budget = self.options.total.sub_budget(_EXPLAINING_SECONDS)
        options = replace(self._plain, only=(failed.name,), budget=Budget(explore=0.0), total=budget)
        verdict = self._try_prover(patch, options, ProofEffort.BRIEF, self.hints)
        obligations = () if verdict is None else verdict.obligations
        return next((o for o in obligations if o.name == failed.name and o.failure), None)

    def explain_failures(self, patch: Patch | None) -> Verdict:
        """The verdict for the report of a failed search, with counterexamples that are small and classified."""
        options = replace(self.options, effort=EXPLAINING)
        return self._run_prover(patch.spec if patch else self.spec, options, ProofEffort.BRIEF, self.hints)

    def look_for_violations(self, failing: Sequence[ObligationResult], states: int) -> None:
        if (found := self.runs.find_violation({o.property for o in failing}, self.false, states)) is not None:
            self._note_violations(found)

    def find_false_ranges(self, failing: Sequence[ObligationResult], states: int) -> None:
        """Give up the ranges that a run leaves beyond the constraint of an instance. Raises ObligationsChanged."""
        if any(o.kind == "range" for o in failing):
            for line in self.runs.range_error_lines(states):
                if self.ranges.set_aside(failing, line, for_good=True):
                    raise ObligationsChanged

    def postpone_ranges(self, failing: Sequence[ObligationResult], line: int) -> None:
        """Prove the rest first, if the search is stuck at a range in this line. Raises ObligationsChanged."""
        if self.ranges.set_aside(failing, line, for_good=False):
            raise ObligationsChanged

    def resume_ranges(self) -> None:
        """Go back to the postponed ranges, if all else is proved. Raises ObligationsChanged."""
        if self.is_safe and self.ranges.resume():
            raise ObligationsChanged

    def start_hunt(self, failing: Sequence[ObligationResult]) -> None:
        """Hunt from now on for a violation of the properties of these obligations, if the options ask for it."""
        if not self.may_hunt:
            return
        names = {*suspected_properties(self.spec, failing), *unproved_properties(self.verdict)} - self.false.keys()
        self.hunting = HuntInTurns(self.searches, sorted(names), has_false_lemma=bool(self.false))

    def hunt(self, *, at_end: bool = False) -> None:
        """Give the hunt a turn if one is due. Raises WrongProtocol and ObligationsChanged."""
        hunting, total, spent = self.hunting, self.options.total, self.hunted_seconds
        seconds = seconds_at_end(total.seconds, spent) if at_end else seconds_due(total.clock.seconds, spent)
        if hunting is None or hunting.is_done or not (seconds or at_end):
            return
        found = hunting.find_violation(turn := total.sub_budget(seconds))
        if found is not None and turn.is_late:  # the run or its instance may be larger than necessary
            smaller = hunting.find_violation(total.reproduction_budget(seconds))
            found = found if smaller is None else smaller
        self.hunted_seconds += turn.clock.seconds
        if found is not None:
            self._note_violations(found)

    def change_network(self, failing: Sequence[ObligationResult], rounds: int) -> bool:
        """Go on with the declared network if a property is false only on the abstract one. True if it does."""
        if self.options.variant.in_transit:
            return False
        real, spurious = search_both_networks(
            self.abstract, failing, self.options.total.sub_budget(_SPURIOUS_SECONDS), rounds
        )
        if real is not None:
            self._note_violations(real)
        if spurious:
            self.use_declared_network()
        return bool(spurious)

    def use_declared_network(self) -> None:
        self.options, self._plain = (each.with_network(in_transit=True) for each in (self.options, self._plain))

    def check_liveness(self) -> None:
        """Check liveness on the instances if it is not proved, and the options ask for a hunt. Only once."""
        holding = holding_properties(self.verdict)
        if self.may_hunt and (names := {p.name for p in self.spec.liveness} - holding - self.hunted):
            self.hunted.update(names)
            # A quick proof is not validated, so its results are not reported.
            rows = tuple(
                PropertyResult(p.name, p.kind, Status.UNKNOWN, span_place(p.span)) for p in self.spec.provable_claims
            )
            blank, options = replace(self.verdict, properties=rows, notes=()), self.options
            if (
                found := find_liveness_refutation(
                    self.spec, blank, options.engine, options.total, lambda _: self.tick()
                )
            ) is not None:
                self._note_violations(found)

    def make_inductive(self, name: str) -> None:
        """Give up the `proof` that derives a property from others."""
        self.dropped.append(Premises(name, ()))
        raise ObligationsChanged

    def _note_proved_as_it_is(self, verdict: Verdict) -> None:
        self.proved_as_it_is = tuple(p for p in verdict.properties if p.status is Status.HOLDS)

    def _try_prover(
        self, patch: Patch | None, options: ProofOptions, effort: ProofEffort, hints: HintCache
    ) -> Verdict | None:
        """The verdict of a proof whose options have a budget of their own; None if this ends before the search's."""
        try:
            return self._run_prover(patch.spec if patch else self.spec, options, effort, hints)
        except limits.Stopped as stop:
            if stop.limit != "time" or not options.total.is_late:
                raise
            self.tick()
            return None

    def _run_prover(self, spec: ir.Spec, options: ProofOptions, effort: ProofEffort, hints: HintCache) -> Verdict:
        timeout = options.timeout if effort is ProofEffort.FULL else min(options.timeout, _BRIEF_SECONDS)
        solver_effort = replace(options.effort, portfolio=effort is not ProofEffort.QUICK)
        options = replace(options, timeout=timeout, effort=solver_effort)
        found = prove(spec, options, lambda _: self.waiting(), hints)
        if found.cut:
            raise limits.stop_for(cast(limits.Cause, found.cut))  # a proof has no limit on states or disk
        self._note_violations(found)
        return found

    def _note_violations(self, verdict: Verdict) -> None:
        """Raises WrongProtocol if the verdict has such a run, and ObligationsChanged if only lemmas are false."""
        lemmas = {p.name for p in self.spec.properties if p.kind == "lemma"} - self.false.keys()
        false = {p.name: p for p in verdict.violations if p.name in lemmas}
        self.false |= false
        has_purpose = any(p.kind in ("invariant", "step", "liveness") for p in self.spec.claims)
        if any(p.kind != "lemma" or not has_purpose or not self._is_removable(p.name) for p in verdict.violations):
            self.verdict, self.patch = verdict, None
            raise WrongProtocol
        if false:
            raise ObligationsChanged

    def _is_removable(self, lemma: str) -> bool:
        """Whether a lemma can be removed: it is not an assertion of a step, and no instance or request names it."""
        named = [name for decl in self.spec.instances for name in (*(decl.only or ()), *decl.expected_violations)]
        return lemma not in (
            *named,
            *requested_invariants(self.spec),
            *(p.name for p in self.spec.properties if p.asserted),
        )


def holding_properties(verdict: Verdict) -> set[str]:
    return {p.name for p in verdict.properties if p.status is Status.HOLDS}


def _open_obligations(verdict: Verdict) -> list[ObligationResult]:
    return [o for o in verdict.obligations if o.status is not Status.HOLDS and o.kind != "refused"]
