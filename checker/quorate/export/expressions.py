"""The expressions and types of a spec in TLA+.

Elements of sorts are model values, those of orders are numbers from 0, and enumerators are strings. Quorums are sets,
maps are functions, and bags are those of the module `Bags`. `none` is the model value `None`, or -1 for an optional
element of an order, so that `<` has the same meaning as in the spec.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import field, replace
from typing import assert_never

from quorate.export.names import Names
from quorate.export.order_bounds import LAST, LIMIT, OrderBounds
from quorate.export.terms import AND, LEVELS, OPEN, OR, Tla, after, bullets, call, indented, infix, junction
from quorate.export.unsupported import unsupported
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analysis import Analysis, has_range
from quorate.language.traverse import free, subterms
from quorate.support.frozen import frozen

WIDTH = 100
"""The length of a line up to which a formula is not split."""

_OPERATORS = {
    "=>": "=>",
    "<=>": "<=>",
    "==": "=",
    "!=": "#",
    "<": "<",
    "<=": "<=",
    ">": ">",
    ">=": ">=",
    "+": "+",
    "-": "-",
    "*": "*",
    "in": "\\in",
    "subset": "\\subseteq",
    "union": "\\union",
    "intersect": "\\intersect",
    "minus": "\\",
}


_OPPOSITES: Mapping[str, ir.BinaryOperator] = {
    "==": "!=",
    "!=": "==",
    "<": ">=",
    "<=": ">",
    ">": "<=",
    ">=": "<",
}


@frozen
class TlaScope:
    """The visible bound names, by uid.

    `primed`: variables have their values after the step. `guarded`: earlier guards ensure that no operation reaches the
    end of an order.
    """

    names: Mapping[int, str] = field(default_factory=dict)
    primed: bool = False
    guarded: bool = False


class TlaExpressions:
    """Translates the expressions and types of one spec."""

    def __init__(self, spec: ir.Spec, names: Names) -> None:
        self.spec, self.names = spec, names
        self.analysis = Analysis(spec)
        # Different from those in the spec, and from those that `control_paths` adds, which are negative.
        self.uids: Iterator[int] = itertools.count(1 << 40)
        self.bounds = OrderBounds(self.analysis, self.uids)

    def bind(self, binder: ir.Binder, scope: TlaScope) -> tuple[str, TlaScope]:
        """A name for the binder, and the scope in which it is visible."""
        name = self.names.local(binder.name, scope.names.values())
        return name, replace(scope, names={**scope.names, binder.uid: name})

    # --- types --------------------------------------------------------------------------------------

    def values(self, type_: ty.Type) -> Tla:
        """The set of all values of a type."""
        match type_:
            case ty.Bool():
                return Tla("BOOLEAN")
            case ty.Int():
                return Tla("Int")
            case ty.Range(low, high):
                return infix(self.term(low, TlaScope()), "..", self.term(high, TlaScope()))
            case ty.Sort(name) | ty.Order(name) | ty.Quorum(name) | ty.Enum(name) | ty.Record(name) | ty.Message(name):
                return Tla(self.names["type", name])
            case ty.Option(item):
                return infix(self.values(item), "\\union", Tla(f"{{{_none(type_).text}}}"))
            case ty.Map(key, value):
                return Tla(f"[{self.values(key).text} -> {self.values(value).text}]")
            case ty.Set(item):
                return Tla(f"SUBSET {self.values(item).atom}", LEVELS["SUBSET"])
            case ty.Seq(_, item):
                return call("Sequences", self.values(item), self._longest(type_))
            case ty.Queue(kinds):
                each = (f'[kind: {{"{kind}"}}, message: {self.names["type", kind]}]' for kind in kinds)
                return Tla("Seq({})".format(" \\union ".join(each)))
            case ty.Bag():
                raise ValueError("TLA+ has no set of all bags")
            case _:
                assert_never(type_)

    def fields(self, type_: ty.Record | ty.Message) -> list[tuple[str, ty.Type]]:
        """The fields of a record or message, with their names in TLA+."""
        layouts = {**{r.name: r.fields for r in self.spec.records}, **{m.name: m.layout for m in self.spec.messages}}
        return [(self.names[f"field {type_.name}", name], item) for name, item in layouts[type_.name]]

    def _longest(self, type_: ty.Type) -> Tla:
        assert isinstance(type_, ty.Seq)
        match type_.index:
            case ty.Order(name):
                return Tla(self.names["last", name])
            case ty.Range(_, high):
                return self.term(high, TlaScope())
            case _:
                raise ValueError("a sequence has positions in an order or a range")

    # --- expressions --------------------------------------------------------------------------------

    def term(self, expr: ir.Expr, scope: TlaScope) -> Tla:
        """The expression on one line."""
        match expr:
            case ir.Const():
                return self._constant(expr)
            case ir.NoneValue(type=type_):
                return _none(type_)
            case ir.Local(uid=uid):
                return Tla(scope.names[uid])
            case ir.Read(name=name):
                return self._read(name, scope)
            case ir.Old(operand=operand):
                return self.term(operand, replace(scope, primed=False))
            case ir.Lift(operand=operand):
                return self.term(operand, scope)
            case ir.Unwrap(operand=operand):
                some = "SomeElement" if _none(operand.type).text == "-1" else "Some"
                return call(some, self.term(operand, scope))
            case ir.FieldOf(operand=operand, field=name):
                assert isinstance(operand.type, ty.Record | ty.Message)
                return Tla(f"{self.term(operand, scope).atom}.{self.names[f'field {operand.type.name}', name]}")
            case ir.Construct():
                return self._construct(expr, scope)
            case ir.WithField() | ir.WithAt():
                return self._changed(expr, scope)
            case ir.At(operand=operand, key=key):
                return Tla(f"{self.term(operand, scope).atom}[{self.term(key, scope).text}]")
            case ir.Call():
                return self._call(expr, scope)
            case ir.Not(operand=operand):
                return self._negated(operand, scope)
            case ir.And(items=items):
                return junction(AND, [self.term(item, scope) for item in items])
            case ir.Or(items=items):
                return junction(OR, [self.term(item, scope) for item in items])
            case ir.Binary():
                return self._binary(expr, scope)
            case ir.If(condition=condition, then=then, otherwise=otherwise):
                parts = [self.term(part, scope).text for part in (condition, then, otherwise)]
                return Tla("IF {} THEN {} ELSE {}".format(*parts), OPEN)
            case ir.Quantified():
                head, body, inner = self._opened(expr, scope)
                return Tla(f"{head} {self.term(body, inner).text}", OPEN)
            case ir.SetOf(binders=binders, where=where, item=item):
                return self._set_of(binders, where, item, scope)
            case ir.MapOf(binder=binder, body=body):
                name, inner = self.bind(binder, scope)
                return Tla(f"[{name} \\in {self.domain(binder, scope)} |-> {self.term(body, inner).text}]")
            case ir.SetLiteral(items=items):
                return Tla(f"{{{self._list(items, scope)}}}")
            case ir.Extreme():
                return self._extreme(expr, scope)
            case ir.Size(operand=operand):
                return call("Cardinality", self.term(operand, scope))
            case ir.SizeOf(of=of):
                return call("Cardinality", self.values(of))
            case ir.SentMatch():
                return self._sent(expr, scope)
            case ir.Next() | ir.Previous() | ir.Length() | ir.Append() | ir.Prefix() | ir.SeqLiteral():
                return self._position(expr, scope)
            case (
                ir.BagWith() | ir.BagWithAll() | ir.BagWithout() | ir.BagItems() | ir.Heads() | ir.Enqueue()
                | ir.Dequeue() | ir.QueueLength() | ir.Empty()
            ):  # fmt: skip
                return self._transit(expr, scope)
            case _:
                assert_never(expr)

    def _list(self, items: Sequence[ir.Expr], scope: TlaScope) -> str:
        return ", ".join(self.term(item, scope).text for item in items)

    def _constant(self, expr: ir.Const) -> Tla:
        match expr.type:
            case ty.Bool():
                return Tla("TRUE" if expr.value else "FALSE")
            case ty.Int() | ty.Range() | ty.Order():
                return Tla(str(expr.value)) if expr.value >= 0 else Tla(str(expr.value), LEVELS["-"])
            case ty.Enum(name):
                values = next(e.values for e in self.spec.enums if e.name == name)
                return Tla(f'"{values[expr.value]}"')
            case _:
                raise unsupported(f"`{expr.span.text}`, an element of a sort,", expr.span)

    def _read(self, name: str, scope: TlaScope) -> Tla:
        if name.startswith((LAST, LIMIT)):
            kind, _, of = name.partition(" ")
            return Tla(self.names[kind, of])
        return Tla(self.names["value", name] + ("'" if scope.primed and name in self.analysis.variables else ""))

    def _call(self, expr: ir.Call, scope: TlaScope) -> Tla:
        """The call of a definition. A prime after it applies to its arguments, too."""
        name = self.names["definition", expr.name]
        if not scope.primed or not self.analysis.definition_reads(expr.name):
            return call(name, *(self.term(argument, scope) for argument in expr.arguments))
        if any(isinstance(part, ir.Old) for argument in expr.arguments for part in subterms(argument)):
            return self.term(self.analysis.unfolded(expr, self.uids), scope)
        before = replace(scope, primed=False)
        return Tla(f"{call(name, *(self.term(argument, before) for argument in expr.arguments)).text}'")

    # --- records, maps and sets ---------------------------------------------------------------------

    def _construct(self, expr: ir.Construct, scope: TlaScope) -> Tla:
        assert isinstance(expr.type, ty.Record | ty.Message)
        given = zip(self.fields(expr.type), expr.fields, strict=True)
        fields = [f"{name} |-> {self.term(value, scope).text}" for (name, _), value in given]
        return Tla(f"[{', '.join(fields)}]") if fields else Tla(f'[kind |-> "{expr.type.name}"]')

    def _changed(self, expr: ir.WithField | ir.WithAt, scope: TlaScope) -> Tla:
        """A record or function with some parts replaced."""
        whole, changes = self._changes(expr, scope)
        if changes:
            parts = ", ".join(f"!{path} = {self.term(value, scope).text}" for path, value in changes)
            return Tla(f"[{self.term(whole, scope).text} EXCEPT {parts}]")
        assert isinstance(expr, ir.WithAt)
        return call("Replaced", *(self.term(part, scope) for part in (expr.operand, expr.key, expr.value)))

    def _changes(self, expr: ir.WithField | ir.WithAt, scope: TlaScope) -> tuple[ir.Expr, list[tuple[str, ir.Expr]]]:
        """The old record or function, and all changes to it that one `EXCEPT` can express."""
        found: dict[str, ir.Expr] = {}
        whole: ir.Expr = expr
        while isinstance(whole, ir.WithField | ir.WithAt) and not self._may_miss(whole):
            path, value = self._path(whole, scope)
            found.setdefault(path, value)  # a later change of the same part comes first
            whole = whole.operand
        return whole, list(reversed(found.items()))

    def _may_miss(self, expr: ir.WithField | ir.WithAt) -> bool:
        """Whether the key may be outside of the function. `EXCEPT` would then change nothing."""
        if isinstance(expr, ir.WithField):
            return False
        type_ = expr.operand.type
        return not isinstance(type_, ty.Map) or has_range(type_.key, self.spec)

    def _path(self, expr: ir.WithField | ir.WithAt, scope: TlaScope) -> tuple[str, ir.Expr]:
        """The replaced part as in `![key].field`, and its new value."""
        if isinstance(expr, ir.WithField):
            assert isinstance(expr.operand.type, ty.Record | ty.Message)
            step = f".{self.names[f'field {expr.operand.type.name}', expr.field]}"
        else:
            step = f"[{self.term(expr.key, scope).text}]"
        value = expr.value
        if isinstance(value, ir.WithField | ir.WithAt) and not self._may_miss(value) and _is_part(value.operand, expr):
            path, value = self._path(value, scope)
            return step + path, value
        return step, value

    def domain(self, binder: ir.Binder, scope: TlaScope) -> str:
        """The set of values that a binder ranges over."""
        domain = self.values(binder.type) if binder.domain is None else self.term(binder.domain, scope)
        return domain.above(OPEN)

    def _set_of(self, binders: Sequence[ir.Binder], where: ir.Expr | None, item: ir.Expr, scope: TlaScope) -> Tla:
        first, rest = binders[0], binders[1:]
        name, inner = self.bind(first, scope)
        domain = self.domain(first, scope)
        if rest:
            return Tla(f"UNION {{{self._set_of(rest, where, item, inner).text} : {name} \\in {domain}}}", OPEN)
        if where is not None:
            domain = f"{{{name} \\in {domain} : {self.term(where, inner).text}}}"
        if isinstance(item, ir.Local) and item.uid == first.uid:
            return Tla(domain) if where is not None or first.domain is None else self.term(first.domain, scope)
        return Tla(f"{{{self.term(item, inner).text} : {name} \\in {domain}}}")

    def _extreme(self, expr: ir.Extreme, scope: TlaScope) -> Tla:
        """The only element whose key is greater, or less, than that of all others."""
        if isinstance(expr.key.type, ty.Option) and not isinstance(expr.key.type.item, ty.Order):
            raise unsupported(f"the {expr.kind} of `{expr.key.span.text}`, an optional number,", expr.span)
        candidates = self._set_of((expr.binder,), expr.where, _local(expr.binder), scope)
        name, inner = self.bind(expr.binder, scope)
        key = Tla(f"LAMBDA {name} : {self.term(expr.key, inner).text}")
        return call("Greatest" if expr.kind == "max" else "Least", candidates, key)

    def _named(self, name: str, scope: TlaScope) -> tuple[str, TlaScope]:
        """A name that the spec does not have, and the scope in which it is visible."""
        name = self.names.local(name, scope.names.values())
        return name, replace(scope, names={**scope.names, next(self.uids): name})

    def _sent(self, expr: ir.SentMatch, scope: TlaScope, *, negated: bool = False) -> Tla:
        assert isinstance(expr.messages.type, ty.Set) and isinstance(expr.messages.type.item, ty.Message)
        kind, messages = expr.messages.type.item, self.term(expr.messages, scope)
        given = [(name, value) for (name, _), value in zip(self.fields(kind), expr.fields, strict=True) if value]
        if not given and expr.fields:
            return infix(messages, "=" if negated else "#", Tla("{}"))
        if len(given) == len(expr.fields):
            fields = tuple(value for _, value in given)
            message = self._construct(ir.Construct(fields, type=kind, span=expr.span), scope)
            return infix(message, "\\notin" if negated else "\\in", messages)
        name, inner = self._named("m", scope)
        tests = [infix(Tla(f"{name}.{f}"), "=", self.term(value, inner)) for f, value in given]
        return Tla(f"\\E {name} \\in {messages.above(OPEN)} : {junction(AND, tests).text}", OPEN)

    # --- operators ----------------------------------------------------------------------------------

    def _binary(self, expr: ir.Binary, scope: TlaScope) -> Tla:
        left, right = self.term(expr.left, scope), self.term(expr.right, scope)
        match expr.operator:
            case "<" | "<=" | ">" | ">=":
                return self._compared(expr.operator, expr.left.type, left, right)
            case "=>" | "<=>" | "==" | "!=" | "+" | "-" | "*" | "in" | "subset" | "union" | "intersect" | "minus":
                return infix(left, _OPERATORS[expr.operator], right)
            case _:
                assert_never(expr.operator)

    def _compared(self, operator: str, type_: ty.Type, left: Tla, right: Tla) -> Tla:
        if not isinstance(type_, ty.Option) or isinstance(type_.item, ty.Order):
            return infix(left, operator, right)
        less = call("Less", *((left, right) if operator in ("<", ">=") else (right, left)))
        return less if operator in ("<", ">") else Tla(f"~{less.text}", LEVELS["~"])

    def _negated(self, operand: ir.Expr, scope: TlaScope) -> Tla:
        match operand:
            case ir.Binary(operator="in", left=left, right=right):
                return infix(self.term(left, scope), "\\notin", self.term(right, scope))
            case ir.Binary(operator="==" | "!=" | "<" | "<=" | ">" | ">=" as operator):
                return self._binary(replace(operand, operator=_OPPOSITES[operator]), scope)
            case ir.SentMatch(fields=fields) if all(fields) or not any(fields):
                return self._sent(operand, scope, negated=True)
            case _:
                return Tla(f"~{self.term(operand, scope).atom}", LEVELS["~"])

    def _position(
        self, expr: ir.Next | ir.Previous | ir.Length | ir.Append | ir.Prefix | ir.SeqLiteral, scope: TlaScope
    ) -> Tla:
        """An operation on elements of an order, or on sequences."""
        match expr:
            case ir.Next(operand=operand, type=ty.Order(name)):
                value = self.term(operand, scope)
                if scope.guarded:
                    return infix(value, "+", Tla("1"))
                return call("Following", value, Tla(self.names["last", name]))
            case ir.Previous(operand=operand):
                return call("Preceding", self.term(operand, scope))
            case ir.Length(operand=operand):
                return call("Len", self.term(operand, scope))
            case ir.Prefix(operand=operand, end=end):
                return call("Prefix", self.term(operand, scope), self.term(end, scope))
            case ir.Append(operand=operand, item=item):
                return self._no_longer(call("Append", self.term(operand, scope), self.term(item, scope)), expr, scope)
            case ir.SeqLiteral(items=items):
                literal = Tla(f"<<{self._list(items, scope)}>>")
                return self._no_longer(literal, expr, scope) if items else literal
            case _:
                raise ValueError(f"{expr.span.text} has no next element")

    def _no_longer(self, sequence: Tla, expr: ir.Append | ir.SeqLiteral, scope: TlaScope) -> Tla:
        """The sequence, which is undefined if it is too long."""
        assert isinstance(expr.type, ty.Seq)
        if scope.guarded and isinstance(expr.type.index, ty.Order):
            return sequence
        return call("NoLonger", sequence, self._longest(expr.type))

    def _transit(
        self,
        expr: ir.BagWith | ir.BagWithAll | ir.BagWithout | ir.BagItems | ir.Heads | ir.Enqueue | ir.Dequeue
        | ir.QueueLength | ir.Empty,
        scope: TlaScope,
    ) -> Tla:  # fmt: skip
        """An operation on messages in transit."""
        match expr:
            case ir.BagWith(bag=bag, message=message):
                return infix(self.term(bag, scope), "(+)", _single(self.term(message, scope)))
            case ir.BagWithAll(bag=bag, messages=messages):
                return infix(self.term(bag, scope), "(+)", call("SetToBag", self.term(messages, scope)))
            case ir.BagWithout(bag=bag, message=message):
                return infix(self.term(bag, scope), "(-)", _single(self.term(message, scope)))
            case ir.BagItems(bag=bag):
                return call("BagToSet", self.term(bag, scope))
            case ir.Heads(channels=channels, kind=kind, receiver=receiver):
                return call("Heads", self.term(channels, scope), Tla(f'"{kind}"'), self.term(receiver, scope))
            case ir.Enqueue(queue=queue, message=message):
                assert isinstance(message.type, ty.Message)
                item = f'[kind |-> "{message.type.name}", message |-> {self.term(message, scope).text}]'
                return call("Append", self.term(queue, scope), Tla(item))
            case ir.Dequeue(queue=queue):
                return call("Tail", self.term(queue, scope))
            case ir.QueueLength(operand=operand):
                return call(_length(operand), self.term(operand, scope))
            case ir.Empty(type=type_):
                return Tla("EmptyBag" if isinstance(type_, ty.Bag) else "<<>>")
            case _:
                assert_never(expr)

    # --- formulas on several lines ------------------------------------------------------------------

    def lines(self, expr: ir.Expr, scope: TlaScope, width: int = WIDTH) -> list[str]:
        """The formula on one line if it is short, or as a list of its parts."""
        term = self.term(expr, scope)
        if len(term.text) <= width:
            return [term.text]
        match expr:
            case ir.And(items=items):
                return bullets(AND, [self.lines(item, scope, width - 3) for item in items])
            case ir.Or(items=items):
                return bullets(OR, [self.lines(item, scope, width - 3) for item in items])
            case ir.Quantified():
                head, body, inner = self._opened(expr, scope)
                return [head, *indented(self.lines(body, inner, width - 4), 4)]
            case ir.Binary(operator="=>", left=left, right=right):
                # A list ends at a symbol in its column. A quantifier would include it.
                split = isinstance(left, ir.And | ir.Or)
                premise = self.lines(left, scope, width) if split else [self.term(left, scope).above(LEVELS["=>"])]
                return [*premise, *after("=> ", self.operand("=>", right, scope, width - 3))]
            case ir.If(condition=condition, then=then, otherwise=otherwise):
                parts = (("IF ", condition), ("THEN ", then), ("ELSE ", otherwise))
                return [line for head, e in parts for line in after(head, self.lines(e, scope, width - len(head)))]
            case _:
                return self._value_lines(expr, term, scope, width)

    def _value_lines(self, expr: ir.Expr, term: Tla, scope: TlaScope, width: int) -> list[str]:
        """A long value with a line for each of its parts."""
        match expr:
            case ir.Lift(operand=operand):
                return self.lines(operand, scope, width)
            case ir.Binary(operator="union" | "intersect" | "minus" | "+" | "-" | "in" as operator):
                symbol = _OPERATORS[operator]
                left = self.term(expr.left, scope)
                first = self.lines(expr.left, scope, width) if left.operator == symbol else [left.above(LEVELS[symbol])]
                return [*first, *after(f"{symbol} ", self.operand(symbol, expr.right, scope, width - 8))]
            case ir.SetLiteral(items=(item,)):
                return _closed("{", self.lines(item, scope, width - 2), "}")
            case ir.Construct(type=ty.Record() | ty.Message() as type_, fields=fields):
                given = [(f"{name} |-> ", value) for (name, _), value in zip(self.fields(type_), fields, strict=True)]
                return self._listed(given, scope, width)
            case ir.WithField() | ir.WithAt():
                whole, changes = self._changes(expr, scope)
                if not changes:
                    return [term.text]
                parts = self._listed([(f"!{path} = ", value) for path, value in changes], scope, width)
                return [f"[{self.term(whole, scope).text} EXCEPT", *indented([f" {parts[0][1:]}", *parts[1:]], 3)]
            case ir.SetOf(binders=(binder,), where=where, item=item) if not isinstance(item, ir.Local):
                name, inner = self.bind(binder, scope)
                domain = self._set_of((binder,), where, _local(binder), scope)
                return [*after("{", self.lines(item, inner, width - 1)), f" : {name} \\in {domain.above(OPEN)}}}"]
            case ir.MapOf(binder=binder, body=body):
                name, inner = self.bind(binder, scope)
                head = f"[{name} \\in {self.domain(binder, scope)} |->"
                return [head, *indented(_closed("", self.lines(body, inner, width - 5), "]"), 4)]
            case _:
                return [term.text]

    def _listed(self, parts: Sequence[tuple[str, ir.Expr]], scope: TlaScope, width: int) -> list[str]:
        """`[name value, name value]` with a line for each part."""
        lines: list[str] = []
        for i, (name, value) in enumerate(parts):
            end = "," if i < len(parts) - 1 else "]"
            lines += after(" " if i else "[", _closed(name, self.lines(value, scope, width - len(name) - 2), end))
        return lines

    def operand(self, operator: str, expr: ir.Expr, scope: TlaScope, width: int = WIDTH) -> list[str]:
        """The right side of an infix operator, in parentheses if it does not bind more strongly."""
        lines = self.lines(expr, scope, width - 2)
        if OPEN < self.term(expr, scope).level <= LEVELS[operator]:
            return _closed("(", lines, ")")
        return lines

    def _opened(self, expr: ir.Quantified, scope: TlaScope) -> tuple[str, ir.Expr, TlaScope]:
        """The quantifiers as text, and the formula for each choice, with its scope."""
        head, inner = self.quantifiers("\\A" if expr.kind == "forall" else "\\E", expr.binders, scope)
        if expr.where is None:
            return head, expr.body, inner
        if expr.kind == "forall":
            return head, ir.Binary("=>", expr.where, expr.body, type=ty.Bool(), span=expr.span), inner
        return head, ir.And((expr.where, expr.body), type=ty.Bool(), span=expr.span), inner

    def quantifiers(self, symbol: str, binders: Sequence[ir.Binder], scope: TlaScope) -> tuple[str, TlaScope]:
        """`\\A x, y \\in S, z \\in T :`, and the scope after it. A domain that uses `x` needs a new quantifier."""
        groups: list[list[tuple[list[str], str]]] = [[]]
        new: set[int] = set()
        for binder in binders:
            domain = self.domain(binder, scope)
            if binder.domain is not None and free(binder.domain) & new:
                groups.append([])
                new.clear()
            name, scope = self.bind(binder, scope)
            new.add(binder.uid)
            if groups[-1] and groups[-1][-1][1] == domain:
                groups[-1][-1][0].append(name)
            else:
                groups[-1].append(([name], domain))
        heads = (", ".join(f"{', '.join(names)} \\in {domain}" for names, domain in group) for group in groups)
        return " ".join(f"{symbol} {head} :" for head in heads), scope


def _none(type_: ty.Type) -> Tla:
    """`none` of an option type."""
    assert isinstance(type_, ty.Option)
    return Tla("-1", LEVELS["-"]) if isinstance(type_.item, ty.Order) else Tla("None")


def _closed(start: str, lines: list[str], end: str) -> list[str]:
    """The lines between two symbols."""
    lines = after(start, lines)
    return [*lines[:-1], lines[-1] + end]


def _single(message: Tla) -> Tla:
    """The bag with one message."""
    return Tla(f"SetToBag({{{message.text}}})")


def _local(binder: ir.Binder) -> ir.Expr:
    return ir.Local(binder.name, binder.uid, type=binder.type, span=binder.span)


def _is_part(operand: ir.Expr, whole: ir.WithField | ir.WithAt) -> bool:
    """Whether an expression is the old value of the part that `whole` replaces."""
    match operand, whole:
        case ir.At(), ir.WithAt():
            return operand.operand == whole.operand and operand.key == whole.key
        case ir.FieldOf(), ir.WithField():
            return operand.operand == whole.operand and operand.field == whole.field
        case _:
            return False


def _length(operand: ir.Expr) -> str:
    """The operator that counts the messages in a queue, a bag, or the queues between nodes."""
    match operand.type:
        case ty.Queue():
            return "Len"
        case ty.Bag():
            return "BagCardinality"
        case ty.Map(_, ty.Map(_, ty.Queue())):
            return "InTransit"
        case _:
            raise unsupported(f"the number of messages in `{ty.show(operand.type)}`", operand.span)
