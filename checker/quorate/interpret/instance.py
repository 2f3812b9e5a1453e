"""Finite instances of a spec: sizes, quorum families, and all interpretations of the constants.

A constant without a value in the instance is *open*: every value that satisfies the assumptions is explored.
"""

import itertools
import math
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, assert_never

from quorate.interpret.closures import Eval
from quorate.interpret.display import element_name, to_value, with_numbered_nodes
from quorate.interpret.domains import MAX_VALUES, Domains, Value, shown_size, too_many_diagnostic
from quorate.interpret.evaluate import Evaluator
from quorate.interpret.evaluation_errors import CutOff, EvaluationError
from quorate.interpret.overrides import with_overrides
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_types import bound_offsets, type_bounds_read
from quorate.language.traverse import walk_parts, walk_with_callees
from quorate.source import Diagnostic, Span, SpecError, did_you_mean
from quorate.support.frozen import frozen_by_identity
from quorate.verdict import SetValue, show
from quorate.verdict.values import stored_text

DEFAULT_NAME = "default"

MAX_ELEMENTS = 10_000
"""The maximum size of a sort or order."""

MAX_QUORUMS = 100_000
"""The maximum number of quorums in a family."""

_MAX_VALUATIONS = 100_000


@frozen_by_identity
class Valuation:
    """One interpretation of all constants, with its domains. Valuations with equal domains share them."""

    constants: Mapping[str, Value]
    domains: Domains


@frozen_by_identity
class Instance:
    """A spec in which everything is finite. `valuations` are the interpretations of the constants that satisfy
    `assume`, in order; there is at least one. `open` names the constants to which the instance gives no value."""

    spec: ir.Spec
    decl: ir.InstanceDecl
    valuations: tuple[Valuation, ...]
    open: frozenset[str]

    @property
    def sizes(self) -> tuple[tuple[str, str], ...]:
        """Sizes, quorum families, constants, limits and constraints as text, in order of declaration."""
        domains, decl = with_numbered_nodes(self.valuations[0].domains), self.decl
        sized = sorted((*self.spec.sorts, *self.spec.orders), key=lambda d: (d.span.line, d.span.column))
        found = [(d.name, str(domains.sizes[d.name])) for d in sized if d.name not in self.spec.fixed_sizes]
        families = dict(decl.quorums)
        for quorum in self.spec.quorums:
            if not isinstance(families.get(quorum.name, ir.Majorities()), ir.Majorities):
                found.append((quorum.name, _family_text(domains, quorum, families[quorum.name])))
        given = dict(decl.constants)
        for constant in self.spec.constants:
            if constant.name not in self.open:
                value = to_value(domains, constant.type, self.valuations[0].constants[constant.name])
                found.append((constant.name, stored_text(value)))
            elif isinstance(of_size := given.get(constant.name), ir.OfSize):
                assert isinstance(constant.type, ty.Set)
                found.append((constant.name, f"{of_size.size.span.text} of {ty.show(constant.type.item)}"))
        found += ((name, str(most)) for name, most in decl.limits)
        return (*found, *(("constraint", " ".join(each.span.text.split())) for each in decl.constraints))

    def open_constants(self, valuation: int) -> tuple[tuple[str, Value], ...]:
        """The open constants and their values in a valuation."""
        values = self.valuations[valuation].constants
        return tuple((c.name, values[c.name]) for c in self.spec.constants if c.name in self.open)


def find_instance(spec: ir.Spec, name: str) -> ir.InstanceDecl:
    """The instance of this name. Raises SpecError (Q0501) if the spec has none."""
    for decl in spec.instances:
        if decl.name == name:
            return decl
    names = [decl.name for decl in spec.instances]
    hint = did_you_mean(name, names) or (
        f"its instances are {', '.join(names)}" if names else "it has no instances; give sizes with `--set Name=size`"
    )
    raise SpecError([Diagnostic("Q0501", f"`{spec.name}` has no instance `{name}`", hint=hint)])


