"""The style of a spec's author: the names of variables for each type, and the definitions that properties call."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from functools import cached_property
from itertools import count
from string import ascii_lowercase

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.canonical import canonical_form
from quorate.language.traverse import (
    binders,
    children,
    rebuild,
    substitute,
    subterms,
    walk_parts,
    walk_with_callees,
)
from quorate.support.frozen import frozen_by_identity

_LETTERS = ascii_lowercase.replace("l", "").replace("o", "")  # these look like digits
_UNTYPED_DECLARATION = re.compile(r"(?m)^(?:replace\s+)?(?:type|component|deprecated)\s+(\w+)")
"""The declarations whose names are not in the typed form."""


@frozen_by_identity
class NamingStyle:
    spec: ir.Spec

    @cached_property
    def analysis(self) -> Analysis:
        return Analysis(self.spec)

    # --- names --------------------------------------------------------------------------------------

    def choose_names(self, bound: Iterable[ir.Binder], given: Mapping[int, str] | None = None) -> dict[int, str]:
        """The `given` names, and a different one for each binder, by uid. Earlier ones get the more common names."""
        found = dict(given or {})
        for binder in bound:
            if binder.uid not in found:
                taken = self._declared_names.union(found.values())
                found[binder.uid] = next(name for name in self._candidates(binder.type) if name not in taken)
        return found

    def _candidates(self, type_: ty.Type) -> Iterator[str]:
        """The names that the spec uses for this type, then letters that it does not use for another one."""
        own = [name for of, name in self._usual_names if of == _naming_type(type_)]
        yield from own
        first = (own[0] if own else _word_for_type(type_))[0].lower()
        start = _LETTERS.find(first)
        letters = first + _LETTERS[start + 1 :] + _LETTERS[: max(start, 0)]
        others = {name for _, name in self._usual_names}
        yield from (letter for letter in letters if letter not in others)
        yield from (f"{first}{number}" for number in count(1))

    @cached_property
    def _usual_names(self) -> tuple[tuple[ty.Type, str], ...]:
        """The short names that the author has bound, with their types. Those of properties come first."""
        spec, found = self.spec, list[tuple[ty.Type, str]]()
        for place in (spec.properties, (spec.definitions, spec.actions)):
            bound = (part for part in walk_parts(place) if isinstance(part, ir.Binder))
            short = (b for b in bound if len(b.name) < 3 and b.name[0].isalpha())
            written = Counter((_naming_type(b.type), b.name) for b in short if b.span.text == b.name)
            found += [each for each, _ in written.most_common()]
        return tuple(dict.fromkeys(found))

    @cached_property
    def _declared_names(self) -> frozenset[str]:
        spec = self.spec
        types = (*spec.sorts, *spec.orders, *spec.quorums, *spec.enums, *spec.records, *spec.messages)
        values = (*spec.constants, *spec.variables, *spec.definitions, *spec.procedures, *spec.actions, *spec.claims)
        cases = (enum.values for enum in spec.enums)
        untyped = (_UNTYPED_DECLARATION.findall(source.text) for source in (spec.source, *spec.bases))
        return frozenset(decl.name for decl in (*types, *values)).union(*cases, *untyped)

    # --- definitions --------------------------------------------------------------------------------

    def with_definitions(self, expr: ir.Expr) -> ir.Expr:
        """The expression with calls in place of the parts that are instances of a definition, outermost first."""
        for definition in self._abbreviations:
            if (call := _as_call(definition, expr)) is not None:
                expr = call
                break
        return rebuild(expr, [self.with_definitions(child) for child in children(expr)])

    @cached_property
    def _abbreviations(self) -> tuple[ir.DefinitionDecl, ...]:
        """The definitions that a property calls, directly or not, except mere aliases and those hidden from proofs."""
        clauses = [clause for p in self.spec.properties for clause in p.clauses]
        called = {part.name for part in walk_with_callees(self.spec, clauses) if isinstance(part, ir.Call)}
        useful = [d for d in self.spec.definitions if d.name in called and self.analysis.variables_read(d.body)]
        owners = {"", *(role.name for role in self.spec.roles)}  # the others are generated, as are names with blanks
        declared = (d for d in useful if d.name.rpartition(".")[0] in owners and " " not in d.name)
        return tuple(d for d in declared if children(d.body) and d.name not in self.spec.folded)


def _naming_type(type_: ty.Type) -> ty.Type:
    """The type as far as it matters for names: all messages are named alike, and so are all integers."""
    return ty.Message("message") if isinstance(type_, ty.Message) else ty.erase_ranges(type_)


def _word_for_type(type_: ty.Type) -> str:
    """A word whose first letter suits a variable of the type."""
    word = "k" if isinstance(type_, ty.Range) else ty.show(_naming_type(type_))
    return word if word[0].lower() in ascii_lowercase else "x"


def _as_call(definition: ir.DefinitionDecl, expr: ir.Expr) -> ir.Expr | None:
    """The call of the definition that unfolds to the expression, if there is one."""
    if type(expr) is not type(definition.body):
        return None
    parameters = {parameter.uid: parameter for parameter in definition.parameters}
    values: dict[int, ir.Expr] = {}
    todo = [(definition.body, expr)]
    while todo:
        pattern, part = todo.pop()
        if isinstance(pattern, ir.Local) and pattern.uid in parameters:
            values[pattern.uid] = part
        else:
            todo += zip(children(pattern), children(part), strict=False)
    inner = {binder.uid for part in subterms(expr) for binder in binders(part)}
    if len(values) < len(parameters) or canonical_form(substitute(definition.body, values)) != canonical_form(expr):
        return None
    for uid, value in values.items():
        # A call evaluates its arguments first, and checks their ranges.
        if not isinstance(value, ir.Local) or value.uid in inner or value.type != parameters[uid].type:
            return None
    return ir.Call(definition.name, tuple(values[uid] for uid in parameters), type=expr.type, span=expr.span)
