"""Warnings about valid specs that probably contain a mistake."""

from collections.abc import Iterator
from dataclasses import replace
from math import prod

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.clocks import stopped_clocks
from quorate.language.analyses.expressions import Analysis, has_assertions
from quorate.language.analyses.liveness import liveness_binders, liveness_formulas
from quorate.language.analyses.threads import repeated_late_calls
from quorate.language.analyses.type_sizes import MAX_TYPE_SIZE, size_in_instance
from quorate.language.traverse import binders, expressions, statements, subterms, walk_parts
from quorate.source import Diagnostic, Severity, Span


def lint_warnings(spec: ir.Spec) -> tuple[Diagnostic, ...]:
    """All warnings, in order of position."""
    idle = (
        _warn_of_missing_parts,
        _warn_of_unread_state,
        _warn_of_unused_callables,
        _warn_of_unused_messages,
        _warn_of_limits_without_effect,
        _warn_of_missing_fairness,
    )
    parts = (
        *idle,
        _warn_of_crashes_without_effect,
        _warn_of_many_byzantine_messages,
        _warn_of_endless_late_requests,
    )
    found = [diagnostic for part in parts for diagnostic in part(spec)]
    return tuple(sorted(found, key=lambda diagnostic: diagnostic.order))


def heuristic_warnings(spec: ir.Spec) -> Iterator[Diagnostic]:
    """The warnings that only `quorate lint` gives. They rest on a guess, so they must not fail a build."""
    for span, name in {span: name for name, span in stopped_clocks(spec).items() if span.source is spec.source}.items():
        hint = "count timers down; or delete the guard, use `type Time = 0..`, and write `Time <= 9` in the instance"
        yield _warning("Q0820", f"`{span.text}` stops the clock `{name}`, which hides all later times", span, hint)


def _warning(code: str, message: str, span: Span, hint: str) -> Diagnostic:
    return Diagnostic(code, message, span, hint, severity=Severity.WARNING)


def _warn_of_missing_parts(spec: ir.Spec) -> Iterator[Diagnostic]:
    kinds = {p.kind for p in spec.claims}
    if not spec.actions:
        yield _warning("Q0801", f"`{spec.name}` has no actions", spec.span, "add an `action`")
    if not kinds & {"invariant", "lemma", "step", "liveness"} and not has_assertions(spec):
        yield _warning("Q0802", f"`{spec.name}` has no properties to check", spec.span, "add an `invariant`")
    elif "reachable" not in kinds and not _expects_a_violation(spec):
        hint = "add a `reachable` property: a spec whose actions are never enabled violates no invariant"
        yield _warning("Q0803", f"`{spec.name}` has no `reachable` property", spec.span, hint)
    if not spec.instances:
        yield _warning("Q0804", f"`{spec.name}` has no instance to explore", spec.span, "add an `instance` block")


def _warn_of_many_byzantine_messages(spec: ir.Spec) -> Iterator[Diagnostic]:
    forged = {action.message for action in spec.actions if action.kind == "lie"}
    for decl in (each for each in spec.messages if each.name in forged):
        for instance in spec.instances:
            sizes = {name: size_in_instance(type_, spec, instance) for name, type_ in decl.layout if name != "from"}
            if (count := min(MAX_TYPE_SIZE, prod(sizes.values()))) > _MAX_BYZANTINE_MESSAGES:
                message = (
                    f"a Byzantine node can send at least {count:,} different `{decl.name}` messages in "
                    f"`{instance.name}`, so a search will not get far"
                )
                hint = (
                    f"`{max(sizes, key=sizes.__getitem__)}` has the most values. If it is a certificate, remove it, "
                    "and let the receiver `require` that the signed messages were `sent`; otherwise use a smaller type"
                )
                yield _warning("Q0822", message, decl.span if decl.span.source is spec.source else instance.span, hint)
                break


_MAX_BYZANTINE_MESSAGES = 10_000


def _warn_of_endless_late_requests(spec: ir.Spec) -> Iterator[Diagnostic]:
    if (call := next(repeated_late_calls(spec), None)) is None:
        return
    causes = {"timeouts", *("crashes" for action in spec.actions if action.kind == "crash")}
    for instance in spec.instances:
        limits = dict(instance.limits)
        if "messages" not in limits and not causes <= limits.keys() and not instance.constraints:
            message = (
                f"`{instance.name}` has no limit for late requests, and a thread can repeat the call of `{call.name}`"
            )
            hint = "add `messages <= 1`; otherwise a search may not end"
            yield replace(_warning("Q0823", message, instance.span, hint), notes=(("it is called here", call.span),))


