"""The results of searches for lemmas in a JSON document. The schema is docs/verdict.schema.json."""

from quorate.report.formats.json import JsonObject, encode
from quorate.verdict.repair import ProofRepair

_COPIED_FIELDS = (
    "assumptions",
    "definitions",
    "lemmas",
    "proofs",
    "dropped",
    "edits",
    "candidates",
    "stuck",
    "blocker",
    "counterexamples",
    "seconds",
)


def repair_to_json(found: ProofRepair, file: str, written: bool) -> JsonObject:
    """An item of `repairs`. The verdict about the file is among the verdicts of the document."""
    verdict = found.final_verdict
    return {
        "file": file,
        "written": written,
        "proved": found.proved,
        "proved_properties": [p.name for p in found.proved_properties if p not in verdict.qualified],
        "false_lemmas": [lemma.name for lemma in found.false_lemmas],
        "false_guesses": encode(found.guesses.false),
        "unused_guesses": encode(found.guesses.unused),
        "open_counterexamples": encode(found.guesses.counterexamples),
        "open_ranges": [*verdict.open_ranges],
        "undecided": [*found.undecided],
        **{name: encode(getattr(found, name)) for name in _COPIED_FIELDS},
    }
