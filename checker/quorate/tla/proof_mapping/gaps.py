"""The words for what a proof does not know about its module: abstracted values and unused assumptions."""

from collections.abc import Container, Iterable, Iterator

from quorate.tla.translate.behaviour.abstraction import AbstractedPlace
from quorate.tla.translate.translation import Translation


def describe_gaps(translation: Translation) -> Iterator[str]:
    """Yield the notes that each verdict about the translation has."""
    yield from _describe_places(translation.abstracted)
    for span in filter(None, translation.unused_assumptions):
        yield f"the proof does not use the assumption at {span.place}, which has no translation for every size"
    for span in dict.fromkeys(filter(None, translation.unused_fairness)):
        yield f"the proof does not use the condition at {span.place}; `quorate explain translation` says which it can"


def name_likely_cause(translation: Translation, actions: Container[str]) -> str:
    """Return the end of a sentence about steps of these actions that the module lacks, or the empty string.

    The empty name stands for `Init`.
    """
    causes = " and ".join(_describe_places(place for place in translation.abstracted if place.action in actions))
    return causes and f", probably because {causes}"


def _describe_places(places: Iterable[AbstractedPlace]) -> Iterator[str]:
    """Yield a sentence for each kind of abstraction. An operator is named once, with its first use."""
    firsts: dict[tuple[str, bool], AbstractedPlace] = {}
    for place in places:
        firsts.setdefault((place.name if place.name.startswith("`") else place.text, place.fits), place)
    for words, fits in (("does not know the value of", False), ("knows only the condition of", True)):
        if names := ", ".join(place.text for place in firsts.values() if place.fits is fits):
            yield f"the proof {words} {names}"
