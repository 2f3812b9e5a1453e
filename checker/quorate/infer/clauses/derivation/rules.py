"""The rules that make candidate lemmas from the facts at the writes of one antecedent."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import combinations, product

from quorate.infer.clauses.derivation.antecedents import Antecedents, is_tag
from quorate.infer.clauses.derivation.chaining import WriteSite
from quorate.infer.clauses.derivation.facts import Fact, add_definedness_guards, fact_body, pointwise_facts
from quorate.infer.clauses.derivation.projection import Projection
from quorate.infer.clauses.derivation.terms import Term
from quorate.infer.clauses.derivation.weakening import generalise_to_prefix, has_zero, weaker_facts, without_unwrap
from quorate.language import ir
from quorate.language import types as ty

_MAX_LOOKUPS = 4  # in a claim
_LARGEST = 30  # the size of the premises and the claim together

Condition = tuple[Term, ...]


def _without_offsets(term: Term) -> Term:
    """The term without the literals that are added to it or subtracted from it."""
    match term:
        case Term("+" | "-", (rest, offset)) if offset.is_literal:
            return _without_offsets(rest)
        case _:
            return term


def _is_plain_field(term: Term) -> bool:
    """Whether it is a field of a record. The case of a union decides which fields there are, so it is not."""
    return isinstance(term.expr, ir.FieldOf) and term.expr.field != ty.CASE


class AntecedentRules:
    """Makes the candidate lemmas of one antecedent: closed facts that pass the test `holds` in the sample."""

    def __init__(self, sites: Sequence[WriteSite], holds: Callable[[Fact], bool]) -> None:
        self._sites, self._holds = sites, holds
        self._antecedent, self._terms = sites[0].antecedent, sites[0].terms
        self._quorums = {x: kind for site in sites for x, kind in site.step.quorums.items()}
        self._parts: dict[Term, None] = {}
        self._distinctions: list[Condition] = []
        self._seen: set[Fact] = set()
        self._reports: list[tuple[Term, Term]] = []

    def direct_lemmas(self) -> Iterator[Fact]:
        """The lemmas from the guards and writes themselves."""
        terms, projections = self._terms, list(map(Projection, self._sites))
        self._parts = dict.fromkeys(part for each in projections for part in each.parts)
        facts = [fact for each in projections for fact in each.facts()]
        facts += [Fact((), terms.compare(terms.constant(x.type, 0), "<", x)) for x in self._parts if has_zero(terms, x)]
        claims = [f.claim for f in dict.fromkeys(facts) if not f.premises and terms.universals.isdisjoint(f.variables)]
        self._distinctions = self._varying_conditions(dict.fromkeys(self._other_writers(claims)))
        equations = (each.parts for each in claims if each.operation == "==" and self._antecedent.member is not None)
        self._reports = [(a, b) for pair in equations for a, b in (pair, pair[::-1]) if a in self._parts and b.reads]
        yield from self._fixed_tags()
        yield from self._functional_dependencies()
        yield from self._lemmas(
            facts, [*self._distinctions, *self._varying_conditions(self._unchanged_conditions(claims))]
        )

    def chained_lemmas(self, antecedents: Antecedents) -> Iterator[Fact]:
        """The new lemmas from the lemmas of the anchors that the steps read."""
        facts = [fact for site in self._sites for fact in Projection(site, site.consequences(antecedents)).facts()]
        yield from self._lemmas(filter(self._is_specific, dict.fromkeys(facts)), self._distinctions)
        yield from filter(self._holds, self._bounds_by_reports(antecedents))

    def _bounds_by_reports(self, antecedents: Antecedents) -> Iterator[Fact]:
        """Yield the facts that a message which reports a counter also bounds the earlier messages that this bounds.

        For example, an acceptor's promise for a ballot reports its last vote, so it has no vote between the two.
        """
        terms = self._terms
        for (reported, counter), other in product(self._reports, antecedents.member_antecedents()):
            variable, keys = counter.entry()
            twins = {x: terms.variable(terms.binders[x].type) for x in other.variables}
            both = (*self._antecedent.premises, *(terms.substitute(each, twins) for each in other.premises))
            for lemma in other.lemmas if other is not self._antecedent else ():
                match lemma.substitute(terms, twins):
                    case (), Term("<=", (number, bound)) if bound.entry()[0] is variable and not number.reads:
                        same = [terms.compare(a, "==", b) for a, b in zip(keys, bound.entry()[1], strict=True)]
                        for end in (x for x in self._parts if x.type == number.type and x is not reported):
                            is_earlier = terms.compare(number, "<", end)
                            yield Fact((*both, *same, is_earlier), terms.compare(number, "<=", reported))

    def _is_specific(self, fact: Fact) -> bool:
        """Whether a fact is about more than the nodes of the antecedent.

        Facts about a node alone belong to its mode.
        """
        antecedent, nodes = self._antecedent, [role.type for role in self._terms.spec.roles]
        parts = {x for x in self._parts if x.type not in nodes and not isinstance(x.type, ty.Message)}
        parts |= set() if isinstance(antecedent.value.type, ty.Message) else {antecedent.value}
        about = (fact.claim, *(p for p in fact.premises if not self._terms.universals.isdisjoint(p.variables)))
        is_mode = bool(antecedent.tags) and antecedent.member is None
        return is_mode or not parts or any(not parts.isdisjoint(each.subterms()) for each in about)

    # --- conditions

    def _other_writers(self, claims: Sequence[Term]) -> Iterator[Condition]:
        """The negations of the claims of one writer that no step changes: equal nodes, and facts about constants."""
        for claim in claims:
            is_alias = claim.operation == "==" and all(side in self._parts for side in claim.parts)
            is_fixed = claim.reads and not self._terms.analysis.variables_read(claim.expr)
            if is_fixed or (is_alias and isinstance(claim.parts[0].type, ty.Sort)):
                yield (self._terms.negated(claim),)

    def _unchanged_conditions(self, claims: Sequence[Term]) -> Iterator[Condition]:
        """The conditions that a node still has its mode, or a growing variable its recorded value, or both."""
        terms, equations = self._terms, [each for each in claims if each.operation == "=="]
        modes = [each for each in equations if each.reads and is_tag(each.parts[1])]
        yield from ((mode,) for mode in modes if self._antecedent.member is None)
        for equation in equations:
            for recorded, current in (equation.parts, equation.parts[::-1]):
                variable, keys = current.entry()
                is_counter = variable.operation is ir.Read and len(keys) <= 1 and ty.is_ordered(current.type)
                if (
                    is_counter
                    and recorded in self._parts
                    and self._always_holds(terms.compare(recorded, "<=", current))
                ):
                    yield (equation,)
                    yield from ((equation, mode) for mode in modes if mode.parts[0].entry()[1] == keys)

    def _varying_conditions(self, conditions: Iterable[Condition]) -> list[Condition]:
        """The conditions whose last test is sometimes true and sometimes false."""
        negated = self._terms.negated
        return [
            c
            for c in conditions
            if not self._always_holds(c[-1], c[:-1]) and not self._always_holds(negated(c[-1]), c[:-1])
        ]

    def _always_holds(self, claim: Term, premises: Condition = ()) -> bool:
        return self._holds(Fact(premises, claim).with_premises(self._antecedent.premises))

    # --- lemmas

    def _functional_dependencies(self) -> Iterator[Fact]:
        """Functional dependencies: two members that agree in at most two keys or fields agree in another."""
        terms, antecedent = self._terms, self._antecedent
        if antecedent.member is None:
            return
        item, tagged = self._member_as_case(antecedent.member), {tag.parts[0] for tag in antecedent.tags}
        is_record = isinstance(item.type, ty.Message | ty.Record) and not ty.union_decl(terms.spec, item.type)
        parts = [*antecedent.place.variables, *(terms.fields(item) if is_record else [item])]
        parts = [each for each in parts if item is antecedent.member or each not in tagged]
        parts = [each for each in parts if not isinstance(each.type, ty.Map | ty.Seq | ty.Set | ty.Bool)]
        twins = {x: terms.variable(terms.binders[x].type) for x in antecedent.variables}
        for part in parts:
            found: list[set[Term]] = []
            for key in (each for count in range(3) for each in combinations(parts, count) if part not in each):
                others = {x: twin for x, twin in twins.items() if x not in key}
                *same, claim = (terms.compare(each, "==", terms.substitute(each, others)) for each in (*key, part))
                both = (*antecedent.premises, *(terms.substitute(each, others) for each in antecedent.premises))
                fact = Fact(tuple(each for each in same if each is not terms.true), claim).with_premises(both)
                if not any(each <= set(key) for each in found) and self._holds(fact):
                    found.append(set(key))
                    yield fact

    def _member_as_case(self, member: Term) -> Term:
        """Return the member of a set as a value of the antecedent's case, if it belongs to a union of types."""
        union, terms = ty.union_decl(self._terms.spec, member.type), self._terms
        if union is not None and union.untagged and self._antecedent.tags:
            case = self._antecedent.tags[0].parts[1].expr
            assert isinstance(case, ir.Const)
            return terms.content(terms.field(member, [*union.members][case.value]))
        return member

    def _fixed_tags(self) -> Iterator[Fact]:
        """Yield the tags that a member of a union always has, such as the field `type` of a message in TLA+."""
        antecedent = self._antecedent
        if antecedent.member is not None and self._member_as_case(antecedent.member) is not antecedent.member:
            others = [each for each in antecedent.premises if each not in antecedent.tags[1:]]
            yield from filter(self._holds, (Fact(tuple(others), tag) for tag in antecedent.tags[1:]))

    def _lemmas(self, facts: Iterable[Fact], conditions: Sequence[Condition]) -> Iterator[Fact]:
        terms = self._terms
        for fact in facts:
            if fact in self._seen:
                continue
            self._seen.add(fact)
            if not self._is_plain(fact):
                continue
            ranges = [p for p in fact.premises if p.operation == "in" or not terms.universals.isdisjoint(p.parts)]
            choices = [tuple(p for p in ranges if p.operation != "!="), tuple(ranges), fact.premises]
            choices += [(*condition, *premises) for condition in conditions for premises in choices]
            strong: list[Condition] = []
            for each in (Fact((), fact.claim), *weaker_facts(terms, Fact((), fact.claim))):
                enough = strong if each.claim is fact.claim else list(strong)
                for premises in dict.fromkeys(choices):
                    if not any(set(fewer) <= set(premises) for fewer in enough):
                        lemma = self._close_over_quorum(
                            Fact(each.premises, without_unwrap(terms, each.claim)).with_premises(premises)
                        )
                        if (found := self._test_lemma(lemma)) is not None:
                            enough.append(premises)
                            yield from found

    def _is_plain(self, fact: Fact) -> bool:
        """Whether a fact is short, and compares neither a number with itself nor a new record.

        The fields of such a record have facts of their own.
        """
        claim = max(fact.claim.tests_of_entry(), key=lambda test: test.rank, default=fact.claim)
        lookups = {x for x in claim.subterms() if x.operation is ir.At and not isinstance(x.type, ty.Map | ty.Seq)}
        if claim.operation in ("==", "!=") and any(x.operation is ir.Construct for x in claim.subterms()):
            return False
        if claim.operation in ("<", "<=") and not self._terms.universals.isdisjoint(claim.parts):
            return False
        if claim.operation in ("==", "!=", "<", "<=") and len({*map(_without_offsets, claim.parts)}) == 1:
            return False
        return (
            not claim.is_literal
            and len(lookups) <= _MAX_LOOKUPS
            and sum(x.size for x in (*fact.premises, claim)) <= _LARGEST
        )

    def _close_over_quorum(self, fact: Fact) -> Fact:
        """The fact for the members of some quorum, if it is about those of an unknown one."""
        terms = self._terms
        for test in fact.premises:
            if test.operation == "in" and test.parts[1] in self._quorums:
                (member, quorum), others = test.parts, [each for each in fact.premises if each is not test]
                outer = tuple(each for each in others if member not in each.variables)
                if member not in fact.claim.variables:
                    return Fact(outer, fact.claim)
                inner = add_definedness_guards(
                    terms, Fact(tuple(each for each in others if each not in outer), fact.claim)
                )
                each = terms.bound_variable(member.type, inner.claim)
                claim = self._quorums[quorum].holds_in_some_quorum(
                    terms.binders[each], fact_body(inner.substitute(terms, {member: each}))
                )
                return Fact(outer, terms.intern(claim))
        return fact

    def _test_lemma(self, lemma: Fact) -> list[Fact] | None:
        """The candidates from a fact about the antecedent; None if it is false.

        There are none if it says nothing new.
        """
        terms, antecedent = self._terms, self._antecedent
        whole = lemma.with_premises(antecedent.premises)
        if add_definedness_guards(terms, whole).claim is terms.true:
            return []
        if lemma.premises and self._holds(Fact(whole.premises, terms.false)):  # one test for all claims
            return []
        if not self._holds(whole):
            return None
        is_conditional = any(each.reads and each.operation == "==" for each in lemma.premises)
        if self._is_general(lemma):
            if antecedent.member or antecedent.tags or is_conditional or not self._is_specific(lemma):
                return []
            whole = lemma
        if not is_conditional:
            antecedent.lemmas[lemma if antecedent.member or antecedent.tags else whole] = None
        earlier = (each for fact in generalise_to_prefix(terms, lemma) for each in self._test_lemma(fact) or ())
        return [*pointwise_facts(terms, self._drop_needless_tags(whole)), *earlier]

    def _drop_needless_tags(self, fact: Fact) -> Fact:
        """The fact without the tags in the fields of the antecedent's record, if it is true of each record."""
        antecedent = self._antecedent
        tags = [each for each in antecedent.tags if each.operation == "==" and _is_plain_field(each.parts[0])]
        general = Fact(tuple(each for each in fact.premises if each not in tags), fact.claim)
        return general if tags and self._holds(general) else fact

    def _is_general(self, lemma: Fact) -> bool:
        """Whether the fact is also true without the antecedent."""
        terms, member = self._terms, self._antecedent.member
        if not set(self._antecedent.premises).isdisjoint(add_definedness_guards(terms, lemma).premises):
            return False
        if member is not None and isinstance(member.type, ty.Message | ty.Record):
            for part in terms.fields(member):
                lemma = lemma.substitute(terms, {part: terms.universal(part.type, lemma.terms)})
        return self._holds(lemma)
