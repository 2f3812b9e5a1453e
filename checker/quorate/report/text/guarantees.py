"""The summary of a proof as text: the properties that it guarantees, and the systems that it covers."""

from collections.abc import Iterator

from quorate.report.text.style import Cell, Style, printable, table
from quorate.verdict import Status, Verdict

_LABELS = {"invariant": "invariants", "initial": "initially", "step": "steps"}
_LABEL_WIDTH = len("invariants")  # aligns both tables


def guarantees_table(verdict: Verdict, style: Style) -> str:
    """The properties of a complete proof, by their kinds. Lemmas have one line."""
    names: dict[str, list[str]] = {}
    for p in verdict.properties:
        names.setdefault(p.kind, []).append(f"{p.name} ({p.message})" if p.message else p.name)
    lemmas = names.pop("lemma", [])
    rows = [_row(_LABELS.get(kind, kind), ", ".join(same)) for kind, same in names.items()]
    if lemmas:
        fits = len(listed := ", ".join(lemmas)) <= style.width - _LABEL_WIDTH - 4
        rows.append(_row("lemmas", listed if fits else f"{len(lemmas)}, which --full lists"))
    heading = style.paint(printable(f"{verdict.spec} guarantees"), "strong")
    return f"{heading}\n{table(rows or [_row('errors', 'none: each assertion holds')], style)}"


def proof_scope_table(verdict: Verdict, style: Style) -> str:
    """The scope, if the verdict has one and calls something proved."""
    if not (rows := [_row(label, text) for label, text in _scope_rows(verdict)]):
        return ""
    return f"{style.paint('The proof covers', 'strong')}\n{table(rows, style)}"


def _scope_rows(verdict: Verdict) -> Iterator[tuple[str, str]]:
    scope = verdict.scope
    if scope is None or (verdict.properties and all(p.status is not Status.HOLDS for p in verdict.properties)):
        return
    sizes = "; ".join(scope.sizes) or "only those in the spec: it has no sort, order or constant"
    parts = {
        "sizes": [f"{sizes}; but {verdict.size_limit}" if verdict.size_limit else sizes],
        "network": scope.networks,
        "faults": scope.faults or ["no node fails, unless an action models it"],
        "assuming": scope.assumptions,
    }
    yield from ((label if n == 0 else "", text) for label, texts in parts.items() for n, text in enumerate(texts))


def _row(label: str, text: str) -> list[Cell]:
    return [(label.ljust(_LABEL_WIDTH), "soft"), (printable(text), "plain")]
