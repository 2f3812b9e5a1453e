"""Static analysis: the sorts and orders of which an instance needs only the elements that a part of a trace mentions.

An order can be folded if no step can distinguish the numbers of a folded range from each other. So a step must not
count them, and a name that ranges over them is only compared and used as a key, and never together with a second such
name. Unused elements of a sort can be dropped if no step ranges over all of them.
"""

from collections.abc import Collection, Iterator, Mapping
from functools import cached_property

from quorate.conform.stepping.action_bodies import deciding_statements
from quorate.conform.stepping.trace_values import sorts_in
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses import expanded_size
from quorate.language.analyses.expressions import Analysis
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.traverse import binders, children, expressions, free_uids, walk_parts

ALLOWED = Allowlist(
    "the folding of orders",
    groups.CORE | groups.SENT | groups.IN_TRANSIT | groups.ROUNDS | groups.FAULTS | groups.DISKS | groups.LIVENESS,
)

type _Reasons = Iterator[tuple[Collection[str], str]]


class FoldingAnalysis:
    """The analysis for one trace. Its header lists the elements of `closed`, and gives the `constants`."""

    def __init__(
        self, spec: ir.Spec, closed: Collection[str], constants: Collection[str], overrides: Collection[str]
    ) -> None:
        self._spec, self._constants, self._overrides = spec, constants, overrides
        self._orders = frozenset(o.name for o in spec.orders if o.name not in closed)
        self.growing = self._orders | {s.name for s in spec.sorts if s.name not in closed}

    @cached_property
    def unfoldable_reasons(self) -> Mapping[str, str]:
        """The growing sorts and orders of which an instance needs all elements, each with the reason."""
        found: dict[str, str] = {}
        for names, reason in (*self._declaration_reasons(), *self._type_reasons(), *self._step_reasons()):
            for name in sorted(self.growing.intersection(names)):
                found.setdefault(name, reason)
        return found

    @cached_property
    def orders(self) -> frozenset[str]:
        """The orders that can be folded."""
        return self._orders - frozenset(self.unfoldable_reasons)

    def _declaration_reasons(self) -> _Reasons:
        spec = self._spec
        if obstacle := ALLOWED.obstacle(spec):
            yield self.growing, obstacle
        yield [*(r.name for r in spec.roles), *(ty.show(q.of) for q in spec.quorums)], "they are nodes"
        yield self._overrides, "`--set` gives their number"
        for constant in spec.constants:
            if constant.name not in self._constants or not isinstance(constant.type, ty.Sort | ty.Order):
                yield sorts_in(constant.type, self._spec), f"the constant `{constant.name}` depends on them"
        for variable in spec.variables:
            if variable.initial is None:
                yield sorts_in(variable.type, self._spec), f"`{variable.name}` can start with any of them"
        for part in walk_parts((spec.variables, spec.constants, spec.records, spec.messages, spec.actions)):
            if isinstance(part, ir.SizeOf):
                yield sorts_in(part.of, self._spec), "the spec counts them"

    def _type_reasons(self) -> _Reasons:
        for variable in self._spec.variables:
            for type_ in ty.types_in(variable.type, self._spec):
                if isinstance(type_, ty.Seq):
                    yield sorts_in(type_.index, self._spec), f"they are positions of a sequence in `{variable.name}`"
                elif isinstance(type_, ty.Map) and (
                    not isinstance(type_.key, ty.Order) or self._has_growing_keys(type_.value)
                ):
                    yield sorts_in(type_.key, self._spec), f"they are keys in `{variable.name}`"

    def _has_growing_keys(self, type_: ty.Type) -> bool:
        """Whether the type contains a map or a set over a growing order."""
        for each in ty.types_in(type_, self._spec):
            match each:
                case ty.Map(ty.Order(name), _) | ty.Set(ty.Order(name)) if name in self._orders:
                    return True
        return False

    def _step_reasons(self) -> _Reasons:
        spec, analysis = self._spec, Analysis(self._spec)
        if obstacle := expanded_size.expansion_obstacle(spec):
            yield self.growing, obstacle
            return
        roots = [v.initial for v in spec.variables if v.initial is not None]
        roots += spec.initially
        roots += [clause for each in spec.properties for clause in each.clauses]
        for action in spec.actions:
            roots += [b.domain for b in action.parameters if b.domain is not None]
            roots += [expr for each in deciding_statements(spec, action) for expr in expressions(each)]
        for root in roots:
            yield from self._expression_reasons(analysis.inline_calls(root), {}, False)

    def _expression_reasons(self, expr: ir.Expr, ranging: Mapping[int, str], inspected: bool) -> _Reasons:
        """`ranging`: the names that range over an order. `inspected`: the value is only compared or used as a key."""
        line = f"{expr.span.source.name}:{expr.span.line}"
        match expr:
            case ir.Local(uid=uid) if uid in ranging and not inspected:
                yield [ranging[uid]], f"{line} uses each of them as a value"
            case ir.SizeOf(of=counted) | ir.Size(operand=ir.Node(type=ty.Set(ty.Order() as counted))):
                yield sorts_in(counted, self._spec), f"{line} counts them"
            case ir.Fold() | ir.Closure() | ir.Recursive() | ir.Subsets():
                for type_ in (expr.type, *(binder.type for binder in binders(expr))):
                    yield sorts_in(type_, self._spec), f"{line} repeats an operation for each of them"
            case ir.First():
                yield sorts_in(expr.type, self._spec), f"{line} chooses among them"
            case ir.Node(type=ty.Seq(index, _)):
                yield sorts_in(index, self._spec), f"they are positions of a sequence at {line}"
        used = {ranging[uid] for uid in free_uids(expr) if uid in ranging} if binders(expr) else set()
        for binder in () if isinstance(expr, ir.LetIn) else binders(expr):
            if isinstance(binder.type, ty.Order):
                yield used & {binder.type.name}, f"{line} ranges over pairs of them"
                used.add(binder.type.name)
                ranging = {**ranging, binder.uid: binder.type.name}
            elif binder.domain is None:
                yield sorts_in(binder.type, self._spec), f"{line} ranges over all of them"
        for child in children(expr):
            yield from self._expression_reasons(child, ranging, _only_inspects(expr, child, inspected))


def _only_inspects(expr: ir.Expr, child: ir.Expr, inspected: bool) -> bool:
    """Whether an expression treats all numbers of a folded range alike, if they are the value of this operand."""
    match expr:
        case ir.Binary() | ir.At() | ir.SentMatch() | ir.Next() | ir.Previous():
            return True
        case ir.SetOf(binders=(own,)) | ir.Extreme(binder=own):
            return isinstance(child, ir.Local) and child.uid == own.uid
        case ir.Lift():
            return inspected
        case _:
            return False
