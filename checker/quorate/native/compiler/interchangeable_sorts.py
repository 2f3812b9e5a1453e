"""Symmetry reduction: the sorts whose elements are interchangeable in an instance.

No literal of the language names an element, so the user need not declare symmetry. Only quorums and constants that an
instance lists can distinguish elements. For such sorts, only the permutations that preserve these lists are used.
"""

import itertools
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from math import factorial
from typing import assert_never

from quorate.interpret.domains import Value
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.first_elements import sorts_ordered_by_choose
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.native.compiler.lower.encoding import Encoding
from quorate.native.compiler.shapes import FiniteShape, Shape, parts
from quorate.search.engine import GOALS
from quorate.search.problem import Goal
from quorate.support.frozen import frozen

ALLOWED = Allowlist(
    "it", groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS | GOALS
)
"""The constructs that treat all elements of a sort alike, and `choose`, whose sorts are not permuted."""

MAX_SORTS, MAX_ELEMENTS, MAX_LISTED = 8, 16, 7
"""Two limits of model.h, and the maximum size of a sort whose permutations are listed as only some are allowed."""


@frozen
class PermutedSort:
    """A sort whose elements can be permuted. `rows`: the allowed permutations, or None for all.

    `fixed`: this many elements, from the first on, keep their names.
    """

    name: str
    size: int
    rows: tuple[tuple[int, ...], ...] | None
    fixed: int = 0


def permuted_sorts(encoding: Encoding, goals: Sequence[Goal] = ()) -> tuple[PermutedSort, ...]:
    """The sorts that symmetry reduction permutes, in order of declaration."""
    if _symmetry_obstacle(encoding, goals):
        return ()
    found, ordered = [], sorts_ordered_by_choose(encoding.instance.spec, encoding.instance.decl, *goals)
    for name, size in _sorts_in_states(encoding):
        if name in ordered:
            continue
        if not _symmetry_breakers(encoding, name) and size <= MAX_ELEMENTS:
            found.append(PermutedSort(name, size, None))
        elif size <= MAX_LISTED:
            rows = tuple(
                row for row in itertools.permutations(range(size)) if _preserves_constants(encoding, name, row)
            )
            if len(rows) > 1:
                found.append(PermutedSort(name, size, None if len(rows) == factorial(size) else rows))
    return tuple(found[:MAX_SORTS])


def explain_unpermuted_sorts(encoding: Encoding, goals: Sequence[Goal], sorts: Iterable[PermutedSort]) -> Iterator[str]:
    """A sentence for each sort that is not among the permuted ones, although it could make a difference."""
    if obstacle := _symmetry_obstacle(encoding, goals):
        yield f"symmetry reduction is not used: {obstacle}"
        return
    permuted, relevant = [sort.name for sort in sorts], [*_sorts_in_states(encoding)]
    if not relevant:
        yield "symmetry reduction is not used: no sort with several elements is part of the state"
    ordered = sorts_ordered_by_choose(
        encoding.instance.spec, encoding.instance.decl, *goals
    )  # each verdict names these
    for name, size in relevant:
        if name in permuted or name in ordered:
            continue
        lists = ", ".join(f"`{each}`" for each in _symmetry_breakers(encoding, name))
        most = MAX_LISTED if lists else MAX_ELEMENTS
        if len(permuted) == MAX_SORTS:
            why = f"it supports at most {MAX_SORTS} sorts"
        elif size > most:
            why = f"it supports at most {most} elements" + (f" of a sort that occurs in {lists}" if lists else "")
        elif len(encoding.instance.valuations) > 1:
            why = f"a renaming must keep each possible value of {lists}; an instance with one value may allow it"
        else:
            why = f"every renaming changes {lists}"
        yield f"symmetry reduction is not used for `{name}`: {why}"


def _symmetry_obstacle(encoding: Encoding, goals: Sequence[Goal]) -> str | None:
    return ALLOWED.obstacle(encoding.instance.spec, encoding.instance.decl, *goals)


def _sorts_in_states(encoding: Encoding) -> Iterator[tuple[str, int]]:
    """The names and sizes of the sorts that have several elements and occur in states."""
    for decl in encoding.analysis.spec.sorts:
        size = encoding.domains.sizes[decl.name]
        if size > 1 and any(contains_sorts(encoding, field.shape, {decl.name}) for field in encoding.layout.fields):
            yield decl.name, size


