"""The Python closures that expressions compile to, and their arguments."""

from collections.abc import Callable, Sequence
from itertools import count
from typing import Any

from quorate.interpret.domains import Value

type StateValues = Sequence[Value]
"""The values of all state variables: a state, or the copy that a step is changing."""

Env = dict[int, Any]
"""The values of bound names, by uid."""

OTHER_KEYS = count(-1, -1)
"""Keys of `Env` for what else an evaluation keeps. No uid is negative."""

type Eval = Callable[[StateValues, Env], Any]
