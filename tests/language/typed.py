"""Helpers that load specs from small texts, and show their typed form and their errors as short lines.

In the typed form, `some x` is a conversion to an option, `x!` reads an option, and `S.f(n)` is a definition of a role
for a node.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Literal

from quorate.language import ir
from quorate.language.analyses.liveness import liveness_binders, liveness_formulas
from quorate.language.load import LoadedSpec, load_source
from quorate.language.traverse import binders, children
from quorate.language.types import show
from quorate.source import Diagnostic, Source, SpecError

from tests.pages import read


def loaded(text: str, network: Literal["declared", "set"] = "declared") -> LoadedSpec:
    """Return the spec for a text without its first line break, with its lint warnings."""
    return load_source(Source("test.spec", text.lstrip("\n")), network, read)


def spec(text: str, network: Literal["declared", "set"] = "declared") -> ir.Spec:
    return loaded(text, network).spec


def diagnostics(text: str, network: Literal["declared", "set"] = "declared") -> tuple[Diagnostic, ...]:
    """Return the errors in a text; there are none if it can be loaded."""
    try:
        loaded(text, network)
    except SpecError as error:
        return error.diagnostics
    return ()


def problems(text: str) -> list[str]:
    """Return the errors in a text as `line:column: code message (hint)`."""
    return [problem(d) for d in diagnostics(text)]


def problem(diagnostic: Diagnostic) -> str:
    span = diagnostic.span
    assert span is not None
    notes = "".join(f" [{text} {note.line}:{note.column}]" for text, note in diagnostic.notes)
    hint = f" ({diagnostic.hint})" if diagnostic.hint else ""
    return f"{span.line}:{span.column}: {diagnostic.code} {diagnostic.message}{hint}{notes}"


# --- parts of a spec --------------------------------------------------------------------------------


def action(of: ir.Spec, name: str) -> ir.ActionDecl:
    (found,) = (a for a in of.actions if a.qualified == name)
    return found


def variable(of: ir.Spec, name: str) -> ir.VariableDecl:
    (found,) = (v for v in of.variables if v.name == name)
    return found


def clauses(of: ir.Spec, name: str) -> list[str]:
    """Return the clauses of a property in short form."""
    (found,) = (p for p in of.properties if p.name == name)
    return [shown(clause) for clause in found.clauses]


# --- the typed form in short lines ------------------------------------------------------------------


def body(of: ir.Spec, name: str) -> list[str]:
    """Return the statements of an action (with its ghost updates) or procedure, one per line, with indented
    branches."""
    procedures = [p.body for p in of.procedures if p.name == name]
    return [*_lines(procedures[0] if procedures else action(of, name).body + action(of, name).ghost_updates)]


def _lines(statements: Iterable[ir.Statement]) -> Iterator[str]:
    for statement in statements:
        match statement:
            case ir.Choice(branches, otherwise):
                for test, inner in branches:
                    yield f"if {shown(test)}"
                    yield from (f"  {line}" for line in _lines(inner))
                if otherwise:
                    yield "else"
                    yield from (f"  {line}" for line in _lines(otherwise))
            case ir.Require(condition):
                yield f"require {shown(condition)}"
            case ir.Within(condition, bound):
                yield f"within {shown(condition)} [{bound}]"
            case ir.Let(binder, value):
                yield f"let {binder.name}: {show(binder.type)} = {shown(value)}"
            case ir.Pick(binder, where):
                yield f"pick {_binder(binder)}" + (f" where {shown(where)}" if where is not None else "")
            case ir.Assign(name, value):
                yield f"{name} := {shown(value)}"
            case ir.Invoke(name, arguments):
                yield f"{name}({_list(arguments)})"


def _binder(binder: ir.Binder) -> str:
    return f"{binder.name} in {show(binder.type) if binder.domain is None else shown(binder.domain)}"


def _binders(found: Iterable[ir.Binder]) -> str:
    return ", ".join(map(_binder, found))


def _list(expressions: Iterable[ir.Expr | None]) -> str:
    return ", ".join("_" if e is None else shown(e) for e in expressions)


def shown(expr: ir.Expr) -> str:
    """Return the expression in short form, with every conversion."""
    match expr:
        case ir.Const():
            return (
                f"{show(expr.type)}#{expr.value}"
                if type(expr.value) is int and show(expr.type) != "Int"
                else str(expr.value).lower()
            )
        case ir.NoneValue():
            return "none"
        case ir.Local() | ir.Read():
            return expr.name
        case ir.Lift():
            return f"some {shown(expr.operand)}"
        case ir.Unwrap():
            return f"{shown(expr.operand)}!"
        case ir.FieldOf():
            return f"{shown(expr.operand)}.{expr.field}"
        case ir.At():
            return f"{shown(expr.operand)}[{shown(expr.key)}]"
        case ir.WithAt():
            return f"{shown(expr.operand)}[{shown(expr.key)} := {shown(expr.value)}]"
        case ir.WithField():
            return f"{shown(expr.operand)}[.{expr.field} := {shown(expr.value)}]"
        case ir.Construct():
            return f"{show(expr.type)}({_list(expr.fields)})"
        case ir.Call():
            return f"{expr.name}({_list(expr.arguments)})"
        case ir.SentMatch():
            return f"match {shown(expr.messages)} ({_list(expr.fields)})"
        case ir.Binary():
            return f"({shown(expr.left)} {expr.operator} {shown(expr.right)})"
        case ir.And() | ir.Or():
            return "(" + f" {type(expr).__name__.lower()} ".join(map(shown, expr.items)) + ")"
        case ir.If():
            return f"(if {shown(expr.condition)} then {shown(expr.then)} else {shown(expr.otherwise)})"
        case ir.Quantified():
            where = f" where {shown(expr.where)}" if expr.where is not None else ""
            return f"({expr.kind} {_binders(expr.binders)}{where}: {shown(expr.body)})"
        case ir.SetOf():
            where = f" where {shown(expr.where)}" if expr.where is not None else ""
            return f"{{{shown(expr.item)} for {_binders(expr.binders)}{where}}}"
        case ir.MapOf():
            return f"[{_binder(expr.binder)} -> {shown(expr.body)}]"
        case ir.SetLiteral():
            return "{" + _list(expr.items) + "}"
        case ir.SeqLiteral():
            return "[" + _list(expr.items) + "]"
        case ir.Extreme():
            where = f" where {shown(expr.where)}" if expr.where is not None else ""
            return f"({expr.kind} {_binder(expr.binder)}{where} by {shown(expr.key)})"
        case ir.SizeOf():
            return f"Size({show(expr.of)})"
        case ir.Heads():
            return f"Heads({shown(expr.channels)}, {expr.kind}, {shown(expr.receiver)})"
        case _:
            return f"{type(expr).__name__}({_list(children(expr))})"


# --- all parts of a spec ----------------------------------------------------------------------------


@dataclass(frozen=True)
class Parts:
    """All outermost expressions of a spec, and the binders outside of expressions."""

    expressions: tuple[ir.Expr, ...]
    binders: tuple[ir.Binder, ...]


def parts(of: ir.Spec) -> Parts:
    roots: list[ir.Expr] = []
    bound: list[ir.Binder] = []
    for declared in (*of.actions, *of.procedures):
        bound += declared.parameters
        todo = [*declared.body, *(declared.ghost_updates if isinstance(declared, ir.ActionDecl) else ())]
        while todo:
            match todo.pop():
                case ir.Choice(branches, otherwise):
                    for test, inner in branches:
                        roots.append(test)
                        todo += inner
                    todo += otherwise
                case ir.Require(value) | ir.Within(value, _) | ir.Assign(_, value):
                    roots.append(value)
                case ir.Let(binder, value):
                    bound.append(binder)
                    roots.append(value)
                case ir.Pick(binder, where):
                    bound.append(binder)
                    roots += [where] if where is not None else []
                case ir.Invoke(_, arguments):
                    roots += arguments
    for definition in of.definitions:
        bound += definition.parameters
        roots.append(definition.body)
    roots += [clause for p in of.properties for clause in p.clauses]
    roots += [v.initial for v in of.variables if v.initial is not None]
    roots += [b.domain for b in bound if b.domain is not None]
    return Parts((*roots, *liveness_formulas(of)), (*bound, *liveness_binders(of)))


def all_uids(of: ir.Spec) -> list[int]:
    """Return the uids of all binders of a spec, including repetitions."""
    found = parts(of)
    uids = [b.uid for b in found.binders]
    todo = [*found.expressions]
    while todo:
        expr = todo.pop()
        uids += [b.uid for b in binders(expr)]
        todo += children(expr)
    return uids
