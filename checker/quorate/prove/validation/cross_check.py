"""Cross-check of a proof: the interpreter evaluates the proved properties in the first states of some instances.

It shares nothing with the translation into logic, so it notices a false proof whatever its cause, if a short run of a
small instance shows it. A proof covers all instances, so their limits and their `only` do not apply.
"""

import signal
import threading
import traceback
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial
from itertools import islice, product
from types import FrameType
from typing import assert_never

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import Instance, default_instance, instantiate
from quorate.interpret.interpreter import FailedStep, Interpreter, State
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.passes.unbounded import with_symbolic_bounds
from quorate.language.traverse import walk_parts
from quorate.source import SpecError
from quorate.support.breadth_first import BreadthFirst
from quorate.support.host import IN_BROWSER, thread_time

_MIN_STATES, _MAX_STATES = 50, 500  # for each instance
_MAX_INITIAL = 100  # leaves capacity for their successors
_TOO_MANY_SUBSETS = "Q0612"  # a limit of the interpreter, which proofs do not have


class FalseProof(Exception):
    """The interpreter contradicts a proof. This is a bug in Quorate, so there is no verdict."""


def cross_check(spec: ir.Spec, proved: Sequence[ir.Property], seconds: float, *, complete: bool) -> bool:
    """Evaluate the properties for about `seconds` of CPU time, and return whether there was a state to do so in.

    The instances are those of the spec, the smallest first, and one with a few elements of each sort. `complete`: all
    obligations are proved, so no operation may be undefined either. Raises FalseProof.
    """
    instances, end, checked = _instance_factories(with_symbolic_bounds(spec)), thread_time() + seconds, False
    for done, instance in enumerate(instances):
        begin, waiting = thread_time(), len(instances) - done
        if waiting == 1 and not checked:  # a pause of the garbage collector can have used up the time
            end = begin + seconds
        left = end - begin
        # Each instance gets an equal share, but a large spec may need most of the time to reach its first states.
        with suppress(_OutOfTime, SpecError, RecursionError), _time_limit(left if waiting == 1 else 0.8 * left):
            for count, _ in enumerate(_PropertyTester(Interpreter(instance()), proved, complete).check_first_states()):
                checked = True
                if thread_time() > (end if count < _MIN_STATES else begin + left / waiting):
                    break
    return checked


def _instance_factories(spec: ir.Spec) -> list[Callable[[], Instance]]:
    declared = sorted(spec.instances, key=lambda decl: sum(size for _, size in decl.sizes))
    return [*(partial(instantiate, spec, decl) for decl in declared), partial(_small_instance, spec)]


class _PropertyTester:
    """Compares the proved properties with their values in one instance."""

    def __init__(self, interpreter: Interpreter, proved: Sequence[ir.Property], complete: bool) -> None:
        self.interpreter, self.complete = interpreter, complete
        self.invariants = [(p.name, interpreter.predicate(p.clauses)) for p in proved if p.kind != "step"]
        self.steps = [(p.name, interpreter.step_predicate(p.clauses)) for p in proved if p.kind == "step"]

    def check_first_states(self) -> Iterator[State]:
        """The first states in breadth-first order, each as soon as the properties are true in it."""
        states = BreadthFirst(islice(self.interpreter.initial(), _MAX_INITIAL))
        for state, _ in states:
            for name, holds in self.invariants:
                self.require_holds(name, holds, state)
            yield state
            expansion = self.interpreter.expand(state)
            if expansion.has_error and self.complete and self.has_undefined_step(state):
                raise self.make_error("all steps were proved to be defined, but one is undefined or out of range")
            for _, after in expansion.steps:
                for name, keeps in self.steps:
                    self.require_holds(name, keeps, state, after)
                if len(states) < _MAX_STATES:
                    states.add(after, state)

    def has_undefined_step(self, state: State) -> bool:
        steps = (*self.interpreter.steps(state), *self.interpreter.constraint_cut_steps(state))
        return any(isinstance(step, FailedStep) and step.error.code != _TOO_MANY_SUBSETS for step in steps)

    def require_holds(self, name: str, holds: Callable[..., bool], *states: State) -> None:
        try:
            if not holds(*states):
                raise self.make_error(f"`{name}` was proved, but is violated")
        except EvaluationError as error:
            if self.complete and error.code != _TOO_MANY_SUBSETS:
                raise self.make_error(f"`{name}` was proved, but is undefined") from None

    def make_error(self, what: str) -> FalseProof:
        instance = self.interpreter.instance
        sizes = ", ".join(f"{name} = {size}" for name, size in instance.sizes)
        return FalseProof(f"{what} in the instance `{instance.decl.name}`" + (f" ({sizes})" if sizes else ""))


