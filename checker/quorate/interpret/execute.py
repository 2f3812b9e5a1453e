"""The execution of statements: the body of an action runs from top to bottom on a copy of the state, as one step.

`Executor` compiles statements to Python closures; the interpreter runs them.
"""

from collections.abc import Callable, Iterator, Sequence
from typing import assert_never

from quorate.interpret.closures import Env, Eval, StateValues
from quorate.interpret.domains import Value
from quorate.interpret.evaluate import PICKS, TRAIL, Evaluator
from quorate.interpret.evaluation_errors import CutOff, EvaluationError
from quorate.language import ir
from quorate.language import types as ty
from quorate.support.frozen import frozen

# The state while a body runs: a copy that the statements change in place.
type WorkingState = list[Value]

# One outcome of a body: the new state and the bound names, or the exception that stopped the step.
type BodyEnd = tuple[WorkingState, Env] | CutOff | EvaluationError


@frozen
class StraightCode:
    """A statement with one outcome.

    `run` returns False if the step is disabled; it may raise CutOff or EvaluationError.
    """

    run: Callable[[WorkingState, Env], bool]


@frozen
class BranchingCode:
    """A statement that contains a `pick`, and so may have several outcomes. `run` yields exceptions as outcomes."""

    run: Callable[[WorkingState, Env], Iterator[BodyEnd]]


type CompiledBody = StraightCode | BranchingCode


class Executor:
    """Compiles the statements of one spec. Their expressions are `compiled` by the evaluator, unless that is given."""

    def __init__(self, evaluator: Evaluator, spec: ir.Spec, compiled: Callable[[ir.Expr], Eval] | None = None) -> None:
        self._evaluator, self._compiled, variables = evaluator, compiled or evaluator.compile, spec.variables
        self._index = {variable.name: i for i, variable in enumerate(variables)}
        self._types = {variable.name: variable.type for variable in variables}
        self._ghosts = {variable.name for variable in variables if variable.kind == "ghost"}
        self._procedures = {p.name: p for p in spec.procedures}
        self._bodies: dict[str, CompiledBody] = {}

    def compile_action(self, action: ir.ActionDecl) -> CompiledBody:
        """The code of an action: its body, then its ghost updates."""
        body = [self._compile_statement(statement) for statement in action.body]
        return _sequence_code(
            [*body, _forbid_cutoff(self.compile_block(action.ghost_updates))] if action.ghost_updates else body
        )

    def compile_block(self, statements: Sequence[ir.Statement]) -> CompiledBody:
        """The code that runs the statements in order."""
        return _sequence_code([self._compile_statement(statement) for statement in statements])

    def _compile_statement(self, statement: ir.Statement) -> CompiledBody:
        compiled = self._compiled
        match statement:
            case ir.Require(condition=condition):
                return StraightCode(compiled(condition))
            case ir.Within(condition=condition, bound=bound):
                return _bound_check(compiled(condition), CutOff(bound, statement.span))
            case ir.Let(binder=binder, value=value):
                return _let_code(binder.uid, compiled(value))
            case ir.Pick():
                return self._compile_pick(statement)
            case ir.Assign():
                return self._compile_assign(statement)
            case ir.Choice(branches=branches, otherwise=otherwise):
                return _if_code(
                    [(compiled(test), self.compile_block(body)) for test, body in branches],
                    self.compile_block(otherwise),
                )
            case ir.Invoke(procedure=name, arguments=arguments):
                return self._compile_invoke(name, [compiled(argument) for argument in arguments])
            case _:
                assert_never(statement)

    def _compile_assign(self, statement: ir.Assign) -> CompiledBody:
        index, value = self._index[statement.variable], self._compiled(statement.value)
        domains = self._evaluator.domains
        outside = domains.range_checker(type_ := self._types[statement.variable])
        # A search cuts a step before a ghost exceeds a bound. A fair run can go further, and `--watch` follows it.
        is_error = domains.without_bounds().range_checker(type_) if statement.variable in self._ghosts else None

        def assign(s: WorkingState, e: Env) -> bool:
            s[index] = value(s, e)
            return True

        def assign_inside(s: WorkingState, e: Env) -> bool:
            new = value(s, e)
            if (found := outside and outside(new)) and (is_error is None or is_error(new)):
                raise range_error(statement.variable, found, statement)
            s[index] = new
            return True

        return StraightCode(assign_inside if outside else assign)

    def _compile_pick(self, statement: ir.Pick) -> CompiledBody:
        binder = statement.binder
        choices = self._evaluator.pick_choices(statement)
        where = None if statement.where is None else self._compiled(statement.where)

        def pick(s: WorkingState, e: Env) -> Iterator[BodyEnd]:
            try:
                values = choices(s, e)
            except (CutOff, EvaluationError) as stop:
                yield stop
                return
            trail = e.get(TRAIL, [])
            for value in values:
                trail.append((binder, value))
                # Each choice needs its own names: a procedure that is called later may bind the same names again.
                mine = {**e, binder.uid: value, PICKS: (*e.get(PICKS, ()), (binder, value))}
                try:
                    if where is None or where(s, mine):
                        yield list(s), mine
                except (CutOff, EvaluationError) as stop:
                    yield stop
                trail.pop()

        return BranchingCode(pick)

    def _compile_invoke(self, name: str, arguments: list[Eval]) -> CompiledBody:
        uids = [parameter.uid for parameter in self._procedures[name].parameters]
        body = self._bodies.get(name)
        if body is None:
            body = self._bodies[name] = self.compile_block(self._procedures[name].body)

        def bind(s: WorkingState, e: Env) -> None:
            given = [argument(s, e) for argument in arguments]
            for uid, value in zip(uids, given, strict=True):
                e[uid] = value

        return prepend_hook(bind, body)


