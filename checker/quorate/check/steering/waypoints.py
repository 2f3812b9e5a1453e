"""Waypoints: conditions on a state that a run must satisfy one after the other, from their text to goals."""

import re
from collections.abc import Iterable, Iterator, Sequence

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.load import make_expression_reader
from quorate.language.syntax.parser import read_source
from quorate.language.traverse import subterms
from quorate.search.problem import Goal
from quorate.source import Diagnostic, Source, Span, SpecError


def waypoints_from_texts(texts: Iterable[str]) -> tuple[Source, ...]:
    """Return the waypoints with these formulas."""
    return tuple(Source("waypoint", text.strip()) for text in texts)


def read_waypoints(file: str) -> tuple[Source, ...]:
    """Return the waypoints in a file: one on each line, which indented lines continue. Raises SpecError.

    A script for `quorate explore` that consists of `until` and `check` is such a file, too.
    """
    source = read_source(file)
    entries: list[tuple[int, list[str]]] = []
    margin = 0
    for number, line in enumerate(source.lines):
        code, indent = line.partition("#")[0].strip(), len(line) - len(line.lstrip())
        if entries and (not code or indent > margin or code[0] in ")]}"):
            entries[-1][1].append(line)
        elif code and code != "check":
            margin = indent
            entries.append((number, [re.sub(r"^\s*(until\s+)?", "", line)]))
    if not entries:
        hint = "write one condition on each line"
        raise SpecError([Diagnostic("Q0743", f"`{file}` does not contain a waypoint", hint=hint)])
    return tuple(Source(source.name, "\n" * before + "\n".join(lines)) for before, lines in entries)


def waypoint_goals(spec: ir.Spec, decl: ir.InstanceDecl, waypoints: Sequence[Source]) -> tuple[Goal, ...]:
    """Return a goal for each waypoint, which is a formula or the name of a `reachable`.

    Raises SpecError with all errors.
    """
    if not waypoints:
        return ()
    read = make_expression_reader(spec, dict(decl.sizes))
    named = {p.name: p for p in spec.properties if p.kind == "reachable"}
    goals: list[Goal] = []
    errors: list[Diagnostic] = []
    for number, source in enumerate(waypoints, start=1):
        name, lines = f"waypoint {number}", [line.partition("#")[0].strip() for line in source.lines]
        try:
            if (reachable := named.get("".join(lines))) is not None:
                span = Span(source, 1, 1, lines.index(reachable.name) + 1, len(reachable.name) + 1)
                goals.append(Goal(name, "waypoint", reachable.clauses, span))
            else:
                condition = read(source, ty.Bool())
                errors += unrecorded_sent_errors(spec, condition, "Q0743")
                goals.append(Goal(name, "waypoint", (condition,), condition.span))
        except SpecError as error:
            errors += error.diagnostics
    if errors:
        raise SpecError(errors)
    return tuple(goals)


def unrecorded_sent_errors(spec: ir.Spec, expr: ir.Expr, code: str) -> Iterator[Diagnostic]:
    """Yield an error for each `sent` in the expression about messages that the spec does not record."""
    declared = {decl.name for decl in (*spec.variables, *spec.constants)}
    for part in subterms(expr):
        if isinstance(part, ir.Read) and part.name not in declared:
            hint = f"to record these messages, write `{part.name}` in a property of the spec"
            yield Diagnostic(code, f"`{part.name}` is unknown, because the spec does not mention it", part.span, hint)


def names_elements(goals: Iterable[Goal]) -> bool:
    """Return whether a goal names an element of a sort, such as `a0`. Symmetry reduction would then be wrong."""
    parts = (part for goal in goals for clause in goal.clauses for part in subterms(clause))
    return any(isinstance(part, ir.Const) and isinstance(part.type, ty.Sort) for part in parts)
