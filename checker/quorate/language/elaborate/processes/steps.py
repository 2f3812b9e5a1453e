"""The actions of one process: one for each position and each way to leave it."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Literal

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate import generated
from quorate.language.elaborate.context import Procedure, Role, Scope
from quorate.language.elaborate.formulas.binders import binder_use
from quorate.language.elaborate.processes.graph import Block, Failure, Place, Request, Unfolding
from quorate.language.elaborate.processes.heads import ProcessHead
from quorate.language.elaborate.processes.late_requests import LateRequests
from quorate.language.elaborate.processes.picks import CheckedPicks
from quorate.language.elaborate.processes.storage import Storage
from quorate.language.elaborate.role_guards import role_guards
from quorate.language.elaborate.statements import BodyElaborator
from quorate.language.elaborate.system.connectivity import Links
from quorate.language.elaborate.system.interruptions import Interruptions
from quorate.language.elaborate.system.signatures import report_misused_sent
from quorate.language.ir import build
from quorate.language.traverse import Body, body_with_fresh_uids, substitute, with_fresh_uids
from quorate.source import Span
from quorate.support.frozen import frozen

type StepKind = Literal["start", "procedure", "reply", "resume", "timeout"]

_KINDS: Mapping[str, StepKind] = {"idle": "start", "call": "procedure", "done": "reply", "wait": "resume"}
_NAMES = {
    ("start", "idle"): "{process}",
    ("procedure", "call"): "{pause} for {role} {process}",
    ("reply", "done"): "{process} after {pause}",
    ("resume", "wait"): "{process} after {pause}",
    ("timeout", "call"): "{process} times out before {pause}",
    ("timeout", "done"): "{process} times out after {pause}",
    ("timeout", "wait"): "{process} times out at {pause}",
}


@frozen
class ThreadStep:
    """An action. With a `failure`, it has only the paths that end in this, and the fault itself is still missing."""

    action: ir.ActionDecl
    failure: Failure | None = None

    @property
    def with_fault_name(self) -> ir.ActionDecl:
        """The action under the name that it has when the fault is added."""
        return replace(self.action, name=f"{self.failure.kind} in {self.action.name}") if self.failure else self.action


@frozen
class ThreadSteps:
    """Generates the steps of a process. `scope` has its node. `procedures` are the called ones by qualified name."""

    bodies: BodyElaborator
    late: LateRequests
    head: ProcessHead
    role: Role
    scope: Scope
    storage: Storage
    fairness: ir.Fairness | None
    procedures: Mapping[str, Procedure]
    picks: CheckedPicks

    def all_steps(self) -> Iterator[ThreadStep]:
        for place in self.storage.places:
            yield from self._steps(place, _KINDS[place.kind], place.step)
            if place.timeout is not None:
                yield from self._steps(place, "timeout", place.timeout)

    def _span(self, place: Place) -> Span:
        return place.key[-1] if place.key else self.head.item.name.span

    def _steps(self, place: Place, kind: StepKind, start: Block) -> Iterator[ThreadStep]:
        """The step with the paths that lead to a position, and one for each kind of fault in which others end."""
        span, report = self._span(place), self.bodies.report
        targets, failures = dict[int, None](), dict[str, Failure]()

        def go_on(end: Place | Failure | None, bound: frozenset[int]) -> Body | None:
            if isinstance(end, Place):
                targets[self.storage.position_of(end)] = None
                return self.storage.store_statements(place, end, bound, span)
            if isinstance(end, Failure):
                failures.setdefault(end.kind, end)
            return None

        if (body := Unfolding(report, span, go_on).unfold(start)) is not None:
            yield ThreadStep(self._action(place, kind, body, tuple(targets)))
        for failure in failures.values():

            def fail(end: Place | Failure | None, _: frozenset[int], wanted: str = failure.kind) -> Body | None:
                is_wanted = isinstance(end, Failure) and end.kind == wanted
                return (self.storage.move_to(ir.IDLE, span),) if is_wanted else None

            if (body := Unfolding(report, span, fail).unfold(start)) is not None:
                self._report_sync(body, failure)
                yield ThreadStep(self._action(place, kind, body, (ir.IDLE,)), failure)

    def _action(self, place: Place, kind: StepKind, own: Body, targets: tuple[int, ...]) -> ir.ActionDecl:
        head, span = self.head, self._span(place)
        if kind not in ("start", "procedure"):
            self._report_guards(own, span)
            own = self.picks.add_checks(own)
        own = (*self._first_statements(place, kind), *own)
        here: list[ir.Statement] = [ir.Require(test, span) for test in self.storage.is_at(place, span)]
        if kind != "procedure":
            guards = role_guards(self.bodies, head.name, head.item.owner, self.scope)
            here = [*generated.correct_node_guards(self.bodies.symbols, self.scope.node), *here, *guards]
        uids = {binder.uid: ir.new_uid() for binder in head.parameters}
        parameters = tuple(replace(binder, uid=uids[binder.uid]) for binder in head.parameters)
        body = body_with_fresh_uids((*here, *self.storage.load_statements(place, own, span), *own), uids)
        if kind != "procedure" and self.scope.reads.sent is not None:
            report_misused_sent(self.bodies.symbols, (), body)
        pause = head.pauses[place.key].name if place.key else ""
        name = _NAMES[kind, place.kind].format(process=head.name, role=head.role, pause=pause)
        called = place.request.procedure if place.request else None
        family = {"procedure": called, "timeout": f"{head.role}.timeout"}.get(kind) or head.qualified
        return ir.ActionDecl(
            name,
            span,
            "timeout" if kind == "timeout" else "action",
            None if kind == "procedure" else head.role,
            parameters,
            body,
            fairness=None if kind == "timeout" else self._fairness_for(parameters),
            is_fault=kind == "timeout" and place.request is not None,
            process_step=ir.ProcessStep(kind, family, head.qualified, self.storage.position_of(place), targets, called),
        )

    def _fairness_for(self, parameters: tuple[ir.Binder, ...]) -> ir.Fairness | None:
        if self.fairness is None or self.fairness.where is None:
            return self.fairness
        own = {old.uid: binder_use(new, new.span) for old, new in zip(self.head.parameters, parameters, strict=True)}
        return replace(self.fairness, where=with_fresh_uids(substitute(self.fairness.where, own)))

    def _first_statements(self, place: Place, kind: StepKind) -> Body:
        """What a step does before the lines of the process or the procedure."""
        span, request = self._span(place), place.request
        if kind == "resume" and place.until is not None:
            return (ir.Require(place.until, place.until.span),)
        if request is None or place.kind != "call":
            return ()
        if kind == "procedure":
            return self._callee_guards(request, span)
        if not self.late.may_be_late(request):
            return ()
        # A crash at a `sync` in this step must not leave a second copy of the request.
        settled = (self.storage.move_to(self.storage.position_of(place) + 1, span),) * bool(self.role.syncs)
        return (*self.late.after_timeout(request, self.scope.node, span), *settled)

    def _callee_guards(self, request: Request, span: Span) -> Body:
        """The guards that the node of a procedure has not stopped, is reached, and passes those of its role."""
        if request.callee is None:
            return ()
        symbols, procedure = self.bodies.symbols, self.procedures[request.procedure]
        node = ir.Binder("self", request.callee.type, None, span)
        scope = Scope(role=procedure.role).bind("self", build.use(node), span)
        reached = Links(symbols).reaches_condition(self.scope.node, request.callee, span)
        tests = (*map(build.not_, symbols.failure_conditions(request.callee)), *filter(None, [reached]))
        guards = role_guards(self.bodies, procedure.item.name.text, procedure.item.owner, scope)
        self.bodies.check_step_accesses(scope.reads, scope.role)
        named = (ir.Let(node, request.callee, span), *guards) if guards else ()
        return (*(ir.Require(test, span) for test in tests), *named)

    def _report_sync(self, body: Body, failure: Failure) -> None:
        interruptions = Interruptions(self.bodies.symbols, self.role)
        for line in filter(interruptions.is_sync, interruptions.statements_with_callees(body)):
            message, hint = (
                f"`sync` is not supported in a step that ends in `{failure.kind}`",
                "add `wait` between them",
            )
            self.bodies.report.add("Q0474", message, line.span, hint, ("the step ends here", failure.span))

    def _report_guards(self, body: Body, pause: Span) -> None:
        """Report each `require` in a step that begins at a pause. It would also undo the lines above it.

        A filtered `pick` from a whole order is reported too. The end of the order in an instance could fail its check.
        """
        report, note = self.bodies.report, ("the thread can come from this pause", pause)
        known = {each.span for each in report.diagnostics if each.code == "Q0471"}
        lines = Interruptions(self.bodies.symbols, self.role).statements_with_callees(body)
        for line in (line for line in lines if line.span not in known):
            match line:
                case ir.Require() if line.origin is not ir.Origin.OTHER_ENDING:
                    hint = f"write `wait until {line.condition.span.text}`, or `if`"
                    report.add("Q0471", "`require` is not allowed after a pause", line.span, hint, note)
                case ir.Pick(ir.Binder(domain=None, type=t.Order(name))) if line.where is not None:
                    message = f"`pick` with `where` cannot range over all of `{name}` after a pause"
                    hint = "use `.next`, or pick the value in a procedure that you `call`"
                    report.add("Q0471", message, line.span, hint, note)
