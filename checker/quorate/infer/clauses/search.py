"""The search for the cheapest cubes that a state satisfies and no sampled state does, in all templates by turns."""

from __future__ import annotations

import ctypes
import weakref
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack

from quorate.infer.clauses.blocks import LoadedCircuit, StateBlock
from quorate.infer.clauses.core import (
    MOST_LITERALS,
    MOST_PRICE,
    CFamily,
    CProgress,
    CQuery,
    CResult,
    CSamples,
    CTemplate,
    core,
)
from quorate.infer.clauses.grammar.vocabulary import ClauseGrammar, CubeLiteral, VariableList
from quorate.support.frozen import frozen

STEP = 4
"""By this much the budget grows in each round."""

MOST_RESULTS = 256  # of one template in one round


@frozen
class CubeQuery:
    """A cube costs its price, the `surcharges` of its families, and `penalty` for each of `others` that fails it."""

    state: StateBlock
    work: int
    surcharges: bytes
    others: Sequence[StateBlock] = ()
    penalty: int = 0
    literals: int = MOST_LITERALS


@frozen
class EmptyCube:
    template: VariableList
    facts: tuple[CubeLiteral, ...]
    cost: int


@frozen
class BudgetRound:
    """The cubes up to a budget. `is_last`: no greater budget gives others."""

    budget: int
    cubes: list[EmptyCube]
    is_last: bool


class CubeSearch:
    """Keeps the sampled states, and the rows of those that have refuted cubes."""

    def __init__(self, circuit: LoadedCircuit, vocabulary: ClauseGrammar) -> None:
        self._circuit, self._vocabulary, gates = circuit, vocabulary, circuit.gates
        domain = {type_: vocabulary.domain(type_) for each in vocabulary.templates for type_ in each.types}
        families = (CFamily * len(vocabulary.families))()
        for i, each in enumerate(vocabulary.families):
            literals = gates.both(each.guard, gates.negated(each.gate)), gates.both(each.guard, each.gate)
            holes = tuple(domain[type_] for type_ in each.pattern.phrase.holes)
            families[i] = (each.guard, each.gate, literals, each.pattern.prices, each.pattern.twins, len(holes), holes)
        self._templates = [
            CTemplate(len(t.types), tuple(map(domain.__getitem__, t.types))) for t in vocabulary.templates
        ]
        self._samples = CSamples(ctypes.pointer(circuit.struct), families, None, len(families))
        self.blocks: list[StateBlock] = []
        weakref.finalize(self, _close, self._samples, self._templates)
        if not core().open_samples(self._samples):
            raise MemoryError

    def add(self, blocks: Sequence[StateBlock]) -> None:
        self.blocks += blocks
        self._samples.blocks = (ctypes.c_void_p * len(self.blocks))(*(block.address for block in self.blocks))
        self._samples.block_count = len(self.blocks)

    def rounds(self, asked: CubeQuery, tick: Callable[[], None]) -> Iterator[BudgetRound]:
        """The cubes for ever greater budgets, until the work is spent. A round includes the cubes of earlier ones."""
        samples, results, library = self._samples, (CResult * MOST_RESULTS)(), core()
        samples.circuit = ctypes.pointer(self._circuit.struct)
        others, most = tuple(each.address for each in asked.others), samples.work + asked.work
        query = CQuery(
            asked.state.address, others, asked.surcharges, results, most, len(others), asked.penalty, asked.literals
        )
        query.result_room = MOST_RESULTS
        active = [
            (each, kept, CProgress(cut=True))
            for each, kept in zip(self._vocabulary.templates, self._templates, strict=True)
        ]
        with ExitStack() as stack:
            stack.callback(lambda: [library.close_progress(progress) for _, _, progress in active])
            for budget in range(3 * STEP, MOST_PRICE, STEP):
                cubes: list[EmptyCube] = []
                for template, kept, progress in active:
                    if progress.cut and samples.work < most and budget >= template.price + 3 * len(template.types) + 3:
                        query.result_count = 0
                        library.search(samples, kept, query, progress, budget - template.price)
                        progress.cut |= query.result_count == MOST_RESULTS
                        cubes += (self._cube(template, result) for result in results[: query.result_count])
                        tick()
                if samples.failed:
                    raise MemoryError
                is_last = samples.work < most and not any(progress.cut for _, _, progress in active)
                yield BudgetRound(budget, cubes, is_last)
                if is_last or samples.work >= most:
                    return

    def _cube(self, template: VariableList, result: CResult) -> EmptyCube:
        families = self._vocabulary.families
        facts = (
            CubeLiteral(
                family, tuple(result.variable[i][: len(families[family].pattern.phrase.holes)]), bool(result.sign[i])
            )
            for i, family in enumerate(result.family[: result.count])
        )
        return EmptyCube(template, tuple(facts), template.price + result.cost)


def _close(samples: CSamples, templates: Sequence[CTemplate]) -> None:
    core().close_samples(samples)
    for template in templates:
        core().close_template(template)
