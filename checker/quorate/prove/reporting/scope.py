"""The systems that a proof for every size is about, in words."""

from collections.abc import Iterator

from quorate.interpret.spans import span_text
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.ranges import nonempty_type_conditions
from quorate.language.traverse import walk_with_callees
from quorate.verdict import ProofScope

_FAULTS = {
    "crash": "crash and restart",
    "stop": "stop forever",
    "byzantine": "be Byzantine",
    "partition": "be cut off",
    "link": "lose links",
}


def describe_proof_scope(spec: ir.Spec) -> ProofScope:
    """The scope for a spec as its file declares it."""
    return ProofScope(
        tuple(_describe_sizes(spec)),
        tuple(_describe_networks(spec)),
        tuple(_describe_faults(spec)),
        tuple(_describe_assumptions(spec)),
    )


def _describe_sizes(spec: ir.Spec) -> Iterator[str]:
    is_narrowed = spec.initially or any(p.kind == "assume" and p.origin is None for p in spec.properties)
    allowed = " that the assumptions allow" if is_narrowed else ""
    groups = {
        "any number of {}" + allowed: [x.name for x in (*spec.sorts, *spec.orders) if x.name not in spec.fixed_sizes],
        "exactly one {}": [*spec.fixed_sizes],
        "any value of {}" + allowed: [_describe_constant(each) for each in spec.constants if each.origin is None],
        "no bound on {}": [each.name for each in spec.constants if each.origin is ir.Origin.BOUND],
    }
    yield from (words.format(", ".join(names)) for words, names in groups.items() if names)


def _describe_constant(decl: ir.ConstantDecl) -> str:
    return f"{decl.name} in {ty.show(decl.type)}"


def _describe_networks(spec: ir.Spec) -> Iterator[str]:
    for network in spec.networks:
        kinds = [each.name for each in spec.messages if spec.network_of(each.name) is network]
        if kinds and network.span is not None:
            yield span_text(network.span) + (f" for {', '.join(kinds)}" if spec.other_networks else "")


def _describe_faults(spec: ir.Spec) -> Iterator[str]:
    crashing = {action.role for action in spec.actions if action.kind == "crash"}  # also without `fault crash`
    for role in spec.roles:
        faults = dict.fromkeys(["crash"] if role.name in crashing else []) | dict(role.faults)
        for kind, where in faults.items():
            yield f"{role.name} can {_FAULTS[kind]}" + (f" where {span_text(where)}" if where else "")


def _describe_assumptions(spec: ir.Spec) -> Iterator[str]:
    for a, b in dict.fromkeys((min(q.name, other), max(q.name, other)) for q in spec.quorums for other in q.meets):
        yield f"each {a} intersects each {'other one' if a == b else b}"
    written = (p for p in spec.properties if p.kind == "assume" and p.origin is None)
    yield from (span_text(clause.span) for p in written for clause in p.clauses)
    conditions = {where for role in spec.roles for _, where in role.faults}  # only evaluated at the start
    yield from dict.fromkeys(f"initially {span_text(x.span)}" for x in spec.initially if x.span not in conditions)
    for v in spec.variables:
        if v.initial is None and _can_be_empty(spec, v.type):
            yield f"{v.name} has a possible value in {ty.show(v.type)}"
    for action in spec.actions:
        if action.kind == "crash" and not action.interrupts and _has_possibly_empty_pick(spec, action):
            yield f"{action.role} crashes only if each `pick` of its restart has a choice"


def _has_possibly_empty_pick(spec: ir.Spec, crash: ir.ActionDecl) -> bool:
    """Whether a `pick` can be empty. Only those in the text of the spec can."""
    picks = (
        x for x in walk_with_callees(spec, crash.body) if isinstance(x, ir.Pick) and x.span.text.startswith("pick ")
    )
    return any(x.where is not None or x.binder.domain is not None or _can_be_empty(spec, x.binder.type) for x in picks)


def _can_be_empty(spec: ir.Spec, type_: ty.Type) -> bool:
    """Whether the type needs a range that may be empty. A range without an upper bound never is."""
    open_ = {c.name for c in spec.constants if c.origin is ir.Origin.BOUND}
    return not all(
        isinstance(x, ir.Binary) and isinstance(x.right, ir.Read) and x.right.name in open_
        for x in map(_strip_quantifiers, nonempty_type_conditions(type_, spec, spec.span))
    )


def _strip_quantifiers(formula: ir.Expr) -> ir.Expr:
    return _strip_quantifiers(formula.body) if isinstance(formula, ir.Quantified) else formula
