"""The solutions of the formulas `initially`, by backtracking.

Variables are split into *cells*: the entries of maps and the fields of records. Formulas are split into conjuncts, also
through `forall`. An equation or a membership gives its values to a place. Any other conjunct is tested as soon as the
cells that it reads have values, and only these are enumerated for it.

Native code gets the solutions as a table. It enumerates the variables that no formula reads, and takes the last steps
of the plan itself if they have many candidates.
"""

import itertools
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass

from quorate.interpret.closures import Env, Eval
from quorate.interpret.domains import MAX_VALUES, Domains, Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.initial.definedness import Definedness, DefinednessByRanges
from quorate.interpret.initial.images import counted_image, prefix_tests
from quorate.interpret.initial.sequences import SequenceSearch
from quorate.interpret.initial.solutions import MAX_TRIES, Solutions
from quorate.interpret.initial.steps import (
    Conjunct,
    Enumerate,
    Filter,
    OutOfTries,
    Place,
    Solve,
    Step,
    Tries,
    Values,
    run_plan,
    try_candidates,
    value_at,
    with_value,
)
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.traverse import children, free_uids
from quorate.support.frozen import frozen

FEW_SEQUENCES = 1_000
"""A type with more sequences is enumerated item by item, unless they can be longer than `MAX_SEARCHED_LENGTH`."""

MAX_SEARCHED_LENGTH = 64

MAX_DEFERRED = 200
"""The most steps that are left for later. Each is a part of the compiled program."""

MAX_CASES = 2_000
"""The most values of bound names that are tried to show that a test is defined, so that it can be made early."""

_SCALARS = (ty.Bool, ty.Range, ty.Sort, ty.Order, ty.Enum, ty.Quorum)


def _is_deferrable(step: Step) -> bool:
    """Whether the step cannot fail, and is a test or a plain loop."""
    if not isinstance(step, Enumerate):
        return isinstance(step, Filter) and step.is_total
    return isinstance(step.type.item if isinstance(step.type, ty.Option | ty.Set) else step.type, _SCALARS)


@frozen
class _ValueSource:
    """`place == values`, `place in values` or `place subset values`. The right side `reads` only other cells."""

    place: Place
    operator: str
    values: ir.Expr
    reads: set[Place]


