"""Finds the lemmas that the proof of a spec lacks.

The prover says what fails, and the search adds what is missing. They take turns until the prover accepts the text.

The method is inductive strengthening. The docstring of the package has the references.
"""

from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, suppress
from dataclasses import replace
from functools import partial

from quorate.infer.checkpoints import Checkpoints
from quorate.infer.clauses.conjectures import Conjecture
from quorate.infer.clauses.source import ClauseSource
from quorate.infer.hunting import HEAD_START
from quorate.infer.partial_proofs import PartialProof
from quorate.infer.results import Repair, RepairOptions, RepairProgress, Stage
from quorate.infer.search.attempts import ATTEMPTS, run_numbered_attempt
from quorate.infer.search.fallbacks import Additions, Fallbacks
from quorate.infer.search.goals import Goals, InductionGoal
from quorate.infer.search.strengthening import StrengtheningSearch
from quorate.infer.search.unfinished import find_blocker
from quorate.infer.text.formulas import clause_text
from quorate.infer.text.patch import Patch
from quorate.infer.verifier import ObligationsChanged, ProofEffort, Verifier, WrongProtocol, holding_properties
from quorate.language import ir
from quorate.native.build import find_compiler
from quorate.prove.liveness.interference import with_helpers_only
from quorate.prove.prove import spec_for_every_size
from quorate.refute.growing import ROUNDS
from quorate.search.capabilities import Unavailable
from quorate.source import Diagnostic, SpecError
from quorate.support.budget import STOPS, Stopwatch, cause_of
from quorate.verdict import Assurance, Cut, ObligationResult, Status, Verdict

_STATES_BEFORE, _STATES_AFTER = 20_000, 1_000_000
"""The states searched for a violation: few before the search for lemmas, and more once its first attempt has failed."""
_MAX_PROVER_ROUNDS = 30
"""How often the prover is asked. It ends a search in which each patch fails in a new way."""
_AVOIDING_ROUNDS = 5  # the rounds in which an undecided obligation makes the search look for other lemmas
_KNOWN_COST = 1.0  # the cost of a clause that an earlier search needed, or that a false lemma has beside the false one

_Failing = Sequence[ObligationResult]


def repair(
    spec: ir.Spec,
    options: RepairOptions,
    progress: Callable[[RepairProgress], None] = lambda _: None,
    on_checkpoint: Callable[[Repair], None] = lambda _: None,
) -> Repair:
    """Prove a spec as its file declares it, with the lemmas that it has and those that a search finds.

    `on_checkpoint` gets the result so far, now and then. An interrupt ends the search like its time limit.
    Raises SpecError like `prove`, and without a C compiler (Q0714).
    """
    session = _Session(spec, options, progress, on_checkpoint)
    try:
        session.run()
    except WrongProtocol:
        session.discard_partial_proof()
    except STOPS as stop:
        return session.result(cause_of(stop))
    return session.result("")


def _without_untested_results(verdict: Verdict) -> Verdict:
    """A quick proof is not validated, so it proves no property."""
    untested = (p for p in verdict.properties if p.status is Status.HOLDS and verdict.validation is None)
    rows = {p.name: replace(p, status=Status.UNKNOWN, message="its proof is not tested yet") for p in untested}
    return replace(verdict, properties=tuple(rows.get(p.name, p) for p in verdict.properties))


class _AttemptsExhausted(Exception):
    """All attempts have failed, or the search diverges."""


class _NoSample(Exception):
    """The search cannot run, because no instance can be compiled. The message is the reason."""


