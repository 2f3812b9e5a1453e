"""The names of a TLA+ module. TLA+ has reserved words, and no name can hide another one."""

import re
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from itertools import count

from quorate.export.helpers import HELPERS
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.syntax.keywords import word_set
from quorate.language.traverse import walk_parts
from quorate.support.frozen import frozen

KEYWORDS = word_set(
    "ACTION ASSUME ASSUMPTION AXIOM BOOLEAN BY CASE CHOOSE CONSTANT CONSTANTS COROLLARY DEF DEFINE DEFS DOMAIN ELSE "
    "ENABLED EXCEPT EXTENDS FALSE HAVE HIDE IF IN INSTANCE LAMBDA LEMMA LET LOCAL MODULE NEW OBVIOUS OMITTED ONLY "
    "OTHER PICK PROOF PROPOSITION PROVE QED RECURSIVE STATE STRING SUBSET SUFFICES TAKE TEMPORAL THEN THEOREM TRUE "
    "UNCHANGED UNION USE VARIABLE VARIABLES WITH WITNESS Nat Int Real"
)
"""Not even a field has these names. The last three are keywords only for some parsers."""

CONFIGURATION = word_set(
    "ACTION_CONSTRAINT ACTION_CONSTRAINTS ALIAS CHECK_DEADLOCK CONSTRAINT CONSTRAINTS INIT INVARIANT INVARIANTS NEXT "
    "POSTCONDITION POSTCONDITIONS PROPERTIES PROPERTY SPECIFICATION SYMMETRY TYPE TYPE_CONSTRAINT VIEW"
)
"""The keywords of configurations, which list constants and properties by name."""

MODULES = word_set("Bags FiniteSets Integers Naturals Sequences TLC TLCExt")
"""The standard modules that exported modules or TLC load. A file with such a name would replace one."""

STANDARD = word_set(
    "Seq Len Append Head Tail SubSeq SelectSeq Cardinality IsFiniteSet IsABag BagToSet SetToBag BagIn "
    "EmptyBag BagUnion SqSubseteq SubBag BagOfAll BagCardinality CopiesIn Sum Any Assert JavaTime Permutations Print "
    "PrintT RandomElement SortSeq TLCEval TLCGet TLCSet ToString"
)
"""The names in the standard modules that exported modules use."""

OWN = word_set(
    "Init Next Spec Fairness TypeOK Terminated AtBound Unreached PastBound MessageCount vars fair_vars None Constraint "
    "StepConstraint "
    "NoDeadlock"
)
"""The names that exported modules define themselves."""

RESERVED = KEYWORDS | CONFIGURATION | MODULES | STANDARD | OWN | frozenset(HELPERS)


@frozen
class Names:
    """The name of each declaration, by its kind and its name in the spec.

    The kinds are `type`, `last` (the greatest element of an order), `limit`, `value` (variables and constants),
    `definition`, `action`, `bound` (whether a bound disables the action), `property`, `never` (that a `reachable`
    property is false), `listing` (the values of a type in order), and `field R` for the fields of `R`.
    """

    module: str
    given: Mapping[tuple[str, str], str]

    @cached_property
    def taken_names(self) -> frozenset[str]:
        """The names that no bound variable can have."""
        declared = (name for (kind, _), name in self.given.items() if not kind.startswith("field "))
        return RESERVED.union(declared, [self.module])

    def __getitem__(self, key: tuple[str, str]) -> str:
        return self.given[key]

    def fresh_name(self, name: str, others: Iterable[str]) -> str:
        """A name for a bound variable that differs from all names that are visible there."""
        return _first_free_name((name,), self.taken_names.union(others))


def identifier(name: str) -> str:
    """The name with only the characters that TLA+ allows."""
    text = re.sub(r"[^A-Za-z0-9_]", "_", name)
    return text if re.match(r"(?!WF_|SF_)[A-Za-z]", text) else f"x{text}"


def module_name(name: str) -> str:
    """A name for a module. Some file systems ignore the case of letters, so `bags.tla` would replace `Bags`, too."""
    same_file = name.casefold() in {module.casefold() for module in MODULES}
    return _first_free_name((name,), RESERVED | {name} if same_file else RESERVED)


def _first_free_name(name_hints: Iterable[str], taken: Container[str]) -> str:
    """The first hint that is not taken, or the last one with a number."""
    name = ""
    for name_hint in name_hints:
        name = identifier(name_hint)
        if name not in taken:
            return name
    return next(numbered for n in count(2) if (numbered := f"{name}_{n}") not in taken)


def assign_names(spec: ir.Spec, module: str) -> Names:
    """Names for all declarations. Fields of roles and their actions lose the name of the role if that is unique."""
    taken = {*RESERVED, module}
    given: dict[tuple[str, str], str] = {}

    def add(kind: str, name: str, *name_hints: str) -> None:
        given[kind, name] = _first_free_name(name_hints or (name,), taken)
        taken.add(given[kind, name])

    for declared in (*spec.sorts, *spec.orders, *spec.quorums, *spec.enums, *spec.records, *spec.messages):
        add("type", declared.name)
    given |= {name: field for record in spec.records for name, field in _field_names(record.name, record.fields)}
    given |= {name: field for message in spec.messages for name, field in _field_names(message.name, message.layout)}
    given |= {(f"field {ir.Entry.name}", name): name for name in ("key", "value")}
    for order in spec.orders:
        add("last", order.name, f"Max{order.name}")
    for constant in spec.constants:
        add("value", constant.name)
    for variable in spec.variables:
        add(
            "value",
            variable.name,
            *_name_candidates(variable.short_name, variable.name, [v.short_name for v in spec.variables]),
        )
        if variable.kind == "limit":
            add("limit", variable.name, f"Max{variable.name.capitalize()}")
    add("limit", "messages", "MaxMessages")
    for property_ in spec.claims:
        if property_.kind not in ("assume", "terminal"):
            add("property", property_.name)
        if property_.kind == "reachable":
            add("never", property_.name, f"Never{property_.name}")
    for definition in spec.definitions:
        last = [d.name.rpartition(".")[2] for d in spec.definitions]
        add("definition", definition.name, *_name_candidates(definition.name.rpartition(".")[2], definition.name, last))
    for action in spec.actions:
        add(
            "action",
            action.qualified,
            *_name_candidates(action.label, action.qualified, [a.label for a in spec.actions]),
        )
        add("bound", action.qualified, f"{given['action', action.qualified]}_at_bound")
    chosen = (part.type for part in walk_parts(spec) if isinstance(part, ir.First))
    for type_ in dict.fromkeys(part for each in chosen for part in ty.types_in(each, spec)):
        if isinstance(type_, ty.Sort | ty.Quorum):
            add("listing", type_.name, f"{type_.name}InOrder")
    return Names(module, given)


def _name_candidates(short: str, long: str, others: Sequence[str]) -> tuple[str, ...]:
    """The names to try: the short one only if no other declaration has it."""
    return (short, long) if others.count(short) == 1 else (long,)


def _field_names(record: str, layout: Iterable[tuple[str, object]]) -> Iterator[tuple[tuple[str, str], str]]:
    """Names for the fields of a record or message. They can be the same as other names of the module."""
    taken = set(KEYWORDS)
    for field, _ in layout:
        name = _first_free_name((field,), taken)
        taken.add(name)
        yield (f"field {record}", field), name
