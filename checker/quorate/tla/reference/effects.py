"""The operators that use the host. Without a host, as for a translation, they are unsupported."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from itertools import compress
from typing import Any

from quorate.tla.effects.host import Host
from quorate.tla.effects.json_values import write_json
from quorate.tla.effects.operators import CONVERSIONS, Effect
from quorate.tla.errors import Refusal, Undefined
from quorate.tla.reference.machine import NOW, VOLATILE, Machine, Rule, placed, taking, unsupported
from quorate.tla.reference.terms import Code, Frame, Term
from quorate.tla.reference.unlisted import UnlistedSet, check_size, listed, mismatch
from quorate.tla.values import LEVEL, Function, Value, function, is_same


def _with_host(compute: Callable[..., Any], *, is_lazy: bool = False) -> Rule:
    """`compute` gets the machine, the host and the operands. If it `is_lazy`, these need not be listed."""

    def rule(m: Machine, t: Term, loose: bool) -> Code:
        if (host := m.host) is None:
            return unsupported(m, t, loose)
        codes = [m.code(part, is_lazy) for part in t.parts]

        def run(frame: Frame) -> Any:
            operands = [code(frame) for code in codes]
            try:
                return compute(m, host, *operands)
            except Refusal as error:
                raise placed(error, t) from None

        return run

    return rule


# --- files ------------------------------------------------------------------------------------------


def _file_name(value: Value) -> str:
    if not isinstance(value, str):
        raise mismatch("the name of a file", value)
    return value


def _read(effect: Effect, m: Machine, host: Host, name: Value) -> Value:
    return host.read_file(effect, _file_name(name))


def _write_json(m: Machine, host: Host, name: Value, value: Value) -> bool:
    if not isinstance(value, tuple | Function):
        raise mismatch("a sequence or a record", value)
    m.reads |= VOLATILE
    host.write_file(_file_name(name), write_json(value, m.order))
    return True


def _write_log(m: Machine, host: Host, name: Value, lines: Value) -> bool:
    if not isinstance(lines, tuple):
        raise mismatch("a sequence", lines)
    m.reads |= VOLATILE
    host.write_file(_file_name(name), "".join(write_json(line, m.order) + "\n" for line in lines))
    return True


def _convert(form: Effect, m: Machine, host: Host, value: Value) -> str:
    return write_json(value, m.order, form)


# --- TLCGet and TLCSet ------------------------------------------------------------------------------


def _get_rule(m: Machine, t: Term, loose: bool) -> Code:
    def level(frame: Frame) -> Any:
        m.reads |= NOW
        return 0 if m.is_initial else m.now[LEVEL] if LEVEL in m.now else unsupported(m, t, loose)(frame)

    return level if (t.parts[0].kind, t.parts[0].detail) == ("literal", "level") else _with_host(_get)(m, t, loose)


def _get(m: Machine, host: Host, key: Value) -> Value:
    if key != "config":
        m.reads |= VOLATILE
    if key == "all":
        m.reads = -1  # the bits of all registers
    elif type(key) is int:
        m.use_register(key)
    return host.get(key)


def _set_rule(m: Machine, t: Term, loose: bool) -> Code:
    """Without a host, nothing can read a register."""
    return _with_host(_set)(m, t, loose) if m.host else lambda frame: True


def _set(m: Machine, host: Host, key: Value, value: Value) -> bool:
    m.reads |= VOLATILE
    if type(key) is int:
        m.use_register(key, is_changed=key not in host.registers or not is_same(host.registers[key], value))
    host.set(key, value)
    return True


# --- random values ----------------------------------------------------------------------------------


def _elements(m: Machine, items: Any) -> list[Any]:
    if not isinstance(items, frozenset | UnlistedSet):
        raise mismatch("a set", items)
    return m.sorted(listed(items))


def _draw(m: Machine, host: Host, items: Any) -> Value:
    """Return a random element. A set of subsets or of functions is not listed, because it is often huge."""
    if isinstance(items, UnlistedSet) and items.base is not None:
        return frozenset(item for item in _elements(m, items.base) if host.take_chance().getrandbits(1))
    if isinstance(items, UnlistedSet) and items.factors is not None:
        return function({key: _draw(m, host, items.factors[key]) for key in m.order.sorted(items.factors)})
    if not (elements := _elements(m, items)):
        raise Undefined("the empty set has no random element", None, "exclude this case with a guard")
    element: Value = host.take_chance().choice(elements)
    return element


def _require_counts(*numbers: Value) -> None:
    if not all(type(number) is int and number >= 0 for number in numbers):
        raise Undefined("the size of a random set must be a natural number", None, "correct the argument")


def _draw_subset(m: Machine, host: Host, size: int, items: Any) -> Value:
    _require_counts(size)
    check_size(size)
    if isinstance(items, UnlistedSet) and (items.base is not None or items.factors) and (items.size or 0) > 2 * size:
        drawn = set[Value]()
        while len(drawn) < size:
            m.spend(1)
            drawn.add(_draw(m, host, items))
        return frozenset(drawn)
    elements = _elements(m, items)
    return frozenset(host.take_chance().sample(elements, min(size, len(elements))))


def _draw_subsets(m: Machine, host: Host, count: int, mean_size: int, items: Any) -> Value:
    _require_counts(count, mean_size)
    check_size(count)
    elements, chance = _elements(m, items), host.take_chance()
    if mean_size > len(elements) or count > 1 << len(elements):
        raise Undefined("this set has too few elements for such random subsets", None, "use smaller numbers")
    masks = ([chance.randrange(len(elements)) < mean_size for _ in elements] for _ in m.counted(range(count)))
    return frozenset(frozenset(compress(elements, mask)) for mask in masks)


_RULES: dict[Effect, Rule] = {
    Effect.ENVIRONMENT: _with_host(lambda m, host: host.environment),
    **{effect: _with_host(partial(_read, effect)) for effect in (Effect.READ_JSON, Effect.READ_LOG)},
    Effect.WRITE_JSON: _with_host(_write_json),
    Effect.WRITE_LOG: _with_host(_write_log),
    **{form: _with_host(partial(_convert, form)) for form in CONVERSIONS},
    Effect.GET: _get_rule,
    Effect.SET: _set_rule,
    Effect.RANDOM_ELEMENT: _with_host(_draw, is_lazy=True),
    Effect.RANDOM_SUBSET: _with_host(_draw_subset, is_lazy=True),
    Effect.RANDOM_SUBSETS: _with_host(_draw_subsets, is_lazy=True),
}
RULES = {effect.value: taking(effect.arity, rule) for effect, rule in _RULES.items()}
