"""The model in C for a search over nodes and inboxes. It is made of the same functions as that of the plain search."""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace

from quorate.bounds import Bound
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.ir import build
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.affected_properties import AffectedGoals
from quorate.native.compiler.errors import UnsupportedError
from quorate.native.compiler.interchangeable_sorts import PermutedSort, permuted_sorts
from quorate.native.compiler.lower.encoding import Encoding, encoding_of
from quorate.native.compiler.lower.functions.actions import action_function
from quorate.native.compiler.lower.functions.initial_states import initial_function
from quorate.native.compiler.lower.functions.properties import goal_function
from quorate.native.compiler.lower.functions.symmetry import permute_function
from quorate.native.compiler.lower.values import ACTION, STATE_AFTER, STATE_BEFORE, THE_WORKER
from quorate.native.compiler.print_c import program_text
from quorate.native.compiler.program import MAX_BOUNDS, optimise_function
from quorate.native.compiler.state_packing import Field, Layout, lay_out
from quorate.reduction.native.actions import (
    CentreCutter,
    acting_node,
    field_equalities,
    handled_message,
    restrict_to_inputs,
)
from quorate.reduction.native.parts import GoalPart, parts_of
from quorate.reduction.native.summaries import chosen_nodes, open_nodes, summary_of
from quorate.reduction.native.summary_functions import summary_functions
from quorate.reduction.native.task import ObservedPattern, Split
from quorate.search.problem import Goal, Problem
from quorate.support.frozen import frozen

OBSERVED_CAPACITY = 16
"""The centre has all observed messages, and so their lists are this many times as long as others."""


@frozen
class Regions:
    """A packed state, as interface.h describes it. Each set in `sent` begins a word, and so do most `inputs`."""

    variables: Layout
    sent: tuple[Field, ...]
    inputs: tuple[Field, ...]
    acting_word: int

    @property
    def handled_word(self) -> int:
        return self.acting_word + 1

    @property
    def words(self) -> int:
        return self.handled_word + max((sh.words(field.shape) for field in self.inputs), default=1)

    @property
    def state(self) -> Layout:
        """The fields of a state of the spec."""
        return Layout((*self.variables.fields, *self.sent))


@frozen
class CompiledSummary:
    """The number of the first function of a summary, and the types of its chosen names."""

    number: int
    chosen: tuple[ty.Type, ...]


@frozen
class ReducedProgram:
    """C text with the layout of its states. `shared`: for each action, whether it may use the centre.

    `summaries`: those of some `parts`, by their positions.
    """

    text: str
    regions: Regions
    shapes: sh.Shapes
    bounds: tuple[Bound, ...]
    sorts: tuple[PermutedSort, ...]
    shared: tuple[bool, ...]
    parts: tuple[GoalPart, ...]
    summaries: Mapping[int, CompiledSummary]


def sent_variables(spec: ir.Spec) -> tuple[ir.VariableDecl, ...]:
    """The sets of sent messages. Their positions are the numbers of the kinds."""
    return tuple(variable for variable in spec.variables if variable.kind == "sent")


def node_types(spec: ir.Spec, split: Split) -> tuple[ty.Type, ...]:
    """The types whose elements are nodes, in the order in which nodes are numbered."""
    keys = (v.type.key for v in spec.variables if v.name in split.local and isinstance(v.type, ty.Map))
    owners = (a.parameters[i].type for a, i in zip(spec.actions, split.owners, strict=True) if i is not None)
    return tuple(dict.fromkeys((*keys, *owners)))


