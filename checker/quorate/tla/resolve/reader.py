"""From the syntax tree of an expression to an `Expr`."""

import re
from abc import ABC, abstractmethod
from collections.abc import Sequence
from functools import partial

from tree_sitter import Node

from quorate.source import Span, did_you_mean
from quorate.support import plurals
from quorate.tla.effects.draws import find_draw_site
from quorate.tla.effects.operators import EFFECTS, REPEATABLE
from quorate.tla.errors import (
    HINTS,
    BadModule,
    Refusal,
    UnknownName,
    Unsupported,
    UntranslatedEffect,
    UntranslatedLevel,
)
from quorate.tla.read.long_forms import ASSOCIATIVE, join_in_halves, links_of_long_chain
from quorate.tla.read.modules import text_of
from quorate.tla.resolve.expressions import Binder, Definition, Expr, Op
from quorate.tla.resolve.missing_operators import omitted_operators
from quorate.tla.resolve.scopes import Instance, Meaning, Scope, child, children, name_of, symbol_name
from quorate.tla.values.forms import ONLY_IN_LIBRARY, Order, Value

_SIGNS = {"plus": "+", "minus": "-", "mul": "*", "div": "/", "mod": "%", "pow": "^"}
BUILT_IN: dict[str, tuple[Op, int, str | None]] = {
    **{f"\\{name}": (Op.ARITHMETIC, 2, sign) for name, sign in _SIGNS.items()},
    **{f"\\{name}": (Op.COMPARE, 2, sign) for name, sign in {"lt": "<", "leq": "<=", "gt": ">", "geq": ">="}.items()},
    **{name: (op, 0, None) for name, op in {"Nat": Op.NAT, "Int": Op.INT, "STRING": Op.STRINGS}.items()},
    **{name: (op, 1, None) for name, op in {
        "\\lnot": Op.NOT, "\\negative": Op.NEGATIVE, "\\powerset": Op.SUBSETS, "\\union": Op.FLATTEN,
        "\\domain": Op.DOMAIN, "\\prime": Op.PRIME, "\\unchanged": Op.UNCHANGED, "\\enabled": Op.ENABLED,
        "\\always": Op.ALWAYS, "\\eventually": Op.EVENTUALLY, "Cardinality": Op.CARDINALITY, "Seq": Op.SEQUENCES,
        "Len": Op.LENGTH, "Head": Op.HEAD, "Tail": Op.TAIL, "ToString": Op.TO_STRING,
    }.items()},
    **{name: (op, 2, None) for name, op in {
        "\\land": Op.AND, "\\lor": Op.OR, "\\implies": Op.IMPLIES, "\\iff": Op.IFF, "\\equiv": Op.IFF,
        "\\eq": Op.EQUAL, "\\in": Op.IN, "\\subseteq": Op.SUBSET_EQ, "\\cup": Op.UNION, "\\cap": Op.INTERSECTION,
        "\\setminus": Op.DIFFERENCE, "\\times": Op.PRODUCT, "\\dots_2": Op.RANGE, "\\circ": Op.CONCAT,
        "\\map_to": Op.SINGLETON, "\\compose": Op.MERGE, "\\cdot": Op.COMPOSITION, "\\leads_to": Op.LEADS_TO,
        "Append": Op.APPEND, "SelectSeq": Op.SELECT, "Assert": Op.ASSERT,
    }.items()},
    "SubSeq": (Op.SUBSEQUENCE, 3, None), "IsFunction": (Op.IS_FUNCTION, 1, None),
    "Fold": (Op.FOLD, 3, None), "SortedFold": (Op.FOLD, 3, "sorted"),
}  # fmt: skip
"""For each built-in name: its operator, its number of operands, and the `data` of its expressions."""

_NEGATED = {"\\neq": "\\eq", "\\notin": "\\in"}
_SETS = {"nat_number_set": "Nat", "int_number_set": "Int", "string_set": "STRING"}
_LISTS = {"finite_set_literal": Op.SET, "tuple_literal": Op.TUPLE, "set_of_functions": Op.FUNCTIONS}
_ATOMS = frozenset({"nat_number", "string", "boolean"})
_BASES = {"binary_number": 2, "octal_number": 8, "hex_number": 16}
_UNSUPPORTED = {
    "choose": ("`CHOOSE` without a set", "make its definition a model value in the configuration: `Name = Name`"),
    "unbounded_quantification": ("a quantifier without a set", "write `\\A x \\in S` or `\\E x \\in S`"),
    "real_number": ("a real number", "use integers"),
    "real_number_set": ("`Real`", "replace it in the configuration: `Real <- Name`"),
}


