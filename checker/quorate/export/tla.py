"""Export of a spec to TLA+: modules, and a configuration of TLC for each instance."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from quorate.bounds import Constraint
from quorate.export.configuration import checks_deadlock, configuration_text
from quorate.export.constants import check_integers
from quorate.export.module import Module
from quorate.export.names import assign_names, identifier, module_name
from quorate.export.unsupported import export_error
from quorate.interpret.instance import Instance, instantiate
from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.order_bounds import OrderBounds
from quorate.language.analyses.unbounded_orders import unbounded_orders
from quorate.language.passes import slow_steps
from quorate.language.passes.constraints import state_constraints, step_constraints
from quorate.language.passes.fair_loss import fair_runs_have_extra_steps, needs_losses
from quorate.language.passes.lies import new_lie_guard
from quorate.language.passes.limits import with_limits
from quorate.language.passes.pipelines import prepare_for_fair_runs, prepare_for_instance, prepare_for_safety
from quorate.language.passes.slow_turns import with_fair_slow_steps
from quorate.language.passes.unbounded import actions_cut_by_ghost_updates
from quorate.source import Diagnostic, Severity, SpecError
from quorate.support.checksums import with_checksum
from quorate.support.frozen import frozen


@frozen
class ExportedModule:
    """The module `name` with the configurations of its instances, as texts by file name."""

    name: str
    text: str
    configurations: dict[str, str]
    warnings: tuple[Diagnostic, ...] = ()

    @property
    def files(self) -> dict[str, str]:
        texts = {f"{self.name}.tla": self.text, **self.configurations}
        return {name: with_checksum(text) for name, text in texts.items()}


def export(spec: ir.Spec, decls: Iterable[ir.InstanceDecl]) -> tuple[ExportedModule, ...]:
    """The modules for these instances. Most specs need only one.

    Instances that check different properties can have different ghost state, and so different modules. Raises
    SpecError with all errors, among them a construct that has no translation (Q0751).
    """
    groups: dict[object, list[Instance]] = {}
    errors: list[Diagnostic] = []
    for decl in decls:
        try:
            for instance in tlc_instances(spec, decl):
                groups.setdefault(_module_key(instance), []).append(instance)
        except SpecError as error:
            errors += error.diagnostics
    found = []
    for i, group in enumerate(groups.values()):
        try:
            found.append(_export_group(spec, group, "" if i == 0 else f"_{group[0].decl.name}"))
        except SpecError as error:
            errors += error.diagnostics
    if errors:
        raise SpecError(dict.fromkeys(errors))
    return tuple(found)


def tlc_instances(spec: ir.Spec, decl: ir.InstanceDecl) -> tuple[Instance, ...]:
    """What TLC explores for an instance. Liveness is explored apart if its fair runs have more steps, or if there
    is a view, since a cycle of views need not be a run."""
    for name, value in decl.constants:
        if isinstance(value, ir.OfSize):
            raise export_error(f"`{name}`, which takes each set of a size in turn,", value.size.span)
    small = prepare_for_instance(spec, decl)
    if small.liveness and (cut := actions_cut_by_ghost_updates(small)):  # TLC would not see the loops of these actions
        raise export_error("liveness with an `after` block that can exceed a bound", cut[0].ghost_updates[0].span)
    for network in small.networks if small.liveness else ():
        if network.by_kind and network.kind == "set":  # on other networks, it adds nothing in an instance
            raise export_error("liveness on `fair lossy by kind` links with `duplicating`", network.span or spec.span)
    if slow := [each for each in small.liveness if each.slow]:
        rest = replace(spec, liveness=tuple(each for each in spec.liveness if not each.slow))
        return *tlc_instances(rest, decl), *(_with_slow_steps(replace(spec, liveness=(each,)), decl) for each in slow)
    if not fair_runs_have_extra_steps(small) and not (small.liveness and decl.view):
        return (instantiate(small, decl),)
    if fair_runs_have_extra_steps(small) and (
        constraints := step_constraints(decl.constraints)
    ):  # TLC would also cut the added steps
        raise export_error("liveness with `fair lossy` or rounds under a constraint on steps", constraints[0].span)
    live = tuple(p.name for p in small.liveness)
    fair = _liveness_decl(decl, decl.name, live)
    losing = (
        with_limits(prepare_for_fair_runs(spec, decl), decl)
        if fair_runs_have_extra_steps(small)
        else prepare_for_instance(spec, fair)
    )
    return instantiate(prepare_for_safety(spec, decl), decl), instantiate(losing, fair)


def _liveness_decl(decl: ir.InstanceDecl, name: str, only: tuple[str, ...]) -> ir.InstanceDecl:
    return replace(decl, name=f"{name}_fair_runs", only=only, expected=(), allow_deadlock=True, view=None)


def _with_slow_steps(spec: ir.Spec, decl: ir.InstanceDecl) -> Instance:
    """The instance for the only liveness property of a spec, whose `assuming slow` changes the steps."""
    runs = prepare_for_fair_runs(spec, decl)
    (property_,) = runs.liveness
    if constraints := step_constraints(decl.constraints):  # TLC would also cut the added step
        raise export_error("`assuming slow` under a constraint on steps", constraints[0].span)
    if needs_losses(runs):
        raise export_error("`assuming slow` on `fair lossy` links with `duplicating`", property_.slow[0].span)
    if reason := slow_steps.slow_steps_obstacle(runs):
        raise export_error("`assuming slow`", property_.slow[0].span, reason)
    fair = _liveness_decl(decl, f"{decl.name}_{property_.name}", (property_.name,))
    return instantiate(with_limits(with_fair_slow_steps(runs, property_), decl), fair)


def _module_key(instance: Instance) -> object:
    """The properties that instances must have in common to share a module."""
    limits = frozenset(name for name, _ in instance.decl.limits)
    return (
        frozenset(v.name for v in instance.spec.variables),
        limits,
        tuple(action.span for action in instance.spec.actions if action.origin is ir.Origin.SLOWING),
        tuple(type(new_lie_guard(action)) for action in instance.spec.actions),
        instance.open,
        instance.decl.constraints,
        instance.decl.view,
    )


def _export_group(spec: ir.Spec, group: Sequence[Instance], suffix: str) -> ExportedModule:
    common = _with_open_constants(_merge_specs(spec, [instance.spec for instance in group]), group[0].open)
    if not common.variables or not common.actions:
        raise export_error(f"`{spec.name}`, which has no state or no actions,", spec.span)
    for instance in group:
        check_integers(instance)
    names = assign_names(common, module_name(spec.name + suffix))
    deadlock = any(checks_deadlock(instance.decl) for instance in group)
    module = Module(_without_constraints(common, group[0].decl), names, group, deadlock)
    configurations = {
        f"{identifier(spec.name)}_{instance.decl.name}.cfg": configuration_text(instance, module) for instance in group
    }
    return ExportedModule(names.module, module.text(), configurations, tuple(_bounded_liveness_warnings(module)))


def _bounded_liveness_warnings(module: Module) -> Iterator[Diagnostic]:
    """A warning if TLC does not see all runs that can violate a liveness property."""
    live = [each for each in module.spec.liveness if any(clause.form != "always" for clause in each.clauses)]
    if live and (module.bounded or module.constraints or module.step_constraints or unbounded_orders(module.spec)):
        message = (
            f"TLC checks {', '.join(f'`{each.name}`' for each in live)} only on the runs that stay within the bounds "
            "of the instance, so it can miss a livelock"
        )
        hint = "`quorate check` also searches for runs beyond the bounds"
        yield Diagnostic("Q0752", message, live[0].span, hint, severity=Severity.WARNING)


def _without_constraints(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.Spec:
    """The spec with the steps and initial states that the constraints cut off. TLC applies these itself.

    A constraint that passes the end of an order disables the step. So a step still evaluates it, without testing it.
    """
    if not decl.constraints:
        return spec
    bounds = OrderBounds(Analysis(spec), export_error)

    def without(statement: ir.Statement) -> Iterator[ir.Statement]:
        match statement:
            case ir.Within(condition, Constraint(), span):
                if bounds.may_fail(condition):
                    yield ir.Let(ir.Binder("within", condition.type, None, span), condition, span)
            case _:
                yield statement

    actions = tuple(replace(a, body=tuple(new for old in a.body for new in without(old))) for a in spec.actions)
    return replace(
        spec,
        actions=actions,
        initially=spec.initially[: len(spec.initially) - len(state_constraints(decl.constraints))],
    )


def _merge_specs(spec: ir.Spec, specialised: Sequence[ir.Spec]) -> ir.Spec:
    """One spec with the properties of all instances."""
    fair = next((s for s in specialised if s.liveness), specialised[0])
    checked = {p.name for s in specialised for p in s.claims}
    properties = tuple(p for p in spec.properties if p.name in checked)
    rewritten = {p.name: p for p in fair.liveness}  # in place of `assuming slow`, it excludes added steps
    liveness = tuple(rewritten[p.name] if p.slow else p for p in spec.liveness if p.name in checked)
    return replace(fair, properties=properties, liveness=liveness)


def _with_open_constants(spec: ir.Spec, names: frozenset[str]) -> ir.Spec:
    """The spec with constants that have no value as variables that no step changes."""
    variables = [ir.VariableDecl(c.name, c.span, c.type, None, "state") for c in spec.constants if c.name in names]
    constants = tuple(c for c in spec.constants if c.name not in names)
    return replace(spec, constants=constants, variables=(*variables, *spec.variables))
