"""Writes the action of a step. A variable is primed where the step has assigned it before."""

from collections.abc import Container, Sequence
from typing import NamedTuple

from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.tla.errors import BadAlgorithm
from quorate.tla.pluscal import syntax as s
from quorate.tla.pluscal.expressions import Expression
from quorate.tla.pluscal.layout import (
    Block,
    above,
    beside,
    bullet_list,
    conjunction,
    join_vertically,
    join_wrapped,
    word,
)
from quorate.tla.pluscal.reading import DEFAULT_VALUE
from quorate.tla.pluscal.steps import Step
from quorate.tla.pluscal.tokens import Token


@frozen
class Scope:
    """The variables as the statements of one routine read them.

    The `variables` are in the order of their declaration. Those that are `per_process` are functions, and `identity` is
    the process at which the routine reads them. An expression sees the `control_variables` of all processes.
    """

    variables: tuple[str, ...]
    per_process: frozenset[str]
    identity: Block | None
    control_variables: frozenset[str]

    def read(self, variable: str, span: Span | None, *, is_primed: bool = False) -> Block:
        """Return the value that a variable has for the running process."""
        name = word(variable + "'" * is_primed, span)
        if self.identity and variable in self.per_process:
            return beside(name, "[", _with_origin(self.identity, span), word("]", span))
        return name

    def write_expression(self, expression: Expression, assigned: Container[str] = ()) -> Block:
        def write_name(name: Token) -> Block:
            if name.text in self.control_variables:
                return word(name.text + "'" * (name.text in assigned), name.span)
            return self.read(name.text, name.span, is_primed=name.text in assigned)

        return expression.lay_out(write_name)

    def write_operand(self, expression: Expression, assigned: Container[str] = ()) -> Block:
        block = self.write_expression(expression, assigned)
        return beside("(", block, ")") if expression.needs_parentheses else block

    def write_initial_value(self, binding: s.Binding, assigned: Container[str] = ()) -> Block:
        return self.write_operand(binding.value, assigned) if binding.value else word(DEFAULT_VALUE, binding.name.span)

    def write_pc_test(self, label: Token) -> Block:
        return beside(self.read("pc", label.span), " = ", quote_label(label))


def quote_label(label: Token) -> Block:
    return word(f'"{label.text}"', label.span)


def first_label(routine: s.Routine) -> Token:
    return routine.labels[0].name


def _with_origin(block: Block, origin: Span | None) -> Block:
    """Return the block with this origin for each piece that is not blank."""
    return Block(
        tuple(tuple(p._replace(origin=(p.text.strip() and origin) or None) for p in line) for line in block.lines)
    )


class _Update(NamedTuple):
    """An assignment whose parts are written."""

    variable: str
    span: Span
    value: Block
    selectors: tuple[Block, ...] = ()


