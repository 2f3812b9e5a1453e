"""The origins of generated parts of the typed form, so that no later stage has to guess them from a shape or a name.

Like a span, an origin does not change what a part means. So comparisons and allowlists ignore it.
"""

import enum
from dataclasses import field

from quorate.source import POSITION
from quorate.support.frozen import frozen

__all__ = ["HasOrigin", "Origin"]


class Origin(enum.Enum):
    """The purpose of a generated part."""

    # guards
    NOT_STOPPED = enum.auto()
    SENDER_STOPPED = enum.auto()
    ADDRESSED = enum.auto()  # the node is the receiver of the message
    NOT_MOVED = enum.auto()
    ALL_MOVED = enum.auto()
    ALL_ARRIVED = enum.auto()
    ROUND_BEGUN = enum.auto()
    REACHED = enum.auto()  # the link from the sender is intact
    LINK_INTACT = enum.auto()
    LINK_BROKEN = enum.auto()
    NOTHING_DUE = enum.auto()  # no fair step keeps a slow one waiting
    UNSYNCED = enum.auto()
    HAS_OLD_CONNECTIONS = enum.auto()
    NO_OLD_CONNECTIONS = enum.auto()
    BYZANTINE = enum.auto()
    NEW_LIE = enum.auto()
    GUESSED_CUT = enum.auto()  # the bound of a type stops a step that may or may not pass all guards beyond it
    OTHER_ENDING = enum.auto()  # false on a path of a thread that another action has, because one ends in a crash
    EVALUATION = enum.auto()  # a bound that is always true, and only evaluates its condition

    # actions
    NEXT_ROUND = enum.auto()
    FAULTS_END = enum.auto()  # the step, and the variable that it sets
    SLOWING = enum.auto()  # the step after which slow steps wait, and the variable that it sets
    TURNS = enum.auto()  # the steps, the choice and the variable that make slow steps take turns
    BREAK_CONNECTIONS = enum.auto()
    DUE_FAULT = enum.auto()  # a thread reaches `crash` or `stop` in a step that is no fault itself
    RESENDING = enum.auto()  # a message reappears on fair-lossy links, or all are lost

    # choices and names in a body
    DUPLICATED = enum.auto()  # whether a received message stays in transit
    KEEPS_CONNECTIONS = enum.auto()  # whether a crash leaves old connections
    LATE = enum.auto()  # whether the requests of threads that give up stay in transit
    RECORDED = enum.auto()  # an argument or the result of a call that ends, for the comparison with a trace
    RESULT = enum.auto()  # of a called procedure
    PARAMETER = enum.auto()  # of the step that an `IdleStep` describes

    # variables
    UNSENT = enum.auto()  # the messages of a restart that wait for new connections
    ARRIVALS = enum.auto()  # negated by a step on fair-lossy links that changes nothing else
    COUNTER_STORED = enum.auto()  # negated by a step whose real counterpart may or may not change a counter
    CHOSEN = enum.auto()  # the value of a name that a liveness clause binds
    TOGGLE = enum.auto()  # negated by the steps of a goal

    # constants
    BOUND = enum.auto()  # where an unbounded type ends in an instance; also each read of it, and its assumptions

    # formulas
    HAS_CHOICE = enum.auto()  # the assertion before a `pick` that follows a pause
    TAKEN = enum.auto()
    SENT = enum.auto()  # a read of the sent messages for a formula, and not to send or receive one


@frozen
class HasOrigin:
    """A part that can be generated. `origin` is None if it is written, or if no stage needs to recognise it."""

    origin: Origin | None = field(default=None, compare=False, repr=False, kw_only=True, metadata=POSITION)
