"""From resolved expressions to nodes. Operators are expanded with their arguments, and recursive ones are called."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from quorate.source import Span
from quorate.support.plurals import count
from quorate.tla.direct.model.effects import EffectLowering, find_unprintable, has_consequence, has_draw_site, is_write
from quorate.tla.direct.model.graph import INFINITE, NAMES, PRIMES, VARIABLES, Code, Graph, Node, Recursion, walk_nodes
from quorate.tla.direct.model.lazy_sets import LazySets
from quorate.tla.direct.model.statements import Statements, map_arms
from quorate.tla.effects.printing import describe_unprinted
from quorate.tla.errors import (
    BadModule,
    TooLarge,
    Unsupported,
    UntranslatedEffect,
    UntranslatedLevel,
    unprintable_error,
)
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Binder, Definition, Expr, Instantiation, Level, Op, walk_reachable
from quorate.tla.resolve.primes import primed_parameters
from quorate.tla.values.forms import LEVEL, PRINTING, ModelValue

_MAX_INSTANCES = 64
"""The most nested instances of a recursive operator, for different arguments that are not passed by value."""

_PLAIN = {
    Op.UNDEFINED: Code.UNDEFINED, Op.NOT: Code.NOT, Op.IFF: Code.IFF, Op.EQUAL: Code.EQUAL, Op.SET: Code.SET,
    Op.RANGE: Code.RANGE, Op.FLATTEN: Code.FLATTEN, Op.CARDINALITY: Code.CARDINALITY, Op.IN: Code.IN,
    Op.SUBSET_EQ: Code.SUBSET_EQ, Op.NAT: Code.NAT, Op.INT: Code.INT, Op.STRINGS: Code.STRINGS,
    Op.SEQUENCES: Code.SEQUENCES, Op.SUBSETS: Code.SUBSETS, Op.FUNCTIONS: Code.FUNCTIONS, Op.TUPLE: Code.TUPLE,
    Op.SINGLETON: Code.SINGLETON, Op.MERGE: Code.MERGE, Op.LENGTH: Code.LENGTH, Op.APPEND: Code.APPEND,
    Op.HEAD: Code.HEAD, Op.TAIL: Code.TAIL, Op.CONCAT: Code.CONCAT, Op.SUBSEQUENCE: Code.SUBSEQUENCE,
    Op.BOX: Code.BOX, Op.ANGLE: Code.ANGLE, Op.ALWAYS: Code.ALWAYS, Op.EVENTUALLY: Code.EVENTUALLY,
    Op.IS_FUNCTION: Code.IS_FUNCTION,
}  # fmt: skip
_SIGNS = {
    "+": Code.PLUS, "-": Code.MINUS, "*": Code.TIMES, "/": Code.QUOTIENT, "%": Code.REMAINDER, "^": Code.POWER,
    "<": Code.LESS, "<=": Code.AT_MOST, ">": Code.GREATER, ">=": Code.AT_LEAST,
}  # fmt: skip
_FORMULA_OPS = frozenset({
    Op.AND, Op.OR, Op.NOT, Op.IMPLIES, Op.IF, Op.CALL, Op.BOUND, Op.UNSUPPORTED, Op.COMPOSITION,
    Op.ENABLED, Op.BOX, Op.ANGLE, Op.ALWAYS, Op.WEAK_FAIRNESS, Op.STRONG_FAIRNESS,
})  # fmt: skip
"""The operators within which a `TLCSet` can stand. A quantifier may stop at another element than in TLC."""
_BINDERS = {
    Op.FORALL: Code.FORALL, Op.EXISTS: Code.EXISTS, Op.CHOOSE: Code.CHOOSE, Op.FILTER: Code.FILTER,
    Op.FUNCTION: Code.FUNCTION,
}  # fmt: skip
_LOGIC = frozenset({Code.AND, Code.OR, Code.FORALL, Code.EXISTS, Code.EQUAL, Code.IN, Code.SUBSET_EQ, Code.BOX})
"""The nodes that an action treats in another way than a value."""
_ACTIONS = _LOGIC | {Code.SAME, Code.CASE, Code.ANGLE, Code.COMPOSITION}


class Operator(NamedTuple):
    """A definition, with the bindings of the names around it that it uses. Those are in the order of its facts."""

    definition: Definition
    captured: tuple[Binding, ...]


type Binding = Node | Operator
type Env = Mapping[Binder, Binding]


class Lowering:
    """Turns resolved expressions into the nodes of a `graph`.

    `values` has the nodes of which TLC may evaluate other parts than Quorate, so they must have no `TLCSet`.
    `implications` has the place of each implication. The flags say that there is a `TLCGet("level")` or a
    `\\cdot`. Without `effects`, it refuses their operators. An `EXCEPT` with one of the `traced_keys` has the place of
    that key, and shares its node with no other.
    """

    def __init__(
        self,
        model_values: Sequence[ModelValue],
        effects: EffectLowering | None = None,
        traced_keys: Sequence[Span | None] = (),
    ) -> None:
        self.graph = Graph()
        self.model_values = model_values
        self._effects = effects
        self._traced_keys = traced_keys
        self.lazy_sets = LazySets(self.graph)
        self.statements = Statements(self.graph)
        self.implications: dict[Node, Span | None] = {}
        self.uses_level = self.uses_composition = False
        # Within its `ENABLED`, its variables have their own registers.
        self._enabled_instance: Instantiation | None = None
        self._consequences: set[Node] = set()
        self.values: set[Node] = set()
        self._expanded: dict[object, Node] = {}
        self._recursions: dict[Definition, dict[tuple[object, ...], Recursion]] = {}

    def env_of(self, closure: Closure) -> Env:
        """Return the bindings of the free names of a closure. Each stands for another closure, or for a node."""
        captured = ((name, closure.env[name]) for name in closure.expr.facts.free)
        return {name: x if isinstance(x, Node) else self.lower_argument(x.expr, self.env_of(x)) for name, x in captured}

    def lower_closure(self, closure: Closure) -> Node:
        return self.lower(closure.expr, self.env_of(closure))

    def lower_argument(self, e: Expr, env: Env) -> Binding:
        """Return the node or the operator for an argument."""
        if e.op is Op.BOUND:
            return env[e.data]
        return self.resolve_operator(e, env) if e.op is Op.LAMBDA else self.lower(e, env)

    def resolve_operator(self, e: Expr, env: Env) -> Operator:
        """Return the operator that a call or an argument names."""
        if isinstance(e.data, Definition):
            return Operator(e.data, tuple(env[name] for name in e.data.facts.free))
        if isinstance(e.data, Binder) and isinstance(binding := env[e.data], Operator):
            return binding
        raise BadModule("an operator is expected here", e.span, "pass the name of an operator, or a `LAMBDA`")

    def lower(self, e: Expr, env: Env) -> Node:
        """Return the node for an expression. New nodes get its span."""
        g, outer = self.graph, self.graph.span
        g.span = e.span or outer
        node = self._lower_by_op(e, env)
        g.span = outer
        if has_consequence(e):
            self._consequences.add(node)
        if e.op not in _FORMULA_OPS:
            self.values.add(node)
        return node

    def _lower_by_op(self, e: Expr, env: Env) -> Node:
        g = self.graph
        if code := _PLAIN.get(e.op):
            return g.node(code, *[self.lower(arg, env) for arg in e.args])
        match e.op:
            case Op.BOUND if isinstance(binding := env[e.data], Node):
                return binding
            case Op.LITERAL:
                return g.literal(e.data)
            case Op.VARIABLE:
                return g.variable(e.data)
            case Op.CALL if isinstance(e.data, Definition) and e.data.span is None and e.data.name in PRINTING:
                return self._lower_print(e, env)
            case Op.CALL:
                operator, arguments = self.resolve_operator(e, env), [self.lower_argument(arg, env) for arg in e.args]
                self.values.update(each for each in arguments if isinstance(each, Node))  # TLC may keep their values
                return self.lower_call(operator, arguments)
            case Op.UNSUPPORTED if isinstance(e.data, UntranslatedLevel):
                return g.node(Code.OPAQUE, self.level_variable())  # no formula can assign it
            case Op.UNSUPPORTED if isinstance(e.data, UntranslatedEffect) and self._effects:
                return self._effects.lower(self.lazy_sets, g, e, env, lambda part: self.lower(part, env))
            case Op.UNSUPPORTED:
                raise e.data
            case Op.BOUND | Op.LAMBDA:
                raise BadModule("an operator is used as a value here", g.span, "give it its arguments")
            case Op.APPLY if self._effects and (settings := self._effects.lower_settings(g, e.args[0])):
                return g.node(Code.APPLY, settings, self.lower(e.args[1], env))
            case Op.ASSERT:
                self._refuse_write_in_message(e.args[1], env)
                return g.node(Code.CASE, self.lower(e.args[0], env), g.true, g.node(Code.UNDEFINED))
            case Op.IF:
                return self._lower_if_chain(e, env)
            case Op.ENABLED:
                return self._lower_enabled(e, env)
            case Op.WEAK_FAIRNESS | Op.STRONG_FAIRNESS:
                parts = self._lower_enabled(e, env), self.lower(e.args[0], env)
                return g.node(Code.FAIR, *parts, detail=int(e.op is Op.STRONG_FAIRNESS))
            case Op.FOLD | Op.SELECT:
                return self._lower_fold_or_select(e, env)
        return (
            self._lower_binder(e, env)
            if e.binds
            else self._lower_operation(e, [self.lower(arg, env) for arg in e.args])
        )

    def level_variable(self) -> Node:
        """Return the variable for `TLCGet("level")`, and note that the module uses it."""
        self.uses_level = True
        return self.graph.variable(LEVEL, self.graph.literal(0))

    def _lower_operation(self, e: Expr, parts: list[Node]) -> Node:
        g = self.graph
        match e.op:
            case Op.AND:
                return g.conjunction(parts)
            case Op.OR:
                return g.disjunction(parts)
            case Op.IMPLIES:
                implication = g.node(Code.CASE, parts[0], g.conjunction(parts[1:]), g.true)
                self.implications.setdefault(implication, e.span)
                return implication
            case Op.ARITHMETIC | Op.COMPARE:
                return g.node(_SIGNS[e.data], *parts)
            case Op.NEGATIVE:
                return g.node(Code.MINUS, g.literal(0), *parts)
            case Op.UNION:
                return self.lazy_sets.union(*parts)
            case Op.INTERSECTION:
                return self.lazy_sets.intersection(*parts)
            case Op.DIFFERENCE:
                return self.lazy_sets.difference(*parts)
            case Op.PRODUCT | Op.RECORD | Op.RECORDS:
                keys = g.node(Code.SET, *map(g.literal, e.data or range(1, len(parts) + 1)))
                return g.node(Code.RECORD if e.op is Op.RECORD else Code.PRODUCT, keys, *parts)
            case Op.APPLY:
                return self._inline_application(*parts) or g.node(Code.APPLY, *parts)
            case Op.DOMAIN:
                return parts[0].parts[1] if parts[0].code is Code.FUNCTION else g.node(Code.DOMAIN, *parts)
            case Op.TO_STRING:
                return g.node(Code.TO_STRING, *parts, g.literal(tuple(each.name for each in self.model_values)))
            case Op.COMPOSITION if not self._enabled_instance:
                self.uses_composition = True
                return g.node(Code.COMPOSITION, *parts)
            case Op.PRIME:
                return g.primed(parts[0])
            case Op.UNCHANGED:
                return g.unchanged(parts[0])
            case Op.LEADS_TO:
                follows = g.node(Code.CASE, parts[0], g.node(Code.EVENTUALLY, parts[1]), g.true)
                return g.node(Code.ALWAYS, follows)
        raise Unsupported("this expression is not supported", g.span, "write it in another way")

    def _inline_application(self, function: Node, key: Node) -> Node | None:
        """Return a node for `function[key]` that computes only this entry, or None.

        TLC does the same for a function that is written in place.
        """
        g, parts = self.graph, function.parts
        match function.code:
            case Code.FUNCTION:
                entry = g.node(Code.CASE, g.node(Code.IN, *parts[:2]), parts[2], g.node(Code.UNDEFINED))
                return g.node(Code.LET, parts[0], key, entry)
            case Code.CHOOSE if key.code is Code.LITERAL:  # a tie matters only if the entries at this key differ
                outer, g.span = g.span, function.span
                chosen = g.node(Code.CHOOSE, *parts[:2], key, parts[-1])
                g.span = outer
                return g.node(Code.APPLY, chosen, key)
            case Code.OPAQUE:
                return self._inline_application(parts[0], key)
            case Code.CASE:
                entries = {arm: self._inline_application(arm, key) for arm in (*parts[1::2], parts[-1])}
                if any(entries.values()):
                    return g.node(Code.CASE, *map_arms(parts, lambda x: entries[x] or g.node(Code.APPLY, x, key)))
        return None

    def _lower_print(self, e: Expr, env: Env) -> Node:
        shown, *others = e.args
        result = self.lower(others[0], env) if others else self.graph.true
        return self.graph.node(Code.PRINT, self._lower_shown(shown, env), result, detail=len(others))

    def _lower_shown(self, e: Expr, env: Env) -> Node:
        """Return the node for a printed value.

        A text replaces the value, or the item of a tuple or a record, that uses an operator which is not supported.
        """
        if not (error := find_unprintable(_with_operators(e, env), self._effects)):
            return self.lower(e, env)
        if e.op in (Op.TUPLE, Op.RECORD):
            items = [self._lower_shown(item, env) for item in e.args]
            return self.graph.node(Code.TUPLE, *items) if e.op is Op.TUPLE else self._lower_operation(e, items)
        self.values.update(passed := _passed_nodes(e, env))
        is_passed_one = not self._consequences.isdisjoint(walk_nodes(passed))
        if is_passed_one or any(map(has_consequence, walk_reachable(_with_operators(e, env)))):
            raise unprintable_error(error.message, e.span)
        return self.graph.literal(describe_unprinted(error.message))

    def _refuse_write_in_message(self, message: Expr, env: Env) -> None:
        """Raise Unsupported if the message of an `Assert` sets a register or writes. Only TLC always evaluates it."""
        self.values.update(_passed_nodes(message, env))
        if any(map(is_write, walk_reachable(_with_operators(message, env)))):
            hint = "move that call out of the message"
            raise Unsupported("a `TLCSet` or a write is not supported in this message", message.span, hint)

    def _lower_if_chain(self, e: Expr, env: Env) -> Node:
        parts = list[Node]()
        while e.op is Op.IF:
            parts += (self.lower(each, env) for each in e.args[:2])
            e = e.args[2]
        return self.graph.node(Code.CASE, *parts, self.lower(e, env))

    # --- bound names --------------------------------------------------------------------------------

    def reads(self, bindings: Iterable[Binding]) -> int:
        registers = 0
        for binding in bindings:
            registers |= binding.reads if isinstance(binding, Node) else self.reads(binding.captured)
        return registers

    def fresh_names_for(self, e: Expr, env: Env, number: int, taken: int = 0) -> tuple[Node, ...]:
        """Return new names that hide none that the expression uses."""
        return self.graph.fresh_names(number, taken | self.reads(env[name] for name in e.facts.free))

    def lower_domain(self, binder: Binder, e: Expr, env: Env) -> Node:
        """Return the set over which a name ranges, with a test for tuples if the name is a tuple pattern."""
        among = self.lower(e, env)
        is_known = among.code is Code.PRODUCT and among.parts[0].parts == self._index_literals(binder.items)
        return self.graph.node(Code.TUPLES, among, detail=binder.items) if binder.items and not is_known else among

    def _index_literals(self, length: int) -> tuple[Node, ...]:
        return tuple(map(self.graph.literal, range(1, length + 1)))

    def _lower_binder(self, e: Expr, env: Env) -> Node:
        g = self.graph
        if e.op is Op.EXCEPT:
            (old,) = self.fresh_names_for(e, env, 1)
            whole, key = (self.lower(each, env) for each in e.args[:2])
            new = self.lower(e.args[2], {**env, e.binds[0]: old})
            if e.args[1].span not in self._traced_keys:
                return g.node(Code.EXCEPT, old, whole, key, new)
            g.span = e.args[1].span
            return g.node(Code.EXCEPT, old, whole, key, new, detail=1 + self._traced_keys.index(g.span))
        bounds = [*zip(e.binds, e.args, strict=False)]
        body = e.args[-1]
        for inner in inner_quantifiers(e):
            bounds = [*bounds, (inner.binds[0], inner.args[0])]
            body = inner.args[-1]
        names = self.fresh_names_for(e, env, len(bounds))
        result = self.lower(body, {**env, **{binder: name for (binder, _), name in zip(bounds, names, strict=True)}})
        sets = [self.lower_domain(binder, among, env) for binder, among in bounds]
        for name, among in zip(names, sets, strict=True):  # as in TLC, the first name changes fastest
            if e.op is Op.CHOOSE and among.code is Code.SUBSETS:
                return g.node(Code.CHOOSE_SUBSET, name, *among.parts, result)
            result = g.node(_BINDERS.get(e.op, Code.IMAGE), name, among, result)
            result = g.node(Code.FLATTEN, result) if e.op is Op.IMAGE and name is not names[0] else result
        return result if result.is_temporal else self.evaluate_sets_first(sets[:-1], result, Code.LET)

    def evaluate_sets_first(self, sets: Iterable[Node], result: Node, binder: Code) -> Node:
        """Return a node that evaluates the sets and then the result.

        TLC computes all sets of a quantifier first. So an error in one counts even if another one is empty.
        """
        for among in (x for x in sets if x.reads and x.parts):
            result = self.graph.node(binder, *self.graph.fresh_names(1, result.reads), among, result)
        return result

    def _lower_fold_or_select(self, e: Expr, env: Env) -> Node:
        is_fold = e.op is Op.FOLD
        operator, *others = e.args if is_fold else e.args[::-1]
        names = self.fresh_names_for(e, env, 1 + is_fold)
        parts = [self.lower(each, env) for each in others]
        body = self.lower_call(self.resolve_operator(operator, env), names)
        return self.graph.node(Code.FOLD if is_fold else Code.SELECT, *names, *parts, body, detail=bool(e.data))

    # --- calls --------------------------------------------------------------------------------------

    def body_env(self, operator: Operator, arguments: Sequence[Binding]) -> Env:
        definition = operator.definition
        if len(arguments) != len(definition.parameters):
            message = f"`{definition.name}` takes {count(len(definition.parameters), 'argument')}, not {len(arguments)}"
            raise BadModule(message, self.graph.span, "correct the call")
        return dict(
            zip((*definition.facts.free, *definition.parameters), (*operator.captured, *arguments), strict=True)
        )

    def lower_call(self, operator: Operator, arguments: Sequence[Binding]) -> Node:
        place = None if operator.definition.span else self.graph.span  # a flag in the library is about its caller
        if (key := (operator, self._enabled_instance, place, *arguments)) not in self._expanded:
            self._expanded[key] = self._expand_call(operator, arguments)
        return self._expanded[key]

    def _expand_call(self, operator: Operator, arguments: Sequence[Binding]) -> Node:
        g = self.graph
        definition = operator.definition
        env = self.body_env(operator, arguments)
        if self._effects and (drawn := self._effects.drawn_value(definition)) is not None:
            return g.literal(drawn)
        if definition.at and definition.facts.recursions:
            (key,) = g.fresh_names(1, self.reads(operator.captured))
            entry = Operator(definition.at, tuple(env[name] for name in definition.at.facts.free))
            return g.node(Code.FUNCTION, key, self.lower(definition.body.args[0], env), self.lower_call(entry, [key]))
        if definition.is_recursive or (definition.is_entry and definition.facts.recursions):
            return self._recursive_call(operator, arguments)
        if definition.is_entry and isinstance(argument := arguments[0], Node):
            (key,) = g.fresh_names(1, self.reads(operator.captured))
            return g.node(Code.LET, key, argument, self.lower(definition.body, self.body_env(operator, [key])))
        body = self.lower(definition.body, env)
        if not (definition.parameters or definition.local or body.reads):
            self.values.add(body)  # TLC evaluates it once, before the search
        if self._enabled_instance and definition in self._enabled_instance.variables:
            return g.variable(definition, body)
        is_in_java = definition.is_in_java and not definition.local and body.code in _LOGIC
        return g.node(Code.OPAQUE, body) if is_in_java or self._is_precomputed(definition, body) else body

    def _is_precomputed(self, definition: Definition, body: Node) -> bool:
        """Whether it is a constant whose branches an action would follow. TLC evaluates it before the search."""
        is_constant = not (definition.parameters or definition.local or definition.facts.free or definition.facts.level)
        has_branches = body.code in _LOGIC | {Code.CASE, Code.LET, Code.CALL} and not self.lazy_sets.lazy_forms(body)
        return is_constant and has_branches

    def _recursive_call(self, operator: Operator, arguments: Sequence[Binding]) -> Node:
        """Return a `CALL` of the instance of a recursion for those arguments that are not passed by value."""
        g, definition = self.graph, operator.definition
        if definition.facts.level is Level.TEMPORAL or any(isinstance(x, Node) and x.is_temporal for x in arguments):
            raise Unsupported("a recursive temporal formula is not supported", g.span, "write it with `\\A` or `\\E`")
        operators = [*_operators_in([operator, *arguments])]
        may_prime = any(each.definition.facts.primes_names for each in operators)
        primed = primed_parameters([each.definition for each in operators]) if may_prime else set()
        instances = self._recursions.setdefault(definition, {})
        outer = [key for key, each in instances.items() if each.body is None]

        def is_fixed(parameter: Binder, argument: Binding) -> bool:
            """A formula keeps its branches, unless the recursion builds it."""
            is_given = not outer or any(argument in key for key in outer)
            changing = PRIMES | VARIABLES if parameter in primed else PRIMES if may_prime else 0
            return (is_given and _has_branches(argument)) or not self._is_passed_by_value(argument, changing)

        pairs = zip(definition.parameters, arguments, strict=True)
        fixed = [x if not definition.is_entry and is_fixed(parameter, x) else None for parameter, x in pairs]
        if (key := (operator, self._enabled_instance, *fixed)) not in instances:
            self._check_nesting(definition)
            outside = self.reads([operator, *filter(None, fixed)])
            reads = outside | self._variables_read_by(operators)
            is_action = any(each.definition.facts.level >= Level.ACTION for each in operators)
            reads |= (reads & VARIABLES) << 1 if is_action else 0
            recursion = instances[key] = Recursion(g.fresh_names(fixed.count(None), outside), reads)
            parameters = iter(recursion.parameters)
            env = self.body_env(operator, [each or next(parameters) for each in fixed])
            recursion.body = self.lower(definition.body, env)
        values = [
            each
            for each, fixed_argument in zip(arguments, fixed, strict=True)
            if fixed_argument is None and isinstance(each, Node)
        ]
        self.values.update(values)
        return g.node(Code.CALL, *values, detail=instances[key])

    def _check_nesting(self, definition: Definition) -> None:
        if sum(each.body is None for each in self._recursions[definition].values()) >= _MAX_INSTANCES:
            message = f"each call of `{definition.name}` gets another operator, action or unlisted set"
            raise TooLarge(message, self.graph.span, "pass this argument on unchanged")

    def _is_passed_by_value(self, argument: Binding, changing: int) -> bool:
        """Return whether a recursion can get the value of an argument instead of its expression.

        `changing` has the registers that can have other values where the operator reads the argument.
        """
        if not isinstance(argument, Node) or argument.reads & changing:
            return False
        if argument.code in (Code.VARIABLE, Code.PRIMED):  # the operator may give it its value
            return False
        is_action = argument.reads & PRIMES and argument.code in _ACTIONS
        return not is_action and not self.lazy_sets.lazy_forms(argument) & INFINITE

    def _variables_read_by(self, operators: Iterable[Operator]) -> int:
        """Return the variables that these operators, or any that they call, can read."""
        g = self.graph
        reads = 0
        instance_variables = self._enabled_instance.variables if self._enabled_instance else []
        for each in walk_reachable([each.definition for each in operators]):
            if isinstance(each, Definition):
                reads |= g.variable(each).reads if each in instance_variables else 0
            elif each.op is Op.VARIABLE:
                reads |= g.variable(each.data).reads
            elif isinstance(each.data, UntranslatedLevel):
                reads |= self.level_variable().reads
            elif self._effects and has_draw_site(each):
                reads |= self._effects.state_node(g).reads
        return reads

    # --- ENABLED ------------------------------------------------------------------------------------

    def _lower_enabled(self, e: Expr, env: Env) -> Node:
        outer = self._enabled_instance
        instance = e.data if e.data and e.data.substitutes else None
        passed = [env[name] for name in e.facts.free]
        takes_state = self.reads(passed) & ~NAMES or self._variables_read_by(_operators_in(passed))
        if (outer and outer is not instance) or (
            instance and (takes_state or not instance.variables or _has_setting_with_state(e))
        ):
            message = "this `ENABLED`, `WF` or `SF` is not supported within an instance that has variables"
            hint = "write it in the module that declares them, and pass it no action or variable as an argument"
            raise Unsupported(message, self.graph.span, hint)
        self._enabled_instance = instance
        action = self.lower(e.args[0], env)
        self._enabled_instance = outer
        if self.uses_level and action.reads & self.graph.primed(self.level_variable()).reads:
            message = '`TLCGet("level")` cannot be primed within `ENABLED`'
            raise Unsupported(message, self.graph.span, "count the steps in a variable")
        return self.statements.enabled(action)


def inner_quantifiers(e: Expr) -> Iterator[Expr]:
    """Yield the quantifiers for the other names of `\\E a \\in S, b \\in T`."""
    inner = e.args[-1]
    while e.op in (Op.FORALL, Op.EXISTS) and inner.op is e.op and e.span and inner.span is e.span:
        yield inner
        inner = inner.args[-1]


def _has_branches(n: Binding) -> bool:
    """Whether it is a formula in which an action follows more than its value needs."""
    if not isinstance(n, Node):
        return False
    todo, seen = [n], set[Node]()
    while todo:
        seen.add(each := todo.pop())
        match each.code:
            case Code.OR | Code.EXISTS:
                return True
            case Code.AND | Code.FORALL | Code.LET | Code.CASE | Code.CALL:
                todo += (part for part in _action_parts(each) if part not in seen)
    return False


def _action_parts(n: Node) -> Sequence[Node]:
    """Return the parts that an action treats as actions."""
    if n.code is Code.CALL:
        return [*filter(None, [n.detail.body])]
    return n.parts if n.code is Code.AND else (*n.parts[1::2], n.parts[-1]) if n.code is Code.CASE else n.parts[2:]


def _passed_nodes(e: Expr, env: Env) -> list[Node]:
    """Return the arguments that an expression uses, also within the operators that are passed to it."""
    bindings = [env[name] for name in e.facts.free]
    bindings += [binding for operator in _operators_in(bindings) for binding in operator.captured]
    return [binding for binding in bindings if isinstance(binding, Node)]


def _with_operators(e: Expr, env: Env) -> list[Expr | Definition]:
    """Return an expression with the definitions of the operators that are passed to it."""
    return [e, *(operator.definition for operator in _operators_in([env[name] for name in e.facts.free]))]


def _operators_in(bindings: Iterable[Binding]) -> Iterable[Operator]:
    """Yield the operators among some bindings, and those that they have captured."""
    for binding in bindings:
        if isinstance(binding, Operator):
            yield binding
            yield from _operators_in(binding.captured)


def _has_setting_with_state(e: Expr) -> bool:
    return any(isinstance(each, Definition) and each.setting and each.facts.level for each in walk_reachable([e]))