def generate(
    problem: Problem, split: Split, capacity: int, *, symmetric: bool, careful: bool = False
) -> ReducedProgram:
    """The program for a problem. Its lists have this `capacity`. `careful`: each goal is one part.

    Raises Unsupported and SpecError.
    """
    plain = encoding_of(problem.interpreter.instance, capacity)
    spec, regions = plain.analysis.spec, _lay_out_regions(plain, split)
    alone = CentreCutter(plain.analysis, split.local)
    encoding = replace(
        plain,
        layout=Layout((*regions.state.fields, *regions.inputs)),
        analysis=Analysis(replace(spec, procedures=(*spec.procedures, *alone.cut_procedures()))),
    )
    whole = [restrict_to_inputs(action, owner) for action, owner in zip(spec.actions, split.owners, strict=True)]
    first = {i: alone.cut_action(action) for i, action in enumerate(whole) if split.owners[i] is not None}
    shared = tuple(first.get(i) != action for i, action in enumerate(whole))
    numbered = first | {len(whole) + i: action for i, action in enumerate(whole) if shared[i]}
    touch = AffectedGoals(encoding.analysis, ())
    steps = {number: action_function(encoding, number, action, touch) for number, action in numbered.items()}
    tests = (test for variable in sent_variables(spec) for test in _message_test_goals(spec, variable, split))
    goals = {number: goal_function(encoding, number, goal) for number, goal in enumerate((*problem.goals, *tests))}
    parts, summaries = tuple(parts_of(plain.analysis, split.local, problem, whole=careful)), {}
    for i, part in enumerate(parts):
        if part.arity is None and part.reads & split.local:
            goal, number = problem.goals[part.goal], len(goals)
            summary = summary_of(plain.analysis, split.local, part.clause, hit_if=not goal.is_violation, whole=careful)
            with suppress(UnsupportedError):  # it may build a value that the goal does not
                goals |= summary_functions(encoding, number, goal, summary)
                summaries[i] = CompiledSummary(number, tuple(name.type for name in summary.chosen))
    sorts = permuted_sorts(plain, problem.goals) if symmetric else ()
    functions = [
        initial_function(encoding, problem.interpreter),
        *steps.values(),
        *goals.values(),
        _dispatch("take", (STATE_BEFORE,), steps),
        _dispatch("look", (STATE_BEFORE, STATE_AFTER), goals),
        permute_function(replace(encoding, layout=regions.state), sorts),
    ]
    macros = {"STATE_BYTES": 8 * regions.words, "ACTIONS": 1}
    text, bounds = program_text(
        [f"{spec.name}: generated, do not edit."], macros, [*map(optimise_function, functions)], ()
    )
    if len(bounds) > MAX_BOUNDS:
        raise UnsupportedError(f"there are more than {MAX_BOUNDS} bounds")
    return ReducedProgram(text, regions, plain.shapes, bounds, sorts, shared, parts, summaries)


def _lay_out_regions(plain: Encoding, split: Split) -> Regions:
    spec, shapes = plain.analysis.spec, plain.shapes
    sets = {variable.name: str(variable.message) for variable in sent_variables(spec)}
    variables = lay_out((field.name, field.shape) for field in plain.layout.fields if field.name not in sets)
    observed = {each.message for each in split.observed}
    sent, word = [], variables.state_words
    for name, message in sets.items():
        capacity = shapes.capacity * (OBSERVED_CAPACITY if message in observed else 1)
        sent.append(Field(name, shapes.set_of(shapes.shape_of(ty.Message(message)), capacity), 64 * word))
        word += sh.words(sent[-1].shape)
    inputs = [(acting_node(nodes, spec.span), word) for nodes in node_types(spec, split)]
    inputs += [(handled_message(message, spec.span), word + 1) for message in sets.values()]
    fields = tuple(Field(read.name, shapes.shape_of(read.type), 64 * at) for read, at in inputs)
    at = 64 * word
    for nodes in node_types(spec, split):
        bits = sh.Collection(shapes.shape_of(nodes), None)
        fields += (Field(open_nodes(nodes, spec.span).name, bits, at),)
        fields += (Field(chosen_nodes(nodes, spec.span).name, bits, at + 64),)
        at += shapes.domains.size(nodes)
    return Regions(variables, tuple(sent), fields, word)


def _message_test_goals(spec: ir.Spec, variable: ir.VariableDecl, split: Split) -> Iterator[Goal]:
    """Goals about the handled message: whether it is for the acting node, observed and exact, and its lifetime."""
    decl = next(message for message in spec.messages if message.name == variable.message)
    message, span = handled_message(decl.name, decl.span), decl.span

    def matches(patterns: Iterable[ObservedPattern]) -> ir.Expr:
        each = (
            build.all_of([build.boolean(True, span), *field_equalities(spec, decl.name, p.fields)]) for p in patterns
        )
        return build.any_of([build.boolean(False, span), *each])

    roles = {action.parameters[0].type for action in spec.actions if action.is_handler and action.message == decl.name}
    addressed = build.boolean(True, span)
    if decl.receiver is not None and roles == {decl.receiver}:
        addressed = build.compare(build.receiver(decl, message), "==", acting_node(decl.receiver, span))
    patterns = [each for each in split.observed if each.message == decl.name]
    lifetime = split.lifetime(decl.name)
    lives = (test or build.boolean(True, span) for test in (lifetime.at_node, lifetime.in_centre))
    for condition in (addressed, matches(patterns), matches(each for each in patterns if each.exact), *lives):
        yield Goal(decl.name, "probe", (condition,), span)


def _dispatch(name: str, states: tuple[c.Name, ...], functions: dict[int, c.Function]) -> c.Function:
    """A function that calls one of these, by its number."""
    calls = (
        c.IfStatement(
            c.operation("==", ACTION, number), (c.CallStatement(c.operation(function.name, *function.parameters)),)
        )
        for number, function in functions.items()
    )
    return c.Function(name, "void", (THE_WORKER, ACTION, *states), tuple(calls))
