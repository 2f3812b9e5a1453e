"""The violations that the settings of a project expect of a configuration, as `expect violated` does in a spec."""

from collections.abc import Collection, Iterator
from dataclasses import replace

from quorate.source import Diagnostic, SpecError, did_you_mean
from quorate.tla.direct.model.system import ClaimLevel
from quorate.tla.read.configuration import Configuration
from quorate.tla.request import Request
from quorate.verdict import Expectation, Status, Verdict
from quorate.verdict.agenda import NO_DEADLOCK

_PART_SUFFIXES = [suffix for each in ClaimLevel if (suffix := each.value[1])]
_OTHER_VIOLATIONS_NOTE = (
    "the search goes on after an expected violation; if this one is intended too, add it to `expect-violated`"
)


class Expectations:
    """Compares verdicts with the violations that a request expects.

    Raises SpecError (Q0731) if the configuration does not check an expected name.
    """

    def __init__(self, request: Request, config: Configuration) -> None:
        checked = {word.text for word in (*config.invariants, *config.properties, *config.postcondition)}
        generated = {x.text + suffix: f"a part of `{x.text}`" for x in config.properties for suffix in _PART_SUFFIXES}
        generated |= {NO_DEADLOCK.name: "a deadlock"} if config.check_deadlock else {}
        for name in (expected for expected in request.expected if expected in checked and expected in generated):
            message = f"the expected `{name}` can be {generated[name]}, or the property in `{config.source.name}`"
            raise SpecError([Diagnostic("Q0731", message, hint="rename the property")])
        checked |= {NO_DEADLOCK.name} if config.check_deadlock else set()
        for name in (expected for expected in request.expected if expected not in checked):
            hint = did_you_mean(name, checked) or "name one of its invariants or properties, or `Deadlock`"
            message = f"the settings expect a violation of `{name}`, which `{config.source.name}` does not check"
            raise SpecError([Diagnostic("Q0731", message, hint=hint)])
        self._parts = {  # a property has a result for each of its levels
            name: {name, *({name + suffix for suffix in _PART_SUFFIXES} - checked)}
            for name in request.expected
            if name not in request.without
        }

    @property
    def names(self) -> frozenset[str]:
        """The names of the results that may be violated."""
        return frozenset[str]().union(*self._parts.values())

    def apply(self, verdict: Verdict, skipped: Collection[str] = ()) -> Verdict:
        """Return the verdict with the outcome of each expected violation.

        An option has `skipped` some results. Their properties need no violation.
        """
        outcomes = (outcome for name in self._parts for outcome in self._compare_results(name, verdict, skipped))
        verdict = replace(verdict, expectations=(*verdict.expectations, *outcomes))
        has_others = self._parts and any(not failure.is_error for failure in verdict.failures)
        return replace(verdict, notes=(*verdict.notes, _OTHER_VIOLATIONS_NOTE)) if has_others else verdict

    def apply_to_sample(self, verdict: Verdict) -> Verdict:
        """Return the verdict of an incomplete search with only the expectations that are met."""
        return replace(
            verdict, expectations=(*(outcome for outcome in self.apply(verdict).expectations if outcome.met),)
        )

    def _compare_results(self, name: str, verdict: Verdict, skipped: Collection[str]) -> Iterator[Expectation]:
        """Yield whether the expected violation of a property is met, for each violated part or for the whole."""
        results = [result for result in verdict.properties if result.name in self._parts[name] and not result.is_error]
        if violations := [result for result in results if result.status is Status.VIOLATED]:
            for result in violations:
                outcome = f"violated after {len(result.trace.steps) if result.trace else 0} steps"
                yield Expectation(f"violated {result.name}", True, outcome, result.place, result.name)
        elif self._parts[name].isdisjoint(skipped):
            holds = results and all(result.status is Status.HOLDS for result in results) and verdict.depth_bound is None
            met, outcome = (False, "not violated") if holds else (None, "not violated so far")
            yield Expectation(f"violated {name}", met, outcome, results[0].place if results else None, name)
