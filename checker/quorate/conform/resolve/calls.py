"""The events of processes. Each is the end of a call, and all other steps of a thread are hidden."""

from dataclasses import replace

from quorate.conform.read.events import CALL_RESULT, Event
from quorate.language import ir
from quorate.language.passes.call_records import RESULT, call_parts, ended_call, pick_name
from quorate.source import did_you_mean


def is_call_named(action: ir.ActionDecl, name: str | None) -> bool:
    """Whether the step ends a call of the procedure with this name, which may lack its role."""
    procedure = ended_call(action)
    return procedure is not None and name in (procedure, procedure.rpartition(".")[2])


def report_name(action: ir.ActionDecl) -> str:
    """The name of a step in a verdict. The steps of all calls of one procedure share theirs."""
    if (step := action.process_step) is None or action.interrupts:
        return action.qualified
    if step.procedure is None:
        return step.name
    suffixes = {"procedure": "runs", "late": "runs late", "timeout": "times out"}
    return f"{step.procedure} {suffixes.get(step.kind, 'returns')}"


def hidden_thread_steps(spec: ir.Spec) -> tuple[int, ...]:
    """The numbers of the steps that start a thread, continue after a `wait`, or run a procedure."""
    unseen = ((i, a) for i, a in enumerate(spec.actions) if a.process_step is not None and not a.interrupts)
    return tuple(i for i, action in unseen if ended_call(action) is None)


def call_endings(spec: ir.Spec, event: Event, role: str | None) -> list[int]:
    """The numbers of the replies, or of the timeouts, that an event can be. Raises SpecError (Q1002)."""
    named = [(i, a) for i, a in enumerate(spec.actions) if a.role == role and is_call_named(a, event.action)]
    kind = "timeout" if event.timed_out else "reply"
    fitting = [(i, a) for i, a in named if a.process_step is not None and a.process_step.kind == kind]
    found = [i for i, action in fitting if not action.interrupts]
    if named and not found:
        hint = "log it as a `crash`" if fitting else "the spec calls it only `without faults`"
        raise event.where.error("Q1002", f"a {role} cannot go on after a {kind} of `{event.action}`", hint)
    return found


def with_picks_of_call(spec: ir.Spec, event: Event, action: ir.ActionDecl) -> Event | None:
    """The event, with the names that a step has for the arguments and the result. Raises SpecError (Q1002).

    The other `args` are parameters of a thread. The result is None if they are those of another process.
    """
    procedure = ended_call(action)
    if procedure is None or not is_call_named(action, event.action):
        if CALL_RESULT in event.args or event.timed_out:
            member = "timed_out" if event.timed_out else "result"
            hint = f"name a called procedure in `action`, or pass `--ignore {member}`"
            raise event.where.error("Q1002", f"only the end of a `call` can have `{member}`", hint)
        return event
    parts = call_parts(spec, procedure)
    if CALL_RESULT in event.args and (RESULT not in parts or event.timed_out):
        subject = "a call that times out" if event.timed_out else f"`{procedure}`"
        raise event.where.error("Q1002", f"{subject} has no result", "remove `result`")
    args = {RESULT if name == CALL_RESULT else name: value for name, value in event.args.items()}
    alike = (a for a in spec.actions if a.role == action.role and is_call_named(a, event.action))
    known = [name for a in alike for name in (*call_parts(spec, str(ended_call(a))), *_thread_names(a))]
    for name in sorted(args.keys() - known):
        names = ", ".join(dict.fromkeys(each for each in known if each != RESULT))
        hint = did_you_mean(name, known) or (f"the parameters are {names}" if names else "remove it")
        raise event.where.error("Q1002", f"`{event.action}` has no parameter `{name}`", hint)
    if not args.keys() <= {*parts, *_thread_names(action)}:
        return None
    renamed = {pick_name(procedure, name) if name in parts else name: value for name, value in args.items()}
    return replace(event, args=renamed)


def _thread_names(action: ir.ActionDecl) -> list[str]:
    return [each.name for each in action.parameters[1:]]
