"""Explanations of why a clause is true or false: the values of its quantified names, and the facts that decide it."""

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import PurePath
from typing import Any, NamedTuple

from quorate.interpret.abstract_steps import AbstractAttempt, closest_attempts, effect_value
from quorate.interpret.closures import Env
from quorate.interpret.display import to_value
from quorate.interpret.evaluate import OLD
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import FailedStep, Interpreter, State
from quorate.interpret.process_events import written_name
from quorate.interpret.reads import bindings as bindings
from quorate.interpret.reads import deciding_parts
from quorate.interpret.spans import span_place, span_text
from quorate.language import ir, types
from quorate.language.ir import build
from quorate.language.traverse import free_uids, subterms
from quorate.support.frozen import frozen
from quorate.verdict import Clause, MapValue, ShownValue, show

_MAX_VALUE_LENGTH = 40  # the most characters of a value that replaces a name in the text

_OPPOSITE = {"==": "!=", "!=": "==", "<": ">=", ">=": "<", ">": "<=", "<=": ">", "in": "not in", "subset": "not subset"}


def explain_false(
    interpreter: Interpreter, clauses: Sequence[ir.Expr], state: State, old: State | None = None
) -> tuple[Clause, ...]:
    """The first clause that is false in the state, or for the step from `old`, with an explanation."""
    for clause in clauses:
        if not interpreter.holds([clause], state, old):
            if old is not None and (refinement := _refinement_of_clause(clause, interpreter.spec)) is not None:
                with suppress(EvaluationError):  # an image that does not decide the clause may be undefined
                    return _explain_refinement(_Explainer(interpreter, state, old, flags=True), refinement)
            return (_explain_with_reads(interpreter, clause, state, old, False),)
    return ()


def _refinement_of_clause(clause: ir.Expr, spec: ir.Spec) -> ir.Refinement | None:
    """The refinement of which this is the clause about steps."""
    first = {p.name: p.clauses[:1] for p in spec.properties}
    return next((r for r in spec.refinements if first.get(r.name) == (clause,)), None)


def _explain_refinement(reasons: _Explainer, refinement: ir.Refinement) -> tuple[Clause, ...]:
    """The image of the step, followed by what goes wrong in the abstract steps that come closest."""
    assert reasons.old is not None
    changes: list[Clause] = []
    for name, image in refinement.images:
        before, after = reasons.shown_value(build.old(image), {}), reasons.shown_value(image, {})
        changes += _changes(name, before, after)
    headline = f"no step of `{PurePath(refinement.abstract.name).stem}` changes the image like this"
    attempts = closest_attempts(reasons.interpreter, refinement, reasons.old, reasons.state)
    return Clause(headline, (), span_place(refinement.span), tuple(changes)), *(
        _explain_attempt(reasons, refinement, attempt) for attempt in attempts
    )


def _changes(name: str, before: ShownValue, after: ShownValue) -> Iterator[Clause]:
    """The change of a variable, or of each entry of a map."""
    if isinstance(before, MapValue) and isinstance(after, MapValue) and not before.sparse:
        for (key, old), (_, new) in zip(before.entries, after.entries, strict=True):
            yield from _changes(f"{name}[{show(key)}]", old, new)
    elif before != after:
        yield Clause(name, (("before", before), ("after", after)))


def _explain_attempt(reasons: _Explainer, refinement: ir.Refinement, attempt: AbstractAttempt) -> Clause:
    """The first guard of an abstract step that is false, or else a variable that gets another value."""
    step, names = attempt.step, attempt.names
    binders = (line.binder for line in step.body if not isinstance(line, ir.Require))
    chosen = tuple((b.name, reasons.shown_value(build.use(b), names)) for b in binders)
    found = _Explanation()
    if attempt.blocked:
        guard = attempt.blocked[0]
        with suppress(EvaluationError):
            reasons.explain(guard, dict(names), False, found)
        witnesses = (*chosen, *found.witnesses.items())
        what = f"{span_text(guard.span)} to be within its range" if guard in step.ranges else span_text(guard.span)
        return Clause(f"`{step.name}` requires {what}", witnesses, span_place(guard.span), found.because)
    effect = attempt.missed[0]
    variable, image = refinement.images[step.effects.index(effect)]
    if effect_value(effect) == build.old(image):
        return Clause(f"`{step.name}` does not change {variable}", chosen, span_place(step.span))
    given = (f"{variable} afterwards", reasons.shown_value(effect_value(effect), names))
    return Clause(f"`{step.name}` gives {variable} another value", (*chosen, given), span_place(effect.span))


