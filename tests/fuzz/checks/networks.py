"""A single role is a sort with one element, and it does not matter which network is the default."""

import re

from tests.fuzz.case import INCOMPLETE, Case, Finding


def longer_forms_agree(case: Case) -> Finding | None:
    """For `networks_text`: the same results with a sort and a constant, and with the default network for `Ask`."""
    text = case.text.replace("single role Db", "sort Db\nconstant db: Db\nrole Db").replace(":= Db.", ":= self.")
    text = re.sub(r"(?m)^ .*", lambda line: re.sub(r"(?<!in )\bDb\b", "db", line[0]), text) + "    Db = 1\n"
    text = re.sub(r"(network .*)\n(network .*) for Ask.*", r"\1 for Tell\n\2", text)
    both = case.written, case.variant(text).written
    if not all(each.complete for each in both):
        return case.skip(INCOMPLETE)
    short, long = ((each.verdict.census.states, sorted(each.false)) for each in both)
    return None if short == long else Finding("longer forms", "", f"as written: {short}\nin the longer form: {long}")
