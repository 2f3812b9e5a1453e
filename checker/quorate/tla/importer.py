"""Imports a module: translates it, writes and loads the spec, and compares the two. Wrong guesses are corrected."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from itertools import combinations

from quorate.formatting.formatter import format_unchecked
from quorate.language.ir import InstanceDecl, Spec
from quorate.language.load import LoadedSpec, load_source
from quorate.language.syntax.added_invariants import with_invariants
from quorate.search.engine import Unavailable
from quorate.source import Diagnostic, Severity, Source, Span, SpecError, is_option
from quorate.support.work import PER_SECOND, Meter, TooCostly
from quorate.tla.comparison import Comparison, Misfit
from quorate.tla.direct.assumptions import refuse_false_assumptions
from quorate.tla.errors import (
    BadConfiguration,
    BadModule,
    Difference,
    Refusal,
    TooLarge,
    Undefined,
    Unsupported,
    UnsupportedProperty,
)
from quorate.tla.loading import LAST_NUMBER, Doubt, LoadedModule, deep_calls
from quorate.tla.request import Request
from quorate.tla.resolve.expressions import Definition
from quorate.tla.runs import Runs
from quorate.tla.samples import Row, Samples
from quorate.tla.translate.translation import Choices, settled, translate
from quorate.tla.values import Function, Value
from quorate.tla.write.expressions import Style
from quorate.tla.write.ranges import Ranges
from quorate.tla.write.spec import write
from quorate.verdict import Verdict

_MOST_SLACK, _MOST_OUTLIERS = 4, 16
_WORK_BEFORE_PROOF = 5 * PER_SECOND
_LIMITS = frozenset({"Q0105", "Q0108", "Q0417", "Q0508", "Q0612"})
"""The codes of the limits of the language that a translation can exceed."""


class Import:
    """A spec that agrees with its module in all sampled states. Raises SpecError, and Difference for its own faults.

    For a proof, a long comparison is postponed. Nothing may be called proved until the spec `is_compared`.
    """

    loaded: LoadedSpec

    def __init__(self, request: Request) -> None:
        self._request, self._slack, self._outliers = request, 0, list[Row]()
        self._possible_ties: list[Span] = []
        self._signed: set[str] = set()
        self._may_postpone = request.for_proof
        self.is_compared = False
        with self._working():
            self.module = LoadedModule(request)
            refuse_false_assumptions(self.module)
            self._model = self.module.model
            self._samples = Samples(
                self.module.reference, self._model.config, self._model.order, brief=request.for_proof
            )
            self._model.behaviour()
            choices = Choices(request.without, request.is_kept, request.unbounded, symmetric=self._symmetric())
            choices = replace(choices, has_identifiers=request.for_proof and not request.keeps_sets)
            self._choices = replace(choices, for_proof=request.for_proof, lemmas=self.module.lemmas)
            self._translation = translate(self._model, self._choices)  # its refusals need no samples
            self._samples.explore(request.without)
            self._ranges = self._guessed()
            is_reported = bool(self._samples.reference.ambiguous)  # one warning is enough
            finds_ties = not (request.is_kept or is_reported or self._translation.ty.has_known_order())
            self._style = Style(request.unbounded, self._choices.symmetric is not None, finds_ties, request.for_proof)
            self._settle_with_any_sets()

    def _settle_with_any_sets(self) -> None:
        """Keeps the sets of strings or numbers as they are configured if the spec with their sorts is refused."""
        choices = self._choices
        try:
            self._settle()
        except Refusal:
            if not self.has_identifier_sorts:
                raise
            self._choices = replace(choices, has_identifiers=False)
            self._translate()
            self._settle()

    @property
    def has_identifier_sorts(self) -> bool:
        """Whether a set of strings or numbers has become a sort."""
        return bool(self._translation.parameters.identifiers)

    @property
    def _is_for_user(self) -> bool:
        return self._request.is_kept and not self._request.for_proof

    @property
    def uses_symmetry(self) -> bool:
        return self._model.config.symmetry is not None

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        """A search can add some."""
        reference, constants = self._samples.reference, self._translation.parameters.values
        with self._working():
            ties = reference.ambiguous or self._possible_ties or constants.ties(reference.choices)
        weaker = (each.span for each in self._translation.fairness if not each.is_exact and self._request.is_kept)
        clashes = (each for each in self._translation.ty.clashes if each and not self._choices.is_strict(each))
        doubts = *Doubt.TIE.at(ties), *Doubt.WEAKER.at(weaker), *Doubt.CLASH.at(clashes)
        return *self.module.warnings(), *doubts, *self._warnings_of_omissions()

    def _warnings_of_omissions(self) -> list[Diagnostic]:
        warnings = []
        with self._working():
            for subject, variable, span in self._translation.find_omissions():
                message = f"{subject} may give `{variable}` no value, on which TLC stops"
                hint = f"give `{variable}'` a value in each branch, or take `{variable}` out of the subscript"
                warnings.append(Diagnostic("Q1111", message, span, hint, severity=Severity.WARNING))
        return warnings

    def allow_negative_numbers(self, variables: Iterable[str]) -> None:
        """Writes the spec again, without the guess that these variables have only natural numbers."""
        self._signed.update(variables)
        with self._working():
            self._settle()

    def finish_comparison(self) -> None:
        """Compares the spec with the module, however long that takes. This can change the spec."""
        self._may_postpone = False
        with self._working():
            self._settle()

    def require_root_names(self, text: str) -> None:
        """Raises BadModule if a formula of the spec has a name that the module gives to something else."""
        words = {*re.findall(r"\w+", text)}
        for each in (each for each in self.loaded.spec.definitions if each.name in words):
            own = self._model.root.find(each.name)
            if isinstance(own, Definition) and own.span != self._origin(each.span):
                message = f"`{each.name}` is not the same in the module and in its translation"
                raise BadModule(message, own.span, "write the expression in TLA+")

    def checked(self, search: Callable[[Spec, InstanceDecl], Verdict]) -> Verdict:
        """The verdict of a search, about the module. The search is repeated if a guess was wrong."""
        while True:
            with self._in_module():
                verdict = search(self.loaded.spec, self.loaded.spec.instances[0])
            with self._working():
                try:
                    return self._with_notes(self.runs.renamed(self.runs.confirmed(verdict)))
                except Misfit as misfit:
                    self._correct(misfit)
                    self._settle()

    def _with_notes(self, verdict: Verdict) -> Verdict:
        return replace(verdict, notes=(*self.runs.left_out_notes, *verdict.notes))

    def _symmetric(self) -> frozenset[Value] | None:
        """The sets all of whose permutations are symmetries."""
        if self._request.is_kept or (word := self._model.config.symmetry) is None:
            return None
        self._model.named(word)
        group = self._samples.reference.value(word.text, {})
        if not isinstance(group, frozenset) or not all(isinstance(each, Function) or each == () for each in group):
            raise BadConfiguration(f"`{word.text}` is not a set of permutations", word.span, "use `Permutations(S)`")
        moves = [{key: new for key, new in each.items() if key != new} for each in group if isinstance(each, Function)]
        swaps = {frozenset(each) for each in moves if len(each) == 2}
        orbits = {frozenset([key, *(other.get(key, key) for other in moves)]) for each in moves for key in each}
        return frozenset(each for each in orbits if all(frozenset(pair) in swaps for pair in combinations(each, 2)))

    def _translate(self) -> None:
        self._translation = translate(self._model, self._choices)
        self._ranges = self._guessed()

    def _guessed(self) -> Ranges:
        """An initial value outside of a range would be no error, so the ranges cover all initial states."""
        samples, translation = self._samples, self._translation
        if not translation.start.is_plain:
            samples.all_initial(self._model.behaviour().inits[0].expr.span)
        constants = translation.parameters.numbers
        ranges = Ranges(translation.ty, map(samples.state, samples.seen), constants, self._slack)
        ranges.cover({name: value} for name, values in translation.start.extremes.items() for value in values)
        starts = map(samples.state, samples.initial())
        ranges.tighten({name: each[name] for name in each.keys() - translation.start.values.keys()} for each in starts)
        return ranges

    def _settle(self) -> None:
        while True:
            for row in self._outliers:
                self._ranges.exceed(self._samples.state(row))
            self._ranges.cover(map(self._samples.state, self._samples.seen if self._outliers else ()))
            self._ranges.sign(self._signed | self._translation.start.signed)
            written = write(self._translation, self._ranges, self._style)
            if self._translation.ty.changed:  # a conversion has merged enums
                self._translation = settled(self._translation, self._choices)
                self._ranges = self._guessed()
                continue
            source = Source(
                f"<translation of {self._request.path}>", written.text, is_for_proof=self._request.for_proof
            )
            self.runs = Runs(source, written, self._translation, self._samples)
            try:
                with self._in_module():
                    source = replace(source, text=format_unchecked(source)) if self._is_for_user else source
                    self.loaded = load_source(with_invariants(source, self._request.spec_invariants))
                    meter = Meter(_WORK_BEFORE_PROOF) if self._may_postpone else None
                    self.is_compared = False
                    with suppress(TooCostly):
                        Comparison(self.loaded.spec, written, self._translation, self._samples, meter).run()
                        self.is_compared = True
                    return
            except Misfit as misfit:
                self._correct(misfit)

    def _correct(self, misfit: Misfit) -> None:
        """Changes the guess that most likely causes an error. Raises Unsupported if none is left."""
        span = self._origin(misfit.span)
        is_reported = bool(self._samples.reference.ambiguous)
        if misfit.is_tie and self._style.finds_ties and (is_reported or not self._style.has_unique_choices):
            self._style, root = replace(self._style, finds_ties=False), self._model.modules.root
            self._possible_ties.append(span or root.span(root.node))  # no further tie is found, so this must warn
            return
        if misfit.is_tie and self._style.has_unique_choices:
            self._style = replace(self._style, has_unique_choices=False)
            return
        if misfit.is_tie:
            message = "several values fit a `CHOOSE` or are folded here, and the translation cannot order their kinds"
            span = span or next(iter(self._samples.reference.ties), None)
            raise Unsupported(message, span, "make the choice unique, or choose with `\\E`")
        rows = [] if misfit.row is None else [misfit.row, *self._samples.known_successors(misfit.row)]
        if outliers := [(row, name) for row in rows for name in self._ranges.misfits(self._samples.state(row))]:
            self._outliers.append(outliers[0][0])
            if len(self._outliers) > _MOST_OUTLIERS:
                message = f"`{outliers[0][1]}` seems to grow without a bound"
                raise TooLarge(message, span, "limit it with a `CONSTRAINT` in the configuration")
            self._samples.explore(self._request.without, outliers[0][0])  # each further outlier would cost a search
            return
        strict = {*filter(self._choices.is_strict, () if misfit.is_too_small else self._translation.ty.clashes)}
        if not misfit.is_too_small and not self._choices.cautious:
            self._choices = replace(self._choices, cautious=True)
        elif span in strict:  # a spec tries elements that TLC skips
            self._choices = replace(self._choices, relaxed=self._choices.relaxed | {span})
        elif self._slack < _MOST_SLACK:
            self._slack += 1
            self._choices = replace(self._choices, deepest_action=2 * self._choices.deepest_action)
        elif strict:  # the test for a clash can need an operand that the result does not need
            self._choices = replace(self._choices, relaxed=self._choices.relaxed | strict)
        else:
            message = f"the translation of this is undefined in a reachable state: {misfit.message}"
            hint = "exclude this case by an earlier conjunct, or keep a function with such keys in a variable"
            raise Unsupported(message, span, hint)
        self._translate()

    def _origin(self, span: Span | None) -> Span | None:
        return span if span is None or is_option(span.source.name) else self.runs.origin(span.line)

    @contextmanager
    def _in_module(self) -> Iterator[None]:
        """Gives the errors of the spec their places in the module. Only a limit is not a fault of the importer."""
        try:
            yield
        except Refusal:
            raise
        except SpecError as error:
            found = [each for each in error.diagnostics if each.span and each.span.source.name.startswith("<transl")]
            if found and found[0].code == "Q0512" and not any(map(self._samples.is_explored, self._samples.initial())):
                span, message = self._model.behaviour().inits[0].expr.span, "the model has no initial state"
                raise Undefined(message, span, "check `Init`, the constants and the constraints") from None
            if found and found[0].code == "Q0509" and self._translation.numbers.has_cut_quantifier:
                message = f"an assumption needs a number above {LAST_NUMBER} from an infinite set"
                raise Unsupported(message, self._origin(found[0].span), "give its quantifier a range") from None
            if found and found[0].code == "Q0322":
                message = f"this field is ambiguous in the translation: {found[0].message}"
                raise Unsupported(message, self._origin(found[0].span), "rename the field") from None
            for each in found:
                if each.code not in _LIMITS and each.span:
                    line = each.span.source.line(each.span.line).strip()
                    raise Difference(
                        f"the translation has the error {each.code}: {each.message}, in `{line}`"
                    ) from error
            if not found:
                raise
            message = f"the translation exceeds a limit: {found[0].message}"
            hint = f"simplify this, or use smaller constants; `quorate explain {found[0].code}` has the limit"
            raise TooLarge(message, self._origin(found[0].span), hint) from error

    @contextmanager
    def _working(self) -> Iterator[None]:
        try:
            with deep_calls(self._request.path):
                yield
        except Difference as error:
            if error.__cause__ is None and (places := self._samples.reference.ties):
                message = "this result depends on the order of values, and the translation may get another than TLC"
                raise Unsupported(message, places[0], "make the choice unique") from error
            for name, span in self._model.variables.items() if error.__cause__ is None else ():
                if (ty := self._translation.ty).mixes_kinds(ty.variable(name)):
                    message = f"`{name}` can have a number or a Boolean in one place, and the import confuses them"
                    raise Unsupported(message, span, "use a string or a model value instead of the Boolean") from error
            raise


def import_instead(request: Request, reason: Exception | None) -> Import:
    """The import of a module that is not checked directly for this reason.

    If both refuse it, the translation may name something that only it lacks. So the first reason is raised, or else
    the refusal says why the module is translated.
    """
    if isinstance(reason, SpecError) and not isinstance(reason, Unsupported | TooLarge):
        raise reason
    try:
        return Import(request)
    except (Unsupported, UnsupportedProperty, TooLarge) as error:
        if isinstance(reason, Refusal) and (reason.span is None or reason.span != error.span):
            raise reason from None
        if isinstance(reason, Unavailable):
            error.restate(f"{error.message}; the module needs a translation, because {reason}", error.span)
        raise