def explain_blocked(interpreter: Interpreter, condition: ir.Expr, state: State, names: Env) -> Clause:
    """A condition that is false in the state for these bound names, with an explanation."""
    is_flag = isinstance(condition.operand if isinstance(condition, ir.Not) else condition, _FLAGS)
    clause = _explain_clause(interpreter, condition, state, None, False, names, flags=not is_flag)
    domains = interpreter.domains(state)
    outer = free_uids(condition)  # `names` also has the last values of names that the condition itself binds
    bound = {
        part.name: to_value(domains, part.type, names[part.uid])
        for part in subterms(condition)
        if isinstance(part, ir.Local) and part.uid in outer and part.name != "self"
    }
    return replace(clause, witnesses=(*bound.items(), *clause.witnesses))


class Evaluation(NamedTuple):
    """An expression of a step, with the state and the bound names at its place in the body."""

    expr: ir.Expr
    state: State
    names: Env


def explain_condition(interpreter: Interpreter, condition: Evaluation, named: Mapping[int, Evaluation]) -> Clause:
    """Return a condition of a step, or its negation if it is false, with an explanation. Raises EvaluationError.

    The explanation follows each Boolean name that decides the condition to its expression in `named`, by uid.
    """
    expr, state, names = condition
    reasons, found = _Explainer(interpreter, state, names.get(OLD), True, named), _Explanation()
    verdict = reasons.holds(expr, names)
    with suppress(EvaluationError):
        reasons.explain(expr, names, verdict, found)
    if isinstance(expr, ir.Not):
        expr, verdict = expr.operand, not verdict
    text = span_text(expr.span)
    if not verdict:
        text = f"not {text}" if isinstance(expr, (ir.Local, ir.Call, *_FLAGS)) else f"not ({text})"
    witnesses, because = tuple(found.witnesses.items()), found.because
    if len(because) == 1 and because[0].text == text:
        witnesses, because = (*witnesses, *because[0].witnesses), because[0].because
    return Clause(text, witnesses, span_place(expr.span), because)


def explain_true(interpreter: Interpreter, clauses: Sequence[ir.Expr], state: State) -> tuple[Clause, ...]:
    """The clauses, all of which are true in the state, each with an explanation."""
    return tuple(_explain_with_reads(interpreter, clause, state, None, True) for clause in clauses)


def deadlock_note(interpreter: Interpreter, state: State) -> str:
    """The faults that are possible in a deadlock, as a note. Empty if there are none."""
    actions = interpreter.spec.actions
    faults = dict.fromkeys(f"`{actions[number].family_name}`" for number, _ in interpreter.expand(state).steps)
    return f"a fault may never happen, so {' or '.join(faults)} is no way out" if faults else ""


def error_in_step(interpreter: Interpreter, state: State) -> EvaluationError | None:
    """The undefined operation in a step from the state, also in one that a constraint cuts."""
    steps = (*interpreter.steps(state), *interpreter.constraint_cut_steps(state))
    return next((_error_with_step(interpreter, state, step) for step in steps if isinstance(step, FailedStep)), None)


def _error_with_step(interpreter: Interpreter, state: State, failed: FailedStep) -> EvaluationError:
    """The error, with the step that raised it in its message."""
    domains, error = interpreter.domains(state), failed.error
    chosen = ", ".join(f"{b.name} = {show(to_value(domains, b.type, value))}" for b, value in failed.choices)
    where = f"`{written_name(interpreter.spec.actions[failed.action])}`" + (f" with {chosen}" if chosen else "")
    return EvaluationError(error.code, f"{error.message} (in {where})", error.span, error.kind)


def _explain_with_reads(
    interpreter: Interpreter, clause: ir.Expr, state: State, old: State | None, verdict: bool
) -> Clause:
    reads = deciding_parts(interpreter, clause, state, {}, old)
    return replace(_explain_clause(interpreter, clause, state, old, verdict), reads=reads)


