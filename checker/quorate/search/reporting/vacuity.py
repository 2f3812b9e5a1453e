"""Vacuity: implications whose premise is never true.

Each implication gets a probe, a condition that is true where the premise is. If no reachable state satisfies the probe,
the property holds vacuously, and the report warns about it.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.ir.build import all_of, quantified, set_of
from quorate.language.traverse import with_fresh_uids
from quorate.source import Span
from quorate.support.frozen import frozen


@frozen
class Probe:
    """A test of whether an implication is vacuous.

    `condition` is true in the states in which the premise of the implication at `span` is true.
    """

    property: str
    condition: ir.Expr
    span: Span


# Puts a condition into the context of an implication: the quantifiers and premises around it.
type _InContext = Callable[[ir.Expr], ir.Expr]


def probes(spec: ir.Spec) -> tuple[Probe, ...]:
    """Return the probes of all invariants and lemmas, in source order."""
    analysis = Analysis(spec)
    return tuple(
        probe
        for property_ in spec.properties
        if property_.kind in ("invariant", "lemma")
        for probe in _conjunction_probes(property_.name, property_.clauses, lambda e: e, analysis)
    )


def _conjunction_probes(name: str, items: Sequence[ir.Expr], around: _InContext, analysis: Analysis) -> Iterator[Probe]:
    """Yield the probes of a conjunction.

    If an item may be undefined, its probes include the items before it, on which it may rely.
    """
    for i, item in enumerate(items):
        if i == 0 or analysis.is_total(item):
            yield from _formula_probes(name, item, around, analysis)
        else:
            yield from _formula_probes(name, item, lambda e, before=items[:i]: around(all_of((*before, e))), analysis)  # type: ignore[misc]


def _formula_probes(name: str, expr: ir.Expr, around: _InContext, analysis: Analysis) -> Iterator[Probe]:
    match expr:
        case ir.And(items=items):
            yield from _conjunction_probes(name, items, around, analysis)
        case ir.Binary(operator="=>", left=left, right=right):
            yield Probe(name, around(left), expr.span)
            yield from _formula_probes(name, right, lambda e: around(all_of((left, e))), analysis)
        case ir.Quantified(kind="forall", where=where, body=body):
            if where is not None:
                yield Probe(name, around(_as_exists(expr, where)), expr.span)
            yield from _formula_probes(
                name, body, lambda e: around(_as_exists(expr, e if where is None else all_of((where, e)))), analysis
            )
        case ir.Call(name=called, arguments=arguments):
            definition = analysis.definitions[called]
            yield from _formula_probes(
                name, definition.body, lambda e: around(_bind_arguments(definition, arguments, e)), analysis
            )
        case _:
            pass


def _as_exists(forall: ir.Quantified, body: ir.Expr) -> ir.Expr:
    return replace(forall, kind="exists", where=None, body=body)


def _bind_arguments(definition: ir.DefinitionDecl, arguments: tuple[ir.Expr, ...], body: ir.Expr) -> ir.Expr:
    """Return the body with each parameter of the definition bound by a quantifier over one value, its argument."""
    if not arguments:
        return body
    pairs = zip(definition.parameters, arguments, strict=True)
    binders = [replace(p, domain=set_of(ty.Set(a.type), (a,), a.span)) for p, a in pairs]
    return with_fresh_uids(quantified("exists", binders, body))  # an argument may call the same definition
