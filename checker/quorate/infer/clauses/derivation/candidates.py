"""The derived clauses of one spec."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import replace
from itertools import islice, product

from quorate.infer.clauses.conjectures import Conjecture
from quorate.infer.clauses.derivation.antecedents import Antecedent, Antecedents
from quorate.infer.clauses.derivation.chaining import WriteSite
from quorate.infer.clauses.derivation.facts import Fact, add_definedness_guards, fact_body
from quorate.infer.clauses.derivation.rules import AntecedentRules
from quorate.infer.clauses.derivation.steps import Step
from quorate.infer.clauses.derivation.terms import Term, Terms
from quorate.language import control_paths as cp
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.transit import in_transit_set, transit_variables
from quorate.language.ir import build
from quorate.language.load import reload_with_warnings
from quorate.language.traverse import free_uids, with_fresh_uids
from quorate.prove.planning.known_start import disable_unknown_steps

_ROUNDS = 2
"""The rounds of chaining. In each, a fact can pass through at least one more message or variable."""
_SIZE_COST, _ROUND_COST = 0.1, 0.2
"""The cost of a clause grows with its size, and with its distance from the guards."""
_EQUATION_FACTOR = 0.2
"""An equation, or a fact about all pairs in a queue, is cheap: it implies many shorter ones that are not inductive."""
_LOSS_FACTOR = 2
"""One that lost messages have turned into a bound costs more."""
_LATE_FACTOR = 2
"""One between sizes and sums alone waits for a search, which may find a simpler fact about each element."""
_MAX_PATHS, _MAX_TESTS = 500, 40_000
"""The limits on control paths and on tests of facts, for very large specs. Zab needs at most 60 % of each."""

_Test = Callable[[ir.Expr], bool]


def derived_clauses(terms: Terms, admits: _Test, fitted: Iterable[Fact], at_start: _Test) -> list[Conjecture]:
    """The derived clauses and the `fitted` facts that pass a test, the cheapest first.

    `initial_conditions` tests a formula in an initial state.
    """
    of_steps = own = _Derivation(terms, admits, {})
    if kinds := transit_variables(
        spec := terms.spec
    ):  # what is true when a message is sent may stay true while it is in transit
        remembered = {v.message for v in spec.variables if v.kind == "sent"}
        simple = disable_unknown_steps(reload_with_warnings(spec, "set").written)
        sets = {v.name: v.message for v in simple.variables if v.kind == "flying" or v.message not in remembered}
        sets = {name: kind for name, kind in sets.items() if kind in kinds}
        of_steps = _Derivation(
            Terms(simple), admits, {x: in_transit_set(spec, kinds[k], k) for x, k in sets.items() if k}
        )
    return sorted((*of_steps.clauses(), *own.fitted_clauses(fitted, at_start)), key=lambda clause: clause.cost)


def _is_balance(bound: Term) -> bool:
    """Whether it is about messages in transit, or several totals."""

    def parts(term: Term) -> list[Term]:
        return [x for part in term.parts for x in parts(part)] if term.operation in ("<=", "+") else [term]

    has_copies = any(x.operation is ir.QueueLength for x in bound.subterms())
    return has_copies or sum(x.operation in (ir.Size, ir.Fold) for x in parts(bound)) > 1


def _has_only_totals(claim: Term) -> bool:
    """The length of a sequence is a total beside one that counts its items."""

    def parts(term: Term) -> list[Term]:
        return [x for part in term.parts for x in parts(part)] if term.operation in ("==", "+") else [term]

    totals = [x for x in parts(claim) if x.operation in (ir.Size, ir.Fold)]
    lengths = {x for total in totals for x in total.subterms() if x.operation is ir.Length}
    return all(x in totals or x in lengths for x in parts(claim))


class _Derivation:
    """Its formulas have the `replaced` values in place of these variables."""

    def __init__(self, terms: Terms, admits: _Test, replaced: Mapping[str, ir.Expr]) -> None:
        self._spec, self._admits, self._terms = terms.spec, admits, terms
        variables = (v for v in terms.spec.variables if v.name in replaced)
        self._replaced = {terms.intern(terms.make.read(v)): terms.intern(replaced[v.name]) for v in variables}
        self._truths: dict[Fact, bool] = {}

    def clauses(self) -> Iterator[Conjecture]:
        antecedents, found = Antecedents(self._terms), set[Fact]()
        rules = [AntecedentRules(sites, self._holds) for sites in self._write_sites(antecedents).values()]
        for number, each in product(range(1 + _ROUNDS), rules):
            for fact in map(self._canonical, each.chained_lemmas(antecedents) if number else each.direct_lemmas()):
                if fact not in found:
                    found.add(fact)
                    cost = _SIZE_COST * sum(term.size for term in fact.terms) + _ROUND_COST * number
                    formula = with_fresh_uids(self._formula(fact))
                    yield Conjecture(f"derived {len(found):05}", formula, cost, is_derived=True)
            if len(self._truths) > _MAX_TESTS:
                return

    def fitted_clauses(self, facts: Iterable[Fact], at_start: _Test) -> Iterator[Conjecture]:
        for number, fact in enumerate(filter(self._holds, facts)):
            cost = _SIZE_COST * sum(term.size for term in fact.terms)
            is_late, is_exact = _has_only_totals(fact.claim), fact.claim.operation in ("==", "!=", "<")
            if fact.claim.operation == "<=" and _is_balance(fact.claim):
                left, right = fact.claim.parts  # a sum that only losses change is at its bound initially
                is_exact = not fact.premises and at_start(
                    self._formula(Fact((), self._terms.compare(left, "==", right)))
                )
                is_late, cost = not is_exact, _LOSS_FACTOR * cost if is_exact else cost
            cost *= _LATE_FACTOR if is_late else _EQUATION_FACTOR if is_exact else 1
            yield Conjecture(
                f"fitted {number:05}",
                with_fresh_uids(self._formula(fact)),
                cost,
                is_derived=not is_late,
                is_fitted=True,
            )

    def _write_sites(self, antecedents: Antecedents) -> dict[Antecedent, list[WriteSite]]:
        sites = defaultdict(list)
        paths = (path for action in self._spec.actions for path in cp.control_paths_of(self._spec, action))
        for path in islice(paths, _MAX_PATHS):
            step = Step(self._terms, path)
            for write in step.writes:
                if antecedent := antecedents.for_write(write):
                    sites[antecedent].append(WriteSite(step, write, antecedent))
        return sites

    def _holds(self, fact: Fact) -> bool:
        if fact not in self._truths:
            if (canonical := self._canonical(fact)) not in self._truths:
                self._truths[canonical] = self._admits(self._formula(canonical))
            self._truths[fact] = self._truths[canonical]
        return self._truths[fact]

    def _canonical(self, fact: Fact) -> Fact:
        """A form that is equal for facts that differ only in their variables."""
        terms, names = self._terms, dict[Term, Term]()
        for variable in fact.variables:
            names[variable] = terms.universal(terms.binders[variable].type, names.values())
        return fact.substitute(terms, names)

    def _formula(self, fact: Fact) -> ir.Expr:
        """The closed formula. A variable for a message or a record ranges over the set of which it is a member."""
        fact = add_definedness_guards(
            self._terms, fact.substitute(self._terms, self._replaced) if self._replaced else fact
        )
        plain, members, premises = {x: self._terms.binders[x] for x in fact.variables}, [], []
        for premise in fact.premises:
            match premise:
                case Term("in", (Term(type=ty.Message() | ty.Record()) as item, group)) if item in plain:
                    members.append(replace(plain.pop(item), domain=group.expr))
                case Term("in", (item, Term(ir.Positions) as group)) if item in plain:
                    members.append(replace(plain.pop(item), domain=group.expr))
                case _:
                    premises.append(premise)
        inner = fact_body(Fact(tuple(premises), fact.claim))
        binders = [*plain.values(), *members]
        if not any(member.domain and free_uids(member.domain) for member in members):
            binders = [*members, *plain.values()]
        return build.quantified("forall", binders, inner) if binders else inner
