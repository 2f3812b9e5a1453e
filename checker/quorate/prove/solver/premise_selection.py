"""Premise selection: guesses from common symbols which properties an obligation needs. Wrong guesses only cost time."""

from collections.abc import Iterable
from functools import cache

from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import with_axioms
from quorate.prove.logic.normal_forms import negation_normal_form
from quorate.prove.logic.symbols import BuiltIn
from quorate.prove.logic.terms import Choice, Symbol, Term
from quorate.prove.planning.assumptions import Assumption

_MIN_SIMILARITY = 0.5  # the proportion of common symbols from which two formulas count as similar


class Relevance:
    """The symbols in the clauses of the properties of one plan."""

    def __init__(self, clauses: Iterable[Assumption]) -> None:
        self.clauses = tuple(clauses)
        whole = {f.name: with_axioms(f.formula) for f in self.clauses}
        self.symbols = {name: _symbols(formula) for name, formula in whole.items()}
        self.universal = frozenset(f.name for f in self.clauses if not has_existential(f.formula))
        """The clauses without existential quantifiers. They never introduce new elements, so a query can have many."""
        self.similar_clauses = cache(self._find_similar_clauses)

    def _find_similar_clauses(self, source: str) -> frozenset[str]:
        """The clauses that are similar to a clause of the property `source`."""
        own = [self.symbols[f.name] for f in self.clauses if f.source == source]
        return frozenset(
            name
            for name, symbols in self.symbols.items()
            if any(len(symbols & mine) >= _MIN_SIMILARITY * len(symbols | mine) for mine in own)
        )


def _symbols(formula: Term) -> frozenset[Symbol]:
    """The functions and relations of the spec in a formula."""
    return frozenset(
        x.symbol for x in t.subterms(formula) if x.op == "app" and x.args and not isinstance(x.name, BuiltIn | Choice)
    )


def has_existential(formula: Term) -> bool:
    parts = t.subterms(negation_normal_form(formula))
    return any(x.op in ("exists", *t.TOTALS) or isinstance(x.name, Choice) for x in parts)
