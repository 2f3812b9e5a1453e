"""The text of a TLA+ module, section by section."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import cached_property

from quorate.export.actions import Actions, Formula, conjunction, disjunction
from quorate.export.expressions import TlaExpressions, TlaScope
from quorate.export.helpers import used
from quorate.export.names import Names
from quorate.export.temporal import Temporal
from quorate.export.terms import AND, Row, Tla, after, call, equation, indented, junction, of_rows, tuple_of
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analysis import conjuncts
from quorate.language.traverse import everything


class Module:
    """The module of a spec that is specialised for its instances.

    `open_constants` are among its variables. With `deadlock`, TLC looks for deadlocks.
    """

    def __init__(self, spec: ir.Spec, names: Names, open_constants: Sequence[str], deadlock: bool) -> None:
        self.spec, self.names, self.open, self.deadlock = spec, names, open_constants, deadlock
        self.expressions = TlaExpressions(spec, names)
        self.actions = Actions(self.expressions)
        self.temporal = Temporal(self.actions)
        self.bounded = [a for a in spec.actions if self.actions.at_bound(a, self.parameters(a)[1]) is not None]

    @cached_property
    def body(self) -> str:
        """The text after the constants."""
        sections = (
            ("state", self.variables()),
            ("types and definitions", self.definitions()),
            ("behaviour", self.behaviour()),
            ("properties", self.properties()),
        )
        return "\n".join(line for title, lines in sections for line in ("", _title(title), *lines))

    @cached_property
    def words(self) -> frozenset[str]:
        """The words of the body and its helpers. A constant that only some modules need is declared if it is one."""
        return frozenset(re.findall(r"\w+", "\n".join([self.body, *used(self.body)])))

    def text(self) -> str:
        body = self.body
        head = [f"---- MODULE {self.names.module} ----", *self.comment(body), "", f"EXTENDS {self.extended()}", ""]
        # A parameter cannot have the name of an earlier constant, so the helpers come first.
        return "\n".join([*head, *self.helpers(), *self.constants(), body, "", "====", ""])

    def helpers(self) -> Iterator[str]:
        definitions = used(self.body)
        if "None" in self.words:
            yield from ("CONSTANT None  \\* the absence of a value", "")
        yield from (*definitions[1:], "") if definitions else ()

    def comment(self, body: str) -> Iterator[str]:
        yield f"\\* {self.spec.name}, written by `quorate export --tla`."
        if re.search(r"(?<!\w )-1\b", body):
            yield "\\*"
            yield "\\* An optional element of an order is -1 if it is absent, so that it is less than all elements."
        if ") = TRUE" in body:
            yield "\\*"
            yield "\\* The guard `(a \\/ b) = TRUE` means `a \\/ b`. TLC would take `a \\/ b` as two different steps."

    def extended(self) -> str:
        bags = self.words & {"EmptyBag", "SetToBag", "BagToSet", "BagCardinality"}
        return "Integers, FiniteSets, Sequences" + (", Bags" if bags else "")

    # --- declarations -------------------------------------------------------------------------------

    def constants(self) -> Iterator[str]:
        names, spec = self.names, self.spec
        found = [(names["type", sort.name], "a set of model values") for sort in spec.sorts]
        found += [(names["last", order.name], f"the greatest element of {order.name}") for order in spec.orders]
        found += [(names["type", quorum.name], f"sets of {ty.show(quorum.of)}") for quorum in spec.quorums]
        found += [(names["value", constant.name], ty.show(constant.type)) for constant in spec.constants]
        limits = [name for (kind, _), name in names.given.items() if kind == "limit" and name in self.words]
        found += [(name, "a limit of the instance") for name in limits]
        found += [("Unreached", "no variable has this value")] if "Unreached" in self.words else []
        if found:
            names_ = [*(f"{name}," for name, _ in found[:-1]), found[-1][0]]
            yield "CONSTANTS"
            for name, (_, comment) in zip(names_, found, strict=True):
                yield f"    {name:<{max(map(len, names_))}}  \\* {comment}"
        for quorum in spec.quorums:
            yield from ("", *after("ASSUME ", self.quorums(quorum)))

    def quorums(self, quorum: ir.QuorumDecl) -> Formula:
        name = self.names["type", quorum.name]
        q = self.names.local("q", ())
        r = self.names.local("r", (q,))
        facts = [[f"{name} \\subseteq SUBSET {self.expressions.values(quorum.of).text}"]]
        for other in quorum.meets:
            facts.append([f"\\A {q} \\in {name}, {r} \\in {self.names['type', other]} : {q} \\intersect {r} # {{}}"])
        return conjunction(facts)

    def variables(self) -> Iterator[str]:
        names = [self.names["value", v.name] for v in self.spec.variables]
        yield from ("", "VARIABLES")
        for i, (variable, name) in enumerate(zip(self.spec.variables, names, strict=True)):
            constant = "  \\* a constant with any value: no step changes it" if variable.name in self.open else ""
            yield f"    {name}{',' if i < len(names) - 1 else ''}{constant}"
        yield from ("", *after("vars == ", tuple_of(names)))
        taken = any(clause.taken for property_ in self.spec.liveness for clause in property_.clauses)
        if self.temporal.subscript != "vars" and (taken or any(a.fairness for a in self.spec.actions)):
            fair = [self.names["value", v.name] for v in self.spec.variables if v.kind not in ("ghost", "limit")]
            yield from after("fair_vars == ", tuple_of(fair))

    def definitions(self) -> Iterator[str]:
        """Types and definitions, each after those that it uses."""
        yield ""
        for order in self.spec.orders:
            yield f"{self.names['type', order.name]} == 0 .. {self.names['last', order.name]}"
        for enum in self.spec.enums:
            values = ", ".join(f'"{value}"' for value in enum.values)
            yield f"{self.names['type', enum.name]} == {{{values}}}"
        for declared in _in_order((*self.spec.records, *self.spec.messages, *self.spec.definitions)):
            match declared:
                case ir.DefinitionDecl():
                    yield from ("", *self.definition(declared))
                case ir.UnionDecl(name):
                    yield f"{self.names['type', name]} == {self.expressions.union(declared).text}"
                case ir.RecordDecl(name):
                    yield self.record(ty.Record(name))
                case ir.MessageDecl(name):
                    yield self.record(ty.Message(name))

    def record(self, type_: ty.Record | ty.Message) -> str:
        fields = [f"{name}: {self.expressions.values(item).text}" for name, item in self.expressions.fields(type_)]
        content = ", ".join(fields) or f'kind: {{"{type_.name}"}}'
        return f"{self.names['type', type_.name]} == [{content}]"

    def definition(self, declared: ir.DefinitionDecl) -> Formula:
        parameters, scope = self.parameters(declared)
        head = call(self.names["definition", declared.name], *parameters).text
        return defined(head, self.expressions.lines(declared.body, scope))

    def behaviour(self) -> Iterator[str]:
        yield from self.assumptions()
        yield from self.initial()
        if (count := self.actions.message_count()) is not None:
            yield from ("", *defined("MessageCount", self.expressions.lines(count, TlaScope())))
        yield from self.steps()
        yield from self.next()
        yield from self.specification()

    def assumptions(self) -> Iterator[str]:
        """The assumptions about constants that are the same in all runs."""
        for clause in self.assumed(about_variables=False):
            yield from ("", *after("ASSUME ", self.expressions.lines(clause, TlaScope())))

    def assumed(self, *, about_variables: bool) -> list[ir.Expr]:
        clauses = (clause for p in self.spec.properties if p.kind == "assume" for clause in p.clauses)
        return [clause for clause in clauses if bool(self.expressions.analysis.reads(clause)) is about_variables]

    # --- behaviour ----------------------------------------------------------------------------------

    def initial(self) -> Iterator[str]:
        yield from ("", *defined("TypeOK", conjunction([self.typed(v) for v in self.spec.variables])))
        constants = [self.first(v) for v in self.spec.variables if v.name in self.open]
        tests = [self.actions.test(clause, TlaScope()) for clause in self.assumed(about_variables=True)]
        solved, formulas = self.initially()
        others = [self.first(v) for v in self.spec.variables if v.name not in self.open and v.name not in solved]
        yield from ("", *defined("Init", conjunction([*constants, *tests, *others, *formulas])))

    def initially(self) -> tuple[set[str], list[Formula]]:
        """The formulas `initially`, and the variables to which their equations give a value before they are read."""
        solved, formulas, reads = set[str](), list[Formula](), self.expressions.analysis.reads
        unknown = {v.name: v for v in self.spec.variables if v.initial is None and v.name not in self.open}
        for formula in (part for each in self.spec.initially for part in conjuncts(each)):
            name, value = _equation(formula)
            if name in unknown and name not in reads(value):
                solved.add(name)
                formulas += self.first(replace(unknown[name], initial=value)), self.typed(unknown[name])
            else:
                formulas.append(self.actions.test(formula, TlaScope()))
            unknown = {name: variable for name, variable in unknown.items() if name not in reads(formula)}
        return solved, formulas

    def typed(self, variable: ir.VariableDecl) -> Formula:
        name = self.names["value", variable.name]
        match variable:
            case ir.VariableDecl(type=ty.Bag(item)):
                return [f"BagToSet({name}) \\subseteq {self.expressions.values(item).text}"]
            case ir.VariableDecl(type=ty.Map(_, ty.Bag(item))):
                return [f"ItemsOfBags({name}) \\subseteq {self.expressions.values(item).text}"]
            case ir.VariableDecl(kind="limit"):
                return [f"{name} \\in 0 .. {self.names['limit', variable.name]}"]
            case _:
                return [f"{name} \\in {self.expressions.values(variable.type).text}"]

    def first(self, variable: ir.VariableDecl) -> Formula:
        if variable.initial is None:
            return self.typed(variable)
        return equation(self.names["value", variable.name], self.expressions.term(variable.initial, TlaScope()))

    def parameters(self, declared: ir.ActionDecl | ir.DefinitionDecl) -> tuple[list[Tla], TlaScope]:
        scope, found = TlaScope(), []
        for binder in declared.parameters:
            name, scope = self.expressions.bind(binder, scope)
            found.append(Tla(name))
        return found, scope

    def steps(self) -> Iterator[str]:
        for action in self.spec.actions:
            parameters, scope = self.parameters(action)
            head = call(self.names["action", action.qualified], *parameters).text
            yield from ("", *defined(head, self.actions.step(action, scope)))
        for action in self.bounded if self.deadlock else [a for a in self.bounded if a.fairness]:
            parameters, scope = self.parameters(action)
            head = call(self.names["bound", action.qualified], *parameters).text
            case = self.actions.at_bound(action, scope)
            assert case is not None
            yield from ("", "\\* Whether a bound of the instance disables a step of this action.")
            yield from defined(head, case)

    def next(self) -> Iterator[str]:
        steps = [self.actions.some_step(action) for action in self.spec.actions]
        terminal = [conjunction(self.clauses(p)) for p in self.spec.properties if p.kind == "terminal"]
        if self.deadlock and terminal:
            yield from ("", *defined("Terminated", disjunction(terminal)))
            steps.append(["Terminated = TRUE /\\ UNCHANGED vars"])
        if self.deadlock and self.bounded:
            yield from ("", "\\* A state in which only a bound of the instance disables a step is not a deadlock.")
            yield from defined("AtBound", disjunction([self.actions.some_step(a, "bound") for a in self.bounded]))
            steps.append(["AtBound = TRUE /\\ UNCHANGED vars"])
        yield from ("", *defined("Next", disjunction(steps)))

    def specification(self) -> Iterator[str]:
        fair = [action for action in self.spec.actions if action.fairness]
        if any(action in self.bounded for action in fair):
            unreached = [[f"{self.names['value', v.name]}' = Unreached"] for v in self.spec.variables]
            yield from ("", "\\* With this step, an action that only a bound disables counts as enabled.")
            yield from defined("PastBound", conjunction(unreached))
        if fair:
            yield from ("", *defined("Fairness", conjunction(self.temporal.conditions())))
        yield from ("", "Spec == Init /\\ [][Next]_vars" + (" /\\ Fairness" if fair else ""))

    # --- properties ---------------------------------------------------------------------------------

    def clauses(self, property_: ir.Property) -> list[Formula]:
        return [self.expressions.lines(clause, TlaScope()) for clause in property_.clauses]

    def properties(self) -> Iterator[str]:
        for property_ in self.spec.properties:
            if property_.kind not in ("assume", "terminal"):
                yield from ("", *self.property(property_))
        for liveness in self.spec.liveness:
            yield from ("", *defined(self.names["property", liveness.name], self.temporal.liveness(liveness)))

    def property(self, property_: ir.Property) -> Formula:
        name = self.names["property", property_.name]
        match property_.kind:
            case "step":
                step = junction(AND, [self.expressions.term(c, TlaScope(primed=True)) for c in property_.clauses])
                return defined(name, of_rows(Row("[][", step.bracketed, "]_vars")).lines())
            case "reachable":
                never = self.names["never", property_.name]
                return [*defined(name, conjunction(self.clauses(property_))), f"{never} == ~{name}"]
            case _:
                return defined(name, conjunction(self.clauses(property_)))


def _equation(formula: ir.Expr) -> tuple[str, ir.Expr]:
    """The name `x` and its value for `x == e` and `forall k in K: x[k] == e`. For other formulas, the name is empty."""
    match formula:
        case ir.Binary("==", ir.Read(name), value):
            return name, value
        case ir.Quantified("forall", (key,), None, ir.Binary("==", ir.At(ir.Read() as read, ir.Local(uid=uid)), value)):
            if uid == key.uid and key.domain is None and isinstance(read.type, ty.Map) and read.type.key == key.type:
                return read.name, ir.MapOf(key, value, type=read.type, span=formula.span)
    return "", formula


def _title(text: str) -> str:
    return f"\\* --- {text} ".ljust(80, "-")


def defined(head: str, formula: Formula) -> Formula:
    """A definition, on one line if the formula has one and is short."""
    if len(formula) == 1 and len(head) + len(formula[0]) < 96:
        return [f"{head} == {formula[0]}"]
    return [f"{head} ==", *indented(formula, 4)]


def _in_order(
    declared: Iterable[ir.RecordDecl | ir.MessageDecl | ir.DefinitionDecl],
) -> list[ir.RecordDecl | ir.MessageDecl | ir.DefinitionDecl]:
    """The declarations in order, each after those that it mentions."""
    by_name = {each.name: each for each in declared}
    done: dict[str, ir.RecordDecl | ir.MessageDecl | ir.DefinitionDecl] = {}

    def visit(name: str, above: frozenset[str]) -> None:
        if name in done or name in above:
            return
        for part in everything(by_name[name]):
            if isinstance(part, ir.Call | ty.Record | ty.Message) and part.name in by_name:
                visit(part.name, above | {name})
        done[name] = by_name[name]

    for name in by_name:
        visit(name, frozenset())
    return list(done.values())
