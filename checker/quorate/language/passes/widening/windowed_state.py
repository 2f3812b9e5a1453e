"""The variables of a system with `windows`, and the end of a step, which fits their values into the windows."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import replace
from functools import partial

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.counters import counter_in
from quorate.language.analyses.enabled import consumes
from quorate.language.analyses.ranges import is_some
from quorate.language.ir import build
from quorate.language.passes.links import flying_name
from quorate.language.passes.widening.estimates import Estimates
from quorate.language.passes.widening.fair_links import sources
from quorate.language.passes.widening.loose import Credit, credits_of, each_in, holding, is_patient
from quorate.language.passes.widening.sums import (
    PINS,
    Unsupported,
    Window,
    choice,
    equals,
    number,
    origin,
    plus,
    retyped,
)
from quorate.language.traverse import Body, bottom_up, everything, freshened

STORES = "flying", "sent"
_COUNTED, _MOVED = "has taken a fair step", "has moved messages"


class WindowedState:
    """The variables of a spec with these windows. If it `forgets`, messages that have left a window are not tracked.

    If it `resends`, it will get `fair_links`.
    """

    def __init__(self, spec: ir.Spec, windows: Mapping[str, Window], *, forgets: bool, resends: bool) -> None:
        self._spec, self._windows, span = spec, windows, spec.span
        self.moving = [name for name, window in windows.items() if window.moves]
        stores = (v for v in spec.variables if v.kind in STORES)
        self.stores = {v.name: v for v in stores if v.kind == "flying" or self.fields(v.message, windows)}
        self.forgetting = {name for name, store in self.stores.items() if forgets and self._can_forget(store)}
        if forgets and (resends or not self.forgetting):
            raise Unsupported
        assigned = (x for x in everything((spec.actions, spec.procedures)) if isinstance(x, ir.Assign))
        counters = {v.name: counter_in(v.type) for v in spec.variables}
        self.falling = sorted({x.variable for x in assigned if counters[x.variable] in windows and is_decrement(x)})
        self.credits = credits_of(spec, self.stores.values())
        self.credits |= {name: Credit.of(name, span, at_first=True) for name in self.falling}
        self._links = [store for store in self.stores.values() if resends and self.takers(store.message)]
        sent = sorted({name for store in self._links for name in self.fields(store.message, windows).values()})
        self._sources = {name: set() if name in self.moving else sources(spec, name) for name in sent}
        self._new = {name: Credit.of(f"new {name}", span) for name in sent if None not in self._sources[name]}
        self.credits |= {f"new {name}": credit for name, credit in self._new.items()}
        none = build.truth(False, span)
        untracked = {name: self.credits[name].lasts if name in self.forgetting else none for name in self.stores}
        self.estimates = Estimates(spec, windows, untracked)
        self.counted, self.moved = (ir.VariableDecl(x, span, t.Bool(), none, "state") for x in (_COUNTED, _MOVED))

    def variables(self) -> tuple[ir.VariableDecl, ...]:
        span = self._spec.span
        first = {x: number(w.width, span) if w.moves else None for x, w in self._windows.items() if w.has_origin}
        zeros = (ir.VariableDecl(origin(x, span).name, span, self.type(t.Order(x)), first[x], "state") for x in first)
        credits_ = (each.variable for each in self.credits.values())
        return *zeros, *map(self._variable, self._spec.variables), self.counted, self.moved, *credits_

    def initially(self) -> Iterator[ir.Expr]:
        """The initial values in a pinned window, whose pin is not negative."""
        for variable in self._spec.variables:
            counter = self.estimates.places.get(variable.name)
            if counter and self._windows[counter].pin and variable.initial and variable.name != PINS[1]:
                test = build.compare(build.read(variable), ">=" if variable.name in PINS else "==", variable.initial)
                yield self.estimates.formula(test, must=False)

    def type(self, type_: t.Type) -> t.Type:
        if (window := self._windows.get(counter_in(type_) or "")) is None:
            return type_
        span = self._spec.span
        return retyped(type_, t.Range(number(0, span), number(window.width + window.stride * window.moves, span)))

    def _variable(self, variable: ir.VariableDecl) -> ir.VariableDecl:
        counter = self.estimates.places.get(variable.name)
        if counter and variable.initial is None:
            raise Unsupported
        if variable.initial is None or variable.name in self.stores:
            return variable
        if counter and (window := self._windows[counter]).pin:
            middle = {name: number(window.pin - i, variable.span) for i, name in enumerate(PINS)}
            return replace(variable, type=self.type(variable.type), initial=middle.get(variable.name))
        zeros = {origin(x, variable.span): number(self._windows[x].width, variable.span) for x in self.moving}
        initial = bottom_up(
            self.estimates.value(variable.initial, counter), lambda x: zeros.get(x, x) if isinstance(x, ir.Read) else x
        )
        return replace(variable, type=self.type(variable.type), initial=initial)

    def fields(self, kind: str | None, counters: Collection[str]) -> dict[str, str]:
        """The fields of a kind of messages that have one of these counters, each with its counter."""
        fields = t.fields(self._spec, t.Message(str(kind)))
        return {field: name for field, type_ in fields if (name := counter_in(type_)) and name in counters}

    def takers(self, kind: str | None) -> list[ir.ActionDecl]:
        return [action for action in self._spec.actions if action.receives and action.message == kind]

    def _can_forget(self, store: ir.VariableDecl) -> bool:
        """Whether no guard sees an old message once the credit has expired. Only slow steps look at a bag."""
        has_slow = any(v.origin is ir.Origin.SLOWING for v in self._spec.variables)
        awaited = (each for each in self.takers(store.message) if each.fairness and has_slow and store.kind != "sent")
        return bool(self.fields(store.message, self.moving)) and all(
            is_patient(self._spec, each) and consumes(self._spec, each) for each in awaited
        )

    def _field(self, message: ir.Binder, name: str) -> ir.Expr:
        assert isinstance(message.type, t.Message)
        type_ = t.erased(self.type(dict(t.fields(self._spec, message.type))[name]))
        return ir.FieldOf(build.use(message), name, type=type_, span=message.span)

    def vague(self, message: ir.Binder, counters: Collection[str]) -> Iterator[ir.Expr]:
        """For each field with one of these counters, the condition that it has a vague number."""
        for field, counter in self.fields(t.show(message.type), counters).items():
            yield _some(self._field(message, field), partial(self.estimates.is_vague, counter=counter))

    def is_last(self, value: ir.Expr, counter: str) -> ir.Expr:
        """The condition that the value has the last number of a window."""
        return _some(value, partial(equals, self._windows[counter].width))

    def unending(self, message: ir.Binder) -> Iterator[ir.Expr]:
        """The conditions that a message on `fair_links` may stand for infinitely many."""
        for field, counter in self.fields(t.show(message.type), self._windows).items():
            tests = [] if counter in self.moving else [self.is_last(self._field(message, field), counter)]
            yield build.all_of([*tests, self._new[counter].lasts] if counter in self._new else tests)

    def after_assignment(self, name: str) -> Iterator[ir.Statement]:
        """The renewal of the credit of `fair_links`, if the variable is a source."""
        for counter in (each for each in self._new if name in self._sources[each]):
            value = next(build.read(replace(v, type=self.type(v.type))) for v in self._spec.variables if v.name == name)
            yield ir.Choice(((self.is_last(value, counter), (self._new[counter].renewal,)),), (), value.span)

    def fitting(self) -> Iterator[ir.Statement]:
        """The end of a step. It moves the windows, and leaves each tracked message once."""
        span, places = self._spec.span, self.estimates.places
        shifts = {name: ir.Binder("shift", t.Int(), None, span) for name in self.moving}
        for name, shift in shifts.items():
            own = [v for v in self._spec.variables if places.get(v.name) == name]
            reads = [build.read(replace(v, type=self.type(v.type))) for v in own]
            distance = number(0, span)
            for i in range(1, self._windows[name].stride + 1):
                is_last = partial(equals, self._windows[name].width + i)
                found = [_some(each, is_last) for each in reads]
                for store in self.stores.values():
                    for field, m in ((each, each_in(store)) for each in self.fields(store.message, [name])):
                        found.append(build.quantified("exists", [m], _some(self._field(m, field), is_last)))
                distance = choice(build.any_of(found), number(i, span), distance)
            yield ir.Let(shift, distance, span)
            lowered: Body = tuple(ir.Assign(x.name, _lowered(x, shift), span) for x in (*reads, origin(name, span)))
            for store in (each for each in self._links if self.fields(each.message, [name])):
                nothing = build.set_of(t.Set(each_in(store).type), (), span)
                lowered += self._new[name].renewal, ir.Assign(flying_name(str(store.message)), nothing, span)
            yield ir.Choice(((build.not_(equals(0, build.use(shift))), lowered),), (), span)
        moved = [build.truth(False, span)]
        for name, store in self.stores.items():
            moving, m = self.fields(store.message, self.moving), each_in(store)
            if not self._links and any(each.fairness for each in self.takers(store.message)):
                had = build.old(build.quantified("exists", [each_in(store)], build.truth(True, span)))
                moved += (
                    build.all_of([build.not_(equals(0, build.use(shifts[x]))), freshened(had)]) for x in moving.values()
                )
            values = {field: self._field(m, field) for field, _ in t.fields(self._spec, t.Message(str(store.message)))}
            values |= {field: _lowered(values[field], shifts[counter]) for field, counter in moving.items()}
            new = ir.Construct(tuple(values.values()), type=m.type, span=span)
            image: ir.Expr = ir.SetOf((m,), None, new, type=t.Set(m.type), span=span)
            if name in self.forgetting:
                m = ir.Binder("m", m.type, image, span)
                image = build.where(m, build.not_(build.any_of([*self.vague(m, self.moving)])))
            kept = ir.Binder("kept", image.type, None, span)
            yield ir.Let(kept, image, span)
            if store.kind == "flying" or name in self.forgetting:
                count = (ir.Size if store.kind == "sent" else ir.QueueLength)(
                    build.read(store), type=t.Int(), span=span
                )
                has_more = build.compare(count, ">", ir.Size(build.use(kept), type=t.Int(), span=span))
                yield ir.Choice(((has_more, (self.credits[name].renewal,)),), (), span)
            yield holding(store, build.use(kept))
        yield from (each.inheriting for each in self.credits.values() if each.sources)
        yield ir.Assign(self.moved.name, build.any_of(moved), span)


def is_decrement(statement: ir.Assign) -> bool:
    """Whether the statement only lowers its variable, or one entry of it."""
    place: tuple[object, ...] = (statement.variable,)
    value = statement.value
    while isinstance(value, ir.WithAt) and _path(value.operand) == place:
        place, value = (*place, value.key), value.value
    match value:
        case ir.Binary("-", operand, ir.Const(amount)):
            return _path(operand) == place and amount > 0
        case _:
            return isinstance(value, ir.Previous) and _path(value.operand) == place


def _path(x: ir.Expr) -> tuple[object, ...]:
    """The variable and the keys of an entry."""
    return (*_path(x.operand), x.key) if isinstance(x, ir.At) else (x.name if isinstance(x, ir.Read) else None,)


def _some(value: ir.Expr, test: Callable[[ir.Expr], ir.Expr]) -> ir.Expr:
    """The condition that a number in the value passes a test."""
    match value.type:
        case t.Map(key, _):
            each = ir.Binder("key", key, None, value.span)
            return build.quantified("exists", [each], _some(build.at(value, build.use(each)), test))
        case t.Option():
            return build.all_of([is_some(value), _some(build.unwrapped(value), test)])
        case _:
            return test(value)


def _lowered(value: ir.Expr, shift: ir.Binder) -> ir.Expr:
    """The value after a move of its window."""
    match value.type:
        case t.Map(key, _):
            each = ir.Binder("key", key, None, value.span)
            return build.map_of(each, _lowered(build.at(value, build.use(each)), shift))
        case t.Option():
            inner = ir.Lift(_lowered(build.unwrapped(value), shift), type=value.type, span=value.span)
            return choice(is_some(value), inner, value)
        case _:
            is_inside = build.compare(value, ">", build.use(shift))
            return choice(is_inside, plus(value, build.use(shift), -1), number(0, value.span))
