"""A control path as facts about its guards, and single writes."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from quorate.infer.clauses.derivation.facts import Fact, conjuncts
from quorate.infer.clauses.derivation.terms import Term, Terms
from quorate.infer.clauses.grammar.quorums import QuorumKind, size_lower_bound
from quorate.language import control_paths as cp
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.ir import build

_MAX_DISJUNCTS = 4  # each becomes the claim of a fact
_LARGEST = 400  # a larger value is treated as unknown, since a chain of `let`s can double it again and again


class Write(NamedTuple):
    """`place := value`, or a new member of the set `place`, wherever the conditions hold."""

    conditions: tuple[Term, ...]
    place: Term
    value: Term
    adds: bool = False


class Step:
    """One control path. Its parameters and choices are `unknowns`. The received message is a record of these."""

    def __init__(self, terms: Terms, path: cp.Path) -> None:
        self.terms = terms
        self.unknowns: set[Term] = set()
        self.quorums: dict[Term, QuorumKind] = {}
        """The unknowns that are quorums."""
        self._values: dict[Term, Term] = {}
        tests = self._bind(path.parameters, self._values, self.new_unknown)
        for item in path.items:
            if isinstance(item, cp.Define):
                self._values[terms.intern(build.use(item.binder))] = self._term(item.value)
            elif isinstance(item, cp.Guard):
                tests.append(self._term(item.condition))
            elif isinstance(item, cp.Choose):
                tests += self._bind([item.binder], self._values, self.new_unknown, item.where)
        self.guards = [fact for test in tests for fact in self.facts(test)]
        places = {each.name: terms.intern(terms.make.read(each)) for each in terms.spec.variables}
        self.writes = [
            w for u in path.updates for w in self._split_write(Write((), places[u.variable], self._term(u.value)))
        ]

    def new_unknown(self, type_: ty.Type) -> Term:
        terms = self.terms
        if isinstance(type_, ty.Message | ty.Record) and not ty.union_decl(terms.spec, type_):
            return terms.record(type_, [self.new_unknown(part) for _, part in ty.fields(terms.spec, type_)])
        self.unknowns.add(found := terms.variable(type_))
        if isinstance(type_, ty.Quorum):
            members = next(each.of for each in terms.spec.quorums if each.name == type_.name)
            self.quorums[found] = QuorumKind(members, terms.binders[terms.bound_variable(type_, found)])
        return found

    def unknown_member(self, type_: ty.Type, case: int) -> Term:
        """Return an unknown value of one member of a union."""
        terms, union = self.terms, ty.union_decl(self.terms.spec, type_)
        assert union is not None
        fields = [terms.constant(union.fields[0][1], case)]
        for position, member in enumerate(union.members.values()):
            none = terms.intern(ir.NoneValue(type=ty.Option(member), span=terms.make.span))
            fields.append(terms.lift(self.new_unknown(member)) if position == case else none)
        return terms.record(type_, fields)

    def _term(self, expr: ir.Expr, values: dict[Term, Term] | None = None) -> Term:
        terms = self.terms
        found = terms.substitute(
            terms.intern(terms.analysis.inline_calls(expr, terms.analysis.is_arithmetic)), values or self._values
        )
        return found if found.size <= _LARGEST else self.new_unknown(found.type)

    def _bind(
        self,
        binders: Sequence[ir.Binder],
        values: dict[Term, Term],
        new: Callable[[ty.Type], Term],
        where: ir.Expr | None = None,
    ) -> list[Term]:
        """Give each binder a new value. The result has the conditions on these."""
        tests = []
        for binder in binders:
            value = values[self.terms.intern(build.use(binder))] = new(binder.type)
            if binder.domain is not None:
                tests.append(self.terms.compare(value, "in", self._term(binder.domain, values)))
            match binder.domain:
                case ir.Read(type=ty.Set(ty.Set(ty.Sort() as members))) as family if value in self.unknowns:
                    whole = self.terms.binders[self.terms.bound_variable(binder.type, value)]
                    self.quorums[value] = QuorumKind(members, replace(whole, domain=family))
        return [*tests, *(() if where is None else conjuncts(self._term(where, values)))]

    def _bind_universally(
        self, binders: Sequence[ir.Binder], where: ir.Expr | None, inner: ir.Expr, beside: Iterable[Term]
    ) -> tuple[list[Term], Term]:
        """The conditions on universal variables for the binders, and the inner expression with these."""
        values: dict[Term, Term] = {}
        tests = self._bind(binders, values, lambda t: self.terms.universal(t, (*beside, *values.values())), where)
        return tests, self._term(inner, values)

    # --- guards

    def facts(self, formula: Term, premises: tuple[Term, ...] = ()) -> Iterator[Fact]:
        """The facts that a formula implies. Each existential variable becomes an unknown."""
        terms, whole = self.terms, Fact(premises, formula)
        match formula.expr:
            case ir.Const():
                pass
            case ir.And():
                for part in formula.parts:
                    yield from self.facts(part, premises)
            case ir.Or(items) if len(items) <= _MAX_DISJUNCTS:
                for part in formula.parts:
                    others = (
                        x for other in formula.parts if other is not part for x in conjuncts(terms.negated(other))
                    )
                    yield from self.facts(part, (*premises, *others))
            case ir.Quantified("forall", binders, where, body):
                tests, inner = self._bind_universally(binders, where, body, whole.terms)
                yield from self.facts(inner, (*premises, *tests))
            case ir.Quantified("exists", binders, where, body):
                values: dict[Term, Term] = {}
                for test in (*self._bind(binders, values, self.new_unknown, where), self._term(body, values)):
                    yield from self.facts(test, premises)
            case ir.SentMatch(ir.Node(type=ty.Set(kind)), fields):
                pairs = zip(fields, self.new_unknown(kind).parts, strict=True)
                message = terms.record(
                    kind, (other if given is None else terms.intern(given) for given, other in pairs)
                )
                yield Fact(premises, terms.compare(message, "in", formula.parts[0]))
            case ir.Binary("subset", _, ir.Node(type=ty.Set(item))):
                member = terms.universal(item, whole.terms)
                inside, outside = (terms.compare(member, "in", part) for part in formula.parts)
                yield from self.facts(outside, (*premises, inside))
            case _:
                yield whole
                yield from self._quorum_size_facts(formula, premises)

    def _quorum_size_facts(self, test: Term, premises: tuple[Term, ...]) -> Iterator[Fact]:
        """The facts from a test that a set is large enough: such a set includes a quorum."""
        terms = self.terms
        match size_lower_bound(test.expr):
            case test.expr, ir.Node(type=ty.Set(ty.Sort() as members)) as counted:
                group, quorum = terms.intern(counted), self.new_unknown(counted.type)
                is_enough = terms.substitute(test, {group: quorum})
                if is_enough.variables == (quorum,):
                    quorum = group if group in self.unknowns else quorum
                    is_enough = terms.substitute(test, {group: quorum})
                    self.quorums[quorum] = QuorumKind(members, terms.binders[quorum], is_enough.expr)
                    yield from self.facts(terms.compare(quorum, "subset", group), premises)

    # --- writes

    def _split_write(self, write: Write) -> Iterator[Write]:
        terms, (conditions, place, value, _) = self.terms, write
        inner: list[Write] = []
        match value:
            case _ if value is place:
                pass
            case Term(ir.If, (test, then, otherwise)):
                branches = ((test, then), (terms.negated(test), otherwise))
                inner = [Write((*conditions, *conjuncts(when)), place, each) for when, each in branches]
            case Term(ir.WithAt, (whole, key, entry)):
                while whole.operation is ir.WithAt and whole.parts[1] is key:  # it is overwritten
                    whole = whole.parts[0]
                inner = [Write(conditions, terms.at(place, key), entry), Write(conditions, place, whole)]
            case Term(ir.WithField, (whole, entry), expr=ir.WithField(field=name)):
                inner = [Write(conditions, terms.field(place, name), entry), Write(conditions, place, whole)]
            case Term(type=ty.Map(keys)):
                yield from () if value.operation is ir.MapOf else (write,)
                key = terms.universal(keys, (*conditions, place))
                inner = [Write(conditions, terms.at(place, key), terms.at(value, key))]
            case Term(ir.Append, (_, item)):
                yield write
                inner = [Write(conditions, terms.at(place, terms.length(place)), item)]
            case Term("union", parts):
                inner = [Write(conditions, place, part) for part in parts]
            case Term("minus" | "intersect", (whole, _)):
                inner = [Write(conditions, place, whole)]
            case Term(ir.SetLiteral, (_, *_) as items):
                yield from (Write(conditions, place, item, adds=True) for item in items)
            case Term(expr=ir.SetOf(binders, where, each)):
                tests, item = self._bind_universally(binders, where, each, (*conditions, place))
                yield Write((*conditions, *tests), place, item, adds=True)
            case Term(type=ty.Set(items), is_literal=False):
                item = terms.universal(items, (*conditions, place))
                yield Write((*conditions, terms.compare(item, "in", value)), place, item, adds=True)
            case _:
                yield write
        for part in inner:
            yield from self._split_write(part)
