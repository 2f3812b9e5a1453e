"""Splits the next-state action into the actions of the spec: one for each disjunct that the author has named."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Definition, Level, Op
from quorate.tla.translate import logic, sets
from quorate.tla.translate.formulas import Formulas
from quorate.tla.translate.terms import FALSE, Local, Term
from quorate.tla.translate.types import Interval


@frozen
class Case:
    """A disjunct: some values of the parameters satisfy the conjuncts."""

    word: str
    span: Span | None
    parameters: tuple[tuple[Local, Term], ...] = ()
    conjuncts: tuple[Closure, ...] = ()


def cases(formulas: Formulas, action: Closure, whole: str) -> Iterator[Case]:
    """The cases of an action. Disjuncts without a name are split only in the definition with the name `whole`."""
    found = _Splitter(formulas, whole).split(action, Case(whole, action.expr.span), (), may_rename=True)
    return (_without_idle_parameters(formulas, each) for each in found)


def _without_idle_parameters(formulas: Formulas, case: Case) -> Case:
    """One quantifier often serves several disjuncts. A parameter can go if it is not used and its set is not empty."""
    used, todo = {name for _, among in case.parameters for name in among.free}, [*case.conjuncts]
    for closure in todo:
        meanings = [closure.env.get(name) for name in closure.expr.facts.free]
        used.update(*(each.free for each in meanings if isinstance(each, Term)))
        todo += (each for each in meanings if isinstance(each, Closure) and each not in todo)
    idle = {name: known for name, among in case.parameters if name not in used and (known := sets.domain(among))}
    if formulas.parameters.for_proof:  # it would have to assume that a range is not empty
        idle = {name: known for name, known in idle.items() if not isinstance(known, Interval)}
    formulas.parameters.inhabited.update((each, None) for each in idle.values() if isinstance(each, Interval))
    return replace(case, parameters=tuple(each for each in case.parameters if each[0] not in idle))


class _Splitter:
    def __init__(self, formulas: Formulas, whole: str) -> None:
        self._formulas, self._whole = formulas, whole

    def split(self, action: Closure, case: Case, after: tuple[Closure, ...], *, may_rename: bool) -> Iterator[Case]:
        """The cases of an action that follows the conjuncts of `case`, and is followed by those `after` it."""
        parts = action.parts
        self._formulas.spend(action.expr.span)
        if action.level is Level.ACTION and (inner := self._inner(action)) is not None:
            if may_rename and (definition := _definition(action)):
                case = replace(case, word=definition.name, span=definition.span)
                may_rename = inner.op is not Op.AND
            yield from self.split(inner, case, after, may_rename=may_rename)
        elif action.op is Op.OR and (case.word == self._whole or any(map(_name, parts))):
            for part in parts:
                yield from self.split(part, case, after, may_rename=True)
        elif action.op is Op.EXISTS and action.level is Level.ACTION and _is_parameter(parts[0], case):
            [(name, among)], body = self._formulas.bounds(action)
            if name.type:
                case = replace(case, parameters=(*case.parameters, (name, among)))
                yield from self.split(body, case, after, may_rename=may_rename)
            elif logic.if_empty(among, FALSE) is not FALSE or any(each.can_fail for _, each in case.parameters):
                yield replace(case, conjuncts=(*case.conjuncts, action, *after))
        elif action.op is Op.AND and (position := self._main(parts, case)) is not None:
            case = replace(case, conjuncts=(*case.conjuncts, *parts[:position]))
            yield from self.split(parts[position], case, (*parts[position + 1 :], *after), may_rename=may_rename)
        else:
            yield replace(case, conjuncts=(*case.conjuncts, action, *after))

    def _inner(self, action: Closure) -> Closure | None:
        if action.op in (Op.AND, Op.OR) and len(action.parts) == 1:
            return action.parts[0]
        if action.op is Op.CALL and action.operator()[0].is_recursive:
            return None
        return self._formulas.parameters.behind(action)

    def _main(self, parts: list[Closure], case: Case) -> int | None:
        """The conjunct that decides what the step is, if the others only guard it, or if it is the whole step."""
        actions = [i for i, each in enumerate(parts) if each.level is Level.ACTION and each.op is not Op.UNCHANGED]
        if len(actions) > 1 and case.word == self._whole:
            actions = [i for i in actions if _name(parts[i])][:1]
        return actions[0] if len(actions) == 1 and _name(parts[actions[0]]) else None


def _definition(action: Closure) -> Definition | None:
    found = action.expr.data if action.op is Op.CALL else None
    return found if isinstance(found, Definition) and found.span and not found.setting else None


def _name(action: Closure) -> bool:
    """Whether it is a named action, perhaps with parameters, guards or alternatives."""
    if action.level is not Level.ACTION:
        return False
    if action.op is Op.AND:
        actions = [each for each in action.parts if each.level is Level.ACTION and each.op is not Op.UNCHANGED]
        return len(actions) == 1 and _name(actions[0])
    return action.op is Op.CALL or (action.op in (Op.OR, Op.EXISTS) and any(map(_name, action.parts)))


def _is_parameter(among: Closure, case: Case) -> bool:
    """A step evaluates the sets of its parameters before all guards, and no guard if a set is empty."""
    if among.level is Level.CONSTANT:
        return not any(each.asserts for each in case.conjuncts)
    return among.level is Level.STATE and not case.conjuncts
