"""The settings that a translation has fixed, and that a wider proof can leave free: sets, functions and operators.

The model of that proof has only the *value* of such a setting, and not its definition. So the translation cannot read
more of it than of `N = 3`, and each use of the value is recorded in the same way. The value gives the constant its
type. The proof covers all finite values of that type that the assumptions allow. The configured value is among them,
because it is that of the spec's instance, in which the assumptions are tested and the spec is compared with the module.

A type that is narrower than an assumption would leave out values, or limit other constants. So a setting stays fixed
unless its assumptions have only plain forms, and `Parameters` takes no keys from the configuration alone.

An operator `F(_)` becomes a function on the set over which an assumption quantifies its argument. A proof shows that
each call whose result matters is within that set, so it covers every operator that extends one of these functions. An
abstraction gives a default to a call outside of it, so no operator is free beside one.
"""

import math
import re
from collections.abc import Iterable, Iterator, Sequence
from functools import cache
from typing import cast

from quorate.tla.resolve.closures import Closure, closure_of_value
from quorate.tla.resolve.constants import ConstantEvaluator
from quorate.tla.resolve.expressions import Definition, Expr, Op, walk_reachable
from quorate.tla.resolve.model import Model
from quorate.tla.resolve.tables import find_argument_sets
from quorate.tla.translate.translation import Translation
from quorate.tla.translate.typed.types import INT, SetOf
from quorate.tla.values.forms import Function, ModelValue, Value, make_function
from quorate.verdict import Status, Verdict

_MAX_ENTRIES = 1000
_PLAIN_OPERATORS = frozenset({
    Op.BOUND, Op.AND, Op.IMPLIES, Op.EQUAL, Op.COMPARE, Op.ARITHMETIC, Op.NEGATIVE, Op.NAT, Op.INT, Op.RANGE,
    Op.INTERSECTION, Op.DIFFERENCE, Op.CARDINALITY, Op.SUBSETS, Op.SEQUENCES, Op.APPLY, Op.LENGTH,
})  # fmt: skip


def find_freeable_values(translation: Translation) -> dict[str, Value]:
    """Return the values of the fixed constants that may become free. That of an operator has a key for each argument.

    A setting that is a formula of other constants already varies with them. It stays, unless an assumption names it.
    """
    model, values = translation.model, ConstantEvaluator(translation.model.order)
    if model.has_unread_assumptions:  # an axiom or one of an instance can allow other kinds
        return {}
    assumed = [part for part in walk_reachable([*model.assumptions]) if isinstance(part, Expr)]
    names = [setting.name for setting in model.settings]
    found: dict[str, Value | None] = {}
    for setting in (setting for setting in model.settings if setting in translation.parameters.fixed):
        if setting in model.replaced_definitions or setting.facts.level or names.count(setting.name) > 1:
            continue
        if not _has_plain_assumptions(setting, translation):
            continue
        if setting.parameters:
            domains = _argument_values(setting, model, values)
            found[setting.name] = _tabulate(setting, domains, (), values) if domains else None
        elif any(part.data is setting for part in assumed) or not is_formula_of_constants(setting):
            found[setting.name] = values.value(Closure(setting.body, {}))
    return {name: value for name, value in found.items() if isinstance(value, str | frozenset | tuple | Function)}


def _has_plain_assumptions(setting: Definition, translation: Translation, asking: Sequence[Definition] = ()) -> bool:
    """Whether all that is assumed about it has forms that offer no other kinds or keys than the configured value's."""
    model, values = translation.model, ConstantEvaluator(translation.model.order)
    configured = {x: values.value(Closure(x.body, {})) for x in model.settings if not (x.parameters or x.facts.level)}
    sets = [value for value in configured.values() if isinstance(value, frozenset)]
    sort_of = {x: name for name, elements in translation.ty.sorts.items() for x in elements if type(x) is not int}

    def has_one_kind(value: Value | None) -> bool:
        if isinstance(value, frozenset):
            return len({sort_of.get(element, type(element)) for element in value}) <= 1
        return not isinstance(value, ModelValue) or any(value in among for among in sets)

    def keeps_its_kind(other: Definition) -> bool:
        value = configured.get(other)
        if other in (setting, *asking) or isinstance(value, int) or value in translation.ty.sorts.values():
            return True
        return _has_plain_assumptions(other, translation, (setting, *asking))

    @cache
    def is_plain(part: Expr, *, is_asserted: bool = False) -> bool:
        operands = [*part.args]
        match part.op:
            case Op.AND if is_asserted:
                about_it = (x for x in operands if setting in x.facts.settings or x.facts.free)
                return all(is_plain(x, is_asserted=True) for x in about_it)
            case Op.FORALL | Op.EXISTS:
                among, body = operands[0], operands[-1]
                return is_plain(among) and is_plain(body, is_asserted=is_asserted and part.op is Op.FORALL)
            case Op.NOT:
                return is_plain(operands[0], is_asserted=is_asserted and operands[0].op is Op.IN)
            case Op.EQUAL if is_asserted and not any(x.facts.free for x in operands if x.op is not Op.DOMAIN):
                operands = [x.args[0] if x.op is Op.DOMAIN else x for x in operands]
                allowed = sum(x.op is Op.DOMAIN for x in part.args) < 2
            case Op.IN | Op.SUBSET_EQ:
                allowed = is_asserted or operands[1].op is Op.BOUND
            case Op.FUNCTIONS:
                allowed = not operands[0].facts.free
            case Op.SET:
                allowed = len(operands) <= 1 or {type(x.data) for x in operands} in ({int}, {bool})
            case Op.LITERAL:
                allowed = isinstance(part.data, int) or part.data in (frozenset(), frozenset([False, True]))
            case Op.CALL if isinstance(part.data, Definition) and part.data.setting:
                allowed = has_one_kind(configured.get(part.data)) and keeps_its_kind(part.data)
            case Op.CALL if isinstance(part.data, Definition):
                allowed = not part.data.is_recursive and is_plain(part.data.body, is_asserted=is_asserted)
            case _:
                allowed = part.op in _PLAIN_OPERATORS
        return allowed and all(map(is_plain, operands))

    return all(is_plain(x.body, is_asserted=True) for x in model.assumptions if setting in x.body.facts.settings)


