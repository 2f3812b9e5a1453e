"""A small model checker for the part of TLA+ that exported modules use, on the syntax tree of tree-sitter.

Like TLC, it evaluates the conjuncts of an action in order, and takes each disjunct in an action as a separate step.
"""

import itertools
import operator
import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from tree_sitter import Node

from tests.export.tla_syntax import parse
from tests.export.tla_values import (
    Function,
    Functions,
    Model,
    Records,
    Sequences,
    Subsets,
    Undefined,
    sequence,
    union,
)

type State = Mapping[str, Any]
type Names = Mapping[str, Any]


@dataclass(frozen=True)
class Moment:
    """The bound names, the state, and the part of the next state that is known."""

    names: Names
    state: State
    next: State | None = None

    def bound(self, names: Names) -> Moment:
        return Moment({**self.names, **names}, self.state, self.next)


@dataclass(eq=False)
class Lazy:
    """A definition of `LET` without parameters, which is evaluated when it is used."""

    value: Callable[[], Any]


@dataclass(frozen=True)
class Substitute:
    """The value of a constant is that of this definition."""

    name: str


def configuration(text: str) -> dict[str, Any]:
    """The constants of a configuration file."""
    section = text[text.index("\nCONSTANTS\n") : text.index("\nINVARIANTS\n")]
    lines = re.findall(r"^ +(\w+) (=|<-) (.*)$", section, re.MULTILINE)
    return {name: _constant(value) if how == "=" else Substitute(value) for name, how, value in lines}


def _constant(text: str) -> Any:
    words = {"TRUE": True, "FALSE": False}
    python = re.sub(r'"[\w:]*"|\w+', lambda m: f"value({m[0].strip(chr(34))!r}, {m[0][0] == chr(34)})", text)
    python = python.replace("{", "frozenset([").replace("}", "])")

    def value(word: str, quoted: bool) -> Any:
        return word if quoted else words.get(word, int(word) if word.isdecimal() else Model(word))

    return eval(python, {"value": value, "frozenset": frozenset})


