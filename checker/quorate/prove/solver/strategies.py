"""Strategies for unbounded queries, and the order in which they are tried.

No single strategy decides all obligations. None can prove a false one: marks (see `smtlib`), fewer hypotheses and case
splits only weaken or instantiate the assumptions.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import field
from itertools import chain
from typing import Any, Literal, get_args

from quorate.prove.solver.budget import steps
from quorate.prove.solver.smtlib import Style
from quorate.support.frozen import frozen

Selection = Literal["own", "universal", "core", "wide", "scope", "siblings", "kin", "all"]
"""The properties that a query assumes. The property to prove is always among them.

* `own`: no others.
* `universal`: those without existential quantifiers.
* `core`: those that a finite scope needed, and those with similar symbols.
* `wide`: `universal` and `core`.
* `scope`: those that a finite scope needed. The guards and axioms are limited to these too.
* `siblings`: those that the same property needed on other paths.
* `kin`: `siblings`, and those with similar symbols.
* `all`: all properties.
"""


@frozen
class Strategy:
    """The style of the formulas, the selection of hypotheses, and the solver's settings."""

    name: str
    style: Style
    hypotheses: Selection
    relevancy: int = 2
    mbqi: bool = False
    simple: bool = True
    split: bool = False

    @property
    def shallow(self) -> bool:
        """Whether chains of quantifier instances are kept short. The other strategies find the longer proofs."""
        return self.relevancy == 0 if self.mbqi else self.relevancy > 0

    def options(self, seed: int) -> dict[str, Any]:
        return {
            "auto_config": self.mbqi and self.relevancy > 0,  # it would override `relevancy`
            "mbqi": self.mbqi,
            "relevancy": self.relevancy,
            "random_seed": seed,
        }


@frozen
class Query:
    """One query with a limit of `steps`.

    `widens`: it allows more instances than the query before it, so it is skipped if that one ran out of steps.
    """

    strategy: Strategy
    seed: int
    steps: int = field(compare=False)
    widens: bool = False


_FREE = Style("free")
_INT = Style("int")
_SPARE = Style("free", witnesses=False)
_GENEROUS = Style("free", generous=True)
_THOROUGH = Style("free", thorough=True)
_PLAIN = Style("free", marks=False, witnesses=False)


def _family(hypotheses: Selection) -> tuple[Strategy, ...]:
    return (
        Strategy(f"marks, {hypotheses}", _FREE, hypotheses),
        Strategy(f"more triggers, {hypotheses}", _THOROUGH, hypotheses),
        Strategy(f"marks, integers, {hypotheses}", _INT, hypotheses),
        Strategy(f"marks everywhere, {hypotheses}", _GENEROUS, hypotheses),
        Strategy(f"plain, {hypotheses}", _PLAIN, hypotheses, mbqi=True),
        Strategy(f"plain, eager, {hypotheses}", _PLAIN, hypotheses, relevancy=0, mbqi=True),
        Strategy(f"marks, eager, {hypotheses}", _FREE, hypotheses, relevancy=0),
        Strategy(f"marks, integers, eager, {hypotheses}", _INT, hypotheses, relevancy=0),
        Strategy(f"few marks, eager, {hypotheses}", _SPARE, hypotheses, relevancy=0),
        Strategy(f"default solver, {hypotheses}", _PLAIN, hypotheses, mbqi=True, simple=False),
        Strategy(f"case splits, {hypotheses}", _FREE, hypotheses, relevancy=0, split=True),
    )


STRATEGIES = {s.name: s for selection in get_args(Selection) for s in _family(selection)}


def quick(seed: int, few: bool) -> Iterator[Query]:
    """The first attempts, which prove most obligations in milliseconds.

    `few`: the premises are named in the spec, so there are few of them. Otherwise an obligation may need any property,
    but often needs only its own.
    """
    if few:
        for name in ("marks, all", "more triggers, all", "marks, integers, eager, all", "plain, all"):
            yield Query(STRATEGIES[name], seed, steps(0.05))
    else:
        yield Query(STRATEGIES["marks, own"], seed, steps(0.008))


def at_once(seed: int) -> Iterator[Query]:
    """The attempts after `quick` for a few universal properties. It is faster to assume all than to select some."""
    for name in ("more triggers, universal", "plain, universal"):
        yield Query(STRATEGIES[name], seed, steps(0.01))


def alike(seed: int) -> Iterator[Query]:
    """Attempts with the hypotheses that the same property needed on other paths, and with the universal ones."""
    yield Query(STRATEGIES["marks, siblings"], seed, steps(0.03))
    yield Query(STRATEGIES["marks, universal"], seed, steps(0.025), widens=True)


def brief(seed: int) -> Iterator[Query]:
    """Short attempts with the hypotheses that one finite scope needed. Most attempts that succeed need little work."""
    yield Query(STRATEGIES["marks, core"], seed, steps(0.06))
    yield Query(STRATEGIES["more triggers, core"], seed, steps(0.035), widens=True)
    yield Query(STRATEGIES["marks, integers, core"], seed, steps(0.06))
    yield Query(STRATEGIES["plain, core"], seed, steps(0.035))


def narrow(seed: int) -> Iterator[Query]:
    """Longer attempts with the hypotheses that finite scopes needed."""
    for name in ("marks, core", "marks, integers, core", "marks, integers, wide", "plain, core", "marks, wide"):
        yield Query(STRATEGIES[name], seed, steps(0.15))


def narrowest(seed: int) -> Iterator[Query]:
    """Attempts with the minimized core of a finite scope. They succeed quickly or not at all."""
    for name in ("more triggers", "marks everywhere", "marks, integers, eager", "plain, eager", "plain"):
        yield Query(STRATEGIES[f"{name}, scope"], seed, steps(0.1))


def restarts(seed: int) -> Iterator[Query]:
    """Model-based attempts with the minimized core and other seeds, on which their success depends most."""
    for other in (seed + 1, seed + 2):
        for name in ("default solver, scope", "plain, scope"):
            yield Query(STRATEGIES[name], other, steps(0.15))


def akin(seed: int) -> Iterator[Query]:
    """More attempts with the hypotheses that the same property needed on other paths."""
    for name in ("marks, siblings", "marks, kin", "marks, integers, kin", "marks everywhere, siblings"):
        yield Query(STRATEGIES[name], seed, steps(0.2))


def schedule(seed: int) -> Iterator[Query]:
    """An endless sequence of attempts, with more work and another seed in each round.

    Strategies with case splits need several queries, so they start in the second round.
    """
    for round_, seconds in enumerate(_caps()):
        for strategy in chain.from_iterable(zip(_family("scope"), _family("core"), _family("all"), strict=True)):
            if round_ > 0 or not strategy.split:
                yield Query(strategy, seed + round_, steps(seconds))


def _caps() -> Iterator[float]:
    yield from (0.15, 0.5, 1.0, 2.0)
    while True:
        yield 4.0