def name_fixed_settings(translation: Translation) -> set[str]:
    """Return the constants that are fixed, and the operators that cannot be free because of an abstraction."""
    model = translation.model
    tables = (table for table, meaning in model.free_settings.items() if meaning.parameters and translation.abstracted)
    return {model.originals[setting][0].name.text for setting in (*translation.parameters.fixed, *tables)}


def propose_limits_of_sets(attempt: Verdict, translation: Translation) -> list[str]:
    """Return formulas that the configured sets of numbers satisfy, and that exclude the sets of a counterexample."""
    constants = translation.parameters.used_constants().items()
    names = (x.word for x, type_ in constants if type_ == (SetOf(INT),) and translation.model.root.find(x.word))
    sizes = {pair for obligation in attempt.obligations if obligation.failure for pair in obligation.failure.sizes}
    return [*_propose_signs(sizes, translation), *(f"{name} # {{}}" for name in names if (name, "{}") in sizes)]


def _propose_signs(sizes: Iterable[tuple[str, str]], translation: Translation) -> list[str]:
    """Return that the free sets have natural or positive numbers, as configured, if a counterexample has others."""
    root, least = translation.model.root, dict[str, int]()
    for constant, type_ in translation.parameters.used_constants().items() if root.find("Nat") else ():
        if (
            type_ == (SetOf(INT),)
            and root.find(constant.word)
            and (low := min(cast(frozenset[int], constant.value))) >= 0
        ):
            least[constant.word] = min(low, 1)
    if not any(int(n) < least[name] for name, text in sizes if name in least for n in re.findall(r"-?\d+", text)):
        return []
    return [f"{name} \\subseteq Nat" + " \\ {0}" * low for name, low in least.items()]


def describe_failed_attempt(attempt: Verdict, translation: Translation) -> Iterator[str]:
    """Yield a note on why the proof with the free settings of a translation has failed, if an obligation has."""
    names = [setting.name for setting in translation.model.free_settings]
    failed = [obligation for obligation in attempt.obligations if obligation.status is not Status.HOLDS]
    for obligation in () if attempt.cut else sorted(failed, key=lambda x: x.failure is None)[:1]:
        subject = f"for other values of {', '.join(names)}, `{obligation.name}`"
        if obligation.failure is None:
            yield f"{subject} is undecided"
        else:
            values = " and ".join(f"{name} = {text}" for name, text in obligation.failure.sizes if name in names)
            yield f"{subject} fails, as with {values}; to cover them, add an ASSUME or a lemma"


def is_formula_of_constants(setting: Definition) -> bool:
    """Whether its definition names another constant, except those such as `n1 = n1`."""
    return any(other.body.data != ModelValue(other.name) for other in setting.facts.settings - {setting})


def _argument_values(operator: Definition, model: Model, values: ConstantEvaluator) -> list[frozenset[Value]]:
    """Return the values of each argument that the assumptions speak of, or nothing if they cannot be listed."""
    described = next(filter(None, (find_argument_sets(operator, x) for x in model.assumptions)), [])
    listed = [values.value(Closure(among, {})) for among in described]
    domains = [domain for domain in listed if isinstance(domain, frozenset)]
    return domains if domains == listed and math.prod(map(len, domains)) <= _MAX_ENTRIES else []


def _tabulate(
    operator: Definition, domains: Sequence[frozenset[Value]], given: tuple[Value, ...], values: ConstantEvaluator
) -> Value | None:
    """Return the results for the `given` first arguments, as one function for each further argument."""
    if not domains:
        arguments = dict(zip(operator.parameters, map(closure_of_value, given), strict=True))
        return values.value(Closure(operator.body, arguments))
    results = ((key, _tabulate(operator, domains[1:], (*given, key), values)) for key in domains[0])
    table = {key: result for key, result in results if result is not None}
    return make_function(table) if len(table) == len(domains[0]) else None