# --- an instance for any spec -----------------------------------------------------------------------


def _small_instance(spec: ir.Spec) -> Instance:
    """The first of some small instances that satisfies the assumptions. Raises SpecError if none does."""
    assumed = tuple(p for p in spec.properties if p.kind == "assume")
    named = (int(e.value) for e in walk_parts(assumed) if isinstance(e, ir.Const) and isinstance(e.type, ty.Int))
    lows = dict.fromkeys((2, 0, *(near for number in named for near in (number, number - 1, -number - 1))))
    choices = [dict.fromkeys(bound_integer_constant(c, low, low + 1) for low in lows) for c in spec.constants]
    for constants, size in product(islice(product(*choices), 100), (2, 3, 1, 4)):
        sizes = {s.name: size for s in spec.sorts} | {o.name: size + 1 for o in spec.orders} | spec.fixed_sizes
        with suppress(SpecError):
            decl = replace(default_instance(spec), sizes=tuple(sizes.items()))
            return instantiate(replace(spec, constants=constants), decl)
    return instantiate(spec, default_instance(spec))


def bound_integer_constant(constant: ir.ConstantDecl, low: int, high: int) -> ir.ConstantDecl:
    """The constant with a range in place of the type Int, so that its values can be listed."""
    ends = (ir.Const(n, type=ty.Int(), span=constant.span) for n in (low, high))
    return replace(constant, type=_replace_int_with_range(constant.type, ty.Range(*ends)))


def _replace_int_with_range(type_: ty.Type, integers: ty.Range) -> ty.Type:
    match type_:
        case ty.Int():
            return integers
        case ty.Option(item) | ty.Set(item) | ty.Seq(_, item):
            return replace(type_, item=_replace_int_with_range(item, integers))
        case ty.Map(key, value):
            return ty.Map(key, _replace_int_with_range(value, integers))
        case ty.Bool() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
            return type_
        case ty.Record() | ty.Message() | ty.Bag() | ty.Queue():
            return type_  # their fields are declared elsewhere
        case _:
            assert_never(type_)


# --- time -------------------------------------------------------------------------------------------


class _OutOfTime(Exception):
    pass


@contextmanager
def _time_limit(seconds: float) -> Iterator[None]:
    """Raise _OutOfTime in the body after some seconds of CPU time, because one formula can take minutes to evaluate.

    Only the main thread can be interrupted. Elsewhere, the body must limit itself. Code of libraries is left alone,
    because the garbage collector may have called it, and would print the exception. So is this module, since a
    signal can arrive while the last one is handled.
    """
    end, running = thread_time() + seconds, True

    def look_at_clock(_: int, frame: FrameType | None) -> None:
        nonlocal running
        module = frame.f_globals.get("__name__", "") if frame else ""
        if running and thread_time() > end and module.startswith("quorate.") and module != __name__:
            if any(each.f_globals.get("__name__") == "weakref" for each, _ in traceback.walk_stack(frame)):
                return  # its callbacks hash terms, and Python discards their exceptions
            running = False
            raise _OutOfTime

    if seconds <= 0:
        raise _OutOfTime
    if IN_BROWSER or threading.current_thread() is not threading.main_thread():
        yield
        return
    before = signal.signal(signal.SIGVTALRM, look_at_clock)
    try:
        signal.setitimer(signal.ITIMER_VIRTUAL, 0.005, 0.005)
        yield
    finally:
        running = False
        signal.setitimer(signal.ITIMER_VIRTUAL, 0)
        signal.signal(signal.SIGVTALRM, before)
