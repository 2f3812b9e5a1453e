"""The kinds of quorums of a spec, declared or counted, and the atoms that say that a quorum can still act.

A proof about quorums often needs "each quorum has a member that has not done this, and no longer can". The spec says
what members do, in its conditions on quorums. The guards of the steps that do it say who still can.
"""

import itertools
from collections.abc import Iterator

from quorate.infer.clauses.assumed_quorums import find_assumed_quorums
from quorate.infer.clauses.grammar.phrases import ExpressionMaker, Operator
from quorate.language import control_paths as cp
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.ir import build
from quorate.language.traverse import children, free_uids, rebuild, rewrite_bottom_up, substitute, subterms, walk_parts
from quorate.support.frozen import frozen

POSSIBLE = 8
"""The cost of "the members of some quorum have done this, or still can". phrases.py explains the unit."""


@frozen
class QuorumKind:
    """A kind of quorum. `whole` is a declared or assumed quorum, or a set for which `is_enough` is true."""

    of: ty.Type
    whole: ir.Binder
    is_enough: ir.Expr | None = None

    def holds_in_some_quorum(self, member: ir.Binder, formula: ir.Expr) -> ir.Expr:
        """The formula is true for all members of some quorum. `member` has no domain."""
        if self.is_enough is not None:
            return substitute(self.is_enough, {self.whole.uid: build.set_where(member, formula)})
        inside = ir.Binder(member.name, member.type, build.use(self.whole), member.span, uid=member.uid)
        return build.quantified("exists", (self.whole,), build.quantified("forall", (inside,), formula))


class Quorums:
    """The kinds of quorums of one spec. `variables` has the types over which clauses quantify."""

    def __init__(self, make: ExpressionMaker, variables: list[ty.Type]) -> None:
        spec = make.spec
        self._make, self._analysis = make, Analysis(spec)
        self._variables = {
            ty.erase_ranges(x): x for x in reversed(variables) if isinstance(x, ty.Sort | ty.Order | ty.Range)
        }
        stated = tuple(p for p in spec.properties if p.kind in ("invariant", "lemma", "step"))
        written = walk_parts((spec.actions, spec.procedures, spec.definitions, stated))
        self._parts = [part for part in written if isinstance(part, ir.Expr)]
        self._sets: dict[ty.Type, ir.Binder] = {
            each: make.binder(ty.Set(each)) for each in variables if isinstance(each, ty.Sort)
        }
        self._counts = list(self._size_threshold_tests())
        self.declared = [QuorumKind(q.of, make.binder(ty.Quorum(q.name))) for q in spec.quorums]
        for each in find_assumed_quorums(spec):
            self.declared.append(QuorumKind(each.of, make.binder(ty.Set(each.of), make.read(each.constant))))
        self.counted = list(dict.fromkeys(kind for kind, _ in self._counts))

    def atoms(self) -> Iterator[Operator]:
        """For each kind: the members of some quorum have done something, or satisfy a guard of a step that does it."""
        paths = [path for action in self._make.spec.actions for path in cp.control_paths_of(self._make.spec, action)]
        for kind in (*self.declared, *self.counted):
            for member, done in self._member_conditions(kind):
                if (found := self._abstract_free_names(done)) is None or build.use(member) not in found[1]:
                    continue
                (deed, parameters), reads = found, self._analysis.variables_read(done)
                own, others = parameters.pop(build.use(member)), tuple(parameters.values())
                guards = dict.fromkeys(g for path in paths if not reads.isdisjoint(path.writes) for g in _guards(path))
                for guard in (each for each in guards if reads.isdisjoint(self._analysis.variables_read(each))):
                    for can in self._instantiate_guard(guard, own, others):
                        yield Operator(
                            others, kind.holds_in_some_quorum(own, build.any_of((deed, can))), ty.Bool(), POSSIBLE
                        )

    def _size_threshold_tests(self) -> Iterator[tuple[QuorumKind, ir.Expr]]:
        """Each test whether a set is large enough, and this set. It compares the size only with constants."""
        bodies = {each.name: each.body for each in self._make.spec.definitions if len(each.parameters) == 1}
        called = {bodies[p.name] for p in self._parts if isinstance(p, ir.Call) and self._is_of_a_set(p, bodies)}
        test: ir.Expr
        for part in self._parts:
            if isinstance(part, ir.Call) and self._is_of_a_set(part, bodies):
                if (bound := size_lower_bound(bodies[part.name])) is None or bound[0] != bodies[part.name]:
                    continue
                test, counted = part, part.arguments[0]
            elif part not in called and (bound := size_lower_bound(part)) is not None:
                test, counted = bound
            else:
                continue
            if isinstance(counted.type, ty.Set) and (whole := self._sets.get(counted.type.item)):
                test = _replace_subterm(test, counted, build.use(whole))
                if free_uids(test) == {whole.uid} and not self._analysis.variables_read(test):
                    yield QuorumKind(counted.type.item, whole, test), counted

    def _is_of_a_set(self, call: ir.Call, bodies: dict[str, ir.Expr]) -> bool:
        return call.name in bodies and isinstance(call.arguments[0].type, ty.Set)

    def _member_conditions(self, kind: QuorumKind) -> Iterator[tuple[ir.Binder, ir.Expr]]:
        """The conditions on the state that the spec puts on each member of a quorum."""
        sets = [counted for each, counted in self._counts if each == kind]

        def is_quorum(expr: ir.Expr | None) -> bool:
            return expr is not None and (expr in sets if sets else expr.type == kind.whole.type)

        for part in self._parts:
            if isinstance(part, ir.Quantified) and part.kind == "forall" and is_quorum(part.binders[0].domain):
                if len(part.binders) == 1:
                    yield from ((part.binders[0], each) for each in conjuncts(part.body))
            elif isinstance(part, ir.Binary) and part.operator == "subset" and is_quorum(part.left):
                yield from self._membership_conditions(part.right)
            elif part in sets:
                yield from self._membership_conditions(part)

    def _membership_conditions(self, group: ir.Expr) -> Iterator[tuple[ir.Binder, ir.Expr]]:
        if isinstance(group, ir.SetOf) and group.where is not None and len(group.binders) == 1:
            yield from ((group.binders[0], each) for each in conjuncts(group.where))
        elif isinstance(group.type, ty.Set):
            member = self._make.binder(group.type.item)
            yield member, build.compare(build.use(member), "in", group)

    def _abstract_free_names(self, formula: ir.Expr) -> tuple[ir.Expr, dict[ir.Expr, ir.Binder]] | None:
        """A formula about the state with a parameter for each free name, or field of one. None if that fails."""
        outer, parameters = free_uids(formula), dict[ir.Expr, ir.Binder]()

        def abstracted(part: ir.Expr) -> ir.Expr:
            if (
                _is_part_of_name(part)
                and free_uids(part) <= outer
                and (type_ := self._variables.get(ty.erase_ranges(part.type)))
            ):
                return self._make.reference(parameters.setdefault(part, self._make.binder(type_)))
            return rebuild(part, [abstracted(each) for each in children(part)])

        found = abstracted(formula)
        return (
            (found, parameters) if self._analysis.variables_read(found) and free_uids(found).isdisjoint(outer) else None
        )

    def _instantiate_guard(self, guard: ir.Expr, member: ir.Binder, others: tuple[ir.Binder, ...]) -> Iterator[ir.Expr]:
        """The guard for a member, with some of the other names in place of its own."""
        if (found := self._abstract_free_names(guard)) is not None:
            formula, own = found[0], found[1].values()
            for names in itertools.permutations((member, *others), len(own)):
                if member in names and [each.type for each in names] == [each.type for each in own]:
                    yield substitute(formula, {a.uid: self._make.reference(b) for a, b in zip(own, names, strict=True)})


