"""The description of a generated model for the search in C: its nodes, kinds of messages, actions and goals."""

from collections.abc import Iterable, Iterator, Sequence
from ctypes import Array, Structure, c_uint64
from functools import cached_property

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.compiler.lower.encoding import VALUATION_FIELD
from quorate.native.compiler.state_packing import Field
from quorate.native.library import Stop
from quorate.reduction.native import library, renamings
from quorate.reduction.native.library import MAX_NODES, NO_KIND, NO_SUMMARY, FindingFlags, Task
from quorate.reduction.native.program import CompiledSummary, ReducedProgram, node_types, sent_variables
from quorate.reduction.native.task import Split
from quorate.search.problem import Problem
from quorate.support.frozen import frozen

SMALL_PRODUCT = 32
"""So many elements are evaluated in less time than their summaries would take."""


@frozen
class Description:
    problem: Problem
    split: Split
    program: ReducedProgram

    @property
    def spec(self) -> ir.Spec:
        return self.problem.interpreter.spec

    @cached_property
    def nodes(self) -> tuple[tuple[ty.Type, int], ...]:
        """The type and the element of each node."""
        sizes = self.program.shapes.domains.size
        return tuple((type_, element) for type_ in node_types(self.spec, self.split) for element in range(sizes(type_)))

    @cached_property
    def _counters(self) -> tuple[int, ...]:
        """The bits of each counter of a limit."""
        names = {variable.name for variable in self.spec.variables if variable.kind == "limit"}
        return tuple(field.mask for field in self.program.regions.variables.fields if field.name in names)

    def task(self, *, careful: bool) -> Task:
        """The task, without the model and the options of the search. Raises Unsupported."""
        if len(self.nodes) > MAX_NODES:
            raise UnsupportedError(f"there are more than {MAX_NODES} nodes")
        regions, group = self.program.regions, renamings.renaming_group(self.program.sorts)
        parts = [*map(self._part_row, range(len(self.program.parts)))]
        return Task(
            state_words=regions.words,
            variable_words=regions.variables.state_words,
            acting_word=regions.acting_word,
            handled_word=regions.handled_word,
            node_count=len(self.nodes),
            kind_count=len(regions.sent),
            action_count=len(self.spec.actions),
            goal_count=len(self.problem.goals),
            part_count=len(parts),
            renaming_count=len(group),
            renaming_bytes=renamings.RENAMING_BYTES,
            counters=_words(self._counters, regions.variables.state_words),
            counter_count=len(self._counters),
            masks=_words(self._masks(), regions.variables.state_words),
            elements=_words([*(element for _, element in self.nodes), 0], 1),
            kinds=_array(library.KindRow, [*map(self._kind_row, sent_variables(self.spec), regions.sent)]),
            actions=_array(library.ActionRow, [*map(self._action_row, range(len(self.spec.actions)))]),
            parts=_array(library.PartRow, parts),
            renamings=b"".join(map(renamings.pack_renaming, group)),
            sources=b"".join(map(self._sources, group)),
            stop_on=bytes(Stop.for_subject(self.problem, subject) for subject in self.problem.subjects),
            findings=bytes(map(self.finding_flags, self.problem.subjects)),
            careful=careful,
            small_product=SMALL_PRODUCT,
        )

    def _node_bits(self, types: Iterable[ty.Type]) -> int:
        wanted = {*types}
        return sum(1 << number for number, (type_, _) in enumerate(self.nodes) if type_ in wanted)

    def _key_type(self, name: str) -> ty.Type:
        type_ = next(variable.type for variable in self.spec.variables if variable.name == name)
        assert isinstance(type_, ty.Map)
        return type_.key

    def _masks(self) -> Iterator[int]:
        """The bits of each node and of the centre. All have the valuation, on which the constants depend."""
        fields = self.program.regions.variables.fields
        valuation = sum(field.mask for field in fields if field.name == VALUATION_FIELD)
        local = [(self._key_type(field.name), field) for field in fields if field.name in self.split.local]
        for type_, element in self.nodes:
            yield valuation + sum(_entry(field, element).mask for key, field in local if key == type_)
        yield sum(field.mask for field in fields if field.name not in self.split.local)

    def _kind_row(self, variable: ir.VariableDecl, field: Field) -> library.KindRow:
        shape, lifetime = field.shape, self.split.lifetime(variable.message)
        assert isinstance(shape, sh.Collection)
        head = 0 if shape.capacity is None else sh.length_bits(shape)
        row = library.KindRow(field.at // 64, sh.words(shape), sh.bits(shape.item), head)
        row.capacity = shape.capacity or sh.bits(shape)
        row.watchers = 0 if lifetime.role is None else self._node_bits([lifetime.role])
        row.closes = lifetime.in_centre is not None
        return row

    def _action_row(self, number: int) -> library.ActionRow:
        action, owner = self.spec.actions[number], self.split.owners[number]
        nodes = 1 << len(self.nodes) if owner is None else self._node_bits([action.parameters[owner].type])
        kinds = [variable.message for variable in sent_variables(self.spec)]
        kind = kinds.index(action.message) if action.is_handler else NO_KIND
        return library.ActionRow(nodes, kind, self.program.shared[number], number in self.split.delayable)

    def _part_row(self, number: int) -> library.PartRow:
        regions, part = self.program.regions, self.program.parts[number]
        nodes = self._node_bits(map(self._key_type, part.reads & self.split.local))
        mask = sum(field.mask for field in regions.state.fields if field.name in {*part.reads, VALUATION_FIELD})
        summary = self.program.summaries.get(number, CompiledSummary(NO_SUMMARY, ()))
        choosable = self._node_bits(summary.chosen)
        return library.PartRow(
            goal=part.goal,
            is_step=self.problem.goals[part.goal].kind == "step",
            nodes=nodes,
            arity=min(nodes.bit_count(), MAX_NODES if part.arity is None else part.arity),
            centre=not nodes or not part.reads <= self.split.local,
            summary=summary.number,
            choosable=choosable,
            chosen=min(choosable.bit_count(), len(summary.chosen)),
            mask=_words([mask], regions.words),
        )

    def _sources(self, renaming: renamings.Renaming) -> bytes:
        """For each node and the centre, the one that gets its name."""
        rows = {ty.Sort(name): row for name, row in renaming.items()}
        sources = (
            number - element + rows[type_].index(element) if isinstance(type_, ty.Sort) and type_ in rows else number
            for number, (type_, element) in enumerate(self.nodes)
        )
        return bytes((*sources, len(self.nodes)))

    def finding_flags(self, subject: int) -> FindingFlags:
        """How the search treats a subject."""
        goal = self.problem.goals[subject] if subject >= 0 else None
        with_run, at_once = goal is None or goal.kind != "probe", goal is None or goal.is_violation
        flags = FindingFlags(FindingFlags.WITH_RUN * with_run | FindingFlags.AT_ONCE * at_once)
        # Also if the goal ends the search: the state that shows it may be the last, and then the search is complete.
        goes_on = goal is not None and goal.is_partial(Analysis(self.spec))
        return flags | FindingFlags.PARTIAL if goes_on else flags


def _entry(field: Field, key: int) -> Field:
    """The place of one value of a map."""
    assert isinstance(field.shape, sh.Mapping)
    return Field(field.name, field.shape.value, field.at + key * sh.bits(field.shape.value))


def _words(numbers: Iterable[int], each: int) -> Array[c_uint64]:
    """The numbers as an array, with `each` words for each of them."""
    packed = b"".join(number.to_bytes(8 * each, "little") for number in numbers)
    return (c_uint64 * (len(packed) // 8)).from_buffer_copy(packed)


def _array[S: Structure](type_: type[S], items: Sequence[S]) -> Array[S]:
    return (type_ * len(items))(*items)
