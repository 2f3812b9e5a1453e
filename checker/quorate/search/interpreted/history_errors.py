"""Errors in the updates of history variables that a search does not store, because no checked property reads them.

The variables would multiply the states. So the interpreter looks for such an error in the first states, and the verdict
says if these are not all. A follow-up search then stores them. For ghost state, what it cannot cover is only a stated
limit of the verdict, because no step, checked property or assertion depends on that. An error of a `send` stays open.
Random and steered searches do not look for such an error, and say so.
"""

from dataclasses import replace

from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.language import ir
from quorate.language.passes.history import HistoryErrors
from quorate.language.passes.pipelines import prepare_for_instance, prepare_for_safety
from quorate.search.answer import ERROR, End
from quorate.search.interpreted.search import Limits, search
from quorate.search.options import Options
from quorate.verdict.notes import Note, note_text, notes_in

MAX_STATES = 500


class _UnstoredNote(Note):
    """A note that errors in unread history variables are not covered."""


def search_interpreter(spec: ir.Spec, decl: ir.InstanceDecl, options: Options) -> tuple[Interpreter, tuple[str, ...]]:
    """Return the interpreter for a search of an instance, and notes for its verdict.

    By default, it stores the unread history variables on which an error can depend only if a trial finds an error.
    """
    kept = () if isinstance(options.unread_ghosts, str) else options.unread_ghosts
    small, whole = prepare_for_instance(spec, decl, kept=kept), prepare_for_instance(spec, decl, HistoryErrors.ALL)
    usual = Interpreter(instantiate(small, decl))
    if not (unstored := _unstored_variables(small, whole)):
        return usual, ()
    if isinstance(options.unread_ghosts, frozenset):
        return usual, (_unstored_note(unstored, "were not looked for"),)
    trial = Interpreter(instantiate(whole, decl))
    if options.unread_ghosts == "stored":
        return trial, ()
    limits = Limits(options.depth, options.budget, frozenset({ERROR}), deadlock=False)
    answer = search(trial, len(whole.actions), (), replace(limits, states=MAX_STATES))
    if answer.end is End.INTERRUPTED:
        raise KeyboardInterrupt
    if answer.found:
        return trial, ()
    if answer.end is End.COMPLETE:
        return usual, ()
    return usual, (_unstored_note(unstored, "were looked for only in the first states"),)


def stored_for_errors(spec: ir.Spec, decl: ir.InstanceDecl, options: Options) -> frozenset[str]:
    """Return the variables that a search of the whole instance stores, and on which a step or its errors can depend.

    A search for only some of the properties that stores these looks for the same errors in steps.
    """
    stored = search_interpreter(spec, decl, options)[0].spec.variables
    needed = prepare_for_instance(spec, replace(decl, only=()), HistoryErrors.ALL).variables
    return frozenset(v.name for v in stored).intersection(v.name for v in needed)


def needed_for_sends(spec: ir.Spec, decl: ir.InstanceDecl) -> frozenset[str]:
    """Return the sets of sent messages that a search has to store only to find a field out of range."""
    plain = replace(spec, actions=tuple(replace(action, ghost_updates=()) for action in spec.actions))
    small, whole = prepare_for_safety(plain, decl), prepare_for_safety(plain, decl, HistoryErrors.ALL)
    return frozenset(v.name for v in whole.variables if v.kind != "ghost") - {v.name for v in small.variables}


def unchecked_history_notes(spec: ir.Spec, decl: ir.InstanceDecl, searched: ir.Spec) -> tuple[str, ...]:
    """Return notes on the errors that a search does not look for, as it has only the variables of `searched`."""
    unstored = _unstored_variables(searched, prepare_for_safety(spec, decl, HistoryErrors.ALL))
    return (_unstored_note(unstored, "were not looked for"),) if unstored else ()


def is_unstored_note(note: str) -> bool:
    """Return whether a note of a verdict says that errors in unread history variables are not covered."""
    return any(isinstance(part, _UnstoredNote) for part in notes_in(note))


def _unstored_variables(small: ir.Spec, whole: ir.Spec) -> list[str]:
    stored = {variable.name for variable in small.variables}
    return [f"`{variable.name}`" for variable in whole.variables if variable.name not in stored]


def _unstored_note(names: list[str], extent: str) -> str:
    fact = (
        f"no checked property reads {', '.join(names)}, so undefined operations and values out of range that depend "
        f"on {'them' if len(names) > 1 else 'it'} {extent}"
    )
    return note_text(_UnstoredNote(fact, is_gap=True))
