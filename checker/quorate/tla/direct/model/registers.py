"""The uses of numbered registers that a search allows.

TLC evaluates a formula more or less often than Quorate, and in another order. So a register that a search changes can
be read only if it is a flag, a maximum, a minimum or a counter, and only by its own update or after the search.

So the evaluator in C needs no changing registers. Each `TLCGet` has the value from before the search, and each `TLCSet`
only records what it stores. An update that compares with that old value stores more numbers, but the same extreme.
"""

from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from enum import Enum, auto
from functools import partial
from typing import NamedTuple

from quorate.source import Span
from quorate.tla.direct.model.counters import Increase, find_increase, find_zero_tests, has_negative_count, merge_counts
from quorate.tla.direct.model.graph import Code, Node, walk_nodes
from quorate.tla.effects.operators import CACHED_BY_TLC, Effect
from quorate.tla.errors import Unsupported, UntranslatedEffect
from quorate.tla.resolve.expressions import Definition, Expr, Op, walk_reachable
from quorate.tla.values.forms import Value

ALL_REGISTERS_KEY = "all"
_HINT = "keep a flag or a maximum, as in `IF n > TLCGet(1) THEN TLCSet(1, n) ELSE TRUE`, for a `POSTCONDITION` to read"
_CONNECTIVES = frozenset({Op.AND, Op.OR, Op.NOT, Op.IMPLIES, Op.IF})


def refuse_updates_in_values(formulas: Iterable[Expr]) -> None:
    """Raise Unsupported unless each `TLCSet` of some assumptions or postconditions is in their plain formulas.

    Within a value, TLC evaluates other parts than Quorate.
    """
    todo, seen = [*formulas], set[Expr]()
    while todo:
        if (e := todo.pop()) in seen:
            continue
        seen.add(e)
        values = e.args
        if e.op in _CONNECTIVES:
            todo, values = [*todo, *e.args], ()
        elif e.op in (Op.FORALL, Op.EXISTS):
            todo, values = [*todo, e.args[-1]], e.args[:-1]
        elif e.op is Op.CALL and isinstance(e.data, Definition):
            todo.append(e.data.body)
        if update := _find_update(values):
            message = "this `TLCSet` is not supported within a value, since TLC may evaluate it at other times"
            raise Unsupported(message, update.span, "write it as a conjunct")


def refuse_updates_in_several_modules(assumptions: Iterable[Definition]) -> None:
    """Raise Unsupported if assumptions of two files set registers. TLC repeats those of a module for each `EXTENDS`."""
    spans = [each.span for each in assumptions if each.span and _find_update([each.body])]
    for span in spans:
        if span.source.name != spans[0].source.name:
            message = "only the assumptions of one module can use `TLCSet`, since TLC may repeat some"
            raise Unsupported(message, span, f"move this one to `{spans[0].source.name}`")


def _find_update(formulas: Iterable[Expr]) -> Expr | None:
    """Return a `TLCSet` that formulas can evaluate, or None."""
    return next((e for e in _expressions_in(formulas) if _is_call(e, Effect.SET)), None)


def _expressions_in(formulas: Iterable[Expr]) -> Iterator[Expr]:
    return (e for e in walk_reachable([*formulas]) if isinstance(e, Expr))


def _is_call(e: Expr, effect: Effect) -> bool:
    return isinstance(e.data, UntranslatedEffect) and e.data.effect is effect


class RegisterCall(NamedTuple):
    """A `TLCSet` with its `value`, or a `TLCGet`. Without a `number`, it can be about any register."""

    node: Node
    number: int | None
    key: Node
    value: Node | None
    span: Span | None


class _Extreme(Enum):
    MAXIMUM = auto()
    MINIMUM = auto()


class _Update(NamedTuple):
    """A `TLCSet` that stores an `operand`, or only the `extreme` of that and the register, or has an `increase`."""

    call: RegisterCall
    operand: Node
    extreme: _Extreme | None = None
    increase: Increase | None = None

    @property
    def inputs(self) -> Sequence[Node]:
        """The nodes that it evaluates, apart from the old value of its register."""
        return self.call.key, *((*self.increase.amounts, *self.increase.keys) if self.increase else [self.operand])


