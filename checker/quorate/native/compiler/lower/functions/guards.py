"""The order of guards and choices in an action: each guard is tested as soon as the choices that it needs are made.

A guard moves out of the loops for choices that it does not depend on. An item that can fail or reach a bound does not
move before earlier items. So native code reports the same errors and bounds as the interpreter.
"""

from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import assert_never

from quorate.language import ir
from quorate.language.analyses.expressions import Analysis, has_range
from quorate.language.control_paths import Bound, Check, Choose, Define, Guard, Item, Path
from quorate.language.traverse import free_uids, substitute
from quorate.support.frozen import frozen


@frozen
class Fork:
    """The common items of several paths, and how the paths continue: as one path, or as one fork for each branch."""

    items: tuple[Item, ...]
    end: Path | tuple[Fork, ...]


def fork_tree(all_paths: Sequence[Path], start: int = 0) -> Fork:
    """The paths as a tree that branches where they first differ."""
    first = all_paths[0]
    end = start
    while end < min(len(p.items) for p in all_paths) and all(p.items[end] == first.items[end] for p in all_paths):
        end += 1
    common = first.items[start:end]
    if len(all_paths) == 1:
        return Fork(common, first)
    groups: dict[Item | None, list[Path]] = {}
    for path in all_paths:
        groups.setdefault(path.items[end] if end < len(path.items) else None, []).append(path)
    return Fork(common, tuple(fork_tree(group, end) for group in groups.values()))


# --- unnecessary choices ----------------------------------------------------------------------------


def eliminate_parameters(
    parameters: tuple[ir.Binder, ...], all_paths: tuple[Path, ...], analysis: Analysis
) -> tuple[tuple[ir.Binder, ...], tuple[Path, ...]]:
    """Eliminate each parameter that must equal a field of another parameter.

    For example, if an action begins with the guard `m.to == self`, then `m.to` replaces `self`. One loop over the
    messages is then enough, instead of one for each possible receiver.
    """
    for item in fork_tree(all_paths).items:
        if not _cannot_fail(item, analysis):
            break
        match item:
            case Guard(ir.Binary("==", ir.FieldOf(operand=ir.Local(uid=whole)) as field, ir.Local(uid=uid))):
                pass
            case _:
                continue
        binder = next((b for b in parameters if b.uid == uid), None)
        source = next((b for b in parameters if b.uid == whole), None)
        if binder is None or source is None or binder.domain is not None or binder.type != field.type:
            continue
        if source.domain is not None and has_range(binder.type, analysis.spec):
            continue  # the field of a computed value can be out of range, and then equals no value of the parameter
        if not any(b.domain is not None and uid in free_uids(b.domain) for b in parameters):
            rest = tuple(b for b in parameters if b is not binder)
            return eliminate_parameters(
                rest, tuple(_substitute_parameter(path, item, uid, field) for path in all_paths), analysis
            )
    return parameters, all_paths


def _substitute_parameter(path: Path, guard: Item, uid: int, value: ir.Expr) -> Path:
    """The path with a value in place of a parameter, and without the guard that defines it."""

    def put(expr: ir.Expr) -> ir.Expr:
        return substitute(expr, {uid: value})

    items = tuple(_map_expressions(put, item) for item in path.items if item != guard)
    return replace(path, items=items, updates=tuple(replace(u, value=put(u.value)) for u in path.updates))


def _map_expressions(put: Callable[[ir.Expr], ir.Expr], item: Item) -> Item:
    """The item after applying `put` to its expressions."""
    match item:
        case Guard(condition) | Bound(condition):
            return replace(item, condition=put(condition))
        case Define(_, value) | Check(_, value):
            return replace(item, value=put(value))
        case Choose(binder, where):
            domain = None if binder.domain is None else put(binder.domain)
            return replace(item, binder=replace(binder, domain=domain), where=None if where is None else put(where))
        case _:
            assert_never(item)


# --- order of evaluation ----------------------------------------------------------------------------


def schedule_items(
    parameters: Sequence[ir.Binder], items: Sequence[Item], analysis: Analysis, empty: Sequence[bool]
) -> list[list[Item]]:
    """The items to evaluate after 0, 1, 2, … choices, in one slot each. A `Choose` is the first item of its slot.

    `empty`: for each parameter, whether it may have no possible value.
    """
    slot_of = {binder.uid: i for i, binder in enumerate(parameters, 1)}
    slots: list[list[Item]] = [[] for _ in range(len(parameters) + 1)]
    certain = max((i for i, none in enumerate(empty, 1) if none), default=0)
    # No guard comes before a domain that may be undefined, because it would hide this.
    partial = (i for i, b in enumerate(parameters, 1) if b.domain is not None and not analysis.is_total(b.domain))
    latest = floor = max(partial, default=0)
    for item in items:
        if isinstance(item, Choose):
            slots.append([item])
            slot = len(slots) - 1
            slot_of[item.binder.uid] = slot
            latest = certain = slot
            floor = slot if not _cannot_fail(item, analysis) else floor
            continue
        used = free_uids(item.condition if isinstance(item, Guard | Bound) else item.value)
        needs = max((slot_of.get(uid, 0) for uid in used), default=0)
        if _cannot_fail(item, analysis):
            slot = max(needs, floor)
        else:
            slot = floor = max(needs, floor, latest, certain)
        latest = max(latest, slot)
        slots[slot].append(item)
        if isinstance(item, Define):
            slot_of[item.binder.uid] = slot if not _cannot_fail(item, analysis) else needs
    return slots


def _cannot_fail(item: Item, analysis: Analysis) -> bool:
    """Whether the item can neither fail nor reach a bound."""
    match item:
        case Guard(value) | Define(_, value):
            return analysis.is_total(value)
        case Choose(binder, where):
            return analysis.is_total(where, binder.domain)
        case Bound() | Check():
            return False
        case _:
            assert_never(item)
