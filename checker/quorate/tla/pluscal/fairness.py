"""Writes the fairness conditions of `Spec`."""

from collections.abc import Callable

from quorate.tla.pluscal import syntax as s
from quorate.tla.pluscal.actions import Scope, quote_label
from quorate.tla.pluscal.calls import called_procedures
from quorate.tla.pluscal.layout import Block, beside, conjunction, join_wrapped, word
from quorate.tla.pluscal.options import FairnessOption, Options

_FAIRNESS_OF_OPTION = {FairnessOption.WEAK: s.Fairness.WEAK, FairnessOption.STRONG: s.Fairness.STRONG}


def write_fairness(algorithm: s.Algorithm, options: Options, scope_of: Callable[[s.Routine], Scope]) -> list[Block]:
    """Return the fairness conjuncts of `Spec`. An option applies to the processes that are not declared `fair`."""
    option = options.fairness
    if option is None and options.termination:
        option = FairnessOption.WEAK
    if option is FairnessOption.NONE and not (algorithm.is_fair and algorithm.main):
        return []
    conjuncts = list[Block]()
    if option is FairnessOption.NEXT or algorithm.is_fair or (option and algorithm.main):
        conjuncts.append(word("WF_vars(Next)", algorithm.name.span))
    for process in algorithm.processes:
        fairness = process.fairness
        if fairness is s.Fairness.NONE and option in _FAIRNESS_OF_OPTION:
            fairness = _FAIRNESS_OF_OPTION[option]
        if fairness is not s.Fairness.NONE:
            routines = (process, *called_procedures(algorithm, process.body))
            parts = [part for routine in routines for part in _routine_conditions(routine, fairness, scope_of(process))]
            head = beside("\\A self \\in ", process.identity.lay_out(), " : ") if process.is_set else ""
            conjuncts.append(beside(head, conjunction(parts)))
    return conjuncts


def _routine_conditions(routine: s.Routine, fairness: s.Fairness, scope: Scope) -> list[Block]:
    """Return the conditions on one routine, as the process of the scope runs it."""
    assert scope.identity is not None
    span = routine.name.span
    is_single = isinstance(routine, s.Process) and not routine.is_set
    argument = "" if is_single else beside("(", scope.identity, ")")
    action = beside(word(routine.name.text, span), argument)
    unfair = [quote_label(label.name) for label in routine.labels if label.fairness is s.Fairness.NONE]
    if unfair:
        test = beside(" # ", unfair[0]) if len(unfair) == 1 else beside(" \\notin {", join_wrapped(unfair), "}")
        action = beside("(", scope.read("pc", span), test, ") /\\ ", action)
    conditions = [beside(word(fairness.value, span), "(", action, ")")]
    if fairness is s.Fairness.WEAK:
        for name in (label.name for label in routine.labels if label.fairness is s.Fairness.STRONG):
            conditions.append(beside(word(s.Fairness.STRONG.value, name.span), f"({name.text}", argument, ")"))
    return conditions