class Reader(ABC):
    """Reads expressions. An expression that cannot be read is an error only if the model needs it."""

    order: Order

    @abstractmethod
    def resolve(self, name: str, scope: Scope, *, is_copy: bool = False) -> Meaning:
        """Return what a name stands for. The `Op` of `I!Op` is a copy, which most settings do not replace."""

    @abstractmethod
    def define(self, node: Node, scope: Scope) -> None:
        """Adds a definition of `LET` to a scope."""

    def read_expr(self, node: Node, scope: Scope) -> Expr:
        span = scope.span(node)
        if node.type in _ATOMS:
            return _read_literal(node, span)
        parts = children(node)

        def made(op: Op, *nodes: Node) -> Expr:
            return Expr(op, tuple(self.read_expr(each, scope) for each in nodes), span)

        match node.type:
            case "identifier_ref" | "prev_func_val" | "infix_op_symbol" | "prefix_op_symbol" | "postfix_op_symbol":
                return self.read_use(name_of(node), (), scope, span)
            case kind if kind in _SETS or (kind == "real_number_set" and self.resolve("Real", scope) != "Real"):
                return self.read_use(_SETS.get(kind, "Real"), (), scope, span)
            case "bound_op" | "bound_nonfix_op":
                arguments = [self.read_expr(each, scope) for each in parts[1:]]
                return self._with_draw_site(self.read_use(name_of(parts[0]), arguments, scope, span), node, scope)
            case "bound_infix_op" | "bound_prefix_op" | "bound_postfix_op":
                return self._read_operation(node, scope)
            case "prefixed_op" | "subexpression":
                return self._read_qualified_name(node, scope)
            case "parentheses" | "label":
                return self.read_expr(parts[-1], scope)
            case "conj_list" | "disj_list":
                return made(Op.AND if node.type == "conj_list" else Op.OR, *(children(each)[0] for each in parts))
            case "if_then_else":
                return made(Op.IF, *parts)
            case "case":
                result = made(Op.UNDEFINED)
                for *test, value in (
                    [self.read_expr(each, scope) for each in children(arm)] for arm in reversed(parts)
                ):
                    result = Expr(Op.IF, (test[0], value, result), span) if test else value
                return result
            case "let_in":
                scope = scope.child_scope({})
                for definition in children(node, "definitions"):
                    self.define(definition, scope)
                return self.read_expr(child(node, "expression"), scope)
            case "lambda":
                names = {text_of(each): Binder(text_of(each)) for each in parts[:-1]}
                read = partial(
                    self.read_expr, parts[-1], scope.child_scope(names)
                )  # an `INSTANCE` is loaded before the settings
                return Expr(Op.LAMBDA, (), span, Definition("LAMBDA", (*names.values(),), read, span, True))
            case kind if kind in _LISTS:
                return made(_LISTS[kind], *parts)
            case "record_literal" | "set_of_records":
                fields = {text_of(name): value for name, value in zip(parts[::2], parts[1::2], strict=True)}
                if 2 * len(fields) < len(parts):
                    raise BadModule("a field is given twice", span, "delete one of them")
                ordered = tuple(self.order.sorted(fields))
                values = tuple(self.read_expr(fields[name], scope) for name in ordered)
                return Expr(Op.RECORD if node.type == "record_literal" else Op.RECORDS, values, span, ordered)
            case "record_value":
                return Expr(Op.APPLY, (self.read_expr(parts[0], scope), literal(text_of(parts[1]), span)), span)
            case "function_evaluation":
                function = self.read_expr(parts[0], scope)
                key = self._read_key(parts[1:], scope)
                if function.op is Op.CALL and isinstance(function.data, Definition) and function.data.at:
                    return Expr(Op.CALL, (key,), span, function.data.at)
                return Expr(Op.APPLY, (function, key), span)
            case "except":
                return self._read_except(parts, scope, span)
            case "step_expr_or_stutter":
                return Expr(Op.BOX, (self.read_expr(parts[0], scope), made(Op.UNCHANGED, parts[1])), span)
            case "step_expr_no_stutter":
                return Expr(Op.ANGLE, (self.read_expr(parts[0], scope), made(Op.UNCHANGED, parts[1])), span)
            case "fairness":
                step = Expr(Op.ANGLE, (self.read_expr(parts[1], scope), made(Op.UNCHANGED, parts[0])), span)
                op = Op.STRONG_FAIRNESS if text_of(node).startswith("SF") else Op.WEAK_FAIRNESS
                return Expr(op, (step,), span, scope.mapped)
        return self._read_binder(node, scope) or _read_literal(node, span)

    def read_use(
        self, name: str, arguments: Sequence[Expr], scope: Scope, span: Span | None, *, is_copy: bool = False
    ) -> Expr:
        """Return the expression for a name with its arguments. An operator without them is passed to another one."""
        match self.resolve(name, scope, is_copy=is_copy):
            case Expr() as expr if not arguments:
                return Expr(expr.op, expr.args, span, expr.data, expr.binds)
            case Binder() as binder:
                return Expr(Op.CALL if arguments else Op.BOUND, tuple(arguments), span, binder)
            case Definition() as definition if arguments or not definition.parameters:
                if len(arguments) == len(definition.parameters):
                    return Expr(Op.CALL, tuple(arguments), span, definition)
            case Definition() as definition:
                return Expr(Op.LAMBDA, (), span, definition)
            case str(word) if word in _NEGATED and arguments:
                return Expr(Op.NOT, (self.read_use(_NEGATED[word], arguments, scope, span),), span)
            case "\\supseteq" if arguments:
                return Expr(Op.SUBSET_EQ, tuple(arguments[::-1]), span)
            case str(word) if word in _NEGATED or _is_built_in(word, scope):
                op, count, data = BUILT_IN[_NEGATED.get(word, word)]
                if len(arguments) == count:
                    return Expr(op, tuple(arguments), span, scope.mapped if op is Op.ENABLED else data)
                if not arguments:
                    return self._read_as_operator(name, count, scope, span)
            case "TLCSet" if not arguments and _is_visible("TLCSet", scope):  # so that the rules for its calls see it
                return self._read_as_operator(name, 2, scope, span)
            case "TLCGet" if [(each.op, each.data) for each in arguments] == [(Op.LITERAL, "level")]:
                return unsupported_expr(UntranslatedLevel("`TLCGet` is not supported", span, HINTS["TLCGet"]))
            case str(word) if word in EFFECTS and len(arguments) == EFFECTS[word].arity and _is_visible(word, scope):
                error = UntranslatedEffect(f"`{word}` is not supported", span, HINTS[word], effect=EFFECTS[word])
                return Expr(Op.UNSUPPORTED, tuple(arguments), span, error)
            case str(word):
                return _unknown_name_expr(word, scope, span)
        message = f"`{name}` does not take {plurals.count(len(arguments), 'argument')}"
        return unsupported_expr(BadModule(message, span, "correct the call"))

    def _with_draw_site(self, call: Expr, node: Node, scope: Scope) -> Expr:
        """Return a call. A draw that a search can repeat gets its site as further arguments.

        One in an instance does not, because two instances would draw the same.
        """
        is_draw = isinstance(call.data, UntranslatedEffect) and call.data.effect in REPEATABLE
        if not is_draw or scope.mapped or (site := find_draw_site(node)) is None:
            return call
        names = (self.read_use(name, (), scope, call.span) for name in site.names)
        return Expr(call.op, (*call.args, literal(site.position, call.span), *names), call.span, call.data)

    def _read_as_operator(self, name: str, count: int, scope: Scope, span: Span | None) -> Expr:
        """Return a `LAMBDA` that calls a built-in operator with so many arguments."""
        binders = tuple(Binder(each) for each in "abc"[:count])
        body = self.read_use(name, [Expr(Op.BOUND, (), span, each) for each in binders], scope, span)
        return Expr(Op.LAMBDA, (), span, Definition("LAMBDA", binders, lambda: body, span, True))

    def _read_operation(self, node: Node, scope: Scope) -> Expr:
        name = symbol_name(child(node, "symbol"))
        if name in ASSOCIATIVE and self.resolve(name, scope) == name and (links := links_of_long_chain(node)):
            read = partial(self.read_expr, scope=scope)
            return join_in_halves(links, read, lambda link, parts: self.read_use(name, parts, scope, scope.span(link)))
        left = children(node, "lhs")
        operands = [self.read_expr(each, scope) for each in (*left, *children(node, "rhs"))]
        expr = self.read_use(name, operands, scope, scope.span(node))
        if expr.op in (Op.AND, Op.OR, Op.PRODUCT) and left[0].type == node.type and operands[0].op is expr.op:
            expr.args = (*operands[0].args, operands[1])
        return expr

    def _read_qualified_name(self, node: Node, scope: Scope) -> Expr:
        """Read `I!Op(a)` for an instance, or `Name!2` for an item of a list."""
        prefix, last = children(node)
        span, inside = scope.span(node), scope
        path = [(children(each) or [each])[0] for each in children(prefix)]
        for part in [*path, last]:
            head, *given = children(part) if part.type in ("bound_op", "bound_nonfix_op") else [part]
            name = name_of(head)
            arguments = [self.read_expr(each, scope) for each in given]
            if part is last and node.type == "prefixed_op":
                expr = self.read_use(name, arguments, inside, span, is_copy=True)
                is_plain = isinstance(expr.data, Definition) and expr.data.span and not expr.data.setting
                if arguments or is_plain or not scope.declaring_scope(text_of(path[0])).parent:
                    return expr
                hint = "move the `INSTANCE` out of the `LET`"
                return unsupported_expr(
                    Unsupported(f"TLC can ignore the value of `{name}` in this instance", span, hint)
                )
            if isinstance(instance := self.resolve(name, inside), Instance):
                inside = instance.load(arguments) if arguments else instance.scope_without_arguments
                continue
            whole = self.read_use(name, arguments, inside, span)
            if part is path[-1] and isinstance(whole.data, Definition) and not arguments and text_of(last).isdecimal():
                body, position = whole.data.body, int(text_of(last))
                if whole.data.is_list and 1 <= position <= len(body.args):
                    return body.args[position - 1]
            break
        return unsupported_expr(
            Unsupported("a name of a subexpression is not supported", span, "give that part a definition")
        )

    def _read_key(self, parts: Sequence[Node], scope: Scope) -> Expr:
        keys = tuple(self.read_expr(each, scope) for each in parts)
        return keys[0] if len(keys) == 1 else Expr(Op.TUPLE, keys, keys[0].span)

    def _read_except(self, parts: Sequence[Node], scope: Scope, span: Span | None) -> Expr:
        result = self.read_expr(parts[0], scope)
        for steps, new in map(children, parts[1:]):
            keys = [
                literal(text_of(children(each)[0]), scope.span(children(each)[0]))
                if each.type == "except_update_record_field"
                else self._read_key(children(each), scope)
                for each in children(steps)
            ]
            olds = [Binder("old") for _ in keys]
            bases = [result, *(Expr(Op.BOUND, (), span, each) for each in olds[:-1])]
            result = self.read_expr(new, scope.child_scope({"@": olds[-1]}))
            for base, key, old in reversed([*zip(bases, keys, olds, strict=True)]):
                result = Expr(Op.EXCEPT, (base, key, result), span, binds=(old,))
        return result

    # --- bound names --------------------------------------------------------------------------------

    def _read_binder(self, node: Node, scope: Scope) -> Expr | None:
        span, parts = scope.span(node), children(node)
        match node.type:
            case "bounded_quantification":
                binders, sets, inner = self._read_bounds(children(node, "bound"), scope)
                op = Op.FORALL if child(node, "quantifier").type == "forall" else Op.EXISTS
                result = self.read_expr(parts[-1], inner)
                for binder, among in reversed([*zip(binders, sets, strict=True)]):
                    result = Expr(op, (among, result), span, binds=(binder,))
                return result
            case "choose" if children(node, "set"):
                op, bounds, body = Op.CHOOSE, [node], parts[-1]
            case "set_filter":
                op, bounds, body = Op.FILTER, parts[:1], parts[1]
            case "set_map":
                op, bounds, body = Op.IMAGE, parts[1:], parts[0]
            case "function_literal":
                domain, inner = self.read_function_domain(key := function_binder(parts[:-1]), parts[:-1], scope)
                return Expr(Op.FUNCTION, (domain, self.read_expr(parts[-1], inner)), span, binds=(key,))
            case _:
                return None
        binders, sets, inner = self._read_bounds(bounds, scope)
        return Expr(op, (*sets, self.read_expr(body, inner)), span, binds=tuple(binders))

    def _read_bounds(self, nodes: Sequence[Node], scope: Scope) -> tuple[list[Binder], list[Expr], Scope]:
        binders = list[Binder]()
        sets = list[Expr]()
        names = dict[str, Meaning]()
        for node in nodes:
            for pattern in children(node, "intro"):
                binders.append(binder := _pattern_binder(pattern))
                sets.append(self.read_expr(child(node, "set"), scope))
                names |= _pattern_names(pattern, Expr(Op.BOUND, (), scope.span(pattern), binder))
        return binders, sets, scope.child_scope(names)

    def read_function_domain(self, key: Binder, bounds: Sequence[Node], scope: Scope) -> tuple[Expr, Scope]:
        """Return the domain of a function with this one parameter, and the scope of its body."""
        patterns = [each for node in bounds for each in children(node, "intro")]
        sets = [*map(_with_pattern_test, *self._read_bounds(bounds, scope)[:2])]
        whole = Expr(Op.BOUND, (), sets[0].span, key)
        inner = scope.child_scope({})
        for position, pattern in enumerate(patterns, 1):
            inner.names |= _pattern_names(pattern, _tuple_item(whole, position) if len(sets) > 1 else whole)
        return whole.derive(Op.PRODUCT, *sets) if len(sets) > 1 else sets[0], inner


