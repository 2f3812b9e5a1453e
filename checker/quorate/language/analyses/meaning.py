"""The meaning of a spec, as values by which two specs can be compared.

The meaning is the whole typed form, apart from a list of parts that only serve proofs and instances. Definitions,
types and ghost variables are part of it as far as the rest uses them.
"""

from collections.abc import Iterator
from collections.abc import Set as AbstractSet
from dataclasses import fields, replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.unbounded_orders import unbounded_orders
from quorate.language.canonical import canonical_form
from quorate.language.traverse import Body, map_body, walk_parts, without_unused_lets
from quorate.source import Span

_FOR_PROOFS = {"name", "span", "source", "bases", "proofs", "step_proofs", "rankings", "folded", "instances"}
_IF_USED = {"definitions", "records", "enums"}
_BY_EFFECT = {"roles"}  # a role means its variables and steps, and that its order has an end


def meaning_differences(spec: ir.Spec, other: ir.Spec) -> Iterator[tuple[str, list[Span]]]:
    """The parts whose meaning differs in the specs, each with all places in it. What a part uses comes before it."""
    here, there = _meaning_parts(spec), _meaning_parts(other)
    for name in reversed(there | here):
        if canonical_form(here.get(name)) != canonical_form(there.get(name)):
            spans = (getattr(part, "span", None) for part in walk_parts((here.get(name), there.get(name))))
            yield name, [span for span in spans if span is not None]
    for name in sorted(unbounded_orders(spec) ^ unbounded_orders(other) if spec.liveness else ()):
        yield f"whether `{name}` has an end", [role.span for role in spec.roles if role.name == name]


def _meaning_parts(spec: ir.Spec) -> dict[str, tuple[object, ...]]:
    """The parts of the meaning by their descriptions."""
    ghosts, reads = {v.name for v in spec.variables if v.kind == "ghost"}, Analysis(spec).variables_read
    chosen = {v.name for v in spec.variables if v.name in ghosts and v.initial is None}
    initially = [formula for formula in spec.initially if not _is_trivially_true(formula)]
    of_ghosts = [f for f in initially if reads(f) and reads(f) <= chosen]  # they restrict nothing else: `ghost_start`
    protocol = replace(
        spec,
        variables=tuple(v for v in spec.variables if v.name not in ghosts),
        actions=tuple(replace(action, ghost_updates=()) for action in spec.actions),
        properties=tuple(p for p in spec.properties if p.kind != "lemma"),
        initially=tuple(formula for formula in initially if formula not in of_ghosts),
    )
    found: dict[str, tuple[object, ...]] = {}
    for kind in (f.name for f in fields(spec) if f.compare and f.name not in _FOR_PROOFS | _IF_USED | _BY_EFFECT):
        value = getattr(protocol, kind)
        for part in value if isinstance(value, tuple) else (value,):
            name = f"`{getattr(part, 'qualified', part.name) if isinstance(part, ir.Declared) else kind}`"
            found[name] = (*found.get(name, ()), part)
    unused: dict[tuple[type, str], object] = {(ir.Call, d.name): d for d in spec.definitions}
    unused |= {(ty.Record, r.name): r for r in spec.records} | {(ty.Enum, e.name): e for e in spec.enums}
    unused |= {(ir.Read, v.name): v for v in spec.variables if v.name in ghosts}
    todo: list[object] = [
        *found.values(),
        *(_updates_needed_for(action.ghost_updates, set()) for action in spec.actions),
    ]
    while todo:
        for part in walk_parts(todo.pop()):
            if (key := (type(part), getattr(part, "name", ""))) in unused:
                todo.append(used := unused.pop(key))
                found[f"`{key[1]}`"] = (*found.get(f"`{key[1]}`", ()), used)
                if isinstance(used, ir.VariableDecl):
                    todo.append(start := tuple(formula for formula in of_ghosts if used.name in reads(formula)))
                    found[f"`{used.name}`"] += start
                    todo += [_updates_needed_for(action.ghost_updates, {used.name}) for action in spec.actions]
    needed = {name for name in ghosts if (ir.Read, name) not in unused}
    return found | {
        f"`after {action.qualified}`": (action.parameters, updates)
        for action in spec.actions
        if (updates := _updates_needed_for(action.ghost_updates, needed))
    }


def _is_trivially_true(formula: ir.Expr) -> bool:
    """Whether the formula is the one for an initial value in which all entries are `any`."""
    match formula:
        case ir.Quantified("forall", binders, None, body):
            return all(binder.domain is None for binder in binders) and _is_trivially_true(body)
        case ir.And(items):
            return all(map(_is_trivially_true, items))
        case _:
            return isinstance(formula, ir.Const) and formula.value is True


def _updates_needed_for(body: Body, ghosts: AbstractSet[str]) -> Body:
    """The unnamed assertions, and the statements that compute these ghosts."""
    own = map_body(body, lambda each: [] if isinstance(each, ir.Assign) and each.variable not in ghosts else [each])
    return without_unused_lets(own, ir.is_assertion)
