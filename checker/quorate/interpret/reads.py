"""The parts of a state that decide the value of a formula: `s1.log[2]`, and not all of `log`."""

from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace

from quorate.interpret.closures import Env
from quorate.interpret.display import to_value
from quorate.interpret.domains import Value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.traverse import binders, children
from quorate.verdict import ShownValue
from quorate.verdict.trace import ReadPart

MAX_VISITS = 5000
"""After this number of subexpressions, the remaining ones count as reading their whole variables."""

# If more parts of one value are read, the value stands for them:
_MAX_ENTRIES = 3
_MAX_NODES_OR_MESSAGES = 12


def bindings(
    interpreter: Interpreter, binders: Sequence[ir.Binder], state: State, names: Env, old: State | None = None
) -> Iterator[Env]:
    """The names together with each choice of values for the binders."""
    if not binders:
        yield names
        return
    for value in interpreter.choices(binders[0], state, names, old):
        yield from bindings(interpreter, binders[1:], state, {**names, binders[0].uid: value}, old)


def deciding_parts(
    interpreter: Interpreter, formula: ir.Expr, state: State, names: Env, old: State | None = None
) -> tuple[ReadPart, ...]:
    """The parts in the order of evaluation. If one operand or one choice decides, only the first such one counts."""
    reader = PartReader(interpreter, state, old)
    with suppress(EvaluationError):
        reader.visit(formula, names)
    return reader.merged_parts()