def _sequence_code(codes: Sequence[CompiledBody]) -> CompiledBody:
    straight = [code.run for code in codes if isinstance(code, StraightCode)]
    if len(straight) < len(codes):
        return BranchingCode(lambda s, e: _run_from(codes, 0, s, e))

    def run(s: WorkingState, e: Env) -> bool:
        for each in straight:  # noqa: SIM110
            if not each(s, e):
                return False
        return True

    return StraightCode(run)


def _forbid_cutoff(updates: CompiledBody) -> CompiledBody:
    """Ghost updates. They must not disable the step, so going past the end of an order is an error in them."""
    assert isinstance(updates, StraightCode), "ghost updates have no `pick`"
    straight = updates.run

    def run(s: WorkingState, e: Env) -> bool:
        try:
            return straight(s, e)
        except CutOff as cut:
            raise cut.error from None

    return StraightCode(run)


def prepend_hook(first: Callable[[WorkingState, Env], None], code: CompiledBody) -> CompiledBody:
    """The code with a function that runs before it. The function may raise CutOff or EvaluationError."""
    if isinstance(code, StraightCode):
        straight = code.run

        def run(s: WorkingState, e: Env) -> bool:
            first(s, e)
            return straight(s, e)

        return StraightCode(run)
    branching = code.run

    def branches(s: WorkingState, e: Env) -> Iterator[BodyEnd]:
        try:
            first(s, e)
        except (CutOff, EvaluationError) as stop:
            yield stop
            return
        yield from branching(s, e)

    return BranchingCode(branches)


def run_body(code: CompiledBody, s: WorkingState, e: Env) -> Iterator[BodyEnd]:
    """All outcomes of the code for this state and these bound names."""
    return _run_from([code], 0, s, e)


def _run_from(codes: Sequence[CompiledBody], i: int, s: WorkingState, e: Env) -> Iterator[BodyEnd]:
    while i < len(codes):
        code, i = codes[i], i + 1
        if isinstance(code, BranchingCode):
            for end in code.run(s, e):
                if isinstance(end, tuple):
                    yield from _run_from(codes, i, *end)
                else:
                    yield end
            return
        try:
            if not code.run(s, e):
                return
        except (CutOff, EvaluationError) as stop:
            yield stop
            return
    yield s, e


def _bound_check(condition: Callable[[StateValues, Env], bool], cut: CutOff) -> CompiledBody:
    def within(s: WorkingState, e: Env) -> bool:
        try:
            inside = condition(s, e)
        except CutOff as end:
            where = "in a formula about steps, or in a constraint with a recursion or a `reach`"
            what = f"`{end.span.text}` goes past the {end.bound} {where}"
            raise EvaluationError("Q0607", f"{what}; check first that there is a greater element", end.span) from None
        if not inside:
            raise CutOff(cut.bound, cut.span)
        return True

    return StraightCode(within)


def _let_code(uid: int, value: Eval) -> CompiledBody:
    def let(s: WorkingState, e: Env) -> bool:
        e[uid] = value(s, e)
        return True

    return StraightCode(let)


def _if_code(branches: list[tuple[Eval, CompiledBody]], otherwise: CompiledBody) -> CompiledBody:
    def chosen(s: WorkingState, e: Env) -> CompiledBody:
        return next((body for test, body in branches if test(s, e)), otherwise)

    if isinstance(otherwise, StraightCode) and all(isinstance(body, StraightCode) for _, body in branches):

        def run(s: WorkingState, e: Env) -> bool:
            body = chosen(s, e)
            assert isinstance(body, StraightCode)
            return body.run(s, e)

        return StraightCode(run)

    def branch(s: WorkingState, e: Env) -> Iterator[BodyEnd]:
        try:
            body = chosen(s, e)
        except (CutOff, EvaluationError) as stop:
            yield stop
            return
        yield from run_body(body, s, e)

    return BranchingCode(branch)


def range_error(
    name: str, found: tuple[int, int, int], at: ir.Assign | ir.VariableDecl | ir.ConstantDecl
) -> EvaluationError:
    """The error for a value that contains an integer outside its range."""
    value, low, high = found
    what = "range " + (f"{low}..{high}" if low <= high else f"{low}..{high}, which is empty")
    may_be_length = not isinstance(at, ir.Assign) and any(map(ty.is_unbounded_sequence, ty.types_in(at.type)))
    got = f"the length or number {value}" if may_be_length else value
    return EvaluationError("Q0609", f"`{name}` would get {got}, which is outside its {what}", at.span, "range")