def selected_instances(spec: ir.Spec, names: Iterable[str], overrides: Mapping[str, str]) -> list[ir.InstanceDecl]:
    """The instances of these names, or all, with values from outside the file. Raises SpecError.

    For a spec without instances, it is an instance whose sizes come from outside the file.
    """
    chosen = [find_instance(spec, name) for name in dict.fromkeys(names)]
    return [with_overrides(spec, d, overrides) for d in chosen or spec.instances or [default_instance(spec)]]


def default_instance(spec: ir.Spec) -> ir.InstanceDecl:
    """An empty instance for specs that declare none. Sizes come from overrides."""
    return ir.InstanceDecl(DEFAULT_NAME, spec.span, (), (), (), (), ())


type Computed = Callable[[Domains], Value]
"""Computes the value of a constant from the domains of the instance. The value must be of the constant's type."""

type Given = ir.Expr | ir.Entries | ir.OfSize | Computed
"""How the value of a constant is given."""

type _EvaluatorFactory = Callable[[Domains, Mapping[str, Eval]], Evaluator]


def instantiate(
    spec: ir.Spec,
    decl: ir.InstanceDecl,
    overrides: Mapping[str, str] | None = None,
    computed: Mapping[str, Computed] | None = None,
    *,
    most: int | None = None,
    evaluator: _EvaluatorFactory = Evaluator,
) -> Instance:
    """Make the spec finite. Raises SpecError with all problems found in the instance.

    `overrides` are values as text, by name, as given with `--set`; `computed` are constants given by a function.
    With `most`, the instance has only so many of its valuations. The `evaluator` tests the assumptions.
    """
    decl = with_overrides(spec, decl, overrides or {})
    sizes = _checked_sizes(spec, decl)
    given: dict[str, Given] = {**(computed or {}), **dict(decl.constants)}
    valuations = _ValuationSearch(spec, decl, sizes, given, evaluator).find_valuations(most)
    known = {name for name, value in given.items() if not isinstance(value, ir.OfSize)}
    return Instance(spec, decl, valuations, frozenset(c.name for c in spec.constants if c.name not in known))


# --- sizes ------------------------------------------------------------------------------------------


def _checked_sizes(spec: ir.Spec, decl: ir.InstanceDecl) -> dict[str, int]:
    given = spec.fixed_sizes | dict(decl.sizes)
    problems = []
    for each in (*spec.sorts, *spec.orders):
        size = given.get(each.name)
        if size is None or size < 1:
            problems.append(
                Diagnostic(
                    "Q0505",
                    f"the instance `{decl.name}` has no size for `{each.name}`",
                    each.span,
                    f"add `{each.name} = 3` to the instance, or give `--set {each.name}=3`",
                )
            )
        elif size != spec.fixed_sizes.get(each.name, size):
            message = f"`{each.name}` is a single role, so it cannot have {size} nodes"
            problems.append(Diagnostic("Q0440", message, each.span, f"give no size for `{each.name}`"))
        elif size > MAX_ELEMENTS:
            problems.append(too_many_diagnostic(f"`{each.name}` would have {size:,} elements", decl.span, MAX_ELEMENTS))
    if problems:
        raise SpecError(problems)
    return given


# --- quorums ----------------------------------------------------------------------------------------


def _quorum_families(
    spec: ir.Spec, decl: ir.InstanceDecl, sizes: Mapping[str, int], evaluator: Evaluator
) -> dict[str, tuple[frozenset[int], ...]]:
    choices = dict(decl.quorums)
    families = {}
    for quorum in spec.quorums:
        assert isinstance(quorum.of, ty.Sort | ty.Order)
        size = sizes[quorum.of.name]
        families[quorum.name] = _quorum_family(quorum, choices.get(quorum.name, ir.Majorities()), size, decl, evaluator)
    for quorum in spec.quorums:
        for other in quorum.meets:
            _check_intersection(spec, quorum, other, families, sizes, decl)
    return families


