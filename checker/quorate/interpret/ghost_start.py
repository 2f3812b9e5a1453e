"""The check that the ghost variables of an instance exclude no initial state of its protocol."""

from dataclasses import replace

from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter
from quorate.language import ir
from quorate.language.analyses.ghost_start import ghost_start
from quorate.language.ir import build
from quorate.language.passes.constraints import state_constraints
from quorate.source import Diagnostic, SpecError


def check_ghost_start(spec: ir.Spec, decl: ir.InstanceDecl) -> None:
    """Raises SpecError (Q0512) if a ghost variable has no possible value in some initial state of the protocol."""
    start = ghost_start(spec)
    for ghost, condition in start.conditions:
        without = replace(
            start.protocol,
            initially=(*start.protocol.initially, *state_constraints(decl.constraints), build.not_(condition)),
            properties=tuple(p for p in spec.properties if p.kind == "assume"),
            actions=(),
            procedures=(),
            liveness=(),
        )
        if next(Interpreter(instantiate(without, decl)).initial(), None) is not None:
            message = f"the ghost variable `{ghost.name}` has no possible value in an initial state of `{decl.name}`"
            hint = "ghost state must not restrict the runs: widen its type or `initially`, or write an `assume`"
            raise SpecError([Diagnostic("Q0512", message, ghost.span, hint)])
