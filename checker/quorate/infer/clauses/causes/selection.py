"""The case of a formula that a state selects: one true disjunct, one branch and one witness each time."""

from collections.abc import Mapping
from typing import Any

from quorate.infer.clauses.causes.preconditions import expand_change, instantiate_first
from quorate.infer.clauses.derivation.terms import Term, Terms
from quorate.interpret.evaluate import Evaluator
from quorate.interpret.evaluation_errors import CutOff, EvaluationError
from quorate.interpret.interpreter import State
from quorate.language import ir
from quorate.language import types as ty


class NoCase(Exception):
    """The state does not select a case, because a part of the formula is undefined in it."""


class SelectedCase:
    """A cube that is true in a state. Each of its variables has a value in this state."""

    def __init__(self, terms: Terms, evaluator: Evaluator, state: State) -> None:
        self.terms, self._evaluator, self._state = terms, evaluator, state
        self._values: dict[int, object] = {}
        self.literals: dict[Term, int] = {}
        """Each with an extra cost, for its distance from the text of the step."""
        self.names: dict[Term, Term] = {}
        """The variable that replaces each `x.next` and each `choose`."""

    def is_closed(self, term: Term) -> bool:
        """Whether all variables of a term have a value. The others belong to a quantifier around it."""
        return all(x.uid in self._values for x in term.variables)

    def evaluate(self, term: Term) -> Any:
        try:
            return self._evaluator.compile(term.expr)(self._state, dict(self._values))
        except EvaluationError, CutOff:
            raise NoCase from None

    def is_true(self, formula: Term) -> bool:
        """Whether a formula has a true case. Other cases may be undefined, as at the end of an order."""
        try:
            return bool(self.evaluate(formula))
        except NoCase:
            if formula.operation in (ir.And, ir.Or):
                return (all if formula.operation is ir.And else any)(map(self.is_true, formula.parts))
            return self._find_witness(formula) is not None

    def assume(self, formula: Term) -> None:
        """Add the literals of a true formula. Raises NoCase."""
        if formula.operation is ir.And:
            for part in formula.parts:
                self.assume(part)
        elif formula.operation is ir.Or or (isinstance(formula.expr, ir.Quantified) and formula.expr.kind == "exists"):
            case = next(filter(self.is_true, formula.parts), None) if formula.operation is ir.Or else None
            if (case := case or self._find_witness(formula)) is None:
                raise NoCase
            self.assume(case)
        elif (simpler := self._resolve(formula)) is not formula:
            self.assume(simpler)
        elif formula is not self.terms.true:
            self.literals.setdefault(formula, 0)

    def substitute(self, values: Mapping[Term, Term]) -> None:
        """Replace terms by equal ones in all literals."""
        terms, before = self.terms, self.literals
        self.literals = {}
        self.names = {terms.substitute(a, values): terms.substitute(b, values) for a, b in self.names.items()}
        for literal, cost in before.items():
            if (changed := terms.substitute(literal, values)) is literal:
                self.literals.setdefault(literal, cost)
            else:
                self.assume(changed)

    def _find_witness(self, formula: Term) -> Term | None:
        """A true instance of an `exists`, with a new variable for its first name."""
        if not isinstance(whole := formula.expr, ir.Quantified) or whole.kind != "exists":
            return None
        x = self.terms.variable(whole.binders[0].type)
        instance = instantiate_first(self.terms, whole, x)
        try:
            choices = self._evaluator.choices(whole.binders[0])(self._state, dict(self._values))
        except EvaluationError, CutOff:
            return None
        for value in choices:
            self._values[x.uid] = value
            if self.is_true(instance):
                return instance
        return None

    def _resolve(self, term: Term) -> Term:
        """The term with one branch of each condition, and without the changes that the step makes."""
        terms = self.terms
        if isinstance(term.type, ty.Sort) and term.type.name in terms.spec.fixed_sizes and self.is_closed(term):
            return terms.constant(term.type, 0)  # a single role
        if term.operation is ir.If and self.is_closed(term.parts[0]):
            test, then, otherwise = term.parts
            is_true = self.evaluate(test)
            self.assume(test if is_true else terms.negated(test))
            return self._resolve(then if is_true else otherwise)
        if term.parts and (simpler := terms.with_parts(term, map(self._resolve, term.parts))) is not term:
            return self._resolve(simpler)
        if (expanded := expand_change(terms, term)) is not None:
            return self._resolve(expanded)
        return self._name(term) if term.operation in (ir.Next, ir.First) and self.is_closed(term) else term

    def _name(self, term: Term) -> Term:
        """A variable in place of `x.next` or a `choose`, of which only a weaker fact is kept."""
        terms, (operand,) = self.terms, term.parts
        if term not in self.names:
            self.names[term] = x = terms.variable(term.type)
            self._values[x.uid] = self.evaluate(term)
            is_next = term.operation is ir.Next
            self.assume(terms.compare(operand, "<", x) if is_next else terms.compare(x, "in", operand))
        return self.names[term]
