"""The assumptions that tie a proof to one setting, such as `N == 3`. Such a proof is not for every size."""

from quorate.interpret.spans import span_text
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import conjuncts
from quorate.language.traverse import walk_with_callees


def fixed_settings(spec: ir.Spec) -> dict[str, str]:
    """The text of the assumption that fixes a constant or the size of a sort, by the name of that one.

    An assumed definition that is just `true` counts too. It names a setting that is already written into the spec.
    """
    written = (p for p in spec.properties if p.kind == "assume" and p.origin is None)
    claims = [claim for p in written for clause in p.clauses for claim in conjuncts(clause)]
    bodies = {each.name: each.body for each in spec.definitions if not each.parameters}
    for claim in claims:
        if isinstance(claim, ir.Call) and claim.name in bodies:
            claims += conjuncts(bodies[claim.name])
    fixed: dict[str, str] = {}
    while new := {n: span_text(x.span) for x in claims if (n := _name_fixed_by(spec, x, fixed)) and n not in fixed}:
        fixed |= new
    return fixed


def _name_fixed_by(spec: ir.Spec, claim: ir.Expr, fixed: dict[str, str]) -> str | None:
    match claim:
        case ir.Read(name) | ir.Not(ir.Read(name)):
            return name
        case ir.Call(name) if any(each.name == name and isinstance(each.body, ir.Const) for each in spec.definitions):
            return name
        case ir.Binary("==", left, right):
            for side, value in ((left, right), (right, left)):
                if (own := _setting_name(side)) and own not in fixed and _is_fixed_value(spec, value, fixed):
                    return own
    return None


def _is_fixed_value(spec: ir.Spec, value: ir.Expr, fixed: dict[str, str]) -> bool:
    return all(
        not isinstance(x, ir.Binder) and _setting_name(x) in (None, *fixed) for x in walk_with_callees(spec, value)
    )


def _setting_name(part: object) -> str | None:
    """The constant or the sort that an expression reads. A constant of a sort only gives a name to an element."""
    match part:
        case ir.Read(name) if not isinstance(part.type, ty.Sort):
            return name
        case ir.SizeOf(sort):
            return ty.show(sort)
        case _:
            return None
