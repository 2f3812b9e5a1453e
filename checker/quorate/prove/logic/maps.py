"""Quantifiers over maps whose entries can be chosen one by one, as in "each part gets some broker that is up".

`exists f in Map[K, V]: forall k in K: p(k, f[k])` is equivalent to `forall k in K: exists v in V: p(k, v)`, because the
values for the keys make up a map. A solver does not find that map by itself. This needs conditions that read `f` only
at their own key, and that range only over keys. A `forall` is the negation of such a formula.
"""

from dataclasses import replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.ir import build
from quorate.language.traverse import children, free_uids, substitute
from quorate.prove.logic.subsets import split_conjuncts


def eliminate_map(formula: ir.Quantified, analysis: Analysis) -> ir.Expr | None:
    """Returns an equivalent formula without its last bound name, or None if that is not a map of this form."""
    *others, whole = formula.binders
    if whole.domain is not None or not isinstance(whole.type, ty.Map):
        return None
    key_parts = [*ty.types_in(whole.type.key, analysis.spec)]
    if any(isinstance(part, ty.Order) for part in key_parts):  # it may have no end, and then not each choice is a map
        return None
    is_exists, has_range = formula.kind == "exists", any(isinstance(part, ty.Range) for part in key_parts)
    key, value = ir.Binder("k", whole.type.key, None, whole.span), ir.Binder("v", whole.type.value, None, whole.span)
    conditions = [*filter(None, [formula.where]), formula.body if is_exists else build.not_(formula.body)]
    independent, of_entry = list[ir.Expr](), list[ir.Expr]()
    for conjunct in (part for each in conditions for part in split_conjuncts(each, whole, analysis)):
        if whole.uid not in free_uids(conjunct):
            independent.append(conjunct)
        elif claim := _claim_for_key(conjunct, whole, key, has_range):
            of_entry.append(claim)
        else:
            return None
    if not of_entry:
        return None
    constant = build.map_of(replace(key, uid=ir.new_uid()), build.use(value))  # it is read only at the key
    fits = ir.LetIn(whole, constant, build.all_of(of_entry), type=ty.Bool(), span=whole.span)
    has_map = build.all_of([*independent, build.quantified("forall", [key], build.quantified("exists", [value], fits))])
    body = has_map if is_exists else build.not_(has_map)
    return replace(formula, binders=tuple(others), where=None, body=body) if others else body


def _claim_for_key(formula: ir.Expr, whole: ir.Binder, key: ir.Binder, has_range: bool) -> ir.Expr | None:
    """Return the claim for one `key`, if the formula is a `forall` over keys that reads the map only there.

    If the type of the keys has a range, a set could have other elements too.
    """
    if not isinstance(formula, ir.Quantified) or formula.kind != "forall":
        return None
    name, *names = formula.binders
    if name.type != key.type or (name.domain is not None and (has_range or whole.uid in free_uids(name.domain))):
        return None
    claim = build.compare(formula.where, "=>", formula.body) if formula.where else formula.body
    claim = build.quantified("forall", names, claim) if names else claim
    if not _is_read_only_at(claim, whole, name):
        return None
    claim = (
        claim if name.domain is None else build.compare(build.compare(build.use(name), "in", name.domain), "=>", claim)
    )
    return substitute(claim, {name.uid: build.use(key)})


def _is_read_only_at(expr: ir.Expr, whole: ir.Binder, key: ir.Binder) -> bool:
    match expr:
        case _ if whole.uid not in free_uids(expr):
            return True
        case ir.At(ir.Local(uid=read), ir.Local(uid=at)) if (read, at) == (whole.uid, key.uid):
            return True
        case ir.Local():
            return False
        case _:
            return all(_is_read_only_at(child, whole, key) for child in children(expr))
