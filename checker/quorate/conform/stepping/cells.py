"""Cells: the parts of the state that a step uses, as far as its arguments show, and those that decide a guard.

A cell is the number of a variable, followed by keys of maps and at most one element of a set. It includes all longer
cells. A construct without a case of its own uses whole variables.
"""

from collections.abc import Iterable, Iterator, Mapping
from itertools import compress, count
from operator import is_not
from typing import Final, NamedTuple

from quorate.conform.stepping.folding import surely_equal
from quorate.conform.stepping.single_step import Driver
from quorate.interpret.closures import Env
from quorate.interpret.domains import Domains, Value
from quorate.interpret.evaluate import OLD
from quorate.interpret.interpreter import State
from quorate.interpret.witness import bindings
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.ir import build
from quorate.language.traverse import children, expressions, free_uids, statements

type Cell = tuple[Value, ...]

ANY: Final = object()
"""A key that is not known."""

_MAX_CHANGES = 32  # keys of one value; more of them count as a change of the whole value


def overlap(one: Cell, other: Cell) -> bool:
    return all(a is ANY or b is ANY or a == b for a, b in zip(one, other, strict=False))


class Effect(NamedTuple):
    """The cells that a step may write, and those that it may read outside of its guards."""

    writes: set[Cell]
    inputs: set[Cell]


class Cells:
    """Finds cells in one instance. In all methods, `names` has the bound names whose values are known, by uid."""

    def __init__(self, driver: Driver, domains: Domains) -> None:
        self._driver, self._domains, self._spec = driver, domains, driver.spec
        self._numbers = {variable.name: i for i, variable in enumerate(self._spec.variables)}
        self._definitions = {each.name: each for each in self._spec.definitions}
        self._procedures = {each.name: each for each in self._spec.procedures}
        self._fields = [(i, v.type) for i, v in enumerate(self._spec.variables) if not v.holds_messages]
        self.unknown: set[int] = set()  # variables whose first value a slice must not use

    def effect(self, number: int, names: Mapping[int, Value]) -> Effect:
        """The cells of an action."""
        action = self._spec.actions[number]
        found = Effect(set(), self.reads([b.domain for b in action.parameters], names))
        self._add_effects((*action.body, *action.ghost_updates), dict(names), found)
        return found

    def _add_effects(self, body: Iterable[ir.Statement], names: dict[int, Value], found: Effect) -> None:
        for statement in statements(body):
            used = list(expressions(statement))
            match statement:
                case ir.Require():
                    continue
                case ir.Assign(variable, value):
                    keys, rest = _updated_keys(value, variable, ())
                    found.writes.add((self._numbers[variable], *(_known_key(key, names) for key in keys)))
                    used = [*keys, *rest]
                case ir.Let(binder, value):
                    names[binder.uid] = _known_key(value, names)
                case ir.Invoke(name, arguments):
                    procedure = self._procedures[name]
                    self._add_effects(procedure.body, _bind_arguments(procedure.parameters, arguments, names), found)
            found.inputs.update(self.reads(used, names))

    def reads(self, exprs: Iterable[ir.Expr | None], names: Mapping[int, Value]) -> set[Cell]:
        found: set[Cell] = set()
        for expr in filter(None, exprs):
            variable, keys = _access_path(expr)
            if variable in self._numbers:
                found |= {(self._numbers[variable], *(_known_key(key, names) for key in keys))} | self.reads(
                    keys, names
                )
                continue
            if isinstance(expr, ir.Call):
                definition = self._definitions[expr.name]
                found |= self.reads([definition.body], _bind_arguments(definition.parameters, expr.arguments, names))
            found |= self.reads(children(expr), names)
        return found

    def deciding_cells(self, formula: ir.Expr, verdict: bool, state: State, names: Env) -> set[Cell]:
        """Cells whose values suffice to give the formula its truth value in the state, which must be `verdict`.

        Raises EvaluationError.
        """
        old = names.get(OLD)
        names = {OLD: old, **{uid: names[uid] for uid in free_uids(formula)}}  # the others are left from its evaluation

        def holds(part: ir.Expr, names: Env) -> bool:
            return bool(self._driver.evaluate(part, state, names, old))

        def of(*parts: tuple[ir.Expr | None, bool], names: Env = names) -> set[Cell]:
            return {cell for part, value in parts if part for cell in self.deciding_cells(part, value, state, names)}

        match formula:
            case ir.Not(operand):
                return of((operand, not verdict))
            case ir.And(items=items) | ir.Or(items=items) if isinstance(formula, ir.And) == verdict:
                return of(*((item, verdict) for item in items))
            case ir.And(items=items) | ir.Or(items=items):
                return of((next(item for item in items if holds(item, names) == verdict), verdict))
            case ir.Binary("=>", left, right) if not verdict:
                return of((left, True), (right, False))
            case ir.Call(name, arguments):
                definition = self._definitions[name]
                values = (self._driver.evaluate(each, state, names, old) for each in arguments)
                inner = {b.uid: value for b, value in zip(definition.parameters, values, strict=True)}
                return self.reads(arguments, names) | of((definition.body, verdict), names=names | inner)
            case ir.Quantified(kind, binders, where, body) if verdict == (kind == "exists"):
                for chosen in bindings(self._driver, binders, state, names, old):
                    if (where is None or holds(where, chosen)) and holds(body, chosen) == verdict:
                        members = [build.compare(build.use(b), "in", b.domain) for b in binders if b.domain]
                        return self.reads(members, chosen) | of((where, True), (body, verdict), names=chosen)
            case ir.Quantified(binders=(ir.Binder(domain=ir.Read(type=ty.Set()) as domain), *_)):
                if not self._driver.evaluate(domain, state, names, old):
                    return self.reads([domain], names)
        return self.reads([formula], names)

    def cell_at(self, variable: int, places: Iterable[int]) -> Cell:
        """The cell that contains a part of a variable, which is given by positions."""
        cell, type_ = [variable], self._spec.variables[variable].type
        for place in places:
            if not isinstance(type_, ty.Map):
                break
            cell.append(self._domains.values(type_.key, self._spec.span)[place])
            type_ = type_.value
        return tuple(cell)

    def changed_cells(self, before: State, after: State) -> list[Cell]:
        """The cells in which two states differ, without those of messages."""
        differing = [(i, type_) for i, type_ in self._fields if before[i] is not after[i]]
        return [cell for i, type_ in differing for cell in self._changed_parts((i,), type_, before[i], after[i])]

    def _changed_parts(self, cell: Cell, type_: ty.Type, old: Value, new: Value) -> Iterator[Cell]:
        if isinstance(type_, ty.Map) and isinstance(old, tuple) and isinstance(new, tuple):
            places = [i for i in compress(count(), map(is_not, old, new)) if not surely_equal(old[i], new[i])]
            if len(places) > _MAX_CHANGES:
                yield cell
                return
            keys = self._domains.values(type_.key, self._spec.span)
            for i in places:
                yield from self._changed_parts((*cell, keys[i]), type_.value, old[i], new[i])
        elif isinstance(old, frozenset) and isinstance(new, frozenset) and len(items := old ^ new) <= _MAX_CHANGES:
            yield from ((*cell, item) for item in items)
        elif not surely_equal(old, new):
            yield cell


