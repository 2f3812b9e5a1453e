"""The literals that follow from a selected case. A good clause often needs a weaker literal than the step has."""

from collections.abc import Iterator
from itertools import combinations, islice, product

from quorate.infer.clauses.causes.preconditions import instantiate_first, match_message
from quorate.infer.clauses.causes.selection import SelectedCase
from quorate.infer.clauses.derivation.terms import Term
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.ir import build
from quorate.support.frozen import frozen

_MAX_SIZE, _MAX_QUANTIFIED_SIZE = 24, 90  # of a literal
_MAX_FORMS = 9  # of a literal, with other names for equal elements
_MAX_GROWTH = 3  # of a literal in which a term is replaced by an equal one
_WEAKER_COST, _PATTERN_COST = 1, 3
_CHANGES = (ir.If, ir.WithAt, ir.WithField, ir.Append, ir.MapOf, ir.Next, ir.LetIn)


@frozen
class Cause:
    """The `literals`, each with its extra cost. `sets` has the set of each variable for a message or a record."""

    literals: dict[Term, int]
    sets: dict[Term, ir.Read]


def complete_cause(case: SelectedCase) -> Cause:
    """Add the consequences to a case, and return the literals that a lemma can have. Raises NoCase."""
    _eliminate_variables(case)
    _instantiate_claims(case)
    _name_messages(case)
    _sharpen_comparisons(case)
    _eliminate_variables(case)
    aliases, sets = _merge_elements(case), _take_memberships(case)
    _apply_equations(case)
    _close_orders(case)
    _weaken_equations(case)
    terms, literals = case.terms, dict[Term, int]()
    for literal in filter(_is_usable, case.literals):
        elements = [x for x in aliases if x in literal.subterms()]
        for names in islice(product(*(aliases[x] for x in elements)), _MAX_FORMS):
            form = terms.substitute(literal, dict(zip(elements, names, strict=True)))
            literals.setdefault(form, case.literals[literal])
    equations = (terms.compare(a, "==", b) for names in aliases.values() for a, b in combinations(names, 2))
    return Cause(literals | dict.fromkeys(equations, 0), sets)


def _is_usable(literal: Term) -> bool:
    is_small = literal.size <= (_MAX_QUANTIFIED_SIZE if literal.operation is ir.Quantified else _MAX_SIZE)
    return is_small and not literal.is_literal and not any(x.operation in _CHANGES for x in literal.subterms())


def _is_element(case: SelectedCase, x: Term) -> bool:
    """Whether a term is a variable or a field of one, and an element of a sort."""
    owner = x.parts[0] if x.operation is ir.FieldOf else x
    return owner.operation is ir.Local and isinstance(x.type, ty.Sort) and case.is_closed(x)


def _eliminate_variables(case: SelectedCase) -> None:
    """Replace each variable that an equation defines. The variable of an element stays: it can be shorter."""

    def solutions() -> Iterator[dict[Term, Term]]:
        for equation in (literal for literal in case.literals if literal.operation == "=="):
            for x, value in (equation.parts, equation.parts[::-1]):
                is_kept = isinstance(x.type, ty.Sort) and (value.reads or value.operation is ir.FieldOf)
                if x.operation is ir.Local and x not in value.variables and not is_kept:
                    yield {x: value}

    while values := next(solutions(), None):
        case.substitute(values)


def _instantiate_claims(case: SelectedCase) -> None:
    """Apply each claim about all elements to those that have names."""
    terms, parts = case.terms, dict.fromkeys(x for literal in case.literals for x in literal.subterms())
    for literal, x in product(list(case.literals), [x for x in parts if _is_element(case, x)]):
        match literal:
            case Term(expr=ir.Quantified("forall", (first, *_)) as whole) if first.type == x.type:
                instance = instantiate_first(terms, whole, x)
            case Term("subset", (a, b)) if b.type == ty.Set(x.type):
                instance = terms.any_of([terms.negated(terms.compare(x, "in", a)), terms.compare(x, "in", b)])
            case Term("==", (a, Term(ir.SetLiteral, ()))) if a.type == ty.Set(x.type):
                instance = terms.negated(terms.compare(x, "in", a))
            case _:
                continue
        disjuncts = instance.parts if instance.operation is ir.Or else (instance,)
        if conclusion := next(filter(case.is_true, reversed(disjuncts)), None):
            case.assume(conclusion)