class Module:
    """A module with values for its constants."""

    def __init__(self, text: str, constants: Mapping[str, Any]) -> None:
        self.constants = constants
        self.definitions: dict[str, tuple[list[str], Node]] = {}
        self.variables: list[str] = []
        self.assumptions: list[Node] = []
        module = next(node for node in parse(text).children if node.type == "module")
        for node in module.named_children:
            if node.type == "operator_definition":
                self.definitions[_name(node)] = (_parameters(node), _field(node, "definition"))
            elif node.type == "variable_declaration":
                self.variables = [_text(child) for child in node.named_children if child.type == "identifier"]
            elif node.type == "assumption":
                self.assumptions.append(node.named_children[-1])

    # --- exploration --------------------------------------------------------------------------------

    def initial(self) -> list[State]:
        return self._kept(self._steps(self.definitions["Init"][1], Moment({}, {}, {}), initial=True))

    def following(self, state: State) -> list[State]:
        kept, constraint = self._kept(self.generated(state)), self.definitions.get("StepConstraint")
        return [after for after in kept if constraint is None or self.value(constraint[1], Moment({}, state, after))]

    def generated(self, state: State) -> Iterator[State]:
        """The successors, with those that a constraint cuts off."""
        return self._steps(self.definitions["Next"][1], Moment({}, state, {}))

    def _kept(self, states: Iterator[State]) -> list[State]:
        complete = map(self._complete, states)
        return [s for s in complete if "Constraint" not in self.definitions or self.holds("Constraint", s)]

    def _complete(self, state: State) -> State:
        assert set(state) == set(self.variables), f"no value for {set(self.variables) - set(state)}"
        return Function(state)

    def levels(self, most: int = 10_000) -> Iterator[set[State]]:
        """The states at each distance from the initial ones."""
        seen: set[State] = set()
        level = set(self.initial())
        while level:
            seen |= level
            assert len(seen) <= most
            yield level
            level = {after for state in level for after in self.following(state)} - seen

    def holds(self, name: str, state: State) -> bool:
        return bool(self.value(self.definitions[name][1], Moment({}, state)))

    def allows(self, name: str, state: State, after: State) -> bool:
        """Whether a step satisfies the action `A` of a property `[][A]_vars`."""
        action = _field(self.definitions[name][1], "rhs").named_children[0]
        return bool(self.value(action, Moment({}, state, after)))

    # --- actions ------------------------------------------------------------------------------------

    def _steps(self, node: Node, at: Moment, initial: bool = False) -> Iterator[State]:
        """All values of the next state (or the initial one) for which the formula is true."""
        match node.type:
            case "parentheses":
                yield from self._steps(node.named_children[0], at, initial)
            case "conj_list":
                yield from self._all(_items(node), at, initial)
            case "disj_list":
                for item in _items(node):
                    yield from self._steps(item, at, initial)
            case "bounded_quantification" if _field(node, "quantifier").type == "exists":
                for names in self._choices(node, at):
                    yield from self._steps(_field(node, "expression"), at.bound(names), initial)
            case "bounded_quantification":
                yield from self._for_all(_field(node, "expression"), list(self._choices(node, at)), at, initial)
            case "let_in":
                yield from self._steps(_field(node, "expression"), self._let(node, at), initial)
            case "if_then_else":
                branch = "then" if self.value(_field(node, "if"), at) else "else"
                yield from self._steps(_field(node, branch), at, initial)
            case "identifier_ref" | "bound_op" if (called := self._called(node, at)) is not None:
                yield from self._steps(called[0], called[1], initial)
            case "bound_infix_op" if _symbol(node) in ("land", "lor"):
                sides = [_field(node, "lhs"), _field(node, "rhs")]
                if _symbol(node) == "land":
                    yield from self._all(sides, at, initial)
                else:
                    yield from itertools.chain.from_iterable(self._steps(side, at, initial) for side in sides)
            case _:
                yield from self._test(node, at, initial)

    def _all(self, items: list[Node], at: Moment, initial: bool) -> Iterator[State]:
        if not items:
            assert at.next is not None
            yield at.next
            return
        for known in self._steps(items[0], at, initial):
            state = known if initial else at.state
            yield from self._all(items[1:], Moment(at.names, state, known), initial)

    def _for_all(self, body: Node, choices: list[Names], at: Moment, initial: bool) -> Iterator[State]:
        """Like TLC, yield one step for each combination of the ways in which the body is true."""
        ways = 1
        for names in choices:
            if not (ways := ways * sum(1 for _ in self._steps(body, at.bound(names), initial))):
                return
        assert at.next is not None and ways < 10_000
        yield from itertools.repeat(at.next, ways)

    def _test(self, node: Node, at: Moment, initial: bool) -> Iterator[State]:
        """An assignment to a variable without a value, or a condition."""
        assert at.next is not None
        if node.type == "bound_prefix_op" and _symbol(node) == "unchanged":
            names = [_text(n) for n in _leaves(_field(node, "rhs")) if n.type == "identifier_ref"]
            names = self.variables if names == ["vars"] else names
            if all(at.next.get(name, at.state[name]) == at.state[name] for name in names):
                yield {**at.next, **{name: at.state[name] for name in names}}
            return
        if node.type == "bound_infix_op" and _symbol(node) in ("eq", "in"):
            left = _field(node, "lhs")
            target = left if initial else _primed(left)
            if target is not None and _text(target) in self.variables and _text(target) not in at.next:
                value = self.value(_field(node, "rhs"), at)
                for tried, each in enumerate([value] if _symbol(node) == "eq" else value):
                    assert tried < 100_000, f"too many values of {_text(target)}"
                    yield {**at.next, _text(target): each}
                return
        if self.value(node, at):
            yield at.next

    # --- expressions --------------------------------------------------------------------------------

    def value(self, node: Node, at: Moment) -> Any:
        return getattr(self, f"_{node.type}")(node, at)

    def _parentheses(self, node: Node, at: Moment) -> Any:
        return self.value(node.named_children[0], at)

    def _nat_number(self, node: Node, at: Moment) -> Any:
        return int(_text(node))

    def _boolean(self, node: Node, at: Moment) -> Any:
        return _text(node) == "TRUE"

    def _string(self, node: Node, at: Moment) -> Any:
        return _text(node)[1:-1]

    def _boolean_set(self, node: Node, at: Moment) -> Any:
        return frozenset((False, True))

    def _conj_list(self, node: Node, at: Moment) -> Any:
        return all(self.value(item, at) for item in _items(node))

    def _disj_list(self, node: Node, at: Moment) -> Any:
        return any(self.value(item, at) for item in _items(node))

    def _called(self, node: Node, at: Moment) -> tuple[Node, Moment] | None:
        """The body of a definition of the module, and its arguments."""
        name = _text(node) if node.type == "identifier_ref" else _name(node)
        if name in at.names or name not in self.definitions:
            return None
        parameters, body = self.definitions[name]
        given = [self.value(child, at) for child in _given(node)]
        return body, Moment(dict(zip(parameters, given, strict=True)), at.state, at.next)

    def _identifier_ref(self, node: Node, at: Moment) -> Any:
        name = _text(node)
        if name in at.names:
            found = at.names[name]
            return found.value() if isinstance(found, Lazy) else found
        if name in at.state:
            return at.state[name]
        if name in self.constants:
            found = self.constants[name]
            is_defined = isinstance(found, Substitute)
            return self.value(self.definitions[found.name][1], Moment({}, {})) if is_defined else found
        if called := self._called(node, at):
            return self.value(*called)
        return {"EmptyBag": Function()}[name]

    def _bound_op(self, node: Node, at: Moment) -> Any:
        if called := self._called(node, at):
            return self.value(*called)
        name = _name(node)
        given = [self.value(child, at) for child in _given(node)]
        return at.names[name](*given) if name in at.names else _STANDARD[name](*given)

    def _lambda(self, node: Node, at: Moment) -> Any:
        *parameters, body = node.named_children
        names = [_text(parameter) for parameter in parameters]
        return lambda *given: self.value(body, at.bound(dict(zip(names, given, strict=True))))

    def _let(self, node: Node, at: Moment) -> Moment:
        for definition in node.children_by_field_name("definitions"):
            if definition.type != "recursive_declaration":
                at = self._defined(definition, at)
        return at

    def _defined(self, definition: Node, at: Moment) -> Moment:
        """The names after a definition of `LET`. An operator with parameters can call itself."""
        body, names = _field(definition, "definition"), _parameters(definition)

        def applied(*given: Any) -> Any:
            return self.value(body, after.bound(dict(zip(names, given, strict=True))))

        after = at.bound({_name(definition): applied if names else Lazy(applied)})
        return after

    def _let_in(self, node: Node, at: Moment) -> Any:
        return self.value(_field(node, "expression"), self._let(node, at))

    def _if_then_else(self, node: Node, at: Moment) -> Any:
        return self.value(_field(node, "then" if self.value(_field(node, "if"), at) else "else"), at)

    def _case(self, node: Node, at: Moment) -> Any:
        for arm in node.named_children:
            condition, _, value = arm.named_children
            if self.value(condition, at):
                return self.value(value, at)
        raise Undefined(_text(node))

    def _choices(self, node: Node, at: Moment) -> Iterator[Names]:
        """All values of the bound names of a quantifier, function or set."""
        bounds = [child for child in node.named_children if child.type == "quantifier_bound"]
        names = [[_text(name) for name in bound.children_by_field_name("intro")] for bound in bounds]
        sets = [list(self.value(_field(bound, "set"), at)) for bound in bounds]
        pools = [pool for some, pool in zip(names, sets, strict=True) for _ in some]
        for values in itertools.product(*pools):
            yield dict(zip(itertools.chain.from_iterable(names), values, strict=True))

    def _bounded_quantification(self, node: Node, at: Moment) -> Any:
        kind = all if _field(node, "quantifier").type == "forall" else any
        return kind(self.value(_field(node, "expression"), at.bound(names)) for names in self._choices(node, at))

    def _choose(self, node: Node, at: Moment) -> Any:
        name = _text(_field(node, "intro"))
        for value in self.value(_field(node, "set"), at):
            if self.value(_field(node, "expression"), at.bound({name: value})):
                return value
        raise Undefined(_text(node))

    def _set_filter(self, node: Node, at: Moment) -> Any:
        bound, test = _field(node, "generator"), _field(node, "filter")
        name = _text(_field(bound, "intro"))
        values = self.value(_field(bound, "set"), at)
        return frozenset(value for value in values if self.value(test, at.bound({name: value})))

    def _set_map(self, node: Node, at: Moment) -> Any:
        return frozenset(self.value(_field(node, "map"), at.bound(names)) for names in self._choices(node, at))

    def _finite_set_literal(self, node: Node, at: Moment) -> Any:
        return frozenset(self.value(child, at) for child in node.named_children)

    def _tuple_literal(self, node: Node, at: Moment) -> Any:
        return sequence(self.value(child, at) for child in node.named_children if not child.type.endswith("_bracket"))

    def _function_literal(self, node: Node, at: Moment) -> Any:
        (name,) = (_text(bound.named_children[0]) for bound in node.named_children if bound.type == "quantifier_bound")
        body = node.named_children[-1]
        return Function((n[name], self.value(body, at.bound(n))) for n in self._choices(node, at))

    def _function_evaluation(self, node: Node, at: Moment) -> Any:
        function, key = node.named_children
        return self.value(function, at)(self.value(key, at))

    def _record_value(self, node: Node, at: Moment) -> Any:
        record, name = node.named_children
        return self.value(record, at)(_text(name))

    def _record_literal(self, node: Node, at: Moment) -> Any:
        parts = [child for child in node.named_children if child.type != "all_map_to"]
        return Function((_text(n), self.value(v, at)) for n, v in zip(parts[::2], parts[1::2], strict=True))

    def _set_of_records(self, node: Node, at: Moment) -> Any:
        parts = node.named_children
        return Records(tuple((_text(n), self.value(v, at)) for n, v in zip(parts[::2], parts[1::2], strict=True)))

    def _set_of_functions(self, node: Node, at: Moment) -> Any:
        domain, _, range_ = node.named_children
        return Functions(self.value(domain, at), self.value(range_, at))

    def _except(self, node: Node, at: Moment) -> Any:
        whole = self.value(_field(node, "expr_to_update"), at)
        for update in (child for child in node.named_children if child.type == "except_update"):
            steps = update.named_children[0].named_children
            path = [
                self.value(s.named_children[0], at) if s.type == "except_update_fn_appl" else _text(s.named_children[0])
                for s in steps
            ]
            whole = _replaced(whole, path, self.value(update.named_children[-1], at))
        return whole

    # --- operators ----------------------------------------------------------------------------------

    def _bound_postfix_op(self, node: Node, at: Moment) -> Any:
        assert at.next is not None and _symbol(node) == "prime"
        return self.value(_field(node, "lhs"), Moment(at.names, at.next))

    def _bound_prefix_op(self, node: Node, at: Moment) -> Any:
        if _symbol(node) == "enabled":
            return any(True for _ in self._steps(_field(node, "rhs"), Moment(at.names, at.state, {})))
        value = self.value(_field(node, "rhs"), at)
        match _symbol(node):
            case "lnot":
                return not value
            case "negative":
                return -value
            case "powerset":
                return Subsets(value)
            case "union":
                return frozenset(itertools.chain.from_iterable(value))
            case "domain":
                return frozenset(value)
        raise NotImplementedError(_symbol(node))

    def _bound_infix_op(self, node: Node, at: Moment) -> Any:
        symbol, left = _symbol(node), self.value(_field(node, "lhs"), at)
        if (symbol, left) in (("land", False), ("lor", True), ("implies", False)):
            return symbol != "land"
        right = self.value(_field(node, "rhs"), at)
        return right if symbol in ("land", "lor", "implies") else _INFIX[symbol](left, right)


