"""The messages of which TLC's output consists, as plain text or between the markers of `-tool`."""

import re
from enum import IntEnum

from quorate.support.frozen import frozen

SUCCESS = "Model checking completed. No error has been found."

_RESERVED = re.compile(r"(?<=@!@)!(?=@)|(?<=Model checking) (?=completed)|(?<=No error) (?=has been found)")
"""One character of a marker, and of each sentence of `SUCCESS`."""


class Code(IntEnum):
    """TLC's number for the kind of a message."""

    GENERAL = 1000
    FALSE_ASSUMPTION = 2104
    INITIAL_INVARIANT = 2107
    INITIAL_PROPERTY = 2108
    INVARIANT = 2110
    ACTION_PROPERTY = 2112
    DEADLOCK = 2114
    TEMPORAL_PROPERTY = 2116
    RUN_FOLLOWS = 2121
    BACK_TO_STATE = 2122
    FALSE_ASSERTION = 2132
    STARTING = 2185
    FINISHED = 2186
    SEARCH_MODE = 2187
    SIMULATION_MODE = 2188
    COMPUTING_INITIAL = 2189
    INITIAL_STATES = 2190
    SUCCESS = 2193
    DEPTH = 2194
    CHECKPOINT_START = 2195
    RECOVERY_START = 2197
    STATISTICS = 2199
    PROGRESS = 2200
    COVERAGE_START = 2201
    COVERAGE_END = 2202
    SIMULATION_PROGRESS = 2209
    SIMULATION_STATISTICS = 2210
    STATE = 2217
    STUTTERING = 2218
    PARSING_END = 2219
    PARSING_START = 2220
    VERSION = 2262
    LOOP_FOLLOWS = 2264
    ACTION_COVERAGE = 2772
    UNWITNESSED = 2780
    BAD_MODULE = 3002


class Level(IntEnum):
    """TLC's number for the severity of a message."""

    INFO = 0
    ERROR = 1
    WARNING = 3
    STATE = 4


_PREFIXES = {Level.INFO: "", Level.ERROR: "Error: ", Level.WARNING: "Warning: ", Level.STATE: "State "}


@frozen
class Message:
    """`plain` is the whole text without `-tool`, if that is not the `text` after the prefix of its level."""

    code: Code
    text: str
    level: Level = Level.INFO
    plain: str | None = None

    def render(self, *, has_markers: bool) -> str:
        plain = _PREFIXES[self.level] + self.text if self.plain is None else self.plain
        text = self.text if has_markers else plain
        if self.code is not Code.SUCCESS:
            text = escape_reserved(text)
        if not has_markers:
            return text
        return f"@!@!@STARTMSG {self.code}:{self.level} @!@!@\n{text}\n@!@!@ENDMSG {self.code} @!@!@"


def escape_reserved(text: str) -> str:
    """Return a text that no program can take for a marker or a success. A module's strings can contain both."""
    return _RESERVED.sub("?", text)
