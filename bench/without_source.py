"""`python -m bench.without_source SOURCE ARGUMENTS...`: run `quorate ARGUMENTS...` without one source of clauses.

A source is a file or package of `quorate/infer/clauses/` that proposes candidate lemmas. Its switch replaces its
entry points in this process, so the product needs no option for it.
"""

import sys
from contextlib import ExitStack
from unittest.mock import patch

from quorate.cli import main
from quorate.infer.clauses.conjectures import Exclusions


def _nothing(*_: object) -> tuple[()]:
    return ()


SWITCHES: dict[str, dict[str, object]] = {
    "derivation": {"derivation.candidates._Derivation.clauses": _nothing},
    "derivation/chaining": {"derivation.candidates._ROUNDS": 0},
    "derivation/weakening": {
        "derivation.rules.weaker_facts": _nothing,
        "derivation.rules.generalise_to_prefix": _nothing,
    },
    "arithmetic/relations": {"arithmetic.relations.Relations.facts": _nothing},
    "arithmetic/conserved": {
        "arithmetic.conserved.ConservedFormSearch.minimal_forms": _nothing,
        "arithmetic.conserved.ConservedFormSearch.forms_with_one_of": _nothing,
    },
    "arithmetic/streams": {"source.stored_queue_facts": _nothing, "source.stream_facts": _nothing},
    "grammar": {"source.ClauseSource.search_exclusions": lambda *_: Exclusions((), exhausted=True)},
    "grammar/quotations": {
        "grammar.quotations.Quotations.terms": _nothing,
        "grammar.quotations.Quotations.atoms": _nothing,
    },
    "grammar/quorums": {"grammar.quorums.Quorums.atoms": _nothing},
    "causes": {"causes.candidates.CauseClauses.find_formulas": _nothing},
    "causes/consequences": {
        f"causes.consequences.{name}": _nothing
        for name in ("_sharpen_comparisons", "_apply_equations", "_close_orders", "_weaken_equations")
    },
}
"""For each source, the names in `quorate.infer.clauses` that switch it off, with their replacements."""


def switch_off(source: str) -> ExitStack:
    """Switch a source off until the result is closed. Raises AttributeError if an entry point no longer exists."""
    with ExitStack() as stack:
        for name, replacement in SWITCHES[source].items():
            stack.enter_context(patch(f"quorate.infer.clauses.{name}", replacement))
        return stack.pop_all()


if __name__ == "__main__":
    with switch_off(sys.argv.pop(1)):
        main()
