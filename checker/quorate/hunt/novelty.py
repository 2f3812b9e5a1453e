"""The novelty search of `runtime/`: walks that start from states with rare features."""

import ctypes
from abc import abstractmethod
from collections.abc import Sequence
from ctypes import byref, c_uint32
from functools import cached_property
from pathlib import Path

from quorate.hunt.features import StateLeaf, state_leaves
from quorate.hunt.strategies import ModelFacts, Strategy, facts_of
from quorate.hunt.structures import CDigit, CLeaf, CStrategy, CView
from quorate.native.walks.walker import LabelledRun, Walker, Walks, WalkSearch, WalkTask

SOURCE = Path(__file__).parent / "runtime" / "hunt.c"


class NoveltyWalks(Walks):
    """Walks that can also follow a strategy. Their `searches` are compiled from `SOURCE`."""

    @property
    @abstractmethod
    def facts(self) -> ModelFacts: ...

    @abstractmethod
    def leaves(self, ranks: bool = False, lengths: bool = False) -> list[StateLeaf]:
        """The leaves of a packed state; see features.py."""

    def novelty_search(self, task: WalkTask, strategy: Strategy, best_run: LabelledRun | None = None) -> WalkSearch:
        """A novelty search. Its runs have fewer costly steps than a `best_run` from the first start state."""
        return WalkSearch(self, task, self.searches.novelty, byref(self.to_c_strategy(strategy, best_run)))

    def to_c_strategy(self, strategy: Strategy, best_run: LabelledRun | None = None) -> CStrategy:
        views = [
            CView(sum(1 << field for field in view.fields), view.scope) for view in (*strategy.views, *strategy.finer)
        ]
        if (kind := (strategy.ranks, strategy.lengths)) not in self._arrays:
            self._arrays[kind] = _leaf_array(self.leaves(*kind))
        parts = self._arrays[kind]
        return CStrategy(
            leaves=parts,
            views=(CView * len(views))(*views),
            best_run=None if best_run is None else ctypes.pointer(best_run.to_c_run()),
            weights=(c_uint32 * (len(strategy.weights) + 1))(*strategy.weights),
            leaf_count=len(parts),
            view_count=len(views),
            first_views=len(strategy.views),
            length=strategy.length,
            step_penalty=strategy.step_penalty,
            candidates=strategy.candidates,
            imitation=strategy.imitation,
            trimming=strategy.trimming,
        )

    @cached_property
    def _arrays(self) -> dict[tuple[bool, bool], ctypes.Array[CLeaf]]:
        return {}


class NoveltyWalker(Walker, NoveltyWalks):
    RUNTIME = SOURCE

    @cached_property
    def facts(self) -> ModelFacts:
        return facts_of(self.problem, self.program.layout, self.leaves())

    def leaves(self, ranks: bool = False, lengths: bool = False) -> list[StateLeaf]:
        return state_leaves(self.problem.interpreter.spec, self.program.layout, self.nodes, ranks, lengths)


def _leaf_array(parts: Sequence[StateLeaf]) -> ctypes.Array[CLeaf]:
    found = [
        CLeaf(
            (CDigit * len(each.digits))(*(CDigit(digit.skip, digit.weight, digit.base) for digit in each.digits)),
            *(each.operand, each.salt, len(each.digits), each.at, each.width, each.node, each.field, each.reading),
        )
        for each in parts
    ]
    return (CLeaf * len(found))(*found)