class ActionWriter:
    """Writes the actions of one routine. The methods add to `assigned`, and return conjuncts."""

    def __init__(self, algorithm: s.Algorithm, routine: s.Routine, scope: Scope) -> None:
        self._procedures = {procedure.name.text: procedure for procedure in algorithm.procedures}
        self._routine, self._scope = routine, scope
        self._has_pc = "pc" in scope.variables

    def write_action(self, step: Step) -> Block:
        """Return the formula of a step. Raises BadAlgorithm if a variable is assigned twice."""
        assigned = set[str]()
        guard = [self._scope.write_pc_test(step.label)] if self._has_pc else []
        conjuncts = self._write_body(step.body, assigned)
        unchanged = self._write_unchanged(set(self._scope.variables) - assigned, step.label.span)
        return bullet_list("/\\", [*guard, *conjuncts, *unchanged])

    def _write_unchanged(self, variables: set[str], span: Span) -> list[Block]:
        names = [name for name in self._scope.variables if name in variables]
        if len(names) == 1:
            return [beside(word(f"{names[0]}'", span), " = ", word(names[0], span))]
        return [beside(word("UNCHANGED", span), " << ", join_wrapped(names), " >>")] if names else []

    def _write_body(self, body: s.Body, assigned: set[str]) -> list[Block]:
        return [conjunct for statement in body for conjunct in self._write_statement(statement, assigned)]

    def _write_statement(self, statement: s.Statement, assigned: set[str]) -> list[Block]:
        span, scope = statement.span, self._scope
        match statement:
            case s.Assign(assignments=assignments):
                return self._write_updates(
                    [self._make_update(assignment, assigned) for assignment in assignments], assigned
                )
            case s.Await(value=value):
                return [scope.write_expression(value, assigned)]
            case s.Print(value=value):
                return [beside(word("PrintT", span), "(", scope.write_expression(value, assigned), ")")]
            case s.Assert(value=value, called_at=call):
                place = f"line {span.line}, column {span.column}"
                place += f" of macro called at line {call.line}, column {call.column}" if call else ""
                arguments = [scope.write_expression(value, assigned), word(f'"Failure of assertion at {place}."', span)]
                return [beside(word("Assert", span), "(", join_wrapped(arguments), ")")]
            case s.Skip():
                return [word("TRUE", span)]
            case s.Goto(target=target):
                return self._write_updates([_Update("pc", span, quote_label(target))], assigned) if self._has_pc else []
            case s.Return():
                return self._write_return(span, assigned)
            case s.Call():
                return self._write_call(statement, assigned)
            case s.If(condition=condition):
                test = beside(word("IF", span), " ", scope.write_expression(condition, assigned))
                then, otherwise = self._write_branches(statement, assigned)
                return [above(test, beside("   THEN ", then), beside("   ELSE ", otherwise))]
            case s.Either():
                return [bullet_list("\\/", self._write_branches(statement, assigned))]
            case s.With():
                return [self._write_with(statement, assigned)]
        raise AssertionError(f"a step contains {statement}")

    def _write_branches(self, statement: s.Compound, assigned: set[str]) -> list[Block]:
        """Return a formula for each body. All of them determine the same variables."""
        assigned_by_body = [set(assigned) for _ in statement.bodies]
        branches = [
            self._write_body(body, variables) or [word("TRUE", statement.span)]
            for body, variables in zip(statement.bodies, assigned_by_body, strict=True)
        ]
        assigned.update(*assigned_by_body)
        return [
            bullet_list("/\\", conjuncts + self._write_unchanged(assigned - variables, statement.span))
            for conjuncts, variables in zip(branches, assigned_by_body, strict=True)
        ]

    def _write_with(self, statement: s.With, assigned: set[str]) -> Block:
        heads = list[Block]()
        for binding in statement.bindings:
            assert binding.value is not None
            name = word(binding.name.text, binding.name.span)
            value = self._scope.write_expression(binding.value, assigned)
            if binding.is_choice:
                heads.append(beside(word("\\E", statement.span), " ", name, " \\in ", value, ":"))
            else:
                heads.append(beside(word("LET", statement.span), " ", name, " == ", value, " IN"))
        block = conjunction(self._write_body(statement.bodies[0], assigned))
        for head in reversed(heads):
            block = above(head, beside("  ", block))
        return block

    # --- assignments --------------------------------------------------------------------------------

    def _make_update(self, assignment: s.Assignment, assigned: set[str]) -> _Update:
        variable, scope = assignment.variable, self._scope
        selectors = tuple(scope.write_expression(selector, assigned) for selector in assignment.selectors)
        write_value = scope.write_expression if selectors or variable.text in scope.per_process else scope.write_operand
        return _Update(variable.text, variable.span, write_value(assignment.value, assigned), selectors)

    def _write_updates(self, updates: Sequence[_Update], assigned: set[str]) -> list[Block]:
        """Write simultaneous updates."""
        conjuncts = list[Block]()
        for variable in sorted({update.variable for update in updates}):
            parts = [update for update in updates if update.variable == variable]
            span = parts[0].span
            if variable in assigned or (len(parts) > 1 and not all(part.selectors for part in parts)):
                hint = "keep one assignment, or put a label between the two"
                raise BadAlgorithm(f"`{variable}` is assigned twice in one step", parts[-1].span, hint)
            assigned.add(variable)
            conjuncts.append(beside(word(f"{variable}'", span), " = ", self._write_new_value(parts)))
        return conjuncts

    def _write_new_value(self, parts: Sequence[_Update]) -> Block:
        variable = parts[0].variable
        span = parts[0].span
        identity = self._scope.identity
        own_key = (
            [beside("[", _with_origin(identity, span), "]")] if identity and variable in self._scope.per_process else []
        )
        if not own_key and not parts[0].selectors:
            return parts[0].value
        changes = [beside("!", *own_key, *part.selectors, " = ", part.value) for part in parts]
        return beside("[", word(variable, span), " EXCEPT ", join_vertically(changes), "]")

    # --- procedures ---------------------------------------------------------------------------------

    def _apply_to_stack(self, operator: str, span: Span) -> Block:
        return beside(word(operator, span), "(", self._scope.read("stack", span), ")")

    def _restore_from_frame(self, variable: str, span: Span) -> _Update:
        return _Update(variable, span, beside(self._apply_to_stack("Head", span), f".{variable}"))

    def _write_return(self, span: Span, assigned: set[str]) -> list[Block]:
        assert isinstance(self._routine, s.Procedure)
        names = ["pc", *(binding.name.text for binding in self._routine.variables + self._routine.parameters)]
        updates = [
            *(self._restore_from_frame(name, span) for name in names),
            _Update("stack", span, self._apply_to_stack("Tail", span)),
        ]
        return [conjunct for update in updates for conjunct in self._write_updates([update], assigned)]

    def _write_call(self, call: s.Call, assigned: set[str]) -> list[Block]:
        span, scope, procedure = call.span, self._scope, self._procedures[call.procedure.text]
        updates = [
            _Update(parameter.name.text, span, scope.write_operand(argument, assigned))
            for parameter, argument in zip(procedure.parameters, call.arguments, strict=True)
        ]
        if isinstance(call.then, s.Goto):
            frame = self._write_frame(procedure, quote_label(call.then.target), span, assigned)
            updates.append(_Update("stack", span, above(frame, beside("\\o ", scope.read("stack", span)))))
        elif procedure is not self._routine:  # a tail call of the same procedure reuses its frame
            frame = self._write_frame(procedure, self._restore_from_frame("pc", span).value, span, assigned)
            updates.append(_Update("stack", span, above(frame, beside("\\o ", self._apply_to_stack("Tail", span)))))
            updates += (self._restore_from_frame(binding.name.text, span) for binding in self._routine.variables)
        conjuncts = self._write_updates(updates, assigned)
        for binding in procedure.variables:
            update = _Update(binding.name.text, span, scope.write_initial_value(binding, assigned))
            conjuncts += self._write_updates([update], assigned)
        start = Token(first_label(procedure).text, span)
        return conjuncts + self._write_updates([_Update("pc", span, quote_label(start))], assigned)

    def _write_frame(self, procedure: s.Procedure, return_label: Block, span: Span, assigned: set[str]) -> Block:
        """Return a sequence with the record that a call pushes."""
        fields = [word(f'procedure |-> "{procedure.name.text}"', span), beside("pc |-> ", return_label)]
        for name in (binding.name.text for binding in procedure.variables + procedure.parameters):
            fields.append(beside(f"{name} |-> ", self._scope.read(name, span, is_primed=name in assigned)))
        return beside("<< [ ", join_vertically(fields), " ] >>")
