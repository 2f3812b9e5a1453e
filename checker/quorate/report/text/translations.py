"""The words that an answer gets if it is about a stale translation of PlusCal."""

from quorate.report.text.style import Cell, printable
from quorate.verdict import Verdict


def name_stale_translations(answer: Cell, verdict: Verdict) -> Cell:
    text, tone = answer
    if not verdict.stale_translations:
        return answer
    warning = ", and ".join(translation.sentence for translation in verdict.stale_translations)
    return f"{text}; warning: {printable(warning)}", "bad" if tone == "bad" else "warn"
