"""Evaluation that repeats: folds, subsets, transitive closure and recursion."""

from collections.abc import Callable, Collection, Sequence

from quorate.interpret.closures import Env, Eval, StateValues
from quorate.interpret.domains import MAX_VALUES, Value, all_subsets, too_many_diagnostic
from quorate.interpret.evaluation_errors import CutOff, EvaluationError, evaluate_remaining
from quorate.language import ir
from quorate.source import Diagnostic, SpecError
from quorate.support.nesting import stack_limit


def fold(expr: ir.Fold, elements: Eval, initial: Eval, where: Eval | None, body: Eval) -> Eval:
    """The last value of the accumulator."""
    element, accumulator = (binder.uid for binder in expr.binders)

    def folded(s: StateValues, e: Env) -> Value:
        rest, result = iter(elements(s, e)), initial(s, e)
        try:
            for value in rest:
                e[element], e[accumulator] = value, result
                if where is None or where(s, e):
                    result = body(s, e)
        except CutOff:
            if not expr.chained:
                evaluate_remaining(rest, element, e, lambda: (where is None or where(s, e)) and body(s, e))
            raise
        return result

    return folded


def subsets(expr: ir.Subsets, whole: Eval, ordered: Callable[[Collection[Value]], Sequence[Value]]) -> Eval:
    """The subsets of a set, in order."""

    def listed(s: StateValues, e: Env) -> Sequence[Value]:
        items = ordered(whole(s, e))
        if len(items) > ir.MAX_SUBSETS_OPERAND_SIZE:
            what = f"`{expr.operand.span.text}` has {len(items)} elements, too many to enumerate its subsets"
            raise EvaluationError("Q0612", f"{what}: the limit is {ir.MAX_SUBSETS_OPERAND_SIZE}", expr.span)
        return [*all_subsets(items)]

    return listed


def closure(expr: ir.Closure, start: Eval, successors: Eval) -> Eval:
    """The elements that can be reached. Raises SpecError (Q0508) if they seem to have no end, as integers can."""
    uid = expr.binder.uid

    def reached(s: StateValues, e: Env) -> frozenset[Value]:
        todo = [*start(s, e)]
        found, cut = {*todo}, None
        while todo:
            e[uid] = todo.pop()
            try:
                new = successors(s, e) - found
            except CutOff as stop:  # another element may be undefined
                cut = cut or stop
                continue
            found |= new
            todo += new
            if len(found) > MAX_VALUES:
                raise SpecError([too_many_diagnostic(f"`reach` finds at least {len(found):,} elements", expr.span)])
        if cut is not None:
            raise cut
        return frozenset(found)

    return reached


class Recursion:
    """A definition that calls itself. `body` is set when it is compiled, which needs this object."""

    body: Eval

    def __init__(self, expr: ir.Recursive, measure: Eval) -> None:
        self._uids = [binder.uid for binder in expr.binders]
        self._measure, self._text, self._span = measure, expr.measure.span.text, expr.span

    def _bind_arguments(self, arguments: Sequence[Eval], s: StateValues, e: Env) -> Env:
        """The names of a call. They are a copy, because the caller still needs its own."""
        return {**e, **{uid: argument(s, e) for uid, argument in zip(self._uids, arguments, strict=True)}}

    def outer_call(self, arguments: Sequence[Eval]) -> Eval:
        """The outermost call. Raises SpecError (Q0508) if the calls are nested more deeply than Python allows."""

        def call(s: StateValues, e: Env) -> Value:
            try:
                return self.body(s, self._bind_arguments(arguments, s, e))
            except RecursionError:
                hint = "choose smaller sizes, or write `fold`, `sum` or `reach`"
                message = f"this recursion is too deep: {stack_limit()}"
                raise SpecError([Diagnostic("Q0508", message, self._span, hint)]) from None

        return call

    def inner_call(self, arguments: Sequence[Eval], limit: Eval, expr: ir.Recur) -> Eval:
        """A call from the body, which must decrease the measure."""

        def call(s: StateValues, e: Env) -> Value:
            inner = self._bind_arguments(arguments, s, e)
            old, new = limit(s, e), self._measure(s, inner)
            if not 0 <= new < old:
                what = f"`{expr.span.text}` changes the measure `{self._text}` from {old} to {new}"
                raise EvaluationError("Q0611", f"{what}; it must decrease, and cannot be negative", expr.span)
            return self.body(s, inner)

        return call