def _known_key(expr: ir.Expr, names: Mapping[int, Value]) -> Value:
    match expr:
        case ir.Local(uid=uid):
            return names.get(uid, ANY)
        case ir.Const(value):
            return value
        case ir.Construct(fields):
            values = tuple(_known_key(each, names) for each in fields)
            return ANY if any(value is ANY for value in values) else values
        case _:
            return ANY


def _bind_arguments(
    binders: Iterable[ir.Binder], arguments: Iterable[ir.Expr], names: Mapping[int, Value]
) -> dict[int, Value]:
    return {binder.uid: _known_key(argument, names) for binder, argument in zip(binders, arguments, strict=True)}


def _access_path(expr: ir.Expr) -> tuple[str, tuple[ir.Expr, ...]]:
    """The name and the keys of `x[a][b]` or `b in x[a]`. The name is empty for other expressions."""
    match expr:
        case ir.Read(name=name):
            return name, ()
        case ir.At(ir.Node(type=ty.Map()) as whole, key) | ir.Binary("in", key, ir.Node(type=ty.Set()) as whole):
            name, keys = _access_path(whole)
            return name, (*keys, key)
        case _:
            return "", ()


def _updated_keys(
    value: ir.Expr, variable: str, keys: tuple[ir.Expr, ...]
) -> tuple[tuple[ir.Expr, ...], list[ir.Expr]]:
    """For a new value of the variable at these keys: the keys of the part that changes, and what else is evaluated."""
    match value:
        case ir.WithAt(ir.Node(type=ty.Map()) as whole, key, part) if _access_path(whole) == (variable, keys):
            return _updated_keys(part, variable, (*keys, key))
        case ir.Binary("union" | "minus", whole, ir.SetLiteral((item,))) if _access_path(whole) == (variable, keys):
            return (*keys, item), []
        case _:
            return keys, [value]
