"""Fair runs in compiled code: a search of all states, then the algorithm of the reference on the stored states.

The search ignores the other properties of the instance. All formulas become goals of the program, one for each choice
of the names that a clause binds. Symmetry reduction does not rename the chosen elements.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, replace
from functools import cache, partial

from quorate.explore.engine import GOALS, Unavailable, require
from quorate.explore.liveness.bound_names import values_of
from quorate.explore.liveness.questions import FoundRun, Question
from quorate.explore.problem import Goal, Options, Problem
from quorate.explore.progress import Progress
from quorate.interpret.closures import Env
from quorate.interpret.domains import Domains, Value
from quorate.interpret.interpreter import Interpreter
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.endless import node_orders, stepped_orders
from quorate.language.ir.build import compare, quantified, use
from quorate.native.build import FAIR_RUNS, Work, build
from quorate.native.compiler.interchangeable_sorts import permuted_sorts
from quorate.native.compiler.lower.encoding import encoding_of
from quorate.native.compiler.lower.functions.actions import FIRST_GOAL
from quorate.native.compiler.program import Program, generate
from quorate.native.compiler.shapes import Unsupported, bits
from quorate.native.engine import EVERY, QUICK, THOROUGH, SearchWatch, settings, state_of
from quorate.native.fair_comparison import compare_graph
from quorate.native.kernels import FIRST_ROOM, TooManyItems, compiling, rooms
from quorate.native.library import (
    FairStatus,
    Library,
    NativeFairGraph,
    NativeQuestion,
    OutOfMemory,
    Search,
    SearchEnd,
)
from quorate.source import Span
from quorate.support.budget import Limit, Stopped, Stopwatch, stop_for
from quorate.support.frozen import frozen

MOST_GOALS = 62
"""A state has a word with a bit for each finding."""

ALLOWED = Allowlist(
    "the compiled graph of fair runs",
    groups.CORE
    | groups.SENT
    | groups.IN_TRANSIT
    | groups.ROUNDS
    | groups.FAULTS
    | groups.DISKS
    | groups.LIVENESS
    | GOALS,
)

LARGE = 200_000
"""From this number of states on, optimised code is compiled."""

_LIMITS: dict[SearchEnd, Limit] = {SearchEnd.TIME: "time", SearchEnd.MEMORY: "memory"}


@frozen
class _Choice:
    """A clause for one choice of its names, with the bits of its goals. `premise` also includes the domains of the
    names, and `assumed` the assumptions of the property."""

    names: Env
    premise: int
    goal: int


class _Goals:
    """The goals of the program: each formula for each choice of the names."""

    def __init__(self, interpreter: Interpreter) -> None:
        self.interpreter = interpreter
        self.goals: list[Goal] = []
        encoding = encoding_of(interpreter.instance, FIRST_ROOM)
        # The elements of these sorts are interchangeable, so one choice stands for all that differ only by a renaming.
        self.alike = {sort.name for sort in permuted_sorts(encoding) if sort.rows is None}
        liveness = interpreter.spec.liveness
        self.assumed = {p.name: sum(self.add(formula) for formula in p.assumed) for p in liveness}
        self.choices = {id(clause): [*self.of_clause(clause)] for p in liveness for clause in p.clauses}

    def add(self, formula: ir.Expr) -> int:
        """The bit of a new goal."""
        if len(self.goals) == MOST_GOALS:
            raise Unsupported("the liveness properties have too many formulas and choices of names")
        self.goals.append(Goal(f"formula{len(self.goals)}", "reachable", (formula,), formula.span))
        return 1 << (FIRST_GOAL + len(self.goals) - 1)

    def of_clause(self, clause: ir.LeadsTo) -> Iterator[_Choice]:
        domains = self.interpreter.instance.worlds[0].domains
        types, computed = {b.uid: _simple(domains, b.type) for b in clause.binders}, values_of(self.interpreter, clause)
        pools = (
            dict.fromkeys([*domains.values(types[b.uid], b.span), *computed.get(b.uid, ())]) for b in clause.binders
        )
        for values in itertools.product(*pools):
            if self.is_first(clause.binders, values):
                names = {b.uid: value for b, value in zip(clause.binders, values, strict=True)}
                literals = [_literal(domains, b.type, names[b.uid], b.span) for b in clause.binders]
                true = ir.Const(type=ty.Bool(), span=clause.span, value=True)
                premise = self.add(_for(clause.binders, literals, clause.premise or true))
                yield _Choice(names, premise, self.add(_for(clause.binders, literals, clause.goal)))

    def is_first(self, binders: Sequence[ir.Binder], values: Sequence[int]) -> bool:
        """Whether interchangeable elements occur in order: each new one is the least that did not occur before."""
        seen: dict[str, int] = {}
        for binder, value in zip(binders, values, strict=True):
            if isinstance(binder.type, ty.Sort) and binder.type.name in self.alike:
                new = seen.get(binder.type.name, 0)
                if value > new:
                    return False
                seen[binder.type.name] = max(new, value + 1)
        return True


def _simple(domains: Domains, type_: ty.Type) -> ty.Type:
    """The type itself, if its values can be written as constants. Symmetry would rename elements inside of a value."""
    plain = ty.Order | ty.Enum | ty.Bool | ty.Range | ty.Record | ty.Option
    if isinstance(type_, ty.Sort) or all(isinstance(part, plain) for part in ty.types_in(type_, domains.spec)):
        return type_
    raise Unsupported(f"a clause binds a name of type `{ty.show(type_)}`")


def _literal(domains: Domains, type_: ty.Type, value: Value, span: Span) -> ir.Expr:
    match type_:
        case ty.Option() if value is None:
            return ir.NoneValue(type=type_, span=span)
        case ty.Option(item):
            return ir.Lift(_literal(domains, item, value, span), type=type_, span=span)
        case ty.Record():
            fields = zip(domains.fields(type_), value, strict=True)
            return ir.Construct(
                tuple(_literal(domains, of, each, span) for (_, of), each in fields), type=type_, span=span
            )
        case ty.Sort() | ty.Order() | ty.Enum() | ty.Bool() | ty.Range():
            return ir.Const(value, type=type_, span=span)
        case _:
            raise Unsupported(f"a clause binds a name with a part of type `{ty.show(type_)}`")


def _for(binders: Sequence[ir.Binder], values: Sequence[ir.Expr], formula: ir.Expr) -> ir.Expr:
    """The formula for one choice of the names, and false if the choice is outside of their domains."""
    if not binders:
        return formula
    equal = [compare(use(b), "==", value) for b, value in zip(binders, values, strict=True)]
    return quantified("exists", binders, ir.And((*equal, formula), type=ty.Bool(), span=formula.span))


@dataclass
class NativeRuns:
    """The fair runs of an instance, in compiled code. `compare` tests the graph, once, before it excludes a run."""

    goals: _Goals
    program: Program
    search: Search
    graph: NativeFairGraph
    compare: Callable[[], None]
    notes: tuple[str, ...] = ()

    def find(self, question: Question) -> FoundRun | None:
        spec, property_, clause = self.goals.interpreter.spec, question.property_, question.clause
        excluded = [action.qualified in property_.excluded for action in spec.actions]
        for choice in self._choices(clause):
            initial = clause is not None and clause.premise is None
            assumed = self.goals.assumed[property_.name]
            wanted = NativeQuestion(choice.premise, choice.goal, assumed, initial, question.within_bounds, excluded)
            if clause is not None and clause.form == "eventually always":
                wanted = replace(wanted, avoid=0, missed=choice.goal)
            found = self.graph.find(wanted)
            _check(self.search, self.graph)
            if found is not None:
                states, loop_from = found
                return FoundRun(tuple(state_of(self.program, each) for each in states), loop_from, choice.names)
        self.compare()
        return None

    def begins(self, clause: ir.LeadsTo) -> bool:
        return any(self.graph.occurs(choice.premise) for choice in self.goals.choices[id(clause)])

    def limited(self) -> bool:
        return self.graph.limited()

    def meets_bound(self, clause: ir.LeadsTo | None) -> bool:
        initial = clause is not None and clause.premise is None
        regions = (NativeQuestion(each.premise, each.goal, 0, initial, False, ()) for each in self._choices(clause))
        found = any(map(self.graph.meets_bound, regions))
        _check(self.search, self.graph)
        return found

    def close(self) -> None:
        self.graph.close()
        self.search.close()

    def _choices(self, clause: ir.LeadsTo | None) -> Sequence[_Choice]:
        return [_Choice({}, 0, 0)] if clause is None else self.goals.choices[id(clause)]


def native_runs(
    interpreter: Interpreter,
    options: Options,
    progress: Callable[[Progress], None] | None = None,
    states: int = 0,
) -> NativeRuns:
    """Explore all states. `states` is their number as far as it is known, which decides how well the code is optimised.

    Raises Unavailable if the reference has to do it, and Stopped.
    """
    if options.hash_compact:
        raise Unavailable("with `--hash-compact`, no states are stored")
    clock = Stopwatch()
    for room in rooms():
        with compiling():
            goals = _Goals(interpreter)
            problem = Problem(interpreter, tuple(goals.goals), exact=True)
            require(ALLOWED, problem)
            program = generate(problem, room, options.symmetry is not False, fairness=True)
            library = Library(build(Work(program.text, (), THOROUGH if states > LARGE else QUICK, FAIR_RUNS)))
        found = _explored(goals, problem, program, library, options, clock, progress)
        if found is not None:
            return found
    raise TooManyItems


def _explored(
    goals: _Goals,
    problem: Problem,
    program: Program,
    library: Library,
    options: Options,
    clock: Stopwatch,
    progress: Callable[[Progress], None] | None,
) -> NativeRuns | None:
    """Search with `program` and return the fair runs, or None if a collection exceeds the compiled capacity."""
    watch = SearchWatch(progress, clock, None)
    try:
        search = library.search(settings(problem, replace(options, depth=None)))
    except OutOfMemory:
        raise Stopped("memory") from None
    with ExitStack() as unless_returned:
        unless_returned.callback(search.close)
        outcome = search.run(lambda: watch.look(search), EVERY)
        if search.stopped:
            raise stop_for(search.stopped)
        if outcome is SearchEnd.CAPACITY:
            return None
        if outcome is not SearchEnd.COMPLETE:
            raise Stopped(_LIMITS[outcome])
        graph = search.fair_graph(_observed(goals.interpreter, program), _strong(goals.interpreter))
        unless_returned.callback(graph.close)
        _check(search, graph)
        spec = goals.interpreter.spec
        if node_orders(spec) & stepped_orders(spec) and graph.limited():
            raise Unavailable("a fair step may pass the last node of an order")
        unless_returned.pop_all()
    compare = cache(partial(compare_graph, problem, program, library, search, graph))
    return NativeRuns(goals, program, search, graph, compare)


def _check(search: Search, graph: NativeFairGraph) -> None:
    """Raise Stopped or Unavailable if the work on the graph did not end."""
    if search.stopped:
        raise stop_for(search.stopped)
    match graph.status:
        case FairStatus.STOPPED:
            raise Stopped(_LIMITS[graph.outcome])
        case FairStatus.MEMORY:
            raise Stopped("memory")
        case FairStatus.UNSUPPORTED:
            raise Unavailable("an operation is undefined, or there are too many fair steps")
        case _:
            pass


def _strong(interpreter: Interpreter) -> list[bool]:
    fairness = [action.fairness for action in interpreter.spec.actions]
    return [each is not None and each.strength == "strong" for each in fairness]


def _observed(interpreter: Interpreter, program: Program) -> bytes:
    """The bits of a state whose change counts: not ghost state, and not the counters of limits."""
    kinds = {v.name: v.kind for v in interpreter.spec.variables}
    number = 0
    for field in program.layout.fields:
        if kinds.get(field.name) not in ("ghost", "limit"):
            number |= ((1 << bits(field.shape)) - 1) << field.at
    return number.to_bytes(program.layout.state_bytes, "little")
