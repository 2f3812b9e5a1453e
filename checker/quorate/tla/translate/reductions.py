"""Folds whose order does not matter, as terms that proofs support: a sum, an extreme, a union or a quantifier.

The step of such a fold combines the result so far with *contributions* that do not depend on it.
"""

from __future__ import annotations

from collections.abc import Callable
from enum import Enum, auto
from functools import reduce

from quorate.tla.translate import logic, sets
from quorate.tla.translate.definedness import with_operands
from quorate.tla.translate.sets import Fold
from quorate.tla.translate.substitution import Substitution
from quorate.tla.translate.terms import TRUE, UNDEFINED, Form, Local, Term, number, same, subterms, truth
from quorate.tla.translate.types import BOOL, INT, SetOf, Types


class _Operator(Enum):
    """Each is associative and commutative. The contribution to MAX and MIN is a set of numbers."""

    SUM, MAX, MIN, UNION, AND, OR = auto(), auto(), auto(), auto(), auto(), auto()


_JUNCTIONS = {_Operator.AND: Form.AND, _Operator.OR: Form.OR}


def reduce_fold(ty: Types, fold: Fold, first: Term) -> Term | None:
    """Returns the result of the fold from a `first` value, or None if its step has no such form.

    A quantifier also evaluates the items after the deciding one. Only a proof may be undefined where the module is not.
    """
    for operator in _operators(ty, fold):
        if part := _Step(ty, operator, fold.result).contribution(fold.step):
            if operator in _JUNCTIONS and part.can_fail and not ty.for_proof:
                return None
            return _combine(ty, operator, first, _collect(operator, fold, part))
    return None


def reduce_nonempty(ty: Types, fold: Fold, of_last: Term) -> Term | None:
    """Like `reduce_fold`, if it begins with any one item, for which it has the value `of_last`. There must be one."""
    for operator in (each for each in _operators(ty, fold) if each in (_Operator.MAX, _Operator.MIN)):
        part = _Step(ty, operator, fold.result).contribution(fold.step)
        if part and same(part, sets.enumeration(ty, [of_last])):
            return _extreme(operator, _collect(operator, fold, part))
    return None


def unfold(term: Term) -> Term:
    """The term behind names, `LET` and calls, as long as that evaluates all that can be undefined."""
    match term.form:
        case Form.NAMED:
            return unfold(term.args[0])
        case Form.LET:
            names, values, body = term.binds, term.args[:1], term.args[1]
        case Form.CALL if not term.data.is_recursive:
            names, values, body = term.data.parameters, term.args, term.data.body
        case _:
            return term
    evaluated = {each.data for each in subterms(body, strict=True) if each.form is Form.LOCAL}
    arguments = dict(zip(names, values, strict=True))
    if term.next or any(value.can_fail and name not in evaluated for name, value in arguments.items()):
        return term
    return unfold(Substitution(arguments)(body))


def _operators(ty: Types, fold: Fold) -> list[_Operator]:
    if fold.result.type == INT:
        return [_Operator.SUM, _Operator.MAX, _Operator.MIN]
    if fold.result.type == BOOL:
        return [] if ty.cautious else [*_JUNCTIONS]
    return [_Operator.UNION] if [*map(type, fold.result.type)] == [SetOf] else []


def _collect(operator: _Operator, fold: Fold, part: Term) -> Term:
    """The contributions of all items together."""
    if operator is _Operator.SUM:
        return Term(Form.SUM, INT, (fold.among, part), binds=(fold.item,))
    if operator in _JUNCTIONS:
        return logic.quantified(Form.FORALL if operator is _Operator.AND else Form.EXISTS, fold.item, fold.among, part)
    condition, bounds = TRUE, [(fold.item, fold.among)]
    while part.form is Form.IF and sets.NO_ELEMENTS in part.args[1:]:
        test, yes, no = part.args
        test, part = (test, yes) if no is sets.NO_ELEMENTS else (logic.negation(test), no)
        condition = logic.conjunction([condition, test])
    if part.form is Form.SET and len(part.args) == 1:
        return sets.image(bounds, part.args[0], condition)
    element = sets.each_of("e", part)
    return sets.image([(fold.item, sets.image(bounds, fold.item.term, condition)), (element, part)], element.term)


def _combine(ty: Types, operator: _Operator, first: Term, rest: Term) -> Term:
    if operator in (_Operator.MAX, _Operator.MIN):
        return _extreme(operator, sets.union(ty, sets.enumeration(ty, [first]), rest))
    if operator in _JUNCTIONS:  # the module can evaluate items although `first` decides
        return with_operands(ty, [rest], _joined(ty, operator, first, rest))
    return _joined(ty, operator, first, rest)