def _quorum_family(
    quorum: ir.QuorumDecl,
    choice: ir.Majorities | ir.OfSize | ir.Listed,
    size: int,
    decl: ir.InstanceDecl,
    evaluator: Evaluator,
) -> tuple[frozenset[int], ...]:
    of = ty.show(quorum.of)
    match choice:
        case ir.Majorities():
            return _all_of_size(quorum, size // 2 + 1, size, decl.span)
        case ir.OfSize(size=expr):
            return _all_of_size(quorum, _family_set_size(quorum.name, expr, of, 1, size, evaluator), size, expr.span)
        case ir.Listed(members=listed):
            for position in itertools.chain.from_iterable(listed):
                if position >= size:
                    message = f"`{quorum.name}` lists element {position} of `{of}`, which has elements 0 to {size - 1}"
                    raise SpecError([Diagnostic("Q0511", message, decl.span, f"list elements 0 to {size - 1}")])
            return tuple(dict.fromkeys(map(frozenset, listed)))
        case _:
            assert_never(choice)


def _family_set_size(name: str, expr: ir.Expr, of: str, least: int, most: int, evaluator: Evaluator) -> int:
    """The size of each set in a family that an instance gives as `2 of Node`."""
    members: int = _evaluate_constant(evaluator.compile(expr))
    if not least <= members <= most:
        message = f"`{name}` cannot consist of sets of {members} elements: `{of}` has {shown_size(most)}"
        raise SpecError([Diagnostic("Q0511", message, expr.span, f"choose a number from {least} to {most}")])
    return members


def _all_of_size(quorum: ir.QuorumDecl, members: int, size: int, span: Span) -> tuple[frozenset[int], ...]:
    count = math.comb(size, members)
    if count > MAX_QUORUMS:
        raise SpecError(
            [too_many_diagnostic(f"`{quorum.name}` would have {shown_size(count)} quorums", span, MAX_QUORUMS)]
        )
    return tuple(map(frozenset, itertools.combinations(range(size), members)))


def _check_intersection(
    spec: ir.Spec,
    quorum: ir.QuorumDecl,
    other: str,
    families: Mapping[str, tuple[frozenset[int], ...]],
    sizes: Mapping[str, int],
    decl: ir.InstanceDecl,
) -> None:
    """Raise SpecError unless each member of one family shares an element with each member of the other."""
    assert isinstance(quorum.of, ty.Sort | ty.Order)
    ours, theirs = families[quorum.name], families[other]
    if min(map(len, ours)) + min(map(len, theirs)) > sizes[quorum.of.name]:
        return
    apart = next(((p, q) for p in ours for q in theirs if not p & q), None)
    if apart is None:
        return
    first, second = (
        "{" + ", ".join(element_name(spec, quorum.of, i) for i in sorted(member)) + "}" for member in apart
    )
    which = f"two quorums of `{quorum.name}`" if other == quorum.name else f"a `{quorum.name}` and a `{other}`"
    message = f"in `{decl.name}`, {which} do not intersect: {first} and {second}"
    note = (f"`{quorum.name}` is declared here; proofs rely on a common element", quorum.span)
    hint = "choose larger quorums, such as `majority`"
    raise SpecError([Diagnostic("Q0510", message, decl.span, hint, (note,))])


def _family_text(domains: Domains, quorum: ir.QuorumDecl, family: ir.Majorities | ir.OfSize | ir.Listed) -> str:
    if isinstance(family, ir.OfSize):
        return f"{len(domains.families[quorum.name][0])} of {ty.show(quorum.of)}"
    shown = [to_value(domains, ty.Quorum(quorum.name), i) for i in range(len(domains.families[quorum.name]))]
    return ", ".join(show(member) for member in shown if isinstance(member, SetValue))


# --- constants --------------------------------------------------------------------------------------


class _ValuationSearch:
    """Backtracking search for the interpretations of the constants that satisfy the assumptions."""

    def __init__(
        self,
        spec: ir.Spec,
        decl: ir.InstanceDecl,
        sizes: Mapping[str, int],
        given: Mapping[str, Given],
        new_evaluator: _EvaluatorFactory,
    ) -> None:
        self.spec, self.decl, self.sizes, self.given, self.new_evaluator = spec, decl, sizes, given, new_evaluator
        self.names = frozenset(c.name for c in spec.constants)
        # The partial interpretation that the search is extending.
        self.values: dict[str, Value] = {}
        self.families: Mapping[str, tuple[frozenset[int], ...]] = {}
        self.order = self._sort_constants()
        # Constants that have the same value in every valuation.
        self.fixed: frozenset[str] = frozenset()
        # The other constants that occur in the bounds of ranges. Only their values can make the domains differ.
        self.deciding: list[str] = []
        self.shared: Evaluator | None = None
        self.assumptions = [clause for p in spec.properties if p.kind == "assume" for clause in p.clauses]
        self.compiled: dict[int, Eval] = {}
        self.tried = 0
        self.first_failure: Diagnostic | None = None

    def find_valuations(self, most: int | None) -> tuple[Valuation, ...]:
        """The first valuations in order, or all. Raises SpecError if there is none."""
        for constant in self.order:
            value = self.given.get(constant.name)
            if value is not None and not isinstance(value, ir.OfSize) and self._is_known([constant.type]):
                self.values[constant.name] = self._given_value(constant, value)
        self.fixed = frozenset(self.values)
        if self.fixed < self.names:
            self.deciding = sorted(
                self._mentioned_constants(p for p in walk_parts(self.spec) if isinstance(p, ty.Range)) - self.fixed
            )
        self.families = self._families()
        self.shared = None if self.deciding else self._make_evaluator(self.values)
        found = list(itertools.islice(self._extend(0, self._assumptions_by_depth()), most))
        if not found:
            raise SpecError([self.first_failure or self._no_valuation_error()])
        return self._attach_domains(found)

    def _families(self) -> dict[str, tuple[frozenset[int], ...]]:
        for name, family in (*self.decl.quorums, *self.decl.constants):
            if isinstance(family, ir.OfSize) and not self._is_known([family.size]):
                message = f"the size of `{name}` depends on a constant without a value"
                raise SpecError([Diagnostic("Q0511", message, family.size.span, "give the constant a value")])
        return _quorum_families(self.spec, self.decl, self.sizes, self._evaluator())

    def _is_known(self, roots: Iterable[object]) -> bool:
        """Whether parts of the spec depend only on sizes and on constants that already have a value."""
        roots = list(roots)
        quorums = any(isinstance(part, ty.Quorum) for root in roots for part in walk_parts(root))
        return not quorums and self._mentioned_constants(roots) <= self.values.keys()

    def _sort_constants(self) -> list[ir.ConstantDecl]:
        """The constants in topological order: each follows those that its type mentions."""
        done: dict[str, ir.ConstantDecl] = {}
        waiting = list(self.spec.constants)
        while waiting:
            ready = [c for c in waiting if self._mentioned_constants([c.type]) <= done.keys()]
            assert ready, "the elaborator rejects cyclic constants"
            done |= {c.name: c for c in ready}
            waiting = [c for c in waiting if c.name not in done]
        return list(done.values())

    def _mentioned_constants(self, roots: Iterable[object]) -> frozenset[str]:
        """The constants that parts of the spec depend on, directly or through types and definitions."""
        found: set[str] = set()
        records: set[str] = set()
        todo: list[object] = [tuple(roots)]
        while todo:
            for part in walk_with_callees(self.spec, todo.pop()):
                if isinstance(part, ir.Read) and part.name in self.names:
                    found.add(part.name)
                elif isinstance(part, ty.Record | ty.Message) and part.name not in records:
                    records.add(part.name)
                    todo.append(ty.fields(self.spec, part))
        return frozenset(found)

    # --- values -------------------------------------------------------------------------------------

    def _given_value(self, constant: ir.ConstantDecl, given: ir.Expr | ir.Entries | Computed) -> Value:
        if not isinstance(given, ir.Node | ir.Entries):
            return given(self._evaluator().domains)
        try:
            value = self._evaluate_given(constant.type, given)
            self._check_fits(constant.type, value)
        except ValueError as problem:
            message = f"`{constant.name}` cannot be `{given.span.text}`: {problem}"
            note = (f"`{constant.name}` is declared here", constant.span)
            hint = "choose a value of its type"
            raise SpecError([Diagnostic("Q0507", message, given.span, hint, (note,))]) from None
        return value

    def _evaluate_given(self, type_: ty.Type, given: ir.Expr | ir.Entries) -> Value:
        """The value that an instance gives. Raises ValueError if a map does not have each key exactly once."""
        if not isinstance(given, ir.Entries):
            return _evaluate_constant(self._evaluator().compile(given))
        assert isinstance(type_, ty.Map)
        found: dict[Value, Value] = {}
        domains = self._evaluator().domains
        for written, item in given.items:
            key = self._evaluate_given(type_.key, written)
            self._check_fits(type_.key, key)
            if key in found:
                raise ValueError(f"it has two values for `{written.span.text}`")
            found[key] = self._evaluate_given(type_.value, item)
        keys = domains.values(type_.key, given.span)
        if missing := [key for key in keys if key not in found]:
            raise ValueError(
                f"it has no value for `{show(to_value(with_numbered_nodes(domains), type_.key, missing[0]))}`"
            )
        return tuple(found[key] for key in keys)

    def _check_fits(self, type_: ty.Type, value: Value) -> None:
        """Raise ValueError if a part of the value is not of its type, such as an element that a sort does not have."""
        domains = self._evaluator().domains
        match type_:
            case ty.Sort(name) | ty.Order(name) if not 0 <= value < self.sizes[name]:
                shown = element_name(self.spec, type_, value)
                raise ValueError(f"`{shown}` is not among the {self.sizes[name]} elements of `{name}`")
            case ty.Range():
                low, high = domains.bounds(type_)
                if not low <= value <= high:
                    raise ValueError(f"{value} is outside {low}..{high}")
            case ty.Option(item):
                if value is not None:
                    self._check_fits(item, value)
            case ty.Record():
                for (_, item), part in zip(domains.fields(type_), value, strict=True):
                    self._check_fits(item, part)
            case ty.Set(item):
                for part in sorted(value, key=domains.optional_sort_key(item)):
                    self._check_fits(item, part)
            case ty.Seq(_, item) | ty.Map(_, item):
                for part in value:
                    self._check_fits(item, part)
            case ty.Bool() | ty.Int() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
                pass
            case ty.Message() | ty.Bag() | ty.Queue():
                raise TypeError(f"a constant cannot be of type {ty.show(type_)}")
            case _:
                assert_never(type_)

    def _extend(self, i: int, due: Sequence[Sequence[ir.Expr]]) -> Iterator[dict[str, Value]]:
        """All interpretations that extend the values of the first `i` constants.

        `due[i]` are the assumptions that can be evaluated as soon as these constants have values.
        """
        if false := next((clause for clause in due[i] if not self._assumption_holds(clause)), None):
            self.first_failure = self.first_failure or self._no_valuation_error(false)
            return
        if i == len(self.order):
            yield dict(self.values)
            return
        constant = self.order[i]
        given = self.given.get(constant.name)
        if given is not None and not isinstance(given, ir.OfSize):
            if constant.name not in self.fixed:
                self.values[constant.name] = self._given_value(constant, given)
            yield from self._extend(i + 1, due)
            return
        for value in self._candidate_values(constant):
            self.tried += 1
            if self.tried > MAX_VALUES:
                raise SpecError(
                    [too_many_diagnostic(f"the constants have at least {self.tried:,} candidate values", constant.span)]
                )
            self.values[constant.name] = value
            yield from self._extend(i + 1, due)
        self.values.pop(constant.name, None)

    def _no_valuation_error(self, false: ir.Expr | None = None) -> Diagnostic:
        """The error if there is no valuation. The `false` assumption can be about the bound of an unbounded type."""
        if false is None or not type_bounds_read(false):
            span = self.assumptions[0].span if self.assumptions else self.decl.span
            message = f"no interpretation of the constants in `{self.decl.name}` satisfies the assumptions"
            return Diagnostic("Q0509", message, span, "change the sizes or values of the instance")
        name, hint = type_bounds_read(false)[0], "give a greater bound"
        if isinstance(false, ir.Binary) and isinstance(false.right, ir.Read):
            hint += f", such as `{name} <= {_evaluate_constant(self._evaluator().compile(false.left)) + 3}`"
        message = f"the bound `{name} <= {self.values[name]}` of `{self.decl.name}` is too small for this value"
        return Diagnostic("Q0509", message, false.span, hint)

    def _candidate_values(self, constant: ir.ConstantDecl) -> Sequence[Value]:
        if constant.origin is ir.Origin.BOUND:
            message = f"the instance `{self.decl.name}` has no bound for `{constant.name}`"
            most = bound_offsets(self.spec)[constant.name] + 3
            hint = f"add `{constant.name} <= {most}` to the instance, or give `--set {constant.name}={most}`"
            raise SpecError([Diagnostic("Q0505", message, constant.span, hint)])
        if _has_integers(constant.type):
            name = self.decl.name
            message = f"`{constant.name}` has no value in `{name}`, and its type is infinite"
            hint = f"add `{constant.name} = …` to `{name}`, or give `--set {constant.name}=…`"
            raise SpecError([Diagnostic("Q0506", message, constant.span, hint)])
        evaluator = self._evaluator()
        given = self.given.get(constant.name)
        if not isinstance(given, ir.OfSize):
            return evaluator.choices(ir.Binder(constant.name, constant.type, None, constant.span))((), {})
        assert isinstance(constant.type, ty.Set)
        item, span = constant.type.item, given.size.span
        size = evaluator.domains.size(item)
        members = _family_set_size(constant.name, given.size, ty.show(item), 0, size, evaluator)
        if (count := math.comb(size, members)) > MAX_VALUES:
            raise SpecError([too_many_diagnostic(f"`{constant.name}` has {shown_size(count)} values", span)])
        return tuple(map(frozenset, itertools.combinations(evaluator.domains.values(item, span), members)))

    def _assumptions_by_depth(self) -> list[list[ir.Expr]]:
        """The assumptions, grouped by the number of constants that must have a value before they can be evaluated."""
        due: list[list[ir.Expr]] = [[] for _ in range(len(self.order) + 1)]
        place = {constant.name: i + 1 for i, constant in enumerate(self.order)}
        for clause in self.assumptions:
            due[max((place[name] for name in self._mentioned_constants([clause])), default=0)].append(clause)
        return due

    def _assumption_holds(self, clause: ir.Expr) -> bool:
        value = self.compiled.get(id(clause))
        if value is None:
            value = self._evaluator().compile(clause)
            if self.shared is not None:
                self.compiled[id(clause)] = value
        return bool(_evaluate_constant(value))

    # --- domains ------------------------------------------------------------------------------------

    def _evaluator(self) -> Evaluator:
        """An evaluator for the current partial interpretation."""
        return self.shared or self._make_evaluator(self.values)

    def _make_evaluator(self, values: Mapping[str, Value]) -> Evaluator:
        known: dict[ty.Range, tuple[int, int]] = {}

        def bounds(range_: ty.Range) -> tuple[int, int]:
            if range_ not in known:
                low, high = evaluator.compile(range_.low), evaluator.compile(range_.high)
                known[range_] = (_evaluate_constant(low), _evaluate_constant(high))
            return known[range_]

        def read(name: str) -> Eval:
            return lambda s, e: values[name]

        evaluator = self.new_evaluator(
            Domains(self.spec, self.sizes, self.families, bounds), {name: read(name) for name in self.names}
        )
        return evaluator

    def _attach_domains(self, found: list[dict[str, Value]]) -> tuple[Valuation, ...]:
        """The valuations of these interpretations. Those that agree on the bounds of ranges share their domains."""
        if len(found) > _MAX_VALUATIONS:
            raise SpecError(
                [
                    too_many_diagnostic(
                        f"the constants have {len(found):,} interpretations", self.decl.span, _MAX_VALUATIONS
                    )
                ]
            )
        shared: dict[tuple[Value, ...], Domains] = {}
        valuations = []
        for values in found:
            shape = tuple(values[name] for name in self.deciding)
            if shape not in shared:
                shared[shape] = self._make_evaluator(values).domains
            valuations.append(Valuation(values, shared[shape]))
        return tuple(valuations)


def _evaluate_constant(value: Eval) -> Any:
    """The value of a constant expression. Raises SpecError if it is undefined."""
    try:
        return value((), {})
    except EvaluationError as error:
        raise SpecError([error.diagnostic]) from None
    except CutOff as cut:
        raise SpecError([cut.error.diagnostic]) from None


def _has_integers(type_: ty.Type) -> bool:
    """Whether the type contains unbounded integers, and so has infinitely many values."""
    return any(isinstance(part, ty.Int) for part in ty.types_in(type_))
