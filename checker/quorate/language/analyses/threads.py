"""What a verdict assumes about threads, and the calls that can leave ever more late requests."""

from collections.abc import Iterator

from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.traverse import assigned_variables, statements_with_callees


def thread_notes(spec: ir.Spec) -> Iterator[str]:
    """A note for each process with pauses. Two of its runs that overlap in the real system could have a race."""
    for process in (each for each in spec.processes if len(each.positions) > 1):
        node = f"`{process.role}`" if process.role in spec.fixed_sizes else f"each `{process.role}`"
        names = " and ".join(f"`{binder.name}`" for binder in process.parameters[1:])
        yield f"{node} runs one `{process.name}` at a time" + f" for each {names}" * bool(names)


def repeated_late_calls(spec: ir.Spec) -> Iterator[ir.Position]:
    """The calls that can be late, and that a thread can reach again and again, whatever its conditions are.

    A thread is taken to start only once if its first step changes a lasting variable that its guards read.
    """
    can_be_late = {each.name for each in spec.called_procedures if each.messages}
    for process in spec.processes:
        actions = [a for a in spec.actions if a.process_step and a.process_step.process == process.qualified]
        steps = [a.process_step for a in actions if a.process_step]
        starts_once = all(
            _disables_itself(spec, a) for a in actions if a.process_step and a.process_step.kind == "start"
        )
        for step in (step for step in steps if step.kind == "timeout" and step.procedure in can_be_late):
            if process.positions[step.position].kind == "call" and (not starts_once or _is_in_loop(step, steps)):
                yield process.positions[step.position]


def _disables_itself(spec: ir.Spec, start: ir.ActionDecl) -> bool:
    analysis, lasting = Analysis(spec), {v.name for v in spec.variables if v.kind != "volatile"}
    guards = (line.condition for line in statements_with_callees(spec, start.body) if isinstance(line, ir.Require))
    return any(analysis.variables_read(guard) & lasting & assigned_variables(spec, start) for guard in guards)


def _is_in_loop(first: ir.ProcessStep, steps: list[ir.ProcessStep]) -> bool:
    """Whether a thread can come back to the position of a step without ending."""
    reached = [*first.targets]
    for position in reached:  # the list grows
        own = (step for step in steps if step.position == position != ir.IDLE)
        reached += {target for step in own for target in step.targets}.difference(reached)
    return first.position in reached
