"""Folds whose order does not matter, as terms that proofs support: a sum, an extreme, a union or a quantifier.

The step of such a fold combines the result so far with *contributions* that do not depend on it.
"""

from collections.abc import Callable
from enum import Enum, auto
from functools import reduce

from quorate.tla.translate.operations import sets
from quorate.tla.translate.operations.sets import Fold
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.definedness import with_operands
from quorate.tla.translate.typed.substitution import Substitution
from quorate.tla.translate.typed.terms import (
    TRUE,
    UNDEFINED,
    Form,
    Local,
    Term,
    boolean,
    is_same_term,
    number,
    subterms,
)
from quorate.tla.translate.typed.types import BOOL, INT, SetOf, Types


class _Operator(Enum):
    """Each is associative and commutative. The contribution to MAX and MIN is a set of numbers."""

    SUM, MAX, MIN, UNION, AND, OR = auto(), auto(), auto(), auto(), auto(), auto()


_JUNCTIONS = {_Operator.AND: Form.AND, _Operator.OR: Form.OR}


def reduce_fold(ty: Types, fold: Fold, first: Term) -> Term | None:
    """Return the result of the fold from a `first` value, or None if its step has no such form.

    A quantifier also evaluates the items after the deciding one. Only a proof may be undefined where the module is not.
    """
    for operator in _possible_operators(ty, fold):
        if part := _StepMatcher(ty, operator, fold.result).contribution(fold.step):
            if operator in _JUNCTIONS and part.can_fail and not ty.for_proof:
                return None
            return _combine_with_first(ty, operator, first, _collect_contributions(operator, fold, part))
    return None


def reduce_nonempty(ty: Types, fold: Fold, of_last: Term) -> Term | None:
    """Return the maximum or minimum that a fold over a set with at least one item computes, or None.

    The fold begins with any one item, for which it has the value `of_last`.
    """
    for operator in (
        candidate for candidate in _possible_operators(ty, fold) if candidate in (_Operator.MAX, _Operator.MIN)
    ):
        part = _StepMatcher(ty, operator, fold.result).contribution(fold.step)
        if part and is_same_term(part, sets.enumeration(ty, [of_last])):
            return _extreme(operator, _collect_contributions(operator, fold, part))
    return None


def unfold(term: Term) -> Term:
    """Return the term behind names, `LET` and calls, as long as that evaluates all that can be undefined."""
    match term.form:
        case Form.NAMED:
            return unfold(term.args[0])
        case Form.LET:
            names = term.binds
            values = term.args[:1]
            body = term.args[1]
        case Form.CALL if not term.data.is_recursive:
            names = term.data.parameters
            values = term.args
            body = term.data.body
        case _:
            return term
    evaluated = {part.data for part in subterms(body, strict=True) if part.form is Form.LOCAL}
    arguments = dict(zip(names, values, strict=True))
    if term.next or any(value.can_fail and name not in evaluated for name, value in arguments.items()):
        return term
    return unfold(Substitution(arguments)(body))


def _possible_operators(ty: Types, fold: Fold) -> list[_Operator]:
    if fold.result.type == INT:
        return [_Operator.SUM, _Operator.MAX, _Operator.MIN]
    if fold.result.type == BOOL:
        return [] if ty.cautious else [*_JUNCTIONS]
    return [_Operator.UNION] if [*map(type, fold.result.type)] == [SetOf] else []


def _collect_contributions(operator: _Operator, fold: Fold, part: Term) -> Term:
    """Return the contributions of all items together."""
    if operator is _Operator.SUM:
        return Term(Form.SUM, INT, (fold.among, part), binds=(fold.item,))
    if operator in _JUNCTIONS:
        return logic.quantifier(Form.FORALL if operator is _Operator.AND else Form.EXISTS, fold.item, fold.among, part)
    condition, bounds = TRUE, [(fold.item, fold.among)]
    while part.form is Form.IF and sets.NO_ELEMENTS in part.args[1:]:
        test, yes, no = part.args
        test, part = (test, yes) if no is sets.NO_ELEMENTS else (logic.negation(test), no)
        condition = logic.conjunction([condition, test])
    if part.form is Form.SET and len(part.args) == 1:
        return sets.image(bounds, part.args[0], condition)
    element = sets.element_name("e", part)
    return sets.image([(fold.item, sets.image(bounds, fold.item.term, condition)), (element, part)], element.term)


def _combine_with_first(ty: Types, operator: _Operator, first: Term, rest: Term) -> Term:
    if operator in (_Operator.MAX, _Operator.MIN):
        return _extreme(operator, sets.union(ty, sets.enumeration(ty, [first]), rest))
    if operator in _JUNCTIONS:  # the module can evaluate items although `first` decides
        return with_operands(ty, [rest], _join_contributions(ty, operator, first, rest))
    return _join_contributions(ty, operator, first, rest)


