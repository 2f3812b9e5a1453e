"""An interpreter that counts its work, and gives up at a limit. Unlike a limit on time, this one is reproducible."""

from collections.abc import Callable, Mapping, Sequence
from functools import cached_property, partial
from typing import Any

from quorate.interpret.closures import Env, Eval, StateValues
from quorate.interpret.domains import Domains, Value
from quorate.interpret.evaluate import Evaluator
from quorate.interpret.execute import Executor
from quorate.interpret.expansion import Expansion
from quorate.interpret.instance import Computed, Instance, instantiate
from quorate.interpret.interpreter import CompiledSpec, Interpreter, State, state_readers
from quorate.language import ir
from quorate.language import types as ty
from quorate.support.work import Meter, TooCostly

_COMPILE_COST = 40  # the work to make the closure for one expression


class MeteredInterpreter(Interpreter):
    """A copy of an interpreter. Each method can raise TooCostly.

    Compiling its actions does not count, or a long spec would leave no work for its steps. The original has compiled
    them all, so the copy can wait until it needs an expression.
    """

    def __init__(self, original: Interpreter, meter: Meter) -> None:
        self._original, self.meter = original, meter
        with meter.pause_counting():
            super().__init__(original.instance)

    @cached_property
    def cut_interpreter(self) -> Interpreter | None:
        return (
            None
            if self._original.cut_interpreter is None
            else MeteredInterpreter(self._original.cut_interpreter, self.meter)
        )

    def _compile_spec(self, domains: Domains) -> CompiledSpec:
        evaluator = MeteredEvaluator(domains, state_readers(self.instance), self.meter)
        return CompiledSpec(self.spec, evaluator, Executor(evaluator, self.spec, evaluator.compile_lazily))

    def expand_action(self, action: int, state: State) -> Expansion:
        """The steps of one action, without the bounds that disable others."""
        return self.machine(state).expand_action(action, state)


def instantiate_metered(
    spec: ir.Spec, decl: ir.InstanceDecl, computed: Mapping[str, Computed], meter: Meter, most: int
) -> Instance:
    """An instance with at `most` so many of its valuations. Raises SpecError and TooCostly."""
    return instantiate(spec, decl, computed=computed, most=most, evaluator=partial(MeteredEvaluator, meter=meter))


class MeteredEvaluator(Evaluator):
    def __init__(self, domains: Domains, reads: Mapping[str, Eval], meter: Meter) -> None:
        super().__init__(domains, reads)
        self._meter = meter

    def compile_lazily(self, expr: ir.Expr) -> Eval:
        """The closure for an expression of an action, which compiles it at the first call."""
        compiled: Eval | None = None

        def evaluate(s: StateValues, e: Env) -> Any:
            nonlocal compiled
            if compiled is None:
                with self._meter.pause_counting():
                    compiled = self.compile(expr)
            return compiled(s, e)

        return evaluate

    def _compile(self, expr: ir.Expr) -> Eval:
        self._meter.spend(_COMPILE_COST)
        inner, meter = super()._compile(expr), self._meter
        if isinstance(expr.type, ty.Set | ty.Bag):
            return self._charge_by_size(inner)
        if isinstance(expr, ir.Const | ir.Local | ir.Read):
            return inner

        def counted(s: StateValues, e: Env) -> Any:
            meter.spent += 1
            if meter.spent > meter.limit:
                raise TooCostly
            return inner(s, e)

        return counted

    def choices(self, binder: ir.Binder) -> Callable[[StateValues, Env], Sequence[Value]]:
        if binder.domain is None:
            self._meter.spend(self.domains.size(binder.type))
        return self._charge_by_size(super().choices(binder))

    def _compile_interval(self, expr: ir.Interval) -> Eval:
        interval = super()._compile_interval(expr)

        def affordable(s: StateValues, e: Env) -> Any:
            numbers = interval(s, e)
            if (numbers.stop - numbers.start) // 2 > self._meter.left:  # before they are put into a set
                raise TooCostly
            return numbers

        return affordable

    def _charge_by_size(self, inner: Eval) -> Eval:
        spend = self._meter.spend

        def counted(s: StateValues, e: Env) -> Any:
            items = inner(s, e)
            spend(2 + len(items) // 2)
            return items

        return counted
