"""Splits the next-state action into the actions of the spec: one for each disjunct that the author has named."""

from collections.abc import Iterator
from dataclasses import replace

from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Definition, Level, Op
from quorate.tla.translate.expressions.formulas import Formulas
from quorate.tla.translate.operations import sets
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.terms import FALSE, Local, Term
from quorate.tla.translate.typed.types import Interval


@frozen
class Case:
    """A disjunct: some values of the parameters satisfy the conjuncts."""

    word: str
    span: Span | None
    parameters: tuple[tuple[Local, Term], ...] = ()
    conjuncts: tuple[Closure, ...] = ()


def split_cases(formulas: Formulas, action: Closure, next_name: str) -> Iterator[Case]:
    """Yield the cases of an action. Disjuncts without a name are split only in the definition `next_name`."""
    all_cases = _Splitter(formulas, next_name).split(action, Case(next_name, action.expr.span), (), may_rename=True)
    return (_drop_unused_parameters(formulas, case) for case in all_cases)


def _drop_unused_parameters(formulas: Formulas, case: Case) -> Case:
    """Return the case without the parameters that it does not use and whose sets are not empty.

    One quantifier often serves several disjuncts.
    """
    used = {name for _, among in case.parameters for name in among.free}
    todo = [*case.conjuncts]
    for closure in todo:
        meanings = [closure.env.get(name) for name in closure.expr.facts.free]
        used.update(*(meaning.free for meaning in meanings if isinstance(meaning, Term)))
        todo += (meaning for meaning in meanings if isinstance(meaning, Closure) and meaning not in todo)
    unused = {
        name: domain for name, among in case.parameters if name not in used and (domain := sets.static_domain(among))
    }
    if formulas.parameters.for_proof:  # it would have to assume that a range is not empty
        unused = {name: domain for name, domain in unused.items() if not isinstance(domain, Interval)}
    formulas.parameters.inhabited.update((domain, None) for domain in unused.values() if isinstance(domain, Interval))
    return replace(case, parameters=tuple(pair for pair in case.parameters if pair[0] not in unused))


class _Splitter:
    def __init__(self, formulas: Formulas, whole: str) -> None:
        self._formulas, self._next_name = formulas, whole

    def split(self, action: Closure, case: Case, after: tuple[Closure, ...], *, may_rename: bool) -> Iterator[Case]:
        """Yield the cases of an action that stands between the conjuncts of `case` and those `after` it."""
        parts = action.parts
        self._formulas.count_work(action.expr.span)
        if action.level is Level.ACTION and (inner := self._unwrap(action)) is not None:
            if may_rename and (definition := _called_definition(action)):
                case = replace(case, word=definition.name, span=definition.span)
                may_rename = inner.op is not Op.AND
            yield from self.split(inner, case, after, may_rename=may_rename)
        elif action.op is Op.OR and (case.word == self._next_name or any(map(_is_named_action, parts))):
            for part in parts:
                yield from self.split(part, case, after, may_rename=True)
        elif action.op is Op.EXISTS and action.level is Level.ACTION and _can_be_parameter(parts[0], case):
            [(name, among)], body = self._formulas.bind_names(action)
            if name.type:
                case = replace(case, parameters=(*case.parameters, (name, among)))
                yield from self.split(body, case, after, may_rename=may_rename)
            elif logic.if_empty(among, FALSE) is not FALSE or any(choices.can_fail for _, choices in case.parameters):
                yield replace(case, conjuncts=(*case.conjuncts, action, *after))
        elif action.op is Op.AND and (position := self._main_conjunct(parts, case)) is not None:
            case = replace(case, conjuncts=(*case.conjuncts, *parts[:position]))
            yield from self.split(parts[position], case, (*parts[position + 1 :], *after), may_rename=may_rename)
        else:
            yield replace(case, conjuncts=(*case.conjuncts, action, *after))

    def _unwrap(self, action: Closure) -> Closure | None:
        """Return the only item of a list, or the body of a call that is not recursive, or else None."""
        if action.op in (Op.AND, Op.OR) and len(action.parts) == 1:
            return action.parts[0]
        if action.op is Op.CALL and action.operator()[0].is_recursive:
            return None
        return self._formulas.parameters.unfold_once(action)

    def _main_conjunct(self, parts: list[Closure], case: Case) -> int | None:
        """Return the position of the conjunct that decides what the step is, or None.

        There is one if the others only guard it, or if it is the whole step.
        """
        actions = [i for i, part in enumerate(parts) if part.level is Level.ACTION and part.op is not Op.UNCHANGED]
        if len(actions) > 1 and case.word == self._next_name:
            actions = [i for i in actions if _is_named_action(parts[i])][:1]
        return actions[0] if len(actions) == 1 and _is_named_action(parts[actions[0]]) else None


def _called_definition(action: Closure) -> Definition | None:
    """Return the user's definition that an action calls, unless it comes from the configuration."""
    called = action.expr.data if action.op is Op.CALL else None
    return called if isinstance(called, Definition) and called.span and not called.setting else None


def _is_named_action(action: Closure) -> bool:
    """Whether it is a named action, perhaps with parameters, guards or alternatives."""
    if action.level is not Level.ACTION:
        return False
    if action.op is Op.AND:
        actions = [part for part in action.parts if part.level is Level.ACTION and part.op is not Op.UNCHANGED]
        return len(actions) == 1 and _is_named_action(actions[0])
    return action.op is Op.CALL or (action.op in (Op.OR, Op.EXISTS) and any(map(_is_named_action, action.parts)))


def _can_be_parameter(among: Closure, case: Case) -> bool:
    """Whether a choice from this set can become a parameter of the case.

    A step evaluates the sets of its parameters before all guards, and no guard if a set is empty.
    """
    if among.level is Level.CONSTANT:
        return not any(conjunct.asserts for conjunct in case.conjuncts)
    return among.level is Level.STATE and not case.conjuncts
