"""Elaboration of `initially`, and of initial values with `any` inside of them.

Both become formulas about variables that start with any value. Initial messages become the initial value of the
network, or an equation for it if they depend on the state.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import EnumValue, Role, Scope, Symbols, TypeName
from quorate.language.elaborate.formulas import unions
from quorate.language.elaborate.formulas.arguments import Arguments
from quorate.language.elaborate.formulas.binders import bind_one, binder_use
from quorate.language.elaborate.formulas.coercions import read_type
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.ir import build
from quorate.language.syntax import tree as s
from quorate.language.traverse import rewrite_bottom_up, substitute, subterms, with_fresh_uids


def has_any(symbols: Symbols, role: Role | None, tree: s.ExprTree) -> bool:
    """Whether an initial value leaves entries of a map or fields of a record open."""
    match tree:
        case s.Name(text="any"):
            return "any" not in symbols.names and (role is None or "any" not in role.members)
        case s.MapImage(_, binding, value):
            return all(name.text != "any" for name in binding.names) and has_any(symbols, role, value)
        case s.Conditional(_, _, then, otherwise):
            return has_any(symbols, role, then) or has_any(symbols, role, otherwise)
        case s.Apply(_, name, arguments) if isinstance(symbols.names.get(name.text), TypeName | EnumValue):
            return any(has_any(symbols, role, argument) for argument in arguments)
        case s.Labelled(_, _, value):
            return has_any(symbols, role, value)
        case _:
            return False


def starts_with_any(symbols: Symbols, role: Role, name: str) -> bool:
    """Whether the initial value of a field is `any`, or contains it."""
    items = (item for item in role.item.members if isinstance(item, s.VariableItem) and item.name.text == name)
    return any(item.initial is None or has_any(symbols, role, item.initial) for item in items)


def initial_value_condition(ex: Expressions, value: ir.Expr, type_: t.Type, tree: s.ExprTree, scope: Scope) -> ir.Expr:
    """The condition that a value of this type agrees with an initial value, in which `any` matches everything."""
    value, span = replace(with_fresh_uids(value), type=read_type(type_)), tree.span
    match tree, type_:
        case _ if not has_any(ex.symbols, scope.role, tree):
            return ir.Binary("==", value, ex.check(tree, type_, scope), type=t.Bool(), span=span)
        case s.Name(), _:
            return build.boolean(True, span)
        case s.Conditional(_, condition, then, otherwise), _:
            branches = (initial_value_condition(ex, value, type_, branch, scope) for branch in (then, otherwise))
            return ir.If(ex.check_boolean(condition, scope), *branches, type=t.Bool(), span=span)
        case s.MapImage(_, binding, body), t.Map(key, item):
            binder, inner = bind_one(ex, binding, scope, "`[k in K -> …]` binds one name")
            if binder.domain is not None or binder.type != key:
                message, hint = "a map must have a value for every key of the type", f"write `in {t.show(key)}`"
                ex.report.error("Q0306", message, binding.domain.span, hint)
            entry = build.at(value, binder_use(binder, span))
            return build.quantified("forall", (binder,), initial_value_condition(ex, entry, item, body, inner))
        case s.Apply(_, word, arguments), t.Record() if case := ex.symbols.lookup_case(word, type_):
            given = unions.case_arguments(ex, case, word, arguments, span)
            binders = [ir.Binder("field", each, None, span) for _, each in given]
            tests = [
                initial_value_condition(ex, binder_use(b, span), b.type, a, scope)
                for b, (a, _) in zip(binders, given, strict=True)
            ]
            same = build.compare(
                value, "==", unions.construct_case(ex, case, [binder_use(b, span) for b in binders], span)
            )
            return build.quantified("exists", binders, build.all_of([*tests, same]))
        case s.Apply(_, word, arguments), t.Record(name) if word.text == name and not unions.union_declaration(
            ex, type_
        ):
            ex.symbols.uses.record(word)
            fields = ex.symbols.records[name].fields
            arguments = Arguments(ex, name, arguments, span).match_to_fields(fields)
            parts = (ir.FieldOf(value, each, type=item, span=span) for each, item in fields)
            return build.all_of(
                [initial_value_condition(ex, p, p.type, a, scope) for p, a in zip(parts, arguments, strict=True)]
            )
        case _:
            hint = "write `= any`, and restrict the value with a line `initially …`"
            ex.report.error("Q0306", f"this is not a value of type `{t.show(type_)}` with `any` in it", span, hint)


@dataclass
class InitialStates:
    """The `formulas` about the initial states of one file, and the assignments of the messages that it `sends`."""

    symbols: Symbols
    formulas: list[ir.Expr] = field(default_factory=list)
    sends: list[ir.Statement] = field(default_factory=list)

    def with_initial_messages(self, variables: list[ir.VariableDecl], constants: set[str]) -> Iterator[ir.VariableDecl]:
        """The variables of the network with the initial messages. May add formulas."""
        values = {variable.name: variable.initial for variable in variables if variable.initial is not None}
        named: dict[int, ir.Expr] = {}
        for number, send in enumerate(self.sends, start=1):
            if isinstance(send, ir.Let):
                named[send.binder.uid] = self._substitute_network_values(send.value, values)
            else:
                assert isinstance(send, ir.Assign)
                values[send.variable] = self._value_after_send(
                    replace(send, value=substitute(send.value, named)), number, values
                )
        for variable in variables:
            value = values[variable.name]
            if self.symbols.names_read(value) - constants:
                read = ir.Read(variable.name, type=variable.type, span=value.span)
                self.formulas.append(build.compare(read, "==", value))
                yield replace(variable, initial=None)
            else:
                yield replace(variable, initial=value)

    def _value_after_send(self, send: ir.Assign, number: int, values: dict[str, ir.Expr]) -> ir.Expr:
        """The value of a variable after a `send`, in terms of the `values` before it."""
        uses = [e for e in subterms(send.value) if isinstance(e, ir.Read) and e.name == send.variable]
        if len(uses) < 2:
            return self._substitute_network_values(send.value, values)
        # Queues are read several times. Without a parameter for them, the value would grow exponentially.
        name, before = f"initial send {number}", ir.Binder("before", uses[0].type, None, send.span)
        body = self._substitute_network_values(send.value, {**values, send.variable: build.use(before)})
        self.symbols.definition_copies[name] = ir.DefinitionDecl(name, send.span, (before,), before.type, body)
        return ir.Call(name, (values[send.variable],), type=before.type, span=send.span)

    def _substitute_network_values(self, expr: ir.Expr, values: dict[str, ir.Expr]) -> ir.Expr:
        """The expression with these values for the variables of the network, also inside of definitions."""
        symbols = self.symbols

        def inserted(part: ir.Expr) -> ir.Expr:
            if isinstance(part, ir.Read):
                return with_fresh_uids(values.get(part.name, part))
            if not isinstance(part, ir.Call) or symbols.names_read(symbols.definition(part.name).body).isdisjoint(
                values
            ):
                return part
            called = symbols.definition(part.name)
            arguments = {binder.uid: each for binder, each in zip(called.parameters, part.arguments, strict=True)}
            body = with_fresh_uids(substitute(self._substitute_network_values(called.body, values), arguments))
            return replace(build.evaluate_after(part.arguments, body), span=part.span)

        return rewrite_bottom_up(expr, inserted)
