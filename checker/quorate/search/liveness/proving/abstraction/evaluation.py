"""The interpreter's evaluator for states with unknown numbers, and without their messages.

An `Opaque` value cannot be hashed, so it never gets into the interpreter's sets.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from functools import reduce
from typing import Any

from quorate.interpret.closures import Env, Eval, StateValues
from quorate.interpret.domains import Domains, Value
from quorate.interpret.evaluate import Evaluator
from quorate.interpret.interpreter import cutoff_as_error
from quorate.interpret.spans import span_text
from quorate.language import ir
from quorate.language import types as t
from quorate.language.ir import build
from quorate.language.traverse import children, rebuild
from quorate.search.liveness.proving.abstraction.forgotten import ForgottenCollection, can_grow, is_counter
from quorate.search.liveness.proving.abstraction.zones import Cases, Opaque, Unsupported, refuse

_METHODS: dict[type, Callable[..., Value]] = {
    ir.Length: ForgottenCollection.length,
    ir.At: ForgottenCollection.at,
    ir.WithAt: ForgottenCollection.with_entry,
    ir.Append: ForgottenCollection.append,
    ir.Suffix: ForgottenCollection.suffix,
    ir.Prefix: ForgottenCollection.prefix,
}


class ListSet(Opaque):
    """A set whose members can only be compared."""

    def __init__(self, distinct: Iterable[Value]) -> None:
        self._items = [*distinct]

    def __iter__(self) -> Iterator[Value]:
        return iter(self._items)

    def __len__(self) -> int:
        return len(self._items)

    def __bool__(self) -> bool:
        return bool(self._items)

    def __or__(self, other: Iterable[Value]) -> ListSet:
        return ListSet([*self, *(ListSet(other) - self)])

    def __and__(self, other: Iterable[Value]) -> ListSet:
        return ListSet(item for item in self if item in [*other])

    def __sub__(self, other: Iterable[Value]) -> ListSet:
        return ListSet(item for item in self if item not in [*other])

    def __rsub__(self, other: Iterable[Value]) -> ListSet:
        return ListSet(other) - self

    def __le__(self, other: Iterable[Value]) -> bool:
        return not self - other

    def __ge__(self, other: Iterable[Value]) -> bool:
        return ListSet(other) <= self

    def __eq__(self, other: Any) -> bool:
        if isinstance(other, ForgottenCollection):
            return other == self
        return other is not None and len(self) == len(other) and self <= other

    __ror__, __rand__ = __or__, __and__


class SentMessages(Opaque):
    """A set, bag or queue of messages during a step. It has only those that the step has `added`, with their kinds.

    A step can only compare it with its old value. After an update, that has either result.
    """

    def __init__(self, cases: Cases, added: tuple[tuple[str, Value], ...] = (), *, emptied: bool = False) -> None:
        self._cases, self.added, self.emptied = cases, added, emptied

    def with_added(self, *added: tuple[str, Value]) -> SentMessages:
        return SentMessages(self._cases, (*self.added, *added), emptied=self.emptied)

    def __eq__(self, other: object) -> bool:
        return self is other or self._cases.split_case()


class CaseEvaluator(Evaluator):
    """Evaluates expressions with unknown numbers in the current case, and counts the work."""

    def __init__(self, domains: Domains, reads: Mapping[str, Eval], cases: Cases) -> None:
        super().__init__(domains, reads)
        self._cases = cases
        self._compile_cache: dict[int, tuple[ir.Expr, Eval]] = {}

    def _compile(self, expr: ir.Expr) -> Eval:
        if id(expr) not in self._compile_cache:
            self._cases.meter.spend(10)
            self._compile_cache[id(expr)] = expr, self._with_name(expr, self._compile_uncached(expr))
        return self._compile_cache[id(expr)][1]

    def _with_name(self, expr: ir.Expr, evaluate: Eval) -> Eval:
        """Return the function that names the expression if it is an unsupported operation on numbers."""
        if not any(self._has_numbers(operand.type) for operand in children(expr)):
            return evaluate

        def named(s: StateValues, e: Env) -> Value:
            try:
                return evaluate(s, e)
            except Unsupported as error:
                raise error.with_default(f"`{' '.join(span_text(expr.span).split())}`", expr.span) from None

        return named

    def _compile_uncached(self, expr: ir.Expr) -> Eval:
        compile_expr, cases = self._compile, self._cases
        match expr:
            case ir.Next(operand) if is_counter(self.spec, expr.type):
                number = compile_expr(operand)
                return lambda s, e: number(s, e) + 1
            case ir.SetLiteral(items):
                parts = [*map(compile_expr, items)]
                return lambda s, e: self.set_of([part(s, e) for part in parts])
            case ir.Binary("in", item, whole) if self._has_numbers(item.type):
                value = compile_expr(item)
                values = self.compile_set(whole)
                return lambda s, e: _is_in(value(s, e), values(s, e))
            case (
                ir.Length(whole)
                | ir.At(whole)
                | ir.WithAt(whole)
                | ir.Append(whole)
                | ir.Suffix(whole)
                | ir.Prefix(whole)
            ) if can_grow(self.spec, whole.type):
                return self._compile_growing(expr)
            case ir.Binary("union", ir.Read() as whole, new, type=t.Set(t.Message())) | ir.BagWithAll(whole, new):
                return self._compile_send(compile_expr(whole), t.component_types(expr.type)[0], compile_expr(new))
            case ir.BagWith(whole, new) | ir.Enqueue(whole, new):
                message = compile_expr(new)
                return self._compile_send(compile_expr(whole), new.type, lambda s, e: [message(s, e)])
            case ir.Recur() | ir.Closure() | ir.MapOf():
                return self._with_metering(super()._compile(expr))
            case ir.BagWithout(whole) | ir.Dequeue(whole):
                store = compile_expr(whole)
                return lambda s, e: store(s, e).with_added()
            case ir.Empty():
                return lambda s, e: SentMessages(cases, emptied=True)
            case _:
                return super()._compile(expr)

    def _compile_send(self, store: Eval, kind: t.Type, messages: Eval) -> Eval:
        assert isinstance(kind, t.Message)
        outside = self.domains.range_checker(kind) or (lambda _: None)

        def with_more(s: StateValues, e: Env) -> Value:
            old, new = store(s, e), [*messages(s, e)]
            return refuse() if any(map(outside, new)) else old.with_added(*((kind.name, message) for message in new))

        return with_more

    def _compile_growing(self, expr: ir.Expr) -> Eval:
        """Compile an operation on a sequence or map that may be forgotten.

        Any other map has only the keys of the instance.
        """
        whole, *others = children(expr)
        name = ir.Binder("whole", whole.type, None, expr.span)
        usual = super()._compile(rebuild(expr, [build.use(name), *others])) if isinstance(whole.type, t.Seq) else refuse
        collection = self._compile(whole)
        method = _METHODS[type(expr)]
        arguments = [
            cutoff_as_error(self._compile(operand)) for operand in others
        ]  # the end of an order must not hide a bad key

        def operation(s: StateValues, e: Env) -> Value:
            value = e[name.uid] = collection(s, e)
            return (
                method(value, *[argument(s, e) for argument in arguments])
                if isinstance(value, ForgottenCollection)
                else usual(s, e)
            )

        return operation

    def _with_metering(self, evaluate: Eval) -> Eval:
        def counted(s: StateValues, e: Env) -> Value:
            self._cases.meter.spend(5)
            value = evaluate(s, e)
            self._cases.meter.spend(len(value) if isinstance(value, frozenset | tuple) else 0)
            return value

        return counted

    def _compile_interval(self, expr: ir.Interval) -> Eval:
        interval = super()._compile_interval(expr)

        def counted(s: StateValues, e: Env) -> Value:
            numbers = interval(s, e)
            self._cases.meter.spend(max(0, numbers.stop - numbers.start))
            return numbers

        return counted

    def _compile_subsets(self, expr: ir.Subsets) -> Eval:
        whole = self._compile(expr.operand)
        subsets = super()._compile_subsets(expr)

        def counted(s: StateValues, e: Env) -> Value:
            self._cases.meter.spend(5 << len(whole(s, e)))
            return subsets(s, e)

        return counted

    def _has_numbers(self, type_: t.Type) -> bool:
        return any(isinstance(part, t.Int | t.Range | t.Order) for part in t.types_in(type_, self.spec))

    def set_of(self, items: Collection[Value]) -> Value:
        try:
            return frozenset(items)
        except Unsupported:
            return reduce(lambda others, item: others | [item], items, ListSet(()))

    def choices(self, binder: ir.Binder) -> Callable[[StateValues, Env], Sequence[Value]]:
        listed = self._compile_sorted_members(binder.domain) or super().choices(binder)
        spend = self._cases.meter.spend

        def counted(s: StateValues, e: Env) -> Sequence[Value]:
            values = listed(s, e)
            spend(1 + len(values))
            return values

        return counted

    def _compile_sorted_members(self, domain: ir.Expr | None) -> Callable[[StateValues, Env], Sequence[Value]] | None:
        """Compile a function that lists the members of a set in order, if it can be a `ListSet`. Otherwise None."""
        match domain:
            case ir.Node(type=t.Set(item)) if self._has_numbers(item) and not isinstance(domain, ir.Interval):
                members = self.compile(domain)
                key = self.domains.sort_key(item)
                return lambda s, e: sorted(members(s, e), key=key)
            case _:
                return None


def _is_in(item: Value, whole: Value) -> bool:
    return item in (whole if isinstance(whole, ForgottenCollection) else [*whole])
