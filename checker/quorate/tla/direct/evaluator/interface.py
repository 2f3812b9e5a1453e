"""Python interface of evaluator.h, with ctypes."""

import ctypes
import threading
from array import array
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from ctypes import c_uint64
from enum import Enum, IntFlag
from functools import cached_property, partial
from itertools import chain, pairwise
from typing import NamedTuple

from quorate.native.build import BREADTH_FIRST, WALKER
from quorate.native.kernels import compile_errors_as_unavailable, include_line, private_library
from quorate.native.library import Library, Search, run_in_thread
from quorate.source import Span
from quorate.support.budget import Budget, Cause, Stopped, stop_for
from quorate.support.waiting import REPORT_SECONDS, on_wait
from quorate.tla.direct.encoding.codec import Codec
from quorate.tla.direct.encoding.image import (
    FALSE,
    FIRST_STORED,
    SOURCE,
    ZERO,
    Atoms,
    Evaluator,
    Image,
    KnownOrder,
    unit_macros,
)
from quorate.tla.direct.encoding.program import Program
from quorate.tla.direct.evaluator.acceleration import Accelerator, estimate_share_left
from quorate.tla.direct.evaluator.permutations import Permutation
from quorate.tla.direct.evaluator.widening import HeapPlan, heap_plan
from quorate.tla.direct.model.graph import Code, Node
from quorate.tla.direct.model.lowering import Lowering
from quorate.tla.effects.printing import Printer, describe_unprinted, format_line, on_print
from quorate.tla.errors import Difference, TooLarge
from quorate.tla.values.forms import Atom, Order, Value

type Row = tuple[Value, ...]
"""A state as the values of the variables, in their order."""
type Words = tuple[int, ...]
"""The words of some values in the heap. Equal values have the same word."""
type WordStep = tuple[int, int, Words]
"""The number of a step's label, the word for the tuple of its arguments, and the state after it."""


class Kernel(Enum):
    """The kernels with which the evaluator is compiled: a file, and its macros."""

    PLAIN = BREADTH_FIRST, ()
    VIEW = BREADTH_FIRST, ("VIEW_AT=2",)
    FAIR = BREADTH_FIRST, ("FAIRNESS",)
    WALKS = WALKER, ("WALKS",)


MIN_GROWTH_TO_COLLECT = 64 << 20
"""The bytes by which a heap grows before a search frees values, unless memory is short. With 0, it does so always."""

_PRINTER = ctypes.CFUNCTYPE(ctypes.c_bool, *[ctypes.c_uint32] * 3)  # as in effects.h
_NO_MEMORY, _NO_ROOM = 4, 6  # as in types.h
_MAX_INTEGER = (1 << 63) - 1


class NodeFlag(IntFlag):
    """What the evaluator has noticed at a node, as in types.h."""

    TIE = 1
    INCOMPARABLE = 2
    ORDER = 4
    TAKEN = 8
    AMBIGUOUS = 16
    MISSED_KEY = 32
    WATCHED = 64


class FlaggedPlaces:
    """The places with each kind of flag, in all programs so far."""

    def __init__(self) -> None:
        self.places: dict[NodeFlag, dict[Span | None, None]] = {each: {} for each in NodeFlag}

    def add_from(self, runtime: Runtime) -> None:
        for n, flags in runtime.node_flags():
            for flag in flags:
                self.places[flag][n.span] = None


class _Stored(ctypes.Structure):
    """As in effects.h."""

    _fields_ = (("least", ctypes.c_int64), ("greatest", ctypes.c_int64), ("first", ctypes.c_uint32))


class NoValue(Exception):
    """An evaluation has failed. The reference evaluator can say why."""


class Successor(NamedTuple):
    """A step: the number of its label, its arguments, and the values of the variables after it."""

    label: int
    arguments: tuple[Value, ...]
    values: tuple[Value, ...]


@contextmanager
def open_runtime(
    kernel: Kernel, lowering: Lowering, order: Order, budget: Budget, flagged: FlaggedPlaces
) -> Iterator[Runtime]:
    """Yield the evaluator with a kernel, for one module. Raises Unavailable and Stopped.

    Each program adds its flags to `flagged` when it is replaced.
    """
    file, defines = kernel.value
    unit = (heap_plan.get() or HeapPlan()).unit
    with (
        compile_errors_as_unavailable(),
        private_library(include_line(SOURCE), (*defines, *unit_macros(unit)), "-O2", file, budget) as library,
    ):
        try:
            yield Runtime(library, kernel, lowering, order, budget, flagged)
        finally:
            library.module_close()


