"""Constructs that proofs do not support, and the properties that cannot be proved because of them."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from typing import TypeAlias, TypeVar, assert_never

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.canonical import canonical_form
from quorate.language.control_paths import Path
from quorate.language.traverse import walk_parts
from quorate.prove.planning.transitions import DEFINEDNESS, Untranslatable, placed, range_of
from quorate.source import Diagnostic
from quorate.support.frozen import frozen

Part: TypeAlias = ir.Property | ir.Liveness | Path | ir.VariableDecl | ir.Expr
"""A part that a proof can leave out: a property, a path, an initial value, or a formula of `initially`."""

P = TypeVar("P")
T = TypeVar("T")


@frozen
class Refusal:
    """A part of a spec, and the construct in it that proofs do not support."""

    part: Part
    why: Diagnostic

    @property
    def form(self) -> object:
        """The identity of the part. Each plan makes its own paths, with new uids."""
        return canonical_form(self.part)


class UntranslatablePart(Untranslatable):
    """Unsupported constructs in parts that a proof can leave out."""

    def __init__(self, *refusals: Refusal) -> None:
        super().__init__(dict.fromkeys(refusal.why for refusal in refusals))
        self.refusals = refusals


def translated(parts: Iterable[P], translate: Callable[[P], T]) -> list[T]:
    """The translation of each part. The error has the refusals of all of them, so that one more plan is enough."""
    found, refusals = list[T](), list[Refusal]()
    for part in parts:
        try:
            found.append(translate(part))
        except UntranslatablePart as error:
            refusals += error.refusals
    if refusals:
        raise UntranslatablePart(*refusals)
    return found


@contextmanager
def translating(part: Part) -> Iterator[None]:
    """Attributes an unsupported construct to a part of the spec."""
    try:
        with placed(part.span):
            yield
    except Untranslatable as error:
        raise UntranslatablePart(Refusal(part, error.diagnostics[0])) from None


def unprovable(analysis: Analysis, refusals: Sequence[Refusal]) -> dict[str, Refusal]:
    """All that is not proved without these parts, with the cause: properties, ranges of variables, and definedness.

    A property whose `proof` names one of them is not proved either.
    """
    found: dict[str, Refusal] = {}
    for refusal in refusals:
        for name in _affected(analysis, refusal.part):
            found.setdefault(name, refusal)
    proofs = (*analysis.spec.proofs, *analysis.spec.step_proofs)
    while more := {p.name: found[q] for p in proofs for q in p.premises if q in found and p.name not in found}:
        found |= more
    return found


def _affected(analysis: Analysis, part: Part) -> Iterator[str]:
    spec = analysis.spec
    match part:
        case ir.Property() | ir.Liveness():
            yield part.name
            return
        case Path():
            unknown, ranged = part.writes, part.writes
        case ir.VariableDecl():
            unknown = ranged = frozenset({part.name})
        case ir.Node():
            unknown, ranged = analysis.variables_read(part), frozenset()
        case _:
            assert_never(part)
    checked = (p for p in spec.properties if p.kind in ("invariant", "lemma", "step"))
    yield from (p.name for p in checked if any(analysis.variables_read(clause) & unknown for clause in p.clauses))
    yield from (p.name for p in spec.liveness)
    yield from (range_of(v.name) for v in spec.variables if v.name in ranged and _has_range(v.type, spec))
    yield DEFINEDNESS if _is_partial(analysis, part) else described(part)


def _has_range(type_: ty.Type, spec: ir.Spec) -> bool:
    return any(isinstance(part, ty.Range | ty.Bag | ty.Queue) for part in ty.types_in(type_, spec))


def _is_partial(analysis: Analysis, part: Part) -> bool:
    return not all(analysis.is_total(each) for each in walk_parts(part) if isinstance(each, ir.Expr))


def described(part: Part) -> str:
    """The part in the words of a report."""
    match part:
        case ir.Property(kind="assume", name="assume"):
            return "an assumption"
        case ir.Property() | ir.Liveness():
            return f"`{part.name}`"
        case Path():
            return f"the step `{part.action}`"
        case ir.VariableDecl():
            return f"the initial value of `{part.name}`"
        case _:
            return "`initially`"


def explained(name: str, refusal: Refusal) -> str:
    """Why the property with this name is not proved."""
    part, why = refusal.part, refusal.why
    reason = f"{why.message} (line {why.span.line})" if why.span is not None else why.message
    is_own = isinstance(part, ir.Property | ir.Liveness) and part.name == name
    return reason if is_own or name == described(part) else f"it depends on {described(part)}, and {reason}"