class PartReader:
    """Collects the `parts` of a state that decide the expressions that it visits."""

    def __init__(self, interpreter: Interpreter, state: State, old: State | None) -> None:
        self._interpreter, self._state, self._old = interpreter, state, old
        self._domains, self._analysis = interpreter.domains(state), Analysis(interpreter.spec)
        self._variables = {v.name: v for v in interpreter.spec.variables if v.kind not in ("limit", "observer")}
        self.parts: dict[ReadPart, None] = {}
        self._visits = 0

    def merged_parts(self) -> tuple[ReadPart, ...]:
        """The parts that were read, with a whole value in place of many of its parts."""

        def outermost(part: ReadPart) -> ReadPart:
            around = (replace(part, keys=part.keys[:n]) for n in range(len(part.keys)))
            return next((each for each in around if each in self.parts or inner[each] > self._max_parts(each)), part)

        paths = {replace(part, keys=part.keys[: n + 1]) for part in self.parts for n in range(len(part.keys))}
        inner = Counter(replace(path, keys=path.keys[:-1]) for path in paths)
        return tuple(dict.fromkeys(map(outermost, self.parts)))

    def _max_parts(self, part: ReadPart) -> int:
        variable = self._variables[part.variable]
        return (
            _MAX_NODES_OR_MESSAGES if not part.keys and (variable.role or variable.is_network_state) else _MAX_ENTRIES
        )

    def visit(self, expr: ir.Expr, env: Env, keys: tuple[ShownValue, ...] = ()) -> None:
        """Record what decides the value of the expression, or its entry at these keys."""
        self._visits += 1
        match expr:
            case _ if self._visits > MAX_VISITS:
                self._record_all_reads(expr)
            case ir.Read(name=name):
                self._record_read(name, keys)
            case ir.At(operand=operand, key=key):
                self.visit(operand, env, (self._visit_key(key, env), *keys))
            case ir.Call(name, (entries, key)) if self._analysis.definitions[name].operation in ("at", "has"):
                self.visit(entries, env, (self._visit_key(key, env), *keys))
            case ir.Old(operand=operand) if self._old is not None:
                before = PartReader(self._interpreter, self._old, self._old)
                before._visits = self._visits
                before.visit(operand, env, keys)
                self.parts |= {replace(part, old=True): None for part in before.parts}
                self._visits = before._visits
            case ir.Call(name=name, arguments=arguments):
                definition = self._analysis.definitions[name]
                self.visit(definition.body, self._visit_and_bind(definition.parameters, arguments, env), keys)
            case ir.LetIn(binder, value, body):
                self.visit(body, self._visit_and_bind([binder], [value], env), keys)
            case ir.If(condition=condition, then=then, otherwise=otherwise):
                self.visit(condition, env)
                self.visit(then if self._value(condition, env) else otherwise, env, keys)
            case ir.Quantified(kind=kind) if self._value(expr, env) == (kind == "exists"):
                self._visit_deciding_choice(expr, env)
            case ir.Quantified(body=body) | ir.SetOf(item=body) | ir.Extreme(key=body):
                self._visit_all_choices(expr, body, env)
            case ir.SentMatch():
                self._visit_sent(expr, env)
            case _ if binders(expr):
                self._record_all_reads(expr)
            case _:
                for operand in self._deciding_operands(expr, env):
                    self.visit(operand, env)

    def _value(self, expr: ir.Expr, env: Env) -> Value:
        return self._interpreter.evaluate(expr, self._state, env, self._old)

    def _visit_key(self, key: ir.Expr, env: Env) -> ShownValue:
        self.visit(key, env)
        return to_value(self._domains, key.type, self._value(key, env))

    def _record_read(self, name: str, keys: tuple[ShownValue, ...] = ()) -> None:
        if name in self._variables:
            self.parts[ReadPart(name, keys)] = None

    def _record_all_reads(self, expr: ir.Expr) -> None:
        for name in sorted(self._analysis.variables_read(expr)):
            self._record_read(name)

    def _visit_and_bind(self, names: Sequence[ir.Binder], values: Sequence[ir.Expr], env: Env) -> Env:
        for value in values:
            self.visit(value, env)
        return {**env, **{name.uid: self._value(value, env) for name, value in zip(names, values, strict=True)}}

    def _deciding_operands(self, expr: ir.Expr, env: Env) -> Sequence[ir.Expr]:
        match expr:
            case ir.And(items=items) | ir.Or(items=items):
                return next(([each] for each in items if self._value(each, env) == isinstance(expr, ir.Or)), items)
            case ir.Binary(operator="=>", left=left, right=right) if self._value(expr, env):
                return [right if self._value(left, env) else left]
            case _:
                return children(expr)

    def _visit_deciding_choice(self, expr: ir.Quantified, env: Env) -> None:
        for chosen in bindings(self._interpreter, expr.binders, self._state, env, self._old):
            is_admitted = expr.where is None or self._value(expr.where, chosen)
            if is_admitted and self._value(expr.body, chosen) == (expr.kind == "exists"):
                for binder in expr.binders:
                    if binder.domain is not None:
                        self._record_member(binder.domain, chosen[binder.uid], chosen)
                for each in filter(None, (expr.where, expr.body)):
                    self.visit(each, chosen)
                return

    def _visit_all_choices(self, expr: ir.Quantified | ir.SetOf | ir.Extreme, body: ir.Expr, env: Env) -> None:
        def choose(rest: Sequence[ir.Binder], chosen: Env) -> None:
            if not rest:
                if expr.where is not None:
                    self.visit(expr.where, chosen)
                if expr.where is None or self._value(expr.where, chosen):
                    self.visit(body, chosen)
                return
            if rest[0].domain is not None:
                self.visit(rest[0].domain, chosen)
            for each in bindings(self._interpreter, rest[:1], self._state, chosen, self._old):
                if self._visits > MAX_VISITS:
                    self._record_all_reads(expr)
                    return
                choose(rest[1:], each)

        choose(binders(expr), env)

    def _visit_sent(self, expr: ir.SentMatch, env: Env) -> None:
        """The first message that matches. A message that was never sent is not a part of the state."""
        wanted = {}
        for i, field in enumerate(expr.fields):
            if field is not None:
                self.visit(field, env)
                wanted[i] = self._value(field, env)
        assert isinstance(expr.messages.type, ty.Set)
        matches = [m for m in self._value(expr.messages, env) if all(m[i] == value for i, value in wanted.items())]
        if matches:
            self._record_member(expr.messages, min(matches, key=self._domains.sort_key(expr.messages.type.item)), env)

    def _record_member(self, collection: ir.Expr, item: Value, env: Env) -> None:
        match collection:
            case ir.Read(name=name, type=ty.Set(of)) if (
                name in self._variables and self._variables[name].is_network_state
            ):
                self._record_read(name, (to_value(self._domains, of, item),))
            case _:
                self.visit(collection, env)
