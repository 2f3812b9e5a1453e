"""The operators that use the host. Without a host, as for a translation, they are unsupported."""

from collections.abc import Callable
from functools import partial
from itertools import compress
from typing import Any

from quorate.tla.effects.binary_values import write_binary
from quorate.tla.effects.draws import find_draw_site, repeatable_element, repeatable_subset
from quorate.tla.effects.host import Host
from quorate.tla.effects.json_values import write_json
from quorate.tla.effects.operators import CONVERSIONS, RECORD_KEYS, SETTINGS_KEY, Effect
from quorate.tla.effects.printing import fill_template
from quorate.tla.errors import Refusal, Undefined, Unsupported
from quorate.tla.reference.calls import unfold
from quorate.tla.reference.lazy_sets import LazySet, check_size, enumerate_set, wrong_kind_error
from quorate.tla.reference.machine import NOW, VOLATILE, Machine, Rule, compile_unsupported, with_arity, with_place
from quorate.tla.reference.terms import Code, Frame, Term, resolve_name
from quorate.tla.values.forms import LEVEL, Function, Value, is_same, make_function


def _with_host(compute: Callable[..., Any], *, is_lazy: bool = False) -> Rule:
    """Return a rule that calls `compute` with the machine, the host and the operands.

    If it `is_lazy`, the operands need not be listed.
    """

    def rule(m: Machine, t: Term, loose: bool) -> Code:
        if (host := m.host) is None:
            return compile_unsupported(m, t, loose)
        codes = [m.compile(part, is_lazy) for part in t.parts]

        def run(frame: Frame) -> Any:
            operands = [code(frame) for code in codes]
            try:
                return compute(m, host, *operands)
            except Refusal as error:
                raise with_place(error, t) from None

        return run

    return rule


# --- files ------------------------------------------------------------------------------------------


def _file_name(value: Value) -> str:
    if not isinstance(value, str):
        raise wrong_kind_error("the name of a file", value)
    return value


def _read_file(effect: Effect, m: Machine, host: Host, name: Value) -> Value:
    return host.read_file(effect, _file_name(name))


def _write_json(m: Machine, host: Host, name: Value, value: Value) -> bool:
    if not isinstance(value, tuple | Function):
        raise wrong_kind_error("a sequence or a record", value)
    m.reads |= VOLATILE
    host.write_file(Effect.WRITE_JSON, _file_name(name), write_json(value, m.order))
    return True


def _write_log(m: Machine, host: Host, name: Value, lines: Value) -> bool:
    if not isinstance(lines, tuple):
        raise wrong_kind_error("a sequence", lines)
    m.reads |= VOLATILE
    host.write_file(Effect.WRITE_LOG, _file_name(name), "".join(write_json(line, m.order) + "\n" for line in lines))
    return True


def _flag(value: Value) -> bool:
    if not isinstance(value, bool):
        raise wrong_kind_error("a Boolean", value)
    return value


def _read_binary(m: Machine, host: Host, name: Value, is_compressed: Value) -> Value:
    _flag(is_compressed)  # the file shows it too
    return host.read_file(Effect.READ_BINARY, _file_name(name))


def _write_binary(m: Machine, host: Host, value: Value, name: Value, is_compressed: Value) -> bool:
    m.reads |= VOLATILE
    content = write_binary(value, m.order, is_compressed=_flag(is_compressed))
    host.write_file(Effect.WRITE_BINARY, _file_name(name), content)
    return True


def _append_csv(m: Machine, host: Host, template: Value, values: Value, name: Value) -> bool:
    if not isinstance(template, str):
        raise wrong_kind_error("a string", template)
    if not isinstance(values, tuple):
        raise wrong_kind_error("a sequence", values)
    m.reads |= VOLATILE
    host.write_file(Effect.APPEND_CSV, _file_name(name), fill_template(template, values, m.order) + "\n")
    return True


def _convert_to_json(form: Effect, m: Machine, host: Host, value: Value) -> str:
    return write_json(value, m.order, form)


# --- TLCGet and TLCSet ------------------------------------------------------------------------------


def _get_rule(m: Machine, t: Term, loose: bool) -> Code:
    def level(frame: Frame) -> Any:
        m.reads |= NOW
        return m.now[LEVEL] if LEVEL in m.now else compile_unsupported(m, t, loose)(frame)

    return level if (t.parts[0].kind, t.parts[0].detail) == ("literal", "level") else _with_host(_tlc_get)(m, t, loose)


def _tlc_get(m: Machine, host: Host, key: Value) -> Value:
    if key != SETTINGS_KEY:
        m.reads |= VOLATILE
    if key == "all" and m.is_in_assumption:  # TLC may evaluate an assumption again, when more registers are set
        raise Unsupported('`TLCGet("all")` is not supported in an assumption', None, "read the registers one by one")
    if key == "all":
        m.reads = -1  # the bits of all registers
    elif type(key) is int:
        m.use_register(key)
    return host.tlc_get(key)


def read_field_of_tlc(m: Machine, selection: Term, field: Code, frame: Frame) -> Value | None:
    """Return the value of a selection such as `TLCGet("stats").diameter`, or None if it is from another record."""
    call, _ = unfold(m, selection.parts[0], frame)
    if m.host is None or call.kind != Effect.GET.value or len(call.parts) != 1:
        return None
    if call.parts[0].kind != "literal" or (key := call.parts[0].detail) not in RECORD_KEYS:
        return None
    try:
        return m.host.read_field(key, field(frame))
    except Refusal as error:
        raise with_place(error, selection) from None


