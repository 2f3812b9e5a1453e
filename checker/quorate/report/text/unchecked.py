"""The warning about the entries of a checklist that are open in a verdict that passes."""

from collections.abc import Sequence

from quorate.verdict import Verdict, cut_text
from quorate.verdict.agenda import Topic
from quorate.verdict.check import Entry

_WORDS = {Topic.DEADLOCK: "deadlocks", Topic.ERRORS: "errors", Topic.PROOF: "the rest of the proof"}
_REMEDIES = {
    Topic.PROPERTY: "add a `check` line with the other properties",
    Topic.DEADLOCK: "add `allow deadlock`",
    Topic.ERRORS: "add `allow unchecked errors`",
    Topic.LIES: "add a limit such as `messages <= 3`",
    Topic.EXPECTATION: "remove the number of steps",
}


def entry_names(entries: Sequence[Entry]) -> list[str]:
    return [_WORDS.get(each.item.topic, each.item.name) for each in entries]


def unchecked_warning(entries: Sequence[Entry], verdict: Verdict) -> str:
    """The warning, with the ways to avoid it."""
    text = f"not fully checked: {', '.join(entry_names(entries))}"
    if verdict.cut:
        return f"{text} ({cut_text(verdict.cut)})"
    if verdict.steered:
        return f"{text}, because the search is steered"
    if verdict.assumes_view:
        return f"{text}; passed only {verdict.assumption}"
    remedies = dict.fromkeys(filter(None, (_REMEDIES.get(each.item.topic) for each in entries)))
    smaller = (
        "Use a smaller instance, or" if any(each.item.topic is not Topic.LIES for each in entries) else "To cover them,"
    )
    return f"{text}. {smaller} {' and '.join(remedies)}" if remedies else text
