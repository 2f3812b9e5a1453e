"""The assumptions of a module as formulas about the parameters of its spec."""

from collections.abc import Iterator
from contextlib import suppress

from quorate.source import Span
from quorate.tla.errors import Refusal
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Op
from quorate.tla.resolve.model import Model
from quorate.tla.translate.behaviour.unsupported import UnsupportedTerms
from quorate.tla.translate.expressions.formulas import Formulas
from quorate.tla.translate.operations.numbers import InfiniteSetChecker
from quorate.tla.translate.typed.terms import TRUE, Term


def translate_assumptions(
    model: Model, formulas: Formulas, numbers: InfiniteSetChecker
) -> Iterator[tuple[Term | None, Span | None]]:
    """Yield each conjunct that restricts a parameter, with its place. It is None if a proof cannot use it.

    An assumption never fixes a setting, because that would narrow a proof that does not need it.
    """
    parameters = formulas.parameters
    formulas.calls.keeps_settings_free = True
    todo = [Closure(expr, {}) for assumption in model.assumptions for expr in assumption.body.conjuncts][::-1]
    while todo:
        part = todo.pop()
        if term := _translate_conjunct(part, formulas, numbers):
            yield from [(term, part.expr.span)] if term is not TRUE else []
        elif part.settings <= parameters.fixed.keys():
            continue  # the module has been loaded with these values
        elif conjuncts := _split_conjunction(part):
            todo += reversed(conjuncts)
        else:
            yield None, part.expr.span


def _split_conjunction(formula: Closure) -> list[Closure]:
    """Return the conjuncts of a formula, also behind names without parameters that the configuration does not set."""
    while formula.op is Op.CALL and not formula.parts and not formula.expr.data.setting:
        if formula.expr.data.is_recursive:
            break
        formula = formula.call_body()
    return formula.parts if formula.op is Op.AND else []


def _translate_conjunct(part: Closure, formulas: Formulas, numbers: InfiniteSetChecker) -> Term | None:
    """Return the formula for a conjunct, or None. Unless a proof uses it, this undoes what the attempt has recorded."""
    ty, parameters = formulas.ty, formulas.parameters
    fixed, helpers, refusals = parameters.fixed.copy(), ty.helpers.copy(), ty.refusals.copy()
    meetings, result = ty.meetings.copy(), None
    with suppress(Refusal):
        settings = sorted(part.settings, key=lambda x: (-len(x.facts.settings), x.name))  # `{n1}` before its `n1`
        has_parameter = any(map(parameters.term, settings))
        term = formulas.formula(part) if has_parameter else TRUE
        numbers.value(term, part.expr.span)
        is_exact = not (part.expr.facts.recursions and term.can_fail)  # a fold can fail where its recursion does not
        is_supported = term.type and ty.refusals == refusals and not UnsupportedTerms(ty).names_in(term)
        if is_exact and is_supported and parameters.fixed.keys() == fixed.keys():
            if term is not TRUE:
                return term
            result = TRUE
    parameters.fixed, ty.helpers, ty.refusals, ty.meetings = fixed, helpers, refusals, meetings
    formulas.calls.clear_caches()  # a cached term would hide that it fixes a setting
    return result