class Runtime:
    """The values of one module, and the program that was loaded last. Its methods raise NoValue and Stopped."""

    def __init__(
        self,
        library: ctypes.CDLL,
        kernel: Kernel,
        lowering: Lowering,
        order: Order,
        budget: Budget,
        remarks: FlaggedPlaces,
    ) -> None:
        self._c, self._lowering, self._budget = library, lowering, budget
        self.has_view = kernel is Kernel.VIEW
        self._flagged = remarks
        self.atoms: list[Atom] = [*lowering.model_values, *order.words]
        self._codec = Codec(library, self.atoms, order, self._require_word)
        self._state_words = 64 if kernel is Kernel.WALKS else 4  # as in sizes.h
        self._stops: list[Cause] | None = None  # during `run_queries`
        self._has_answered = False  # a query has ended since `run_queries` has last looked
        self._tables: object = None  # the library reads them
        strings = array("I", [n for each in self.atoms if isinstance(each, str) for n in (len(each), *map(ord, each))])
        types = (value.type_letter.encode()[0] if value.type_letter else 0 for value in lowering.model_values)
        atoms = Atoms(bytes([0, *types]), strings.tobytes())
        self.evaluator = Evaluator(library, atoms, _known_order(order))
        self.accelerator = Accelerator(self.evaluator)
        self._printer = None if (printer := on_print.get()) is None else self._wrap_printer(printer, order)
        self._open()

    def _open(self) -> None:
        self._codec.clear_cache()
        self._program: Program | None = None
        self.permutations = array("I")
        self.evaluator.open(self._budget.memory_left)
        self._c.module_set_printer(self._printer)

    def _wrap_printer(self, printer: Printer, order: Order) -> object:
        """Return the function for C. Any worker can call it, and values can be freed between two calls."""
        codec = Codec(self._c, self.atoms, order, self._require_word)
        lock = threading.Lock()

        def print_words(number: int, *words: int) -> bool:
            with lock:
                codec.clear_cache()
                try:
                    values = [codec.value_of(word) for word in words if word]
                except TooLarge as error:
                    values = [describe_unprinted(error.message)]
                return printer(self.nodes[number].span, format_line(values, order))

        return _PRINTER(print_words)

    def reset(self) -> None:
        """Forgets the program and all values. No search may be running."""
        self._flagged.add_from(self)
        self._c.module_close()  # its memory is left for the new heap
        self._open()

    @property
    def c_library(self) -> ctypes.CDLL:
        return self._c

    @cached_property
    def library(self) -> Library:
        return Library(self._c, "sized_kernel")

    # --- programs -----------------------------------------------------------------------------------

    def load(self, root: Node, variables: Sequence[Node] = ()) -> None:
        self._flagged.add_from(self)
        program = Program(self._lowering, root, variables, self._codec.word_of)
        self._program = None
        self.evaluator.load(program.image)
        self._program = program
        self._stored = (_Stored * len(program.nodes))()
        for number in (number for number, n in enumerate(program.nodes) if n.code is Code.SET_REGISTER):
            self._stored[number] = _Stored(least=_MAX_INTEGER, greatest=-_MAX_INTEGER - 1)
        self._c.module_record_registers(self._stored)

    @property
    def nodes(self) -> Sequence[Node]:
        """The nodes of the loaded program, by their numbers."""
        return self._program.nodes if self._program else ()

    def portable_image(self) -> Image:
        """Return the loaded program in a form that another heap can load."""
        program = self._program
        assert program is not None
        words = ((at, word) for at in program.literals if (word := program.code[at]) >= FIRST_STORED)
        stored = [(at, self._c.module_header(word)[0] & 7, self._codec.items(word)) for at, word in words]
        return program.image._replace(stored=stored)

    def load_model(self, roots: Node, variables: Sequence[Node], findings: int) -> None:
        """Loads a list with the members of `roots` in states.h."""
        self.load(roots, variables)
        self._c.module_set_roots(findings)

    def set_permutations(self, atoms: Sequence[Atom], group: Sequence[Permutation], *, is_found: bool = False) -> None:
        """Sets the rows of a `Group` for the loaded model. Unless it `is_found`, it makes the views canonical."""
        words = [*map(self._codec.word_of, atoms)]
        row = array("I", range(1 + max(len(self._lowering.model_values), *words, 0)))
        self.permutations = array("I")
        for images in group:
            for word, image in zip(words, images, strict=True):
                row[word] = self._codec.word_of(image)
            self.permutations += row
        self.evaluator.set_permutations(self.permutations, len(row), is_found=is_found)

    def select_symmetries(
        self, atoms: Sequence[Atom], candidates: Sequence[Permutation], words: Sequence[int]
    ) -> list[Permutation]:
        """Return the candidates that keep the value of each word. They replace the permutations of the model."""
        self.set_permutations(atoms, candidates, is_found=True)
        keeping = self._require_word(self._c.module_keeping_permutations(array("I", words).tobytes(), len(words)))
        return [candidates[number] for number in self._codec.items(keeping)]

    def canonical_names(self, state: Row, atoms: Sequence[Atom]) -> tuple[Value, ...]:
        """Return the names that some atoms have in the canonical image of a state."""
        words = array("I", self.words_of((*state, *atoms)))
        return self.items_of(self.run_query(lambda: self._c.module_canonical_names(words.tobytes(), len(words))))

    def parts_of(self, n: Node) -> Sequence[Node]:
        """Return the parts that a node has in the loaded program."""
        assert self._program is not None
        return self._program.parts[n]

    def word_of_constant(self, n: Node, *, evaluates: bool) -> int:
        """Return the word of a constant of the program. It is 0 before the first use, unless this `evaluates` it."""
        assert self._program is not None
        query = self._c.module_evaluate if evaluates else self._c.module_known_constant
        return int(query(self._program.numbers[n]))

    def stored_values(self, update: Node) -> Sequence[Value]:
        """Return the least and the greatest number that a `TLCSet` has stored, or else its constant, or nothing."""
        assert self._program is not None
        if update not in self._program.numbers or not (stored := self._stored[self._program.numbers[update]]).first:
            return ()
        return (
            (stored.least, stored.greatest) if stored.least <= stored.greatest else [self._codec.value_of(stored.first)]
        )

    def set_feature_parts(
        self, nodes: Sequence[Value], parts: Iterable[tuple[Sequence[int], Sequence[Value | None]]]
    ) -> None:
        """Tell the evaluator which parts of a state get a feature hash.

        Each part has the numbers and the values of a `Part` in outlines.h.
        """
        rows = [[*numbers, *(0 if x is None else self._codec.word_of(x) for x in values)] for numbers, values in parts]
        self._tables = words = array("I", map(self._codec.word_of, nodes)).tobytes(), array("I", chain(*rows)).tobytes()
        self._c.module_set_outlines(words[0], len(nodes), words[1], len(rows))

    def set_stopped(self, is_stopped: bool) -> None:
        """Set the flag that makes each long evaluation fail."""
        self.evaluator.set_stopped(is_stopped)

    def node_flags(self) -> Iterator[tuple[Node, NodeFlag]]:
        return ((self.nodes[number], NodeFlag(flags)) for number, flags in self.evaluator.node_flags() if self._program)

    def add_flags(self, number: int, flags: NodeFlag) -> None:
        self._c.module_add_remarks(number, flags.value)

    @property
    def met_too_large_set(self) -> bool:
        """Whether the search has needed a set that it cannot list."""
        return bool(self._c.module_is_too_large())

    @property
    def bytes_used(self) -> int:
        return int(self._c.module_bytes())

    @contextmanager
    def attached_to(
        self, search: Search, max_depth: int | None = None, max_states: int | None = None
    ) -> Iterator[None]:
        """Tie the evaluator to a search during a `with` block.

        The limits of the search then also end an evaluation, values are collected, and generated code may take over.
        """
        most_waiting = 0

        def share_left() -> float:
            nonlocal most_waiting
            counts = search.counts()
            most_waiting = max(most_waiting, waiting := counts.states - counts.expanded)
            levels_left = None if max_depth is None else max_depth - counts.depth
            share = estimate_share_left(counts.expanded, waiting, most_waiting, levels_left)
            return share if max_states is None else min(share, max_states / max(counts.states, 1) - 1)

        self._c.module_follow(search.handle)
        self._c.module_keep_last_units(True)
        try:
            with self._garbage_collection(search), self.accelerator.compile_in_background(share_left):
                yield
        finally:
            self._c.module_follow(None)
            self._c.module_keep_last_units(False)
            if (plan := heap_plan.get()) and self._c.module_is_heap_outgrown():
                plan.note_outgrown_heap(self._budget)

    @contextmanager
    def _garbage_collection(self, search: Search | None) -> Iterator[None]:
        """Allow the collector to free values during a `with` block; see collector.h.

        A new word stays valid only if a constant or the search holds it.
        """
        handle = None if search is None else search.handle
        self._c.module_begin_collecting(handle, c_uint64(MIN_GROWTH_TO_COLLECT))
        try:
            yield
        finally:
            self._c.module_end_collecting(handle)
            self._codec.clear_cache()

    def obey_exit(self) -> None:
        """Let `TLCSet("exit", TRUE)` end the searches of the loaded model, as a limit on their depth does."""
        self._c.module_obey_exit()

    @property
    def has_exited(self) -> bool:
        """Whether a search has obeyed an exit, even if no states were left."""
        return bool(self._c.module_has_exited())

    def move_finding_to_last_state(self, search: Search, finding: int) -> None:
        """Let an unused finding of a search without orbits be in its last state, which is a deepest one."""
        counts = search.counts()
        self._c.module_place_finding(
            search.handle, finding, counts.depth, _aligned_copy(search.state(counts.states - 1))
        )

    def run_to(self, search: Search, finding: int, capacity: int) -> list[bytes]:
        """Return the packed states of the run to a finding. Its steps are taken again, and their values are freed."""
        with self._garbage_collection(search):
            return search.run_to(finding, capacity)

    # --- evaluation ---------------------------------------------------------------------------------

    def evaluate_constant(self, n: Node) -> Value:
        """Return the value of a node that needs no state. This replaces the loaded program."""
        self.load(n)
        return self._codec.value_of(self.run_query(lambda: self._c.module_evaluate(0)))

    def unpack(self, packed: bytes) -> tuple[Value, ...]:
        return (*map(self._codec.value_of, self.variable_words(packed)),)

    def variable_words(self, packed: bytes) -> list[int]:
        """Return a number for the value of each variable. Equal values have the same one."""
        return self._codec.items(self._require_word(self._c.module_variables(_aligned_copy(packed))))

    def unpack_flat(self, flat: bytes) -> tuple[Value, ...]:
        return (*map(self._codec.value_of, self._codec.items(self.run_query(lambda: self._c.module_read_flat(flat)))),)

    def write_flat(self, packed: bytes, flat: ctypes.Array[ctypes.c_char]) -> int | None:
        """Writes a state into the first half of a buffer, and its view into the second. Call it in `run_query`.

        Returns the bytes that a half needs, or None if it has fewer.
        """
        size = self._c.module_write_flat(_aligned_copy(packed), flat, len(flat) // 2)
        return None if not size and self._c.module_failure() == _NO_ROOM else self._require_word(size)

    @property
    def has_failed(self) -> bool:
        """Whether an undefined step has ended the last list of `successors`."""
        return bool(self._c.module_failure())

    def successors(self, values: Iterable[Value]) -> list[Successor]:
        """Return the steps from a state in their order, up to one that is undefined.

        Those that a constraint cuts are included.
        """
        return [
            Successor(label, self.items_of(arguments), (*map(self._codec.value_of, after),))
            for label, arguments, after in self.word_steps(self.words_of(values))
        ]

    def word_steps(self, state: Iterable[int], *, are_interpreted: bool = True) -> list[WordStep]:
        """Return the `successors` as words. Generated code gives no arguments."""
        words = array("I", state).tobytes()
        return self._read_steps(self.run_query(lambda: self._c.module_steps(words, are_interpreted)))

    def action_steps(self, state: Words, action: int) -> list[WordStep]:
        """Return the `word_steps` of one of the `actions` of the model."""
        words = array("I", state).tobytes()
        return self._read_steps(self.run_query(lambda: self._c.module_action_steps(words, action)))

    def _read_steps(self, link: int) -> list[WordStep]:
        items_of, steps = self._codec.items, list[WordStep]()
        while items := items_of(link):
            steps.append((items[0] - ZERO, items[1], tuple(items[3:])))
            link = items[2]
        return steps[::-1]

    def words_of(self, values: Iterable[Value]) -> Words:
        return (*map(self._codec.word_of, values),)

    def value_of(self, word: int) -> Value:
        return self._codec.value_of(word)

    def items_of(self, word: int) -> tuple[Value, ...]:
        """Return the items of a tuple."""
        return (*map(self._codec.value_of, self._codec.items(word)),)

    def steps_along(self, run: Sequence[Row]) -> list[Successor]:
        """Return a step between each two states of a run, and free the values that this needs. Raises Difference."""

        def find_steps() -> Iterator[Successor]:
            for before, after in pairwise(run):
                if (step := next((each for each in self.successors(before) if each.values == after), None)) is None:
                    raise Difference("a step of the search cannot be taken again")
                yield step
                if self._c.module_collect_if_due():
                    self._codec.clear_cache()

        with self._garbage_collection(None):
            return self.run_queries(lambda: [*find_steps()])

    def compare_generated_steps(self, words: Iterable[int]) -> None:
        """Raises Difference unless generated code takes the evaluator's steps from a state, in the same order."""
        state = [*words]

        def steps(*, are_interpreted: bool) -> tuple[list[tuple[int, Words]], bool]:
            taken = self.word_steps(state, are_interpreted=are_interpreted)
            return [(label, after) for label, _, after in taken], self.has_failed

        if self.evaluator.has_generated_code and steps(are_interpreted=False) != steps(are_interpreted=True):
            raise Difference("generated code has other steps than the evaluator")

    def meets_goal(self, finding: int, states: Iterable[Iterable[Value]]) -> bool | None:
        """Whether the goal with a finding is true in one state, or for a step between two. None if it is undefined."""
        return self.meets_goal_in_words(finding, self.words_of(chain(*states)))

    def meets_goal_in_words(self, finding: int, words: Words) -> bool | None:
        packed = array("I", words).tobytes()
        try:
            return self.run_query(lambda: self._c.module_test_goal(finding, packed, len(words))) > FALSE
        except NoValue:
            return None

    def first_goal(self, words: Words, is_wanted: bytes) -> int:
        """Return the finding of the first wanted goal that a state or a step meets, or 0.

        It also ends at a goal that is undefined, and then `has_failed`.
        """
        packed = array("I", words).tobytes()
        return self.run_query(lambda: self._c.module_first_goal(packed, len(words), is_wanted)) - ZERO

    def limit_work(self, work: int) -> None:
        """Make each evaluation fail soon after so many units of a few nanoseconds. With 0, there is no limit."""
        self._c.module_limit_work(c_uint64(work))

    @property
    def work_of_queries(self) -> int:
        """The units of work that the queries of this thread have taken."""
        self._c.module_work_of_queries.restype = c_uint64
        return int(self._c.module_work_of_queries())

    @property
    def codec(self) -> Codec:
        return self._codec

    def pack(self, values: Iterable[Value]) -> bytes:
        """Return the state with these values of the variables, and with its view or its feature hashes."""
        state = (c_uint64 * self._state_words)()
        self._require_word(self._c.module_pack(array("I", map(self._codec.word_of, values)).tobytes(), state))
        return bytes(state)

    def run_query(self, query: Callable[[], int]) -> int:
        """Run a call of C in a thread with a large stack, so that it can be stopped, and return its word.

        The call returns 0 if it fails.
        """
        if self._stops is None:
            return self._require_word(self.run_queries(query))
        word, self._has_answered = query(), True
        if self._stops:
            raise stop_for(self._stops[0])
        return self._require_word(word)

    def run_queries[T](self, work: Callable[[], T], report: Callable[[], None] | None = None) -> T:
        """Return the result of some work, whose queries share one thread. Only a query can stop it.

        The calling thread regularly calls `report`, or else reports that it waits. Only a long query ends at the time
        limit, so the runs of a search that has reached it can still be shown.
        """
        stops, wait = list[Cause](), report or partial(on_wait.get(), "evaluating the module")

        def watch() -> None:
            if not self._has_answered:
                self._budget.check_time()
            self._has_answered = False
            wait()

        def stop(why: Cause) -> None:
            stops.append(why)
            self.set_stopped(True)

        self._stops, self._has_answered = stops, False
        try:
            return run_in_thread(work, watch, REPORT_SECONDS, stop)
        finally:
            self._stops = None
            self.set_stopped(False)
            if stops:  # in place of the result, or of the failure that the stop has caused
                raise stop_for(stops[0]) from None

    def _require_word(self, word: int) -> int:
        """Return the word of a query. Raises Stopped or NoValue if it is 0."""
        if not word:
            raise Stopped("memory") if self._c.module_failure() == _NO_MEMORY else NoValue
        return word


def _known_order(order: Order) -> KnownOrder:
    if order.other_ranks is None:
        return KnownOrder(None, order.has_lazy_unions, order.has_k_subsets)
    ranks = array("I", [rank for word in order.words for rank in order.other_ranks.get(word, (0, 0, 0))])
    return KnownOrder(ranks.tobytes(), order.has_lazy_unions, order.has_k_subsets)


def _aligned_copy(packed: bytes) -> ctypes.Array[c_uint64]:
    return (c_uint64 * 4).from_buffer_copy(packed)
