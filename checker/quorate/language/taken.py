"""The shape of `taken` in the typed form, by which a report knows that its parts are not in the source."""

from __future__ import annotations

from collections.abc import Sequence

from quorate.language import ir
from quorate.language import types as t
from quorate.language.ir import build
from quorate.language.liveness import is_about_steps
from quorate.source import Span


def taken_formula(cases: Sequence[ir.Expr], span: Span) -> ir.Expr:
    """The disjunction of these formulas about steps. It is an `or` with one item, which no spec can write."""
    never = ir.Old(build.truth(False, span), type=t.Bool(), span=span)
    return ir.Or((build.any_of(cases or [never]),), type=t.Bool(), span=span)


def is_taken_formula(part: object) -> bool:
    return isinstance(part, ir.Or) and len(part.items) == 1 and is_about_steps(part)