def fix_liveness_elements(sorts: Iterable[PermutedSort], spec: ir.Spec) -> Iterator[PermutedSort]:
    """The permutations that fix the elements for which liveness properties are checked.

    If a clause binds k names of a sort, these are its first k elements. If not all permutations of the sort are
    allowed, the clause is checked for all elements.
    """
    bound = [[b.type for b in clause.binders] for property_ in spec.liveness for clause in property_.clauses]
    for sort in sorts:
        fixed = max((types.count(ty.Sort(sort.name)) for types in bound), default=0)
        if fixed == 0 or (sort.rows is None and sort.size - fixed > 1):
            yield replace(sort, fixed=fixed)


def contains_sorts(encoding: Encoding, shape: Shape, sorts: set[str]) -> bool:
    """Whether values of the shape contain elements of one of the sorts, or quorums of them."""
    for part in parts(shape):
        match part:
            case FiniteShape(ty.Sort(name), _) if name in sorts:
                return True
            case FiniteShape(ty.Quorum(name), _) if _quorum_sort_name(encoding, name) in sorts:
                return True
    return False


def _quorum_sort_name(encoding: Encoding, quorum: str) -> str:
    of = encoding.element_shape(quorum).type
    assert isinstance(of, ty.Sort | ty.Order)
    return of.name


def _symmetry_breakers(encoding: Encoding, sort: str) -> list[str]:
    """The listed quorums and the constants that can distinguish elements of the sort."""
    spec, families = encoding.analysis.spec, dict(encoding.instance.decl.quorums)
    listed = [q.name for q in spec.quorums if isinstance(families.get(q.name), ir.Listed)]
    constants = [c.name for c in spec.constants if contains_sorts(encoding, encoding.constant(c.name)[0], {sort})]
    return [name for name in listed if _quorum_sort_name(encoding, name) == sort] + constants


def _preserves_constants(encoding: Encoding, sort: str, row: tuple[int, ...]) -> bool:
    """Whether a permutation preserves all quorum families and constants of the instance."""
    for quorum in encoding.analysis.spec.quorums:
        family = set(encoding.domains.families[quorum.name])
        if (
            _quorum_sort_name(encoding, quorum.name) == sort
            and {frozenset(row[e] for e in m) for m in family} != family
        ):
            return False
    return all(
        permute_value(encoding, constant.type, world.constants[constant.name], sort, row)
        == world.constants[constant.name]
        for world in encoding.instance.valuations
        for constant in encoding.analysis.spec.constants
    )


def permute_value(encoding: Encoding, type_: ty.Type, value: Value, sort: str, row: tuple[int, ...]) -> Value:
    """A value after a permutation of the elements of a sort: element e becomes row[e]."""

    def go(type_: ty.Type, value: Value) -> Value:
        match type_:
            case ty.Sort(name):
                return row[value] if name == sort else value
            case ty.Quorum(name) if _quorum_sort_name(encoding, name) == sort:
                family = encoding.domains.families[name]
                return family.index(frozenset(row[e] for e in family[value]))
            case ty.Option(item):
                return None if value is None else go(item, value)
            case ty.Record() | ty.Message():
                pairs = zip(encoding.domains.fields(type_), value, strict=True)
                return tuple(go(item, x) for (_, item), x in pairs)
            case ty.Map(key, item):
                keys = encoding.domains.values(key, encoding.analysis.spec.span)
                entries = {go(key, k): go(item, x) for k, x in zip(keys, value, strict=True)}
                return tuple(entries[k] for k in keys)
            case ty.Set(item):
                return frozenset(go(item, x) for x in value)
            case ty.Seq(_, item):
                return tuple(go(item, x) for x in value)
            case ty.Bool() | ty.Int() | ty.Range() | ty.Order() | ty.Quorum() | ty.Enum():
                return value
            case ty.Bag() | ty.Queue():
                raise TypeError(f"a constant cannot be of type {ty.show(type_)}")
            case _:
                assert_never(type_)

    return go(type_, value)
