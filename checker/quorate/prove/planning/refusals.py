"""Constructs that proofs do not support, and the properties that cannot be proved because of them."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from functools import cached_property
from typing import assert_never

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.canonical import canonical_form
from quorate.language.control_paths import Path
from quorate.language.traverse import walk_parts
from quorate.prove.planning.transitions import DEFINEDNESS, Untranslatable, locate_errors_at, range_subject
from quorate.source import Diagnostic
from quorate.support.frozen import frozen

type SpecPart = ir.Property | ir.Liveness | Path | ir.VariableDecl | ir.Expr
"""A part that a proof can leave out: a property, a path, an initial value, or a formula of `initially`."""


@frozen
class Refusal:
    """A part of a spec, and the construct in it that proofs do not support."""

    part: SpecPart
    why: Diagnostic

    @cached_property
    def form(self) -> object:
        """The identity of the part. Each plan makes its own paths, with new uids."""
        return canonical_form(self.part)


class UntranslatablePart(Untranslatable):
    """Unsupported constructs in parts that a proof can leave out."""

    def __init__(self, *refusals: Refusal) -> None:
        super().__init__(dict.fromkeys(refusal.why for refusal in refusals))
        self.refusals = refusals


def translate_all[P, T](parts: Iterable[P], translate: Callable[[P], T]) -> list[T]:
    """Return the translation of each part.

    Raises UntranslatablePart with the refusals of all parts, so that one more plan is enough.
    """
    translations, refusals = list[T](), list[Refusal]()
    for part in parts:
        try:
            translations.append(translate(part))
        except UntranslatablePart as error:
            refusals += error.refusals
    if refusals:
        raise UntranslatablePart(*refusals)
    return translations


@contextmanager
def attribute_refusal_to(part: SpecPart) -> Iterator[None]:
    """Turn an unsupported construct in the block into a refusal of this part of the spec."""
    try:
        with locate_errors_at(part.span):
            yield
    except Untranslatable as error:
        raise UntranslatablePart(Refusal(part, error.diagnostics[0])) from None


def find_unprovable_subjects(analysis: Analysis, refusals: Sequence[Refusal]) -> dict[str, Refusal]:
    """Return the subjects that are not proved without the refused parts, each with its cause.

    They are properties, ranges of variables, and definedness. A property whose `proof` names one of them is not proved
    either.
    """
    causes: dict[str, Refusal] = {}
    for refusal in refusals:
        for name in _affected_subjects(analysis, refusal.part):
            causes.setdefault(name, refusal)
    proofs = (*analysis.spec.proofs, *analysis.spec.step_proofs)
    while more := {p.name: causes[q] for p in proofs for q in p.premises if q in causes and p.name not in causes}:
        causes |= more
    return causes


def _affected_subjects(analysis: Analysis, part: SpecPart) -> Iterator[str]:
    """Yield the subjects that cannot be proved if this part is left out."""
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
    yield from (range_subject(v.name) for v in spec.variables if v.name in ranged and _has_range(v.type, spec))
    yield DEFINEDNESS if _may_be_undefined(analysis, part) else describe_part(part)


def _has_range(type_: ty.Type, spec: ir.Spec) -> bool:
    return any(isinstance(part, ty.Range | ty.Bag | ty.Queue) for part in ty.types_in(type_, spec))


def _may_be_undefined(analysis: Analysis, part: SpecPart) -> bool:
    return not all(analysis.is_total(node) for node in walk_parts(part) if isinstance(node, ir.Expr))


def describe_part(part: SpecPart) -> str:
    """Return the words for the part in a report."""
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


def explain_refusal(name: str, refusal: Refusal) -> str:
    """Return the reason why the property with this name is not proved."""
    part, why = refusal.part, refusal.why
    reason = f"{why.message} (line {why.span.line})" if why.span is not None else why.message
    is_own = isinstance(part, ir.Property | ir.Liveness) and part.name == name
    return reason if is_own or name == describe_part(part) else f"it depends on {describe_part(part)}, and {reason}"
