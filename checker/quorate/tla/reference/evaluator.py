"""A module with its configuration, as initial states, successors and properties."""

import sys
from collections.abc import Collection, Container, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from dataclasses import dataclass, field
from functools import cached_property
from itertools import islice
from random import Random

from quorate.source import Span
from quorate.tla.effects.host import Host
from quorate.tla.errors import (
    BadConfiguration,
    IncompleteAction,
    Refusal,
    TooLarge,
    Undefined,
    Unsupported,
    false_assumption_error,
)
from quorate.tla.read.configuration import Configuration
from quorate.tla.read.modules import Module, Modules
from quorate.tla.reference import calls, effects, expressions, operators, reads, sets, steps, temporal
from quorate.tla.reference.machine import Machine, with_place
from quorate.tla.reference.named_steps import NamedSteps
from quorate.tla.reference.obstacles import Choice, DisabledChoice, find_disabled_choices, split_actions
from quorate.tla.reference.premises import InitialPremises
from quorate.tla.reference.reasons import FalseConjunct, Reason, find_false_conjuncts, reason_for, with_last_number
from quorate.tla.reference.scopes import Constant, Definition, Names, Scope, Variable
from quorate.tla.reference.temporal import Form
from quorate.tla.reference.terms import Frame, Term, read_term, resolve_name
from quorate.tla.values.forms import ModelValue, Order, State, Value

_MAX_LAST_NUMBER = 100
_RULES = calls.RULES | expressions.RULES | operators.RULES | sets.RULES | steps.RULES | temporal.RULES
_RULES |= effects.RULES


@dataclass
class _Specification:
    """The conjuncts of each kind. `next` has at most one. `whole` is the `SPECIFICATION`."""

    whole: Term | None = None
    init: list[tuple[Term, Frame]] = field(default_factory=list)
    next: list[tuple[Term, Frame]] = field(default_factory=list)
    temporal: list[tuple[Term, Frame]] = field(default_factory=list)


