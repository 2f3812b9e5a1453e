"""The value of a `fold` that replays writes, such as the store that a log leads to.

Each step of such a fold keeps a part of the accumulator, or overwrites it with a value that does not depend on it. So
a part has the value from the last step that writes it, or else its initial value. This needs no induction.

The parts are the entries of maps, the fields of records, and whether a set has an element.
"""

from collections.abc import Callable, Mapping
from typing import Protocol

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.unbounded_orders import unbounded_orders
from quorate.language.ir import build
from quorate.language.traverse import free_uids
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import make_choice
from quorate.prove.logic.environment import Environment
from quorate.prove.logic.symbols import FieldName
from quorate.prove.logic.terms import Rank, Term
from quorate.prove.logic.values import MapV, NotInLogic, RecordV, SetV, Signature, SymbolicValue, as_term, ite_value

type _Step = SymbolicValue | FieldName
type _Path = tuple[_Step, ...]
"""The keys and fields that lead to a part. The last step may be an element of a set."""

type _WriteTest = Callable[[Environment, _Path], Term]
"""The formula stating that a step writes the part at a path."""


class _Evaluator(Protocol):
    """The evaluator for the parts of a fold."""

    spec: ir.Spec
    analysis: Analysis
    signature: Signature

    @property
    def constants(self) -> Mapping[str, SymbolicValue]: ...
    def value(self, expr: ir.Expr, env: Environment) -> SymbolicValue: ...
    def truth(self, expr: ir.Expr, env: Environment) -> Term: ...
    def member(self, binder: ir.Binder, value: SymbolicValue, env: Environment) -> Term: ...
    def contains(self, expr: ir.Expr, env: Environment) -> Callable[[SymbolicValue], Term]: ...


def translate_overwriting_fold(e: _Evaluator, fold: ir.Fold, env: Environment) -> SymbolicValue:
    """The last value of the accumulator. Raises NotInLogic for any other fold."""
    element, accumulator = fold.binders
    if not isinstance(element.type, ty.Int | ty.Range) or fold.where is not None:
        raise NotInLogic("proofs support `fold` only over a range or a sequence whose positions are numbers")
    if e.spec.rankings and unbounded_orders(e.spec):
        raise NotInLogic("proofs do not support `fold` beside an order that has no end in a proof of liveness")
    writes = _WriteAnalysis(e, accumulator).write_test(fold.body, build.use(accumulator))
    initial = e.value(fold.initial, env)

    def at(position: Term) -> Environment:
        return env.bind(element.uid, position).bind(accumulator.uid, initial)

    def part(type_: ty.Type, path: _Path) -> SymbolicValue:
        match type_:
            case ty.Map(_, item):
                return MapV(lambda key: part(item, (*path, key)))
            case ty.Set():
                return SetV(lambda item: as_term(part(ty.Bool(), (*path, item))))
            case ty.Record() if not ty.union_decl(e.spec, type_):
                return RecordV({f: part(each, (*path, FieldName(f))) for f, each in e.signature.fields(type_)})
        offset = _position_offset(x := e.signature.fresh_variable(t.INT), writes(at(x), path))
        i = t.arithmetic("sub", x, offset)
        is_written = t.and_(e.member(element, i, env), writes(at(i), path))
        last = make_choice((x,), is_written, Rank("max", t.TRUE, i), e.constants.keys())
        step = at(t.arithmetic("sub", last.values[0], offset))
        return ite_value(last.exists, _value_at_path(e.value(fold.body, step), path), _value_at_path(initial, path))

    return part(fold.type, ())


def _position_offset(position: Term, formula: Term) -> Term:
    """The number that a formula adds to a position before it reads an item, as for a `tail`; 0 if there is none.

    A solver matches positions of the stored sequence, but not sums. Any offset gives the same result.
    """
    keys = (a for x in t.subterms(formula) if x.op == "app" for a in x.args if a.op == "add")
    return next((b for a, b in (key.args for key in keys) if a == position and not b.free), t.integer(0))


def _value_at_path(value: SymbolicValue, path: _Path) -> SymbolicValue:
    for step in path:
        match value, step:
            case RecordV(fields), FieldName(name):
                value = fields[name]
            case ((MapV(at) | SetV(at)), _) if not isinstance(step, FieldName):
                value = at(step)
            case _:
                raise TypeError(f"{value} has no part {step}")
    return value


