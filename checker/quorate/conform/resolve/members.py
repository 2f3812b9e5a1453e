"""The members that are compared for each kind of event.

Any other member is an error, or is named in the verdict. So a new member of `Event` is refused until it is listed here.
"""

from dataclasses import fields
from enum import Enum, unique

from quorate.conform.read.events import Event


@unique
class EventForm(Enum):
    """The kind of an event, with the members that are compared besides `_ALWAYS`."""

    STEP = ("missing", "args", "received", "sent", "timed_out")  # an action of the spec
    CRASH = ("missing", "args")  # a `crash` that is a step
    RESTART = ("missing", "args", "sent", "base")  # a `restart` that can be the step of its crash
    RECOVERY = ("missing", "sent", "base")  # a `restart` after that step, or of a node that cannot fail
    NO_STEP = ("missing",)  # a `crash` of such a node, or either event of a node without a role
    FIRST_STATE = ("base",)  # a first `restart` with `base`


_ALWAYS = ("where", "code", "seq", "node", "action", "heard", "set", "present")
_OTHERS = {each: [f.name for f in fields(Event) if f.name not in (*_ALWAYS, *each.value)] for each in EventForm}


def unused_members(event: Event, reading: EventForm) -> list[str]:
    """The members that the event has, and that are not compared. An empty one claims nothing, except for `base`."""
    values = ((name, getattr(event, name)) for name in _OTHERS[reading])
    return [name for name, value in values if value or value == "" or (name == "base" and value is not None)]


def needs_step(event: Event) -> bool:
    """Whether the event has a member that only a step can confirm."""
    return any(name != "base" for name in unused_members(event, EventForm.NO_STEP))


def check_members(event: Event, reading: EventForm) -> None:
    """Raise SpecError (Q1001) if the event has a member that would not be compared."""
    for name in unused_members(event, reading):
        if name == "base":
            hint = "remove it, or list the node in `nodes` of the header"
            raise event.where.error("Q1001", "only the `restart` of a known node can have a `base`", hint)
        hint = "remove it, or log the step to which it belongs as an event of its own"
        raise event.where.error("Q1001", f"this `{event.action}` cannot have `{name}`", hint)
