"""The configuration of an instance for TLC: the values of the constants, and the properties to check."""

from collections.abc import Iterator

from quorate.export.comments import comment_lines
from quorate.export.marks import export_mark
from quorate.export.module import Module
from quorate.interpret.instance import Instance
from quorate.language import ir
from quorate.language.scenarios import written_scenarios


def configuration_text(instance: Instance, module: Module) -> str:
    """The configuration of one of the instances of a module."""
    spec, decl, names = instance.spec, instance.decl, module.names
    checked = [p for p in spec.properties if p.kind in ("invariant", "lemma")]
    unreachable = {e.name for e in decl.expected if isinstance(e, ir.ExpectUnreachable)}
    invariants = ["TypeOK", *(names["property", p.name] for p in checked)]
    invariants += [names["never", p.name] for p in spec.properties if p.kind == "reachable" and p.name in unreachable]
    invariants += ["NoDeadlock"] if checks_deadlock(decl) and module.has_faults else []
    reachable = [names["never", p.name] for p in spec.properties if p.kind == "reachable" and p.name not in unreachable]
    temporal = [names["property", p.name] for p in spec.claims if p.kind in ("step", "liveness")]
    lines = [export_mark(names.module)]
    lines += [] if decl.span == spec.span else comment_lines(decl.span)
    lines += ["SPECIFICATION Spec", "CONSTANTS", *(f"    {line}" for line in _constant_assignments(instance, module))]
    lines += ["INVARIANTS", *(f"    {name}" for name in invariants)]
    lines += ["PROPERTIES", *(f"    {name}" for name in temporal)] if temporal else []
    lines += ["CONSTRAINT Constraint"] if module.constraints else []
    lines += ["ACTION_CONSTRAINT StepConstraint"] if module.step_constraints else []
    lines += ["\\* TLC assumes that the view hides no behaviour.", f"VIEW {module.view_name}"] if module.hidden else []
    lines += ["\\* TLC shows how to reach a situation if you add one of these to the invariants:"] if reachable else []
    lines += [f"\\*  {name}" for name in reachable]
    for scenario in written_scenarios(spec, decl.name):
        lines.append(f"\\* The scenario {scenario.name.text} is left out; `quorate check` runs it.")
    built_in = checks_deadlock(decl) and not module.has_faults
    return "\n".join([*lines, f"CHECK_DEADLOCK {'TRUE' if built_in else 'FALSE'}", ""])


def checks_deadlock(decl: ir.InstanceDecl) -> bool:
    """Whether a deadlock is an error in the instance."""
    return not decl.allow_deadlock and (decl.only is None or "Deadlock" in decl.only)


def _constant_assignments(instance: Instance, module: Module) -> Iterator[str]:
    yield from module.values.assignments(instance)
    for name, most in instance.decl.limits:
        if module.names.given.get(("limit", name)) in module.words:  # a spec can have nothing that the limit counts
            yield f"{module.names['limit', name]} = {most}"
    yield from (f"{name} = {name}" for name in ("None", "Unreached") if name in module.words)
