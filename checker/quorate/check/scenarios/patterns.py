"""The steps that a line of a scenario names.

A misspelt name fits no step, and so would look blocked. So `StepPattern.require_valid` accepts only the words, names of
arguments and values that a step of the instance can have.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from itertools import product

from quorate.check.steps.names import actions_named, parse_step_name
from quorate.interpret.display import to_value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import CutStep, EnabledStep, FailedStep, Interpreter, State
from quorate.interpret.replay import TraceWriter
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_orders import node_orders
from quorate.language.syntax import tree as s
from quorate.language.traverse import walk_with_callees
from quorate.report.text.state_changes import brief_text
from quorate.report.text.trace import event_text
from quorate.source import Diagnostic, SpecError, did_you_mean
from quorate.verdict import RecordValue, ShownValue, Step

Attempt = EnabledStep | CutStep | FailedStep
ExpressionReader = Callable[[str, ty.Type | None], ir.Expr]


class StepPattern:
    """The name of a step, perhaps without its node or some arguments. Raises SpecError if it names no action."""

    def __init__(self, interpreter: Interpreter, line: s.StepLine, read: ExpressionReader) -> None:
        self._interpreter, self._spec, self._line, self._read = interpreter, interpreter.spec, line, read
        self.text, self._name = line.step, parse_step_name(line.step)
        self.actions = actions_named(self._spec, line.step)
        self._picks = {number: _picks_of(self._spec, self._spec.actions[number]) for number in self.actions}
        if not self.actions:
            raise self._unknown_step_error()

    def attempts(self, state: State) -> list[Attempt]:
        """The steps from a state that fit: the enabled ones, and those that a bound or an error stops."""
        machine, writer = self._interpreter.machine(state), TraceWriter(self._interpreter, state)
        steps = (step for number in self.actions for step in machine.labelled_steps(state, number))
        return [step for step in steps if self._fits(step, state, writer)]

    def _fits(self, step: Attempt, state: State, writer: TraceWriter) -> bool:
        action, is_enabled = self._spec.actions[step.action], isinstance(step, EnabledStep)
        if len(step.choices) < len(action.parameters):  # it was stopped before its name was known
            return True
        shown = writer.show_step(state, EnabledStep(step.action, step.choices, state))
        full = parse_step_name(event_text(shown))
        has_words = self._name.words == full.words if self._is_whole_fault(action) else self._name.words <= full.words
        # A name leaves out some picked values, and a step that was stopped has none.
        known = (*full.arguments, *((name, _compact(brief_text(value))) for name, value in shown.arguments))
        unknown = () if is_enabled else [pick.name for pick in self._picks[step.action]]
        return has_words and all(
            (name, value) in known or name in unknown if name else [value] == [v for _, v in known[i : i + 1]]
            for i, (name, value) in enumerate(self._name.arguments)
        )

    def _is_whole_fault(self, action: ir.ActionDecl) -> bool:
        """Whether the line has the last word of a fault, so that it does not mean the faults with more words."""
        words = self._name.words
        if action.kind == "crash":
            return "restarts" in words
        return action.kind == "partition" and "others" in words

    # --- errors -------------------------------------------------------------------------------------

    def require_valid(self, state: State) -> None:
        """Raise SpecError unless some step could have this name. The state only gives the values of constants."""
        own = [number for number in self.actions if self._spec.actions[number].kind in ("action", "timeout", "on")]
        if len(own) < len(self.actions):
            if self._line.is_blocked:
                raise self._error("only an action, a timeout or a handler can be `blocked`", "use `assert` instead")
            return
        names = {number: list(self._names_without_arguments(number, state)) for number in own}
        fitting = [n for n in own if any(self._name.words <= parse_step_name(name).words for name in names[n])]
        if not fitting:
            examples = [f"`{name}`" for number in own for name in names[number]]
            hint = f"it can be {', '.join(examples[:4])}{', …' * (len(examples) > 4)}"
            raise self._error(f"`{self.text}` is not a step of this instance", hint)
        errors = [next(self._argument_errors(number, state), None) for number in fitting]
        if all(errors):
            raise next(filter(None, errors))

    def open_elements(self) -> list[str]:
        """The arguments without a value that could be chosen beyond the end of an order, in a larger instance."""
        given = {name for name, _ in self._name.arguments}
        found = []
        for number in self.actions:
            action = self._spec.actions[number]
            pairs = zip(self._positional_arguments(action), self._name.arguments, strict=False)
            placed = {name for (name, _), (label, _) in pairs if not label}
            choices = (each for each in (*action.parameters, *self._picks[number]) if each.name not in given | placed)
            found += [each.name for each in choices if _ranges_over_order(self._spec, each)]
        return found

    def _names_without_arguments(self, number: int, state: State) -> Iterator[str]:
        """The names of the steps of an action, for each node and for each other end of its message."""
        action, domains = self._spec.actions[number], self._interpreter.domains(state)

        def nodes(type_: ty.Type | None) -> Sequence[ShownValue]:
            values = () if type_ is None else domains.values(type_, action.span)
            return [to_value(domains, type_, each) for each in values if type_] or [None]

        message, end = self._message_of(action), "from" if action.is_handler else "to"
        role = None if action.role is None else action.parameters[0].type
        for node, other in product(nodes(role), nodes(dict(message.layout).get(end) if message else None)):
            step = Step(action.qualified, action.kind, node=None if node is None else brief_text(node))
            if message is not None:
                shown = RecordValue(message.name, () if other is None else ((end, other),))
                step = replace(step, received=shown) if action.is_handler else replace(step, arguments=(("m", shown),))
            yield event_text(step)

    def _message_of(self, action: ir.ActionDecl) -> ir.MessageDecl | None:
        """The message that the names of the action's steps show."""
        return next((each for each in self._spec.messages if each.name == action.message), None)

    def _positional_arguments(self, action: ir.ActionDecl) -> Sequence[tuple[str, ty.Type]]:
        if message := self._message_of(action):
            return message.fields
        return [(binder.name, binder.type) for binder in action.parameters[action.role is not None :]]

    def _argument_errors(self, number: int, state: State) -> Iterator[SpecError]:
        action = self._spec.actions[number]
        positional = self._positional_arguments(action)
        unused = [*positional, *((pick.name, pick.type) for pick in self._picks[number])]
        names = [name for name, _ in unused]
        for i, (label, text) in enumerate(self._name.arguments):
            meant = [each for each in unused if (each[0] == label if label else each in positional[i : i + 1])]
            if not meant:
                known = f"its arguments are {', '.join(f'`{name}`' for name in names)}" if names else "it has none"
                message = f"`{action.label}` has no {'second ' * (label in names)}argument `{label or text}`"
                yield self._error(message, known)
            elif fitting := [each for each in meant if self._printed_value(text, each[1], state) == text != ""]:
                unused.remove(fitting[0])
            else:
                name, type_ = meant[0]
                printed = self._printed_value(text, type_, state)
                hint = f"write `{printed}`" if printed else f"write a value of `{ty.show(type_)}` as reports print it"
                yield self._error(f"`{text}` is not a value of the argument `{name}` in this instance", hint)

    def _printed_value(self, text: str, type_: ty.Type, state: State) -> str:
        """The value of an expression as reports print it, without blanks. Empty if it is not one of the type."""
        domains = self._interpreter.domains(state)
        try:
            value = self._interpreter.evaluate(self._read(text, type_), state)
        except (SpecError, EvaluationError):
            return ""
        is_outside = domains.range_checker(type_)
        return "" if is_outside and is_outside(value) else _compact(brief_text(to_value(domains, type_, value)))

    def _unknown_step_error(self) -> SpecError:
        labels = list(dict.fromkeys(action.label for action in self._spec.actions))
        known = ["blocked", "assert", *(word for label in labels for word in label.split())]
        near = (
            did_you_mean(word, known) for word in sorted(self._name.words, key=len, reverse=True) if word not in known
        )
        steps = ", ".join(f"`{label}`" for label in labels[:8]) + ", …" * (len(labels) > 8)
        hint = next(filter(None, near), f"the steps are {steps}; a condition begins with `assert`")
        return self._error(f"`{self.text}` does not name a step", hint)

    def _error(self, message: str, hint: str) -> SpecError:
        return SpecError([Diagnostic("Q0514", message, self._line.span, hint)])


def _picks_of(spec: ir.Spec, action: ir.ActionDecl) -> list[ir.Binder]:
    picks = (part.binder for part in walk_with_callees(spec, (action,)) if isinstance(part, ir.Pick))
    return [binder for binder in picks if binder.origin is not ir.Origin.DUPLICATED]  # no name shows this one


def _ranges_over_order(spec: ir.Spec, binder: ir.Binder) -> bool:
    """Whether a choice has more values if an order is longer, because they do not all come from the state."""
    ends = {order.name for order in spec.orders} - node_orders(spec)
    if not any(isinstance(part, ty.Order) and part.name in ends for part in ty.types_in(binder.type, spec)):
        return False
    if binder.domain is None:
        return True
    parts = walk_with_callees(spec, (binder.domain,))
    return any(_ranges_over_order(spec, each) for each in parts if isinstance(each, ir.Binder) and each.domain is None)


def _compact(text: str) -> str:
    return "".join(text.split())
