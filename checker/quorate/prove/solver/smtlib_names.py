"""The names of sorts, symbols and variables in SMT-LIB 2. Different ones never get the same name.

A name is a list of words: the first says which kind of thing it names, and the others are all its fields. Text from a
spec is escaped to one word. So each name contains a space, which no word of SMT-LIB, Z3 or cvc5 does.
"""

from functools import lru_cache
from typing import assert_never
from urllib.parse import quote_plus

from quorate.language import types as ty
from quorate.prove.logic import symbols as s
from quorate.prove.logic.terms import Choice, Paths, Selection, Symbol, Term
from quorate.support.digests import digest

_Words = tuple[str | int | None, ...]


@lru_cache(maxsize=4096)
def symbol_name(symbol: Symbol | s.LogicVariable) -> str:
    """The quoted name of a symbol or variable."""
    return _quote_words(_symbol_words(symbol))


@lru_cache(maxsize=256)
def sort_name(sort: s.Sort) -> str:
    """The name of a sort, which is quoted unless SMT-LIB defines the sort."""
    return ty.show(sort) if isinstance(sort, ty.Bool | ty.Int) else _quote_words(_sort_words(sort))


def unique_term_text(x: Term) -> str:
    """A text that no other term has."""
    head = "" if x.name is None else str(x.name) if isinstance(x.name, int) else symbol_name(x.name)
    return f"({x.op} {head} {sort_name(x.sort)} {len(x.bound)} {' '.join(map(unique_term_text, (*x.bound, *x.args)))})"


def _selection_digest(selection: Selection) -> str:
    rank = selection.rank
    order = () if rank is None else (rank.kind, unique_term_text(rank.present), unique_term_text(rank.key))
    variables = (" ".join(map(unique_term_text, each)) for each in (selection.parameters, selection.variables))
    return digest(*variables, unique_term_text(selection.member), *order)


def _quote_words(words: _Words) -> str:
    return f"|{' '.join(quote_plus(str(word), safe='[],?:') for word in words if word is not None)}|"


def _sort_words(sort: s.Sort) -> _Words:
    match sort:
        case ty.Bool() | ty.Int():
            return (ty.show(sort),)
        case ty.Sort():
            return "sort", sort.name
        case ty.Order():
            return "order", sort.name
        case ty.Quorum():
            return "quorum", sort.name
        case ty.Enum():
            return "enum", sort.name
        case s.CollectionSort():
            return "objects", sort.number, ty.show(sort.type)
        case _:
            assert_never(sort)


def _symbol_words(symbol: Symbol | s.LogicVariable) -> _Words:
    match symbol:
        case s.LogicVariable():
            return symbol
        case s.Uninterpreted(owner, path):
            return *_owner_words(owner), *(f".{part.name}" if isinstance(part, s.FieldName) else part for part in path)
        case s.BuiltIn(kind, sort) | s.Auxiliary(kind, sort):
            return kind, *_sort_words(sort)
        case s.Element(number, sort):
            return "value", number, *_sort_words(sort)
        case s.Membership(family):
            return "in", *_sort_words(family)
        case s.CountingSymbol(kind, of, level):
            return "counted", kind, of, level
        case s.Skolem(origin, number):
            return ("fact", origin.name, origin.occurrence, number) if isinstance(origin, s.Fact) else ("goal", number)
        case Choice(selection, variable):
            return "choice", _selection_digest(selection), variable
        case Paths(selection):
            return "paths", _selection_digest(selection)
        case _:
            assert_never(symbol)


def _owner_words(owner: s.Owner) -> _Words:
    """The words for an owner. A `moment` can be left out, because it is a number and no part of a path is."""
    match owner:
        case s.SpecVariable(text, moment):
            return "spec", text, moment
        case s.Parameter(text, occurrence, moment):
            return "step", text, occurrence, moment
        case s.BoundName(property_, text):
            return "property", property_, text
        case s.FairParameter(text):
            return "fair", text
        case s.SampleElement(number):
            return "element", number
        case s.FoldedDefinition(text):
            return "folded", text
        case s.Arbitrary(text):
            return "any", text
        case s.CollectionSort():
            return "of", *_sort_words(owner)
        case _:
            assert_never(owner)
