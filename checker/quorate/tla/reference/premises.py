"""The premises that a temporal formula reads only in the first state, such as `P` in `P => <>Q`."""

from quorate.source import Span
from quorate.tla.reference.machine import Machine
from quorate.tla.reference.sets import binder_frames
from quorate.tla.reference.steps import is_constant
from quorate.tla.reference.temporal import bare_formula, is_temporal_in
from quorate.tla.reference.terms import Frame, Term


class InitialPremises:
    """Evaluates them in the machine's state. `unmet` has the places of those that read it, and were false."""

    def __init__(self, machine: Machine) -> None:
        self._machine = machine
        self.unmet: dict[Span, None] = {}

    def may_demand(self, t: Term, frame: Frame) -> bool:
        """Whether a formula may be false for a behaviour that begins in this state."""
        m = self._machine
        t, frame = bare_formula(m, t, frame)
        if not is_temporal_in(m, t, frame):
            return not (is_constant(m, t, frame) and m.compile_test(t)(frame))
        match t.kind:
            case "\\implies":
                return self._may_be(True, t.parts[0], frame) and self.may_demand(t.parts[1], frame)
            case "if_then_else":
                arms = zip((True, False), t.parts[1:], strict=True)
                return any(self.may_demand(arm, frame) and self._may_be(x, t.parts[0], frame) for x, arm in arms)
            case "\\lor":
                return all(self._may_be(False, part, frame) and self.may_demand(part, frame) for part in t.parts)
            case "\\land":
                return any(self.may_demand(part, frame) for part in t.parts)
            case "forall" | "exists":
                demands = (self.may_demand(t.parts[-1], inner) for inner in binder_frames(m, t)(frame))
                return any(demands) if t.kind == "forall" else all(demands)
        return True

    def _may_be(self, value: bool, t: Term, frame: Frame) -> bool:
        m = self._machine
        if is_temporal_in(m, t, frame) or bool(m.compile_test(t)(frame)) is value:
            return True
        if not is_constant(m, t, frame):
            self.unmet[t.span] = None
        return False