class RegisterUpdates:
    """The updates of the registers in a search."""

    def __init__(self, updates: Sequence[_Update] = ()) -> None:
        self._updates = updates

    @property
    def are_all_counts(self) -> bool:
        return bool(self._updates) and all(each.increase for each in self._updates)

    def reads_counter(self, postconditions: Sequence[Expr]) -> bool:
        return any(self._counts_of(number) for number in _numbers_read(postconditions))

    def needs_exact_count(self, postconditions: Sequence[Expr], before: Mapping[int, Value]) -> bool:
        """Whether postconditions depend on more than which counts are above 0. `before` has the first counts."""
        expressions = [*_expressions_in(postconditions)]
        zero_tests = {*find_zero_tests(expressions)}
        for e in expressions:
            for number in _numbers_read_by(e):
                if counts := self._counts_of(number):
                    is_known = number is not None and not has_negative_count(before.get(number, 0))
                    if not (is_known and e in zero_tests and all(each.is_fixed for each in counts)):
                        return True
        return False

    def _counts_of(self, number: int | None) -> list[Increase]:
        return [each.increase for each in _updates_of(number, self._updates) if each.increase]

    def _commutes_with_all(self, update: _Update) -> bool:
        return all(_commute(update, other) for other in _updates_of(update.call.number, self._updates))

    def refuse_reads(self, postconditions: Sequence[Expr]) -> None:
        """Raise Unsupported if a postcondition can read a register that depends on the order of the search."""
        for number in _numbers_read(postconditions):
            for update in _updates_of(number, self._updates):
                if not self._commutes_with_all(update):
                    message = "this `TLCSet` is not supported, because its register depends on the order of the search"
                    raise Unsupported(message, update.call.span, _HINT)

    def can_be_recorded(self, formulas: Sequence[Expr], calls: Container[Node]) -> bool:
        """Whether a search of some formulas has TLC's results if it only records the updates.

        TLC keeps the value of a name for a register, and that of a `TLCEval`, so a later update may compare with an
        outdated number. It can also store a set or a function whose `calls` it evaluates later.
        """
        if any(each.call.number is None or each.call.number < 0 for each in self._updates):
            return False
        stored = (each.operand for each in self._updates if not (each.extreme or each.increase))
        if any(n in calls for n in walk_nodes(stored)):
            return False
        readers = [each for each in self._updates if each.extreme or each.increase]
        if not all(map(self._commutes_with_all, readers)):
            return False
        return not (_may_name_register(formulas, {x.call.number for x in readers}) or _may_cache_register(formulas))

    def apply(self, before: Mapping[int, Value], stored_by: Callable[[Node], Sequence[Value]]) -> dict[int, Value]:
        """Return the registers after a search. Those that no postcondition may read keep their values."""
        registers = dict(before)
        for call, _, extreme, increase in filter(self._commutes_with_all, self._updates):
            assert call.number is not None
            if increase:
                if increase.is_fixed and (values := stored_by(call.node)):
                    registers[call.number] = merge_counts(registers[call.number], values[0])
            elif values := stored_by(call.node):
                choose = max if extreme is _Extreme.MAXIMUM else min
                registers[call.number] = choose(registers[call.number], *values) if extreme else values[0]  # type: ignore[type-var]
        return registers


class RegisterRules:
    """Refuses the uses of registers whose result can depend on the number or the order of evaluations."""

    def __init__(self, calls: Mapping[Node, RegisterCall], values: Iterable[Node]) -> None:
        self._calls = calls
        self._values = values

    def check(self, formulas: Sequence[Node], properties: Sequence[Node]) -> RegisterUpdates:
        """Return the updates, or raise Unsupported. `formulas` are all that a search evaluates, also `properties`."""
        tests = (n for n in walk_nodes(formulas) if n.code in (Code.ENABLED, Code.BOX, Code.ANGLE))
        for n in walk_nodes([*properties, *tests, *self._values]):
            call = self._calls.get(n)
            if n.code is Code.EXIT or (call and call.value):
                message = "this `TLCSet` is not supported where it is used, since TLC may evaluate it at other times"
                hint = "write it as a conjunct of `Next` or of a constraint, outside of quantifiers and values"
                raise Unsupported(message, call.span if call else n.span, hint)
        updates, reads = self._classify(formulas)
        for read in reads:
            if _updates_of(read.number, updates):
                register = "its register" if read.number is None else f"its register {read.number}"
                message = f"this `TLCGet` is not supported, because the search changes {register}"
                raise Unsupported(message, read.span, _HINT)
        for count in (each for each in updates if each.increase):
            if other := next((each for each in _updates_of(count.call.number, updates) if not each.increase), None):
                message = f"this `TLCSet` is not supported, because another one counts in register {count.call.number}"
                raise Unsupported(message, other.call.span, "give it a register of its own")
        return RegisterUpdates(updates)

    def _classify(self, formulas: Sequence[Node]) -> tuple[list[_Update], list[RegisterCall]]:
        """Return the updates, and the reads other than that of an extreme or a count by its own update."""
        updates, reads = list[_Update](), list[RegisterCall]()
        todo, seen = [*formulas], set[Node]()
        while todo:
            if (n := todo.pop()) in seen:
                continue
            seen.add(n)
            if update := self._as_update(n):
                updates.append(update)
                todo += update.inputs
            else:
                reads += [self._calls[n]] if n in self._calls else []
                todo += n.parts_and_body
        return updates, reads

    def _as_update(self, n: Node) -> _Update | None:
        if (call := self._calls.get(n)) and call.value:
            increase = None if call.number is None else find_increase(call.value, partial(self._is_read_of, call))
            return self._as_extreme(call, _choice_in(call.value)) or _Update(call, call.value, increase=increase)
        if n.code is not Code.CASE or len(n.parts) != 3:
            return None
        test, then, otherwise = n.parts
        for stores, rests, is_then in ((then, otherwise, True), (otherwise, then, False)):
            call = self._calls.get(stores.parts[0] if stores.code is Code.AND and len(stores.parts) == 1 else stores)
            if call and call.value and rests.code is Code.LITERAL and rests.detail is True:
                kept = next((each for each in test.parts if each is not call.value), test)
                choice = _choice(test, *((call.value, kept) if is_then else (kept, call.value)))
                return self._as_extreme(call, choice)
        return None

    def _is_read_of(self, update: RegisterCall, n: Node) -> bool:
        return (read := self._calls.get(n)) is not None and not read.value and read.key is update.key

    def _as_extreme(self, call: RegisterCall, choice: _Choice | None) -> _Update | None:
        """Return the update for a `TLCSet` that chooses between its own register and another number."""
        if choice:
            for old, new in (choice.operands, choice.operands[::-1]):
                if self._is_read_of(call, old):
                    return _Update(call, new, choice.extreme)
        return None


