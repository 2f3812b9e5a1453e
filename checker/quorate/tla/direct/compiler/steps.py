"""The rules for statements, as in statements.h. The code after a choice is nested in it, or is a function.

In a step, the register of a primed variable has the old value until a call needs the new one. So keeping a variable
needs no code.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import NamedTuple

from quorate.tla.direct.compiler.code import NO_VALUE, Env, Parameters, Register, Unit, Word, array_literal
from quorate.tla.direct.compiler.formulas import FormulaWriter
from quorate.tla.direct.compiler.terms import Term
from quorate.tla.direct.encoding.image import Atoms, Omissions, Sizes
from quorate.tla.direct.model.graph import Code

_MAX_CHOICES = 4  # as in types.h


class _PendingStatement(NamedTuple):
    """A statement that is still to be executed, with its names. With `starts_function`, it begins a function."""

    statement: Term
    names: Env
    starts_function: bool = False


class _Target(NamedTuple):
    """What to do with each way through a statement: jump to the label `found`, or without one take a step.

    `ENABLED` leaves variables open.
    """

    found: str | None = None
    is_enabling: bool = False


class StepWriter(FormulaWriter):
    """Writes C for statements.

    A `state` has the variables, and the primed ones that have values. With `has_walks`, labels note choices.
    """

    def __init__(self, unit: Unit, sizes: Sizes, atoms: Atoms, omissions: Omissions, *, has_walks: bool) -> None:
        super().__init__(unit, sizes.width, atoms, omissions)
        self._has_walks = has_walks
        self._variables = range(1, 1 + sizes.variables)
        self._primes = [k + sizes.width for k in self._variables]

    def write_steps(self, statement: Term, names: Env) -> None:
        """Write code that goes on with `rest` for each step of a statement. No primed variable may have a value."""
        count, first = len(self._variables), 1 + self.width
        self.f.add(f"memcpy(r + {first}, r + 1, {count} * sizeof *r);", "m->unassigned = 0;")
        self._write_statements(
            [_PendingStatement(statement, names)], {k: Register.at(k) for k in self._variables}, _Target()
        )
        self.f.add(f"memset(r + {first}, 0, {count} * sizeof *r);", f"m->unassigned = {count};")

    def jump_if_enabled(self, action: Term, env: Env, to: str) -> None:
        names, state = {k: env[k] for k in env if k > 2 * self.width}, {k: env[k] for k in env if k <= self.width}
        self.f.add("SPEND(8);")
        self._write_statements([_PendingStatement(action, names)], state, _Target(to, is_enabling=True))

    def _write_statements(self, todo: Sequence[_PendingStatement], state: Env, aim: _Target) -> None:
        """Write the code for each way through some statements. It then reaches its end, to try the next choice."""
        if not self.f.is_reached:
            return
        self.unit.check_size()
        if not todo:
            self._write_step_end(state, aim)
        elif not aim.found and self.needs_evaluator(todo[0].statement, state):
            self._write_handover(todo, state)
        elif todo[0].starts_function:
            self._write_as_function([todo[0]._replace(starts_function=False), *todo[1:]], state, aim)
        else:
            with self.f.block() as blocked:
                self._write_first(todo, state, aim, blocked)

    def needs_evaluator(self, statement: Term, state: Env) -> bool:
        """Whether the evaluator finishes a step from this statement on. It cannot finish the test of a choice."""
        expressions = [each for each in (statement, *statement.parts) if not each.is_statement]
        if statement.number in self.omissions.nodes or any(each.has_composition_test for each in expressions):
            return True
        is_test = statement.code in (Code.ANY, Code.PICK) and all(k in state for k in self._primes)
        return statement.is_statement and not (statement.has_rule if is_test else statement.is_listed)

    def _write_handover(self, todo: Sequence[_PendingStatement], state: Env) -> None:
        """Let the evaluator execute some statements, and go on with `rest`; see `serve_execute` in services.h."""
        missing = [k for k in self._primes if k not in state]
        plan, values = [len(missing), *missing], list[Word]()
        for statement, names, _ in todo:
            self.interpreted[statement] = None
            registers = [k for k in statement.reads if k in names]
            plan += statement.number, len(registers), *registers
            values += (names[k] for k in registers)
        call = f"m->services->execute(m, {self.f.new_plan([*plan, 0])}, {array_literal(values)}, rest);"
        self._call_with_primes(state, call)

    def _write_first(self, todo: Sequence[_PendingStatement], state: Env, aim: _Target, blocked: str) -> None:
        f, (term, names, _), rest = self.f, todo[0], todo[1:]
        env, parts = {**state, **names}, term.parts
        is_complete = not aim.is_enabling and all(k in state for k in self._primes)
        match term.code:
            case Code.LABEL:
                self._write_label(term, env)
                self._write_statements([*_action_conjuncts(parts[0], names), *rest], state, aim)
            case Code.ALL:
                self._write_statements([*(_PendingStatement(each, names) for each in parts), *rest], state, aim)
            case Code.ANY | Code.PICK if is_complete:
                with f.block() as possible:
                    self._write_choice(term, names, [], state, _Target(possible))
                    f.jump(blocked)
                self._write_statements(rest, state, aim)
            case Code.ANY | Code.PICK:
                self._write_choice(term, names, rest, state, aim)
            case Code.BRANCH:
                for arm in self.arms(term, env):
                    self._write_statements([_PendingStatement(arm, names), *_shared_continuation(rest)], state, aim)
            case Code.BIND:
                inner = {**names, parts[0].register: self.value(parts[1], env)}
                self._write_statements([_PendingStatement(parts[2], inner), *rest], state, aim)
            case Code.ASSIGN:
                word = self.value(parts[1], env)
                target = parts[0].register
                if target in state:
                    f.jump(blocked, f"!({self.equality_test(term, state[target], word)})")
                self._write_statements(rest, {target: word, **state}, aim)
            case Code.ASSIGN_ANY if parts[0].register in state:
                self._write_statements([_PendingStatement(parts[2], names), *rest], state, aim)
            case Code.ASSIGN_ANY:
                with self._element_loop(self.value_with_form(parts[1], env), aim) as (item, item_aim):
                    self._write_statements(rest, {**state, parts[0].register: item}, item_aim)
            case Code.KEEP:
                self._write_statements(rest, self._write_unchanged(term, state, blocked), aim)
            case _:
                self.jump_on(parts[is_complete] if term.code is Code.GUARD else term, env, blocked, on=False)
                self._write_statements(rest, state, aim)

    def _write_choice(
        self, choice: Term, names: Env, rest: Sequence[_PendingStatement], state: Env, aim: _Target
    ) -> None:
        if choice.code is Code.ANY:
            for part in choice.parts:
                self._write_statements([_PendingStatement(part, names), *_shared_continuation(rest)], state, aim)
        else:
            name, among, body = choice.parts
            with self._element_loop(self.value_with_form(among, {**state, **names}), aim) as (item, item_aim):
                self._write_statements(
                    [_PendingStatement(body, {**names, name.register: item}), *rest], state, item_aim
                )

    @contextmanager
    def _element_loop(self, elements: Word, aim: _Target) -> Iterator[tuple[Word, _Target]]:
        """Repeat a block for each element of a set, and yield the element with its aim."""
        if aim.found is None:
            with self.f.loop(elements) as item:
                yield item, aim
        else:
            with self.f.search_loop(elements, aim.found) as (item, found):
                yield item, aim._replace(found=found)

    def _write_unchanged(self, keep: Term, state: Env, blocked: str) -> Env:
        after = {**state}
        for k in keep.unchanged:
            if k not in state:
                self.f.fail()
            elif (new := after.setdefault(k + self.width, state[k])) != state[k]:
                self.f.jump(blocked, f"!({self.equality_test(keep, new, state[k])})")
        return after

    def _write_label(self, label: Term, env: Env) -> None:
        self.f.add(f"m->label = m->nodes + {label.number};")
        if self._has_walks:
            choices = [
                *(env.get(each.register, NO_VALUE) for each in label.parts[1].parts),
                *[NO_VALUE] * _MAX_CHOICES,
            ]
            self.f.add(*(f"m->choices[{i}] = {choices[i]};" for i in range(_MAX_CHOICES)))

    def _write_step_end(self, state: Env, aim: _Target) -> None:
        if aim.found:
            self.f.jump(aim.found)
        elif missing := [k for k in self._primes if k not in state]:
            call = f"m->unassigned = {len(missing)}; rest->resume(m, rest); m->unassigned = 0;"
            self._call_with_primes(state | dict.fromkeys(missing, NO_VALUE), call)
        else:
            self._call_with_primes(state, "rest->resume(m, rest);")

    def _call_with_primes(self, state: Env, call: str) -> None:
        """Add a call during which the primed variables are in their registers."""
        at, width = Register.at, self.width
        changed = [k for k in self._primes if k in state and state[k] not in (at(k), at(k - width))]
        self.f.add(
            *(f"{at(k)} = {state[k]};" for k in changed), call, *(f"{at(k)} = {at(k - width)};" for k in changed)
        )

    def _write_as_function(self, todo: Sequence[_PendingStatement], state: Env, aim: _Target) -> None:
        """Execute some statements in a function, which all callers with the same assigned variables share."""
        parameters = Parameters()
        inner = [each._replace(names=parameters.pass_registers(each.names, each.statement.reads)) for each in todo]
        inner_state: Env = (
            parameters.pass_registers(state, sorted(state)) if aim.found else {k: Register.at(k) for k in sorted(state)}
        )
        pending = ((each.statement, each.starts_function, *each.names.items()) for each in inner)
        name, is_new = self.unit.name_for((*pending, *inner_state.items(), aim.found is None, aim.is_enabling))
        if aim.found:
            if is_new:
                with self.unit.define_function(f"APART bool {name}(Machine *m{parameters.declarations})") as f:
                    f.add("SPEND(1);")
                    with f.block() as found:
                        self._write_statements(inner, inner_state, aim._replace(found=found))
                        f.add_terminator("return false;")
                    f.add_terminator("return true;")
            self.f.jump(aim.found, f"{name}(m{parameters.arguments})")
        else:
            if is_new:
                with self.unit.define_function(
                    f"APART void {name}(Machine *m, const Rest *rest UNUSED{parameters.declarations})"
                ):
                    self.f.add("SPEND(1);")
                    self._write_statements(inner, inner_state, aim)
            self._call_with_primes(state, f"{name}(m, rest{parameters.arguments});")


def _action_conjuncts(body: Term, names: Env) -> list[_PendingStatement]:
    """Return the conjuncts of an action. Its first guards stay inline, where other actions share their terms."""
    parts = body.parts if body.code is Code.ALL else [body]
    guards = next((i for i, each in enumerate(parts) if each.is_statement and each.code is not Code.GUARD), None)
    return [_PendingStatement(each, names, i == guards) for i, each in enumerate(parts)]


def _shared_continuation(rest: Sequence[_PendingStatement]) -> Sequence[_PendingStatement]:
    """Return the statements after one of several branches, as a function unless they need almost no code."""
    if not rest or (len(rest) == 1 and rest[0].statement.code is Code.KEEP):
        return rest
    return [rest[0]._replace(starts_function=True), *rest[1:]]