def _explain_clause(
    interpreter: Interpreter,
    clause: ir.Expr,
    state: State,
    old: State | None,
    verdict: bool,
    names: Env | None = None,
    flags: bool = False,
) -> Clause:
    found = _Explanation()
    with suppress(EvaluationError):  # parts that do not decide the clause may be undefined; they are left out
        _Explainer(interpreter, state, old, flags).explain(clause, names or {}, verdict, found)
    return Clause(span_text(clause.span), tuple(found.witnesses.items()), span_place(clause.span), found.because)


@dataclass
class _Explanation:
    """The explanation of one clause as it is built: names with their values, definitions, and facts."""

    witnesses: dict[str, ShownValue] = field(default_factory=dict)
    definitions: list[Clause] = field(default_factory=list)
    facts: list[Clause] = field(default_factory=list)

    @property
    def because(self) -> tuple[Clause, ...]:
        """The definitions, then the facts, without duplicates."""
        return tuple(dict.fromkeys((*self.definitions, *self.facts)))

    def absorb(self, other: _Explanation) -> None:
        self.definitions += other.definitions
        self.facts += other.facts


_FLAGS = (ir.Read, ir.At, ir.FieldOf)
"""The expressions that read a value of type Bool from the state."""


@frozen
class _Explainer:
    """Explains formulas in a state, or for the step from `old`. `flags`: also mention conditions that are variables.

    `named` is as in `explain_condition`. With it, a message keeps its name, and a fact has the values of its fields.
    """

    interpreter: Interpreter
    state: State
    old: State | None
    flags: bool
    named: Mapping[int, Evaluation] | None = None

    def explain(self, expr: ir.Expr, env: Env, verdict: bool, found: _Explanation) -> None:
        """Add to `found` why the formula is true or false. `verdict` must be its truth value."""
        match expr:
            case ir.Or(origin=ir.Origin.TAKEN):  # its parts are not in the source
                found.facts.append(Clause(self.text(expr, env, verdict), (), span_place(expr.span)))
            case ir.And(items=items) | ir.Or(items=items) if isinstance(expr, ir.And) == verdict:
                for item in items:
                    self.explain(item, env, verdict, found)
            case ir.And(items=items) | ir.Or(items=items):
                self.explain(next(i for i in items if self.holds(i, env) is verdict), env, verdict, found)
            case ir.Not(operand=operand):
                self.explain(operand, env, not verdict, found)
            case ir.Binary(operator="=>", left=left, right=right) if not verdict:
                self.explain(left, env, True, found)
                self.explain(right, env, False, found)
            case ir.Binary(operator="=>", left=left, right=right):
                holds = self.holds(left, env)
                self.explain(right if holds else left, env, holds, found)
            case ir.If(condition=condition, then=then, otherwise=otherwise):
                holds = self.holds(condition, env)
                self.explain(condition, env, holds, found)
                self.explain(then if holds else otherwise, env, verdict, found)
            case ir.Quantified("exists", body=ir.Binary("==", ir.At(items), item) as same) if same.span == expr.span:
                membership = replace(same, operator="in", left=item, right=items)  # in a sequence
                self._add_fact(membership, env, verdict, found)
            case ir.Quantified(kind=kind) if verdict is (kind == "exists"):
                self._add_choice(expr, env, verdict, found)
            case ir.Call():
                self._add_definition(expr, env, verdict, found)
            case ir.Local(name=name, uid=uid) if self.named and uid in self.named:
                (value, state, names), own = self.named[uid], _Explanation()
                replace(self, state=state).explain(value, names, verdict, own)
                text, witnesses = name if verdict else f"not {name}", tuple(own.witnesses.items())
                found.definitions.append(Clause(text, witnesses, span_place(value.span), own.because))
            case _:
                self._add_fact(expr, env, verdict, found)

    def holds(self, expr: ir.Expr, env: Env) -> bool:
        return bool(self.value(expr, env))

    def value(self, expr: ir.Expr, env: Env) -> Any:
        return self.interpreter.evaluate(expr, self.state, env, self.old)

    def shown_value(self, expr: ir.Expr, env: Env) -> ShownValue:
        return to_value(self.interpreter.domains(self.state), expr.type, self.value(expr, env))

    # --- quantifiers --------------------------------------------------------------------------------

    def _add_choice(self, expr: ir.Quantified, env: Env, verdict: bool, found: _Explanation) -> None:
        """Explain a quantifier by the first choice that makes an `exists` true or a `forall` false."""
        for chosen in bindings(self.interpreter, expr.binders, self.state, env, self.old):
            if (expr.where is None or self.holds(expr.where, chosen)) and self.holds(expr.body, chosen) is verdict:
                domains = self.interpreter.domains(self.state)
                for binder in expr.binders:
                    found.witnesses[binder.name] = to_value(domains, binder.type, chosen[binder.uid])
                if expr.where is not None:
                    self.explain(expr.where, chosen, True, found)
                self.explain(expr.body, chosen, verdict, found)
                return

    # --- definitions and facts ----------------------------------------------------------------------

    def _add_definition(self, expr: ir.Call, env: Env, verdict: bool, found: _Explanation) -> None:
        """Explain a call of a definition, such as `chosen(v0)`, by the names and facts from its body."""
        definition = next(d for d in self.interpreter.spec.definitions if d.name == expr.name)
        values = [self.value(argument, env) for argument in expr.arguments]
        inner = {p.uid: value for p, value in zip(definition.parameters, values, strict=True)}
        own = _Explanation()
        self.explain(definition.body, {**env, **inner}, verdict, own)
        is_of_node = any(p.name == "self" for p in definition.parameters)  # its body does not name the node
        if not own.witnesses and len(own.because) == 1 and not is_of_node:
            found.absorb(own)  # the definition adds nothing to its single reason
            return
        given = {self.text(a, env): self.shown_value(a, env) for a in expr.arguments if _depends_on_state(a)}
        witnesses, because = {**given, **own.witnesses}, own.because
        if len(because) == 1 and own.definitions and not witnesses.keys() & dict(because[0].witnesses).keys():
            # Merge a nested definition: `chosen(v0)` with b, explained by one with q, becomes `chosen(v0)` with b, q.
            witnesses, because = {**witnesses, **dict(because[0].witnesses)}, because[0].because
        if witnesses or because or not verdict:
            found.definitions.append(
                Clause(self.text(expr, env, verdict), tuple(witnesses.items()), span_place(expr.span), because)
            )

    def _is_link_variable(self, variable: str) -> bool:
        return any(v.kind == "cut" for v in self.interpreter.spec.variables if v.name == variable)

    def _add_fact(self, expr: ir.Expr, env: Env, verdict: bool, found: _Explanation) -> None:
        """Add an atomic formula, unless the values of the names already show it."""
        match expr:
            case ir.Binary(operator="in", right=ir.At(operand=ir.Read(name=name))) if self._is_link_variable(name):
                # The source text is `n.reaches(m)`, which is the negation.
                found.facts.append(Clause(self.text(expr, env, not verdict), (), span_place(expr.span)))
            case ir.Binary("==", ir.FieldOf(value, types.CASE), name) if _depends_on_state(value):
                subject = self.text(value, env)
                claim = f"{subject} {'is' if verdict else 'is not'} {self.text(name, env)}"
                found.facts.append(_fact_clause(claim, [(subject, self.shown_value(value, env))], expr))
            case ir.Binary(operator=sign, left=left, right=right) if sign in _OPPOSITE and _are_both_in_source(
                left, right
            ):
                varying = [
                    side
                    for side in (left, right)
                    if _depends_on_state(side) or any(map(self._keeps_name, subterms(side)))
                ]
                if not varying or (len(varying) == 1 and verdict and sign == "=="):
                    return
                sides = (
                    self._operand_text(left, env),
                    sign if verdict else _OPPOSITE[sign],
                    self._operand_text(right, env),
                )
                values = tuple((self._operand_text(side, env), self.shown_value(side, env)) for side in varying)
                found.facts.append(_fact_clause(" ".join(sides), values, expr))
            case ir.SentMatch(fields=fields) if verdict and None in fields:
                found.facts.append(
                    Clause(self.text(expr, env), self._matching_message(expr, env), span_place(expr.span))
                )
            case ir.SentMatch() if not verdict:
                found.facts.append(Clause(self.text(expr, env, verdict), (), span_place(expr.span)))
            case ir.Ahead():
                found.facts.append(Clause(self.text(expr, env, verdict), (), span_place(expr.span)))
            case ir.Read() | ir.At() | ir.FieldOf() if self.flags:
                found.facts.append(Clause(self.text(expr, env, verdict), (), span_place(expr.span)))
            case _:
                pass

    def _keeps_name(self, expr: ir.Expr) -> bool:
        return self.named is not None and isinstance(expr, ir.Local) and isinstance(expr.type, types.Message)

    def _operand_text(self, expr: ir.Expr, env: Env) -> str:
        """In parentheses if it begins with a keyword whose last part would take in what follows."""
        shown = self.text(expr, env)
        return f"({shown})" if re.match(r"(if|let|fold|sum|max|min|choose|forall|exists|not) ", shown) else shown

    def _matching_message(self, expr: ir.SentMatch, env: Env) -> tuple[tuple[str, ShownValue], ...]:
        """The first message that matches, for a pattern with `_`."""
        messages = self.shown_value(expr.messages, env)
        fields = [None if f is None else self.shown_value(f, env) for f in expr.fields]
        for message in getattr(messages, "items", ()):
            values = [value for _, value in message.fields]
            if all(e is None or f == v for e, f, v in zip(expr.fields, fields, values, strict=True)):
                return (("message", message),)
        return ()

    # --- text ---------------------------------------------------------------------------------------

    def text(self, expr: ir.Expr, env: Env, verdict: bool = True) -> str:
        """The source text with values in place of bound names, and with `not` before it if `verdict` is false."""
        domains = self.interpreter.domains(self.state)
        if (read := _compared_field(domains.spec, expr)) is not None:
            return f"{self._operand_text(read.operand, env)}.{read.field}"
        names: dict[str, str] = {}
        outer = free_uids(expr) & env.keys()  # `env` also has the last values of names that the expression itself binds
        for part in subterms(expr):
            if isinstance(part, ir.Local) and part.uid in outer and not self._keeps_name(part):
                names[part.name] = show(to_value(domains, part.type, env[part.uid]))
        short = {name: value for name, value in names.items() if len(value) <= _MAX_VALUE_LENGTH}
        shown = "none" if isinstance(expr, ir.NoneValue) else _substitute_names(span_text(expr.span), short)
        return shown if verdict else f"not {shown}"


