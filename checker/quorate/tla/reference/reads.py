"""The parts of a state that decide a formula or an action: `log[s1][2]`, and not all of `log`.

An action is read as a formula about two known states, so only the disjunct and the choices that were taken count.
"""

from collections.abc import Iterable, Sequence
from contextlib import suppress

from quorate.tla.errors import Refusal, TooLarge
from quorate.tla.reference.calls import TRANSPARENT, compile_entry, unfold
from quorate.tla.reference.machine import Machine
from quorate.tla.reference.sets import binder_frames
from quorate.tla.reference.temporal import is_temporal
from quorate.tla.reference.terms import Frame, Term
from quorate.tla.values.forms import Function, Value

type Keys = tuple[Value, ...]
type Part = tuple[str, Keys]
"""A variable, or its entry at some keys. The key of a set is a member."""

_BINDERS = frozenset({"forall", "exists", "choose", "set_map", "set_filter", "function_literal"})
_KEY_PRESERVING = frozenset({"\\cup", "\\setminus", "\\domain", "Append", "\\compose", "\\oplus", "\\ominus"})
"""The operators whose result has an entry of an operand at the same key."""


def deciding_parts(m: Machine, t: Term, frame: Frame) -> list[Part]:
    """Return what a term reads in the machine's state, as far as the work reaches. Primed parts are left out."""
    reader = _ReadTracker(m)
    with suppress(TooLarge, RecursionError):
        reader.visit_property(t, frame)
    return list(reader.parts)


class _ReadTracker:
    def __init__(self, m: Machine) -> None:
        self._m = m
        self.parts: dict[Part, None] = {}

    def visit_property(self, t: Term, frame: Frame) -> None:
        """Visit each formula about a state or a step within a temporal one."""
        t, frame = unfold(self._m, t, frame)
        if not is_temporal(self._m, t, set()):
            self._visit(t, frame)
        elif t.kind in _BINDERS:
            with suppress(Refusal):
                for inner in binder_frames(self._m, t)(frame):
                    self.visit_property(t.parts[-1], inner)
        else:
            for each in t.parts:
                self.visit_property(each, frame)

    def _visit(self, t: Term, frame: Frame, keys: Keys = (), kept: str = "") -> None:
        """Record what decides a term, or its entry at these keys.

        If the term is the new value of the variable `kept`, the entries that it only keeps are not read.
        """
        self._m.spend_work(1)
        try:
            self._visit_defined(t, frame, keys, kept)
        except TooLarge:
            raise
        except Refusal:  # a part that does not decide may have no value
            pass

    def _visit_defined(self, t: Term, frame: Frame, keys: Keys, kept: str) -> None:
        m, name = self._m, t.path[-1][0] if t.path else t.kind
        match t.kind:
            case "variable" if keys or t.detail.name != kept:
                self.parts[t.detail.name, keys] = None
            case "\\prime" | "\\unchanged" | "\\enabled":
                pass
            case "definition" if t.detail.scope.module.in_library:
                self._visit_all(t.parts, frame, *((keys, kept) if name in _KEY_PRESERVING else ()))
            case kind if kind in TRANSPARENT:
                self._visit(*compile_entry(m, t)(frame), keys, kept)
            case kind if kind in _KEY_PRESERVING:
                self._visit_all(t.parts, frame, keys, kept)
            case "function_evaluation":
                self._visit(t.parts[0], frame, (self._visit_key(t.parts[1:], frame), *keys))
            case "\\in" | "\\notin" if not self._assigned_variable(t.parts[0], frame):
                self._visit(t.parts[1], frame, (self._visit_key(t.parts[:1], frame),))
            case "\\eq":
                self._visit_all(t.parts, frame, (), self._assigned_variable(t.parts[0], frame))
            case "\\land" | "\\lor":
                deciding = (each for each in t.parts if m.compile_test(each)(frame) == (t.kind == "\\lor"))
                self._visit_all([first] if (first := next(deciding, None)) else t.parts, frame)
            case "\\implies" if not m.compile_test(t.parts[0])(frame):
                self._visit(t.parts[0], frame)
            case "if_then_else" | "case":
                self._visit(self._choose_arm(t, frame), frame, keys, kept)
            case "except":
                self._visit(t.parts[0], frame, keys, kept)
                for update in t.parts[1:]:
                    self._visit_update(t.parts[0], update, frame)
            case kind if kind in _BINDERS:
                self._visit_binder(t, frame, keys)
            case _:
                self._visit_all(t.parts, frame)

    def _visit_all(self, terms: Iterable[Term], frame: Frame, keys: Keys = (), kept: str = "") -> None:
        for each in terms:
            self._visit(each, frame, keys, kept)

    def _visit_key(self, terms: Sequence[Term], frame: Frame) -> Value:
        self._visit_all(terms, frame)
        values: Keys = tuple(self._m.compile(each)(frame) for each in terms)
        return values[0] if len(values) == 1 else values

    def _assigned_variable(self, t: Term, frame: Frame) -> str:
        """Return `x` for the term `x'`, and otherwise nothing."""
        t, frame = unfold(self._m, t, frame)
        inner = unfold(self._m, t.parts[0], frame)[0] if t.kind == "\\prime" else None
        return inner.detail.name if inner and inner.kind == "variable" else ""

    def _choose_arm(self, t: Term, frame: Frame) -> Term:
        for test, arm in zip(t.parts[::2], t.parts[1::2], strict=False):
            self._visit(test, frame)
            if self._m.compile_test(test)(frame):
                return arm
        return t.parts[-1]

    def _visit_update(self, whole: Term, update: Term, frame: Frame) -> None:
        """Visit a clause of `EXCEPT`. It reads the old entry only if it uses `@`."""
        keys = tuple(self._visit_key([each], frame) for each in update.parts[:-1])
        old = self._m.compile(whole)(frame)
        for key in keys:
            if type(old) is tuple and type(key) is int and 0 < key <= len(old):
                old = old[key - 1]
            elif type(old) is Function and key in old:
                old = old[key]
            else:
                return
        if _uses_old_entry(update.parts[-1]):
            self._visit(whole, frame, keys)
        self._visit(update.parts[-1], (*frame, old))

    def _visit_binder(self, t: Term, frame: Frame, keys: Keys) -> None:
        """Visit the one choice that decides, if there is one, and otherwise all."""
        sets, body, choices = t.parts[:-1], t.parts[-1], binder_frames(self._m, t)
        deciding = None
        if keys and len(sets) == 1 and t.kind in ("set_filter", "function_literal"):
            deciding = (*frame, keys[0])
        elif t.kind in ("forall", "exists", "choose"):
            deciding = next(
                (each for each in choices(frame) if self._m.compile_test(body)(each) != (t.kind == "forall")), None
            )
        if deciding is None:
            self._visit_all(sets, frame)
            for each in choices(frame):
                self._visit(body, each)
        else:
            for among, value in zip(sets, deciding[len(frame) :], strict=False):
                self._visit(among, frame, (value,))
            self._visit(body, deciding, keys[1:] if t.kind == "function_literal" else ())


def _uses_old_entry(t: Term) -> bool:
    return t.node.type == "prev_func_val" or any(map(_uses_old_entry, t.parts))