class Evaluator:
    """Evaluates the formulas of a model in given states.

    Its methods raise only a Refusal. Deep recursions need a high recursion limit in Python.
    """

    def __init__(
        self,
        modules: Modules,
        config: Configuration,
        order: Order,
        is_exact: bool = False,
        last_number: int | None = None,
        host: Host | None = None,
    ) -> None:
        """One that `is_exact` also follows TLC where a translation does not: numbers have 32 bits, `Print` evaluates
        what it shows, the entry of a function can be an action, and a constant is not one.

        With a `last_number`, it lists `Nat` and `Int` as far as that, except in assumptions. Membership is exact.
        Only with a `host`, it has the operators of `effects`.
        """
        self._root = Names(modules, config.settings, _RULES).root
        self._frame: Frame = ({},)
        self._terms: dict[str, Term] = {}
        self.left_out: Collection[str] = ()
        """The names by which fairness of the specification is left out."""
        self._drawn_starts: list[State] | None = None
        self._conjuncts: dict[tuple[Value, ...], list[temporal.Conjunct]] = {}
        self.variables = tuple(k for k, entry in self._root.context.declared.items() if isinstance(entry, Variable))
        self._config, self._machine = config, Machine(order, _RULES, len(self.variables), is_exact)
        self._machine.last_number, self._machine.host = last_number, host

    @property
    def choices(self) -> set[tuple[Span, Value]]:
        """The place and the result of each `CHOOSE` so far. Each was tested for a tie."""
        return self._machine.choices

    @property
    def ties(self) -> list[Span]:
        """The choices and folds whose result has depended on the order of values other than numbers."""
        return self._machine.ties

    @property
    def missed_keys(self) -> list[Span]:
        """The places of `EXCEPT` whose key was outside of the domain."""
        return [*self._machine.missed_keys]

    @property
    def ambiguous(self) -> list[Span]:
        """The choices and folds for which TLC may get another result, because its order is not known."""
        return self._machine.ambiguous

    @ambiguous.setter
    def ambiguous(self, places: list[Span]) -> None:
        self._machine.ambiguous = places

    @property
    def work(self) -> int:
        """The number of calls and rounds of loops so far."""
        return self._machine.work

    @work.setter
    def work(self, work: int) -> None:
        self._machine.work = work

    @property
    def max_work(self) -> int:
        """More `work` raises TooLarge."""
        return self._machine.max_work

    @max_work.setter
    def max_work(self, work: int) -> None:
        self._machine.max_work = work

    @contextmanager
    def work_limit(self, work: int) -> Iterator[None]:
        """Make more than this work raise TooLarge during a `with` block."""
        outer_limit = self.max_work
        self.max_work = min(self.max_work, self.work + work)
        try:
            yield
        finally:
            self.max_work = outer_limit

    def check_assumptions(self, work: int = sys.maxsize, known_true: Container[Span] = ()) -> list[Span]:
        """Evaluate the assumptions, each with this work, and return those that cannot be evaluated.

        It skips those that are `known_true`. Like TLC, it leaves out axioms, and the assumptions of instances. Raises
        Undefined if one is false.
        """
        unknown, self._machine.is_in_assumption = [], True
        if host := self._machine.host:
            host.registers.clear()  # the assumptions set them again
        for scope, node in self._root.context.assumptions:
            if (whole := read_term(node, scope)).span in known_true:
                continue
            with host.deciding_by_reference() if host else nullcontext():
                are_checked = [self._check_assumption(conjunct, work) for conjunct in _conjuncts_in(whole)]
            if not all(are_checked):
                unknown.append(whole.span)
        self._machine.is_in_assumption = False
        return unknown

    def _check_assumption(self, conjunct: Term, work: int) -> bool:
        """Return whether a conjunct of an assumption can be evaluated. Raises Undefined if it is false."""
        try:
            with self.work_limit(work), self._machine_in_state(conjunct, {}) as m:
                if not m.compile_test(conjunct)(self._frame):
                    raise false_assumption_error(conjunct.span)
        except Unsupported, TooLarge:
            return False
        return True

    def add_definition(self, module: Module, values: Iterable[ModelValue]) -> None:
        """Adds the only definition of a module to the root. It can name these model values."""
        root = self._root
        scope = Scope(module, root.context, root.depth, root)
        scope.entries.update((each.name, Constant(each)) for each in values if each.name not in root.entries)
        for unit in module.node.named_children:
            scope.add_unit(unit)
        root.entries[module.name] = scope.entries[module.name]

    def initial_states(self) -> Iterator[State]:
        if self._drawn_starts is not None:
            return iter(self._drawn_starts)
        return self._generate_states(self._specification.init, None)

    def draw_initial_states(self) -> list[State]:
        """Evaluate an initial predicate with random values or writes. Its states are from then on the initial ones."""
        self._drawn_starts = [*self._generate_states(self._specification.init, None)]
        return self._drawn_starts

    def last_initial_states(self, count: int, work: int) -> list[State]:
        """Return up to `count` initial states from the other end of each choice, as far as this work finds them."""
        m, states = self._machine, list[State]()
        m.is_backwards = True
        try:
            with self.work_limit(work), suppress(Refusal):
                states.extend(islice(self.initial_states(), count))
        finally:
            m.is_backwards = False
        return states

    def random_initial_states(self, count: int, work: int, rng: Random) -> list[State]:
        """Return up to `count` initial states, each from random choices, as far as this work finds them."""
        m, states = self._machine, list[State]()
        m.rng = rng
        try:
            with self.work_limit(work), suppress(Refusal):
                for number in range(count):
                    m.is_backwards = number % 2 == 1
                    states.extend(islice(self.initial_states(), 1))
        finally:
            m.rng, m.is_backwards = None, False
        return states

    def is_initial(self, state: State) -> bool:
        if self._drawn_starts is not None:
            return state in self._drawn_starts
        conjuncts = self._specification.init
        try:
            return bool(conjuncts) and all(self._holds(t, frame, [state], None) for t, frame in conjuncts)
        except Undefined, Unsupported:  # a test has no level, and `x = 1 \/ x = "a"` compares what TLC only assigns
            return state in self.initial_states()

    def successors(self, state: State) -> Iterator[State]:
        """Yield the successors of a state. Constraints are ignored, and a state can occur several times."""
        return self._generate_states(self._specification.next, dict(state))

    def is_step(self, before: State, after: State, work: int) -> bool:
        """Return whether an action is known to allow a step, with this work for each of its branches.

        Only the arguments of the action may come from a part of `Nat`.
        """
        t, frame = self._specification.next[0]
        with self._machine_in_state(t, dict(before)) as m:
            branches = [*split_actions(m, t, frame, Choice("Next"))]
        with self.without_last_number():
            for _, action, inner in branches:
                with suppress(Refusal), self.work_limit(work), self._machine_in_state(action, dict(before)) as m:
                    m.after = dict(after)
                    if m.compile_test(action)(inner):
                        return True
            for _, action, inner in branches:  # `x' = 1 \/ x' = "a"` compares what TLC only assigns
                with suppress(Refusal), self.work_limit(work):
                    if after in self._generate_states([(action, inner)], dict(before)):
                        return True
        return False

    def without_last_number(self) -> AbstractContextManager[None]:
        return with_last_number(self._machine, None)

    def list_numbers_past(self, largest: int) -> AbstractContextManager[None]:
        """Return a block that lists `Nat` and `Int` beyond a number, or not at all if that is too large."""
        last = max(self._machine.last_number or 0, largest + 2)
        return with_last_number(self._machine, last if last <= _MAX_LAST_NUMBER else None)

    def named_steps(self) -> NamedSteps:
        """Return the steps by the names and arguments of their actions. Constraints are ignored."""
        return NamedSteps(self._machine, *self._specification.next[0], self.variables)

    def named_successors(self, state: State) -> Iterator[tuple[Choice, State]]:
        """Yield the `successors` with their actions."""
        t, frame = self._specification.next[0]
        with self._machine_in_state(t, before := dict(state)) as m:
            branches = [*split_actions(m, t, frame, Choice("Next"))]
        for choice, action, inner in branches:
            yield from ((choice, after) for after in self._generate_states([(action, inner)], before))

    def disabled_choices(self, state: State) -> list[DisabledChoice]:
        """Return the choices of the actions that give no step from a state."""
        t, frame = self._specification.next[0]
        with self._machine_in_state(t, dict(state)) as m:
            return [*find_disabled_choices(m, t, frame, Choice("Next"), {})]

    def deciding_parts(self, state: State, after: State, name: str = "") -> list[reads.Part]:
        """Return what a definition reads in the first state of a step. Without a name, it is the next-state action."""
        t, frame = (self._term_for_name(name), self._frame) if name else self._specification.next[0]
        with self._machine_in_state(t, dict(state)) as m:
            m.after = dict(after)
            return reads.deciding_parts(m, t, frame)

    def value(self, name: str, state: State, after: State | None = None) -> Value:
        with self._machine_in_state(t := self._term_for_name(name), dict(state)) as m:
            m.after = dict(after or {})
            result: Value = m.compile(t)(self._frame)
            return result

    def holds(self, name: str, state: State, after: State | None = None) -> bool:
        """Return the value of a formula, which must be a Boolean."""
        with self._machine_in_state(t := self._term_for_name(name), dict(state)) as m:
            m.after = dict(after or {})
            return bool(m.compile_test(t)(self._frame))

    def false_conjuncts(self, name: str, state: State) -> list[FalseConjunct]:
        with self._machine_in_state(t := self._term_for_name(name), dict(state)) as m:
            return [*find_false_conjuncts(m, t, self._frame)]

    def satisfies(self, name: str, run: Sequence[State], loop_from: int) -> bool:
        """Whether a property holds for the behaviour that goes from the last state to `run[loop_from]` forever."""
        return all(self.conjunct_values(name, run, loop_from))

    def conjunct_values(
        self, name: str, run: Sequence[State], loop_from: int, *, liveness: bool = True
    ) -> Iterator[bool]:
        """Yield the value of each conjunct of a property. As in a search, those of safety come first."""
        parts = self._conjuncts_of(name, run[0])
        return (
            self._holds(t, frame, run, loop_from) for is_liveness, t, frame, _ in parts if liveness or not is_liveness
        )

    def explain_violation(
        self, name: str, run: Sequence[State], loop_from: int, forms: Container[Form]
    ) -> Reason | None:
        """Return the reason for the first false conjunct of a property that has one of these forms, or None."""
        for _, t, frame, witnesses in self._conjuncts_of(name, run[0]):
            with self._machine_in_state(t, dict(run[0])) as m:
                form = temporal.form_of(m, t, frame)
            if form in forms and not self._holds(t, frame, run, loop_from):
                with self._machine_on_run(t, run, loop_from) as m:
                    return reason_for(m, t, frame, witnesses)
        return None

    def explain_step_violation(self, name: str, before: State, after: State) -> Reason | None:
        """Return the reason for the first conjunct `[][A]_v` of a property that a step violates."""
        for _, t, frame, witnesses in self._conjuncts_of(name, before):
            with suppress(Undefined), self._machine_on_run(t, [before, after], 1) as m:
                if temporal.is_false_for_step(m, t, frame):
                    return reason_for(m, t, frame, witnesses)
        return None

    def find_unmet_premises(self, name: str) -> tuple[list[Span], bool]:
        """Return a premise for each temporal conjunct of a property that the initial states alone make true.

        The flag says that these are all of its temporal conjuncts.
        """
        with self._machine_in_state(whole := self._term_for_name(name), {}) as m:
            by_place = dict[Span, list[temporal.Conjunct]]()  # the cases of an `\\A` count as one
            for part in (each for each in self._split_property(whole) if each.is_liveness):
                by_place.setdefault(part.term.span, []).append(part)
        premises = {place: InitialPremises(m) for place in by_place}

        def drop_if_demanding(place: Span, state: State) -> None:
            with self._machine_in_state(whole, dict(state)):
                if any(premises[place].may_demand(part.term, part.frame) for part in by_place[place]):
                    del premises[place]

        for place in by_place:  # most conjuncts have no premise, and `Init` can be slow
            with suppress(Refusal):
                drop_if_demanding(place, {})
        for state in self.initial_states() if premises else ():
            for place in [*premises]:
                drop_if_demanding(place, state)
            if not premises:
                break
        return [next(iter(each.unmet)) for each in premises.values() if each.unmet], len(premises) == len(by_place)

    def _conjuncts_of(self, name: str, first: State) -> list[temporal.Conjunct]:
        if (key := (name, *first.values())) not in self._conjuncts:
            with self._machine_in_state(whole := self._term_for_name(name), dict(first)):
                self._conjuncts[key] = sorted(self._split_property(whole), key=lambda part: part[0])
        return self._conjuncts[key]

    def _split_property(self, whole: Term) -> list[temporal.Conjunct]:
        return temporal.conjuncts(self._machine, whole, self._frame, self._specification.whole)

    def violated_fairness(self, run: Sequence[State], loop_from: int) -> Span | None:
        """Return the place of a temporal conjunct of the specification that a lasso violates, or None.

        `Init` and `[][Next]_v` do not count.
        """
        for t, frame in self._specification.temporal:
            with self._machine_on_run(t, run, loop_from) as m:
                if not temporal.holds_without(m, t, frame, self.left_out):
                    return t.span
        return None

    def evaluate_liveness(self, names: Iterable[str], run: Sequence[State]) -> None:
        """Evaluate each part of these properties and of the specification's fairness, on a run that repeats itself.

        Raises the first error, which the value of the whole formula may not need.
        """
        for t in map(self._term_for_name, names):
            with self._machine_on_run(t, run, 0) as m:
                temporal.evaluate_parts(m, t, self._frame, ())
        for t, frame in self._specification.temporal:
            with self._machine_on_run(t, run, 0) as m:
                temporal.evaluate_parts(m, t, frame, self.left_out)

    def _holds(self, t: Term, frame: Frame, run: Sequence[State], loop_from: int | None) -> bool:
        with self._machine_on_run(t, run, loop_from) as m:
            return bool(m.compile_test(t)(frame))

    @contextmanager
    def _machine_on_run(self, t: Term, run: Sequence[State], loop_from: int | None) -> Iterator[Machine]:
        with self._machine_in_state(t, dict(run[0])) as m:
            if loop_from is not None:
                m.run, m.loop_from = [dict(each) for each in run], loop_from
                temporal.move_to_position(m, 0)
            yield m

    def _generate_states(self, conjuncts: list[tuple[Term, Frame]], before: State | None) -> Iterator[State]:
        """Yield the states that satisfy some conjuncts: the successors of `before`, or without it the initial ones."""
        if not conjuncts:
            return
        place, states = conjuncts[0][0], None
        while True:
            with self._machine_in_state(place, before or {}) as m:
                m.is_initial = before is None
                states = states or steps.run_in_sequence(
                    [(steps.compile_step(m, t), frame) for t, frame in conjuncts], {}
                )
                if (state := next(states, None)) is None:
                    return
                if len(state) < len(self.variables):
                    name = next(variable for variable in self.variables if variable not in state)
                    if before is None:
                        raise Undefined(f"an initial state has no value for `{name}`", None, f"add `{name} = ...`")
                    subject, span = steps.action_omitting(m, *conjuncts[0], {}, name)
                    hint = f"add `UNCHANGED {name}` to {subject}"
                    raise IncompleteAction(f"{subject} gives `{name}` no value", span, hint)
            yield {name: state[name] for name in self.variables}

    @contextmanager
    def _machine_in_state(self, t: Term, state: State) -> Iterator[Machine]:
        """Yield the machine, set to a state. Errors in the `with` block get the place of the term."""
        m = self._machine
        m.now, m.after, m.is_initial, m.run = state, {}, False, ()
        try:
            yield m
        except Refusal as error:
            raise with_place(error, t) from None
        except RecursionError:
            raise with_place(calls.too_deep_error(), t) from None
        finally:
            if m.met_incomparable:  # in a lazy set, after its own term had ended
                m.flag_incomparable(t)

    def _term_for_name(self, name: str) -> Term:
        if name not in self._terms:
            with self._machine_in_state(Term("module", self._root.module.node.named_children[1], self._root), {}):
                t = resolve_name(
                    [(part, ()) for part in name.split("!")], self._root.module.node.named_children[1], self._root
                )
                if t.detail is None:
                    raise BadConfiguration(f"`{name}` is not defined", None, "define it, or correct the configuration")
            if isinstance(t.detail, Definition):
                t.node, t.scope = t.detail.node, t.detail.scope
            self._terms[name] = t
        return self._terms[name]

    @cached_property
    def _specification(self) -> _Specification:
        config, specification = self._config, _Specification()
        if config.init and config.next:
            specification.init.append((self._term_for_name(config.init.text), self._frame))
            specification.next.append((self._term_for_name(config.next.text), self._frame))
        elif config.specification:
            with self._machine_in_state(t := self._term_for_name(config.specification.text), {}):
                specification.whole = t
                self._sort_conjuncts(t, self._frame, specification)
        return specification

    def _sort_conjuncts(self, t: Term, frame: Frame, specification: _Specification, is_kept: bool = True) -> None:
        m = self._machine
        is_kept = is_kept and not temporal.is_left_out(m, t, frame, self.left_out)
        t, frame = calls.unfold(m, t, frame)
        boxed, inner = calls.unfold(m, t.parts[0], frame) if t.kind == "\\always" else (t, frame)
        if t.kind == "\\land":
            for part in t.parts:
                self._sort_conjuncts(part, frame, specification, is_kept)
        elif boxed.kind == "step_expr_or_stutter" and not specification.next:
            specification.next.append((boxed.parts[0], inner))
        elif not temporal.is_temporal_in(m, t, frame):
            specification.init.append((t, frame))
        elif is_kept:
            specification.temporal.append((t, frame))


def _conjuncts_in(t: Term) -> list[Term]:
    return [conjunct for part in t.parts for conjunct in _conjuncts_in(part)] if t.kind == "\\land" else [t]
