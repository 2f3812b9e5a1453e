"""Cases that all change one entry of a function, as those of a bag do. A proof is far smaller with one `updated`."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.tla.translate.terms import Form, Term, same


def changed_entry(cases: Term) -> tuple[Term, Term] | None:
    """The function and the key, if each result is that function, perhaps with a new value for the key or without it."""
    results = [*_results(cases)]
    entries = [(each, _entry(each)) for each in results]
    whole, key = next((entry for _, entry in entries if entry), (cases, cases))
    if whole.args or key.can_fail or any(each.type != cases.type for each in (whole, *results)):
        return None
    is_alike = all(same(entry[0], whole) and same(entry[1], key) if entry else same(x, whole) for x, entry in entries)
    return (whole, key) if is_alike else None


def _results(cases: Term) -> Iterator[Term]:
    if cases.form is Form.IF:
        yield from (result for each in cases.args[1:] for result in _results(each))
    else:
        yield cases


def _entry(changed: Term) -> tuple[Term, Term] | None:
    """For an `UPDATED`, and for `[x \\in DOMAIN f \\ {key} |-> f[x]]`."""
    if changed.form is Form.UPDATED:
        return changed.args[0], changed.args[1]
    if changed.form is not Form.FUNCTION:
        return None
    keys, value = changed.args
    if keys.form is not Form.MINUS or value.form is not Form.INDEX or value.args[1].data is not changed.binds[0]:
        return None
    domain, removed = keys.args
    is_one = domain.form is Form.KEYS and removed.form is Form.SET and len(removed.args) == 1
    return (value.args[0], removed.args[0]) if is_one and same(domain.args[0], value.args[0]) else None