def _expects_a_violation(spec: ir.Spec) -> bool:
    """Whether the spec demonstrates a violation, which then has the role of a `reachable` property."""
    return any(isinstance(e, ir.ExpectViolated) for i in spec.instances for e in i.expected)


def _all_statements(spec: ir.Spec) -> Iterator[ir.Statement]:
    for action in spec.actions:
        yield from statements((*action.body, *action.ghost_updates))
    for procedure in spec.procedures:
        yield from statements(procedure.body)


# --- unused declarations --------------------------------------------------------------------------------


def _warn_of_unread_state(spec: ir.Spec) -> Iterator[Diagnostic]:
    read = _read_variables(spec) | {f.variable for p in spec.processes for f in p.fields if f.kind != "variable"}
    for variable in spec.variables:
        if variable.kind not in ("limit", "queued") and not variable.is_network_state and variable.name not in read:
            yield _warning(
                "Q0805",
                f"`{variable.short_name}` is never read",
                variable.span,
                "remove it, or use it in a property",
            )
    constants = _all_read_names(spec)
    for constant in spec.constants:
        if constant.name not in constants and constant.origin is not ir.Origin.BOUND:
            hint = "remove it: unless an instance sets it, all its values are explored"
            yield _warning("Q0805", f"`{constant.name}` is never read", constant.span, hint)


def _read_variables(spec: ir.Spec) -> set[str]:
    """All variables that are read, except those read only in assignments to themselves."""
    analysis = Analysis(spec)
    found: set[str] = set()
    for statement in _all_statements(spec):
        own = {statement.variable} if isinstance(statement, ir.Assign) else set()
        for expr in expressions(statement):
            found |= analysis.variables_read(expr) - own
    for expr in (*_parameter_domains(spec), *_formulas_outside_steps(spec)):
        found |= analysis.variables_read(expr)
    return found


def _all_read_names(spec: ir.Spec) -> set[str]:
    """The names of all constants and variables that are read, including those in bounds of ranges."""
    found: set[str] = set()
    types = [type_ for record in spec.records for _, type_ in record.fields]
    types += [type_ for message in spec.messages for _, type_ in message.fields]
    types += [*(constant.type for constant in spec.constants), *(variable.type for variable in spec.variables)]
    parameters = [part.parameters for part in spec.actions] + [part.parameters for part in spec.procedures]
    parameters += [part.parameters for part in spec.definitions]
    types += [binder.type for group in (*parameters, liveness_binders(spec)) for binder in group]
    todo = [*_all_expressions(spec)]
    while todo:
        for part in subterms(todo.pop()):
            types += (b.type for b in binders(part))
            if isinstance(part, ir.Read):
                found.add(part.name)
        while types:
            todo += _range_ends(types.pop())
    return found


def _range_ends(type_: t.Type) -> tuple[ir.Expr, ...]:
    return tuple(end for part in t.types_in(type_) if isinstance(part, t.Range) for end in (part.low, part.high))


def _warn_of_unused_callables(spec: ir.Spec) -> Iterator[Diagnostic]:
    used = {part.name for expr in _all_expressions(spec) for part in subterms(expr) if isinstance(part, ir.Call)}
    ranges = (part for part in walk_parts(spec) if isinstance(part, t.Range))  # they have the body, under its name
    used |= {part.span.text for each in ranges for end in _range_ends(each) for part in subterms(end)}
    invoked = {s.procedure for s in _all_statements(spec) if isinstance(s, ir.Invoke)}
    places = {definition.span for definition in spec.definitions if definition.name in used}  # `synced` uses copies
    for definition in spec.definitions:
        if definition.span not in places:
            name = definition.name.split(".")[-1]
            hint = "remove it, or use it; `quorate infer` can also build lemmas from it"
            yield _warning("Q0806", f"the definition `{name}` is not used", definition.span, hint)
    lines = {s.span for action in spec.actions if action.process_step for s in statements(action.body)}
    for procedure in spec.procedures:  # a step of a thread can have a copy of its lines
        if procedure.name not in invoked and lines.isdisjoint(s.span for s in procedure.body):
            name = procedure.name.split(".")[-1]
            yield _warning("Q0806", f"the procedure `{name}` is not used", procedure.span, "remove it, or call it")


# --- declarations without effect -------------------------------------------------------------------------------