def _fact_clause(claim: str, values: Sequence[tuple[str, ShownValue]], expr: ir.Expr) -> Clause:
    """A fact with the values of its terms, except those that it states itself, as `x == 1` does."""

    def is_stated(term: str, value: str) -> bool:
        return claim in (f"{term} == {value}", f"{value} == {term}", f"{term} is {value}")

    return Clause(claim, tuple((term, v) for term, v in values if not is_stated(term, show(v))), span_place(expr.span))


def _substitute_names(text: str, names: Mapping[str, str]) -> str:
    """The text with names replaced by values, except for fields (`x.name`)."""
    return re.sub(r"(?<![\w.])[A-Za-z_]\w*", lambda word: names.get(word[0], word[0]), text)


def _are_both_in_source(left: ir.Expr, right: ir.Expr) -> bool:
    """Whether each side of a comparison is in the source. A generated side has the span of the whole construct."""
    first, second = sorted((left.span, right.span), key=lambda span: (span.line, span.column))
    apart = first.source != second.source or (first.end_line, first.end_column) <= (second.line, second.column)
    return apart or isinstance(right, ir.NoneValue)


def _compared_field(spec: ir.Spec, expr: ir.Expr) -> ir.FieldOf | None:
    """The expression as a field that a comparison of records reads, or None. The source has only the record."""
    read = expr.operand if isinstance(expr, ir.Unwrap) else expr
    if not isinstance(read, ir.FieldOf) or read.span != read.operand.span:
        return None
    is_record = isinstance(read.operand.type, types.Record) and types.union_decl(spec, read.operand.type) is None
    return read if is_record else None


def _depends_on_state(expr: ir.Expr) -> bool:
    """Whether the value depends on the state, so that the text alone does not show it."""
    return any(isinstance(part, ir.Read | ir.Call | ir.Old) for part in subterms(expr))