def _extreme(operator: _Operator, numbers: Term) -> Term:
    name = sets.element_name("n", numbers)
    return Term(Form.EXTREME, INT, (numbers,), operator.name.lower(), (name,)) if name.type else UNDEFINED


def _join_contributions(ty: Types, operator: _Operator, left: Term, right: Term) -> Term:
    if operator is _Operator.SUM:
        return right if left.literal == 0 else left if right.literal == 0 else logic.arithmetic("+", left, right)
    if operator in _JUNCTIONS:
        return (logic.conjunction if operator is _Operator.AND else logic.disjunction)([left, right])
    return sets.union(ty, left, right)


class _StepMatcher:
    """Recognises the allowed forms of a step for one operator."""

    def __init__(self, ty: Types, operator: _Operator, result: Local) -> None:
        self._ty, self._operator, self._result = ty, operator, result

    def contribution(self, step: Term) -> Term | None:
        """Return the `c` for which the step is the result so far combined with `c`, or None."""
        ty = self._ty
        operator = self._operator
        step = unfold(step)
        match step.form, step.args:
            case Form.LOCAL, _ if step.data is self._result:
                return self._neutral_element()
            case Form.AS, (operand,) if ty.join(operand.type, step.type) == step.type:
                return self.contribution(operand)
            case Form.IF, (test, yes, no) if self._is_independent(test):
                return self._match_conditional(test, yes, no, self.contribution)
            case Form.IF, (test, yes, no) if operator in (_Operator.MAX, _Operator.MIN):
                return self._match_comparison(unfold(test), yes, no)
            case Form.ARITHMETIC, operands if operator is _Operator.SUM and step.data == "+":
                return self._match_operands(operands, self.contribution)
            case Form.ARITHMETIC, (left, right) if operator is _Operator.SUM and step.data == "-":
                return (
                    self._match_operands((left, logic.arithmetic("-", number(0), right)), self.contribution)
                    if self._is_independent(right)
                    else None
                )
            case Form.UNION, operands if operator is _Operator.UNION:
                return self._match_operands(operands, self.contribution)
            case form, operands if form is _JUNCTIONS.get(operator):
                return self._match_operands(operands, self.contribution)
            case Form.EXTREME, (numbers,) if step.data == operator.name.lower():
                return self._match_extreme(numbers)
        return None

    def _is_independent(self, term: Term) -> bool:
        """Whether a term does not depend on the result so far."""
        return self._result not in term.free

    def _neutral_element(self) -> Term:
        if self._operator in _JUNCTIONS:
            return boolean(self._operator is _Operator.AND)
        return number(0) if self._operator is _Operator.SUM else sets.NO_ELEMENTS

    def _match_conditional(
        self, test: Term, yes: Term, no: Term, of_case: Callable[[Term], Term | None]
    ) -> Term | None:
        deciding = boolean(self._operator is _Operator.OR) if self._operator in _JUNCTIONS else None
        first, second = (branch if branch is deciding or not branch.type else of_case(branch) for branch in (yes, no))
        if not first or not second or (first is second and test.can_fail):
            return None
        return logic.conditional(self._ty, test, first, second)

    def _match_operands(self, operands: tuple[Term, ...], of_old: Callable[[Term], Term | None]) -> Term | None:
        """Return the contribution of an application of the operator in which one operand has the result so far."""
        if sum(not self._is_independent(operand) for operand in operands) != 1:
            return None
        parts = [operand if self._is_independent(operand) else of_old(operand) for operand in operands]
        if None in parts:
            return None
        return reduce(
            lambda left, right: _join_contributions(self._ty, self._operator, left, right), filter(None, parts)
        )

    def _match_extreme(self, numbers: Term) -> Term | None:
        """Return the contribution of a step that takes the extreme of these numbers."""
        match (numbers := unfold(numbers)).form:
            case Form.UNION:
                return self._match_operands(numbers.args, self._match_extreme)
            case Form.SET:
                singletons = (sets.enumeration(self._ty, [x]) if self._is_independent(x) else x for x in numbers.args)
                return self._match_operands((*singletons,), self.contribution)
        return None

    def _match_comparison(self, test: Term, yes: Term, no: Term) -> Term | None:
        """Return the contribution of `IF a > b THEN a ELSE b`, perhaps with other conditions before the comparison."""
        if test.form is Form.AND and all(map(self._is_independent, test.args[:-1])):
            inner = Term(Form.IF, INT, (test.args[-1], yes, no))
            return self._match_conditional(logic.conjunction(test.args[:-1]), inner, no, self.contribution)
        if test.form is not Form.COMPARE:
            return None
        greater, less = test.args if test.data in (">", ">=") else test.args[::-1]
        taken, other = (greater, less) if self._operator is _Operator.MAX else (less, greater)
        return (
            self._match_extreme(sets.enumeration(self._ty, [yes, no]))
            if is_same_term(yes, taken) and is_same_term(no, other)
            else None
        )