def _is_part_of_name(expr: ir.Expr) -> bool:
    """Whether it is a bound name or a field of one. The field of a union has a branch for each member."""
    match expr:
        case ir.FieldOf(whole) | ir.Unwrap(ir.FieldOf(whole)):
            return _is_part_of_name(whole)
        case ir.If(ir.Binary("==", ir.FieldOf(ir.Local(), ty.CASE)), then, otherwise):
            return _is_part_of_name(then) and _is_part_of_name(otherwise)
    return isinstance(expr, ir.Local)


def size_lower_bound(test: ir.Expr) -> tuple[ir.Expr, ir.Expr] | None:
    """A comparison of the size of one set, or its negation, whichever is true for large sets; and this set."""
    if not isinstance(test, ir.Binary) or test.operator not in ("<", "<=", ">", ">="):
        return None
    left, right = ({p.operand for p in subterms(side) if isinstance(p, ir.Size)} for side in (test.left, test.right))
    counted = [each for each in (*left, *right) if not isinstance(each, ir.Read) or len(left | right) == 1]
    if len(counted) != 1:
        return None
    return test if (counted[0] in left) == (test.operator in (">", ">=")) else build.negate(test), counted[0]


def _replace_subterm(expr: ir.Expr, old: ir.Expr, new: ir.Expr) -> ir.Expr:
    return rewrite_bottom_up(expr, lambda part: new if part == old else part)


def _guards(path: cp.Path) -> Iterator[ir.Expr]:
    return (each for item in path.items if isinstance(item, cp.Guard) for each in conjuncts(item.condition))
