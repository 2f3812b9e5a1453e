"""The words for the entries of a checklist that no search has covered, and for the ways to settle them."""

from collections.abc import Sequence

from quorate.source import is_module
from quorate.verdict import Verdict, cut_text
from quorate.verdict.agenda import Topic
from quorate.verdict.check import Entry

_WORDS = {Topic.DEADLOCK: "deadlocks", Topic.ERRORS: "errors", Topic.PROOF: "the rest of the proof"}
_REMEDIES = {
    Topic.PROPERTY: "add a `check` line with the other properties",
    Topic.DEADLOCK: "add `allow deadlock`",
    Topic.ERRORS: "add `allow unchecked errors`",
    Topic.EXPECTATION: "remove the number from the `expect` line",
}


def entry_names(entries: Sequence[Entry]) -> list[str]:
    return [_WORDS.get(each.item.topic, each.item.name) for each in entries]


def unchecked_warning(entries: Sequence[Entry], verdict: Verdict) -> str:
    """The sentence that names the entries. Those that only assume a view are named if there are no others."""
    open_ = [each for each in entries if not each.is_assumed]
    text = f"not fully checked: {', '.join(entry_names(open_ or entries))}"
    if verdict.cut:
        return f"{text} ({cut_text(verdict.cut)})"
    if not open_:
        return f"{text}; passed only {verdict.assumption}"
    return f"{text} ({remedy})" if (remedy := _describe_remedy(open_, verdict)) else text


def _describe_remedy(entries: Sequence[Entry], verdict: Verdict) -> str:
    """What the user can do so that these open entries no longer keep the verdict from passing."""
    topics = dict.fromkeys(each.item.topic for each in entries)
    if any(p.place and is_module(p.place.file) for p in verdict.properties):
        return 'use smaller constants, or set `assurance = "sampled"` in the settings'
    if Topic.LIES in topics:
        return "add a limit such as `messages <= 3`"
    remedies = " and ".join(_REMEDIES[topic] for topic in topics if topic in _REMEDIES)
    return remedies and f"use a smaller instance, or {remedies}"