def _is_built_in(name: str, scope: Scope) -> bool:
    return name in BUILT_IN and (name not in ONLY_IN_LIBRARY or scope.module.in_library)


def function_binder(bounds: Sequence[Node]) -> Binder:
    return Binder("_".join(text_of(each) for bound in bounds for each in children(bound, "intro")))


def _with_pattern_test(name: Binder, among: Expr) -> Expr:
    """Return the set, with the test that its elements fit the pattern of the name."""
    return Expr(Op.FILTER, (among, literal(True, among.span)), among.span, binds=(name,)) if name.items else among


def _pattern_binder(pattern: Node) -> Binder:
    return Binder("_".join(map(text_of, children(pattern) or [pattern])), len(children(pattern)))


def literal(value: Value, span: Span | None) -> Expr:
    return Expr(Op.LITERAL, (), span, value)


def unsupported_expr(error: Refusal) -> Expr:
    return Expr(Op.UNSUPPORTED, (), error.span, error)


def _tuple_item(whole: Expr, position: int) -> Expr:
    return whole.derive(Op.APPLY, whole, literal(position, whole.span))


def _pattern_names(pattern: Node, whole: Expr) -> dict[str, Meaning]:
    if pattern.type == "identifier":
        return {text_of(pattern): whole}
    return {text_of(name): _tuple_item(whole, position) for position, name in enumerate(children(pattern), 1)}


