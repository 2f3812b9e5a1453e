"""Replaces maps by sets of entries in the types and expressions of a spec.

A comprehension over the key type goes only through *candidates*: a set outside of which it has the default value, or
its condition is false. Without such a set, it goes through all keys.
"""

from collections.abc import Mapping, Sequence
from dataclasses import fields, is_dataclass, replace
from functools import partial, reduce
from typing import Any, cast

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.defaults import is_default
from quorate.language.analyses.expressions import Analysis
from quorate.language.analyses.order_bounds import passed_orders
from quorate.language.analyses.ranges import has_value_formula, in_range_conditions, nonempty_type_conditions
from quorate.language.canonical import canonical_form
from quorate.language.ir import build
from quorate.language.passes.sparse_maps.operations import SparseMapOperations
from quorate.language.traverse import children, free_uids, walk_parts, with_fresh_uids
from quorate.source import Source, Span


class SparseMapRewriter:
    """Replaces the maps whose erased types are in `stored`, which says for each whether it is `Entry.complete`."""

    def __init__(self, spec: ir.Spec, stored: Mapping[t.Type, bool]) -> None:
        self._stored, self._analysis = stored, Analysis(spec)
        self._keys = {each.key for each in stored if isinstance(each, t.Map)}
        self.operations = SparseMapOperations(self._within)
        self._known = self._known_key_types(spec)
        self._spec = spec  # the ends of ranges in records can have lookups
        self._spec = replace(spec, records=self.rewrite(spec.records))

    def rewrite[T](self, part: T) -> T:
        """Any part of a spec, rewritten."""
        return cast(T, self._rewrite_part(part))

    def _rewrite_part(self, part: Any) -> object:
        if isinstance(part, tuple):
            return tuple(map(self._rewrite_part, part))
        if isinstance(part, t.Map) and self._is_stored_as_entries(part):
            entry = t.Entry(
                key=self.rewrite(part.key), value=self.rewrite(part.value), complete=not self._is_sparse(part)
            )
            return t.Set(entry)
        if not is_dataclass(part) or isinstance(part, Span | Source | type):
            return part
        special = self._rewrite_map_operation(part) if isinstance(part, ir.Node) else None
        return special or replace(part, **{f.name: self._rewrite_part(getattr(part, f.name)) for f in fields(part)})

    def _is_stored_as_entries(self, type_: t.Type) -> bool:
        return t.erase_ranges(type_) in self._stored

    def _is_sparse(self, type_: t.Type) -> bool:
        return self._stored.get(t.erase_ranges(type_)) is False

    def _rewrite_map_operation(self, expr: ir.Expr) -> ir.Expr | None:
        """The replacement for an operation on a stored map, or None for other expressions."""
        of, operations, total, span = self.rewrite, self.operations, self._analysis.is_total, expr.span
        match expr:
            case ir.At(whole) if self._is_stored_as_entries(whole.type):
                return operations.lookup_expression(of(whole), self._rewrite_key(expr), span)
            case ir.WithAt(whole) if self._is_stored_as_entries(whole.type):
                return operations.update_expression(
                    of(whole), self._rewrite_key(expr), self._rewrite_new_value(expr), span
                )
            case ir.MapOf() if self._is_stored_as_entries(expr.type):
                return self._rewrite_map_comprehension(expr)
            case ir.SetOf() if source := self._operand_of_keys_call(expr):
                return self._guard_against_empty_key_type(operations.key_set(of(source), span), expr.binders[0], source)
            case ir.Fold(
                "sum", (ir.Binder(domain=keys) as name, _), _, None, ir.Binary(right=ir.At(whole) as term)
            ) if (
                keys is not None
                and self._operand_of_keys_call(keys) == whole
                and self._is_lookup(term, name)
                and total(whole)
            ):
                return operations.sum_of_values(of(whole), of(expr.initial), span)
            case ir.Quantified(_, (ir.Binder(domain=None) as name,)) if name.type in self._keys:
                return self._rewrite_quantifier(expr, name)
            case ir.Binary("in", key, items) if (source := self._operand_of_keys_call(items)) and total(source):
                return operations.has_key_expression(of(source), of(key), span)
            case _:
                return None

    def _rewrite_quantifier(self, expr: ir.Quantified, key: ir.Binder) -> ir.Expr | None:
        """A quantifier over a key type, if it has candidates."""
        match expr:
            case ir.Quantified("forall", _, None, ir.If(condition, _, ir.Const(True))):
                candidates = self._non_false_candidates(condition, key)
            case ir.Quantified("forall", _, None):
                return None
            case _:
                candidates = self._non_false_candidates(expr.where or expr.body, key)
        if not candidates:
            return None
        key = replace(
            self.rewrite(key), domain=with_fresh_uids(self._guard_against_empty_key_type(_union(candidates), key, expr))
        )
        return replace(expr, binders=(key,), where=self.rewrite(expr.where), body=self.rewrite(expr.body))

    def _within(self, key: ir.Expr, type_: t.Type) -> tuple[ir.Expr, ...]:
        return tuple(with_fresh_uids(test) for test in in_range_conditions(key, type_, self._spec))

    def _rewrite_map_comprehension(self, expr: ir.MapOf) -> ir.Expr:
        type_, key = self.rewrite(expr.type), self.rewrite(expr.binder)
        assert isinstance(type_, t.Set)
        candidates = self._non_default_candidates(expr.body, expr.binder) if self._is_sparse(expr.type) else None
        if candidates is not None:
            if not candidates:
                return build.set_of(type_, (), expr.span)
            domain = self._guard_against_empty_key_type(_union(candidates), expr.binder, expr.body)
            key = replace(key, domain=with_fresh_uids(domain))
        return self.operations.map_of(type_, key, self.rewrite(expr.body), expr.span)

    # --- checks of keys

    def _rewrite_key(self, expr: ir.At | ir.WithAt) -> ir.Expr:
        """The key with a check of its ranges, unless it is known to be in them."""
        type_, key = build.key_type(expr.operand), self.rewrite(expr.key)
        is_known = isinstance(key, ir.Local) and self._known.get(key.uid) == type_
        return key if is_known else self.operations.range_checked_key(key, self.rewrite(type_), expr.span)

    def _rewrite_new_value(self, expr: ir.WithAt) -> ir.Expr:
        """The value of an update, which is evaluated after the check of the key."""
        before = self._known
        if isinstance(expr.key, ir.Local):
            self._known = {**before, expr.key.uid: build.key_type(expr.operand)}
        value, self._known = self.rewrite(expr.value), before
        return value

    def _known_key_types(self, spec: ir.Spec) -> dict[int, t.Type]:
        """The key types of the names that range over `keys(m)`, and of the parameters that get only such names."""
        known: dict[int, t.Type] = {}
        given: dict[int, list[ir.Expr]] = {}
        parameters = {procedure.name: procedure.parameters for procedure in spec.procedures}
        for part in walk_parts(spec):
            if isinstance(part, ir.Binder) and part.domain and (source := self._operand_of_keys_call(part.domain)):
                known[part.uid] = build.key_type(source)
            elif isinstance(part, ir.Invoke):
                for binder, argument in zip(parameters[part.procedure], part.arguments, strict=True):
                    given.setdefault(binder.uid, []).append(argument)
        for _ in spec.procedures:  # no chain of calls is longer
            for uid, arguments in given.items():
                first, *others = {known.get(each.uid) if isinstance(each, ir.Local) else None for each in arguments}
                if first is not None and not others:
                    known[uid] = first
        return known

    # --- candidates

    def _non_default_candidates(self, value: ir.Expr, key: ir.Binder) -> list[ir.Expr] | None:
        """Sets of keys, outside of which the value is defined and is the default."""
        match value:
            case ir.If(condition, _, otherwise) if key.sparse or self._has_total_operands(otherwise, key):
                # Candidates are evaluated even if no key reaches `else`. A `merge` evaluates both maps anyway.
                return _concat_candidates(
                    self._non_false_candidates(condition, key), self._non_default_candidates(otherwise, key)
                )
            case ir.Binary("+" | "-" | "union" | "minus" | "intersect", left, right):
                if passed_orders(self._analysis.spec, value) and not self._has_total_operands(right, key):
                    return None  # it matters which operand fails first
                return _concat_candidates(
                    self._non_default_candidates(left, key), self._non_default_candidates(right, key)
                )
            case ir.At(whole) if self._is_lookup(value, key):
                return [self.operations.key_set(self.rewrite(whole), value.span)]
            case _:
                return [] if is_default(value) else None

    def _guard_against_empty_key_type(self, keys: ir.Expr, key: ir.Binder, origin: ir.Expr) -> ir.Expr:
        """A set that is made of parts of `origin`. A loop over an empty key type evaluates none of them."""
        tests = nonempty_type_conditions(self.rewrite(key.type), self._spec, keys.span)
        if not tests or self._has_total_operands(origin, key):
            return keys
        nothing = ir.SetLiteral((), type=keys.type, span=keys.span)
        return ir.If(build.all_of(tests), keys, nothing, type=keys.type, span=keys.span)

    def _has_total_operands(self, expr: ir.Expr, key: ir.Binder) -> bool:
        """Whether the parts without the key, of which candidates are made, are always defined."""
        if key.uid not in free_uids(expr):
            return self._analysis.is_total(self._operand_of_keys_call(expr) or expr)
        return all(self._has_total_operands(part, key) for part in children(expr))

    def _non_false_candidates(self, condition: ir.Expr, key: ir.Binder) -> list[ir.Expr] | None:
        """Sets of keys, outside of which the condition is defined and false."""
        type_, span = t.Set(self.rewrite(key.type)), condition.span
        match condition:
            case ir.Binary("in", ir.Local(uid=key.uid), items) if key.uid not in free_uids(items):
                fits = self._operand_of_keys_call(items) and items.type == t.Set(key.type)
                return [self.rewrite(items) if fits else self._filter_in_range(self.rewrite(items), type_.item)]
            case ir.Binary("==", ir.Local(uid=key.uid), item) if key.uid not in free_uids(item):
                return [self._filter_in_range(build.set_of(type_, [self.rewrite(item)], span), type_.item)]
            case ir.Binary("!=" | ">", value, absent) if self._is_lookup(value, key) and is_default(absent):
                return self._non_default_candidates(value, key)
            case ir.And((first, *rest)) if rest and key.uid not in free_uids(first):
                found, nothing = self._non_false_candidates(build.all_of(rest), key), build.set_of(type_, (), span)
                return found and [ir.If(self.rewrite(first), _union(found), nothing, type=type_, span=span)]
            case ir.And((first, *_)):
                return self._non_false_candidates(first, key)
            case _:
                return None

    def _filter_in_range(self, items: ir.Expr, type_: t.Type) -> ir.Expr:
        """The items whose integers are in the ranges of the type."""
        each = ir.Binder("key", t.erase_ranges(type_), items, items.span)
        tested = self.operations.key_option_if_in_range(build.use(each), type_, items.span)
        return items if tested is None else build.set_where(each, has_value_formula(tested))

    def _is_lookup(self, expr: ir.Expr, key: ir.Binder) -> bool:
        match expr:
            case ir.At(ir.Node(type=t.Map(key.type)) as whole, ir.Local(uid=key.uid)):
                return self._is_sparse(whole.type) and key.uid not in free_uids(whole)
            case _:
                return False

    def _operand_of_keys_call(self, expr: ir.Expr) -> ir.Expr | None:
        """The sparse map `m`, if the expression is `keys(m)`."""
        match expr:
            case ir.SetOf((ir.Binder(domain=None) as key,), ir.Binary("!=", ir.At() as at, absent), ir.Local(uid=uid)):
                return at.operand if uid == key.uid and self._is_lookup(at, key) and is_default(absent) else None
            case _:
                return None


def _concat_candidates(first: list[ir.Expr] | None, second: list[ir.Expr] | None) -> list[ir.Expr] | None:
    return None if first is None or second is None else first + second


def _union(sets: Sequence[ir.Expr]) -> ir.Expr:
    return reduce(partial(build.set_operation, "union"), {canonical_form(each): each for each in sets}.values())
