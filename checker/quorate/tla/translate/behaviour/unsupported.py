"""The terms that a spec can evaluate, but a proof for every size cannot use."""

from quorate.tla.translate.operations.functions import is_function_type
from quorate.tla.translate.operations.reductions import unfold
from quorate.tla.translate.operations.sets import item_type
from quorate.tla.translate.typed.terms import Form, Local, Routine, Term, subterms
from quorate.tla.translate.typed.types import Map, Seq, SetOf, Type, Types

_ANY_FOLD = "a fold"
_HELPER_NAMES = {"folded": _ANY_FOLD, "power": "`^`"}
_KEEPING_FORMS = frozenset({
    Form.AS, Form.INDEX, Form.FIELD, Form.FUNCTION, Form.UPDATED, Form.WITH, Form.UNION, Form.MINUS, Form.RECORD,
    Form.TUPLE, Form.MERGE,
})  # fmt: skip


class UnsupportedTerms:
    """Finds recursions, folds that compute with their result, and each `CHOOSE` among values with collections.

    It also finds sets of functions, which a recursion lists, and the sizes of sets of values with collections. It
    decides only what is abstracted: the prover refuses each construct that is missed here.
    """

    def __init__(self, ty: Types) -> None:
        self._ty = ty
        self._names: dict[Term, tuple[str, ...]] = {}

    def names_in(self, term: Term) -> tuple[str, ...]:
        """Return the words for all such parts of a term, and of the routines that it calls."""
        if term not in self._names:
            if own_name := self.name_of(term):
                names = [own_name]
            else:
                parts = (part for part in term.args if not self.is_type_of_names(term, part))
                names = [name for part in parts for name in self.names_in(part)]
                if term.form is Form.CALL:
                    names += (name_in_routine(name, term.data) for name in self.names_in(term.data.body))
            self._names[term] = tuple(dict.fromkeys(names))
        return self._names[term]

    def is_type_of_names(self, binder: Term, operand: Term) -> bool:
        """Whether an operand is a set of bound names that is written as a type."""
        is_set = binder.form is not Form.LET and operand in binder.args[: len(binder.binds)]
        return is_set and is_function_type(self._ty, operand)

    def name_of(self, term: Term) -> str:
        """Return the words for a term that is itself unsupported, or else the empty string."""
        match term.form:
            case Form.CALL if term.data.is_recursive:
                return name_in_routine(_ANY_FOLD, term.data)
            case Form.ALL_FUNCTIONS:
                return "a set of functions"
            case Form.FOLD if not _may_only_overwrite(term.args[2], term.binds[1]):
                return _ANY_FOLD
            case Form.CHOOSE if self._has_collection(term.type):
                return "a `CHOOSE`"
            case Form.SIZE if self._has_collection(item_type(term.args[0])) and self._is_uncountable(term.args[0]):
                return "a `Cardinality`"
        return ""

    def _has_collection(self, type_: Type) -> bool:
        return any(isinstance(part, SetOf | Seq | Map) for part in self._ty.all_members(type_))

    def _is_uncountable(self, among: Term) -> bool:
        """Whether no equation or tag can fix the collections in the elements of a set, so that a proof counts them."""
        match (among := among.without_names).form:
            case Form.VARIABLE | Form.NEXT | Form.LOCAL | Form.INDEX | Form.FIELD:
                return True
            case Form.UNION:
                return any(map(self._is_uncountable, among.args))
            case Form.MINUS:
                return self._is_uncountable(among.args[0])
            case Form.IMAGE if among.args[-1].data is among.binds[0] and len(among.binds) == len(item_type(among)) == 1:
                return self._is_uncountable(among.args[0]) and not self._may_fix_collection(among.args[1])
        return False

    def _may_fix_collection(self, test: Term) -> bool:
        return any(
            (part.form in (Form.EQUAL, Form.IN) and self._has_collection(part.data))
            or (part.form is Form.CALL and (part.data.is_recursive or self._may_fix_collection(part.data.body)))
            for part in subterms(test)
        )


def name_in_routine(name: str, routine: Routine | None) -> str:
    """Return the words for an unsupported part of a routine. A fold may be the recursion that the user has written."""
    if routine is None or name != _ANY_FOLD:
        return name
    return _HELPER_NAMES.get(routine.word, f"`{routine.word}`")


def _may_only_overwrite(step: Term, result: Local) -> bool:
    """Whether the step of a fold may keep or overwrite each part of the result without reading it."""
    if result not in step.free:
        return True
    match (step := unfold(step)).form:
        case Form.LOCAL | Form.CALL | Form.LET:
            return True
        case Form.IF | Form.AND | Form.OR:
            count = 1 if step.form is Form.IF else len(step.args) - 1
            is_read = any(result in test.free for test in step.args[:count])
            return not is_read and all(_may_only_overwrite(part, result) for part in step.args[count:])
    return step.form in _KEEPING_FORMS and all(_may_only_overwrite(part, result) for part in step.args)
