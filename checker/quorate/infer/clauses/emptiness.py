"""Plain forms of a clause that compares two sets only to say that they are empty."""

from collections.abc import Callable
from dataclasses import replace

from quorate.infer.clauses.conjectures import Conjecture
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.ir import build


def split_into_emptiness(clause: Conjecture, is_true: Callable[[Conjecture], bool]) -> list[Conjecture]:
    """Clauses with `a == {}` and with `b == {}` in place of `a == b`, if both are true. Otherwise the clause."""
    match clause.formula:
        case ir.Quantified("forall", binders, None, body):
            pass
        case body:
            binders = ()
    literals = body.items if isinstance(body, ir.Or) else (body,)
    for i, literal in enumerate(literals):
        forms = []
        for side, empty in enumerate(_emptiness_tests(literal)):
            other = build.any_of((*literals[:i], empty, *literals[i + 1 :]))
            formula = build.quantified("forall", binders, other) if binders else other
            forms.append(replace(clause, key=f"{clause.key} empty {side}", formula=formula))
        if forms and all(map(is_true, forms)):
            return forms
    return [clause]


def _emptiness_tests(literal: ir.Expr) -> list[ir.Expr]:
    """The tests for emptiness that together imply a comparison of sets."""
    match literal:
        case ir.Binary("==" | "subset" as operator, ir.Node(type=ty.Set() as type_) as left, right):
            nothing = build.set_of(type_, (), literal.span)
            sides = (left, right) if operator == "==" else (left,)
            return [] if nothing in sides else [build.compare(side, "==", nothing) for side in sides]
        case _:
            return []
