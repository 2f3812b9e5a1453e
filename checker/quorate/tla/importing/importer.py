"""Imports a TLA+ module: translates it, writes and loads the spec, and compares the two.

The translation guesses what TLA+ does not declare, such as the ranges of variables. If a wrong guess makes the spec
undefined in a state, the guess is corrected and the spec is written again.
"""

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial

from quorate.formatting.formatter import format_unchecked
from quorate.language.load import LoadedSpec, load_source
from quorate.source import Diagnostic, Severity, Source, Span, SpecError, is_option
from quorate.support.cache_directory import directory
from quorate.support.work import PER_SECOND, Meter, TooCostly
from quorate.tla.direct.assumptions import refuse_false_assumptions
from quorate.tla.errors import (
    Difference,
    Refusal,
    TooLarge,
    Undefined,
    Unsupported,
)
from quorate.tla.importing.comparison import Comparison, TranslationMismatch
from quorate.tla.importing.samples import Row, Samples
from quorate.tla.importing.verdict_mapping import VerdictMapper
from quorate.tla.loading import LAST_NUMBER, CompatibilityWarning, LoadedModule, allow_deep_calls
from quorate.tla.request import ForImport, ForProof, Request
from quorate.tla.translate.expressions.parameters import sort_elements
from quorate.tla.translate.translation import Translation, TranslationOptions, translate, translate_until_stable
from quorate.tla.write.expressions import Style
from quorate.tla.write.ranges import Ranges
from quorate.tla.write.spec import WrittenSpec, write_spec

_MAX_SLACK, _MAX_OUTLIERS = 4, 16
_FEW_ELEMENTS = 2
_WORK_BEFORE_PROOF = 5 * PER_SECOND
_LIMIT_CODES = frozenset({"Q0105", "Q0108", "Q0417", "Q0508", "Q0612"})
"""The codes of the limits of the language that a translation can exceed."""


