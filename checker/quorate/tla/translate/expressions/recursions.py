"""A recursion that visits each element of a set, a sequence or a range once is a fold, which proofs can support.

It has the form `IF done THEN base ELSE step`. Either the step combines the current item with the call for the rest,
or it is such a call, which passes the result so far in another parameter.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from enum import Enum, auto
from functools import cache, partial
from typing import NamedTuple

from quorate.support.frozen import frozen_by_identity
from quorate.tla.translate.operations import functions, sets
from quorate.tla.translate.operations.reductions import reduce_fold, reduce_nonempty, unfold
from quorate.tla.translate.operations.sets import Fold
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.definedness import with_operands
from quorate.tla.translate.typed.substitution import Substitution
from quorate.tla.translate.typed.terms import (
    FALSE,
    TRUE,
    UNDEFINED,
    Form,
    Local,
    Routine,
    Term,
    is_same_term,
    number,
    subterms,
)
from quorate.tla.translate.typed.types import BOOL, INT, Seq, SetOf, Types

_OPPOSITES = {"<": ">=", "<=": ">", ">": "<=", ">=": "<"}
_MIRRORED = {"<": ">", "<=": ">=", ">": "<", ">=": "<="}


class _Order(Enum):
    ANY, ASCENDING, DESCENDING = auto(), auto(), auto()


class _Cases(NamedTuple):
    is_done: Term
    base: Term
    step: Term


type _Meanings = Sequence[tuple[Term, Term]]
"""Terms about the parameter in some call, each with its value in terms of the first call."""


@frozen_by_identity
class _Traversal:
    """The calls visit each `item` that is `among` some set in an `order`, if the recursion `has_end`.

    The step and the base may use the parameter only in the terms `in_step` and `in_base`.
    If it `leaves_one`, the base gets any one item of a set, and the steps get the others.
    """

    item: Local
    among: Term
    order: _Order
    in_step: _Meanings
    in_base: _Meanings = ()
    has_end: Term = TRUE
    leaves_one: bool = False


def as_fold(ty: Types, routine: Routine, body: Term) -> Term | None:
    """Return the body of a routine without recursion, or None if it has no such form."""
    is_key, entry = TRUE, unfold(body)
    if entry.form is Form.IF and not entry.args[2].type:  # a function first tests its argument
        is_key, entry = entry.args[0], unfold(entry.args[1])
    cases = _split_base_and_step(entry)
    calls = [part for part in subterms(entry) if part.form is Form.RECUR]
    if not cases or body.next or is_key.open or any(call.data is not routine for call in calls):
        return None
    for position, parameter in enumerate(routine.parameters):
        if calls and all(is_same_term(call.args[position], calls[0].args[position]) for call in calls):
            for traversal in _traversals(ty, parameter, cases.is_done, unfold(calls[0].args[position])):
                if rewritten := _Recursion(ty, routine, parameter, traversal).rewrite(is_key, cases, calls):
                    return rewritten
    return None


def _split_base_and_step(body: Term) -> _Cases | None:
    match body.form, body.args:
        case Form.IF, (test, yes, no):
            cases = _Cases(test, yes, no) if no.open else _Cases(logic.negation(test), no, yes)
        case Form.OR, (test, *others):
            cases = _Cases(test, TRUE, logic.disjunction(others))
        case Form.AND, (test, *others):
            cases = _Cases(logic.negation(test), FALSE, logic.conjunction(others))
        case Form.IMPLIES, (test, conclusion):
            cases = _Cases(logic.negation(test), TRUE, conclusion)
        case _:
            return None
    return None if cases.is_done.open or cases.base.open else cases


# --- the ways to visit items ------------------------------------------------------------------------


def _traversals(ty: Types, parameter: Local, is_done: Term, rest: Term) -> Iterator[_Traversal]:
    """Yield the traversals that end when `is_done`, and pass this `rest` for the parameter."""
    match parameter.type:
        case (SetOf(item),) if item:
            yield from _set_traversals(ty, parameter.term, is_done, rest)
        case (Seq(item),) if item:
            yield from _sequence_traversals(ty, parameter.term, is_done, rest)
        case _ if parameter.type == INT:
            yield from _counter_traversals(ty, parameter, is_done, rest)


def _set_traversals(ty: Types, whole: Term, is_done: Term, rest: Term) -> Iterator[_Traversal]:
    item = sets.element_name("item", whole)
    chosen = sets.choose_element(item, whole, TRUE)
    meanings = [(chosen, item.term)]

    def is_term(term: Term, expected: Term) -> bool:
        return is_same_term(_replace_parts(unfold(term), meanings), _replace_parts(expected, meanings))

    only = sets.enumeration(ty, [chosen])
    others = sets.set_relation(ty, Form.MINUS, whole, only)
    if is_term(rest, others):
        left = _final_size(is_done, whole, sets.size(whole))
        if any(is_term(is_done, logic.equality(ty, *sides)) for sides in ((whole, only), (others, sets.NO_ELEMENTS))):
            left = 1
        if left is not None:
            yield _Traversal(item, whole, _Order.ANY, meanings, meanings if left else (), leaves_one=left == 1)


def _sequence_traversals(ty: Types, whole: Term, is_done: Term, rest: Term) -> Iterator[_Traversal]:
    length, one = functions.length(ty, whole), number(1)
    if (left := _final_size(is_done, whole, length)) is None:
        return
    but_last = logic.arithmetic("-", length, one)
    tails = functions.tail(ty, whole), functions.subsequence(ty, whole, number(2), length)
    if any(is_same_term(rest, unfold(tail)) for tail in tails):
        item = sets.element_name("i", among := sets.interval(one, but_last if left else length))
        order, current, last = _Order.ASCENDING, one, length
        remaining = logic.arithmetic("-", logic.arithmetic("+", length, one), item.term)
    elif is_same_term(rest, unfold(functions.subsequence(ty, whole, one, but_last))):
        item = sets.element_name("i", among := sets.interval(number(1 + left), length))
        order, current, last = _Order.DESCENDING, length, one
        remaining = item.term
    else:
        return
    at = partial(functions.apply, ty, whole)
    in_step = [(at(current), at(item.term)), (length, remaining)]
    if left:
        yield _Traversal(item, among, order, in_step, [(at(current), at(last))], logic.comparison(">=", length, one))
    else:
        yield _Traversal(item, among, order, in_step)


def _final_size(is_done: Term, whole: Term, size: Term) -> int | None:
    """Return the size of a set or a sequence at which a recursion ends, if it is 0 or 1."""
    match (
        _match_comparison(is_done, lambda side: is_same_term(side, whole)),
        _match_comparison(is_done, lambda side: is_same_term(side, size)),
    ):
        case ("=", other), _ if other is sets.NO_ELEMENTS or other is functions.NO_ENTRIES:
            return 0
        case _, ("=" | "<=" | "<" as sign, other) if other.type == INT:
            return {("=", 0): 0, ("<=", 0): 0, ("<", 1): 0, ("=", 1): 1}.get((sign, other.literal))
    return None


def _counter_traversals(ty: Types, counter: Local, is_done: Term, rest: Term) -> Iterator[_Traversal]:
    start, one = counter.term, number(1)
    sign, end = _match_comparison(is_done, lambda side: side.data is counter) or ("", start)
    if counter in end.free or end.type != INT:
        return
    if is_same_term(rest, logic.arithmetic("-", start, one)) and sign in ("=", "<=", "<"):
        last = logic.arithmetic("-", end, one) if sign == "<" else end
        among = sets.interval(end if sign == "<" else logic.arithmetic("+", end, one), start)
        order = _Order.DESCENDING
        reaches_last = logic.comparison(">=", start, last)
    elif is_same_term(rest, logic.arithmetic("+", start, one)) and sign in ("=", ">=", ">"):
        last = logic.arithmetic("+", end, one) if sign == ">" else end
        among = sets.interval(start, end if sign == ">" else logic.arithmetic("-", end, one))
        order = _Order.ASCENDING
        reaches_last = logic.comparison("<=", start, last)
    else:
        return
    item = sets.element_name("i", among)
    if sign == "=":
        yield _Traversal(item, among, order, [(start, item.term)], [(start, last)], has_end=reaches_last)
    else:
        in_base = [(start, logic.conditional(ty, reaches_last, last, start))]
        yield _Traversal(item, among, order, [(start, item.term)], in_base)


def _match_comparison(test: Term, is_subject: Callable[[Term], bool]) -> tuple[str, Term] | None:
    """Return the sign and the other side of a comparison, as if the subject were on its left."""
    test = unfold(test)
    is_negated = test.form is Form.NOT
    test = unfold(test.args[0]) if is_negated else test
    if test.form is Form.COMPARE:
        sign = _OPPOSITES[test.data] if is_negated else test.data
    elif test.form is Form.EQUAL and not is_negated:
        sign = "="
    else:
        return None
    left, right = test.args
    return (sign, right) if is_subject(left) else (_MIRRORED.get(sign, sign), left) if is_subject(right) else None


def _replace_parts(term: Term, meanings: _Meanings) -> Term:
    """Return the term with the new terms for these parts. A routine that has captured one stays as it is."""

    @cache
    def visit(old: Term) -> Term:
        if not any(part.free <= old.free for part, _ in meanings):
            return old
        if new := next((new for part, new in meanings if is_same_term(unfold(old), part)), None):
            return new
        operands = tuple(map(visit, old.args))
        return old if operands == old.args else replace(old, args=operands)

    return visit(term)


# --- the result -------------------------------------------------------------------------------------


class _Recursion:
    """A routine that traverses one of its parameters."""

    def __init__(self, ty: Types, routine: Routine, parameter: Local, traversal: _Traversal) -> None:
        self._ty, self._routine, self._parameter, self._traversal = ty, routine, parameter, traversal

    def rewrite(self, is_key: Term, cases: _Cases, calls: Sequence[Term]) -> Term | None:
        """Return the body as a fold, or None if that could change its value or where it is undefined."""
        ty, traversal = self._ty, self._traversal
        pairs = (pair for call in calls for pair in zip(self._routine.parameters, call.args, strict=True))
        changed = {name for name, value in pairs if value.without_names.data is not name} - {self._parameter}
        if len(changed) > 1 or not changed.isdisjoint(cases.is_done.free | is_key.free):
            return None
        if not (base := self._express_in_first_call(cases.base, traversal.in_base)):
            return None
        value = (
            self._fold_accumulating_step(changed.pop(), base, cases.step)
            if changed
            else self._fold_combining_step(base, cases.step, calls[0])
        )
        if not value or value.open or not (are_keys := self._all_are_keys(is_key)):
            return None
        reaches_base = logic.conjunction([traversal.has_end, are_keys])
        may_stop_early = cases.step.type == BOOL and not changed
        if may_stop_early and not ty.for_proof and (reaches_base is not TRUE or base.can_fail):
            return None
        return with_operands(ty, [traversal.among], logic.conditional(ty, reaches_base, value, UNDEFINED))

    def _express_in_first_call(self, term: Term, meanings: _Meanings) -> Term | None:
        """Return a term of a later call in terms of the first call, or None if it has other uses of the parameter."""
        names = [Local("part", part.type) for part, _ in meanings]
        pairs = [*zip(names, meanings, strict=True)]
        with_names = _replace_parts(term, [(part, name.term) for name, (part, _) in pairs])
        if with_names.open or self._parameter in with_names.free:
            return None
        return Substitution({name: value for name, (_, value) in pairs})(with_names)

    def _all_are_keys(self, is_key: Term) -> Term | None:
        """Return the condition that the arguments of all calls pass the test of a function."""
        traversal, parameter = self._traversal, self._parameter
        if parameter not in is_key.free:
            return is_key
        if parameter.type == INT:
            [(_, last)] = traversal.in_base
            of_each = sets.for_all(traversal.among, lambda item: Substitution({parameter: item})(is_key))
            return logic.conjunction([of_each, Substitution({parameter: last})(is_key)])
        is_subset = is_key.form is Form.SUBSET and is_key.args[0].data is parameter
        return is_key if is_subset and parameter not in is_key.args[1].free else None

    def _fold_combining_step(self, base: Term, step: Term, call: Term) -> Term | None:
        """Return the fold for a step that uses the result of the call for the rest. The last item comes first."""
        result = Local("so_far", call.type)
        fold = self._make_fold(result, _replace_calls(step, result.term))
        if fold and self._traversal.leaves_one:
            return reduce_nonempty(self._ty, fold, base)
        return fold and self._fold_term(fold, base, is_ascending=self._traversal.order is _Order.DESCENDING)

    def _fold_accumulating_step(self, parameter: Local, base: Term, step: Term) -> Term | None:
        """Return the fold for a step that is a call with the next result."""
        position = self._routine.parameters.index(parameter)
        result = Local(parameter.word, parameter.type)

        def passed(term: Term) -> Term | None:
            match (term := unfold(term)).form, term.args:
                case Form.RECUR, arguments:
                    return arguments[position]
                case Form.IF, (test, yes, no) if (first := passed(yes)) and (second := passed(no)):
                    return Term(Form.IF, result.type, (test, first, second))
            return None

        if self._traversal.leaves_one or not _always_evaluates(base, parameter) or not (next_result := passed(step)):
            return None
        fold = (
            None if next_result.open else self._make_fold(result, Substitution({parameter: result.term})(next_result))
        )
        value = fold and self._fold_term(fold, parameter.term, is_ascending=self._traversal.order is _Order.ASCENDING)
        return value and Substitution({parameter: value})(base)

    def _make_fold(self, result: Local, step: Term) -> Fold | None:
        traversal = self._traversal
        of_item = self._express_in_first_call(step, traversal.in_step)
        return Fold(traversal.item, traversal.among, result, of_item) if of_item else None

    def _fold_term(self, fold: Fold, first: Term, *, is_ascending: bool) -> Term | None:
        """Return the term for a fold: a reduction, or only for a proof a plain fold. Otherwise None.

        A step of a plain fold is evaluated even if a later one does not need it, and so may be undefined.
        """
        ty = self._ty
        if not first.type or ty.join(first.type, fold.step.type, fold.result.type) != fold.result.type:
            return None
        if reduced := reduce_fold(ty, fold, first):
            return reduced
        if not ty.for_proof or ty.cautious or self._traversal.order is _Order.ANY:
            return None
        mirrored = logic.arithmetic("-", logic.arithmetic("+", *fold.among.args), fold.item.term)
        step = fold.step if is_ascending else Substitution({fold.item: mirrored})(fold.step)
        return Term(Form.FOLD, fold.result.type, (fold.among, first, step), binds=(fold.item, fold.result))


def _always_evaluates(term: Term, name: Local) -> bool:
    return any(part.data is name for part in subterms(term, strict=True))


def _replace_calls(term: Term, new: Term) -> Term:
    if term.form is Form.RECUR:
        return new
    return replace(term, args=tuple(_replace_calls(operand, new) for operand in term.args)) if term.open else term
