"""`assert`, as a partial operation or as a lemma.

An assertion is an operation that is undefined if its condition is false. So each engine checks it where the step
reaches it, whatever follows in the step, and whichever properties are selected.

One with a name in an `after` block serves proofs. It becomes a ghost variable that records its condition, and a lemma
that this is true. It adds no states: the variable is true until a violation.
"""

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.order_bounds import passed_orders
from quorate.language.elaborate.context import Symbols
from quorate.language.ir import build
from quorate.language.syntax import tree as s
from quorate.language.traverse import statements
from quorate.source import Span


def assertion_statement(name: s.Word | None, condition: ir.Expr, span: Span) -> ir.Let:
    """The statement `let _ = the (if condition then true else none)`."""
    option = t.Option(t.Bool())
    some, none = ir.Lift(build.boolean(True, span), type=option, span=span), ir.NoneValue(type=option, span=span)
    result = ir.If(condition, some, none, type=option, span=span)
    title = name.text if name is not None else " ".join(condition.span.text.split())
    return ir.Let(ir.Binder("asserted", t.Bool(), None, span), ir.Unwrap(result, title, type=t.Bool(), span=span), span)


def report_disabling_assertions(symbols: Symbols, spec: ir.Spec) -> None:
    """Report the assertions that could disable their step, because they pass the end of an order."""
    bodies = [action.body for action in spec.actions] + [procedure.body for procedure in spec.procedures]
    lines = (line for body in bodies for line in statements(body))
    checks = {line.span: line for line in lines if isinstance(line, ir.Let) and ir.is_assertion(line.value)}
    for span, line in checks.items():
        if orders := passed_orders(spec, line):
            message = f"this assertion can pass the end of `{min(map(t.show, orders))}`, which would disable the step"
            hint = "compare with `<` or `.prev`; if the step needs the value anyway, compute it in a `let`"
            symbols.report.add("Q0450", message, span, hint)


# --- lemmas -----------------------------------------------------------------------------------------


def named_assertions_in(item: s.Declaration) -> list[tuple[s.Word, s.ExprTree]]:
    """The names and conditions of the lemmas in an `after` block, in order."""
    trees = s.walk(item) if isinstance(item, s.AfterItem) else ()
    found = [(tree.name, tree.condition) for tree in trees if isinstance(tree, s.AssertStatement) and tree.name]
    return sorted(found, key=lambda pair: pair[0].span.line)


def ghost_variable(name: s.Word) -> ir.VariableDecl:
    return ir.VariableDecl(f"{name.text}.holds", name.span, t.Bool(), build.boolean(True, name.span), "ghost")


def ghost_assignment(name: s.Word, condition: ir.Expr, span: Span) -> ir.Assign:
    return ir.Assign(ghost_variable(name).name, condition, span)


def lemma(name: s.Word, condition: s.ExprTree) -> ir.Property:
    clause = ir.Read(ghost_variable(name).name, type=t.Bool(), span=condition.span)
    return ir.Property(name.text, name.span, "lemma", (clause,), asserted=clause.name)
