"""The search for the cheapest cubes that a state satisfies and no sampled state does, in all templates by turns."""

import ctypes
import weakref
from collections.abc import Callable, Iterator, Sequence

from quorate.infer.clauses.blocks import LoadedCircuit, StateBlock
from quorate.infer.clauses.core import (
    LANES,
    MAX_COST,
    CCube,
    CFamily,
    CProgress,
    CQuery,
    CResult,
    CSamples,
    CTemplate,
    core_library,
)
from quorate.infer.clauses.gates import MAX_HOLES
from quorate.infer.clauses.grammar.vocabulary import ClauseGrammar, CubeLiteral, VariableList
from quorate.support.frozen import frozen

BOUND_STEP = 4
"""The growth of the bound on the cost in each round. A small step repeats more work, and a large one overshoots."""

UNSTABLE_COST = 3
"""The extra cost of a literal for each variant in which it is false. Such a literal is seldom part of the cause."""
MISSED_STATE_COST = 4
"""The extra cost of a cube for each other state that does not satisfy it. This favours general clauses.
"""

MIN_USE_COST = 2
"""The least cost of one more variable in an atom."""

FIRST_BLOCKS = 16
"""The search reads these blocks, and those that have refuted one of its results. Most false clauses fail in them."""

MAX_RESULTS = 256  # of one template in one round

SUBSET_WORK = 20_000_000
"""The work of a search among given literals."""
SUBSET_PREPARATION = 15_000_000
"""An estimate of the work to make these literals, and formulas of the results."""
SUBSET_BOUNDS = range(12, 55, 6)
"""Its bounds on the cost. The cause for a longer clause is longer still."""
SUBSET_ROUNDS = 3
"""Such a search ends after so many rounds with results."""
SECONDS_PER_WORK = 1e-8


@frozen
class CubeQuery:
    """The input of one search for cubes."""

    state: StateBlock
    """The state to exclude, and then its variants."""
    work: int
    """The limit on the work of all rounds."""
    extra_costs: bytes
    """For each family, what it costs more in this search."""
    others: Sequence[StateBlock] = ()
    """States that a cube should exclude too."""
    max_literal_cost: int = MAX_COST


@frozen
class EmptyCube:
    """A cube that no searched state satisfies."""

    template: VariableList
    facts: tuple[CubeLiteral, ...]
    cost: int
    """With the variables, and with the extra costs of its query."""
    literals: CCube
    """The `facts` as the runtime numbers them."""


@frozen
class CostRound:
    """The result of one round."""

    bound: int
    """The greatest cost that a cube may have."""
    work: int
    """The work of all rounds so far."""
    cubes: list[EmptyCube]
    is_last: bool
    """Whether no greater bound gives other cubes."""