def _read_literal(node: Node, span: Span | None) -> Expr:
    text = text_of(node)
    match node.type:
        case "nat_number" if len(text) <= 18:
            return literal(int(text), span)
        case kind if kind in _BASES and len(text) <= 16:
            return literal(int(text[2:], _BASES[kind]), span)
        case "string":
            escapes = {"n": "\n", "t": "\t", "r": "\r", "f": "\f"}
            return literal(re.sub(r"\\(.)", lambda found: escapes.get(found[1], found[1]), text[1:-1]), span)
        case "boolean":
            return literal(text == "TRUE", span)
        case "boolean_set":
            return literal(frozenset({False, True}), span)
    what, hint = _UNSUPPORTED.get(node.type, ("this expression", "write it in another way"))
    return unsupported_expr(Unsupported(f"{what} is not supported", span, hint))


def _is_visible(name: str, scope: Scope) -> bool:
    """Many modules of the library pass on the operators of `TLC`, and `library/` does not repeat that."""
    return name in omitted_operators("TLC") or bool(scope.find(name))


def _unknown_name_expr(name: str, scope: Scope, span: Span | None) -> Expr:
    what = "this operator" if name.startswith("\\") else f"`{name}`"
    if _is_visible(name, scope):
        hint = HINTS.get(name, "define an operator with another name in your module, and use that")
        return unsupported_expr(Unsupported(f"{what} is not supported", span, hint))
    visible, outer = list[str](), scope
    while outer.parent:
        visible = [*visible, *outer.names]
        outer = outer.parent
    hint = did_you_mean(name, [*visible, *outer.names]) or "define it in the module"
    for module in ("Json", "IOUtils", "CSV", "Randomization"):
        if name in EFFECTS and name in omitted_operators(module):
            hint = f"add `{module}` to `EXTENDS`"
    error = UnknownName(f"{what} is not defined, or is an unsupported operator of a library", span, hint)
    error.name, error.module = name, scope.module.name
    return unsupported_expr(error)
