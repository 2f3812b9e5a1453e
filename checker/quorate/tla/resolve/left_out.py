"""The parts of a specification that `--without` can leave out, and the names that it knows them by."""

from collections.abc import Collection, Iterable

from quorate.source import Span
from quorate.tla.errors import Unsupported
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Definition, Level, Op
from quorate.tla.resolve.model import Model

_FIRST_WEAKENED = {Op.AND: 0, Op.OR: 0, Op.FORALL: 1, Op.EXISTS: 1, Op.IMPLIES: 1, Op.IF: 1}
"""The first operand of each connective from which on a weaker operand makes the whole formula weaker."""


def require_exact_names(model: Model, names: Collection[str], kept: Iterable[Closure] = ()) -> None:
    """Raise Unsupported unless each name stands for one definition, and all of its uses can be left out.

    A use cannot be left out of a formula that is `kept` whole.
    """
    places = dict[str, Span | None]()

    def visit(formula: Closure, *, may_weaken: bool) -> None:
        if formula.level is not Level.TEMPORAL:
            return
        if may_weaken and (named := _named_definition(formula)) and named.name in names:
            if places.setdefault(named.name, named.span) != named.span:
                message = f"`--without {named.name}` names two different definitions"
                raise Unsupported(message, formula.expr.span, "define a new name for the fairness to leave out")
            return
        if (name := _name_behind_parameters(formula)) in names:
            hint = "name a definition that contains this whole conjunct of the specification"
            raise Unsupported(f"`--without {name}` cannot leave out this use of `{name}`", formula.expr.span, hint)
        weakened = weakened_parts(formula)
        for part in weakened:
            visit(part, may_weaken=may_weaken)
        for part in [] if formula.op is Op.CALL else formula.parts[: len(formula.parts) - len(weakened)]:
            visit(part, may_weaken=False)

    if names and model.config.specification:
        visit(model.formula_named(model.config.specification), may_weaken=True)
        for formula in kept:
            visit(formula, may_weaken=False)


def name_of(formula: Closure) -> str:
    """Return the name of the definition that a formula calls, or that its fair action calls, or an empty text."""
    return named.name if (named := _named_definition(formula)) else ""


def _named_definition(formula: Closure) -> Definition | None:
    is_fairness = formula.op in (Op.WEAK_FAIRNESS, Op.STRONG_FAIRNESS)
    call = formula.expr.args[0].args[0] if is_fairness else formula.expr
    return call.data if call.op is Op.CALL and isinstance(call.data, Definition) else None


def _name_behind_parameters(formula: Closure) -> str:
    """Return the name as `name_of` does, but also if the definition or the action is passed as an argument."""
    call = formula.parts[0].parts[0] if formula.op in (Op.WEAK_FAIRNESS, Op.STRONG_FAIRNESS) else formula
    while call is not formula and call.op is Op.BOUND and (argument := call.unfold_once()):
        call = argument
    return call.operator()[0].name if call.op is Op.CALL else ""


def weakened_parts(formula: Closure) -> list[Closure]:
    """Return what a formula stands for, or those of its operands that may become `TRUE`."""
    if formula.op is Op.CALL and formula.operator()[0].is_recursive:
        return []
    if (inner := formula.unfold_once()) is not None:
        return [inner]
    return formula.parts[_FIRST_WEAKENED[formula.op] :] if formula.op in _FIRST_WEAKENED else []