class _Session:
    def __init__(
        self,
        spec: ir.Spec,
        options: RepairOptions,
        progress: Callable[[RepairProgress], None],
        on_checkpoint: Callable[[Repair], None],
    ) -> None:
        self.spec, self.options, self.clock = spec, options.proof, Stopwatch()
        self.on_checkpoint, self.trial = on_checkpoint, options.trial
        self.now = RepairProgress("checking")
        self.verifier = Verifier(spec, options, lambda: progress(self.now))
        self.checkpoints, self.partial = Checkpoints(self.verifier.options.total), PartialProof(self.verifier)
        self.verifier.on_tick = self.take_checkpoint_if_due
        self.search: StrengtheningSearch | None = None
        self.known = [Conjecture(clause_text(spec, formula), formula, _KNOWN_COST) for formula in options.known]
        self.clauses: ClauseSource | None = None
        self.failing: _Failing = ()
        self.stuck = self.obligation = ""
        self.has_failed = self.has_diverged = False
        self.undecided: tuple[str, ...] = ()
        self.notes: tuple[str, ...] = ()

    def result(self, cut: Cut) -> Repair:
        verifier, partial = self.verifier, self.partial
        found = Repair(verifier.verdict, verifier.patch, tuple(verifier.false.values()))
        found = replace(found, counterexamples=self.now.counterexamples, seconds=self.clock.seconds)
        found = replace(found, proved_as_it_is=verifier.proved_as_it_is)
        if found.proved or any(p.kind != "lemma" for p in found.verdict.violations):
            return found
        if found.patch is not None:
            return replace(found, stuck=self.stuck, cut=cut)
        if partial.verdict is not None and not verifier.is_safe:
            found = replace(found, verdict=partial.verdict, patch=partial.patch)
        if found.proved:
            return found
        found = replace(found, verdict=_without_untested_results(found.verdict))
        proved = partial.clauses if found.patch else ()
        unproved = tuple(clause.formula for clause in self.known if clause not in proved)
        notes = self.clauses.notes if self.clauses else self.notes
        return replace(
            found,
            verdict=replace(found.verdict, notes=(*found.verdict.notes, *notes)),
            unproved=unproved,
            proved_clauses=tuple(clause.formula for clause in proved),
            undecided=self.undecided if unproved else (),
            blocker=find_blocker(self.search) if self.search else None,
            obstacle=(last.instance, last.state) if self.search and (last := self.search.obstacle) else None,
            stuck=self.stuck,
            has_diverged=self.has_diverged,
            cut=cut,
        )

    def take_checkpoint(self) -> None:
        """Prove the part of the search that is done, and report it."""
        with self.checkpoints.take() as budget:
            if not self.verifier.is_safe:
                self.partial.update(self.search, budget)
            self.on_checkpoint(self.result(""))

    def take_checkpoint_if_due(self) -> None:
        """Raises _AttemptsExhausted if the checkpoint shows that the search diverges."""
        if self.failing and self.checkpoints.is_due and not self.trial:
            self.take_checkpoint()
            if self.now.stage == "searching" and self.partial.has_diverged:
                self.has_diverged = True
                raise _AttemptsExhausted

    def enter_stage(self, stage: Stage) -> None:
        self.now = replace(self.now, stage=stage, subject="")
        self.verifier.tick()

    def report_goal(self, search: StrengtheningSearch, goal: InductionGoal) -> None:
        if (needed := search.needed_clauses() or self.known) != self.known:
            self.known, self.undecided = needed, ()
        stage: Stage = "reducing" if self.now.stage == "reducing" else "searching"
        if stage == "searching":
            self.obligation = search.obligation_served(goal) or self.obligation
        self.now = RepairProgress(stage, search.counterexamples, len(self.known), self.obligation)
        self.verifier.tick()
        if stage == "searching" and (self.has_failed or self.clock.seconds > HEAD_START):
            self.verifier.hunt()

    def proof_spec(self) -> ir.Spec:
        return spec_for_every_size(self.spec, in_transit=self.verifier.options.variant.in_transit)[0]

    def clause_source(self) -> ClauseSource:
        """The source of clauses. It is made on demand, because a `proof` often lacks only a premise of the spec."""
        if self.clauses is None:
            self.enter_stage("exploring")
            try:
                self.clauses = self.new_clause_source(self.proof_spec())
            except Unavailable as reason:
                if find_compiler() is not None:
                    raise _NoSample(reason) from None
                message, hint = f"the search for lemmas needs compiled code: {reason}", "`quorate prove` needs none"
                raise SpecError([Diagnostic("Q0714", message, hint=hint)]) from None
            if not self.clauses.stated_properties_hold:
                self.try_declared_network()
                self.look_for_violations(self.failing, 0, ROUNDS)
        return self.clauses

    def new_clause_source(self, spec: ir.Spec) -> ClauseSource:
        return ClauseSource(spec, self.options.seed, lambda _: self.verifier.tick())

    def try_declared_network(self) -> None:
        """Give up the abstract network if the properties are true in a sample without it. Raises ObligationsChanged."""
        if self.spec.has_transit and self.proof_spec().has_abstract_network:
            with suppress(Unavailable):
                if (
                    clauses := self.new_clause_source(spec_for_every_size(self.spec, in_transit=True)[0])
                ).stated_properties_hold:
                    self.verifier.use_declared_network()
                    self.clauses, self.known = clauses, []
                    raise ObligationsChanged

    def look_for_violations(self, failing: _Failing, states: int, rounds: int) -> None:
        self.enter_stage("exploring")
        self.verifier.look_for_violations(failing, states)
        if self.verifier.change_network(failing, rounds):
            self.clauses, self.known = None, []
            raise ObligationsChanged

    def run(self) -> None:
        while True:
            with suppress(ObligationsChanged):
                try:
                    self.strengthen()
                except _NoSample as reason:
                    self.stuck, self.search = "", None
                    self.notes = (f"the search for lemmas cannot sample states: {reason}",)
                self.verifier.resume_ranges()
                is_open = self.verifier.verdict.assurance is not Assurance.PROVED and self.verifier.patch is None
                if is_open and not self.trial:
                    self.explain_failures()
                return
            self.discard_partial_proof()

    def discard_partial_proof(self) -> None:
        self.failing, self.search, self.partial = (), None, PartialProof(self.verifier)

    def explain_failures(self) -> None:
        self.now = replace(self.now, stage="proving", subject="")
        patch = self.partial.patch
        verdict = self.verifier.explain_failures(patch)
        if patch is None:
            self.verifier.verdict = verdict
        if holding_properties(verdict).issuperset(patch.names if patch else ()):
            self.partial.verdict = verdict

    def strengthen(self) -> None:
        """Search until the prover has nothing to object, or nothing is left to try."""
        self.enter_stage("checking")
        base = self.verifier.build_patch(Additions())
        self.failing = failing = self.verifier.failing_obligations(base, ProofEffort.QUICK)
        if {o.property for o in failing} <= {p.name for p in self.verifier.spec.liveness}:
            self.verifier.check_liveness()  # only now, because the lemmas for safety are useful either way
        if not failing:
            return
        self.look_for_violations(failing, _STATES_BEFORE, 0)
        plan = self.verifier.plan(base)
        goals = Goals(with_helpers_only(plan, self.trial.name, self.trial.helpers) if self.trial else plan)
        if not goals.plan.constraints.assumed:
            self.verifier.find_false_ranges(failing, _STATES_BEFORE)
        self.verifier.start_hunt(failing)
        search: StrengtheningSearch = StrengtheningSearch(
            goals, self.clause_source, lambda goal: self.report_goal(search, goal)
        )
        self.search = search
        with closing(search):
            fallbacks = Fallbacks(search, [str(line.name) for line in self.verifier.dropped])
            search.offer([*self.known, *self.false_lemma_clauses()])
            self.run_rounds(fallbacks, base, failing)
        if not self.verifier.is_safe and not self.trial:
            if not self.has_diverged:  # it has just had one
                self.now = replace(self.now, stage="proving", subject="")
                self.take_checkpoint()
            self.enter_stage("exploring")
            self.verifier.hunt(at_end=True)

    def false_lemma_clauses(self) -> Iterator[Conjecture]:
        """The clauses of false lemmas, some of which may be true."""
        for p in self.proof_spec().properties if self.verifier.false else ():
            if p.name in self.verifier.false and len(p.clauses) > 1:
                yield from (Conjecture(f"{p.name}.{i}", clause, _KNOWN_COST) for i, clause in enumerate(p.clauses))

    def run_rounds(self, fallbacks: Fallbacks, patch: Patch | None, failing: _Failing) -> None:
        """In each round, take the first fallback that changes the patch. At the end, give the prover its full time."""
        undecided: list[tuple[int, Patch | None]] = []
        earlier = set[tuple[str, str]]()
        with suppress(_AttemptsExhausted):
            for number in range(_MAX_PROVER_ROUNDS):
                self.stuck = failing[0].name
                steps: list[Callable[[_Failing], None]] = [
                    fallbacks.undo_derivations,
                    fallbacks.require_failing,
                    fallbacks.add_failure_scopes,
                ]
                if number > 0 and all(o.status is Status.UNKNOWN for o in failing):
                    undecided.append((len(failing), patch))
                    self.known, self.undecided = fallbacks.search.needed_clauses(), tuple(o.name for o in failing)
                    if (own := self.original_labels(failing)) & earlier:
                        break  # other lemmas have not helped
                    earlier = own if len(undecided) > 1 else earlier
                    steps += [fallbacks.try_larger_scopes, fallbacks.derive_invariants, fallbacks.narrow_premises]
                    if patch is not None and len(undecided) <= _AVOIDING_ROUNDS:
                        steps += (
                            partial(each, names=patch.names)
                            for each in (fallbacks.restore_dropped, fallbacks.reject_costliest)
                        )
                before = fallbacks.additions()
                for fallback in steps:
                    fallback(failing)
                    self.run_attempts(fallbacks, failing, 1 if undecided or self.trial else len(ATTEMPTS))
                    if (after := fallbacks.additions()) != before:
                        patch = self.verifier.build_patch(after)
                        break
                else:
                    if number > 0:
                        break
                self.enter_stage("proving")
                if not (failing := self.prove_patch(patch, ProofEffort.BRIEF)):
                    self.stuck = ""
                    return
        if undecided:
            self.enter_stage("proving")
            self.prove_patch(min(reversed(undecided), key=lambda each: each[0])[1], ProofEffort.FULL)

    def prove_patch(self, patch: Patch | None, effort: ProofEffort) -> _Failing:
        """The obligations that fail. If none does, the answer is reported before another seed tests the proof."""
        if failing := self.verifier.failing_obligations(patch, effort):
            return failing
        self.on_checkpoint(self.result(""))
        return () if self.spec.source.is_for_proof else self.verifier.fragile_obligations()  # a module is proved again

    def original_labels(self, failing: _Failing) -> set[tuple[str, str]]:
        """The subjects and actions of the obligations, unless they belong to new lemmas."""
        claims = {p.name for p in self.spec.claims}
        return {(o.property, o.action) for o in failing if o.property in claims or o.kind == "range"}

    def run_attempts(self, fallbacks: Fallbacks, failing: _Failing, attempts: int) -> None:
        """Make the obligations of the search true in its scopes. Raises _AttemptsExhausted."""
        search = fallbacks.search
        if search.is_closed:
            return
        for number in range(attempts):
            if (o := run_numbered_attempt(search, number)) is None:
                self.obligation = ""
                self.enter_stage("reducing")
                fallbacks.derive_invariants()
                search.reduce()
                self.enter_stage("searching")
                return
            self.stuck, self.has_failed = o.name, True
            if number == 0 and not self.trial:
                self.look_for_violations(failing, _STATES_AFTER, ROUNDS)
                self.verifier.postpone_ranges(failing, o.place.line)
            elif o.kind == "derived" and o.place.source.name == self.spec.source.name:
                self.verifier.make_inductive(o.about)
        raise _AttemptsExhausted
