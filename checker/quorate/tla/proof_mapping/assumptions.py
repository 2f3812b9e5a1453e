"""The assumptions that keep constants like the configured ones. Authors rarely write them, because TLC needs none."""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from itertools import chain, islice, permutations, product

from quorate.source import SpecError
from quorate.support.frozen import frozen
from quorate.tla.importing.verdict_mapping import VerdictMapper
from quorate.tla.loading import ADDED_ASSUMPTION, LoadedModule
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Expr, Level, Op, walk_reachable
from quorate.tla.translate.typed.terms import Constant
from quorate.tla.values.forms import Function, ModelValue, Value

_MAX_RENAMINGS = 5040  # all of those of seven model values


@frozen
class Proposal:
    """A formula that is true of the configuration. It is assumed until a proof is found.

    A `weaker` one may then replace it. That is a comparison of names and numbers which a spec writes in the same way.
    """

    formula: str
    weaker: str = ""


def propose_signs(runs: VerdictMapper) -> Iterator[Proposal]:
    """Yield that each switch is as configured, and that each number has the sign of its configured value."""
    numbers = _configured_numbers(runs)
    for name, value in _configured_values(runs).items():
        if isinstance(value, bool):
            yield Proposal(f"{name} = {str(value).upper()}")
        elif name in numbers and numbers[name] > 0:
            yield Proposal(f"{name} >= 1", f"{name} >= 0")
        elif name in numbers:
            yield Proposal(f"{name} >= 0" if value == 0 else f"{name} < 0")


def propose_conjuncts(runs: VerdictMapper, module: LoadedModule) -> Iterator[Proposal]:
    """Yield the conjuncts of the invariants that mention constants and no variable, since no lemma can prove them.

    A text can mean something else in the root module than in its own, so it is evaluated there. A conjunct with
    an infinite set is left out: it has other meanings in the configuration, in this evaluation and in the proof.
    """
    model = runs.translation.model
    words = (word for word in model.config.invariants if word.text not in runs.translation.left_out)
    parts = (part for word in words for part in _conjuncts(model.formula_named(word)))
    constant = (part.expr for part in parts if part.is_constant and part.settings)
    spans = [expr.span for expr in constant if expr.span and not _has_infinite_set(expr)]
    for text in dict.fromkeys(map(model.modules.one_line_text, spans)):
        with suppress(SpecError):
            trial = LoadedModule(module.request, is_reloaded=True)
            word = trial.define_expression(ADDED_ASSUMPTION, text)
            if trial.model.formula_named(word).is_constant and trial.reference.value(word.text, {}) is True:
                yield Proposal(text)


def _has_infinite_set(expr: Expr) -> bool:
    infinite = Op.NAT, Op.INT, Op.STRINGS, Op.SEQUENCES
    return any(isinstance(part, Expr) and part.op in infinite for part in walk_reachable([expr]))


def _conjuncts(formula: Closure) -> Iterator[Closure]:
    """Yield the conjuncts. One with parameters remains a call."""
    if (whole := formula.unfold()).expr.facts.free:
        yield formula
    elif whole.op is Op.AND:
        yield from chain.from_iterable(map(_conjuncts, whole.parts))
    else:
        yield whole


def propose_orders(runs: VerdictMapper, settings: Mapping[str, str]) -> Iterator[Proposal]:
    """Yield the orders between configured numbers that are false with the `settings` of a run."""
    numbers = {name: value for name, value in _configured_numbers(runs).items() if name in settings}
    for low, high in permutations(numbers, 2):
        excess = int(settings[low]) - int(settings[high])
        if numbers[low] < numbers[high] and excess >= 0:
            yield Proposal(f"{low} < {high}", f"{low} <= {high}")
        elif numbers[low] == numbers[high] and excess > 0:
            yield Proposal(f"{low} <= {high}")


