"""The nodes for the operators that use the host.

The files, variables and `registers` that a module reads are constant, so they become data. A draw with a site has an
operation; see `effects/draws.py`. Any other random value, a time or a write gets none, because its evaluation cannot be
repeated. The reference evaluator lists the initial states of such a model. If the steps or the properties have one, it
also searches the model, in `ordered`.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from typing import Any, NamedTuple

from quorate.source import Span
from quorate.tla.direct.model.graph import Code, Data, Graph, Node, walk_nodes
from quorate.tla.direct.model.lazy_sets import LazySets
from quorate.tla.direct.model.registers import ALL_REGISTERS_KEY, RegisterCall
from quorate.tla.effects.host import Host
from quorate.tla.effects.operators import CONVERSIONS, RANDOM, READS, RECORD_KEYS, SETTINGS_KEY, WRITES, Effect
from quorate.tla.errors import (
    Forbidden,
    Refusal,
    TooLarge,
    Undefined,
    Unsupported,
    UntranslatedEffect,
    unknown_statistic,
    whole_record_error,
)
from quorate.tla.reference import Evaluator
from quorate.tla.resolve.closures import Closure, closure_of_value
from quorate.tla.resolve.constants import ConstantEvaluator
from quorate.tla.resolve.expressions import Binder, Definition, Expr, Op, walk_reachable
from quorate.tla.resolve.model import Model
from quorate.tla.values.forms import Order, Value, make_function

_EXIT_TESTS = frozenset({Op.LITERAL, Op.EQUAL, Op.COMPARE, Op.IN, Op.NOT})
"""TLC exits only for its own `TRUE`, which these give, and not for one that was read from JSON."""

_IN_KEYS = frozenset({Code.LITERAL, Code.NAME, Code.SET, Code.TUPLE, Code.SINGLETON, Code.MERGE})
"""The nodes that a parameter of an action with a draw can be. Others may lack a value, or be equal in two calls."""


class EffectUse(NamedTuple):
    effect: Effect
    span: Span | None


class EffectLowering:
    """Lowers the operators of one model.

    `inputs` has those with data, `registers` those of registers, and `unrepeatable` those of random values,
    times and writes. Of these, a search in C can take only a `DRAW`.
    """

    def __init__(self, model: Model, reference: Evaluator, host: Host) -> None:
        self._model, self._reference, self._host = model, reference, host
        self._constants = _ConstantsWithInputs(model.order, host)
        self.unrepeatable: dict[Node, EffectUse] = {}
        self.registers: dict[Node, EffectUse] = {}
        self.inputs: list[EffectUse] = []
        self.exits: list[EffectUse] = []
        self._are_registers_inputs = False
        self.register_calls: dict[Node, RegisterCall] = {}
        self._by_number, self._all_registers = Data(()), Data(())
        self.read_registers()

    def fresh_copy(self) -> EffectLowering:
        """Return one for another graph."""
        return EffectLowering(self._model, self._reference, self._host)

    def lower(
        self, lazy_sets: LazySets, g: Graph, e: Expr, env: Mapping[Binder, object], lower_part: Callable[[Expr], Node]
    ) -> Node:
        """Return the node for a call of an operator. Raises a Refusal."""
        use = EffectUse(e.data.effect, e.span)
        parts = [*map(lower_part, e.args)]
        closure = _constant_closure(e.args[0], env) if e.args else None
        first = self._constants.value(closure) if closure else None
        match use.effect:
            case form if form in CONVERSIONS:
                return g.node(Code.TO_JSON, parts[0], self._names_of_model_values(g), detail=CONVERSIONS.index(form))
            case Effect.ENVIRONMENT:
                return self._input_node(g, use, lambda: self._host.environment)
            case effect if effect in READS and isinstance(first, str):
                return self._input_node(g, use, lambda: self._host.read_file(effect, first))
            case effect if effect in READS and closure and self._constants.lacks_variable(closure):
                return g.node(Code.UNDEFINED)
            case Effect.GET if first in RECORD_KEYS:
                raise whole_record_error(str(first), e.span)
            case Effect.GET if first == "duration":
                parts += map(g.variable, self._model.variables)  # so that no definition with it is a constant
            case Effect.GET if isinstance(first, str) and first != ALL_REGISTERS_KEY:
                raise unknown_statistic(f'TLCGet("{first}")', e.span)
            case Effect.SET if first == "exit":
                if e.args[1].op not in _EXIT_TESTS:
                    hint = 'write `IF test THEN TLCSet("exit", TRUE) ELSE TRUE`'
                    raise Unsupported("the value of an exit must be a literal or a comparison", e.span, hint)
                self.exits.append(use)
                return g.node(Code.EXIT, parts[1])
            case Effect.GET | Effect.SET:
                return self._lower_register_call(g, use, first, *parts)
            case effect if has_draw_site(e) and _can_repeat(lazy_sets, e, parts):
                operands, site = parts[: effect.arity], parts[effect.arity :]
                key = g.node(Code.TUPLE, g.literal(self._host.seed_of_keys), self.state_node(g), *site)
                node = g.node(Code.DRAW, key, self._names_of_model_values(g), *operands)
                self.unrepeatable.setdefault(node, use)
                return node
        call = g.node(Code.TUPLE, g.literal(use.effect.value), *parts)
        node = g.node(Code.OPAQUE, g.node(Code.CASE, g.node(Code.UNDEFINED), call, g.true))
        self.unrepeatable.setdefault(node, use)
        return node

    def state_node(self, g: Graph) -> Node:
        return g.node(Code.TUPLE, *map(g.variable, self._model.variables))

    def _names_of_model_values(self, g: Graph) -> Node:
        return g.literal(tuple(value.name for value in self._model.config.model_values(self._model.order)))

    def _lower_register_call(
        self, g: Graph, use: EffectUse, constant_key: Value | None, key: Node, value: Node | None = None
    ) -> Node:
        if value:
            node = g.node(Code.SET_REGISTER, key, value)
        elif constant_key == ALL_REGISTERS_KEY:
            node = g.node(Code.DATA, detail=self._all_registers)
        else:
            node = g.node(Code.APPLY, g.node(Code.DATA, detail=self._by_number), key)
        number = constant_key if type(constant_key) is int else None
        self.register_calls.setdefault(node, RegisterCall(node, number, key, value, use.span))
        self.registers.setdefault(node, use)
        return node

    def read_registers(self) -> None:
        """Give each `TLCGet` the value that its register has now. Call it again after a long assumption."""
        self.registers_before_search = {**self._host.registers}
        self._by_number.value = make_function(self.registers_before_search)
        self._all_registers.value = self._host.tlc_get(ALL_REGISTERS_KEY)

    def treat_registers_as_inputs(self) -> None:
        """Note that no result depends on the changes of registers. They are then data, and not `volatile`."""
        self.inputs += self.registers.values()
        self._are_registers_inputs = True

    @property
    def volatile(self) -> list[EffectUse]:
        """The uses of random values and writes, and of registers unless no result depends on their changes."""
        return [*(() if self._are_registers_inputs else self.registers.values()), *self.unrepeatable.values()]

    @property
    def reads_clock(self) -> bool:
        return any(use.effect is Effect.GET for use in self.unrepeatable.values())

    def lower_settings(self, g: Graph, record: Expr) -> Node | None:
        """Return the node for `TLCGet("config")` or a name for it, or None. Only a selection of a field may use it."""
        if (call := _settings_call(record)) is None:
            return None
        return self._input_node(g, EffectUse(Effect.GET, call.span), lambda: self._host.settings)

    def _input_node(self, g: Graph, use: EffectUse, read: Callable[[], Value]) -> Node:
        """Return a node with the data that `read` gives, or an undefined one if that fails.

        A failure counts only if the search needs the value. The reference then says what has failed.
        """
        self.inputs.append(use)
        try:
            return g.node(Code.DATA, detail=Data(read()))
        except Undefined, Forbidden:
            return g.node(Code.UNDEFINED)

    def find_forbidden(self, call: Expr) -> Forbidden | None:
        """Return the error for a call that reads what the module may not."""
        try:
            if call.data.effect is Effect.ENVIRONMENT:
                _ = self._host.environment
            elif call.data.effect in READS and not call.args[0].facts.free:
                name = self._constants.value(Closure(call.args[0], {}))
                if isinstance(name, str):
                    self._host.read_file(call.data.effect, name)
        except Forbidden as error:
            return error
        except Undefined:
            pass  # it counts only if the search needs the value
        return None

    def drawn_value(self, definition: Definition) -> Value | None:
        """Return the value of a random constant of the root module. Like TLC, the reference draws it only once."""
        if not self._host.may_draw or self._model.root.find(definition.name) is not definition:
            return None
        if definition.parameters or definition.facts.level:
            return None
        needed = [part.data for part in _unsupported_parts([definition])]
        effects = {error.effect if isinstance(error, UntranslatedEffect) else None for error in needed}
        if effects & RANDOM and effects <= {*RANDOM, *READS, *CONVERSIONS, Effect.ENVIRONMENT}:
            with suppress(Undefined, Unsupported, TooLarge), self._host.deciding_by_reference():
                return self._reference.value(definition.name, {})
        return None


def refuse_uses(uses: Sequence[EffectUse], where: str, hint: str) -> None:
    """Raise Unsupported for the first of these calls, if there is one."""
    for use in uses:
        raise Unsupported(f"this `{use.effect.value}` is not supported {where}", use.span, hint)


def find_unprintable(shown: Sequence[Expr | Definition], effects: EffectLowering | None) -> Refusal | None:
    """Return the error for a part of a printed value that a search lacks. The level would change the search."""
    selections = (e for e in walk_reachable([*shown]) if isinstance(e, Expr) and e.op is Op.APPLY)
    selected = {_settings_call(selection.args[0]) for selection in selections}
    for part in _unsupported_parts(shown):
        if part in selected:
            continue
        if not isinstance(part.data, UntranslatedEffect):
            return part.data  # type: ignore[no-any-return]
        key = part.args[0].data if part.data.effect is Effect.GET else None
        if isinstance(key, str) and key != ALL_REGISTERS_KEY:
            return unknown_statistic(f'TLCGet("{key}")', part.span)
        if effects and (error := effects.find_forbidden(part)):
            return error
    return None


def has_draw_site(e: Expr) -> bool:
    return isinstance(e.data, UntranslatedEffect) and len(e.args) > e.data.effect.arity


def _can_repeat(lazy_sets: LazySets, draw: Expr, parts: Sequence[Node]) -> bool:
    """Whether the set of a draw is listed, and each name of its site has a plain value."""
    arity = draw.data.effect.arity
    names = (part for e, part in zip(draw.args[arity:], parts[arity:], strict=True) if e.op is Op.BOUND)
    is_listed = lazy_sets.lazy_forms(parts[arity - 1]) <= {Code.RANGE}
    return is_listed and all(n.code in _IN_KEYS for n in walk_nodes(names))


def has_consequence(e: Expr | Definition) -> bool:
    """Whether it is an `Assert`, or changes a register or a file."""
    return is_write(e) or (isinstance(e, Expr) and e.op is Op.ASSERT)


def is_write(e: Expr | Definition) -> bool:
    """Whether it changes a register or a file."""
    return isinstance(e, Expr) and isinstance(e.data, UntranslatedEffect) and e.data.effect in WRITES


def _settings_call(e: Expr) -> Expr | None:
    """Return the `TLCGet("config")` that an expression is or names, or None."""
    while e.op is Op.CALL and not e.args and isinstance(name := e.data, Definition):
        if name.is_recursive or name.is_variable:
            return None
        e = name.body
    is_get = isinstance(e.data, UntranslatedEffect) and e.data.effect is Effect.GET
    return e if is_get and (e.args[0].op, e.args[0].data) == (Op.LITERAL, SETTINGS_KEY) else None


def _unsupported_parts(roots: Sequence[Expr | Definition]) -> Iterable[Expr]:
    return (part for part in walk_reachable([*roots]) if isinstance(part, Expr) and part.op is Op.UNSUPPORTED)


def _constant_closure(e: Expr, env: Mapping[Binder, object]) -> Closure | None:
    """Return an expression with the values of its free names, if all of them are literals."""
    meanings = {name: env[name] for name in e.facts.free}
    literals = {name: n.detail for name, n in meanings.items() if isinstance(n, Node) and n.code is Code.LITERAL}
    return (
        Closure(e, {name: closure_of_value(value) for name, value in literals.items()})
        if len(literals) == len(meanings)
        else None
    )


class _ConstantsWithInputs(ConstantEvaluator):
    """Also evaluates what a module reads, because the name of a file usually comes from a variable."""

    def __init__(self, order: Order, host: Host) -> None:
        super().__init__(order)
        self._host = host

    def lacks_variable(self, closure: Closure) -> bool:
        """Whether an expression is `IOEnv.NAME`, and has no value. That is usual in a branch that is not taken."""
        if (whole := closure.unfold()).op is not Op.APPLY or whole.parts[1].op is not Op.LITERAL:
            return False
        error = whole.parts[0].unfold().expr.data
        return (
            isinstance(error, UntranslatedEffect) and error.effect is Effect.ENVIRONMENT and self.value(whole) is None
        )

    def _compute(self, closure: Closure, op: Op, parts: list[Closure]) -> Any:
        if not isinstance(error := closure.expr.data, UntranslatedEffect):
            return super()._compute(closure, op, parts)
        try:
            if error.effect is Effect.ENVIRONMENT:
                return self._host.environment
        except Forbidden as reason:
            raise Forbidden(reason.message, closure.expr.span, reason.hint) from None
        with suppress(Refusal):
            if error.effect in READS and isinstance(name := self._value(parts[0]), str):
                return self._host.read_file(error.effect, name)
        raise ValueError
