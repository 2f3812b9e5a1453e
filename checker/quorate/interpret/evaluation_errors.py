"""Exceptions of evaluation: undefined operations, and steps that a bound of the instance disables.

The explorer turns both into results, so they never reach the user as exceptions.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Literal

from quorate.bounds import Bound
from quorate.interpret.closures import Env
from quorate.interpret.domains import Value
from quorate.language import ir
from quorate.source import Diagnostic, Span, SpecError
from quorate.support.nesting import stack_limit


class EvaluationError(Exception):
    """An undefined operation, or a value outside its range: an error in the spec at `span`."""

    def __init__(self, code: str, message: str, span: Span, kind: Literal["undefined", "range"] = "undefined") -> None:
        super().__init__(message)
        self.code, self.message, self.span, self.kind = code, message, span, kind

    @property
    def diagnostic(self) -> Diagnostic:
        """The diagnostic, for expressions that are evaluated before any run starts."""
        return Diagnostic(self.code, self.message, self.span)


class CutOff(Exception):
    """The step is disabled by a bound of the instance: the end of an order, or a limit."""

    def __init__(self, bound: Bound, span: Span) -> None:
        super().__init__(bound)
        self.bound, self.span = bound, span

    @property
    def error(self) -> EvaluationError:
        """The corresponding error for an expression outside of steps, such as a property."""
        message = f"`{self.span.text}` goes past the {self.bound}: orders are finite in an instance"
        return EvaluationError("Q0607", message, self.span)


def evaluate_remaining(
    rest: Iterator[Value], uid: int, e: Env, body: Callable[..., object], *arguments: object
) -> None:
    """Evaluate the body of a loop for the elements after one that was cut off. Raises EvaluationError if one is
    undefined.

    So a bound does not hide an undefined operation at another element, and the order of the elements does not matter.
    """
    for e[uid] in rest:
        with suppress(CutOff):
            body(*arguments)


@contextmanager
def guard_recursion(spec: ir.Spec) -> Iterator[None]:
    """Turn a RecursionError during evaluation into a SpecError. Long chains of definitions can cause one."""
    try:
        yield
    except RecursionError:
        message = f"expressions are nested too deeply, through definitions that use other definitions: {stack_limit()}"
        hint = "shorten the chain of definitions"
        raise SpecError([Diagnostic("Q0508", message, spec.span, hint)]) from None