class _Choice(NamedTuple):
    extreme: _Extreme
    operands: tuple[Node, ...]


def _choice(test: Node, then: Node, otherwise: Node) -> _Choice | None:
    """Return what `IF test THEN then ELSE otherwise` chooses, if the test compares these two."""
    if test.code not in (Code.LESS, Code.AT_MOST, Code.GREATER, Code.AT_LEAST) or {*test.parts} != {then, otherwise}:
        return None
    larger = test.parts[test.code in (Code.LESS, Code.AT_MOST)]
    return _Choice(_Extreme.MAXIMUM if then is larger else _Extreme.MINIMUM, test.parts)


def _choice_in(value: Node) -> _Choice | None:
    """Return what an `IF` chooses, or a `CHOOSE a \\in S : \\A b \\in S : a >= b` for a set of two."""
    if value.code is Code.CASE and len(value.parts) == 3:
        return _choice(*value.parts)
    if value.code is Code.CHOOSE and len(value.parts) == 3:
        name, among, test = value.parts
        if among.code is Code.SET and len(among.parts) == 2 and test.code is Code.FORALL and test.parts[1] is among:
            choice = _choice(test.parts[2], name, test.parts[0])
            return choice and choice._replace(operands=among.parts)
    return None


def _updates_of(number: int | None, updates: Iterable[_Update]) -> list[_Update]:
    return [each for each in updates if number is None or each.call.number in (None, number)]


def _commute(first: _Update, second: _Update) -> bool:
    """Whether two updates give one result in any order and however often they are made, or both only count."""
    if first.increase or second.increase:
        return bool(first.increase and second.increase)
    is_same_flag = first.operand is second.operand and not first.operand.reads
    return first.extreme is second.extreme and (first.extreme is not None or is_same_flag)


def _may_name_register(formulas: Sequence[Expr], numbers: Container[int | None]) -> bool:
    """Whether a `TLCGet` of these registers is written elsewhere than in a `TLCSet` or as an operand of a condition."""
    expressions = [*_expressions_in(formulas)]
    in_updates = [e for e in expressions if _is_call(e, Effect.SET)]
    for e in in_updates:  # the list grows
        in_updates += e.args
    tests = (e.args[0] for e in expressions if e.op in (Op.IF, Op.IMPLIES) and e.args[0].op is Op.COMPARE)
    unnamed = {*in_updates, *(operand for test in tests for operand in test.args)}
    keys = (e.args[0] for e in expressions if _is_call(e, Effect.GET) and e not in unnamed)
    return any(key.op is not Op.LITERAL or key.data in numbers for key in keys)


def _may_cache_register(formulas: Sequence[Expr]) -> bool:
    """Whether a use of a register can be within an operator whose value TLC keeps, or have one in its arguments."""

    def is_cached(e: Expr) -> bool:
        return isinstance(e.data, Definition) and e.data.span is None and e.data.name in CACHED_BY_TLC

    def is_use(e: Expr) -> bool:
        return _is_call(e, Effect.GET) or _is_call(e, Effect.SET)

    expressions = [*_expressions_in(formulas)]
    return any(
        any(map(is_inner, _expressions_in(part for e in filter(is_outer, expressions) for part in e.args)))
        for is_outer, is_inner in ((is_cached, is_use), (is_use, is_cached))
    )


def _numbers_read(formulas: Sequence[Expr]) -> Iterator[int | None]:
    """Yield the numbers of the registers that formulas can read, with None for any."""
    return (number for e in _expressions_in(formulas) for number in _numbers_read_by(e))


def _numbers_read_by(e: Expr) -> Iterator[int | None]:
    if _is_call(e, Effect.GET):
        key = e.args[0].data if e.args[0].op is Op.LITERAL else ALL_REGISTERS_KEY
        if key == ALL_REGISTERS_KEY or type(key) is int:
            yield key if isinstance(key, int) else None
    elif e.op is Op.UNSUPPORTED and not isinstance(e.data, UntranslatedEffect):
        yield None  # such as `TLCGet` as an argument, which the reference evaluator has
