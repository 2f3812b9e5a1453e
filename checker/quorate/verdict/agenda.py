"""The items of an agenda: what a check must decide. `search.agenda` derives them, and a verdict settles them."""

from enum import Enum, auto

from quorate.support.frozen import frozen
from quorate.verdict.trace import Place


class Topic(Enum):
    PROPERTY = auto()
    DEADLOCK = auto()
    ERRORS = auto()  # false assertions, undefined operations and values out of range
    EXPECTATION = auto()
    PROOF = auto()  # all obligations, which include freedom from errors
    LIES = auto()  # the runs beyond `EQUAL_LIES`, a bound that the instance does not declare


class Standing(Enum):
    PASSED = auto()
    FAILED = auto()
    KNOWN = auto()  # violated or undecided, as the baseline says
    UNDECIDED = auto()  # open, so the check is inconclusive
    UNCHECKED = auto()  # open, because no search has covered it; it passes only in a sample or under a view


@frozen
class Item:
    """One thing to decide. Its `name` is also that of its test in JUnit and pytest."""

    topic: Topic
    name: str
    place: Place | None = None


NO_DEADLOCK = Item(Topic.DEADLOCK, "Deadlock")
NO_ERRORS = Item(Topic.ERRORS, "no errors")
WHOLE_PROOF = Item(Topic.PROOF, "all obligations")
REPEATED_LIES = Item(Topic.LIES, "repeated lies")


def expect_line(text: str, place: Place | None) -> Item:
    return Item(Topic.EXPECTATION, f"expect {text.removeprefix('expect ')}", place)