def propose_fixed_factors(runs: VerdictMapper) -> Iterator[Proposal]:
    """Yield that each number has its configured value if it makes arithmetic nonlinear, as a divisor does."""
    parts = walk_reachable([formula.expr for formula in runs.translation.translated_formulas()])
    operations = (part for part in parts if isinstance(part, Expr) and part.op is Op.ARITHMETIC)
    factors = (factor.facts for operation in operations for factor in _nonlinear_operands(operation))
    names = {setting.name for facts in factors if facts.level is Level.CONSTANT for setting in facts.settings}
    return (Proposal(f"{name} = {value}") for name, value in _configured_numbers(runs).items() if name in names)


def _nonlinear_operands(operation: Expr) -> tuple[Expr, ...]:
    varies = all(x.facts.level or x.facts.settings or x.facts.free for x in operation.args)
    return {"/": operation.args[1:], "%": operation.args[1:], "^": operation.args, "*": operation.args * varies}.get(
        operation.data, ()
    )


def _configured_values(runs: VerdictMapper) -> dict[str, Value]:
    """Return the constants that an assumption can name."""
    root = runs.translation.model.root
    return {constant.word: constant.value for constant in runs.written.constants.values() if root.find(constant.word)}


def _configured_numbers(runs: VerdictMapper) -> dict[str, int]:
    can_compare = runs.translation.model.root.find("\\geq")
    return {name: value for name, value in _configured_values(runs).items() if can_compare and type(value) is int}


def unconfigured_constants(values: Mapping[Constant, Value], sorts: Mapping[Constant, Value]) -> list[Constant]:
    """Return the constants whose values are unlike the configured ones, or else those that differ at all.

    Those with model values differ together, unless a renaming within the `sorts` gives each its configured value.
    """
    if unlike := [constant for constant, value in values.items() if not _resembles_configured(value, constant.value)]:
        return unlike
    related = {constant: value for constant, value in values.items() if _model_values((value, constant.value))}
    renamings = islice(_renamings(related, sorts), _MAX_RENAMINGS)
    is_renamed = any(
        all(_rename(value, names) == constant.value for constant, value in related.items()) for names in renamings
    )
    return [
        constant
        for constant, value in values.items()
        if (not is_renamed if constant in related else value != constant.value)
    ]


def _renamings(values: Mapping[Constant, Value], sorts: Mapping[Constant, Value]) -> Iterator[dict[Value, Value]]:
    """Yield the bijections from the elements that the values mention to those that the configured values mention."""
    mentioned = _model_values(tuple(values.values()))
    configured = _model_values(tuple(constant.value for constant in values))
    sources = [sorted(mentioned & _model_values(members), key=repr) for members in sorts.values()]
    targets = [sorted(configured & _model_values(sort.value), key=repr) for sort in sorts]
    if [*map(len, sources)] == [*map(len, targets)]:
        for orders in product(*(islice(permutations(target), _MAX_RENAMINGS) for target in targets)):
            yield dict(zip(chain(*sources), chain(*orders), strict=True))


def _model_values(value: Value) -> set[Value]:
    if isinstance(value, Function):
        return _model_values(tuple(value.items()))
    if isinstance(value, frozenset | tuple):
        return {atom for part in value for atom in _model_values(part)}
    return {value} if isinstance(value, ModelValue) else set()


def _rename(value: Value, names: Mapping[Value, Value]) -> Value:
    if isinstance(value, Function):
        return Function({_rename(key, names): _rename(item, names) for key, item in value.items()})
    if isinstance(value, frozenset | tuple):
        return type(value)(_rename(part, names) for part in value)
    return names.get(value, value)


def _resembles_configured(value: Value, configured: Value) -> bool:
    """Whether a value has the truth or the sign of the configured one, or is a quorum system if that is one."""
    if isinstance(configured, bool):
        return value == configured
    if isinstance(configured, int) and isinstance(value, int):
        return value < 0 if configured < 0 else value >= min(configured, 1)
    return not _are_quorums(configured) or _are_quorums(value) or value == frozenset()


def _are_quorums(value: Value) -> bool:
    """Whether a value is a set of sets of which any two intersect."""
    if not isinstance(value, frozenset) or not value:
        return False
    return all(isinstance(p, frozenset) and isinstance(q, frozenset) and p & q for p, q in product(value, repeat=2))
