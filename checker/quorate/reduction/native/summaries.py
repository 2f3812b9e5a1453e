"""Summaries: what a clause needs to know about the nodes that are *fixed*, while the others are still *open*.

The search builds an element of a product node by node (summaries.h). It evaluates a summary on a state in which the
open nodes have some arbitrary values, which are the same for all states that it compares.

A clause such as `forall m in Node: m.used <= (sum n in Node: n.used)` needs only one `m` to be violated. It is then
summarised for each set of *chosen* nodes, which are fixed first and are the same in all states that are compared.

All loops of a property are undefined if one of their elements is. So their order does not matter.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import constructs_of
from quorate.language.ir import build
from quorate.language.traverse import binders, children, free_uids, rebuild, substitute, with_binders, with_fresh_uids
from quorate.reduction.native.parts import keys_of
from quorate.source import Span
from quorate.support.frozen import frozen

_Aggregate = ir.Quantified | ir.SetOf | ir.Fold

_AGGREGATES = (
    constructs_of(ir.Quantified, kind="forall exists") | constructs_of(ir.SetOf) | constructs_of(ir.Fold, kind="sum")
)
"""Loops that combine their elements by an associative and commutative operation."""

_LOOPS = _AGGREGATES | constructs_of(ir.MapOf) | constructs_of(ir.Extreme, kind="max min")
"""Functions of the values that their operands have for each choice of the names."""

_OPERATIONS = groups.TOTAL | groups.PARTIAL | constructs_of((ir.And, ir.Or, ir.If, ir.SentMatch))
_OPERATIONS |= constructs_of(ir.Binary, operator="=>")
"""Functions of their operands."""


@frozen
class Term:
    """A value for each choice of some names. Their domains read no node."""

    names: tuple[ir.Binder, ...]
    value: ir.Expr
    is_aggregate: bool = False


@frozen
class Summary:
    """If `settled` is true, no values of the open nodes make the clause hit its goal or undefined.

    If the `terms` are equal in two states, so is the clause for any values of the open nodes. Being undefined counts
    as a value. Both statements are about the clause in which the `chosen` names range only over the chosen nodes.
    """

    settled: ir.Expr
    terms: tuple[Term, ...]
    chosen: tuple[ir.Binder, ...]


def open_nodes(nodes: ty.Type, span: Span) -> ir.Read:
    """The input of a summary that has the open nodes of a type. No variable has such a name."""
    return ir.Read(f"open {ty.show(nodes)}", type=ty.Set(nodes), span=span)


def chosen_nodes(nodes: ty.Type, span: Span) -> ir.Read:
    """The input of a summary that has the chosen nodes of a type."""
    return ir.Read(f"chosen {ty.show(nodes)}", type=ty.Set(nodes), span=span)


def summary_of(analysis: Analysis, local: frozenset[str], clause: ir.Expr, *, hit_if: bool, whole: bool) -> Summary:
    """The summary of a clause whose value `hit_if` hits its goal.

    With `whole`, no name is chosen, because an undefined operation for another node could hide the hit. Otherwise names
    are chosen if that leaves only aggregates, as the search repeats its work for each choice.
    """
    plain = _Summariser(analysis, local)
    chooser = replace(plain, chosen=[])
    restricted = clause if whole else chooser.restrict_to_chosen(clause, hit_if)
    terms = [*chooser.terms(restricted)]
    if chooser.chosen and not all(term.is_aggregate for term in terms):
        return summary_of(analysis, local, clause, hit_if=hit_if, whole=True)
    return Summary(plain.settled_condition(restricted, not hit_if), tuple(dict.fromkeys(terms)), tuple(chooser.chosen))


@dataclass
class _Summariser:
    """Builds the parts of a summary. The nodes with the `chosen` names count as a part of the centre."""

    analysis: Analysis
    local: frozenset[str]
    chosen: list[ir.Binder] = field(default_factory=list)

    def reads_nodes(self, *exprs: ir.Expr | None) -> bool:
        return any(expr is not None and self.keys(expr) != [] for expr in exprs)

    def variables(self, expr: ir.Expr) -> list[ir.Read]:
        reads = self.analysis.variables_read(expr) & self.local
        return [ir.Read(v.name, type=v.type, span=expr.span) for v in self.analysis.spec.variables if v.name in reads]

    def keys(self, expr: ir.Expr) -> list[ir.Expr] | None:
        """The nodes that the expression reads, if the names around it determine them."""
        keys = keys_of(self.analysis, self.local, expr)
        if keys is None or not all(map(self.analysis.is_total, keys)):
            return None
        return [key for key in keys if not any(_is_use(key, name) for name in self.chosen)]

    def unfold(self, expr: ir.Expr) -> ir.Expr:
        """An equal expression that is not a call, and in which `x in {n in S | p}` is `n in S where p`, if possible."""
        if isinstance(expr, ir.Call) and all(map(self.analysis.is_total, expr.arguments)):
            return self.unfold(self.analysis.unfold_call(expr))
        if isinstance(expr, _Aggregate) and _AGGREGATES.has_root(expr) and len(_names(expr)) == 1:
            name, *accumulator = expr.binders
            match name.domain and self.unfold(name.domain):
                case ir.SetOf((inner,), ir.Node() as test, item) if _is_use(item, inner):
                    merged = with_binders(expr, (replace(name, domain=inner.domain, type=inner.type), *accumulator))
                    assert isinstance(merged, _Aggregate)
                    return self.unfold(_add_where(merged, substitute(test, {inner.uid: build.use(merged.binders[0])})))
                case _:
                    pass
        return expr

    def restrict_to_chosen(self, formula: ir.Expr, value: bool) -> ir.Expr:
        """The formula with only chosen nodes for the names of which one choice gives it this value, as in parts.py."""
        formula = with_fresh_uids(self.unfold(formula))  # a copy of it elsewhere has no chosen names
        match formula:
            case ir.Quantified(kind, names, _, body) if (kind == "exists") is value and not self.fixed_contribution(
                formula
            ):
                types = {read.type.key for read in self.variables(formula) if isinstance(read.type, ty.Map)}
                new = [name for name in names if name.domain is None and name.type in types]
                self.chosen += new
                names = tuple(replace(n, domain=chosen_nodes(n.type, n.span)) if n in new else n for n in names)
                return replace(formula, binders=names, body=self.restrict_to_chosen(body, value))
            case ir.And() | ir.Or() | ir.Binary(operator="=>"):
                return rebuild(
                    formula, (*children(formula)[:-1], self.restrict_to_chosen(children(formula)[-1], value))
                )
            case ir.Not(operand):
                return build.not_(self.restrict_to_chosen(operand, not value))
            case _:
                return formula

    # --- terms

    def terms(self, expr: ir.Expr) -> Iterator[Term]:
        """Terms that determine the expression. For a construct that is not listed, these are all that it reads."""
        expr = self.unfold(expr)
        if (keys := self.keys(expr)) is not None and len(keys) <= 1:
            yield from (Term((), expr) for _ in keys)
        elif values := self.fixed_contribution(expr):
            yield from (Term((), value, is_aggregate=True) for value in values)
        elif isinstance(expr, ir.Old):
            for term in self.terms(expr.operand):
                names = (replace(name, domain=name.domain and build.old(name.domain)) for name in term.names)
                yield replace(term, names=tuple(names), value=build.old(term.value))
        elif isinstance(expr, ir.Call):
            for each in (*expr.arguments, self.analysis.unfold_call(expr)):
                yield from self.terms(each)
        elif _OPERATIONS.has_root(expr):
            for operand in children(expr):
                yield from self.terms(operand)
        elif _LOOPS.has_root(expr):
            yield from self.terms_of_loop(expr)
        else:
            yield from self.all_values(expr)

    def terms_of_loop(self, loop: ir.Expr) -> Iterator[Term]:
        names = _names(loop)
        for operand in _operands(loop):
            if free_uids(operand) <= free_uids(loop):
                yield from self.terms(operand)
            elif self.reads_nodes(*(name.domain for name in names)):
                yield from self.all_values(operand)
            else:
                yield from (replace(term, names=(*names, *term.names)) for term in self.terms(operand))

    def all_values(self, expr: ir.Expr) -> Iterator[Term]:
        """The variables of nodes that the expression reads, before and after a step."""
        return (Term((), value) for read in self.variables(expr) for value in (read, build.old(read)))

    def fixed_contribution(self, expr: ir.Expr) -> tuple[ir.Expr, ...]:
        """All that the fixed nodes contribute to an aggregate, to the size of a set or to its extreme, or nothing."""
        match expr:
            case ir.Size(operand) if isinstance(fixed := self.restrict_to_fixed(self.unfold(operand)), ir.SetOf):
                is_filter = len(fixed.binders) == 1 and _is_use(fixed.item, fixed.binders[0])
                return (replace(expr, operand=fixed) if is_filter else fixed,)
            case ir.Extreme(binder=ir.Binder(domain=ir.Node() as domain) as name, where=None, key=key) if _is_use(
                key, name
            ) and isinstance(fixed := self.restrict_to_fixed(self.unfold(domain)), ir.SetOf):
                is_empty = build.compare(fixed, "==", ir.SetLiteral((), type=fixed.type, span=fixed.span))
                return is_empty, replace(expr, binder=replace(name, domain=fixed))
            case _:
                return () if (fixed := self.restrict_to_fixed(expr)) is None else (fixed,)

    def restrict_to_fixed(self, expr: ir.Expr) -> ir.Expr | None:
        """The aggregate without its elements that read an open node, if each element reads one node."""
        if not isinstance(expr, _Aggregate) or not _AGGREGATES.has_root(expr):
            return None
        if self.reads_nodes(*(name.domain for name in expr.binders), getattr(expr, "initial", None)):
            return None
        keys = [self.keys(operand) for operand in _operands(expr)]
        found = {key for each in keys for key in each or ()}
        return _add_where(expr, _is_fixed(*found)) if None not in keys and len(found) == 1 else None

    # --- settled clauses

    def settled_condition(self, formula: ir.Expr, value: bool) -> ir.Expr:
        """A condition under which the formula is defined and has this value, for any values of the open nodes."""
        formula = self.unfold(formula)
        keys, never = self.keys(formula), build.boolean(False, formula.span)
        match formula if keys is None or len(keys) > 1 else None:
            case ir.Not(operand):
                return self.settled_condition(operand, not value)
            case ir.Old(operand):
                return build.old(self.settled_condition(operand, value))
            case ir.Binary("=>", left, right):
                return self.settled_condition(build.any_of([build.not_(left), right]), value)
            case ir.And(items) | ir.Or(items) if isinstance(formula, ir.And) is value:
                return build.all_of([self.settled_condition(item, value) for item in items])
            case ir.And(items) | ir.Or(items):
                rest = self.settled_condition(items[-1], value)
                for item in reversed(items[:-1]):
                    passed = () if self.analysis.is_total(item) else (self.settled_condition(item, not value),)
                    rest = build.any_of([self.settled_condition(item, value), build.all_of([*passed, rest])])
                return rest
            case ir.Quantified(kind, names, where, body) if not self.reads_nodes(*(name.domain for name in names)):
                if where is not None:
                    body = build.compare(where, "=>", body) if kind == "forall" else build.all_of([where, body])
                if (kind == "forall") is value:
                    return build.quantified("forall", names, self.settled_condition(body, value))
                is_total = self.analysis.is_total(formula)
                return build.quantified("exists", names, self.settled_condition(body, value)) if is_total else never
            case _ if keys is not None:
                return build.all_of([*map(_is_fixed, keys), formula if value else build.not_(formula)])
            case _:
                return never


def _names(loop: ir.Expr) -> tuple[ir.Binder, ...]:
    """The names over which a loop ranges, without the accumulator of a sum."""
    return binders(loop)[:1] if isinstance(loop, ir.Fold) else binders(loop)


def _operands(loop: ir.Expr) -> tuple[ir.Expr, ...]:
    """The children of a loop, but with the summand as the body of a sum."""
    return (*children(loop)[:-1], children(loop.body)[-1]) if isinstance(loop, ir.Fold) else children(loop)


def _add_where[A: _Aggregate](loop: A, condition: ir.Expr) -> A:
    return replace(loop, where=condition if loop.where is None else build.all_of([condition, loop.where]))


def _is_use(expr: ir.Expr, name: ir.Binder) -> bool:
    return isinstance(expr, ir.Local) and expr.uid == name.uid


def _is_fixed(node: ir.Expr) -> ir.Expr:
    return build.not_(build.compare(node, "in", open_nodes(node.type, node.span)))
