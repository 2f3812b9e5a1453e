"""The order in which `choose` takes the first element: its formula, and the sorts whose symmetry it breaks.

The interpreter has its own definition of this order, `interpret.operations.first_element`.
"""

from collections.abc import Callable, Sequence
from typing import assert_never

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.defaults import default_value
from quorate.language.analyses.unbounded_orders import without_unused_parts
from quorate.language.ir import build
from quorate.language.traverse import walk_parts, walk_with_callees
from quorate.source import Span
from quorate.support.frozen import frozen


def sorts_ordered_by_choose(spec: ir.Spec, *also: object) -> dict[str, Span]:
    """The sorts whose order matters to the spec or to these further parts, each with the place of a `choose`."""
    if not any(isinstance(part, ir.First) for part in walk_parts((spec, also))):
        return {}
    members: dict[ty.Type, ty.Type] = {ty.Quorum(quorum.name): quorum.of for quorum in spec.quorums}
    found: dict[str, Span] = {}
    for part in walk_with_callees(spec, (without_unused_parts(spec), also)):
        if isinstance(part, ir.First):
            for type_ in ty.types_in(part.type, spec):
                if isinstance(sort := members.get(type_, type_), ty.Sort) and sort.name not in spec.fixed_sizes:
                    found.setdefault(sort.name, part.span)
    return found


@frozen
class ValueOrder:
    """Formulas about the order. Unlike those of a spec, they also apply `<` to sorts, enums and quorums."""

    spec: ir.Spec
    span: Span

    def precedes_formula(self, a: ir.Expr, b: ir.Expr) -> ir.Expr:
        """The formula stating that `a` comes before `b`. It repeats both, so they must not bind names."""
        match a.type:
            case ty.Bool():
                return build.all_of([build.not_(a), b])
            case ty.Int() | ty.Range() | ty.Sort() | ty.Order() | ty.Enum() | ty.Quorum():
                return build.compare(a, "<", b)
            case ty.Option():
                none = ir.NoneValue(type=a.type, span=self.span)
                inside = self.precedes_formula(build.unwrap(a), build.unwrap(b))
                return build.all_of(
                    [build.compare(b, "!=", none), self._implication(build.compare(a, "!=", none), inside)]
                )
            case ty.Record() | ty.Message():
                fields = ty.fields(self.spec, a.type)
                pairs = [[ir.FieldOf(x, name, type=of, span=self.span) for x in (a, b)] for name, of in fields]
                return self._compare_lexicographically(pairs, build.boolean(False, self.span))
            case ty.Set(ty.Entry(complete=False) as entry):
                return self._compare_sparse_maps(a, b, entry)
            case ty.Set(item):
                x = self._new_binder(item, build.set_operation("minus", a, b))
                y = self._new_binder(item, build.set_operation("minus", b, a))
                is_first = build.quantified("forall", [y], self.precedes_formula(build.use(x), build.use(y)))
                sizes = [ir.Size(each, type=ty.Int(), span=self.span) for each in (a, b)]
                return self._compare_lexicographically([sizes], build.quantified("exists", [x], is_first))
            case ty.Seq(index, item):
                index = ty.erase_ranges(index)
                lengths = [ir.Length(each, type=index, span=self.span) for each in (a, b)]
                return self._compare_lexicographically(
                    [lengths], self._compare_at_first_difference(a, b, item, lambda: self._position_binder(lengths[0]))
                )
            case ty.Map(key, value):
                return self._compare_at_first_difference(a, b, value, lambda: self._new_binder(key, None))
            case ty.Bag() | ty.Queue():
                raise TypeError("a set does not contain bags or queues")
            case _:
                assert_never(a.type)

    def _compare_lexicographically(self, pairs: Sequence[Sequence[ir.Expr]], if_equal: ir.Expr) -> ir.Expr:
        """The comparison of the first pair whose values differ."""
        for a, b in reversed(pairs):
            if_equal = ir.If(
                build.compare(a, "!=", b), self.precedes_formula(a, b), if_equal, type=ty.Bool(), span=self.span
            )
        return if_equal

    def _compare_at_first_difference(
        self, a: ir.Expr, b: ir.Expr, item: ty.Type, key: Callable[[], ir.Binder]
    ) -> ir.Expr:
        def at(whole: ir.Expr, place: ir.Binder) -> ir.Expr:
            return ir.At(whole, build.use(place), type=item, span=self.span)

        here, other = key(), key()
        same = self._implication(
            self.precedes_formula(build.use(other), build.use(here)), build.compare(at(a, other), "==", at(b, other))
        )
        decides = [self.precedes_formula(at(a, here), at(b, here)), build.quantified("forall", [other], same)]
        return build.quantified("exists", [here], build.all_of(decides))

    def _compare_sparse_maps(self, a: ir.Expr, b: ir.Expr, entry: ty.Entry) -> ir.Expr:
        """The comparison of two sparse maps. Maps with an entry for every key are compared as sets instead."""
        value, span = ty.erase_ranges(entry.value), self.span
        differing = build.set_operation("union", build.set_operation("minus", a, b), build.set_operation("minus", b, a))
        here, other = self._new_binder(entry, differing), self._new_binder(entry, differing)

        def key(name: ir.Binder) -> ir.Expr:
            return ir.FieldOf(build.use(name), "key", type=entry.key, span=span)

        def value_here(whole: ir.Expr) -> ir.Binder:
            each, absent = self._new_binder(entry, whole), default_value(value, span)
            matches = build.compare(key(each), "==", key(here))
            own = ir.FieldOf(build.use(each), "value", type=value, span=span)
            found = ir.Fold("fold", (each, self._new_binder(value, None)), absent, matches, own, type=value, span=span)
            return self._new_binder(value, build.set_of(ty.Set(value), [found], span))

        x, y = value_here(a), value_here(b)
        is_first = build.not_(build.quantified("exists", [other], self.precedes_formula(key(other), key(here))))
        is_less = build.quantified("exists", [x, y], self.precedes_formula(build.use(x), build.use(y)))
        return build.quantified("exists", [here], build.all_of([is_first, is_less]))

    def _position_binder(self, length: ir.Expr) -> ir.Binder:
        """A name for the positions of a sequence of this length."""
        index, span = length.type, self.span
        if isinstance(index, ty.Int):
            return self._new_binder(
                index, ir.Interval(ir.Const(1, type=index, span=span), length, type=ty.Set(index), span=span)
            )
        each, zero = self._new_binder(index, None), ir.Const(0, type=index, span=span)
        inside = [build.compare(zero, "<", build.use(each)), build.compare(build.use(each), "<=", length)]
        return self._new_binder(index, build.set_where(each, build.all_of(inside)))

    def _new_binder(self, type_: ty.Type, domain: ir.Expr | None) -> ir.Binder:
        return ir.Binder("part", type_, domain, self.span)

    def _implication(self, premise: ir.Expr, conclusion: ir.Expr) -> ir.Expr:
        return build.compare(premise, "=>", conclusion)