def _set_rule(m: Machine, t: Term, loose: bool) -> Code:
    """Compile `TLCSet`. Without a host it is just true, because nothing can read a register."""
    return _with_host(_tlc_set)(m, t, loose) if m.host else lambda frame: True


def _tlc_set(m: Machine, host: Host, key: Value, value: Value) -> bool:
    m.reads |= VOLATILE
    if type(key) is int:
        m.use_register(key, is_changed=key not in host.registers or not is_same(host.registers[key], value))
    host.tlc_set(key, value)
    return True


# --- random values ----------------------------------------------------------------------------------


def _sorted_elements(m: Machine, items: Any) -> list[Any]:
    if not isinstance(items, frozenset | LazySet):
        raise wrong_kind_error("a set", items)
    return m.sorted(enumerate_set(items))


def _draw_element(m: Machine, host: Host, items: Any) -> Value:
    """Return a random element. A set of subsets or of functions is not listed, because it is often huge."""
    if isinstance(items, LazySet) and items.base is not None:
        return frozenset(item for item in _sorted_elements(m, items.base) if host.use_random().getrandbits(1))
    if isinstance(items, LazySet) and items.factors is not None:
        return make_function({key: _draw_element(m, host, items.factors[key]) for key in m.order.sorted(items.factors)})
    return host.use_random().choice(_candidates(m, items))


def _candidates(m: Machine, items: Any) -> list[Value]:
    if not (elements := _sorted_elements(m, items)):
        raise Undefined("the empty set has no random element", None, "exclude this case with a guard")
    return elements


def _require_counts(*numbers: Value) -> None:
    if not all(type(number) is int and number >= 0 for number in numbers):
        raise Undefined("the size of a random set must be a natural number", None, "correct the argument")


def _draw_subset(m: Machine, host: Host, size: int, items: Any) -> Value:
    _require_counts(size)
    check_size(size)
    if isinstance(items, LazySet) and (items.base is not None or items.factors) and (items.size or 0) > 2 * size:
        drawn = set[Value]()
        while len(drawn) < size:
            m.spend_work(1)
            drawn.add(_draw_element(m, host, items))
        return frozenset(drawn)
    elements = _sorted_elements(m, items)
    return frozenset(host.use_random().sample(elements, min(size, len(elements))))


def _draw_subsets(m: Machine, host: Host, count: int, mean_size: int, items: Any) -> Value:
    _require_counts(count, mean_size)
    check_size(count)
    elements = _sorted_elements(m, items)
    rng = host.use_random()
    if mean_size > len(elements) or count > 1 << len(elements):
        raise Undefined("this set has too few elements for such random subsets", None, "use smaller numbers")
    masks = ([rng.randrange(len(elements)) < mean_size for _ in elements] for _ in m.count_as_work(range(count)))
    return frozenset(frozenset(compress(elements, mask)) for mask in masks)


def _repeat_element(m: Machine, host: Host, items: Any, *site: Value) -> Value:
    return repeatable_element(_draw_key(m, host, site), _candidates(m, items))


def _repeat_subset(m: Machine, host: Host, size: int, items: Any, *site: Value) -> Value:
    _require_counts(size)
    return repeatable_subset(_draw_key(m, host, site), _sorted_elements(m, items), size)


def _draw_key(m: Machine, host: Host, site: tuple[Value, ...]) -> Value:
    m.reads |= NOW
    if missing := [name for name in host.keyed_variables or () if name not in m.now]:
        raise Unsupported(f"a value is drawn before `{missing[0]}` has one", None, "draw it outside of the prime")
    return host.seed_of_keys, tuple(m.now[name] for name in host.keyed_variables or ()), *site


def _draw_rule(draw: Callable[..., Value], repeat: Callable[..., Value]) -> Rule:
    """Return a rule that calls `repeat` for a call with a site, while the host repeats draws."""

    def rule(m: Machine, t: Term, loose: bool) -> Code:
        fresh = _with_host(draw, is_lazy=True)(m, t, loose)
        if (host := m.host) is None or (site := find_draw_site(t.node)) is None:
            return fresh
        position = Term("literal", t.node, t.scope, detail=site.position)
        names = (resolve_name([(name, ())], t.node, t.scope) for name in site.names)
        keyed = _with_host(repeat)(m, Term(t.kind, t.node, t.scope, [*t.parts, position, *names]), loose)
        return lambda frame: fresh(frame) if host.keyed_variables is None else keyed(frame)

    return rule


_RULES: dict[Effect, Rule] = {
    Effect.ENVIRONMENT: _with_host(lambda m, host: host.environment),
    **{effect: _with_host(partial(_read_file, effect)) for effect in (Effect.READ_JSON, Effect.READ_LOG)},
    Effect.WRITE_JSON: _with_host(_write_json),
    Effect.WRITE_LOG: _with_host(_write_log),
    Effect.READ_BINARY: _with_host(_read_binary),
    Effect.WRITE_BINARY: _with_host(_write_binary),
    Effect.APPEND_CSV: _with_host(_append_csv),
    **{form: _with_host(partial(_convert_to_json, form)) for form in CONVERSIONS},
    Effect.GET: _get_rule,
    Effect.SET: _set_rule,
    Effect.RANDOM_ELEMENT: _draw_rule(_draw_element, _repeat_element),
    Effect.RANDOM_SUBSET: _draw_rule(_draw_subset, _repeat_subset),
    Effect.RANDOM_SUBSETS: _with_host(_draw_subsets, is_lazy=True),
}
RULES = {effect.value: with_arity(effect.arity, rule) for effect, rule in _RULES.items()}