def _extreme(operator: _Operator, numbers: Term) -> Term:
    name = sets.each_of("n", numbers)
    return Term(Form.EXTREME, INT, (numbers,), operator.name.lower(), (name,)) if name.type else UNDEFINED


def _joined(ty: Types, operator: _Operator, left: Term, right: Term) -> Term:
    """Two contributions as one."""
    if operator is _Operator.SUM:
        return right if left.literal == 0 else left if right.literal == 0 else logic.arithmetic("+", left, right)
    if operator in _JUNCTIONS:
        return (logic.conjunction if operator is _Operator.AND else logic.disjunction)([left, right])
    return sets.union(ty, left, right)


class _Step:
    """The allowed forms of a step for one operator."""

    def __init__(self, ty: Types, operator: _Operator, result: Local) -> None:
        self._ty, self._operator, self._result = ty, operator, result

    def contribution(self, step: Term) -> Term | None:
        """The `c` for which the step is the result so far combined with `c`."""
        ty, operator, step = self._ty, self._operator, unfold(step)
        match step.form, step.args:
            case Form.LOCAL, _ if step.data is self._result:
                return self._nothing()
            case Form.AS, (operand,) if ty.join(operand.type, step.type) == step.type:
                return self.contribution(operand)
            case Form.IF, (test, yes, no) if self._is_new(test):
                return self._cases(test, yes, no, self.contribution)
            case Form.IF, (test, yes, no) if operator in (_Operator.MAX, _Operator.MIN):
                return self._of_comparison(unfold(test), yes, no)
            case Form.ARITHMETIC, operands if operator is _Operator.SUM and step.data == "+":
                return self._of_operands(operands, self.contribution)
            case Form.ARITHMETIC, (left, right) if operator is _Operator.SUM and step.data == "-":
                return (
                    self._of_operands((left, logic.arithmetic("-", number(0), right)), self.contribution)
                    if self._is_new(right)
                    else None
                )
            case Form.UNION, operands if operator is _Operator.UNION:
                return self._of_operands(operands, self.contribution)
            case form, operands if form is _JUNCTIONS.get(operator):
                return self._of_operands(operands, self.contribution)
            case Form.EXTREME, (numbers,) if step.data == operator.name.lower():
                return self._of_candidates(numbers)
        return None

    def _is_new(self, term: Term) -> bool:
        return self._result not in term.free

    def _nothing(self) -> Term:
        if self._operator in _JUNCTIONS:
            return truth(self._operator is _Operator.AND)
        return number(0) if self._operator is _Operator.SUM else sets.NO_ELEMENTS

    def _cases(self, test: Term, yes: Term, no: Term, of_case: Callable[[Term], Term | None]) -> Term | None:
        deciding = truth(self._operator is _Operator.OR) if self._operator in _JUNCTIONS else None
        first, second = (each if each is deciding or not each.type else of_case(each) for each in (yes, no))
        if not first or not second or (first is second and test.can_fail):
            return None
        return logic.conditional(self._ty, test, first, second)

    def _of_operands(self, operands: tuple[Term, ...], of_old: Callable[[Term], Term | None]) -> Term | None:
        """For an application of the operator in which one operand has the result so far."""
        if sum(not self._is_new(each) for each in operands) != 1:
            return None
        parts = [each if self._is_new(each) else of_old(each) for each in operands]
        if None in parts:
            return None
        return reduce(lambda left, right: _joined(self._ty, self._operator, left, right), filter(None, parts))

    def _of_candidates(self, numbers: Term) -> Term | None:
        """For the extreme of a set."""
        match (numbers := unfold(numbers)).form:
            case Form.UNION:
                return self._of_operands(numbers.args, self._of_candidates)
            case Form.SET:
                singletons = (sets.enumeration(self._ty, [x]) if self._is_new(x) else x for x in numbers.args)
                return self._of_operands((*singletons,), self.contribution)
        return None

    def _of_comparison(self, test: Term, yes: Term, no: Term) -> Term | None:
        """For `IF a > b THEN a ELSE b`, perhaps with other conditions before the comparison."""
        if test.form is Form.AND and all(map(self._is_new, test.args[:-1])):
            inner = Term(Form.IF, INT, (test.args[-1], yes, no))
            return self._cases(logic.conjunction(test.args[:-1]), inner, no, self.contribution)
        if test.form is not Form.COMPARE:
            return None
        greater, less = test.args if test.data in (">", ">=") else test.args[::-1]
        taken, other = (greater, less) if self._operator is _Operator.MAX else (less, greater)
        return (
            self._of_candidates(sets.enumeration(self._ty, [yes, no])) if same(yes, taken) and same(no, other) else None
        )
