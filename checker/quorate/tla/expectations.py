"""The violations that the settings of a project expect of a configuration, as `expect violated` does in a spec."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import replace

from quorate.source import Diagnostic, SpecError, did_you_mean
from quorate.tla.configuration import Configuration
from quorate.tla.direct.system import Occasion
from quorate.tla.request import Request
from quorate.verdict import Expectation, Status, Verdict
from quorate.verdict.agenda import NO_DEADLOCK

_SUFFIXES = [suffix for each in Occasion if (suffix := each.value[1])]
_OTHERS = "the search goes on after an expected violation; if this one is intended too, add it to `expect-violated`"


class Expectations:
    """Raises SpecError (Q0731) if the configuration does not check an expected name."""

    def __init__(self, request: Request, config: Configuration) -> None:
        checked = {each.text for each in (*config.invariants, *config.properties, *config.postcondition)}
        generated = {x.text + suffix: f"a part of `{x.text}`" for x in config.properties for suffix in _SUFFIXES}
        generated |= {NO_DEADLOCK.name: "a deadlock"} if config.check_deadlock else {}
        for name in (each for each in request.expected if each in checked and each in generated):
            message = f"the expected `{name}` can be {generated[name]}, or the property in `{config.source.name}`"
            raise SpecError([Diagnostic("Q0731", message, hint="rename the property")])
        checked |= {NO_DEADLOCK.name} if config.check_deadlock else set()
        for name in (each for each in request.expected if each not in checked):
            hint = did_you_mean(name, checked) or "name one of its invariants or properties, or `Deadlock`"
            message = f"the settings expect a violation of `{name}`, which `{config.source.name}` does not check"
            raise SpecError([Diagnostic("Q0731", message, hint=hint)])
        self._parts = {  # a property has a result for each of its occasions
            name: {name, *({name + suffix for suffix in _SUFFIXES} - checked)}
            for name in request.expected
            if name not in request.without
        }

    @property
    def names(self) -> frozenset[str]:
        """Those of the results that may be violated."""
        return frozenset[str]().union(*self._parts.values())

    def applied(self, verdict: Verdict, skipped: Collection[str] = ()) -> Verdict:
        """An option has `skipped` some results. Their properties need no violation."""
        found = (each for name in self._parts for each in self._compared(name, verdict, skipped))
        verdict = replace(verdict, expectations=(*verdict.expectations, *found))
        has_others = self._parts and any(not each.is_error for each in verdict.failures)
        return replace(verdict, notes=(*verdict.notes, _OTHERS)) if has_others else verdict

    def applied_to_sample(self, verdict: Verdict) -> Verdict:
        """It has only the expectations that are met."""
        return replace(verdict, expectations=(*(each for each in self.applied(verdict).expectations if each.met),))

    def _compared(self, name: str, verdict: Verdict, skipped: Collection[str]) -> Iterator[Expectation]:
        results = [each for each in verdict.properties if each.name in self._parts[name] and not each.is_error]
        if violations := [each for each in results if each.status is Status.VIOLATED]:
            for each in violations:
                found = f"violated after {len(each.trace.steps) if each.trace else 0} steps"
                yield Expectation(f"violated {each.name}", True, found, each.place, each.name)
        elif self._parts[name].isdisjoint(skipped):
            holds = results and all(each.status is Status.HOLDS for each in results) and verdict.depth_bound is None
            met, found = (False, "not violated") if holds else (None, "not violated so far")
            yield Expectation(f"violated {name}", met, found, results[0].place if results else None, name)
