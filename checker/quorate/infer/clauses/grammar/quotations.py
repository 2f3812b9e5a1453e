"""The atoms and terms in the text of a spec, with their free names as parameters. Most lemmas are made of these."""

from collections.abc import Iterator
from dataclasses import replace

from quorate.infer.clauses.grammar.operators import Operators
from quorate.infer.clauses.grammar.phrases import ExpressionMaker, Operator
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.ir import build
from quorate.language.traverse import children, free_uids, substitute, subterms, walk_parts

IN_PROPERTY, IN_STEP = 5, 6
"""The cost of an atom of a property or definition, and of a step. It does not grow with the size of the atom."""
VARIED = 2
"""The extra cost of another comparison of the same terms."""
COMPOUND = 3
"""The extra cost of a quantified formula."""
NESTED = 4
"""The extra cost of each quantifier after the second in a formula of a step. Lemmas with these are hard to prove."""
NUMBER = 5
"""The cost of a sum or a size as a term."""
CONSTRUCTED = 1
"""The cost of a value of an enum with fields. No other operator makes one, so it is as cheap as a record."""

_GENERATED = (ir.Heads, ir.Enqueue, ir.Dequeue, ir.Empty, ir.BagWith, ir.BagWithAll, ir.BagWithout)
_ORDERINGS = ("<", "<=", ">", ">=")


class Quotations:
    def __init__(self, operators: Operators, make: ExpressionMaker) -> None:
        self._operators, self._make, spec = operators, make, operators.spec
        self._declared = {part.uid: part for part in walk_parts(spec) if isinstance(part, ir.Binder)}
        clauses = [clause for p in spec.properties if p.kind in ("invariant", "lemma", "step") for clause in p.clauses]
        claims = [part for c in clauses for part in (children(c) if isinstance(c, ir.Quantified) else (c,))]
        stated = (*claims, *(each.body for each in spec.definitions))
        self._parts = [(part, IN_PROPERTY) for each in stated for part in subterms(each)]
        self._parts += [(p, IN_STEP) for p in walk_parts((spec.actions, spec.procedures)) if isinstance(p, ir.Expr)]

    def terms(self) -> Iterator[Operator]:
        """A size that is only compared with a literal is not among them. Solvers find it far harder as a number."""
        tests = (part for part, _ in self._parts if isinstance(part, ir.Binary) and part.type == ty.Bool())
        bounded = {
            id(each.left) for each in tests if isinstance(each.left, ir.Size) and isinstance(each.right, ir.Const)
        }
        for part, _ in self._parts:
            if isinstance(part, ir.Size | ir.Binary) and isinstance(part.type, ty.Int) and id(part) not in bounded:
                yield from (replace(each, head="?") for each in self._as_operator(part, NUMBER))
            elif isinstance(part, ir.Construct) and ty.union_decl(self._operators.spec, part.type):
                yield from self._as_operator(part, CONSTRUCTED)

    def atoms(self) -> Iterator[Operator]:
        for part, cost in self._parts:
            if isinstance(part, ir.Binary) and part.operator in ("==", "!=", *_ORDERINGS):
                yield from self._comparisons(part, cost)
            elif isinstance(part, ir.Quantified):
                nested = sum(isinstance(each, ir.Quantified) for each in subterms(part)) if cost == IN_STEP else 0
                yield from self._as_operator(part, cost + COMPOUND + NESTED * max(0, nested - 2))
            elif _is_test(part):
                yield from self._as_operator(part, cost)

    def _comparisons(self, written: ir.Binary, cost: int) -> Iterator[Operator]:
        left, right = written.left, written.right
        if isinstance(left, ir.Local) and isinstance(right, ir.Local):
            return
        others = [build.compare(left, "==", right)]
        if isinstance(left.type, ty.Order) and any(isinstance(side, ir.Const) for side in (left, right)):
            yield from self._as_operator(others[0], cost)
            return
        if ty.is_ordered(left.type) and not isinstance(right, ir.NoneValue):
            others += (build.compare(left, "<", right), build.compare(right, "<", left))
        own = 0 if written.operator not in _ORDERINGS else 1 if written.operator in ("<", ">=") else 2
        for i, each in enumerate(others):
            yield from self._as_operator(each, cost + VARIED * (i != own))

    def _as_operator(self, expr: ir.Expr, cost: int) -> Iterator[Operator]:
        """The expression as an operator, if a clause can have it."""
        make, parts = self._make, list(subterms(expr))
        uids = dict.fromkeys(part.uid for part in parts if isinstance(part, ir.Local) and part.uid in free_uids(expr))
        parameters = tuple(make.binder(self._declared[uid].type) for uid in uids if uid in self._declared)
        if len(parameters) < len(uids) or any(each.type not in self._operators.variables for each in parameters):
            return
        if not self._operators.can_quote(expr) or any(isinstance(part, _GENERATED) for part in parts):
            return
        names = {uid: make.reference(binder) for uid, binder in zip(uids, parameters, strict=True)}
        guards = [guard for part in reversed(parts) if free_uids(part) <= uids.keys() for guard in make.guards(part)]
        guarded = tuple(dict.fromkeys(substitute(guard, names) for guard in guards))
        yield Operator(parameters, substitute(expr, names), expr.type, cost, guarded, places=("?",) * len(parameters))


def _is_test(part: ir.Expr) -> bool:
    if isinstance(part, ir.Binary):
        return part.operator in ("in", "subset")
    return isinstance(part, ir.Read | ir.At | ir.FieldOf | ir.Call | ir.SentMatch) and part.type == ty.Bool()
