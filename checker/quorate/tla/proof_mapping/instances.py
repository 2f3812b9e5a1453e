"""The instance of a counterexample, whose sizes and constants are the solver's, as a configuration of the module."""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import cached_property
from itertools import chain, count

from quorate.language.element_names import element_prefixes
from quorate.source import Span
from quorate.support.plurals import count as count_of
from quorate.tla.errors import Refusal
from quorate.tla.importing.decoding import Decoder
from quorate.tla.importing.samples import Samples
from quorate.tla.importing.verdict_mapping import VerdictMapper
from quorate.tla.loading import LAST_NUMBER, LoadedModule
from quorate.tla.proof_mapping.assumptions import unconfigured_constants
from quorate.tla.request import Request
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.constants import ConstantEvaluator
from quorate.tla.resolve.expressions import Expr, walk_reachable
from quorate.tla.resolve.model import Model
from quorate.tla.translate.expressions.parameters import sort_elements
from quorate.tla.translate.typed.terms import Constant
from quorate.tla.values.forms import ModelValue, Value
from quorate.verdict.trace import Origin


class CounterexampleInstance:
    """The constants of a counterexample in the module's terms.

    It keeps the model values of the configuration, and adds some if it needs more.
    """

    def __init__(self, request: Request, runs: VerdictMapper, origin: Origin) -> None:
        self._request, self._configured, self._origin = request, runs, origin
        written = runs.written
        self._order = runs.translation.model.order
        of_sorts = {name: dict(self._name_elements(name, origin.sizes[name])) for name in written.sorts}
        written = replace(written, elements={name: x for members in of_sorts.values() for name, x in members.items()})
        sorts = {written.sorts[name]: frozenset(members.values()) for name, members in of_sorts.items()}
        decoder = Decoder(replace(written, settings=sorts), runs.translation)
        types = written.constant_types
        self._settings: dict[Constant, Value] = {
            **sorts,
            **{x: decoder.value(origin.constants[name], types[name]) for name, x in written.constants.items()},
        }
        self.runs = runs.for_instance(replace(written, settings=self._settings))

    def _name_elements(self, sort: str, size: int) -> Iterator[tuple[str, Value]]:
        """Yield the name of each element of a sort with its model value.

        An element that a constant such as `first = first` names gets that name.
        """
        written, configured = self._configured.written, self._configured.written.sorts[sort]
        constants = {
            name: constant.value
            for name, constant in written.constants.items()
            if constant.value == ModelValue(constant.word)
        }
        named = {self._origin.constants[name]: value for name, value in constants.items()}
        new = (ModelValue(word) for n in count(1) if (word := f"{configured.word}{n}") not in self._order.words)
        others = chain((x for x in self._order.sorted(sort_elements(configured)) if x not in constants.values()), new)
        for name in (f"{element_prefixes(written.sorts)[sort]}{number}" for number in range(size)):
            yield name, named.get(name) or next(others)

    @cached_property
    def settings(self) -> Mapping[str, str]:
        """The settings as a configuration writes them, without those such as `first = first`."""
        texts = {constant.word: self._order.text(value) for constant, value in self._settings.items()}
        return {name: text for name, text in texts.items() if name != text}

    @property
    def unconfigured(self) -> tuple[str, ...]:
        """The settings, such as `N = -1`, in which it differs most clearly from the configuration."""
        values = {constant: self._settings[constant] for constant in self._configured.written.constants.values()}
        sorts = {sort: self._settings[sort] for sort in self._configured.written.sorts.values()}
        names = unconfigured_constants(values, sorts)
        return tuple(f"{constant.word} = {self._order.text(values[constant])}" for constant in names)

    def describe_other_sizes(self) -> Iterator[str]:
        """Yield a note for each set that has more elements than configured, with the assumption that excludes this.

        A run is as small as possible, so fewer elements count only for a set of strings or numbers.
        """
        root = self._configured.translation.model.root
        for name, sort in self._configured.written.sorts.items():
            size, elements = self._origin.sizes[name], sort_elements(sort)
            if size > len(elements) or (size < len(elements) and ModelValue not in map(type, elements)):
                formula = f"Cardinality({sort.word}) = {len(elements)}"
                if not root.find("Cardinality"):
                    formula = f"LET FS == INSTANCE FiniteSets IN FS!{formula}"
                fact = f"this run has {count_of(size, 'element')} of {sort.word}"
                yield f"{fact}; if the real system has exactly {len(elements)}, add to the module: ASSUME {formula}"

    @cached_property
    def module(self) -> LoadedModule:
        """The module loaded with these constants. Raises a Refusal if an assumption is false for them."""
        bounds = (self._origin.constants[name] for name in self._configured.written.types.infinite_types)
        last = max((bound for bound in bounds if isinstance(bound, int)), default=LAST_NUMBER)
        declared = {setting.name for setting in self._configured.translation.model.settings}
        overrides = {name: text for name, text in self.settings.items() if name in declared}
        return LoadedModule(
            replace(self._request, overrides={**self._request.overrides, **overrides}),
            last_number=last,
            is_reloaded=True,
        )

    @cached_property
    def _changed(self) -> set[str]:
        """The constants that do not have their configured values."""
        return {constant.word for constant, value in self._settings.items() if value != constant.value}

    def find_unfitting_replacement(self) -> str | None:
        """Return the name of a definition that the configuration replaces, if these constants are not its own.

        A replacement is written for the configured constants. Only a model value, as in `None = None`, fits all others.
        """
        replaced = self._configured.translation.model.replaced_definitions if self._changed else ()
        return next((x.name for x in replaced if not isinstance(x.body.data, ModelValue)), None)

    def find_excluding_assumption(self) -> Span | None:
        """Return the place of an `AXIOM`, or of an assumption of an instance, that may be false for these constants.

        No check tests those. One that the configuration breaks too, or whose constants are as configured, is skipped.
        """
        configured = _evaluate_untested_assumptions(self._configured.translation.model)
        broken = {part.span.place for part, value in configured if part.span and value is False}
        for part, value in _evaluate_untested_assumptions(self.module.model):
            is_changed = any(setting.name in self._changed for setting in part.facts.settings)
            if value is not True and is_changed and part.span and part.span.place not in broken:
                return part.span
        return None

    def replayer(self) -> VerdictMapper:
        """Return a mapper that replays runs with an evaluator for these constants."""
        model = self.module.model
        return self.runs.for_instance(self.runs.written, Samples(self.module.reference, model.config, model.order))


def _evaluate_untested_assumptions(model: Model) -> Iterator[tuple[Expr, Value | None]]:
    """Yield each conjunct about constants of the axioms and of the assumptions of instances, with its value or None."""
    values, behaviour = ConstantEvaluator(model.order), model.behaviour()
    formulas = [*behaviour.inits, behaviour.next]
    for word in model.config.checked:
        with suppress(Refusal):
            formulas.append(model.formula_named(word))
    for formula in formulas:
        with suppress(Refusal):
            set(walk_reachable([formula.expr]))  # an instance is read when a formula first uses it
    for assumption in (x for x in model.other_assumptions if x not in model.conditional_assumptions):
        with suppress(Refusal):
            parts = (part for part in assumption.body.conjuncts if not (part.facts.free or part.facts.level))
            yield from ((part, values.value(Closure(part, {}))) for part in parts)