_INFIX: dict[str, Callable[[Any, Any], Any]] = {
    "eq": operator.eq,
    "neq": operator.ne,
    "iff": operator.eq,
    "in": lambda a, b: a in b,
    "notin": lambda a, b: a not in b,
    "subseteq": lambda a, b: all(item in b for item in a),
    "cup": union,
    "cap": lambda a, b: frozenset(item for item in a if item in b),
    "setminus": lambda a, b: frozenset(item for item in a if item not in b),
    "dots_2": lambda a, b: frozenset(range(a, b + 1)),
    "lt": operator.lt,
    "leq": operator.le,
    "gt": operator.gt,
    "geq": operator.ge,
    "plus": operator.add,
    "minus": operator.sub,
    "mul": operator.mul,
    "div": operator.floordiv,
    "mod": operator.mod,
    "map_to": lambda a, b: Function({a: b}),
    "compose": lambda a, b: Function({**b, **a}),
    "circ": lambda a, b: sequence([*a.values(), *b.values()]),
    "oplus": lambda a, b: Function(Counter(a) + Counter(b)),
    "ominus": lambda a, b: Function(Counter(a) - Counter(b)),
}


def _asserted(condition: bool, message: str) -> bool:
    if not condition:
        raise Undefined(message)
    return True


_STANDARD: dict[str, Callable[..., Any]] = {
    "Assert": _asserted,
    "Cardinality": lambda s: len(list(s)),
    "Len": len,
    "Append": lambda s, item: sequence([*s.values(), item]),
    "Head": lambda s: s(1),
    "Tail": lambda s: sequence(list(s.values())[1:]),
    "SubSeq": lambda s, first, last: sequence(s(i) for i in range(first, last + 1)),
    "Seq": Sequences,
    "SetToBag": lambda s: Function(dict.fromkeys(s, 1)),
    "BagToSet": frozenset,
    "BagCardinality": lambda bag: sum(bag.values()),
}


