"""The text of a TLA+ module, section by section."""

import re
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property

from quorate.export.actions import ActionTranslator, Formula, conjunction, disjunction
from quorate.export.comments import Comments, without_comments
from quorate.export.constants import ConstantValues
from quorate.export.expressions import TlaExpressions, TlaScope
from quorate.export.helpers import helper_definitions
from quorate.export.initial import InitTranslator
from quorate.export.marks import export_mark
from quorate.export.names import Names
from quorate.export.temporal import TemporalTranslator
from quorate.export.terms import (
    AND,
    Row,
    Tla,
    call,
    indent_lines,
    infix,
    join_rows,
    junction,
    negation,
    prefix_lines,
    tuple_of,
)
from quorate.interpret.instance import Instance
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expanded_size import require_expandable
from quorate.language.analyses.order_bounds import guard_against_order_ends
from quorate.language.ir import build
from quorate.language.passes.constraints import allow_stuttering, state_constraints, step_constraints
from quorate.language.passes.views import hidden_variables
from quorate.language.traverse import walk_parts


class Module:
    """The module of a spec that is specialised for its instances.

    The open constants of the instances are among its variables, and their constraints are not part of its steps. With
    `deadlock`, TLC looks for deadlocks.
    """

    def __init__(self, spec: ir.Spec, names: Names, instances: Sequence[Instance], deadlock: bool) -> None:
        require_expandable(spec)
        self.spec, self.names, self.deadlock = spec, names, deadlock
        self.open, self.constraints = instances[0].open, state_constraints(instances[0].decl.constraints)
        self.step_constraints = step_constraints(instances[0].decl.constraints)
        self.view, self.view_name = instances[0].decl.view, names.fresh_name("StateView", ())
        self.hidden = hidden_variables(spec, self.view)
        self.has_faults = not all(action.prevents_deadlock for action in spec.actions)
        self.values, self.comments = ConstantValues(instances, names), Comments(spec)
        self.expressions = TlaExpressions(spec, names)
        self.actions = ActionTranslator(self.expressions)
        self.temporal = TemporalTranslator(self.actions)
        self.bounded = [a for a in spec.actions if self.actions.cut_off_formula(a, self.parameters(a)[1]) is not None]

    @cached_property
    def body(self) -> str:
        """The text after the constants."""
        sections = (
            ("state", self.variables()),
            ("types and definitions", self.definitions()),
            ("behaviour", self.behaviour()),
            ("properties", self.properties()),
            *([("values of constants", self.values.lines())] if self.values.definitions else []),
            *([("view", self.view_definition(self.view))] if self.view and self.hidden else []),
        )
        return "\n".join(line for title, lines in sections for line in ("", _section_title(title), *lines))

    @cached_property
    def words(self) -> frozenset[str]:
        """The words of the body and its helpers. A constant that only some modules need is declared if it is one."""
        return frozenset(re.findall(r"\w+", without_comments("\n".join([self.code, *helper_definitions(self.code)]))))

    @cached_property
    def code(self) -> str:
        return without_comments(self.body)

    def text(self) -> str:
        head = [
            f"---- MODULE {self.names.module} ----",
            *self.header_comment(),
            "",
            f"EXTENDS {self.extended_modules()}",
            "",
        ]
        # A parameter cannot have the name of an earlier constant, so the helpers come first.
        return "\n".join([*head, *self.helpers(), *self.constants(), self.body, "", "====", ""])

    def helpers(self) -> Iterator[str]:
        definitions = helper_definitions(self.code)
        if "None" in self.words:
            yield from ("CONSTANT None  \\* the absence of a value", "")
        yield from (*definitions[1:], "") if definitions else ()

    def header_comment(self) -> Iterator[str]:
        yield export_mark(self.names.module)
        yield from self.comments.module_comments()
        if re.search(r"(?<!\w )-1\b", self.code):
            yield "\\*"
            yield "\\* An optional element of an order is -1 if it is absent, so that it is less than all elements."
        if " = TRUE" in self.code:
            yield "\\*"
            yield "\\* The guard `(a \\/ b) = TRUE` means `a \\/ b`. TLC would take `a \\/ b` as two different steps."

    def extended_modules(self) -> str:
        bags = self.words & {"EmptyBag", "SetToBag", "BagToSet", "BagCardinality"}
        tlc = ":>" in self.code or "Assert" in self.words
        return "Integers, FiniteSets, Sequences" + (", Bags" if bags else "") + (", TLC" if tlc else "")

    # --- declarations -------------------------------------------------------------------------------

    def constants(self) -> Iterator[str]:
        names, spec = self.names, self.spec
        of = self.comments.for_declaration
        found = [(names["type", sort.name], "a set of model values", of(sort)) for sort in spec.sorts]
        found += [(names["last", o.name], f"the greatest element of {o.name}", of(o)) for o in spec.orders]
        found += [(names["type", q.name], f"sets of {ty.show(q.of)}", of(q)) for q in spec.quorums]
        found += [(names["value", c.name], ty.show(c.type), of(c)) for c in spec.constants]
        found += [
            (name, "a sequence, for `choose`", []) for (kind, _), name in names.given.items() if kind == "listing"
        ]
        limits = [name for (kind, _), name in names.given.items() if kind == "limit" and name in self.words]
        found += [(name, "a limit of the instance", []) for name in limits]
        found += [("Unreached", "no variable has this value", [])] if "Unreached" in self.words else []
        if found:
            names_ = [*(f"{name}," for name, _, _ in found[:-1]), found[-1][0]]
            yield "CONSTANTS"
            for name, (_, meaning, comment) in zip(names_, found, strict=True):
                yield from indent_lines([*comment, f"{name:<{max(map(len, names_))}}  \\* {meaning}"], 4)
        for name in spec.fixed_sizes:
            yield from ("", f"ASSUME Cardinality({names['type', name]}) = 1")
        for quorum in spec.quorums:
            yield from ("", *prefix_lines("ASSUME ", self.quorum_assumptions(quorum)))

    def quorum_assumptions(self, quorum: ir.QuorumDecl) -> Formula:
        name = self.names["type", quorum.name]
        q = self.names.fresh_name("q", ())
        r = self.names.fresh_name("r", (q,))
        facts = [[f"{name} \\subseteq SUBSET {self.expressions.type_set(quorum.of).text}"]]
        for other in quorum.meets:
            facts.append([f"\\A {q} \\in {name}, {r} \\in {self.names['type', other]} : {q} \\intersect {r} # {{}}"])
        return conjunction(facts)

    def variables(self) -> Iterator[str]:
        names = [self.names["value", v.name] for v in self.spec.variables]
        yield from ("", "VARIABLES")
        for i, (variable, name) in enumerate(zip(self.spec.variables, names, strict=True)):
            constant = "  \\* a constant with any value: no step changes it" if variable.name in self.open else ""
            yield from indent_lines(self.comments.for_declaration(variable), 4)
            yield f"    {name}{',' if i < len(names) - 1 else ''}{constant}"
        yield from ("", *prefix_lines("vars == ", tuple_of(names)))
        of_steps = any(each.excluded or any(clause.taken for clause in each.clauses) for each in self.spec.liveness)
        if self.temporal.subscript != "vars" and (of_steps or any(a.fairness for a in self.spec.actions)):
            fair = [self.names["value", v.name] for v in self.spec.variables if v.kind not in ("ghost", "limit")]
            yield from prefix_lines("fair_vars == ", tuple_of(fair))

    def definitions(self) -> Iterator[str]:
        """Types and definitions, each after those that it uses."""
        yield ""
        for order in self.spec.orders:
            yield f"{self.names['type', order.name]} == 0 .. {self.names['last', order.name]}"
        for enum in self.spec.enums:
            values = ", ".join(f'"{value}"' for value in enum.values)
            yield from self.comments.for_declaration(enum)
            yield f"{self.names['type', enum.name]} == {{{values}}}"
        for declared in _sort_declarations((*self.spec.records, *self.spec.messages, *self.spec.definitions)):
            yield from [""] * isinstance(declared, ir.DefinitionDecl) + self.comments.for_declaration(declared)
            match declared:
                case ir.DefinitionDecl():
                    yield from self.definition(declared)
                case ir.UnionDecl(name):
                    yield f"{self.names['type', name]} == {self.expressions.union_type_set(declared).text}"
                case ir.RecordDecl(name):
                    yield self.record(ty.Record(name))
                case ir.MessageDecl(name):
                    yield self.record(ty.Message(name))

    def record(self, type_: ty.Record | ty.Message) -> str:
        fields = [f"{name}: {self.expressions.type_set(item).text}" for name, item in self.expressions.fields(type_)]
        content = ", ".join(fields) or f'kind: {{"{type_.name}"}}'
        return f"{self.names['type', type_.name]} == [{content}]"

    def definition(self, declared: ir.DefinitionDecl) -> Formula:
        parameters, scope = self.parameters(declared)
        head = call(self.names["definition", declared.name], *parameters).text
        return definition_lines(head, self.expressions.lines(declared.body, scope))

    def behaviour(self) -> Iterator[str]:
        yield from self.assumptions()
        yield from self.init_definitions()
        if self.constraints:
            yield from (
                "",
                *definition_lines("Constraint", self.expressions.lines(build.all_of(self.constraints), TlaScope())),
            )
        if self.step_constraints:
            allowed = allow_stuttering(build.all_of(self.step_constraints), self.spec)
            allowed = guard_against_order_ends(allowed, self.expressions.analysis)
            yield from ("", *definition_lines("StepConstraint", self.expressions.lines(allowed, TlaScope(primed=True))))
        if (count := self.actions.message_count()) is not None:
            yield from ("", *definition_lines("MessageCount", self.expressions.lines(count, TlaScope())))
        yield from self.action_definitions()
        yield from self.next_definition()
        yield from self.specification()

    def assumptions(self) -> Iterator[str]:
        """The assumptions about constants that are the same in all runs."""
        for assumption in (p for p in self.spec.properties if p.kind == "assume"):
            yield from ("", *comment) if (comment := self.comments.for_declaration(assumption)) else ()
            for clause in (c for c in assumption.clauses if not self.expressions.analysis.variables_read(c)):
                yield from [""] * (not comment) + prefix_lines("ASSUME ", self.expressions.lines(clause, TlaScope()))

    def view_definition(self, view: ir.View) -> Iterator[str]:
        """The definition of the view. It comes last, since no bound name may repeat the name of an earlier one."""
        parts = [self.names["value", v.name] for v in self.spec.variables if v.name not in self.hidden]
        parts += [f"({self.expressions.term(value, TlaScope()).text})" for value in view.values]
        yield from ("", f"{self.view_name} == <<{', '.join(parts)}>>")

    def guard_by_constraint(self, formula: Tla) -> Tla:
        """The formula, made true in the states that a constraint cuts off. TLC checks invariants there too."""
        return infix(Tla("Constraint"), "=>", formula) if self.constraints else formula

    # --- behaviour ----------------------------------------------------------------------------------

    def init_definitions(self) -> Iterator[str]:
        initial = InitTranslator(self.actions)
        yield from (
            "",
            *definition_lines("TypeOK", conjunction([initial.type_formula(v) for v in self.spec.variables])),
        )
        assumed = (clause for p in self.spec.properties if p.kind == "assume" for clause in p.clauses)
        conjuncts = initial.conjuncts(self.open, [c for c in assumed if self.expressions.analysis.variables_read(c)])
        yield from ("", *self.comments.init_comments(), *definition_lines("Init", conjunction([*conjuncts])))

    def parameters(self, declared: ir.ActionDecl | ir.DefinitionDecl) -> tuple[list[Tla], TlaScope]:
        scope, found = TlaScope(), []
        for binder in declared.parameters:
            name, scope = self.expressions.bind(binder, scope)
            found.append(Tla(name))
        return found, scope

    def action_definitions(self) -> Iterator[str]:
        for action in self.spec.actions:
            parameters, scope = self.parameters(action)
            head = call(self.names["action", action.qualified], *parameters).text
            yield from (
                "",
                *self.comments.for_declaration(action),
                *definition_lines(head, self.actions.step_formula(action, scope)),
            )
        for action in (a for a in self.bounded if a.fairness or (self.deadlock and a.prevents_deadlock)):
            parameters, scope = self.parameters(action)
            head = call(self.names["bound", action.qualified], *parameters).text
            case = self.actions.cut_off_formula(action, scope)
            assert case is not None
            yield from ("", "\\* Whether a bound of the instance disables a step of this action.")
            yield from definition_lines(head, case)

    def next_definition(self) -> Iterator[str]:
        steps = [self.actions.exists_step(action) for action in self.spec.actions]
        excuses = dict(self.deadlock_exemptions()) if self.deadlock else {}
        yield from (line for lines in excuses.values() for line in lines)
        if not self.has_faults:
            steps += [[f"{name} = TRUE /\\ UNCHANGED vars"] for name in excuses]
        yield from ("", *definition_lines("Next", disjunction(steps)))
        if self.deadlock and self.has_faults:
            own = (self.actions.exists_step(action) for action in self.spec.actions if action.prevents_deadlock)
            cases = [["~Constraint"]] if self.constraints else []
            cases += [*([f"ENABLED ({step})"] for (step,) in own), *([name] for name in excuses)]
            yield from ("", "\\* A fault is not a way out of a deadlock, so this replaces the check of TLC.")
            yield from definition_lines("NoDeadlock", disjunction(cases or [["FALSE"]]))

    def deadlock_exemptions(self) -> Iterator[tuple[str, list[str]]]:
        """The name and the lines of each definition of states that are not deadlocks."""
        if terminal := [p for p in self.spec.properties if p.kind == "terminal"]:
            comment = [line for each in terminal for line in self.comments.for_declaration(each)]
            cases = [conjunction(self.clauses(each)) for each in terminal]
            yield "Terminated", ["", *comment, *definition_lines("Terminated", disjunction(cases))]
        own = (a for a in self.bounded if a.prevents_deadlock and not self.actions.stops_only_at_last_node(a))
        if cut := [self.actions.exists_step(action, "bound") for action in own]:
            about = "\\* A state in which only a bound of the instance disables a step is not a deadlock."
            yield "AtBound", ["", about, *definition_lines("AtBound", disjunction(cut))]

    def specification(self) -> Iterator[str]:
        fair = [action for action in self.spec.actions if action.fairness]
        if any(action in self.bounded for action in fair) or any("PastBound" in line for line in self.liveness):
            unreached = [[f"{self.names['value', v.name]}' = Unreached"] for v in self.spec.variables]
            yield from (
                "",
                "\\* No run has this step. With it, an action counts as enabled, such as one that a bound disables.",
            )
            yield from definition_lines("PastBound", conjunction(unreached))
        if fair:
            yield from ("", *definition_lines("Fairness", conjunction(self.temporal.fairness_conditions())))
        in_spec = fair and not self.temporal.fairness_is_premise
        yield from ("", "Spec == Init /\\ [][Next]_vars" + (" /\\ Fairness" if in_spec else ""))

    # --- properties ---------------------------------------------------------------------------------

    def clauses(self, property_: ir.Property) -> list[Formula]:
        return [self.expressions.lines(clause, TlaScope()) for clause in property_.clauses]

    def properties(self) -> Iterator[str]:
        for property_ in self.spec.properties:
            if property_.kind not in ("assume", "terminal"):
                yield from ("", *self.comments.for_declaration(property_), *self.property(property_))
        yield from self.liveness

    @cached_property
    def liveness(self) -> list[str]:
        lines: list[str] = []
        for each in self.spec.liveness:
            formula = self.temporal.liveness(each)
            lines += [
                "",
                *self.comments.for_declaration(each),
                *definition_lines(self.names["property", each.name], formula),
            ]
        return lines

    def property(self, property_: ir.Property) -> Formula:
        name = self.names["property", property_.name]
        match property_.kind:
            case "step":
                step = junction(AND, [self.expressions.term(c, TlaScope(primed=True)) for c in property_.clauses])
                return definition_lines(name, join_rows(Row("[][", step.bracket_safe, "]_vars")).lines())
            case "reachable":
                never = f"{self.names['never', property_.name]} == {self.guard_by_constraint(negation(Tla(name))).text}"
                return [*definition_lines(name, conjunction(self.clauses(property_))), never]
            case _:
                return definition_lines(name, conjunction(self.clauses(property_)))


def _section_title(text: str) -> str:
    return f"\\* --- {text} ".ljust(80, "-")


def definition_lines(head: str, formula: Formula) -> Formula:
    """A definition, on one line if the formula has one and is short."""
    if len(formula) == 1 and len(head) + len(formula[0]) < 96:
        return [f"{head} == {formula[0]}"]
    return [f"{head} ==", *indent_lines(formula, 4)]


def _sort_declarations(
    declared: Iterable[ir.RecordDecl | ir.MessageDecl | ir.DefinitionDecl],
) -> list[ir.RecordDecl | ir.MessageDecl | ir.DefinitionDecl]:
    """The declarations in order, each after those that it mentions."""
    by_name = {each.name: each for each in declared}
    done: dict[str, ir.RecordDecl | ir.MessageDecl | ir.DefinitionDecl] = {}

    def visit(name: str, above: frozenset[str]) -> None:
        if name in done or name in above:
            return
        for part in walk_parts(by_name[name]):
            if isinstance(part, ir.Call | ty.Record | ty.Message) and part.name in by_name:
                visit(part.name, above | {name})
        done[name] = by_name[name]

    for name in by_name:
        visit(name, frozenset())
    return list(done.values())
