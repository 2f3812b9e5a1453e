"""The source of candidate clauses for one spec."""

import itertools
import random
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cache, cached_property

from quorate.infer.clauses.arithmetic.columns import Columns
from quorate.infer.clauses.arithmetic.quantities import Quantities
from quorate.infer.clauses.arithmetic.relations import Relations
from quorate.infer.clauses.arithmetic.streams import stored_queue_facts, stream_facts
from quorate.infer.clauses.blocks import MAX_ELEMENTS, LoadedCircuit, StateBlock, pack_states
from quorate.infer.clauses.causes.candidates import CauseClauses
from quorate.infer.clauses.conjectures import Conjecture, Exclusion, Exclusions
from quorate.infer.clauses.derivation.candidates import derived_clauses
from quorate.infer.clauses.derivation.facts import Fact
from quorate.infer.clauses.derivation.terms import Terms
from quorate.infer.clauses.gates import GateList
from quorate.infer.clauses.grammar.vocabulary import ClauseGrammar
from quorate.infer.clauses.instances import small_instances, stores_integers
from quorate.infer.clauses.sampling import InstanceSample, interpreted_sample
from quorate.infer.clauses.search import CubeQuery, CubeSearch, EmptyCube
from quorate.infer.clauses.strength import significant_violations, strongest_clauses
from quorate.infer.clauses.tables import NoTableFormError, Tables
from quorate.infer.clauses.threads import ClauseWidener, field_clauses
from quorate.infer.clauses.variants import Variation
from quorate.infer.clauses.wiring import CircuitTranslator
from quorate.infer.text.formulas import clause_text
from quorate.interpret.evaluate import Evaluator
from quorate.interpret.evaluation_errors import CutOff, EvaluationError
from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import Interpreter, State, state_readers
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_types import can_be_lemma
from quorate.language.traverse import subterms, walk_with_callees
from quorate.search.capabilities import Unavailable
from quorate.source import SpecError
from quorate.support import plurals

FIRST_STATES = 49_152
"""The size of the first sample. More states refute more false clauses before the solver gets them, but slow each test.
"""
MUTATED_STATES = 2_048
"""For one instance, the states by which clauses are compared. With fewer, more implications are guessed wrongly."""

SCREEN_BLOCKS = 48
"""The blocks in which thousands of formulas are tested. The few that are then used get the whole sample."""

FEW_STATES = 8
"""The states for each valuation below which a sample has almost only initial states."""

MAX_DOUBLINGS = 2
"""How often more effort doubles the sample. This limits its memory."""

WORK_PER_SEARCH = 40_000_000
"""The work at the least effort. A unit takes about 10 ns. More finds longer clauses for each counterexample."""
WORK_GROWTH = 4
"""The factor of the work for each level of effort."""

UNRELATED_COST = 2
"""The extra cost of an atom if the failed obligation does not read its variables."""

GUIDING_STATES = 3
"""The other states that guide a search. More favour general clauses, but each literal is evaluated in each of them."""

PLAIN_LITERAL_COST = 9
"""The greatest cost of a literal in the search for long clauses. Without this limit, they are out of reach."""

WORK_DIVISOR = 4
"""A search that has a clause ends after its work divided by this. Later clauses cost more, and are seldom better."""
COST_SPREAD = 12
"""If the bound is this far above the cost of the best clause, the work is divided by `WORK_DIVISOR` once more."""

CUBES_PER_CLAUSE = 6
"""For each wanted clause, a round compares so many more cubes. It can have thousands, most of them equivalent."""

LARGE_SPEC_NODES = 400
"""A spec with more expressions in its steps gets fewer instances, because each takes seconds to compile."""
LARGE_SPEC_INSTANCES = 2
"""The number of instances of such a spec. With processes, it also gets the one with a single thread of each."""

type _Key = str
"""The `key` of the clause that negates a cube."""


class ObservedState:
    """A state of any instance, prepared for searches."""

    def __init__(self, instance: Instance, state: State, copies: Callable[[int], StateBlock]) -> None:
        self.instance, self.state, self.copies, self.block = instance, state, copies, copies(1)
        self.truths: dict[Conjecture, bool] = {}

    @cached_property
    def evaluator(self) -> Evaluator:
        return Evaluator(self.instance.valuations[self.state[-1]].domains, state_readers(self.instance))


