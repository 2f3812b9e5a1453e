"""Errors in the updates of history variables that a search does not store, because no checked property reads them.

The variables would multiply the states. So the interpreter looks for such an error in the first states, and the verdict
says if these are not all. A follow-up search then stores them.
Random and steered searches do not look for one, and say so.
"""

from __future__ import annotations

from dataclasses import replace

from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.language import ir
from quorate.language.passes.history import HistoryErrors
from quorate.language.passes.pipelines import prepare_for_instance, prepare_for_safety
from quorate.search.answer import ERROR, End
from quorate.search.interpreted.search import Limits, search
from quorate.search.problem import Options

MOST_STATES = 500


def interpreter_of(spec: ir.Spec, decl: ir.InstanceDecl, options: Options) -> tuple[Interpreter, tuple[str, ...]]:
    """The interpreter for a search of an instance, and notes for its verdict.

    It has the history variables on which an error can depend only if there is an error.
    """
    kept = () if isinstance(options.unread_ghosts, str) else options.unread_ghosts
    small, whole = prepare_for_instance(spec, decl, kept=kept), prepare_for_instance(spec, decl, HistoryErrors.ALL)
    usual = Interpreter(instantiate(small, decl))
    if not (others := _missing(small, whole)):
        return usual, ()
    if isinstance(options.unread_ghosts, frozenset):
        return usual, (_note(others, "were not looked for"),)
    trial = Interpreter(instantiate(whole, decl))
    if options.unread_ghosts == "stored":
        return trial, ()
    limits = Limits(options.depth, options.budget, frozenset({ERROR}), deadlock=False)
    answer = search(trial, len(whole.actions), (), replace(limits, states=MOST_STATES))
    if answer.end is End.INTERRUPTED:
        raise KeyboardInterrupt
    if answer.found:
        return trial, ()
    if answer.end is End.COMPLETE:
        return usual, ()
    return usual, (_note(others, "were looked for only in the first states"),)


def stored_for_errors(spec: ir.Spec, decl: ir.InstanceDecl, options: Options) -> frozenset[str]:
    """The variables that a search of the whole instance stores, and on which a step or its errors can depend.

    A search for only some of the properties that stores these looks for the same errors in steps.
    """
    stored = interpreter_of(spec, decl, options)[0].spec.variables
    needed = prepare_for_instance(spec, replace(decl, only=()), HistoryErrors.ALL).variables
    return frozenset(v.name for v in stored).intersection(v.name for v in needed)


def unchecked_history(spec: ir.Spec, decl: ir.InstanceDecl, searched: ir.Spec) -> tuple[str, ...]:
    """The notes for a search that has only the variables of `searched`, and does not look for the other errors."""
    others = _missing(searched, prepare_for_safety(spec, decl, HistoryErrors.ALL))
    return (_note(others, "were not looked for"),) if others else ()


def _missing(small: ir.Spec, whole: ir.Spec) -> list[str]:
    stored = {variable.name for variable in small.variables}
    return [f"`{variable.name}`" for variable in whole.variables if variable.name not in stored]


def _note(names: list[str], extent: str) -> str:
    return (
        f"no checked property reads {', '.join(names)}, so undefined operations and values out of range that depend "
        f"on {'them' if len(names) > 1 else 'it'} {extent}"
    )
