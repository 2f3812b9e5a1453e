"""Completes a proof of safety with the proofs of the liveness properties.

Each proposed `proof` is written into the spec, and the search for lemmas then runs on that text. If it fails, the state
at which it was stuck joins the sample for the next proposal. A proof that is not completed changes nothing.
"""

from collections.abc import Callable
from dataclasses import replace
from typing import cast

from quorate.infer.rankings.proposals import ProofProposer, Proposal
from quorate.infer.repair import repair
from quorate.infer.results import Repair, RepairOptions, RepairProgress, Trial
from quorate.infer.text.patch import chain_patches, with_liveness_proofs
from quorate.infer.verifier import holding_properties
from quorate.language import ir
from quorate.prove.liveness.unsupported import unsupported_reason
from quorate.prove.prove import spec_for_every_size
from quorate.source import SpecError
from quorate.support.budget import STOPS, Budget, Cause, cause_of, stop_for
from quorate.verdict import Cut, Status

_MIN_SECONDS, _SHARE = 60.0, 0.1
"""The time for one property: these seconds, or this part of the time limit if that is more."""
_SHARE_TEXT = "each liveness property gets a tenth of the time limit, and at least a minute"
_MAX_PROPOSALS = 4


def prove_liveness(
    spec: ir.Spec,
    found: Repair,
    options: RepairOptions,
    total: Budget,
    progress: Callable[[RepairProgress], None],
    on_checkpoint: Callable[[Repair], None],
) -> Repair:
    """The result of a search for lemmas, with a proof for each open liveness property for which one is found."""
    cut: Cut = ""
    for name in _open_properties(spec, found):
        if name in holding_properties(found.verdict):  # its `by strong` has needed an earlier one
            continue
        budget = total.sub_budget(max(_MIN_SECONDS, _SHARE * (total.seconds or 0.0)))
        budget = total if spec.source.is_for_proof else budget  # the search of a module has shared its time already
        search = _PropertySearch(spec, found, name, budget, progress)
        try:
            found = search.run(options, on_checkpoint)
        except STOPS as stop:
            cut = cause_of(stop)
            is_only_its_share = cut == "time" and not total.is_late
            share = f" after its {budget.clock.seconds:.0f} s: {_SHARE_TEXT}" if is_only_its_share else ""
            found = search.give_up(f"the search for its proof was cut short{share}")
            if not is_only_its_share:
                break
    return replace(found, cut=cut or found.cut, seconds=total.clock.seconds)


def _open_properties(spec: ir.Spec, found: Repair) -> list[str]:
    """The liveness properties that a new proof may prove; none unless all else is proved."""
    verdict, liveness = found.verdict, {p.name: p for p in spec.liveness}
    unproved = [p for p in verdict.properties if p.status is not Status.HOLDS]
    subjects = {p.name for p in unproved} | {o.property for o in verdict.obligations if o.status is not Status.HOLDS}
    if found.cut or verdict.violations or not subjects <= liveness.keys():
        return []
    if spec.source.is_for_proof:  # the rankings of a module cannot be replaced
        unproved = [p for p in unproved if not any(ranking.name == p.name for ranking in spec.rankings)]
    return [p.name for p in unproved if not p.vacuous and not unsupported_reason(spec, liveness[p.name])]


class _PropertySearch:
    """The search for the proof of one property, in the spec with all that is `found` so far."""

    def __init__(
        self, spec: ir.Spec, found: Repair, name: str, budget: Budget, progress: Callable[[RepairProgress], None]
    ) -> None:
        self._original, self._found, self._name, self._budget, self._progress = spec, found, name, budget, progress
        self._spec = found.patch.spec if found.patch else spec
        self._unproved: list[Proposal] = []
        """The last proposal: one for each clause."""

    def run(self, options: RepairOptions, on_checkpoint: Callable[[Repair], None]) -> Repair:
        """Raises the STOPS of the budget and of the progress callback."""
        spec = spec_for_every_size(self._spec, in_transit=True)[0]
        liveness = next(p for p in spec.liveness if p.name == self._name)
        proposers = [ProofProposer(spec, liveness, clause, self._tick) for clause in liveness.clauses]
        if not all(proposer.has_sample for proposer in proposers):
            return self.give_up(
                "the search for a ranking needs a small instance in which a run has to wait for the goal"
            )
        reason = "no ranking was found that fits the states of small instances"
        for _ in range(_MAX_PROPOSALS):
            on_checkpoint(self._found)
            proposal = [found for proposer in proposers if (found := proposer.propose()) is not None]
            if len(proposal) < len(proposers) or proposal == self._unproved:
                break
            self._unproved = proposal
            try:
                ranked = with_liveness_proofs(self._spec, self._name, [each.lines for each in proposal])
                trial = self._find_lemmas(ranked.spec, options)
            except SpecError as error:
                return self.give_up(f"a ranking was found, but {error.diagnostics[0].message}")
            if holding_properties(trial.verdict) >= {self._name, *holding_properties(self._found.verdict)}:
                patch = chain_patches(self._original, [p for p in (self._found.patch, ranked, trial.patch) if p])
                counterexamples = self._found.counterexamples + trial.counterexamples
                earlier = self._found
                return Repair(
                    trial.verdict,
                    patch,
                    earlier.false,
                    counterexamples=counterexamples,
                    proved_as_it_is=earlier.proved_as_it_is,
                )
            if trial.cut:
                raise stop_for(cast(Cause, trial.cut))  # a proof has no limit on states or disk
            reason = f"a ranking fits the states of small instances, but {self._explain_failure(trial)}"
            if trial.obstacle is not None:
                for proposer in proposers:
                    proposer.add_counterexample(*trial.obstacle)
        return self.give_up(reason)

    def _tick(self) -> None:
        self._progress(RepairProgress("ranking", subject=self._name))
        self._budget.check_time()

    def _find_lemmas(self, ranked: ir.Spec, options: RepairOptions) -> Repair:
        proof = options.proof.with_network(in_transit=ranked.has_transit)
        trial = Trial(self._name, tuple(each.helpers for each in self._unproved))
        known = tuple(guess for each in self._unproved for guess in each.guesses)
        return repair(ranked, RepairOptions(proof, self._budget.seconds_left, known, trial=trial), self._progress)

    def _explain_failure(self, trial: Repair) -> str:
        if trial.stuck:
            return f"no lemmas were found for `{trial.stuck.removeprefix(f'{self._name}: ')}`"
        return next((p.message for p in trial.verdict.properties if p.name == self._name), "it is not proved")

    def give_up(self, reason: str) -> Repair:
        """The result so far, which says why the property stays open. A proof that the user wrote keeps its reason."""
        verdict = self._found.verdict
        if any(ranking.name == self._name for ranking in self._spec.rankings):
            note = f"no other proof of {self._name} was found: {reason}"
            return replace(self._found, verdict=replace(verdict, notes=(*verdict.notes, note)))
        rows = tuple(replace(p, message=reason) if p.name == self._name else p for p in verdict.properties)
        texts = (", ".join(f"`{' '.join(line.split())}`" for line in each.lines) for each in self._unproved)
        notes = (f"a start for `proof {self._name}`, which is NOT proved: {text}" for text in texts)
        return replace(self._found, verdict=replace(verdict, properties=rows, notes=(*verdict.notes, *notes)))