class ClauseSource:
    """Samples the states of a spec whose network is that of proofs. All results depend only on the calls and the seed.

    `progress` is called often, with the name of the phase, and may raise. Raises Unavailable if no instance can be
    compiled.
    """

    def __init__(self, spec: ir.Spec, seed: int = 0, progress: Callable[[str], None] | None = None) -> None:
        self.spec, self._rng, self._progress = spec, random.Random(seed), progress or (lambda _: None)
        self._circuit = LoadedCircuit(GateList(Tables(spec)))
        self._samples = list(self._instances())
        self._progress("listing atoms")
        self._vocabulary = ClauseGrammar(self._circuit.gates)
        self._search = CubeSearch(self._circuit, self._vocabulary)
        self._variation = Variation(self._circuit.gates, self._rng)
        stated = [c for p in spec.properties if p.kind in ("invariant", "lemma") for c in p.clauses]
        self._stated = [Conjecture(f"stated {i}", clause, 0) for i, clause in enumerate(stated)]
        self._causes = CauseClauses(self._circuit.gates, self._search, self._passes_screening)
        self._widening, self._widened = ClauseWidener(spec, self._passes_screening), cache(self._widen)
        self._doublings = 0
        self._cubes: dict[_Key, EmptyCube] = {}
        self._conjecture, self._violations = cache(self._build_conjecture), cache(self._violations_of)
        self._length = cache(lambda key: sum(1 for _ in subterms(self._conjecture(key).formula)))
        self._of_cube = cache(lambda key: self._search.violations(self._cubes[key], self._mutated))
        self._confirmed: dict[Conjecture, bool] = {}
        self._gates: dict[Conjecture, int | None] = {}
        self._sample(FIRST_STATES // len(self._samples))
        self._screen = self._search.blocks[:SCREEN_BLOCKS]
        self._mutated = [block for each in self._samples[:2] for block in each.mutated_blocks(MUTATED_STATES)]

    @property
    def state_count(self) -> int:
        """The number of sampled states."""
        return sum(block.count for block in self._search.blocks)

    @property
    def work_seconds(self) -> float:
        return self._search.work_seconds

    @property
    def stated_properties_hold(self) -> bool:
        """Whether the invariants and lemmas of the spec seem to be true in the sample."""
        return all(map(self._is_true_in_sample, self._stated))

    @property
    def is_shallow(self) -> bool:
        """Whether the random values of the constants have enabled hardly any step."""
        return bool(self.spec.constants) and all(
            s.count < FEW_STATES * len(s.instance.valuations) for s in self._samples
        )

    @property
    def notes(self) -> tuple[str, ...]:
        """The states in which the clauses were tested, and the limits of their grammar."""
        states = plurals.count(self.state_count, "state")
        instances = plurals.count(len(self._samples), "small instance")
        found = [f"candidates were tested in {states} of {instances}"]
        if left_out := (*self._circuit.tables.left_out, *self._vocabulary.left_out):
            found.append(f"candidates cannot mention {', '.join(f'`{name}`' for name in left_out)}")
        ranges = [each for each in self._circuit.tables.domains if isinstance(each, ty.Range)]
        bounds = (each.instance.valuations[0].domains.bounds(range_) for each in self._samples for range_ in ranges)
        if any(max(abs(low), abs(high), high - low) >= MAX_ELEMENTS for low, high in bounds):
            found.append(f"candidates that compute with numbers from {MAX_ELEMENTS} on are not tested reliably")
        if not self._vocabulary.is_complete:
            found.append(f"candidates are made of the {len(self._vocabulary.families):,} simplest kinds of atoms")
        return tuple(found)

    # --- states

    def prepare_state(self, instance: Instance, state: State) -> ObservedState:
        packing, packed = pack_states(self._circuit.tables, instance, state)
        return ObservedState(instance, state, lambda count: StateBlock(self._circuit, packing, count * packed))

    def mark_reachable(self, observed: ObservedState) -> None:
        """Treat a state as reachable."""
        self._search.prefer_block(observed.block)
        self._confirmed.clear()

    def sample_instance(self, instance: Instance) -> None:
        """Sample the valuation of a counterexample too.

        Random constants often enable few steps, but these enable one.
        """
        if self.spec.constants and (states := interpreted_sample(instance, self._rng)):
            block = StateBlock(self._circuit, *pack_states(self._circuit.tables, instance, *states))
            self._search.add_blocks([block])
            for clause, is_true in self._confirmed.items():
                if is_true and (gate := self._gate(clause)) is not None and any(block.violations(gate)):
                    self._confirmed[clause] = False
                    self._search.prefer_block(block)

    def _instances(self) -> Iterator[InstanceSample]:
        size = sum(isinstance(part, ir.Node) for part in walk_with_callees(self.spec, self.spec.actions))
        reason, made = "no small instance satisfies the assumptions", 0
        for instance in small_instances(self._circuit, self._rng):
            self._progress("compiling a small instance")
            try:
                yield InstanceSample(self._circuit, instance, self._rng)
            except (Unavailable, SpecError) as error:
                reason = str(error)
            else:
                made += 1
            if made == LARGE_SPEC_INSTANCES + bool(self.spec.processes) and size > LARGE_SPEC_NODES:
                break
        if not made:
            raise Unavailable(reason)

    def _sample(self, count: int) -> None:
        found = []
        for sample in self._samples:
            self._progress("sampling states")
            found.append(sample.sample_more(count))
        self._search.add_blocks(
            [block for each in itertools.zip_longest(*found) for block in each if block is not None]
        )
        self._confirmed.clear()

    # --- tests of one clause

    def holds(self, conjecture: Conjecture, observed: ObservedState) -> bool:
        """Whether the clause is defined and true in the state."""
        if conjecture not in observed.truths:
            try:
                truth = observed.evaluator.compile(conjecture.formula)(observed.state, {})
            except EvaluationError, CutOff:
                truth = False
            observed.truths[conjecture] = truth
        return observed.truths[conjecture]

    def survives_sample(self, conjecture: Conjecture) -> bool:
        """Whether no sampled state is known to violate the clause. It can be any closed formula."""
        if conjecture not in self._confirmed:
            is_allowed = can_be_lemma(self.spec, conjecture.formula)
            self._confirmed[conjecture] = is_allowed and self._is_true_in_sample(conjecture)
        return self._confirmed[conjecture]

    def _is_true_in_sample(self, conjecture: Conjecture) -> bool:
        if conjecture.key in self._cubes:
            return self._search.is_empty_in_sample(self._cubes[conjecture.key])
        gate = self._gate(conjecture)
        return gate is None or not any(any(block.violations(gate)) for block in self._search.blocks)

    def _passes_screening(self, formula: ir.Expr) -> bool:
        """Whether a closed formula is always defined, is true in a part of the sample, and can be written."""
        self._progress("testing derived clauses")
        try:
            gate = CircuitTranslator(self._circuit.gates, {}, frozenset()).wire(formula)
        except NoTableFormError:
            return False
        blocks = self._screen
        for number, block in enumerate(blocks):
            if any(block.violations(gate)):
                blocks.insert(0, blocks.pop(number))  # similar formulas fail in the same states
                return False
        return self._vocabulary.can_write(formula)

    def _gate(self, conjecture: Conjecture) -> int | None:
        if conjecture not in self._gates:
            self._gates[conjecture] = None
            with suppress(NoTableFormError):
                self._gates[conjecture] = CircuitTranslator(self._circuit.gates, {}).wire(conjecture.formula)
        return self._gates[conjecture]

    def excludes(self, conjecture: Conjecture, observed: ObservedState) -> bool:
        """Like `not holds`, but faster, and not reliable for large numbers."""
        gate = self._gate(conjecture)
        return not self.holds(conjecture, observed) if gate is None else any(observed.block.violations(gate))

    def _violations_of(self, conjecture: Conjecture) -> int:
        """A bit for each mutated state in which the clause is false."""
        if conjecture.key in self._cubes:
            return self._of_cube(conjecture.key)
        gate = self._gate(conjecture)
        bits = b"" if gate is None else b"".join(block.violations(gate) for block in self._mutated)
        return int.from_bytes(bits, "little")

    # --- derived clauses

    @cached_property
    def derived_candidates(self) -> list[Conjecture]:
        """The clauses from the steps and those about integers, the cheapest first. Most of them survive."""
        terms = Terms(self.spec)
        derived = derived_clauses(terms, self._passes_screening, self._fitted_facts(terms), self._holds_initially)
        return [*(each for each in field_clauses(terms.make) if self._passes_screening(each.formula)), *derived]

    def widened(self, clause: Conjecture) -> Conjecture:
        """The clause with its claim at more positions of threads, as far as the sample allows."""
        wider = self._widened(clause) if self.spec.processes else None
        return wider if wider is not None and self.survives_sample(wider) else clause

    def _widen(self, clause: Conjecture) -> Conjecture | None:
        if (formula := self._widening.widen(clause.formula)) is None:
            return None
        return replace(clause, key=f"widened {clause_text(self.spec, formula)}", formula=formula)

    def _holds_initially(self, formula: ir.Expr) -> bool:
        return all(self.holds(Conjecture("", formula, 0), self.prepare_state(*start)) for start in self._starts)

    @cached_property
    def _starts(self) -> list[tuple[Instance, State]]:
        instance = self._samples[0].instance
        return [(instance, state) for state in Interpreter(instance).sample_initial(1, random.Random(0))]

    def _fitted_facts(self, terms: Terms) -> Iterator[Fact]:
        if stores_integers(self.spec) and self._search.blocks:
            quantities = Quantities(terms, self._vocabulary.operators)
            columns = Columns(terms, self._vocabulary, self._search.blocks)
            yield from Relations(terms, quantities, columns, self._tick).facts()
            yield from stored_queue_facts(terms, quantities)
            yield from stream_facts(terms, quantities)

    def derived_exclusions(
        self, observed: ObservedState, without: Collection[Conjecture], late: bool = False
    ) -> Iterator[Conjecture]:
        """The derived clauses that are false in a state and true in the sample. The `late` ones wait for a search."""
        offered = (c for c in self.derived_candidates if c.is_derived is not late)
        return (c for c in offered if c not in without and self.excludes(c, observed) and self.survives_sample(c))

    # --- searches

    def cause_exclusions(
        self, observed: ObservedState, goal: ir.Expr, action: ir.ActionDecl, without: Collection[Conjecture]
    ) -> Iterator[Conjecture]:
        """The clauses from the cause for which an action breaks a goal in this state, the best first."""
        costs: dict[Conjecture, int] = {}
        equivalent = significant_violations(map(self._violations, without))
        for formula, cost in self._causes.find_formulas(observed.evaluator, observed.state, goal, action):
            if self._passes_screening(formula):
                clause = Conjecture(f"cause {clause_text(self.spec, formula)}", formula, cost / 10)
                is_new = clause not in without and self._violations(clause) not in equivalent
                if is_new and can_be_lemma(self.spec, formula) and not self.holds(clause, observed):
                    costs.setdefault(clause, cost)
        return filter(self.survives_sample, strongest_clauses(costs, self._violations, lambda clause: len(clause.key)))

    def search_exclusions(
        self,
        observed: ObservedState,
        others: Sequence[ObservedState] = (),
        max_clauses: int = 12,
        effort: int = 0,
        about: Sequence[ir.Expr | ir.ActionDecl] = (),
        without: Collection[Conjecture] = (),
    ) -> Exclusions:
        """The best clauses that are false in a state and true in the sample, except those in `without`.

        A clause is better if it is cheap, if it is false in `others` too, of which the last count most, and if its
        atoms read the variables that the formulas and steps in `about` read.
        Each level of `effort` is four times the work, and the first ones double the sample.
        """
        while self._doublings < min(effort, MAX_DOUBLINGS):
            self._doublings += 1
            self._sample(max(sample.count for sample in self._samples))
        read = {part.name for part in walk_with_callees(self.spec, tuple(about)) if isinstance(part, ir.Read)}
        extra_costs = bytes(
            UNRELATED_COST * (bool(about) and not each.reads <= read) for each in self._vocabulary.families
        )
        variants, latest = self._variants(observed, about, without), [each.block for each in others[-GUIDING_STATES:]]
        work = WORK_PER_SEARCH * WORK_GROWTH**effort
        costs, exhausted = self._search_best(CubeQuery(variants, work, extra_costs, latest), max_clauses, without)
        if not exhausted and (not costs or len(others) >= 2):
            plain = CubeQuery(variants, work, extra_costs, latest, PLAIN_LITERAL_COST)
            costs = (
                self._search_best(plain, max_clauses, {*without, *map(self._conjecture, costs)}, work_divisor=1)[0]
                | costs
            )
        if not costs and not exhausted and (latest or variants.count > 1):
            costs, exhausted = self._search_best(
                CubeQuery(observed.block, work // 2, extra_costs), max_clauses, without
            )
        clauses = map(self._conjecture, self._strongest(costs, max_clauses))
        best = [each for each in clauses if each not in without and not self.holds(each, observed)]
        found = (Exclusion(c, frozenset(i for i, o in enumerate(others) if self.excludes(c, o))) for c in best)
        return Exclusions(tuple(found), exhausted and len(best) < max_clauses)

    def _variants(
        self, observed: ObservedState, about: Sequence[ir.Expr | ir.ActionDecl], known: Collection[Conjecture]
    ) -> StateBlock:
        goal = next((each for each in about if not isinstance(each, ir.ActionDecl)), None)
        action = next((each for each in about if isinstance(each, ir.ActionDecl)), None)
        facts = map(self._gate, (*self._stated, *sorted(known, key=lambda clause: clause.key)))
        return self._variation.variants(observed.copies, goal, action, (gate for gate in facts if gate is not None))

    def _search_best(
        self, query: CubeQuery, most: int, without: Collection[Conjecture], work_divisor: int = WORK_DIVISOR
    ) -> tuple[dict[_Key, int], bool]:
        """Clauses with their costs, and whether there are no others. Only the best cubes are turned into formulas."""
        costs: dict[_Key, int] = {}
        cubes: list[EmptyCube] = []
        known = {clause.key for clause in without}
        equivalent, is_last = significant_violations(map(self._violations, without)), False
        for each in self._search.rounds(query, self._tick):
            max_cubes = None if each.is_last else len(cubes) + CUBES_PER_CLAUSE * most
            cubes = sorted(each.cubes, key=lambda cube: cube.cost)[:max_cubes]
            made = ((self._key(cube), cube.cost) for cube in cubes)
            costs |= {key: cost for key, cost in made if key not in known and self._of_cube(key) not in equivalent}
            costs, is_last = self._strongest(costs, most), each.is_last
            divisor = work_divisor * (WORK_DIVISOR if costs and each.bound >= min(costs.values()) + COST_SPREAD else 1)
            if is_last or len(costs) >= most or (costs and divisor * each.work >= query.work):
                break
        return costs, is_last

    def _strongest(self, costs: dict[_Key, int], most: int) -> dict[_Key, int]:
        """The best of the clauses that are true in the whole sample, except those that others imply."""
        while True:
            best = dict(itertools.islice(strongest_clauses(costs, self._of_cube, self._length).items(), most))
            self._tick()
            if not (false := [key for key in best if not self.survives_sample(self._conjecture(key))]):
                return best
            costs = {key: cost for key, cost in costs.items() if key not in false}

    def _tick(self) -> None:
        self._progress("searching for clauses")

    def _key(self, cube: EmptyCube) -> _Key:
        facts = self._vocabulary.canonical_cube(cube.template.types, cube.facts)
        key = " ".join(f"{'+' if f.is_true else '-'}{f.family}:{''.join(map(str, f.variables))}" for f in facts)
        self._cubes.setdefault(key, cube)
        return key

    def _build_conjecture(self, key: _Key) -> Conjecture:
        vocabulary, cube = self._vocabulary, self._cubes[key]
        facts = vocabulary.canonical_cube(cube.template.types, cube.facts)
        cost = cube.template.cost + sum(vocabulary.families[f.family].pattern.costs[f.is_true] for f in facts)
        return Conjecture(key, vocabulary.formula(cube.template.types, facts), cost / 10)
