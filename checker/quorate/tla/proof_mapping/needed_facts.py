"""The facts about constants that a translation takes from the configuration, and that no assumption implies.

A constant that no assumption names is described by the configuration alone: it has the type of its value, and model
values differ as they do there. Once an assumption names it, the assumptions describe it. Each fact that the proof then
needs beyond them is a limit of the verdict.
"""

from collections.abc import Container, Iterator, Mapping
from itertools import combinations, permutations, product

from quorate.tla.errors import Refusal
from quorate.tla.proof_mapping.implied_facts import Group, ImpliedFacts
from quorate.tla.resolve.expressions import Definition, Expr, Op
from quorate.tla.resolve.model import Model
from quorate.tla.translate.translation import Translation
from quorate.tla.translate.typed.types import INT, Boolean, Enum, Integer, Map, Member, Record, SetOf, Sort, Type
from quorate.tla.values.forms import ModelValue

_KINDS_OF_ELEMENTS = {ModelValue: "model values", str: "strings", int: "numbers"}


def find_unstated_settings(translation: Translation) -> Iterator[Definition]:
    """Return the free settings whose types the assumptions are not known to imply. These must stay as configured.

    A set of numbers is free anyway, as `N = 3` is.
    """
    implied = ImpliedFacts(translation)
    used = {constant.word: type_ for constant, type_ in translation.parameters.used_constants().items()}
    settings = [setting for setting in translation.model.free_settings if setting.name in used]
    implied.typed.update(setting for setting in settings if _is_set_of_numbers(used[setting.name]))
    return (setting for setting in settings if not (setting in implied.typed or implied.has_stated_type(setting)))


def describe_unstated_facts(
    translation: Translation, types: Mapping[str, str], ignored: Container[Expr] = ()
) -> Iterator[str]:
    """Yield each limit in the words of the module. `types` has the set of all values of each constant of the spec.

    The `ignored` conjuncts of assumptions name constants, but imply nothing.
    """
    implied, parameters = ImpliedFacts(translation, ignored), translation.parameters
    named = _find_named_settings(translation.model)
    inhabited = set[Member]()
    constants = (x for x in named if x not in parameters.fixed and x.name in types)
    for setting in sorted(constants, key=lambda x: len(types[x.name])):  # a simple type often implies a longer one
        if (parameter := parameters.find_parameter(setting)) and not implied.has_stated_type(setting):
            implied.typed.add(setting)
            inhabited.update(parameter.type)
            yield f"{setting.name} \\in {types[setting.name]}"
    for setting in (x for x in named if x not in parameters.fixed and x.name in parameters.sorts):
        if Sort(setting.name) not in inhabited and not implied.has_element(setting):
            yield f"{setting.name} # {{}}"
    groups: set[Group] = {Sort(x.name) if x.name in parameters.sorts else ModelValue(x.name) for x in named}
    yield from sorted(
        {
            _describe_separation(first, second, translation)
            for first, second in _find_separated_groups(translation)
            if (first in groups or second in groups) and (second is None or not implied.are_disjoint(first, second))
        }
    )


def _find_named_settings(model: Model) -> list[Definition]:
    """Return the settings that the assumptions name, also through definitions. One that cannot be read names all."""
    todo = [*model.assumptions, *model.other_assumptions]
    seen = set(todo)
    try:
        parts = [definition.body for definition in todo]
        for part in parts:  # the list grows
            if part.op is Op.UNSUPPORTED and not part.args:
                return model.settings
            parts += part.args
            if isinstance(called := part.data, Definition) and called not in seen:
                seen.add(called)
                parts += [] if called.setting else [called.body]
    except Refusal:
        return model.settings
    return [setting for setting in model.settings if setting in seen]


def _find_separated_groups(translation: Translation) -> Iterator[tuple[Group, Group | None]]:
    """Yield the groups that the translation keeps apart where they meet. None stands for sets and functions.

    The first of each pair is a sort or a model value. Groups that never meet can overlap without any effect.
    """
    ty, parameters = translation.ty, translation.parameters
    words = ty.words()

    def split(member: Member | None) -> list[Group | None]:
        if isinstance(member, Enum):
            return [*ty.atoms(member)] if member.atom in words else [member.atom]
        return [member if isinstance(member, Sort | Integer | Boolean) else None]

    meetings = [*ty.meetings]
    for one, other in (order for meeting in ty.meetings for order in permutations(meeting)):
        if isinstance(one, Map) and isinstance(other, Record):  # they differ because no key is a string
            meetings += product(one.key, [None])
    pairs = [pair for first, second in meetings for pair in product(split(first), split(second))]
    for enum in {ty.enum_of(word) for word in words if isinstance(word, ModelValue)}:
        pairs += combinations(split(enum), 2)
    constants = parameters.used_constants().items()
    elements = {ModelValue(x.word): sort for x, sort in constants if x.value == ModelValue(x.word)}
    pairs += ((a, b) for a, b in combinations(elements, 2) if elements[a] == elements[b])
    for pair in pairs:
        first, second = sorted(pair, key=lambda x: (not isinstance(x, Sort), not isinstance(x, ModelValue), repr(x)))
        if isinstance(first, Sort | ModelValue) and first != second:
            yield first, second


def _describe_separation(first: Group, second: Group | None, translation: Translation) -> str:
    def text(group: Group) -> str:
        if isinstance(group, Integer | Boolean):
            return "Int" if isinstance(group, Integer) else "BOOLEAN"
        return group.name if isinstance(group, Sort) else translation.model.order.text(group)

    if second is None:
        if not isinstance(first, Sort):
            return f"{text(first)} is a model value"
        return f"{first.name} has only {_KINDS_OF_ELEMENTS[type(next(iter(translation.ty.sorts[first.name])))]}"
    match first, second:
        case Sort(), Sort() | Integer() | Boolean():
            return f"{text(first)} \\cap {text(second)} = {{}}"
        case Sort(), _:
            return f"{text(second)} \\notin {text(first)}"
        case _, Integer() | Boolean():
            return f"{text(first)} \\notin {text(second)}"
    return f"{text(first)} # {text(second)}"


def _is_set_of_numbers(type_: Type) -> bool:
    return isinstance(member := type_[0], SetOf) and (member.item == INT or _is_set_of_numbers(member.item))
