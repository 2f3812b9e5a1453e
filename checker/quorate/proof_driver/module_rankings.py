"""Finds the rankings that prove the liveness of a module whose safety is proved.

The search runs on the translation, for one property at a time. Its ranking and its lemmas are then printed as TLA+, and
the module is proved again with that text. So a bug in the search or the printer cannot give a false proof.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import cast

from quorate.language.load import reload_with_warnings
from quorate.proof_driver.lemma_search import LemmaSearch
from quorate.proof_driver.module_answers import translate_result, verdict_without_repair
from quorate.proof_driver.module_lemmas import define_lemmas, first_proposals, new_clauses, print_lemma_bodies
from quorate.proof_driver.prover import InferOptions, Observer
from quorate.proof_driver.scopes import Scope, prove_with_algorithm, try_scopes
from quorate.proof_driver.translation import ModuleTranslation, is_refuted
from quorate.prove.options import TRIAL, ProofOptions
from quorate.source import SpecError
from quorate.support.budget import STOPS, Budget, Cause, Stopwatch, cause_of, stop_for
from quorate.support.frozen import frozen
from quorate.tla.errors import UnsupportedProperty
from quorate.tla.proof_mapping.guesses import as_added_definition
from quorate.tla.request import Request
from quorate.tla.translate.behaviour.rankings import ranking_name
from quorate.verdict import Assurance, Cut, PropertyResult, Status, Verdict
from quorate.verdict.check import UNSUPPORTED
from quorate.verdict.repair import NewLemma, ProofRepair

_MIN_SECONDS = 0.001


def add_rankings(
    proof: ModuleTranslation, safety: ProofRepair, options: ProofOptions, search: InferOptions, observer: Observer
) -> ProofRepair:
    """Return the repair with a ranking for each liveness property for which one is found. The others are undecided."""
    if not (names := [*proof.runs.translation.unproved]):
        return safety
    found = _with_verdict(replace(safety, proved_clauses=()), with_open_liveness(safety.final_verdict, safety.verdict))
    if safety.final_verdict.cut or safety.false_lemmas:
        return found
    clock, budget = Stopwatch(), Budget(search.seconds and max(_MIN_SECONDS, search.seconds - safety.seconds))
    cut: Cut = ""
    for number, name in enumerate(names):
        share = InferOptions(budget.seconds_left and budget.seconds_left / (len(names) - number), hunt=search.hunt)
        try:
            later = _PropertySearch(proof, found, name, options, LemmaSearch(share, observer)).run()
            found = _with_verdict(later, with_open_liveness(later.final_verdict, found.final_verdict))
        except SpecError as error:
            found = _with_reason(found, name, error)
        except STOPS as stop:
            found = _with_reason(found, name, "the search for its ranking was cut short")
            if (cut := cause_of(stop)) != "time":
                break
        if is_refuted(found.verdict):
            break
    found = _with_verdict(found, replace(found.final_verdict, cut=cut))
    return replace(found, verdict=replace(found.verdict, cut=cut), seconds=safety.seconds + clock.seconds)


def with_open_liveness(verdict: Verdict, earlier: Verdict) -> Verdict:
    """Return a proof with each property that it leaves out as undecided, for the reason in an earlier verdict."""
    if not verdict.left_out or verdict.assurance is not Assurance.PROVED:
        return verdict
    open_ = {row.name: row for row in earlier.properties if row.status is Status.UNKNOWN}
    rows = (open_.get(x.name, PropertyResult(x.name, "liveness", Status.UNKNOWN, x.place)) for x in verdict.left_out)
    return replace(
        verdict,
        assurance=Assurance.INCONCLUSIVE,
        reason=f"no proof of {', '.join(item.name for item in verdict.left_out)}",
        properties=(*verdict.properties, *rows),
        agenda=(*verdict.agenda, *verdict.left_out),
        left_out=(),
        cut=verdict.cut or earlier.cut,
    )


def _with_verdict(repair: ProofRepair, final: Verdict) -> ProofRepair:
    return replace(repair, verdict=final) if repair.repaired is None else replace(repair, repaired=final)


def _with_reason(repair: ProofRepair, name: str, reason: str | SpecError) -> ProofRepair:
    """Return the repair with the reason why a property is undecided."""
    message = reason if isinstance(reason, str) else reason.diagnostics[0].message
    code = UNSUPPORTED if isinstance(reason, UnsupportedProperty) else ""
    message, verdict = message.removeprefix(f"`{name}` cannot be translated: "), repair.final_verdict
    rows = (replace(row, message=message, code=code) if row.name == name else row for row in verdict.properties)
    return _with_verdict(repair, replace(verdict, properties=tuple(rows)))


def _explain_failure(verdict: Verdict) -> str:
    rows = (row for row in verdict.properties if row.kind == "liveness" and row.status is not Status.HOLDS)
    message = next((row.message for row in rows), "")  # one about a `proof` has the words of a spec
    return message if message and "`proof" not in message else "no ranking was found"


@frozen
class _PropertySearch:
    """The search for the proof of one property, in the module with all that is `found` so far."""

    proof: ModuleTranslation
    found: ProofRepair
    name: str
    options: ProofOptions
    search: LemmaSearch

    def run(self) -> ProofRepair:
        """Return what is found with a proof, a violation, or the reason for neither. Raises SpecError and the STOPS."""
        if not self.proof.module.model.behaviour().others:
            return _with_reason(self.found, self.name, "the specification has no fairness")
        with self.search.observer.stage("checking", self.options.total):
            proposed = (proposal.formula for proposal in first_proposals(self.proof))
            assumptions = tuple(dict.fromkeys((*self.found.assumptions, *proposed)))
            request = self._request_with(replace(self.found, assumptions=assumptions))
            wide = ModuleTranslation(replace(request, unranked=(self.name,)), has_liveness=False)

        def attempt(scope: Scope) -> tuple[ProofRepair, bool]:
            try:
                result = self._search_in(scope.translation, assumptions)
            except SpecError as error:
                return _with_reason(self.found, self.name, error), scope.has_weaker
            return result, result.proved or is_refuted(result.verdict)

        return try_scopes(wide, attempt, hunt=None)  # the proof of the text has its own hunt

    def _request_with(self, repair: ProofRepair) -> Request:
        own = self.proof.request
        return replace(
            own,
            definitions=tuple(map(as_added_definition, (*repair.definitions, *repair.lemmas))),
            lemmas=(*own.lemmas, *(lemma.name for lemma in repair.lemmas)),
            assumptions=repair.assumptions,
        )

    def _search_in(self, assumed: ModuleTranslation, assumptions: Sequence[str]) -> ProofRepair:
        with self.search.observer.stage("checking", self.options.total):
            assumed.drop_range_guesses(self.options, self.search.observer)
        with assumed.errors_in_module():
            result = self.search.run(assumed.spec, self.options.without_stored_failures(), lambda _: None)
            if result.verdict.cut and not (result.proved or result.verdict.violations):
                raise stop_for(cast(Cause, result.verdict.cut))  # a proof has no limit on states or disk
            if not result.proved:
                last = ProofRepair(result.final_verdict, result.text)
                verdict = translate_result(last, assumed).verdict
                if is_refuted(verdict):
                    note = f"to prove the other properties, add `--without {self.name}`"
                    return ProofRepair(replace(verdict, notes=(*verdict.notes, note)), self.found.text)
                return _with_reason(self.found, self.name, _explain_failure(verdict))
            ranked = self._with_text(result, assumed)
        with self.search.observer.stage("proving", self.options.total):
            return self._prove_text(ranked, [x for x in assumptions if x not in ranked.assumptions])

    def _with_text(self, result: ProofRepair, assumed: ModuleTranslation) -> ProofRepair:
        """Return what was found earlier, with the rankings and the lemmas of this search in TLA+."""
        found, bodies = self.found, print_lemma_bodies(new_clauses(result, assumed), assumed)
        lemmas = define_lemmas(assumed, bodies, [each.name for each in (*found.definitions, *found.lemmas)])
        rankings = [*self._print_rankings(result, assumed)]
        return replace(
            found,
            lemmas=(*found.lemmas, *lemmas),
            definitions=(*found.definitions, *rankings),
            rankings=(*found.rankings, *(each.name for each in rankings)),
        )

    def _print_rankings(self, result: ProofRepair, assumed: ModuleTranslation) -> Iterator[NewLemma]:
        spec = reload_with_warnings(assumed.spec, "declared", result.text).written
        parts = (part for part in spec.liveness if assumed.runs.written.properties[part.name].origin == self.name)
        proofs = (
            (part.clauses[each.clause], each) for part in parts for each in spec.rankings if each.name == part.name
        )
        for number, (clause, ranking) in enumerate(proofs):
            name = ranking_name(self.name, number)
            yield NewLemma(name, assumed.verdict_translator().printer.ranking_definition(name, clause, ranking))

    def _prove_text(self, ranked: ProofRepair, proposed: list[str]) -> ProofRepair:
        """Prove the module with a repair, and with those of the `proposed` assumptions that it seems to need."""

        def prove(added: Sequence[str], options: ProofOptions) -> ProofRepair:
            repair = replace(ranked, assumptions=(*ranked.assumptions, *added))
            translation = ModuleTranslation(self._request_with(repair), has_liveness=False)
            if (
                verdict := prove_with_algorithm(translation, options, observer=self.search.observer)
            ).cut == "interrupted":
                raise KeyboardInterrupt
            return replace(repair, verdict=verdict_without_repair(verdict), repaired=verdict)

        options = replace(self.options, explore=0.0).without_explanations()
        trial = replace(options, effort=TRIAL)
        if proposed and (repair := prove((), trial)).proved:
            return repair
        if not (repair := prove(proposed, options)).proved:
            reason = f"a ranking proves the translation, but not the module: {repair.final_verdict.reason}"
            return _with_reason(self.found, self.name, reason)
        for formula in [*proposed] if proposed[1:] else ():
            if (weaker := prove(fewer := [x for x in proposed if x != formula], trial)).proved:
                repair, proposed = weaker, fewer
        return repair
