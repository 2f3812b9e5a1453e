"""Finds the rankings that prove the liveness of a module whose safety is proved.

The search runs on the translation, for one property at a time. Its ranking and its lemmas are then printed as TLA+, and
the module is proved again with that text. So a bug in the search or the printer cannot give a false proof.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import cast

from quorate.language.load import reload_with_warnings
from quorate.prove.options import TRIAL, ProofOptions
from quorate.proving.lemma_search import LemmaSearch
from quorate.proving.module_answers import translate_result, verdict_without_repair
from quorate.proving.module_lemmas import define_lemmas, first_proposals, new_clauses
from quorate.proving.prover import InferOptions, Observer
from quorate.proving.scopes import prove_with_algorithm
from quorate.proving.translation import ModuleTranslation, is_refuted
from quorate.source import SpecError
from quorate.support.budget import STOPS, Budget, Cause, Stopwatch, cause_of, stop_for
from quorate.tla.errors import UnsupportedProperty
from quorate.tla.proofs.guesses import as_added_definition
from quorate.tla.request import Request
from quorate.tla.translate.behaviour.rankings import ranking_name
from quorate.verdict import Assurance, Cut, Status, Verdict
from quorate.verdict.check import UNSUPPORTED
from quorate.verdict.repair import NewLemma, ProofRepair

_MIN_SECONDS = 0.001


class _NoRanking(Exception):
    """The search for the proof of a property has failed. The argument is the reason."""


def add_rankings(
    proof: ModuleTranslation, safety: ProofRepair, options: ProofOptions, search: InferOptions, observer: Observer
) -> ProofRepair:
    """Return the repair with a ranking for each liveness property for which one is found, and the reason for others."""
    verdict, names = safety.final_verdict, [*proof.runs.translation.unproved]
    if not names or verdict.cut or safety.false_lemmas:
        return safety
    clock, budget = Stopwatch(), Budget(search.seconds and max(_MIN_SECONDS, search.seconds - safety.seconds))
    found, reasons = safety, dict[str, tuple[str, str]]()
    cut: Cut = ""
    for number, name in enumerate(names):
        share = InferOptions(budget.seconds_left and budget.seconds_left / (len(names) - number), hunt=search.hunt)
        try:
            found = _PropertySearch(proof, found, name, options, LemmaSearch(share, observer)).run()
        except UnsupportedProperty as error:
            reasons[name] = error.message.removeprefix(f"`{name}` cannot be translated: "), UNSUPPORTED
        except SpecError as error:
            reasons[name] = error.diagnostics[0].message, ""
        except _NoRanking as reason:
            reasons[name] = str(reason), ""
        except STOPS as stop:
            reasons[name] = "the search for its ranking was cut short", ""
            if (cut := cause_of(stop)) != "time":
                break
        if is_refuted(found.verdict):
            break
    if found.rankings and found.repaired is not None and any(result.name in names for result in verdict.properties):
        found = replace(found, repaired=_with_open_liveness(found.repaired, verdict))
    explained = replace(_with_reasons(found.final_verdict, reasons), cut=cut)
    found = replace(found, repaired=explained) if found.repaired is not None else replace(found, verdict=explained)
    return replace(found, verdict=replace(found.verdict, cut=cut), seconds=safety.seconds + clock.seconds)


def _with_open_liveness(ranked: Verdict, earlier: Verdict) -> Verdict:
    """Return a verdict in which the properties that it leaves out are as open as in an earlier one."""
    if not (names := [item.name for item in ranked.left_out]):
        return ranked
    return replace(
        ranked,
        assurance=Assurance.INCONCLUSIVE,
        reason=f"no proof of {', '.join(names)}",
        properties=(*ranked.properties, *(result for result in earlier.properties if result.name in names)),
        agenda=(*ranked.agenda, *ranked.left_out),
        left_out=(),
    )


def _with_reasons(verdict: Verdict, reasons: dict[str, tuple[str, str]]) -> Verdict:
    """Return the verdict with the message and the code for some properties. One without a row gets a note."""
    rows = (
        replace(row, message=reasons[row.name][0], code=reasons[row.name][1]) if row.name in reasons else row
        for row in verdict.properties
    )
    notes = (f"{item.name} is not proved: {reasons[item.name][0]}" for item in verdict.left_out if item.name in reasons)
    return replace(verdict, properties=tuple(rows), notes=(*verdict.notes, *notes))


class _PropertySearch:
    """The search for the proof of one property, in the module with all that is `found` so far."""

    def __init__(
        self, proof: ModuleTranslation, found: ProofRepair, name: str, options: ProofOptions, search: LemmaSearch
    ) -> None:
        self._proof, self._found, self._name, self._options = proof, found, name, options
        self._search, self._observer = search, search.observer

    def run(self) -> ProofRepair:
        """Search for every size, and then with the configured sets. Raises _NoRanking, SpecError and the STOPS."""
        if not self._proof.module.model.behaviour().others:
            raise _NoRanking("the specification has no fairness")
        with self._observer.stage("checking", self._options.total):
            proposed = (proposal.formula for proposal in first_proposals(self._proof))
            assumptions = tuple(dict.fromkeys((*self._found.assumptions, *proposed)))
            request = self._request_with(replace(self._found, assumptions=assumptions))
            wide = ModuleTranslation(replace(request, unranked=(self._name,)), has_liveness=False)
        try:
            return self._search_in(wide, assumptions)
        except _NoRanking:
            if wide.has_identifier_sorts:
                with suppress(_NoRanking, SpecError):
                    return self._search_in(wide.with_configured_sets(), assumptions)
            raise

    def _request_with(self, repair: ProofRepair) -> Request:
        own = self._proof.request
        return replace(
            own,
            definitions=tuple(map(as_added_definition, (*repair.definitions, *repair.lemmas))),
            lemmas=(*own.lemmas, *(lemma.name for lemma in repair.lemmas)),
            assumptions=repair.assumptions,
        )

    def _search_in(self, assumed: ModuleTranslation, assumptions: Sequence[str]) -> ProofRepair:
        with self._observer.stage("checking", self._options.total):
            assumed.drop_range_guesses(self._options, self._observer)
        with assumed.errors_in_module():
            result = self._search.run(assumed.spec, self._options.without_stored_failures(), lambda _: None)
            if result.verdict.cut and not (result.proved or result.verdict.violations):
                raise stop_for(cast(Cause, result.verdict.cut))  # a proof has no limit on states or disk
            if not result.proved:
                last = ProofRepair(result.final_verdict, result.text)
                verdict = translate_result(last, assumed).verdict
                if is_refuted(verdict):
                    note = f"to prove the other properties, add `--without {self._name}`"
                    return ProofRepair(replace(verdict, notes=(*verdict.notes, note)), self._found.text)
                raise _NoRanking(self._explain(verdict))
            ranked = self._with_text(result, assumed)
        with self._observer.stage("proving", self._options.total):
            return self._prove_text(ranked, [x for x in assumptions if x not in ranked.assumptions])

    def _explain(self, verdict: Verdict) -> str:
        rows = (row for row in verdict.properties if row.kind == "liveness" and row.status is not Status.HOLDS)
        message = next((row.message for row in rows), "")  # one about a `proof` has the words of a spec
        return message if message and "`proof" not in message else "no ranking was found"

    def _with_text(self, result: ProofRepair, assumed: ModuleTranslation) -> ProofRepair:
        """Return what was found earlier, with the rankings and the lemmas of this search in TLA+."""
        found, lines = self._found, assumed.verdict_translator().printer.conjunction(new_clauses(result, assumed))
        bodies = ["\n".join(f"    {line}" for line in lines)] if lines else []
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
        parts = (part for part in spec.liveness if assumed.runs.written.properties[part.name].origin == self._name)
        proofs = (
            (part.clauses[each.clause], each) for part in parts for each in spec.rankings if each.name == part.name
        )
        for number, (clause, ranking) in enumerate(proofs):
            name = ranking_name(self._name, number)
            yield NewLemma(name, assumed.verdict_translator().printer.ranking_definition(name, clause, ranking))

    def _prove_text(self, ranked: ProofRepair, proposed: list[str]) -> ProofRepair:
        """Prove the module with a repair, and with those of the `proposed` assumptions that it seems to need."""

        def prove(added: Sequence[str], options: ProofOptions) -> ProofRepair:
            repair = replace(ranked, assumptions=(*ranked.assumptions, *added))
            translation = ModuleTranslation(self._request_with(repair), has_liveness=False)
            if (verdict := prove_with_algorithm(translation, options, observer=self._observer)).cut == "interrupted":
                raise KeyboardInterrupt
            return replace(repair, verdict=verdict_without_repair(verdict), repaired=verdict)

        options = replace(self._options, explore=0.0).without_explanations()
        trial = replace(options, effort=TRIAL)
        if proposed and (repair := prove((), trial)).proved:
            return repair
        if not (repair := prove(proposed, options)).proved:
            assert repair.repaired is not None
            raise _NoRanking(f"a ranking proves the translation, but not the module: {repair.repaired.reason}")
        for formula in [*proposed] if proposed[1:] else ():
            if (weaker := prove(fewer := [x for x in proposed if x != formula], trial)).proved:
                repair, proposed = weaker, fewer
        return repair