class CubeSearch:
    """Keeps the sampled states, and the rows of those that have refuted cubes."""

    def __init__(self, circuit: LoadedCircuit, vocabulary: ClauseGrammar) -> None:
        self._circuit, self._vocabulary, gates = circuit, vocabulary, circuit.gates
        domain = {type_: vocabulary.domain(type_) for each in vocabulary.templates for type_ in each.types}
        families = (CFamily * len(vocabulary.families))()
        for i, each in enumerate(vocabulary.families):
            literals = gates.and_gate(each.guard, gates.not_gate(each.gate)), gates.and_gate(each.guard, each.gate)
            holes = tuple(domain[type_] for type_ in each.pattern.phrase.holes)
            costs, twins, compared = each.pattern.costs, each.pattern.twins, each.pattern.compared
            families[i] = CFamily(each.guard, each.gate, literals, costs, twins, compared, len(holes), holes)
        self._templates = {t: CTemplate(len(t.types), tuple(domain[e] for e in t.types)) for t in vocabulary.templates}
        self._samples = CSamples(ctypes.pointer(circuit.struct), families, None, len(families))
        self.blocks: list[StateBlock] = []
        weakref.finalize(self, _close, core_library(), self._samples, list(self._templates.values()))
        if not core_library().open_samples(self._samples):
            raise MemoryError

    @property
    def work_seconds(self) -> float:
        """The work of all searches so far, as an estimate of their time."""
        return float(self._samples.work * SECONDS_PER_WORK)

    def add_blocks(self, blocks: Sequence[StateBlock]) -> None:
        self.blocks += blocks
        self._set_searched_blocks(max(self._samples.block_count, min(len(self.blocks), FIRST_BLOCKS)))

    def prefer_block(self, block: StateBlock) -> None:
        """Make a block one of those that the search reads."""
        if block in self.blocks[: self._samples.block_count]:
            return
        if block in self.blocks:
            self.blocks.remove(block)
        self.blocks.insert(self._samples.block_count, block)
        self._set_searched_blocks(self._samples.block_count + 1)

    def _set_searched_blocks(self, searched: int) -> None:
        self._samples.blocks = _addresses(self.blocks)
        self._samples.block_count = searched

    def is_empty_in_sample(self, cube: EmptyCube) -> bool:
        """Whether the cube is empty in all blocks. If not, the search will not find it again."""
        samples, end = self._samples, len(self.blocks)
        samples.circuit = ctypes.pointer(self._circuit.struct)
        found: int = core_library().refuting_block(samples, self._templates[cube.template], cube.literals, 0, end)
        if samples.block_count <= found < end:
            self.prefer_block(self.blocks[found])
        return found == end

    def violations(self, cube: EmptyCube, blocks: Sequence[StateBlock]) -> int:
        """A bit for each state of these blocks that satisfies the cube."""
        self._samples.circuit = ctypes.pointer(self._circuit.struct)
        bits, addresses = ctypes.create_string_buffer(len(blocks) * LANES // 8), _addresses(blocks)
        core_library().satisfying(
            self._samples, self._templates[cube.template], cube.literals, addresses, len(blocks), bits
        )
        return int.from_bytes(bits.raw, "little")

    def find_empty_subsets(
        self, literals: Sequence[CFamily], holes: Sequence[Sequence[int]], domains: Sequence[int]
    ) -> list[tuple[int, ...]]:
        """The cheapest subsets of a cube that are empty in all blocks, as positions of its literals.

        `holes` has the variables of each literal, and `domains` the domain of each variable.
        """
        if not literals:
            return []
        own, template = self._samples, CTemplate(len(domains), tuple(domains))
        families, addresses = (CFamily * len(literals))(*literals), _addresses(self.blocks)
        samples = CSamples(ctypes.pointer(self._circuit.struct), families, addresses, len(literals), len(self.blocks))
        samples.numbered = own.numbered  # the blocks keep their numbers
        results, variables = (CResult * MAX_RESULTS)(), b"".join(bytes(row).ljust(MAX_HOLES, b"\0") for row in holes)
        query = CQuery(results=results, most_work=SUBSET_WORK, result_capacity=MAX_RESULTS)
        subsets, rounds = dict[tuple[int, ...], None](), 0
        try:
            if not core_library().open_samples(samples):
                raise MemoryError
            for bound in SUBSET_BOUNDS:
                query.result_count = 0
                core_library().search_subsets(samples, template, query, variables, bound)
                subsets |= {tuple(sorted(r.family[: r.cube.count])): None for r in results[: query.result_count]}
                if (rounds := rounds + bool(subsets)) == SUBSET_ROUNDS or samples.work >= SUBSET_WORK:
                    break
        finally:
            own.numbered, own.work = samples.numbered, own.work + samples.work + SUBSET_PREPARATION
            _close(core_library(), samples, [template])
        return list(subsets)

    def rounds(self, asked: CubeQuery, tick: Callable[[], None]) -> Iterator[CostRound]:
        """The cubes for growing bounds, until the work is spent. A round includes the cubes of earlier ones."""
        others, results = tuple(each.address for each in asked.others), (CResult * MAX_RESULTS)()
        facts = (ctypes.c_void_p * self._samples.family_count)()
        query = CQuery(
            asked.state.address,
            others,
            asked.extra_costs,
            facts,
            results,
            0,
            len(others),
            MISSED_STATE_COST,
            UNSTABLE_COST,
        )
        query.max_literal_cost, query.result_capacity = asked.max_literal_cost, MAX_RESULTS
        samples, left, known = self._samples, asked.work, [CProgress(cut=True) for _ in self._templates]
        try:
            for bound in range(2 * BOUND_STEP, MAX_COST, BOUND_STEP):
                samples.circuit, query.most_work = ctypes.pointer(self._circuit.struct), samples.work + left
                cubes = list(self._round(query, known, bound, tick))
                left = query.most_work - samples.work
                is_last = left > 0 and not any(progress.cut for progress in known)
                yield CostRound(bound, asked.work - left, cubes, is_last)
                if is_last or left <= 0:
                    return
        finally:
            core_library().close_query(samples, query)
            for progress in known:
                core_library().close_progress(progress)

    def _round(
        self, query: CQuery, known: Sequence[CProgress], bound: int, tick: Callable[[], None]
    ) -> Iterator[EmptyCube]:
        for template, progress in zip(self._templates, known, strict=True):
            if template.cost >= bound or self._samples.work >= query.most_work:
                return
            if progress.cut and bound >= template.cost + MIN_USE_COST * (len(template.types) + 1):
                query.result_count = 0
                core_library().search(self._samples, self._templates[template], query, progress, bound - template.cost)
                if self._samples.failed:
                    raise MemoryError
                progress.cut |= query.result_count == MAX_RESULTS
                yield from (self._cube(template, result) for result in query.results[: query.result_count])
                tick()

    def _cube(self, template: VariableList, result: CResult) -> EmptyCube:
        facts = []
        for i, family in enumerate(result.family[: result.cube.count]):
            holes = len(self._vocabulary.families[family].pattern.phrase.holes)
            facts.append(CubeLiteral(family, tuple(result.variable[i][:holes]), result.cube.literal[i] % 2 == 1))
        return EmptyCube(template, tuple(facts), template.cost + result.cost, CCube.from_buffer_copy(result.cube))


def _addresses(blocks: Sequence[StateBlock]) -> ctypes.Array[ctypes.c_void_p]:
    return (ctypes.c_void_p * len(blocks))(*(block.address for block in blocks))


def _close(library: ctypes.CDLL, samples: CSamples, templates: Sequence[CTemplate]) -> None:
    """It gets the library, or it would compile that again after an interrupt."""
    library.close_samples(samples)
    for template in templates:
        library.close_template(template)