class _WriteAnalysis:
    """The allowed forms of a body."""

    def __init__(self, e: _Evaluator, accumulator: ir.Binder) -> None:
        self.e, self.accumulator = e, accumulator

    def is_independent_of_accumulator(self, expr: ir.Expr) -> bool:
        return self.accumulator.uid not in free_uids(expr)

    def write_test(self, expr: ir.Expr, place: ir.Expr) -> _WriteTest:
        """The test for an expression that becomes the value of a `place` in the accumulator."""
        e, is_new = self.e, self.is_independent_of_accumulator
        match expr:
            case _ if is_new(expr):
                return lambda _env, _path: t.TRUE
            case _ if _is_same_place(expr, place):
                return lambda _env, _path: t.FALSE
            case ir.If(condition, then, otherwise) if is_new(condition):
                a, b = self.write_test(then, place), self.write_test(otherwise, place)
                return lambda env, path: t.ite(e.truth(condition, env), a(env, path), b(env, path))
            case ir.And((first, *others)) | ir.Or((first, *others)) if others and is_new(first):
                is_and = isinstance(expr, ir.And)
                rest = self.write_test(build.all_of(others) if is_and else build.any_of(others), place)
                decides = build.not_(first) if is_and else first
                return lambda env, path: t.or_(e.truth(decides, env), rest(env, path))
            case ir.Call(arguments=arguments) if all(is_new(each) or _is_same_place(each, place) for each in arguments):
                return self.write_test(e.analysis.unfold_call(expr), place)
            case ir.LetIn(binder, value, body) if is_new(value):
                inner = self.write_test(body, place)
                return lambda env, path: inner(env.bind(binder.uid, e.value(value, env)), path)
            case ir.MapOf(binder, body):
                inner = self.write_test(body, ir.At(place, build.use(binder), type=body.type, span=body.span))
                return lambda env, path: inner(env.bind(binder.uid, _step_as_value(path[0])), path[1:])
            case ir.WithAt(ir.Node(type=ty.Map(keys)) as whole, key, value) if is_new(key):
                entry = ir.At(place, key, type=value.type, span=value.span)
                return self.write_test_for_update(
                    self.write_test(whole, place),
                    lambda env, step: e.signature.equal(keys, _step_as_value(step), e.value(key, env)),
                    self.write_test(value, entry),
                )
            case ir.WithField(whole, name, value) if not ty.union_decl(e.spec, whole.type):
                field = ir.FieldOf(place, name, type=value.type, span=value.span)
                return self.write_test_for_update(
                    self.write_test(whole, place),
                    lambda _, step: t.truth(step == FieldName(name)),
                    self.write_test(value, field),
                )
            case ir.Binary("union" | "minus", whole, items) if is_new(items):
                rest = self.write_test(whole, place)
                return lambda env, path: t.or_(e.contains(items, env)(_step_as_value(path[0])), rest(env, path))
            case ir.Binary("union", items, whole) if is_new(items):
                return self.write_test(build.set_operation("union", whole, items), place)
            case _:
                what = "each step either keeps a part of the result, or overwrites it without reading the result"
                raise NotInLogic(f"proofs support `fold` only if {what}")

    def write_test_for_update(
        self, whole: _WriteTest, is_it: Callable[[Environment, _Step], Term], part: _WriteTest
    ) -> _WriteTest:
        def test(env: Environment, path: _Path) -> Term:
            if (chosen := is_it(env, path[0])) is t.FALSE:  # the rest of the path may be one of another type
                return whole(env, path)
            return t.ite(chosen, part(env, path[1:]), whole(env, path))

        return test


def _is_same_place(a: ir.Expr, b: ir.Expr) -> bool:
    """Whether two expressions name the same part of a local value."""
    match a, b:
        case ir.Local(), ir.Local():
            return a.uid == b.uid
        case ir.At(), ir.At():
            return (a.key == b.key or _is_same_place(a.key, b.key)) and _is_same_place(a.operand, b.operand)
        case ir.FieldOf(), ir.FieldOf():
            return a.field == b.field and _is_same_place(a.operand, b.operand)
        case _:
            return False


def _step_as_value(step: _Step) -> SymbolicValue:
    assert not isinstance(step, FieldName)
    return step