def _replaced(whole: Function, path: list[Any], value: Any) -> Function:
    first, *rest = path
    assert first in whole, "TLC would ignore this change"
    return Function({**whole, first: _replaced(whole[first], rest, value) if rest else value})


def _field(node: Node, name: str) -> Node:
    found = node.child_by_field_name(name)
    assert found is not None, f"{node.type} has no {name}"
    return found


def _text(node: Node) -> str:
    assert node.text is not None
    return node.text.decode()


def _name(node: Node) -> str:
    return _text(_field(node, "name"))


def _symbol(node: Node) -> str:
    return _field(node, "symbol").type


def _items(node: Node) -> list[Node]:
    """The items of a list of conjuncts or disjuncts. Comments can be among its children."""
    return [item.named_children[-1] for item in node.named_children if item.type in ("conj_item", "disj_item")]


def _given(node: Node) -> list[Node]:
    return [child for child in node.children_by_field_name("parameter") if child.is_named]


def _parameters(node: Node) -> list[str]:
    return [_text(child) if child.type == "identifier" else _name(child) for child in _given(node)]


def _primed(node: Node) -> Node | None:
    return _field(node, "lhs") if node.type == "bound_postfix_op" else None


def _leaves(node: Node) -> Iterator[Node]:
    yield node
    for child in node.named_children:
        yield from _leaves(child)
