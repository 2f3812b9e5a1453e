"""The state predicates with which a search confirms the warning about an `UNCHANGED` or an `EXCEPT`."""

from collections.abc import Callable, Container, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from quorate.source import Diagnostic, Span
from quorate.tla.mistakes.unchanged import Conflict, Switches, Use, describe_conflict, read_use, unfold_action
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Binder, Definition, Expr, Op, walk_reachable
from quorate.tla.resolve.model import Behaviour

_FALSE = Expr(Op.LITERAL, (), None, False)
_CONNECTIVES = Op.AND, Op.OR, Op.IF, Op.IMPLIES, Op.BOX, Op.ANGLE
_QUANTIFIERS = Op.EXISTS, Op.FORALL


class Suspect(NamedTuple):
    """It has this `error` if no state `is_enabled`, but one `would_change` the variable without the `UNCHANGED`.

    Each use of the `UNCHANGED` is within the definitions that `actions` has for it.
    """

    error: Diagnostic
    is_enabled: Closure
    would_change: Closure
    actions: Sequence[frozenset[str]]


class _Route(NamedTuple):
    """The part of an action whose steps pass one `conjunct`, the definitions on its way, and its last `branch`.

    It `has_switch` if these steps also pass a test of constants.
    """

    action: Expr
    conjunct: Expr
    names: frozenset[str]
    branch: Expr | None = None
    has_switch: bool = False


def find_suspects(behaviour: Behaviour, places: Container[Span | None]) -> Iterator[Suspect]:
    """Yield a suspect for each `UNCHANGED` at these places whose variable gets a value in each branch beside it."""
    tree = _Tree()
    found: dict[tuple[Expr, Expr | None, str], list[tuple[Conflict, _Route, Expr]]] = {}
    for route in tree.routes(tree.inline(behaviour.next), lambda leaf: leaf.span in places):
        assigned = tree.assignments(route.action) or {}
        for name, kept in tree.kept[route.conjunct].items():
            if name in assigned and not route.has_switch and not tree.is_filter(route, name):
                conflict = Conflict(name, assigned[name], kept)
                change = _apply(Op.NOT, _apply(Op.UNCHANGED, _close(kept.item)))
                freed = _apply(Op.AND, tree.without_unchanged(route.action, assigned), change)
                is_case = tree.is_case(route, name)  # it is correct if it serves any assignment
                key = kept.formula.expr, None if is_case else assigned[name].formula.expr, name
                found.setdefault(key, []).append((conflict, route, freed))
    for uses in found.values():
        conflicts, routes, changes = zip(*uses, strict=True)
        error = describe_conflict(conflicts[0], is_error=True)
        error = replace(error, message=f"{error.message}; no state of this configuration satisfies both")
        yield Suspect(error, _enabled([x.action for x in routes]), _enabled(changes), [x.names for x in routes])


def enabled_with_key(behaviour: Behaviour, key: Span | None) -> Closure | None:
    """Return the test that a branch is enabled whose conjuncts have the `EXCEPT` of this key, or None if none has."""

    def has_key(leaf: Expr) -> bool:
        updates = (part for part in walk_reachable([leaf]) if isinstance(part, Expr) and part.op is Op.EXCEPT)
        return any(update.args[1].span == key for update in updates)

    tree = _Tree()
    actions = [route.action for route in tree.routes(tree.inline(behaviour.next), has_key)]
    return _enabled(actions) if actions else None


