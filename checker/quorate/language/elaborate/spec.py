"""The elaborator: translates a syntax tree to a typed `Spec`.

It resolves names, checks types, and translates networks and faults to state and actions. It reports all errors of a
file in one run: uses of a declaration that has an error are not reported.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from typing import Literal, assert_never

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.unbounded_types import unbounded_type_errors
from quorate.language.elaborate import assertions
from quorate.language.elaborate.context import (
    BrokenName,
    Definition,
    Diagnostics,
    ElaborationFailed,
    Member,
    Procedure,
    Role,
    Scope,
    Symbols,
    TypeName,
)
from quorate.language.elaborate.declarations import Declarations
from quorate.language.elaborate.every_step import append_ghost_updates
from quorate.language.elaborate.formulas import name_resolution
from quorate.language.elaborate.formulas.binders import self_binder
from quorate.language.elaborate.formulas.elements import rules_with_element_literals
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.formulas.typing_rules import apply_typing_rule
from quorate.language.elaborate.instances import elaborate_instances
from quorate.language.elaborate.liveness import LivenessProperties
from quorate.language.elaborate.processes.bodies import ControlFlow
from quorate.language.elaborate.processes.declarations import Processes
from quorate.language.elaborate.proofs.proof_items import Proofs
from quorate.language.elaborate.properties import Properties
from quorate.language.elaborate.statements import BodyElaborator, BodyKind
from quorate.language.elaborate.steps import Steps
from quorate.language.elaborate.system.disks import Disks
from quorate.language.elaborate.system.initial_states import InitialStates, has_any, initial_value_condition
from quorate.language.elaborate.system.messages import default_value, report_misplaced_transit_reads
from quorate.language.elaborate.system.network import Networking
from quorate.language.elaborate.system.node_faults import validate_fault_line
from quorate.language.elaborate.system.old_connections import OldConnections
from quorate.language.elaborate.system.outboxes import Outbox
from quorate.language.elaborate.system.partitions import Partitions
from quorate.language.elaborate.system.rounds import Rounds
from quorate.language.elaborate.system.taken_formulas import Draft, TakenFormulas, has_taken_formulas
from quorate.language.elaborate.type_trees import check_storable, elaborate_type
from quorate.language.ir import build
from quorate.language.name_uses import NameUses
from quorate.language.passes.transit_reads import replace_transit_reads_by_sent
from quorate.language.passes.unbounded import assume_sufficient_bounds
from quorate.language.refinement.elaboration import Refinements
from quorate.language.syntax import tree as s
from quorate.language.syntax.qualified_names import is_private_name
from quorate.source import Diagnostic, Fix, SpecError


def elaborate(
    file: s.File,
    network: Literal["declared", "set"] = "declared",
    uses: NameUses | None = None,
    abstracts: Mapping[str, ir.Spec] | None = None,
) -> tuple[ir.Spec | None, tuple[Diagnostic, ...]]:
    """The typed spec, or None if there are errors, and the diagnostics.

    `network="set"` is for proofs: it replaces every network by the monotonic message set, and with rounds by
    the set of messages in transit. The uses of names are recorded in `uses`. `abstracts` has the abstract spec of each
    refinement, by its name.
    """
    draft = None
    if has_taken_formulas(file):
        first = _Elaborator(file, network, NameUses(), abstracts or {})
        draft = Draft(first.run()[0], first.actions)
    return _Elaborator(file, network, uses or NameUses(), abstracts or {}, draft).run()


def make_expression_elaborator(
    file: s.File, sizes: Mapping[str, int]
) -> Callable[[s.ExprTree, t.Type | None], ir.Expr]:
    """A function that elaborates expressions about an instance of a file without errors.

    The expressions can use the elements of the instance, which has these sizes: `a0` for a sort, `1` for an order. The
    function takes the wanted type, or None for any type. It raises SpecError with the errors in the expression.
    """
    elaborator = _Elaborator(file, "declared", NameUses(), {})
    elaborator.run()
    symbols, report = elaborator.symbols, elaborator.report

    def elaborated(tree: s.ExprTree, wanted: t.Type | None) -> ir.Expr:
        report.diagnostics.clear()
        expressions = Expressions(symbols, rules_with_element_literals(sizes))
        with report.continue_after_failure():
            return (
                expressions.check(tree, wanted, Scope()) if wanted else expressions.infer_without_context(tree, Scope())
            )
        raise SpecError(report.diagnostics)

    return elaborated


@dataclass
class _Variable:
    """A variable with the syntax tree of its initial value, which is elaborated later."""

    decl: ir.VariableDecl
    initial: s.ExprTree | None
    role: Role | None


class _Elaborator:
    def __init__(
        self,
        file: s.File,
        network: Literal["declared", "set"],
        uses: NameUses,
        abstracts: Mapping[str, ir.Spec],
        draft: Draft | None = None,
    ) -> None:
        self.file = file
        self.report = Diagnostics()
        assert file.sees is not None, "the file is not composed"
        self.symbols = Symbols(
            self.report,
            file.broken,
            file.sees,
            variable_and_definition_names=_variable_and_definition_names(file),
            not_values=_action_and_property_names(file),
            uses=uses,
        )
        self.expressions = Expressions(self.symbols, apply_typing_rule)
        self.bodies = BodyElaborator(self.symbols, self.expressions, ControlFlow)
        self.processes = Processes(ControlFlow(self.bodies))
        self.declarations = Declarations(file.items, network == "set", self.symbols, self.expressions)
        self.steps = Steps(file.items, self.symbols, self.expressions, self.bodies, self.processes)
        self.taken = TakenFormulas(self.expressions, self.steps, draft)
        self.properties = Properties(file.items, self.symbols, self.expressions)
        self.proofs = Proofs(file.items, self.expressions, self.steps, self.properties)
        self.partitions = Partitions(file.items, self.symbols, self.bodies)
        self.liveness = LivenessProperties(file.items, self.symbols, self.expressions, self.steps)
        self.start = InitialStates(self.symbols)
        self.refinements = Refinements(file.items, abstracts, self.symbols)
        self.actions: tuple[ir.ActionDecl, ...] = ()
        self.variables: list[_Variable] = []
        self.recovered: list[_Variable] = []  # volatile fields that start from durable ones
        self.definitions: list[Definition] = []
        self.procedures: list[Procedure] = []

    def run(self) -> tuple[ir.Spec | None, tuple[Diagnostic, ...]]:
        self.declarations.enter_all()
        self._enter_values()
        self._enter_roles()
        self.partitions.check_declarations()
        self.processes.enter_heads(for_proofs=self.declarations.force_set)
        self.steps.failures.enter_byzantine_conditions()
        for definition in self.definitions:
            with self.report.continue_after_failure():
                name_resolution.elaborate_definition(self.expressions, definition, definition.span)
        for message in self.symbols.messages.values():  # also the defaults that no `send` uses
            for name in self.symbols.message_defaults[message.name]:
                with self.report.continue_after_failure():
                    default_value(self.expressions, message, name)
        for procedure in self.procedures:
            with self.report.continue_after_failure():
                self.bodies.elaborate_procedure(procedure, procedure.span)
        for variable in self.variables:
            with self.report.continue_after_failure():
                self._enter_initial_value(variable)
        for variable in self.recovered:
            with self.report.continue_after_failure():
                self._initialize_from_durable_fields(variable)
        self._enter_initially()
        self.steps.enter_all()
        self.refinements.enter_generated_properties(self.properties, self.liveness)
        self.properties.enter_all(self._scope_of_step)
        self.proofs.enter_all()
        self.liveness.enter_all()
        claims: list[ir.Property | ir.Liveness] = [*self.properties.declared, *self.liveness.declared]
        instances = elaborate_instances(self.file.items, self.expressions, claims, self._scope_of_constraint)
        # last, because these steps change the links that any formula uses, also a constraint
        generated = (*Networking(self.symbols).loss_actions(), *Rounds(self.symbols).steps(), *self.partitions.steps())
        self.actions = self.liveness.resolve_step_names((*self.steps.actions, *generated))
        self.actions = tuple(append_ghost_updates(action, self.steps.after_any) for action in self.actions)
        diagnostics = _merge_unknown_name_errors(
            sorted(dict.fromkeys(self.report.diagnostics), key=lambda diagnostic: diagnostic.order)
        )
        head = self.file.head
        if diagnostics or self.symbols.broken or self.report.abandoned or head is None:
            return None, diagnostics
        spec = self.refinements.complete_spec(self._build_spec(head.name, instances))
        if self.symbols.reads_transit:
            report_misplaced_transit_reads(self.symbols, spec)
            spec = replace_transit_reads_by_sent(spec) if spec.has_abstract_network else spec
        assertions.report_disabling_assertions(self.symbols, spec)
        self.report.diagnostics += unbounded_type_errors(spec)
        return None if self.report.diagnostics else assume_sufficient_bounds(spec), tuple(self.report.diagnostics)

    def _scope_of_step(self) -> Scope:
        return Scope(old=True, taken=self.taken.formula)

    def _scope_of_constraint(self) -> Scope:
        return Scope(old=True, taken=replace(self.taken, sees_links=True).formula)

    def _build_spec(self, name: s.Word, instances: tuple[ir.InstanceDecl, ...]) -> ir.Spec:
        symbols = self.symbols
        constants = {constant.name for constant in self.declarations.constants}
        network = tuple(self.start.with_initial_messages(Networking(symbols).variables(), constants))
        rounds = Rounds(symbols)
        stores = [*filter(None, [self.processes.late.store])]
        return ir.Spec(
            name=name.text,
            span=name.span,
            source=self.file.source,
            bases=self.file.bases,
            sorts=(*self.declarations.sorts, *(ir.SortDecl(each.name, each.span, single=True) for each in stores)),
            orders=tuple(symbols.orders.values()),
            quorums=tuple(symbols.quorums.values()),
            enums=tuple(symbols.enums.values()),
            records=tuple(symbols.records.values()),
            messages=tuple(symbols.messages.values()),
            network=symbols.network,
            other_networks=symbols.other_networks,
            roles=(*map(_role_decl, symbols.roles.values()), *stores),
            constants=tuple(self.declarations.constants),
            variables=(
                *(variable.decl for variable in self.variables),
                *self.processes.variables,
                *(
                    assertions.ghost_variable(word)
                    for item in self.file.items
                    for word, _ in assertions.named_assertions_in(item)
                ),
                *Disks(symbols).variables(variable.decl for variable in self.variables),
                *network,
                *rounds.variables(),
                *(variable for pair in symbols.links.values() for variable in pair),
                *(variable for role in symbols.roles.values() for variable in Outbox(symbols, role).variables()),
                *(v for role in symbols.roles.values() for v in OldConnections(symbols, role).variables(self.actions)),
            ),
            actions=self.actions,
            procedures=(
                *(p.decl for p in self.procedures if p.decl is not None and not p.is_inlined),
                *(sync for role in symbols.roles.values() for sync in role.syncs.values()),
            ),
            definitions=tuple(filter(None, (*(d.decl for d in self.definitions), *symbols.definition_copies.values()))),
            properties=tuple(self.properties.declared),
            liveness=tuple(self.liveness.declared),
            proofs=self.proofs.derived,
            step_proofs=self.proofs.by_step,
            folded=self.proofs.folded,
            rankings=tuple(self.liveness.rankings),
            instances=instances,
            initially=(*self.start.formulas, *self.steps.failures.byzantine_definedness_conditions()),
            processes=self.processes.described,
            called_procedures=tuple(self.processes.called_procedures),
        )

    # --- state, definitions, procedures -------------------------------------------------------------

    def _enter_values(self) -> None:
        for item in self.file.items:
            match item:
                case s.VariableItem() | s.DefineItem() | s.ActionItem(_, "procedure"):
                    member = self._make_symbol(item, None)
                    if self.symbols.declare(item.name, member):
                        self._queue_for_elaboration(member, item, None)

    def _enter_roles(self) -> None:
        for item in self.file.items:
            if not isinstance(item, s.RoleItem):
                continue
            symbol = self.symbols.names.get(item.name.text)
            if not isinstance(symbol, TypeName) or not isinstance(symbol.type, t.Sort | t.Order):
                continue  # reported with the types
            if (first := self.symbols.roles.get(item.name.text)) is not None:
                self.symbols.report_duplicate(item.name, first.item.name.span)
                continue
            role = Role(item.name.text, symbol.type, item)
            self.symbols.roles[role.name] = role
            for tree in item.members:
                match tree:
                    case s.VariableItem() | s.DefineItem() | s.ActionItem(_, "procedure"):
                        self._enter_member(role, tree)
                    case s.FaultItem():
                        self._enter_fault(role, tree)
            Disks(self.symbols).enter_buffered_lines(role)
            Outbox(self.symbols, role).enter_waiting_kinds(self.file.items)

    def _enter_member(self, role: Role, tree: s.VariableItem | s.DefineItem | s.ActionItem) -> None:
        member, word = self._make_symbol(tree, role), tree.name
        first = role.members.get(word.text) or self.symbols.find_clashing_symbol(word, {})
        if first is not None:
            self.symbols.report_duplicate(word, first.span)
        elif self.symbols.report_if_reserved(word):
            role.members[word.text] = BrokenName(word.span)
        else:
            role.members[word.text] = member
            self._queue_for_elaboration(member, tree, role)

    def _enter_fault(self, role: Role, tree: s.FaultItem) -> None:
        """Add a fault to a role. The fault `stop` adds the field `stopped`."""
        if not validate_fault_line(self.symbols, role, tree):
            return
        role.faults[tree.kind.text] = tree
        if tree.kind.text == "stop":
            word = s.Word(tree.kind.span, "stopped")
            decl = ir.VariableDecl(
                f"{role.name}.stopped", tree.span, t.Map(role.type, t.Bool()), None, "fault", role.name
            )
            if (first := role.members.get("stopped") or self.symbols.names.get("stopped")) is not None:
                self.symbols.report_duplicate(s.Word(first.span, "stopped"), word.span)
            else:
                role.members["stopped"] = decl
                self.variables.append(_Variable(decl, s.Name(tree.span, "false"), role))

    def _make_symbol(self, item: s.VariableItem | s.DefineItem | s.ActionItem, role: Role | None) -> Member:
        """The symbol for a declaration at top level or in a role."""
        word = item.name
        qualified = f"{role.name}.{word.text}" if role is not None else word.text
        match item:
            case s.VariableItem():
                try:
                    return self._declare_variable(item, qualified, role)
                except ElaborationFailed:
                    return BrokenName(word.span)
            case s.DefineItem():
                self.declarations.reject_built_in(word)
                return Definition(qualified, item, role, word.span)
            case s.ActionItem():
                return Procedure(qualified, item, role, word.span)
            case _:
                assert_never(item)

    def _declare_variable(self, item: s.VariableItem, name: str, role: Role | None) -> ir.VariableDecl:
        type_ = elaborate_type(self.expressions, item.type)
        check_storable(self.report, type_, item.type.span, f"`{item.name.text}`")
        if item.kind == "shared":
            self.symbols.shared.add(name)
            return ir.VariableDecl(name, item.name.span, type_, None, "state")
        if role is None:
            return ir.VariableDecl(name, item.name.span, type_, None, item.kind)
        return ir.VariableDecl(name, item.name.span, t.Map(role.type, type_), None, item.kind, role.name)

    def _queue_for_elaboration(self, member: Member, item: s.Tree, role: Role | None) -> None:
        match member:
            case ir.VariableDecl():
                assert isinstance(item, s.VariableItem)
                self.variables.append(_Variable(member, item.initial, role))
            case Definition():
                self.definitions.append(member)
            case Procedure():
                self.procedures.append(member)
            case BrokenName():
                pass
            case _:
                assert_never(member)

    def _enter_initial_value(self, variable: _Variable) -> None:
        """Elaborate the initial value. For a field of a role, it is a map from the nodes."""
        tree, decl, role = variable.initial, variable.decl, variable.role
        if tree is None:
            return
        node, scope = self_binder(role, Scope(role=role))
        type_ = decl.type.value if role is not None and isinstance(decl.type, t.Map) else decl.type
        if partly := has_any(self.symbols, role, tree):
            read = ir.Read(decl.name, type=decl.type, span=tree.span)
            value = initial_value_condition(
                self.expressions, build.at(read, scope.node) if node else read, type_, tree, scope
            )
        else:
            value = self.expressions.check(tree, type_, scope)
        reads = scope.reads
        if (
            (state := reads.state) is not None
            and decl.kind == "volatile"
            and not reads.has_nonlocal_access
            and not partly
        ):
            self.recovered.append(variable)
        elif state is not None:
            hint = "use constants, or write `= any` and a line `initially …` with an equation"
            self.report.error("Q0409", "an initial value cannot depend on the state", state.at, hint, *state.notes)
        if partly:
            self.start.formulas.append(build.quantified("forall", node, value) if node else value)
            return
        if role is not None:
            value = ir.MapOf(type=decl.type, span=value.span, binder=node[0], body=value)
        variable.decl = replace(decl, initial=value)

    def _enter_initially(self) -> None:
        for item in self.file.items:
            if isinstance(item, s.InitiallyItem):
                for clause in item.clauses:
                    with self.report.continue_after_failure():
                        self.start.formulas.append(self.expressions.check_boolean(clause, Scope()))
                self.start.sends += self.bodies.elaborate_body(item.sends, Scope(), BodyKind())

    def _initialize_from_durable_fields(self, variable: _Variable) -> None:
        assert variable.role is not None and variable.decl.initial is not None
        declared = [other.decl for other in self.variables]
        initial = Disks(self.symbols).with_initial_durable_values(variable.decl.initial, variable.role, declared)
        variable.decl = replace(variable.decl, initial=initial)


def _variable_and_definition_names(file: s.File) -> frozenset[str]:
    """The names of variables and definitions, in roles and at top level, except those that a component hides."""
    trees = (tree for tree in _items_and_role_members(file) if isinstance(tree, s.VariableItem | s.DefineItem))
    return frozenset(tree.name.text for tree in trees if not is_private_name(tree.span, tree.name.text))


def _action_and_property_names(file: s.File) -> dict[str, str]:
    """The names of actions and properties, each with a description of its kind."""
    found: dict[str, str] = {}
    for tree in _items_and_role_members(file):
        match tree:
            case s.ActionItem(_, "action" | "timeout", name):
                found[name.text] = "an action"
            case s.PropertyItem(_, _, s.Word(_, text)) | s.LivenessItem(_, s.Word(_, text)):
                found[text] = "a property"
    return found


def _items_and_role_members(file: s.File) -> tuple[s.Tree, ...]:
    members = (member for item in file.items if isinstance(item, s.RoleItem) for member in item.members)
    return (*file.items, *members)


_UNKNOWN_NAME_CODES = ("Q0201", "Q0205", "Q0206", "Q0208")


def _merge_unknown_name_errors(diagnostics: list[Diagnostic]) -> tuple[Diagnostic, ...]:
    """Reports each unknown name once, at its first use. The hint lists the lines of the others."""
    groups: dict[object, list[Diagnostic]] = {}
    for diagnostic in diagnostics:
        span = diagnostic.span
        name = (diagnostic.code, diagnostic.message, span.source if span is not None else None)
        same = name if diagnostic.code in _UNKNOWN_NAME_CODES else diagnostic
        groups.setdefault(same, []).append(diagnostic)
    return tuple(_merge_repeated_errors(first, others) for first, *others in groups.values())


def _merge_repeated_errors(first: Diagnostic, others: list[Diagnostic]) -> Diagnostic:
    if not others:
        return first
    lines = [*dict.fromkeys(str(d.span.line) for d in others if d.span is not None)]
    more = f" and {len(lines) - MAX_LINES} more" if len(lines) > MAX_LINES else ""
    also = f"also in line{'s' * (len(lines) > 1)} {', '.join(lines[:MAX_LINES])}{more}"
    return replace(first, hint=f"{first.hint}; {also}" if first.hint else also, fixes=_merge_fixes(first, others))


def _merge_fixes(first: Diagnostic, others: list[Diagnostic]) -> tuple[Fix, ...]:
    """The fixes of the first use of an unknown name, extended to the other uses that have the same fix."""
    fixes = [fix for diagnostic in (first, *others) for fix in diagnostic.fixes]
    alike = [[fix for fix in fixes if (fix.title, fix.safe) == (own.title, own.safe)] for own in first.fixes]
    return tuple(replace(same[0], edits=tuple(dict.fromkeys(e for fix in same for e in fix.edits))) for same in alike)


MAX_LINES = 5


def _role_decl(role: Role) -> ir.RoleDecl:
    faults = tuple((kind, None if line.where is None else line.where.span) for kind, line in role.faults.items())
    return ir.RoleDecl(role.name, role.item.name.span, role.type, faults)
