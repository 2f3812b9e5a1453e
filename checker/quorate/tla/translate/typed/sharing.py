"""A definition is evaluated at each use, while TLC keeps its value. So a costly one is evaluated before its uses."""

from dataclasses import replace

from quorate.tla.translate.typed.substitution import Substitution
from quorate.tla.translate.typed.terms import Form, Local, Term, subterms


def share_costly_terms(term: Term) -> Term:
    """Return the term with LET for each costly name that it uses repeatedly, and that it evaluates in any case."""
    if term.form is Form.NAMED or all(count < 2 for count in term.costly.values()):
        return term
    for part in subterms(term, strict=True):
        if term.costly.get(part, 0) > 1:
            name = Local(part.data.word, part.type)
            return Term(
                Form.LET,
                term.type,
                (part, share_costly_terms(Substitution(terms={part: name.term})(term))),
                binds=(name,),
            )
    if term.form in (Form.AND, Form.OR) and len(term.args) > 2:
        rest = share_costly_terms(replace(term, args=term.args[1:]))
        return replace(
            term, args=(share_costly_terms(term.args[0]), *(rest.args if rest.form is term.form else [rest]))
        )
    return replace(term, args=tuple(map(share_costly_terms, term.args)))
