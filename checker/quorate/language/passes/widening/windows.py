"""Counters of which only a window is kept, such as the latest term, the last ticks of a clock, or a short backlog.

A counter is all that has one unbounded type, or one order that is not of nodes. If steps compare its places with each
other and never count down, its window *moves* with the greatest number so far, and all that is older becomes 0.
Otherwise it stays at 0, and greater numbers become its last one. A window around a pin of `positions` does not move
either, and is vague at both ends. Any width is sound. The spec must be `allowed`, so all fairness is for one choice of
the parameters, and that of handlers is weak, except on `fair_links`. All bags become `loose`.

Each real step has a counterpart, since guards, premises and assumptions need only be possible, while a goal must be
certain. Fairness needs more, because an action may be enabled here although the real one is not:

* Each fair step that concerns a counter or a loose bag negates a variable, so it counts as taken.
* Such an action can also be *idle*, and do only this, unless the real one is certain to be enabled. The counterpart of
  a real run does so in turn for each fairness group. So each group is either idle again and again, or from some point
  on enabled only if the real one is. This keeps weak and strong fairness. The property must not exclude such an
  action, and its `fair where` must not concern a counter. The tick of a recurrence is fair only where that is certain.
* A handler is fair to each message, and messages move with the window until they are vague. So it can be idle after
  a move. Its fairness to such a message then matters only if the window finally rests.
* A message with a vague number stands for several. Once the window rests, weak fairness is about one of them, which
  stays until its receiver takes it, or until its link breaks and loses all. If it has more takers, they can be idle.
  A loss that the property excludes finally takes none.
* A variable cannot count down forever unless it also gets other values. So it needs a `Credit` to stay vague.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.counters import counter_in
from quorate.language.analyses.enabled import Enabled
from quorate.language.analyses.endless import node_orders
from quorate.language.analyses.unbounded import unbounded_types
from quorate.language.ir import build
from quorate.language.passes.recurrences import is_added
from quorate.language.passes.widening.fair_links import with_fair_links
from quorate.language.passes.widening.loose import each_in
from quorate.language.passes.widening.sums import PINS, Term, Unsupported, Window, retyped
from quorate.language.passes.widening.windowed_state import STORES, WindowedState, is_decrement
from quorate.language.traverse import Body, expressions, free, freshened, reached, rewritten

_WIDEST = 24
_FITTING = "fit the windows"


def windowed_counters(spec: ir.Spec) -> list[str]:
    """The counters that some variable has, and only in options, maps and the fields of messages."""
    found, refused = set[str | None](), set[str | None]()
    for variable in spec.variables:
        message = t.Message(str(variable.message))
        fields = t.fields(spec, message) if variable.kind in STORES else [("", variable.type)]
        for _, type_ in fields:
            found.add(own := counter_in(type_))
            refused.update(map(counter_in, t.types_in(retyped(type_, t.Bool()) if own else type_, spec)))
    return sorted(
        {*unbounded_types(spec), *({order.name for order in spec.orders} - node_orders(spec))} & (found - refused)
    )


def without_cuts(spec: ir.Spec, counters: Collection[str]) -> ir.Spec:
    """The spec to which `with_bounds` adds nothing for these counters."""
    return replace(spec, constants=tuple(replace(c, origin=None) if c.name in counters else c for c in spec.constants))


def with_windows(
    graph: ir.Spec, decl: ir.InstanceDecl, counters: Collection[str], *, forgets: bool, resends: bool, margin: int
) -> ir.Spec:
    """A result of `split_liveness` for `without_cuts`, with windows for these counters. Raises Unsupported.

    If it `forgets`, messages that have left a window are not tracked. If it `resends`, it gets `fair_links`.
    A pinned window begins a `margin` of steps earlier, so that a wrong guess at its edge does not reach the pin.
    """
    pinned = {counter_in(v.type) for v in graph.variables if v.name in PINS}
    if not pinned.issubset(counters) or (margin and not pinned):
        raise Unsupported
    trial = _Pass(graph, dict.fromkeys(counters, Window(1, 1, moves=False)), forgets=False, resends=resends)
    trial.applied()
    sizes = {v.name: v.type for v in graph.variables if counter_in(v.type) not in counters} | dict(decl.constants)

    def size(part: object) -> int:
        """A guess for the greatest value of an expression."""
        parts = [*reached(graph, part)]
        named = (size(sizes.get(each.name)) for each in parts if isinstance(each, ir.Read))
        return max([0, *named, *(x.value for x in parts if isinstance(x, ir.Const) and x.type == t.Int())])

    def offset(terms: list[Term]) -> int:
        return abs(sum(each.sign * size(each.value) for each in terms if not each.counter))

    def window(name: str) -> Window:
        def own(terms: list[Term]) -> int:
            return sum(each.counter == name for each in terms)

        stored = [terms for (counter, _), terms in trial.estimates.stored.items() if counter == name]
        compared = [terms for terms in trial.estimates.compared if own(terms)]
        stride, far = max([1, *map(offset, stored)]), {0, *map(offset, compared)}
        if name in pinned:
            reach = max(stride, *far)
            pin = 1 + reach + margin * stride
            return Window(pin + reach, stride, moves=False, pin=pin)
        if all(own(terms) == 1 for terms in compared) or name in map(trial.estimates.places.get, trial.state.falling):
            return Window(max(stride, *far) + 1, stride, moves=False)
        ahead = [offset(terms) for terms in stored if own(terms)]  # the deadlines of a clock are ahead of it
        lead = max(ahead) if sum(ahead) > 1 else 0
        return Window(lead + max({0} | far - {lead}) + 1, stride, moves=True)

    windows = {name: window(name) for name in counters}
    if any(each.width + each.stride > _WIDEST for each in windows.values()):
        raise Unsupported
    wider = _Pass(graph, windows, forgets=forgets, resends=resends).applied()
    return with_fair_links(wider) if resends else wider


class _Pass:
    def __init__(self, spec: ir.Spec, windows: Mapping[str, Window], *, forgets: bool, resends: bool) -> None:
        self._spec, self._windows, self._resends = spec, windows, resends
        self.state = WindowedState(spec, windows, forgets=forgets, resends=resends)
        self.estimates = self.state.estimates
        unbounded = rewritten(spec, lambda statement: () if isinstance(statement, ir.Within) else (statement,))
        plain = tuple(replace(v, kind="state", origin=None) for v in spec.variables)  # each change counts here
        self._real = replace(unbounded, variables=(*plain, self.state.counted))

    def applied(self) -> ir.Spec:
        spec, estimates, span = self._spec, self.estimates, self._spec.span
        procedures = [replace(p, parameters=self._names(p.parameters), body=self.body(p.body)) for p in spec.procedures]
        actions = [new for pair in zip(spec.actions, self._real.actions, strict=True) for new in self._actions(*pair)]
        estimates.outer = None
        (property_,) = spec.liveness
        clauses = (
            replace(
                clause,
                binders=self._names(clause.binders),
                premise=clause.premise and estimates.checked(clause.premise, must=False),
                goal=estimates.checked(clause.goal, must=True),
            )
            for clause in property_.clauses
        )
        assumed = tuple(estimates.checked(each, must=False) for each in property_.assumed)
        lasting = {name for name, store in self.state.stores.items() if store.kind == "sent"}
        return replace(
            spec,
            variables=self.state.variables(),
            initially=tuple(self.state.initially()),
            messages=tuple(
                replace(m, fields=tuple((f, self.state.type(x)) for f, x in m.fields)) for m in spec.messages
            ),
            actions=(*actions, *(each.expiry for name, each in self.state.credits.items() if name not in lasting)),
            procedures=(*procedures, ir.ProcedureDecl(_FITTING, span, (), tuple(self.state.fitting()))),
            definitions=tuple(each for each in spec.definitions if not estimates.concerns(each.body)),
            liveness=(replace(property_, clauses=tuple(clauses), assumed=assumed),),
            rankings=(),
        )

    def _names(self, binders: tuple[ir.Binder, ...]) -> tuple[ir.Binder, ...]:
        """The names with their new types. The window must not affect which values they can have."""
        if any(each.domain and self.estimates.concerns(each.domain) for each in binders):
            raise Unsupported
        return tuple(replace(b, type=self.state.type(b.type)) if b.uid in self.estimates.places else b for b in binders)

    def _actions(self, action: ir.ActionDecl, real: ir.ActionDecl) -> Iterator[ir.ActionDecl]:
        """The action, and a copy for the messages that are not tracked. `real` has no bounds."""
        estimates, span, fairness = self.estimates, action.span, action.fairness
        store = next((v for v in self.state.stores.values() if action.receives and v.message == action.message), None)
        self._names(action.parameters[:-1] if store else action.parameters)
        if fairness and fairness.where and estimates.concerns(fairness.where):
            if not is_added(action):
                raise Unsupported
            estimates.outer = None
            action = replace(action, fairness=replace(fairness, where=estimates.checked(fairness.where, must=True)))
        parts = [*reached(self._spec, action.body)]
        places = (x.variable for x in parts if isinstance(x, ir.Assign))
        is_own = any(isinstance(x, ir.Node) and estimates.concerns(x) for x in parts)
        if not (is_own or store or any(each in estimates.places for each in places)):
            yield action
            return
        aging = [each.aging for each in self.state.credits.values()]
        body: Body = (*aging, *self.body(action.body), ir.Invoke(_FITTING, (), span))
        yield replace(action, body=self._or_idle(real, body, store) if fairness else body)
        if store and store.name in self.state.forgetting:
            *others, m = action.parameters
            old = replace(m, domain=None, uid=ir.new_uid())
            m = replace(m, domain=build.where(old, build.any_of([*self.state.vague(old, self.state.moving)])))
            body = (
                ir.Require(self.state.credits[store.name].lasts, span),
                *aging,
                *self.body(action.body, untracked=True),
                body[-1],
            )
            yield replace(action, parameters=(*others, m), body=body, fairness=None)

    def _or_idle(self, real: ir.ActionDecl, body: Body, store: ir.VariableDecl | None) -> Body:
        """The body of a fair action, which counts as a change, and can be idle."""
        estimates, span = self.estimates, real.span
        if real.qualified in (excluded := self._spec.liveness[0].excluded):
            raise Unsupported
        takers = self.state.takers(store.message) if store else []
        is_contested = sum(each.kind != "lose" or each.qualified not in excluded for each in takers) > 1
        doubts = [*self.state.vague(real.parameters[-1], self._windows)] if is_contested else []
        if self._resends:
            doubts = [*self.state.unending(real.parameters[-1])] if store else []
            real = replace(real, body=(*real.body, build.negate_once(self.state.counted)))
        elif store and self.state.fields(store.message, self.state.moving):
            doubts.append(build.read(self.state.moved))
        enabled = Enabled(self._real).formula(replace(real, parameters=(), fairness=ir.Fairness("weak", None, span)))
        estimates.outer, compared = None, [*estimates.compared]
        may, must = (estimates.formula(enabled, must=each) for each in (False, True))
        estimates.compared = compared
        is_idle = ir.Binder("idle", t.Bool(), None, span)
        unmoved = ir.Assign(self.state.moved.name, build.truth(False, span), span)
        is_enabled = ir.Binder("enabled", t.Bool(), None, span)
        guard = ir.Require(build.use(is_enabled), span)
        idle = guard, ir.Require(build.any_of([*doubts, build.not_(must)]), span), unmoved
        either = ir.Choice(((build.use(is_idle), idle),), body, span)
        # The guard comes last, because a step that turns out to be disabled can still have an undefined operation.
        last = guard, build.negate_once(self.state.counted)
        return ir.Let(is_enabled, may, span), ir.Pick(is_idle, None, span), either, *last

    def body(self, body: Body, *, untracked: bool = False) -> Body:
        """The statements with their guesses. With `untracked`, the message that they receive is not in its bag."""
        found: list[ir.Statement] = []
        for statement in body:
            found += (ir.Require(each, each.span) for each in self.estimates.checks(*_evaluated(statement)))
            self.estimates.outer = frozenset[int]().union(*map(free, expressions(statement)))
            if isinstance(statement, ir.Pick):  # its guesses come before its name
                self.estimates.outer -= {statement.binder.uid}
            outer, self.estimates.guesses = self.estimates.guesses, []
            changed = [*self._statement(statement, untracked)]
            found += (*self.estimates.guesses, *changed)
            self.estimates.guesses = outer
        return tuple(found)

    def _statement(self, statement: ir.Statement, untracked: bool) -> Iterator[ir.Statement]:
        estimates, span = self.estimates, statement.span
        match statement:
            case ir.Require(condition):
                yield replace(statement, condition=estimates.formula(condition, must=False))
            case ir.Within(condition):
                yield replace(statement, condition=estimates.formula(condition, must=True))
            case ir.Pick(binder, where):
                (binder,) = self._names((binder,))
                yield ir.Pick(binder, where and estimates.checked(where, must=False), span)
            case ir.Let(binder, value):
                yield from estimates.named(binder, value)
            case ir.Invoke(name, arguments):
                called = next(each for each in self._spec.procedures if each.name == name)
                counters = (estimates.places.get(each.uid) for each in called.parameters)
                yield ir.Invoke(name, tuple(map(estimates.value, arguments, counters)), span)
            case ir.Choice(branches, otherwise):
                tests = [estimates.value(test) for test, _ in branches]
                *blocks, last = (self.body(x, untracked=untracked) for x in (*(x for _, x in branches), otherwise))
                yield ir.Choice(tuple(zip(tests, blocks, strict=True)), last, span)
            case ir.Assign(name, ir.BagWithout(ir.Read(), ir.Local())) if name in self.state.stores:
                stays = ir.Binder("stays", t.Bool(), None, span)
                if not untracked:
                    yield ir.Pick(stays, build.compare(build.use(stays), "=>", self.state.credits[name].lasts), span)
                    yield ir.Choice(((build.not_(build.use(stays)), (statement,)),), (), span)
            case ir.Assign(name, value) if name in self.state.stores:
                yield replace(statement, value=self._update(value, self.state.stores[name]))
            case ir.Assign(name, value):
                new = estimates.value(value, estimates.places.get(name))
                if name in self.state.falling and is_decrement(statement):
                    is_vague = self.state.is_last(_entry(new), estimates.places[name])
                    yield ir.Require(build.compare(is_vague, "=>", self.state.credits[name].lasts), span)
                elif name in self.state.falling:
                    yield self.state.credits[name].renewal
                yield replace(statement, value=new)
                yield from self.state.after_assignment(name)
            case _:
                raise Unsupported

    def _update(self, x: ir.Expr, store: ir.VariableDecl) -> ir.Expr:
        """The new value of a store. The messages of one `send` to a bag have equal counters, so that none merge."""
        match x:
            case ir.Read(store.name):
                return x
            case ir.BagWithAll(ir.Empty(), ir.SetOf((m,), ir.Node() as where, ir.Local()) as kept) if (
                m.domain == each_in(store).domain
            ):
                self.estimates.outer = None
                return replace(x, messages=replace(kept, where=self.estimates.value(where)))
            case ir.BagWith(whole, new):
                return replace(x, bag=self._update(whole, store), message=self.estimates.value(new))
            case ir.BagWithAll(whole, ir.SetOf(names, _, ir.Construct(values)) as new) if all(
                free(value).isdisjoint(each.uid for each in names)
                for value, (field, _) in zip(values, t.fields(self._spec, t.Message(str(store.message))), strict=True)
                if field in self.state.fields(store.message, self._windows)
            ):
                return replace(x, bag=self._update(whole, store), messages=self.estimates.value(new))
            case ir.Binary("union", whole, new):
                return replace(x, left=self._update(whole, store), right=self.estimates.value(new))
            case _:
                raise Unsupported


def _evaluated(statement: ir.Statement) -> list[ir.Expr]:
    """The expressions that a statement evaluates. The condition of a `pick` is checked for each choice instead."""
    if isinstance(statement, ir.Choice):
        return [build.any_of([test for test, _ in statement.branches])]
    return [] if isinstance(statement, ir.Pick) else [*expressions(statement)]


def _entry(update: ir.Expr) -> ir.Expr:
    """The new value of the entry that an update of a map changes."""
    return _entry(update.value) if isinstance(update, ir.WithAt) else freshened(update)