def _name_messages(case: SelectedCase) -> None:
    """Give a variable to a message for each pattern, so that a clause can omit or compare its fields."""
    terms = case.terms
    for literal in list(case.literals):
        if isinstance(pattern := literal.expr, ir.SentMatch):
            m = terms.make.binder(ty.component_types(pattern.messages.type)[0], pattern.messages)
            is_match = match_message(terms, pattern, terms.intern(build.use(m)))
            case.assume(terms.intern(build.quantified("exists", [m], is_match.expr)))
            case.literals[literal] = _PATTERN_COST


def _sharpen_comparisons(case: SelectedCase) -> None:
    """Give unequal values of an order their direction. A value that is less than `x.next` is at most `x`."""
    terms = case.terms
    predecessors = {name: term.parts[0] for term, name in case.names.items() if term.operation is ir.Next}
    for literal in list(case.literals):
        if literal.operation in ("<", "<=", "!=") and isinstance(literal.parts[0].type, ty.Order | ty.Int):
            low, high = sorted(literal.parts, key=case.evaluate)
            if case.evaluate(low) < case.evaluate(high):
                if literal.operation == "!=":
                    case.literals.setdefault(terms.compare(low, "<", high), _WEAKER_COST)
                if high in predecessors:
                    case.literals.setdefault(terms.compare(low, "<=", predecessors[high]), 0)


def _merge_elements(case: SelectedCase) -> dict[Term, list[Term]]:
    """Give equal elements one name, and return all names of each."""

    def is_alias(literal: Term) -> bool:
        return literal.operation == "==" and all(_is_element(case, side) for side in literal.parts)

    aliases: dict[Term, list[Term]] = {}
    while equation := next(filter(is_alias, case.literals), None):
        a, b = equation.parts
        aliases[b] = [*aliases.get(b, [b]), *aliases.pop(a, [a])]
        case.substitute({a: b})
    return aliases


def _take_memberships(case: SelectedCase) -> dict[Term, ir.Read]:
    """Remove the literals that become the domains of variables, and return the set of each variable."""
    sets: dict[Term, ir.Read] = {}
    for literal in list(case.literals):
        match literal:
            case Term("in", (Term(ir.Local, type=ty.Message() | ty.Record()) as x, Term(expr=ir.Read() as whole))):
                if sets.setdefault(x, whole) is whole:
                    del case.literals[literal]
    return sets


def _apply_equations(case: SelectedCase) -> None:
    """Add each literal with one side of an equation in place of the other. `_close_orders` covers ordered values."""
    for equation in [literal for literal in case.literals if literal.operation == "=="]:
        if not ty.is_ordered(equation.parts[0].type) and not equation.parts[1].is_literal:
            for (a, b), literal in product((equation.parts, equation.parts[::-1]), list(case.literals)):
                if (changed := case.terms.substitute(literal, {a: b})).size <= literal.size + _MAX_GROWTH:
                    case.literals.setdefault(changed, _WEAKER_COST)


def _close_orders(case: SelectedCase) -> None:
    """Add the comparisons that follow by transitivity."""
    is_strict: dict[tuple[Term, Term], bool] = {}
    """For each pair of which the first is at most the second."""
    for literal in case.literals:
        if literal.operation in ("<", "<=", "==") and ty.is_ordered(literal.parts[0].type):
            a, b = literal.parts
            for pair in ((a, b), (b, a)) if literal.operation == "==" else ((a, b),):
                is_strict[pair] = is_strict.get(pair, False) or literal.operation == "<"
    for via, a, b in product(dict.fromkeys(x for pair in is_strict for x in pair), repeat=3):
        if a is not b and (a, via) in is_strict and (via, b) in is_strict:
            is_strict[a, b] = is_strict.get((a, b), False) or is_strict[a, via] or is_strict[via, b]
    for a, b in is_strict:
        relations: list[ir.BinaryOperator] = ["<", "<=", "!="] if is_strict[a, b] else ["<="]
        relations += ["=="] if (b, a) in is_strict else []
        for relation in relations:
            case.literals.setdefault(case.terms.compare(a, relation, b), 0)


def _weaken_equations(case: SelectedCase) -> None:
    """Add that a term differs from the other values of its enum, and that an option is not `none`."""
    terms = case.terms
    for literal in list(case.literals):
        match literal:
            case Term("==", (a, Term(ir.Const, type=ty.Enum(name)) as b)):
                count = next(len(enum.values) for enum in terms.spec.enums if enum.name == name)
                for other in (terms.constant(b.type, n) for n in range(count) if count > 2):
                    if other is not b:
                        case.literals.setdefault(terms.compare(a, "!=", other), _WEAKER_COST)
            case Term("==", (a, Term(ir.Lift)) | (Term(ir.Lift), a)):
                case.literals.setdefault(terms.is_present(a), 0)
