"""The settings that a translation has fixed, and that a wider proof can leave free: sets, functions and operators.

The model of that proof has only the *value* of such a setting, and not its definition. So the translation cannot read
more of it than of `N = 3`, and each use of the value is recorded in the same way. The value gives the constant its
type, and `needed_facts` checks that the assumptions imply it. So the proof covers all finite values that they allow.
The configured value is that of the spec's instance, in which the spec is compared with the module.

An operator `F(_)` becomes a function on the set over which an assumption quantifies its argument. A proof shows that
each call whose result matters is within that set, so it covers every operator that extends one of these functions. An
abstraction gives a default to a call outside of it, so no operator is free beside one.
"""

import math
import re
from collections.abc import Iterable, Iterator, Sequence
from typing import cast

from quorate.tla.proof_mapping.needed_facts import find_unstated_settings
from quorate.tla.resolve.closures import Closure, closure_of_value
from quorate.tla.resolve.constants import ConstantEvaluator
from quorate.tla.resolve.expressions import Definition, Expr, walk_reachable
from quorate.tla.resolve.model import Model
from quorate.tla.resolve.tables import find_argument_sets
from quorate.tla.translate.translation import Translation
from quorate.tla.translate.typed.types import INT, SetOf
from quorate.tla.values.forms import Function, ModelValue, Value, make_function
from quorate.verdict import Status, Verdict

_MAX_ENTRIES = 1000


def find_freeable_values(translation: Translation) -> dict[str, Value]:
    """Return the values of the fixed constants that may become free. That of an operator has a key for each argument.

    A setting that is a formula of other constants already varies with them. It stays, unless an assumption names it.
    """
    model, values = translation.model, ConstantEvaluator(translation.model.order)
    assumed = [part for part in walk_reachable([*model.assumptions]) if isinstance(part, Expr)]
    names = [setting.name for setting in model.settings]
    found: dict[str, Value | None] = {}
    for setting in (setting for setting in model.settings if setting in translation.parameters.fixed):
        if setting in model.replaced_definitions or setting.facts.level or names.count(setting.name) > 1:
            continue
        if setting.parameters:
            domains = _argument_values(setting, model, values)
            found[setting.name] = _tabulate(setting, domains, (), values) if domains else None
        elif any(part.data is setting for part in assumed) or not is_formula_of_constants(setting):
            found[setting.name] = values.value(Closure(setting.body, {}))
    return {name: value for name, value in found.items() if isinstance(value, str | frozenset | tuple | Function)}


def name_fixed_settings(translation: Translation) -> set[str]:
    """Return the constants that are fixed, or cannot be free because of an abstraction or an unstated type."""
    model = translation.model
    tables = (table for table, meaning in model.free_settings.items() if meaning.parameters and translation.abstracted)
    settings = (*translation.parameters.fixed, *tables, *find_unstated_settings(translation))
    return {model.originals[setting][0].name.text for setting in settings}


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