class Import:
    """A spec that agrees with its module in all sampled states.

    Raises SpecError for a fault of the module, and Difference for a bug of the importer.

    For a proof, a long comparison is postponed until `finish_comparison`. Nothing may be reported as proved before
    `is_compared` is true. If the translation for a proof abstracts some values, the exact spec is compared, but
    `loaded` is the abstract one.

    `screen` gets the first translation, and can end the import by an exception before most of its work.
    """

    loaded: LoadedSpec

    def __init__(self, request: Request, screen: Callable[[Translation], None] = lambda _: None) -> None:
        self._request = request
        self._slack = 0
        self._protocol_texts = list[str]()  # of the exact spec and of its abstraction
        self._outliers = list[Row]()
        self._signed_variables: set[str] = set()
        self._may_postpone = request.for_proof
        purpose = request.purpose
        is_unbounded = purpose.unbounded if isinstance(purpose, ForImport) else request.for_proof
        self.is_compared = False
        with self._explaining_failures():
            self.module = LoadedModule(request)
            refuse_false_assumptions(self.module)
            self._model = self.module.model
            self._samples = Samples(
                self.module.reference, self._model.config, self._model.order, brief=request.for_proof
            )
            self._model.behaviour()
            self._choices = TranslationOptions(
                without=request.without,
                unbounded=is_unbounded,
                for_proof=request.for_proof,
                lemmas=self.module.lemmas,
                has_identifiers=isinstance(purpose, ForProof) and not purpose.keeps_sets,
                unranked=request.unranked,
            )
            self._translation = translate(self._model, self._choices)  # its refusals need no samples
            screen(self._translation)
            self._samples.explore(request.without)
            self._is_comparison_costly = self._samples.has_costly_state
            self._ranges = self._guess_ranges()
            self._style = Style(is_unbounded, request.for_proof)
            self._write_with_set_fallback()

    def _write_with_set_fallback(self) -> None:
        """Write a spec that agrees with the module.

        For a proof, a configured set of strings or numbers can become a sort of any size. If that spec is refused,
        translate again with these sets as they are configured.
        """
        choices = self._choices
        try:
            self._write_until_agreement()
        except Refusal:
            if not self.has_identifier_sorts:
                raise
            self._choices = replace(choices, has_identifiers=False)
            self._translate()
            self._write_until_agreement()

    @property
    def has_identifier_sorts(self) -> bool:
        """Whether a set of strings or numbers has become a sort."""
        return bool(self._translation.parameters.identifiers)

    @property
    def _is_for_user(self) -> bool:
        return not self._request.for_proof

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        """The warnings about the module and its translation so far."""
        reference = self._samples.reference
        constants = self._translation.parameters.values
        with self._explaining_failures():
            ties = reference.ambiguous or constants.ties(reference.choices)
        weaker = (
            fairness.span for fairness in self._translation.fairness if self._is_for_user and not fairness.is_exact
        )
        differences = (
            *CompatibilityWarning.TIE.at_places(ties),
            *CompatibilityWarning.WEAKER_FAIRNESS.at_places(weaker),
            *CompatibilityWarning.INCOMPARABLE.at_places(filter(None, self._translation.ty.incomparable_at)),
        )
        missed_keys = self.module.missed_key_warnings(reference.missed_keys)
        return *self.module.warnings(), *differences, *missed_keys, *self._warnings_of_omissions()

    def _warnings_of_omissions(self) -> list[Diagnostic]:
        warnings = []
        with self._explaining_failures():
            for subject, variable, span in self._translation.find_omissions():
                message = f"{subject} may give `{variable}` no value, on which TLC stops"
                hint = f"give `{variable}'` a value in each branch, or take `{variable}` out of the subscript"
                warnings.append(Diagnostic("Q1111", message, span, hint, severity=Severity.WARNING))
        return warnings

    def allow_negative_numbers(self, variables: Iterable[str]) -> None:
        """Write the spec again, without the guess that these variables have only natural numbers.

        More signs may follow, so its comparison waits for `finish_comparison`.
        """
        self._signed_variables.update(variables)
        with self._explaining_failures():
            self._write_until_agreement(compares=False)

    def finish_comparison(self) -> None:
        """Compare the spec with the module, however long that takes. This can change the spec."""
        self._may_postpone = False
        if self._samples.has_costly_state and self._agrees_with_smaller_sets():
            self.is_compared = True
            return
        with self._explaining_failures():
            self._write_until_agreement()

    def _agrees_with_smaller_sets(self) -> bool:
        """Compare the spec with the module where the sorts have few elements, and return whether that was possible.

        The spec of a proof is the same for all sizes. With smaller sets, many states take less work than one before.
        """
        order, configured = self._model.order, {setting.name for setting in self._model.settings}
        overrides = {
            sort.word: order.text(frozenset(order.sorted(sort_elements(sort))[:_FEW_ELEMENTS]))
            for sort in self.runs.written.sorts.values()
            if sort.word in configured and len(sort_elements(sort)) > _FEW_ELEMENTS
        }
        if overrides and not self._model.free_settings:  # their values would keep the configured elements
            with suppress(SpecError):  # for example, an assumption needs more elements
                smaller = Import(replace(self._request, overrides={**self._request.overrides, **overrides}))
                if self._signed_variables:
                    smaller.allow_negative_numbers(self._signed_variables)
                if not smaller.is_compared and smaller._protocol_texts == self._protocol_texts:
                    smaller.finish_comparison()
                return smaller.is_compared and smaller._protocol_texts == self._protocol_texts
        return False

    def _translate(self) -> None:
        self._translation = translate(self._model, self._choices)
        self._ranges = self._guess_ranges()

    def _guess_ranges(self) -> Ranges:
        """Guess the ranges of the variables from the sampled states.

        The spec would silently lack an initial state that is outside of the ranges, so they must cover all initial
        states. A proof holds for all ranges, so there they only need to cover the states that are compared.
        """
        samples, translation = self._samples, self._translation
        if not (translation.start.is_plain or self._request.for_proof):
            samples.all_initial_states(self._model.behaviour().inits[0].expr.span)
        constants = translation.parameters.configured_numbers
        ranges = Ranges(translation.ty, map(samples.named_state, samples.seen), constants, self._slack)
        if self._request.for_proof and not samples.has_all_initial:
            ranges.cover(map(samples.named_state, samples.some_initial))
        ranges.cover({name: value} for name, values in translation.start.extremes.items() for value in values)
        starts = map(samples.named_state, samples.initial_states())
        ranges.tighten(
            {name: state[name] for name in state.keys() - translation.start.values.keys()} for state in starts
        )
        return ranges

    def _write_until_agreement(self, *, compares: bool = True) -> None:
        """Write, load and compare the spec, and correct wrong guesses until it agrees with the module."""
        while True:
            for row in self._outliers:
                self._ranges.grow_to_cover(self._samples.named_state(row))
            self._ranges.cover(map(self._samples.named_state, self._samples.seen if self._outliers else ()))
            self._ranges.allow_negative(self._signed_variables | self._translation.start.signed)
            written = write_spec(self._translation, self._ranges, self._style)
            if self._translation.ty.changed:  # a conversion has merged enums
                self._translation = translate_until_stable(self._translation, self._choices)
                self._ranges = self._guess_ranges()
                continue
            try:
                with self._errors_in_module():
                    self._load_spec(written, self._translation)
                    self._protocol_texts = [_without_instance(written)]
                    self.is_compared = False
                    if compares:
                        self._compare(written)
                    if abstraction := self._translation.abstraction:
                        self._ranges.allow_negative(abstraction.start.signed)
                        self._ranges.allow_any_value(abstraction.picked_types)
                        written = write_spec(abstraction, self._ranges, self._style)
                        assert not abstraction.ty.changed, "an abstraction has changed a type"
                        self._load_spec(written, abstraction)
                        self._protocol_texts.append(_without_instance(written))
                    return
            except TranslationMismatch as mismatch:
                self._correct_guess(mismatch)

    def _compare(self, written: WrittenSpec) -> None:
        """Compare the loaded spec with the module, or postpone that if it is allowed and would take long."""
        cache = directory() if self._request.has_cache else None
        compare = partial(Comparison, self.loaded.spec, written, self._translation, self._samples, cache)
        if not self._may_postpone:
            compare().run()
            self.is_compared = True
        elif not self._is_comparison_costly:
            try:
                with self._samples.limit_work():
                    compare(Meter(_WORK_BEFORE_PROOF)).run()
                self.is_compared = True
            except TooCostly:
                self._is_comparison_costly = True

    def _load_spec(self, written: WrittenSpec, translation: Translation) -> None:
        source = Source(f"<translation of {self._request.path}>", written.text, is_for_proof=self._request.for_proof)
        self.runs = VerdictMapper(source, written, translation, self._samples)
        self.loaded = load_source(replace(source, text=format_unchecked(source)) if self._is_for_user else source)

    def _correct_guess(self, mismatch: TranslationMismatch) -> None:
        """Change the guess that most likely causes an error. Raises Unsupported if none is left."""
        span = self._span_in_module(mismatch.span)
        if mismatch.is_tie:
            message = "several values fit a `CHOOSE` or are folded here, and the translation cannot order their kinds"
            span = span or next(iter(self._samples.reference.ties), None)
            raise Unsupported(message, span, "make the choice unique, or choose with `\\E`")
        rows = [] if mismatch.row is None else [mismatch.row, *self._samples.cached_successors(mismatch.row)]
        if outliers := [
            (row, name) for row in rows for name in self._ranges.variables_out_of_range(self._samples.named_state(row))
        ]:
            self._outliers.append(outliers[0][0])
            if len(self._outliers) > _MAX_OUTLIERS:
                message = f"`{outliers[0][1]}` seems to grow without a bound"
                raise TooLarge(message, span, "limit it with a `CONSTRAINT` in the configuration")
            self._samples.explore(self._request.without, outliers[0][0])  # each further outlier would cost a search
            return
        if not mismatch.is_too_small and not self._choices.cautious:
            self._choices = replace(self._choices, cautious=True)
        elif self._slack < _MAX_SLACK:
            self._slack += 1
            self._choices = replace(self._choices, max_action_depth=2 * self._choices.max_action_depth)
        else:
            message = f"the translation of this is undefined in a reachable state: {mismatch.message}"
            hint = "exclude this case by an earlier conjunct, or keep a function with such keys in a variable"
            raise Unsupported(message, span, hint)
        self._translate()

    def _span_in_module(self, span: Span | None) -> Span | None:
        """Return the place in the module from which a place of the spec comes."""
        return span if span is None or is_option(span.source.name) else self.runs.origin(span.line)

    @contextmanager
    def _errors_in_module(self) -> Iterator[None]:
        """Restate the errors of the translated spec as errors of the module, at its places.

        An exceeded limit becomes TooLarge, and a few known errors get their own message. Any other is a bug of the
        importer, and becomes a Difference.
        """
        try:
            yield
        except Refusal:
            raise
        except SpecError as error:
            errors = [
                diagnostic
                for diagnostic in error.diagnostics
                if diagnostic.span and diagnostic.span.source.name.startswith("<transl")
            ]
            if (
                errors
                and errors[0].code == "Q0512"
                and not any(map(self._samples.satisfies_constraints, self._samples.initial_states()))
            ):
                span, message = self._model.behaviour().inits[0].expr.span, "the model has no initial state"
                raise Undefined(message, span, "check `Init`, the constants and the constraints") from None
            if errors and errors[0].code == "Q0509" and self._translation.numbers.has_cut_quantifier:
                message = f"an assumption needs a number above {LAST_NUMBER} from an infinite set"
                raise Unsupported(
                    message, self._span_in_module(errors[0].span), "give its quantifier a range"
                ) from None
            if errors and errors[0].code == "Q0322":
                message = f"this field is ambiguous in the translation: {errors[0].message}"
                raise Unsupported(message, self._span_in_module(errors[0].span), "rename the field") from None
            if errors and errors[0].code == "Q0611":
                message = "the argument of this recursion becomes negative, which a translation does not allow"
                raise Unsupported(message, self._span_in_module(errors[0].span), "end the recursion at 0") from None
            for diagnostic in errors:
                if diagnostic.code not in _LIMIT_CODES and diagnostic.span:
                    line = diagnostic.span.source.line(diagnostic.span.line).strip()
                    raise Difference(
                        f"the translation has the error {diagnostic.code}: {diagnostic.message}, in `{line}`"
                    ) from error
            if not errors:
                raise
            message = f"the translation exceeds a limit: {errors[0].message}"
            hint = f"simplify this, or use smaller constants; `quorate explain {errors[0].code}` has the limit"
            raise TooLarge(message, self._span_in_module(errors[0].span), hint) from error

    @contextmanager
    def _explaining_failures(self) -> Iterator[None]:
        """Run a block with a deep stack, and turn a Difference that has a known cause into Unsupported."""
        try:
            with allow_deep_calls(self._request.path):
                yield
        except Difference as error:
            if error.__cause__ is None and (places := self._samples.reference.ties):
                message = "this result depends on the order of values, and the translation may get another than TLC"
                raise Unsupported(message, places[0], "make the choice unique") from error
            for name, span in self._model.variables.items() if error.__cause__ is None else ():
                if (ty := self._translation.ty).mixes_kinds(ty.variable_type(name)):
                    message = f"`{name}` can have a number or a Boolean in one place, and the import confuses them"
                    raise Unsupported(message, span, "use a string or a model value instead of the Boolean") from error
            raise


def _without_instance(written: WrittenSpec) -> str:
    """Return the text of a spec before its instance, which comes last."""
    return written.text.rpartition("\ninstance ")[0] or written.text
