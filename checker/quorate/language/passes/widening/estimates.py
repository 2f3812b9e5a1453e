"""Expressions about counters of which only a window is known, for `windows`.

A number at an open end of its window is *vague*: it also stands for all numbers beyond that end. A formula gets two
estimates: it *must* be true for all numbers that the state stands for, or it *may* be true for some. A value gets
*guesses*, which the step picks, and one choice of them gives the counterpart of the real value. Where a step cannot
guess, as under a quantifier, an uncertain value is undefined, so that the wider system proves nothing.

The allowed uses of a counter are copies, also in options, maps and new messages, sums, differences and comparisons.
Any other operation on a number needs its exact value. All else raises Unsupported.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.counters import Field, counter_in
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.ranges import is_some
from quorate.language.ir import build
from quorate.language.passes.widening.definedness import Definedness
from quorate.language.passes.widening.sums import (
    Term,
    Unsupported,
    Window,
    cancelled,
    choice,
    defined,
    equals,
    number,
    origin,
    plus,
    retyped,
    sum_of,
)
from quorate.language.traverse import children, free, freshened, rebuild, substitute
from quorate.source import Span

_MOST_WORK = 20_000  # parts of formulas, since each `if` in a comparison doubles it


class Estimates:
    """Translates expressions. `stores` has the variables for messages that are changed too, with their conditions that
    some messages are not tracked.

    `guesses` has the picks that must precede the statement. They can depend on the `outer` names.
    `stored` and `compared` have the sums that were translated.
    """

    def __init__(self, spec: ir.Spec, windows: Mapping[str, Window], stores: Mapping[str, ir.Expr]) -> None:
        self._spec, self._windows, self._stores, self._analysis = spec, windows, stores, Analysis(spec)
        self._kinds = {t.Message(str(v.message)) for v in spec.variables if v.name in stores}
        typed: list[tuple[str | int | Field, t.Type]] = [(v.name, v.type) for v in spec.variables]
        typed += ((Field(decl.name, name), type_) for decl in spec.messages for name, type_ in decl.layout)
        typed += ((binder.uid, binder.type) for each in spec.procedures for binder in each.parameters)
        self.places = {place: name for place, type_ in typed if (name := counter_in(type_)) and name in windows}
        self.guesses: list[ir.Pick] = []
        self.outer: Collection[int] | None = None
        self.stored: dict[tuple[str, Span], list[Term]] = {}
        self.compared: list[list[Term]] = []
        self._concerned: dict[int, tuple[ir.Expr, bool]] = {}
        self._sums: dict[int, ir.Expr] = {}
        self._work = 0

    def concerns(self, x: ir.Expr) -> bool:
        """Whether the expression has a counter or one of these messages."""
        if id(x) not in self._concerned:
            parts = (*children(x), *([self._analysis.body_of(x.name)] if isinstance(x, ir.Call) else ()))
            is_own = self._counter(x) or counter_in(x.type) in self._windows or self._has_messages(x)
            is_own = is_own or (isinstance(x, ir.Local) and x.uid in self._sums)
            self._concerned[id(x)] = x, bool(is_own) or any(map(self.concerns, parts))
        return self._concerned[id(x)][1]

    def formula(self, x: ir.Expr, *, must: bool) -> ir.Expr:
        return freshened(self._formula(self._normal(x), must))

    def checks(self, *exprs: ir.Expr) -> list[ir.Expr]:
        """Formulas that are true if the real expressions are certain to be defined, and are undefined otherwise."""
        conditions = Definedness(self._analysis, self._windows, self.concerns).of(*filter(self.concerns, exprs))
        before, self.outer, self.compared = (self.outer, self.compared), None, []
        found = [defined(self.formula(each, must=True), build.truth(True, each.span)) for each in conditions]
        self.outer, self.compared = before
        return found

    def checked(self, x: ir.Expr, *, must: bool) -> ir.Expr:
        """The estimate of a formula, which is undefined if the real one may be."""
        return build.all_of([*self.checks(x), self.formula(x, must=must)])

    def value(self, x: ir.Expr, counter: str | None = None) -> ir.Expr:
        """The value for a place of a counter, or else the real value."""
        return freshened(self._stored(self._normal(x), counter))

    def named(self, binder: ir.Binder, value: ir.Expr) -> Iterator[ir.Let]:
        """The statements for a `let`. Its name becomes a place, or else each part of a difference gets a name."""
        terms = [*self._terms(self._normal(value))]
        if sum(bool(each.counter) for each in terms) > 1:
            parts = []
            for sign, part, _ in terms:
                name = ir.Binder(binder.name, t.Int(), None, binder.span)
                parts.append(Term(sign, part if isinstance(part, ir.Const) else build.use(name)))
                yield from self.named(name, part)
            self._sums[binder.uid] = sum_of(parts, binder.span)
        else:
            if (counter := self._source(value)) is not None:
                self.places[binder.uid] = counter
                binder = replace(binder, type=retyped(binder.type, t.Int()))
            yield ir.Let(binder, self.value(value, counter), binder.span)
        self._concerned.clear()

    def _source(self, x: ir.Expr) -> str | None:
        """A counter to which the value adds something, or of which it is a copy."""
        if isinstance(x := self._normal(x), ir.If):
            return self._source(x.then) or self._source(x.otherwise)
        return next((each.counter for each in self._terms(x) if each.counter and each.sign > 0), None)

    def is_vague(self, value: ir.Expr, counter: str) -> ir.Expr:
        return build.any_of([test for _, test in self._open_ends(value, counter)])

    def _open_ends(self, value: ir.Expr, counter: str) -> Iterator[tuple[int, ir.Expr]]:
        """Each direction in which the window is open, with the condition that the value is at that end."""
        window = self._windows[counter]
        if window.has_origin:
            yield -1, equals(0, value)
        if not window.moves:
            yield 1, equals(window.width, value)

    def _has_messages(self, x: ir.Expr) -> bool:
        return not self._kinds.isdisjoint(t.types_in(x.type, self._spec))

    def _counter(self, x: ir.Expr) -> str | None:
        """The counter of the place that the expression reads."""
        match x:
            case ir.Read(place) | ir.Local(uid=place):
                return self.places.get(place)
            case ir.FieldOf(ir.Local(type=t.Message(kind)), name):
                return self.places.get(Field(kind, name))
            case ir.At(whole) | ir.Unwrap(whole):
                return self._counter(whole)
            case _:
                return None

    def _count_work(self) -> None:
        self._work += 1
        if self._work > _MOST_WORK:
            raise Unsupported

    def _normal(self, x: ir.Expr) -> ir.Expr:
        """The expression without definitions and updated maps, and with each `if` outside of sums and comparisons."""
        self._count_work()
        if not self.concerns(x):
            return x
        match x:
            case ir.Local(uid=uid) if uid in self._sums:
                return self._sums[uid]
            case ir.Call():
                return self._normal(self._analysis.unfolded(x))
            case ir.LetIn(binder, value, body):
                return self._normal(substitute(body, {binder.uid: value}))
        match x := rebuild(x, parts := [*map(self._normal, children(x))]):
            case ir.At(ir.WithAt(whole, changed, value), key) if isinstance(whole.type, t.Map):
                return self._normal(choice(build.compare(changed, "==", key), value, replace(x, operand=whole)))
            case ir.At(ir.MapOf(binder, body), key):
                return self._normal(substitute(body, {binder.uid: key}))
            case ir.Unwrap(ir.Lift(inner)):
                return inner
            case ir.At() | ir.Unwrap() | ir.Lift() | ir.Next() | ir.Previous() | ir.Binary() if x.type != t.Bool() or (
                parts[0].type != t.Bool()
            ):
                for i, part in enumerate(parts):
                    if isinstance(part, ir.If) and self.concerns(part):
                        cases = (rebuild(x, [*parts[:i], each, *parts[i + 1 :]]) for each in children(part)[1:])
                        return choice(part.condition, *map(self._normal, cases))
        return x

    def _formula(self, x: ir.Expr, must: bool) -> ir.Expr:
        self._count_work()
        if not self.concerns(x):
            return x
        match x:
            case ir.Not(operand):
                return build.not_(self._formula(operand, not must))
            case ir.And(items) | ir.Or(items):
                return rebuild(x, [self._formula(each, must) for each in items])
            case ir.Binary("=>", left, right):
                return rebuild(x, [self._formula(left, not must), self._formula(right, must)])
            case ir.If(test, then, other):
                sure, possible = self._formula(test, True), self._formula(test, False)
                then, other = self._formula(then, must), self._formula(other, must)
                if must:
                    return build.all_of([build.compare(possible, "=>", then), build.any_of([sure, other])])
                return build.any_of([build.all_of([possible, then]), build.all_of([build.not_(sure), other])])
            case ir.Quantified(kind, (first, *others), where, body):
                if others:
                    body, where = replace(x, binders=tuple(others)), None
                where = where and self._formula(where, must == (kind == "exists"))
                return self._quantified(replace(x, where=where, body=self._formula(body, must)), first, must)
            case ir.Binary("==" | "!=" | "<=>" as operator, left, right) if left.type == t.Bool():
                cases = right, build.not_(right)
                return self._formula(choice(left, *(cases[::-1] if operator == "!=" else cases)), must)
            case ir.Binary("!=", ir.BagWith(bag), other) if _is_within(other, bag):
                return build.truth(True, x.span)
            case ir.Binary("!=", ir.BagWithAll(bag, ir.SetOf(names, where)), other) if must and _is_within(other, bag):
                return self._formula(build.quantified("exists", names, where or build.truth(True, x.span)), must)
            case ir.Binary(left=left, right=right) if self._has_messages(left) or self._has_messages(right):
                return build.truth(not must, x.span)
            case ir.Binary(operator, left, right) if operator in ir.OPPOSITES and (
                counter_in(left.type) in self._windows or self._is_numeric(left.type)
            ):
                return self._comparison(x, must)
            case _:
                return self._parts(x)

    def _is_numeric(self, type_: t.Type) -> bool:
        return retyped(type_, t.Int()) == t.erased(type_)

    def _quantified(self, x: ir.Quantified, binder: ir.Binder, must: bool) -> ir.Expr:
        """The formula with this binder. Messages that are not tracked may decide it."""
        match binder.domain:
            case ir.BagItems(ir.Read(name)) | ir.Read(name) if name in self._stores:
                found, untracked = replace(x, binders=(binder,)), self._stores[name]
                if x.kind == "exists":
                    return found if must else build.any_of([untracked, found])
                return build.all_of([build.not_(untracked), found]) if must else found
            case domain:
                return replace(x, binders=(replace(binder, domain=domain and self._real(domain)),))

    def _comparison(self, x: ir.Binary, must: bool) -> ir.Expr:
        left, right, span = x.left, x.right, x.span
        if x.operator in ("!=", ">", ">="):
            return build.not_(self._comparison(replace(x, operator=ir.OPPOSITES[x.operator]), not must))
        if isinstance(left.type, t.Map):
            key = ir.Binder("key", left.type.key, None, span)
            entries = rebuild(x, [build.at(each, build.use(key)) for each in (left, right)])
            return build.quantified("forall", [key], self._formula(self._normal(entries), must))
        if isinstance(left.type, t.Option):
            some = [is_some(self._place(each) if self._counter(each) else self._shape(each)) for each in (left, right)]
            shapes = rebuild(x, [choice(each, number(1, span), number(0, span)) for each in some])
            if isinstance(left, ir.NoneValue) or isinstance(right, ir.NoneValue):
                return shapes
            items = self._normal(rebuild(x, [build.unwrapped(left), build.unwrapped(right)]))
            return choice(build.all_of(some), self._formula(items, must), shapes)
        terms = cancelled([*self._terms(left), *self._terms(right, -1)])
        self.compared.append(terms)
        total, lower, higher = self._sum(terms, None, span)
        at_most = build.compare(total, "<" if x.operator == "<" else "<=", number(0, span))
        tests = [(at_most, lower, higher)]
        if x.operator == "==":
            tests.append((build.compare(total, ">=", number(0, span)), higher, lower))
        if must:
            return build.all_of([each for test, _, harms in tests for each in (test, *map(build.not_, harms))])
        return build.all_of([build.any_of([test, *helps]) for test, helps, _ in tests])

    def _shape(self, option: ir.Expr) -> ir.Expr:
        """An option that is `none` just if this one is."""
        if isinstance(option, ir.Lift | ir.NoneValue):
            return rebuild(replace(option, type=t.Option(t.Int())), [number(0, option.span) for _ in children(option)])
        return self._real(option)

    def _terms(self, x: ir.Expr, sign: int = 1) -> Iterator[Term]:
        match x:
            case ir.Binary("+" | "-" as operator, left, right):
                yield from self._terms(left, sign)
                yield from self._terms(right, sign if operator == "+" else -sign)
            case ir.Next(operand) | ir.Previous(operand) if counter_in(x.type) in self._windows:
                yield from self._terms(operand, sign)
                yield Term(sign if isinstance(x, ir.Next) else -sign, number(1, x.span))
            case ir.Const(value) if counter_in(x.type) in self._windows:
                yield Term(sign, number(value, x.span))
            case _:
                yield Term(sign, x, self._counter(x.operand if isinstance(x, ir.Lift) else x))

    def _sum(
        self, terms: Sequence[Term], target: str | None, span: Span
    ) -> tuple[ir.Expr, list[ir.Expr], list[ir.Expr]]:
        """The sum in the window of `target`, and conditions that the real one can be lower, or higher."""
        parts = [Term(sign, self._place(x) if name else self._parts(x), name) for sign, x, name in terms]
        for name in (name for name, window in self._windows.items() if window.has_origin):
            missing = (name == target) - sum(each.sign for each in terms if each.counter == name)
            parts += [Term(1 if missing > 0 else -1, origin(name, span), name)] * abs(missing)
        lower, higher = list[ir.Expr](), list[ir.Expr]()
        for sign, x, counter in parts:
            for direction, test in self._open_ends(x, counter) if counter else ():
                (higher if direction == sign else lower).append(test)
        return sum_of(parts, span), lower, higher

    def _place(self, x: ir.Expr) -> ir.Expr:
        """The value that a place of a counter has in its window."""
        parts = children(x) if isinstance(x, ir.At | ir.Unwrap) else ()
        changed = rebuild(x, [self._place(parts[0]), *map(self._real, parts[1:])]) if parts else x
        return replace(changed, type=retyped(x.type, t.Int()))

    def _stored(self, x: ir.Expr, counter: str | None) -> ir.Expr:
        if counter is None:
            return self._real(x)
        match x:
            case _ if self._counter(x) == counter:
                return self._place(x)
            case ir.If(test, then, other):
                parts = [self._real(test), self._stored(then, counter), self._stored(other, counter)]
            case ir.WithAt(whole, key, value):
                parts = [self._stored(whole, counter), self._real(key), self._stored(value, counter)]
            case ir.NoneValue() | ir.Lift() | ir.MapOf(ir.Binder(domain=None)):
                parts = [self._stored(each, counter) for each in children(x)]
            case ir.Node(type=t.Option() | t.Map()):
                raise Unsupported
            case _:
                return self._fitted(x, counter)
        return replace(rebuild(x, parts), type=retyped(x.type, t.Int()))

    def _fitted(self, x: ir.Expr, counter: str) -> ir.Expr:
        """The number in the window of a counter. It is undefined if the real one may be negative."""
        window, span = self._windows[counter], x.span
        terms = self.stored[counter, span] = cancelled([*self._terms(x)])
        total, lower, higher = self._sum(terms, counter, span)

        def at_end(*, is_low: bool) -> ir.Expr:
            end, sign = number(0 if is_low else window.width, span), 1 if is_low else -1
            inside = plus(total, end, -1) if is_low else plus(end, total, -1)  # the distance from the open end
            outwards, inwards = (lower, higher) if is_low else (higher, lower)
            guess = self._guess(x, t.Range(number(0, span), number(window.stride, span)), outwards)
            is_guessed = build.compare(inside, "<=", number(window.stride if guess else 0, span))
            guessed = choice(build.compare(guess, "<", inside), plus(end, guess, sign), total) if guess else total
            found = choice(build.any_of(outwards), defined(is_guessed, guessed), total) if outwards else total
            found = choice(build.compare(inside, "<=", number(0, span)), end, found)
            return defined(build.not_(build.any_of(inwards)), found) if inwards else found

        found = at_end(is_low=window.moves)
        if window.pin:
            is_high = build.any_of([*higher, build.compare(total, ">=", number(window.width, span))])
            found = choice(is_high, found, at_end(is_low=True))
        if all(sign > 0 and (name or (isinstance(part, ir.Const) and part.value >= 0)) for sign, part, name in terms):
            return found
        least = [each for each in terms if not each.counter or each.sign < 0]  # no counter is negative
        is_natural = (
            build.all_of([build.compare(real, ">=", number(0, span)), *map(build.not_, can_be_lower)])
            for real, can_be_lower, _ in (self._sum(each, None, span) for each in (least, terms))
        )
        return defined(build.any_of([*is_natural]), found)

    def _real(self, x: ir.Expr) -> ir.Expr:
        if not self.concerns(x):
            return x
        match x:
            case ir.Node(type=t.Bool()):
                must, may = self._formula(x, True), self._formula(x, False)
                if must == may:
                    return must
                if guess := self._guess(x, t.Bool(), [build.all_of([may, build.not_(must)])]):
                    return build.any_of([must, build.all_of([guess, may])])
                return defined(build.compare(must, "==", may), must)
            case ir.Node(type=t.Int() | t.Range()):
                total, lower, higher = self._sum([*self._terms(x)], None, x.span)
                return defined(build.not_(build.any_of(lower + higher)), total) if lower + higher else total
            case _:
                return self._parts(x)

    def _parts(self, x: ir.Expr) -> ir.Expr:
        """The expression with the real values of its operands. It may also build new messages."""
        match x:
            case ir.FieldOf(ir.Local()) if not self._counter(x) and counter_in(x.type) not in self._windows:
                return x
            case ir.Construct(values, type=t.Message(kind) as message):
                counters = (self.places.get(Field(kind, name)) for name, _ in t.fields(self._spec, message))
                return rebuild(x, [*map(self._stored, values, counters)])
            case ir.SetLiteral() | ir.SetOf() if self._has_messages(x):
                pass
            case _ if self._counter(x) or any(map(self._has_messages, (x, *children(x)))):
                raise Unsupported
            case _ if any(t.Order(name) in t.types_in(x.type) for name in self._windows):
                raise Unsupported
        return rebuild(x, [*map(self._real, children(x))])

    def _guess(self, x: ir.Expr, type_: t.Type, doubts: Sequence[ir.Expr]) -> ir.Expr | None:
        """A guess for an expression, which matters only if one of the doubts is true."""
        if not doubts or self.outer is None or not (free(x) - self.places.keys()).issubset(self.outer):
            return None
        binder = ir.Binder("guess", type_, None, x.span)
        guess = replace(build.use(binder), type=t.erased(type_))
        is_first = build.compare(guess, "==", ir.Const(False if type_ == t.Bool() else 0, type=guess.type, span=x.span))
        where = freshened(build.any_of([is_first, *doubts])) if self._analysis.total(*doubts) else None
        self.guesses.append(ir.Pick(binder, where, x.span))
        return guess


def _is_within(bag: ir.Expr, longer: ir.Expr) -> bool:
    return bag == longer or (isinstance(longer, ir.BagWith | ir.BagWithAll) and _is_within(bag, longer.bag))
