"""Expressions with the meanings of their free names. TLA+ passes arguments by name, so these are expressions, too."""

from collections.abc import Container, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from quorate.source import Span
from quorate.support.plurals import count
from quorate.tla.errors import BadModule, TooLarge
from quorate.tla.resolve.expressions import Binder, Definition, Expr, Level, Op
from quorate.tla.values.forms import Value

type Env = Mapping[Binder, Any]
"""A name stands for a Closure, or for what the user of the environment binds it to, such as a typed term."""

_MAX_UNFOLDINGS = 1000
_NONE: Mapping[Definition, str] = {}

LAZY_SETS = frozenset({Op.NAT, Op.INT, Op.STRINGS, Op.SEQUENCES, Op.FUNCTIONS, Op.RECORDS, Op.SUBSETS, Op.PRODUCT})
"""Sets that are infinite or large, but for which membership is easy to test."""


@dataclass(eq=False, slots=True)
class Closure:
    """An expression in an environment. As an argument, it keeps its `value` once that is known."""

    expr: Expr
    env: Env
    value: Value | None = None

    @property
    def op(self) -> Op:
        return self.expr.op

    @property
    def parts(self) -> list[Closure]:
        """The operands. Use `bind` for one in the scope of bound names."""
        return [Closure(each, self.env) for each in self.expr.args]

    def bind(self, *meanings: Any) -> Closure:
        """Return the last operand, with these meanings for the names that the expression binds.

        It is undefined if a known value does not fit its pattern.
        """
        bound = dict(zip(self.expr.binds, meanings, strict=True))
        patterns = ((name.items, x.value) for name, x in bound.items() if name.items and isinstance(x, Closure))
        if not all(isinstance(value, tuple) and len(value) == items for items, value in patterns):
            return self.derive(Op.UNDEFINED)
        return Closure(self.expr.args[-1], {**self.env, **bound})

    def derive(self, op: Op, *args: Expr) -> Closure:
        return Closure(self.expr.derive(op, *args), self.env)

    def arguments(self) -> Iterator[Closure]:
        """Yield the closures that its free names stand for."""
        return (meaning for name in self.expr.facts.free if isinstance(meaning := self.env.get(name), Closure))

    @property
    def level(self) -> Level:
        own_level = self.expr.facts.level
        if self.op is Op.ENABLED or not self.expr.facts.free:
            return own_level
        return max([own_level, *(argument.level for argument in self.arguments())])

    @property
    def primes(self) -> bool:
        """Whether it can evaluate a part in another state, so that an argument must stay an expression."""
        return self.expr.facts.primes or any(each.primes for each in self.arguments())

    @property
    def primes_names(self) -> bool:
        """Whether a prime can reach the value of a name."""
        return self.expr.facts.primes_names or any(each.primes_names for each in self.arguments())

    @property
    def asserts(self) -> bool:
        return self.expr.facts.asserts or any(each.asserts for each in self.arguments())

    @property
    def branches(self) -> bool:
        return self.expr.facts.branches or any(each.branches for each in self.arguments())

    @property
    def is_constant(self) -> bool:
        """Whether it depends neither on the state nor on a bound name."""
        meanings = (self.env.get(name) for name in self.expr.facts.free)
        return not self.expr.facts.level and all(isinstance(each, Closure) and each.is_constant for each in meanings)

    @property
    def settings(self) -> frozenset[Definition]:
        return self.expr.facts.settings.union(*(each.settings for each in self.arguments()))

    def operator(self) -> tuple[Definition, Env]:
        """Return the definition that a call or an operator argument names, with the environment of that name."""
        if isinstance(self.expr.data, Definition):
            return self.expr.data, self.env
        if isinstance(self.expr.data, Binder) and isinstance(passed := self.env[self.expr.data], Closure):
            return passed.operator()
        raise BadModule("an operator is expected here", self.expr.span, "pass the name of an operator, or a `LAMBDA`")

    def apply_to(self, *arguments: Any) -> Closure:
        """Return the body of its `operator` for these arguments."""
        definition, env = self.operator()
        if len(arguments) != len(definition.parameters):
            message = f"`{definition.name}` takes {count(len(definition.parameters), 'argument')}, not {len(arguments)}"
            raise BadModule(message, self.expr.span, "correct the call")
        captured = {name: env[name] for name in definition.facts.free if name in env}
        return Closure(definition.body, captured | dict(zip(definition.parameters, arguments, strict=True)))

    def call_body(self) -> Closure:
        """Return the body of a call."""
        passed = (self.env.get(each.expr.data, each) if each.op is Op.BOUND else each for each in self.parts)
        return self.apply_to(*passed)

    def unfold_once(self) -> Closure | None:
        """Return what a call or an argument stands for, or None. A prime must not reach the argument of a function."""
        if self.op is Op.BOUND and isinstance(argument := self.env.get(self.expr.data), Closure):
            return argument
        is_plain = self.op is Op.CALL and not (self.operator()[0].is_entry and self.primes)
        return self.call_body() if is_plain else None

    def unfold(self, opaque: Container[Definition] = ()) -> Closure:
        """Return the expression behind all arguments, and behind all calls but those of the `opaque` definitions."""
        current = self
        for _ in range(_MAX_UNFOLDINGS):
            if (current.op is Op.CALL and current.expr.data in opaque) or (following := current.unfold_once()) is None:
                return current
            current = following
        raise _circular_definition_error(self.expr.span)

    def variable_name(self, mapped: Mapping[Definition, str] = _NONE) -> str | None:
        """Return the variable that it stands for. The `mapped` definitions count as variables with these names."""
        whole = self.unfold(mapped) if self.op in (Op.CALL, Op.BOUND) else self
        return (
            whole.expr.data if whole.op is Op.VARIABLE else mapped.get(whole.expr.data) if whole.op is Op.CALL else None
        )

    def tuple_items(self, mapped: Mapping[Definition, str] = _NONE, depth: int = 0) -> list[Closure]:
        """Return the items of nested tuples, as in `UNCHANGED vars`."""
        if (whole := self.unfold(mapped)).op is not Op.TUPLE:
            return [self]
        if depth > _MAX_UNFOLDINGS:
            raise _circular_definition_error(whole.expr.span)
        return [item for part in whole.parts for item in part.tuple_items(mapped, depth + 1)]

    def variables(self, mapped: Mapping[Definition, str], *, primed: bool) -> set[str]:
        """Return the variables that it mentions, or only the `primed` ones. A recursion may prime all its arguments."""
        names = set[str]()
        seen = set[object]()
        todo = [(self, primed)]
        while todo:
            closure, needs_prime = todo.pop()
            op, data = closure.op, closure.expr.data
            if needs_prime and closure.level < Level.ACTION:
                continue
            needs_prime &= op not in (Op.PRIME, Op.UNCHANGED)
            if op is Op.VARIABLE or (op is Op.CALL and data in mapped):
                names.add(mapped.get(data, data))
            elif op is Op.BOUND:
                todo += ((each, needs_prime) for each in closure.arguments())
            elif op in (Op.CALL, Op.LAMBDA) and (isinstance(data, Definition) or data in closure.env):
                definition, env = closure.operator()
                if op is Op.CALL and needs_prime and not definition.is_recursive:
                    todo.append((closure.call_body(), True))
                    continue
                body = Closure(definition.body, env)
                todo += ((each, needs_prime and not closure.primes) for each in closure.parts)
                needs_prime &= not any(each.primes for each in closure.parts)
                key = definition, needs_prime, *body.arguments()
                if key not in seen:
                    todo.append((body, needs_prime))
                seen.add(key)
            else:
                todo += ((each, needs_prime) for each in closure.parts)
        return names

    def is_lazy_set(self, depth: int = 12) -> bool:
        """Whether it is a set for which membership is better tested by its structure. Either way is right."""
        expr = self.expr
        if expr.op in LAZY_SETS or depth == 0:
            return expr.op in LAZY_SETS
        if expr.op is Op.CALL and (isinstance(expr.data, Binder) or expr.data.is_recursive or expr.data.is_variable):
            return False
        if (following := self.unfold_once()) is not None:
            return following.is_lazy_set(depth - 1)
        if expr.op is Op.FLATTEN and (sets := self.parts[0]).op in (Op.IMAGE, Op.SET):
            return any(each.is_lazy_set(depth - 1) for each in sets.parts[-1 if sets.op is Op.IMAGE else 0 :])
        count = {Op.FILTER: 1, Op.DIFFERENCE: 1, Op.UNION: 2, Op.INTERSECTION: 2}.get(expr.op, 0)
        return any(each.is_lazy_set(depth - 1) for each in self.parts[:count])


def _circular_definition_error(span: Span | None) -> TooLarge:
    hint = "give the recursion an end; a setting `A <- B` also replaces the `A` within `B`"
    return TooLarge("this definition is defined by itself", span, hint)


def closure_of_value(value: Value) -> Closure:
    return Closure(Expr(Op.LITERAL, (), None, value), {}, value)


def is_liveness(formula: Closure, unknown: Container[Definition] = ()) -> bool:
    """Whether it has one of the forms that only ask for something to happen later, which a check of safety ignores.

    The `unknown` settings can have other values than they have.
    """
    whole = formula.unfold(unknown)
    match whole.op:
        case Op.AND | Op.IF:
            return all(is_liveness(each, unknown) for each in whole.parts[whole.op is Op.IF :])
        case Op.OR:
            return any(is_liveness(each, unknown) for each in whole.parts)
        case Op.IMPLIES | Op.FORALL | Op.EXISTS | Op.ALWAYS:
            return is_liveness(whole.parts[-1], unknown)
    return whole.expr.data is True or whole.op in (Op.WEAK_FAIRNESS, Op.STRONG_FAIRNESS, Op.EVENTUALLY, Op.LEADS_TO)
