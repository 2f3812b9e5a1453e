"""The definition of a step that *changes the state*. Only such steps count for `taken`, constraints and fairness."""

from collections.abc import Collection

from quorate.language import ir
from quorate.language.ir import build
from quorate.source import Span


def system_variable_reads(spec: ir.Spec, among: Collection[str] | None = None) -> list[ir.Read]:
    """The variables of the system, or those of them with these names."""
    variables = (v for v in spec.variables if v.is_system_state and (among is None or v.name in among))
    return [build.read(v) for v in variables]


def state_change_condition(spec: ir.Spec, assigned: Collection[str] | None, span: Span) -> ir.Expr:
    """The condition that a step changes the state, if it has assigned at most these variables."""
    differences = [build.compare(now, "!=", build.old(now)) for now in system_variable_reads(spec, assigned)]
    return build.any_of(differences or [build.boolean(False, span)])
