"""Cases that all change one entry of a function, as those of a bag do. A proof is far smaller with one `updated`."""

from collections.abc import Iterator

from quorate.tla.translate.typed.terms import Form, Term, is_same_term


def common_changed_entry(cases: Term) -> tuple[Term, Term] | None:
    """Return the function and the key if each case is that function, perhaps with that entry changed or removed."""
    results = [*_case_results(cases)]
    entries = [(result, _function_and_key(result)) for result in results]
    whole, key = next((entry for _, entry in entries if entry), (cases, cases))
    if whole.args or key.can_fail or any(part.type != cases.type for part in (whole, *results)):
        return None
    is_alike = all(
        is_same_term(entry[0], whole) and is_same_term(entry[1], key) if entry else is_same_term(x, whole)
        for x, entry in entries
    )
    return (whole, key) if is_alike else None


def _case_results(cases: Term) -> Iterator[Term]:
    if cases.form is Form.IF:
        yield from (result for branch in cases.args[1:] for result in _case_results(branch))
    else:
        yield cases


def _function_and_key(changed: Term) -> tuple[Term, Term] | None:
    """Return the function and the key of an `UPDATED`, or of `[x \\in DOMAIN f \\ {key} |-> f[x]]`."""
    if changed.form is Form.UPDATED:
        return changed.args[0], changed.args[1]
    if changed.form is not Form.FUNCTION:
        return None
    keys, value = changed.args
    if keys.form is not Form.MINUS or value.form is not Form.INDEX or value.args[1].data is not changed.binds[0]:
        return None
    domain, removed = keys.args
    is_one = domain.form is Form.KEYS and removed.form is Form.SET and len(removed.args) == 1
    return (value.args[0], removed.args[0]) if is_one and is_same_term(domain.args[0], value.args[0]) else None