@dataclass
class InitialPredicate:
    """The predicate in one valuation of the constants. `start` has the values of all variables except those in
    `unknown`.

    `clause` and `choices` compile an expression and the domain of a binder.
    """

    domains: Domains
    analysis: Analysis
    clause: Callable[[ir.Expr], Eval]
    choices: Callable[[ir.Binder], Eval]
    start: Values
    unknown: dict[str, int]

    def solutions(self) -> Solutions:
        """Raises EvaluationError if a formula is undefined, and SpecError (Q0508) for too many values to try."""
        plan, start = self._plan_search()
        deferred = [*itertools.takewhile(_is_deferrable, reversed(plan[-MAX_DEFERRED:]))]
        return Solutions(plan, start, self.analysis.spec.initially[0].span, len(deferred))

    def find_first_solution(self) -> Values | None:
        """The first of the `solutions`, if few enough tries find it. It has no error that only a later one has."""
        with suppress(OutOfTries):
            return next(iter(run_plan(*self._plan_search(), Tries(MAX_TRIES))), None)
        return None

    def _plan_search(self) -> tuple[list[Step], Values]:
        spec, start = self.analysis.spec, self.start
        for number in self.unknown.values():
            start = with_value(start, (number,), self._empty_value(spec.variables[number].type))
        cells = {cell for number in self.unknown.values() for cell in self._cells((number,))}
        conjuncts = [part for formula in spec.initially for part in self.split_conjuncts(formula, {})]
        return self._make_plan(conjuncts, set(), cells), start

    # --- conjuncts ----------------------------------------------------------------------------------

    def split_conjuncts(self, formula: ir.Expr, names: Env, calls: frozenset[str] = frozenset()) -> list[Conjunct]:
        """The conjuncts in order of evaluation. `calls` are the definitions that are being unfolded."""
        return [*self._early_tests(formula, names), *self._split_formula(formula, names, calls)]

    def _early_tests(self, formula: ir.Expr, names: Env) -> list[Conjunct]:
        """Consequences of the formula that read fewer cells."""
        image = counted_image(formula, self.is_fixed)
        if image is None or not self.has_fixed_domains(image.binders) or not self._is_defined(formula, names):
            return []
        try:
            return prefix_tests(image, [*self.bindings(image.binders, names)], self.value(image.count, names))
        except EvaluationError:  # in a part that the formula does not evaluate
            return []

    def _split_formula(self, formula: ir.Expr, names: Env, calls: frozenset[str]) -> list[Conjunct]:
        try:
            match formula:
                case ir.And(items=items):
                    return [part for item in items for part in self.split_conjuncts(item, names, calls)]
                case ir.Quantified("forall", binders, where, body) if self.has_fixed_domains(binders):
                    body = body if where is None else ir.Binary("=>", where, body, type=body.type, span=body.span)
                    return [
                        part
                        for inner in self.bindings(binders, names)
                        for part in self.split_conjuncts(body, inner, calls)
                    ]
                case ir.Binary("=>", left, right) if self.is_fixed(left):
                    return self.split_conjuncts(right, names, calls) if self.value(left, names) else []
                case ir.If(condition, then, otherwise) if self.is_fixed(condition):
                    return self.split_conjuncts(then if self.value(condition, names) else otherwise, names, calls)
                case ir.Call(name, arguments) if name not in calls and all(map(self.is_fixed, arguments)):
                    return self.split_conjuncts(*self.unfold_call(formula, names), calls | {name})
        except EvaluationError:
            pass  # an earlier conjunct may prevent the evaluation
        return [Conjunct(formula, names)]

    def _disjuncts(self, conjunct: Conjunct) -> list[Conjunct] | None:
        """The parts of a disjunction, if they can be solved separately."""
        match conjunct.formula:
            case ir.Or(items=items) if self._is_defined(conjunct.formula, conjunct.names, MAX_VALUES):
                return [Conjunct(item, conjunct.names) for item in items]
            case ir.Quantified("exists", binders, where, body) if self.has_fixed_domains(binders):
                if self._is_defined(conjunct.formula, conjunct.names, MAX_VALUES):
                    body = body if where is None else ir.And((where, body), type=body.type, span=body.span)
                    return [Conjunct(body, inner) for inner in self.bindings(binders, conjunct.names)]
        return None

    def _is_defined(self, expr: ir.Expr, names: Env, most: int = MAX_CASES) -> bool:
        return Definedness(self).is_defined(expr, names, most)

    def unfold_call(self, call: ir.Call, names: Env) -> tuple[ir.Expr, Env]:
        """The body of a definition whose arguments are fixed, with their values."""
        definition = self.analysis.definitions[call.name]
        pairs = zip(definition.parameters, call.arguments, strict=True)
        return definition.body, {binder.uid: self.value(argument, names) for binder, argument in pairs}

    def is_fixed(self, expr: ir.Expr) -> bool:
        return self.analysis.variables_read(expr).isdisjoint(self.unknown)

    def has_fixed_domains(self, binders: Iterable[ir.Binder]) -> bool:
        return all(binder.domain is None or self.is_fixed(binder.domain) for binder in binders)

    def value(self, expr: ir.Expr, names: Env) -> Value:
        return self.clause(expr)(self.start, dict(names))

    def bindings(self, binders: Sequence[ir.Binder], names: Env) -> Iterator[Env]:
        if not binders:
            yield names
            return
        for value in self.choices(binders[0])(self.start, dict(names)):
            yield from self.bindings(binders[1:], {**names, binders[0].uid: value})

    # --- places -------------------------------------------------------------------------------------

    def _part_types(self, type_: ty.Type) -> Sequence[ty.Type] | None:
        """The types of the entries or fields that can be chosen one by one. None for a cell."""
        spec = self.analysis.spec
        if isinstance(type_, ty.Map):
            return [type_.value] * len(self.domains.values(type_.key, spec.initially[0].span))
        if isinstance(type_, ty.Record) and not ty.union_decl(spec, type_):
            return [field for _, field in self.domains.fields(type_)]
        return None

    def _empty_value(self, type_: ty.Type) -> Value:
        parts = self._part_types(type_)
        return None if parts is None else tuple(map(self._empty_value, parts))

    def type_at(self, place: Place) -> ty.Type:
        type_ = self.analysis.spec.variables[place[0]].type
        for position in place[1:]:
            type_ = (self._part_types(type_) or ())[position]
        return type_

    def _cells(self, place: Place) -> list[Place]:
        parts = self._part_types(self.type_at(place))
        return [place] if parts is None else [cell for i in range(len(parts)) for cell in self._cells((*place, i))]

    def place(self, expr: ir.Expr, names: Env) -> Place | None:
        """The part of an unknown variable that the expression denotes, if it is always the same."""
        match expr:
            case ir.Read(name) if name in self.unknown:
                return (self.unknown[name],)
            case ir.FieldOf(operand, field) if (whole := self.place(operand, names)) is not None:
                if self._part_types(self.type_at(whole)) is not None:
                    return (*whole, self.analysis.field_names(operand.type).index(field))
            case ir.At(operand, key) if (whole := self.place(operand, names)) is not None:
                type_ = self.type_at(whole)
                if isinstance(type_, ty.Map) and self.is_fixed(key) and free_uids(key) <= names.keys():
                    try:
                        position = self.domains.position_finder(type_.key, key.span)(self.value(key, names))
                    except EvaluationError:
                        return None
                    return None if position is None else (*whole, position)
        return None

    def reads(self, expr: ir.Expr, names: Env) -> set[Place]:
        """The cells on which the value may depend."""
        if (place := self.place(expr, names)) is not None:
            return set(self._cells(place))
        called = self.analysis.definition_reads(expr.name) if isinstance(expr, ir.Call) else frozenset()
        inside = {cell for name in called & self.unknown.keys() for cell in self._cells((self.unknown[name],))}
        return inside.union(*(self.reads(child, names) for child in children(expr)))

    # --- steps --------------------------------------------------------------------------------------

    def _make_plan(self, conjuncts: Sequence[Conjunct], known: set[Place], wanted: set[Place]) -> list[Step]:
        """Steps that satisfy the conjuncts, and give values to the `wanted` cells. `known` grows with each step."""
        steps: list[Step] = []
        todo = [
            (each, self.reads(each.formula, each.names), self._is_defined(each.formula, each.names))
            for each in conjuncts
        ]
        solved: list[tuple[Conjunct, set[Place], list[Step]]] = []

        def is_ready(conjunct: Conjunct, reads: set[Place]) -> bool:
            source = self._find_source(conjunct, known)
            return (reads if source is None else source.reads) <= known

        while todo:
            movable = itertools.takewhile(lambda item: item[2], todo)  # one that may be undefined keeps its position
            position = next((i for i, (each, reads, _) in enumerate(movable) if is_ready(each, reads)), 0)
            conjunct, reads, _ = todo.pop(position)
            solved.append((conjunct, set(known), self._steps_for_conjunct(conjunct, reads, known)))
            known |= reads
        for position, (_, before, own) in enumerate(solved):
            for step in own:
                if isinstance(step, Enumerate):
                    steps.append(self._prune_sequences(step, (each for each, _, _ in solved[position:]), before))
                    before.add(step.place)
                else:
                    steps.append(step)
        return steps + [self._prune_sequences(step, (), known) for step in self._enumeration_steps(wanted - known)]

    def _prune_sequences(self, step: Enumerate, later: Iterable[Conjunct], known: set[Place]) -> Step:
        """The step, or one that leaves out sequences that the `later` conjuncts reject. Raises SpecError (Q0508)."""
        type_, spec = step.type, self.analysis.spec
        size = self.domains.size
        if isinstance(type_, ty.Seq) and size(type_) > FEW_SEQUENCES and size(type_.item) <= MAX_VALUES:
            items, longest = self.domains.values(type_.item, spec.initially[0].span), self.domains.max_length(type_)
            search = SequenceSearch(self, step.place, items, longest, [*later], set(known))
            if longest <= MAX_SEARCHED_LENGTH and search.can_prune():
                return Solve(search.extend_state)
        step.values()  # too many are an error, also if the step is never reached
        return step

    def _steps_for_conjunct(self, conjunct: Conjunct, reads: set[Place], known: set[Place]) -> list[Step]:
        formula, names = conjunct.formula, conjunct.names
        if (source := self._find_source(conjunct, known)) is not None:
            return [*self._enumeration_steps(source.reads - known), self._step_from_source(source, names, known)]
        if not reads <= known and (alternatives := self._disjuncts(conjunct)) is not None:
            plans = [
                self._make_plan(self.split_conjuncts(each.formula, each.names), set(known), reads)
                for each in alternatives
            ]
            return [
                Solve(lambda values, tries: dict.fromkeys(x for plan in plans for x in run_plan(plan, values, tries)))
            ]
        test = Filter(conjunct, self.clause(formula), DefinednessByRanges(self).is_defined(formula, names, MAX_CASES))
        return [*self._enumeration_steps(reads - known), test]

    def _find_source(self, conjunct: Conjunct, known: set[Place]) -> _ValueSource | None:
        """The conjunct as the source of the values of a place that is not known yet, if it is one."""
        formula, names = conjunct.formula, conjunct.names
        if not isinstance(formula, ir.Binary) or formula.operator not in ("==", "in", "subset"):
            return None
        sides = [(formula.left, formula.right), (formula.right, formula.left)][: 1 + (formula.operator == "==")]
        for target, values in sides:
            place, wanted = self.place(target, names), ty.Set(target.type) if formula.operator == "in" else target.type
            quorums = formula.operator == "subset" and isinstance(wanted, ty.Quorum)
            if place is not None and not quorums and ty.erase_ranges(wanted) == ty.erase_ranges(values.type):
                missing, reads = set(self._cells(place)) - known, self.reads(values, names)
                if missing and missing.isdisjoint(reads):
                    return _ValueSource(place, formula.operator, values, reads)
        return None

    def _step_from_source(self, source: _ValueSource, names: Env, known: set[Place]) -> Step:
        """The step that takes the values of a place from an expression."""
        place, operator, evaluate = source.place, source.operator, self.clause(source.values)
        outside, kept = self.domains.range_checker(self.type_at(place)), known.intersection(self._cells(place))

        def candidates(value: Value) -> Iterable[Value]:
            if operator == "==":
                return (value,)
            assert isinstance(source.values.type, ty.Set)
            items = sorted(value, key=self.domains.optional_sort_key(source.values.type.item))
            if operator == "in":
                return items
            return (frozenset(some) for size in range(len(items) + 1) for some in itertools.combinations(items, size))

        def step(values: Values, tries: Tries) -> Iterator[Values]:
            for more in try_candidates(values, place, candidates(evaluate(values, dict(names))), tries):
                fits = outside is None or outside(value_at(more, place)) is None
                if fits and all(value_at(more, cell) == value_at(values, cell) for cell in kept):
                    yield more

        return Solve(step)

    def _enumeration_steps(self, cells: set[Place]) -> list[Enumerate]:
        def each_value(cell: Place) -> Enumerate:
            type_, span = self.type_at(cell), self.analysis.spec.variables[cell[0]].span
            name = ir.Binder("value", type_, None, span)  # an interpreter that counts its work counts its choices
            return Enumerate(cell, type_, lambda: self.choices(name)(self.start, {}))

        return [each_value(cell) for cell in sorted(cells)]