class _Tree:
    """An action without calls between its connectives, so that each use of a conjunct is an expression of its own."""

    def __init__(self) -> None:
        self.kept: dict[Expr, dict[str, Use]] = {}
        self._assigned: dict[Expr, dict[str, Use]] = {}
        self._names: dict[Expr, set[str]] = {}
        self._switches = Switches()
        self._switched: set[Expr] = set()  # the tests of constants, and the conjunctions that have one

    def inline(self, formula: Closure) -> Expr:
        tree = self._inline_parts(formula)
        if formula.primes:
            conjuncts = tree.args[tree.op is Op.EXISTS :] if tree.op in (Op.AND, Op.EXISTS) else ()
            is_switched = not self._switched.isdisjoint(conjuncts)
        else:
            is_switched = self._switches.is_switch(formula)
        self._switched.update([tree] * is_switched)
        return tree

    def _inline_parts(self, formula: Closure) -> Expr:
        e = formula.expr
        if not formula.primes:
            return _close(formula)
        if inner := unfold_action(formula):
            tree = self.inline(inner)
            self._names.setdefault(tree, set()).update([e.data.name] * (e.op is Op.CALL))
            return tree
        if e.op in _CONNECTIVES:
            parts = formula.parts
            subscripts = [_close(parts.pop())] if e.op in (Op.BOX, Op.ANGLE) else []
            return e.derive(e.op, *map(self.inline, parts), *subscripts)
        if e.op in _QUANTIFIERS:
            name = replace(e.binds[0])
            body = self._switches.body_of(formula, Closure(Expr(Op.BOUND, (), None, name), {}))
            return Expr(e.op, (_close(formula.parts[0]), self.inline(body)), e.span, binds=(name,))
        leaf = e.derive(Op.AND, _close(formula))
        self._assigned[leaf], self.kept[leaf] = read_use(formula, 0)
        return leaf

    def routes(self, e: Expr, is_wanted: Callable[[Expr], bool]) -> Iterator[_Route]:
        """Yield a route for each conjunct that `is_wanted`. `\\A` and `=>` stay whole, as they are not choices."""
        names = frozenset(self._names.get(e, ()))
        has_switch = (e.args[0] if e.op in (Op.IF, Op.IMPLIES) else e) in self._switched
        if e in self.kept and is_wanted(e):
            yield _Route(e, e, names)
        for at, part in enumerate(e.args if e.op in (*_CONNECTIVES, *_QUANTIFIERS) and e not in self.kept else ()):
            for action, conjunct, inner, branch, has_inner_switch in self.routes(part, is_wanted):
                branch = branch or (action if e.op in (Op.OR, Op.IF, Op.IMPLIES) else None)
                if e.op in (Op.FORALL, Op.IMPLIES):
                    action = e
                elif e.op not in (Op.OR, Op.BOX):
                    others = (e.args[0], _FALSE, _FALSE) if e.op is Op.IF else e.args
                    action = _with_operands(e, [*others[:at], action, *others[at + 1 :]])
                yield _Route(action, conjunct, names | inner, branch, has_switch or has_inner_switch)

    def is_case(self, route: _Route, variable: str) -> bool:
        """Whether the variable gets its value outside of the branch that has the `UNCHANGED`."""
        return route.branch is not None and variable not in (self.assignments(route.branch) or ())

    def is_filter(self, route: _Route, variable: str) -> bool:
        """Whether its branch only tests values that the conjuncts around it give, as in `A /\\ (P \\/ UNCHANGED x)`."""
        unchanged = self.kept[route.conjunct][variable].formula
        if route.branch is None or not self.is_case(route, variable):
            return False
        if unchanged.op is Op.EQUAL:  # as in `IF x' = x`
            return True
        inside = {*self._leaves(route.branch)}
        outside = {*self._leaves(route.action)} - inside
        return self._variables(inside) <= self._variables(outside)

    def _leaves(self, e: Expr) -> Iterator[Expr]:
        yield from [e] if e in self.kept else (leaf for part in e.args for leaf in self._leaves(part))

    def _variables(self, leaves: set[Expr]) -> set[str]:
        return {name for leaf in leaves for name in (*self._assigned[leaf], *self.kept[leaf])}

    def assignments(self, e: Expr) -> dict[str, Use] | None:
        """Return an assignment for each variable that has one in all branches, or None if there is no branch."""
        if e in self._assigned:
            return self._assigned[e]
        if e.op is Op.UNDEFINED or e.data is False:
            return None
        if e.op in (Op.AND, Op.ANGLE, *_QUANTIFIERS):
            return {name: use for part in e.args for name, use in (self.assignments(part) or {}).items()}
        arms = map(self.assignments, e.args[e.op is Op.IF :] if e.op in (Op.OR, Op.IF) else ())
        first, *others = [arm for arm in arms if arm is not None] or [{}]
        return {name: use for name, use in first.items() if all(name in other for other in others)}

    def without_unchanged(self, e: Expr, variables: Container[str]) -> Expr:
        """Return the action in which no `UNCHANGED` has these variables."""
        if e not in self.kept:
            is_inner = e.op in (*_CONNECTIVES, *_QUANTIFIERS)
            return _with_operands(e, [self.without_unchanged(x, variables) for x in e.args]) if is_inner else e
        if not any(name in variables for name in self.kept[e]):
            return e
        others = (_close(use.item) for name, use in self.kept[e].items() if name not in variables)
        return _apply(Op.AND, _apply(Op.NOT, _FALSE), *(_apply(Op.UNCHANGED, item) for item in others))


def _apply(op: Op, *operands: Expr) -> Expr:
    return Expr(op, operands, None)


def _with_operands(e: Expr, operands: Sequence[Expr]) -> Expr:
    return replace(e, args=(*operands,), cached_facts=None)


def _enabled(actions: Sequence[Expr]) -> Closure:
    return Closure(_apply(Op.ENABLED, _apply(Op.OR, *actions)), {})


def _close(closure: Closure) -> Expr:
    """Return an expression that needs no environment: a call whose arguments are the meanings of the free names."""
    e, names = closure.expr, [name for name in closure.expr.facts.free if name in closure.env]
    if not names:
        return e
    if e.op is Op.BOUND:
        return _close(closure.env[e.data])
    if e.op is Op.LAMBDA:
        parameters = [Binder(each.name) for each in closure.operator()[0].parameters]
        body = closure.apply_to(*(Closure(Expr(Op.BOUND, (), None, name), {}) for name in parameters))
        return Expr(Op.LAMBDA, (), e.span, Definition("", (*parameters,), lambda: _close(body), None, local=True))
    definition = Definition("", (*names,), lambda: e, None, local=True)
    return Expr(Op.CALL, tuple(_close(closure.env[name]) for name in names), e.span, definition)
