"""The processes of one file: their heads, their bodies, and all that they add to the spec."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import takewhile

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import BoundName, BrokenName, ElaborationFailed, Procedure, Role, Scope
from quorate.language.elaborate.fairness import StepFairness
from quorate.language.elaborate.formulas.binders import bind_all, binder_use, check_unshadowed, self_binder
from quorate.language.elaborate.processes.bodies import Catch, ControlFlow, GraphBuilder, Targets
from quorate.language.elaborate.processes.cells import cell_declaration, cell_reset, cell_value
from quorate.language.elaborate.processes.graph import Block, Place, Request
from quorate.language.elaborate.processes.heads import ProcessHead, unused_name
from quorate.language.elaborate.processes.late_requests import LateRequests, PendingRequest
from quorate.language.elaborate.processes.pauses import name_pauses
from quorate.language.elaborate.processes.picks import CheckedPicks
from quorate.language.elaborate.processes.step_names import Member, StepFamily
from quorate.language.elaborate.processes.steps import ThreadStep, ThreadSteps
from quorate.language.elaborate.processes.storage import Storage
from quorate.language.elaborate.processes.stored_types import StoredTypes
from quorate.language.elaborate.statements import BodyKind
from quorate.language.elaborate.system.interruptions import CrashPoint, Interruptions
from quorate.language.elaborate.system.rounds import Rounds
from quorate.language.elaborate.type_trees import check_storable, elaborate_type
from quorate.language.ir import build
from quorate.language.syntax import tree as s
from quorate.language.traverse import Body, substitute, with_fresh_uids
from quorate.support.frozen import frozen


@frozen
class _ProcessParts:
    description: ir.Process
    steps: tuple[ThreadStep, ...]
    pending: tuple[PendingRequest, ...]
    attempts: Mapping[int, ir.Expr | None]  # by position


class Processes:
    """The processes of one file. `families` has the names of their steps."""

    def __init__(self, flow: ControlFlow) -> None:
        self._flow, self._bodies, self._symbols = flow, flow.bodies, flow.symbols
        self._ex, self._report = flow.bodies.expressions, flow.symbols.report
        self._elaborated: dict[str, _ProcessParts | None] = {}  # None while in progress, and after an error
        self._called: dict[str, Procedure] = {}
        self.late = LateRequests(flow)
        self.families: dict[str, StepFamily] = {}

    # --- heads --------------------------------------------------------------------------------------

    def enter_heads(self, *, for_proofs: bool) -> None:
        """Declare the positions, the variables of threads, and the late requests."""
        for role in self._symbols.roles.values():
            for item in role.item.members:
                if isinstance(item, s.ActionItem) and item.kind == "process":
                    self._enter_member(role, item)
        self.late.enter_kinds(for_proofs=for_proofs)

    def _enter_member(self, role: Role, item: s.ActionItem) -> None:
        symbols, word = self._symbols, item.name
        if (first := symbols.find_clashing_symbol(word, role.members)) is not None:
            return symbols.report_duplicate(word, first.span)
        role.members[word.text] = BrokenName(word.span)
        with self._report.continue_after_failure():
            if symbols.report_if_reserved(word):
                raise ElaborationFailed
            if word.text in ("crash", "stop", "timeout", "on"):
                self._report.error("Q0204", f"`{word.text}` is the name of a generated action", word.span, "rename it")
            if Rounds(symbols).is_synchronous:
                message = "processes are not supported with a `synchronous` network"
                self._report.error("Q0474", message, word.span, "write an action for each round")
            head = self._make_head(role, item)
            symbols.processes[head.qualified], role.members[word.text] = head, head.position
            symbols.thread_variables |= {each.name: each for each in (head.position, *head.variables.values())}
        return None

    def _make_head(self, role: Role, item: s.ActionItem) -> ProcessHead:
        name, span = f"{role.name}.{item.name.text}", item.name.span
        node, scope = self_binder(role, Scope(role=role))
        for binding in item.parameters:
            if not isinstance(binding.domain, s.RangeType | s.OptionType | s.GenericType | s.Name):
                self._fail_not_a_type(binding)
        own, _ = bind_all(self._ex, item.parameters, scope)
        if len(own) < sum(len(binding.names) for binding in item.parameters):
            raise ElaborationFailed
        if any(binder.domain is not None for binder in own):
            self._fail_not_a_type(next(binder.domain for binder in own if binder.domain is not None))
        parameters, pauses = (*node, *own), name_pauses(self._symbols, role, item)
        values, taken = ["idle"], {"idle", *(pause.name for pause in pauses.values())}
        for pause in pauses.values():
            values += [pause.name, unused_name(f"{pause.name}_done", taken)] if pause.kind == "call" else [pause.name]
        enum = t.Enum(f"{name}.position")
        self._symbols.enums[enum.name] = ir.EnumDecl(enum.name, span, tuple(values))
        position = cell_declaration(name, parameters, enum, ir.Const(ir.IDLE, type=enum, span=span), span)
        variables = {}
        for tree in (line for line in _first_lines(item) if isinstance(line, s.ThreadVariable)):
            type_, word = elaborate_type(self._ex, tree.type), tree.name
            check_storable(self._report, type_, tree.type.span, f"`{word.text}`")
            variables[word.text] = cell_declaration(f"{name}.{word.text}", parameters, type_, None, word.span)
        return ProcessHead(item, role.name, parameters, position, enum, pauses, variables, self._describe)

    def _fail_not_a_type(self, domain: s.Tree | ir.Expr) -> None:
        hint = "write a type, and `require` in the first line that the value is in this set"
        self._report.error("Q0313", "the parameter of a process needs a type", domain.span, hint)

    # --- bodies -------------------------------------------------------------------------------------

    def _describe(self, head: ProcessHead) -> ir.Process:
        return self._elaborate_once(head).description

    def _elaborate_once(self, head: ProcessHead) -> _ProcessParts:
        if head.qualified not in self._elaborated:
            self._elaborated[head.qualified] = None
            self._elaborated[head.qualified] = self._elaborate(head)
        if (found := self._elaborated[head.qualified]) is None:
            raise ElaborationFailed
        return found

    def _elaborate(self, head: ProcessHead) -> _ProcessParts:
        symbols, item, role = self._symbols, head.item, self._symbols.roles[head.role]
        keys = [binder_use(binder, binder.span) for binder in head.parameters]
        of_node = scope = Scope(role=role).bind("self", keys[0], head.parameters[0].span)
        for binder, key in zip(head.parameters[1:], keys[1:], strict=True):
            scope = scope.bind(binder.name, key, binder.span)
        errors, was_abandoned, self._report.abandoned = len(self._report.diagnostics), self._report.abandoned, False
        try:
            scope, fields = self._enter_thread_variables(head, scope)
            idle, builder, fairness = self._build_graph(head, scope, keys)
            if self._report.abandoned or len(self._report.diagnostics) > errors:
                raise ElaborationFailed
        finally:
            self._report.abandoned |= was_abandoned
        storage = Storage(symbols, head, idle, builder, StoredTypes(symbols, self._declared_types()))
        symbols.thread_variables |= storage.variables
        for request in filter(None, (place.request for place in storage.places)):
            self._called[request.procedure] = symbols.procedure_symbol(request.procedure)
        loops = {uid for uid, (part, _) in builder.parts.items() if part == "loop"}
        picks = CheckedPicks(Interruptions(symbols, role), loops)
        steps = ThreadSteps(self._bodies, self.late, head, role, of_node, storage, fairness, self._called, picks)
        all_steps = tuple(steps.all_steps())
        self._bodies.check_step_accesses(scope.reads, role, in_thread=True)
        requests = {place: _stored_request(storage, place) for place in storage.places if place.kind == "call"}
        pending = tuple(
            PendingRequest(build.all_of(storage.is_at(place, item.name.span)), request)
            for place, request in requests.items()
            if self.late.may_be_late(request)
        )
        positions = tuple(_describe_positions(head, storage, requests))
        own = (*fields, *storage.fields)
        description = ir.Process(head.name, role.name, head.parameters, head.qualified, positions, own, item.name.span)
        attempts = {storage.position_of(place): storage.attempt_at(place, item.name.span) for place in requests}
        return _ProcessParts(description, all_steps, pending, attempts)

    def _enter_thread_variables(self, head: ProcessHead, scope: Scope) -> tuple[Scope, list[ir.ThreadField]]:
        """Give them their initial values, and return the scope with them, and their descriptions."""
        keys, fields = [binder_use(binder, binder.span) for binder in head.parameters], []
        constant = Scope(role=scope.role, names=scope.names)
        for tree in (line for line in _first_lines(head.item) if isinstance(line, s.ThreadVariable)):
            word, decl = tree.name, head.variables[tree.name.text]
            check_unshadowed(self._ex, word, scope)
            type_ = elaborate_type(self._ex, tree.type)
            initial = self._ex.check(tree.initial, type_, constant)
            if (state := constant.reads.state) is not None:
                hint = "use constants here, and assign it in the first step"
                self._report.error("Q0409", "an initial value cannot depend on the state", state.at, hint, *state.notes)
            self._symbols.thread_variables[decl.name] = cell_declaration(
                decl.name, head.parameters, type_, initial, word.span
            )
            self._symbols.uses.record_local(word, word.span, type_)
            bound = BoundName(cell_value(decl, keys, word.span), word.span, decl)
            scope = replace(scope, names={**scope.names, word.text: bound})
            fields.append(ir.ThreadField(word.text, decl.name, "variable", type_, False, word.span))
        return scope, fields

    def _build_graph(
        self, head: ProcessHead, scope: Scope, keys: Sequence[ir.Expr]
    ) -> tuple[Place, GraphBuilder, ir.Fairness | None]:
        first = _first_lines(head.item)
        fair_lines = tuple(line for line in first if isinstance(line, s.FairStatement))
        lines = (*fair_lines, *head.item.body[len(first) :])
        fairness, lines = StepFairness(self._symbols, self._ex).split_fairness_line(lines, scope)
        idle = Place("idle", Block(is_reached=True))
        variables = (self._symbols.thread_variables[each.name] for each in head.variables.values())
        end = Block([cell_reset(each, keys, each.span) for each in variables], idle)
        builder = GraphBuilder(self._flow, idle.step)
        builder.add_lines(lines, scope, BodyKind(), Targets(Catch(end), returning=end))
        builder.jump(end)
        return idle, builder, fairness

    def _declared_types(self) -> dict[str, t.Type]:
        symbols = self._symbols
        members = (member for role in symbols.roles.values() for member in role.members.values())
        known = (*symbols.names.values(), *members, *symbols.thread_variables.values())
        return {each.name: each.type for each in known if isinstance(each, ir.VariableDecl | ir.ConstantDecl)}

    # --- steps --------------------------------------------------------------------------------------

    def steps_of(self, role: Role, item: s.ActionItem) -> list[ir.ActionDecl]:
        """The actions of a process, without those that end in a fault."""
        head = self._symbols.processes.get(f"{role.name}.{item.name.text}")
        if head is None or head.item is not item:
            raise ElaborationFailed
        found = self._elaborate_once(head)
        own = self._family(head.name, head.role, head.parameters, head.item.name, "action")
        for step in found.steps:
            action, described = step.action, step.action.process_step
            assert described is not None
            uses = tuple(binder_use(binder, binder.span) for binder in action.parameters)
            if described.kind == "timeout":
                family, values = self._family("timeout", head.role, head.parameters[:1], item.name, "timeout"), uses[:1]
            elif described.kind == "procedure":
                position = found.description.positions[described.position]
                keys = {binder.uid: use for binder, use in zip(head.parameters, uses, strict=True)}
                family = self._procedure_family(self._called[described.name])
                values = tuple(substitute(each, keys) for each in filter(None, (position.callee, *position.arguments)))
                own.calls[action.qualified] = Member(action.parameters, uses)
            else:
                family, values = own, uses
            steps = family.members if step.failure is None else family.failing
            steps[step.with_fault_name.qualified] = Member(action.parameters, values)
        return [step.action for step in found.steps if step.failure is None]

    def with_fairness_for_each_request(self, action: ir.ActionDecl, numbers: Iterator[int]) -> ir.ActionDecl:
        """The step with its weak fairness split by attempts, so that a call can lose all of its requests.

        Otherwise the procedure of a call that is retried would stay enabled, and would have to run.
        """
        step = action.process_step
        found = self._elaborated.get(step.process) if step is not None and step.process is not None else None
        if step is None or found is None or step.kind != "procedure" or action.fairness is None:
            return action
        if (attempt := found.attempts[step.position]) is None:
            return action
        pairs = zip(found.description.parameters, action.parameters, strict=True)
        attempt = substitute(attempt, {old.uid: binder_use(new, new.span) for old, new in pairs})
        alone = ir.FairChoice((action.qualified,), tuple(range(len(action.parameters))))
        conditions: list[ir.Fairness] = []
        for each in action.fairness_conditions:
            if each.strength == "strong":
                conditions.append(each)
                continue
            for test, choice in (attempt, each.choice), (build.not_(attempt), replace(alone, number=next(numbers))):
                where = with_fresh_uids(build.all_of([test, *filter(None, [each.where])]))
                conditions.append(replace(each, where=where, choice=choice))
        return replace(action, fairness=replace(conditions[0], more=tuple(conditions[1:])))

    def late_steps(self) -> Iterator[ir.ActionDecl]:
        for kind in self._symbols.late_kinds.values():
            with self._report.continue_after_failure():
                action, values = self.late.handler(kind)
                self._called[kind.procedure.qualified] = kind.procedure
                self._procedure_family(kind.procedure).members[action.qualified] = Member(action.parameters, values)
                yield action

    def _procedure_family(self, procedure: Procedure) -> StepFamily:
        assert procedure.decl is not None
        role, word = procedure.role.name if procedure.role else None, procedure.item.name
        return self._family(word.text, role, procedure.decl.parameters, word, "procedure")

    def _family(self, name: str, role: str | None, given: Sequence[ir.Binder], word: s.Word, kind: str) -> StepFamily:
        parameters = tuple(replace(binder, uid=ir.new_uid()) for binder in given)
        head = ir.ActionDecl(name, word.span, "timeout" if kind == "timeout" else "action", role, parameters, ())
        return self.families.setdefault(head.qualified, StepFamily(head, is_aligned=kind != "procedure"))

    def _processes_of(self, role: Role) -> Iterator[tuple[ProcessHead, _ProcessParts]]:
        for name, head in self._symbols.processes.items():
            if head.role == role.name and (found := self._elaborated.get(name)) is not None:
                yield head, found

    def crash_effects(self, role: Role, node: ir.Binder) -> Body:
        """The statements that end all threads of a node, and choose the requests that stay in transit."""
        found: list[ir.Statement] = []
        for head, elaborated in self._processes_of(role):
            caller, span = binder_use(node, head.item.name.span), head.item.name.span
            pending = [_with_node(each, {head.parameters[0].uid: caller}) for each in elaborated.pending]
            found += self.late.after_crash(head.item.name, pending, caller, head.parameters[1:]) if pending else ()
            names = (head.qualified, *(field.variable for field in elaborated.description.fields))
            found += (cell_reset(self._symbols.thread_variables[name], [caller], span) for name in names)
        return tuple(found)

    def crash_points(self, role: Role, actions: Sequence[ir.ActionDecl]) -> Iterator[CrashPoint]:
        """The paths that end in `crash` or `stop`. The code asks for this fault, so its `where` does not apply."""
        faults = {action.kind: action for action in actions if action.role == role.name}
        for step in (step for _, found in self._processes_of(role) for step in found.steps):
            if step.failure is not None and (fault := faults.get(step.failure.kind)) is not None:
                guards = len([*takewhile(lambda line: isinstance(line, ir.Require), fault.body)])
                family = self.families[step.action.family_name]
                own = family.ghost_updates and family.ghost_updates_for(step.with_fault_name, family.ghost_updates)
                always = replace(
                    fault,
                    body=fault.body[guards:],
                    ghost_updates=(*own, *fault.ghost_updates),
                    origin=None if step.action.is_fault else ir.Origin.DUE_FAULT,
                )
                yield step.action, step.action.body, always, f"in {step.action.name}", step.failure.span

    # --- results ------------------------------------------------------------------------------------

    @property
    def described(self) -> tuple[ir.Process, ...]:
        return tuple(found.description for name in self._symbols.processes if (found := self._elaborated.get(name)))

    @property
    def variables(self) -> Iterator[ir.VariableDecl]:
        for process in self.described:
            for name in (process.variable, *(field.variable for field in process.fields)):
                yield self._symbols.thread_variables[name]

    @property
    def called_procedures(self) -> Iterator[ir.CalledProcedure]:
        for name, procedure in self._called.items():
            assert procedure.decl is not None
            role, kinds = procedure.role.name if procedure.role else None, self.late.kinds_of(name)
            receiver = next((t.show(kind.receiver) for kind in kinds if kind.receiver), None)
            parameters, messages = procedure.decl.parameters[role is not None :], tuple(kind.name for kind in kinds)
            yield ir.CalledProcedure(name, role, parameters, procedure.result, messages, receiver, procedure.span)


def _first_lines(item: s.ActionItem) -> tuple[s.StatementTree, ...]:
    """The fairness and the variables with which a process begins."""
    return tuple(takewhile(lambda line: isinstance(line, s.FairStatement | s.ThreadVariable), item.body))


def _stored_request(storage: Storage, place: Place) -> Request:
    assert place.request is not None
    callee, arguments = place.request.callee, place.request.arguments
    stored = tuple(storage.with_stored_values(each, place) for each in arguments)
    return replace(place.request, callee=callee and storage.with_stored_values(callee, place), arguments=stored)


def _with_node(pending: PendingRequest, node: Mapping[int, ir.Expr]) -> PendingRequest:
    callee, arguments = pending.request.callee, tuple(substitute(each, node) for each in pending.request.arguments)
    request = replace(pending.request, callee=callee and substitute(callee, node), arguments=arguments)
    return PendingRequest(substitute(pending.condition, node), request)


def _describe_positions(
    head: ProcessHead, storage: Storage, requests: Mapping[Place, Request]
) -> Iterator[ir.Position]:
    """All positions. Those of a pause that no path reaches have no request and no fields."""
    yield ir.Position("idle", "idle", head.item.name.span)
    places = {storage.position_of(place): place for place in storage.places}
    for pause in head.pauses.values():
        request = requests.get(places[pause.position]) if pause.position in places else None
        for position in pause.positions:
            live = (
                tuple(field.variable for field in storage.live_fields(places[position])) if position in places else ()
            )
            found = ir.Position(
                pause.name, pause.kind if position == pause.position else "done", pause.span, pause.label
            )
            if request is not None:
                found = replace(found, procedure=request.procedure, callee=request.callee, arguments=request.arguments)
            yield replace(found, live=live)