def _warn_of_unused_messages(spec: ir.Spec) -> Iterator[Diagnostic]:
    parts = (part for expr in _all_expressions(spec) for part in subterms(expr))
    sent = {part.type for part in parts if isinstance(part, ir.Construct)}
    read = _read_variables(spec)
    queried = {variable.message for variable in spec.variables if variable.kind == "sent" and variable.name in read}
    handled = {action.message for action in spec.actions if action.kind == "on"}
    late = {kind for procedure in spec.called_procedures for kind in procedure.messages}
    for message in (each for each in spec.messages if each.name not in late):
        if message.name not in handled and message.name not in queried:
            hint = f"handle it with `on {message.name}(m)`, use `sent {message.name}(…)` in a property, or remove it"
            yield _warning("Q0809", f"`{message.name}` is never received or read", message.span, hint)
        elif t.Message(message.name) not in sent:
            yield _warning("Q0808", f"`{message.name}` is never sent", message.span, "send it, or remove it")


def _warn_of_crashes_without_effect(spec: ir.Spec) -> Iterator[Diagnostic]:
    """Only in rounds does a node that is down differ from a slow one. Elsewhere such a crash is there for tests."""
    if not any(network.synchronous for network in spec.networks):
        return
    crashes = [action for action in spec.actions if action.kind == "crash"]
    affected = {
        crash.role
        for crash in crashes
        if crash.interrupts or crash.ghost_updates or not all(isinstance(part, ir.Require) for part in crash.body)
    }
    for crash in (crash for crash in crashes if crash.role not in affected):
        fields = (field.span for field in spec.variables if field.role == crash.role and field.kind == "durable")
        span = next((span for span in (crash.span, *fields) if span.source is spec.source), crash.span)
        message = f"a crash of `{crash.role}` loses nothing and misses no round, because it restarts at once"
        hint = "if it stays down, write `fault stop`; otherwise declare `volatile` fields, or delete `fault crash`"
        yield _warning("Q0819", message, span, hint)


def _warn_of_limits_without_effect(spec: ir.Spec) -> Iterator[Diagnostic]:
    kinds = {kind for action in spec.actions for kind in (action.kind, action.interrupts)}
    lacking = {
        "crashes": (
            not kinds & {"crash", "stop"},
            "only roles with `volatile` fields, `fault crash` or `fault stop` crash",
        ),
        "timeouts": ("timeout" not in kinds, "declare the actions to limit with `timeout`"),
        "partitions": ("partition" not in kinds, "a role whose nodes may be cut off has a line `fault partition`"),
        "messages": (not spec.messages, "there are no messages"),
    }
    for instance in spec.instances:
        for name, _ in instance.limits:
            idle, hint = lacking[name]
            if idle:
                message = f"there are no {name} to limit in `{instance.name}`"
                yield _warning("Q0807", message, instance.span, hint)


def _warn_of_missing_fairness(spec: ir.Spec) -> Iterator[Diagnostic]:
    property_ = next((each for each in spec.liveness if not each.recurring), None)
    if property_ and spec.actions and not any(action.fairness for action in spec.actions):
        own = (action for action in spec.actions if action.kind in ("action", "timeout", "on") and not action.is_fault)
        steps = [*dict.fromkeys(action.family_name for action in own)]
        examples = " or ".join(f"`fair {name}`" for name in steps[:_MAX_EXAMPLES])
        hint = f"for each step that must be taken if it stays enabled, add a line such as {examples}"
        message = f"no step is fair, so every step may fail to happen, and `{property_.name}` is probably violated"
        yield _warning("Q0810", message, property_.span, hint)


_MAX_EXAMPLES = 3


# --- walking ----------------------------------------------------------------------------------------


def _parameter_domains(spec: ir.Spec) -> Iterator[ir.Expr]:
    """The domains of the parameters of actions, except those of handlers, which are generated."""
    for action in spec.actions:
        if not action.takes_message:
            yield from (b.domain for b in action.parameters if b.domain is not None)


def _formulas_outside_steps(spec: ir.Spec) -> Iterator[ir.Expr]:
    for property_ in spec.properties:
        yield from property_.clauses
    yield from liveness_formulas(spec)
    yield from spec.initially
    yield from (formula for instance in spec.instances for formula in instance.formulas)


def _all_expressions(spec: ir.Spec) -> Iterator[ir.Expr]:
    for statement in _all_statements(spec):
        yield from expressions(statement)
    yield from _parameter_domains(spec)
    yield from _formulas_outside_steps(spec)
    hints = tuple(proof.hints.clauses for proof in (*spec.proofs, *spec.step_proofs))
    instances = (part for part in walk_parts(hints) if isinstance(part, ir.Instantiation))
    yield from (argument for each in instances for argument in each.arguments if argument is not None)
    yield from (definition.body for definition in spec.definitions)
    yield from (variable.initial for variable in spec.variables if variable.initial is not None)
