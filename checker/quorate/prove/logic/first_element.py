"""`choose` in logic: a choice function of the set.

A finite structure gives a choice its first candidate, as the interpreter does. So formulas about an instance are exact,
and counterexamples can be replayed. A solver gets only the axioms in `choices`.
"""

from collections.abc import Callable
from functools import partial

from quorate.language import types as ty
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import CHOOSE_RANK, make_choice
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import (
    NotInLogic,
    OptionV,
    RecordV,
    Signature,
    SymbolicValue,
    as_term,
    normalize_union_value,
)


def choose_first(signature: Signature, type_: ty.Type, contains: Callable[[SymbolicValue], Term]) -> SymbolicValue:
    """The first element of a set."""
    variables, element, is_value = single_pattern_for_type(signature, type_)
    chosen = make_choice(variables, t.and_(is_value, contains(element)), CHOOSE_RANK)
    return signature.substitute_in_pattern(
        type_, element, {v.name: x for v, x in zip(variables, chosen.values, strict=True)}
    )


def single_pattern_for_type(signature: Signature, type_: ty.Type) -> tuple[tuple[Term, ...], SymbolicValue, Term]:
    """Variables, one pattern over them for all values of the type, and the condition that they must satisfy."""
    variables: list[Term] = []
    bits: list[Term] = []
    element = _build_pattern(signature, type_, variables, bits)
    used = signature.equal(
        type_, element, signature.arbitrary_value(type_)
    ).free  # the case of an enum decides most bits
    variables = [v for v in variables if v.name in used]
    are_bits = (t.or_(t.eq(v, t.integer(0)), t.eq(v, t.integer(1))) for v in bits if v in variables)
    return tuple(variables), element, t.and_(*are_bits)


def _build_pattern(signature: Signature, type_: ty.Type, variables: list[Term], bits: list[Term]) -> SymbolicValue:
    """One pattern for all values of a type. It adds its variables, the most significant first.

    A choice has no Boolean variables, so the `bits` among them are integers.
    """
    part = partial(_build_pattern, signature, variables=variables, bits=bits)
    match type_:
        case ty.Int() | ty.Range() | ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
            variables.append(signature.fresh_variable(signature.sort(type_)))
            return variables[-1]
        case ty.Bool():
            bits.append(as_term(part(ty.Int())))
            return t.eq(bits[-1], t.integer(1))
        case ty.Option(item):
            return OptionV(as_term(part(ty.Bool())), part(item))
        case ty.Record() | ty.Message():
            fields = {name: part(field) for name, field in signature.fields(type_)}
            return (
                normalize_union_value(union, fields)
                if (union := ty.union_decl(signature.spec, type_))
                else RecordV(fields)
            )
        case _:
            raise NotInLogic("proofs do not support `choose` among values that contain sets, maps or sequences")
