"""An `EXCEPT` with many clauses as one update, for a proof.

Each clause uses the result of the one before it several times, so a proof of the plain form would grow exponentially.
"""

from collections.abc import Callable, Sequence
from functools import partial
from typing import NamedTuple

from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Expr, Op
from quorate.tla.translate.expressions.context import Context
from quorate.tla.translate.operations import functions, sets
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.definedness import with_operands
from quorate.tla.translate.typed.terms import UNDEFINED, Form, Term, is_same_term
from quorate.tla.translate.typed.types import Map, Record, Seq, Types

_MAX_PLAIN_CLAUSES, _MAX_PLAIN_ENTRIES = 2, 4


class _Update(NamedTuple):
    key: Term
    new_value: Callable[[Term], Term]


def translate_except(formulas: Context, closure: Closure) -> Term:
    """Translate an `EXCEPT`. For a proof, many clauses become one update."""
    base, clauses = _split_clauses(closure)
    if not formulas.ty.for_proof or len(clauses) <= _MAX_PLAIN_CLAUSES:
        changed, key = map(formulas.term, closure.parts[:2])
        return functions.replace_entry(formulas.ty, changed, key, partial(formulas.body_with_value, closure))
    return _apply_clauses(formulas, clauses, formulas.term(base))


def _split_clauses(closure: Closure) -> tuple[Closure, list[Closure]]:
    """Return the function before all clauses, and the clauses in their order. A clause is an EXCEPT with one key."""
    clauses: list[Closure] = []
    while closure.op is Op.EXCEPT:
        clauses.insert(0, closure)
        closure = closure.parts[0]
    return closure, clauses


def _inner_clauses(clause: Closure) -> list[Closure]:
    """Return the clauses for the entry that a clause changes, such as `!.a = 1` for `![k].a = 1`.

    A clause that gives the entry a new value has none.
    """
    (old,), (base, clauses) = clause.expr.binds, _split_clauses(clause.parts[-1])
    operands: list[Expr] = [operand for inner in clauses for operand in inner.expr.args[1:]]
    is_nested = (
        base.op is Op.BOUND and base.expr.data is old and all(old not in operand.facts.free for operand in operands)
    )
    return clauses if is_nested else []


def _apply_clauses(formulas: Context, clauses: Sequence[Closure], whole: Term) -> Term:
    keys = [formulas.term(clause.parts[1]) for clause in clauses]
    updates: list[_Update] = []
    inner: list[Closure] = []
    for key, clause in zip(keys, clauses, strict=True):
        nested = _inner_clauses(clause)
        if nested and inner and is_same_term(key, updates[-1].key):
            inner = [*inner, *nested]
            key = updates.pop().key
        else:
            inner = nested
        updates.append(
            _Update(
                key, partial(_apply_clauses, formulas, inner) if nested else partial(formulas.body_with_value, clause)
            )
        )
    return with_operands(formulas.ty, [whole, *keys], _apply_updates(formulas.ty, updates, whole))


def _apply_updates(ty: Types, updates: Sequence[_Update], whole: Term) -> Term:
    literals = [update.key.literal for update in updates]
    if len(updates) > 1 and None not in literals and len({*literals}) == len(updates):
        match whole.type:
            case (Record(fields) as record,) if {*literals} <= {*fields}:
                return logic.evaluate_once(whole, partial(_new_record, ty, record, updates), "changed")
            case (Map() | Seq() as member,) if len(updates) > _MAX_PLAIN_ENTRIES and ty.value_type(member):
                return logic.evaluate_once(whole, partial(_new_function, ty, updates), "changed")
    for key, new_value in updates:
        whole = with_operands(ty, [whole], functions.replace_entry(ty, whole, key, new_value))
    return whole


def _new_record(ty: Types, record: Record, updates: Sequence[_Update], old: Term) -> Term:
    values = {name: functions.field(ty, old, name) for name in record.fields}
    for key, new_value in updates:
        values[key.literal] = value = new_value(values[key.literal])
        ty.widen_field(record, key.literal, value.type, value.literal)
    return (
        Term(Form.RECORD, (record,), (*values.values(),))
        if all(field_value.type for field_value in values.values())
        else UNDEFINED
    )


def _new_function(ty: Types, updates: Sequence[_Update], old: Term) -> Term:
    domain = functions.domain_of(ty, old)
    name = sets.element_name("k", domain)
    value = functions.apply(ty, old, name.term)
    for key, new_value in updates:
        value = logic.conditional(
            ty, logic.equality(ty, name.term, key), new_value(functions.apply(ty, old, key)), value
        )
    return functions.function(ty, name, domain, value)
