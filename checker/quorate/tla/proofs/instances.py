"""The instance of a counterexample, whose sizes and constants are the solver's, as a configuration of the module."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import cached_property
from itertools import chain, count

from quorate.language.element_names import element_prefixes
from quorate.tla.decoding import Decoder
from quorate.tla.loading import LAST_NUMBER, LoadedModule
from quorate.tla.proofs.assumptions import unconfigured_constants
from quorate.tla.request import Request
from quorate.tla.runs import Runs
from quorate.tla.samples import Samples
from quorate.tla.translate.parameters import elements
from quorate.tla.translate.terms import Constant
from quorate.tla.values import ModelValue, Value
from quorate.verdict.trace import Origin


class FoundInstance:
    """It keeps the model values of the configuration, and adds some if it needs more."""

    def __init__(self, request: Request, runs: Runs, origin: Origin) -> None:
        self._request, self._configured, self._origin = request, runs, origin
        written, self._order = runs.written, runs.translation.model.order
        of_sorts = {name: dict(self._elements(name, origin.sizes[name])) for name in written.sorts}
        written = replace(written, elements={name: x for each in of_sorts.values() for name, x in each.items()})
        decoder = Decoder(written, runs.translation)
        self._settings: dict[Constant, Value] = {
            **{written.sorts[name]: frozenset(each.values()) for name, each in of_sorts.items()},
            **{each: decoder.value(origin.constants[name], ()) for name, each in written.constants.items()},
        }
        self.runs = runs.about(replace(written, settings=self._settings))

    def _elements(self, sort: str, size: int) -> Iterator[tuple[str, Value]]:
        """An element that a constant such as `first = first` names gets that name."""
        written, own = self._configured.written, self._configured.written.sorts[sort]
        constants = {
            name: each.value for name, each in written.constants.items() if each.value == ModelValue(each.word)
        }
        named = {self._origin.constants[name]: value for name, value in constants.items()}
        new = (ModelValue(word) for n in count(1) if (word := f"{own.word}{n}") not in self._order.words)
        others = chain((x for x in self._order.sorted(elements(own)) if x not in constants.values()), new)
        for name in (f"{element_prefixes(written.sorts)[sort]}{number}" for number in range(size)):
            yield name, named.get(name) or next(others)

    @cached_property
    def settings(self) -> Mapping[str, str]:
        """As a configuration writes them, without those such as `first = first`."""
        texts = {each.word: self._order.text(value) for each, value in self._settings.items()}
        return {name: text for name, text in texts.items() if name != text}

    @property
    def unconfigured(self) -> tuple[str, ...]:
        """The settings, such as `N = -1`, in which it differs most clearly from the configuration."""
        values = {each: self._settings[each] for each in self._configured.written.constants.values()}
        sorts = {each: self._settings[each] for each in self._configured.written.sorts.values()}
        names = unconfigured_constants(values, sorts)
        return tuple(f"{each.word} = {self._order.text(values[each])}" for each in names)

    @cached_property
    def module(self) -> LoadedModule:
        """Raises a Refusal if an assumption is false here."""
        bounds = (self._origin.constants[name] for name in self._configured.written.types.listed)
        last = max((each for each in bounds if isinstance(each, int)), default=LAST_NUMBER)
        declared = {each.name for each in self._configured.translation.model.settings}
        own = {name: text for name, text in self.settings.items() if name in declared}
        return LoadedModule(replace(self._request, overrides={**self._request.overrides, **own}), last_number=last)

    def replaying(self) -> Runs:
        """Its runs, with an evaluator for these constants."""
        model = self.module.model
        return self.runs.about(self.runs.written, Samples(self.module.reference, model.config, model.order))
