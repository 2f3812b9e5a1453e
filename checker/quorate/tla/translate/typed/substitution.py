"""Replaces bound names and variables in terms. A routine that depends on one of them is copied."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from quorate.tla.translate.typed.logic import as_type, conjunction, disjunction, negation
from quorate.tla.translate.typed.terms import TRUE, Form, Local, Routine, Term, is_same_term


@dataclass
class Substitution:
    """New terms for `names`, for costly named `terms`, for variables `before` the step, and for variables `after`
    it.

    With `after`, the result has no primes: a variable that it does not have stands for itself.
    """

    names: Mapping[Local, Term] = field(default_factory=dict)
    before: Mapping[str, Term] = field(default_factory=dict)
    after: Mapping[str, Term] | None = None
    terms: Mapping[Term, Term] = field(default_factory=dict)
    _done: dict[Term, Term] = field(default_factory=dict)
    _copies: dict[Routine, Routine] = field(default_factory=dict)

    def __call__(self, term: Term) -> Term:
        if not self._affects(term):
            return term
        if term not in self._done:
            self._done[term] = self._replace_in(term)
        return self._done[term]

    def _affects(self, term: Term) -> bool:
        if self.after is not None and term.next:
            return True
        pairs = (
            (term.free, self.names),
            (term.reads, self.before),
            (term.open, self._copies),
            (term.costly, self.terms),
        )
        return any(key in table for keys, table in pairs for key in keys)

    def _replace_in(self, term: Term) -> Term:
        match term.form:
            case Form.NAMED if term in self.terms:
                return self.terms[term]
            case Form.LOCAL:
                return as_type(self.names[term.data], term.type)
            case Form.VARIABLE:
                return as_type(self.before[term.data], term.type)
            case Form.NEXT:
                assert self.after is not None
                return as_type(self.after.get(term.data) or Term(Form.VARIABLE, term.type, data=term.data), term.type)
            case Form.PRIMED:
                operand = Substitution(before=self.after or {})(term.args[0])
                values = [self.names[name] for name in operand.free if name in self.names]
                assert not any(value.reads or value.next for value in values), "a prime would capture a value"
                operand = Substitution(self.names)(operand)
                return replace(term, args=(operand,)) if self.after is None else operand
            case Form.CALL:
                return replace(term, args=tuple(map(self, term.args)), data=self._copy_routine(term.data))
            case Form.RECUR:
                return replace(term, args=tuple(map(self, term.args)), data=self._copies.get(term.data, term.data))
        if any(name in self.names for name in term.binds):
            outer = replace(self, names={k: v for k, v in self.names.items() if k not in term.binds}, _done={})
            return replace(term, args=(self(term.args[0]), *map(outer, term.args[1:])))
        args = tuple(map(self, term.args))
        match term.form:
            case Form.AND | Form.OR:
                return (conjunction if term.form is Form.AND else disjunction)(args)
            case Form.NOT:
                return negation(*args)
            case Form.EQUAL if is_same_term(args[0], args[1]) and not args[0].can_fail:
                return TRUE
        return replace(term, args=args)

    def _copy_routine(self, routine: Routine) -> Routine:
        """Return a copy of a routine with the substitution in its body, or the routine if that changes nothing."""
        if routine not in self._copies and routine.body:
            names = {name: term for name, term in self.names.items() if name not in routine.parameters}
            terms = {old: new for old, new in self.terms.items() if old.free.isdisjoint(routine.parameters)}
            inner = Substitution(names, self.before, self.after, terms, _copies={**self._copies})
            if inner._affects(routine.body):
                inner._copies[routine] = self._copies[routine] = copy = replace(routine, body=None)
                copy.body = inner(routine.body)
        return self._copies.get(routine, routine)
